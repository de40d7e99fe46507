//! The *ledger*: a node's notes on where the other copy of its records is. Does no I/O.
//!
//! A *mark* says that some records of one origin (the id of a node's database) have their other copy at one location,
//! and since which hour. There is no note for each record. So the ledger is small and rarely changes, but a repair,
//! which copies a mark's records again, may copy more than was lost.

use std::collections::BTreeMap;
use std::time::Instant;

use serde::{Deserialize, Serialize};
use tandem_wire::internal as wire;
use tandem_wire::internal::record_entry::Change;

use crate::gaps::GAP_DIMENSION;
use crate::period::{HOUR, round_down};
use crate::{late_speech, shed};

const NANOS: u64 = 1_000_000_000;

/// A part of a node's data.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub(super) enum Shard {
    /// The data that the node's own database has of one origin.
    Origin(u64),
    /// The entries in the outbox that PostgreSQL has not taken yet.
    ForPostgres,
    /// The files of finished recordings. Their marks are in a ledger of their own.
    Recordings,
}

/// The other copy of some entries.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub(super) enum Location {
    /// A node can lose its disk and keep its id, so the database is named too.
    Replica { node: u64, database: u64 },
    /// No running member was within the regions of the entries.
    Nowhere { residency: Vec<String> },
}

/// Says that some of a shard's entries have their only other copy at a location.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub(super) struct Mark {
    pub(super) shard: Shard,
    pub(super) location: Location,
}

/// How far back the entries of a mark reach, and when it last grew.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Extent {
    /// The hour in which the oldest of those calls began, in Unix nanoseconds.
    pub(super) since: u64,
    /// When the last entry was added, or the ledger was read.
    pub(super) noted_at: Instant,
}

#[derive(Default)]
pub(super) struct Ledger {
    marks: BTreeMap<Mark, Extent>,
    /// Counts the changes that the disk must have.
    version: u64,
}

impl Ledger {
    pub(super) fn version(&self) -> u64 {
        self.version
    }

    pub(super) fn marks(&self) -> impl Iterator<Item = (&Mark, &Extent)> {
        self.marks.iter()
    }

    /// Notes where the other copy of these entries is.
    pub(super) fn note(
        &mut self,
        entries: &[wire::RecordEntry],
        location: &Location,
        has_postgres: bool,
        now: Instant,
    ) {
        let mut oldest = BTreeMap::new();
        for entry in entries {
            let (Some(writer), Some(started)) = (&entry.writer, started_at(entry, location)) else {
                continue;
            };
            let shard = if entry.is_for_postgres && has_postgres {
                Shard::ForPostgres
            } else {
                Shard::Origin(writer.origin)
            };
            let since = oldest.entry(shard).or_insert(started);
            *since = started.min(*since);
        }
        for (shard, since) in oldest {
            self.add(
                Mark {
                    shard,
                    location: location.clone(),
                },
                since,
                now,
            );
        }
    }

    pub(super) fn add(&mut self, mark: Mark, since: u64, now: Instant) {
        let former = self.marks.get(&mark).map(|extent| extent.since);
        // Whole hours, so that few entries change the file, and a repair includes the statistics of their hour.
        let since = round_down(since, HOUR * NANOS).min(former.unwrap_or(u64::MAX));
        if former != Some(since) {
            self.version += 1;
        }
        self.marks.insert(
            mark,
            Extent {
                since,
                noted_at: now,
            },
        );
    }

    /// Notes that nothing of a shard is known to have another copy.
    pub(super) fn add_uncopied(&mut self, shard: Shard) {
        let location = Location::Nowhere {
            residency: Vec::new(),
        };
        self.add(Mark { shard, location }, 0, Instant::now());
    }

    /// Removes a mark whose entries have another copy now, unless entries were added since it had this extent.
    pub(super) fn remove(&mut self, mark: &Mark, extent: Extent) {
        if self.marks.get(mark) == Some(&extent) {
            self.marks.remove(mark);
            self.version += 1;
        }
    }

    pub(super) fn encode(&self) -> Vec<u8> {
        let marks: Vec<_> = self
            .marks()
            .map(|(mark, extent)| (mark, extent.since))
            .collect();
        serde_json::to_vec(&marks).expect("marks have a JSON form")
    }

    pub(super) fn decode(bytes: &[u8], now: Instant) -> serde_json::Result<Self> {
        let marks: Vec<(Mark, u64)> = serde_json::from_slice(bytes)?;
        let marks = marks.into_iter().map(|(mark, since)| {
            (
                mark,
                Extent {
                    since,
                    noted_at: now,
                },
            )
        });
        Ok(Self {
            marks: marks.collect(),
            version: 0,
        })
    }
}

/// The time by which a repair finds an entry again; `None` for one that needs no lasting copy.
fn started_at(entry: &wire::RecordEntry, location: &Location) -> Option<u64> {
    match entry.change.as_ref()? {
        // So the voters know of the last copy before the call ends, and the node may be lost right after that.
        Change::Opened(record) if matches!(location, Location::Nowhere { .. }) => {
            Some(record.started_unix_nanos)
        }
        Change::Ended(record) | Change::Refused(record) => Some(record.started_unix_nanos),
        Change::Trace(trace) => Some(trace.call.as_ref()?.started_unix_nanos),
        Change::Recording(recording) => Some(recording.started_unix_nanos),
        Change::Stats(stats) if crate::routing::are_counts(stats) => None,
        Change::Stats(stats) => stats
            .rows
            .iter()
            .map(|row| row.start_unix_seconds.saturating_mul(NANOS))
            .min(),
        Change::Peak(peak)
            if peak.dimension == GAP_DIMENSION
                || late_speech::is_dimension(&peak.dimension)
                || shed::is_dimension(&peak.dimension) =>
        {
            Some(entry.unix_nanos)
        }
        Change::Opened(_)
        | Change::HandedOver(_)
        | Change::Peak(_)
        | Change::ErasedNumber(_)
        | Change::ErasedCall(_)
        | Change::DeletedRecording(_)
        | Change::DeletedOrphan(_) => None,
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    const REPLICA: Location = Location::Replica {
        node: 2,
        database: 20,
    };

    fn ended(minute: u64) -> wire::RecordEntry {
        wire::RecordEntry {
            writer: Some(wire::RecordWriter {
                origin: 7,
                ..Default::default()
            }),
            change: Some(Change::Ended(wire::StoredRecord {
                started_unix_nanos: minute * 60 * NANOS,
                ..Default::default()
            })),
            ..Default::default()
        }
    }

    fn only_mark(ledger: &Ledger) -> (Mark, Extent) {
        let marks: Vec<_> = ledger.marks().collect();
        assert_eq!(marks.len(), 1);
        (marks[0].0.clone(), *marks[0].1)
    }

    #[test]
    fn only_an_earlier_hour_changes_the_file() {
        let now = Instant::now();
        let mut ledger = Ledger::default();
        for minute in [130, 125, 300] {
            ledger.note(&[ended(minute)], &REPLICA, false, now);
        }
        assert_eq!(ledger.version(), 1);
        ledger.note(&[ended(300), ended(70)], &REPLICA, false, now);
        let read = Ledger::decode(&ledger.encode(), now).expect("valid");
        assert_eq!(only_mark(&read).1.since, HOUR * NANOS);
    }

    #[test]
    fn mark_stays_if_entries_came_during_its_repair() {
        let now = Instant::now();
        let mut ledger = Ledger::default();
        ledger.note(&[ended(1)], &REPLICA, false, now);
        let (mark, before) = only_mark(&ledger);
        ledger.note(&[ended(2)], &REPLICA, false, now + Duration::from_secs(1));
        ledger.remove(&mark, before);
        let (_, after) = only_mark(&ledger);
        ledger.remove(&mark, after);
        assert_eq!(ledger.marks().count(), 0);
    }
}
