use std::time::{Duration, Instant};

/// The period in which datagrams are counted.
const WINDOW: Duration = Duration::from_millis(20);
/// From this many datagrams in a window on, the thread is busy. That is 200 forwarded calls a second.
const BUSY_DATAGRAMS: usize = 24;
/// The pause of a busy thread that has nothing left to read.
const PAUSE: Duration = Duration::from_millis(5);

/// Lets datagrams collect while the thread is busy, as a network card does with its interrupts. Waking up costs more than
/// a message, and the first message of a batch runs on cold caches.
pub(crate) struct Coalescing {
    window_ends_at: Instant,
    datagrams: usize,
    is_busy: bool,
}

impl Coalescing {
    pub(crate) fn new(now: Instant) -> Self {
        Self {
            window_ends_at: now,
            datagrams: 0,
            is_busy: false,
        }
    }

    /// Counts a batch. Returns the pause to make if no more input is waiting.
    pub(crate) fn pause_after(&mut self, datagrams: usize, now: Instant) -> Option<Duration> {
        if now >= self.window_ends_at {
            self.is_busy = self.datagrams >= BUSY_DATAGRAMS && now < self.window_ends_at + WINDOW;
            self.window_ends_at = now + WINDOW;
            self.datagrams = 0;
        }
        self.datagrams += datagrams;
        self.is_busy.then_some(PAUSE)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pause_lasts_only_as_long_as_the_load() {
        let start = Instant::now();
        let mut coalescing = Coalescing::new(start);
        let batches = [(0, 500), (1, 1), (2, 500), (9, 1)];
        let pauses = batches
            .map(|(window, datagrams)| coalescing.pause_after(datagrams, start + window * WINDOW));
        assert_eq!(pauses, [None, Some(PAUSE), None, None]);
    }
}
