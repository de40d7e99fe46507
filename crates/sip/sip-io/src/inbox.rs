//! The *inbox* of a SIP thread: the bounded queue through which other threads send it commands, received messages and
//! events of sockets. The first SIP thread reads all sockets and owns all connections. The *user* is the thread's
//! `TransactionUser`.

use std::collections::VecDeque;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Mutex, MutexGuard};
use std::time::Instant;

use tandem_sip_proto::{Failure, Flow, Message, Transmit};
use tandem_tasks::lock;

use crate::waker::Waker;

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
    pub(crate) waker: Waker,
}

pub(crate) enum Input<M> {
    /// For the transaction user.
    Command(M),
    /// A message that the first thread has read, with the time of its arrival.
    Message(Message, Flow, Instant),
    /// A message for a connection. The first thread owns them all.
    Transmit(Transmit),
    /// A message that the user of this node or of another one has diverted. It is never diverted again.
    Diverted(Message, Flow),
    /// A message of another node for an open connection. Only for the first thread.
    Relayed(RelayedTransmit),
    Transport(TransportEvent),
}

pub(crate) struct RelayedTransmit {
    pub(crate) transmit: Transmit,
    /// Called if the message was written to the connection.
    pub(crate) on_sent: Box<dyn FnOnce() + Send>,
}

/// An event of a socket, which may concern transactions of every thread.
#[derive(Clone, Copy)]
pub(crate) enum TransportEvent {
    /// A flow without a connection now uses this one.
    Connected(Flow, u64),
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
            Self::Command(_) | Self::Transmit(_) | Self::Relayed(_) | Self::Transport(_) => 0,
        }
    }
}

impl<M> Inbox<M> {
    pub(crate) fn new() -> std::io::Result<Self> {
        Ok(Self {
            inputs: Mutex::new(Some(VecDeque::new())),
            octets: AtomicUsize::new(0),
            waker: Waker::new()?,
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
        self.waker.wake();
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
        self.waker.wake();
        dropped
    }

    /// The size of the waiting messages.
    pub(crate) fn octets(&self) -> usize {
        self.octets.load(Ordering::Relaxed)
    }

    /// Moves up to `most` inputs to `taken`. Returns whether more are waiting.
    pub(crate) fn take(&self, most: usize, taken: &mut Vec<Input<M>>) -> bool {
        self.waker.reset();
        self.lock().as_mut().is_some_and(|inputs| {
            self.octets.fetch_sub(
                inputs.iter().take(most).map(Input::octets).sum(),
                Ordering::Relaxed,
            );
            taken.extend(inputs.drain(..most.min(inputs.len())));
            if inputs.is_empty() {
                inputs.shrink_to(KEPT_CAPACITY);
            }
            !inputs.is_empty()
        })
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
    use tandem_sip_proto::{Limits, Transport};

    use super::*;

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
            assert!(!inbox.take(usize::MAX, &mut Vec::new()));
        }
    }
}
