use std::time::{Duration, Instant};

const FRAME: Duration = Duration::from_millis(20);
/// Frames that are further from their time begin a new sequence.
const MAX_OFFSET: Duration = Duration::from_millis(200);
/// The same for late frames after a quiet one, where a gap cannot be heard.
const MAX_QUIET_LAG: Duration = Duration::from_millis(40);

/// Gives evenly spaced times to frames that are decoded as they arrive.
#[derive(Default)]
pub(crate) struct VoiceClock {
    next: Option<Instant>,
    is_speaking: bool,
}

impl VoiceClock {
    /// Whether the last frame had no speech, or announced a pause.
    pub(crate) fn is_quiet(&self) -> bool {
        !self.is_speaking
    }

    /// The time of a frame that is decoded at `now`.
    pub(crate) fn place(&mut self, now: Instant, is_quiet: bool) -> Instant {
        let max_lag = if self.is_speaking {
            MAX_OFFSET
        } else {
            MAX_QUIET_LAG
        };
        self.is_speaking = !is_quiet;
        let is_near = |next: &Instant| now <= *next + max_lag && *next <= now + MAX_OFFSET;
        let at = self.next.filter(is_near).unwrap_or(now);
        self.next = Some(at + FRAME);
        at
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn times(arrivals: &[u64], is_quiet: bool) -> Vec<u128> {
        let start = Instant::now();
        let mut clock = VoiceClock::default();
        let place = |ms: &u64| clock.place(start + Duration::from_millis(*ms), is_quiet);
        let times = arrivals.iter().map(place);
        times.map(|at| (at - start).as_millis()).collect()
    }

    #[test]
    fn speech_stays_contiguous() {
        assert_eq!(times(&[0, 25, 120, 121, 500], false), [0, 20, 40, 60, 500]);
    }

    #[test]
    fn short_pause_keeps_its_length() {
        assert_eq!(times(&[0, 45, 120, 141], true), [0, 20, 120, 140]);
    }
}
