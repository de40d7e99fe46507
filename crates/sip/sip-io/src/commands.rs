//! The handle by which other threads reach the SIP threads. Each SIP thread has one `TransactionUser`, the application
//! above its transactions. A *command* is a message for that user, and waits in the thread's *inbox*.

use std::sync::Arc;

use tandem_sip_proto::{Failure, Flow, Message, Transmit};
use tokio::sync::oneshot;

use crate::inbox::{
    FloatingOrder, Inbox, Input, MAX_QUEUED_REPLIES, RelayedTransmit, TransportEvent,
};
use crate::routing::Routing;

/// Sends commands to the transaction user of one SIP thread, and finds the senders of the other threads.
pub struct CommandSender<M> {
    pub(crate) threads: Arc<Threads<M>>,
    thread: usize,
}

pub(crate) struct Threads<M> {
    pub(crate) inboxes: Box<[Inbox<M>]>,
    pub(crate) routing: Routing,
}

/// The queue is full, or its thread has ended. Returns the command.
#[derive(Debug, thiserror::Error)]
#[error("the command queue is full")]
pub struct QueueFull<M>(pub M);

impl<M> Clone for CommandSender<M> {
    fn clone(&self) -> Self {
        self.to_thread(self.thread)
    }
}

impl<M> CommandSender<M> {
    /// The sender for the first of these threads.
    pub(crate) fn first(routing: Routing) -> std::io::Result<Self> {
        let inboxes = (0..routing.threads())
            .map(|_| Inbox::new())
            .collect::<Result<_, _>>()?;
        Ok(Self {
            threads: Arc::new(Threads { inboxes, routing }),
            thread: 0,
        })
    }

    /// Queues a command. Never waits for the thread.
    ///
    /// # Errors
    /// [`QueueFull`].
    pub fn post(&self, command: M) -> Result<(), QueueFull<M>> {
        self.inbox()
            .post(command, Input::Command)
            .map_err(QueueFull)
    }

    /// Queues a command that a call waits for, and that nobody could send again: the outcome of a look-up or a
    /// callback, or an event of the call's room. The queue takes far more of these than of [`Self::post`]. Ignored once
    /// the thread has ended.
    pub fn reply(&self, command: M) {
        let inbox = self.inbox();
        let is_queued = inbox
            .post_within(MAX_QUEUED_REPLIES, command, Input::Command)
            .is_ok();
        if !is_queued && !inbox.is_closed() {
            tracing::error!("a SIP thread is stuck, and a call has missed an event");
        }
    }

    /// The index of the thread, from 0.
    #[must_use]
    pub fn thread(&self) -> usize {
        self.thread
    }

    /// A sender for each thread, in the order of their indexes.
    pub fn to_each(&self) -> impl Iterator<Item = Self> {
        (0..self.threads.inboxes.len()).map(|thread| self.to_thread(thread))
    }

    /// The sender for the thread that receives the requests of dialogs with this local tag.
    #[must_use]
    pub fn to_thread_of(&self, local_tag: &str) -> Self {
        self.to_thread(self.threads.routing.of_tag(local_tag.as_bytes()))
    }

    /// Draws random tags until one belongs to this thread. Each dialog needs such a tag to receive its requests.
    pub fn draw_tag<T: std::borrow::Borrow<str>>(&self, mut random_tag: impl FnMut() -> T) -> T {
        loop {
            let tag = random_tag();
            if self.threads.routing.of_tag(tag.borrow().as_bytes()) == self.thread {
                return tag;
            }
        }
    }

    /// Passes a message that [`TransactionUser::divert`](crate::TransactionUser::divert) has taken, at this node or at
    /// another one, to the endpoint of its thread. An overloaded thread drops it, like any received message.
    pub fn receive_diverted(&self, message: Message, flow: Flow) {
        let thread = self.threads.routing.of_message(&message);
        self.threads.inboxes[thread].post_received([Input::Diverted(message, flow)]);
    }

    /// Sends a message of another node as a datagram, or over the open connection whose source is the flow's peer.
    /// `on_sent` is dropped without being run if there is no such connection, or the queue is full.
    pub fn send_relayed(&self, transmit: Transmit, on_sent: impl FnOnce() + Send + 'static) {
        let on_sent = Box::new(on_sent);
        let relayed = RelayedTransmit { transmit, on_sent };
        // Dropping `on_sent` reports the failure.
        let _ = self.threads.inboxes[0].post(relayed, Input::Relayed);
    }

    /// Fails the transactions of a flow that another node could not send on.
    pub fn report_unreachable(&self, flow: Flow) {
        let event = TransportEvent::Unreachable(flow, Failure::Unreachable);
        for inbox in &self.threads.inboxes {
            // If the queue is full, the transactions fail by their timers.
            inbox.post_received([Input::Transport(event)]);
        }
    }

    /// Closes the connections at floating addresses, and refuses new ones there for 30 s. Call it before those addresses
    /// leave this host. The receiver completes when the connections are closed, and fails if the thread has ended.
    #[must_use]
    pub fn close_floating_connections(&self) -> oneshot::Receiver<()> {
        let (done, is_done) = oneshot::channel();
        self.post_floating(FloatingOrder::Close(done));
        is_done
    }

    /// Ends the refusal of [`Self::close_floating_connections`] early.
    pub fn accept_floating_connections(&self) {
        self.post_floating(FloatingOrder::Accept);
    }

    fn post_floating(&self, order: FloatingOrder) {
        // A lost `Close` fails its receiver, and a refusal ends by itself.
        let _ = self.threads.inboxes[0].post_within(MAX_QUEUED_REPLIES, order, Input::Floating);
    }

    pub(crate) fn inbox(&self) -> &Inbox<M> {
        &self.threads.inboxes[self.thread]
    }

    fn to_thread(&self, thread: usize) -> Self {
        Self {
            threads: Arc::clone(&self.threads),
            thread,
        }
    }
}
