//! Logs the elections that this node takes part in or learns of. openraft's own log is off.

use std::sync::Arc;

use openraft::async_runtime::watch::WatchReceiver;

use crate::context::NodeContext;
use crate::types::NodeId;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Election {
    /// Only after a successful pre-vote, so a node that is cut off does not fill its log.
    Candidacy {
        term: u64,
    },
    Won {
        term: u64,
        leader: NodeId,
    },
}

/// Runs until it is aborted, or Raft stops.
pub(crate) async fn log_elections(context: Arc<NodeContext>) {
    let mut changes = context.raft.server_metrics();
    let mut logged = None;
    loop {
        let election = {
            let server = changes.borrow_and_update();
            let term = server.vote.leader_id.term;
            match server.current_leader.filter(|_| server.vote.committed) {
                Some(leader) => Some(Election::Won {
                    term,
                    leader: leader.node,
                }),
                // The vote is the stored one, which names this node and its new term only after the write.
                None if server.state.is_candidate()
                    && !server.vote.committed
                    && server.vote.leader_id.voted_for == server.id =>
                {
                    Some(Election::Candidacy { term })
                }
                None => None,
            }
        };
        if let Some(election) = election
            && logged.replace(election) != Some(election)
        {
            match election {
                Election::Candidacy { term } => {
                    tracing::info!(term, "this node stands for election");
                }
                Election::Won { term, leader } => {
                    tracing::info!(term, leader, "a leader is elected");
                }
            }
        }
        if changes.changed().await.is_err() {
            return;
        }
    }
}
