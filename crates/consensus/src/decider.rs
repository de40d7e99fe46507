//! The task that decides all submissions, in order, against the applied and the pending changes.
//!
//! To *decide* a submission is to run its closure on the catalog, which gives an envelope of events or a refusal. The
//! leader does not wait for each commit: it decides against a speculative catalog that includes uncommitted envelopes.
//! After a failed write, all pending batches are answered and that catalog is reset to the applied one.

use std::collections::{HashMap, VecDeque};
use std::mem;
use std::sync::Arc;
use std::time::Duration;

use openraft::async_runtime::watch::WatchReceiver;
use openraft::error::{ClientWriteError, LinearizableReadError, RaftError};
use openraft::impls::ProgressResponder;
use openraft::raft::ClientWriteResult;
use openraft::{Instant as _, ReadPolicy};
use tandem_model::{EventId, Revision};
use tandem_provisioning::{Catalog, Envelope};
use tandem_telemetry::spans;
use tokio::sync::{mpsc, oneshot};
use tokio::time::{Instant, sleep_until};
use tracing::Span;

use crate::codec;
use crate::schema::MemberLevels;
use crate::service::NodeContext;
use crate::state_machine::{Published, StateMachine, blocking};
use crate::store::{DiskSpace, Journal};
use crate::submit::{Failure, NotApplied, Proposal, Recorded, Unknown};
use crate::types::{Group, LogId, Record, TypeConfig};

/// Submissions that may wait for a decision; further callers wait until there is space.
pub(crate) const SUBMISSION_QUEUE: usize = 1_024;

/// The maximum number of submissions in a batch.
const MAX_BATCH_SUBMISSIONS: usize = 256;

/// Bytes of envelopes in one entry; the envelope that reaches the limit is the last.
const GROUP_BYTES: usize = 1 << 20;

/// How long submissions are collected while another batch is pending. If that batch completes earlier, the collected
/// submissions form one larger batch. On a slow network, the next batch starts after this time.
const COLLECT_TIME: Duration = Duration::from_millis(5);

/// How long a busy log waits after an answer for the same clients to submit again. They then share a batch with the
/// submissions that arrived meanwhile. A batch costs all nodes much more than another submission in it.
const RETURN_TIME: Duration = Duration::from_millis(3);

/// From this many submissions on, the log counts as busy.
const BUSY_SUBMISSIONS: usize = 8;

/// The maximum number of pending batches.
const MAX_PENDING_BATCHES: usize = 64;

/// The maximum size of an envelope, in bytes.
const MAX_ENVELOPE_BYTES: usize = 16 << 20;

/// How long a submitter waits for a majority. Longer than an election takes, so that a lost lead is reported as such.
const CONFIRM_TIMEOUT: Duration = Duration::from_secs(2);

/// A batch may take one more second for this many bytes: the nodes must also write and apply it.
const CONFIRMED_BYTES_A_SECOND: usize = 1 << 20;

pub(crate) type Raft = openraft::Raft<TypeConfig, StateMachine>;

type Submissions = mpsc::Receiver<Box<dyn Proposal>>;

pub(crate) struct Decider {
    raft: Raft,
    submissions: Submissions,
    published: Arc<Published>,
    journal: Arc<Journal>,
    space: Arc<DiskSpace>,
    levels: Arc<MemberLevels>,
    /// How long a leader may decide without contact to a majority.
    quorum_timeout: Duration,
    /// The catalog with all pending changes applied.
    speculative: Catalog,
    in_flight: VecDeque<PendingBatch>,
    /// Submissions in the last answered batch, plus those that waited at that moment: the number to expect next.
    expected: usize,
    /// When the last batch was answered.
    answered_at: Instant,
    /// Number of oldest pending batches whose submitters have received [`Unknown::NoQuorum`].
    given_up: usize,
    /// Pending events with a given id, and the revision that each will get.
    by_event: HashMap<EventId, (Revision, Arc<Envelope>)>,
    /// The term for decisions. `None` until this node is known to lead and has applied all entries of earlier terms.
    term: Option<u64>,
}

/// Decisions that are written to the log as one entry.
#[derive(Default)]
struct Batch {
    decisions: Vec<PendingDecision>,
    records: Vec<Record>,
    /// Size of all records.
    bytes: usize,
}

/// A batch that waits for its result.
struct PendingBatch {
    decisions: Vec<PendingDecision>,
    progress: Progress,
    since: Instant,
    timeout: Duration,
}

/// The state of a batch's log entry.
enum Progress {
    Written {
        /// Only awaited for the spans of the decisions.
        committed: Option<oneshot::Receiver<LogId>>,
        applied: oneshot::Receiver<ClientWriteResult<TypeConfig>>,
    },
    NothingWritten,
    /// The log has stopped and did not accept the entry.
    Stopped,
}

/// A decision that waits for its result.
struct PendingDecision {
    /// `None` after the submitter has received [`Unknown::NoQuorum`].
    proposal: Option<Box<dyn Proposal>>,
    envelope: Arc<Envelope>,
    waits_for: WaitsFor,
    /// The span of the present step: the commit, then the application.
    step: Span,
}

/// The condition for answering a decision.
#[derive(Clone, Copy)]
enum WaitsFor {
    Written,
    /// The decision has no events. Answered when the changes that it is based on are applied.
    Unchanged(Revision),
    /// The same event is already pending, and will get this revision if it is recorded.
    Repeated(Revision),
}

/// When the next batch is decided.
enum NextBatch {
    Now,
    At(Instant),
    AfterAnswers,
}

impl Batch {
    fn add(&mut self, proposal: Box<dyn Proposal>, envelope: Arc<Envelope>, waits_for: WaitsFor) {
        self.decisions.push(PendingDecision {
            proposal: Some(proposal),
            envelope,
            waits_for,
            step: Span::none(),
        });
    }
}

/// Ends the spans of the present step, and begins those of the next one. Returns whether they are exported.
fn begin_step(decisions: &mut [PendingDecision], step: fn(&Span) -> Span) -> bool {
    let mut is_exported = false;
    for decision in decisions {
        if let (WaitsFor::Written, Some(proposal)) = (decision.waits_for, &decision.proposal) {
            decision.step = step(proposal.span());
            is_exported |= !decision.step.is_disabled();
        }
    }
    is_exported
}

impl PendingBatch {
    fn written_count(&self) -> u64 {
        let waits_for = self.decisions.iter().map(|decision| decision.waits_for);
        waits_for
            .filter(|waits_for| matches!(waits_for, WaitsFor::Written))
            .count() as u64
    }
}

impl Decider {
    pub(crate) fn new(
        submissions: Submissions,
        context: &NodeContext,
        published: Arc<Published>,
        quorum_timeout: Duration,
    ) -> Self {
        let speculative = Catalog::clone(&published.catalog.load());
        Self {
            raft: context.raft.clone(),
            submissions,
            published,
            journal: Arc::clone(&context.journal),
            space: Arc::clone(&context.space),
            levels: Arc::clone(&context.levels),
            quorum_timeout,
            speculative,
            in_flight: VecDeque::new(),
            expected: 0,
            answered_at: Instant::now(),
            given_up: 0,
            by_event: HashMap::new(),
            term: None,
        }
    }

    /// Runs until all submitters are dropped.
    pub(crate) async fn run(mut self) {
        let mut waiting = Vec::with_capacity(MAX_BATCH_SUBMISSIONS);
        let mut is_open = true;
        while is_open || !waiting.is_empty() || !self.in_flight.is_empty() {
            let decide_at = match self.next_batch(waiting.len()) {
                NextBatch::Now if !waiting.is_empty() => {
                    self.decide_all(&mut waiting).await;
                    continue;
                }
                NextBatch::At(time) => Some(time),
                NextBatch::Now | NextBatch::AfterAnswers => None,
            };
            let timeout_at = self.in_flight.get(self.given_up);
            let timeout_at = timeout_at.map(|batch| batch.since + batch.timeout);
            let room = MAX_BATCH_SUBMISSIONS - waiting.len();
            tokio::select! {
                biased;
                // 1. Results first, as they free space.
                outcome = outcome(self.in_flight.front_mut()), if !self.in_flight.is_empty() => {
                    self.finish(outcome, waiting.len());
                }
                // 2. Submitters that have waited too long.
                () = until(timeout_at) => self.give_up(),
                // 3. New submissions, as many as are waiting.
                count = self.submissions.recv_many(&mut waiting, room), if is_open && room > 0 => {
                    is_open = count > 0;
                }
                // 4. The time for collecting submissions is over.
                () = until(decide_at) => {}
            }
        }
    }

    fn next_batch(&self, waiting: usize) -> NextBatch {
        let Some(newest) = self.in_flight.back() else {
            let deadline = self.answered_at + RETURN_TIME;
            let is_full = waiting >= self.expected.min(MAX_BATCH_SUBMISSIONS);
            if is_full || self.expected < BUSY_SUBMISSIONS || Instant::now() >= deadline {
                return NextBatch::Now;
            }
            return NextBatch::At(deadline);
        };
        // Decisions that are based on a failed write must be answered before new ones are made.
        if self.term.is_none() || self.in_flight.len() >= MAX_PENDING_BATCHES {
            return NextBatch::AfterAnswers;
        }
        let decide_at = newest.since + COLLECT_TIME;
        if Instant::now() < decide_at {
            return NextBatch::At(decide_at);
        }
        NextBatch::Now
    }

    async fn decide_all(&mut self, waiting: &mut Vec<Box<dyn Proposal>>) {
        let term = match self.ensure_leader_term().await {
            Ok(term) => term,
            Err(reason) => {
                for proposal in waiting.drain(..) {
                    proposal.answer(Err(Failure::NotApplied(reason)));
                }
                return;
            }
        };
        let mut batch = Batch::default();
        for proposal in waiting.drain(..) {
            self.decide(proposal, &mut batch).await;
            if batch.bytes >= GROUP_BYTES {
                self.write(mem::take(&mut batch), term).await;
            }
        }
        self.write(batch, term).await;
    }

    async fn decide(&mut self, mut proposal: Box<dyn Proposal>, batch: &mut Batch) {
        if let Some(revision) = proposal
            .event_id()
            .and_then(|id| self.published.recorded(id))
        {
            let journal = Arc::clone(&self.journal);
            return proposal.answer(recorded(&self.published, journal, revision).await);
        }
        let in_flight = proposal.event_id().and_then(|id| self.by_event.get(id));
        if let Some((revision, envelope)) = in_flight {
            let envelope = Arc::clone(envelope);
            return batch.add(proposal, envelope, WaitsFor::Repeated(*revision));
        }
        let Some(envelope) = proposal.decide(&self.speculative) else {
            return;
        };
        if envelope.events.is_empty() {
            let waits_for = WaitsFor::Unchanged(self.speculative.revision());
            return batch.add(proposal, Arc::new(envelope), waits_for);
        }
        let record = Record::new(envelope);
        let bytes = record.bytes.len();
        if let Err(reason) = self.check_envelope(&record.bytes) {
            return proposal.answer(Err(Failure::NotApplied(reason)));
        }
        self.speculative.apply(&record.envelope);
        if let Some(event_id) = proposal.event_id() {
            let in_flight = (self.speculative.revision(), Arc::clone(&record.envelope));
            self.by_event.insert(event_id.clone(), in_flight);
        }
        batch.add(proposal, Arc::clone(&record.envelope), WaitsFor::Written);
        batch.bytes += bytes;
        batch.records.push(record);
    }

    /// Fails unless every member can receive and read the envelope.
    fn check_envelope(&self, envelope: &[u8]) -> Result<(), NotApplied> {
        let (bytes, max) = (envelope.len(), MAX_ENVELOPE_BYTES);
        if bytes > max {
            return Err(NotApplied::TooLarge { bytes, max });
        }
        let membership = Arc::clone(
            &self
                .raft
                .server_metrics()
                .borrow_watched()
                .membership_config,
        );
        self.levels
            .check(membership.nodes().map(|(id, _)| *id), envelope)
    }

    /// Writes a batch to the log, as one entry.
    async fn write(&mut self, mut batch: Batch, term: u64) {
        if batch.decisions.is_empty() {
            return;
        }
        let progress = if batch.records.is_empty() {
            Progress::NothingWritten
        } else {
            let (responder, committed, applied) =
                if begin_step(&mut batch.decisions, spans::log_commit) {
                    let (responder, committed, applied) = ProgressResponder::new();
                    (responder, Some(committed), applied)
                } else {
                    let (responder, applied) = ProgressResponder::complete_only();
                    (responder, None, applied)
                };
            let group = Group::new(batch.records).with_catalog(self.speculative.clone());
            let request = self.raft.write(group);
            // Later decisions depend on this entry. In another term, they could be based on an entry that was lost.
            let request = request.with_leader(term);
            match request.responder(responder).await {
                Ok(()) => Progress::Written { committed, applied },
                Err(_) => Progress::Stopped,
            }
        };
        self.in_flight.push_back(PendingBatch {
            decisions: batch.decisions,
            progress,
            since: Instant::now(),
            timeout: CONFIRM_TIMEOUT
                + Duration::from_secs((batch.bytes / CONFIRMED_BYTES_A_SECOND) as u64),
        });
    }

    /// The term for decisions. When this node has become leader, waits until all entries of earlier terms are applied.
    async fn ensure_leader_term(&mut self) -> Result<u64, NotApplied> {
        if let Some(term) = self.term {
            return self.check_quorum().map(|()| term);
        }
        if !self.in_flight.is_empty() {
            return Err(NotApplied::NotLeader { leader: None });
        }
        let term = self.raft.as_leader().map(|leader| leader.term());
        let term = term.map_err(|forward| NotApplied::NotLeader {
            leader: forward.leader_id,
        })?;
        self.check_quorum()?;
        let read = self.raft.ensure_linearizable(ReadPolicy::ReadIndex).await;
        read.map_err(|error| match error {
            RaftError::APIError(LinearizableReadError::ForwardToLeader(forward)) => {
                NotApplied::NotLeader {
                    leader: forward.leader_id,
                }
            }
            RaftError::APIError(LinearizableReadError::QuorumNotEnough(_)) => NotApplied::NoQuorum,
            RaftError::Fatal(_) => NotApplied::Stopped,
        })?;
        self.speculative = Catalog::clone(&self.published.catalog.load());
        self.term = Some(term);
        Ok(term)
    }

    /// Fails if no majority has responded recently: a leader that is cut off must refuse submissions, not queue them.
    fn check_quorum(&self) -> Result<(), NotApplied> {
        let metrics = self.raft.server_metrics();
        let metrics = metrics.borrow_watched();
        if metrics.membership_config.voter_ids().count() <= 1 {
            return Ok(());
        }
        let Ok(leader) = self.raft.as_leader() else {
            // The next write reports the lost lead, also for the pending batches.
            return Ok(());
        };
        match leader.last_quorum_acked() {
            Some(acked) if acked.elapsed() > self.quorum_timeout => Err(NotApplied::NoQuorum),
            Some(_) | None => Ok(()),
        }
    }

    /// Answers the oldest waiting submitters with [`Unknown::NoQuorum`]. Their batch stays pending, as later decisions
    /// depend on it.
    fn give_up(&mut self) {
        let cause = if self.space.is_full() {
            Unknown::DiskFull
        } else {
            Unknown::NoQuorum
        };
        let waiting = self.in_flight.get_mut(self.given_up);
        for decision in waiting.into_iter().flat_map(|batch| &mut batch.decisions) {
            if let Some(proposal) = decision.proposal.take() {
                proposal.answer(Err(Failure::Unknown(cause)));
            }
        }
        self.given_up += 1;
    }

    /// Answers the oldest pending batch. `outcome` has the revision of its last envelope, if it has any; `waiting` is
    /// the number of waiting submissions.
    fn finish(&mut self, outcome: Result<Option<Revision>, Failure>, waiting: usize) {
        let Some(batch) = self.in_flight.pop_front() else {
            return;
        };
        self.expected = batch.decisions.len() + waiting;
        self.answered_at = Instant::now();
        self.given_up = self.given_up.saturating_sub(1);
        if outcome.is_err() {
            self.term = None;
        }
        let last = outcome.map(|last| last.unwrap_or_default().0);
        let mut behind = batch.written_count();
        for decision in batch.decisions {
            let outcome = match (decision.waits_for, self.term) {
                (WaitsFor::Written, _) => {
                    behind = behind.saturating_sub(1);
                    self.by_event.remove(&decision.envelope.event_id);
                    last.map(|last| Revision(last - behind))
                }
                (WaitsFor::Unchanged(revision) | WaitsFor::Repeated(revision), Some(_)) => {
                    Ok(revision)
                }
                // Both are based on a decision that failed.
                (WaitsFor::Unchanged(_), None) => {
                    Err(Failure::NotApplied(NotApplied::NotLeader { leader: None }))
                }
                (WaitsFor::Repeated(_), None) => Err(Failure::Unknown(Unknown::LeadLost)),
            };
            let envelope = decision.envelope;
            if let Some(proposal) = decision.proposal {
                proposal.answer(outcome.map(|revision| Recorded { revision, envelope }));
            }
        }
        if self.in_flight.is_empty() {
            self.by_event = HashMap::new();
            // Both catalogs are equal now. Sharing one tree saves memory.
            let applied = Catalog::clone(&self.published.catalog.load());
            drop(mem::replace(&mut self.speculative, applied));
        }
    }
}

/// Reads the envelope of an applied revision.
pub(crate) async fn recorded(
    published: &Published,
    journal: Arc<Journal>,
    revision: Revision,
) -> Result<Recorded, Failure> {
    let kept = published.envelopes(revision, 1);
    if let Some(envelope) = kept.and_then(|mut kept| kept.pop()) {
        return Ok(Recorded { revision, envelope });
    }
    let read = blocking(move || journal.read(revision, 1)).await;
    let fetching = Failure::Unknown(Unknown::Fetching(revision));
    let bytes = read.ok().and_then(|mut read| read.pop()).ok_or(fetching)?;
    let envelope = codec::decode(bytes.1).map_err(|_| fetching)?;
    Ok(Recorded {
        revision,
        envelope: Arc::new(envelope),
    })
}

async fn until(time: Option<Instant>) {
    match time {
        Some(time) => sleep_until(time).await,
        None => std::future::pending().await,
    }
}

/// Waits for the result of the oldest pending batch.
async fn outcome(oldest: Option<&mut PendingBatch>) -> Result<Option<Revision>, Failure> {
    let Some(oldest) = oldest else {
        return std::future::pending().await;
    };
    match &mut oldest.progress {
        Progress::Written { committed, applied } => {
            if let Some(receiver) = committed {
                let is_committed = receiver.await.is_ok();
                *committed = None;
                if is_committed {
                    begin_step(&mut oldest.decisions, spans::log_apply);
                }
            }
            match applied.await {
                Ok(Ok(response)) => Ok(Some(response.data.revision)),
                Ok(Err(error)) => Err(failure(error)),
                Err(_) => Err(Failure::Unknown(Unknown::Stopped)),
            }
        }
        Progress::NothingWritten => Ok(None),
        Progress::Stopped => Err(Failure::NotApplied(NotApplied::Stopped)),
    }
}

fn failure(error: ClientWriteError<TypeConfig>) -> Failure {
    match error {
        ClientWriteError::ForwardToLeader(forward) => {
            let leader = forward.leader_id;
            Failure::NotApplied(NotApplied::NotLeader { leader })
        }
        ClientWriteError::LogEntryDiscarded(_) => Failure::Unknown(Unknown::LeadLost),
        ClientWriteError::ChangeMembershipError(_) | ClientWriteError::PreconditionFailed(_) => {
            Failure::NotApplied(NotApplied::NotLeader { leader: None })
        }
    }
}
