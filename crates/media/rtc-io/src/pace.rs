//! Times the rounds of a busy WebRTC thread. A media thread wakes it every 5 ms with the audio of callers, and its own
//! round is due every 5 ms too. It falls into step with that thread, so that one wake-up serves both.

use std::time::{Duration, Instant};

use crate::port::TICK;

/// A wake-up begins the next round if it comes this much before or after the round's time.
const TOLERANCE: Duration = Duration::from_millis(1);

/// The time of the next round.
pub(crate) struct Pace {
    due: Instant,
    /// Another thread's wake-up has begun the current round, and will probably begin the next one.
    is_in_step: bool,
    /// The wake-up that has ended the last rest.
    woken_at: Option<Instant>,
}

impl Pace {
    pub(crate) fn new(now: Instant) -> Self {
        Self {
            due: now,
            is_in_step: false,
            woken_at: None,
        }
    }

    pub(crate) fn begin_round(&mut self, now: Instant) {
        // The thread may have waited for datagrams since it was woken.
        let woken_at = self.woken_at.take().filter(|at| now < *at + TICK / 2);
        self.is_in_step = woken_at.is_some();
        self.due = woken_at.unwrap_or(now) + TICK;
    }

    /// The end of the rest, unless a wake-up ends it earlier.
    pub(crate) fn rests_until(&self) -> Instant {
        self.due + TOLERANCE * u32::from(self.is_in_step)
    }

    /// Notes a wake-up during the rest, and returns whether it ends the rest.
    pub(crate) fn note_wake_up(&mut self, now: Instant) -> bool {
        self.woken_at = (now + TOLERANCE >= self.due).then_some(now);
        self.woken_at.is_some()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A thread wakes this much after its timer.
    const LATENCY: Duration = Duration::from_micros(80);

    /// Runs until the last wake-up, and returns the rounds, and those of them that the timer has begun.
    fn count_rounds(start: Instant, wake_ups: impl Iterator<Item = Duration>) -> (u32, u32) {
        let mut pace = Pace::new(start);
        pace.begin_round(start);
        let (mut woken, mut timed) = (0, 0);
        for at in wake_ups.map(|time| start + time) {
            while pace.rests_until() + LATENCY < at {
                pace.begin_round(pace.rests_until() + LATENCY);
                timed += 1;
            }
            if pace.note_wake_up(at) {
                pace.begin_round(at + LATENCY);
                woken += 1;
            }
        }
        (woken + timed, timed)
    }

    #[test]
    fn rounds_fall_into_step_with_a_media_thread() {
        for phase_us in (100..5_000).step_by(700) {
            let wake_up = |tick: u32| {
                TICK * tick + Duration::from_micros(phase_us + u64::from(tick % 3) * 200)
            };
            let (rounds, timed) = count_rounds(Instant::now(), (0..1_000).map(wake_up));
            assert!(rounds >= 995 && timed < 70, "{phase_us}: {rounds}, {timed}");
        }
    }

    #[test]
    fn frequent_wake_ups_add_few_rounds() {
        let wake_ups = (1..=10_000).map(|number| TICK * number / 10);
        let (rounds, _) = count_rounds(Instant::now(), wake_ups);
        assert!((1_000..=1_250).contains(&rounds), "{rounds}");
    }
}
