//! Rates of requests, as the limits of sources and of keys count them.

use std::time::Instant;

use tandem_limits::Rate;

/// A client may save up the requests of this many seconds.
const BURST_SECONDS: u32 = 2;

/// Whether `take` finds its bucket empty. A rate of 0 means no limit.
pub(super) fn exceeds(per_second: u32, take: impl FnOnce(Rate, Instant) -> bool) -> bool {
    per_second > 0
        && !take(
            Rate::per_second(per_second, per_second.saturating_mul(BURST_SECONDS)),
            Instant::now(),
        )
}
