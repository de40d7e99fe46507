//! Deals with the calls that an earlier or a lost process has left.
//!
//! A call is *abandoned* if a database has it as answered and not ended, and its process has stopped writing. Its
//! record then gets an *estimated end*: the time of that process's last heartbeat.

use std::collections::HashSet;
use std::time::Duration;

use tandem_call_log::CallQuery;
use tandem_control_plane::ControlPlane;
use tokio::time::{Instant, MissedTickBehavior, interval_at};

use super::RecordPeers;
use super::service::known_here;
use crate::{AbandonedCall, CallStore, Scope, Search, Table};

/// The time that failover gets to continue a call or to report its end. Its re-INVITE alone may take 8 s.
const FAILOVER_TIME: Duration = Duration::from_secs(15);
const CHECK_INTERVAL: Duration = Duration::from_secs(5);
/// A member that was heard within this time and does not answer has probably only stalled.
const LONGEST_STALL: Duration = Duration::from_secs(10);
/// Estimates wait for stalled members at most this many checks in a row, because a member may stay in that state.
const MAX_POSTPONED_CHECKS: u32 = 6;
/// The number of ended calls that return to memory at a start.
const RECALLED_CALLS: usize = 1_000;

/// Gives a record to each answered call whose process is lost, unless a node continues it or has its end. Runs until it
/// is aborted.
///
/// Failover reports most of these calls itself. It cannot if it is off, or if a call ended just before the crash.
pub(super) async fn close_abandoned_calls(
    peers: RecordPeers,
    max_outage: Duration,
    is_continued: impl Fn(&str) -> bool,
) {
    let store = peers.store();
    let started = Instant::now();
    let longest_failover = max_outage + FAILOVER_TIME;
    let mut checks = interval_at(started + FAILOVER_TIME, CHECK_INTERVAL);
    checks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let mut patience = Patience::default();
    loop {
        checks.tick().await;
        let mut abandoned = store.abandoned(longest_failover).await;
        // Between two attempts to take it over, a call is live at no node. A record here would report it as lost.
        if started.elapsed() < longest_failover {
            abandoned.retain(|call| !is_continued(call.record.id.as_str()));
        }
        if abandoned.is_empty() {
            patience = Patience::default();
            continue;
        }
        let keys: Vec<_> = abandoned.iter().map(AbandonedCall::key).collect();
        let (here, elsewhere) = tokio::join!(
            known_here(&peers, keys.clone()),
            peers.known_at(keys, |_| true)
        );
        let known: HashSet<String> = here
            .into_iter()
            .chain(elsewhere.replies)
            .map(|key| key.call_id)
            .collect();
        let (known, mut lost): (Vec<_>, Vec<_>) = abandoned
            .into_iter()
            .partition(|call| known.contains(&call.key().call_id));
        let missing = elsewhere.missing_nodes.iter();
        let heartbeats = missing.filter_map(|node| peers.nodes().heartbeat_of(*node));
        if patience.postpones(heartbeats.map(|(_, silence)| silence)) {
            lost.clear();
        }
        if let Err(error) = store.close_abandoned(lost, known).await {
            tracing::debug!(%error, "abandoned calls stay open until the next check");
        }
    }
}

/// Decides whether estimates wait for the next check.
///
/// A former replica keeps the open calls whose ends have gone to its successor, and their process seems silent to it. If
/// it estimated while the nodes with these ends stall, it would report a loss, and count each call a second time.
#[derive(Default)]
struct Patience {
    postponed_checks: u32,
}

impl Patience {
    /// `silences` says for how long each member that has not answered was not heard.
    fn postpones(&mut self, silences: impl IntoIterator<Item = Duration>) -> bool {
        let has_stall = silences.into_iter().any(|silence| silence < LONGEST_STALL);
        let postpones = has_stall && self.postponed_checks < MAX_POSTPONED_CHECKS;
        self.postponed_checks = if postpones {
            self.postponed_checks + 1
        } else {
            0
        };
        postpones
    }
}

/// Brings the latest calls of this node back to memory, for the interfaces that read only the `CallLog`.
pub(super) async fn recall_latest_calls(store: CallStore, plane: ControlPlane) {
    let latest = Search::new(Table::Calls, &CallQuery::default(), None, RECALLED_CALLS);
    let mut calls = store.reader(Scope::All).await.search(latest).await;
    calls.sort_by_key(|call| call.record.times.ended);
    // Another node may have a better record than an estimated one.
    calls.retain(|call| call.node_id == plane.node_id() && !call.record.is_end_estimated());
    calls.retain(|call| call.record.times.ended < Some(store.opened_at()));
    for call in calls {
        plane.calls().recall(&call.record);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const STALLED: Duration = Duration::from_millis(600);
    const LOST: Duration = Duration::from_secs(75);

    #[test]
    fn estimates_wait_for_a_stalled_member_but_not_for_a_lost_one() {
        let mut patience = Patience::default();
        assert!(!patience.postpones([]));
        assert!(!patience.postpones([LOST]));
        assert!(patience.postpones([LOST, STALLED]));
        assert!(!patience.postpones([LOST]));
    }

    #[test]
    fn member_that_never_answers_only_delays_the_estimates() {
        let mut patience = Patience::default();
        for _ in 0..2 {
            for _ in 0..MAX_POSTPONED_CHECKS {
                assert!(patience.postpones([STALLED]));
            }
            assert!(!patience.postpones([STALLED]));
        }
    }
}
