//! The outbox as replication sees it: the sender reads this node's new entries from it, and a replica appends the
//! entries of other nodes to its own.
//!
//! The *outbox* (`outbox.rs`) is the queue on disk of all changes for the databases. Its numbered rows hold *entries*,
//! and `head` is the last row. An entry that PostgreSQL takes in time needs no copy at a second node.

use std::time::Duration;

use tandem_wire::internal as wire;

use crate::outbox::{OutboxFile, Pending, READ_BYTES, Rows, is_for_all_databases};
use crate::progress::{State, Storage};
use crate::{CallStore, StoreError};

/// How long PostgreSQL may take for an entry before a second node gets it too. With the writer's interval and a far
/// node, the entry is safe within a second.
const POSTGRES_GRACE: Duration = Duration::from_millis(400);

/// Entries of this node that no replica has yet.
#[derive(Debug)]
pub struct Uncopied {
    /// In their order. It may be empty.
    pub entries: Vec<wire::RecordEntry>,
    last_row: u64,
}

/// Sends and keeps copies. Clones share the position, so only one task may send.
#[derive(Clone)]
pub struct Copies {
    store: CallStore,
    outbox: OutboxFile,
}

impl Copies {
    pub(crate) fn new(store: CallStore, outbox: OutboxFile) -> Self {
        Self { store, outbox }
    }

    /// Keeps the entries of another node. They are on disk when this returns.
    ///
    /// # Errors
    /// If the outbox cannot be written.
    pub async fn keep(&self, entries: impl AsRef<[wire::RecordEntry]>) -> Result<(), StoreError> {
        self.store.append(entries, true).await.map(drop)
    }

    /// Waits for the entries that follow the last confirmed ones. They are at most about 2 MiB.
    ///
    /// # Errors
    /// If the outbox cannot be read.
    pub async fn next(&self) -> Result<Uncopied, StoreError> {
        let progress = &self.store.progress;
        let has_more = |state: &State| state.positions.copied < state.positions.head;
        progress.wait(Duration::MAX, has_more).await;
        let head = progress.state().positions.head;
        if self.store.databases.has_postgres() {
            let is_settled = |state: &State| {
                state.positions.postgres >= head || state.failures.contains_key(&Storage::Postgres)
            };
            progress.wait(POSTGRES_GRACE, is_settled).await;
        }
        let positions = progress.state().positions;
        let rows = self.read(positions.copied, head, Rows::Own).await?;
        let last_row = rows.last().map_or(head, |row| row.sequence);
        let mut entries = Vec::new();
        for row in rows {
            let is_in_postgres = row.sequence <= positions.postgres;
            entries.extend(
                row.entries
                    .into_iter()
                    .filter(|entry| needs_copy(entry, is_in_postgres)),
            );
        }
        Ok(Uncopied { entries, last_row })
    }

    /// The next entries after the row `after` that still wait for PostgreSQL, including those of other nodes. Advances
    /// `after` past them; `None` after the last row.
    pub(crate) async fn waiting_for_postgres(
        &self,
        after: &mut u64,
    ) -> Result<Option<Vec<wire::RecordEntry>>, StoreError> {
        let positions = self.store.progress.state().positions;
        let rows = self
            .read(positions.postgres.max(*after), positions.head, Rows::All)
            .await?;
        let Some(last) = rows.last() else {
            return Ok(None);
        };
        *after = last.sequence;
        Ok(Some(
            rows.into_iter()
                .flat_map(|row| row.entries)
                .filter(|entry| entry.is_for_postgres)
                .collect(),
        ))
    }

    async fn read(
        &self,
        position: u64,
        head: u64,
        wanted: Rows,
    ) -> Result<Vec<Pending>, StoreError> {
        let outbox = self.outbox.clone();
        let rows =
            tokio::task::spawn_blocking(move || outbox.read(position, head, wanted, READ_BYTES))
                .await;
        rows.map_err(|error| StoreError::Other(error.to_string()))?
    }

    /// Waits until the sender has sent all entries so far, or until it is stalled.
    pub(crate) async fn sent(&self) {
        let head = self.store.progress.state().positions.head;
        let is_sent = |state: &State| state.positions.copied >= head || state.is_copying_stalled;
        self.store.progress.wait(Duration::MAX, is_sent).await;
    }

    /// Notes that these entries need no further attempt.
    pub fn confirm(&self, uncopied: &Uncopied) {
        self.store
            .progress
            .advance(|positions| positions.copied = uncopied.last_row);
    }

    /// Asks the writer to write all answered calls again, for a replica that lacks them.
    pub fn reopen_calls(&self) {
        self.store.progress.reopen_calls();
    }

    /// Says whether the sender is waiting for a replica, so that a shutdown does not wait for the sender.
    pub fn set_stalled(&self, is_stalled: bool) {
        self.store.progress.set_copying_stalled(is_stalled);
    }

    /// Whether so much waits that the sender must go on without a replica.
    #[must_use]
    pub fn is_backlogged(&self) -> bool {
        self.store.progress.state().is_backlogged
    }
}

/// Heartbeats and deletions are copied even if PostgreSQL has them, because they also concern the rows in the replica's
/// own database.
fn needs_copy(entry: &wire::RecordEntry, is_in_postgres: bool) -> bool {
    is_for_all_databases(entry) || !(entry.is_for_postgres && is_in_postgres)
}
