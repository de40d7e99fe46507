//! The state machine: applies committed envelopes to the catalog.
//!
//! An *envelope* has the events of one revision, and one log entry has a `Group` of them. Each envelope is first
//! appended to the journal (the history), then applied and published. The state machine also builds and
//! installs snapshots.

use std::io;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};

use arc_swap::ArcSwap;
use bytes::Bytes;
use futures::future::BoxFuture;
use futures::{Stream, StreamExt};
use openraft::storage::{ApplyResponder, EntryResponder, RaftStateMachine};
use openraft::{EntryPayload, OptionalSend, RaftSnapshotBuilder, Snapshot};
use tandem_catalog::{ClusterCatalog, Cut, Envelope, Event};
use tandem_model::{EventId, Revision, VaultKeyId};
use tandem_tasks::lock;
use tokio::sync::watch;

use crate::recent::{Envelopes, EventIds};
use crate::snapshot::{Content, KnownRequests, SnapshotDir, SnapshotFile};
use crate::snapshot_schedule::{ReplayCost, SnapshotSchedule};
use crate::store::{DiskSpace, Journal, SimulatedDisk, Watermark, blocking};
use crate::types::{
    Applied, Entry, Group, LogId, RaftId, Record, SnapshotMeta, StoredMembership, TypeConfig,
};
use crate::unchanged::{UnchangedRequest, UnchangedRequests};

/// openraft with the types and the state machine of this crate.
pub(crate) type Raft = openraft::Raft<TypeConfig, StateMachine>;

/// Receives every change of the catalog, in order, before the submitter gets its answer.
///
/// Runs on the log's own task: do long work elsewhere.
pub trait Observer: Send + Sync + 'static {
    /// Called after envelopes were applied, in this order; `catalog` is the result of the last one.
    fn applied(&self, envelopes: &[(Revision, Arc<Envelope>)], catalog: &Arc<ClusterCatalog>);

    /// Called when the whole catalog was replaced: at start, and by a snapshot from another node.
    fn installed(&self, catalog: &Arc<ClusterCatalog>);

    /// The vault key that this node seals with. A leader admits no node with a key that the cluster has never used.
    fn vault_key(&self) -> VaultKeyId {
        VaultKeyId(0)
    }

    /// Awaited before a rotation to this key is applied, so that the node opens its secrets at all times. Must end
    /// even if the key never arrives.
    fn wait_for_key(&self, _key: VaultKeyId) -> BoxFuture<'_, ()> {
        Box::pin(async {})
    }
}

/// State that the state machine shares with the rest of the crate.
pub(crate) struct Published {
    pub(crate) catalog: ArcSwap<ClusterCatalog>,
    /// Whether the observer is notified. False while a restart replays the log.
    pub(crate) live: AtomicBool,
    /// The entry that a snapshot should include; see `log_upkeep.rs`.
    pub(crate) snapshot_wanted: watch::Sender<Option<LogId>>,
    /// The applied revision.
    pub(crate) revision: watch::Sender<Revision>,
    /// The applied catalog's cut of the history.
    pub(crate) cut: watch::Sender<Cut>,
    recent: Mutex<Recent>,
    own: RaftId,
    is_member: AtomicBool,
}

/// The newest recorded event ids and envelopes.
#[derive(Default)]
struct Recent {
    event_ids: EventIds,
    envelopes: Envelopes,
    unchanged: UnchangedRequests,
}

impl Published {
    /// An empty catalog; the observer is not notified yet.
    pub(crate) fn new(own: RaftId) -> Self {
        Self {
            catalog: ArcSwap::default(),
            live: AtomicBool::new(false),
            snapshot_wanted: watch::Sender::new(None),
            revision: watch::Sender::new(Revision::default()),
            cut: watch::Sender::default(),
            recent: Mutex::default(),
            own,
            is_member: AtomicBool::new(false),
        }
    }

    /// Whether the applied membership contains this node with its present disk. The catalog then has every change
    /// from before the node was added.
    pub(crate) fn is_member(&self) -> bool {
        self.is_member.load(Ordering::Acquire)
    }

    /// Asks for a snapshot that includes an applied entry.
    pub(crate) fn want_snapshot(&self, applied: Option<LogId>) {
        self.snapshot_wanted
            .send_modify(|wanted| *wanted = applied.max(*wanted));
    }

    fn set_membership(&self, membership: &StoredMembership) {
        let is_member = membership.membership().get_node(&self.own).is_some();
        self.is_member.store(is_member, Ordering::Release);
    }

    /// The revision of a recorded event, if it is among the newest.
    pub(crate) fn recorded(&self, event_id: &EventId) -> Option<Revision> {
        self.recent().event_ids.revision(event_id)
    }

    /// The request with this id, if it has changed nothing and is among the newest.
    pub(crate) fn unchanged(&self, event_id: &EventId) -> Option<UnchangedRequest> {
        self.recent().unchanged.get(event_id).cloned()
    }

    fn known_requests(&self) -> KnownRequests {
        let recent = self.recent();
        KnownRequests {
            event_ids: recent.event_ids.to_wire(),
            unchanged: recent.unchanged.iter().cloned().collect(),
        }
    }

    /// At most `limit` envelopes from a revision on; `None` if the first is no longer in memory.
    pub(crate) fn envelopes(&self, from: Revision, limit: usize) -> Option<Vec<Arc<Envelope>>> {
        self.recent().envelopes.from(from, limit)
    }

    fn recent(&self) -> MutexGuard<'_, Recent> {
        lock(&self.recent)
    }
}

/// Maximum number of log entries that are applied, published and written to the journal together.
const MAX_APPLIED_TOGETHER: usize = 64;

/// The directory of snapshots, and its disk.
#[derive(Clone)]
pub(crate) struct Snapshots {
    pub(crate) dir: SnapshotDir,
    pub(crate) space: Arc<DiskSpace>,
    /// Timing of the simulated disk, if there is one.
    pub(crate) simulated_disk: Option<Arc<dyn SimulatedDisk>>,
}

impl Snapshots {
    /// Runs a closure that writes a snapshot, again while the disk is full.
    async fn write<T: Send + 'static>(
        &self,
        work: impl Fn(&SnapshotDir) -> io::Result<T> + Send + 'static,
    ) -> io::Result<T> {
        if let Some(simulated_disk) = &self.simulated_disk {
            simulated_disk.begin().await?;
        }
        let dir = self.dir.clone();
        let space = Arc::clone(&self.space);
        let attempt = move || work(&dir).inspect_err(|_| dir.remove_incomplete());
        let written = blocking(move || space.retry(attempt)).await?;
        if let Some(simulated_disk) = &self.simulated_disk {
            simulated_disk.end().await?;
        }
        Ok(written)
    }
}

/// The catalog at the last applied entry.
pub(crate) struct StateMachine {
    catalog: ClusterCatalog,
    applied: Option<LogId>,
    membership: StoredMembership,
    snapshots: Snapshots,
    schedule: SnapshotSchedule,
    journal: Arc<Journal>,
    published: Arc<Published>,
    observer: Arc<dyn Observer>,
    /// If set, an entry is applied only after this file on disk has marked it as committed.
    watermark: Option<Arc<Watermark>>,
}

impl StateMachine {
    pub(crate) fn new(
        journal: Arc<Journal>,
        published: Arc<Published>,
        observer: Arc<dyn Observer>,
        snapshots: Snapshots,
        schedule: SnapshotSchedule,
    ) -> Self {
        Self {
            catalog: ClusterCatalog::default(),
            applied: None,
            membership: StoredMembership::default(),
            snapshots,
            schedule,
            journal,
            published,
            observer,
            watermark: None,
        }
    }

    /// With a watermark, each entry is applied only when the disk has it marked as committed. A restart without a
    /// leader then never goes back to an older catalog.
    pub(crate) fn behind(mut self, watermark: Option<Arc<Watermark>>) -> Self {
        self.watermark = watermark;
        self
    }

    /// Writes envelopes to the journal, applies and publishes them, notifies the observer and sends the answers.
    fn apply_and_answer(
        &mut self,
        groups: Vec<(Group, Option<ApplyResponder<TypeConfig>>)>,
    ) -> io::Result<()> {
        let records = || groups.iter().flat_map(|(group, _)| group.records());
        let before = self.catalog.revision();
        let bytes: Vec<Bytes> = records().map(|record| record.bytes.clone()).collect();
        // The journal comes first, so that every published revision can be read from it.
        self.journal.append(before.next(), &bytes)?;
        let mut applied = Vec::with_capacity(bytes.len());
        for (group, _) in &groups {
            self.apply_group(group, &mut applied)?;
        }
        self.remember(&applied, records());
        let catalog = self.publish();
        if self.published.live.load(Ordering::Acquire) {
            self.observer.applied(&applied, &catalog);
        }
        // After the observer, so that a task that waits for this revision also finds the observer up to date.
        self.published.revision.send_replace(catalog.revision());
        let mut revision = before;
        for (group, responder) in groups {
            revision.0 += group.records().len() as u64;
            answer(responder, revision);
        }
        Ok(())
    }

    /// Fails if a delta does not fit the catalog. The node must then stop, because its catalog differs from the leader's.
    fn apply_group(
        &mut self,
        group: &Group,
        applied: &mut Vec<(Revision, Arc<Envelope>)>,
    ) -> io::Result<()> {
        let revisions = (self.catalog.revision().next().0..).map(Revision);
        let index_updates = self.catalog.index_updates();
        let envelopes = group.apply_to(&mut self.catalog).map_err(|error| {
            let text = format!("revision {}: {error}", self.catalog.revision().next());
            io::Error::new(io::ErrorKind::InvalidData, text)
        })?;
        applied.extend(revisions.zip(envelopes));
        self.schedule.count(ReplayCost {
            envelopes: group.records().len() as u64,
            stored_bytes: group.bytes() as u64,
            whole_bytes: group.whole_bytes() as u64,
            index_updates: self.catalog.index_updates().saturating_sub(index_updates),
        });
        Ok(())
    }

    fn remember<'a>(
        &self,
        applied: &[(Revision, Arc<Envelope>)],
        records: impl Iterator<Item = &'a Record>,
    ) {
        let mut recent = self.published.recent();
        for ((revision, envelope), record) in applied.iter().zip(records) {
            recent.event_ids.push(envelope.event_id.clone());
            recent
                .envelopes
                .push(*revision, Arc::clone(envelope), record.whole_bytes());
        }
    }

    fn publish(&self) -> Arc<ClusterCatalog> {
        let catalog = Arc::new(self.catalog.clone());
        self.published.catalog.store(Arc::clone(&catalog));
        let cut = catalog.compaction().cut;
        // A snapshot from before a cut may have objects that the cut drops.
        if self.is_snapshot_due() || cut != *self.published.cut.borrow() {
            self.published.want_snapshot(self.applied);
        }
        self.published
            .cut
            .send_if_modified(|known| std::mem::replace(known, cut) != cut);
        catalog
    }

    fn is_snapshot_due(&self) -> bool {
        self.schedule.is_due(
            self.catalog.default_project().object_count(),
            self.snapshots.dir.bytes(),
        )
    }

    fn remember_unchanged(&mut self, request: &UnchangedRequest) {
        self.published.recent().unchanged.push(request.clone());
        // Only a snapshot lets the log drop these entries.
        self.schedule.count(ReplayCost {
            envelopes: 1,
            stored_bytes: 0,
            whole_bytes: 0,
            index_updates: 0,
        });
        if self.is_snapshot_due() {
            self.published.want_snapshot(self.applied);
        }
    }

    /// Marks the entry as applied and stores its membership, if any. Returns its envelopes for the caller to apply.
    fn advance_to(&mut self, entry: Entry) -> Option<Group> {
        let id = entry.log_id;
        self.applied = Some(id);
        match entry.payload {
            EntryPayload::Blank => None,
            EntryPayload::Membership(membership) => {
                self.membership = StoredMembership::new(Some(id), membership);
                None
            }
            EntryPayload::Normal(group) => match group.unchanged() {
                Some(request) => {
                    self.remember_unchanged(request);
                    None
                }
                None => Some(group),
            },
        }
    }
}

/// The new vault key of the last key rotation in these entries. That key also opens the keys of the earlier rotations.
fn last_rotation<'a>(groups: impl Iterator<Item = &'a Group>) -> Option<VaultKeyId> {
    let records = groups.flat_map(Group::records);
    let events = records.flat_map(|record| &record.partial().events);
    Some(events.filter_map(Event::rotation).last()?.key)
}

fn answer(responder: Option<ApplyResponder<TypeConfig>>, revision: Revision) {
    if let Some(responder) = responder {
        responder.send(Applied { revision });
    }
}

impl RaftStateMachine<TypeConfig> for StateMachine {
    type SnapshotData = SnapshotFile;
    type SnapshotBuilder = Builder;

    async fn applied_state(&mut self) -> io::Result<(Option<LogId>, StoredMembership)> {
        Ok((self.applied, self.membership.clone()))
    }

    async fn apply<S>(&mut self, entries: S) -> io::Result<()>
    where
        S: Stream<Item = io::Result<EntryResponder<TypeConfig>>> + Unpin + OptionalSend,
    {
        let mut chunks = entries.ready_chunks(MAX_APPLIED_TOGETHER);
        while let Some(chunk) = chunks.next().await {
            let mut groups = Vec::with_capacity(chunk.len());
            for item in chunk {
                let (entry, responder) = item?;
                match self.advance_to(entry) {
                    Some(group) => groups.push((group, responder)),
                    None => answer(responder, self.catalog.revision()),
                }
            }
            if let (Some(watermark), Some(applied)) = (&self.watermark, self.applied) {
                // Otherwise a gateway could restart with an older catalog than the one it has routed calls by.
                watermark.await_committed(applied).await?;
            }
            if let Some(key) = last_rotation(groups.iter().map(|(group, _)| group)) {
                self.observer.wait_for_key(key).await;
            }
            if !groups.is_empty() {
                self.apply_and_answer(groups)?;
            }
            // Last, because `is_member` promises that the catalog has all earlier changes.
            self.published.set_membership(&self.membership);
        }
        Ok(())
    }

    async fn get_snapshot_builder(&mut self) -> Builder {
        self.schedule.reset();
        Builder {
            meta: SnapshotMeta {
                last_log_id: self.applied,
                last_membership: self.membership.clone(),
            },
            catalog: self.catalog.clone(),
            requests: self.published.known_requests(),
            snapshots: self.snapshots.clone(),
            journal: Arc::clone(&self.journal),
        }
    }

    async fn install_snapshot(
        &mut self,
        meta: &SnapshotMeta,
        file: SnapshotFile,
    ) -> io::Result<()> {
        let journal = Arc::clone(&self.journal);
        let installed = move |dir: &SnapshotDir| install(&file, dir, &journal);
        let content = self.snapshots.write(installed).await?;
        let Content {
            meta: stored,
            catalog,
            event_ids,
            unchanged,
        } = content;
        if stored != *meta {
            let text = format!("the snapshot is of {stored}, not of {meta}");
            return Err(io::Error::new(io::ErrorKind::InvalidData, text));
        }
        if let Some(key) = catalog.rotations().key() {
            self.observer.wait_for_key(key).await;
        }
        self.catalog = catalog;
        self.applied = stored.last_log_id;
        self.membership = stored.last_membership;
        let revision = self.catalog.revision();
        self.schedule.reset();
        self.published.recent().event_ids = EventIds::restored(revision, event_ids);
        self.published.recent().unchanged = unchanged.into_iter().collect();
        let catalog = self.publish();
        self.published.revision.send_replace(revision);
        if self.published.live.load(Ordering::Acquire) {
            self.observer.installed(&catalog);
        }
        self.published.set_membership(&self.membership);
        Ok(())
    }

    async fn get_current_snapshot(
        &mut self,
    ) -> io::Result<Option<openraft::alias::SnapshotOf<TypeConfig, SnapshotFile>>> {
        let current = self.snapshots.dir.current()?;
        Ok(current.map(|(meta, snapshot)| Snapshot { meta, snapshot }))
    }
}

/// Writes a snapshot of one log position while later entries are applied.
pub(crate) struct Builder {
    meta: SnapshotMeta,
    catalog: ClusterCatalog,
    requests: KnownRequests,
    snapshots: Snapshots,
    journal: Arc<Journal>,
}

impl RaftSnapshotBuilder<TypeConfig> for Builder {
    type SnapshotData = SnapshotFile;

    async fn build_snapshot(
        &mut self,
    ) -> io::Result<openraft::alias::SnapshotOf<TypeConfig, SnapshotFile>> {
        let meta = self.meta.clone();
        let catalog = self.catalog.clone();
        let requests = std::mem::take(&mut self.requests);
        let journal = Arc::clone(&self.journal);
        let written = move |dir: &SnapshotDir| {
            // Raft purges the log after a snapshot, so that the journal must be durable before.
            journal.sync()?;
            dir.write(&meta, &catalog, requests.clone())
        };
        let snapshot = self.snapshots.write(written).await?;
        Ok(Snapshot {
            meta: self.meta.clone(),
            snapshot,
        })
    }
}

/// Reads a snapshot. If it comes from another node, it becomes this node's current snapshot.
fn install(file: &SnapshotFile, snapshots: &SnapshotDir, journal: &Journal) -> io::Result<Content> {
    let content = file.read()?;
    let revision = content.catalog.revision();
    if !snapshots.is_current(file) {
        // The journal may lack revisions before the snapshot, but these gaps must be recorded first.
        journal.begin_after(revision)?;
        snapshots.install(file)?;
    }
    Ok(content)
}
