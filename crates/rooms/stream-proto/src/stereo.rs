use std::collections::VecDeque;

use crate::Track;

/// The frames that one side may be ahead: 100 ms. The sides have different clocks, so one of them gains in a long call.
const MAX_LEAD: usize = 5;

/// Interleaves the 16-bit frames of both sides of a call: inbound on the left, and outbound on the right.
#[derive(Default)]
pub(crate) struct Stereo {
    /// At most one of the two has frames.
    inbound: VecDeque<Vec<u8>>,
    outbound: VecDeque<Vec<u8>>,
}

impl Stereo {
    /// Returns a stereo frame as soon as the other side has one too, or is too late and counts as silent.
    pub(crate) fn push(&mut self, track: Track, frame: &[u8]) -> Option<Vec<u8>> {
        match track {
            Track::Inbound => self.inbound.push_back(frame.to_vec()),
            Track::Outbound => self.outbound.push_back(frame.to_vec()),
        }
        let is_paired = !self.inbound.is_empty() && !self.outbound.is_empty();
        if !is_paired && self.inbound.len().max(self.outbound.len()) <= MAX_LEAD {
            return None;
        }
        let silence = || vec![0; frame.len()];
        let left = self.inbound.pop_front().unwrap_or_else(silence);
        let right = self.outbound.pop_front().unwrap_or_else(silence);
        let mut both = Vec::with_capacity(2 * frame.len());
        for (left, right) in left.chunks_exact(2).zip(right.chunks_exact(2)) {
            both.extend_from_slice(left);
            both.extend_from_slice(right);
        }
        Some(both)
    }
}
