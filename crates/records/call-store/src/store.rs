//! The handle through which the API reads and changes the store.
//!
//! Every change is an *entry* that is appended to the *outbox*, a queue on disk. The *appliers* are the threads that
//! apply it to the databases. A read first waits for them, so that it sees the latest calls.

use std::sync::Arc;
use std::time::{Duration, Instant};

use crossbeam_channel::Sender;
use tandem_model::{ProjectId, Residency, Timestamp};
use tandem_peers::ClockCheck;
use tandem_wire::internal as wire;
use tandem_wire::internal::record_entry::Change;
use tokio::sync::oneshot;

use crate::codec::entries::EncodedEntries;
use crate::database::{self, Silence};
use crate::entries::Author;
use crate::progress::{Progress, State, Storage};
use crate::reader::{Databases, Read};
use crate::sql::Sql;
use crate::writer::{Append, Command};
use crate::{AbandonedCall, Reader, Retention, StoreError, codec};

/// How long a read waits for the latest records to reach the databases. Other nodes must answer within two seconds.
const SETTLE_TIMEOUT: Duration = Duration::from_secs(1);
/// How long an erasure or the search for abandoned calls waits for the databases.
const WRITE_TIMEOUT: Duration = Duration::from_secs(5);

/// The databases that a request reads.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Scope {
    /// The node's own one, for a request of another node.
    Node,
    /// PostgreSQL, if there is one.
    Shared,
    /// Both.
    All,
}

/// The stored records of a node. Clones share them. [`StoreOwner::open`](crate::StoreOwner::open) makes one.
#[derive(Clone)]
pub struct CallStore {
    pub(crate) author: Arc<Author>,
    pub(crate) commands: Arc<Sender<Command>>,
    /// Wake the appliers.
    pub(crate) appliers: [Sender<()>; 2],
    pub(crate) progress: Arc<Progress>,
    pub(crate) databases: Arc<Databases>,
    pub(crate) opened_at: Timestamp,
    pub(crate) clock: ClockCheck,
    /// The project whose calls its readers find, and whose calls it erases.
    pub(crate) project: ProjectId,
}

impl CallStore {
    /// A handle that reads and erases the calls of this project, and not those of the default one.
    #[must_use]
    pub fn of_project(&self, project: ProjectId) -> Self {
        Self {
            project,
            ..self.clone()
        }
    }

    /// The id of this node's database. Its records have it as their origin, also where they are copies.
    #[must_use]
    pub fn origin(&self) -> u64 {
        self.author.writer.origin
    }

    /// When this process opened the store.
    #[must_use]
    pub fn opened_at(&self) -> Timestamp {
        self.opened_at
    }

    /// How long this node keeps records and statistics.
    #[must_use]
    pub fn retention(&self) -> Retention {
        self.databases.retention()
    }

    /// The region of this node.
    #[must_use]
    pub fn region(&self) -> &str {
        &self.author.writer.region
    }

    /// The time before which PostgreSQL lacks records for good, because it has gone back further than a node could replay.
    #[must_use]
    pub fn lost_until(&self) -> Option<Timestamp> {
        self.progress.state().lost_until
    }

    /// A reader that sees all calls which have ended here so far, unless a database needs more than a second for them.
    pub async fn reader(&self, scope: Scope) -> Reader {
        // The reader names a database that fails, and one that is only slow has all but the latest calls.
        let _ = self.settle(scope, SETTLE_TIMEOUT).await;
        Reader::new(
            Arc::clone(&self.databases),
            self.project,
            self.places(scope),
        )
    }

    /// Waits until the databases have all calls that have ended here so far.
    ///
    /// # Errors
    /// If one of them fails, or needs longer than `limit`.
    pub async fn settle(&self, scope: Scope, limit: Duration) -> Result<(), StoreError> {
        self.apply(Vec::new(), scope, limit).await
    }

    /// Reads the node's own database, once that has all entries so far.
    pub(crate) async fn read_local<T: Send + 'static>(
        &self,
        read: impl Read<T>,
    ) -> Result<T, StoreError> {
        self.settle(Scope::Node, WRITE_TIMEOUT).await?;
        self.read_local_now(read).await
    }

    /// Reads the node's own database without waiting for the outbox.
    pub(crate) async fn read_local_now<T: Send + 'static>(
        &self,
        read: impl Read<T>,
    ) -> Result<T, StoreError> {
        Arc::clone(&self.databases)
            .read(self.project, Storage::Local, read)
            .await
    }

    fn places(&self, scope: Scope) -> Vec<Storage> {
        let local = (scope != Scope::Shared).then_some(Storage::Local);
        let postgres =
            (scope != Scope::Node && self.databases.has_postgres()).then_some(Storage::Postgres);
        local.into_iter().chain(postgres).collect()
    }

    /// Erases the records and traces of all calls from or to a whole number, which has no leading `+`.
    ///
    /// The erasure follows the number's records to every place, and so also reaches those that are still on their way.
    ///
    /// # Errors
    /// If a database has not applied it in time. Unless the outbox has failed, that happens when the database is back.
    pub async fn erase(&self, number: String) -> Result<(), StoreError> {
        let number = self.project.qualify(&number).into_owned();
        let erasure = self.entry(Change::ErasedNumber(number), &Residency::ANYWHERE);
        self.apply(vec![erasure], Scope::All, WRITE_TIMEOUT).await
    }

    /// The answered calls of this node's former processes, and of other processes that have been silent for this long.
    pub async fn abandoned(&self, silence: Duration) -> Vec<AbandonedCall> {
        let silence = Silence {
            process: self.author.writer.process,
            origin: self.origin(),
            // By a clock that is far ahead, every process would seem silent.
            before: self
                .clock
                .confirmed_now()
                .unwrap_or_default()
                .saturating_sub(silence),
        };
        // Entries that wait may have the ends of these calls, or later signs of life.
        if self.settle(Scope::All, WRITE_TIMEOUT).await.is_err() {
            return Vec::new();
        }
        let mut reader = Reader::new(
            Arc::clone(&self.databases),
            self.project,
            self.places(Scope::All),
        );
        reader
            .gather(move |sql: &mut dyn Sql| database::abandoned(sql, silence))
            .await
    }

    /// Gives the calls in `lost` a record that ends at the last heartbeat of their process. Forgets those in `known`,
    /// which have a record already or go on at another node.
    ///
    /// # Errors
    /// If the outbox cannot be written. The calls then stay abandoned.
    pub async fn close_abandoned(
        &self,
        lost: Vec<AbandonedCall>,
        known: Vec<AbandonedCall>,
    ) -> Result<(), StoreError> {
        let mut entries = Vec::new();
        for mut call in lost {
            tracing::debug!(call = %call.record.id, node = call.writer.node_id, "the end of an abandoned call is estimated");
            tandem_call_log::report_end(&call.record);
            // This node has the record as its own from now on, so that it counts in the statistics even if the other returns.
            call.writer.origin = self.origin();
            entries.push(self.entry_for(&call, Change::Ended(codec::record::encode(&call.record))));
        }
        entries.extend(
            known
                .iter()
                .map(|call| self.entry_for(call, Change::HandedOver(call.key()))),
        );
        self.append(entries, false).await.map(drop)
    }

    /// An entry in the name of the call's process. It has no time, because it is no heartbeat of that process.
    fn entry_for(&self, call: &AbandonedCall, change: Change) -> wire::RecordEntry {
        wire::RecordEntry {
            writer: Some(call.writer.clone()),
            unix_nanos: 0,
            ..self.entry(change, &call.record.details.residency)
        }
    }

    pub(crate) fn entry(&self, change: Change, residency: &Residency) -> wire::RecordEntry {
        self.author
            .entry(Some(change), residency, tandem_telemetry::now())
    }

    /// Appends entries to the outbox, and returns their last row once they are on disk. `is_copy` says that they come
    /// from another node. This node's own entries are written after the queued changes of its calls.
    pub(crate) async fn append(
        &self,
        entries: impl AsRef<[wire::RecordEntry]>,
        is_copy: bool,
    ) -> Result<u64, StoreError> {
        let unavailable =
            || StoreError::Other("the writer of records is overloaded or has stopped".to_owned());
        let (done, written) = oneshot::channel();
        let append = Append {
            entries: EncodedEntries::new(entries.as_ref()),
            is_copy,
            done,
        };
        self.commands
            .try_send(Command::Append(append))
            .map_err(|_| unavailable())?;
        written.await.map_err(|_| unavailable())?
    }

    pub(crate) fn wake_appliers(&self) {
        for applier in &self.appliers {
            // A full queue means that it is woken already.
            let _ = applier.try_send(());
        }
    }

    /// Appends entries, and waits until these databases have them and all before.
    pub(crate) async fn apply(
        &self,
        entries: Vec<wire::RecordEntry>,
        scope: Scope,
        limit: Duration,
    ) -> Result<(), StoreError> {
        let places = self.places(scope);
        if places.is_empty() {
            return Ok(());
        }
        let began = Instant::now();
        let appended = tokio::time::timeout(limit, self.append(entries, false)).await;
        let head = appended.map_err(|_| StoreError::Behind)??;
        let limit = limit.saturating_sub(began.elapsed());
        let is_behind = |state: &State, place: Storage| state.position(place) < head;
        let is_working = |state: &State, place: Storage| {
            is_behind(state, place) && !state.failures.contains_key(&place)
        };
        self.wake_appliers();
        self.progress
            .wait(limit, |state| {
                !places.iter().any(|place| is_working(state, *place))
            })
            .await;
        let mut state = self.progress.state();
        match places.iter().find(|place| is_behind(&state, **place)) {
            Some(place) => Err(state.failures.remove(place).unwrap_or(StoreError::Behind)),
            None => Ok(()),
        }
    }
}
