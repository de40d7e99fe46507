//! Learns how loud a line is between the words.

/// The frames of a block: 160 ms.
const BLOCK_FRAMES: u8 = 8;
/// The blocks that are remembered: about 4 s without a voice.
const BLOCKS: usize = 24;
/// A new noise is learned once it has filled most of this many blocks, which takes half a second.
const RECENT_BLOCKS: usize = 5;
/// The quietest frames of a noise lie at most this far below its peaks.
const MAX_GAP_DB: u8 = 16;
/// A background of -38 dBov masks no loud vowel.
const HARMLESS: u8 = 38;
/// One block in this many may be louder than the background, because it has a knock or the beginning of a word.
const BLOCKS_PER_OUTLIER: usize = 3;

/// The level that the peaks of the noise usually reach. Rumble, murmur and music vary too much for their quietest frame to tell that.
#[derive(Clone, Default, Debug)]
pub(crate) struct Background {
    /// The loudest level of each block, the latest first.
    peaks: [u8; BLOCKS],
    blocks: usize,
    current_peak: Option<u8>,
    current_frames: u8,
    level: Option<u8>,
}

impl Background {
    /// Takes the level of a frame without a voice, in dB below full scale.
    pub(crate) fn push(&mut self, level_below: u8) {
        let peak = self
            .current_peak
            .map_or(level_below, |peak| peak.min(level_below));
        self.current_peak = Some(peak);
        self.current_frames += 1;
        self.limit_after_gap(level_below);
        if self.current_frames < BLOCK_FRAMES {
            return;
        }
        self.discard_block();
        // The newest block counts only from the next one on, or the beginning of a word would mask its rest.
        let usual = self.ranked_peak(self.blocks, self.blocks / BLOCKS_PER_OUTLIER);
        self.peaks.rotate_right(1);
        self.peaks[0] = peak;
        self.blocks = BLOCKS.min(self.blocks + 1);
        let recent = self.ranked_peak(self.blocks.min(RECENT_BLOCKS), RECENT_BLOCKS / 2);
        self.level = usual.into_iter().chain(recent).min();
    }

    /// Words that were missed have been learned as background, and would mask the next ones. A deep gap shows the mistake.
    fn limit_after_gap(&mut self, level_below: u8) {
        let limit = level_below.saturating_sub(MAX_GAP_DB).min(HARMLESS);
        if self.level.is_some_and(|level| level < limit) {
            self.peaks = self.peaks.map(|peak| peak.max(limit));
            self.level = Some(limit);
        }
    }

    /// One of the peaks of the latest `blocks`. The loudest has rank 0.
    fn ranked_peak(&self, blocks: usize, rank: usize) -> Option<u8> {
        let mut peaks = self.peaks;
        peaks[..blocks].sort_unstable();
        peaks[..blocks].get(rank).copied()
    }

    /// Forgets the frames of the unfinished block.
    pub(crate) fn discard_block(&mut self) {
        self.current_peak = None;
        self.current_frames = 0;
    }

    pub(crate) fn is_known(&self) -> bool {
        self.level.is_some()
    }

    /// Whether a level is at least `margin_db` louder than the background. Any level is, during the first 320 ms.
    pub(crate) fn is_exceeded(&self, level_below: u8, margin_db: u8) -> bool {
        self.level
            .is_none_or(|level| level_below.saturating_add(margin_db) <= level)
    }
}
