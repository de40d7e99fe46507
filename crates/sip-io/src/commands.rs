use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use crossbeam_channel::{Receiver, Sender, bounded};
use nix::sys::eventfd::{EfdFlags, EventFd};

/// The most commands that may wait in the queue.
pub const MAX_QUEUED_COMMANDS: usize = 65_536;

/// Sends commands to the thread of the transaction user. Clones share the queue.
pub struct CommandSender<M> {
    sender: Sender<M>,
    waker: Arc<Waker>,
}

/// The queue is full, or its thread has ended. Returns the command.
#[derive(Debug, thiserror::Error)]
#[error("the command queue is full")]
pub struct QueueFull<M>(pub M);

/// Wakes the thread through an eventfd, once for all commands that it has not read.
pub(crate) struct Waker {
    event: EventFd,
    is_pending: AtomicBool,
}

impl<M> Clone for CommandSender<M> {
    fn clone(&self) -> Self {
        Self {
            sender: self.sender.clone(),
            waker: Arc::clone(&self.waker),
        }
    }
}

impl<M> CommandSender<M> {
    /// Queues a command. Never blocks.
    ///
    /// # Errors
    /// [`QueueFull`].
    pub fn post(&self, command: M) -> Result<(), QueueFull<M>> {
        self.sender
            .try_send(command)
            .map_err(|error| QueueFull(error.into_inner()))?;
        self.waker.wake();
        Ok(())
    }

    pub(crate) fn wake(&self) {
        self.waker.wake();
    }
}

impl Waker {
    fn wake(&self) {
        if !self.is_pending.swap(true, Ordering::AcqRel) {
            // The write only fails if the counter is full, and then the thread is awake already.
            let _ = self.event.write(1);
        }
    }

    /// Resets the eventfd, so that the next command wakes the thread again.
    pub(crate) fn reset(&self) {
        // If the sender has not written yet, the flag must stay: nothing else would read its write, and epoll would spin.
        if self.is_pending.load(Ordering::Acquire) && self.event.read().is_ok() {
            self.is_pending.store(false, Ordering::Release);
        }
    }

    pub(crate) fn event(&self) -> &EventFd {
        &self.event
    }
}

pub(crate) fn command_queue<M>() -> std::io::Result<(CommandSender<M>, Receiver<M>, Arc<Waker>)> {
    let (sender, receiver) = bounded(MAX_QUEUED_COMMANDS);
    let event = EventFd::from_flags(EfdFlags::EFD_NONBLOCK | EfdFlags::EFD_CLOEXEC)?;
    let waker = Arc::new(Waker {
        event,
        is_pending: AtomicBool::new(false),
    });
    Ok((
        CommandSender {
            sender,
            waker: Arc::clone(&waker),
        },
        receiver,
        waker,
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reset_in_the_middle_of_a_wake() {
        let (_, _, waker) = command_queue::<()>().expect("an eventfd");
        waker.is_pending.store(true, Ordering::Release);
        waker.reset();
        waker.event.write(1).expect("written");
        waker.reset();
        assert!(waker.event.read().is_err(), "the eventfd is still readable");
    }
}
