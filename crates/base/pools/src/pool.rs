//! Counts the units of each owner.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use tandem_health::{Check, Incident};
use tandem_limits::units_to_leave;
use tandem_model::PoolOwner;
use tandem_tasks::lock;

use crate::PoolKind;

/// How often a waiting owner asks for a unit. A queue would let an owner that has its share block the others.
const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// A number of units, such as streams or requests. Clones share them.
///
/// Any owner gets units until only the last eighth is free. From then on, an owner gets one only while it has fewer than
/// are free. So the largest owner is refused first, an owner without any only by a full pool, and no unit is taken away
/// from a call.
#[derive(Clone)]
pub struct Pool(Arc<Shared>);

struct Shared {
    kind: PoolKind,
    size: usize,
    counts: Mutex<Counts>,
}

struct Counts {
    free: usize,
    /// Has no entry for an owner without units, so the size of the pool bounds it.
    by_owner: HashMap<PoolOwner, usize>,
}

/// One unit, which returns to its pool when this is dropped.
#[must_use = "dropping it returns the unit"]
pub struct Permit {
    pool: Pool,
    owner: PoolOwner,
}

impl Pool {
    /// A pool of `size` free units.
    #[must_use]
    pub fn new(kind: PoolKind, size: usize) -> Self {
        let counts = Counts {
            free: size,
            by_owner: HashMap::new(),
        };
        Self(Arc::new(Shared {
            kind,
            size,
            counts: Mutex::new(counts),
        }))
    }

    /// Waits until the owner gets a unit. The requester limits the time.
    pub async fn acquire(&self, owner: &PoolOwner) -> Permit {
        self.acquire_up_to(owner, usize::MAX).await
    }

    /// Like [`Self::acquire`], but also waits while the owner has `max_units`.
    pub async fn acquire_up_to(&self, owner: &PoolOwner, max_units: usize) -> Permit {
        loop {
            if let Some(permit) = self.try_acquire_up_to(owner, max_units) {
                return permit;
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// Takes a unit without waiting. `None` if the owner has its share.
    #[must_use]
    pub fn try_acquire(&self, owner: &PoolOwner) -> Option<Permit> {
        self.try_acquire_up_to(owner, usize::MAX)
    }

    /// Like [`Self::try_acquire`], but also `None` if the owner has `max_units` already.
    #[must_use]
    pub fn try_acquire_up_to(&self, owner: &PoolOwner, max_units: usize) -> Option<Permit> {
        let mut counts = lock(&self.0.counts);
        let free = counts.free;
        let held = counts.by_owner.get(owner).copied().unwrap_or(0);
        let is_used_up = free <= units_to_leave(held, self.0.size);
        if is_used_up || held >= max_units {
            drop(counts);
            // The owner is left out, because it may be a client's address.
            tracing::debug!(pool = ?self.0.kind, held, free, "an owner has its share of a pool");
            if is_used_up {
                self.report_used_up();
            }
            return None;
        }
        counts.free -= 1;
        counts.by_owner.insert(owner.clone(), held + 1);
        Some(Permit {
            pool: self.clone(),
            owner: owner.clone(),
        })
    }

    fn report_used_up(&self) {
        let kind = self.0.kind;
        Incident::new(Check::LimitReached, "").raise(format_args!(
            "the pool \"{}\" is used up. Its size: {}",
            kind.unit(),
            kind.size()
        ));
    }
}

impl Drop for Permit {
    fn drop(&mut self) {
        let mut counts = lock(&self.pool.0.counts);
        counts.free += 1;
        match counts.by_owner.get_mut(&self.owner) {
            Some(held @ 2..) => *held -= 1,
            Some(_) | None => drop(counts.by_owner.remove(&self.owner)),
        }
    }
}

#[cfg(test)]
mod tests {
    use tandem_model::ProjectId;

    use super::*;

    fn key(name: &str) -> PoolOwner {
        ProjectId::DEFAULT.pool_owner(name)
    }

    fn take_all(pool: &Pool, owner: &PoolOwner) -> Vec<Permit> {
        std::iter::from_fn(|| pool.try_acquire(owner)).collect()
    }

    #[test]
    fn greedy_owner_leaves_a_unit() {
        for size in 2..300 {
            let pool = Pool::new(PoolKind::Streams, size);
            let _greedy = take_all(&pool, &key("greedy"));
            assert!(pool.try_acquire(&key("other")).is_some(), "{size}");
        }
    }

    #[test]
    fn returned_units_go_to_smaller_owners() {
        let pool = Pool::new(PoolKind::Streams, 256);
        let mut held = ["a", "b", "c"].map(|owner| take_all(&pool, &key(owner)));
        assert_eq!(held.each_ref().map(Vec::len), [224, 16, 8]);
        held[0].truncate(220);
        assert!(pool.try_acquire(&key("a")).is_none());
        assert!(pool.try_acquire(&key("c")).is_some());
        drop(held);
        assert!(lock(&pool.0.counts).by_owner.is_empty());
    }

    #[test]
    fn keys_of_one_project_have_one_share() {
        let pool = Pool::new(PoolKind::Streams, 256);
        let project = ProjectId::from_random(1);
        let held = ["a", "b"].map(|name| take_all(&pool, &project.pool_owner(name)));
        assert_eq!(held.each_ref().map(Vec::len), [224, 0]);
    }
}
