//! A running hash of the journal. Two nodes with the same hash at a revision have the same history up to it.
//!
//! The hash is computed from the files after each start, and is not taken from snapshots. It therefore also shows a
//! journal that has rotted, or that differs from the snapshot which replaced its catalog. A compacted journal
//! continues from the hash in its base.

use std::collections::VecDeque;
use std::io;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use sha2::{Digest as _, Sha256};
use tandem_model::Revision;
use tandem_tasks::lock;
use tokio::time::{Instant, sleep, sleep_until};

use crate::generated::raft::JournalHash;
use crate::store::{Base, Cursor, Journal, blocking, lacks_room};

/// The number of revisions whose hashes are kept. Nodes that are further apart are compared when they have caught up.
const WINDOW: usize = 65_536;

/// The interval in which new envelopes are hashed.
const INTERVAL: Duration = Duration::from_millis(250);

/// Bytes of envelopes that are read in one step; the last envelope may exceed the limit.
const STEP_BYTES: usize = 1 << 20;

/// The pause between two steps through older envelopes, which limits the reading to 100 MiB a second.
const STEP_PAUSE: Duration = Duration::from_millis(10);

/// The time after a start in which only one step is made, so that a long history does not delay the node's calls.
const START_DELAY: Duration = Duration::from_secs(5);

/// The hashes of the newest revisions.
pub(crate) struct JournalHashes(Mutex<State>);

struct State {
    /// The hash at each revision up to `last`. Never empty: it begins with that of the base, or with 0 at revision 0.
    window: VecDeque<u64>,
    last: u64,
    is_unreadable: bool,
}

impl State {
    fn from_base(base: Base) -> Self {
        Self {
            window: VecDeque::from([base.hash]),
            last: base.revision().0,
            is_unreadable: false,
        }
    }
}

impl JournalHashes {
    pub(crate) fn new() -> Self {
        Self(Mutex::new(State::from_base(Base::default())))
    }

    /// The hash of all revisions that were read so far.
    pub(crate) fn newest(&self) -> JournalHash {
        let state = self.state();
        JournalHash {
            revision: state.last,
            hash: state.window.back().copied().unwrap_or_default(),
        }
    }

    /// Whether another journal is the same up to its revision; `None` if this node has no hash for that revision.
    pub(crate) fn agrees_with(&self, other: JournalHash) -> Option<bool> {
        let state = self.state();
        let age = usize::try_from(state.last.checked_sub(other.revision)?).ok()?;
        let own = state.window.iter().nth_back(age)?;
        Some(*own == other.hash)
    }

    /// Whether a file of the journal is corrupt or missing.
    pub(crate) fn is_unreadable(&self) -> bool {
        self.state().is_unreadable
    }

    /// Hashes the journal as it grows, until it is aborted.
    pub(crate) async fn follow(self: Arc<Self>, journal: Arc<Journal>) {
        let mut cursor = Cursor::at(Revision(1));
        let last_at_start = journal.last().0;
        let settled = Instant::now() + START_DELAY;
        loop {
            if let Some(base) = journal.base()
                && base.revision().0 > self.newest().revision
            {
                self.continue_from(base);
                cursor = Cursor::at(base.revision().next());
            }
            let next = self.newest().revision + 1;
            let is_missing = journal.gaps().borrow().at(next).is_some();
            // Each hash depends on the one before, so hashing cannot skip a gap.
            if next > journal.last().0 || is_missing {
                sleep(INTERVAL).await;
                continue;
            }
            let hashes = Arc::clone(&self);
            let files = Arc::clone(&journal);
            let stepped = blocking(move || hashes.step(&files, cursor)).await;
            // Reading flushes the journal first, which fails on a full disk. That is not damage.
            let has_failed = stepped.as_ref().is_err_and(|error| !lacks_room(error));
            let had_failed = std::mem::replace(&mut self.state().is_unreadable, has_failed);
            if let (Err(error), true, false) = (&stepped, has_failed, had_failed) {
                tracing::error!(%error, revision = next, "the journal cannot be read");
            }
            let done = self.newest().revision;
            if stepped.is_err() || done + 1 >= journal.last().0 {
                sleep(INTERVAL).await;
            } else if done < last_at_start {
                sleep_until(settled).await;
                sleep(STEP_PAUSE).await;
            }
            cursor = stepped.unwrap_or_else(|_| Cursor::at(Revision(next)));
        }
    }

    fn step(&self, journal: &Journal, mut cursor: Cursor) -> io::Result<Cursor> {
        let JournalHash { revision, mut hash } = self.newest();
        // Later records may be in the middle of being written.
        let limit = usize::try_from(journal.last().0 - revision).unwrap_or(usize::MAX);
        let envelopes = cursor.read_after_base(journal, limit, STEP_BYTES)?;
        if envelopes.is_empty() && revision >= journal.cut().revision.0 {
            return Err(io::Error::other("a file of the journal is missing"));
        }
        for (_, envelope) in envelopes {
            hash = chained(hash, &envelope);
            self.push(hash);
        }
        Ok(cursor)
    }

    fn continue_from(&self, base: Base) {
        *self.state() = State::from_base(base);
    }

    fn push(&self, hash: u64) {
        let mut state = self.state();
        if state.window.len() == WINDOW {
            state.window.pop_front();
        }
        state.window.push_back(hash);
        state.last += 1;
    }

    fn state(&self) -> MutexGuard<'_, State> {
        lock(&self.0)
    }
}

/// 64 bits suffice, because the hash guards against accidents, and members trust each other.
pub(crate) fn chained(before: u64, envelope: &[u8]) -> u64 {
    let digest = Sha256::new()
        .chain_update(before.to_le_bytes())
        .chain_update(envelope)
        .finalize();
    u64::from_le_bytes(std::array::from_fn(|index| digest[index]))
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;
    use tokio::sync::mpsc;

    use super::*;
    use crate::store::run_blocking_inline;

    fn hashes_of(envelopes: &[&str]) -> JournalHashes {
        let hashes = JournalHashes::new();
        for envelope in envelopes {
            hashes.push(chained(hashes.newest().hash, envelope.as_bytes()));
        }
        hashes
    }

    #[tokio::test(start_paused = true)]
    async fn long_journal_is_hashed_after_the_start() {
        run_blocking_inline();
        let dir = tempfile::tempdir().expect("a directory");
        let journal = Journal::open(dir.path(), mpsc::channel(1).0).expect("opens");
        let envelopes = [STEP_BYTES, 1, 1].map(|bytes| Bytes::from(vec![0; bytes]));
        journal.append(Revision(1), &envelopes).expect("appended");
        let hashes = Arc::new(JournalHashes::new());
        let following = tokio::spawn(Arc::clone(&hashes).follow(Arc::new(journal)));

        sleep(START_DELAY / 2).await;
        assert_eq!(hashes.newest().revision, 1);
        sleep(START_DELAY).await;
        assert_eq!(hashes.newest().revision, 3);
        following.abort();
    }

    #[test]
    fn longer_journal_compares_at_the_shorter_ones_end() {
        let own = hashes_of(&["a", "b", "c"]);
        for (other, agrees) in [
            (&[][..], Some(true)),
            (&["a", "b"], Some(true)),
            (&["a", "b", "c"], Some(true)),
            (&["x", "b", "c"], Some(false)),
            (&["a", "x"], Some(false)),
            (&["a", "b", "c", "d"], None),
        ] {
            assert_eq!(
                own.agrees_with(hashes_of(other).newest()),
                agrees,
                "{other:?}"
            );
        }
    }
}
