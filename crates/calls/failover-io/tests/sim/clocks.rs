//! The wall clocks of the hosts, which differ by hours.

use std::time::{Duration, Instant};

use tandem_failover::NodeId;
use tandem_model::{AnchoredClock, Timestamp};

/// Some time in 2027.
const EARLIEST_START: Duration = Duration::from_hours(500_000);
/// A prime above the largest id, so that no two hosts agree.
const HOURS_OF_SPREAD: u64 = 37;

/// The wall clock of a host in a world that begins at `now`. It takes no random number, because that would change the
/// faults of the seeds that tests name.
pub(crate) fn wall_clock(seed: u64, node: NodeId, now: Instant) -> AnchoredClock {
    let step = 1 + seed % (HOURS_OF_SPREAD - 1);
    let lead = Duration::from_hours(node * step % HOURS_OF_SPREAD);
    let start = Timestamp::default().saturating_add(EARLIEST_START + lead);
    AnchoredClock::new(start, now)
}
