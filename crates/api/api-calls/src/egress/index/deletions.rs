//! Applies the deletions that this node has missed while it was down or cut off.
//!
//! The deletion of a recording that an absent node may have leaves a *tombstone*, its id in the store of call records. A
//! node asks all others for these at its start, whenever a member comes back into reach, and periodically.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use tandem_api_base::context::Context;
use tandem_api_base::request::{ADMIN_SERVICE, Reply, Request};
use tandem_membership::nodes::Nodes;
use tandem_recorder::RecordingId;
use tandem_tasks::Backoff;
use tandem_wire::internal::RecordingIds;
use tokio::sync::watch;

use super::ClusterIndex;

/// The pauses between two searches. They begin short, because other nodes may not answer yet just after a start.
const PAUSES: Backoff = Backoff::new(Duration::from_secs(1), Duration::from_secs(300));
/// The searches after which this node serves its recordings, although a running member has not answered.
const MAX_ATTEMPTS: usize = 3;

pub(in crate::egress) struct MissedDeletions {
    pub(in crate::egress) index: ClusterIndex,
    pub(in crate::egress) nodes: Arc<Nodes>,
    /// False while this node may have recordings that are deleted. Readers and repairs wait for it.
    pub(in crate::egress) is_current: watch::Sender<bool>,
}

impl MissedDeletions {
    /// Never returns.
    pub(in crate::egress) async fn follow(&self) {
        loop {
            tokio::select! {
                () = self.keep_applying() => {}
                () = self.member_returns() => drop(self.is_current.send_replace(false)),
            }
        }
    }

    async fn keep_applying(&self) {
        let mut pauses = PAUSES;
        for attempt in 1.. {
            // Otherwise all nodes of a cluster that records nothing would keep asking each other.
            let is_complete = self.index.recorder.is_empty().await || self.apply().await;
            if is_complete || attempt >= MAX_ATTEMPTS {
                self.is_current.send_replace(true);
            }
            pauses.wait().await;
        }
    }

    /// Returns whether all running members have answered.
    async fn apply(&self) -> bool {
        let asked = Request::protobuf(&Context::default(), &RecordingIds::default());
        let method = (ADMIN_SERVICE, "FindDeletedOrphans");
        let (here, others) = tokio::join!(
            self.index.index.deleted_orphans(),
            self.index.forwarder.ask_other_nodes(method, &asked)
        );
        let deleted: BTreeSet<_> = others
            .into_iter()
            .flat_map(Reply::read::<RecordingIds>)
            .flat_map(|reply| reply.ids)
            .chain(here)
            .filter_map(|id| RecordingId::parse(&id))
            .collect();
        let recorder = &self.index.recorder;
        for id in recorder.copies().present(deleted).await {
            // The recorder reports a failure, and the next search tries again.
            let _ = recorder.delete(id).await;
        }
        let missing = asked.context.missing_nodes.ids();
        missing.is_disjoint(&self.running_members())
    }

    /// Waits until a member runs that did not before. This node cannot tell which of the two was away.
    async fn member_returns(&self) {
        let mut liveness = self.nodes.watch_liveness();
        let mut known = self.running_members();
        while liveness.changed().await.is_ok() {
            let running = self.running_members();
            if !running.is_subset(&known) {
                return;
            }
            known = running;
        }
        std::future::pending().await
    }

    fn running_members(&self) -> BTreeSet<u64> {
        let members = self.index.forwarder.other_members();
        members
            .into_iter()
            .filter_map(|(node, is_running)| is_running.then_some(node))
            .collect()
    }
}

impl Drop for MissedDeletions {
    /// The last hand-over of a node comes after the end of its API, and must not wait for a search.
    fn drop(&mut self) {
        self.is_current.send_replace(true);
    }
}
