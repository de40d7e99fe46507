use std::io;
use std::os::fd::{AsFd as _, BorrowedFd};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use nix::poll::{PollFd, PollFlags, ppoll};
use nix::sys::eventfd::{EfdFlags, EventFd};

/// Ends the thread's wait for its sockets when a command arrives. Costs a system call only while the thread waits.
pub(crate) struct Waker {
    event: EventFd,
    is_waiting: AtomicBool,
}

impl Waker {
    pub(crate) fn new() -> io::Result<Self> {
        Ok(Self {
            event: EventFd::from_flags(EfdFlags::EFD_CLOEXEC | EfdFlags::EFD_NONBLOCK)?,
            is_waiting: AtomicBool::new(false),
        })
    }

    /// Call it after a command has been queued.
    pub(crate) fn wake(&self) {
        if self.is_waiting.swap(false, Ordering::SeqCst) {
            // Fails only if the counter is full, which wakes the thread as well.
            let _ = self.event.write(1);
        }
    }

    /// Waits until a socket can be read, a command is queued, or the time has passed.
    pub(crate) fn wait(
        &self,
        [udp, tcp]: [BorrowedFd<'_>; 2],
        timeout: Duration,
        has_commands: impl Fn() -> bool,
    ) {
        // Set before the queue is checked, so that no command slips in between.
        self.is_waiting.store(true, Ordering::SeqCst);
        let mut watched =
            [self.event.as_fd(), udp, tcp].map(|fd| PollFd::new(fd, PollFlags::POLLIN));
        if !has_commands()
            && ppoll(&mut watched, Some(timeout.into()), None).is_ok()
            && watched[0].any() == Some(true)
        {
            // Resets the counter, which is not zero.
            let _ = self.event.read();
        }
        self.is_waiting.store(false, Ordering::SeqCst);
    }
}
