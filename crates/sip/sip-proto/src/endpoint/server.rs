//! Server transactions of the endpoint. The *user* is the transaction user (RFC 3261 §6).
//!
//! `handle_request` first looks for the transaction of a request, which is then a retransmission or an ACK. Other ACKs
//! and CANCELs look for their INVITE. Any other request is refused if it is late, merged or unsupported, or if its
//! sender has its share (`shares.rs`). Otherwise it gets a `Server` and is reported to the user.
//!
//! A request is *late* if it has waited too long in an overloaded thread. A transaction is *finished* when it only
//! waits for retransmissions, and has been replaced by a small entry in `Finished`.

mod inherited;

use std::time::Instant;

use bytes::Bytes;

use super::finished::Repetition;
use super::policy::is_outside_dialog;
use super::reply::{reply_flow, reply_port};
use super::shares::{Admission, Owner};
use super::{Endpoint, Event, Reply, ServerTx};
use crate::transaction::{Key, ServerDue, ServerInvite, ServerNonInvite, Timing};
use crate::{Flow, Limits, Message, Method, Transmit};

/// `Retry-After` for requests that are refused because of overload, in seconds.
const RETRY_AFTER_S: &str = "10";
/// `Retry-After` for INVITEs that have waited too long, in seconds. The queue is empty again within a second.
const RETRY_LATE_AFTER_S: &str = "1";

/// The parameter of To in a 503 for overload. Its ACK is recognised by it, without parsing.
const OVERLOAD_TAG: &str = ";tag=tandem-overloaded";

/// A server transaction and its keys.
pub(super) struct Server {
    state_machine: StateMachine,
    /// Kept until the final response, which copies its fields.
    request: Option<Message>,
    flow: Flow,
    reply_port: u16,
    /// The CSeq number of the request.
    sequence: u32,
    key: Key,
    /// Finds the transaction once it is [`Finished`](super::Finished).
    request_key: Option<u64>,
    /// Detects the same request arriving by another path (RFC 3261 §8.2.2.2).
    merge_key: Option<Key>,
    /// Matches the ACK of our 2xx, which normally has a new branch.
    ack_key: Option<Key>,
    is_cancelled: bool,
    first_status: Option<u16>,
    owner: Owner,
    /// See [`Admission::Transient`].
    is_transient: bool,
    /// Its share of [`Endpoint::held_octets`].
    octets: usize,
    deadline: Option<Instant>,
}

enum StateMachine {
    Invite(ServerInvite),
    NonInvite(ServerNonInvite),
}

impl Server {
    /// The flow for its responses.
    fn reply_flow(&self) -> Flow {
        reply_flow(self.flow, self.reply_port)
    }

    /// Whether it is an INVITE without final response whose responses use this flow.
    pub(super) fn fails_with(&self, unreachable: &Flow) -> bool {
        let is_proceeding = match &self.state_machine {
            StateMachine::Invite(state_machine) => state_machine.is_proceeding(),
            StateMachine::NonInvite(_) => false,
        };
        is_proceeding && self.reply_flow() == *unreachable
    }

    fn handle_timeout(&mut self, timing: &Timing, now: Instant) -> ServerDue {
        match &mut self.state_machine {
            StateMachine::Invite(state_machine) => state_machine.handle_timeout(timing, now),
            StateMachine::NonInvite(state_machine) => {
                state_machine.handle_timeout(now);
                ServerDue::Nothing
            }
        }
    }

    fn repeated(&self) -> Option<Bytes> {
        match &self.state_machine {
            StateMachine::Invite(state_machine) => state_machine.repeated(),
            StateMachine::NonInvite(state_machine) => state_machine.repeated(),
        }
    }

    fn last_response(&self) -> Option<&Bytes> {
        match &self.state_machine {
            StateMachine::Invite(state_machine) => state_machine.last_response(),
            StateMachine::NonInvite(state_machine) => state_machine.last_response(),
        }
    }

    fn kept_octets(&self) -> usize {
        let request = self
            .request
            .as_ref()
            .map_or(0, |request| request.bytes().len());
        request + self.last_response().map_or(0, Bytes::len)
    }

    /// The tag of the last response, if that is still kept.
    fn local_tag(&self, limits: &Limits) -> Option<String> {
        let response = Message::parse(self.last_response()?.clone(), limits).ok()?;
        let tag = response.to().ok()?.tag()?;
        Some(String::from_utf8_lossy(tag).into_owned())
    }

    fn poll_timeout(&self) -> Option<Instant> {
        match &self.state_machine {
            StateMachine::Invite(state_machine) => state_machine.poll_timeout(),
            StateMachine::NonInvite(state_machine) => state_machine.poll_timeout(),
        }
    }

    fn is_terminated(&self) -> bool {
        match &self.state_machine {
            StateMachine::Invite(state_machine) => state_machine.is_terminated(),
            StateMachine::NonInvite(state_machine) => state_machine.is_terminated(),
        }
    }
}

impl Endpoint {
    /// Handles a validated request, which may be a retransmission, an ACK or a CANCEL.
    pub(super) fn handle_request(
        &mut self,
        request: Message,
        flow: Flow,
        is_late: bool,
        now: Instant,
    ) {
        // `false` gives a CANCEL its own key, not that of its INVITE.
        let Some(key) = self.keys.server(&request, false) else {
            return;
        };
        if let Some(id) = self.server_by_key.get(&key).copied()
            && !self.is_next_request(id, &request)
        {
            return self.handle_known(id, request, flow, now);
        }
        match request.method() {
            Method::Ack => self.handle_ack(request, flow),
            Method::Cancel => self.handle_cancel(request, key, flow, now),
            Method::Invite | Method::Bye if self.handle_repetition(&request, key, flow) => {}
            // A retransmission that has crossed the 503 must not become a call, because the caller has gone elsewhere.
            Method::Invite if is_outside_dialog(&request) && self.was_late(key, now) => {
                self.refuse_overloaded(&request, flow, RETRY_LATE_AFTER_S)
            }
            Method::Invite if is_late && is_outside_dialog(&request) => {
                self.refuse_late(request, key, flow, now)
            }
            Method::Invite
            | Method::Bye
            | Method::Options
            | Method::Update
            | Method::Refer
            | Method::Notify
            | Method::Info
            | Method::Prack
            | Method::Register
            | Method::Subscribe
            | Method::Unserved(_)
            | Method::Unknown(_) => {
                self.handle_new(request, key, flow, now);
            }
        }
    }

    /// Whether a request has arrived before, and its transaction still absorbs retransmissions.
    #[must_use]
    pub fn is_retransmission(&self, request: &Message) -> bool {
        self.keys.server(request, false).is_some_and(|key| {
            let finished = self.repetition(request, request.method(), key);
            self.server_by_key.contains_key(&key) || finished == Some(Repetition::Retransmission)
        })
    }

    /// Handles a request whose transaction has finished. Returns `false` for other requests.
    fn handle_repetition(&mut self, request: &Message, key: Key, flow: Flow) -> bool {
        match self.repetition(request, request.method(), key) {
            Some(Repetition::Retransmission) => {
                self.counters.retransmissions_in += 1;
                // An INVITE gets no response, as its 2xx has been acknowledged (RFC 6026 §7.1).
                if request.method() == Method::Bye {
                    self.counters.retransmissions_out += 1;
                    self.answer_statelessly(request, flow, &Reply::new(200));
                }
            }
            Some(Repetition::OtherPath) if is_outside_dialog(request) => {
                self.refuse_merged(request, flow)
            }
            Some(Repetition::OtherPath) | None => return false,
        }
        true
    }

    /// Whether an earlier copy of an INVITE was late.
    fn was_late(&mut self, key: Key, now: Instant) -> bool {
        // The table is only read here, so it is cleaned here and needs no timer.
        self.late.handle_timeout(now, |()| {});
        self.late.find(key.short(), key).is_some()
    }

    /// Refuses a late INVITE, and remembers it for T2.
    fn refuse_late(&mut self, invite: Message, key: Key, flow: Flow, now: Instant) {
        if self.late.len() < self.config.max_transactions {
            self.late
                .insert(key.short(), key, (), now + self.config.timing.t2);
        }
        self.refuse_overloaded(&invite, flow, RETRY_LATE_AFTER_S);
        self.shed_call = Some(invite);
    }

    fn repetition(&self, request: &Message, method: Method<'_>, key: Key) -> Option<Repetition> {
        self.finished.find(self.keys.request(request, method)?, key)
    }

    /// Replaces a transaction by its entry in [`Finished`](super::Finished).
    fn finish_server(&mut self, id: u64) {
        if let Some(server) = self.servers.get(&id)
            && let Some((request, ends_at)) = server.request_key.zip(server.poll_timeout())
            && self
                .finished
                .insert(request, server.key, server.owner, ends_at)
        {
            self.shares.add(server.owner);
            self.drop_server(id);
        }
    }

    fn refuse_merged(&mut self, request: &Message, flow: Flow) {
        self.counters.merged += 1;
        self.answer_statelessly(request, flow, &Reply::new(482).reason("Merged Request"));
    }

    fn refuse_overloaded(&mut self, request: &Message, flow: Flow, retry_after_s: &str) {
        self.counters.overloaded += 1;
        self.answer_statelessly(
            request,
            flow,
            &Reply::new(503)
                .to_tag(&OVERLOAD_TAG[";tag=".len()..])
                .header("Retry-After", retry_after_s),
        );
    }

    /// Whether a message is the ACK of a 503 for overload. That has no transaction, so the message can be dropped.
    #[must_use]
    pub fn acknowledges_overload(octets: &[u8]) -> bool {
        octets.starts_with(b"ACK ")
            && memchr::memchr_iter(b';', octets)
                .any(|at| octets[at..].starts_with(OVERLOAD_TAG.as_bytes()))
    }

    /// Whether the first response to a request was a refusal. The transaction may then be abandoned: if the response is
    /// lost, the peer retransmits its request.
    #[must_use]
    pub fn is_refused_at_once(&self, tx: ServerTx) -> bool {
        self.servers
            .get(&tx.0)
            .is_some_and(|server| server.first_status >= Some(300))
    }

    /// Whether a request with the branch of this transaction has another CSeq number. Some programs answer a challenge
    /// with a new INVITE under the old branch.
    fn is_next_request(&self, id: u64, request: &Message) -> bool {
        let server = self.servers.get(&id);
        let sequence = request.cseq().map(|cseq| cseq.sequence);
        request.method() != Method::Ack
            && server.is_some_and(|server| Ok(server.sequence) != sequence)
    }

    /// Handles a request that matches an existing transaction: a retransmission, or the ACK of an INVITE.
    fn handle_known(&mut self, id: u64, request: Message, flow: Flow, now: Instant) {
        let timing = self.config.timing;
        self.follow_connection(id, flow);
        let Some(server) = self.servers.get_mut(&id) else {
            return;
        };
        if request.method() == Method::Ack {
            if let StateMachine::Invite(state_machine) = &mut server.state_machine {
                state_machine.acknowledge(&timing, now);
            }
            self.update_server(id);
            // Old clients acknowledge a 2xx with the INVITE's branch. The user must receive that ACK too (RFC 6026
            // §7.1). Only our To tag proves that the caller has received the 2xx: the branch is its own choice.
            return self.handle_ack(request, flow);
        }
        self.counters.retransmissions_in += 1;
        let flow = server.reply_flow();
        let last = server.repeated();
        if let Some(bytes) = last {
            self.repeat(flow, bytes);
        }
    }

    /// Sends further responses on the connection that the request was retransmitted on: the caller may have lost the
    /// old one.
    fn follow_connection(&mut self, id: u64, flow: Flow) {
        let Some(server) = self.servers.get_mut(&id) else {
            return;
        };
        let old = server.flow;
        let is_same_peer = old.transport == flow.transport && old.peer.ip() == flow.peer.ip();
        if is_same_peer && old.connection != flow.connection {
            server.flow = flow;
            self.flows.forget_connection(old, id);
            self.flows.watch_connection(flow, id);
        }
    }

    /// Handles an ACK without a matching transaction: the ACK of a 2xx.
    fn handle_ack(&mut self, ack: Message, flow: Flow) {
        let local_tag = ack.to().ok().and_then(|to| to.tag()).unwrap_or_default();
        let id = self
            .keys
            .ack(&ack, local_tag)
            .and_then(|key| self.server_by_ack_key.get(&key).copied());
        if let Some(id) = id {
            self.confirm(id, ack, flow);
        }
    }

    /// Stops retransmitting a 2xx. The first ACK is reported to the user.
    fn confirm(&mut self, id: u64, ack: Message, flow: Flow) {
        if let Some(server) = self.servers.get_mut(&id)
            && let StateMachine::Invite(state_machine) = &mut server.state_machine
            && state_machine.confirm()
        {
            self.events.push_back(Event::Accepted {
                tx: ServerTx(id),
                message: ack,
                flow,
            });
            self.finish_server(id);
        }
        self.update_server(id);
    }

    /// Answers a CANCEL (RFC 3261 §9.2). A CANCEL has its own transaction, so that its retransmissions get the same
    /// answer even after the INVITE has ended.
    fn handle_cancel(&mut self, cancel: Message, key: Key, flow: Flow, now: Instant) {
        let invite_key = self.keys.server(&cancel, true);
        // The CANCEL names its INVITE by the same branch (RFC 3261 §9.2). `true` above asks for the INVITE's key.
        let id = invite_key.and_then(|key| self.server_by_key.get(&key).copied());
        let found = id.and_then(|id| Some((id, self.servers.get_mut(&id)?)));
        // CANCEL is hop by hop (§9.1), so it must come from the host that sent the INVITE.
        let found = found.filter(|(_, server)| server.flow.peer.ip() == flow.peer.ip());
        let Some((id, server)) = found else {
            // A CANCEL that comes after the final response has no effect, but still gets 200 (RFC 3261 §9.2).
            let finished = invite_key.and_then(|key| self.repetition(&cancel, Method::Invite, key));
            let status = if finished == Some(Repetition::Retransmission) {
                200
            } else {
                481
            };
            return self.answer_statelessly(&cancel, flow, &Reply::new(status));
        };
        let is_proceeding = match &server.state_machine {
            StateMachine::Invite(state_machine) => state_machine.is_proceeding(),
            StateMachine::NonInvite(_) => false,
        };
        let is_first = is_proceeding && !std::mem::replace(&mut server.is_cancelled, true);
        // The tag should match that of the responses to the INVITE.
        let tag = server.local_tag(&self.config.limits);
        let tag = tag.unwrap_or_else(|| self.stateless_tag(&cancel));
        let answer = Reply::new(200).to_tag(&tag);
        if is_first {
            self.events.push_back(Event::Cancelled {
                tx: ServerTx(id),
                message: cancel.clone(),
            });
        }
        // A CANCEL ends a call, so it is served even when no transaction is left for it.
        let owner = self.shares.request_owner(&cancel, flow);
        if self.shares.admission(owner, Method::Cancel) == Admission::Kept {
            let cancel_tx = self.begin(cancel, key, None, owner, flow, now);
            self.respond(cancel_tx, &answer, now);
        } else {
            self.answer_statelessly(&cancel, flow, &answer);
        }
    }

    fn handle_new(&mut self, request: Message, key: Key, flow: Flow, now: Instant) {
        // Only requests without a tag in To are checked for merging (RFC 3261 §8.2.2.2).
        let merge_key = if is_outside_dialog(&request) {
            self.keys.merge(&request)
        } else {
            None
        };
        if merge_key
            .as_ref()
            .is_some_and(|key| self.server_by_merge_key.contains_key(key))
        {
            return self.refuse_merged(&request, flow);
        }
        if self.refuse_unserved(&request, flow) {
            return;
        }
        let owner = self.shares.request_owner(&request, flow);
        let admission = self.shares.admission(owner, request.method());
        if admission == Admission::Refused {
            self.refuse_overloaded(&request, flow, RETRY_AFTER_S);
            let is_call = request.method() == Method::Invite && is_outside_dialog(&request);
            self.shed_call = is_call.then_some(request);
            return;
        }
        let tx = self.begin(request.clone(), key, merge_key, owner, flow, now);
        if admission == Admission::Transient
            && let Some(server) = self.servers.get_mut(&tx.0)
        {
            server.is_transient = true;
        }
        self.events.push_back(Event::Request {
            tx,
            message: request,
            flow,
        });
    }

    /// Creates the transaction of a request.
    fn begin(
        &mut self,
        request: Message,
        key: Key,
        merge_key: Option<Key>,
        owner: Owner,
        flow: Flow,
        now: Instant,
    ) -> ServerTx {
        let is_reliable = flow.transport.is_reliable();
        let state_machine = if request.method() == Method::Invite {
            StateMachine::Invite(ServerInvite::new(is_reliable, &self.config.timing, now))
        } else {
            StateMachine::NonInvite(ServerNonInvite::new(is_reliable))
        };
        let id = self.fresh_id();
        if let Some(merge_key) = &merge_key {
            self.server_by_merge_key.insert(*merge_key, id);
        }
        self.server_by_key.insert(key, id);
        let server = Server {
            state_machine,
            reply_port: reply_port(&request, flow),
            sequence: request.cseq().map_or(0, |cseq| cseq.sequence),
            request_key: self.keys.request(&request, request.method()),
            request: Some(request),
            flow,
            key,
            merge_key,
            ack_key: None,
            is_cancelled: false,
            first_status: None,
            owner,
            is_transient: false,
            octets: 0,
            deadline: None,
        };
        self.servers.insert(id, Box::new(server));
        self.shares.add(owner);
        self.flows.watch_connection(flow, id);
        self.counters.server_transactions += 1;
        self.update_server(id);
        ServerTx(id)
    }

    /// Sends a response. Ignored after the final response.
    pub fn respond(&mut self, tx: ServerTx, reply: &Reply<'_>, now: Instant) {
        let Some(server) = self.servers.get_mut(&tx.0) else {
            return;
        };
        let Some(request) = &server.request else {
            return;
        };
        let status = reply.status();
        let bytes = reply.write(request, server.flow.peer, &mut self.buffer);
        // This response can be written again from a retransmission of the request.
        let is_reproducible = request.method() == Method::Bye
            && *reply == Reply::new(200)
            && !is_outside_dialog(request)
            && !server.flow.transport.is_reliable();
        let is_sent = match &mut server.state_machine {
            StateMachine::Invite(state_machine) => {
                if (200..300).contains(&status) {
                    server.ack_key = self.keys.ack(request, reply.local_tag(request));
                }
                let is_sent =
                    state_machine.respond(status, bytes.clone(), &self.config.timing, now);
                if reply.is_rare() {
                    state_machine.repeat_rarely();
                }
                is_sent
            }
            StateMachine::NonInvite(state_machine) => {
                state_machine.respond(status, bytes.clone(), &self.config.timing, now)
            }
        };
        if is_sent {
            server.first_status.get_or_insert(status);
            if status >= 200 {
                server.request = None;
            }
            // Some proxies answer a challenge without increasing CSeq. Their second INVITE must not count as merged.
            if status >= 300
                && let Some(key) = server.merge_key.take()
            {
                self.server_by_merge_key.remove(&key);
            }
            if let Some(key) = &server.ack_key {
                self.server_by_ack_key.insert(*key, tx.0);
            }
            self.transmits
                .push_back(Transmit::new(server.reply_flow(), bytes));
        }
        if server.is_transient && status >= 200 {
            return self.drop_server(tx.0);
        }
        // Each invented tag would otherwise count as another dialog, and so escape the bound for one call.
        if status == 481 && self.shares.is_crowded() && self.is_refused_at_once(tx) {
            return self.drop_server(tx.0);
        }
        if is_reproducible {
            self.finish_server(tx.0);
        }
        self.update_server(tx.0);
    }

    /// Sends a bare refusal, which is the same for each retransmission of the request (RFC 3261 §8.2.7). The transaction
    /// ends at once, unless a provisional response has stopped the peer's retransmissions.
    pub fn refuse_uniformly(&mut self, tx: ServerTx, status: u16, now: Instant) {
        let request = self
            .servers
            .get(&tx.0)
            .and_then(|server| server.request.as_ref());
        if let Some(tag) = request.map(|request| self.stateless_tag(request)) {
            self.respond(tx, &Reply::new(status).to_tag(&tag), now);
        }
        if self.is_refused_at_once(tx) {
            self.abandon(tx);
        }
    }

    /// Drops a transaction, so that nothing more is sent for it.
    pub fn abandon(&mut self, tx: ServerTx) {
        self.drop_server(tx.0);
    }

    pub(super) fn server_due(&mut self, id: u64, now: Instant) {
        let Some(server) = self.servers.get_mut(&id) else {
            return;
        };
        // `pop_due` has already removed this deadline.
        server.deadline = None;
        let flow = server.reply_flow();
        match server.handle_timeout(&self.config.timing, now) {
            ServerDue::Nothing => {}
            ServerDue::Trying => self.respond(ServerTx(id), &Reply::new(100), now),
            ServerDue::Repeat(bytes) => self.repeat(flow, bytes),
            ServerDue::RefusalUnconfirmed => self.counters.unconfirmed += 1,
            ServerDue::AckTimedOut => {
                self.counters.unconfirmed += 1;
                self.events
                    .push_back(Event::AckTimedOut { tx: ServerTx(id) });
            }
        }
        self.update_server(id);
    }

    /// Updates a transaction's deadline and size, or drops the transaction if it has terminated.
    fn update_server(&mut self, id: u64) {
        let Some(server) = self.servers.get_mut(&id) else {
            return;
        };
        if server.is_terminated() {
            return self.drop_server(id);
        }
        let octets = server.kept_octets();
        let before = std::mem::replace(&mut server.octets, octets);
        self.shares.resize(server.owner, before, octets);
        let next = server.poll_timeout();
        self.deadlines
            .set(id, std::mem::replace(&mut server.deadline, next), next);
    }

    pub(super) fn drop_server(&mut self, id: u64) {
        let Some(server) = self.servers.remove(&id) else {
            return;
        };
        self.deadlines.set(id, server.deadline, None);
        self.shares.remove(server.owner, server.octets);
        self.flows.forget_connection(server.flow, id);
        // A later request under the same branch may have taken the key: see `is_next_request`.
        if self.server_by_key.get(&server.key) == Some(&id) {
            self.server_by_key.remove(&server.key);
        }
        if let Some(key) = &server.merge_key {
            self.server_by_merge_key.remove(key);
        }
        if let Some(key) = &server.ack_key
            && self.server_by_ack_key.get(key) == Some(&id)
        {
            self.server_by_ack_key.remove(key);
        }
    }
}
