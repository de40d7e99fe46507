//! Arithmetic on the wall-clock times that order the copies of a record.

use std::time::Duration;

use tandem_model::Timestamp;

pub(crate) const NEVER: Timestamp = Timestamp {
    unix_nanos: u64::MAX,
};

pub(crate) fn after(time: Timestamp, duration: Duration) -> Timestamp {
    let nanos = u64::try_from(duration.as_nanos()).unwrap_or(u64::MAX);
    Timestamp {
        unix_nanos: time.unix_nanos.saturating_add(nanos),
    }
}

/// The time of a change: later than the previous one, even if that came from a node whose clock is ahead.
pub(crate) fn next_version(previous: Timestamp, now: Timestamp) -> Timestamp {
    now.max(after(previous, Duration::from_micros(1)))
}
