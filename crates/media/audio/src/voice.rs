//! Tells a person's voice from the other sounds on a line (voice activity detection, VAD).
//!
//! A voice begins with a vowel: some frames that stand out from the background, have a pitch, and do not die away as a
//! knock does. The sounds shortly after a vowel count too, since consonants look like noise. Music and distant talk also have
//! a pitch, so a soft vowel needs more evidence: its pitch must be clear, and glide.
//!
//! All levels are in dB below full scale, so a smaller number is louder.

mod background;
mod pitch;

use std::time::Duration;

use self::background::Background;
use self::pitch::{Pitch, PitchMeter};
use crate::detect::is_key;
use crate::speech::FRAME;

/// Speech on a phone is louder than -50 dBov.
const QUIETEST_SOUND: u8 = 49;
/// The vowels of most callers reach -30 dBov, and their surroundings seldom do.
const LOUD: u8 = 30;
/// A frame of -20 dBov may be a vowel, however loud the background or the earlier words are.
const VERY_LOUD: u8 = 20;
/// The least distance of any part of a word from the background.
const SOUND_MARGIN_DB: u8 = 3;
/// The least distance of a vowel from the background.
const VOWEL_MARGIN_DB: u8 = 7;
/// A soft vowel is at most this far below the loudest recent one. Otherwise it is somebody else's.
const SPEAKER_RANGE_DB: u8 = 15;
/// The loudest vowel fades from memory by 1 dB in this many frames, since the caller may move away from the phone.
const SPEAKER_FADE_FRAMES: u16 = 100;
/// The least correlation of a frame that has a pitch.
const MIN_CORRELATION: f32 = 0.55;
/// The least mean correlation of a soft vowel. Several voices at once have less.
const CLEAR_CORRELATION: f32 = 0.8;
/// The most that the period of a vowel changes from frame to frame, as a share of it.
const MAX_PITCH_STEP: f32 = 0.15;
/// The least that the period of a soft vowel changes in all. An instrument holds its note.
const MIN_GLIDE: f32 = 0.03;
const LOUD_VOWEL_FRAMES: u8 = 3;
const SOFT_VOWEL_FRAMES: u8 = 4;
/// A knock on something that rings loses at least this much in two frames.
const DECAY_DB: u8 = 3;
/// The frames after a vowel in which any sound belongs to the voice: 400 ms.
const HOLD_FRAMES: u8 = 20;
/// The frames after a vowel in which no pitch is measured, which saves most of the work.
const SKIPPED_FRAMES: u8 = 5;
/// The fewest frames that are reported for a voice. They make up for the frames that it took to detect a short word.
const MIN_VOICE_FRAMES: u8 = 4;
/// The most frames of a word before its first vowel is detected: 300 ms.
const MAX_ONSET_FRAMES: u8 = 15;

/// Detects the voice of the person at a phone, in frames of 20 ms.
///
/// It learns the levels of the line and of the speaker, so keep one for the whole call.
#[derive(Clone, Default, Debug)]
pub struct VoiceDetector {
    background: Background,
    speaker: SpeakerLevel,
    /// The frames in a row that were above the background.
    sound_frames: u8,
    vowel: Option<Vowel>,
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
}

/// Frames in a row with a similar pitch, which may turn out to be a vowel.
#[derive(Clone, Copy, Debug)]
struct Vowel {
    frames: u8,
    first_period: f32,
    period: f32,
    correlation_sum: f32,
    /// The levels of the last three frames, the latest first.
    levels: [u8; 3],
}

/// The level of the loudest recent vowel.
#[derive(Clone, Copy, Default, Debug)]
struct SpeakerLevel {
    level: Option<u8>,
    frames: u16,
}

impl VoiceDetector {
    /// Takes 20 ms of audio at a multiple of 8 kHz, with its [`level_below`](crate::level_below). No samples mean silence.
    ///
    /// Returns whether the frame belongs to a voice. The first frames of an utterance are missed: see [`Self::onset_delay`].
    pub fn hears_voice(&mut self, samples: &[i16], level_below: u8) -> bool {
        self.speaker.tick();
        self.voice = self.voice.and_then(Voice::after_frame);
        let is_sound = self.stands_out(level_below, SOUND_MARGIN_DB);
        if is_sound {
            self.sound_frames = self.sound_frames.saturating_add(1);
            self.meter.push(samples);
        } else {
            self.sound_frames = 0;
        }
        self.vowel = self.next_vowel(level_below);
        if self.vowel.is_some_and(|vowel| self.accepts(&vowel)) {
            self.hold_voice();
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

    /// How long the present voice had sounded before it was detected: mostly 60 to 140 ms, and at most 300 ms. Zero without a voice.
    #[must_use]
    pub fn onset_delay(&self) -> Duration {
        self.voice
            .map_or(Duration::ZERO, |voice| FRAME * voice.onset_frames.into())
    }

    /// Whether a sound at this level is too loud to belong to the background.
    pub(crate) fn is_foreground(&self, level_below: u8) -> bool {
        self.stands_out(level_below, VOWEL_MARGIN_DB)
            && (level_below <= LOUD || self.background.is_known())
    }

    /// Forgets the present voice, before a gap in the frames. The learned levels stay.
    pub(crate) fn end_voice(&mut self) {
        self.voice = None;
        self.vowel = None;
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
        let pitch = self.meter.pitch();
        if pitch.correlation < MIN_CORRELATION {
            return None;
        }
        self.vowel
            .and_then(|vowel| vowel.continued(pitch, level_below))
            .or(Some(Vowel::new(pitch, level_below)))
    }

    fn accepts(&self, vowel: &Vowel) -> bool {
        if self.voice.is_some() {
            return vowel.is_loud() || vowel.frames >= 2;
        }
        vowel.begins_voice() && !is_key(self.meter.latest_frame())
    }

    fn hold_voice(&mut self) {
        self.background.discard_block();
        let voice = self.voice.get_or_insert(Voice {
            frames: 0,
            frames_since_vowel: 0,
            onset_frames: MAX_ONSET_FRAMES.min(self.sound_frames - 1),
        });
        voice.frames_since_vowel = 0;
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

impl Vowel {
    fn new(pitch: Pitch, level_below: u8) -> Self {
        Self {
            frames: 1,
            first_period: pitch.period,
            period: pitch.period,
            correlation_sum: pitch.correlation,
            levels: [level_below; 3],
        }
    }

    /// `None` if the pitch has jumped.
    fn continued(self, pitch: Pitch, level_below: u8) -> Option<Self> {
        let step = (pitch.period / self.period - 1.0).abs();
        (step <= MAX_PITCH_STEP).then_some(Self {
            frames: self.frames.checked_add(1)?,
            period: pitch.period,
            correlation_sum: self.correlation_sum + pitch.correlation,
            levels: [level_below, self.levels[0], self.levels[1]],
            ..self
        })
    }

    fn is_loud(&self) -> bool {
        self.levels[0] <= LOUD
    }

    fn begins_voice(&self) -> bool {
        let glides = (self.period / self.first_period - 1.0).abs() >= MIN_GLIDE;
        let decays = self.levels[0] >= self.levels[2] + DECAY_DB;
        let is_clear = self.correlation_sum >= CLEAR_CORRELATION * f32::from(self.frames);
        (self.is_loud() && self.frames >= LOUD_VOWEL_FRAMES && !decays)
            || (self.frames >= SOFT_VOWEL_FRAMES && is_clear && glides)
    }
}

impl SpeakerLevel {
    fn push(&mut self, level_below: u8) {
        self.level = Some(
            self.level
                .map_or(level_below, |level| level.min(level_below)),
        );
    }

    fn tick(&mut self) {
        self.frames = (self.frames + 1) % SPEAKER_FADE_FRAMES;
        if self.frames == 0 {
            self.level = self.level.map(|level| level.saturating_add(1));
        }
    }

    /// Whether a vowel at this level may be the speaker's.
    fn is_near(self, level_below: u8) -> bool {
        self.level
            .is_none_or(|level| level_below.saturating_sub(level) <= SPEAKER_RANGE_DB)
    }
}
