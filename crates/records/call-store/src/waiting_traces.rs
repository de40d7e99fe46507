//! Holds the SIP trace of an ended call for two seconds before it is stored, so that it includes the last messages.
//! If a callback to the call's application is still under way then, the trace is stored again after that.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use bytes::Bytes;
use tandem_call_log::CallRecord;
use tandem_model::Residency;
use tandem_sip_trace::{Capture, Captured};
use tandem_telemetry::instruments;
use tandem_wire::internal as wire;

use crate::trace_budget::TraceBudget;
use crate::{Retention, codec};

/// How long after the end of a call its trace is stored. The answer to its BYE and late packets come in between.
const TRACE_DELAY: Duration = Duration::from_secs(2);
/// The most traces that wait, for failed calls and for the others. With the delay, that allows 500 a second of each.
const MAX_WAITING_TRACES: usize = 1_000;

/// Reads a trace when its call ends, and again after the delay, because a busy capture drops it in between.
pub(crate) struct WaitingTraces {
    capture: Capture,
    retention: Retention,
    /// Those of normal calls and those of failed ones, oldest first.
    queues: [VecDeque<Waiting>; 2],
    /// Stored traces whose timelines may still grow. The retries of a callback end within minutes.
    unfinished: VecDeque<Waiting>,
    budget: TraceBudget,
    /// Traces that could not be stored, and are not yet in the metrics.
    missed: u64,
}

/// A trace to store, and the regions that may have it.
pub(crate) struct DueTrace {
    pub(crate) trace: wire::StoredTrace,
    pub(crate) residency: Residency,
}

struct Waiting {
    due: Instant,
    record: Box<CallRecord>,
    /// The longest trace that was read; `None` once it is stored.
    compressed: Option<Bytes>,
    /// The number of its entries.
    entries: usize,
}

impl WaitingTraces {
    pub(crate) fn new(capture: Capture, retention: Retention) -> Self {
        Self {
            capture,
            retention,
            queues: Default::default(),
            unfinished: VecDeque::new(),
            budget: TraceBudget::new(),
            missed: 0,
        }
    }

    /// Takes the trace of an ended call. One that should be stored and cannot be is counted as `without-trace`.
    pub(crate) fn add(&mut self, record: Box<CallRecord>, is_backlogged: bool) {
        let has_failed = has_failed(&record);
        if self.retention.of_trace(has_failed).is_zero() {
            return;
        }
        let queue = &mut self.queues[usize::from(has_failed)];
        let has_room = !is_backlogged
            && queue.len() < MAX_WAITING_TRACES
            && self.budget.take_place(record.id.project(), Instant::now());
        let read = || {
            self.capture
                .read_call(record.id.project(), record.sip_call_ids())
        };
        let Some(trace) = has_room.then(read).flatten() else {
            self.missed += 1;
            return;
        };
        queue.push_back(Waiting {
            due: Instant::now() + TRACE_DELAY,
            record,
            entries: count_entries(&trace),
            compressed: Some(codec::trace::compress(trace)),
        });
    }

    /// The traces whose delay is over, or all of them.
    pub(crate) fn take_due(&mut self, takes_all: bool) -> Vec<DueTrace> {
        if self.missed > 0 {
            instruments::records("without-trace", std::mem::take(&mut self.missed));
        }
        let now = Instant::now();
        let mut due = Vec::new();
        for queue in self.queues.iter_mut().chain([&mut self.unfinished]) {
            while let Some(waiting) = queue.pop_front_if(|one| takes_all || one.due <= now) {
                due.push(waiting);
            }
        }
        let mut traces = Vec::new();
        for mut waiting in due {
            // Asked before the trace is read, or a step in between would be lost.
            let may_grow = !takes_all && waiting.may_grow(&self.capture);
            let is_stored = waiting.compressed.is_none();
            if !(is_stored && may_grow) {
                traces.extend(self.take_within_budget(&mut waiting, now));
            }
            if may_grow && self.unfinished.len() < MAX_WAITING_TRACES {
                waiting.due = now + TRACE_DELAY;
                self.unfinished.push_back(waiting);
            }
        }
        traces
    }

    fn take_within_budget(&mut self, waiting: &mut Waiting, now: Instant) -> Option<DueTrace> {
        let due = waiting.take(&self.capture)?;
        if !self
            .budget
            .take_bytes(waiting.record.id.project(), due.trace.compressed.len(), now)
        {
            self.missed += 1;
            return None;
        }
        Some(due)
    }
}

impl Waiting {
    fn may_grow(&self, capture: &Capture) -> bool {
        self.record
            .sip_call_ids()
            .any(|id| capture.awaits_steps(id.as_bytes()))
    }

    /// `None` if the trace has not grown since it was last taken.
    fn take(&mut self, capture: &Capture) -> Option<DueTrace> {
        // A late message of a dropped trace begins a new one, which has only that message.
        let ids = || self.record.sip_call_ids();
        let entries: usize = ids().map(|id| capture.count_entries(id.as_bytes())).sum();
        let longer = (entries > self.entries)
            .then(|| capture.read_call(self.record.id.project(), ids()))
            .flatten()
            .filter(|trace| count_entries(trace) > self.entries);
        if let Some(trace) = longer {
            self.entries = count_entries(&trace);
            self.compressed = Some(codec::trace::compress(trace));
        }
        Some(DueTrace {
            trace: wire::StoredTrace {
                compressed: self.compressed.take()?,
                call: Some(codec::record::key(&self.record)),
                has_failed: has_failed(&self.record),
            },
            residency: self.record.details.residency.clone(),
        })
    }
}

/// Includes those that were left out, because a trace at its limit does not grow.
fn count_entries(trace: &Captured) -> usize {
    trace.entries.len() + trace.left_out as usize
}

/// A failed request counts even if the call has gone on, as after a missing audio file: somebody will look for its cause.
fn has_failed(record: &CallRecord) -> bool {
    record.failure().is_some() || !record.details.application.failures().is_empty()
}
