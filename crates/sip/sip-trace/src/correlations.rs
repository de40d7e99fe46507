//! The ids by which Homer links the calls of one conversation.

use std::collections::{HashMap, VecDeque};
use std::sync::{Arc, Mutex, MutexGuard};

use ahash::RandomState;
use tandem_tasks::lock;

/// The most ended calls that keep their id, for their last messages and for those in the queue.
const MAX_ENDED: usize = 16_384;

/// The correlation ids of the calls that have another one than their own `Call-ID`. Clones share them.
#[derive(Clone, Default)]
pub(crate) struct Correlations(Arc<Mutex<Table>>);

/// The gateway's limit of calls bounds the live ones.
#[derive(Default)]
struct Table {
    by_call_id: HashMap<Box<[u8]>, Arc<[u8]>, RandomState>,
    /// The oldest first.
    ended: VecDeque<Box<[u8]>>,
}

impl Correlations {
    pub(crate) fn insert(&self, call_id: &[u8], correlation_id: &[u8]) {
        let mut table = self.locked();
        table
            .by_call_id
            .insert(call_id.into(), correlation_id.into());
    }

    pub(crate) fn get(&self, call_id: &[u8]) -> Option<Arc<[u8]>> {
        self.locked().by_call_id.get(call_id).cloned()
    }

    pub(crate) fn note_end(&self, call_id: &[u8]) {
        let mut table = self.locked();
        if table.by_call_id.contains_key(call_id) {
            table.ended.push_back(call_id.into());
        }
        if table.ended.len() > MAX_ENDED
            && let Some(oldest) = table.ended.pop_front()
        {
            table.by_call_id.remove(&oldest);
        }
    }

    fn locked(&self) -> MutexGuard<'_, Table> {
        lock(&self.0)
    }
}
