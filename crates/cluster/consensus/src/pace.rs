//! Chooses between the timeouts for one data centre and the slower ones for voters in several regions. That choice is
//! the node's *pace*: fast, or slow with all timeouts multiplied by `SLOW_FACTOR`.
//!
//! The leader measures its heartbeats, and sends its choice with each request. A node that has not heard a leader goes
//! by the regions of the voters.

use std::sync::{Mutex, MutexGuard};
use std::time::Duration;

use tandem_tasks::lock;
use tokio::sync::Notify;
use tokio::time::Instant;

/// How far the voters are apart. Followers adopt the choice of their leader.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub enum Distance {
    /// Far if the voters have different regions, unless they all answer within 25 ms.
    #[default]
    Auto,
    /// In one data centre, up to 60 ms.
    Local,
    /// In several regions, up to 300 ms.
    Regions,
}

/// How much longer all timeouts are between regions. openraft gives a heartbeat one interval to be answered, and five
/// intervals leave room for a round trip of 300 ms.
pub(crate) const SLOW_FACTOR: u32 = 5;

/// The longest answer to a heartbeat that counts as near.
const NEAR_ROUND_TRIP: Duration = Duration::from_millis(25);

/// How long all heartbeats must have been near until the leader speeds up.
const LEADER_SETTLES: Duration = Duration::from_secs(2);

/// How long all heartbeats must have been near until the leader tells its followers to speed up. They switch later than
/// the leader, because with fast timeouts they would take a heartbeat at the slow interval for a lost one.
const FOLLOWERS_SETTLE: Duration = Duration::from_secs(3);

/// How long a measurement or the leader's choice holds: several slow heartbeats, or several fast elections.
const EXPIRY: Duration = Duration::from_secs(2);

/// The factor for the timeouts of one node.
pub(crate) struct Pace {
    distance: Distance,
    state: Mutex<State>,
    sped_up: Notify,
}

#[derive(Default)]
struct State {
    /// Whether the voters are in more than one region.
    spans_regions: bool,
    /// The leader's present series of near heartbeats.
    near: Option<Series>,
    /// The last choice of another leader.
    told: Option<Choice>,
}

#[derive(Clone, Copy)]
struct Series {
    first: Instant,
    last: Instant,
}

#[derive(Clone, Copy)]
struct Choice {
    is_slow: bool,
    at: Instant,
}

impl Pace {
    pub(crate) fn new(distance: Distance) -> Self {
        Self {
            distance,
            state: Mutex::default(),
            sped_up: Notify::new(),
        }
    }

    pub(crate) fn factor(&self) -> u32 {
        if self.is_slow() { SLOW_FACTOR } else { 1 }
    }

    /// A timeout for one data centre, at the present pace.
    pub(crate) fn stretch(&self, timeout: Duration) -> Duration {
        timeout * self.factor()
    }

    pub(crate) fn is_slow(&self) -> bool {
        let state = self.state();
        match state.told.filter(|told| told.at.elapsed() < EXPIRY) {
            Some(told) => told.is_slow,
            None => self.own_choice(&state, LEADER_SETTLES),
        }
    }

    /// The choice that this node sends as leader.
    pub(crate) fn is_slow_for_followers(&self) -> bool {
        self.is_slow() || self.own_choice(&self.state(), FOLLOWERS_SETTLE)
    }

    pub(crate) fn set_spans_regions(&self, spans_regions: bool) {
        self.state().spans_regions = spans_regions;
    }

    /// Adopts the choice of the leader.
    pub(crate) fn follow(&self, is_slow: bool) {
        let at = Instant::now();
        self.state().told = Some(Choice { is_slow, at });
    }

    /// Notes the round trip of a heartbeat to a voter; `None` if no answer came.
    pub(crate) fn observe(&self, round_trip: Option<Duration>) {
        let was_slow = self.is_slow();
        self.extend_series(round_trip);
        if was_slow && !self.is_slow() {
            self.sped_up.notify_one();
        }
    }

    /// Waits until a heartbeat has made this leader's pace fast. For one task only.
    pub(crate) async fn sped_up(&self) {
        self.sped_up.notified().await;
    }

    fn extend_series(&self, round_trip: Option<Duration>) {
        let mut state = self.state();
        if round_trip.is_none_or(|round_trip| round_trip > NEAR_ROUND_TRIP) {
            state.near = None;
            // The former leader may have chosen the fast pace just before the voters moved apart.
            state.told.take_if(|told| !told.is_slow);
            return;
        }
        let last = Instant::now();
        // A series that has expired begins anew, because nothing is known about the time in between.
        let first = state.series().map_or(last, |series| series.first);
        state.near = Some(Series { first, last });
    }

    /// Whether the pace is slow by this node's own knowledge. `settles` is how long heartbeats must have been near.
    fn own_choice(&self, state: &State, settles: Duration) -> bool {
        match self.distance {
            Distance::Local => false,
            Distance::Regions => true,
            Distance::Auto => {
                let has_settled = |series: Series| series.last - series.first >= settles;
                state.spans_regions && !state.series().is_some_and(has_settled)
            }
        }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        lock(&self.state)
    }
}

impl State {
    fn series(&self) -> Option<Series> {
        self.near.filter(|series| series.last.elapsed() < EXPIRY)
    }
}

#[cfg(test)]
mod tests {
    use tokio::time::advance;

    use super::*;

    fn in_regions() -> Pace {
        let pace = Pace::new(Distance::Auto);
        pace.set_spans_regions(true);
        pace
    }

    async fn near_heartbeats(pace: &Pace, count: u32) {
        for _ in 0..count {
            pace.observe(Some(Duration::from_millis(2)));
            advance(Duration::from_millis(500)).await;
        }
    }

    #[tokio::test(start_paused = true)]
    async fn leader_speeds_up_before_its_followers() {
        let pace = in_regions();
        near_heartbeats(&pace, 4).await;
        assert!(pace.is_slow());
        near_heartbeats(&pace, 1).await;
        assert!(!pace.is_slow() && pace.is_slow_for_followers());
        near_heartbeats(&pace, 2).await;
        assert!(!pace.is_slow_for_followers());
    }

    #[tokio::test(start_paused = true)]
    async fn one_late_heartbeat_slows_down() {
        for round_trip in [None, Some(Duration::from_millis(26))] {
            let pace = in_regions();
            near_heartbeats(&pace, 8).await;
            pace.observe(round_trip);
            assert!(pace.is_slow());
        }
    }

    #[tokio::test(start_paused = true)]
    async fn follower_without_leader_slows_down() {
        let pace = in_regions();
        pace.follow(false);
        assert!(!pace.is_slow());
        advance(EXPIRY).await;
        assert!(pace.is_slow());
    }

    #[test]
    fn one_region_stays_fast() {
        let pace = Pace::new(Distance::Auto);
        pace.observe(None);
        assert_eq!(pace.factor(), 1);
    }
}
