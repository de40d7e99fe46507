//! Compares this node's wall clock with those of the other members and of the shared database.
//!
//! A clock that is far ahead makes all data look expired. So everything that deletes by age takes its time from
//! [`ClockCheck::confirmed_now`], and waits while that fails. A clock that is far behind makes new data look expired, so
//! the node's time never falls below [`ClockCheck::earliest_time`].

use std::collections::BTreeMap;
use std::fmt;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use tandem_model::{AnchoredClock, Timestamp};
use tandem_tasks::{coarse_sleep, lock};

use crate::NodeId;

/// Clocks within this distance agree. A node may also join its cluster with such a clock.
const MAX_SKEW: Duration = Duration::from_secs(60);
/// A member's clock no longer counts once another one was read this much later, because it may have been set since.
const MAX_READING_LAG: Duration = Duration::from_secs(60);
const RETRY_INTERVAL: Duration = Duration::from_secs(1);

/// The other clocks that this node has read. Clones share them. The default is for a single node without PostgreSQL,
/// which has only its own clock to believe.
#[derive(Clone, Default)]
pub struct ClockCheck(Arc<Mutex<Readings>>);

/// Why this node's clock must not decide that data has expired.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ClockDoubt {
    /// This process has not read the clock of the database yet, or without one, that of any other member.
    Unconfirmed,
    /// At least half of the known clocks in the cluster, counting this node's, differ from it.
    DiffersFromCluster,
    /// The clock of the shared database differs.
    DiffersFromDatabase,
}

/// The readings run on with the monotonic clock, so a jump of this node's wall clock shows before the next reading.
#[derive(Default)]
struct Readings {
    /// All other members, with `None` until their first reading.
    members: BTreeMap<NodeId, Option<AnchoredClock>>,
    has_database: bool,
    database: Option<AnchoredClock>,
}

impl ClockCheck {
    /// The present time, for deletions by age. If the cluster or the database is a little behind, this is their time.
    ///
    /// # Errors
    /// If nothing must be deleted now. That is normal for a moment after the start.
    pub fn confirmed_now(&self) -> Result<Timestamp, ClockDoubt> {
        lock(&self.0).confirm(tandem_telemetry::host_time(), Instant::now())
    }

    /// A clock that is 60 s behind the time which most known clocks of voters and the database have reached. This node's
    /// clock counts as one that has not, so the result is `None` with fewer than two others, and no single clock can move it.
    /// Gateways do not count, because a few hostile ones could then let every key expire.
    #[must_use]
    pub fn earliest_time(
        &self,
        is_voter: impl Fn(NodeId) -> bool,
        now: Instant,
    ) -> Option<AnchoredClock> {
        let readings = lock(&self.0);
        let mut others: Vec<_> = readings
            .member_times(now)
            .filter(|(node, _)| is_voter(*node))
            .map(|(_, time)| time)
            .collect();
        others.extend(readings.database.map(|clock| clock.time_at(now)));
        others.sort_unstable();
        let clocks = others.len() + 1;
        let majority = clocks / 2 + 1;
        let reached = others[others.len().checked_sub(majority)?];
        Some(AnchoredClock::new(reached.saturating_sub(MAX_SKEW), now))
    }

    /// Waits until [`Self::confirmed_now`] succeeds, which may be never.
    pub async fn wait_for_confirmation(&self) -> Timestamp {
        loop {
            match self.confirmed_now() {
                Ok(now) => return now,
                Err(_) => coarse_sleep(RETRY_INTERVAL).await,
            }
        }
    }

    /// Replaces the reading of a member's clock. Ignores other nodes.
    pub fn note_member(&self, node: NodeId, clock: AnchoredClock) {
        if let Some(reading) = lock(&self.0).members.get_mut(&node) {
            *reading = Some(clock);
        }
    }

    /// Makes all deletions wait for [`Self::note_database`].
    pub fn expect_database(&self) {
        lock(&self.0).has_database = true;
    }

    /// Replaces the reading of the shared database's clock.
    pub fn note_database(&self, clock: AnchoredClock) {
        lock(&self.0).database = Some(clock);
    }

    pub(crate) fn set_members(&self, others: impl Iterator<Item = NodeId>) {
        let members = &mut lock(&self.0).members;
        *members = others
            .map(|node| (node, members.get(&node).copied().flatten()))
            .collect();
    }
}

impl Readings {
    fn confirm(&self, own: Timestamp, now: Instant) -> Result<Timestamp, ClockDoubt> {
        let agrees = |time: &Timestamp| time.abs_diff(own) <= MAX_SKEW;
        let database = self.database.map(|clock| clock.time_at(now));
        if database.is_some_and(|time| !agrees(&time)) {
            return Err(ClockDoubt::DiffersFromDatabase);
        }
        let mut cluster: Vec<_> = self.member_times(now).map(|(_, time)| time).collect();
        let awaits_member = cluster.is_empty() && !self.members.is_empty();
        if database.is_none() && (self.has_database || awaits_member) {
            return Err(ClockDoubt::Unconfirmed);
        }
        cluster.push(own);
        if 2 * cluster.iter().copied().filter(agrees).count() <= cluster.len() {
            return Err(ClockDoubt::DiffersFromCluster);
        }
        cluster.sort_unstable();
        // A majority agrees with this node, so the median does too.
        let median = cluster[(cluster.len() - 1) / 2];
        Ok(own.min(median).min(database.unwrap_or(own)))
    }

    fn member_times(&self, now: Instant) -> impl Iterator<Item = (NodeId, Timestamp)> {
        let latest = self
            .members
            .values()
            .flatten()
            .map(|clock| clock.read_at())
            .max();
        self.members
            .iter()
            .filter_map(|(node, clock)| Some((*node, (*clock)?)))
            .filter(move |(_, clock)| Some(clock.read_at() + MAX_READING_LAG) >= latest)
            .map(move |(node, clock)| (node, clock.time_at(now)))
    }
}

impl fmt::Display for ClockDoubt {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let other = match self {
            Self::Unconfirmed => {
                return formatter.write_str("it has not compared its clock with PostgreSQL or with another node since its start");
            }
            Self::DiffersFromCluster => "the cluster's",
            Self::DiffersFromDatabase => "PostgreSQL's",
        };
        let seconds = MAX_SKEW.as_secs();
        write!(
            formatter,
            "its clock differs from {other} by more than {seconds} s"
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const DAY: u64 = 86_400;
    const NOON: u64 = 20_000 * DAY + DAY / 2;

    fn time(seconds: u64) -> Timestamp {
        Timestamp::default().saturating_add(Duration::from_secs(seconds))
    }

    /// A node in a cluster of five, which has read the clocks of some members at `now`.
    fn with_members(seconds: &[u64], now: Instant) -> ClockCheck {
        let check = ClockCheck::default();
        check.set_members(2..=5);
        for (node, &seconds) in (2..).zip(seconds) {
            check.note_member(node, AnchoredClock::new(time(seconds), now));
        }
        check
    }

    fn confirm(check: &ClockCheck, own: u64, now: Instant) -> Result<Timestamp, ClockDoubt> {
        lock(&check.0).confirm(time(own), now)
    }

    #[test]
    fn majority_of_the_known_clocks_decides() {
        let now = Instant::now();
        for (members, expected) in [
            (&[][..], Err(ClockDoubt::Unconfirmed)),
            (&[NOON], Ok(NOON)),
            (&[NOON - 45, NOON - 45], Ok(NOON - 45)),
            (&[NOON + 45, NOON + 45], Ok(NOON)),
            (&[NOON, NOON - DAY], Ok(NOON)),
            (&[NOON - DAY], Err(ClockDoubt::DiffersFromCluster)),
            (&[NOON + 61, NOON + 61], Err(ClockDoubt::DiffersFromCluster)),
        ] {
            let confirmed = confirm(&with_members(members, now), NOON, now);
            assert_eq!(confirmed, expected.map(time), "{members:?}");
        }
    }

    fn earliest(check: &ClockCheck, now: Instant) -> Option<Timestamp> {
        check
            .earliest_time(|_| true, now)
            .map(|clock| clock.time_at(now))
    }

    #[test]
    fn only_a_majority_sets_the_earliest_time() {
        let now = Instant::now();
        for (members, expected) in [
            (&[][..], None),
            (&[NOON + DAY], None),
            (&[NOON, NOON], Some(NOON - 60)),
            (&[NOON + DAY, NOON], Some(NOON - 60)),
            (&[NOON + DAY, NOON + DAY, NOON], Some(NOON - 60)),
            (&[NOON + DAY, NOON, NOON, NOON - DAY], Some(NOON - 60)),
        ] {
            let check = with_members(members, now);
            assert_eq!(earliest(&check, now), expected.map(time), "{members:?}");
        }
    }

    #[test]
    fn gateways_do_not_set_the_earliest_time() {
        let now = Instant::now();
        let check = with_members(&[NOON, NOON + DAY, NOON + DAY, NOON + DAY], now);
        assert!(check.earliest_time(|node| node == 2, now).is_none());
    }

    #[test]
    fn database_sets_the_earliest_time_only_with_a_member() {
        let now = Instant::now();
        let check = with_members(&[], now);
        check.note_database(AnchoredClock::new(time(NOON + DAY), now));
        assert_eq!(earliest(&check, now), None);
        check.note_member(2, AnchoredClock::new(time(NOON), now));
        assert_eq!(earliest(&check, now), Some(time(NOON - 60)));
    }

    #[test]
    fn jump_of_the_own_clock_shows_without_a_new_reading() {
        let now = Instant::now();
        let check = with_members(&[NOON, NOON], now);
        let tomorrow = now + Duration::from_secs(DAY);
        assert_eq!(confirm(&check, NOON + DAY, tomorrow), Ok(time(NOON + DAY)));
        assert_eq!(
            confirm(&check, NOON + DAY, now),
            Err(ClockDoubt::DiffersFromCluster)
        );
    }

    #[test]
    fn old_readings_and_removed_members_do_not_count() {
        let then = Instant::now();
        let check = with_members(&[NOON - DAY; 4], then);
        let now = then + 2 * MAX_READING_LAG;
        check.note_member(2, AnchoredClock::new(time(NOON), now));
        assert_eq!(confirm(&check, NOON, now), Ok(time(NOON)));

        check.set_members(std::iter::empty());
        assert_eq!(confirm(&check, NOON + DAY, now), Ok(time(NOON + DAY)));
    }

    #[test]
    fn database_confirms_or_overrules() {
        let now = Instant::now();
        let single = ClockCheck::default();
        single.expect_database();
        assert_eq!(confirm(&single, NOON, now), Err(ClockDoubt::Unconfirmed));
        single.note_database(AnchoredClock::new(time(NOON - 5), now));
        assert_eq!(confirm(&single, NOON, now), Ok(time(NOON - 5)));

        let member = with_members(&[NOON, NOON], now);
        member.note_database(AnchoredClock::new(time(NOON - DAY), now));
        assert_eq!(
            confirm(&member, NOON, now),
            Err(ClockDoubt::DiffersFromDatabase)
        );
    }
}
