use std::sync::atomic::{AtomicBool, Ordering};

use nix::sys::eventfd::{EfdFlags, EventFd};

/// Wakes the thread through an eventfd, once for all commands that it has not read.
pub(crate) struct Waker {
    event: EventFd,
    is_pending: AtomicBool,
}

impl Waker {
    pub(crate) fn new() -> std::io::Result<Self> {
        Ok(Self {
            event: EventFd::from_flags(EfdFlags::EFD_NONBLOCK | EfdFlags::EFD_CLOEXEC)?,
            is_pending: AtomicBool::new(false),
        })
    }

    pub(crate) fn wake(&self) {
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reset_in_the_middle_of_a_wake() {
        let waker = Waker::new().expect("an eventfd");
        waker.is_pending.store(true, Ordering::Release);
        waker.reset();
        waker.event.write(1).expect("written");
        waker.reset();
        assert!(waker.event.read().is_err(), "the eventfd is still readable");
    }
}
