//! The stored form of entries, in the outbox and in the spool. Each *row* is a `CopyRecordsRequest` with some of them.

use bytes::Bytes;
use prost::{Message as _, encoding};
use tandem_wire::internal as wire;
use tandem_wire::internal::record_entry::Change;

/// The bytes after which a row ends.
const ROW_BYTES: usize = 1 << 20;
/// The number of the field `CopyRecordsRequest.entries`.
const ENTRIES_FIELD: u32 = 1;

/// The numbers of the fields of `RecordEntry` that hold a record.
#[derive(Clone, Copy)]
pub(crate) enum RecordField {
    Opened = 4,
    Ended = 6,
    Refused = 7,
}

/// Encodes entries in the order in which they must be applied.
#[derive(Default)]
pub(crate) struct EntryEncoder {
    full_rows: Vec<Bytes>,
    row: Vec<u8>,
    has_erasure: bool,
}

impl EntryEncoder {
    pub(crate) fn push(&mut self, entry: &wire::RecordEntry) {
        self.has_erasure |= matches!(entry.change, Some(Change::ErasedNumber(_)));
        encoding::message::encode(ENTRIES_FIELD, entry, &mut self.row);
        self.end_full_row();
    }

    /// Adds `head`, an entry without a change, with an encoded `StoredRecord` as its change.
    pub(crate) fn push_record(
        &mut self,
        head: &wire::RecordEntry,
        field: RecordField,
        record: &Bytes,
    ) {
        let len = head.encoded_len() + encoding::bytes::encoded_len(field as u32, record);
        let wire_type = encoding::WireType::LengthDelimited;
        encoding::encode_key(ENTRIES_FIELD, wire_type, &mut self.row);
        encoding::encode_varint(len as u64, &mut self.row);
        head.encode_raw(&mut self.row);
        encoding::bytes::encode(field as u32, record, &mut self.row);
        self.end_full_row();
    }

    fn end_full_row(&mut self) {
        if self.row.len() >= ROW_BYTES {
            self.full_rows.push(std::mem::take(&mut self.row).into());
        }
    }

    pub(crate) fn finish(self) -> EncodedEntries {
        let mut rows = self.full_rows;
        rows.extend((!self.row.is_empty()).then(|| Bytes::from(self.row)));
        EncodedEntries {
            rows,
            has_erasure: self.has_erasure,
        }
    }
}

impl Extend<wire::RecordEntry> for EntryEncoder {
    fn extend<T: IntoIterator<Item = wire::RecordEntry>>(&mut self, entries: T) {
        entries.into_iter().for_each(|entry| self.push(&entry));
    }
}

/// Clones share the octets.
#[derive(Clone, Default)]
pub(crate) struct EncodedEntries {
    pub(crate) rows: Vec<Bytes>,
    pub(crate) has_erasure: bool,
}

impl EncodedEntries {
    pub(crate) fn new(entries: &[wire::RecordEntry]) -> Self {
        let mut encoder = EntryEncoder::default();
        entries.iter().for_each(|entry| encoder.push(entry));
        encoder.finish()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.rows.is_empty()
    }

    pub(crate) fn append(&mut self, later: &Self) {
        self.rows.extend_from_slice(&later.rows);
        self.has_erasure |= later.has_erasure;
    }

    pub(crate) fn decode(&self) -> Vec<wire::RecordEntry> {
        self.rows
            .iter()
            .filter_map(|row| decode_row(row.clone()))
            .flatten()
            .collect()
    }
}

/// `None` if the row is damaged.
pub(crate) fn decode_row(row: Bytes) -> Option<Vec<wire::RecordEntry>> {
    Some(wire::CopyRecordsRequest::decode(row).ok()?.entries)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn encoded_records_read_as_whole_entries() {
        let record = wire::StoredRecord {
            call_id: "x".repeat(ROW_BYTES / 2),
            ..Default::default()
        };
        let head = wire::RecordEntry {
            unix_nanos: 7,
            is_for_postgres: true,
            ..Default::default()
        };
        let mut encoder = EntryEncoder::default();
        let mut entries = Vec::new();
        for (field, change) in [
            (RecordField::Opened, Change::Opened(record.clone())),
            (RecordField::Ended, Change::Ended(record.clone())),
            (RecordField::Refused, Change::Refused(record.clone())),
        ] {
            encoder.push_record(&head, field, &record.encode_to_vec().into());
            entries.push(wire::RecordEntry {
                change: Some(change),
                ..head.clone()
            });
        }
        let encoded = encoder.finish();
        assert_eq!(encoded.rows.len(), 2);
        assert!(encoded.decode() == entries);
    }
}
