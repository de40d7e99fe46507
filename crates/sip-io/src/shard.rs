//! The event loop of the SIP thread. A *shard* is the state that this thread owns: the sockets, the transaction layer
//! and the transaction user.

mod send;

use std::io;
use std::net::SocketAddr;
use std::os::fd::AsFd;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use bytes::Bytes;
use crossbeam_channel::Receiver;
use nix::errno::Errno;
use nix::sys::epoll::{Epoll, EpollCreateFlags, EpollEvent, EpollFlags, EpollTimeout};
use tandem_sip_proto::{Counters, Endpoint, Event, Failure, Flow, Message, Transport};

use crate::bound::{Bound, bind};
use crate::commands::{CommandSender, Waker, command_queue};
use crate::local::Locals;
use crate::names::PeerNames;
use crate::tcp::{Connections, Received, canonical};
use crate::trace::TraceSink;
use crate::{Config, Listener, datagram, icmp};

/// The most datagrams or connections taken from one socket before the others have their turn.
const DATAGRAM_BUDGET: usize = 64;
/// The most commands handled before the sockets have their turn.
const COMMAND_BUDGET: usize = 256;
/// The longest sleep. Shutdown and idle connections are noticed at least this often.
const LONGEST_SLEEP: Duration = Duration::from_millis(1000);

/// The most ready sockets that one call of `epoll_wait` returns.
const MAX_READY: usize = 64;

/// The epoll token of the eventfd that signals new commands.
const WAKER: u64 = u64::MAX;
/// Lower epoll tokens are listeners, this and higher ones are connections.
const FIRST_CONNECTION: u64 = 1 << 16;

/// The user of the transaction layer. All methods are called on the SIP thread.
pub trait TransactionUser: Send + 'static {
    /// The commands that other threads send.
    type Command: Send + 'static;

    /// Handles an event of a transaction.
    fn handle_event(&mut self, event: Event, endpoint: &mut Endpoint, now: Instant);
    /// Handles a command from another thread.
    fn handle_command(&mut self, command: Self::Command, endpoint: &mut Endpoint, now: Instant);
    /// Called when the time of [`Self::poll_timeout`] has come.
    fn handle_timeout(&mut self, endpoint: &mut Endpoint, now: Instant);
    /// The next time to call [`Self::handle_timeout`].
    fn poll_timeout(&self) -> Option<Instant>;
}

/// The SIP thread cannot start.
#[derive(Debug, thiserror::Error)]
pub enum StartError {
    /// An address cannot be bound: another process uses it, or this host does not have it.
    #[error("cannot listen on {transport:?} {address}: {source}")]
    Bind {
        /// The transport of the listener.
        transport: Transport,
        /// The address of the listener.
        address: SocketAddr,
        /// The error of the kernel.
        source: io::Error,
    },
    /// The kernel refused a thread or a file descriptor.
    #[error("cannot start the SIP thread: {0}")]
    System(#[from] io::Error),
}

/// A handle that owns the SIP thread.
pub struct SipIo<M> {
    listeners: Vec<Listener>,
    locals: Locals,
    command_sender: CommandSender<M>,
    stop: Arc<AtomicBool>,
    snapshot: Arc<Mutex<Snapshot>>,
    thread: JoinHandle<()>,
}

/// Counts from the SIP thread, updated once a second.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct Snapshot {
    /// Counters of the transaction layer.
    pub counters: Counters,
    /// Active server transactions.
    pub servers: usize,
    /// Active client transactions.
    pub clients: usize,
    /// Open TCP and TLS connections.
    pub connections: usize,
}

/// Binds all listeners and starts the thread. `make` is called once to create the transaction user.
///
/// # Errors
/// [`StartError`].
pub fn start<T: TransactionUser>(
    config: Config,
    make: impl FnOnce(CommandSender<T::Command>, &[Listener]) -> T,
) -> Result<SipIo<T::Command>, StartError> {
    let epoll = Epoll::new(EpollCreateFlags::EPOLL_CLOEXEC).map_err(io::Error::from)?;
    let (command_sender, commands, waker) = command_queue()?;
    watch(&epoll, waker.event(), WAKER)?;
    let mut sockets = Vec::new();
    let mut listeners = Vec::new();
    for (token, listener) in (0..).zip(&config.listeners) {
        let wrap = |source| StartError::Bind {
            transport: listener.transport,
            address: listener.address,
            source,
        };
        let (socket, address) = bind(listener, &config).map_err(wrap)?;
        match &socket {
            Bound::Udp(socket) => watch(&epoll, socket, token)?,
            Bound::Tcp(socket) | Bound::Tls(socket, _) => watch(&epoll, socket, token)?,
        }
        listeners.push(Listener {
            address,
            ..*listener
        });
        sockets.push((socket, address));
    }
    let names = PeerNames::default();
    let locals = Locals::new(&listeners, config.advertised.clone()).with_tls_names(names.clone());
    let mut endpoint = config.endpoint.clone();
    endpoint.refused = endpoint.refused.with_own_ports(locals.own_ports());
    endpoint.tcp_port = endpoint.tcp_port.or_else(|| locals.port(Transport::Tcp));
    let stop = Arc::new(AtomicBool::new(false));
    let snapshot = Arc::new(Mutex::new(Snapshot::default()));
    let shard = Shard {
        user: make(command_sender.clone(), &listeners),
        endpoint: Endpoint::new(endpoint),
        connections: Connections::new(&config, FIRST_CONNECTION),
        names,
        trace: TraceSink(config.capture.clone()),
        epoll,
        sockets,
        commands,
        waker,
        stop: Arc::clone(&stop),
        snapshot: Arc::clone(&snapshot),
        swept_at: Instant::now(),
        config,
    };
    let thread = std::thread::Builder::new()
        .name("sip-0".to_owned())
        .spawn(|| shard.run())?;
    Ok(SipIo {
        listeners,
        locals,
        command_sender,
        stop,
        snapshot,
        thread,
    })
}

impl<M> SipIo<M> {
    /// Whether the thread is running. If it ends before [`Self::shutdown`], it has panicked.
    #[must_use]
    pub fn is_running(&self) -> bool {
        !self.thread.is_finished()
    }

    /// The listeners, with the chosen port where the configured one was 0.
    #[must_use]
    pub fn listeners(&self) -> &[Listener] {
        &self.listeners
    }

    /// The local side of outbound requests.
    #[must_use]
    pub fn locals(&self) -> Locals {
        self.locals.clone()
    }

    /// Sends commands to the transaction user.
    #[must_use]
    pub fn command_sender(&self) -> CommandSender<M> {
        self.command_sender.clone()
    }

    /// The latest counts.
    #[must_use]
    pub fn snapshot(&self) -> Snapshot {
        *self.snapshot.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// A function that returns the latest counts, also after the thread has ended.
    pub fn watcher(&self) -> impl Fn() -> Snapshot + Send + Sync + use<M> {
        let snapshot = Arc::clone(&self.snapshot);
        move || *snapshot.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Stops the thread and waits for it. End all calls before: nothing more is sent for them.
    pub fn shutdown(self) {
        self.stop.store(true, Ordering::Release);
        self.command_sender.wake();
        if self.thread.join().is_err() {
            tracing::error!("the SIP thread panicked");
        }
    }
}

fn watch(epoll: &Epoll, source: impl AsFd, token: u64) -> io::Result<()> {
    Ok(epoll.add(source, EpollEvent::new(EpollFlags::EPOLLIN, token))?)
}

struct Shard<T: TransactionUser> {
    user: T,
    endpoint: Endpoint,
    connections: Connections,
    names: PeerNames,
    trace: TraceSink,
    epoll: Epoll,
    sockets: Vec<(Bound, SocketAddr)>,
    commands: Receiver<T::Command>,
    waker: Arc<Waker>,
    stop: Arc<AtomicBool>,
    snapshot: Arc<Mutex<Snapshot>>,
    swept_at: Instant,
    config: Config,
}

impl<T: TransactionUser> Shard<T> {
    /// Handles timers, then commands, then sockets, until shutdown. All output of one input is sent before the next
    /// input.
    fn run(mut self) {
        let mut events = [EpollEvent::empty(); MAX_READY];
        let mut buffer = vec![0; 64 << 10];
        while !self.stop.load(Ordering::Acquire) {
            let now = Instant::now();
            self.run_timers(now);
            self.handle_commands();
            self.sweep(now);
            let count = match self.epoll.wait(&mut events, self.epoll_timeout()) {
                Ok(count) => count,
                Err(Errno::EINTR) => 0,
                Err(error) => {
                    tracing::error!(%error, "the SIP thread cannot wait for its sockets");
                    return;
                }
            };
            for event in &events[..count] {
                self.handle_ready(event.data(), event.events(), &mut buffer);
            }
        }
        while let Some(transmit) = self.endpoint.poll_transmit() {
            self.send(&transmit);
        }
    }

    fn epoll_timeout(&self) -> EpollTimeout {
        let next = [self.endpoint.poll_timeout(), self.user.poll_timeout()]
            .into_iter()
            .flatten()
            .min();
        let sleep = next.map_or(LONGEST_SLEEP, |at| {
            at.saturating_duration_since(Instant::now())
        });
        let sleep = if self.commands.is_empty() {
            sleep.min(LONGEST_SLEEP)
        } else {
            Duration::ZERO
        };
        // Rounded up: a shorter sleep would end before the timer is due, and be repeated without a pause.
        let milliseconds = sleep.as_micros().div_ceil(1000);
        EpollTimeout::try_from(milliseconds).unwrap_or(EpollTimeout::ZERO)
    }

    fn run_timers(&mut self, now: Instant) {
        if self.endpoint.poll_timeout().is_some_and(|at| at <= now) {
            self.endpoint.handle_timeout(now);
            self.drain_endpoint(now);
        }
        if self.user.poll_timeout().is_some_and(|at| at <= now) {
            self.user.handle_timeout(&mut self.endpoint, now);
            self.drain_endpoint(now);
        }
    }

    fn handle_commands(&mut self) {
        self.waker.reset();
        for _ in 0..COMMAND_BUDGET {
            let Ok(command) = self.commands.try_recv() else {
                break;
            };
            let now = Instant::now();
            self.user.handle_command(command, &mut self.endpoint, now);
            self.drain_endpoint(now);
        }
    }

    /// Once a second: closes overdue connections and updates the snapshot.
    fn sweep(&mut self, now: Instant) {
        if now - self.swept_at < Duration::from_secs(1) {
            return;
        }
        self.swept_at = now;
        for id in self.connections.overdue(&self.config, now) {
            let overdue = self.connections.get(id);
            let failure = overdue.map_or(Failure::Unreachable, |one| one.failure(None));
            self.close(id, failure, now);
        }
        let (servers, clients) = self.endpoint.held();
        let counters = self.endpoint.counters();
        let snapshot = Snapshot {
            counters,
            servers,
            clients,
            connections: self.connections.len(),
        };
        *self.snapshot.lock().unwrap_or_else(PoisonError::into_inner) = snapshot;
    }

    fn handle_ready(&mut self, token: u64, flags: EpollFlags, buffer: &mut [u8]) {
        if token == WAKER {
            return;
        }
        if token >= FIRST_CONNECTION {
            return self.handle_connection(token, flags);
        }
        let index = usize::try_from(token).expect("tokens of listeners are indexes");
        match &self.sockets[index].0 {
            Bound::Udp(_) => {
                if flags.contains(EpollFlags::EPOLLERR) {
                    self.read_icmp_errors(index);
                }
                self.read_datagrams(index, buffer);
            }
            Bound::Tcp(_) | Bound::Tls(..) => self.accept(index),
        }
    }

    fn read_icmp_errors(&mut self, index: usize) {
        for _ in 0..DATAGRAM_BUDGET {
            let Bound::Udp(socket) = &self.sockets[index].0 else {
                return;
            };
            let now = Instant::now();
            match icmp::next(socket) {
                Ok(Some(peer)) => self.endpoint.handle_refused(canonical(peer), now),
                Ok(None) => {}
                Err(_) => return,
            }
            self.drain_endpoint(now);
        }
    }

    fn read_datagrams(&mut self, index: usize, buffer: &mut [u8]) {
        let limits = self.endpoint.limits();
        for _ in 0..DATAGRAM_BUDGET {
            let (Bound::Udp(socket), address) = &self.sockets[index] else {
                return;
            };
            let received = datagram::receive(socket, address.ip(), buffer);
            let (count, peer, local) = match received {
                Ok(received) => received,
                Err(error) if error.kind() == io::ErrorKind::WouldBlock => return,
                // The error belongs to an earlier datagram. The error queue has the details.
                Err(_) => continue,
            };
            let now = Instant::now();
            let peer = canonical(peer);
            let local = SocketAddr::new(local, address.port());
            let flow = Flow {
                advertised: self.config.advertised.at(local, peer.ip()),
                ..Flow::new(Transport::Udp, local, peer)
            };
            let received = match Message::parse(Bytes::copy_from_slice(&buffer[..count]), &limits) {
                Ok(message) => Received::Message(message),
                Err(malformed) => Received::Malformed(malformed),
            };
            self.handle_received(received, flow, now);
        }
    }

    /// Records, handles and answers a message.
    fn handle_received(&mut self, received: Received, flow: Flow, now: Instant) {
        self.trace.received(&received, flow, now);
        match received {
            Received::Message(message) => self.endpoint.handle_message(message, flow, now),
            Received::Malformed(malformed) => self.endpoint.handle_malformed(&malformed, flow),
        }
        self.drain_endpoint(now);
    }

    fn accept(&mut self, index: usize) {
        for _ in 0..DATAGRAM_BUDGET {
            let (listener, tls) = match &self.sockets[index].0 {
                Bound::Udp(_) => return,
                Bound::Tcp(listener) => (listener, None),
                Bound::Tls(listener, tls) => (listener, Some(tls)),
            };
            match self.connections.accept(listener, tls, Instant::now()) {
                Ok(Some(id)) => {
                    let watched = self
                        .connections
                        .get(id)
                        .map(|connection| watch(&self.epoll, &connection.stream, id));
                    if !matches!(watched, Some(Ok(()))) {
                        drop(self.connections.remove(id));
                    }
                }
                Ok(None) => {}
                Err(_) => return,
            }
        }
    }

    fn handle_connection(&mut self, id: u64, flags: EpollFlags) {
        let now = Instant::now();
        let mut received = Vec::new();
        let Some(connection) = self.connections.get_mut(id) else {
            return;
        };
        let flow = connection.flow(id, &self.config.advertised);
        let flushed = if flags.contains(EpollFlags::EPOLLOUT) {
            connection.complete()
        } else {
            Ok(())
        };
        let read = flushed.and_then(|()| connection.read(&mut received, now));
        let failure = connection.failure(read.as_ref().err());
        if let Err(error) = &read
            && matches!(failure, Failure::Untrusted | Failure::Handshake)
        {
            let name = self.names.name(flow.name).unwrap_or_default();
            tracing::info!(%name, peer = %flow.peer, %error, "a TLS connection could not be started");
        }
        let mut is_over = read.is_err();
        for one in received {
            is_over |= matches!(one, Received::Malformed(_));
            self.handle_received(one, flow, now);
        }
        if is_over {
            self.close(id, failure, now);
        } else if let Some(connection) = self
            .connections
            .get(id)
            .filter(|one| flags.contains(EpollFlags::EPOLLOUT) || one.has_unsent())
        {
            self.set_write_interest(connection, id, connection.has_unsent());
        }
    }

    fn close(&mut self, id: u64, failure: Failure, now: Instant) {
        if self.remove_connection(id, failure) {
            self.drain_endpoint(now);
        }
    }

    /// Removes a connection and notifies the endpoint. Returns whether the connection existed.
    fn remove_connection(&mut self, id: u64, failure: Failure) -> bool {
        let Some(waiting) = self.connections.remove(id) else {
            return false;
        };
        let now = Instant::now();
        for flow in waiting {
            self.endpoint.handle_unreachable(&flow, failure, now);
        }
        self.endpoint.handle_connection_lost(id, failure, now);
        true
    }

    /// Passes events to the user and sends messages until none are left.
    fn drain_endpoint(&mut self, now: Instant) {
        loop {
            while let Some(transmit) = self.endpoint.poll_transmit() {
                self.send(&transmit);
            }
            let Some(event) = self.endpoint.poll_event() else {
                break;
            };
            self.user.handle_event(event, &mut self.endpoint, now);
        }
    }
}
