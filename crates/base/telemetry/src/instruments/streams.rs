use metrics::{counter, gauge};

use super::metric;

/// Counts a media stream as active until it is dropped.
pub struct ActiveStream(());

impl ActiveStream {
    /// Counts one more stream.
    #[must_use]
    pub fn begin() -> Self {
        gauge!(metric::STREAMS_ACTIVE).increment(1);
        Self(())
    }
}

impl Drop for ActiveStream {
    fn drop(&mut self) {
        gauge!(metric::STREAMS_ACTIVE).decrement(1);
    }
}

/// Counts the end of a media stream: `finished`, `stopped`, `removed`, or a reason code.
pub fn stream_ended(outcome: &'static str) {
    counter!(metric::STREAMS_ENDED, "outcome" => outcome).increment(1);
}
