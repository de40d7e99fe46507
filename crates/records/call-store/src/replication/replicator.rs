//! Exchanges entries with other nodes, and notes each exchange in the ledger on disk.
//!
//! The *ledger* (`ledger.rs`) has marks that say where the other copy of this node's records is.

use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard};
use std::time::Instant;

use tandem_membership::nodes::Admission;
use tandem_model::Residency;
use tandem_replicas::Candidates;
use tandem_tasks::lock;
use tandem_wire::internal as wire;
use tokio::sync::RwLock;
use tokio::task::spawn_blocking;
use tonic::Status;

use super::RecordPeers;
use super::ledger::{Ledger, Location, Mark, Shard};
use super::split_hours::SplitHours;
use crate::{CallStore, Copies, database};

/// The state that the sender, the repair and the service share.
pub(super) struct Replicator {
    pub(super) peers: RecordPeers,
    pub(super) copies: Copies,
    pub(super) split_hours: SplitHours,
    ledger: Mutex<Ledger>,
    path: PathBuf,
    /// The version of the ledger on disk. It is locked during a write.
    saved: tokio::sync::Mutex<Option<u64>>,
    /// Whether other nodes may still leave copies here. It is locked for reading while one is stored and noted.
    takes_copies: RwLock<bool>,
}

impl Replicator {
    pub(super) fn new(peers: RecordPeers, copies: Copies, dir: &Path) -> Self {
        Self {
            peers,
            copies,
            split_hours: SplitHours::default(),
            ledger: Mutex::default(),
            path: dir.join("replicas.json"),
            saved: tokio::sync::Mutex::default(),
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
        lock(&self.ledger)
    }

    /// Loads the ledger. Without a readable file, all records count as not copied. That is so for a node that has run
    /// alone until now.
    pub(super) async fn read_ledger(&self) {
        let now = Instant::now();
        let read = tokio::fs::read(&self.path)
            .await
            .and_then(|bytes| Ok(Ledger::decode(&bytes, now)?));
        match read {
            Ok(ledger) => {
                *self.ledger() = ledger;
                *self.saved.lock().await = Some(0);
            }
            Err(error) => {
                if error.kind() != ErrorKind::NotFound {
                    tracing::error!(%error, "records/replicas.json cannot be read: all call records are copied again");
                }
                let origins = self.store().read_local_now(database::origins).await;
                for origin in origins.unwrap_or_else(|_| vec![self.store().origin()]) {
                    let location = Location::Nowhere {
                        residency: Vec::new(),
                    };
                    self.ledger().add(
                        Mark {
                            shard: Shard::Origin(origin),
                            location,
                        },
                        0,
                        now,
                    );
                }
                self.save_ledger().await;
            }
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
        let admission = *self.peers.nodes().watch_admission().borrow();
        if admission == Admission::ShuttingDown {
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
            let location = Location::Nowhere {
                residency: Vec::new(),
            };
            self.ledger()
                .add(Mark { shard, location }, 0, Instant::now());
        }
        self.save_ledger().await;
    }

    async fn note(&self, entries: &[wire::RecordEntry], location: &Location) {
        let has_postgres = self.store().databases.has_postgres();
        self.ledger()
            .note(entries, location, has_postgres, Instant::now());
        self.save_ledger().await;
    }

    /// Writes the ledger if it has changed. After a failure the marks stay in memory, and the next save tries again.
    pub(super) async fn save_ledger(&self) {
        let mut saved = self.saved.lock().await;
        let version = self.ledger().version();
        if *saved == Some(version) {
            return;
        }
        let bytes = self.ledger().encode();
        let path = self.path.clone();
        let written = spawn_blocking(move || tandem_disk::replace(&path, &bytes)).await;
        match written.unwrap_or_else(|panic| Err(io::Error::from(panic))) {
            Ok(()) => *saved = Some(version),
            // The outbox is on the same disk, and reports its failure.
            Err(error) => tracing::debug!(%error, "records/replicas.json cannot be written"),
        }
    }
}

/// The replica for the entries with this residency; `None` if no member there runs.
pub(super) fn replica_for(residency: &[String], candidates: &Candidates) -> Option<u64> {
    candidates.replica(&Residency::from_names(residency).ok()?)
}
