//! Holds the SIP trace of an ended call for two seconds before it is stored, so that it includes the last messages.
//! If a callback to the call's application is still under way then, the trace is stored again after that.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use bytes::Bytes;
use tandem_call_log::CallRecord;
use tandem_limits::{Rate, TokenBucket};
use tandem_model::{ProjectId, Residency};
use tandem_sip_trace::{Capture, Captured};
use tandem_telemetry::instruments;
use tandem_wire::internal as wire;

use crate::trace_budget::TraceBudget;
use crate::{Retention, codec};

/// How long after the end of a call its trace is stored. The answer to its BYE and late packets come in between.
const TRACE_DELAY: Duration = Duration::from_secs(2);
/// The memory of the waiting traces, above which the oldest are stored early. That is about 6,000 traces, and the default
/// capture has forgotten a call after fewer, so a longer wait would add nothing to them.
const MAX_WAITING_BYTES: usize = 8 << 20;
/// The most stored traces whose callbacks are waited for.
const MAX_UNFINISHED: usize = 10_000;
/// A node can refuse many more calls than it accepts, and their traces must not make an overload worse.
const REFUSAL_RATE: Rate = Rate::per_second(500, 1_000);

/// Reads a trace when its call ends, and again after the delay, because a busy capture drops it in between.
pub(crate) struct WaitingTraces {
    capture: Capture,
    retention: Retention,
    /// Oldest first.
    queue: VecDeque<Waiting>,
    queued_bytes: usize,
    /// Stored traces whose timelines may still grow. The retries of a callback end within minutes.
    unfinished: VecDeque<Waiting>,
    budget: TraceBudget,
    refusals: TokenBucket,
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
    key: wire::RecordKey,
    project: ProjectId,
    sip_call_ids: Vec<Box<str>>,
    residency: Residency,
    has_failed: bool,
    /// The longest trace that was read; `None` once it is stored.
    compressed: Option<Bytes>,
    /// The number of its entries.
    entries: usize,
}

impl WaitingTraces {
    pub(crate) fn new(capture: Capture, retention: Retention) -> Self {
        // An alert on an increase needs the series before its first count.
        instruments::records("without-trace", 0);
        Self {
            capture,
            retention,
            queue: VecDeque::new(),
            queued_bytes: 0,
            unfinished: VecDeque::new(),
            budget: TraceBudget::new(),
            refusals: TokenBucket::default(),
            missed: 0,
        }
    }

    /// Like [`Self::add`], within the rate for refused calls.
    pub(crate) fn add_refusal(&mut self, record: &CallRecord, is_backlogged: bool) {
        let is_left_out = is_backlogged || !self.refusals.take(REFUSAL_RATE, Instant::now());
        self.add(record, is_left_out);
    }

    /// Takes the trace of an ended call. One that should be stored and is not, or has lost its beginning, is counted as `without-trace`.
    pub(crate) fn add(&mut self, record: &CallRecord, is_left_out: bool) {
        let has_failed = has_failed(record);
        if self.retention.of_trace(has_failed).is_zero() {
            return;
        }
        let now = Instant::now();
        let project = record.id.project();
        let has_room = !is_left_out && self.budget.take_place(project, now);
        let read = || self.capture.read_call(project, record.sip_call_ids());
        let Some(trace) = has_room.then(read).flatten() else {
            self.missed += 1;
            return;
        };
        let is_whole = |id: &str| self.capture.is_whole_call(id.as_bytes());
        if record.times.answered.is_some() && !record.sip_call_ids().any(is_whole) {
            self.missed += 1;
        }
        let waiting = Waiting {
            due: now + TRACE_DELAY,
            key: codec::record::key(record),
            project,
            sip_call_ids: record.sip_call_ids().map(Box::from).collect(),
            residency: record.details.residency.clone(),
            has_failed,
            entries: count_entries(&trace),
            compressed: Some(codec::trace::compress(trace)),
        };
        self.queued_bytes += waiting.size();
        self.queue.push_back(waiting);
    }

    /// The traces whose delay is over or whose memory is needed, or all of them.
    pub(crate) fn take_due(&mut self, takes_all: bool) -> Vec<DueTrace> {
        let now = Instant::now();
        let is_due = |one: &mut Waiting| takes_all || one.due <= now;
        let mut due = Vec::new();
        while let Some(waiting) = self
            .queue
            .pop_front_if(|one| is_due(one) || self.queued_bytes > MAX_WAITING_BYTES)
        {
            self.queued_bytes -= waiting.size();
            due.push(waiting);
        }
        due.extend(std::iter::from_fn(|| self.unfinished.pop_front_if(is_due)));
        let mut traces = Vec::with_capacity(due.len());
        for mut waiting in due {
            // Asked before the trace is read, or a step in between would be lost.
            let may_grow = !takes_all && waiting.may_grow(&self.capture);
            let is_stored = waiting.compressed.is_none();
            if !(is_stored && may_grow) {
                traces.extend(self.take_within_budget(&mut waiting, now));
            }
            if may_grow && self.unfinished.len() < MAX_UNFINISHED {
                waiting.due = now + TRACE_DELAY;
                self.unfinished.push_back(waiting);
            }
        }
        if self.missed > 0 {
            instruments::records("without-trace", std::mem::take(&mut self.missed));
        }
        traces
    }

    fn take_within_budget(&mut self, waiting: &mut Waiting, now: Instant) -> Option<DueTrace> {
        let due = waiting.take(&self.capture)?;
        if !self
            .budget
            .take_bytes(waiting.project, due.trace.compressed.len(), now)
        {
            self.missed += 1;
            return None;
        }
        Some(due)
    }
}

impl Waiting {
    /// Its memory in bytes.
    fn size(&self) -> usize {
        let ids: usize = self.sip_call_ids().map(str::len).sum();
        size_of::<Self>() + ids + self.compressed.as_ref().map_or(0, Bytes::len)
    }

    fn sip_call_ids(&self) -> impl Iterator<Item = &str> {
        self.sip_call_ids.iter().map(|id| &**id)
    }

    fn may_grow(&self, capture: &Capture) -> bool {
        self.sip_call_ids()
            .any(|id| capture.awaits_steps(id.as_bytes()))
    }

    /// `None` if the trace has not grown since it was last taken.
    fn take(&mut self, capture: &Capture) -> Option<DueTrace> {
        // A late message of a dropped trace begins a new one, which has only that message.
        let ids = || self.sip_call_ids();
        let entries: usize = ids().map(|id| capture.count_entries(id.as_bytes())).sum();
        let longer = (entries > self.entries)
            .then(|| capture.read_call(self.project, ids()))
            .flatten()
            .filter(|trace| count_entries(trace) > self.entries);
        if let Some(trace) = longer {
            self.entries = count_entries(&trace);
            self.compressed = Some(codec::trace::compress(trace));
        }
        Some(DueTrace {
            trace: wire::StoredTrace {
                compressed: self.compressed.take()?,
                call: Some(self.key.clone()),
                has_failed: self.has_failed,
            },
            residency: self.residency.clone(),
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

#[cfg(test)]
mod tests {
    use std::net::Ipv4Addr;

    use tandem_model::{CallId, Timestamp};
    use tandem_sip_proto::{Flow, Transport};
    use tandem_sip_trace::Bounds;

    use super::*;
    use crate::entries::tests::answered_at;

    #[test]
    fn trace_that_has_lost_its_beginning_is_counted() {
        let record = answered_at(Timestamp::default());
        let address = (Ipv4Addr::LOCALHOST, 5060).into();
        let flow = Flow::new(Transport::Udp, address, address);
        let bye = format!("BYE sip:a SIP/2.0\r\ni: {}\r\n\r\n", record.sip_call_id);
        for is_whole in [true, false] {
            let capture = Capture::new(Bounds::default());
            if is_whole {
                capture.begin(record.sip_call_id.as_bytes(), record.id.project());
            }
            capture.sent(&bye.clone().into(), flow, Instant::now());
            let mut traces = WaitingTraces::new(capture, Retention::default());
            traces.add(&record, false);
            assert_eq!(
                (traces.queue.len(), traces.missed),
                (1, u64::from(!is_whole))
            );
        }
    }

    #[test]
    fn full_queue_stores_early_and_drops_nothing() {
        let capture = Capture::new(Bounds::default());
        let mut traces = WaitingTraces::new(capture.clone(), Retention::default());
        let mut record = answered_at(Timestamp::default());
        let address = (Ipv4Addr::LOCALHOST, 5060).into();
        let flow = Flow::new(Transport::Udp, address, address);
        let head = format!("BYE sip:a SIP/2.0\r\ni: {}\r\n\r\n", record.sip_call_id);
        // Random octets cannot be compressed.
        let body = std::iter::repeat_with(rand::random::<u8>).take(8_000);
        capture.sent(&head.bytes().chain(body).collect(), flow, Instant::now());

        for number in 0..1_200 {
            record.id = CallId::from_random(number);
            traces.add(&record, false);
        }
        let early = traces.take_due(false).len();
        assert!(early > 0 && traces.queued_bytes <= MAX_WAITING_BYTES);
        assert_eq!(early + traces.take_due(true).len(), 1_200);
        assert_eq!(traces.queued_bytes, 0);
    }
}
