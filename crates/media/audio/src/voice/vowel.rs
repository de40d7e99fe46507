//! Decides whether some frames with a pitch are a vowel. The softer they are, the more evidence this takes.

use super::envelope::Envelope;
use super::pitch::Pitch;

/// A frame of -20 dBov may be a vowel, however loud the background is.
pub(super) const VERY_LOUD: u8 = 20;
/// The vowels of most callers reach -27 dBov, and their surroundings seldom do.
pub(crate) const LOUD: u8 = 27;
/// Below -31 dBov, there is more distant talk and music than callers.
const SOFT: u8 = 31;
/// Below -33 dBov, a steady pitch is taken for music.
const SOFTEST_MONOTONE: u8 = 33;
const MIN_FRAMES: u8 = 3;
const MIN_SOFT_FRAMES: u8 = 4;
/// A knock on something that rings loses at least this much in two frames.
const DECAY_DB: u8 = 3;
/// The least mean correlation of any vowel. A dull thud has less.
const ROUGH_CORRELATION: f32 = 0.55;
/// The least mean correlation of a soft vowel. Several voices at once have less.
const CLEAR_CORRELATION: f32 = 0.8;
/// The least change of the period for each frame of a glide, as a share of it. An instrument holds its note.
const MIN_GLIDE: f32 = 0.007;
/// The least correlation of a vowel that is held. A cough or a growl has less.
const STEADY_CORRELATION: f32 = 0.9;
/// The least mean correlation of a soft vowel in a monotone.
const EXACT_CORRELATION: f32 = 0.96;
/// The trough of a vowel that is rich in harmonics is at most this share of its correlation.
const RICH_TROUGH: f32 = 0.7;
/// A narrow band of noise seems to have a pitch. After this many frames, a knock of that kind has faded.
const MIN_NARROW_FRAMES: u8 = 5;
/// A vowel that glides or holds its level may lie this far below the recent peak.
const MAX_FALL_DB: u8 = 4;
/// The mean correlation of a creaky vowel is lower than this. Chords and ringing objects repeat more exactly.
const CREAKY_CORRELATION: f32 = 0.85;
/// The trough of a creaky vowel is at most this share of its correlation. That of babble or a thud is deeper.
const CREAKY_TROUGH: f32 = 0.65;
/// The least mean of [`Pitch::ripples`] in a creaky vowel. A knock has most of its power at its lowest frequency, and so has fewer.
const MIN_CREAKY_RIPPLES: usize = 2;

/// Frames in a row with a similar pitch, which may turn out to be a vowel.
#[derive(Clone, Copy, Debug)]
pub(super) struct Vowel {
    frames: u8,
    first_pitch: Pitch,
    pitch: Pitch,
    correlation_sum: f32,
    trough_sum: f32,
    ripple_sum: usize,
    /// The levels of the last three frames in dB below full scale, the latest first.
    levels: [u8; 3],
    loudest: u8,
}

impl Vowel {
    pub(super) fn new(pitch: Pitch, level_below: u8) -> Self {
        Self {
            frames: 1,
            first_pitch: pitch,
            pitch,
            correlation_sum: pitch.correlation,
            trough_sum: pitch.trough,
            ripple_sum: pitch.ripples,
            levels: [level_below; 3],
            loudest: level_below,
        }
    }

    /// Adds a frame. `None` if the pitch has jumped.
    pub(super) fn continued(self, pitch: Pitch, level_below: u8) -> Option<Self> {
        pitch.follows(self.pitch).then_some(Self {
            frames: self.frames.checked_add(1)?,
            first_pitch: self.first_pitch,
            pitch,
            correlation_sum: self.correlation_sum + pitch.correlation,
            trough_sum: self.trough_sum + pitch.trough,
            ripple_sum: self.ripple_sum + pitch.ripples,
            levels: [level_below, self.levels[0], self.levels[1]],
            loudest: self.loudest.min(level_below),
        })
    }

    /// The pitch of the latest frame.
    pub(super) fn pitch(&self) -> Pitch {
        self.pitch
    }

    /// Whether this is evidence enough for a voice after a pause.
    pub(super) fn begins_voice(&self) -> bool {
        let is_loud_vowel = self.levels[0] <= LOUD && self.is_sustained();
        let is_soft_vowel = self.loudest <= SOFT
            && self.frames >= MIN_SOFT_FRAMES
            && self.correlation() >= CLEAR_CORRELATION
            && self.glides();
        // The vowel of "six" or "stop" may be over after two frames.
        let is_short_vowel = self.levels[0] <= VERY_LOUD
            && self.frames >= 2
            && self.levels[0] <= self.levels[1]
            && self.correlation() >= ROUGH_CORRELATION;
        let is_creaky_vowel = self.loudest <= LOUD
            && self.frames >= MIN_FRAMES
            && self.correlation() >= ROUGH_CORRELATION
            && self.is_creaky();
        is_short_vowel || is_loud_vowel || is_creaky_vowel || is_soft_vowel || self.is_monotone()
    }

    /// Whether this is evidence enough that a voice goes on.
    pub(super) fn continues_voice(&self) -> bool {
        self.loudest <= LOUD
            || self.is_plausible()
            || (self.correlation() >= CLEAR_CORRELATION && self.glides())
            || self.is_monotone()
    }

    /// Whether this is evidence enough for a voice if the sound ends as soon as a word does.
    pub(super) fn is_plausible(&self) -> bool {
        self.is_sustained() && self.glides()
    }

    /// Whether a knock explains these frames too: a dull one that has not had time to fade, or any that is fading.
    pub(super) fn may_be_knock(&self, envelope: Envelope) -> bool {
        if self.is_creaky() {
            return false;
        }
        if self.is_narrow_noise() {
            self.frames < MIN_NARROW_FRAMES || envelope.fall() > 0
        } else if self.glides() || self.holds_level() {
            !self.is_rich() && envelope.fall() > MAX_FALL_DB
        } else {
            envelope.fall() > 0
        }
    }

    /// Whether the pitch has lasted for more than a frame, which that of a consonant seldom does.
    pub(super) fn rings(&self) -> bool {
        self.frames > 1
    }

    pub(super) fn is_steady_and_deep(&self) -> bool {
        self.pitch.is_deep() && self.pitch.correlation >= STEADY_CORRELATION
    }

    fn holds_level(&self) -> bool {
        self.frames >= MIN_FRAMES && self.levels.is_sorted()
    }

    fn is_rich(&self) -> bool {
        self.trough_sum <= RICH_TROUGH * self.correlation_sum
    }

    /// Whether slow, uneven pulses ring at a formant far above their pitch. Such a vowel may fade as quickly as a knock.
    fn is_creaky(&self) -> bool {
        self.pitch.is_deep()
            && self.correlation() < CREAKY_CORRELATION
            && self.trough_sum <= CREAKY_TROUGH * self.correlation_sum
            && self.ripple_sum >= MIN_CREAKY_RIPPLES * usize::from(self.frames)
    }

    fn is_narrow_noise(&self) -> bool {
        self.trough_sum >= self.correlation_sum && self.correlation() < EXACT_CORRELATION
    }

    fn is_sustained(&self) -> bool {
        self.frames >= MIN_FRAMES
            && self.correlation() >= ROUGH_CORRELATION
            && self.levels[0].saturating_sub(self.levels[2]) < DECAY_DB
    }

    fn correlation(&self) -> f32 {
        self.correlation_sum / f32::from(self.frames)
    }

    fn glides(&self) -> bool {
        self.pitch.change_since(self.first_pitch) >= MIN_GLIDE * f32::from(self.frames)
    }

    /// Whether a deep voice swells as a syllable does. Melodies are higher. A chord swells too, as its notes beat, but it repeats less exactly.
    fn is_monotone(&self) -> bool {
        self.frames >= MIN_SOFT_FRAMES
            && self.loudest <= SOFTEST_MONOTONE
            && self.pitch.is_deep()
            && self.levels.is_sorted_by(|later, earlier| later < earlier)
            && self.correlation() >= EXACT_CORRELATION
    }
}
