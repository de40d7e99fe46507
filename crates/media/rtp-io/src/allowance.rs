/// A token bucket that needs no clock: its owner adds `PER_FRAME` tokens with every audio frame of 20 ms. It holds
/// `BURST` tokens at most, and begins full.
pub(crate) struct Allowance<const PER_FRAME: u16, const BURST: u16> {
    left: u16,
}

impl<const PER_FRAME: u16, const BURST: u16> Default for Allowance<PER_FRAME, BURST> {
    fn default() -> Self {
        Self { left: BURST }
    }
}

impl<const PER_FRAME: u16, const BURST: u16> Allowance<PER_FRAME, BURST> {
    /// Called every 20 ms.
    pub(crate) fn refill(&mut self) {
        self.left = self.left.saturating_add(PER_FRAME).min(BURST);
    }

    pub(crate) fn is_spent(&self) -> bool {
        self.left == 0
    }

    pub(crate) fn spend(&mut self) {
        self.left = self.left.saturating_sub(1);
    }
}
