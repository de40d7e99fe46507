//! Which members this node probes fast: those that it shares a call or a room with.

use std::collections::BTreeMap;

use tandem_consensus::NodeId;
use tokio::sync::watch;

/// The members that are watched closely, each with the number of its [`CloseWatch`]es.
#[derive(Default)]
pub(super) struct CloseWatches(watch::Sender<BTreeMap<NodeId, usize>>);

/// Keeps the fast probes of a member running until it is dropped.
#[must_use = "the member is only watched closely while this value lives"]
pub struct CloseWatch {
    node: NodeId,
    counts: watch::Sender<BTreeMap<NodeId, usize>>,
}

impl CloseWatches {
    /// Changes when a member gets its first watch, or loses its last.
    pub(super) fn subscribe(&self) -> watch::Receiver<BTreeMap<NodeId, usize>> {
        self.0.subscribe()
    }

    pub(super) fn add(&self, node: NodeId) -> CloseWatch {
        self.0.send_if_modified(|counts| {
            let count = counts.entry(node).or_default();
            *count += 1;
            *count == 1
        });
        CloseWatch {
            node,
            counts: self.0.clone(),
        }
    }
}

impl Drop for CloseWatch {
    fn drop(&mut self) {
        self.counts.send_if_modified(|counts| {
            let count = counts.entry(self.node).or_default();
            *count = count.saturating_sub(1);
            *count == 0 && counts.remove(&self.node).is_some()
        });
    }
}
