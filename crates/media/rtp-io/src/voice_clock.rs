use std::time::{Duration, Instant};

use tandem_audio::SpeechDetector;

use crate::input::InputFrame;

const FRAME: Duration = Duration::from_millis(20);
/// How far the times of frames may be behind the clock in speech, where a gap would be heard.
const MAX_LAG_IN_SPEECH: Duration = Duration::from_millis(200);
/// The same in a pause.
const MAX_LAG_IN_PAUSE: Duration = Duration::from_millis(40);
/// How far they may be ahead: as much as the jitter buffer keeps of a stall.
const MAX_LEAD: Duration = Duration::from_millis(2_500);

/// Gives a peer's frames times that are exactly 20 ms apart, although they are decoded whenever they arrive. Recordings
/// and encoded tracks need such times. It also detects the pauses in the peer's speech, in which the times are brought
/// back to the real clock.
pub(crate) struct VoiceClock {
    next: Option<Instant>,
    detector: SpeechDetector,
}

impl Default for VoiceClock {
    fn default() -> Self {
        let mut detector = SpeechDetector::default();
        detector.begin_pause();
        Self {
            next: None,
            detector,
        }
    }
}

impl VoiceClock {
    /// Whether the peer is in a pause of its speech, where a frame more or less cannot be heard.
    pub(crate) fn is_quiet(&self) -> bool {
        self.detector.is_pause()
    }

    /// The time of a frame that is decoded at `now`. Its level is in dB below full scale.
    ///
    /// `None` if the frame is left out: it belongs to a pause, and the times are ahead of the clock by more than `usual_lead`.
    pub(crate) fn place(
        &mut self,
        input: &InputFrame,
        level_below: u8,
        usual_lead: Duration,
        now: Instant,
    ) -> Option<Instant> {
        let max_lag = if self.is_quiet() {
            MAX_LAG_IN_PAUSE
        } else {
            MAX_LAG_IN_SPEECH
        };
        if input.is_dtx() {
            self.detector.begin_pause();
        } else if input.is_received() {
            self.detector.push(level_below);
        } else {
            self.detector.push_generated(level_below);
        }
        let is_near = |next: &Instant| now <= *next + max_lag && *next <= now + MAX_LEAD;
        let at = self.next.filter(is_near).unwrap_or(now);
        if self.is_quiet() && at > now + usual_lead {
            return None;
        }
        self.next = Some(at + FRAME);
        Some(at)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn times(arrivals: &[u64], level_below: u8) -> Vec<u128> {
        let start = Instant::now();
        let mut clock = VoiceClock::default();
        let input = InputFrame::Payload([0; 160]);
        let place = |ms: &u64| {
            let now = start + Duration::from_millis(*ms);
            clock.place(&input, level_below, 2 * FRAME, now)
        };
        let times = arrivals.iter().filter_map(place);
        times.map(|at| (at - start).as_millis()).collect()
    }

    #[test]
    fn speech_stays_contiguous() {
        assert_eq!(times(&[0, 25, 120, 121, 500], 20), [0, 20, 40, 60, 500]);
    }

    #[test]
    fn lead_is_taken_back_only_in_a_pause() {
        assert_eq!(times(&[0; 15], 20).last(), Some(&280));
        assert_eq!(times(&[0; 15], 90), [0, 20, 40]);
    }

    #[test]
    fn short_pause_keeps_its_length() {
        assert_eq!(times(&[0, 45, 120, 141], 90), [0, 20, 120, 140]);
    }
}
