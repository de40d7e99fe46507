//! Writes a batch of outbox entries to a database. It groups their changes by table, so that each SQL statement runs
//! once for the whole batch.

use std::collections::BTreeMap;

use tandem_wire::internal as wire;
use tandem_wire::internal::record_entry::Change;

use super::calls::NewCalls;
use super::open_calls::OpenCallChanges;
use super::stats::StatsChanges;
use super::traces::NewTraces;
use super::{Table, erasure, key_values, stats};
use crate::StoreError;
use crate::sql::{Sql, Value};

const PUT_RECORDING: &str = "INSERT INTO recordings (id, room, call_id, started_ns, node_id, origin, entry, party, residency) \
    VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9) ON CONFLICT (id) DO UPDATE \
    SET node_id = excluded.node_id, origin = excluded.origin, entry = excluded.entry, party = excluded.party, \
    residency = excluded.residency";
const PUT_VOICE: &str = "INSERT INTO recording_voices VALUES ($1, $2) ON CONFLICT DO NOTHING";
const PUT_DELETED_ORPHAN: &str =
    "INSERT INTO deleted_orphans VALUES ($1, $2) ON CONFLICT DO NOTHING";

/// The changes of consecutive entries.
pub(super) struct Batch<'a> {
    calls: NewCalls,
    refused: NewCalls,
    open_calls: OpenCallChanges<'a>,
    traces: NewTraces,
    stats: StatsChanges,
    /// Totals of shed calls, with the times of their entries.
    shed: Vec<(&'a wire::RecordWriter, &'a wire::StoredPeak, u64)>,
    /// By id; `None` for a deleted one.
    recordings: BTreeMap<&'a str, Option<Vec<Value>>>,
    /// The entry in JSON of each one in `recordings` that stays.
    recording_entries: BTreeMap<&'a str, &'a str>,
    /// Recordings that were deleted while their own node was away.
    deleted_orphans: Vec<Vec<Value>>,
    /// Whole rows of statistics from another database.
    copied_stats: Vec<&'a wire::StoredStatsRow>,
    /// The keys of erased calls.
    tombstones: Vec<Vec<Value>>,
}

impl<'a> Batch<'a> {
    pub(super) fn of(entries: &'a [wire::RecordEntry]) -> Self {
        let mut batch = Self {
            calls: NewCalls::new(Table::Calls),
            refused: NewCalls::new(Table::Refused),
            open_calls: OpenCallChanges::default(),
            traces: NewTraces::default(),
            stats: StatsChanges::default(),
            shed: Vec::new(),
            recordings: BTreeMap::new(),
            recording_entries: BTreeMap::new(),
            deleted_orphans: Vec::new(),
            copied_stats: Vec::new(),
            tombstones: Vec::new(),
        };
        for entry in entries {
            if let Some(writer) = &entry.writer {
                batch.add(writer, entry);
            }
        }
        batch
    }

    fn add(&mut self, writer: &'a wire::RecordWriter, entry: &'a wire::RecordEntry) {
        self.open_calls.saw(writer, entry.unix_nanos);
        match &entry.change {
            Some(Change::Opened(record)) => self.open_calls.open(writer, record),
            Some(Change::HandedOver(key)) => self.open_calls.hand_over(writer, key),
            Some(Change::Ended(record)) => {
                self.open_calls.end(writer, record);
                self.calls.add(writer, record, entry.is_repair);
            }
            Some(Change::Refused(record)) => {
                self.open_calls.end(writer, record);
                self.refused.add(writer, record, entry.is_repair);
            }
            Some(Change::Trace(trace)) => self.traces.add(trace, entry.unix_nanos),
            Some(Change::Peak(total)) if crate::shed::is_dimension(&total.dimension) => {
                self.shed.push((writer, total, entry.unix_nanos));
            }
            Some(Change::Peak(peak)) => self.stats.add_peak(writer, peak, entry.unix_nanos),
            Some(Change::Recording(recording)) => {
                self.recording_entries
                    .insert(&recording.id, &recording.json);
                self.recordings.insert(
                    &recording.id,
                    Some(recording_values(writer, recording, &entry.residency)),
                );
            }
            Some(Change::DeletedRecording(id)) => {
                self.recording_entries.remove(id.as_str());
                self.recordings.insert(id, None);
            }
            Some(Change::DeletedOrphan(id)) => {
                let values = vec![id.as_str().into(), entry.unix_nanos.into()];
                self.deleted_orphans.push(values);
            }
            Some(Change::Stats(stats)) => self.copied_stats.extend(&stats.rows),
            Some(Change::ErasedCall(key)) => self.tombstones.push(key_values(key)),
            None if entry.is_repair => self.open_calls.set_back(writer, entry.unix_nanos),
            // `database::write` erases a number after the batch. An entry without a change is only a heartbeat.
            Some(Change::ErasedNumber(_)) | None => {}
        }
    }

    pub(super) fn write(mut self, sql: &mut dyn Sql) -> Result<(), StoreError> {
        self.calls.write(sql, &mut self.stats)?;
        self.refused.write(sql, &mut self.stats)?;
        self.open_calls.write(sql)?;
        self.traces.write(sql)?;
        for (writer, total, unix_nanos) in self.shed {
            self.stats.add_shed(sql, writer, total, unix_nanos)?;
        }
        self.stats.write(sql)?;
        // After the additions, because these rows may include the records of this batch.
        stats::merge(sql, &self.copied_stats)?;
        erasure::erase_calls(sql, &self.tombstones)?;
        let deleted: Vec<_> = self
            .recordings
            .iter()
            .filter(|(_, values)| values.is_none())
            .map(|(id, _)| vec![Value::from(*id)])
            .collect();
        sql.execute_each("DELETE FROM recordings WHERE id = $1", &deleted)?;
        let kept: Vec<_> = self.recordings.into_values().flatten().collect();
        sql.execute_each(PUT_RECORDING, &kept)?;
        let entries = self.recording_entries.into_iter();
        let voices: Vec<_> = entries.flat_map(voice_values).collect();
        sql.execute_each(PUT_VOICE, &voices)?;
        sql.execute_each(PUT_DELETED_ORPHAN, &self.deleted_orphans)?;
        Ok(())
    }
}

/// The voices are read from the entry itself, because a replica with release 0.4.0 passes that on unchanged.
fn voice_values((id, json): (&str, &str)) -> Vec<Vec<Value>> {
    #[derive(serde::Deserialize, Default)]
    #[serde(default)]
    struct Entry {
        voices: Vec<String>,
    }
    let entry: Entry = serde_json::from_str(json).unwrap_or_default();
    let values = |voice: &String| vec![id.into(), Value::key(voice)];
    entry.voices.iter().map(values).collect()
}

fn recording_values(
    writer: &wire::RecordWriter,
    recording: &wire::StoredRecording,
    residency: &[String],
) -> Vec<Value> {
    vec![
        recording.id.as_str().into(),
        Value::key(&recording.room),
        recording.call_id.as_str().into(),
        recording.started_unix_nanos.into(),
        writer.node_id.into(),
        writer.origin.into(),
        recording.json.as_str().into(),
        Value::key(&recording.party),
        residency.join(",").as_str().into(),
    ]
}
