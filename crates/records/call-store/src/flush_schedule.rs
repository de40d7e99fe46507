//! Decides when the writer next appends the queued changes to the outbox.
//!
//! The webhook `call_ended` leaves at once, so a crash before the next flush would leave the call with an estimated
//! end in its record and the true one in its webhook. The end of an answered call therefore brings that flush forward.

use std::time::{Duration, Instant};

use tandem_limits::{Rate, TokenBucket};

/// The longest time for which a record is only in memory.
const FLUSH_INTERVAL: Duration = Duration::from_millis(200);
/// One flush for each `FLUSH_INTERVAL`, so that a busy gateway syncs its disk no more often than without early flushes.
/// The burst is for calls that end together.
const END_FLUSH_RATE: Rate = Rate::per_second(5, 5);

pub(crate) struct FlushSchedule {
    due: Instant,
    has_end: bool,
    end_flushes: TokenBucket,
}

impl FlushSchedule {
    pub(crate) fn new(now: Instant) -> Self {
        Self {
            due: now + FLUSH_INTERVAL,
            has_end: false,
            end_flushes: TokenBucket::default(),
        }
    }

    pub(crate) fn due(&self) -> Instant {
        self.due
    }

    /// Notes that the end of an answered call is queued.
    pub(crate) fn note_end(&mut self, now: Instant) {
        self.has_end = true;
        self.due = self
            .due
            .min(now + self.end_flushes.wait(END_FLUSH_RATE, now));
    }

    /// Called after a flush, so that commands get their turn between two flushes that wait for a lock.
    pub(crate) fn note_flush(&mut self, now: Instant) {
        if std::mem::take(&mut self.has_end) {
            self.end_flushes.take(END_FLUSH_RATE, now);
        }
        self.due = now + FLUSH_INTERVAL;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ends_are_flushed_at_once_until_the_burst_is_used_up() {
        let mut now = Instant::now();
        let mut schedule = FlushSchedule::new(now);
        // Flushes without an end take no tokens.
        for _ in 0..10 {
            schedule.note_flush(now);
            assert_eq!(schedule.due(), now + FLUSH_INTERVAL);
        }
        for wait_millis in [0, 0, 0, 0, 0, 200, 200, 200] {
            schedule.note_end(now);
            assert_eq!(schedule.due() - now, Duration::from_millis(wait_millis));
            now = schedule.due();
            schedule.note_flush(now);
        }
    }
}
