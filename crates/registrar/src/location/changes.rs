//! Changes, for other nodes and for subscribers. Each record has the number of its last change, so there is no log that a
//! slow reader could overflow.

use tandem_model::AccountId;

use super::{Directory, LocationService, SHARDS, revoke};
use crate::Record;

/// A page ends with the shard in which it reaches this many records.
const PAGE_RECORDS: usize = 256;

/// A reader's position in the changes of one process. The default, like a cursor of another process, reads everything.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct Cursor {
    pub process: u64,
    /// The reader has all changes up to this number.
    pub since: u64,
    /// The value of `since` after the current pass over the shards.
    pub until: u64,
    /// The next shard of the current pass; 0 between passes.
    pub shard: usize,
}

impl LocationService {
    /// The position after the last change.
    #[must_use]
    pub fn cursor(&self) -> Cursor {
        Cursor {
            process: self.process,
            since: self.changes,
            until: self.changes,
            shard: 0,
        }
    }

    /// Visits one page of the records that have changed, and advances the cursor.
    pub fn read_changes(&self, cursor: &mut Cursor, mut visit: impl FnMut(&AccountId, &Record)) {
        if cursor.process != self.process {
            *cursor = Cursor {
                process: self.process,
                ..Cursor::default()
            };
        }
        // A change during the pass may be in a shard that has been read. The next pass begins here, and so finds it.
        if cursor.shard == 0 {
            cursor.until = self.changes;
        }
        let mut count = 0;
        while cursor.shard < SHARDS && count < PAGE_RECORDS {
            let shard = &self.shards[cursor.shard];
            cursor.shard += 1;
            if shard.changed > cursor.since {
                for (id, entry) in shard
                    .entries
                    .iter()
                    .filter(|(_, entry)| entry.changed > cursor.since)
                {
                    visit(id, &entry.record);
                    count += 1;
                }
            }
        }
        if cursor.shard >= SHARDS {
            cursor.since = cursor.until;
            cursor.shard = 0;
        }
    }

    /// Merges another node's copy of a record, whose flows must have no connection. News count as changes here, too, so
    /// they reach nodes that cannot ask their origin.
    pub fn merge(&mut self, id: &AccountId, mut copy: Record, directory: &impl Directory) {
        let account = directory.account(id);
        revoke(&mut copy, account, directory.revision());
        if copy.is_empty() {
            return;
        }
        let node = self.node;
        // The account's own id shares its memory with the catalog.
        let id = account.map_or(id, |account| &account.id);
        self.change(id, copy.revision.max(directory.revision()), |record| {
            // After a restart, this node learns of bindings whose connections it has lost.
            record.merge(copy)
                | record.remove_bindings(|one| {
                    one.node == node && one.flow.connection == 0 && one.needs_connection()
                })
        });
    }
}
