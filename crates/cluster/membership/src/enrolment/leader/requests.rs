//! Notes which nodes have sent the leader a request to enrol or to announce themselves. The sweeper takes that as a
//! sign of life, because a node that is still joining sends no heartbeats.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard};

use tandem_consensus::NodeId;
use tandem_tasks::lock;

/// Has at most one entry for each enrolled node.
#[derive(Default)]
pub(super) struct Requests(Mutex<BTreeMap<NodeId, Arc<()>>>);

/// Its node counts as present until this is dropped, because a request may wait behind those of many others.
pub(super) struct OpenRequest {
    _reference: Arc<()>,
}

impl Requests {
    pub(super) fn open(&self, node: NodeId) -> OpenRequest {
        OpenRequest {
            _reference: Arc::clone(self.lock().entry(node).or_default()),
        }
    }

    /// The nodes that have had an open request at any time since this method last ran.
    pub(super) fn take_senders(&self) -> BTreeSet<NodeId> {
        let mut requests = self.lock();
        let senders = requests.keys().copied().collect();
        requests.retain(|_, references| Arc::strong_count(references) > 1);
        senders
    }

    fn lock(&self) -> MutexGuard<'_, BTreeMap<NodeId, Arc<()>>> {
        // The map is valid after each operation.
        lock(&self.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn request_counts_until_the_round_after_its_end() {
        let requests = Requests::default();
        let slow = requests.open(2);
        drop(requests.open(3));
        assert_eq!(requests.take_senders(), [2, 3].into());
        assert_eq!(requests.take_senders(), [2].into());
        drop(slow);
        assert_eq!(requests.take_senders(), [2].into());
        assert!(requests.take_senders().is_empty());
    }
}
