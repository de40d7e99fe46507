//! Learns how loud a line is between the words.

/// The frames of a block: 160 ms.
const BLOCK_FRAMES: u8 = 8;
/// The blocks that are remembered: about 4 s without a voice.
const BLOCKS: usize = 24;
/// One block in this many may be louder than the background, because it has a knock or the beginning of a word.
const BLOCKS_PER_OUTLIER: usize = 3;

/// The level that the peaks of the noise usually reach. Rumble, murmur and music vary too much for their quietest frame to tell that.
#[derive(Clone, Default, Debug)]
pub(super) struct Background {
    /// The loudest level of each block, the latest first.
    peaks: [u8; BLOCKS],
    blocks: usize,
    current_peak: Option<u8>,
    current_frames: u8,
    level: Option<u8>,
}

impl Background {
    /// Takes the level of a frame without a voice, in dB below full scale.
    pub(super) fn push(&mut self, level_below: u8) {
        let peak = self
            .current_peak
            .map_or(level_below, |peak| peak.min(level_below));
        self.current_peak = Some(peak);
        self.current_frames += 1;
        if self.current_frames < BLOCK_FRAMES {
            return;
        }
        self.discard_block();
        // The newest block counts only from the next one on, or the beginning of a word would mask its rest.
        let mut sorted = self.peaks;
        let sorted = &mut sorted[..self.blocks];
        sorted.sort_unstable();
        self.level = sorted.get(self.blocks / BLOCKS_PER_OUTLIER).copied();
        self.peaks.rotate_right(1);
        self.peaks[0] = peak;
        self.blocks = BLOCKS.min(self.blocks + 1);
    }

    /// Forgets the frames of the unfinished block.
    pub(super) fn discard_block(&mut self) {
        self.current_peak = None;
        self.current_frames = 0;
    }

    pub(super) fn is_known(&self) -> bool {
        self.level.is_some()
    }

    /// Whether a level is at least `margin_db` louder than the background. Any level is, during the first 320 ms.
    pub(super) fn is_exceeded(&self, level_below: u8, margin_db: u8) -> bool {
        self.level
            .is_none_or(|level| level_below.saturating_add(margin_db) <= level)
    }
}
