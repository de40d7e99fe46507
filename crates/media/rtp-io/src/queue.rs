//! The command queue of a media thread. Unlike a channel, it takes memory only for waiting commands, and its receiver
//! can wait for commands and packets at once.
//!
//! The receiver sleeps in two ways. While it *waits* (`wait`, `wait_with`), a command from `send` or `try_send` wakes
//! it. While it *rests* (`rest`), only `Sender::wake` does. A command that is sent *lazily* does not wake it in either
//! case. The queue is *congested* when it is half full.

use std::collections::VecDeque;
use std::io;
use std::os::fd::{AsFd, BorrowedFd};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use nix::poll::{PollFd, PollFlags, ppoll};
use nix::sys::epoll::{Epoll, EpollEvent, EpollFlags};
use nix::sys::eventfd::{EfdFlags, EventFd};
use tandem_tasks::lock;

/// The sending end. Sending takes a system call only if the receiver waits.
pub struct Sender<T>(Arc<Queue<T>>);

/// The receiving end. After it is dropped, commands are discarded.
pub struct Receiver<T> {
    queue: Arc<Queue<T>>,
    /// Commands are taken all at once, so that senders rarely find the queue locked.
    taken: VecDeque<T>,
}

struct Queue<T> {
    bound: usize,
    state: Mutex<State<T>>,
    has_room: Condvar,
    woken: Condvar,
    waker: EventFd,
}

struct State<T> {
    commands: VecDeque<T>,
    /// The receiver is in `wait_with`, and the next command must write to `waker`.
    needs_waking: bool,
    is_resting: bool,
    /// [`Sender::wake`] was called for commands that are still in the queue.
    is_urgent: bool,
    is_closed: bool,
}

/// Creates a queue for `bound` commands.
///
/// # Errors
/// The process has no free descriptor.
pub fn bounded<T>(bound: usize) -> io::Result<(Sender<T>, Receiver<T>)> {
    let queue = Arc::new(Queue {
        bound,
        state: Mutex::new(State {
            commands: VecDeque::new(),
            needs_waking: false,
            is_resting: false,
            is_urgent: false,
            is_closed: false,
        }),
        has_room: Condvar::new(),
        woken: Condvar::new(),
        waker: EventFd::from_flags(EfdFlags::EFD_CLOEXEC | EfdFlags::EFD_NONBLOCK)?,
    });
    let taken = VecDeque::new();
    Ok((Sender(Arc::clone(&queue)), Receiver { queue, taken }))
}

impl<T> Clone for Sender<T> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

impl<T> Sender<T> {
    /// Blocks while the queue is full.
    pub fn send(&self, command: T) {
        let is_full = |state: &mut State<T>| state.commands.len() >= self.0.bound;
        let state = self.0.has_room.wait_while(self.0.locked(), is_full);
        self.push(state.unwrap_or_else(PoisonError::into_inner), command);
    }

    /// Like [`Self::send`], for a command that can wait until the receiver wakes for another reason.
    pub fn send_lazily(&self, command: T) {
        if let Err(command) = self.try_send_lazily(command) {
            self.send(command);
        }
    }

    /// Returns the command if the queue is congested, which leaves the remaining room to [`Self::send`].
    pub fn try_send(&self, command: T) -> Result<(), T> {
        if self.is_congested() {
            return Err(command);
        }
        self.push(self.0.locked(), command);
        Ok(())
    }

    /// Like [`Self::send_lazily`], but returns the command if the queue is congested.
    pub fn try_send_lazily(&self, command: T) -> Result<(), T> {
        let mut state = self.0.locked();
        if state.is_closed || state.commands.len() >= self.0.bound / 2 {
            return Err(command);
        }
        state.commands.push_back(command);
        Ok(())
    }

    /// Wakes the receiver for the queued commands, also from [`Receiver::rest`]. Takes a system call only if it waits.
    pub fn wake(&self) {
        let mut state = self.0.locked();
        if state.commands.is_empty() {
            return;
        }
        state.is_urgent = true;
        let is_resting = std::mem::take(&mut state.is_resting);
        self.wake_receiver(state);
        if is_resting {
            self.0.woken.notify_one();
        }
    }

    /// Whether the queue is at least half full.
    pub fn is_congested(&self) -> bool {
        self.0.locked().commands.len() >= self.0.bound / 2
    }

    fn push(&self, mut state: MutexGuard<'_, State<T>>, command: T) {
        if !state.is_closed {
            state.commands.push_back(command);
        }
        self.wake_receiver(state);
    }

    fn wake_receiver(&self, mut state: MutexGuard<'_, State<T>>) {
        let needs_waking = std::mem::take(&mut state.needs_waking);
        drop(state);
        if needs_waking {
            // Fails only if the counter overflows, and then the receiver wakes anyway.
            let _ = self.0.waker.write(1);
        }
    }
}

impl<T> Receiver<T> {
    /// Takes the oldest command without waiting.
    pub fn try_recv(&mut self) -> Option<T> {
        if self.taken.is_empty() {
            let mut state = self.queue.locked();
            std::mem::swap(&mut self.taken, &mut state.commands);
            state.is_urgent = false;
            drop(state);
            // Senders wait only at a full queue, so the notification is saved otherwise.
            if self.taken.len() >= self.queue.bound {
                self.queue.has_room.notify_all();
            }
        }
        self.taken.pop_front()
    }

    /// Sleeps for `time`, and returns `true` if [`Sender::wake`] has ended that early. Other commands wait, which saves
    /// their senders a system call.
    pub fn rest(&self, time: Duration) -> bool {
        let mut state = self.queue.locked();
        state.is_resting = true;
        let woken = &self.queue.woken;
        let waited = woken.wait_timeout_while(state, time, |state| !state.is_urgent);
        let (mut state, _) = waited.unwrap_or_else(PoisonError::into_inner);
        state.is_resting = false;
        std::mem::take(&mut state.is_urgent)
    }

    /// Waits until there is a command, the socket is readable or the timeout has passed. May return earlier.
    ///
    /// Returns `false` if the socket was found empty.
    pub fn wait(&self, socket: BorrowedFd<'_>, timeout: Option<Duration>) -> bool {
        let waker = &self.queue.waker;
        let mut both = [socket, waker.as_fd()].map(|fd| PollFd::new(fd, PollFlags::POLLIN));
        let polled = self.wait_with(|| ppoll(&mut both, timeout.map(Into::into), None));
        if both[1].any() == Some(true) {
            // Resets the counter, whose value means nothing.
            let _ = waker.read();
        }
        polled.is_none() || both[0].any() != Some(false)
    }

    /// Makes `epoll` report `token` when a command arrives during [`Self::wait_with`]. `epoll_wait` costs less than
    /// [`Self::wait`], but its timeout is in whole milliseconds.
    ///
    /// # Errors
    /// The system's limit of watched descriptors is reached.
    pub fn register(&self, epoll: &Epoll, token: u64) -> io::Result<()> {
        // Each write is an edge, so the counter need not be reset.
        let flags = EpollFlags::EPOLLIN | EpollFlags::EPOLLET;
        Ok(epoll.add(&self.queue.waker, EpollEvent::new(flags, token))?)
    }

    /// Calls `wait`, unless there is a command. `wait` must return when the [registered](Self::register) token is ready.
    pub fn wait_with<R>(&self, wait: impl FnOnce() -> R) -> Option<R> {
        let mut state = self.queue.locked();
        if !state.commands.is_empty() || !self.taken.is_empty() {
            return None;
        }
        // Set under the same lock as the check above, or a command could arrive in between without waking this thread.
        state.needs_waking = true;
        drop(state);
        let result = wait();
        self.queue.locked().needs_waking = false;
        Some(result)
    }
}

impl<T> Drop for Receiver<T> {
    fn drop(&mut self) {
        let mut state = self.queue.locked();
        state.is_closed = true;
        self.taken.append(&mut state.commands);
        self.queue.has_room.notify_all();
    }
}

impl<T> Queue<T> {
    fn locked(&self) -> MutexGuard<'_, State<T>> {
        lock(&self.state)
    }
}

#[cfg(test)]
mod tests {
    use nix::sys::epoll::{EpollCreateFlags, EpollTimeout};

    use super::*;

    #[test]
    fn busy_receiver_is_not_woken() {
        let (sender, receiver) = bounded(4).expect("a queue");
        sender.send(0);
        assert!(receiver.queue.waker.read().is_err());
    }

    #[test]
    fn lazy_commands_wake_only_when_they_pile_up() {
        let (sender, receiver) = bounded(4).expect("a queue");
        receiver.queue.locked().needs_waking = true;
        let has_woken = [0, 1, 2].map(|command| {
            sender.send_lazily(command);
            receiver.queue.waker.read().is_ok()
        });
        assert_eq!(has_woken, [false, false, true]);
    }

    #[test]
    fn each_command_wakes_an_epoll_once() {
        let (sender, mut receiver) = bounded(4).expect("a queue");
        let epoll = Epoll::new(EpollCreateFlags::empty()).expect("a descriptor");
        receiver.register(&epoll, 7).expect("registered");
        let poll = || epoll.wait(&mut [EpollEvent::empty()], EpollTimeout::ZERO);
        for command in 0..3 {
            let ready = receiver.wait_with(|| {
                let before = poll();
                sender.send(command);
                [before, poll(), poll()]
            });
            assert_eq!(ready, Some([Ok(0), Ok(1), Ok(0)]));
            assert_eq!(receiver.wait_with(poll), None);
            assert_eq!(receiver.try_recv(), Some(command));
        }
    }

    #[test]
    fn full_queue_and_waiting_receiver_lose_nothing() {
        let (sender, mut receiver) = bounded(2).expect("a queue");
        let numbers = || 0..200;
        let thread = std::thread::spawn(move || numbers().for_each(|number| sender.send(number)));
        let never = EventFd::new().expect("a descriptor");
        let mut received = Vec::new();
        while received.len() < numbers().count() {
            receiver.wait(never.as_fd(), None);
            received.extend(receiver.try_recv());
        }
        assert!(numbers().eq(received));
        thread.join().expect("no panic");
    }

    #[test]
    fn only_wake_ends_a_rest() {
        let (sender, receiver) = bounded(8).unwrap();
        sender.send(1);
        assert!(!receiver.rest(Duration::from_millis(1)));
        let waker = std::thread::spawn(move || sender.wake());
        assert!(receiver.rest(Duration::from_secs(60)));
        waker.join().unwrap();
    }
}
