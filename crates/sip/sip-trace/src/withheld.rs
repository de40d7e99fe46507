//! The `Call-ID`s whose messages must not go to Homer.

use std::collections::{HashSet, VecDeque};
use std::sync::{Arc, Mutex, MutexGuard};

use ahash::RandomState;
use tandem_tasks::lock;

/// The most `Call-ID`s; the oldest is forgotten first. The queue to Homer holds as many messages, and each `Call-ID`
/// has at least one, so none is forgotten while its message waits.
const MAX_CALL_IDS: usize = 65_536;

/// Clones share the set. The traces cannot serve for this, because the capture may be off while Homer is on.
#[derive(Clone, Default)]
pub(crate) struct Withheld {
    hasher: RandomState,
    hashes: Arc<Mutex<Hashes>>,
}

/// Has only hashes, because a `Call-ID` is often long, and may contain the address of a phone.
#[derive(Default)]
struct Hashes {
    all: HashSet<u64, RandomState>,
    /// The oldest first.
    order: VecDeque<u64>,
}

impl Withheld {
    pub(crate) fn insert(&self, call_id: &[u8]) {
        let hash = self.hasher.hash_one(call_id);
        let mut hashes = self.locked();
        if hashes.all.insert(hash) {
            hashes.order.push_back(hash);
        }
        if hashes.order.len() > MAX_CALL_IDS
            && let Some(oldest) = hashes.order.pop_front()
        {
            hashes.all.remove(&oldest);
        }
    }

    pub(crate) fn remove(&self, call_id: &[u8]) {
        self.locked().all.remove(&self.hasher.hash_one(call_id));
    }

    pub(crate) fn contains(&self, call_id: &[u8]) -> bool {
        self.locked().all.contains(&self.hasher.hash_one(call_id))
    }

    fn locked(&self) -> MutexGuard<'_, Hashes> {
        lock(&self.hashes)
    }
}
