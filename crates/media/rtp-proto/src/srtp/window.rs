/// The size of the replay window in packets. RFC 3711 §3.3.2 requires at least 64.
const SIZE: u64 = 128;

/// The replay window of one SSRC: which of the latest packets have arrived. A packet is named by its index, a sequence
/// number that does not wrap.
#[derive(Clone, Copy, Default, Debug)]
pub(super) struct Window {
    /// The newest index plus one; 0 before the first packet.
    next: u64,
    /// One bit for each packet; bit 0 is the newest.
    seen: u128,
}

impl Window {
    /// The newest index, or `None` before the first packet.
    pub(super) fn newest(&self) -> Option<u64> {
        self.next.checked_sub(1)
    }

    /// Whether a packet is neither a repetition nor too old for the window.
    pub(super) fn is_new(&self, index: u64) -> bool {
        let Some(newest) = self.newest().filter(|newest| index <= *newest) else {
            return true;
        };
        let age = newest - index;
        age < SIZE && self.seen >> age & 1 == 0
    }

    /// Adds a packet, once it has been authenticated.
    pub(super) fn mark(&mut self, index: u64) {
        match self.newest() {
            Some(newest) if index <= newest => {
                if let Ok(age) = u32::try_from(newest - index) {
                    self.seen |= 1_u128.checked_shl(age).unwrap_or(0);
                }
            }
            before => {
                let ahead = before.map_or(SIZE, |newest| index - newest);
                let ahead = u32::try_from(ahead).unwrap_or(u32::MAX);
                self.seen = self.seen.checked_shl(ahead).unwrap_or(0) | 1;
                self.next = index + 1;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn replay_window() {
        let mut window = Window::default();
        for index in [5, 3, 200, 199, 73, 300] {
            assert!(window.is_new(index), "{index}");
            window.mark(index);
            assert!(!window.is_new(index), "{index}");
        }
        for (index, is_new) in [
            (172, false),
            (173, true),
            (299, true),
            (200, false),
            (301, true),
        ] {
            assert_eq!(window.is_new(index), is_new, "{index}");
        }
    }
}
