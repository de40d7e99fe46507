//! Client transactions of the endpoint. The *user* is the transaction user (RFC 3261 §6).
//!
//! Each request of ours is a `Client` in the endpoint's table: a state machine of RFC 3261 §17.1, which a response
//! finds by its branch and method. After each change, `update_client` sets its deadline, or drops it if it has
//! terminated. When the user *releases* a request, it gets no more events for it, and the endpoint finishes the
//! transaction alone.

mod inherited;
mod resend;
mod unwanted;

use std::net::{IpAddr, SocketAddr};
use std::time::Instant;

use bytes::Bytes;

use super::send_plan::{Fallbacks, SendPlan};
use super::shares::Owner;
use super::{ClientTx, Endpoint, Event};
use crate::digest::DigestClient;
use crate::transaction::{ClientDue, ClientInvite, ClientNonInvite, InviteResponse, Key, Timing};
use crate::{Flow, Message, Method, OutgoingRequest, Transmit, Transport};
use resend::Unanswered;
use unwanted::UnwantedDialog;

/// The most dialogs that one INVITE may create (RFC 3261 §13.2.2.4). Further 2xx are not acknowledged, so their senders
/// time out.
const MAX_FORKS: usize = 8;

/// Why a request of ours got no final response.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Failure {
    /// No response within 64·T1. Counts as 408 (RFC 3261 §8.1.3.1).
    Timeout,
    /// The request could not be sent. Counts as 503.
    Unreachable,
    /// The TLS handshake has failed. Counts as 503.
    Tls(crate::TlsFailure),
}

impl Failure {
    /// The equivalent status code.
    #[must_use]
    pub fn status(self) -> u16 {
        match self {
            Self::Timeout => 408,
            Self::Unreachable | Self::Tls(_) => 503,
        }
    }
}

/// A client transaction and its keys.
pub(super) struct Client {
    state_machine: StateMachine,
    flow: Flow,
    key: Key,
    branch: Box<str>,
    token: u64,
    /// Whether the user still receives its events.
    reports_events: bool,
    /// Present if this is the BYE that ends an unwanted dialog.
    unwanted: Option<Box<UnwantedDialog>>,
    /// `None` once there is a response, or if the request has only one way.
    fallbacks: Option<Box<Fallbacks>>,
    /// `None` once there is a response, or if the request uses no connection of this node.
    unanswered: Option<Box<Unanswered>>,
    /// See [`OutgoingRequest::direct_ip`].
    direct_ip: Option<IpAddr>,
    owner: Owner,
    /// Its share of [`Endpoint::held_octets`].
    octets: usize,
    deadline: Option<Instant>,
}

enum StateMachine {
    Invite(ClientInvite, Box<InviteState>),
    NonInvite(ClientNonInvite),
}

/// The state of an INVITE besides its timers.
struct InviteState {
    request: OutgoingRequest,
    /// The credentials of the call; set when the user releases the INVITE.
    digest: Option<DigestClient>,
    /// Whether a CANCEL waits for the first provisional response.
    is_cancel_wanted: bool,
    /// Whether the loss of the connection fails the INVITE even after a provisional response.
    needs_connection: bool,
    /// Further header fields of the CANCEL, such as `Reason` (RFC 3326).
    cancel_fields: Vec<(String, String)>,
    /// The response to our CANCEL, whose To tag may reveal a dialog; see `hang_up_inherited`.
    cancel_response: Option<Box<Message>>,
    forks: Vec<Fork>,
}

impl InviteState {
    fn new(request: OutgoingRequest) -> Self {
        Self {
            request,
            digest: None,
            is_cancel_wanted: false,
            needs_connection: false,
            cancel_fields: Vec::new(),
            cancel_response: None,
            forks: Vec::new(),
        }
    }
}

/// A dialog created by a 2xx.
struct Fork {
    tag: Box<[u8]>,
    state: ForkState,
}

enum ForkState {
    /// The 2xx was reported to the user, and is not acknowledged yet.
    Reported(Box<Message>, Flow),
    /// The ACK, sent again for each retransmission of the 2xx.
    Acknowledged(Bytes, Flow),
}

impl Client {
    pub(super) fn flow(&self) -> Flow {
        self.flow
    }

    /// Whether the request fails if its connection is lost. An INVITE that has a provisional response usually does
    /// not: the final response may arrive on a new connection.
    fn is_waiting(&self) -> bool {
        match &self.state_machine {
            StateMachine::Invite(state_machine, invite) => {
                state_machine.is_calling()
                    || (invite.needs_connection && state_machine.is_proceeding())
            }
            StateMachine::NonInvite(state_machine) => state_machine.is_waiting(),
        }
    }

    fn poll_timeout(&self) -> Option<Instant> {
        let of_timers = match &self.state_machine {
            StateMachine::Invite(state_machine, _) => state_machine.poll_timeout(),
            StateMachine::NonInvite(state_machine) => state_machine.poll_timeout(),
        };
        let of_server = self.fallbacks.as_deref().and_then(Fallbacks::poll_timeout);
        let of_connection = self
            .unanswered
            .as_deref()
            .and_then(Unanswered::poll_timeout);
        [of_timers, of_server, of_connection]
            .into_iter()
            .flatten()
            .min()
    }

    fn is_terminated(&self) -> bool {
        match &self.state_machine {
            StateMachine::Invite(state_machine, _) => state_machine.is_terminated(),
            StateMachine::NonInvite(state_machine) => state_machine.is_terminated(),
        }
    }

    fn kept_octets(&self) -> usize {
        let fallbacks = self.fallbacks.as_deref().map_or(0, Fallbacks::octets);
        let state_machine = match &self.state_machine {
            StateMachine::NonInvite(state_machine) => state_machine.octets(),
            StateMachine::Invite(state_machine, invite) => {
                let forks = invite.forks.iter().map(|fork| match &fork.state {
                    ForkState::Reported(message, _) => message.bytes().len(),
                    ForkState::Acknowledged(ack, _) => ack.len(),
                });
                state_machine.octets() + invite.request.octets() + forks.sum::<usize>()
            }
        };
        state_machine + fallbacks
    }

    fn handle_timeout(&mut self, timing: &Timing, now: Instant) -> ClientDue {
        match &mut self.state_machine {
            StateMachine::Invite(state_machine, _) => state_machine.handle_timeout(now),
            StateMachine::NonInvite(state_machine) => state_machine.handle_timeout(timing, now),
        }
    }
}

impl Endpoint {
    /// Sends a request, and retransmits it if the transport is unreliable. Not for ACK and CANCEL.
    ///
    /// The outcome is reported by [`Event::Response`] or [`Event::ClientFailed`]. An accepted INVITE must be completed
    /// with [`Self::acknowledge`] or [`Self::release`].
    pub fn request(&mut self, request: &OutgoingRequest, flow: Flow, now: Instant) -> ClientTx {
        self.request_with_fallbacks(request, flow, &[], now)
    }

    /// Like [`Self::request`]. If a flow fails, or its server gives no response for 2 s, the request goes on to the next of
    /// the `further` ones (RFC 3263 §4.3).
    pub(crate) fn request_with_fallbacks(
        &mut self,
        request: &OutgoingRequest,
        flow: Flow,
        further: &[Flow],
        now: Instant,
    ) -> ClientTx {
        let id = self.fresh_id();
        let branch = format!("z9hG4bK{:x}-{id:x}", self.config.seed);
        let plan = self.planner.plan(request, &branch, flow, further, now);
        let timing = &self.config.timing;
        let is_reliable = plan.flow.transport.is_reliable();
        let state_machine = if request.method == Method::Invite {
            // Only the header fields are needed later, for the ACK, the CANCEL and the dialogs.
            let kept = OutgoingRequest {
                body: None,
                ..request.clone()
            };
            let invite = InviteState::new(kept);
            let state_machine = ClientInvite::new(plan.bytes.clone(), is_reliable, timing, now);
            StateMachine::Invite(state_machine, Box::new(invite))
        } else {
            StateMachine::NonInvite(ClientNonInvite::new(
                plan.bytes.clone(),
                is_reliable,
                timing,
                now,
            ))
        };
        self.begin_client(id, state_machine, request, &branch, plan);
        ClientTx(id)
    }

    /// Sends a request once, without a transaction. Responses to it are ignored.
    pub fn request_once(&mut self, request: &OutgoingRequest, flow: Flow) {
        let id = self.fresh_id();
        let bytes = request.write(&format!("z9hG4bK{:x}-{id:x}", self.config.seed), flow);
        self.transmits.push_back(Transmit::new(flow, bytes));
    }

    /// Lets an INVITE fail with its connection, even while it rings.
    pub(crate) fn bind_to_connection(&mut self, tx: ClientTx) {
        if let Some(client) = self.clients.get_mut(&tx.0)
            && let StateMachine::Invite(_, invite) = &mut client.state_machine
        {
            invite.needs_connection = true;
        }
    }

    fn begin_client(
        &mut self,
        id: u64,
        state_machine: StateMachine,
        request: &OutgoingRequest,
        branch: &str,
        plan: SendPlan,
    ) {
        self.insert_client(
            id,
            state_machine,
            request,
            branch,
            plan.flow,
            plan.fallbacks,
        );
        self.send_first(id, plan.bytes);
    }

    fn insert_client(
        &mut self,
        id: u64,
        state_machine: StateMachine,
        request: &OutgoingRequest,
        branch: &str,
        flow: Flow,
        fallbacks: Option<Box<Fallbacks>>,
    ) {
        let key = self
            .keys
            .client(branch.as_bytes(), request.method.as_bytes());
        self.client_by_key.insert(key, id);
        self.flows.watch_client(flow, id);
        let owner = self.shares.peer_owner(flow);
        self.shares.add(owner);
        let client = Client {
            state_machine,
            flow,
            key,
            branch: branch.into(),
            token: request.token,
            reports_events: true,
            unwanted: None,
            fallbacks,
            unanswered: None,
            direct_ip: request.direct_ip(),
            owner,
            octets: 0,
            deadline: None,
        };
        self.clients.insert(id, Box::new(client));
        self.counters.client_transactions += 1;
        self.update_client(id);
    }

    /// Sends the ACK of a 2xx, made by [`Dialog::ack`](crate::Dialog::ack). Retransmissions of that 2xx are answered with the same ACK (RFC
    /// 3261 §13.2.2.4).
    pub fn acknowledge(
        &mut self,
        tx: ClientTx,
        remote_tag: &[u8],
        ack: &OutgoingRequest,
        flow: Flow,
    ) {
        // The ACK of a 2xx is not part of the INVITE's transaction, so it gets its own branch.
        let own = self.fresh_id();
        let branch = format!("z9hG4bK{:x}-{own:x}", self.config.seed);
        let mut ways = self.planner.ways(ack, &branch, flow);
        let (flow, bytes) = ways.next().expect("each flow gives at least one way");
        if let Some(Client {
            state_machine: StateMachine::Invite(_, invite),
            ..
        }) = self.clients.get_mut(&tx.0).map(Box::as_mut)
        {
            let fork = invite
                .forks
                .iter_mut()
                .find(|fork| *fork.tag == *remote_tag);
            if let Some(fork) = fork {
                fork.state = ForkState::Acknowledged(bytes.clone(), flow);
            }
        }
        self.update_client(tx.0);
        self.transmits.push_back(Transmit::new(flow, bytes));
    }

    /// Cancels an INVITE that has no final response. The CANCEL is sent once a provisional response has arrived (RFC
    /// 3261 §9.1). The final response is reported as usual, and may still be a 2xx.
    pub fn cancel(&mut self, tx: ClientTx, now: Instant) {
        let Some(Client {
            state_machine: StateMachine::Invite(state_machine, invite),
            ..
        }) = self.clients.get_mut(&tx.0).map(Box::as_mut)
        else {
            return;
        };
        if state_machine.is_calling() {
            invite.is_cancel_wanted = true;
        } else if state_machine.is_proceeding() {
            self.send_cancel(tx.0, now);
        }
    }

    /// Drops a request that needs neither its response nor a CANCEL.
    pub(crate) fn forget_request(&mut self, tx: ClientTx) {
        self.drop_client(tx.0);
    }

    /// Drops an INVITE that has had no response at all, so that it is not repeated. Returns whether it was dropped.
    pub(crate) fn withdraw(&mut self, tx: ClientTx) -> bool {
        let is_calling = self.clients.get(&tx.0).is_some_and(|client| {
            matches!(&client.state_machine, StateMachine::Invite(invite, _) if invite.is_calling())
        });
        if is_calling {
            self.drop_client(tx.0);
        }
        is_calling
    }

    /// Stops reporting events of a request, and cancels an INVITE without final response. A 2xx that has not been
    /// acknowledged, or that still arrives, is answered with ACK and BYE (RFC 3261 §13.2.2.4, §15).
    pub fn release(&mut self, tx: ClientTx, now: Instant) {
        let Some(client) = self.clients.get_mut(&tx.0) else {
            return;
        };
        client.reports_events = false;
        if let StateMachine::Invite(_, invite) = &mut client.state_machine {
            let open: Vec<(Message, Flow)> = invite
                .forks
                .iter()
                .filter_map(|fork| match &fork.state {
                    ForkState::Reported(message, flow) => Some((Message::clone(message), *flow)),
                    ForkState::Acknowledged(..) => None,
                })
                .collect();
            for (message, flow) in open {
                self.decline_fork(tx.0, &message, flow, now);
            }
            self.cancel(tx, now);
        }
    }

    fn send_cancel(&mut self, id: u64, now: Instant) {
        let timing = self.config.timing;
        let Some(client) = self.clients.get_mut(&id) else {
            return;
        };
        let StateMachine::Invite(state_machine, invite) = &mut client.state_machine else {
            return;
        };
        state_machine.cancelled(&timing, now);
        invite.is_cancel_wanted = false;
        let flow = client.flow;
        let branch = client.branch.clone();
        let bytes = invite.request.write_for_invite(
            Method::Cancel,
            &branch,
            flow,
            None,
            &invite.cancel_fields,
        );
        let cancel = OutgoingRequest {
            method: Method::Cancel,
            token: 0,
            ..invite.request.clone()
        };
        self.update_client(id);
        // A CANCEL has the branch of its INVITE (RFC 3261 §9.1), so an existing key means that it has been sent.
        let key = self.keys.client(branch.as_bytes(), b"CANCEL");
        if self.client_by_key.contains_key(&key) {
            return;
        }
        let is_reliable = flow.transport.is_reliable();
        let state_machine = ClientNonInvite::new(bytes.clone(), is_reliable, &timing, now);
        let plan = SendPlan {
            flow,
            bytes,
            fallbacks: None,
        };
        let own = self.fresh_id();
        self.begin_client(
            own,
            StateMachine::NonInvite(state_machine),
            &cancel,
            &branch,
            plan,
        );
        // The user only needs the final response to the INVITE, so the outcome of the CANCEL is not reported.
        self.release(ClientTx(own), now);
    }

    pub(super) fn handle_response(&mut self, message: Message, flow: Flow, now: Instant) {
        let (Ok(via), Ok(cseq)) = (message.top_via(), message.cseq()) else {
            return;
        };
        let key = self
            .keys
            .client(via.branch().unwrap_or_default(), cseq.method.as_bytes());
        let Some(id) = self.client_by_key.get(&key).copied() else {
            return;
        };
        if cseq.method == Method::Cancel {
            self.note_cancel_response(via.branch().unwrap_or_default(), &message);
        }
        self.stop_resending(id, Some(flow.connection));
        let timing = self.config.timing;
        let status = message.status();
        let Some(client) = self.clients.get_mut(&id) else {
            return;
        };
        // Any response shows that the transport works.
        if client.fallbacks.take().is_some() {
            self.unresponsive.remove(&flow);
        }
        match &mut client.state_machine {
            StateMachine::NonInvite(state_machine) => {
                let is_new = state_machine.handle_response(status, &timing, now);
                match client.unwanted.take_if(|_| matches!(status, 401 | 407)) {
                    Some(unwanted) => self.answer_challenge(*unwanted, &message, now),
                    None if is_new => self.report_response(id, message, flow),
                    None => {}
                }
            }
            StateMachine::Invite(state_machine, _) => {
                let response = state_machine.handle_response(status, &timing, now);
                self.handle_invite_response(id, response, message, flow, now);
            }
        }
        self.update_client(id);
    }

    fn handle_invite_response(
        &mut self,
        id: u64,
        response: InviteResponse,
        message: Message,
        flow: Flow,
        now: Instant,
    ) {
        let Some(client) = self.clients.get_mut(&id) else {
            return;
        };
        let StateMachine::Invite(state_machine, invite) = &mut client.state_machine else {
            return;
        };
        match response {
            InviteResponse::Ignored => {}
            InviteResponse::Provisional => {
                let is_cancel_wanted = invite.is_cancel_wanted;
                self.report_response(id, message, flow);
                // The CANCEL had to wait for this first provisional response (RFC 3261 §9.1).
                if is_cancel_wanted {
                    self.send_cancel(id, now);
                }
            }
            InviteResponse::Refused => {
                // The ACK of a rejection belongs to the transaction, so the user never sends it (RFC 3261 §17.1.1.3).
                let request = &invite.request;
                let ack = request.write_for_invite(
                    Method::Ack,
                    &client.branch,
                    client.flow,
                    Some(&message),
                    &[],
                );
                state_machine.completed(ack.clone(), &self.config.timing, now);
                self.transmits.push_back(Transmit::new(client.flow, ack));
                self.report_response(id, message, flow);
            }
            InviteResponse::RefusedAgain(ack) => {
                let flow = client.flow;
                self.repeat(flow, ack);
            }
            InviteResponse::Success => self.handle_success(id, message, flow, now),
        }
    }

    /// Handles a 2xx: reports the first one of each dialog, and answers retransmissions with the ACK.
    fn handle_success(&mut self, id: u64, message: Message, flow: Flow, now: Instant) {
        let Some(client) = self.clients.get_mut(&id) else {
            return;
        };
        let StateMachine::Invite(_, invite) = &mut client.state_machine else {
            return;
        };
        let tag = message.to().ok().and_then(|to| to.tag());
        let tag = tag.unwrap_or_default();
        match invite.forks.iter().find(|fork| *fork.tag == *tag) {
            Some(Fork {
                state: ForkState::Acknowledged(ack, ack_flow),
                ..
            }) => {
                let ack = ack.clone();
                let mut ack_flow = *ack_flow;
                // The first ACK may have been lost with its connection, whereas this one works.
                if ack_flow.transport == flow.transport
                    && ack_flow.peer.ip() == flow.peer.ip()
                    && flow.transport.is_reliable()
                    && flow.relay().is_none()
                {
                    ack_flow.connection = flow.connection;
                }
                self.repeat(ack_flow, ack);
            }
            // The user has not acknowledged this 2xx yet, so there is no ACK to repeat.
            Some(Fork {
                state: ForkState::Reported(..),
                ..
            }) => {}
            None if invite.forks.len() < MAX_FORKS => {
                invite.forks.push(Fork {
                    tag: tag.into(),
                    state: ForkState::Reported(Box::new(message.clone()), flow),
                });
                if client.reports_events {
                    self.report_response(id, message, flow);
                } else {
                    self.decline_fork(id, &message, flow, now);
                }
            }
            None => {}
        }
    }

    fn report_response(&mut self, id: u64, message: Message, flow: Flow) {
        if let Some(client) = self.clients.get(&id).filter(|client| client.reports_events) {
            self.events.push_back(Event::Response {
                tx: ClientTx(id),
                token: client.token,
                message,
                flow,
            });
        }
    }

    fn report_failure(&mut self, id: u64, failure: Failure) {
        if let Some(client) = self.clients.get(&id).filter(|client| client.reports_events) {
            self.events.push_back(Event::ClientFailed {
                tx: ClientTx(id),
                token: client.token,
                failure,
            });
        }
    }

    /// Handles the loss of a request's flow: sends the request on its next way, or reports the failure if there is none.
    pub(super) fn fail_client(&mut self, id: u64, failure: Failure, now: Instant) {
        let Some(client) = self
            .clients
            .get_mut(&id)
            .filter(|client| client.is_waiting())
        else {
            return;
        };
        let fallbacks = client.fallbacks.as_mut();
        let Some((flow, bytes)) = fallbacks.and_then(|ways| ways.next_after_failure(now)) else {
            self.report_failure(id, failure);
            return self.drop_client(id);
        };
        let failed = client.flow;
        if failed.transport == Transport::Tcp
            && flow.transport == Transport::Udp
            && failed.peer == flow.peer
        {
            self.planner.mark_without_tcp(flow.peer);
        }
        self.switch_flow(id, flow, bytes, now);
    }

    /// Starts a transaction without a response again on another flow, with the timers of that transport.
    fn switch_flow(&mut self, id: u64, flow: Flow, bytes: Bytes, now: Instant) {
        self.stop_resending(id, None);
        let Some(client) = self.clients.get_mut(&id) else {
            return;
        };
        let timing = self.config.timing;
        let is_reliable = flow.transport.is_reliable();
        let old = std::mem::replace(&mut client.flow, flow);
        match &mut client.state_machine {
            StateMachine::Invite(state_machine, _) => {
                *state_machine = ClientInvite::new(bytes.clone(), is_reliable, &timing, now);
            }
            StateMachine::NonInvite(state_machine) => {
                *state_machine = ClientNonInvite::new(bytes.clone(), is_reliable, &timing, now);
            }
        }
        self.unresponsive.insert(&old, now);
        self.flows.forget_client(old, id);
        self.flows.watch_client(flow, id);
        self.update_client(id);
        self.send_first(id, bytes);
    }

    /// Handles an ICMP error for datagrams to this peer (RFC 3261 §18.4). Requests without any response fail.
    pub fn handle_refused(&mut self, peer: SocketAddr, now: Instant) {
        for id in self.flows.to_peer(peer) {
            self.fail_client(id, Failure::Unreachable, now);
        }
    }

    /// Stops retransmitting an INVITE. A peer that recovers would otherwise ring a callee whom another peer has rung
    /// already.
    pub(crate) fn stop_retransmissions(&mut self, tx: ClientTx) {
        if let Some(client) = self.clients.get_mut(&tx.0)
            && let StateMachine::Invite(state_machine, _) = &mut client.state_machine
        {
            state_machine.stop_retransmissions();
            self.update_client(tx.0);
        }
    }

    pub(super) fn client_due(&mut self, id: u64, now: Instant) {
        let Some(client) = self.clients.get_mut(&id) else {
            return;
        };
        // `pop_due` has already removed this deadline.
        client.deadline = None;
        let fallbacks = client.fallbacks.as_mut();
        if let Some((flow, bytes)) = fallbacks.and_then(|ways| ways.next_after_silence(now)) {
            return self.switch_flow(id, flow, bytes, now);
        }
        let flow = client.flow;
        match client.handle_timeout(&self.config.timing, now) {
            ClientDue::Nothing => self.resend_if_silent(id, now),
            ClientDue::Repeat(bytes) => self.repeat(flow, bytes),
            ClientDue::TimedOut => self.report_failure(id, Failure::Timeout),
        }
        self.update_client(id);
    }

    /// Updates a transaction's deadline and size, or drops the transaction if it has terminated.
    fn update_client(&mut self, id: u64) {
        let Some(client) = self.clients.get_mut(&id) else {
            return;
        };
        if client.is_terminated() {
            return self.drop_client(id);
        }
        let octets = client.kept_octets();
        let before = std::mem::replace(&mut client.octets, octets);
        self.shares.resize(client.owner, before, octets);
        let next = client.poll_timeout();
        self.deadlines
            .set(id, std::mem::replace(&mut client.deadline, next), next);
    }

    fn drop_client(&mut self, id: u64) {
        self.stop_resending(id, None);
        if let Some(client) = self.clients.remove(&id) {
            self.client_by_key.remove(&client.key);
            self.shares.remove(client.owner, client.octets);
            self.flows.forget_client(client.flow, id);
            self.deadlines.set(id, client.deadline, None);
        }
    }
}
