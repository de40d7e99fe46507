//! The handle to the replicated log, and its owner.
//!
//! An *envelope* holds the events of one change and has one revision. The *log* is Raft's: it replicates envelopes and
//! is purged after snapshots. The *journal* keeps every applied envelope, for history and backups. The *catalog* is the
//! resulting state: trunks, rules, country routes and webhooks.

use std::convert::Infallible;
use std::fmt;
use std::io;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use bytes::Bytes;
use openraft::async_runtime::watch::WatchReceiver;
use tandem_model::{EventId, Revision};
use tandem_provisioning::{Catalog, Envelope};
use tandem_telemetry::spans;
use tokio::sync::{mpsc, watch};
use tokio::task::JoinHandle;
use tokio::time::timeout;

use crate::backfill;
use crate::backup::Backup;
use crate::changes::{ChangeReader, Changes};
use crate::codec;
use crate::config::{ConsensusConfig, OpenError, Start};
use crate::decider::{Decider, Raft, SUBMISSION_QUEUE, recorded};
use crate::history::{History, Index};
use crate::member::Member;
use crate::network::Network;
use crate::open::{
    abstain_while_full, check_journal, disk, lead, open_log, raft_config, raft_error,
};
use crate::peers::Peers;
use crate::schema::{MemberLevels, SchemaLevel};
use crate::service::{NodeContext, Service};
use crate::snapshot::SnapshotDir;
use crate::state_machine::{Observer, Published, Snapshots, StateMachine};
use crate::status::{self, Role, Status};
use crate::store::{DiskSpace, Gap, Identity, Journal, OpenGuard, SimulatedDisk, WriterHandle};
use crate::submit::{NotApplied, Proposal, Recorded, SubmitError, Unknown, proposal};
use crate::types::NodeId;

/// How long a shutdown waits until the last handle is dropped.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(5);

/// A leader without contact to a majority refuses writes after this many times `election_max`, as another leader may
/// have been elected by then.
const QUORUM_TIMEOUT_ELECTIONS: u32 = 3;

/// Why the journal could not be read.
#[derive(Debug, thiserror::Error)]
pub enum JournalError {
    /// The disk failed.
    #[error("the journal cannot be read: {0}")]
    Disk(#[from] io::Error),
    /// The envelopes are still being fetched from another node; ask that node, or try again later.
    #[error("this node has not fetched revisions {first} to {last} of the journal yet")]
    Missing {
        /// The first missing revision.
        first: Revision,
        /// The last missing revision.
        last: Revision,
    },
    /// This release cannot decode an envelope.
    #[error("revision {revision} of the journal: {source}")]
    Decode {
        /// The revision of the envelope.
        revision: Revision,
        /// The decoding error.
        source: codec::DecodeError,
    },
}

impl JournalError {
    /// Adds the revision to an error of the codec.
    pub(crate) fn at(revision: Revision) -> impl Fn(codec::DecodeError) -> Self + Copy {
        move |source| Self::Decode { revision, source }
    }
}

/// A handle to the replicated log. Clones share the same log.
#[derive(Clone)]
pub struct Consensus {
    submissions: mpsc::Sender<Box<dyn Proposal>>,
    published: Arc<Published>,
    context: Arc<NodeContext>,
    index: Arc<Index>,
}

/// Owns the log's tasks and threads.
#[must_use = "dropping it leaves the log open: call shutdown"]
pub struct ConsensusOwner {
    raft: Raft,
    published: Arc<Published>,
    /// The decider, and the tasks that fetch missing revisions, index the journal, store schema levels and watch the disk.
    tasks: [JoinHandle<()>; 5],
    space: Arc<DiskSpace>,
    writer: WriterHandle,
    /// Closes when Raft has stopped.
    raft_stopped: watch::Receiver<()>,
    /// Closes when both databases are closed.
    closed: mpsc::Receiver<Infallible>,
}

impl Consensus {
    /// Opens the log and applies all entries that are known to be committed. With [`Start::Alone`], the node also takes
    /// the lead.
    ///
    /// The observer receives the catalog before this returns.
    ///
    /// # Errors
    /// [`OpenError`]; the node must not start.
    pub async fn open(
        config: ConsensusConfig,
        observer: Arc<dyn Observer>,
        peers: Arc<dyn Peers>,
    ) -> Result<(Self, ConsensusOwner), OpenError> {
        Self::open_simulated(config, observer, peers, None).await
    }

    /// Like [`Self::open`], with the log on a simulated disk. The log's writer is then a task of the caller's runtime,
    /// so that simulated time waits for it.
    ///
    /// # Errors
    /// As [`Self::open`].
    #[doc(hidden)]
    pub async fn open_simulated(
        config: ConsensusConfig,
        observer: Arc<dyn Observer>,
        peers: Arc<dyn Peers>,
        simulated_disk: Option<Arc<dyn SimulatedDisk>>,
    ) -> Result<(Self, ConsensusOwner), OpenError> {
        let (open, mut closed) = mpsc::channel(1);
        let network = Network::new(peers, &config.cluster, config.node_id);
        let started = Self::start(&config, observer, network.clone(), open, simulated_disk).await;
        let started = match started {
            Ok(started) => started,
            Err(error) => {
                // Releases the files, so that the caller can try again.
                wait_closed(&mut closed).await;
                return Err(error);
            }
        };
        let Started {
            context,
            published,
            writer,
            raft_stopped,
        } = started;
        let (submissions, receiver) = mpsc::channel(SUBMISSION_QUEUE);
        let decider = Decider::new(
            receiver,
            &context,
            Arc::clone(&published),
            QUORUM_TIMEOUT_ELECTIONS * config.timing.election_max,
        );
        context.space.allow_waiting(true);
        let index = Arc::new(Index::default());
        let owner = ConsensusOwner {
            raft: context.raft.clone(),
            published: Arc::clone(&published),
            tasks: [
                tokio::spawn(decider.run()),
                tokio::spawn(backfill::run(Arc::clone(&context), network)),
                tokio::spawn(Arc::clone(&index).maintain(Arc::clone(&context.journal))),
                tokio::spawn(Arc::clone(&context.levels).store_changes()),
                tokio::spawn(abstain_while_full(Arc::clone(&context))),
            ],
            space: Arc::clone(&context.space),
            writer,
            raft_stopped,
            closed,
        };
        let consensus = Self {
            submissions,
            published,
            context,
            index,
        };
        Ok((consensus, owner))
    }

    async fn start(
        config: &ConsensusConfig,
        observer: Arc<dyn Observer>,
        network: Network,
        open: OpenGuard,
        simulated_disk: Option<Arc<dyn SimulatedDisk>>,
    ) -> Result<Started, OpenError> {
        let identity = Identity::new(&config.dir, config.node_id, &config.cluster);
        let (log, writer) = open_log(config, identity, open.clone(), simulated_disk.clone())?;
        let journal = Journal::open(&config.dir.join("journal"), open);
        let journal = Arc::new(journal.map_err(disk("the journal"))?);
        let log = log.with_journal(&journal);
        let space = log.space();
        let snapshots = SnapshotDir::open(config.dir.join("snapshot"));
        let snapshots = snapshots.map_err(disk("the snapshot"))?;
        let published = Arc::new(Published::new());
        let state_machine = StateMachine::new(
            Arc::clone(&journal),
            Arc::clone(&published),
            Arc::clone(&observer),
            Snapshots {
                dir: snapshots.clone(),
                space: Arc::clone(&space),
                after: config.retention.snapshot_after,
                node: config.node_id,
                simulated_disk,
            },
        );
        let (cluster, metrics) = (Arc::clone(&network.cluster), Arc::clone(&network.metrics));
        let raft = raft_config(&config.timing, &config.retention)?;
        let raft_stopped = log.dropped();
        let raft = Raft::build(config.node_id, raft, network, log, state_machine).await;
        let raft = raft.map_err(raft_error)?;
        check_journal(&journal, published.catalog.load().revision())?;
        observer.installed(&published.catalog.load());
        published.live.store(true, Ordering::Release);
        metrics.get_or_init(|| raft.server_metrics());
        raft.run();
        if config.start == Start::Alone
            && let Err(error) = lead(&raft, config.node_id).await
        {
            // The node has already failed; an error of the shutdown adds nothing.
            let _ = raft.shutdown().await;
            return Err(error);
        }
        let context = NodeContext {
            raft,
            journal,
            snapshots,
            space,
            levels: Arc::new(MemberLevels::open(&config.dir, config.node_id)),
            cluster,
            node: config.node_id,
            leader_contact: Arc::default(),
        };
        Ok(Started {
            context: Arc::new(context),
            published,
            writer,
            raft_stopped,
        })
    }

    /// Turns a change into an envelope of events, commits the envelope to the log and applies it.
    ///
    /// `decide` receives the catalog as it will be when all earlier submissions are applied. The closure runs on the
    /// decider's task. An envelope without events is not recorded.
    ///
    /// # Errors
    /// [`SubmitError`] distinguishes a refusal, a change that was not applied, and one that may have been.
    pub async fn submit<F, R>(&self, decide: F) -> Result<Recorded, SubmitError<R>>
    where
        F: FnOnce(&Catalog) -> Result<Envelope, R> + Send + 'static,
        R: fmt::Debug + fmt::Display + Send + 'static,
    {
        self.propose(None, decide).await
    }

    /// Like [`Self::submit`], for an event that may have been submitted before, here or at another node. If the event
    /// is already recorded, this returns the recorded envelope and does not call `decide`.
    ///
    /// The envelope gets the given id. Every node remembers the newest 65,536 ids.
    ///
    /// # Errors
    /// As [`Self::submit`].
    pub async fn submit_once<F, R>(
        &self,
        event_id: EventId,
        decide: F,
    ) -> Result<Recorded, SubmitError<R>>
    where
        F: FnOnce(&Catalog) -> Result<Envelope, R> + Send + 'static,
        R: fmt::Debug + fmt::Display + Send + 'static,
    {
        if let Some(revision) = self.published.recorded(&event_id) {
            let journal = Arc::clone(&self.context.journal);
            let recorded = recorded(&self.published, journal, revision).await;
            return recorded.map_err(SubmitError::from);
        }
        self.propose(Some(event_id), decide).await
    }

    /// Whether this node can answer a repeat of [`Self::submit_once`] by itself: it has applied the event, which is one
    /// of the newest.
    #[must_use]
    pub fn has_recorded(&self, event_id: &EventId) -> bool {
        self.published.recorded(event_id).is_some()
    }

    async fn propose<F, R>(
        &self,
        event_id: Option<EventId>,
        decide: F,
    ) -> Result<Recorded, SubmitError<R>>
    where
        F: FnOnce(&Catalog) -> Result<Envelope, R> + Send + 'static,
        R: fmt::Debug + fmt::Display + Send + 'static,
    {
        let leader = self.context.raft.server_metrics();
        let leader = leader.borrow_watched().current_leader;
        if leader.is_some_and(|leader| leader != self.context.node) {
            // The submission would only be refused after waiting in the queue.
            return Err(SubmitError::NotApplied(NotApplied::NotLeader { leader }));
        }
        if self
            .context
            .raft
            .metrics()
            .borrow_watched()
            .running_state
            .is_err()
        {
            // Raft reports its failure before it closes its queue. A write in between would have an unknown outcome.
            return Err(SubmitError::NotApplied(NotApplied::Stopped));
        }
        if self.context.space.is_full() {
            return Err(SubmitError::NotApplied(NotApplied::DiskFull));
        }
        let span = spans::command();
        let (proposal, answer) = proposal(event_id, span.clone(), decide);
        let sent = self.submissions.send(proposal).await;
        sent.map_err(|_| SubmitError::NotApplied(NotApplied::Stopped))?;
        let stopped = |_| Err(SubmitError::Unknown(Unknown::Stopped));
        let recorded = answer.await.unwrap_or_else(stopped);
        if let Ok(Recorded { revision, envelope }) = &recorded {
            spans::command_recorded(&span, envelope.event_id.as_str(), revision.0);
        }
        recorded
    }

    /// The cluster as this node sees it.
    #[must_use]
    pub fn status(&self) -> Status {
        let metrics = self.context.raft.metrics();
        let revision = self.published.catalog.load().revision();
        let mut status = Status::new(&metrics.borrow_watched(), revision);
        status.heard_leader = match status.state {
            Role::Leader => status.heard_quorum,
            Role::Follower | Role::Learner | Role::Candidate | Role::Stopped => {
                self.context.leader_contact.elapsed()
            }
        };
        if self.context.space.is_full() {
            status
                .stopped
                .get_or_insert_with(|| NotApplied::DiskFull.to_string());
        }
        let missing = self.context.journal.gaps().borrow().first();
        status.journal_missing = missing.map(|gap| (Revision(gap.first), Revision(gap.last)));
        status
    }

    /// Waits until `wanted` accepts the status; `None` when the log stops before.
    pub async fn status_when(&self, mut wanted: impl FnMut(&Status) -> bool) -> Option<Status> {
        let mut metrics = self.context.raft.metrics();
        let mut gaps = self.context.journal.gaps();
        loop {
            // Marks the values as seen first, so that later changes wake the loop.
            metrics.borrow_and_update();
            gaps.borrow_and_update();
            let status = self.status();
            if wanted(&status) {
                return Some(status);
            }
            tokio::select! {
                changed = metrics.changed() => changed.ok()?,
                changed = gaps.changed() => changed.ok()?,
            }
        }
    }

    /// The leader and its member data, as far as this node knows.
    #[must_use]
    pub fn leader(&self) -> Option<(NodeId, Member)> {
        let metrics = self.context.raft.metrics();
        let metrics = metrics.borrow_watched();
        let leader = status::leader(&metrics)?;
        let member = metrics.membership_config.membership().get_node(&leader)?;
        Some((leader, member.clone()))
    }

    /// Notes the level that another member reports. As leader, this node records no change that a member cannot read;
    /// a member without a report counts as [`SchemaLevel::FIRST`].
    pub fn set_schema_level(&self, node: NodeId, level: SchemaLevel) {
        self.context.levels.set(node, level);
    }

    /// Checks an envelope against the level that a member has reported.
    ///
    /// # Errors
    /// [`NotApplied::UpgradeNeeded`].
    pub fn check_readable(&self, node: NodeId, envelope: &Envelope) -> Result<(), NotApplied> {
        self.context
            .levels
            .check(std::iter::once(node), &codec::encode(envelope))
    }

    /// Watches the applied revision.
    #[must_use]
    pub fn revisions(&self) -> watch::Receiver<Revision> {
        self.published.revision.subscribe()
    }

    /// Streams every envelope from a revision on, once and in order: first the recorded ones, then each new one when it
    /// is applied on this node. The stream ends after an error, and when the log is shut down.
    ///
    /// Reads at most 256 envelopes ahead of the consumer. The stream waits for revisions that are still being fetched
    /// from another node.
    pub fn changes(&self, from: Revision) -> Changes {
        ChangeReader::new(from, &self.published, &self.context.journal).into_stream()
    }

    /// Serves the log to other nodes.
    #[must_use]
    pub fn service(&self) -> Service {
        Service::new(&self.context)
    }

    pub(crate) fn raft(&self) -> &Raft {
        &self.context.raft
    }

    /// The catalog at the last applied revision.
    #[must_use]
    pub fn catalog(&self) -> Arc<Catalog> {
        self.published.catalog.load_full()
    }

    /// Reads at most `limit` envelopes from the journal, in order, from a revision on. Reads the disk.
    ///
    /// # Errors
    /// [`JournalError`] when the disk fails, an envelope cannot be decoded, or the first one is missing on this node. A
    /// result with fewer than `limit` envelopes may not be the end: read on from the next revision.
    pub fn journal(
        &self,
        from: Revision,
        limit: usize,
    ) -> Result<Vec<(Revision, Envelope)>, JournalError> {
        let journal = &self.context.journal;
        if let Some(gap) = journal.gaps().borrow().at(from.0.max(1)) {
            return Err(missing(gap));
        }
        let envelopes = journal.read(from, limit)?.into_iter();
        envelopes.map(decode).collect()
    }

    /// The history up to the applied revision. Reads the disk.
    ///
    /// # Errors
    /// [`JournalError`] when the disk fails, and while revisions are still being fetched from another node.
    pub fn history(&self) -> Result<History, JournalError> {
        self.index.history(&self.context.journal, self.catalog())
    }

    /// Starts a backup of the applied revision. Later writes are not part of it.
    ///
    /// # Errors
    /// [`JournalError::Missing`] while revisions are still being fetched from another node.
    pub fn backup(&self) -> Result<Backup, JournalError> {
        let NodeContext {
            journal, cluster, ..
        } = &*self.context;
        let revision = self.published.catalog.load().revision();
        let gap = journal.gaps().borrow().first();
        match gap.filter(|gap| gap.first <= revision.0) {
            Some(gap) => Err(missing(gap)),
            None => Ok(Backup::new(journal, revision, cluster)),
        }
    }
}

impl ConsensusOwner {
    /// Waits until the log stops by itself, and returns the cause. The node must then stop.
    pub async fn stopped(&self) -> String {
        // Raft's metrics change several times for each write, so they are only read after Raft has stopped.
        let mut raft_stopped = self.raft_stopped.clone();
        while raft_stopped.changed().await.is_ok() {}
        let metrics = self.raft.metrics();
        match &metrics.borrow_watched().running_state {
            Err(cause) => cause.to_string(),
            Ok(()) => "raft has stopped".to_owned(),
        }
    }

    /// Writes a snapshot of the applied state now, and waits for it.
    pub async fn snapshot(&self) {
        let mut metrics = self.raft.metrics();
        let applied = metrics.borrow_watched().last_applied;
        self.published
            .snapshot_wanted
            .store(true, Ordering::Release);
        // If the log has stopped, no snapshot is written. The cause is reported by `stopped`.
        let _ = self.raft.trigger().snapshot().await;
        loop {
            let (stopped, written) = {
                let metrics = metrics.borrow_and_update();
                (metrics.running_state.is_err(), metrics.snapshot)
            };
            if stopped || written >= applied || metrics.changed().await.is_err() {
                return;
            }
        }
    }

    /// Stops the decider and closes the log. Afterwards another process may open the log. Drop all other handles
    /// before; their submissions fail with `Stopped`.
    pub async fn shutdown(self) {
        self.space.allow_waiting(false);
        let Self {
            raft,
            tasks,
            writer,
            mut closed,
            ..
        } = self;
        if let Err(error) = raft.shutdown().await {
            tracing::error!(%error, "raft did not stop cleanly");
        }
        for task in tasks {
            task.abort();
            // The task was aborted or has ended; the result is irrelevant.
            let _ = task.await;
        }
        drop(raft);
        if !writer.join().await {
            tracing::error!("the log writer did not stop cleanly");
        }
        wait_closed(&mut closed).await;
    }
}

struct Started {
    context: Arc<NodeContext>,
    published: Arc<Published>,
    writer: WriterHandle,
    raft_stopped: watch::Receiver<()>,
}

pub(crate) fn missing(gap: Gap) -> JournalError {
    JournalError::Missing {
        first: Revision(gap.first),
        last: Revision(gap.last),
    }
}

/// Decodes an envelope of the journal.
pub(crate) fn decode(
    (revision, bytes): (Revision, Bytes),
) -> Result<(Revision, Envelope), JournalError> {
    match codec::decode(bytes) {
        Ok(envelope) => Ok((revision, envelope)),
        Err(source) => Err(JournalError::Decode { revision, source }),
    }
}

async fn wait_closed(closed: &mut mpsc::Receiver<Infallible>) {
    if timeout(CLOSE_TIMEOUT, closed.recv()).await.is_err() {
        tracing::warn!("a handle keeps the log open");
    }
}
