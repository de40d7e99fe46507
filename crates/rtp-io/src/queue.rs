//! The command queue of a media thread. Unlike a channel, it takes memory only for waiting commands, and its receiver
//! can wait for commands and packets at once.

use std::collections::VecDeque;
use std::io;
use std::os::fd::{AsFd, BorrowedFd};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use nix::poll::{PollFd, PollFlags, ppoll};
use nix::sys::eventfd::{EfdFlags, EventFd};

use crate::command::Command;

/// The sending end. Sending takes a system call only if the receiver is in [`Receiver::wait`].
#[derive(Clone)]
pub(crate) struct Sender(Arc<Queue>);

/// The receiving end. After it is dropped, commands are discarded.
pub(crate) struct Receiver {
    queue: Arc<Queue>,
    /// Commands are taken all at once, so that senders rarely find the queue locked.
    taken: VecDeque<Command>,
}

struct Queue {
    bound: usize,
    state: Mutex<State>,
    has_room: Condvar,
    waker: EventFd,
}

#[derive(Default)]
struct State {
    commands: VecDeque<Command>,
    needs_waking: bool,
    is_closed: bool,
}

/// Creates a queue for `bound` commands.
pub(crate) fn bounded(bound: usize) -> io::Result<(Sender, Receiver)> {
    let queue = Arc::new(Queue {
        bound,
        state: Mutex::default(),
        has_room: Condvar::new(),
        waker: EventFd::from_flags(EfdFlags::EFD_CLOEXEC | EfdFlags::EFD_NONBLOCK)?,
    });
    let taken = VecDeque::new();
    Ok((Sender(Arc::clone(&queue)), Receiver { queue, taken }))
}

impl Sender {
    /// Blocks while the queue is full.
    pub(crate) fn send(&self, command: Command) {
        let is_full = |state: &mut State| state.commands.len() >= self.0.bound;
        let state = self.0.has_room.wait_while(self.0.locked(), is_full);
        self.push(state.unwrap_or_else(PoisonError::into_inner), command);
    }

    /// Returns the command if the queue is congested, which leaves the remaining room to [`Self::send`].
    pub(crate) fn try_send(&self, command: Command) -> Result<(), Command> {
        if self.is_congested() {
            return Err(command);
        }
        self.push(self.0.locked(), command);
        Ok(())
    }

    /// Whether the queue is at least half full.
    pub(crate) fn is_congested(&self) -> bool {
        self.0.locked().commands.len() >= self.0.bound / 2
    }

    fn push(&self, mut state: MutexGuard<'_, State>, command: Command) {
        if !state.is_closed {
            state.commands.push_back(command);
        }
        let needs_waking = std::mem::take(&mut state.needs_waking);
        drop(state);
        if needs_waking {
            // Fails only if the counter overflows, and then the receiver wakes anyway.
            let _ = self.0.waker.write(1);
        }
    }
}

impl Receiver {
    pub(crate) fn try_recv(&mut self) -> Option<Command> {
        if self.taken.is_empty() {
            std::mem::swap(&mut self.taken, &mut self.queue.locked().commands);
            if self.taken.len() >= self.queue.bound {
                self.queue.has_room.notify_all();
            }
        }
        self.taken.pop_front()
    }

    /// Waits until there is a command, `other` is readable or the timeout has passed. May return earlier.
    pub(crate) fn wait(&self, other: BorrowedFd<'_>, timeout: Option<Duration>) {
        let mut state = self.queue.locked();
        if !state.commands.is_empty() || !self.taken.is_empty() {
            return;
        }
        state.needs_waking = true;
        drop(state);
        let waker = &self.queue.waker;
        let mut both = [waker.as_fd(), other].map(|fd| PollFd::new(fd, PollFlags::POLLIN));
        if ppoll(&mut both, timeout.map(Into::into), None).is_ok() && both[0].any() == Some(true) {
            // Resets the counter, whose value means nothing.
            let _ = waker.read();
        }
        self.queue.locked().needs_waking = false;
    }
}

impl Drop for Receiver {
    fn drop(&mut self) {
        let mut state = self.queue.locked();
        state.is_closed = true;
        self.taken.append(&mut state.commands);
        self.queue.has_room.notify_all();
    }
}

impl Queue {
    fn locked(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::LegId;

    #[test]
    fn busy_receiver_is_not_woken() {
        let (sender, receiver) = bounded(4).expect("a queue");
        sender.send(Command::Stop);
        assert!(receiver.queue.waker.read().is_err());
    }

    #[test]
    fn full_queue_and_waiting_receiver_lose_nothing() {
        let (sender, mut receiver) = bounded(2).expect("a queue");
        let legs = || (0..200).map(LegId);
        let thread =
            std::thread::spawn(move || legs().for_each(|leg| sender.send(Command::Start(leg))));
        let never = EventFd::new().expect("a descriptor");
        let mut received = Vec::new();
        while received.len() < legs().count() {
            receiver.wait(never.as_fd(), None);
            received.extend(receiver.try_recv().and_then(|command| command.leg()));
        }
        assert!(legs().eq(received));
        thread.join().expect("no panic");
    }
}
