//! The handle to the replicated log, and its owner.
//!
//! An *envelope* holds the events of one change and has one revision. The *log* is Raft's: it replicates envelopes and
//! is purged after snapshots. The *journal* keeps every applied envelope, for history and backups. The *catalog* is the
//! resulting state: trunks, rules, accounts, country routes and webhooks.

mod forward;
mod membership;
mod repair_plan;
mod repeats;
mod stalls;
mod successor;
mod supervisor;

use std::convert::Infallible;
use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use openraft::async_runtime::watch::WatchReceiver;
use tandem_catalog::{ClusterCatalog, Cut, Envelope};
use tandem_model::{EventId, Revision};
use tandem_tasks::TaskGroup;
use tandem_telemetry::spans;
use tokio::sync::{Mutex, mpsc, watch};
use tokio::time::timeout;

use crate::backup::Backup;
use crate::changes::{ChangeReader, Changes};
use crate::codec;
use crate::config::{ConsensusConfig, OpenError, Start};
use crate::context::NodeContext;
use crate::decider::{Decider, SUBMISSION_QUEUE, recorded};
use crate::elections::log_elections;
use crate::history::{EnvelopeReader, History};
use crate::journal_error::{JournalError, check_envelope_is_kept, missing};
use crate::journal_upkeep::JournalUpkeep;
use crate::lead::{self, Lead};
use crate::log_upkeep::LogUpkeep;
use crate::members::Members;
use crate::open::{Opening, Started, abstain_while_full, follow_regions};
use crate::peers::Transport;
use crate::schema::SchemaLevel;
use crate::service::Service;
use crate::state_machine::{Observer, Published, Raft};
use crate::status::{LogHealth, Status};
use crate::store::{DiskSpace, SimulatedDisk, WriterHandle, blocking, run_blocking_inline};
use crate::submit::{NotApplied, Proposal, Recorded, SubmitError, Unknown, proposal};
use crate::timers::drive_timers;
use crate::types::NodeId;

pub use forward::{Decided, ForwardError, Forwarding, Leader, Undecided};
pub use membership::MembershipError;
pub use repair_plan::RepairOrdered;
use supervisor::Supervisor;

/// How long a shutdown waits until the last handle is dropped.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(5);

/// How long a backup waits until the journal has carried out the last cut.
const CUT_TIMEOUT: Duration = Duration::from_secs(8);

/// A handle to the replicated log. Clones share the same log.
#[derive(Clone)]
pub struct Consensus {
    submissions: mpsc::Sender<Box<dyn Proposal>>,
    published: Arc<Published>,
    context: Arc<NodeContext>,
    /// Raft allows one change of the membership at a time. The others wait here, in the order of their arrival.
    membership_turn: Arc<Mutex<()>>,
}

/// Owns the log's tasks and threads.
#[must_use = "dropping it leaves the log open: call shutdown"]
pub struct ConsensusOwner {
    raft: Raft,
    published: Arc<Published>,
    tasks: TaskGroup,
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
        peers: Arc<dyn Transport>,
    ) -> Result<(Self, ConsensusOwner), OpenError> {
        Self::open_simulated(config, observer, peers, None).await
    }

    /// Like [`Self::open`], with the log on a simulated disk. The log's writer is then a task of the caller's runtime,
    /// so that simulated time waits for it.
    ///
    /// # Errors
    /// As [`Self::open`].
    #[doc(hidden)]
    pub fn open_simulated(
        config: ConsensusConfig,
        observer: Arc<dyn Observer>,
        peers: Arc<dyn Transport>,
        simulated_disk: Option<Arc<dyn SimulatedDisk>>,
    ) -> BoxFuture<'static, Result<(Self, ConsensusOwner), OpenError>> {
        // Without the box, all of Raft would be compiled again in each program that awaits this.
        Box::pin(Self::start(config, observer, peers, simulated_disk))
    }

    async fn start(
        config: ConsensusConfig,
        observer: Arc<dyn Observer>,
        peers: Arc<dyn Transport>,
        simulated_disk: Option<Arc<dyn SimulatedDisk>>,
    ) -> Result<(Self, ConsensusOwner), OpenError> {
        if simulated_disk.is_some() {
            run_blocking_inline();
        }
        let start = config.start;
        let kept_entries = config.retention.kept;
        let (open, mut closed) = mpsc::channel(1);
        let opening = Opening {
            config,
            observer,
            peers,
            simulated_disk,
            open,
        };
        let Started {
            context,
            watermark,
            writer,
            log_files,
            raft_stopped,
        } = match opening.start().await {
            Ok(started) => started,
            Err(error) => {
                // Releases the files, so that the caller can try again.
                wait_closed(&mut closed).await;
                return Err(error);
            }
        };
        // From now on, writes wait for room on a full disk. Earlier, that would have made the start hang instead of
        // fail.
        context.space.allow_waiting(true);
        let (submissions, receiver) = mpsc::channel(SUBMISSION_QUEUE);
        let consensus = Self {
            submissions,
            published: Arc::clone(&context.published),
            context: Arc::clone(&context),
            membership_turn: Arc::default(),
        };
        let journal = || Arc::clone(&context.journal);
        let tasks = TaskGroup::current();
        tasks.spawn(
            "decider",
            Decider::new(receiver, Arc::clone(&context)).run(),
        );
        tasks.spawn(
            "upkeep of the journal",
            JournalUpkeep::new(Arc::clone(&context)).run(),
        );
        tasks.spawn(
            "index of the history",
            Arc::clone(&context.index).maintain(journal()),
        );
        tasks.spawn(
            "writer of schema levels",
            Arc::clone(&context.levels).store_changes(),
        );
        tasks.spawn(
            "abstention on a full disk",
            abstain_while_full(Arc::clone(&context)),
        );
        tasks.spawn(
            "upkeep of the log",
            LogUpkeep::new(Arc::clone(&context), log_files, kept_entries).run(),
        );
        tasks.spawn("timers of Raft", drive_timers(Arc::clone(&context)));
        tasks.spawn("writer of the watermark", watermark.keep_synced());
        // These tasks concern other members, which a cluster of one does not have.
        if start == Start::Member {
            tasks.spawn("log of elections", log_elections(Arc::clone(&context)));
            tasks.spawn("follower of regions", follow_regions(Arc::clone(&context)));
            tasks.spawn(
                "hashes of the journal",
                Arc::clone(&context.hashes).follow(journal()),
            );
            tasks.spawn(
                "supervisor of members",
                Supervisor::new(consensus.clone()).run(),
            );
        }
        let owner = ConsensusOwner {
            raft: context.raft.clone(),
            published: Arc::clone(&context.published),
            tasks,
            space: Arc::clone(&context.space),
            writer,
            raft_stopped,
            closed,
        };
        Ok((consensus, owner))
    }

    /// Turns a change into an envelope of events, commits the envelope to the log and applies it.
    ///
    /// `decide` receives the catalog as it will be when all earlier submissions are applied. The closure runs on the
    /// decider's task. An envelope without events is not recorded. Like a refusal, it is returned only when a majority
    /// has confirmed the catalog on which it was decided.
    ///
    /// # Errors
    /// [`SubmitError`] distinguishes a refusal, a change that was not applied, and one that may have been.
    pub async fn submit<F, R>(&self, decide: F) -> Result<Recorded, SubmitError<R>>
    where
        F: FnOnce(&ClusterCatalog) -> Result<Envelope, R> + Send + 'static,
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
        F: FnOnce(&ClusterCatalog) -> Result<Envelope, R> + Send + 'static,
        R: fmt::Debug + fmt::Display + Send + 'static,
    {
        // Every node knows the recorded ids, so a repeat needs neither the leader nor a quorum.
        if let Some(revision) = self.published.recorded(&event_id) {
            return Ok(recorded(&self.context, revision).await?);
        }
        self.propose(Some(event_id), decide).await
    }

    /// The revision of an event, if this node has applied it and it is one of the newest. The node can then answer a
    /// repeat of [`Self::submit_once`] by itself.
    #[must_use]
    pub fn recorded_at(&self, event_id: &EventId) -> Option<Revision> {
        self.published.recorded(event_id)
    }

    async fn propose<F, R>(
        &self,
        event_id: Option<EventId>,
        decide: F,
    ) -> Result<Recorded, SubmitError<R>>
    where
        F: FnOnce(&ClusterCatalog) -> Result<Envelope, R> + Send + 'static,
        R: fmt::Debug + fmt::Display + Send + 'static,
    {
        let leader = self.context.raft.server_metrics();
        let leader = leader.borrow_watched().current_leader;
        if leader.is_some_and(|leader| leader != self.context.id) {
            let leader = leader.map(|leader| leader.node);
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
        self.context
            .check_writable()
            .map_err(SubmitError::NotApplied)?;
        let span = spans::command();
        let (proposal, answer) = proposal(event_id, span.clone(), decide);
        let sent = self.submissions.send(proposal).await;
        sent.map_err(|_| SubmitError::NotApplied(NotApplied::Stopped))?;
        // The decider may have handed the change to Raft before it was dropped.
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
        Status::of(&self.context)
    }

    /// Whether this node can store changes. Much cheaper than [`Self::status`].
    #[must_use]
    pub fn log_health(&self) -> LogHealth {
        LogHealth::new(&self.context)
    }

    /// Waits until `wanted` accepts the status; `None` when the log stops before.
    pub async fn status_when(&self, mut wanted: impl FnMut(&Status) -> bool) -> Option<Status> {
        let mut metrics = self.context.raft.metrics();
        let mut gaps = self.context.journal.gaps();
        let mut findings = self.context.findings.watch();
        loop {
            // Marks the values as seen first, so that later changes wake the loop.
            metrics.borrow_and_update();
            gaps.borrow_and_update();
            findings.borrow_and_update();
            let status = self.status();
            if wanted(&status) {
                return Some(status);
            }
            tokio::select! {
                changed = metrics.changed() => changed.ok()?,
                changed = gaps.changed() => changed.ok()?,
                changed = findings.changed() => changed.ok()?,
            }
        }
    }

    /// The members, without their progress.
    #[must_use]
    pub fn members(&self) -> Members {
        let metrics = self.context.raft.metrics();
        let metrics = metrics.borrow_watched();
        Members {
            newest: Arc::clone(&metrics.membership_config),
            committed: Arc::clone(&metrics.committed_membership_config),
        }
    }

    /// Resolves when [`Self::members`] differs from what it is at this call; never if the log stops before.
    pub fn members_changed(&self) -> impl Future<Output = ()> + use<> {
        let mut metrics = self.context.raft.metrics();
        let mut position = move || {
            let now = metrics.borrow_and_update();
            let ids = [&now.membership_config, &now.committed_membership_config];
            ids.map(|membership| *membership.log_id())
        };
        let before = position();
        let mut changes = self.context.raft.metrics();
        async move {
            while position() == before {
                if changes.changed().await.is_err() {
                    std::future::pending::<()>().await;
                }
            }
        }
    }

    /// The leader, as far as this node knows.
    #[must_use]
    pub fn leader(&self) -> Leader {
        let metrics = self.context.raft.metrics();
        let metrics = metrics.borrow_watched();
        let Some(leader) = lead::leader(&metrics) else {
            return Leader::Nobody;
        };
        match metrics.membership_config.membership().get_node(&leader) {
            None => Leader::Nobody,
            Some(_) if leader == self.context.id => Leader::Here,
            Some(member) => Leader::At {
                node: leader.node,
                address: member.address.clone(),
            },
        }
    }

    /// Whether this node has known of no leader with a majority for longer than an election takes: 3 s, or 7.5 s between
    /// regions. Other nodes may then record changes that this one does not get.
    #[must_use]
    pub fn is_isolated(&self) -> bool {
        self.context.is_isolated()
    }

    /// Waits until this node, as leader, has the catalog of its own term. An answer that the caller takes from
    /// [`Self::catalog`] afterwards holds once [`Lead::confirm`] has succeeded.
    ///
    /// # Errors
    /// [`NotApplied`] if another node leads, or this one has no majority.
    pub async fn lead(&self) -> Result<Lead, NotApplied> {
        self.context.lead().await
    }

    /// Takes writes to the leader.
    #[must_use]
    pub fn forwarding(&self) -> Forwarding<'_> {
        Forwarding(self)
    }

    /// Whether this node is a member with its present disk, and has every change from before it became one.
    #[must_use]
    pub fn has_log(&self) -> bool {
        self.published.is_member()
    }

    /// Whether the slower timeouts for voters in several regions apply.
    #[must_use]
    pub fn is_slow(&self) -> bool {
        self.context.pace.is_slow()
    }

    /// While this node is drained, it does not ask for the leadership, even if it is in the region that should lead.
    pub fn decline_lead(&self, is_drained: bool) {
        self.context.own.set_drained(is_drained);
    }

    /// Orders a repair after the members' journals were found to differ: the journal of the node `keep` remains. Each
    /// node that must change does so at its next start, and saves its former journal.
    ///
    /// # Errors
    /// [`MembershipError::NoMember`], [`MembershipError::NothingToRepair`], [`MembershipError::CannotKeep`].
    pub async fn repair(&self, keep: NodeId) -> Result<RepairOrdered, MembershipError> {
        repair_plan::order(&self.context, keep).await
    }

    /// Notes the schema level that another member reports: how much of the events' schema its release can read. As
    /// leader, this node records no change that a member cannot read; a member without a report counts as
    /// [`SchemaLevel::FIRST`].
    pub fn set_schema_level(&self, node: NodeId, level: SchemaLevel) {
        self.context.levels.set(node, level);
    }

    /// The level that a member has reported last, perhaps to an earlier process of this node.
    #[must_use]
    pub fn last_schema_level(&self, node: NodeId) -> Option<SchemaLevel> {
        self.context.levels.reported(node)
    }

    /// Checks an envelope against the level that a member has reported.
    ///
    /// # Errors
    /// [`NotApplied::UpgradeNeeded`].
    pub fn check_readable(&self, node: NodeId, envelope: &Envelope) -> Result<(), NotApplied> {
        let catalog = self.catalog();
        let bytes = codec::encode(envelope);
        let levels = &self.context.levels;
        levels.check(std::iter::once(node), &catalog, envelope, &bytes)
    }

    /// The last cut that this node has carried out on its journal; the default if there was none.
    #[must_use]
    pub fn journal_cut(&self) -> Cut {
        self.context.journal.cut()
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
    /// from another node. It never skips a revision: at a dropped one, it ends with [`JournalError::Compacted`].
    pub fn changes(&self, from: Revision) -> Changes {
        ChangeReader::new(from, &self.context).into_stream()
    }

    /// Serves the log to other nodes.
    #[must_use]
    pub fn service(&self) -> Service {
        Service::new(&self.context)
    }

    fn context(&self) -> &NodeContext {
        &self.context
    }

    fn raft(&self) -> &Raft {
        &self.context.raft
    }

    /// The catalog at the last applied revision.
    #[must_use]
    pub fn catalog(&self) -> Arc<ClusterCatalog> {
        self.published.catalog.load_full()
    }

    /// Reads at most `limit` envelopes from the journal, in order, from a revision on. Reads the disk.
    ///
    /// # Errors
    /// [`JournalError`] when the disk fails, an envelope cannot be decoded, or the first one is missing or dropped. A
    /// result with fewer than `limit` envelopes may not be the end: read on from the next revision.
    pub fn journal(
        &self,
        from: Revision,
        limit: usize,
    ) -> Result<Vec<(Revision, Envelope)>, JournalError> {
        let from = from.max(Revision(1));
        check_envelope_is_kept(self.catalog().compaction().cut, from)?;
        let NodeContext { journal, index, .. } = &*self.context;
        let envelopes = EnvelopeReader::new(from).read(journal, index, limit, usize::MAX)?;
        Ok((from.0..)
            .map(Revision)
            .zip(envelopes.into_iter().map(Arc::unwrap_or_clone))
            .collect())
    }

    /// The history up to the applied revision. Reads the disk.
    ///
    /// # Errors
    /// [`JournalError`] when the disk fails, and while revisions are still being fetched from another node.
    pub fn history(&self) -> Result<History, JournalError> {
        self.context
            .index
            .history(&self.context.journal, self.catalog())
    }

    /// Starts a backup of the applied revision. Later writes are not part of it, nor is the history before a cut.
    ///
    /// # Errors
    /// [`JournalError::Missing`] while revisions are still being fetched from another node.
    /// [`JournalError::Compacting`] if the journal does not carry out the last cut within 8 s.
    pub async fn backup(&self) -> Result<Backup, JournalError> {
        let journal = Arc::clone(&self.context.journal);
        let cluster = Arc::clone(&self.context.cluster);
        let cut = self.catalog().compaction().cut;
        let mut bases = journal.bases();
        let compacted = bases.wait_for(|base| !cut.is_after(base.unwrap_or_default().cut));
        if timeout(CUT_TIMEOUT, compacted).await.is_err() {
            return Err(JournalError::Compacting);
        }
        // The node's key is read before the catalog. In the other order, a key rotation between the two reads would put
        // the new key's id into the backup of an earlier revision.
        let own_key = self.context.observer.vault_key();
        let catalog = self.catalog();
        let revision = catalog.revision();
        let key = catalog.rotations().key().unwrap_or(own_key);
        let gap = journal.gaps().borrow().first();
        match gap.filter(|gap| gap.first <= revision.0) {
            Some(gap) => Err(missing(gap)),
            None => {
                Ok(blocking(move || Backup::open(&journal, revision, &cluster, Some(key))).await?)
            }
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
        // If the log has stopped, no snapshot is written. The cause is reported by `stopped`.
        self.published.want_snapshot(applied);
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
        // First, because a write that waits for a full disk would block the shutdown.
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
        tasks.finish().await;
        // The writer ends only when Raft's log is dropped.
        drop(raft);
        if !writer.join().await {
            tracing::error!("the log writer did not stop cleanly");
        }
        wait_closed(&mut closed).await;
    }
}

async fn wait_closed(closed: &mut mpsc::Receiver<Infallible>) {
    if timeout(CLOSE_TIMEOUT, closed.recv()).await.is_err() {
        tracing::warn!("a handle keeps the log open");
    }
}
