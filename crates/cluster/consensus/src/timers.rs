//! Runs openraft's ticks only while an election may be due.
//!
//! openraft looks at its timers five times in each heartbeat interval, and publishes its metrics each time. A leader
//! needs that only to send heartbeats, and a follower only once its leader has fallen silent.

use std::sync::Arc;
use std::time::Duration;

use openraft::async_runtime::watch::WatchReceiver;
use tokio::time::sleep;

use crate::context::NodeContext;

/// A follower with a slow disk waits this many times `election_max` for its leader. That outlasts the pause in which a
/// leader without a quorum sends no heartbeats.
const SLOW_DISK_LEASES: u32 = 5;

/// Runs until it is aborted, or Raft stops.
pub(crate) async fn drive_timers(context: Arc<NodeContext>) {
    let mut server = context.raft.server_metrics();
    let mut was_leader = false;
    loop {
        let is_leader = server.borrow_and_update().state.is_leader();
        if is_leader && !was_leader {
            // A majority has just voted. Otherwise, the first requests of the term would leave their receivers isolated.
            context.network.quorum_contact().note(Duration::ZERO);
        }
        was_leader = is_leader;
        let pause = if is_leader {
            lead(&context).await
        } else {
            follow(&context)
        };
        tokio::select! {
            () = sleep(pause) => {}
            // At the fast pace, the lease would lapse before the end of a slow pause.
            () = context.pace.sped_up() => {}
            changed = server.changed() => if changed.is_err() {
                return;
            },
        }
    }
}

/// Sends a heartbeat, and returns the time until the next.
async fn lead(context: &NodeContext) -> Duration {
    context.raft.runtime_config().tick(false);
    context.note_own_quorum();
    // A leader with a full disk lets the others elect a new one.
    if !context.space.is_full() {
        // If Raft has stopped, no heartbeat is needed.
        let _ = context.raft.trigger().heartbeat().await;
    }
    context.pace.stretch(context.timing.heartbeat)
}

/// Lets Raft tick unless the leader's lease holds, and returns the time until that must be decided again.
fn follow(context: &NodeContext) -> Duration {
    let lease = lease(context);
    let silence = context
        .freshness
        .silence()
        .filter(|silence| *silence < lease);
    context.raft.runtime_config().tick(silence.is_none());
    lease.saturating_sub(silence.unwrap_or_default())
}

/// How long this node's leader may be silent before Raft looks whether an election is due.
fn lease(context: &NodeContext) -> Duration {
    let election_max = context.timing.election_max;
    let raft_lease = context.pace.stretch(election_max);
    // A follower answers no heartbeat while it writes. If all disks are slow, the leader therefore loses its quorum and
    // pauses, and each pause would cause an election.
    if context.latency.estimate() > raft_lease {
        return SLOW_DISK_LEASES * raft_lease;
    }
    // Not stretched, because the pace may become fast at any time. An election begins `election_min` later at the earliest.
    election_max
}
