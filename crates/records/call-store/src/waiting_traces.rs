//! Holds the SIP trace of an ended call for two seconds before it is stored, so that it includes the last messages.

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
    /// The trace at the end of the call, and the number of its entries.
    compressed: Bytes,
    entries: usize,
}

impl WaitingTraces {
    pub(crate) fn new(capture: Capture, retention: Retention) -> Self {
        Self {
            capture,
            retention,
            queues: Default::default(),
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
            compressed: codec::trace::compress(trace),
        });
    }

    /// The traces whose delay is over, or all of them.
    pub(crate) fn take_due(&mut self, takes_all: bool) -> Vec<DueTrace> {
        if self.missed > 0 {
            instruments::records("without-trace", std::mem::take(&mut self.missed));
        }
        let now = Instant::now();
        let mut traces = Vec::new();
        for queue in &mut self.queues {
            while let Some(waiting) = queue.pop_front_if(|one| takes_all || one.due <= now) {
                let project = waiting.record.id.project();
                let due = waiting.complete(&self.capture);
                if self
                    .budget
                    .take_bytes(project, due.trace.compressed.len(), now)
                {
                    traces.push(due);
                } else {
                    self.missed += 1;
                }
            }
        }
        traces
    }
}

impl Waiting {
    fn complete(self, capture: &Capture) -> DueTrace {
        // A late message of a dropped trace begins a new one, which has only that message.
        let ids = || self.record.sip_call_ids();
        let entries: usize = ids().map(|id| capture.count_entries(id.as_bytes())).sum();
        let longer = (entries > self.entries)
            .then(|| capture.read_call(self.record.id.project(), ids()))
            .flatten()
            .filter(|trace| count_entries(trace) > self.entries);
        DueTrace {
            trace: wire::StoredTrace {
                call: Some(codec::record::key(&self.record)),
                has_failed: self.record.failure().is_some(),
                compressed: longer.map_or(self.compressed, codec::trace::compress),
            },
            residency: self.record.details.residency,
        }
    }
}

/// Includes those that were left out, because a trace at its limit does not grow.
fn count_entries(trace: &Captured) -> usize {
    trace.entries.len() + trace.left_out as usize
}
