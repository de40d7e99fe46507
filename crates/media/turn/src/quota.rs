use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard};

use tandem_tasks::lock;

/// Limits the use of a resource, in total and for each key.
pub(crate) struct Quota<K> {
    max_total: usize,
    max_per_key: usize,
    usage: Mutex<Usage<K>>,
}

struct Usage<K> {
    total: usize,
    by_key: BTreeMap<K, usize>,
}

/// One unit of a [`Quota`], which is returned on drop.
pub(crate) struct Permit<K: Ord> {
    quota: Arc<Quota<K>>,
    key: K,
}

impl<K> Quota<K> {
    pub(crate) fn new(max_total: usize, max_per_key: usize) -> Arc<Self> {
        Arc::new(Self {
            max_total,
            max_per_key,
            usage: Mutex::new(Usage {
                total: 0,
                by_key: BTreeMap::new(),
            }),
        })
    }

    /// `None` if the key or all keys together have their maximum.
    pub(crate) fn acquire(self: &Arc<Self>, key: K) -> Option<Permit<K>>
    where
        K: Ord + Clone,
    {
        let mut usage = self.usage();
        let used = usage.by_key.get(&key).copied().unwrap_or(0);
        if used >= self.max_per_key || usage.total >= self.max_total {
            return None;
        }
        usage.total += 1;
        usage.by_key.insert(key.clone(), used + 1);
        Some(Permit {
            quota: Arc::clone(self),
            key,
        })
    }

    fn usage(&self) -> MutexGuard<'_, Usage<K>> {
        lock(&self.usage)
    }
}

impl<K: Ord> Drop for Permit<K> {
    fn drop(&mut self) {
        let mut usage = self.quota.usage();
        usage.total -= 1;
        match usage.by_key.get_mut(&self.key) {
            Some(used @ 2..) => *used -= 1,
            _ => drop(usage.by_key.remove(&self.key)),
        }
    }
}
