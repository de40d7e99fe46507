//! The queue of changed call records between the SIP threads and the thread that writes them to disk.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant};

use crossbeam_channel::Sender;
use tandem_call_log::{CallRecord, Direction, RecordChange, RecordSink, RoutingCount, ShedCall};
use tandem_limits::ProjectShares;
use tandem_membership::nodes::{Backlog, BacklogLimit};
use tandem_model::{Blame, ProjectId, SpeechUsage, Timestamp};
use tandem_tasks::lock;

use crate::codec::record::SharedRecord;
use crate::gaps::{GapCause, GapFiles};
use crate::progress::report_dropped;
use crate::routing::NewCounts;
use crate::shed::ShedCounts;
use crate::spool::Spool;

/// The most changes that wait. The writer takes them five times a second, so only a stalled disk fills the queue.
const MAX_QUEUED: usize = 100_000;
/// The most refused calls among them, and the most attempts of a flood.
const MAX_REFUSED: usize = 2_000;
const MAX_FLOODED: usize = 200;
/// Generous, because the spool has these changes meanwhile. They only lack their copy at a second node.
const BACKLOG_LIMIT: BacklogLimit = BacklogLimit {
    delay: Duration::from_secs(2),
    changes: 1_000,
};

/// Clones share the queue.
#[derive(Clone)]
pub(crate) struct Intake {
    queue: Arc<Mutex<Queue>>,
    /// Summed for each project, which bounds its size.
    late_speech: Arc<Mutex<BTreeMap<ProjectId, SpeechUsage>>>,
    shed: Arc<Mutex<ShedCounts>>,
    routing: Arc<Mutex<NewCounts>>,
    wake_writer: Arc<dyn Fn() + Send + Sync>,
    spool: Arc<Spool>,
    wake_spool: Sender<()>,
    /// Counts only the changes of answered calls.
    backlog: Arc<Backlog>,
}

#[derive(Default)]
struct Queue {
    changes: Vec<(RecordChange, Arc<SharedRecord>)>,
    /// The half of the spool that shares the changes of answered calls.
    half: usize,
    refused: ProjectShares,
    flooded: ProjectShares,
    /// The earliest start of an answered call whose change found the queue full.
    dropped_since: Option<Timestamp>,
    /// Whether the end of an answered call is among the changes. Only the first one wakes the writer.
    has_end: bool,
}

impl Intake {
    /// `wake_writer` is called for the first end of an answered call after each [`Self::take`], and must not block.
    pub(crate) fn new(
        spool: Arc<Spool>,
        wake_spool: Sender<()>,
        wake_writer: impl Fn() + Send + Sync + 'static,
    ) -> Self {
        Self {
            queue: Arc::default(),
            late_speech: Arc::default(),
            shed: Arc::default(),
            routing: Arc::default(),
            wake_writer: Arc::new(wake_writer),
            spool,
            wake_spool,
            backlog: Arc::new(Backlog::new("records/outbox.db", BACKLOG_LIMIT)),
        }
    }

    pub(crate) fn spool(&self) -> &Arc<Spool> {
        &self.spool
    }

    pub(crate) fn backlogs(&self) -> [Arc<Backlog>; 2] {
        [self.spool.backlog(), &self.backlog].map(Arc::clone)
    }

    /// Empties the queue, and notes a gap if it has overflowed. The SIP threads cannot wait for the disk to do that.
    /// [`Self::finish`] must follow.
    pub(crate) fn take(&self, gaps: &GapFiles) -> Vec<(RecordChange, SharedRecord)> {
        self.backlog.begin_batch();
        let mut current = self.queue();
        let queue = std::mem::take(&mut *current);
        current.half = 1 - queue.half;
        drop(current);
        if let Some(since) = queue.dropped_since {
            gaps.note(GapCause::Dropped, since);
        }
        queue
            .changes
            .into_iter()
            .map(|(change, record)| (change, Arc::unwrap_or_clone(record)))
            .collect()
    }

    /// Notes that the changes of the last [`Self::take`] are in the outbox, or that a gap stands for them.
    pub(crate) fn finish(&self) {
        let taken = 1 - self.queue().half;
        self.spool.clear(taken);
        self.backlog.end_batch(Instant::now());
    }

    pub(crate) fn take_late_speech(&self) -> BTreeMap<ProjectId, SpeechUsage> {
        std::mem::take(&mut *lock(&self.late_speech))
    }

    pub(crate) fn take_shed(&self) -> ShedCounts {
        std::mem::take(&mut *lock(&self.shed))
    }

    pub(crate) fn take_routing(&self) -> NewCounts {
        std::mem::take(&mut *lock(&self.routing))
    }

    fn queue(&self) -> MutexGuard<'_, Queue> {
        lock(&self.queue)
    }
}

impl RecordSink for Intake {
    fn record_changed(&self, change: RecordChange, record: Box<CallRecord>) {
        let shared = Arc::new(SharedRecord::new(record));
        let record = shared.record();
        let is_answered = record.times.answered.is_some();
        let mut queue = self.queue();
        if queue.changes.len() >= MAX_QUEUED {
            let started = record.times.answered.map(|_| record.times.started);
            queue.dropped_since = queue.dropped_since.into_iter().chain(started).min();
            return report_dropped(1);
        }
        let is_end = change == RecordChange::Ended && is_answered;
        let is_first_end = is_end && !std::mem::replace(&mut queue.has_end, true);
        if let Some(change) = queue.admit(change, record) {
            if is_answered {
                self.spool.add(queue.half, change, Arc::clone(&shared));
                self.backlog.add(Instant::now());
            }
            queue.changes.push((change, shared));
        } else if let Some(call) = as_shed(record) {
            self.count_shed(call);
        }
        drop(queue);
        if is_answered {
            // A full queue means that it is woken already.
            let _ = self.wake_spool.try_send(());
        }
        if is_first_end {
            (self.wake_writer)();
        }
    }

    fn count_shed(&self, call: ShedCall) {
        *lock(&self.shed).entry(call).or_default() += 1;
    }

    fn count_routing(&self, count: RoutingCount) {
        lock(&self.routing).add(count);
    }

    fn add_late_speech(&self, project: ProjectId, usage: SpeechUsage) {
        lock(&self.late_speech)
            .entry(project)
            .or_default()
            .add(usage);
    }
}

/// A refusal that is the node's fault stays in the statistics, even if there are too many to keep their records.
fn as_shed(record: &CallRecord) -> Option<ShedCall> {
    let reason = record
        .reason
        .filter(|reason| reason.blame() == Blame::Node)?;
    (record.direction == Direction::Inbound && !record.is_of_stranger()).then(|| ShedCall {
        project: record.id.project(),
        trunk: record.trunk().cloned(),
        reason,
    })
}

impl Queue {
    /// The change to queue. Refused calls have budgets of their own, so that they never take the place of others.
    fn admit(&mut self, change: RecordChange, record: &CallRecord) -> Option<RecordChange> {
        let is_within_budget = match change {
            RecordChange::Refused => self.refused.try_add(record.id.project(), MAX_REFUSED),
            RecordChange::Flooded if record.is_of_stranger() => false,
            RecordChange::Flooded => self.flooded.try_add(record.id.project(), MAX_FLOODED),
            RecordChange::Opened
            | RecordChange::Resumed
            | RecordChange::HandedOver
            | RecordChange::Ended
            | RecordChange::Amended => true,
        };
        if is_within_budget {
            return Some(change);
        }
        // The record is dropped. But an answered call is stored as open, and would later count as lost in a crash.
        // `HandedOver` makes the databases forget it.
        record.times.answered.map(|_| RecordChange::HandedOver)
    }
}
