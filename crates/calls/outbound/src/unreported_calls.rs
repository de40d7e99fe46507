//! Counts the calls that this node has given to the gateways of their rooms, until the loads of those gateways show them.
//! A burst of calls into one room, such as those of a ring group, would otherwise all see the load from before the first.

use std::collections::{HashMap, VecDeque};
use std::sync::Mutex;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::{Duration, Instant};

use tandem_consensus::NodeId;
use tandem_tasks::lock;

/// The time after which a call is expected in the heartbeat of another gateway.
const REPORT_DELAY: Duration = Duration::from_secs(1);

#[derive(Default)]
pub(crate) struct UnreportedCalls {
    /// The calls on their way to a SIP thread of this node.
    here: AtomicU32,
    /// The times of the latest offers to each other gateway, oldest first.
    elsewhere: Mutex<HashMap<NodeId, VecDeque<Instant>>>,
}

/// Counts a call of this node's gateway until it is dropped.
pub(crate) struct Beginning<'a>(&'a AtomicU32);

impl UnreportedCalls {
    pub(crate) fn add_here(&self) -> Beginning<'_> {
        self.here.fetch_add(1, Ordering::Relaxed);
        Beginning(&self.here)
    }

    pub(crate) fn here(&self) -> u32 {
        self.here.load(Ordering::Relaxed)
    }

    pub(crate) fn add_at(&self, node: NodeId, now: Instant) {
        lock(&self.elsewhere)
            .entry(node)
            .or_default()
            .push_back(now);
    }

    /// Also forgets older offers. A plan asks before each offer, which bounds their number.
    pub(crate) fn at(&self, node: NodeId, now: Instant) -> u32 {
        lock(&self.elsewhere).get_mut(&node).map_or(0, |offers| {
            offers.drain(..offers.partition_point(|at| *at + REPORT_DELAY <= now));
            u32::try_from(offers.len()).unwrap_or(u32::MAX)
        })
    }
}

impl Drop for Beginning<'_> {
    fn drop(&mut self) {
        self.0.fetch_sub(1, Ordering::Relaxed);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn offer_counts_until_a_heartbeat_must_have_it() {
        let calls = UnreportedCalls::default();
        let start = Instant::now();
        calls.add_at(2, start);
        calls.add_at(2, start + REPORT_DELAY / 2);
        assert_eq!(calls.at(3, start), 0);
        let counts = [1, 2, 3].map(|halves| calls.at(2, start + halves * REPORT_DELAY / 2));
        assert_eq!(counts, [2, 1, 0]);
    }
}
