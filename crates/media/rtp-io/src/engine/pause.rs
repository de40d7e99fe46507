//! Recovery from a pause of the whole process, such as SIGSTOP or the live migration of its machine.
//!
//! The sockets then hold seconds of audio. This *backlog* still counts in the statistics, and its DTMF keys are
//! reported, but its audio is not played.

use std::time::{Duration, Instant};

use nix::sys::epoll::EpollEvent;

use super::{Engine, MAX_READY};

/// If a slot (the thread's work of 5 ms) is this late, the process was paused. The jitter buffers absorb shorter
/// backlogs.
const PAUSE: Duration = Duration::from_millis(400);
/// Calls of [`Engine::read`] that empty the full buffer of a socket.
const BACKLOG_READS: usize = 128;
/// Time for the relay, the WebRTC thread and other shards to pass on their backlogs.
const OTHER_THREADS_TIME: Duration = Duration::from_millis(40);

impl Engine {
    /// Begins or ends the dropping of a backlog, before a slot that is late by `behind`.
    pub(super) fn recover_from_pause(
        &mut self,
        behind: Duration,
        ready: &mut [EpollEvent],
        now: Instant,
    ) {
        if behind >= PAUSE {
            // The time of the pause is skipped below, for dormant legs as for all others.
            self.wake_all_mixes(now - behind);
            for leg in self.legs.iter_mut().flatten() {
                leg.skip_pause(behind, now);
            }
            for _ in 0..BACKLOG_READS * self.legs.len().div_ceil(MAX_READY) {
                // `false`: these packets have waited, so their time of arrival is unknown.
                self.read(ready, false);
            }
            // The clock is read again, because emptying the sockets has taken time.
            self.backlog_until = Some(Instant::now() + OTHER_THREADS_TIME);
        } else if self.backlog_until.take_if(|until| now >= *until).is_some() {
            for leg in self.legs.iter_mut().flatten() {
                leg.end_backlog();
            }
        }
    }
}
