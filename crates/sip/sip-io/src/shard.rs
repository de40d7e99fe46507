//! The event loop of a SIP thread. A *shard* is the state that this thread owns: a transaction layer and its user. The
//! first shard also reads the sockets and owns the connections.
//!
//! The *user* is the application, a `TransactionUser`. A *stranger* is a peer that the user does not know; its input
//! waits until the known peers have been served (`shard/strangers.rs`). The first thread parses each message, and adds
//! it to the *batch* of the thread that has its call. Batches and commands reach the other threads through their
//! *inboxes*.

mod floating;
mod keep_alive;
mod receive;
mod requests;
mod send;
mod strangers;

use std::fs::File;
use std::io;
use std::net::IpAddr;
use std::os::fd::AsFd;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use nix::errno::Errno;
use nix::sys::epoll::{Epoll, EpollCreateFlags, EpollEvent, EpollFlags, EpollTimeout};
use tandem_model::PoolOwner;
use tandem_sip_proto::{Endpoint, EndpointConfig, Event, Failure, Flow, Message, Method, Transmit};
use tandem_tasks::lock;

use self::strangers::Strangers;
use crate::bound::Bound;
use crate::coalescing::Coalescing;
use crate::connection_shares::ConnectionShares;
use crate::datagram_reader::{BATCH, DatagramReader};
use crate::inbox::{Input, TransportEvent};
use crate::overload::{Lateness, Overload};
use crate::shared::Shared;
use crate::tcp::Connections;
use crate::trace::TraceSink;
use crate::unread::Unread;
use crate::{CommandSender, Snapshot};

/// The nice value of the SIP threads, the same as that of the media threads. With a lower priority, busy media threads
/// would delay the ACKs and BYEs that end an overload.
const NICE: i32 = -15;
/// The most inputs of other threads that are handled before the sockets have their turn.
const INBOX_BUDGET: usize = 128;
/// The sleep while strangers or timers wait for another thread to catch up.
const RETRY: Duration = Duration::from_millis(1);
/// The longest sleep. Shutdown and idle connections are noticed at least this often.
const MAX_SLEEP: Duration = Duration::from_millis(1000);

const OVERLOAD: &str = "SIP requests got 503, because the SIP threads are overloaded or sip.limits.transactions was reached";

/// The most ready sockets that one call of `epoll_wait` returns.
const MAX_READY: usize = 64;

/// The epoll token of the eventfd that signals new commands.
const WAKER: u64 = u64::MAX;
/// Lower epoll tokens are listeners, this and higher ones are connections.
const FIRST_CONNECTION: u64 = 1 << 16;

/// The user of the transaction layer. All methods are called on its SIP thread.
pub trait TransactionUser: Send + 'static {
    /// The commands that other threads send.
    type Command: Send + 'static;

    /// Handles an event of a transaction.
    fn handle_event(&mut self, event: Event, endpoint: &mut Endpoint, now: Instant);
    /// Handles a command from another thread.
    fn handle_command(&mut self, command: Self::Command, endpoint: &mut Endpoint, now: Instant);
    /// Called on the first thread for each keep-alive over UDP, which has been answered.
    fn handle_keep_alive(&mut self, _flow: Flow) {}
    /// Called on each thread after the last message of a connection.
    fn handle_connection_lost(&mut self, _connection: u64) {}
    /// Whether the user takes a message away from the endpoint, because another node may have its dialog. Not called for
    /// the responses to requests of this process.
    fn divert(&mut self, _message: &Message, _flow: Flow, _endpoint: &Endpoint) -> bool {
        false
    }
    /// Called with each message for a flow of another node: see [`Flow::through`].
    fn relay(&mut self, _transmit: Transmit) {}
    /// Called with the INVITE of a new call that has got 503 for overload, without an event. It must be cheap.
    fn handle_shed_call(&mut self, _invite: &Message, _flow: Flow) {}
    /// Called when the time of [`Self::poll_timeout`] has come. A deadline for a peer should wait for
    /// [`Endpoint::input_lag`], and this method is then called again.
    fn handle_timeout(&mut self, endpoint: &mut Endpoint, now: Instant);
    /// The next time to call [`Self::handle_timeout`].
    fn poll_timeout(&self) -> Option<Instant>;
    /// Whether a peer is served before strangers, and without their limits. Called on the first thread, before a message is
    /// parsed. By default, all peers are strangers.
    fn knows(&self, _peer: IpAddr) -> bool {
        false
    }
    /// Whether the operator has listed the address of a known peer. A known peer that is not listed has to queue with
    /// the strangers while it exceeds their rate.
    fn lists(&self, _peer: IpAddr) -> bool {
        false
    }
    /// The owner of a trunk that lists this address, whose carrier then gets a reserved connection. Called on the first
    /// thread for each accepted connection.
    fn carrier_owner(&self, _peer: IpAddr) -> Option<PoolOwner> {
        None
    }
}

fn watch(epoll: &Epoll, source: impl AsFd, token: u64) -> io::Result<()> {
    Ok(epoll.add(source, EpollEvent::new(EpollFlags::EPOLLIN, token))?)
}

fn spare_descriptor() -> Option<File> {
    File::open("/dev/null").ok()
}

pub(crate) struct Shard<T: TransactionUser> {
    user: T,
    endpoint: Endpoint,
    connections: Connections,
    connection_shares: ConnectionShares,
    /// Set when the floating addresses are about to leave this host.
    refuses_floating_until: Option<Instant>,
    /// Closed for a moment to refuse a connection when the process has no other descriptor left.
    spare_descriptor: Option<File>,
    strangers: Strangers,
    overload: Overload,
    /// Only the first thread has any.
    unread: Unread,
    trace: TraceSink,
    epoll: Epoll,
    shared: Arc<Shared>,
    /// The sender for this thread.
    sender: CommandSender<T::Command>,
    /// The next inputs, for each thread.
    batches: Vec<Vec<Input<T::Command>>>,
    /// Datagrams that are sent after the current batch. A system call between two messages would evict their code from the
    /// processor's caches.
    datagrams: Vec<Transmit>,
    /// Messages that were dropped because this thread or another one was overloaded.
    dropped: u64,
    swept_at: Instant,
}

impl<T: TransactionUser> Drop for Shard<T> {
    fn drop(&mut self) {
        self.sender.inbox().close();
    }
}

impl<T: TransactionUser> Shard<T> {
    pub(crate) fn new(
        user: T,
        sender: CommandSender<T::Command>,
        shared: Arc<Shared>,
    ) -> io::Result<Self> {
        let epoll = Epoll::new(EpollCreateFlags::EPOLL_CLOEXEC)?;
        sender.inbox().register(&epoll, WAKER)?;
        // Only the first thread reads. `SO_REUSEPORT` would choose the thread by source address, and a carrier sends
        // all calls from one.
        if sender.thread() == 0 {
            for (token, (socket, _)) in (0..).zip(&shared.sockets) {
                match socket {
                    Bound::Udp(socket) => watch(&epoll, socket, token)?,
                    Bound::Tcp(socket) | Bound::Tls(socket, _) | Bound::WebSocket(socket, _) => {
                        watch(&epoll, socket, token)?
                    }
                }
            }
        }
        let seed = sender.threads.routing.seed(sender.thread());
        Ok(Self {
            user,
            endpoint: Endpoint::new(EndpointConfig {
                seed,
                ..shared.config.endpoint.clone()
            }),
            connections: Connections::new(&shared.config, FIRST_CONNECTION),
            connection_shares: ConnectionShares::new(&shared.config),
            refuses_floating_until: None,
            spare_descriptor: spare_descriptor(),
            strangers: Strangers::new(&shared.config),
            overload: Overload::new(shared.config.max_queue_delay),
            unread: Unread::new(Instant::now()),
            trace: TraceSink(shared.config.capture.clone()),
            epoll,
            shared,
            batches: sender.to_each().map(|_| Vec::new()).collect(),
            sender,
            datagrams: Vec::new(),
            dropped: 0,
            swept_at: Instant::now(),
        })
    }

    /// Handles timers, then the inbox, then sockets, until shutdown.
    pub(crate) fn run(mut self) {
        if let Err(error) = rustix::process::setpriority_process(None, NICE) {
            tracing::debug!(%error, "the priority of the SIP thread could not be raised");
        }
        let mut events = [EpollEvent::empty(); MAX_READY];
        let mut reader = DatagramReader::default();
        let mut coalescing = Coalescing::new(Instant::now());
        // Whether the last wait has reported a TCP connection. The thread then makes no pause to let datagrams collect.
        let mut has_streams = false;
        while !self.shared.stop.load(Ordering::Acquire) {
            let now = Instant::now();
            let are_timers_held = self.run_timers(now);
            self.sweep(now);
            let has_more = self.handle_inbox();
            let datagrams = std::mem::take(&mut reader.count);
            let has_more = has_more || datagrams >= BATCH;
            let has_more = self.serve_strangers(has_more) || has_more;
            if let Some(pause) = coalescing.pause_after(datagrams, now)
                && !(has_more || has_streams || self.strangers.are_waiting())
            {
                std::thread::sleep(pause);
            }
            let timeout = if has_more || self.unread.needs_poll() {
                EpollTimeout::ZERO
            } else {
                self.epoll_timeout(are_timers_held)
            };
            let waits_since = Instant::now();
            let count = match self.sender.inbox().wait(&self.epoll, &mut events, timeout) {
                Ok(count) => count,
                // As after SIGCONT. The sockets are not polled yet, so their input still counts as unread.
                Err(Errno::EINTR) => continue,
                Err(error) => {
                    tracing::error!(%error, "the SIP thread cannot wait for its sockets");
                    return;
                }
            };
            let polled_at = Instant::now();
            let slept = (polled_at - waits_since).min(timeout.duration().unwrap_or_default());
            self.unread.begin_poll(slept);
            has_streams = events[..count]
                .iter()
                .any(|event| (FIRST_CONNECTION..WAKER).contains(&event.data()));
            for event in &events[..count] {
                self.handle_ready(event.data(), event.events(), &mut reader);
            }
            if self.sender.thread() == 0 {
                self.unread.end_poll(polled_at, count < MAX_READY);
                *lock(&self.shared.read_until) = self.unread.read_until();
            }
        }
        self.send_datagrams();
    }

    fn epoll_timeout(&self, are_timers_held: bool) -> EpollTimeout {
        let sleep = self
            .next_timeout()
            .map_or(MAX_SLEEP, |at| at.saturating_duration_since(Instant::now()));
        // A held timer is due, and would leave no sleep at all.
        let sleep = if are_timers_held { RETRY } else { sleep };
        let sleep = sleep.min(if self.strangers.are_waiting() {
            RETRY
        } else {
            MAX_SLEEP
        });
        // Rounded up: a shorter sleep would end before the timer is due, and be repeated without a pause.
        let milliseconds = sleep.as_micros().div_ceil(1000);
        EpollTimeout::try_from(milliseconds).unwrap_or(EpollTimeout::ZERO)
    }

    /// Returns whether a timer that is due waits for input which has arrived before its deadline.
    fn run_timers(&mut self, now: Instant) -> bool {
        // In this order, because the first thread fills the inbox before it reports its progress.
        let read_until = *lock(&self.shared.read_until);
        let lag = read_until.lag(self.sender.inbox().oldest_arrival(), now);
        self.endpoint.set_input_lag(lag);
        // A transaction neither repeats a message nor gives up while the peer's answer may be waiting here.
        let heard_until = now - lag.of_sockets;
        if self
            .endpoint
            .poll_timeout()
            .is_some_and(|at| at <= heard_until)
        {
            self.endpoint.handle_timeout(heard_until);
            self.drain_endpoint(now);
        }
        if self.user.poll_timeout().is_some_and(|at| at <= now) {
            self.user.handle_timeout(&mut self.endpoint, now);
            self.drain_endpoint(now);
        }
        let are_held = !lag.of_peers.is_zero() && self.next_timeout().is_some_and(|at| at <= now);
        if are_held && self.sender.thread() != 0 {
            // The first thread reports no progress while it sleeps.
            self.sender.threads.inboxes[0].wake();
        }
        are_held
    }

    fn next_timeout(&self) -> Option<Instant> {
        [self.endpoint.poll_timeout(), self.user.poll_timeout()]
            .into_iter()
            .flatten()
            .min()
    }

    /// Handles this thread's batch, the queued inputs, and those that they cause, as one call of a bridge does for the other.
    /// Then sends all output. Returns whether the budget is used up.
    fn handle_inbox(&mut self) -> bool {
        let mut budget = INBOX_BUDGET;
        while budget > 0 {
            let own = &mut self.batches[self.sender.thread()];
            let taken = self.sender.inbox().take(budget, own);
            if own.is_empty() {
                break;
            }
            self.handle_batch();
            budget -= taken;
        }
        self.send_datagrams();
        budget == 0
    }

    fn handle_batch(&mut self) {
        let mut batch = std::mem::take(&mut self.batches[self.sender.thread()]);
        for input in batch.drain(..) {
            let now = Instant::now();
            self.handle_input(input, now);
            self.drain_endpoint(now);
        }
        self.batches[self.sender.thread()] = batch;
    }

    fn handle_input(&mut self, input: Input<T::Command>, now: Instant) {
        match input {
            Input::Command(command) => self.user.handle_command(command, &mut self.endpoint, now),
            Input::Message(message, flow, arrived_at) => {
                if !self.divert(&message, flow) {
                    self.handle_message(message, flow, now - arrived_at, now);
                }
            }
            Input::Diverted(message, flow) => {
                self.handle_message(message, flow, Duration::ZERO, now)
            }
            Input::Relayed(relayed) => self.send_relayed(relayed),
            Input::Transmit(transmit, thread) => self.send_on_connection(transmit, thread),
            Input::Refusal(transmit) => self.send_refusal(transmit),
            Input::Transport(event) => self.handle_transport_event(event, now),
            Input::Floating(order) => self.handle_floating_order(order, now),
        }
    }

    /// Returns whether the user has taken the message.
    fn divert(&mut self, message: &Message, flow: Flow) -> bool {
        let routing = &self.sender.threads.routing;
        (message.is_request() || routing.requester_of(message).is_none())
            && self.user.divert(message, flow, &self.endpoint)
    }

    /// Sheds late INVITEs and OPTIONS. All other messages are served, because they keep up or end calls and registrations.
    fn handle_message(&mut self, message: Message, flow: Flow, waited: Duration, now: Instant) {
        // A request with a To tag belongs to a dialog, whose call has been admitted already.
        let may_shed = self.overload.may_be_late(waited)
            && message.is_request()
            && matches!(message.method(), Method::Invite | Method::Options)
            && message.to().is_ok_and(|to| to.tag().is_none());
        let lateness = if may_shed {
            self.overload.judge(flow.peer.ip().into(), waited, now)
        } else {
            Lateness::InTime
        };
        let peer = flow.peer.ip();
        let rejected_before = self.endpoint.counters().overloaded;
        match lateness {
            Lateness::InTime => {
                self.trace.received(&message, flow, now);
                self.endpoint.handle_message(message, flow, now);
            }
            // The refusal would end the call that the next holder of the address serves.
            _ if self.would_send_from_lost_address(flow) => self.dropped += 1,
            // Without a trace, which would cost more than parsing the request.
            Lateness::LateAndHeavy if message.method() == Method::Invite => {
                self.endpoint.handle_late_message(message, flow, now);
                while let Some(transmit) = self.endpoint.poll_transmit() {
                    self.send_refusal(transmit);
                }
            }
            // Only a datagram is retransmitted.
            Lateness::LateAndHeavy if !flow.transport.is_reliable() => self.dropped += 1,
            Lateness::Late | Lateness::LateAndHeavy => {
                self.trace.received(&message, flow, now);
                self.endpoint.handle_late_message(message, flow, now);
            }
        }
        if self.endpoint.counters().overloaded > rejected_before {
            self.report_limit(peer, OVERLOAD);
            if let Some(invite) = self.endpoint.take_shed_call() {
                self.user.handle_shed_call(&invite, flow);
            }
        }
    }

    fn handle_transport_event(&mut self, event: TransportEvent, now: Instant) {
        let endpoint = &mut self.endpoint;
        match event {
            TransportEvent::Delivery(tracking, delivery) => {
                endpoint.handle_delivery(tracking, delivery, now)
            }
            TransportEvent::ConnectionLost(id, failure) => {
                self.user.handle_connection_lost(id);
                endpoint.handle_connection_lost(id, failure, now)
            }
            TransportEvent::Unreachable(flow, failure) => {
                endpoint.handle_unreachable(&flow, failure, now)
            }
            TransportEvent::Refused(peer) => endpoint.handle_refused(peer, now),
        }
    }

    /// Once a second: closes overdue connections and updates the snapshot.
    fn sweep(&mut self, now: Instant) {
        if now - self.swept_at < Duration::from_secs(1) {
            return;
        }
        self.swept_at = now;
        let heard_until = now - self.endpoint.input_lag().of_sockets;
        for id in self.connections.overdue(&self.shared.config, heard_until) {
            let failure = self
                .connections
                .get(id)
                .map_or(Failure::Unreachable, |one| one.failure(None));
            tracing::debug!(
                connection = id,
                ?failure,
                "a SIP connection has exceeded a time limit"
            );
            self.close(id, failure, now);
        }
        self.connections.ping_websockets(now);
        let (servers, clients) = self.endpoint.held();
        let mut counters = self.endpoint.counters();
        counters.overloaded += self.dropped;
        let snapshot = Snapshot {
            counters,
            servers,
            clients,
            connections: self.connections.len(),
            limited_datagrams: self.strangers.dropped_datagrams,
            limited_connections: self.strangers.closed_connections,
        };
        *lock(&self.shared.snapshots[self.sender.thread()]) = snapshot;
    }

    /// Passes events to the user and sends messages until none are left.
    fn drain_endpoint(&mut self, now: Instant) {
        loop {
            // Messages go first, so that they keep their order with those that the next event causes.
            while let Some(transmit) = self.endpoint.poll_transmit() {
                self.send(transmit);
            }
            let Some(event) = self.endpoint.poll_event() else {
                break;
            };
            self.user.handle_event(event, &mut self.endpoint, now);
        }
    }
}
