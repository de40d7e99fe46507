//! Routes SIP events, commands and timers to calls, and to the features that have state of their own.

mod timers;

use std::net::IpAddr;
use std::sync::{Arc, MutexGuard};
use std::time::Instant;

use tandem_call::Input;
use tandem_model::{PoolOwner, ProjectId, ReasonCode};
use tandem_rooms::Cluster;
use tandem_sip_io::{CommandSender, Resolver, TransactionUser};
use tandem_sip_proto::{
    ClientTx, Endpoint, Event, Failure, Flow, Message, Method, Reply, ServerTx, Transmit, contact,
};
use tandem_tasks::contain_panic;

use crate::auth::guessing::DelayedRequests;
use crate::auth::{Authenticator, SharedAuth, StaleCredentials};
use crate::call::failover::{Failover, hand_over};
use crate::call::inbound::intake;
use crate::call::outbound::placing;
use crate::call::ringing::Ringing;
use crate::call::ringing::revocation::Revocations;
use crate::call::table::CallTable;
use crate::call::transfer::pending::{self, PendingTransfers};
use crate::call::transfer::{refer_in, replaces};
use crate::call::wait::fallback_call;
use crate::call::wait::fallback_call::FallbackCalls;
use crate::call::{CallContext, failover, ringing, route};
use crate::command::GatewayCommand;
use crate::config::GatewayConfig;
use crate::edge::Edge;
use crate::leg_admission::LegAdmission;
use crate::login::CallSource;
use crate::panic_throttle::{Culprit, PANIC_STATUS};
use crate::pending_byes::PendingByes;
use crate::phones::Phones;
use crate::phones::lookups::Lookups;
use crate::relay;
use crate::services::Services;
use crate::shared::Shared;
use crate::sip::headers;
use crate::sip::request::{IncomingRequest, Refused, capabilities};
use crate::siprec::RecordingSessions;
use crate::siprec::session::ALLOW;
use crate::token::Token;
use crate::trunks::monitor::TrunkMonitor;
use crate::trunks::path_probes::{PathProbes, is_silence};

/// The transaction user of one SIP thread, with its calls.
pub struct Gateway {
    config: Arc<GatewayConfig>,
    services: Services,
    cluster: Cluster,
    command_sender: CommandSender<GatewayCommand>,
    shared: Arc<Shared>,
    /// Looks up hosts that peers name. Absent until [`GatewayCommand::Resolver`] arrives.
    resolver: Option<Resolver>,
    is_draining: bool,
    calls: CallTable,
    edge: Edge,
    auth: Authenticator,
    stale_credentials: StaleCredentials,
    delayed: DelayedRequests,
    phones: Phones,
    lookups: Lookups,
    byes: PendingByes,
    path_probes: PathProbes,
    failover: Failover,
    fallback_calls: FallbackCalls,
    ringing: Ringing,
    transfers: PendingTransfers,
    revocations: Revocations,
    siprec: RecordingSessions,
}

impl Gateway {
    /// Returns a function that creates the part of one gateway for each SIP thread, for at most 16 threads.
    pub fn for_threads(
        config: GatewayConfig,
        services: Services,
        cluster: Cluster,
    ) -> impl FnMut(CommandSender<GatewayCommand>) -> Self {
        let config = Arc::new(config);
        let trunk_monitor = TrunkMonitor::new(&services.outbound);
        let legs = LegAdmission::new(services.media.port_count(), config.max_calls);
        let shared = Arc::new(Shared::new(legs, trunk_monitor));
        let nonce_key = services.plane.vault().key().digest_nonce_key();
        let shared_auth = Arc::new(SharedAuth::new(nonce_key, config.edge.lockout));
        move |sender: CommandSender<GatewayCommand>| {
            relay::attach(sender.clone(), &services);
            Self {
                config: Arc::clone(&config),
                services: services.clone(),
                cluster: cluster.clone(),
                command_sender: sender.clone(),
                shared: Arc::clone(&shared),
                resolver: None,
                // A drain may have outlasted a restart.
                is_draining: services.nodes.is_draining(),
                calls: CallTable::default(),
                edge: Edge::new(config.edge.clone(), services.plane.clone(), sender.clone()),
                auth: Authenticator::new(
                    Arc::clone(&config),
                    services.clone(),
                    Arc::clone(&shared_auth),
                ),
                stale_credentials: StaleCredentials::default(),
                delayed: DelayedRequests::default(),
                phones: Phones::new(Arc::clone(&config), services.clone(), sender.clone()),
                lookups: Lookups::new(Arc::clone(&services.phones)),
                byes: PendingByes::new(services.clone()),
                path_probes: PathProbes::default(),
                failover: Failover::default(),
                fallback_calls: FallbackCalls::default(),
                ringing: Ringing::new(&services.ringer, sender.clone()),
                transfers: PendingTransfers::default(),
                revocations: Revocations::new(Instant::now()),
                siprec: RecordingSessions::new(Arc::clone(&config), services.clone(), sender),
            }
        }
    }

    /// Borrows the parts of the gateway that a call needs while it handles one event.
    fn context<'a>(&'a mut self, endpoint: &'a mut Endpoint, now: Instant) -> CallContext<'a> {
        CallContext {
            endpoint,
            now,
            config: &self.config,
            services: &self.services,
            cluster: &self.cluster,
            command_sender: &self.command_sender,
            shared: &self.shared,
            resolver: self.resolver.as_ref(),
            auth: &self.auth,
            is_draining: self.is_draining,
            calls: &mut self.calls,
            edge: &mut self.edge,
            stale_credentials: &mut self.stale_credentials,
            lookups: &mut self.lookups,
            byes: &mut self.byes,
            failover: &mut self.failover,
            fallback_calls: &mut self.fallback_calls,
            ringing: &mut self.ringing,
            transfers: &mut self.transfers,
            revocations: &mut self.revocations,
            siprec: &mut self.siprec,
        }
    }

    /// Runs a step in serving a request. If that panics outside any call, the request gets 500.
    fn for_request(
        &mut self,
        tx: ServerTx,
        flow: Flow,
        endpoint: &mut Endpoint,
        now: Instant,
        step: impl FnOnce(&mut Self, &mut Endpoint),
    ) {
        if contain_panic(|| step(self, endpoint)).is_none() {
            tracing::error!("a SIP request has caused a panic, and gets 500");
            self.shared.panics().count(sender_of(flow), now);
            endpoint.respond(tx, &Reply::new(PANIC_STATUS), now);
        }
    }

    /// Handles a request now, or after a delay if its sender has sent wrong passwords before.
    fn screen_request(
        &mut self,
        tx: ServerTx,
        message: Message,
        flow: Flow,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let request = IncomingRequest {
            tx,
            message: &message,
            flow,
        };
        // The dialog with a recorder belongs to no call, so `route_request` would answer its requests with 481.
        if self.siprec.take_request(request, endpoint, now) {
            return;
        }
        match self.auth.delay_of(request, now) {
            Some(delay) if self.delayed.has_room() => {
                self.delayed.insert(now + delay, tx, message, flow)
            }
            Some(_) | None => self.serve_request(request, endpoint, now),
        }
    }

    /// Handles a request, and forgets a refused one unless its sender is known (RFC 3261 §26.3.2.4).
    fn serve_request(
        &mut self,
        request: IncomingRequest<'_>,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        self.route_request(request, endpoint, now);
        let message = request.message;
        let is_probe =
            message.method() == Method::Options && message.to().is_ok_and(|to| to.tag().is_none());
        // A retransmitted probe is simply answered again, so it needs no transaction.
        let keeps_transaction = if endpoint.is_refused_at_once(request.tx) {
            self.edge.keeps_refusal(request.flow, now)
        } else {
            !is_probe
        };
        if !keeps_transaction {
            endpoint.abandon(request.tx);
        }
    }

    fn route_request(
        &mut self,
        request: IncomingRequest<'_>,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let message = request.message;
        let in_dialog = message.to().ok().and_then(|to| to.tag()).is_some();
        let has_replaces = headers::has_replaces(message);
        if message.method() != Method::Invite && has_replaces {
            // Only INVITE may have Replaces (RFC 3891 §3).
            return endpoint.respond(request.tx, &Reply::new(400), now);
        }
        match message.method() {
            // The caller repeats it to the next holder of the address, and only that gateway may serve or record the call.
            Method::Invite if !in_dialog && self.config.has_lost_address(request.flow) => {
                tracing::debug!("an INVITE is dropped, because its floating address has left");
                endpoint.abandon(request.tx);
            }
            Method::Invite if !in_dialog && has_replaces => {
                replaces::handle_invite(request, &mut self.context(endpoint, now))
            }
            Method::Invite if !in_dialog => {
                intake::handle_invite(request, &mut self.context(endpoint, now))
            }
            Method::Options if !in_dialog => self.answer_probe(request, endpoint, now),
            Method::Invite
            | Method::Options
            | Method::Bye
            | Method::Update
            | Method::Notify
            | Method::Prack
            | Method::Info
            | Method::Refer => {
                route::request(request, &mut self.context(endpoint, now));
            }
            Method::Register | Method::Subscribe
                if self
                    .shared
                    .panics()
                    .is_throttled(sender_of(request.flow), now) =>
            {
                request.refuse(&Refused::new(503, ReasonCode::PanicLimit), endpoint, now);
            }
            Method::Register => self.phones.handle_register(
                request,
                &self.auth,
                &mut self.edge,
                &mut self.lookups,
                endpoint,
                now,
            ),
            Method::Subscribe => self.phones.handle_subscribe(
                request,
                &self.auth,
                &mut self.edge,
                &mut self.lookups,
                endpoint,
                now,
            ),
            Method::Ack | Method::Cancel | Method::Unserved(_) | Method::Unknown(_) => {
                endpoint.respond(request.tx, &Reply::new(405).header("Allow", ALLOW), now);
            }
        }
    }

    /// Answers OPTIONS outside a dialog, with which peers check this gateway and phones keep their flow alive.
    fn answer_probe(
        &mut self,
        request: IncomingRequest<'_>,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        self.handle_keep_alive(request.flow);
        let is_available = self.context(endpoint, now).unavailable().is_none();
        let status = if is_available { 200 } else { 503 };
        // A stranger gets the short response, because its address may be that of a victim.
        let reply = if self.edge.may_amplify(request.flow) {
            capabilities(status)
        } else {
            Reply::new(status).to_tag("options")
        };
        let host = self.config.host_name(None, request.flow);
        let contact = contact(request.flow, false, &host);
        endpoint.respond(request.tx, &reply.header("Contact", &contact), now);
    }

    fn route_response(
        &mut self,
        packed: u64,
        tx: ClientTx,
        response: Message,
        flow: Flow,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let token = Token::unpack(packed);
        // A final response proves the peer's address. That to a BYE does not count, because a stranger can provoke a
        // BYE by never confirming its call.
        if response.status() >= 200 && !matches!(token, Some(Token::Bye(_))) {
            self.edge.verify_source(flow.peer.ip(), now);
        }
        self.services.outbound.carriers().note_response(flow.peer);
        match token {
            Some(Token::PathProbe(token)) => self.path_probes.handle_response(token, endpoint),
            Some(Token::Call(slot)) => {
                self.context(endpoint, now).with_call(slot, |call, cx| {
                    call.handle_response(tx, response, flow, cx)
                });
            }
            Some(Token::Bye(_)) => {
                let login_for = |origin: &CallSource, response: &Message| {
                    origin.login_for(response, &self.services, &self.shared)
                };
                self.byes
                    .handle_response(packed, tx, response, login_for, endpoint, now);
            }
            Some(Token::TrunkTask(_)) => self
                .shared
                .trunk_monitor()
                .handle_response(packed, tx, &response, endpoint, now),
            Some(Token::Recording(_)) => self
                .siprec
                .handle_response(packed, tx, response, flow, endpoint, now),
            Some(Token::Subscription(_)) => {
                self.phones
                    .handle_notify_status(packed, response.status(), endpoint, now)
            }
            None => {}
        }
    }

    fn route_failure(
        &mut self,
        packed: u64,
        tx: ClientTx,
        failure: Failure,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        match Token::unpack(packed) {
            Some(Token::Call(slot)) => {
                self.context(endpoint, now)
                    .with_call(slot, |call, cx| call.handle_failure(tx, failure, cx));
            }
            Some(Token::PathProbe(token)) => {
                self.path_probes.handle_failure(token, failure, endpoint)
            }
            Some(Token::Bye(_)) => {
                if let Some(resolver) = self.resolver.as_ref().filter(|_| is_silence(failure))
                    && let Some(suspicion) = self.byes.suspicion(packed, resolver.locals())
                {
                    self.services.outbound.carriers().suspect(suspicion);
                }
                self.byes.handle_failure(packed, tx, failure, endpoint, now);
            }
            Some(Token::TrunkTask(_)) => self
                .shared
                .trunk_monitor()
                .handle_failure(packed, tx, failure, endpoint, now),
            Some(Token::Recording(_)) => self
                .siprec
                .handle_failure(packed, tx, failure, endpoint, now),
            Some(Token::Subscription(_)) => {
                self.phones
                    .handle_notify_status(packed, failure.status(), endpoint, now)
            }
            None => {}
        }
    }

    fn route_event(&mut self, event: Event, endpoint: &mut Endpoint, now: Instant) {
        match event {
            Event::Request { tx, message, flow } => {
                self.for_request(tx, flow, endpoint, now, |gateway, endpoint| {
                    gateway.screen_request(tx, message, flow, endpoint, now)
                });
            }
            // The INVITE waits for its password check or for a look-up, or it belongs to a call, so all places are tried.
            Event::Cancelled { tx, message } => {
                self.delayed.cancel(tx, endpoint, now);
                self.lookups.cancel(tx, endpoint, now);
                self.context(endpoint, now)
                    .with_invited_call(tx, |call, cx| call.handle_cancel(&message, cx));
            }
            Event::Accepted { tx, message, flow } => {
                let ack = IncomingRequest {
                    tx,
                    message: &message,
                    flow,
                };
                route::ack(ack, &mut self.context(endpoint, now));
            }
            Event::AckTimedOut { tx } => {
                route::ack_timeout(tx, None, &mut self.context(endpoint, now))
            }
            Event::ServerFailed { tx } => {
                self.delayed.cancel(tx, endpoint, now);
                self.lookups.cancel(tx, endpoint, now);
                self.context(endpoint, now)
                    .with_invited_call(tx, |call, cx| call.feed(Input::TransportFailed, cx));
            }
            Event::Declined { token } => {
                if let Some(Token::Call(slot)) = Token::unpack(token) {
                    route::declined_answer(slot, &self.context(endpoint, now));
                }
            }
            Event::Response {
                tx,
                token,
                message,
                flow,
            } => self.route_response(token, tx, message, flow, endpoint, now),
            Event::ClientFailed { tx, token, failure } => {
                self.route_failure(token, tx, failure, endpoint, now)
            }
        }
    }

    fn route_command(&mut self, command: GatewayCommand, endpoint: &mut Endpoint, now: Instant) {
        let cx = &mut self.context(endpoint, now);
        match command {
            GatewayCommand::Call(slot, command) => route::command(slot, command, cx),
            GatewayCommand::Originate(order) => placing::begin(*order, cx),
            GatewayCommand::FallbackCall(slot, order) => fallback_call::begin(slot, *order, cx),
            GatewayCommand::Referred(referred) => refer_in::begin_referred(*referred, cx),
            GatewayCommand::Recorder(id, found) => route::recorder(&id, found, cx),
            GatewayCommand::Abandoned(id) => cx.with_call_by_id(&id, placing::abandon),
            GatewayCommand::HangUp(id, reason) => {
                cx.with_call_by_id(&id, |call, cx| failover::end_on_order(call, reason, cx))
            }
            GatewayCommand::HangUpAll => hand_over::hang_up_all(cx),
            GatewayCommand::LeaveAll(ending, requester) => {
                // The shutdown may have given up waiting.
                let _ = requester.send(hand_over::leave_all(&ending, cx));
            }
            GatewayCommand::Ring(command) => ringing::handle_command(*command, cx),
            GatewayCommand::ReferFinished(referrer, outcome) => {
                pending::finish(referrer, outcome, cx);
            }
            GatewayCommand::Move(order) => route::move_order(*order, cx),
            GatewayCommand::ChangeScript(order) => route::script_order(*order, cx),
            GatewayCommand::SensitiveInput(order) => route::sensitive_input_order(*order, cx),
            GatewayCommand::Transfer(order) => route::transfer_order(*order, cx),
            GatewayCommand::Failover(order) => failover::handle_order(*order, cx),
            GatewayCommand::Verified(peer) => self.edge.add_verified(peer, now),
            GatewayCommand::Resolver(resolver) => {
                self.shared
                    .trunk_monitor()
                    .set_locals(resolver.locals().clone());
                self.resolver = Some(resolver);
            }
            GatewayCommand::Probe(order) => {
                self.path_probes.send(*order, &self.config, endpoint, now)
            }
            GatewayCommand::Trunks(plans) => {
                let vault = self.services.plane.vault();
                self.shared
                    .trunk_monitor()
                    .follow(plans, vault, &self.config, endpoint, now);
            }
            GatewayCommand::Drain => {
                self.set_draining(true);
                if let Some(mut monitor) = self.own_trunk_monitor() {
                    monitor.drain(endpoint, now);
                }
            }
            GatewayCommand::SetDraining(is_draining) => self.set_draining(is_draining),
            GatewayCommand::AwaitByes(waiter) => self.byes.notify_when_done(waiter),
        }
    }

    fn set_draining(&mut self, is_draining: bool) {
        tracing::debug!(is_draining, "the gateway changes its state");
        self.is_draining = is_draining;
        self.phones.set_draining(is_draining);
    }

    /// The trunk monitor, on the thread that sends its requests.
    fn own_trunk_monitor(&self) -> Option<MutexGuard<'_, TrunkMonitor>> {
        (self.command_sender.thread() == 0).then(|| self.shared.trunk_monitor())
    }
}

/// The party that a panic counts for while the project of a request is unknown.
fn sender_of(flow: Flow) -> Culprit<'static> {
    Culprit::from_peer(ProjectId::DEFAULT, flow.peer.ip())
}

impl TransactionUser for Gateway {
    type Command = GatewayCommand;

    fn handle_event(&mut self, event: Event, endpoint: &mut Endpoint, now: Instant) {
        if contain_panic(|| self.route_event(event, endpoint, now)).is_none() {
            tracing::error!("a SIP event has caused a panic, and is dropped");
        }
    }

    fn handle_command(&mut self, command: GatewayCommand, endpoint: &mut Endpoint, now: Instant) {
        if contain_panic(|| self.route_command(command, endpoint, now)).is_none() {
            tracing::error!("a command has caused a panic, and is dropped");
        }
    }

    fn handle_shed_call(&mut self, invite: &Message, flow: Flow) {
        if contain_panic(|| self.edge.count_shed(invite, flow, ReasonCode::Overloaded)).is_none() {
            tracing::error!("a shed INVITE has caused a panic, and is not counted");
        }
    }

    fn handle_keep_alive(&mut self, flow: Flow) {
        let phones = &self.services.phones;
        phones.with_locations(|locations| locations.handle_keep_alive(flow));
    }

    fn divert(&mut self, message: &Message, flow: Flow, endpoint: &Endpoint) -> bool {
        // A busy thread forgets an ended call before the retransmissions of its BYE are over.
        let is_here = |id: &str| self.calls.knows(id) || endpoint.is_retransmission(message);
        relay::divert(message, flow, &self.services, is_here)
    }

    fn relay(&mut self, transmit: Transmit) {
        relay::send(transmit, &self.services);
    }

    fn handle_connection_lost(&mut self, connection: u64) {
        let phones = &self.services.phones;
        phones.with_locations(|locations| locations.handle_connection_lost(connection));
    }

    fn handle_timeout(&mut self, endpoint: &mut Endpoint, now: Instant) {
        timers::handle_timeout(self, endpoint, now);
    }

    fn knows(&self, peer: IpAddr) -> bool {
        self.edge.is_known(peer)
    }

    fn lists(&self, peer: IpAddr) -> bool {
        self.edge.is_listed(peer)
    }

    fn carrier_owner(&self, peer: IpAddr) -> Option<PoolOwner> {
        self.services.plane.cluster_routing().carrier_owner(peer)
    }

    fn poll_timeout(&self) -> Option<Instant> {
        timers::poll_timeout(self)
    }
}
