//! A media thread works in *slots* of 5 ms. With little to do, it sleeps through the slots that have no calls (*legs*),
//! and each command or packet wakes it. When it is *busy*, it wakes for every slot instead, and handles commands and
//! packets together.

use std::time::{Duration, Instant};

/// After a command or a packet, a busy thread runs every slot for this long.
const BUSY_TIME: Duration = Duration::from_millis(25);
/// A thread with more legs is busy. Waking for each of their packets would cost more than running every slot.
const FEW_LEGS: usize = 2;
/// A thread that gets more commands within [`BUSY_TIME`] is busy. One call takes about six.
const FEW_COMMANDS: usize = 16;

/// Decides whether a media thread runs every slot, or lets commands and packets wake it.
pub(crate) struct Activity {
    busy_until: Instant,
    counted_since: Instant,
    commands: usize,
}

impl Activity {
    pub(crate) fn new(now: Instant) -> Self {
        Self {
            busy_until: now,
            counted_since: now,
            commands: 0,
        }
    }

    pub(crate) fn is_busy(&self, now: Instant) -> bool {
        now < self.busy_until
    }

    /// Called once for all packets that are read together. `legs` counts the legs of the thread.
    pub(crate) fn note_packets(&mut self, legs: usize, now: Instant) {
        if legs > FEW_LEGS {
            self.busy_until = now + BUSY_TIME;
        }
    }

    /// Called for each command, including relayed audio.
    pub(crate) fn note_command(&mut self, legs: usize, now: Instant) {
        if now >= self.counted_since + BUSY_TIME {
            self.counted_since = now;
            self.commands = 0;
        }
        self.commands += 1;
        if legs > FEW_LEGS || self.commands > FEW_COMMANDS {
            self.busy_until = now + BUSY_TIME;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_frequent_commands_make_a_thread_busy() {
        for (interval_ms, is_busy) in [(1, true), (2, false)] {
            let mut now = Instant::now();
            let mut activity = Activity::new(now);
            for _ in 0..100 {
                now += Duration::from_millis(interval_ms);
                activity.note_command(1, now);
            }
            assert_eq!(activity.is_busy(now), is_busy, "{interval_ms} ms");
            assert!(!activity.is_busy(now + BUSY_TIME));
        }
    }

    #[test]
    fn third_leg_makes_a_thread_busy() {
        let now = Instant::now();
        let mut activity = Activity::new(now);
        activity.note_packets(2, now);
        assert!(!activity.is_busy(now));
        activity.note_packets(3, now);
        assert!(activity.is_busy(now));
    }
}
