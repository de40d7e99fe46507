//! Hinted hand-off. A *hint* is an entry that waits for a former replica, so that this node keeps no stale data there.
//!
//! It is either a deletion, or a *withdrawal*: an entry that makes the replica forget an open (answered) call whose
//! later changes go to another replica.

use std::collections::{BTreeMap, HashMap};

use tandem_wire::internal as wire;
use tandem_wire::internal::record_entry::Change;

/// The most entries that wait for one node. Further ones are dropped, and that node then keeps its stale calls until
/// this process has ended.
const MAX_HINTS: usize = 20_000;

/// Open calls for PostgreSQL need no hint, because all nodes write them to the same rows.
#[derive(Default)]
pub(super) struct Hints {
    /// For each open call, its replica and the entry that takes the call back from there.
    open_calls: HashMap<String, (u64, wire::RecordEntry)>,
    by_node: BTreeMap<u64, Vec<wire::RecordEntry>>,
}

impl Hints {
    /// Notes that an entry goes to this replica, or to none.
    pub(super) fn note(&mut self, replica: Option<u64>, entry: &wire::RecordEntry) {
        let former = match &entry.change {
            Some(Change::Opened(record)) => match replica.filter(|_| !entry.is_for_postgres) {
                Some(replica) => {
                    let withdrawal = withdrawal(entry, key_of(record));
                    self.open_calls
                        .insert(record.call_id.clone(), (replica, withdrawal))
                }
                None => self.open_calls.remove(&record.call_id),
            },
            Some(Change::Ended(record) | Change::Refused(record)) => {
                self.open_calls.remove(&record.call_id)
            }
            Some(Change::HandedOver(key)) => self.open_calls.remove(&key.call_id),
            Some(_) | None => None,
        };
        if let Some((former, withdrawal)) = former.filter(|(former, _)| Some(*former) != replica) {
            self.add(former, withdrawal);
        }
    }

    /// Notes that a replica has not taken these entries, so that it still has the calls that they close. It would keep
    /// these until this process falls silent, and could then record them as lost.
    pub(super) fn note_failure(&mut self, replica: u64, entries: &[wire::RecordEntry]) {
        for entry in entries.iter().filter(|entry| !entry.is_for_postgres) {
            let key = match &entry.change {
                Some(Change::Ended(record) | Change::Refused(record))
                    if record.answered_unix_nanos != 0 =>
                {
                    key_of(record)
                }
                Some(Change::HandedOver(key)) => key.clone(),
                Some(_) | None => continue,
            };
            self.add(replica, withdrawal(entry, key));
        }
    }

    pub(super) fn add(&mut self, node: u64, entry: wire::RecordEntry) {
        let hints = self.by_node.entry(node).or_default();
        if hints.len() < MAX_HINTS {
            hints.push(entry);
        }
    }

    /// Takes the hints for a node. They must be sent before the new entries, which may open their calls again.
    pub(super) fn take(&mut self, node: u64) -> Vec<wire::RecordEntry> {
        self.by_node.remove(&node).unwrap_or_default()
    }

    /// Undoes [`Self::take`].
    pub(super) fn put_back(&mut self, node: u64, hints: Vec<wire::RecordEntry>) {
        for hint in hints {
            self.add(node, hint);
        }
    }

    /// Forgets the nodes that have left the cluster.
    pub(super) fn retain(&mut self, is_member: impl Fn(u64) -> bool) {
        self.by_node.retain(|node, _| is_member(*node));
    }

    pub(super) fn is_empty(&self) -> bool {
        self.by_node.is_empty()
    }
}

fn key_of(record: &wire::StoredRecord) -> wire::RecordKey {
    wire::RecordKey {
        started_unix_nanos: record.started_unix_nanos,
        call_id: record.call_id.clone(),
    }
}

fn withdrawal(entry: &wire::RecordEntry, key: wire::RecordKey) -> wire::RecordEntry {
    wire::RecordEntry {
        writer: entry.writer.clone(),
        change: Some(Change::HandedOver(key)),
        ..Default::default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entry(change: fn(wire::StoredRecord) -> Change) -> wire::RecordEntry {
        let record = wire::StoredRecord {
            call_id: "SCL_1".to_owned(),
            answered_unix_nanos: 1,
            ..Default::default()
        };
        wire::RecordEntry {
            change: Some(change(record)),
            ..Default::default()
        }
    }

    #[test]
    fn former_replica_loses_the_open_call() {
        let mut hints = Hints::default();
        hints.note(Some(2), &entry(Change::Opened));
        hints.note(Some(3), &entry(Change::Opened));
        hints.note(Some(3), &entry(Change::Ended));
        let taken = hints.take(2);
        assert!(
            matches!(&taken[..], [wire::RecordEntry { change: Some(Change::HandedOver(key)), .. }] if key.call_id == "SCL_1")
        );
        assert!(hints.is_empty());
    }

    #[test]
    fn replica_that_misses_the_end_loses_the_open_call() {
        let handed_over = |record| Change::HandedOver(key_of(&record));
        for end in [entry(Change::Ended), entry(handed_over)] {
            let mut hints = Hints::default();
            hints.note(Some(2), &entry(Change::Opened));
            hints.note(Some(2), &end);
            hints.note_failure(2, std::slice::from_ref(&end));
            hints.note(Some(3), &end);
            assert_eq!(hints.take(2), [entry(handed_over)]);
            assert!(hints.is_empty());
        }
    }
}
