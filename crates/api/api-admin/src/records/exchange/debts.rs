//! The entries that a former or an absent holder of copies must still get.

use std::collections::{BTreeMap, HashMap};

use tandem_call_store::UNCOUNTED_ORIGIN;
use tandem_wire::internal as wire;
use tandem_wire::internal::record_entry::Change;

/// The most entries that wait for one node. Beyond that, its stale calls are dropped when this process has ended.
const MAX_OWED: usize = 20_000;
/// The most of them in one request, apart from withdrawals. A request that is too long for its timeout would fail for ever.
const MAX_REPAID: usize = 1_000;

/// Entries for PostgreSQL never cause a debt, because all nodes write them to the same rows.
#[derive(Default)]
pub(super) struct Debts {
    /// For each open call, its holder and the entry that takes the call back from there.
    open_calls: HashMap<String, (u64, wire::RecordEntry)>,
    owed: BTreeMap<u64, Vec<wire::RecordEntry>>,
}

impl Debts {
    /// Notes that an entry goes to this holder, or to none.
    pub(super) fn note(&mut self, holder: Option<u64>, entry: &wire::RecordEntry) {
        let former = match &entry.change {
            Some(Change::Opened(record)) => match holder.filter(|_| !entry.is_for_postgres) {
                Some(holder) => self
                    .open_calls
                    .insert(record.call_id.clone(), (holder, withdrawal(entry, record))),
                None => self.open_calls.remove(&record.call_id),
            },
            Some(Change::Ended(record) | Change::Refused(record)) => {
                self.open_calls.remove(&record.call_id)
            }
            Some(Change::HandedOver(key)) => self.open_calls.remove(&key.call_id),
            Some(Change::ErasedNumber(_)) => {
                // The records that are owed may have this number.
                self.owed
                    .values_mut()
                    .for_each(|owed| owed.push(entry.clone()));
                None
            }
            Some(Change::DeletedRecording(id)) => {
                for owed in self.owed.values_mut() {
                    owed.retain(|owed| !matches!(&owed.change, Some(Change::Recording(one)) if one.id == *id));
                }
                None
            }
            Some(_) | None => None,
        };
        if let Some((former, withdrawal)) = former.filter(|(former, _)| Some(*former) != holder) {
            self.owe(former, withdrawal);
        }
    }

    /// Notes that a node may or may not have stored these entries, which now go to another one.
    ///
    /// Their records must count at only one holder. So they stay owed to the first, and are not counted at the second.
    pub(super) fn doubt(&mut self, node: u64, entries: &mut [wire::RecordEntry]) {
        for entry in entries.iter_mut().filter(|entry| !entry.is_for_postgres) {
            let is_record = matches!(entry.change, Some(Change::Ended(_) | Change::Refused(_)));
            let is_counted = entry
                .writer
                .as_ref()
                .is_some_and(|writer| writer.origin != UNCOUNTED_ORIGIN);
            if is_record && is_counted {
                self.owe(node, entry.clone());
                entry.writer.get_or_insert_default().origin = UNCOUNTED_ORIGIN;
            }
        }
    }

    /// Returns whether there was room for the entry.
    pub(super) fn owe(&mut self, node: u64, entry: wire::RecordEntry) -> bool {
        let owed = self.owed.entry(node).or_default();
        let has_room = owed.len() < MAX_OWED;
        if has_room {
            owed.push(entry);
        }
        has_room
    }

    /// The oldest entries, and all withdrawals. Those must precede the new entries, which may open their calls again.
    pub(super) fn take(&mut self, node: u64) -> Vec<wire::RecordEntry> {
        let mut taken = self.owed.remove(&node).unwrap_or_default();
        let mut rest = taken.split_off(MAX_REPAID.min(taken.len()));
        taken.extend(rest.extract_if(.., |entry| {
            matches!(entry.change, Some(Change::HandedOver(_)))
        }));
        if !rest.is_empty() {
            self.owed.insert(node, rest);
        }
        taken
    }

    /// Undoes [`Self::take`]. The entries stay ahead of later erasures.
    pub(super) fn put_back(&mut self, node: u64, mut taken: Vec<wire::RecordEntry>) {
        taken.extend(self.owed.remove(&node).unwrap_or_default());
        if !taken.is_empty() {
            self.owed.insert(node, taken);
        }
    }

    /// Forgets the nodes that have left the cluster.
    pub(super) fn retain(&mut self, is_member: impl Fn(u64) -> bool) {
        self.owed.retain(|node, _| is_member(*node));
    }

    pub(super) fn is_empty(&self) -> bool {
        self.owed.is_empty()
    }
}

fn withdrawal(opened: &wire::RecordEntry, record: &wire::StoredRecord) -> wire::RecordEntry {
    let key = wire::RecordKey {
        started_unix_nanos: record.started_unix_nanos,
        call_id: record.call_id.clone(),
    };
    wire::RecordEntry {
        writer: opened.writer.clone(),
        change: Some(Change::HandedOver(key)),
        ..Default::default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entry(change: fn(wire::StoredRecord) -> Change) -> wire::RecordEntry {
        wire::RecordEntry {
            writer: Some(wire::RecordWriter {
                origin: 7,
                ..Default::default()
            }),
            change: Some(change(wire::StoredRecord {
                call_id: "SCL_1".to_owned(),
                ..Default::default()
            })),
            ..Default::default()
        }
    }

    #[test]
    fn former_holder_loses_the_open_call() {
        let mut debts = Debts::default();
        debts.note(Some(2), &entry(Change::Opened));
        debts.note(Some(3), &entry(Change::Opened));
        debts.note(Some(3), &entry(Change::Ended));
        let owed = debts.take(2);
        assert!(
            matches!(&owed[..], [wire::RecordEntry { change: Some(Change::HandedOver(key)), .. }] if key.call_id == "SCL_1")
        );
        assert!(debts.is_empty());
    }

    #[test]
    fn long_debt_is_repaid_in_parts_and_keeps_its_erasure() {
        let mut debts = Debts::default();
        while debts.owe(2, entry(Change::Ended)) {}
        let erasure = entry(|_| Change::ErasedNumber("4930".to_owned()));
        debts.note(Some(3), &erasure);
        let failed = debts.take(2);
        debts.put_back(2, failed);
        for _ in 0..MAX_OWED / MAX_REPAID {
            assert_eq!(debts.take(2), vec![entry(Change::Ended); MAX_REPAID]);
        }
        assert_eq!(debts.take(2), [erasure]);
        assert!(debts.is_empty());
    }

    #[test]
    fn record_in_doubt_counts_at_its_first_holder() {
        let mut debts = Debts::default();
        let mut entries = [entry(Change::Ended)];
        debts.doubt(2, &mut entries);
        debts.doubt(3, &mut entries);
        assert_eq!(entries[0].writer.as_ref().unwrap().origin, UNCOUNTED_ORIGIN);
        assert_eq!(debts.take(2), [entry(Change::Ended)]);
        assert!(debts.is_empty());
    }
}
