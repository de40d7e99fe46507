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

use std::collections::{HashMap, HashSet};
use std::time::{Duration, Instant};

use ahash::RandomState;
use bytes::Bytes;
use tandem_call_log::{CallRecord, RecordChange};
use tandem_model::{AnchoredClock, CallId, ProjectId, Region, Residency, SpeechUsage, Timestamp};
use tandem_sip_trace::Capture;
use tandem_telemetry::instruments;
use tandem_wire::internal as wire;
use tandem_wire::internal::record_entry::Change;

use crate::codec::entries::{EntryEncoder, RecordField};
use crate::codec::record::SharedRecord;
use crate::database::duplicates::shows_other_process;
use crate::gaps::Gap;
use crate::peaks::Peaks;
use crate::routing::{NewCounts, RoutingTotals};
use crate::shed::{ShedCounts, ShedTotals};
use crate::waiting_traces::WaitingTraces;
use crate::{Retention, codec, late_speech};

/// The time between two heartbeats while calls are open. An estimated end is early by at most this.
const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(2);
/// A larger difference between the progress of the wall clock and of the monotonic clock means that the former was set.
const MAX_CLOCK_STEP: Duration = Duration::from_secs(1);
/// Keeps an entry of routing counts far below the size of a request to the replica.
const MAX_ROWS_OF_ENTRY: usize = 100;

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
    shed: ShedTotals,
    routing: RoutingTotals,
    /// The open calls that have come from another process.
    resumed: HashSet<CallId, RandomState>,
    traces: WaitingTraces,
    last_heartbeat: Instant,
    /// The wall clock as it was last read.
    wall_clock: AnchoredClock,
    /// Whether a database may have a time of this process that is later than its next heartbeat.
    was_clock_set_back: bool,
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
            shed: ShedTotals::default(),
            routing: RoutingTotals::default(),
            peaks: Peaks::new(author.writer.region.clone()),
            author,
            resumed: HashSet::default(),
            traces: WaitingTraces::new(capture, retention),
            last_heartbeat: Instant::now(),
            wall_clock: AnchoredClock::new(tandem_telemetry::now(), Instant::now()),
            was_clock_set_back: false,
        }
    }

    /// The entries for these changes, and those that have become due.
    pub(crate) fn make(
        &mut self,
        changes: Vec<(RecordChange, SharedRecord)>,
        circumstances: Circumstances,
    ) -> EntryEncoder {
        let now = tandem_telemetry::now();
        let is_clock_set = self.follow_wall_clock(now);
        self.peaks.set_minute(now.unix_nanos / 60_000_000_000);
        let mut entries = EntryEncoder::default();
        let ended = changes
            .iter()
            .filter(|(change, _)| *change == RecordChange::Ended);
        instruments::records("written", ended.count() as u64);
        let mut opened = HashMap::default();
        for (change, shared) in changes {
            entries.extend(self.withdrawal(shared.record(), now));
            if change == RecordChange::Resumed {
                self.resumed.insert(shared.record().id.clone());
            }
            if matches!(change, RecordChange::Opened | RecordChange::Resumed) {
                let (mut record, mut encoded) = shared.into_parts();
                // The gateway's offset is outdated if the wall clock was set since the answer.
                if let Some(known) = self.peaks.call(&record.id)
                    && known.details.clock_offset_ms != record.details.clock_offset_ms
                {
                    record.details.clock_offset_ms = known.details.clock_offset_ms;
                    encoded = None;
                }
                opened.insert(record.id.clone(), encoded);
                self.peaks.open(record);
                continue;
            }
            let record = shared.record();
            if self.resumed.remove(&record.id) && change == RecordChange::Ended {
                entries.extend(self.request_for_check(record, now));
            }
            let was_open = self.peaks.close(&record.id);
            let entry = |change| self.author.entry(change, &record.details.residency, now);
            if let Some(field) = final_field(change, circumstances) {
                entries.push_record(&entry(None), field, shared.encoded());
            } else if was_open {
                // No record is stored, but the databases must forget the open call, or it would get an estimated end.
                entries.push(&entry(Some(Change::HandedOver(codec::record::key(record)))));
            }
            if change == RecordChange::Ended {
                self.traces.add(record, circumstances.is_backlogged);
            }
            // The traces of a scan would displace those of real calls.
            if change == RecordChange::Refused && !record.is_of_stranger() {
                self.traces.add_refusal(record, circumstances.is_backlogged);
            }
        }
        if circumstances.must_reopen || is_clock_set {
            opened.extend(self.peaks.calls().map(|record| (record.id.clone(), None)));
        }
        self.push_open_calls(opened, now, &mut entries);
        entries.extend(self.due_traces(circumstances.takes_all_traces, now));
        let peaks = self.peaks.take_risen().into_iter().map(Change::Peak);
        entries.extend(peaks.map(|peak| self.author.entry(Some(peak), &Residency::ANYWHERE, now)));
        entries.extend(self.heartbeat(now, is_clock_set));
        entries
    }

    /// Returns whether the wall clock was set. Heartbeats follow it and the clocks of calls do not, so the open calls
    /// then get new offsets, and must be written again together with a heartbeat.
    fn follow_wall_clock(&mut self, now: Timestamp) -> bool {
        let read_at = Instant::now();
        let expected = self.wall_clock.time_at(read_at);
        self.wall_clock = AnchoredClock::new(now, read_at);
        let step = now.abs_diff(expected);
        if step <= MAX_CLOCK_STEP {
            return false;
        }
        tracing::debug!(?step, is_back = now < expected, "the wall clock was set");
        self.was_clock_set_back |= now < expected;
        for record in self.peaks.calls_mut() {
            let call_time = record.time_at(expected);
            record.set_clock(call_time, now);
        }
        true
    }

    pub(crate) fn gap(&self, gap: Gap) -> wire::RecordEntry {
        self.author.entry(
            Some(Change::Peak(gap.to_peak())),
            &Residency::ANYWHERE,
            gap.until,
        )
    }

    pub(crate) fn shed(&mut self, counts: ShedCounts) -> Vec<wire::RecordEntry> {
        let now = tandem_telemetry::now();
        let totals = self.shed.add(counts, now).into_iter().map(Change::Peak);
        totals
            .map(|total| self.author.entry(Some(total), &Residency::ANYWHERE, now))
            .collect()
    }

    /// The entries with the routing counts that have changed.
    pub(crate) fn routing(&mut self, counts: NewCounts) -> Vec<wire::RecordEntry> {
        let now = tandem_telemetry::now();
        let mut rows = self.routing.add(counts, self.author.writer.origin, now);
        let mut entries = Vec::new();
        while !rows.is_empty() {
            let rows = rows.split_off(rows.len().saturating_sub(MAX_ROWS_OF_ENTRY));
            let change = Change::Stats(wire::StoredStats { rows });
            entries.push(self.author.entry(Some(change), &Residency::ANYWHERE, now));
        }
        entries
    }

    pub(crate) fn late_speech(&self, project: ProjectId, usage: SpeechUsage) -> wire::RecordEntry {
        let change = Change::Peak(late_speech::to_peak(project, usage));
        self.author
            .entry(Some(change), &Residency::ANYWHERE, tandem_telemetry::now())
    }

    /// If the regions of an open call have narrowed, the entry that removes it from the databases of its former
    /// regions.
    fn withdrawal(&self, record: &CallRecord, now: Timestamp) -> Option<wire::RecordEntry> {
        let former = &self.peaks.call(&record.id)?.details.residency;
        let change = || Some(Change::HandedOver(codec::record::key(record)));
        (*former != record.details.residency).then(|| self.author.entry(change(), former, now))
    }

    /// The entry that makes the databases look for duplicates of a resumed call, unless its record does that. A call that
    /// ends during its take-over has no trace of it.
    fn request_for_check(&self, record: &CallRecord, now: Timestamp) -> Option<wire::RecordEntry> {
        let change = Change::HandedOver(codec::record::key(record));
        (!shows_other_process(record)).then(|| wire::RecordEntry {
            is_repair: true,
            ..self
                .author
                .entry(Some(change), &record.details.residency, now)
        })
    }

    /// Adds the `Opened` entries of these calls, some of whose records are encoded already. A call that has ended
    /// meanwhile needs none.
    fn push_open_calls(
        &self,
        opened: HashMap<CallId, Option<Bytes>, RandomState>,
        now: Timestamp,
        entries: &mut EntryEncoder,
    ) {
        for (id, encoded) in opened {
            if let Some(record) = self.peaks.call(&id) {
                let head = self.author.entry(None, &record.details.residency, now);
                let encoded = encoded.unwrap_or_else(|| codec::record::to_bytes(record));
                entries.push_record(&head, RecordField::Opened, &encoded);
            }
        }
    }

    fn due_traces(
        &mut self,
        takes_all_traces: bool,
        now: Timestamp,
    ) -> impl Iterator<Item = wire::RecordEntry> {
        let due = self.traces.take_due(takes_all_traces).into_iter();
        due.map(move |due| {
            let change = Change::Trace(due.trace);
            self.author.entry(Some(change), &due.residency, now)
        })
    }

    /// The heartbeat, if one is due. Returning it starts the interval again.
    fn heartbeat(&mut self, now: Timestamp, is_clock_set: bool) -> Option<wire::RecordEntry> {
        let is_due = is_clock_set || self.last_heartbeat.elapsed() >= HEARTBEAT_INTERVAL;
        if self.peaks.calls().len() == 0 || !is_due {
            return None;
        }
        self.last_heartbeat = Instant::now();
        Some(wire::RecordEntry {
            is_repair: self.was_clock_set_back,
            ..self.author.entry(None, &Residency::ANYWHERE, now)
        })
    }
}

/// The field for the final record of a call; `None` if the call gets no record here.
fn final_field(change: RecordChange, circumstances: Circumstances) -> Option<RecordField> {
    match change {
        RecordChange::Ended | RecordChange::Amended => Some(RecordField::Ended),
        RecordChange::Refused | RecordChange::Flooded => {
            (!circumstances.is_backlogged).then_some(RecordField::Refused)
        }
        RecordChange::HandedOver | RecordChange::Opened | RecordChange::Resumed => None,
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use std::net::Ipv4Addr;

    use tandem_call_log::{CallDetails, CallState, Direction, Parties, Times};
    use tandem_model::PhoneNumber;
    use tandem_sip_trace::Bounds;

    use super::*;
    use crate::database::{self, Silence};
    use crate::local::LocalFile;

    const HOUR: Duration = Duration::from_hours(1);
    /// More than a busy machine delays a test.
    const MARGIN: Duration = Duration::from_secs(60);
    const USUAL: Circumstances = Circumstances {
        must_reopen: false,
        is_backlogged: false,
        takes_all_traces: false,
    };

    pub(crate) fn answered_at(time: Timestamp) -> Box<CallRecord> {
        Box::new(CallRecord {
            id: CallId::from_random(1),
            sip_call_id: "1@carrier.test".into(),
            direction: Direction::Inbound,
            parties: Parties {
                from: PhoneNumber::new("+15550101"),
                to: PhoneNumber::new("+15550100"),
                source: (Ipv4Addr::LOCALHOST, 5060).into(),
                transport: "UDP",
            },
            state: CallState::Active,
            times: Times {
                started: time,
                ringing: None,
                answered: Some(time),
                ended: None,
            },
            final_status: Some(200),
            reason: None,
            peer_reason: None,
            verdict: None,
            room: None,
            identity: None,
            codec: None,
            media_encryption: None,
            media: None,
            notices: Vec::new(),
            hold: None,
            former_sip_call_ids: Vec::new(),
            details: CallDetails::default(),
        })
    }

    #[test]
    fn estimated_end_is_true_after_the_clock_was_set() {
        let now = tandem_telemetry::now();
        for former in [now.saturating_add(9 * HOUR), now.saturating_sub(9 * HOUR)] {
            let dir = tempfile::tempdir().unwrap();
            let mut sqlite = LocalFile::in_dir(dir.path()).for_writing(0).unwrap();
            let author = Author {
                writer: wire::RecordWriter::default(),
                postgres: None,
            };
            let heartbeat = author.entry(None, &Residency::ANYWHERE, former);
            database::apply(&mut sqlite, &[heartbeat]).unwrap();
            let capture = Capture::new(Bounds::default());
            let mut entries = Entries::new(author, capture, Retention::default());
            let record = answered_at(former.saturating_sub(HOUR));
            entries.peaks.open(record.clone());
            entries.wall_clock = AnchoredClock::new(former, Instant::now());

            let next_process = Silence {
                process: 1,
                origin: 0,
                before: Timestamp::default(),
            };
            let record = SharedRecord::new(record);
            // The spool has encoded it with the outdated offset.
            record.encoded();
            for changes in [Vec::new(), vec![(RecordChange::Opened, record)]] {
                let made = entries.make(changes, USUAL).finish().decode();
                database::apply(&mut sqlite, &made).unwrap();
                let abandoned = database::abandoned(&mut sqlite, next_process).unwrap();
                let ended = abandoned[0].record.times.ended.unwrap();
                assert!(ended.abs_diff(former) < MARGIN);
            }
        }
    }
}
