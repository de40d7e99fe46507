/// The loss in percent from which a connection is only good, and from which it is poor.
const GOOD_LOSS: u32 = 3;
const POOR_LOSS: u32 = 10;
/// A larger step of the sequence number is no loss: the packet is late, or the stream has restarted (RFC 3550 §A.1).
const MAX_DROPOUT: u16 = 3_000;

/// How well a participant's media reaches this node, from the worst to the best.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Quality {
    Poor,
    Good,
    Excellent,
}

/// Counts the packets of a track that never arrive.
#[derive(Default)]
pub(crate) struct LossMeter {
    highest: Option<u16>,
    expected: u32,
    received: u32,
}

impl LossMeter {
    pub(crate) fn add(&mut self, sequence: u16) {
        self.received += 1;
        let step = self
            .highest
            .map_or(1, |highest| sequence.wrapping_sub(highest));
        if step <= u16::MAX - MAX_DROPOUT {
            self.highest = Some(sequence);
            self.expected += u32::from(if step <= MAX_DROPOUT { step } else { 1 });
        }
    }

    /// Expects packets with unrelated numbers.
    pub(crate) fn restart(&mut self) {
        self.highest = None;
    }

    /// Ends a window. One without packets is excellent, because muted tracks send none.
    pub(crate) fn end_window(&mut self) -> Quality {
        let expected = std::mem::take(&mut self.expected);
        let lost = expected.saturating_sub(std::mem::take(&mut self.received));
        match lost.saturating_mul(100) / expected.max(1) {
            ..GOOD_LOSS => Quality::Excellent,
            GOOD_LOSS..POOR_LOSS => Quality::Good,
            POOR_LOSS.. => Quality::Poor,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn quality(sequences: impl Iterator<Item = u16>) -> Quality {
        let mut meter = LossMeter::default();
        sequences.for_each(|sequence| meter.add(sequence.wrapping_sub(100)));
        meter.end_window()
    }

    #[test]
    fn quality_follows_loss() {
        assert_eq!(quality(0..0), Quality::Excellent);
        assert_eq!(
            quality((0..250).map(|at| at ^ 1)),
            Quality::Excellent,
            "reordered"
        );
        assert_eq!(quality((0..250).filter(|at| at % 20 != 1)), Quality::Good);
        assert_eq!(quality((0..250).filter(|at| at % 5 != 1)), Quality::Poor);
    }
}
