//! Round trips to the other members and the skew of their clocks, measured by their heartbeats.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Mutex;
use std::time::Duration;

use tandem_model::Timestamp;
use tandem_tasks::lock;

use crate::NodeId;

/// The number of measurements that are kept for each member: about four seconds in a small cluster.
const SAMPLES: usize = 16;
/// With fewer measurements, the best one may still include the opening of the connection or a lost packet.
const RELIABLE_SAMPLES: usize = 4;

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
    #[must_use]
    pub fn measured(round_trip: Duration, sent_at_us: i64, now: Timestamp) -> Self {
        let one_way = i64::try_from(round_trip.as_micros() / 2).unwrap_or(i64::MAX);
        let clock_skew_us = sent_at_us
            .saturating_add(one_way)
            .saturating_sub((now.unix_nanos / 1_000).cast_signed());
        Self {
            round_trip,
            clock_skew_us,
        }
    }
}

/// The links to all members.
#[derive(Default)]
pub struct Links(Mutex<State>);

#[derive(Default)]
struct State {
    members: BTreeMap<NodeId, Measurements>,
    /// The round trip to each region: that of the last member with a reliable one, or any shorter one since then.
    regions: BTreeMap<String, Duration>,
}

#[derive(Default)]
struct Measurements {
    region: String,
    newest: VecDeque<Link>,
}

impl Links {
    /// The recent measurement with the shortest round trip, which losses and queues have disturbed least.
    #[must_use]
    pub fn to(&self, node: NodeId) -> Option<Link> {
        lock(&self.0).members.get(&node)?.best()
    }

    /// The round trip to a member, or to its region if this node has hardly measured the member itself. Zero before the
    /// first measurement in that region.
    #[must_use]
    pub fn round_trip(&self, node: NodeId) -> Duration {
        self.estimate(node).unwrap_or_default()
    }

    /// Like [`Self::round_trip`], but `None` before the first measurement.
    #[must_use]
    pub fn estimate(&self, node: NodeId) -> Option<Duration> {
        let state = lock(&self.0);
        let member = state.members.get(&node)?;
        let of_region = || state.regions.get(&member.region).copied();
        member.reliable_round_trip().or_else(of_region)
    }

    /// Adds a measurement.
    pub fn add(&self, node: NodeId, link: Link) {
        let state = &mut *lock(&self.0);
        let member = state.members.entry(node).or_default();
        if member.newest.is_empty() {
            tracing::debug!(node, round_trip = ?link.round_trip, skew_us = link.clock_skew_us, "link measured");
        }
        if member.newest.len() == SAMPLES {
            member.newest.pop_front();
        }
        member.newest.push_back(link);
        let of_region = state.regions.entry(member.region.clone());
        let of_region = of_region.or_insert(link.round_trip);
        let shortest = link.round_trip.min(*of_region);
        *of_region = member.reliable_round_trip().unwrap_or(shortest);
    }

    /// Takes the region of each member, and forgets all other nodes.
    pub fn set_members(&self, regions: BTreeMap<NodeId, String>) {
        let members = &mut lock(&self.0).members;
        members.retain(|node, _| regions.contains_key(node));
        for (node, region) in regions {
            members.entry(node).or_default().region = region;
        }
    }

    /// The shortest recent round trip to a member, once there are so many measurements that one slow answer does not count.
    #[must_use]
    pub fn steady_round_trip(&self, node: NodeId) -> Option<Duration> {
        let state = lock(&self.0);
        let member = state
            .members
            .get(&node)
            .filter(|member| member.newest.len() == SAMPLES)?;
        Some(member.best()?.round_trip)
    }
}

impl Measurements {
    fn reliable_round_trip(&self) -> Option<Duration> {
        let best = self
            .best()
            .filter(|_| self.newest.len() >= RELIABLE_SAMPLES)?;
        Some(best.round_trip)
    }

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

    #[test]
    fn unmeasured_member_has_the_round_trip_of_its_region() {
        let links = Links::default();
        let regions = [(1, "ap"), (2, "ap"), (3, "us")];
        links.set_members(regions.map(|(node, name)| (node, name.to_owned())).into());
        let link = |millis| Link {
            round_trip: Duration::from_millis(millis),
            clock_skew_us: 0,
        };
        links.add(1, link(960));
        links.add(1, link(240));
        assert_eq!(links.round_trip(2), Duration::from_millis(240));
        assert_eq!(links.estimate(3), None);
        // The first answer of a member comes over a new connection.
        links.add(2, link(960));
        assert_eq!(links.round_trip(2), Duration::from_millis(240));
    }
}
