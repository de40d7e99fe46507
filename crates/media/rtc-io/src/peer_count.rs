use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use crate::MAX_PEERS;

/// Counts the WebRTC connections of all threads, or their links: the clients whose connection and room are on different
/// nodes. A clone shares the count.
#[derive(Clone, Default)]
pub(crate) struct PeerCount(Arc<AtomicUsize>);

impl PeerCount {
    /// Counts one more, unless the node has [`MAX_PEERS`].
    pub(crate) fn try_add(&self) -> bool {
        let add = |count| (count < MAX_PEERS).then_some(count + 1);
        self.0
            .fetch_update(Ordering::Relaxed, Ordering::Relaxed, add)
            .is_ok()
    }

    pub(crate) fn remove(&self) {
        self.0.fetch_sub(1, Ordering::Relaxed);
    }
}

/// The counts that limit a node.
#[derive(Clone, Default)]
pub(crate) struct PeerCounts {
    pub(crate) connections: PeerCount,
    pub(crate) links: PeerCount,
}
