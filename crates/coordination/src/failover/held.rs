//! The standby's side of replication: copies of other nodes' calls, in memory.

use std::time::{Duration, Instant};

use tandem_model::CallId;

use super::Process;
use super::batch::{Batch, CopyMap};

/// The copies that this node holds as a standby. The call limit of each owner bounds them.
#[derive(Default)]
pub(super) struct HeldCopies(Vec<Replica>);

/// The copies of one owner.
pub(super) struct Replica {
    pub(super) owner: Process,
    /// Of two replicas of one owner, that with the later term is current.
    pub(super) term: u64,
    pub(super) refreshed_at: Instant,
    pub(super) copies: CopyMap,
    /// Set by a take-over. The empty replica stays, so that former standbys still learn its term.
    is_closed: bool,
}

/// A batch neither begins a later term nor continues the current one.
#[derive(PartialEq, Eq, Debug)]
pub(super) struct StaleTerm;

impl HeldCopies {
    pub(super) fn store(
        &mut self,
        owner: Process,
        term: u64,
        batch: Batch,
        now: Instant,
    ) -> Result<(), StaleTerm> {
        // Only a first batch can begin a term, because the others build on the batches before them.
        if batch.is_first && term > self.term_of(owner) {
            self.release(owner, term);
            self.0.push(Replica {
                owner,
                term,
                refreshed_at: now,
                copies: CopyMap::new(),
                is_closed: false,
            });
        }
        let replica = self.open_replica(owner, term).ok_or(StaleTerm)?;
        replica.refreshed_at = now;
        batch.apply(&mut replica.copies);
        Ok(())
    }

    /// Drops the copies of terms before this one.
    pub(super) fn release(&mut self, owner: Process, term: u64) {
        self.0
            .retain(|replica| replica.owner != owner || replica.term >= term);
    }

    /// Removes the copies for a take-over. Returns none if the owner has begun another term meanwhile.
    pub(super) fn close(&mut self, owner: Process, term: u64) -> CopyMap {
        let Some(replica) = self.open_replica(owner, term) else {
            return CopyMap::new();
        };
        replica.is_closed = true;
        std::mem::take(&mut replica.copies)
    }

    pub(super) fn expire(&mut self, max_age: Duration, now: Instant) {
        self.0
            .retain(|replica| now < replica.refreshed_at + max_age);
    }

    /// 0 without a replica.
    pub(super) fn term_of(&self, owner: Process) -> u64 {
        self.replicas()
            .find(|replica| replica.owner == owner)
            .map_or(0, |replica| replica.term)
    }

    pub(super) fn contains(&self, id: &CallId) -> bool {
        self.replicas()
            .any(|replica| replica.copies.contains_key(id))
    }

    pub(super) fn replicas(&self) -> impl Iterator<Item = &Replica> {
        self.0.iter()
    }

    fn open_replica(&mut self, owner: Process, term: u64) -> Option<&mut Replica> {
        self.0
            .iter_mut()
            .find(|replica| (replica.owner, replica.term) == (owner, term) && !replica.is_closed)
    }
}
