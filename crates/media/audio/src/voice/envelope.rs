//! Follows the level over the latest frames, in dB below full scale. A knock is loudest at its beginning, and a word swells.

/// The frames that are remembered: 160 ms.
const FRAMES: usize = 8;
/// The frames before a rise in which a sound may have faded: 80 ms.
const FADE_FRAMES: usize = 4;
/// The least rise from frame to frame at a further knock.
const STRIKE_DB: u8 = 3;

/// The levels of the last [`FRAMES`] frames.
#[derive(Clone, Copy, Debug)]
pub(super) struct Envelope {
    /// The latest is first.
    levels: [u8; FRAMES],
}

impl Default for Envelope {
    fn default() -> Self {
        Self {
            levels: [u8::MAX; FRAMES],
        }
    }
}

impl Envelope {
    pub(super) fn push(&mut self, level_below: u8) {
        self.levels.copy_within(..FRAMES - 1, 1);
        self.levels[0] = level_below;
    }

    /// The dB by which the latest frame is softer than the loudest.
    pub(super) fn fall(self) -> u8 {
        self.levels[0] - loudest(&self.levels)
    }

    /// Whether a fading sound jumps back towards its peak, as at the second of two knocks.
    pub(super) fn is_struck_again(self) -> bool {
        let [latest, previous, earlier @ ..] = self.levels;
        previous > loudest(&earlier[..FADE_FRAMES]) && previous.saturating_sub(latest) >= STRIKE_DB
    }
}

fn loudest(levels: &[u8]) -> u8 {
    levels.iter().copied().fold(u8::MAX, u8::min)
}
