//! Copies records again when their other copy is lost, has never been made, or must not be the last one.
//!
//! The ledger (`ledger.rs`) has *marks*, each of which says where the other copy of some records is. Twice a second, a
//! round checks every mark. A mark is due if its replica has left, has lost its disk or has been down too long, or if
//! its records had no replica and one is available now. Its records are then sent again, and the mark is removed.
//!
//! Recordings have a ledger and a `Repair` of their own, so that their long transfers delay no records.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use futures::future::BoxFuture;
use tandem_membership::nodes::Incarnation;
use tandem_replicas::{Availability, Candidates, Content, ReplicatedData};
use tandem_tasks::{Backoff, coarse_sleep, lock};
use tandem_wire::internal as wire;
use tandem_wire::internal::record_entry::Change;

use super::ledger::{Extent, Location, Mark, Shard};
use super::ledger_file::LedgerFile;
use super::recording_copies::RecordingCopies;
use super::replicator::{Replicator, replica_for};
use crate::database::Scan;
use crate::replay::ReplayHandOver;
use crate::sql::Sql;
use crate::{Scope, StoreError};

const CHECK_INTERVAL: Duration = Duration::from_millis(500);
const RETRIES: Backoff = Backoff::new(Duration::from_secs(1), Duration::from_secs(60));
/// A replica that is down may only be restarting. It is given up after this time plus a second for each megabyte of the
/// database, or for each recording, because a needless repair costs more the more data it sends.
const MIN_DOWNTIME: Duration = Duration::from_secs(10);
const MAX_DOWNTIME: Duration = Duration::from_secs(600);
/// How long the marks of entries for PostgreSQL stay after it has caught up. A far server is often a little behind.
const POSTGRES_MARK_LIFETIME: Duration = Duration::from_secs(10);
/// How long a repair waits for the node's own database to apply the outbox.
const SETTLE_TIMEOUT: Duration = Duration::from_secs(5);

pub(super) struct Repair {
    replicator: Arc<Replicator>,
    /// `None` for the repair of records.
    recordings: Option<Arc<RecordingCopies>>,
    /// By node: the run of the replica that was last asked, and the id of the database that it has named.
    databases: Mutex<BTreeMap<u64, (Option<Incarnation>, u64)>>,
    /// The members that were up in the last round of this node's stop. One that drains afterwards finds this node
    /// stopping, and so hands their common data on itself.
    later_to_stop: Mutex<BTreeSet<u64>>,
    /// Locked for a round, so that the rounds of the task and of a hand-over do not overlap.
    history: tokio::sync::Mutex<History>,
}

#[derive(Default)]
struct History {
    down_since: BTreeMap<u64, Instant>,
    /// The marks that a repair could not remove, with the members that ran then. A new attempt waits until these
    /// members change.
    stuck: BTreeMap<Mark, BTreeSet<u64>>,
}

#[derive(Debug, thiserror::Error)]
pub(super) enum RepairError {
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error("no replica has taken them: {0}")]
    Replica(#[from] tonic::Status),
    #[error("no other node runs in the regions that may have the records")]
    NoReplica,
}

impl Repair {
    pub(super) fn new(
        replicator: Arc<Replicator>,
        recordings: Option<Arc<RecordingCopies>>,
    ) -> Self {
        Self {
            replicator,
            recordings,
            databases: Mutex::default(),
            later_to_stop: Mutex::default(),
            history: tokio::sync::Mutex::default(),
        }
    }

    fn ledger_file(&self) -> &LedgerFile {
        match &self.recordings {
            Some(recordings) => &recordings.ledger_file,
            None => &self.replicator.ledger_file,
        }
    }

    /// Runs until it is aborted.
    pub(super) async fn run(self: Arc<Self>) {
        let mut backoff = RETRIES;
        loop {
            coarse_sleep(CHECK_INTERVAL).await;
            if let Err(error) = self.round(false).await {
                tracing::warn!(%error, "some {} have no second copy yet", self.content().name());
                backoff.wait().await;
            } else {
                backoff = RETRIES;
            }
        }
    }

    /// Repairs each mark that is due. A node that `is_leaving` does not wait for a replica that is down or drains.
    async fn round(&self, is_leaving: bool) -> Result<(), RepairError> {
        let mut history = self.history.lock().await;
        self.drop_marks_for_postgres().await;
        let marks: Vec<_> = self
            .ledger_file()
            .lock()
            .marks()
            .map(|(mark, extent)| (mark.clone(), *extent))
            .collect();
        // Without the log, every replica would seem to have left.
        if marks.is_empty() || !self.replicator.peers.nodes().plane().has_log() {
            return Ok(());
        }
        let candidates = self.candidates(is_leaving);
        if is_leaving && self.replicator.peers.is_stopping() {
            let up = candidates
                .running()
                .filter(|member| member.availability == Availability::Up);
            *lock(&self.later_to_stop) = up.map(|member| member.node).collect();
        }
        history.follow(&candidates);
        let running: BTreeSet<u64> = candidates.running().map(|member| member.node).collect();
        for (mark, extent) in marks {
            let is_due = match &mark.location {
                Location::Nowhere { residency } => replica_for(residency, &candidates).is_some(),
                Location::Replica { node, .. } if running.contains(node) => {
                    self.learn_database(*node).await;
                    self.is_lost(&mark.location, &candidates)
                }
                Location::Replica { node, .. } => {
                    let is_given_up =
                        |since: &Instant| is_leaving || since.elapsed() >= self.max_downtime();
                    !running.is_empty()
                        && history.down_since.get(node).is_none_or(is_given_up)
                        && history.stuck.get(&mark) != Some(&running)
                }
            };
            if is_due && !self.repair(&mark, extent, &candidates).await? {
                history.stuck.insert(mark, running.clone());
            }
        }
        Ok(())
    }

    fn candidates(&self, is_leaving: bool) -> Candidates {
        let mut candidates = self.replicator.candidates();
        if is_leaving
            && candidates
                .running()
                .any(|member| member.availability == Availability::Up)
        {
            candidates.pass_over_draining();
        }
        candidates
    }

    /// Hands the replay log in `dir` on to other nodes. The store must be closed, so that the log is complete.
    pub(super) async fn send_replay_log(&self, dir: PathBuf) -> Result<(), RepairError> {
        let store = self.replicator.store();
        if !store.databases.has_postgres() {
            return Ok(());
        }
        let origin = store.origin();
        let positions = store.progress.state().positions;
        let mut transfer = Transfer::new(&self.replicator, self.candidates(true));
        let mut log = run_blocking(move || ReplayHandOver::open(&dir, origin, positions)).await?;
        while let (Some(page), rest) = run_blocking(move || Ok((log.next_page()?, log))).await? {
            log = rest;
            for (residency, batch) in by_residency(page) {
                transfer.send_to_one(residency, &batch).await?;
            }
        }
        if transfer.unplaced.is_empty() {
            Ok(())
        } else {
            Err(RepairError::NoReplica)
        }
    }

    fn max_downtime(&self) -> Duration {
        let seconds = match &self.recordings {
            Some(recordings) => recordings.count(),
            None => self.replicator.store().databases.local_size() >> 20,
        };
        MAX_DOWNTIME.min(MIN_DOWNTIME + Duration::from_secs(seconds))
    }

    /// Learns the id of a replica's database. Asks once after each of its starts, because the node may have come back
    /// with an empty disk.
    async fn learn_database(&self, node: u64) {
        let incarnation = self
            .replicator
            .peers
            .nodes()
            .heartbeat_of(node)
            .map(|(heartbeat, _)| heartbeat.incarnation);
        if lock(&self.databases)
            .get(&node)
            .is_some_and(|(asked, _)| *asked == incarnation)
        {
            return;
        }
        if let Ok(database) = self.replicator.copy(node, &[]).await {
            lock(&self.databases).insert(node, (incarnation, database));
        }
    }

    /// Whether no member has the copy, as far as this node knows.
    fn is_lost(&self, location: &Location, candidates: &Candidates) -> bool {
        let Location::Replica { node, database } = location else {
            return true;
        };
        let has_other_disk = lock(&self.databases)
            .get(node)
            .is_some_and(|(_, present)| present != database);
        has_other_disk || candidates.get(*node).is_none()
    }

    async fn drop_marks_for_postgres(&self) {
        let positions = self.replicator.store().progress.state().positions;
        let outdated: Vec<_> = self
            .ledger_file()
            .lock()
            .marks()
            .filter(|(mark, extent)| {
                mark.shard == Shard::ForPostgres
                    && extent.noted_at.elapsed() >= POSTGRES_MARK_LIFETIME
            })
            .map(|(mark, extent)| (mark.clone(), *extent))
            .collect();
        for (mark, extent) in outdated
            .iter()
            .filter(|_| positions.postgres == positions.head)
        {
            self.ledger_file().lock().remove(mark, *extent);
        }
        self.ledger_file().save().await;
    }

    /// Copies the entries of a mark, and removes it. Entries that no member may take get a `Nowhere` mark. Returns
    /// `false`, and keeps the mark, if there are such entries and its replica is only down.
    async fn repair(
        &self,
        mark: &Mark,
        extent: Extent,
        candidates: &Candidates,
    ) -> Result<bool, RepairError> {
        tracing::debug!(?mark, "{} are copied again", self.content().name());
        let unplaced = match &self.recordings {
            Some(recordings) => {
                recordings
                    .repair(&mark.location, extent.since, candidates)
                    .await?
            }
            None => self.send_records(mark, extent, candidates).await?,
        };
        let is_complete = unplaced.is_empty();
        if !is_complete && !self.is_lost(&mark.location, &self.replicator.candidates()) {
            // The replica that is down still has them.
            return Ok(false);
        }
        for residency in unplaced {
            let location = Location::Nowhere { residency };
            self.ledger_file().lock().add(
                Mark {
                    shard: mark.shard,
                    location,
                },
                extent.since,
                Instant::now(),
            );
        }
        self.ledger_file().lock().remove(mark, extent);
        self.ledger_file().save().await;
        Ok(true)
    }

    /// Returns the sets of allowed regions in which no member runs.
    async fn send_records(
        &self,
        mark: &Mark,
        extent: Extent,
        candidates: &Candidates,
    ) -> Result<BTreeSet<Vec<String>>, RepairError> {
        let mut transfer = Transfer::new(&self.replicator, candidates.clone());
        if let Shard::Origin(origin) = mark.shard {
            transfer.send_origin(origin, extent.since).await?;
        } else {
            transfer.send_waiting_for_postgres().await?;
        }
        if transfer.records > 0 {
            tracing::info!(records = transfer.records, replicas = ?transfer.replicas, "call records have a second copy again");
        }
        Ok(transfer.unplaced)
    }

    fn has_last_recordings(&self, recordings: &RecordingCopies) -> bool {
        let candidates = self.replicator.candidates();
        // Files take long, so a hand-over may end before it has sent those whose replica is down or stops too.
        let is_stopping = self.replicator.peers.is_stopping();
        let is_safe = |node: u64| match candidates.get(node).map(|member| member.availability) {
            Some(Availability::Up) => true,
            Some(Availability::Draining) => lock(&self.later_to_stop).contains(&node),
            Some(Availability::Down) | None => false,
        };
        let is_last = |location: &Location| {
            self.is_lost(location, &candidates)
                || matches!(location, Location::Replica { node, .. } if is_stopping && !is_safe(*node))
        };
        recordings.has_unmarked_files()
            || self
                .ledger_file()
                .lock()
                .marks()
                .any(|(mark, _)| is_last(&mark.location))
    }
}

impl History {
    fn follow(&mut self, candidates: &Candidates) {
        let is_down = |node: u64| {
            candidates
                .get(node)
                .is_some_and(|member| member.availability == Availability::Down)
        };
        self.down_since.retain(|node, _| is_down(*node));
        for node in candidates.down() {
            self.down_since.entry(node).or_insert_with(Instant::now);
        }
        self.stuck.retain(
            |mark, _| matches!(mark.location, Location::Replica { node, .. } if is_down(node)),
        );
    }
}

impl ReplicatedData for Repair {
    fn content(&self) -> Content {
        match self.recordings {
            Some(_) => Content::Recordings,
            None => Content::CallRecords,
        }
    }

    fn has_last_copies(&self) -> bool {
        if let Some(recordings) = &self.recordings {
            return self.has_last_recordings(recordings);
        }
        let state = self.replicator.store().progress.state();
        let positions = state.positions;
        let candidates = self.replicator.candidates();
        let is_needed =
            |mark: &Mark| mark.shard != Shard::ForPostgres || positions.postgres < positions.head;
        (state.is_copying_stalled && positions.copied < positions.head)
            || self
                .ledger_file()
                .lock()
                .marks()
                .any(|(mark, _)| is_needed(mark) && self.is_lost(&mark.location, &candidates))
    }

    fn replicas(&self) -> BTreeSet<u64> {
        self.ledger_file()
            .lock()
            .marks()
            .filter_map(|(mark, _)| match mark.location {
                Location::Replica { database, .. } => Some(database),
                Location::Nowhere { .. } => None,
            })
            .collect()
    }

    fn hand_over(&self) -> BoxFuture<'_, ()> {
        Box::pin(async {
            match &self.recordings {
                Some(recordings) => recordings.flush().await,
                None => self.replicator.refuse_copies_if_stopping().await,
            }
            if let Err(error) = self.round(true).await {
                tracing::warn!(%error, "{} were not handed on", self.content().name());
            }
        })
    }
}

/// The sending of one mark's entries.
struct Transfer<'a> {
    replicator: &'a Replicator,
    candidates: Candidates,
    /// The nodes that have got entries.
    replicas: BTreeSet<u64>,
    /// The sets of allowed regions in which no member runs, so that their entries were not sent.
    unplaced: BTreeSet<Vec<String>>,
    records: usize,
}

impl<'a> Transfer<'a> {
    fn new(replicator: &'a Replicator, candidates: Candidates) -> Self {
        Self {
            replicator,
            candidates,
            replicas: BTreeSet::new(),
            unplaced: BTreeSet::new(),
            records: 0,
        }
    }

    async fn send_origin(&mut self, origin: u64, since: u64) -> Result<(), RepairError> {
        let store = self.replicator.store();
        store.settle(Scope::Node, SETTLE_TIMEOUT).await?;
        let mut scan = Scan::new(origin, since);
        while !scan.is_done() {
            let read = move |sql: &mut dyn Sql| {
                let mut scan = scan.clone();
                Ok((scan.next_page(sql)?, scan))
            };
            let (page, rest) = store.read_local_now(read).await?;
            scan = rest;
            // Statistics must follow the new records that they count, or those would count twice.
            self.replicator.copies.sent().await;
            self.send(page).await?;
        }
        if origin == store.origin() {
            // The replica's statistics lack the calls that have ended since they were read.
            self.replicator.split_hours.send_present();
        }
        Ok(())
    }

    async fn send_waiting_for_postgres(&mut self) -> Result<(), RepairError> {
        let mut row = 0;
        while let Some(entries) = self
            .replicator
            .copies
            .waiting_for_postgres(&mut row)
            .await?
        {
            self.send(entries).await?;
        }
        Ok(())
    }

    async fn send(&mut self, entries: Vec<wire::RecordEntry>) -> Result<(), RepairError> {
        self.records += entries
            .iter()
            .filter(|entry| matches!(entry.change, Some(Change::Ended(_))))
            .count();
        for (residency, batch) in by_residency(entries) {
            let is_deletion = matches!(
                batch[0].change,
                Some(Change::ErasedCall(_) | Change::DeletedOrphan(_))
            );
            if is_deletion {
                for replica in &self.replicas {
                    self.replicator.copy(*replica, &batch).await?;
                }
            } else {
                self.send_to_one(residency, &batch).await?;
            }
        }
        Ok(())
    }

    /// Tries one member within the regions after the other.
    async fn send_to_one(
        &mut self,
        residency: Vec<String>,
        batch: &[wire::RecordEntry],
    ) -> Result<(), RepairError> {
        let mut failure = None;
        while let Some(replica) = replica_for(&residency, &self.candidates) {
            let Err(status) = self.replicator.copy(replica, batch).await else {
                self.replicas.insert(replica);
                return Ok(());
            };
            self.candidates.pass_over(replica);
            failure = Some(status);
        }
        if let Some(status) = failure {
            return Err(status.into());
        }
        self.unplaced.insert(residency);
        Ok(())
    }
}

fn by_residency(entries: Vec<wire::RecordEntry>) -> BTreeMap<Vec<String>, Vec<wire::RecordEntry>> {
    let mut batches = BTreeMap::<_, Vec<_>>::new();
    for entry in entries {
        batches
            .entry(entry.residency.clone())
            .or_default()
            .push(entry);
    }
    batches
}

async fn run_blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, StoreError> + Send + 'static,
) -> Result<T, StoreError> {
    tokio::task::spawn_blocking(work)
        .await
        .map_err(|error| StoreError::Other(error.to_string()))?
}
