//! The participants that may use the server, and their allocations.
//!
//! A *lease* admits one participant of a room. It has no timer, and lasts while a handle to it exists. An *allocation*
//! is a relay socket that a client has obtained (RFC 8656 §2). Each allocation holds a `Permit`, which counts against
//! the limits of its lease and of the server.

use std::collections::{HashMap, VecDeque};
use std::sync::{Arc, Mutex, MutexGuard, Weak};

use tandem_tasks::lock;
use tokio::sync::Notify;

use crate::stun::Failure;

/// One participant's right to allocations. Its credentials and allocations end when the last clone is dropped.
#[derive(Clone)]
pub struct Lease(Arc<Holder>);

/// The shared part of a lease's handles. Dropping it ends the lease.
struct Holder {
    name: String,
    leases: Arc<Leases>,
}

/// All leases of a server.
pub(crate) struct Leases {
    max_total: usize,
    max_each: usize,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    by_name: HashMap<String, Entry>,
    allocations: usize,
}

struct Entry {
    holder: Weak<Holder>,
    /// One signal for each allocation, which ends it when notified. The oldest is first.
    allocations: VecDeque<Arc<Notify>>,
}

/// The right to one allocation, which is returned on drop.
pub(crate) struct Permit {
    leases: Arc<Leases>,
    name: String,
    revoked: Arc<Notify>,
}

impl Lease {
    /// The random name in the credentials, by which [`Turn::find_lease`](crate::Turn::find_lease) finds the lease.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.0.name
    }
}

impl Leases {
    pub(crate) fn new(max_total: usize, max_each: usize) -> Arc<Self> {
        Arc::new(Self {
            max_total,
            max_each,
            state: Mutex::default(),
        })
    }

    pub(crate) fn grant(self: &Arc<Self>) -> Lease {
        let name = format!("{:016x}", rand::random::<u64>());
        let holder = Arc::new(Holder {
            name: name.clone(),
            leases: Arc::clone(self),
        });
        let entry = Entry {
            holder: Arc::downgrade(&holder),
            allocations: VecDeque::new(),
        };
        tracing::debug!(lease = %name, "a participant may use the TURN server");
        self.state().by_name.insert(name, entry);
        Lease(holder)
    }

    pub(crate) fn find(&self, name: &str) -> Option<Lease> {
        self.state().by_name.get(name)?.holder.upgrade().map(Lease)
    }

    /// Takes a permit for an allocation. If the server is full, the lease with the most allocations loses its oldest,
    /// provided that it has at least two more than this lease.
    pub(crate) fn acquire(self: &Arc<Self>, name: &str) -> Result<Permit, Failure> {
        let mut state = self.state();
        let entry = state.by_name.get(name).ok_or(Failure::BadCredentials)?;
        let held = entry.allocations.len();
        if held >= self.max_each {
            return Err(Failure::QuotaReached);
        }
        if state.allocations >= self.max_total {
            // With a lead of only one, the two leases would revoke each other's allocations in turn.
            state.revoke_from_largest(held + 2)?;
        }
        let revoked = Arc::new(Notify::new());
        let entry = state.by_name.get_mut(name).ok_or(Failure::BadCredentials)?;
        entry.allocations.push_back(Arc::clone(&revoked));
        state.allocations += 1;
        Ok(Permit {
            leases: Arc::clone(self),
            name: name.to_owned(),
            revoked,
        })
    }

    pub(crate) fn allocations(&self) -> usize {
        self.state().allocations
    }

    fn state(&self) -> MutexGuard<'_, State> {
        lock(&self.state)
    }
}

impl State {
    /// Ends the oldest allocation of the lease with the most. Fails unless that lease has at least `least`.
    fn revoke_from_largest(&mut self, least: usize) -> Result<(), Failure> {
        let (name, largest) = self
            .by_name
            .iter_mut()
            .max_by_key(|(_, entry)| entry.allocations.len())
            .filter(|(_, entry)| entry.allocations.len() >= least)
            .ok_or(Failure::InsufficientCapacity)?;
        let oldest = largest
            .allocations
            .pop_front()
            .ok_or(Failure::InsufficientCapacity)?;
        tracing::debug!(lease = %name, "a TURN allocation gives way to a smaller user");
        oldest.notify_one();
        self.allocations -= 1;
        Ok(())
    }
}

impl Permit {
    /// Returns when the allocation must end. Cancel safe.
    pub(crate) async fn revoked(&self) {
        self.revoked.notified().await;
    }
}

impl Drop for Permit {
    fn drop(&mut self) {
        let state = &mut *self.leases.state();
        // A revoked permit is no longer listed or counted.
        if let Some(entry) = state.by_name.get_mut(&self.name)
            && let Some(index) = entry
                .allocations
                .iter()
                .position(|allocation| Arc::ptr_eq(allocation, &self.revoked))
        {
            entry.allocations.remove(index);
            state.allocations -= 1;
            tracing::debug!(lease = %self.name, "a TURN allocation ended");
        }
    }
}

impl Drop for Holder {
    fn drop(&mut self) {
        let mut state = self.leases.state();
        let Some(entry) = state.by_name.remove(&self.name) else {
            return;
        };
        tracing::debug!(lease = %self.name, revoked = entry.allocations.len(), "a TURN lease ended");
        state.allocations -= entry.allocations.len();
        for allocation in entry.allocations {
            allocation.notify_one();
        }
    }
}
