use std::time::{Duration, Instant};

const FRAME: Duration = Duration::from_millis(20);
/// Frames that are further from their time begin a new sequence.
const MAX_OFFSET: Duration = Duration::from_millis(200);
/// The same for late frames in a pause, where a gap cannot be heard.
const MAX_QUIET_LAG: Duration = Duration::from_millis(40);
/// A frame that is at least this many dB below full scale has no speech.
const QUIET_BELOW: u8 = 55;
/// Quiet frames that make a pause: 100 ms. Shorter gaps belong to a word.
const PAUSE_FRAMES: u8 = 5;

/// Gives evenly spaced times to frames that are decoded as they arrive, and knows the pauses between them.
#[derive(Default)]
pub(crate) struct VoiceClock {
    next: Option<Instant>,
    /// The remainder of [`PAUSE_FRAMES`].
    frames_until_pause: u8,
}

impl VoiceClock {
    /// Whether the peer is in a pause of its speech, where a frame more or less cannot be heard.
    pub(crate) fn is_quiet(&self) -> bool {
        self.frames_until_pause == 0
    }

    /// Notes that the peer has announced a pause.
    pub(crate) fn begin_pause(&mut self) {
        self.frames_until_pause = 0;
    }

    /// The time of a frame that is decoded at `now`. Its level is in dB below full scale.
    pub(crate) fn place(&mut self, now: Instant, level_below: u8) -> Instant {
        let max_lag = if self.is_quiet() {
            MAX_QUIET_LAG
        } else {
            MAX_OFFSET
        };
        self.frames_until_pause = if level_below < QUIET_BELOW {
            PAUSE_FRAMES
        } else {
            self.frames_until_pause.saturating_sub(1)
        };
        let is_near = |next: &Instant| now <= *next + max_lag && *next <= now + MAX_OFFSET;
        let at = self.next.filter(is_near).unwrap_or(now);
        self.next = Some(at + FRAME);
        at
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn times(arrivals: &[u64], level_below: u8) -> Vec<u128> {
        let start = Instant::now();
        let mut clock = VoiceClock::default();
        let place = |ms: &u64| clock.place(start + Duration::from_millis(*ms), level_below);
        let times = arrivals.iter().map(place);
        times.map(|at| (at - start).as_millis()).collect()
    }

    #[test]
    fn speech_stays_contiguous() {
        assert_eq!(times(&[0, 25, 120, 121, 500], 20), [0, 20, 40, 60, 500]);
    }

    #[test]
    fn short_pause_keeps_its_length() {
        assert_eq!(times(&[0, 45, 120, 141], 90), [0, 20, 120, 140]);
    }
}
