//! The transaction layer of one thread.
//!
//! The *transaction user* is the code above this layer, which answers requests and sends its own (RFC 3261 §6). A
//! *flow* is the transport, the addresses and the connection that a message uses.
//!
//! This file has the state and the entry points. `server` handles the peer's requests, and `client` ours.

mod client;
mod finished;
mod flow_index;
mod policy;
mod reachability;
mod reply;
mod send_plan;
mod server;
mod shares;
#[cfg(test)]
mod tests;

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use bytes::Bytes;

pub use client::Failure;
pub use policy::{ALLOW, SESSION_BODIES};
pub use reply::Reply;
pub use send_plan::LARGE_OCTETS;

use crate::table::Table;
use crate::timer::Deadlines;
use crate::transaction::{Key, Keys, Timing};
use crate::{Flow, HeaderName, Limits, Malformed, Message, RefusedNetworks, Transmit};
use client::Client;
use finished::Finished;
use flow_index::FlowIndex;
use reachability::UnresponsiveTargets;
use send_plan::SendPlanner;
pub(crate) use send_plan::is_same_server;
use server::Server;
use shares::{Owner, TransactionShares, Usage};

/// The transaction layer of one thread: takes messages and time, and produces messages and [`Event`]s.
///
/// After calling any of its methods, drain [`Self::poll_transmit`] and [`Self::poll_event`] until both return `None`.
pub struct Endpoint {
    config: EndpointConfig,
    keys: Keys,
    servers: Table<u64, Box<Server>>,
    server_by_key: Table<Key, u64>,
    server_by_merge_key: Table<Key, u64>,
    server_by_ack_key: Table<Key, u64>,
    /// Compact remains of server transactions that only wait for retransmissions.
    finished: Finished<Owner>,
    /// INVITEs that got 503 because they had waited too long in an overloaded thread. Their retransmissions get 503
    /// too.
    late: Finished<()>,
    clients: Table<u64, Box<Client>>,
    client_by_key: Table<Key, u64>,
    flows: FlowIndex,
    planner: SendPlanner,
    unresponsive: UnresponsiveTargets,
    shares: TransactionShares,
    deadlines: Deadlines<u64>,
    transmits: VecDeque<Transmit>,
    events: VecDeque<Event>,
    /// See [`Self::take_shed_call`].
    shed_call: Option<Message>,
    input_lag: InputLag,
    /// Responses are written here.
    buffer: Vec<u8>,
    next_id: u64,
    counters: Counters,
}

/// Configuration of an endpoint.
#[derive(Clone, Debug)]
pub struct EndpointConfig {
    pub timing: Timing,
    /// Size limits of messages.
    pub limits: Limits,
    /// The maximum number of transactions. One source gets seven eighths of them, and then 503 for all requests but BYE
    /// and CANCEL. 1,000,000 by default, enough for 13,000 calls a second from one source.
    pub max_transactions: usize,
    /// The maximum total size of the messages that transactions hold, which sources share in the same way. 512 MiB by default.
    pub max_held_octets: usize,
    /// Part of branches and tags. Must differ between endpoints, so that these are unique.
    pub seed: u64,
    /// Our TCP port. Requests larger than [`LARGE_OCTETS`] are sent over TCP instead of UDP (RFC 3261 §18.1.1). With
    /// `None`, the default, every request uses the transport of its flow.
    pub tcp_port: Option<u16>,
    /// Networks that dialogs must not send requests to.
    pub refused: RefusedNetworks,
}

impl Default for EndpointConfig {
    fn default() -> Self {
        Self {
            timing: Timing::default(),
            limits: Limits::default(),
            max_transactions: 1_000_000,
            max_held_octets: 512 << 20,
            seed: 0,
            tcp_port: None,
            refused: RefusedNetworks::default(),
        }
    }
}

/// How long the oldest input that is not handled yet has waited in this node. A peer has missed a deadline only if that
/// deadline is even older: until then, its message may be among that input.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct InputLag {
    /// For the sockets and the queues between threads. No single peer can keep this high, so any timer may wait for it.
    pub of_sockets: Duration,
    /// Also counts input that a known peer has to queue with the strangers, or cannot send because its connection is full.
    /// A peer can keep this high, so a timer that waits for it needs another bound.
    pub of_peers: Duration,
}

/// Identifies a server transaction.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct ServerTx(pub u64);

/// Identifies a client transaction.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct ClientTx(pub u64);

/// An event for the transaction user.
#[derive(Debug)]
pub enum Event {
    /// A new request. The request is valid, and its method and URI scheme are supported. Answer with
    /// [`Endpoint::respond`].
    Request {
        tx: ServerTx,
        message: Message,
        /// Where it came from.
        flow: Flow,
    },
    /// This INVITE was cancelled. The CANCEL has been answered; answer the INVITE with 487.
    Cancelled {
        /// The INVITE.
        tx: ServerTx,
        /// The CANCEL, which may contain a reason (RFC 3326).
        message: Message,
    },
    /// The ACK of our 2xx arrived.
    Accepted {
        /// The INVITE.
        tx: ServerTx,
        /// The ACK, which may contain the SDP answer.
        message: Message,
        /// The flow that the ACK arrived on.
        flow: Flow,
    },
    /// The ACK of our 2xx never arrived: send a BYE (RFC 3261 §13.3.1.4).
    AckTimedOut {
        /// The INVITE.
        tx: ServerTx,
    },
    /// The sender of an INVITE became unreachable before the final response. The transaction is gone.
    ServerFailed {
        /// The INVITE.
        tx: ServerTx,
    },
    /// An unwanted 2xx was answered with ACK and BYE: another fork had answered first, or the call had been cancelled.
    Declined {
        /// [`OutgoingRequest::token`](crate::OutgoingRequest::token) of the INVITE.
        token: u64,
    },
    /// A response to our request.
    ///
    /// For an INVITE, these are all provisional responses, the first 2xx of each dialog, which needs
    /// [`Endpoint::acknowledge`] (RFC 3261 §13.2.2.4), or the rejection, which has been acknowledged.
    Response {
        tx: ClientTx,
        /// [`OutgoingRequest::token`](crate::OutgoingRequest::token).
        token: u64,
        message: Message,
        /// Where it came from.
        flow: Flow,
    },
    /// Our request got no final response.
    ClientFailed {
        tx: ClientTx,
        /// [`OutgoingRequest::token`](crate::OutgoingRequest::token).
        token: u64,
        failure: Failure,
    },
}

/// Counters of an endpoint since it was created.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct Counters {
    /// Retransmissions received.
    pub retransmissions_in: u64,
    /// Retransmissions sent.
    pub retransmissions_out: u64,
    /// Requests that arrived a second time by another path (RFC 3261 §8.2.2.2).
    pub merged: u64,
    /// Malformed messages, answered or not.
    pub malformed: u64,
    /// Requests refused because of `max_transactions` or `max_held_octets`, or because they had waited too long.
    pub overloaded: u64,
    /// Final responses to INVITEs that were never acknowledged.
    pub unconfirmed: u64,
    /// Server transactions created.
    pub server_transactions: u64,
    /// Client transactions created.
    pub client_transactions: u64,
}

impl std::ops::AddAssign for Counters {
    fn add_assign(&mut self, other: Self) {
        self.retransmissions_in += other.retransmissions_in;
        self.retransmissions_out += other.retransmissions_out;
        self.merged += other.merged;
        self.malformed += other.malformed;
        self.overloaded += other.overloaded;
        self.unconfirmed += other.unconfirmed;
        self.server_transactions += other.server_transactions;
        self.client_transactions += other.client_transactions;
    }
}

impl Endpoint {
    /// The [`EndpointConfig::seed`] of the endpoint that has sent the request of this response.
    #[must_use]
    pub fn seed_of(response: &Message) -> Option<u64> {
        let branch = std::str::from_utf8(response.top_via().ok()?.branch()?).ok()?;
        let (seed, _) = branch.strip_prefix("z9hG4bK")?.split_once('-')?;
        u64::from_str_radix(seed, 16).ok()
    }

    #[must_use]
    pub fn new(config: EndpointConfig) -> Self {
        Self {
            planner: SendPlanner::new(config.tcp_port),
            shares: TransactionShares::new(Usage {
                transactions: config.max_transactions,
                octets: config.max_held_octets,
            }),
            config,
            keys: Keys::default(),
            servers: Table::default(),
            server_by_key: Table::default(),
            server_by_merge_key: Table::default(),
            server_by_ack_key: Table::default(),
            finished: Finished::default(),
            late: Finished::default(),
            clients: Table::default(),
            client_by_key: Table::default(),
            flows: FlowIndex::default(),
            unresponsive: UnresponsiveTargets::default(),
            deadlines: Deadlines::default(),
            transmits: VecDeque::new(),
            events: VecDeque::new(),
            shed_call: None,
            input_lag: InputLag::default(),
            buffer: Vec::new(),
            next_id: 0,
            counters: Counters::default(),
        }
    }

    /// Handles a received message.
    pub fn handle_message(&mut self, message: Message, flow: Flow, now: Instant) {
        self.receive(message, flow, false, now);
    }

    /// Handles a message that has waited too long, because the thread is overloaded. A new call gets 503 without a
    /// transaction. All other messages are handled as usual, because they complete or end calls.
    pub fn handle_late_message(&mut self, message: Message, flow: Flow, now: Instant) {
        self.receive(message, flow, true, now);
    }

    /// The INVITE of a new call, if the last message was one and has got 503 for overload. A retransmission of a late
    /// INVITE is not returned again.
    pub fn take_shed_call(&mut self) -> Option<Message> {
        self.shed_call.take()
    }

    /// Set by the reader of the sockets, for the timers of the transaction user.
    pub fn set_input_lag(&mut self, lag: InputLag) {
        self.input_lag = lag;
    }

    /// Zero unless the node is behind.
    #[must_use]
    pub fn input_lag(&self) -> InputLag {
        self.input_lag
    }

    fn receive(&mut self, message: Message, flow: Flow, is_late: bool, now: Instant) {
        if let Err(malformed) = message.validate() {
            return self.handle_malformed(&malformed, flow);
        }
        if message.is_request() {
            self.handle_request(message, flow, is_late, now);
        } else {
            self.handle_response(message, flow, now);
        }
    }

    /// Answers a malformed message, if it is a request and readable enough for a response.
    pub fn handle_malformed(&mut self, malformed: &Malformed, flow: Flow) {
        self.counters.malformed += 1;
        let (Some(message), Some(status)) = (&malformed.message, malformed.kind.status()) else {
            return;
        };
        // An ACK is never answered, and without a Via the sender could not match a response to its request.
        if message.is_request()
            && message.method().as_bytes() != b"ACK"
            && message.header(HeaderName::Via).is_some()
        {
            let reply = Reply::new(status).reason(malformed.reason);
            self.answer_statelessly(message, flow, &reply);
        }
    }

    /// Handles the loss of a TCP connection. Our requests that wait for a response on it are sent once more if they have
    /// had none and it was [replaceable](crate::Delivery::Sent), and otherwise fail (RFC 3261 §17.1.4).
    /// Responses to the peer use a new connection, as described at [`Transmit::flow`] (§18.2.2).
    pub fn handle_connection_lost(&mut self, connection: u64, failure: Failure, now: Instant) {
        for id in self.flows.on_connection(connection) {
            self.lose_connection(id, connection, failure, now);
        }
    }

    /// Handles a message that could not be sent over TCP, because the flow's connection is gone and no new one could be
    /// opened. All other transactions on the same flow fail too.
    pub fn handle_unreachable(&mut self, flow: &Flow, failure: Failure, now: Instant) {
        for id in self.flows.on_connection(flow.connection) {
            if self
                .clients
                .get(&id)
                .is_some_and(|client| client.flow() == *flow)
            {
                self.fail_client(id, failure, now);
            }
            if self
                .servers
                .get(&id)
                .is_some_and(|server| server.fails_with(flow))
            {
                self.drop_server(id);
                self.events
                    .push_back(Event::ServerFailed { tx: ServerTx(id) });
            }
        }
    }

    /// The targets that did not respond recently. The endpoint keeps them, so that each outgoing call learns from the
    /// ones before it.
    pub(crate) fn unresponsive_targets(&mut self) -> &mut UnresponsiveTargets {
        &mut self.unresponsive
    }

    /// Handles all deadlines that have passed.
    pub fn handle_timeout(&mut self, now: Instant) {
        self.finished
            .handle_timeout(now, |owner| self.shares.remove(owner, 0));
        while let Some((_, id)) = self.deadlines.pop_due(now) {
            // Both kinds of transactions take their ids from one counter, so an id is never in both tables.
            if self.servers.contains_key(&id) {
                self.server_due(id, now);
            } else if self.clients.contains_key(&id) {
                self.client_due(id, now);
            }
        }
    }

    /// When to call [`Self::handle_timeout`] next.
    #[must_use]
    pub fn poll_timeout(&self) -> Option<Instant> {
        [self.deadlines.earliest(), self.finished.poll_timeout()]
            .into_iter()
            .flatten()
            .min()
    }

    /// The next message to send.
    pub fn poll_transmit(&mut self) -> Option<Transmit> {
        self.transmits.pop_front()
    }

    /// The next event for the transaction user.
    pub fn poll_event(&mut self) -> Option<Event> {
        self.events.pop_front()
    }

    #[must_use]
    pub fn counters(&self) -> Counters {
        self.counters
    }

    /// The size limits to parse messages with.
    #[must_use]
    pub fn limits(&self) -> Limits {
        self.config.limits
    }

    /// Networks that dialogs must not send requests to.
    #[must_use]
    pub fn refused_networks(&self) -> RefusedNetworks {
        self.config.refused.clone()
    }

    /// The number of server and of client transactions.
    #[must_use]
    pub fn held(&self) -> (usize, usize) {
        (self.servers.len() + self.finished.len(), self.clients.len())
    }

    /// The total size of the messages that transactions hold.
    #[must_use]
    pub fn held_octets(&self) -> usize {
        self.shares.total().octets
    }

    fn repeat(&mut self, flow: Flow, bytes: Bytes) {
        self.counters.retransmissions_out += 1;
        self.transmits.push_back(Transmit::new(flow, bytes));
    }

    fn fresh_id(&mut self) -> u64 {
        self.next_id += 1;
        self.next_id
    }
}
