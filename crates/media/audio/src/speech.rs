//! Tells speech from pauses, by the level of each frame and the noise of its line.
//!
//! The *line* is the phone connection. All levels are in dB below full scale, so a smaller number is louder. The
//! quietest recent frame is taken as the noise, and the threshold for speech lies a margin above it.

use std::time::Duration;

/// A frame is speech if it is more than this many dB louder than the quietest recent one.
const MARGIN_DB: u8 = 6;
/// A frame above -30 dBov is always speech. So a steady tone or music is not taken for the noise of the line.
const LOUDEST_THRESHOLD: u8 = 30;
/// A frame below -70 dBov is never speech, nor one that is [`SPEECH_RANGE_DB`] below the loudest. After digital silence, any noise
/// would count otherwise.
const QUIETEST_THRESHOLD: u8 = 70;
const SPEECH_RANGE_DB: u8 = 45;
/// Speech on a phone is louder than -50 dBov. Soft sounds of a word may be that quiet, and so may the hiss of a line.
const QUIETEST_VOICE: u8 = 50;
/// The frames in a window: 2.5 s. The loudest and quietest levels are taken from the current window and the one before.
/// Hardly any sentence is longer without a gap.
const WINDOW: u8 = 125;
/// Shorter gaps belong to a word: 100 ms.
const MIN_PAUSE_FRAMES: u16 = 5;
/// If the loudest frame is less than this many dB above the noise, soft sounds vanish in it, and a pause takes 300 ms.
const CLEAR_SPEECH_DB: u8 = 32;
const MIN_PAUSE_FRAMES_IN_NOISE: u16 = 15;
pub(crate) const FRAME: Duration = Duration::from_millis(20);

/// Detects speech and pauses in frames of 20 ms, by minimum statistics.
///
/// It takes levels as [`level_below`](crate::level_below) returns them, and so costs a few comparisons. The default begins in speech.
#[derive(Clone, Copy, Default, Debug)]
pub struct SpeechDetector {
    window: Levels,
    last_window: Levels,
    frames_in_window: u8,
    quiet_frames: u16,
}

/// The extremes of some frames, in dB below full scale.
#[derive(Clone, Copy, Debug)]
struct Levels {
    loudest: u8,
    quietest: u8,
}

impl Default for Levels {
    /// The extremes before the first frame, which any level replaces.
    fn default() -> Self {
        Self {
            loudest: u8::MAX,
            quietest: 0,
        }
    }
}

impl Levels {
    fn with(self, other: Self) -> Self {
        Self {
            loudest: self.loudest.min(other.loudest),
            quietest: self.quietest.max(other.quietest),
        }
    }
}

impl SpeechDetector {
    /// Takes the level of a frame that has come over the line, in dB below full scale.
    pub fn push(&mut self, level_below: u8) {
        self.window = self.window.with(Levels {
            loudest: level_below,
            quietest: level_below,
        });
        self.push_generated(level_below);
        self.frames_in_window += 1;
        if self.frames_in_window == WINDOW {
            self.frames_in_window = 0;
            self.last_window = std::mem::take(&mut self.window);
        }
    }

    /// Like [`Self::push`], for clean audio such as an agent's. Returns whether the frame has speech, music or another sound.
    /// A caller's line needs a [`VoiceDetector`](crate::VoiceDetector).
    pub fn hears_sound(&mut self, level_below: u8) -> bool {
        // Digital silence would hide the noise of a line that begins with it, or has it in its gaps.
        if level_below > QUIETEST_THRESHOLD {
            self.push_generated(level_below);
        } else {
            self.push(level_below);
        }
        self.quiet_frames == 0 && level_below < QUIETEST_VOICE
    }

    /// Takes the level of a frame that replaces a missing one, and so says nothing about the noise of the line.
    pub fn push_generated(&mut self, level_below: u8) {
        self.quiet_frames = if level_below < self.threshold() {
            0
        } else {
            self.quiet_frames.saturating_add(1)
        };
    }

    /// Begins a pause at once, because the sender has announced it, or has not spoken yet.
    pub fn begin_pause(&mut self) {
        self.quiet_frames = self.quiet_frames.max(MIN_PAUSE_FRAMES_IN_NOISE);
    }

    /// Whether the last 100 ms had no speech, or 300 ms if the speech is close to the noise. A frame more or less cannot be heard then.
    #[must_use]
    pub fn is_pause(&self) -> bool {
        let Levels { loudest, quietest } = self.window.with(self.last_window);
        if quietest.saturating_sub(loudest) >= CLEAR_SPEECH_DB {
            self.quiet_frames >= MIN_PAUSE_FRAMES
        } else {
            self.quiet_frames >= MIN_PAUSE_FRAMES_IN_NOISE
        }
    }

    /// The time since the last frame with speech: zero in speech, and at most 21 minutes.
    #[must_use]
    pub fn silence(&self) -> Duration {
        FRAME * self.quiet_frames.into()
    }

    /// The level of the quietest recent frame; 0 before the first one.
    pub(crate) fn noise_level(&self) -> u8 {
        self.window.with(self.last_window).quietest
    }

    fn threshold(&self) -> u8 {
        let Levels { loudest, quietest } = self.window.with(self.last_window);
        quietest
            .saturating_sub(MARGIN_DB)
            .min(loudest.saturating_add(SPEECH_RANGE_DB))
            .clamp(LOUDEST_THRESHOLD, QUIETEST_THRESHOLD)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Whether a pause is found after these levels, each for a number of frames.
    fn ends_in_pause(levels: &[(u8, usize)]) -> bool {
        let mut detector = SpeechDetector::default();
        for &(level, frames) in levels {
            for _ in 0..frames {
                detector.push(level);
            }
        }
        detector.is_pause()
    }

    #[test]
    fn pause_is_measured_against_the_line() {
        assert!(ends_in_pause(&[(48, 60), (15, 100), (47, 5)]));
        assert!(!ends_in_pause(&[(75, 60), (45, 10), (64, 20)]));
    }

    #[test]
    fn pause_is_longer_if_speech_is_close_to_the_noise() {
        assert!(!ends_in_pause(&[(40, 60), (20, 100), (40, 14)]));
        assert!(ends_in_pause(&[(40, 60), (20, 100), (40, 15)]));
    }

    #[test]
    fn gap_in_a_word_is_no_pause() {
        assert!(!ends_in_pause(&[(70, 60), (20, 10), (70, 4)]));
    }

    #[test]
    fn steady_tone_is_no_pause() {
        assert!(!ends_in_pause(&[(25, 1_000)]));
    }

    #[test]
    fn noise_that_grows_is_learned_within_five_seconds() {
        assert!(!ends_in_pause(&[(127, 60), (45, 100)]));
        assert!(ends_in_pause(&[(127, 60), (45, 215)]));
    }

    #[test]
    fn concealment_is_not_taken_for_the_line() {
        let mut detector = SpeechDetector::default();
        (0..60).for_each(|_| detector.push(45));
        detector.push_generated(127);
        detector.push(45);
        assert!(detector.is_pause());
    }
}
