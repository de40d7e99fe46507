use std::sync::Arc;
use std::time::{Instant, SystemTime, UNIX_EPOCH};

use arc_swap::ArcSwapOption;
use tandem_model::{AnchoredClock, Timestamp};

static EARLIEST_TIME: ArcSwapOption<AnchoredClock> = ArcSwapOption::const_empty();

/// The wall clock, for envelopes and call records: [`host_time`], but never before the time of [`set_earliest_time`].
#[must_use]
pub fn now() -> Timestamp {
    let earliest = EARLIEST_TIME.load();
    let earliest = earliest.as_ref().map(|clock| clock.time_at(Instant::now()));
    host_time().max(earliest.unwrap_or_default())
}

/// Keeps [`now`] from falling behind this clock, so that a host whose clock is far behind writes no data that looks expired.
pub fn set_earliest_time(clock: Option<AnchoredClock>) {
    EARLIEST_TIME.store(clock.map(Arc::new));
}

/// The uncorrected clock of this host, for comparing clocks and for certificates. A clock before 1970 reads as 1970.
#[must_use]
#[expect(
    clippy::disallowed_methods,
    reason = "the application's one reading of the wall clock"
)]
pub fn host_time() -> Timestamp {
    let since = SystemTime::now().duration_since(UNIX_EPOCH);
    let nanos = since.map_or(0, |since| since.as_nanos());
    Timestamp {
        unix_nanos: u64::try_from(nanos).unwrap_or(u64::MAX),
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    const DAY: Duration = Duration::from_hours(24);
    /// More than a busy machine delays a test.
    const MARGIN: Duration = Duration::from_secs(60);

    #[test]
    fn earliest_time_only_moves_the_clock_forward() {
        let today = host_time();
        let tomorrow = today.saturating_add(DAY);
        for (earliest, expected) in [
            (Some(today.saturating_sub(DAY)), today),
            (Some(tomorrow), tomorrow),
            (None, today),
        ] {
            set_earliest_time(earliest.map(|time| AnchoredClock::new(time, Instant::now())));
            assert!(now().abs_diff(expected) < MARGIN);
            assert!(host_time().abs_diff(today) < MARGIN);
        }
    }
}
