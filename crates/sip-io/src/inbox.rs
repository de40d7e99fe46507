use std::collections::VecDeque;
use std::net::SocketAddr;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Instant;

use tandem_sip_proto::{Failure, Flow, Message, Transmit};

use crate::waker::Waker;

/// The most inputs that may wait for one SIP thread.
pub const MAX_QUEUED_COMMANDS: usize = 65_536;
/// Received messages are dropped while this many inputs wait, so that a flood leaves room for commands.
const MAX_QUEUED_MESSAGES: usize = 16_384;
/// The capacity that an empty queue keeps.
const KEPT_CAPACITY: usize = 1024;

/// The inputs that other threads have for one SIP thread. Takes memory only as it fills.
pub(crate) struct Inbox<M> {
    /// `None` after the thread has ended.
    inputs: Mutex<Option<VecDeque<Input<M>>>>,
    pub(crate) waker: Waker,
}

pub(crate) enum Input<M> {
    /// For the transaction user.
    Command(M),
    /// A message that the first thread has read, with the time of its arrival.
    Message(Message, Flow, Instant),
    /// A message for a connection. The first thread owns them all.
    Transmit(Transmit),
    Transport(TransportEvent),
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

impl<M> Inbox<M> {
    pub(crate) fn new() -> std::io::Result<Self> {
        Ok(Self {
            inputs: Mutex::new(Some(VecDeque::new())),
            waker: Waker::new()?,
        })
    }

    /// Queues an input and wakes the thread. Returns the value if the queue is full or closed.
    pub(crate) fn post<V>(&self, value: V, as_input: fn(V) -> Input<M>) -> Result<(), V> {
        match self.lock().as_mut() {
            Some(inputs) if inputs.len() < MAX_QUEUED_COMMANDS => inputs.push_back(as_input(value)),
            Some(_) | None => return Err(value),
        }
        self.waker.wake();
        Ok(())
    }

    /// Queues received messages. Returns how many of them were dropped.
    pub(crate) fn post_messages(&self, messages: &mut Vec<Input<M>>) -> usize {
        if let Some(inputs) = self
            .lock()
            .as_mut()
            .filter(|inputs| inputs.len() < MAX_QUEUED_MESSAGES)
        {
            inputs.extend(messages.drain(..));
        }
        self.waker.wake();
        messages.drain(..).count()
    }

    /// Moves up to `most` inputs to `taken`. Returns whether more are waiting.
    pub(crate) fn take(&self, most: usize, taken: &mut Vec<Input<M>>) -> bool {
        self.waker.reset();
        self.lock().as_mut().is_some_and(|inputs| {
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

    fn lock(&self) -> MutexGuard<'_, Option<VecDeque<Input<M>>>> {
        self.inputs.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
