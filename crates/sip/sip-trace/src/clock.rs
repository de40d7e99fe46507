use std::time::{Instant, SystemTime};

/// Both clocks at one moment, to convert monotonic time to wall time.
#[derive(Clone, Copy)]
pub(crate) struct Clock {
    monotonic: Instant,
    wall: SystemTime,
}

impl Clock {
    #[expect(
        clippy::disallowed_methods,
        reason = "an adapter's reading of the wall clock"
    )]
    pub(crate) fn read() -> Self {
        Self {
            monotonic: Instant::now(),
            wall: SystemTime::now(),
        }
    }

    pub(crate) fn wall(self, at: Instant) -> SystemTime {
        match at.checked_duration_since(self.monotonic) {
            Some(ahead) => self.wall + ahead,
            None => self.wall - (self.monotonic - at),
        }
    }
}
