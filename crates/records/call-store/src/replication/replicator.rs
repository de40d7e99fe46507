//! Exchanges entries with other nodes, and notes each exchange in the ledger on disk.
//!
//! The *ledger* (`ledger.rs`) has marks that say where the other copy of this node's records is.

use std::path::Path;
use std::sync::MutexGuard;
use std::time::Instant;

use tandem_model::Residency;
use tandem_replicas::Candidates;
use tandem_wire::internal as wire;
use tokio::sync::RwLock;
use tonic::Status;

use super::RecordPeers;
use super::ledger::{Ledger, Location, Shard};
use super::ledger_file::{LedgerFile, RECORDS_LEDGER};
use super::split_hours::SplitHours;
use crate::{CallStore, Copies, database};

/// The state that the sender, the repair and the service share.
pub(super) struct Replicator {
    pub(super) peers: RecordPeers,
    pub(super) copies: Copies,
    pub(super) split_hours: SplitHours,
    pub(super) ledger_file: LedgerFile,
    /// Whether other nodes may still leave copies here. It is locked for reading while one is stored and noted.
    takes_copies: RwLock<bool>,
}

impl Replicator {
    pub(super) fn new(peers: RecordPeers, copies: Copies, dir: &Path) -> Self {
        Self {
            peers,
            copies,
            split_hours: SplitHours::default(),
            ledger_file: LedgerFile::new(dir.join(RECORDS_LEDGER)),
            takes_copies: RwLock::new(true),
        }
    }

    pub(super) fn store(&self) -> &CallStore {
        self.peers.store()
    }

    pub(super) fn candidates(&self) -> Candidates {
        Candidates::of(self.peers.nodes())
    }

    pub(super) fn ledger(&self) -> MutexGuard<'_, Ledger> {
        self.ledger_file.lock()
    }

    /// Loads the ledger. Without a readable file, all records count as not copied. That is so for a node that has run
    /// alone until now.
    pub(super) async fn read_ledger(&self) {
        if !self.ledger_file.load().await {
            let origins = self.store().read_local_now(database::origins).await;
            for origin in origins.unwrap_or_else(|_| vec![self.store().origin()]) {
                self.ledger().add_uncopied(Shard::Origin(origin));
            }
            self.ledger_file.save().await;
        }
        // The last process may have used several replicas in this hour.
        self.split_hours.split();
    }

    /// Returns once the node has the entries on its disk. Without entries, it only asks for the node's database.
    pub(super) async fn copy(
        &self,
        node: u64,
        entries: &[wire::RecordEntry],
    ) -> Result<u64, Status> {
        let database = self.peers.copy(node, entries.to_vec()).await?;
        self.note(entries, &Location::Replica { node, database })
            .await;
        Ok(database)
    }

    /// Stores the entries of another node, whose own copy is at `sender`.
    pub(super) async fn keep(
        &self,
        entries: &[wire::RecordEntry],
        sender: &Location,
    ) -> Result<(), Status> {
        let takes_copies = self.takes_copies.read().await;
        if !*takes_copies {
            return Err(Status::failed_precondition("this node is stopping"));
        }
        self.copies
            .keep(entries)
            .await
            .map_err(|error| Status::resource_exhausted(error.to_string()))?;
        // Only now, because a repair that follows from this note must find the entries.
        self.note(entries, sender).await;
        Ok(())
    }

    /// A node that shuts down hands its records on once, so later copies must go to another member.
    pub(super) async fn refuse_copies_if_stopping(&self) {
        if self.peers.is_stopping() {
            *self.takes_copies.write().await = false;
        }
    }

    /// Notes that no other node has got these entries.
    pub(super) async fn note_uncopied(&self, entries: &[wire::RecordEntry]) {
        for same in entries.chunk_by(|first, second| first.residency == second.residency) {
            let residency = same[0].residency.clone();
            self.note(same, &Location::Nowhere { residency }).await;
        }
    }

    /// Notes that no record of this node has a copy. A single node does so, because it may become a cluster.
    pub(super) async fn note_all_uncopied(&self) {
        let for_postgres = self
            .store()
            .databases
            .has_postgres()
            .then_some(Shard::ForPostgres);
        for shard in for_postgres
            .into_iter()
            .chain([Shard::Origin(self.store().origin())])
        {
            self.ledger().add_uncopied(shard);
        }
        self.ledger_file.save().await;
    }

    async fn note(&self, entries: &[wire::RecordEntry], location: &Location) {
        let has_postgres = self.store().databases.has_postgres();
        self.ledger()
            .note(entries, location, has_postgres, Instant::now());
        self.ledger_file.save().await;
    }
}

/// The replica for the entries with this residency; `None` if no member there runs.
pub(super) fn replica_for(residency: &[String], candidates: &Candidates) -> Option<u64> {
    candidates.replica(&Residency::from_names(residency).ok()?)
}
