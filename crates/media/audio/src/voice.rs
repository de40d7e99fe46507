//! Tells a person's voice from the other sounds on a line (voice activity detection, VAD).
//!
//! A voice begins with a vowel: some frames that stand out from the background, have a pitch, and do not die away as a
//! knock does. The sounds shortly after a vowel count too, since consonants look like noise. Music and distant talk also have
//! a pitch, so a soft vowel needs more evidence: its pitch must be clear, and glide. Failing that, the sound must end
//! as soon as a word does, and is reported then.
//!
//! All levels are in dB below full scale, so a smaller number is louder.

mod background;
mod envelope;
mod pitch;
mod speaker;
#[cfg(test)]
mod tests;
mod vowel;

use std::time::Duration;

pub(crate) use self::background::Background;
use self::envelope::Envelope;
use self::pitch::PitchMeter;
pub(crate) use self::speaker::SpeakerLevel;
pub(crate) use self::vowel::LOUD;
use self::vowel::{VERY_LOUD, Vowel};
use crate::detect::is_key;
use crate::speech::FRAME;

/// Speech on a phone is louder than -50 dBov.
const QUIETEST_SOUND: u8 = 49;
/// The least distance of any part of a word from the background.
const SOUND_MARGIN_DB: u8 = 3;
/// The least distance of a vowel from the background.
const VOWEL_MARGIN_DB: u8 = 7;
/// The frames after a vowel in which any sound belongs to the voice: 400 ms.
const HOLD_FRAMES: u8 = 20;
/// The frames after a vowel in which no pitch is measured, which saves most of the work.
const SKIPPED_FRAMES: u8 = 5;
/// The fewest frames that are reported for a voice. They make up for the frames that it took to detect a short word.
const MIN_VOICE_FRAMES: u8 = 4;
/// The most frames of a word before it is detected: 700 ms.
const MAX_ONSET_FRAMES: u8 = 35;
/// The least distance from the background of a soft sound that begins a voice.
const FOREGROUND_MARGIN_DB: u8 = 14;
/// The level falls at least this far at the end of a word. The gaps in murmur and music are shallower.
const WORD_END_DB: u8 = 21;

/// Detects the voice of the person at a phone, in frames of 20 ms. It is cheap enough for every call, but misses some short words.
///
/// It learns the levels of the line and of the speaker, so keep one for the whole call.
#[derive(Clone, Default, Debug)]
pub struct VoiceDetector {
    background: Background,
    speaker: SpeakerLevel,
    /// The frames in a row that were above the background.
    sound_frames: u8,
    envelope: Envelope,
    vowel: Option<Vowel>,
    candidate: Option<Candidate>,
    voice: Option<Voice>,
    meter: PitchMeter,
}

/// A voice that has had a vowel within [`HOLD_FRAMES`].
#[derive(Clone, Copy, Debug)]
struct Voice {
    frames: u8,
    frames_since_vowel: u8,
    /// The frames of sound before it was detected.
    onset_frames: u8,
    /// Of its latest vowel.
    is_steady_and_deep: bool,
}

/// A sound with a doubtful vowel. It is a word if it ends soon, and otherwise the beginning of a noise.
#[derive(Clone, Debug)]
struct Candidate {
    frames: u8,
    loudest: u8,
    /// The background before it has learned this sound.
    background: Background,
}

impl VoiceDetector {
    /// Takes 20 ms of audio at a multiple of 8 kHz, with its [`level_below`](crate::level_below). No samples mean silence.
    ///
    /// Returns whether the frame belongs to a voice. The first frames of an utterance are missed: see [`Self::onset_delay`].
    pub fn hears_voice(&mut self, samples: &[i16], level_below: u8) -> bool {
        self.speaker.tick();
        self.envelope.push(level_below);
        self.voice = self.voice.and_then(Voice::after_frame);
        let is_sound = self.stands_out(level_below, SOUND_MARGIN_DB);
        if is_sound {
            self.sound_frames = self.sound_frames.saturating_add(1);
            self.meter.push(samples);
        } else {
            self.sound_frames = 0;
        }
        self.vowel = self.next_vowel(level_below);
        if self
            .vowel
            .is_some_and(|vowel| self.accepts(&vowel, level_below))
        {
            self.hold_voice(self.sound_frames);
        } else {
            self.follow_candidate(level_below);
        }
        let Some(voice) = self.voice else {
            self.background.push(level_below);
            return false;
        };
        if voice.frames_since_vowel <= SKIPPED_FRAMES {
            self.speaker.push(level_below);
        }
        is_sound || voice.frames < MIN_VOICE_FRAMES
    }

    /// How long the present voice had sounded before it was detected: mostly 40 to 140 ms, and at most 700 ms. Zero without a voice.
    #[must_use]
    pub fn onset_delay(&self) -> Duration {
        self.voice
            .map_or(Duration::ZERO, |voice| FRAME * voice.onset_frames.into())
    }

    /// Whether the latest frame stood out from the background.
    pub(crate) fn hears_sound(&self) -> bool {
        self.sound_frames > 0
    }

    /// Whether the present voice holds a pitch below 160 Hz.
    pub(crate) fn is_steady_and_deep(&self) -> bool {
        self.voice.is_some_and(|voice| voice.is_steady_and_deep)
    }

    /// Whether a sound at this level is too loud to belong to the background.
    pub(crate) fn is_foreground(&self, level_below: u8) -> bool {
        level_below <= LOUD
            || (self.background.is_known() && self.stands_out(level_below, FOREGROUND_MARGIN_DB))
    }

    /// Forgets the present voice, before a gap in the frames. The learned levels stay.
    pub(crate) fn end_voice(&mut self) {
        self.voice = None;
        self.vowel = None;
        self.candidate = None;
        self.envelope = Envelope::default();
        self.sound_frames = 0;
    }

    fn stands_out(&self, level_below: u8, margin_db: u8) -> bool {
        level_below <= VERY_LOUD
            || (level_below <= QUIETEST_SOUND
                && self.background.is_exceeded(level_below, margin_db))
    }

    /// The possible vowel that the latest frame continues or begins.
    fn next_vowel(&self, level_below: u8) -> Option<Vowel> {
        let is_skipped = self
            .voice
            .is_some_and(|voice| voice.frames_since_vowel <= SKIPPED_FRAMES);
        let is_loud_enough = self.stands_out(level_below, VOWEL_MARGIN_DB)
            && (level_below <= LOUD || self.speaker.is_near(level_below));
        // The meter compares two frames.
        if is_skipped || !is_loud_enough || self.sound_frames < 2 {
            return None;
        }
        // Quick knocks ring into each other, and would add up to a vowel.
        if self.voice.is_none()
            && self.vowel.is_some_and(|vowel| vowel.rings())
            && self.envelope.is_struck_again()
        {
            return None;
        }
        let pitch = self.meter.pitch(self.vowel.map(|vowel| vowel.pitch()))?;
        self.vowel
            .and_then(|vowel| vowel.continued(pitch, level_below))
            .or(Some(Vowel::new(pitch, level_below)))
    }

    fn accepts(&self, vowel: &Vowel, level_below: u8) -> bool {
        if self.voice.is_some() {
            return vowel.continues_voice();
        }
        let is_prominent =
            level_below <= LOUD || self.stands_out(level_below, FOREGROUND_MARGIN_DB);
        let is_voice = (is_prominent && vowel.begins_voice())
            || (self.speaker.is_same(level_below) && vowel.is_plausible());
        is_voice && !vowel.may_be_knock(self.envelope) && !is_key(self.meter.latest_frame())
    }

    fn follow_candidate(&mut self, level_below: u8) {
        let Some(candidate) = &mut self.candidate else {
            let is_candidate = self
                .vowel
                .is_some_and(|vowel| vowel.is_plausible() && !vowel.may_be_knock(self.envelope))
                && self.stands_out(level_below, FOREGROUND_MARGIN_DB);
            self.candidate = is_candidate.then(|| Candidate {
                frames: self.sound_frames,
                loudest: level_below,
                background: self.background.clone(),
            });
            return;
        };
        candidate.frames = candidate.frames.saturating_add(1);
        candidate.loudest = candidate.loudest.min(level_below);
        let frames = candidate.frames;
        if frames > MAX_ONSET_FRAMES {
            self.candidate = None;
        } else if level_below - candidate.loudest >= WORD_END_DB {
            self.hold_voice(frames);
        }
    }

    /// Begins or prolongs the voice, whose latest sound has lasted for `frames`.
    fn hold_voice(&mut self, frames: u8) {
        if let Some(candidate) = self.candidate.take() {
            self.background = candidate.background;
            self.speaker.push(candidate.loudest);
        }
        self.background.discard_block();
        let voice = self.voice.get_or_insert(Voice {
            frames: 0,
            frames_since_vowel: 0,
            onset_frames: MAX_ONSET_FRAMES.min(frames - 1),
            is_steady_and_deep: false,
        });
        voice.frames_since_vowel = 0;
        voice.is_steady_and_deep = self.vowel.is_some_and(|vowel| vowel.is_steady_and_deep());
    }
}

impl Voice {
    /// `None` once the voice has ended.
    fn after_frame(self) -> Option<Self> {
        (self.frames_since_vowel < HOLD_FRAMES).then_some(Self {
            frames: self.frames.saturating_add(1),
            frames_since_vowel: self.frames_since_vowel + 1,
            ..self
        })
    }
}
