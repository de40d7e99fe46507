//! Round trips to the other members and the skew of their clocks, measured by their heartbeats.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Mutex;
use std::time::Duration;

use tandem_consensus::{NodeId, Status};
use tandem_model::Timestamp;

use crate::lock;

/// The number of measurements that are kept for each member: about four seconds.
const SAMPLES: usize = 16;

/// One measurement of the link to a member.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Link {
    /// Without the time for which the member held the request.
    pub round_trip: Duration,
    /// How far the member's clock is ahead, in microseconds. Wrong by at most half the round trip (RFC 5905 §8).
    pub clock_skew_us: i64,
}

impl Link {
    /// The link over which an answer has arrived at `now`, which the member had sent at its own time `sent_at_us`.
    pub(super) fn measured(round_trip: Duration, sent_at_us: i64, now: Timestamp) -> Self {
        let one_way = i64::try_from(round_trip.as_micros() / 2).unwrap_or(i64::MAX);
        let clock_skew_us = sent_at_us
            .saturating_add(one_way)
            .saturating_sub(micros(now));
        Self {
            round_trip,
            clock_skew_us,
        }
    }
}

pub(super) fn micros(time: Timestamp) -> i64 {
    (time.unix_nanos / 1_000).cast_signed()
}

/// The links to all members.
#[derive(Default)]
pub struct Links(Mutex<BTreeMap<NodeId, Measurements>>);

#[derive(Default)]
struct Measurements {
    newest: VecDeque<Link>,
    /// Whether the log says that the round trip is too long.
    is_reported: bool,
}

impl Links {
    /// The recent measurement with the shortest round trip, which losses and queues have disturbed least.
    #[must_use]
    pub fn to(&self, node: NodeId) -> Option<Link> {
        lock(&self.0).get(&node)?.best()
    }

    /// The round trip to a member; zero before the first measurement.
    #[must_use]
    pub fn round_trip(&self, node: NodeId) -> Duration {
        self.to(node).map_or(Duration::ZERO, |link| link.round_trip)
    }

    pub(super) fn add(&self, node: NodeId, link: Link) {
        let mut links = lock(&self.0);
        let newest = &mut links.entry(node).or_default().newest;
        if newest.is_empty() {
            tracing::debug!(node, round_trip = ?link.round_trip, skew_us = link.clock_skew_us, "link measured");
        }
        if newest.len() == SAMPLES {
            newest.pop_front();
        }
        newest.push_back(link);
    }

    pub(super) fn retain(&self, is_member: impl Fn(NodeId) -> bool) {
        lock(&self.0).retain(|node, _| is_member(*node));
    }

    /// Warns once about each voter that is too far from this one for the present timeouts.
    pub(super) fn report_far_voters(&self, status: &Status) {
        let votes = |node: &NodeId| {
            status
                .members
                .get(node)
                .is_some_and(|member| member.is_voter)
        };
        for (node, measurements) in lock(&self.0).iter_mut() {
            let round_trip = measurements
                .best()
                .map_or(Duration::ZERO, |link| link.round_trip);
            let is_too_far = votes(node)
                && votes(&status.node_id)
                // One slow answer, as on a new connection, is no reason to warn.
                && measurements.newest.len() == SAMPLES
                && round_trip > status.max_round_trip;
            if is_too_far && !measurements.is_reported {
                let remedy = if status.is_slow {
                    "take its vote with `tandem cluster demote`"
                } else {
                    "set cluster.timing = \"regions\" on all voters"
                };
                let limit = status.max_round_trip;
                tracing::warn!(
                    node,
                    ?round_trip,
                    ?limit,
                    "a voter is too far away for the timeouts: {remedy}"
                );
            }
            if measurements.is_reported && !is_too_far {
                tracing::debug!(node, ?round_trip, "link suits the timeouts again");
            }
            measurements.is_reported = is_too_far;
        }
    }
}

impl Measurements {
    fn best(&self) -> Option<Link> {
        self.newest
            .iter()
            .copied()
            .min_by_key(|link| link.round_trip)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn skew_comes_from_the_quickest_recent_answer() {
        let links = Links::default();
        let now = Timestamp {
            unix_nanos: 100_000_000_000,
        };
        // The member's clock is 2 s ahead, and its answers take 120 ms, or 620 ms after a loss.
        let quick = Link::measured(Duration::from_millis(240), 101_880_000, now);
        let slow = Link::measured(Duration::from_millis(740), 101_380_000, now);
        links.add(7, quick);
        for _ in 1..SAMPLES {
            links.add(7, slow);
        }
        assert_eq!(links.to(7).map(|link| link.clock_skew_us), Some(2_000_000));
        links.add(7, slow);
        assert_eq!(links.to(7), Some(slow));
    }
}
