use std::time::{Duration, Instant};

/// A media thread works in *slots* of this length, a quarter of a frame of 20 ms. Rooms are distributed over four
/// slots, so that packets do not leave in one burst.
pub(crate) const SLOT: Duration = Duration::from_millis(5);
/// The audio that a leg processes in its slot.
pub(crate) const FRAME: Duration = Duration::from_millis(20);
/// If the thread is later than this, the arrival time of the packets that it finds is unknown.
const PUNCTUAL: Duration = Duration::from_millis(3);
/// A thread that is later than this has stalled.
const STALL: Duration = Duration::from_millis(20);
/// The longest delay that is caught up after a stall. Peers hear these frames late, and a gap after a longer stall.
const MAX_CATCH_UP: Duration = Duration::from_millis(200);

/// Schedules the slots of the engine. Deadlines are absolute, so that a slow slot does not delay the next one.
#[derive(Debug)]
pub(crate) struct TickClock {
    due: Instant,
    has_stalled: bool,
}

/// One slot.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Tick {
    /// The scheduled time, even if the slot runs late.
    pub(crate) due: Instant,
    /// Whether the slot runs on time.
    pub(crate) is_punctual: bool,
    /// Whether this is the first slot after a stall.
    pub(crate) is_stall: bool,
}

impl TickClock {
    pub(crate) fn new(now: Instant) -> Self {
        Self {
            due: now,
            has_stalled: false,
        }
    }

    /// Restarts the schedule after a time without legs.
    pub(crate) fn restart(&mut self, now: Instant) {
        *self = Self::new(now);
    }

    /// The time until the next slot.
    pub(crate) fn wait(&self, now: Instant) -> Duration {
        self.due.saturating_duration_since(now)
    }

    /// Skips up to `most` slots whose time has passed. Returns their number.
    pub(crate) fn skip(&mut self, most: usize, now: Instant) -> usize {
        let mut skipped = 0;
        while skipped < most && self.due < now {
            self.due += SLOT;
            skipped += 1;
        }
        skipped
    }

    /// The time until the slot that follows `skipped` others.
    pub(crate) fn wait_after(&self, skipped: usize, now: Instant) -> Duration {
        (0..skipped)
            .fold(self.due, |due, _| due + SLOT)
            .saturating_duration_since(now)
    }

    /// The time by which the next slot is overdue.
    pub(crate) fn behind(&self, now: Instant) -> Duration {
        now.saturating_duration_since(self.due)
    }

    /// Takes the next slot, which may be overdue.
    pub(crate) fn tick(&mut self, now: Instant) -> Tick {
        let behind = self.behind(now);
        // The missed slots are given up, and the schedule begins anew.
        if behind > MAX_CATCH_UP {
            self.due = now;
        }
        let has_stalled = std::mem::replace(&mut self.has_stalled, behind > STALL);
        let tick = Tick {
            due: self.due,
            is_punctual: behind <= PUNCTUAL,
            is_stall: behind > STALL && !has_stalled,
        };
        self.due += SLOT;
        tick
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MS: Duration = Duration::from_millis(1);

    #[test]
    fn late_slot_does_not_delay_the_next() {
        let start = Instant::now();
        let mut clock = TickClock::new(start);
        assert_eq!(clock.tick(start).due, start);
        assert_eq!(clock.wait(start + MS), 4 * MS);
        let late = clock.tick(start + 9 * MS);
        assert_eq!(
            (late.due, late.is_punctual, late.is_stall),
            (start + 5 * MS, false, false)
        );
        assert_eq!(clock.wait(start + 9 * MS), MS);
    }

    #[test]
    fn skipping_keeps_the_schedule() {
        let start = Instant::now();
        let mut clock = TickClock::new(start);
        assert_eq!(clock.wait_after(3, start + MS), 14 * MS);
        assert_eq!(clock.skip(3, start + 6 * MS), 2);
        assert_eq!(clock.skip(1, start + 40 * MS), 1);
        assert_eq!(clock.tick(start + 40 * MS).due, start + 15 * MS);
    }

    #[test]
    fn stall_is_caught_up_and_counted_once() {
        let start = Instant::now();
        let mut clock = TickClock::new(start);
        let now = start + 100 * MS;
        let ticks: Vec<Tick> = (0..21).map(|_| clock.tick(now)).collect();
        assert!(
            ticks
                .iter()
                .zip(0..)
                .all(|(tick, slot)| tick.due == start + SLOT * slot)
        );
        assert_eq!(ticks.iter().filter(|tick| tick.is_stall).count(), 1);
        assert!(ticks[20].is_punctual && !ticks[19].is_punctual);
        assert_eq!(clock.wait(now), SLOT);
    }

    #[test]
    fn slots_of_a_long_stall_are_skipped() {
        let start = Instant::now();
        let mut clock = TickClock::new(start);
        let now = start + 500 * MS;
        assert_eq!(clock.tick(now).due, now);
        assert_eq!(clock.wait(now), SLOT);
    }
}
