//! Selects the entries of the replay log that a node hands on when it leaves its cluster.
//!
//! The receiver writes them to PostgreSQL again, which puts them into its own replay log. The server usually has them
//! already, so an entry is left out if it could undo a later change.

use std::collections::{BTreeMap, HashSet};
use std::path::Path;

use tandem_wire::internal as wire;
use tandem_wire::internal::record_entry::Change;

use super::log::{REPLAY_ENTRIES, ReplayLog};
use crate::outbox::{OutboxFile, Positions, READ_BYTES, Rows};
use crate::{StoreError, database};

/// Reads the replay log of a closed store. Every method blocks.
pub(crate) struct ReplayHandOver {
    log: ReplayLog,
    last_read: u64,
    /// The id of this node's database.
    origin: u64,
    /// The ids of the calls and recordings with a later entry that still waits for PostgreSQL. The replica has that entry.
    superseded: HashSet<String>,
    /// The last entry of each recording, by its id. Entries may go to different nodes, which would not keep their order.
    recordings: BTreeMap<String, wire::RecordEntry>,
}

impl ReplayHandOver {
    /// Fails while an erasure waits for PostgreSQL, because the log then still has the erased calls.
    pub(crate) fn open(dir: &Path, origin: u64, positions: Positions) -> Result<Self, StoreError> {
        let log = ReplayLog::open(dir)?;
        let mut hand_over = Self {
            last_read: log.last_expired().batch,
            log,
            origin,
            superseded: HashSet::new(),
            recordings: BTreeMap::new(),
        };
        let outbox = OutboxFile::in_dir(dir);
        let mut position = positions.postgres;
        while position < positions.head {
            for row in outbox.read(position, positions.head, Rows::All, READ_BYTES)? {
                position = row.sequence;
                hand_over.note_waiting(&row.entries)?;
            }
        }
        Ok(hand_over)
    }

    fn note_waiting(&mut self, entries: &[wire::RecordEntry]) -> Result<(), StoreError> {
        if entries.iter().any(database::is_erasure) {
            return Err(StoreError::Other(
                "an erasure still waits for PostgreSQL".to_owned(),
            ));
        }
        self.superseded
            .extend(entries.iter().filter_map(replaced_id).cloned());
        Ok(())
    }

    /// The next entries, which may be none; `None` after the last page.
    pub(crate) fn next_page(&mut self) -> Result<Option<Vec<wire::RecordEntry>>, StoreError> {
        if self.last_read < self.log.last_batch() {
            let (last, entries) = self.log.read_after(self.last_read)?;
            self.last_read = last;
            return Ok(Some(
                entries
                    .into_iter()
                    .filter_map(|entry| self.select(entry))
                    .collect(),
            ));
        }
        let page: Vec<_> = std::iter::from_fn(|| self.recordings.pop_first())
            .take(REPLAY_ENTRIES)
            .map(|(_, entry)| entry)
            .collect();
        Ok((!page.is_empty()).then_some(page))
    }

    /// Returns the entry if it is to be sent now.
    fn select(&mut self, mut entry: wire::RecordEntry) -> Option<wire::RecordEntry> {
        if replaced_id(&entry).is_some_and(|id| self.superseded.contains(id)) {
            return None;
        }
        entry.is_for_postgres = true;
        let is_own = entry.writer.as_ref()?.origin == self.origin;
        match entry.change.as_ref()? {
            Change::Ended(_)
            | Change::Refused(_)
            | Change::Trace(_)
            | Change::Peak(_)
            | Change::Stats(_)
            | Change::ErasedCall(_)
            | Change::DeletedOrphan(_) => Some(entry),
            // Another node's recording may have been deleted since, without an entry in this log.
            Change::Recording(_) if !is_own => None,
            Change::Recording(_) | Change::DeletedRecording(_) => {
                let id = replaced_id(&entry)?.clone();
                self.recordings.insert(id, entry);
                None
            }
            // The open calls belong to other gateways by now, and an erased number may have called again.
            Change::Opened(_) | Change::HandedOver(_) | Change::ErasedNumber(_) => None,
        }
    }
}

/// The id of the call or recording whose row the entry replaces.
fn replaced_id(entry: &wire::RecordEntry) -> Option<&String> {
    match &entry.change {
        Some(Change::Ended(record) | Change::Refused(record)) => Some(&record.call_id),
        Some(Change::Recording(recording)) => Some(&recording.id),
        Some(Change::DeletedRecording(id)) => Some(id),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ORIGIN: u64 = 7;

    fn entry(change: Change) -> wire::RecordEntry {
        wire::RecordEntry {
            writer: Some(wire::RecordWriter {
                origin: ORIGIN,
                ..Default::default()
            }),
            change: Some(change),
            is_for_postgres: true,
            ..Default::default()
        }
    }

    fn recording(id: &str) -> wire::RecordEntry {
        entry(Change::Recording(wire::StoredRecording {
            id: id.to_owned(),
            ..Default::default()
        }))
    }

    fn deletion(id: &str) -> wire::RecordEntry {
        entry(Change::DeletedRecording(id.to_owned()))
    }

    fn handed_on(
        logged: &[wire::RecordEntry],
        waiting: &[wire::RecordEntry],
    ) -> Result<Vec<wire::RecordEntry>, StoreError> {
        let dir = tempfile::tempdir()?;
        ReplayLog::open(dir.path())?.append(logged.to_vec())?;
        let mut hand_over = ReplayHandOver::open(dir.path(), ORIGIN, Positions::default())?;
        hand_over.note_waiting(waiting)?;
        let mut entries = Vec::new();
        while let Some(page) = hand_over.next_page()? {
            entries.extend(page);
        }
        Ok(entries)
    }

    #[test]
    fn records_and_tombstones_without_open_calls() {
        let logged = [
            Change::Opened(Default::default()),
            Change::Ended(Default::default()),
            Change::ErasedCall(Default::default()),
        ]
        .map(entry);
        assert_eq!(handed_on(&logged, &[]).unwrap(), &logged[1..]);
    }

    #[test]
    fn deleted_recordings_stay_deleted() {
        let mut foreign = recording("d");
        foreign.writer = Some(wire::RecordWriter::default());
        let logged = [
            recording("a"),
            recording("b"),
            recording("c"),
            foreign,
            deletion("a"),
        ];
        assert_eq!(
            handed_on(&logged, &[deletion("b")]).unwrap(),
            [deletion("a"), recording("c")]
        );
    }

    #[test]
    fn waiting_erasure_prevents_the_hand_over() {
        let erasure = entry(Change::ErasedNumber("4930123".to_owned()));
        assert!(handed_on(&[recording("a")], &[erasure]).is_err());
    }
}
