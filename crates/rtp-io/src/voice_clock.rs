use std::time::{Duration, Instant};

const FRAME: Duration = Duration::from_millis(20);
/// The tolerance in speech, where a gap or an overlap would be heard.
const IN_SPEECH: Tolerance = Tolerance {
    lag: Duration::from_millis(200),
    lead: Duration::from_secs(1),
};
/// The tolerance in a pause. The frames of the longest packet are decoded at once.
const IN_PAUSE: Tolerance = Tolerance {
    lag: Duration::from_millis(40),
    lead: Duration::from_millis(120),
};
/// A frame that is at least this many dB below full scale has no speech.
const QUIET_BELOW: u8 = 55;
/// Quiet frames that make a pause: 100 ms. Shorter gaps belong to a word.
const PAUSE_FRAMES: u8 = 5;

/// How far the times of frames may be behind the clock, and ahead of it, before they begin anew.
struct Tolerance {
    lag: Duration,
    lead: Duration,
}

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
        let Tolerance { lag, lead } = if self.is_quiet() { IN_PAUSE } else { IN_SPEECH };
        self.frames_until_pause = if level_below < QUIET_BELOW {
            PAUSE_FRAMES
        } else {
            self.frames_until_pause.saturating_sub(1)
        };
        let is_near = |next: &Instant| now <= *next + lag && *next <= now + lead;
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
    fn lead_is_taken_back_only_in_a_pause() {
        assert_eq!(times(&[0; 15], 20).last(), Some(&280));
        assert!(times(&[0; 15], 90).iter().all(|at| *at <= 120));
    }

    #[test]
    fn short_pause_keeps_its_length() {
        assert_eq!(times(&[0, 45, 120, 141], 90), [0, 20, 120, 140]);
    }
}
