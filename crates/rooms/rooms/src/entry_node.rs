//! The other nodes that this node shares rooms with.

use std::collections::BTreeMap;

use tandem_model::Region;
use tokio::sync::watch;

/// Another node, through which a participant of a room here is connected: the gateway of a caller, or the node that a
/// WebRTC client has reached. The room's audio passes that node.
pub struct EntryNode {
    region: Option<Region>,
    sharing: Sharing,
}

impl EntryNode {
    pub(crate) fn new(sharing: Sharing, region: Option<Region>) -> Self {
        Self { region, sharing }
    }

    pub(crate) fn id(&self) -> u64 {
        self.sharing.node
    }

    /// `None` if the node has no region, or is not known here.
    #[must_use]
    pub fn region(&self) -> Option<&Region> {
        self.region.as_ref()
    }
}

/// Counts the participants that connect this node with each other node, in either direction.
#[derive(Default)]
pub(crate) struct SharedNodes(watch::Sender<BTreeMap<u64, usize>>);

/// Counts as a room that is shared with another node, until it is dropped.
#[must_use = "the room only counts as shared while this value lives"]
pub struct Sharing {
    node: u64,
    counts: watch::Sender<BTreeMap<u64, usize>>,
}

impl SharedNodes {
    pub(crate) fn add(&self, node: u64) -> Sharing {
        self.0.send_if_modified(|counts| {
            let count = counts.entry(node).or_default();
            *count += 1;
            *count == 1
        });
        Sharing {
            node,
            counts: self.0.clone(),
        }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.borrow().is_empty()
    }

    /// Signals only changes in the set of nodes, not in their counts.
    pub(crate) fn watch(&self) -> watch::Receiver<BTreeMap<u64, usize>> {
        self.0.subscribe()
    }
}

impl Drop for Sharing {
    fn drop(&mut self) {
        self.counts.send_if_modified(|counts| {
            let count = counts.entry(self.node).or_default();
            *count = count.saturating_sub(1);
            *count == 0 && counts.remove(&self.node).is_some()
        });
    }
}
