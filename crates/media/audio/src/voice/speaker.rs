//! Remembers how loud the caller speaks, in dB below full scale.

/// A soft vowel is at most this far below the loudest recent one. A softer one comes from further away.
const SPEAKER_RANGE_DB: u8 = 15;
/// A vowel this close to the loudest recent one needs less evidence, so that a soft speaker is followed from word to word.
const SAME_SPEAKER_DB: u8 = 8;
/// That holds for a pause of 3 s.
const SAME_SPEAKER_FRAMES: u16 = 150;
/// The loudest vowel fades from memory by 1 dB in this many frames, since the caller may move away from the phone.
const SPEAKER_FADE_FRAMES: u16 = 100;

/// The level of the loudest recent vowel.
#[derive(Clone, Copy, Default, Debug)]
pub(crate) struct SpeakerLevel {
    level: Option<u8>,
    /// The frames since the speaker was heard.
    silent_frames: u16,
    frames: u16,
}

impl SpeakerLevel {
    pub(crate) fn push(&mut self, level_below: u8) {
        self.silent_frames = 0;
        self.level = Some(
            self.level
                .map_or(level_below, |level| level.min(level_below)),
        );
    }

    pub(crate) fn tick(&mut self) {
        self.silent_frames = self.silent_frames.saturating_add(1);
        self.frames = (self.frames + 1) % SPEAKER_FADE_FRAMES;
        if self.frames == 0 {
            self.level = self.level.map(|level| level.saturating_add(1));
        }
    }

    pub(crate) fn is_known(self) -> bool {
        self.level.is_some()
    }

    /// Whether a vowel is about as loud as the speaker's latest ones.
    pub(super) fn is_same(self, level_below: u8) -> bool {
        self.silent_frames < SAME_SPEAKER_FRAMES
            && self
                .level
                .is_some_and(|level| level_below.abs_diff(level) <= SAME_SPEAKER_DB)
    }

    /// Whether a vowel at this level may be the speaker's.
    pub(crate) fn is_near(self, level_below: u8) -> bool {
        self.level
            .is_none_or(|level| level_below.saturating_sub(level) <= SPEAKER_RANGE_DB)
    }
}
