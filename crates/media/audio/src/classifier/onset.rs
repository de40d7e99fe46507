//! Follows a sound from its beginning, while the model needs some frames to judge it. Levels are in dB below full scale.

/// A shorter silence belongs to the word, as that before the "t" of "stop": 200 ms.
const MAX_GAP_FRAMES: u8 = 10;
/// A word holds its level for at least this many frames. A knock fades from its first frames on.
const MIN_HELD_FRAMES: u8 = 3;

#[derive(Clone, Copy, Default)]
pub(super) struct Onset {
    /// The loudest recent level, which fades by 1 dB with each frame.
    peak: Option<u8>,
    /// Since the sound began; 0 in a pause.
    frames: u8,
    gap_frames: u8,
    /// The frames of the sound that were at `peak`.
    held_frames: u8,
}

impl Onset {
    /// Takes the level of a frame. `is_sound` if it stands out from the noise.
    pub(super) fn push(&mut self, level_below: u8, is_sound: bool) {
        let peak = level_below.min(self.peak().saturating_add(1));
        self.peak = Some(peak);
        self.gap_frames = if is_sound {
            0
        } else {
            self.gap_frames.saturating_add(1)
        };
        if self.gap_frames >= MAX_GAP_FRAMES {
            self.frames = 0;
            self.held_frames = 0;
        } else if is_sound || self.frames > 0 {
            self.frames = self.frames.saturating_add(1);
            self.held_frames = self
                .held_frames
                .saturating_add((level_below == peak).into());
        }
    }

    pub(super) fn peak(self) -> u8 {
        self.peak.unwrap_or(u8::MAX)
    }

    /// The frames before the latest one.
    pub(super) fn earlier_frames(self) -> u8 {
        self.frames.saturating_sub(1)
    }

    /// Whether the sound has only faded so far. The model takes such a sound for a syllable if it rings.
    pub(super) fn is_knock(self) -> bool {
        (1..MIN_HELD_FRAMES).contains(&self.held_frames)
    }
}
