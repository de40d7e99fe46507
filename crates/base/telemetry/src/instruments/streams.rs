use metrics::{Unit, counter, describe_counter, describe_gauge, gauge};

const ACTIVE: &str = "tandem_streams_active";
const ENDED: &str = "tandem_streams_ended_total";

pub(super) fn describe() {
    describe_gauge!(
        ACTIVE,
        Unit::Count,
        "Media streams on this node, connecting or connected"
    );
    describe_counter!(
        ENDED,
        Unit::Count,
        "Ended media streams, by outcome: finished, stopped, removed, or the reason code of a failure"
    );
}

/// Counts a media stream as active until it is dropped.
pub struct ActiveStream(());

impl ActiveStream {
    /// Counts one more stream.
    #[must_use]
    pub fn begin() -> Self {
        gauge!(ACTIVE).increment(1);
        Self(())
    }
}

impl Drop for ActiveStream {
    fn drop(&mut self) {
        gauge!(ACTIVE).decrement(1);
    }
}

/// Counts the end of a media stream: `finished`, `stopped`, `removed`, or a reason code.
pub fn stream_ended(outcome: &'static str) {
    counter!(ENDED, "outcome" => outcome).increment(1);
}
