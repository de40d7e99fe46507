//! The task that decides all submissions, in order, against the applied and the pending changes.
//!
//! Submissions that wait together are decided as one *batch*, which becomes one log entry. A batch is *pending* until
//! its result is known.
//!
//! To *decide* a submission is to run its closure on the catalog, which gives an envelope of events or a refusal. The
//! leader does not wait for each commit: it decides against a speculative catalog that includes uncommitted envelopes.
//! That catalog belongs to one term. After a failed write or in a new term, all pending batches are answered, and it is
//! reset to the applied one.

use std::collections::{HashMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use openraft::async_runtime::watch::WatchReceiver;
use tandem_catalog::{ClusterCatalog, Envelope};
use tandem_model::{EventId, Revision};
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep_until, timeout};

use crate::batch::{Batch, Outcome, PendingBatch, Verdict};
use crate::codec::{MIN_DELTA_EVENT_BYTES, StoredEnvelope};
use crate::context::NodeContext;
use crate::history::EnvelopeReader;
use crate::journal_error::{JournalError, check_envelope_is_kept};
use crate::lead::{Lead, as_leader, not_leader};
use crate::schema::field_type;
use crate::store::blocking;
use crate::submit::{Failure, NotApplied, Proposal, Recorded, Unknown};
use crate::types::{Record, StoredMembership};

/// Submissions that may wait for a decision; further callers wait until there is space.
pub(crate) const SUBMISSION_QUEUE: usize = 1_024;

/// The maximum number of submissions in a batch.
const MAX_BATCH_SUBMISSIONS: usize = 256;

/// Bytes of envelopes in one entry, with whole objects; the envelope that reaches the limit is the last.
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
pub(crate) const MAX_ENVELOPE_BYTES: usize = 16 << 20;

type Submissions = mpsc::Receiver<Box<dyn Proposal>>;

pub(crate) struct Decider {
    context: Arc<NodeContext>,
    submissions: Submissions,
    /// The catalog with all pending changes applied.
    speculative: ClusterCatalog,
    in_flight: VecDeque<PendingBatch>,
    /// How many submissions the next batch is expected to have: those of the last answered batch, plus those that
    /// waited at that moment.
    expected: usize,
    /// When the last batch was answered.
    answered_at: Instant,
    /// Number of oldest pending batches whose submitters have been told that they are late.
    given_up: usize,
    /// Pending events with a given id, and the revision that each will get.
    by_event: HashMap<EventId, Recorded>,
    basis: Basis,
}

/// Whether the speculative catalog can be trusted.
enum Basis {
    /// The catalog is that of this term.
    Sound(Lead),
    /// The term has ended, or a pending batch has failed. Batches before that one may still succeed.
    Closed,
    /// An answered batch has failed, so the pending decisions rest on changes that were not made.
    Broken,
}

/// When the next batch is decided.
enum NextBatch {
    Now,
    At(Instant),
    AfterAnswers,
}

impl Decider {
    pub(crate) fn new(submissions: Submissions, context: Arc<NodeContext>) -> Self {
        Self {
            context,
            submissions,
            speculative: ClusterCatalog::default(),
            in_flight: VecDeque::new(),
            expected: 0,
            answered_at: Instant::now(),
            given_up: 0,
            by_event: HashMap::new(),
            basis: Basis::Closed,
        }
    }

    /// Runs until all submitters are dropped.
    pub(crate) async fn run(mut self) {
        let mut waiting = Vec::with_capacity(MAX_BATCH_SUBMISSIONS);
        let mut is_open = true;
        // Submissions that were accepted are still answered after the queue has closed.
        while is_open || !waiting.is_empty() || !self.in_flight.is_empty() {
            let decide_at = match self.next_batch(waiting.len()) {
                NextBatch::Now if !waiting.is_empty() => {
                    self.decide_batch(&mut waiting).await;
                    continue;
                }
                NextBatch::At(time) => Some(time),
                NextBatch::Now | NextBatch::AfterAnswers => None,
            };
            let timeout_at = self
                .in_flight
                .get(self.given_up)
                .map(PendingBatch::deadline);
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
        // A busy log waits briefly for the clients that it has just answered. Otherwise they would stay split into two
        // groups that are written alternately.
        let Some(newest) = self.in_flight.back() else {
            let deadline = self.answered_at + RETURN_TIME;
            let is_full = waiting >= self.expected.min(MAX_BATCH_SUBMISSIONS);
            if is_full || self.expected < BUSY_SUBMISSIONS || Instant::now() >= deadline {
                return NextBatch::Now;
            }
            return NextBatch::At(deadline);
        };
        if self.in_flight.len() >= MAX_PENDING_BATCHES {
            return NextBatch::AfterAnswers;
        }
        let decide_at = newest.since() + COLLECT_TIME;
        if Instant::now() < decide_at {
            return NextBatch::At(decide_at);
        }
        NextBatch::Now
    }

    /// Decides the waiting submissions, as many as fit into one entry.
    async fn decide_batch(&mut self, waiting: &mut Vec<Box<dyn Proposal>>) {
        let lead = match self.lead().await {
            Ok(lead) => lead,
            Err(reason) => {
                for proposal in waiting.drain(..) {
                    proposal.answer(Err(Failure::NotApplied(reason)));
                }
                return;
            }
        };
        // Submissions that no longer fit keep their order, and begin the next batch.
        let mut batch = Batch::default();
        let mut proposals = std::mem::take(waiting).into_iter();
        while batch.bytes() < GROUP_BYTES
            && let Some(proposal) = proposals.next()
        {
            self.decide(proposal, &mut batch).await;
        }
        waiting.extend(proposals);
        if !batch.is_empty() {
            let timeout = self.context.confirm_timeout();
            let pending = batch.submit(&self.context.raft, &lead, &self.speculative, timeout);
            self.in_flight.push_back(pending.await);
        }
    }

    async fn decide(&mut self, mut proposal: Box<dyn Proposal>, batch: &mut Batch) {
        if proposal.is_abandoned() {
            return;
        }
        let published = &self.context.published;
        // Checked again, because the first try may have been applied while this one waited in the queue.
        if let Some(revision) = proposal.event_id().and_then(|id| published.recorded(id)) {
            return proposal.answer(recorded(&self.context, revision).await);
        }
        // The first try is not committed yet, so the retry must wait for its result.
        if let Some(pending) = proposal.event_id().and_then(|id| self.by_event.get(id)) {
            return batch.add(proposal, Verdict::Repeated(pending.clone()));
        }
        let Some(envelope) = proposal.decide(&self.speculative) else {
            return batch.add(proposal, Verdict::Refused);
        };
        if envelope.events.is_empty() {
            let unchanged = Recorded {
                revision: self.speculative.revision(),
                envelope: Arc::new(envelope),
            };
            return batch.add(proposal, Verdict::Unchanged(unchanged));
        }
        // Before the envelope is applied, so that later decisions do not rest on a rejected one.
        let (envelope, record) = match self.checked_record(envelope) {
            Ok(checked) => checked,
            Err(reason) => return proposal.answer(Err(Failure::NotApplied(reason))),
        };
        record.apply_resolved(&envelope, &mut self.speculative);
        if let Some(event_id) = proposal.event_id() {
            let pending = Recorded {
                revision: self.speculative.revision(),
                envelope: Arc::clone(&envelope),
            };
            self.by_event.insert(event_id.clone(), pending);
        }
        batch.add_written(proposal, envelope, record);
    }

    /// The envelope and its stored form, if every member can receive and read that.
    fn checked_record(&self, envelope: Envelope) -> Result<(Arc<Envelope>, Record), NotApplied> {
        let short = StoredEnvelope::with_project_delta(field_type, &envelope, &self.speculative)
            .filter(|_| self.are_members_upgraded())
            .map(Record::from_stored)
            .filter(|record| record.whole_bytes() <= MAX_ENVELOPE_BYTES);
        if let Some(record) = short {
            return Ok((Arc::new(envelope), record));
        }
        // The record has no deltas yet, so the check limits the size with whole objects.
        let whole = Record::new(envelope);
        self.check_envelope(&whole)?;
        let envelope = Arc::clone(whole.partial());
        Ok((envelope, self.record_with_deltas(&whole).unwrap_or(whole)))
    }

    fn are_members_upgraded(&self) -> bool {
        let membership = self.membership();
        let members = membership.nodes().map(|(id, _)| id.node);
        self.context
            .levels
            .are_upgraded(members, self.speculative.joining())
    }

    /// `None` if the envelope stays whole.
    fn record_with_deltas(&self, whole: &Record) -> Option<Record> {
        if whole.bytes.len() < MIN_DELTA_EVENT_BYTES || !self.are_members_upgraded() {
            return None;
        }
        StoredEnvelope::with_deltas(field_type, whole.partial(), &whole.bytes, &self.speculative)
            .map(Record::from_stored)
    }

    /// Fails unless every member can receive and read the envelope.
    fn check_envelope(&self, whole: &Record) -> Result<(), NotApplied> {
        let bytes = whole.bytes.len();
        let max = MAX_ENVELOPE_BYTES;
        if bytes > max {
            return Err(NotApplied::TooLarge { bytes, max });
        }
        // Learners count too: every member applies the envelope, and stops if it cannot read it.
        let membership = self.membership();
        let members = membership.nodes().map(|(id, _)| id.node);
        let levels = &self.context.levels;
        levels.check(members, &self.speculative, whole.partial(), &whole.bytes)
    }

    fn membership(&self) -> Arc<StoredMembership> {
        let metrics = self.context.raft.server_metrics();
        Arc::clone(&metrics.borrow_watched().membership_config)
    }

    /// The term for the next decisions, with the speculative catalog of that term.
    async fn lead(&mut self) -> Result<Lead, NotApplied> {
        self.context.check_quorum()?;
        if let Basis::Sound(lead) = &self.basis {
            let lead = lead.clone();
            if lead.is_current() && self.is_pending_accepted().await? {
                return Ok(lead);
            }
            self.basis = Basis::Closed;
        }
        if !self.in_flight.is_empty() {
            // A leader that still waits for earlier batches has not heard from a majority since.
            let leader = as_leader(&self.context.raft);
            return Err(
                leader.map_or_else(|forward| not_leader(&forward), |_| NotApplied::NoQuorum)
            );
        }
        let lead = self.context.lead().await?;
        self.reset_catalog();
        self.basis = Basis::Sound(lead.clone());
        Ok(lead)
    }

    /// Whether Raft has taken all pending batches. Raft refuses entries while the leader's lease has lapsed, but
    /// accepts later entries of the same term once it is renewed. Those must not have been decided on top of a refused
    /// entry.
    async fn is_pending_accepted(&mut self) -> Result<bool, NotApplied> {
        let Some(newest) = self.in_flight.back_mut() else {
            return Ok(true);
        };
        // Raft takes its messages in order, so it has seen the newest batch when it answers this empty request.
        let seen = self.context.raft.with_raft_state(|_| ());
        match timeout(self.context.confirm_timeout(), seen).await {
            Ok(Ok(())) => Ok(!newest.has_failed()),
            Ok(Err(_)) => Err(NotApplied::Stopped),
            Err(_) => Err(NotApplied::NoQuorum),
        }
    }

    /// Tells the submitters of the next overdue batch that it is late. The batch stays pending.
    fn give_up(&mut self) {
        let cause = if self.context.space.is_full() {
            Unknown::DiskFull
        } else if self.context.latency.is_overdue() {
            Unknown::DiskSlow
        } else {
            Unknown::NoQuorum
        };
        if let Some(batch) = self.in_flight.get_mut(self.given_up) {
            batch.give_up(cause);
        }
        self.given_up += 1;
    }

    /// Answers the oldest pending batch. `waiting` is the number of waiting submissions.
    fn finish(&mut self, outcome: Outcome, waiting: usize) {
        let Some(batch) = self.in_flight.pop_front() else {
            return;
        };
        self.expected = batch.len() + waiting;
        self.answered_at = Instant::now();
        self.given_up = self.given_up.saturating_sub(1);
        if let Err(failure) = outcome {
            tracing::debug!(?failure, "a batch of decisions has failed");
            self.basis = Basis::Broken;
        }
        for event_id in batch.event_ids() {
            self.by_event.remove(event_id);
        }
        batch.answer(outcome, !matches!(self.basis, Basis::Broken));
        if self.in_flight.is_empty() {
            // Both catalogs are equal now. Sharing one tree saves memory.
            self.reset_catalog();
        }
    }

    fn reset_catalog(&mut self) {
        self.by_event = HashMap::new();
        self.speculative = ClusterCatalog::clone(&self.context.published.catalog.load());
    }
}

/// Reads the envelope of an applied revision.
pub(crate) async fn recorded(
    context: &NodeContext,
    revision: Revision,
) -> Result<Recorded, Failure> {
    match read_envelope(context, revision).await {
        Ok(Some(envelope)) => Ok(Recorded { revision, envelope }),
        Err(JournalError::Compacted { .. }) => Err(Failure::Unknown(Unknown::Compacted(revision))),
        Ok(None) | Err(_) => Err(Failure::Unknown(Unknown::Fetching(revision))),
    }
}

async fn read_envelope(
    context: &NodeContext,
    revision: Revision,
) -> Result<Option<Arc<Envelope>>, JournalError> {
    check_envelope_is_kept(context.published.catalog.load().compaction().cut, revision)?;
    if let Some(mut in_memory) = context.published.envelopes(revision, 1) {
        return Ok(in_memory.pop());
    }
    let journal = Arc::clone(&context.journal);
    let index = Arc::clone(&context.index);
    let read = move || Ok(EnvelopeReader::new(revision).read(&journal, &index, 1, usize::MAX));
    Ok(blocking(read).await??.pop())
}

async fn until(time: Option<Instant>) {
    match time {
        Some(time) => sleep_until(time).await,
        None => std::future::pending().await,
    }
}

/// Waits for the result of the oldest pending batch.
async fn outcome(oldest: Option<&mut PendingBatch>) -> Outcome {
    match oldest {
        Some(oldest) => oldest.outcome().await,
        None => std::future::pending().await,
    }
}
