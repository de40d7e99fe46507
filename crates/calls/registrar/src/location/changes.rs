//! Lets the disk and subscribers read which records of accounts have changed. Changes are numbered, and each record has
//! the number of its last one, so there is no log that a slow reader could overflow.

use tandem_model::AccountId;

use super::{LocationService, SHARDS};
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
}
