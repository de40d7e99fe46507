//! Timers for periodic checks, which expire together.
//!
//! A node has dozens of such checks, and waking a thread costs more than most of them. So their deadlines are rounded
//! down to common instants, as by a kernel's timer coalescing.

use std::sync::LazyLock;
use std::time::Duration;

use tokio::time::{Instant, Interval, MissedTickBehavior, Sleep, interval_at, sleep_until};

/// The time between two of the common instants.
const RESOLUTION: Duration = Duration::from_millis(50);

static EPOCH: LazyLock<Instant> = LazyLock::new(Instant::now);

/// Sleeps for `period`, or up to 50 ms less. So a shorter period may make no pause at all.
pub fn coarse_sleep(period: Duration) -> Sleep {
    sleep_until(coarse_deadline(period))
}

/// The end of a [`coarse_sleep`] that begins now.
#[must_use]
pub fn coarse_deadline(period: Duration) -> Instant {
    round_down(Instant::now() + period)
}

/// Ticks at once, and then every `period`, which should be a multiple of 50 ms. Missed ticks are skipped.
#[must_use]
pub fn coarse_interval(period: Duration) -> Interval {
    let mut interval = interval_at(round_down(Instant::now()), period);
    interval.set_missed_tick_behavior(MissedTickBehavior::Skip);
    interval
}

fn round_down(deadline: Instant) -> Instant {
    let excess = deadline.duration_since(*EPOCH).as_nanos() % RESOLUTION.as_nanos();
    deadline - Duration::from_nanos_u128(excess)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn timers_expire_together() {
        let period = 5 * RESOLUTION;
        coarse_sleep(period).await;
        let first = coarse_sleep(period);
        tokio::time::advance(RESOLUTION / 2).await;
        let second = coarse_sleep(period);
        let mut interval = coarse_interval(period);
        interval.tick().await;

        assert_eq!(second.deadline(), first.deadline());
        assert_eq!(interval.tick().await, first.deadline());
    }
}
