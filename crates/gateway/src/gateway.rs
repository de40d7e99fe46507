//! Routes SIP events, commands and timers to calls.
//!
//! A slot is the key of a call in this gateway. Other threads know it as a number, the cookie. An owner is a number
//! that the SIP stack returns with the outcome of our request: it identifies a call, a pending BYE, a recording
//! session or a task of the trunk monitor. A leg is a call's RTP stream in the media engine.

use std::collections::{HashMap, VecDeque};
use std::net::IpAddr;
use std::sync::{Arc, MutexGuard};
use std::time::Instant;

use ahash::RandomState;
use slotmap::SlotMap;
use tandem_call::Input;
use tandem_control_plane::ControlPlane;
use tandem_coordination::Coordination;
use tandem_model::{ANNOUNCEMENT_ATTRIBUTE, Attributes, CallId, ReasonCode};
use tandem_rooms::{Cluster, RoomEvent, Rooms, RpcRequest};
use tandem_rtp_io::{Media, MediaEvent};
use tandem_sip_io::{CommandSender, LookupResult, Resolver, TransactionUser};
use tandem_sip_proto::digest::NonceKeeper;
use tandem_sip_proto::{
    Deadlines, Endpoint, Event, Flow, Message, Method, RefusedNetworks, Reply, ServerTx,
};
use tandem_sip_trace::Capture;
use tokio::sync::oneshot;

use crate::GatewayConfig;
use crate::auth::StaleCredentials;

use crate::edge::Edge;
use crate::failover::{Failover, FailoverOrder};
use crate::fallback_call::FallbackCalls;
use crate::live::{LiveCall, RoomParticipant, Side, Slot};
use crate::originate::{CallOrder, TransferOrder};
use crate::outgoing::slot_of;
use crate::pending_byes::PendingByes;
use crate::phones::Phones;
use crate::refer::Referred;
use crate::relocate::MoveOrder;
use crate::ringing::{Revocations, RingCommand, Ringing};
use crate::shared::Shared;
use crate::siprec::RecordingSessions;
use crate::take_over::has_replaces;
use crate::trunk_monitor::{TrunkMonitor, TrunkPlan};
use crate::unconfirmed::Unconfirmed;

/// The transaction user of one SIP thread, with its calls.
pub struct Gateway {
    pub(crate) config: GatewayConfig,
    pub(crate) services: Services,
    pub(crate) cluster: Cluster,
    pub(crate) command_sender: CommandSender<GatewayCommand>,
    pub(crate) calls: SlotMap<Slot, Box<LiveCall>>,
    /// Calls by their id, with which our dialog tag begins.
    pub(crate) slot_by_id: HashMap<CallId, Slot, RandomState>,
    /// Calls by their received INVITEs and re-INVITEs, until the ACK arrives or times out.
    pub(crate) slot_by_invite: HashMap<ServerTx, Slot, RandomState>,
    pub(crate) deadlines: Deadlines<Slot>,
    pub(crate) shared: Arc<Shared>,
    pub(crate) stale_credentials: StaleCredentials,
    /// Calls that have ended, newest first.
    pub(crate) ended: VecDeque<(Slot, CallId)>,
    pub(crate) unconfirmed: Unconfirmed,
    pub(crate) edge: Edge,
    pub(crate) phones: Phones,
    pub(crate) byes: PendingByes,
    pub(crate) failover: Failover,
    pub(crate) fallback_calls: FallbackCalls,
    pub(crate) ringing: Ringing,
    pub(crate) revocations: Revocations,
    pub(crate) siprec: RecordingSessions,
    /// Looks up hosts that peers name. Absent until [`GatewayCommand::Resolver`] arrives.
    pub(crate) resolver: Option<Resolver>,
    pub(crate) is_draining: bool,
}

/// The services that a gateway uses.
#[derive(Clone)]
pub struct Services {
    /// Catalog, matcher, secrets and call records.
    pub plane: ControlPlane,
    /// Nodes, quotas, phones, ringing and the copies of calls.
    pub coordination: Coordination,
    /// Rooms.
    pub rooms: Rooms,
    /// Media.
    pub media: Media,
    /// Traces of calls.
    pub capture: Capture,
    /// Networks that a peer cannot make this node send to.
    pub refused: RefusedNetworks,
}

/// A command or an event from another thread. A leading `u64` is the number of the call's slot.
#[derive(Debug)]
pub enum GatewayCommand {
    /// An event of a media leg.
    Media(u64, MediaEvent),
    /// An event of a participant.
    Room(u64, RoomEvent),
    /// The room of a participant has moved from this node to another.
    RoomMoved(u64, Box<tandem_rooms::Checkpoint>),
    /// Play a DTMF key that another participant has sent.
    Key(u64, char),
    /// Another participant calls a method of this one.
    Rpc(u64, Box<RpcRequest>),
    /// An API client has changed a participant.
    ParticipantUpdated(u64),
    /// The last attributes of a participant that is being removed from a room of this node.
    LastAttributes(u64, Attributes),
    /// Place a call.
    Originate(Box<CallOrder>),
    /// Place the call to the fallback number of a waiting caller.
    FallbackCall(u64, Box<CallOrder>),
    /// A step of ringing the phones of accounts.
    Ring(Box<RingCommand>),
    /// The looked-up addresses of the SIPREC recorder, for this call.
    Recorder(CallId, LookupResult),
    /// The looked-up targets of a redirected call.
    Redirected(u64, Box<[u8]>, LookupResult),
    /// The looked-up address of a host name in a peer's SDP.
    MediaHost(u64, Box<str>, LookupResult),
    /// The looked-up addresses of host names in the dialog of a call.
    PeerAddresses(u64, Vec<IpAddr>),
    /// Another thread has verified the address of this peer.
    Verified(IpAddr),
    /// The requester of this call no longer waits for the answer.
    Abandoned(CallId),
    /// End a call at an operator's request.
    HangUp(CallId),
    /// Ends a call that has reached a limit.
    CutOff(CallId, ReasonCode),
    /// Move the participant of a call to another room.
    Move(Box<MoveOrder>),
    /// Continue a call of a failed process, or drop calls that another node continues.
    Failover(Box<FailoverOrder>),
    /// Transfer the peer of a call.
    Transfer(Box<TransferOrder>),
    /// The looked-up targets of a call that a peer requested by REFER.
    Referred(Box<Referred>),
    /// Look up hosts that peers name with this resolver.
    Resolver(Resolver),
    /// Monitor and register these outbound trunks, and no others. For the first thread only.
    Trunks(Vec<TrunkPlan>),
    /// Accept no new calls, and remove all registrations.
    Drain,
    /// Refuse new calls, or accept them again, at an operator's request.
    SetDraining(bool),
    /// End all calls.
    HangUpAll,
    /// Reply when every BYE has its response, or can get none any more.
    AwaitByes(oneshot::Sender<()>),
}

impl Gateway {
    /// Creates a gateway without calls. `key` seals its nonces.
    #[must_use]
    pub fn new(
        config: GatewayConfig,
        services: Services,
        command_sender: CommandSender<GatewayCommand>,
        key: [u8; 32],
    ) -> Self {
        let cluster = Cluster::alone(services.rooms.clone());
        let trunk_monitor = TrunkMonitor::new(services.coordination.trunk_states().clone());
        let (edge, lockout) = (Edge::new(&config.edge), config.edge.lockout);
        Self {
            phones: Phones::new(&config.registrar, command_sender.thread()),
            config,
            services,
            cluster,
            command_sender,
            calls: SlotMap::with_key(),
            slot_by_id: HashMap::default(),
            slot_by_invite: HashMap::default(),
            deadlines: Deadlines::default(),
            shared: Arc::new(Shared::new(NonceKeeper::new(key), trunk_monitor, lockout)),
            stale_credentials: StaleCredentials::default(),
            ended: VecDeque::new(),
            unconfirmed: Unconfirmed::default(),
            edge,
            byes: PendingByes::default(),
            failover: Failover::default(),
            fallback_calls: FallbackCalls::default(),
            ringing: Ringing::default(),
            revocations: Revocations::new(Instant::now()),
            siprec: RecordingSessions::default(),
            resolver: None,
            is_draining: false,
        }
    }

    /// Lets calls enter the rooms of other nodes, too. By default, all rooms are on this node.
    #[must_use]
    pub fn in_cluster(mut self, cluster: Cluster) -> Self {
        self.cluster = cluster;
        self
    }

    /// Returns a function that creates the part of one gateway for each SIP thread, for at most 16 threads.
    pub fn for_threads(
        config: GatewayConfig,
        services: Services,
        cluster: Cluster,
        key: [u8; 32],
    ) -> impl FnMut(CommandSender<GatewayCommand>) -> Self {
        let mut of_first = None;
        move |command_sender| {
            let mut gateway = Self::new(config.clone(), services.clone(), command_sender, key);
            gateway.shared = Arc::clone(of_first.get_or_insert(gateway.shared));
            gateway.in_cluster(cluster.clone())
        }
    }

    /// The id of a new call of this thread.
    pub(crate) fn new_call_id(&self) -> CallId {
        self.command_sender
            .draw_tag(|| CallId::from_random(rand::random()))
    }

    /// The trunk monitor, on the thread that sends its requests.
    fn own_trunk_monitor(&self) -> Option<MutexGuard<'_, TrunkMonitor>> {
        (self.command_sender.thread() == 0).then(|| self.shared.trunk_monitor())
    }

    pub(crate) fn handle_request(
        &mut self,
        tx: ServerTx,
        message: &Message,
        flow: Flow,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let in_dialog = message.to().ok().and_then(|to| to.tag()).is_some();
        if message.method() != Method::Invite && has_replaces(message) {
            // Only INVITE may have Replaces (RFC 3891 §3).
            return endpoint.respond(tx, &Reply::new(400), now);
        }
        match message.method() {
            Method::Invite if in_dialog => self.handle_reinvite(tx, message, flow, endpoint, now),
            Method::Invite => self.handle_invite(tx, message, flow, endpoint, now),
            Method::Bye => self.handle_bye(tx, message, flow, endpoint, now),
            Method::Options if in_dialog => {
                // The peer asks whether the call still exists (RFC 3261 §12.2.2).
                let found = self.find_or_refuse(message, (tx, flow), endpoint, now);
                if found.is_some() {
                    endpoint.respond(tx, &Self::capabilities(200), now);
                }
            }
            Method::Options => {
                self.handle_keep_alive(flow);
                let status = if self.unavailable().is_some() {
                    503
                } else {
                    200
                };
                let reply = match self.may_amplify(flow) {
                    true => Self::capabilities(status),
                    false => Reply::new(status).to_tag("options"),
                };
                endpoint.respond(tx, &reply, now);
            }
            Method::Update => self.handle_reinvite(tx, message, flow, endpoint, now),
            Method::Notify => self.handle_notify(tx, message, flow, endpoint, now),
            Method::Prack => self.handle_prack(tx, message, flow, endpoint, now),
            Method::Info => self.handle_info(tx, message, flow, endpoint, now),
            Method::Refer => self.handle_refer(tx, message, flow, endpoint, now),
            Method::Register => self.handle_register(tx, message, flow, endpoint, now),
            Method::Subscribe => self.handle_subscribe(tx, message, flow, endpoint, now),
            Method::Ack | Method::Cancel | Method::Unserved(_) | Method::Unknown(_) => {
                endpoint.respond(
                    tx,
                    &Reply::new(405).header("Allow", tandem_sip_proto::ALLOW),
                    now,
                );
            }
        }
    }

    /// Why this gateway takes no new call. After a 503 the peer tries another one, but not after a 403 or 404 (RFC 3263
    /// §4.3).
    pub(crate) fn unavailable(&self) -> Option<ReasonCode> {
        if self.is_draining {
            return Some(ReasonCode::Draining);
        }
        (!self.services.plane.has_log()).then_some(ReasonCode::NotReady)
    }

    fn capabilities(status: u16) -> Reply<'static> {
        Reply::new(status)
            .to_tag("options")
            .header("Allow", tandem_sip_proto::ALLOW)
            .header("Accept", tandem_sip_proto::SESSION_BODIES)
            .header("Accept-Encoding", "identity")
            .header("Accept-Language", "en")
            .header("Supported", crate::SUPPORTED)
    }

    /// Handles the ACK of a 200.
    fn handle_accepted(
        &mut self,
        (tx, flow): (ServerTx, Flow),
        ack: &Message,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let slot = self.slot_by_invite.get(&tx).copied();
        let refusal = slot.and_then(|slot| self.handle_ack(slot, ack, flow));
        self.feed_invite(tx, Input::Acked, endpoint, now);
        if let (Some(slot), Some(refusal)) = (slot, refusal) {
            self.feed(slot, refusal, endpoint, now);
        }
    }

    pub(crate) fn feed_invite(
        &mut self,
        tx: ServerTx,
        input: Input,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        if let Some(slot) = self.slot_by_invite.get(&tx).copied() {
            if matches!(input, Input::Acked | Input::AckTimedOut) {
                self.slot_by_invite.remove(&tx);
                self.unconfirmed.remove(tx);
            }
            self.feed(slot, input, endpoint, now);
        }
    }
}

impl TransactionUser for Gateway {
    type Command = GatewayCommand;

    fn handle_event(&mut self, event: Event, endpoint: &mut Endpoint, now: Instant) {
        self.observe_at_edge(&event, endpoint, now);
        if self.take_subscription_event(&event, endpoint, now) {
            return;
        }
        let Some(event) = self.take_siprec_event(event, endpoint, now) else {
            return;
        };
        match event {
            Event::Request { tx, message, flow } => {
                self.screen_request(tx, message, flow, endpoint, now)
            }
            Event::Cancelled { tx, message } => {
                if let Some(slot) = self.slot_by_invite.get(&tx).copied() {
                    self.remember_peer_reason(slot, &message);
                }
                self.feed_invite(tx, Input::Cancelled, endpoint, now);
            }
            Event::Accepted { tx, message, flow } => {
                self.handle_accepted((tx, flow), &message, endpoint, now)
            }
            Event::AckTimedOut { tx } => self.feed_invite(tx, Input::AckTimedOut, endpoint, now),
            Event::ServerFailed { tx } => {
                self.feed_invite(tx, Input::TransportFailed, endpoint, now)
            }
            Event::Declined { owner } => self.declined_answer(owner),
            Event::Response {
                tx, owner, message, ..
            } if PendingByes::owns(owner) => {
                self.bye_answered((owner, tx), message, endpoint, now);
            }
            Event::ClientFailed { tx, owner, failure } if PendingByes::owns(owner) => {
                self.bye_failed((owner, tx), failure);
            }
            Event::Response {
                tx, owner, message, ..
            } if TrunkMonitor::owns(owner) => {
                self.shared
                    .trunk_monitor()
                    .handle_response((owner, tx), &message, endpoint, now);
            }
            Event::ClientFailed { tx, owner, .. } if TrunkMonitor::owns(owner) => {
                self.shared
                    .trunk_monitor()
                    .handle_failure((owner, tx), endpoint, now);
            }
            Event::Response {
                tx,
                owner,
                message,
                flow,
            } => {
                if let Some(call) = slot_of(owner).and_then(|slot| self.calls.get_mut(slot)) {
                    self.services.note_repair(&call.id, &message);
                }
                self.handle_dialog_response(owner, tx, &message, endpoint, now);
                self.with_invite(owner, endpoint, now, |invite, endpoint| {
                    invite.handle_response(tx, message, flow, endpoint, now);
                });
            }
            Event::ClientFailed { tx, owner, failure } => {
                self.handle_dialog_failure(owner, tx, failure, endpoint, now);
                self.with_invite(owner, endpoint, now, |invite, endpoint| {
                    invite.handle_failure(tx, failure, endpoint, now);
                });
            }
        }
    }

    fn handle_command(&mut self, command: GatewayCommand, endpoint: &mut Endpoint, now: Instant) {
        match command {
            GatewayCommand::Media(cookie, event) => {
                self.handle_media_event(Slot::of(cookie), event, endpoint, now);
            }
            GatewayCommand::Room(cookie, event) => {
                self.handle_room_event(Slot::of(cookie), event, endpoint, now);
            }
            GatewayCommand::RoomMoved(cookie, state) => self.room_moved(Slot::of(cookie), state),
            GatewayCommand::Key(cookie, key) => self.play_key(Slot::of(cookie), key),
            GatewayCommand::Rpc(cookie, request) => {
                self.handle_rpc(Slot::of(cookie), &request, endpoint, now)
            }
            GatewayCommand::ParticipantUpdated(cookie) => {
                self.participant_updated(Slot::of(cookie), now)
            }
            GatewayCommand::LastAttributes(cookie, attributes) => {
                if let Some(call) = self.calls.get_mut(Slot::of(cookie)) {
                    call.participant = Some(RoomParticipant::Removed(attributes));
                }
            }
            GatewayCommand::Originate(order) => self.begin_outbound(*order, endpoint, now),
            GatewayCommand::FallbackCall(cookie, order) => {
                self.begin_fallback_call(Slot::of(cookie), *order, endpoint, now);
            }
            GatewayCommand::Redirected(cookie, uri, found) => {
                self.redirect(Slot::of(cookie), &uri, found, endpoint, now)
            }
            GatewayCommand::MediaHost(cookie, name, found) => {
                self.media_host_found(Slot::of(cookie), &name, &found);
            }
            GatewayCommand::PeerAddresses(cookie, addresses) => {
                self.peer_addresses_found(Slot::of(cookie), &addresses);
            }
            GatewayCommand::Recorder(id, found) => self.invite_recorder(&id, found, endpoint, now),
            GatewayCommand::Verified(peer) => self.edge.add_verified(peer, now),
            GatewayCommand::Abandoned(call) => self.abandoned(&call, endpoint, now),
            GatewayCommand::HangUp(call) => self.end_by_id(&call, endpoint, now),
            GatewayCommand::CutOff(call, reason) => self.cut_off(&call, reason, endpoint, now),
            GatewayCommand::Ring(command) => self.handle_ring_command(*command, endpoint, now),
            GatewayCommand::Move(order) => self.move_call(*order, endpoint, now),
            GatewayCommand::Failover(order) => self.handle_failover(*order, endpoint, now),
            GatewayCommand::Transfer(order) => self.begin_transfer(*order, endpoint, now),
            GatewayCommand::Referred(referred) => self.begin_referred(*referred, endpoint, now),
            GatewayCommand::Resolver(resolver) => self.resolver = Some(resolver),
            GatewayCommand::Trunks(plans) => {
                let own = (self.services.plane.vault(), &self.config);
                self.shared
                    .trunk_monitor()
                    .follow(plans, own, endpoint, now);
            }
            GatewayCommand::Drain => {
                self.is_draining = true;
                if let Some(mut monitor) = self.own_trunk_monitor() {
                    monitor.drain(endpoint, now);
                }
            }
            GatewayCommand::SetDraining(is_draining) => self.is_draining = is_draining,
            GatewayCommand::AwaitByes(waiter) => self.byes.notify_when_done(waiter),
            GatewayCommand::HangUpAll => self.hang_up_all(endpoint, now),
        }
    }

    fn handle_keep_alive(&mut self, flow: Flow) {
        self.services
            .coordination
            .phones()
            .with_locations(|locations| locations.handle_keep_alive(flow));
    }

    fn handle_connection_lost(&mut self, connection: u64) {
        self.services
            .coordination
            .phones()
            .with_locations(|locations| locations.handle_connection_lost(connection));
    }

    fn handle_timeout(&mut self, endpoint: &mut Endpoint, now: Instant) {
        if let Some(mut monitor) = self.own_trunk_monitor() {
            monitor.handle_timeout(endpoint, now);
        }
        while let Some(invite) = self.unconfirmed.pop_due(now) {
            endpoint.abandon(invite);
            self.feed_invite(invite, Input::AckTimedOut, endpoint, now);
        }
        self.delayed_requests_due(endpoint, now);
        self.phones_due(endpoint, now);
        self.revocations_due(endpoint, now);
        self.save_due(now);
        self.siprec_due(endpoint, now);
        while let Some((_, slot)) = self.deadlines.pop_due(now) {
            if let Some(call) = self.calls.get_mut(slot) {
                call.deadline = None;
                call.state_machine.handle_timeout(now);
                if call.announcement.handle_timeout(now) {
                    self.services
                        .set_attributes(call, &[(ANNOUNCEMENT_ATTRIBUTE, "")]);
                }
                if let Side::Outbound(outbound) = &mut call.side {
                    outbound.handle_timeout(endpoint, now);
                }
            }
            self.reliable_due(slot, endpoint, now);
            self.transfer_due(slot, now);
            self.session_due(slot, endpoint, now);
            self.liveness_due(slot, now);
            self.drive(slot, endpoint, now);
        }
    }

    fn knows(&self, peer: IpAddr) -> bool {
        self.is_known(peer)
    }

    fn lists(&self, peer: IpAddr) -> bool {
        self.is_listed(peer)
    }

    fn poll_timeout(&self) -> Option<Instant> {
        let of_calls = self.deadlines.earliest();
        [
            of_calls,
            self.phones.poll_timeout(),
            (!self.calls.is_empty()).then(|| self.revocations.due_at()),
            self.failover.poll_timeout(),
            self.siprec.poll_timeout(),
            self.unconfirmed.poll_timeout(),
            self.edge.poll_timeout(),
            self.own_trunk_monitor()
                .and_then(|monitor| monitor.poll_timeout()),
        ]
        .into_iter()
        .flatten()
        .min()
    }
}

impl Gateway {
    fn hang_up_all(&mut self, endpoint: &mut Endpoint, now: Instant) {
        for slot in self.calls.keys().collect::<Vec<_>>() {
            let input = Input::HangupRequested(ReasonCode::Draining);
            self.feed(slot, input, endpoint, now);
        }
    }
}
