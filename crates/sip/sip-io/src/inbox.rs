//! The *inbox* of a SIP thread: the bounded queue through which other threads send it commands, received messages and
//! events of sockets. The first SIP thread reads all sockets and owns all connections. The *user* is the thread's
//! `TransactionUser`.

use std::collections::VecDeque;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Mutex, MutexGuard};
use std::time::Instant;

use nix::sys::epoll::{Epoll, EpollEvent, EpollFlags, EpollTimeout};
use nix::sys::eventfd::{EfdFlags, EventFd};
use tandem_sip_proto::{Delivery, Failure, Flow, Message, Tracking, Transmit};
use tandem_tasks::lock;
use tokio::sync::oneshot;

/// The most inputs that may wait for one SIP thread.
pub const MAX_QUEUED_COMMANDS: usize = 65_536;
/// The higher limit for commands that must not be lost (`CommandSender::reply`). A call waits for only a few at a time,
/// so they still fit when other commands have filled the queue.
pub(crate) const MAX_QUEUED_REPLIES: usize = 16 * MAX_QUEUED_COMMANDS;
/// Datagrams and events of sockets are dropped while this many inputs wait, so that a flood leaves room for commands.
const MAX_QUEUED_MESSAGES: usize = 16_384;
/// Datagrams are also dropped while the waiting messages have this many octets.
const MAX_QUEUED_OCTETS: usize = 32 << 20;
/// Both limits are this many times higher for messages of connections, which no peer retransmits.
const CONNECTION_FACTOR: usize = 2;
/// The capacity that an empty queue keeps.
const KEPT_CAPACITY: usize = 1024;

/// The inputs that other threads have for one SIP thread. Takes memory only as it fills.
pub(crate) struct Inbox<M> {
    /// `None` after the thread has ended.
    inputs: Mutex<Option<VecDeque<Input<M>>>>,
    /// The size of the waiting messages. Changed only while `inputs` is locked.
    octets: AtomicUsize,
    waker: EventFd,
    /// Whether the thread waits, and no sender has woken it yet. A working thread finds new inputs by itself.
    is_asleep: AtomicBool,
}

pub(crate) enum Input<M> {
    /// For the transaction user.
    Command(M),
    /// A message that the first thread has read, with the time of its arrival.
    Message(Message, Flow, Instant),
    /// A message for a connection, with the thread that it is from. The first thread owns all connections.
    Transmit(Transmit, usize),
    /// A 503 of an overloaded thread for a connection. Only for the first thread.
    Refusal(Transmit),
    /// A message that the user of this node or of another one has diverted. It is never diverted again.
    Diverted(Message, Flow),
    /// A message of another node for an open connection. Only for the first thread.
    Relayed(RelayedTransmit),
    Transport(TransportEvent),
    /// Only for the first thread.
    Floating(FloatingOrder),
}

/// An order for the connections at floating addresses.
pub(crate) enum FloatingOrder {
    /// Close them, report that, and refuse new ones.
    Close(oneshot::Sender<()>),
    Accept,
}

pub(crate) struct RelayedTransmit {
    pub(crate) transmit: Transmit,
    /// Called if the message was written to the connection.
    pub(crate) on_sent: Box<dyn FnOnce() + Send>,
}

/// An event of a socket, which may concern transactions of every thread.
#[derive(Clone, Copy)]
pub(crate) enum TransportEvent {
    /// How a request was sent. Only for the thread of that request.
    Delivery(Tracking, Delivery),
    ConnectionLost(u64, Failure),
    /// No connection could be opened.
    Unreachable(Flow, Failure),
    /// Datagrams do not reach this peer.
    Refused(SocketAddr),
}

impl<M> Input<M> {
    /// The size of a received message; 0 for other inputs.
    fn octets(&self) -> usize {
        match self {
            Self::Message(message, ..) | Self::Diverted(message, _) => message.bytes().len(),
            Self::Command(_)
            | Self::Transmit(..)
            | Self::Refusal(_)
            | Self::Relayed(_)
            | Self::Transport(_)
            | Self::Floating(_) => 0,
        }
    }
}

impl<M> Inbox<M> {
    pub(crate) fn new() -> std::io::Result<Self> {
        Ok(Self {
            inputs: Mutex::new(Some(VecDeque::new())),
            octets: AtomicUsize::new(0),
            waker: EventFd::from_flags(EfdFlags::EFD_NONBLOCK | EfdFlags::EFD_CLOEXEC)?,
            is_asleep: AtomicBool::new(false),
        })
    }

    /// Queues an input and wakes the thread. Returns the value if the queue is full or closed.
    pub(crate) fn post<V>(&self, value: V, as_input: fn(V) -> Input<M>) -> Result<(), V> {
        self.post_within(MAX_QUEUED_COMMANDS, value, as_input)
    }

    /// [`Self::post`] with another bound.
    pub(crate) fn post_within<V>(
        &self,
        bound: usize,
        value: V,
        as_input: fn(V) -> Input<M>,
    ) -> Result<(), V> {
        match self.lock().as_mut() {
            Some(inputs) if inputs.len() < bound => inputs.push_back(as_input(value)),
            Some(_) | None => return Err(value),
        }
        self.wake_if_asleep();
        Ok(())
    }

    /// Queues inputs that peers have caused. Returns how many of them were dropped.
    pub(crate) fn post_received(&self, received: impl IntoIterator<Item = Input<M>>) -> usize {
        let mut dropped = 0;
        if let Some(inputs) = self.lock().as_mut() {
            for input in received {
                let is_reliable = matches!(&input, Input::Message(_, flow, _) | Input::Diverted(_, flow) if flow.transport.is_reliable());
                let factor = if is_reliable { CONNECTION_FACTOR } else { 1 };
                if inputs.len() < factor * MAX_QUEUED_MESSAGES
                    && self.octets.load(Ordering::Relaxed) < factor * MAX_QUEUED_OCTETS
                {
                    self.octets.fetch_add(input.octets(), Ordering::Relaxed);
                    inputs.push_back(input);
                } else {
                    dropped += 1;
                }
            }
        }
        self.wake_if_asleep();
        dropped
    }

    /// The size of the waiting messages.
    pub(crate) fn octets(&self) -> usize {
        self.octets.load(Ordering::Relaxed)
    }

    /// The earliest arrival among the waiting messages.
    pub(crate) fn oldest_arrival(&self) -> Option<Instant> {
        if self.octets() == 0 {
            return None;
        }
        let arrival = |input: &Input<M>| {
            let Input::Message(_, _, arrived_at) = input else {
                return None;
            };
            Some(*arrived_at)
        };
        self.lock().as_ref()?.iter().filter_map(arrival).min()
    }

    /// Moves up to `most` inputs to `taken`. Returns their number.
    pub(crate) fn take(&self, most: usize, taken: &mut Vec<Input<M>>) -> usize {
        self.lock().as_mut().map_or(0, |inputs| {
            let count = most.min(inputs.len());
            self.octets.fetch_sub(
                inputs.iter().take(count).map(Input::octets).sum(),
                Ordering::Relaxed,
            );
            taken.extend(inputs.drain(..count));
            if inputs.is_empty() {
                inputs.shrink_to(KEPT_CAPACITY);
            }
            count
        })
    }

    /// Lets `epoll` report the wake-ups of this inbox with `token`.
    pub(crate) fn register(&self, epoll: &Epoll, token: u64) -> nix::Result<()> {
        // Each write is a new edge, so the eventfd need never be read.
        let flags = EpollFlags::EPOLLIN | EpollFlags::EPOLLET;
        epoll.add(&self.waker, EpollEvent::new(flags, token))
    }

    /// [`Epoll::wait`] on the epoll of [`Self::register`], which also ends as soon as an input is queued.
    pub(crate) fn wait(
        &self,
        epoll: &Epoll,
        events: &mut [EpollEvent],
        timeout: EpollTimeout,
    ) -> nix::Result<usize> {
        // Set before the queue is checked, so that either this thread sees an input, or its sender sees the flag.
        self.is_asleep.store(true, Ordering::SeqCst);
        let is_empty = self.lock().as_ref().is_none_or(VecDeque::is_empty);
        let ready = epoll.wait(
            events,
            if is_empty {
                timeout
            } else {
                EpollTimeout::ZERO
            },
        );
        self.is_asleep.store(false, Ordering::SeqCst);
        ready
    }

    /// Ends the current or the next [`Self::wait`].
    pub(crate) fn wake(&self) {
        // The write only fails once the counter has reached 2^64.
        let _ = self.waker.write(1);
    }

    fn wake_if_asleep(&self) {
        if self.is_asleep.swap(false, Ordering::SeqCst) {
            self.wake();
        }
    }

    /// Drops all inputs and refuses further ones, so that no requester waits for a thread that has ended.
    pub(crate) fn close(&self) {
        let inputs = self.lock().take();
        drop(inputs);
    }

    pub(crate) fn is_closed(&self) -> bool {
        self.lock().is_none()
    }

    fn lock(&self) -> MutexGuard<'_, Option<VecDeque<Input<M>>>> {
        lock(&self.inputs)
    }
}

#[cfg(test)]
mod tests {
    use nix::sys::epoll::EpollCreateFlags;
    use tandem_sip_proto::{Limits, Transport};

    use super::*;

    const LONG_WAIT_MS: u16 = 30_000;

    fn registered() -> (Inbox<()>, Epoll) {
        let inbox = Inbox::new().expect("an eventfd");
        let epoll = Epoll::new(EpollCreateFlags::empty()).expect("an epoll");
        inbox.register(&epoll, 0).expect("registered");
        (inbox, epoll)
    }

    #[test]
    fn working_thread_is_not_woken_and_does_not_sleep() {
        let (inbox, epoll) = registered();
        inbox.post((), Input::Command).expect("queued");
        let began = Instant::now();
        assert_eq!(
            inbox.wait(&epoll, &mut [EpollEvent::empty()], LONG_WAIT_MS.into()),
            Ok(0)
        );
        assert!(began.elapsed().as_millis() < u128::from(LONG_WAIT_MS));
    }

    #[test]
    fn no_wake_up_is_lost() {
        let (inbox, epoll) = registered();
        for _ in 0..200 {
            let began = Instant::now();
            std::thread::scope(|scope| {
                scope.spawn(|| inbox.post((), Input::Command));
                while inbox.take(1, &mut Vec::new()) == 0 {
                    inbox
                        .wait(&epoll, &mut [EpollEvent::empty()], LONG_WAIT_MS.into())
                        .expect("waited");
                }
            });
            assert!(began.elapsed().as_millis() < u128::from(LONG_WAIT_MS));
        }
    }

    #[test]
    fn commands_leave_room_for_replies() {
        let inbox = Inbox::new().expect("an eventfd");
        while inbox.post((), Input::Command).is_ok() {}
        let reply = inbox.post_within(MAX_QUEUED_REPLIES, (), Input::Command);
        assert_eq!(reply, Ok(()));
    }

    #[test]
    fn flood_leaves_room_for_connections_and_commands() {
        let text = format!("{:32768}", "OPTIONS sip:a@h SIP/2.0\r\n\r\n");
        let message = Message::parse(text.into(), &Limits::default()).expect("a message");
        let address = ([127, 0, 0, 1], 5060).into();
        let over = |transport| {
            Input::Message(
                message.clone(),
                Flow::new(transport, address, address),
                Instant::now(),
            )
        };
        let inbox = Inbox::new().expect("an eventfd");
        for _ in 0..2 {
            assert_eq!(
                inbox.post_received((0..1030).map(|_| over(Transport::Udp))),
                6
            );
            assert_eq!(inbox.post_received([over(Transport::Tcp)]), 0);
            assert_eq!(inbox.post((), Input::Command), Ok(()));
            inbox.take(usize::MAX, &mut Vec::new());
            assert_eq!(inbox.octets(), 0);
        }
    }
}
