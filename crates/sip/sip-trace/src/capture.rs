use std::fmt;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant};

use bytes::Bytes;
use tandem_model::{ApplicationStep, ProjectId};
use tandem_sip_proto::{Flow, HeaderName, Message, Transport, masked};
use tandem_tasks::lock;

use crate::arena::Arena;
use crate::call_id::call_id;
use crate::call_trace::CallTrace;
use crate::clock::Clock;
use crate::hep_queue::{HepQueue, QueuedMessage};
use crate::store::{Bounds, Store};
use crate::timeline::Timeline;
use crate::{Captured, Direction, Entry, MediaFact, QualityReport, SipMessage, TraceEvent};

/// Records the SIP messages and media events of recent calls. Clones share the records.
///
/// The SIP thread writes, other threads read. The lock is held for one message or one call at a time.
#[derive(Clone)]
pub struct Capture(Arc<Inner>);

struct Inner {
    began: Instant,
    store: Mutex<Store>,
    messages: AtomicU64,
    /// Queue for messages to Homer, if it is configured.
    hep: Option<HepQueue>,
}

/// Adds the steps of an application to the trace of its call, from any thread, and also after the end of the call.
#[derive(Clone)]
pub struct TimelineWriter {
    capture: Capture,
    sip_call_id: Arc<[u8]>,
    /// Identifies the timeline, and tells it that steps may follow.
    token: Arc<()>,
}

/// Usage and statistics of a capture.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct Counters {
    /// Messages seen since the start.
    pub messages: u64,
    /// Recorded `Call-ID`s.
    pub calls: usize,
    /// Octets of memory for them.
    pub octets: usize,
    /// Messages that were not sent to Homer, because it or the network is too slow.
    pub hep_dropped: u64,
}

impl Capture {
    /// Creates a capture with these limits that does not send to Homer.
    #[must_use]
    pub fn new(bounds: Bounds) -> Self {
        Self::with_hep(bounds, None)
    }

    pub(crate) fn with_hep(bounds: Bounds, hep: Option<HepQueue>) -> Self {
        Self(Arc::new(Inner {
            began: Instant::now(),
            store: Mutex::new(Store::new(bounds)),
            messages: AtomicU64::new(0),
            hep,
        }))
    }

    /// Records a received message. REGISTER and messages without `Call-ID` only go to Homer.
    pub fn received(&self, message: &Message, flow: Flow, now: Instant) {
        let is_kept = !message.bytes().starts_with(b"REGISTER ");
        let call_id = message
            .header(HeaderName::CallId)
            .filter(|_| is_kept)
            .unwrap_or_default();
        self.record(Direction::Received, call_id, message.bytes(), flow, now);
    }

    /// Records a sent message.
    pub fn sent(&self, message: &Bytes, flow: Flow, now: Instant) {
        self.record(Direction::Sent, call_id(message), message, flow, now);
    }

    /// Marks the beginning of a call in the gateway. Calls are kept longer than other messages, and live calls longest.
    pub fn begin(&self, sip_call_id: &[u8], project: ProjectId) {
        let mut store = self.store();
        store.begin_call(sip_call_id, project);
        store.claim(sip_call_id, project);
        drop(store);
        if let Some(hep) = &self.0.hep {
            hep.withheld().remove(sip_call_id);
        }
    }

    /// Marks a refused call, whose trace only its project may read.
    pub fn refuse(&self, sip_call_id: &[u8], project: ProjectId) {
        self.store().claim(sip_call_id, project);
    }

    /// Records a media event of a call.
    pub fn note(&self, sip_call_id: &[u8], fact: MediaFact, now: Instant) {
        let at = self.nanos(now);
        self.store()
            .write(sip_call_id, 0, |trace, _| trace.record_fact(at, fact));
    }

    /// A writer for the timeline of a call. `None` if the capture is off, or the trace is withheld.
    #[must_use]
    pub fn timeline(&self, sip_call_id: &[u8], project: ProjectId) -> Option<TimelineWriter> {
        let mut writer = None;
        self.store().write(sip_call_id, 0, |trace, _| {
            trace.claim.add(project);
            writer = Some(TimelineWriter {
                capture: self.clone(),
                sip_call_id: Arc::clone(&trace.call_id),
                token: Arc::clone(trace.timeline.get_or_insert_default().writers()),
            });
        });
        writer
    }

    /// Whether a [`TimelineWriter`] of this trace still exists, such as that of a status callback which is being repeated.
    #[must_use]
    pub fn awaits_steps(&self, sip_call_id: &[u8]) -> bool {
        self.store()
            .timeline(sip_call_id)
            .is_some_and(|timeline| Arc::strong_count(timeline.writers()) > 1)
    }

    /// Marks the end of a call.
    pub fn end(&self, sip_call_id: &[u8]) {
        self.store().end_call(sip_call_id);
        if let Some(hep) = &self.0.hep {
            hep.correlations().note_end(sip_call_id);
        }
    }

    /// Whether messages also go to Homer.
    #[must_use]
    pub fn has_homer(&self) -> bool {
        self.0.hep.is_some()
    }

    /// Gives the messages of a live call another correlation id for Homer than their own `Call-ID`.
    pub fn correlate(&self, sip_call_id: &[u8], correlation_id: &[u8]) {
        if let Some(hep) = &self.0.hep {
            hep.correlations().insert(sip_call_id, correlation_id);
        }
    }

    /// Sends a report on the audio of a call to Homer. The trace does not keep it.
    pub fn report_quality(&self, sip_call_id: &[u8], report: QualityReport, now: Instant) {
        if let Some(hep) = &self.0.hep {
            hep.push(QueuedMessage {
                direction: Direction::Sent,
                flow: Flow::new(Transport::Udp, report.receiver, report.sender),
                octets: report.to_json().into(),
                at: now,
                report_of: Some(sip_call_id.into()),
            });
        }
    }

    /// Drops the trace of a `Call-ID` that this node must not keep, and records no later message of it, such as the ACK
    /// of a refusal. Homer gets none of them either. Does nothing for a live call: any peer can send an INVITE with its
    /// `Call-ID`.
    pub fn withhold(&self, sip_call_id: &[u8]) {
        let mut store = self.store();
        if store.is_live(sip_call_id) {
            return;
        }
        store.withhold(sip_call_id);
        drop(store);
        if let Some(hep) = &self.0.hep {
            hep.withheld().insert(sip_call_id);
        }
    }

    /// Like [`Self::withhold`], for all traces with a selected message or document. It reads them all, so call it on a thread
    /// that may block.
    pub fn withhold_where(&self, selects: impl Fn(&[u8]) -> bool) {
        let ids = self.store().call_ids();
        for id in ids {
            let copies: Vec<_> = self
                .store()
                .get(&id)
                .into_iter()
                .flat_map(|(trace, arena)| messages(trace, arena))
                .collect();
            let steps = self.store().steps(&id);
            if copies.iter().any(|(_, message)| selects(&message.octets))
                || steps
                    .iter()
                    .any(|(_, step)| selects(step.document.as_bytes()))
            {
                self.withhold(&id);
            }
        }
    }

    /// The records of a `Call-ID`, with masked secrets.
    #[must_use]
    pub fn read(&self, sip_call_id: &[u8]) -> Option<Captured> {
        let store = self.store();
        let (mut raw, facts, left_out, lost) = {
            let (trace, arena) = store.get(sip_call_id)?;
            let raw: Vec<_> = messages(trace, arena).collect();
            let lost = trace.messages().len() - raw.len();
            (raw, trace.facts().to_vec(), trace.left_out, lost)
        };
        let steps = store.steps(sip_call_id);
        // The SIP thread waits for this lock, so masking and sorting happen without it.
        drop(store);
        let left_out = left_out.saturating_add(u32::try_from(lost).unwrap_or(u32::MAX));
        for (_, message) in &mut raw {
            message.octets = masked(&message.octets);
        }
        let raw = raw
            .into_iter()
            .map(|(at, one)| (at, TraceEvent::Message(one)));
        let facts = facts
            .into_iter()
            .map(|(at, one)| (at, TraceEvent::Media(one)));
        let steps = steps
            .into_iter()
            .map(|(at, one)| (at, TraceEvent::Application(Box::new(one))));
        let mut all: Vec<_> = raw.chain(facts).chain(steps).collect();
        // A stable sort, so that a media event stays after the message that caused it.
        all.sort_by_key(|(at, _)| *at);
        let clock = Clock::read();
        let entry = |(at, event)| Entry {
            at: clock.wall(self.0.began + Duration::from_nanos(at)),
            event,
        };
        Some(Captured {
            entries: all.into_iter().map(entry).collect(),
            left_out,
        })
    }

    /// The records of all `Call-ID`s that a call has had (RFC 3891), in the order of time; `None` if there are none.
    /// A `Call-ID` that a call of another project has had too is left out.
    pub fn read_call<'a>(
        &self,
        project: ProjectId,
        sip_call_ids: impl Iterator<Item = &'a str>,
    ) -> Option<Captured> {
        let is_own = |id: &[u8]| {
            self.store()
                .get(id)
                .is_some_and(|(trace, _)| trace.claim.allows(project))
        };
        // Checked after the reading, so that it covers all that was read.
        let mut parts = sip_call_ids
            .map(str::as_bytes)
            .filter_map(|id| self.read(id).filter(|_| is_own(id)));
        let mut joined = parts.next()?;
        for mut part in parts {
            joined.entries.append(&mut part.entries);
            joined.left_out = joined.left_out.saturating_add(part.left_out);
        }
        // The sort is stable: a media event stays after the message that caused it.
        joined.entries.sort_by_key(|entry| entry.at);
        Some(joined)
    }

    /// Whether the trace of a call has been kept since the call began here. Later messages of a dropped trace begin another one.
    #[must_use]
    pub fn is_whole_call(&self, sip_call_id: &[u8]) -> bool {
        let store = self.store();
        store
            .get(sip_call_id)
            .is_some_and(|(trace, _)| trace.is_call)
    }

    /// How many entries a `Call-ID` has had, including those that were left out. Copies nothing.
    #[must_use]
    pub fn count_entries(&self, sip_call_id: &[u8]) -> usize {
        self.store().get(sip_call_id).map_or(0, |(trace, _)| {
            let steps = trace.timeline.as_deref().map_or(0, Timeline::count);
            trace.messages().len() + trace.facts().len() + steps + trace.left_out as usize
        })
    }

    /// The current usage and statistics.
    #[must_use]
    pub fn counters(&self) -> Counters {
        let (calls, octets) = self.store().held();
        Counters {
            messages: self.0.messages.load(Ordering::Relaxed),
            calls,
            octets,
            hep_dropped: self.0.hep.as_ref().map_or(0, HepQueue::dropped),
        }
    }

    fn record(
        &self,
        direction: Direction,
        call_id: &[u8],
        octets: &Bytes,
        flow: Flow,
        now: Instant,
    ) {
        self.0.messages.fetch_add(1, Ordering::Relaxed);
        let at = self.nanos(now);
        self.store()
            .record_message(call_id, at, direction, flow, octets);
        if let Some(hep) = &self.0.hep {
            hep.push(QueuedMessage {
                direction,
                flow,
                octets: octets.clone(),
                at: now,
                report_of: None,
            });
        }
    }

    fn nanos(&self, now: Instant) -> u64 {
        let since = now.saturating_duration_since(self.0.began);
        u64::try_from(since.as_nanos()).unwrap_or(u64::MAX)
    }

    /// Ignores a poisoned lock: after a panic, at most one record is wrong.
    fn store(&self) -> MutexGuard<'_, Store> {
        lock(&self.0.store)
    }
}

impl TimelineWriter {
    /// Records a step, which must be [redacted](ApplicationStep::redacted). Does nothing if the trace has been dropped or erased.
    pub fn add(&self, step: ApplicationStep, now: Instant) {
        let at = self.capture.nanos(now);
        let mut store = self.capture.store();
        // Another call may have the `Call-ID` by now.
        let is_own = |timeline: &Timeline| Arc::ptr_eq(timeline.writers(), &self.token);
        if store.timeline(&self.sip_call_id).is_some_and(is_own) {
            store.write(&self.sip_call_id, step.document.len(), |trace, arena| {
                trace.record_step(at, step, arena)
            });
        }
    }
}

impl fmt::Debug for Capture {
    /// Shows no messages.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Capture").field(&self.counters()).finish()
    }
}

fn messages(trace: &CallTrace, arena: &Arena) -> impl Iterator<Item = (u64, SipMessage)> {
    trace.messages().iter().filter_map(|stored| {
        let octets = trace.octets(stored, arena)?;
        let message = SipMessage {
            direction: stored.direction,
            flow: trace.flow_of(stored),
            octets,
            is_retransmission: stored.is_repetition(),
        };
        Some((stored.at, message))
    })
}
