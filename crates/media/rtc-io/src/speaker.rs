use tandem_model::ParticipantSid;

/// Speech is louder than this many dB below full scale.
const SPEECH_BELOW: u8 = 35;
/// The share of a window that must be speech, in percent.
const SPEECH_PERCENT: u32 = 40;
/// The length of a window.
const WINDOW_MS: u32 = 400;
/// Levels are rounded to this fraction, so that small changes are not reported.
const STEPS: f32 = 8.0;

/// The level of a participant's speech.
#[derive(Clone, PartialEq, Debug)]
pub struct Speaker {
    pub participant: ParticipantSid,
    /// 0 to 1, linear.
    pub level: f32,
    pub is_active: bool,
}

/// Decides whether a track has speech, from the levels of its packets (RFC 6464).
#[derive(Default)]
pub(crate) struct SpeakerMeter {
    speech_ms: u32,
    /// The sum of the levels of all milliseconds of speech.
    below: u32,
    /// The last reported level in steps; 0 while silent.
    reported: u8,
}

impl SpeakerMeter {
    /// Counts a packet with this much audio.
    pub(crate) fn add(&mut self, level_below: u8, ms: u16) {
        if level_below < SPEECH_BELOW {
            self.speech_ms += u32::from(ms);
            self.below += u32::from(level_below) * u32::from(ms);
        }
    }

    /// Ends a window. Returns the speaker if its level has changed.
    pub(crate) fn end_window(&mut self, participant: &ParticipantSid) -> Option<Speaker> {
        let speech_ms = std::mem::take(&mut self.speech_ms);
        let below = std::mem::take(&mut self.below);
        let is_active = speech_ms * 100 >= WINDOW_MS * SPEECH_PERCENT;
        let steps = if is_active {
            steps(below / speech_ms)
        } else {
            0
        };
        let has_changed = std::mem::replace(&mut self.reported, steps) != steps;
        has_changed.then(|| Speaker {
            participant: participant.clone(),
            level: f32::from(steps) / STEPS,
            is_active,
        })
    }
}

/// A level in steps: 1 is quiet speech, 8 is full scale.
#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    clippy::cast_precision_loss,
    reason = "the level is at most 8, and dB below full scale at most 35"
)]
fn steps(below: u32) -> u8 {
    let amplitude = 10_f32.powf(below as f32 / -20.0);
    (amplitude * STEPS).ceil() as u8
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn speech_begins_and_ends() {
        let sid = ParticipantSid::from_random(rand::random());
        let mut meter = SpeakerMeter::default();
        let mut window = |level: u8, packets: usize| {
            (0..packets).for_each(|_| meter.add(level, 20));
            meter
                .end_window(&sid)
                .map(|speaker| (speaker.is_active, speaker.level))
        };
        assert_eq!(window(127, 20), None);
        assert_eq!(window(10, 7), None, "too short");
        assert_eq!(window(6, 20), Some((true, 0.625)));
        assert_eq!(window(6, 12), None, "unchanged");
        assert_eq!(window(0, 20), Some((true, 1.0)));
        assert_eq!(window(50, 20), Some((false, 0.0)));
        assert_eq!(window(50, 20), None);
    }
}
