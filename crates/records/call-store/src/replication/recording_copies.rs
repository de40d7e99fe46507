//! Keeps every finished recording that has no bucket at two nodes.
//!
//! A new recording is sent once, to the replica of its regions. As with records, both ends note in a ledger where the
//! other copy is, and `repair.rs` does all later attempts. Each entry of the index names its other copy too, so a repair
//! sends only the files that have lost theirs.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::{Duration, Instant};

use futures::channel::mpsc;
use futures::future::join_all;
use futures::stream::FuturesUnordered;
use futures::{SinkExt as _, StreamExt as _};
use tandem_model::Residency;
use tandem_replicas::Candidates;
use tandem_tasks::coarse_sleep;
use tandem_wire::internal as wire;
use tandem_wire::internal::record_entry::Change;
use tokio::io::AsyncReadExt as _;
use tokio::time::timeout;
use tonic::{Status, Streaming};

use super::client::RecordPeers;
use super::ledger::{Location, Mark, Shard};
use super::ledger_file::{LedgerFile, RECORDINGS_LEDGER};
use super::recording_files::{RecordingFile, RecordingFiles};
use super::replicator::replica_for;

/// The most files that are on their way at once, for new recordings and for a repair each.
const MAX_TRANSFERS: usize = 8;
const PART_BYTES: u64 = 256 << 10;
/// How long a replica may take for one part.
const PART_TIMEOUT: Duration = Duration::from_secs(10);
/// A repair ends after this many files that no node has taken, and is repeated later.
const MAX_FAILURES: usize = 16;
/// A new recording counts as a last copy once it has waited this long.
const MAX_QUEUE_TIME: Duration = Duration::from_secs(1);
const UPLOAD_CHECK_INTERVAL: Duration = Duration::from_secs(30);
const DELETION_RETRY_INTERVAL: Duration = Duration::from_secs(1);
/// The most deletions that wait for one node. It learns of further ones from their tombstones.
const MAX_WAITING_DELETIONS: usize = 10_000;
const DELETIONS_PER_REQUEST: usize = 100;
/// More recordings than this do not prolong the wait for a replica that is down.
const MAX_COUNTED: usize = 600;

pub(super) struct RecordingCopies {
    peers: RecordPeers,
    files: Arc<dyn RecordingFiles>,
    pub(super) ledger_file: LedgerFile,
    /// About the number of this node's recordings.
    count: AtomicU64,
    /// Whether a file that has not reached its bucket is only here.
    has_uploads: AtomicBool,
    /// Locked while the queue is sent, so that a hand-over sends no file twice.
    sending: tokio::sync::Mutex<()>,
}

impl RecordingCopies {
    /// Without a readable ledger in `dir`, all recordings count as not copied. That is so after an upgrade.
    pub(super) async fn open(
        peers: RecordPeers,
        files: Arc<dyn RecordingFiles>,
        dir: &Path,
    ) -> Self {
        let ledger_file = LedgerFile::new(dir.join(RECORDINGS_LEDGER));
        let count = files.count(MAX_COUNTED).await;
        if !ledger_file.load().await && count > 0 {
            ledger_file.lock().add_uncopied(Shard::Recordings);
        }
        ledger_file.save().await;
        Self {
            peers,
            files,
            ledger_file,
            count: AtomicU64::new(count as u64),
            has_uploads: AtomicBool::new(false),
            sending: tokio::sync::Mutex::default(),
        }
    }

    pub(super) fn count(&self) -> u64 {
        self.count.load(Ordering::Relaxed)
    }

    /// Whether a finished file is only here, and no mark says so.
    pub(super) fn has_unmarked_files(&self) -> bool {
        let is_stopping = self.peers.is_stopping();
        self.has_uploads.load(Ordering::Relaxed)
            || self
                .files
                .queued()
                .iter()
                .any(|(_, since)| is_stopping || since.elapsed() >= MAX_QUEUE_TIME)
    }

    /// Runs until it is aborted.
    pub(super) async fn run(self: Arc<Self>) {
        let send = async {
            loop {
                self.send_queued().await;
                self.files.has_queued().await;
            }
        };
        let check = async {
            loop {
                self.check_uploads().await;
                coarse_sleep(UPLOAD_CHECK_INTERVAL).await;
            }
        };
        tokio::select! {
            () = send => {}
            () = check => {}
            () = self.keep_deleting() => {}
        }
    }

    /// Brings [`Self::has_unmarked_files`] up to date before the node stops or is removed. Safe to cancel.
    pub(super) async fn flush(&self) {
        self.check_uploads().await;
        self.send_queued().await;
    }

    async fn check_uploads(&self) {
        // A running node has a first attempt under way most of the time.
        let has_uploads = self.files.has_uploads(!self.peers.is_stopping()).await;
        self.has_uploads.store(has_uploads, Ordering::Relaxed);
    }

    async fn send_queued(&self) {
        let _sending = self.sending.lock().await;
        let mut transfers = FuturesUnordered::new();
        for (id, _) in self.files.queued() {
            if transfers.len() == MAX_TRANSFERS {
                transfers.next().await;
            }
            transfers.push(self.send_new(id));
        }
        while transfers.next().await.is_some() {}
    }

    async fn send_new(&self, id: String) {
        if let Some(file) = self.files.get(&id).await {
            self.count.fetch_add(1, Ordering::Relaxed);
            let candidates = Candidates::of(self.peers.nodes());
            if !self.copy(&file, candidates).await.unwrap_or(false) {
                let residency = file.residency;
                self.note(Location::Nowhere { residency }, file.started_unix_nanos)
                    .await;
            }
        }
        self.files.dequeue(&id).await;
    }

    /// Copies the files of a mark again. Returns the sets of allowed regions in which no member runs.
    pub(super) async fn repair(
        &self,
        location: &Location,
        since: u64,
        candidates: &Candidates,
    ) -> Result<BTreeSet<Vec<String>>, Status> {
        let ids = self.files.ids_since(since).await;
        let mut unplaced = BTreeSet::new();
        let mut failures = Vec::new();
        for batch in ids.chunks(MAX_TRANSFERS) {
            let mut transfers = Vec::new();
            for id in batch {
                transfers.push(self.repair_one(id, location, candidates));
            }
            for outcome in join_all(transfers).await {
                match outcome {
                    Ok(residency) => unplaced.extend(residency),
                    Err(status) => failures.push(status),
                }
            }
            if failures.len() >= MAX_FAILURES {
                break;
            }
        }
        failures.pop().map_or(Ok(unplaced), Err)
    }

    /// Returns the regions of the file if no member there runs.
    async fn repair_one(
        &self,
        id: &str,
        location: &Location,
        candidates: &Candidates,
    ) -> Result<Option<Vec<String>>, Status> {
        let Some(file) = self.files.get(id).await else {
            return Ok(None);
        };
        let is_of_mark = match location {
            Location::Replica { database, .. } => file.other_database == Some(*database),
            // An entry still names a lost replica if no other node could take its file.
            Location::Nowhere { .. } => !self.has_mark(file.other_database),
        };
        if !is_of_mark || self.copy(&file, candidates.clone()).await? {
            return Ok(None);
        }
        Ok(Some(file.residency))
    }

    fn has_mark(&self, replica: Option<u64>) -> bool {
        self.ledger_file.lock().marks().any(|(mark, _)| {
            matches!(mark.location, Location::Replica { database, .. } if Some(database) == replica)
        })
    }

    /// Tries one member within the regions after the other. Returns `false` if none runs.
    async fn copy(&self, file: &RecordingFile, mut candidates: Candidates) -> Result<bool, Status> {
        let mut outcome = Ok(false);
        while let Some(node) = replica_for(&file.residency, &candidates) {
            match self.transfer(node, file).await {
                Ok(database) => {
                    tracing::debug!(recording = file.id, node, "a recording has a second copy");
                    self.note(
                        Location::Replica { node, database },
                        file.started_unix_nanos,
                    )
                    .await;
                    self.files.note_copy(&file.id, node, database).await;
                    return Ok(true);
                }
                // A node with release 0.4.0 does not know the request.
                Err(status) => {
                    candidates.pass_over(node);
                    outcome = Err(status);
                }
            }
        }
        outcome
    }

    /// Returns the id of the node's database.
    async fn transfer(&self, node: u64, file: &RecordingFile) -> Result<u64, Status> {
        let (sender, parts) = mpsc::channel(0);
        let part_count = u32::try_from(file.size / PART_BYTES + 1).unwrap_or(u32::MAX);
        let time_limit = PART_TIMEOUT.saturating_mul(part_count);
        tokio::select! {
            reply = self.peers.copy_recording(node, parts, time_limit) => reply,
            Err(error) = self.send_parts(file, sender) => Err(Status::aborted(error.to_string())),
        }
    }

    async fn send_parts(
        &self,
        file: &RecordingFile,
        mut sender: mpsc::Sender<wire::RecordingPart>,
    ) -> io::Result<()> {
        let mut audio = tokio::fs::File::open(&file.path).await?;
        let mut part = wire::RecordingPart {
            database: self.peers.store().origin(),
            json: file.json.clone(),
            ..wire::RecordingPart::default()
        };
        // The receiver is gone once the node has answered.
        while timeout(PART_TIMEOUT, sender.send(part)).await?.is_ok() {
            let mut data = Vec::with_capacity(file.size.min(PART_BYTES) as usize);
            if (&mut audio).take(PART_BYTES).read_to_end(&mut data).await? == 0 {
                break;
            }
            part = wire::RecordingPart {
                data: data.into(),
                ..wire::RecordingPart::default()
            };
        }
        Ok(())
    }

    /// Stores the recording that a node sends.
    pub(super) async fn keep(
        &self,
        node: u64,
        mut parts: Streaming<wire::RecordingPart>,
    ) -> Result<(), Status> {
        self.check_running()?;
        let Some(wire::RecordingPart { database, json, .. }) = parts.message().await? else {
            return Err(Status::invalid_argument("the recording has no entry"));
        };
        let started = self
            .files
            .keep(json, node, database, parts.map(part_data).boxed())
            .await
            .map_err(|error| Status::resource_exhausted(error.to_string()))?;
        self.count.fetch_add(1, Ordering::Relaxed);
        // Only now, because a repair that follows from this note must find the file.
        self.note(Location::Replica { node, database }, started)
            .await;
        // A hand-over that has begun meanwhile may have missed the note.
        self.check_running()
    }

    fn check_running(&self) -> Result<(), Status> {
        if self.peers.is_stopping() {
            return Err(Status::failed_precondition("this node is stopping"));
        }
        Ok(())
    }

    /// Deletes recordings for the node of their other copy. Returns those that are left.
    pub(super) async fn delete(&self, ids: Vec<String>) -> Vec<String> {
        let mut left = Vec::new();
        for id in ids {
            if !self.files.delete(&id).await {
                left.push(id);
            }
        }
        left
    }

    /// Passes each deletion on to the other copy. One that fails is repeated, and also gets a tombstone, because this
    /// process may end first.
    async fn keep_deleting(&self) {
        let mut waiting = BTreeMap::<u64, BTreeSet<String>>::new();
        loop {
            let limit = if waiting.is_empty() {
                Duration::MAX
            } else {
                DELETION_RETRY_INTERVAL
            };
            let mut new = timeout(limit, self.files.next_deletions())
                .await
                .unwrap_or_default();
            for (node, id) in &new {
                waiting.entry(*node).or_default().insert(id.clone());
            }
            let candidates = Candidates::of(self.peers.nodes());
            for (node, ids) in &mut waiting {
                if candidates.running().any(|member| member.node == *node) {
                    self.delete_at(*node, ids).await;
                }
            }
            new.retain(|(node, id)| waiting[node].contains(id));
            self.add_tombstones(new).await;
            waiting.retain(|node, ids| {
                while ids.len() > MAX_WAITING_DELETIONS {
                    ids.pop_first();
                }
                !ids.is_empty() && candidates.get(*node).is_some()
            });
        }
    }

    /// Leaves the ids that the node may still have.
    async fn delete_at(&self, node: u64, ids: &mut BTreeSet<String>) {
        let all = Vec::from_iter(ids.iter().cloned());
        for batch in all.chunks(DELETIONS_PER_REQUEST) {
            let Ok(left) = self.peers.delete_recordings(node, batch.to_vec()).await else {
                return;
            };
            for id in batch {
                if !left.contains(id) {
                    ids.remove(id);
                }
            }
        }
    }

    async fn add_tombstones(&self, deletions: Vec<(u64, String)>) {
        if deletions.is_empty() {
            return;
        }
        let store = self.peers.store();
        let entries: Vec<_> = deletions
            .into_iter()
            .map(|(_, id)| store.entry(Change::DeletedOrphan(id), &Residency::ANYWHERE))
            .collect();
        if let Err(error) = store.append(entries, false).await {
            // The outbox reports its failure.
            tracing::debug!(%error, "the deletion of recordings cannot be noted");
        }
    }

    async fn note(&self, location: Location, started_unix_nanos: u64) {
        let mark = Mark {
            shard: Shard::Recordings,
            location,
        };
        self.ledger_file
            .lock()
            .add(mark, started_unix_nanos, Instant::now());
        self.ledger_file.save().await;
    }
}

fn part_data(part: Result<wire::RecordingPart, Status>) -> io::Result<Vec<u8>> {
    Ok(part.map_err(io::Error::other)?.data.into())
}
