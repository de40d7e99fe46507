//! Decides when the leader restarts the replication to a member that answers, is behind and does not advance.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use tokio::time::Instant;

use crate::types::RaftId;

/// How long a member may stay at the same entry. Far longer than openraft's pauses between two requests.
const STALL_TIMEOUT: Duration = Duration::from_secs(3);

/// The timeout doubles up to this while restarts do not help, so that a slow read of the log can finish.
const MAX_STALL_TIMEOUT: Duration = Duration::from_secs(24);

/// The members that were behind in the last round of the supervisor.
#[derive(Default)]
pub(super) struct Stalls(BTreeMap<RaftId, Stall>);

struct Stall {
    matched_index: Option<u64>,
    since: Instant,
    timeout: Duration,
}

impl Stalls {
    /// Takes the members that answer and are behind, each with its last entry. Returns those that are due for a restart.
    pub(super) fn observe(
        &mut self,
        behind: impl Iterator<Item = (RaftId, Option<u64>)>,
        now: Instant,
    ) -> BTreeSet<RaftId> {
        let mut earlier = std::mem::take(&mut self.0);
        let mut due = BTreeSet::new();
        for (id, matched_index) in behind {
            let mut stall = earlier
                .remove(&id)
                .filter(|stall| stall.matched_index == matched_index)
                .unwrap_or(Stall {
                    matched_index,
                    since: now,
                    timeout: STALL_TIMEOUT,
                });
            if now >= stall.since + stall.timeout {
                due.insert(id);
                stall.since = now;
                stall.timeout = MAX_STALL_TIMEOUT.min(2 * stall.timeout);
            }
            self.0.insert(id, stall);
        }
        due
    }
}
