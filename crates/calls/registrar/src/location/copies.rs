//! Copies of records, from and for other nodes and the disk.
//!
//! A *record* has the bindings, calls and waiting messages of one account.

use tandem_model::{AccountId, Revision};

use super::{Directory, LocationService, revoke, shard_of};
use crate::Record;

impl LocationService {
    /// Replaces a record by one that an earlier process of this node has stored. Its flows must have no connection, so
    /// the bindings that only a connection could reach are removed.
    pub fn restore(&mut self, id: &AccountId, mut stored: Record, directory: &impl Directory) {
        stored.remove_disconnected(self.node);
        // The account's own id shares its memory with the catalog.
        let id = directory.account(id).map_or(id, |account| &account.id);
        self.edit(id, stored.revision, |record| {
            *record = stored;
            true
        });
    }

    /// Merges another node's copy of a record, whose flows must have no connection. Returns whether that has changed
    /// the record here.
    pub(crate) fn merge(
        &mut self,
        id: &AccountId,
        mut copy: Record,
        directory: &impl Directory,
    ) -> bool {
        let account = directory.account(id);
        revoke(&mut copy, account, directory.revision());
        if copy.is_empty() {
            return false;
        }
        let id = account.map_or(id, |account| &account.id);
        self.flows.watch_lost_flows(id, &copy);
        let node = self.node;
        let mut is_disconnected = false;
        let has_news = self.edit(id, copy.revision.max(directory.revision()), |record| {
            let has_news = record.merge(copy);
            // After a restart, this node may learn of bindings whose connections it has lost.
            is_disconnected = record.remove_disconnected(node);
            has_news || is_disconnected
        });
        if is_disconnected {
            self.written.insert(id.clone());
        }
        has_news
    }

    /// Drops a record that other nodes keep.
    pub(crate) fn forget(&mut self, id: &AccountId) {
        // The next sweep removes the empty entry. Until then the disk can learn of the change.
        self.edit(id, Revision::ZERO, |record| {
            !std::mem::take(record).is_empty()
        });
    }

    /// A record for another node, to which the ids of this node's connections mean nothing.
    pub(crate) fn copy_of(&self, id: &AccountId) -> Option<(AccountId, Record)> {
        let mut copy = self.record(id)?.clone();
        for binding in &mut copy.bindings {
            binding.flow.connection = 0;
        }
        Some((id.clone(), copy))
    }

    pub(crate) fn record(&self, id: &AccountId) -> Option<&Record> {
        let entry = self.shards[shard_of(id)].entries.get(id)?;
        Some(&entry.record).filter(|record| !record.is_empty())
    }

    pub(crate) fn records(&self, shard: usize) -> impl Iterator<Item = (&AccountId, &Record)> {
        let entries = self.shards[shard].entries.iter();
        entries
            .map(|(id, entry)| (id, &entry.record))
            .filter(|(_, record)| !record.is_empty())
    }

    /// Whether the account has a phone or a call at this process.
    pub(crate) fn serves(&self, id: &AccountId) -> bool {
        self.record(id).is_some_and(|record| {
            record.is_registered_at(self.node) || record.has_call_at(self.process)
        })
    }

    /// Takes one of the accounts that this node has changed itself.
    pub(crate) fn pop_written(&mut self) -> Option<AccountId> {
        self.written.pop_first()
    }

    pub(crate) fn node(&self) -> u64 {
        self.node
    }
}
