//! Turns the changes of this process's calls into entries.
//!
//! An *entry* (`wire::RecordEntry`) is one change for the databases, such as an ended call, a trace or a peak. The
//! writer appends entries to the outbox on disk, from which they reach the databases and the replica.
//!
//! A call is *open* from its answer to its end. Open calls are stored too, and the process writes heartbeats while it
//! has any. If it crashes, they get a record with an *estimated end*: the time of the last heartbeat.
//!
//! `Change::HandedOver` makes a database forget an open call without storing a record. It is used whenever that is
//! needed, and not only when a call moves to another process.

use std::collections::HashSet;
use std::time::{Duration, Instant};

use ahash::RandomState;
use tandem_call_log::{CallRecord, RecordChange};
use tandem_model::{CallId, Region, Residency, Timestamp};
use tandem_sip_trace::Capture;
use tandem_telemetry::instruments;
use tandem_wire::internal as wire;
use tandem_wire::internal::record_entry::Change;

use crate::gaps::Gap;
use crate::peaks::Peaks;
use crate::waiting_traces::WaitingTraces;
use crate::{Retention, codec};

/// The time between two heartbeats while calls are open. An estimated end is early by at most this.
const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(2);

/// Makes entries in the name of one process.
#[derive(Clone)]
pub(crate) struct Author {
    pub(crate) writer: wire::RecordWriter,
    /// `None`: the cluster has no PostgreSQL. `Some(None)`: it has, in an unknown region. `Some(Some(region))`: it has,
    /// in that region.
    pub(crate) postgres: Option<Option<Region>>,
}

impl Author {
    /// An entry that only the regions of `residency` may have. Without a change, it is a heartbeat.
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
            is_repair: false,
            change,
        }
    }
}

/// The state that entries depend on: the answered calls, and the ended ones whose traces are not stored yet.
pub(crate) struct Entries {
    author: Author,
    /// Has the record of every open call, and counts the most calls at once.
    peaks: Peaks,
    traces: WaitingTraces,
    last_heartbeat: Instant,
}

/// The state of the writer when it asks for entries.
#[derive(Clone, Copy)]
pub(crate) struct Circumstances {
    /// Whether every open call must be written again, because a database or a new replica may lack it.
    pub(crate) must_reopen: bool,
    /// Whether so much waits for the outbox or in it that refused calls and traces are left out.
    pub(crate) is_backlogged: bool,
    /// Whether traces are written before they are due: at a stop, and before an erasure.
    pub(crate) takes_all_traces: bool,
}

impl Entries {
    pub(crate) fn new(author: Author, capture: Capture, retention: Retention) -> Self {
        Self {
            peaks: Peaks::new(author.writer.region.clone()),
            author,
            traces: WaitingTraces::new(capture, retention),
            last_heartbeat: Instant::now(),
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
        // An entry is large, so growing the list would copy much.
        let mut entries = Vec::with_capacity(changes.len());
        let ended = changes
            .iter()
            .filter(|(change, _)| *change == RecordChange::Ended);
        instruments::records("written", ended.count() as u64);
        let mut opened = HashSet::default();
        for (change, record) in changes {
            entries.extend(self.withdrawal(&record, now));
            if change == RecordChange::Opened {
                opened.insert(record.id.clone());
                self.peaks.open(record);
                continue;
            }
            let stored = self.close(change, &record, circumstances);
            entries.extend(stored.map(|stored| {
                self.author
                    .entry(Some(stored), &record.details.residency, now)
            }));
            // The traces of a scan would displace those of real calls.
            let is_known_refusal = change == RecordChange::Refused && !record.is_of_stranger();
            if change == RecordChange::Ended || is_known_refusal {
                self.traces.add(record, circumstances.is_backlogged);
            }
        }
        if circumstances.must_reopen {
            opened.extend(self.peaks.calls().map(|record| record.id.clone()));
        }
        entries.extend(self.open_calls(&opened, now));
        entries.extend(self.due_traces(circumstances.takes_all_traces, now));
        let peaks = self.peaks.take_risen().into_iter().map(Change::Peak);
        entries.extend(peaks.map(|peak| self.author.entry(Some(peak), &Residency::ANYWHERE, now)));
        entries.extend(self.heartbeat(now));
        entries
    }

    pub(crate) fn gap(&self, gap: Gap) -> wire::RecordEntry {
        self.author.entry(
            Some(Change::Peak(gap.to_peak())),
            &Residency::ANYWHERE,
            gap.until,
        )
    }

    /// Takes a call out of the open ones, and returns the change to store: its record, or `HandedOver` if it was open
    /// and gets no record here.
    fn close(
        &mut self,
        change: RecordChange,
        record: &CallRecord,
        circumstances: Circumstances,
    ) -> Option<Change> {
        let was_open = self.peaks.close(&record.id);
        match change {
            RecordChange::Ended | RecordChange::Amended => {
                Some(Change::Ended(codec::record::encode(record)))
            }
            RecordChange::Refused | RecordChange::Flooded if !circumstances.is_backlogged => {
                Some(Change::Refused(codec::record::encode(record)))
            }
            RecordChange::Refused
            | RecordChange::Flooded
            | RecordChange::HandedOver
            | RecordChange::Opened => {
                // No record is stored, but the databases must forget the open call, or it would get an estimated end.
                was_open.then(|| Change::HandedOver(codec::record::key(record)))
            }
        }
    }

    /// If the regions of an open call have narrowed, the entry that removes it from the databases of its former
    /// regions.
    fn withdrawal(&self, record: &CallRecord, now: Timestamp) -> Option<wire::RecordEntry> {
        let former = &self.peaks.call(&record.id)?.details.residency;
        let change = || Some(Change::HandedOver(codec::record::key(record)));
        (*former != record.details.residency).then(|| self.author.entry(change(), former, now))
    }

    /// The `Opened` entries of these calls. A call that has ended meanwhile needs none.
    fn open_calls(
        &self,
        ids: &HashSet<CallId, RandomState>,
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

    fn due_traces(&mut self, takes_all_traces: bool, now: Timestamp) -> Vec<wire::RecordEntry> {
        let due = self.traces.take_due(takes_all_traces).into_iter();
        due.map(|due| {
            let change = Change::Trace(due.trace);
            self.author.entry(Some(change), &due.residency, now)
        })
        .collect()
    }

    /// The heartbeat, if one is due. Returning it starts the interval again.
    fn heartbeat(&mut self, now: Timestamp) -> Option<wire::RecordEntry> {
        if self.peaks.calls().len() == 0 || self.last_heartbeat.elapsed() < HEARTBEAT_INTERVAL {
            return None;
        }
        self.last_heartbeat = Instant::now();
        Some(self.author.entry(None, &Residency::ANYWHERE, now))
    }
}
