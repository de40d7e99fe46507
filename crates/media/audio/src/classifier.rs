//! Says for each frame of a phone line how sure it is that the caller speaks in it.
//!
//! Silero's model tells speech from other sounds. It ignores levels, so those tell the caller from people further away, and
//! give the exact end of a word. All levels are in dB below full scale, so a smaller number is louder.

mod model;
mod onset;

use std::time::Duration;

use self::model::ModelClassifier;
use self::onset::Onset;
use crate::speech::FRAME;
use crate::voice::{Background, LOUD, SpeakerLevel};
use crate::{SpeechDetector, VoiceDetector, level_below};

/// The peaks of a caller's words are louder than -45 dBov.
const QUIETEST_PEAK: u8 = 45;
/// The gaps between the words of one person lie this far below the peaks. Those in the talk of a crowd are shallower.
const CLEAR_DEPTH_DB: u8 = 26;
/// The least depth of the gaps on a noisy line.
const MIN_DEPTH_DB: u8 = 14;
/// With such gaps, a word must lie this far above the usual peaks of the background.
const BACKGROUND_MARGIN_DB: u8 = 7;
/// The frames after a loud part of a word in which its soft end is expected: 400 ms.
const HOLD_FRAMES: u8 = 20;
/// The fewest frames that are reported for a class. They make up for the frames that it took to detect a short word.
const MIN_FRAMES: u8 = 4;
/// The most frames of a sound that count as the beginning of its first word: 300 ms.
const MAX_ONSET_FRAMES: u8 = 15;

/// The kinds of sounds, from the least to the most certain to be the caller's words.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default, Debug)]
pub(crate) enum SoundClass {
    /// Silence, or a sound without a voice.
    #[default]
    Noise,
    /// Speech that is much softer than the caller's, or hardly stands out from the background.
    Distant,
    /// A sound that may be a word, but also a cough or a laugh.
    Doubtful,
    /// A deep voice on a steady pitch, as in a hum or in the synthetic vowel of a test call. The model takes it for an instrument.
    Vowel,
    /// Spoken words.
    Speech,
}

/// Classifies frames of 20 ms at 8 kHz.
///
/// It learns the noise of the line and the level of the speaker, so keep one for the whole call.
#[derive(Default)]
pub(crate) struct SpeechClassifier {
    model: ModelClassifier,
    pitch: VoiceDetector,
    levels: SpeechDetector,
    background: Background,
    /// The rest of [`HOLD_FRAMES`].
    hold_frames: u8,
    speaker: SpeakerLevel,
    onset: Onset,
    /// The frames of the present word before it was detected.
    onset_frames: u8,
    /// That of the present sound, also in its inaudible frames.
    class: SoundClass,
    /// The frames since `class` has risen.
    class_frames: u8,
}

impl SpeechClassifier {
    /// The bound of [`Self::onset_delay`].
    pub(crate) const MAX_ONSET_DELAY: Duration = FRAME.saturating_mul(MAX_ONSET_FRAMES as u32);

    /// Takes the next frame. The first frames of a word are missed: see [`Self::onset_delay`].
    pub(crate) fn classify(&mut self, frame: &[i16]) -> SoundClass {
        let level = level_below(frame);
        let is_audible = self.levels.hears_sound(level);
        let by_pitch = self.class_by_pitch(frame, level);
        // Only the pitch detector notices the first sound after digital silence.
        self.onset
            .push(level, is_audible || self.pitch.hears_sound());
        let class = self.class_by_model(frame, level).max(by_pitch);
        self.follow(class);
        // The model goes on for 100 ms after a word, which would delay every reply.
        if is_audible || self.class_frames < MIN_FRAMES {
            class
        } else {
            SoundClass::Noise
        }
    }

    /// How long the latest word had sounded before it was detected: mostly 40 to 140 ms.
    pub(crate) fn onset_delay(&self) -> Duration {
        FRAME * self.onset_frames.into()
    }

    /// Whether a sound at this level is too loud to belong to the background.
    pub(crate) fn is_foreground(&self, level_below: u8) -> bool {
        // The pitch detector learns a soft speaker as background.
        self.pitch.is_foreground(level_below)
            || (self.speaker.is_known() && self.speaker.is_near(level_below))
    }

    /// Forgets the present sound, before a gap in the frames. The learned levels stay.
    pub(crate) fn end_sound(&mut self) {
        self.model.end_sound();
        self.pitch.end_voice();
        self.onset = Onset::default();
        self.hold_frames = 0;
        self.class = SoundClass::Noise;
    }

    fn class_by_model(&mut self, frame: &[i16], level: u8) -> SoundClass {
        let peak = self.onset.peak();
        self.speaker.tick();
        let class = match self.model.classify(frame) {
            class if !self.onset.is_knock() => class,
            SoundClass::Speech => SoundClass::Doubtful,
            SoundClass::Noise | SoundClass::Distant | SoundClass::Doubtful | SoundClass::Vowel => {
                SoundClass::Noise
            }
        };
        let is_near = self.is_near(peak, level);
        if is_near && class != SoundClass::Noise {
            self.background.discard_block();
            self.hold_frames = HOLD_FRAMES;
            if class == SoundClass::Speech {
                self.speaker.push(peak);
            }
        } else if self.hold_frames > 0 {
            self.hold_frames -= 1;
        } else {
            self.background.push(level);
            return class.min(SoundClass::Distant);
        }
        class
    }

    /// Whether the latest sound is loud enough to come from the person at the phone.
    fn is_near(&self, peak: u8, level: u8) -> bool {
        let depth = self.levels.noise_level().max(level).saturating_sub(peak);
        let stands_out = depth >= CLEAR_DEPTH_DB
            || (depth >= MIN_DEPTH_DB && self.background.is_exceeded(peak, BACKGROUND_MARGIN_DB));
        peak <= LOUD || (peak <= QUIETEST_PEAK && stands_out && self.speaker.is_near(peak))
    }

    fn class_by_pitch(&mut self, frame: &[i16], level: u8) -> SoundClass {
        if self.pitch.hears_voice(frame, level) && self.pitch.is_steady_and_deep() {
            SoundClass::Vowel
        } else {
            SoundClass::Noise
        }
    }

    fn follow(&mut self, class: SoundClass) {
        if self.class < SoundClass::Doubtful && class >= SoundClass::Doubtful {
            self.onset_frames = MAX_ONSET_FRAMES.min(self.onset.earlier_frames());
        }
        self.class_frames = if class > self.class {
            0
        } else {
            self.class_frames.saturating_add(1)
        };
        self.class = class;
    }
}
