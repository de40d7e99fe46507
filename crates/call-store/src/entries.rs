//! Turns the changes of this process's calls into entries.

use std::collections::{HashSet, VecDeque};
use std::time::{Duration, Instant};

use tandem_call_log::{CallRecord, RecordChange};
use tandem_model::{CallId, ReasonCode, Region, Residency, Timestamp};
use tandem_sip_trace::Capture;
use tandem_telemetry::instruments;
use tandem_wire::internal as wire;
use tandem_wire::internal::record_entry::Change;

use crate::peaks::Peaks;
use crate::{Retention, codec};

/// The time between two signs of life while calls are open. An estimated end is early by at most this.
const SIGN_OF_LIFE_INTERVAL: Duration = Duration::from_secs(2);
/// How long after the end of a call its trace is read. The answer to its BYE and late packets come in between.
const TRACE_DELAY: Duration = Duration::from_secs(2);
/// The most traces that wait, for failed calls and for the others. With the delay, that allows 500 a second of each.
const MAX_WAITING_TRACES: usize = 1_000;

/// Makes entries in the name of one process.
#[derive(Clone)]
pub(crate) struct Author {
    pub(crate) writer: wire::RecordWriter,
    /// `None` without PostgreSQL, and else the region that it is in, if that is known.
    pub(crate) postgres: Option<Option<Region>>,
}

impl Author {
    pub(crate) fn entry(
        &self,
        change: Option<Change>,
        residency: &Residency,
        now: Timestamp,
    ) -> wire::RecordEntry {
        let location = self.postgres.as_ref();
        wire::RecordEntry {
            writer: Some(self.writer.clone()),
            unix_nanos: now.unix_nanos,
            residency: residency.names(),
            is_for_postgres: location.is_some_and(|location| residency.allows(location.as_ref())),
            change,
        }
    }
}

/// The state that entries depend on: the answered calls, and the ended ones whose traces are not read yet.
pub(crate) struct Entries {
    author: Author,
    capture: Capture,
    retention: Retention,
    peaks: Peaks,
    /// The waiting traces of normal calls and of failed ones, each with the time at which it is due.
    traces: [VecDeque<(Instant, Box<CallRecord>)>; 2],
    last_sign_of_life: Instant,
}

/// The state of the writer when it asks for entries.
#[derive(Clone, Copy)]
pub(crate) struct Circumstances {
    /// Every answered call is written again.
    pub(crate) must_reopen: bool,
    /// Refused calls and traces are left out.
    pub(crate) is_backlogged: bool,
    /// No trace waits any longer.
    pub(crate) is_last: bool,
}

impl Entries {
    pub(crate) fn new(author: Author, capture: Capture, retention: Retention) -> Self {
        Self {
            peaks: Peaks::new(author.writer.region.clone()),
            author,
            capture,
            retention,
            traces: Default::default(),
            last_sign_of_life: Instant::now(),
        }
    }

    /// The entries for these changes, and those that have become due.
    pub(crate) fn make(
        &mut self,
        changes: Vec<(RecordChange, Box<CallRecord>)>,
        circumstances: Circumstances,
    ) -> Vec<wire::RecordEntry> {
        let now = tandem_telemetry::now();
        self.peaks.set_minute(now.unix_nanos / 60_000_000_000);
        let mut entries = Vec::new();
        let mut opened = HashSet::new();
        for (change, record) in changes {
            entries.extend(self.withdrawal(&record, now));
            if change == RecordChange::Opened {
                opened.insert(record.id.clone());
                self.peaks.open(*record);
                continue;
            }
            let stored = self.close(change, &record, circumstances);
            entries.extend(stored.map(|stored| {
                self.author
                    .entry(Some(stored), &record.details.residency, now)
            }));
            if matches!(change, RecordChange::Ended | RecordChange::Refused)
                && !circumstances.is_backlogged
            {
                self.wait_for_trace(change, record);
            }
        }
        if circumstances.must_reopen {
            opened.extend(self.peaks.calls().map(|record| record.id.clone()));
        }
        entries.extend(self.open_calls(&opened, now));
        entries.extend(self.due_traces(circumstances.is_last, now));
        let peaks = self.peaks.take_risen().into_iter().map(Change::Peak);
        entries.extend(peaks.map(|peak| self.author.entry(Some(peak), &Residency::ANYWHERE, now)));
        entries.extend(self.sign_of_life(now));
        entries
    }

    fn close(
        &mut self,
        change: RecordChange,
        record: &CallRecord,
        circumstances: Circumstances,
    ) -> Option<Change> {
        let was_open = self.peaks.close(&record.id);
        match change {
            RecordChange::Ended | RecordChange::Amended => {
                instruments::records("written", (change == RecordChange::Ended).into());
                Some(Change::Ended(codec::record::encode(record)))
            }
            RecordChange::Refused | RecordChange::Flooded if !circumstances.is_backlogged => {
                Some(Change::Refused(codec::record::encode(record)))
            }
            RecordChange::Refused
            | RecordChange::Flooded
            | RecordChange::HandedOver
            | RecordChange::Opened => {
                was_open.then(|| Change::HandedOver(codec::record::key(record)))
            }
        }
    }

    /// Takes an open call back from the places that it had before its regions narrowed.
    fn withdrawal(&self, record: &CallRecord, now: Timestamp) -> Option<wire::RecordEntry> {
        let former = &self.peaks.call(&record.id)?.details.residency;
        let change = || Some(Change::HandedOver(codec::record::key(record)));
        (*former != record.details.residency).then(|| self.author.entry(change(), former, now))
    }

    /// A call that has ended since its answer needs no entry as an open one.
    fn open_calls(
        &self,
        ids: &HashSet<CallId>,
        now: Timestamp,
    ) -> impl Iterator<Item = wire::RecordEntry> {
        ids.iter()
            .filter_map(|id| self.peaks.call(id))
            .map(move |record| {
                let change = Change::Opened(codec::record::encode(record));
                self.author
                    .entry(Some(change), &record.details.residency, now)
            })
    }

    fn wait_for_trace(&mut self, change: RecordChange, record: Box<CallRecord>) {
        let has_failed = has_failed(&record);
        let waiting = &mut self.traces[usize::from(has_failed)];
        // The traces of a scan would displace those of real calls.
        let is_of_scan = change == RecordChange::Refused && record.is_of_stranger();
        if is_of_scan || self.retention.of_trace(has_failed).is_zero() {
            return;
        }
        if waiting.len() >= MAX_WAITING_TRACES {
            return instruments::records("without-trace", 1);
        }
        waiting.push_back((Instant::now() + TRACE_DELAY, record));
    }

    fn due_traces(&mut self, is_last: bool, now: Timestamp) -> Vec<wire::RecordEntry> {
        let mut entries = Vec::new();
        for waiting in &mut self.traces {
            while let Some((_, record)) =
                waiting.pop_front_if(|(due, _)| is_last || *due <= Instant::now())
            {
                let Some(trace) = self.capture.read_call(record.sip_call_ids()) else {
                    continue;
                };
                let change = Change::Trace(wire::StoredTrace {
                    call: Some(codec::record::key(&record)),
                    has_failed: has_failed(&record),
                    compressed: codec::trace::compress(trace),
                });
                entries.push(
                    self.author
                        .entry(Some(change), &record.details.residency, now),
                );
            }
        }
        entries
    }

    fn sign_of_life(&mut self, now: Timestamp) -> Option<wire::RecordEntry> {
        if self.peaks.calls().len() == 0 || self.last_sign_of_life.elapsed() < SIGN_OF_LIFE_INTERVAL
        {
            return None;
        }
        self.last_sign_of_life = Instant::now();
        Some(self.author.entry(None, &Residency::ANYWHERE, now))
    }
}

/// Whether the call ended otherwise than by the wish of a party or an application.
fn has_failed(record: &CallRecord) -> bool {
    use ReasonCode::{
        AnsweredElsewhere, CalleeHangup, CallerHangup, Cancelled, OtherPartyHangup, Removed,
        Replaced, RoomDeleted, Transferred,
    };
    let normal = [
        AnsweredElsewhere,
        CalleeHangup,
        CallerHangup,
        Cancelled,
        OtherPartyHangup,
        Removed,
        Replaced,
        RoomDeleted,
        Transferred,
    ];
    !record.reason.is_some_and(|reason| normal.contains(&reason))
}
