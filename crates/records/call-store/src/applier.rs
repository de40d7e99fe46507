//! The thread that applies the outbox to one database, and deletes what has expired there.
//!
//! The *outbox* is the queue on disk through which all changes reach the databases, as *entries* (`wire::RecordEntry`).
//! Each round applies the next entries in one transaction, and then does one step of the *sweep*, which deletes expired
//! rows. `Local` is the node's own SQLite file, and an *origin* is the random id of such a file.

use std::sync::Arc;
use std::time::{Duration, Instant};

use crossbeam_channel::{Receiver, RecvTimeoutError};
use tandem_model::{AnchoredClock, Timestamp};
use tandem_peers::ClockCheck;
use tandem_wire::internal as wire;
use tandem_wire::internal::record_entry::Change;
use tokio::sync::watch;

use crate::database::{self, Sweep, SweepLease};
use crate::local::LocalFile;
use crate::outbox::{OutboxFile, READ_BYTES, Rows, is_for_all_databases};
use crate::progress::{Progress, Storage};
use crate::replay::Replayer;
use crate::sql::{Server, Sql};
use crate::{Retention, StoreError};

/// How long entries are collected unless a request waits for them, and the pause after a failure. Larger transactions
/// write fewer pages for each record.
const INTERVAL: Duration = Duration::from_secs(1);
const SWEEP_INTERVAL: Duration = Duration::from_secs(60);
/// How often the free space is checked. One customer's calls can write several megabytes a second.
const DISK_CHECK_INTERVAL: Duration = Duration::from_secs(3);
/// The time limit of one writing statement in PostgreSQL.
const WRITE_TIMEOUT: Duration = Duration::from_secs(30);
/// The least time between two repairs of a damaged SQLite file, each of which leaves that file behind. A failing disk
/// must not be filled with them.
const REPAIR_INTERVAL: Duration = Duration::from_secs(3_600);
/// The niceness of the thread. Entries can wait on disk, and calls cannot.
const NICENESS: i32 = 10;

/// The database of an applier.
pub(crate) enum Target {
    Local {
        file: LocalFile,
        origin: u64,
        region: String,
        /// Whether it also takes the entries that other nodes have meant for PostgreSQL.
        is_only_database: bool,
    },
    Postgres {
        server: Box<Server>,
        replayer: Box<Replayer>,
        origin: u64,
    },
}

impl Target {
    fn place(&self) -> Storage {
        match self {
            Self::Local { .. } => Storage::Local,
            Self::Postgres { .. } => Storage::Postgres,
        }
    }

    /// The bytes of entries after which a transaction ends.
    fn batch_bytes(&self) -> usize {
        match self {
            // Each transaction writes most pages of the last block's indexes again. This is a second of 1,000 forwarded calls.
            Self::Local { .. } => 4 * READ_BYTES,
            Self::Postgres { .. } => READ_BYTES,
        }
    }

    /// Whether the entry belongs in this database.
    fn takes(&self, entry: &wire::RecordEntry) -> bool {
        match self {
            _ if is_for_all_databases(entry) => true,
            Self::Postgres { .. } => entry.is_for_postgres,
            Self::Local { origin, .. } if is_stats_of(entry, *origin) => false,
            Self::Local {
                region,
                is_only_database,
                ..
            } => {
                // This node may have written the record of a call that must stay in other regions, because it has
                // refused the request for that call. Only the replica keeps such a record.
                let is_allowed = entry.residency.is_empty() || entry.residency.contains(region);
                is_allowed && (*is_only_database || !entry.is_for_postgres)
            }
        }
    }

    fn write(
        &mut self,
        sql: &mut dyn Sql,
        entries: Vec<wire::RecordEntry>,
    ) -> Result<(), StoreError> {
        match self {
            Self::Local { .. } => database::apply(sql, &entries),
            Self::Postgres { replayer, .. } => replayer.write(sql, entries),
        }
    }

    fn open(&self, must_repair: bool) -> Result<Box<dyn Sql>, StoreError> {
        match self {
            Self::Local { file, origin, .. } if must_repair => Ok(Box::new(file.repair(*origin)?)),
            Self::Local { file, origin, .. } => Ok(Box::new(file.for_writing(*origin)?)),
            Self::Postgres { server, .. } => {
                let mut postgres = server.connect(WRITE_TIMEOUT)?;
                database::migrate(&mut postgres)?;
                Ok(Box::new(postgres))
            }
        }
    }
}

/// Whether the entry is a copy of the statistics of `origin`. That database skips it, because its own rows may be newer
/// by now.
fn is_stats_of(entry: &wire::RecordEntry, origin: u64) -> bool {
    matches!(&entry.change, Some(Change::Stats(stats)) if !crate::routing::are_counts(stats))
        && entry
            .writer
            .as_ref()
            .is_some_and(|writer| writer.origin == origin)
}

fn postgres_clock(sql: &mut dyn Sql) -> Result<AnchoredClock, StoreError> {
    let select = "SELECT CAST(extract(epoch FROM clock_timestamp()) * 1000000000 AS BIGINT)";
    let unix_nanos = sql.number(select, &[])?.unwrap_or(0);
    Ok(AnchoredClock::new(Timestamp { unix_nanos }, Instant::now()))
}

pub(crate) struct Applier {
    target: Target,
    outbox: OutboxFile,
    retention: Retention,
    clock: ClockCheck,
    /// Whether the last sweep has deleted nothing by age, because the clock was in doubt.
    awaits_clock: bool,
    progress: Arc<Progress>,
    sql: Option<Box<dyn Sql>>,
    sweep: Option<Sweep>,
    next_sweep: Instant,
    next_disk_check: Instant,
    next_repair: Instant,
}

impl Drop for Applier {
    fn drop(&mut self) {
        if let Target::Local { file, .. } = &self.target {
            file.close_idle();
        }
    }
}

impl Applier {
    pub(crate) fn new(
        target: Target,
        outbox: OutboxFile,
        retention: Retention,
        clock: ClockCheck,
        progress: Arc<Progress>,
    ) -> Self {
        Self {
            target,
            outbox,
            retention,
            clock,
            awaits_clock: false,
            progress,
            sql: None,
            sweep: None,
            next_sweep: Instant::now(),
            next_disk_check: Instant::now(),
            next_repair: Instant::now(),
        }
    }

    /// Creates the tables, so that they exist before the first search.
    pub(crate) fn prepare(&mut self) {
        let opened = self.target.open(false).map(|sql| self.sql = Some(sql));
        self.report(opened);
    }

    /// Runs until the sender of `running` is dropped.
    pub(crate) fn run(mut self, wake: &Receiver<()>, running: &watch::Receiver<()>) {
        // On Linux this changes only the calling thread. If it fails, the thread keeps its priority.
        let _ = rustix::process::nice(NICENESS);
        while running.has_changed().is_ok() {
            let worked = self.work();
            let has_more = worked == Ok(true);
            if running.has_changed().is_ok() {
                self.report(worked.map(drop));
            }
            if !has_more && wake.recv_timeout(INTERVAL) == Err(RecvTimeoutError::Disconnected) {
                return;
            }
        }
    }

    fn report(&self, outcome: Result<(), StoreError>) {
        if outcome == Err(StoreError::Damaged) {
            self.progress.see_damage();
        }
        self.progress.report(self.target.place(), outcome);
    }

    /// Returns whether more work waits. After an error the connection is dropped, which rolls its transaction back.
    fn work(&mut self) -> Result<bool, StoreError> {
        let must_repair = self.must_repair();
        let mut sql = match self.sql.take().filter(|_| !must_repair) {
            Some(sql) => sql,
            None => self.target.open(must_repair)?,
        };
        let has_entries = self.apply(&mut *sql)?;
        let has_deletions = self.sweep(&mut *sql)?;
        let has_rooms = database::index_rooms(&mut *sql)?;
        self.sql = Some(sql);
        Ok(has_entries || has_deletions || has_rooms)
    }

    /// Whether to repair the file now. A `true` consumes the report of damage, and starts `REPAIR_INTERVAL` again.
    fn must_repair(&mut self) -> bool {
        let may_repair =
            self.target.place() == Storage::Local && Instant::now() >= self.next_repair;
        let must_repair = may_repair && self.progress.take_damage();
        if must_repair {
            self.next_repair = Instant::now() + REPAIR_INTERVAL;
        }
        must_repair
    }

    /// Applies the next rows of the outbox. Returns whether more rows wait, because one read is limited in size.
    fn apply(&mut self, sql: &mut dyn Sql) -> Result<bool, StoreError> {
        let place = self.target.place();
        let state = self.progress.state();
        let head = state.positions.head;
        if state.position(place) >= head {
            // PostgreSQL may have lost earlier entries meanwhile.
            self.target.write(sql, Vec::new())?;
            return Ok(false);
        }
        // Not passed on as damage, which would make this thread repair the database.
        let rows = self.outbox.read(
            state.position(place),
            head,
            Rows::All,
            self.target.batch_bytes(),
        );
        let rows =
            rows.map_err(|error| StoreError::Other(format!("records/outbox.db: {error}")))?;
        let last = rows.last().map_or(head, |row| row.sequence);
        let mut entries = Vec::with_capacity(rows.iter().map(|row| row.entries.len()).sum());
        for mut row in rows {
            entries.append(&mut row.entries);
        }
        entries.retain(|entry| self.target.takes(entry));
        self.target.write(sql, entries)?;
        // First, so that a request which has waited for these entries sees no earlier failure.
        self.report(Ok(()));
        self.progress.advance(|positions| match place {
            Storage::Postgres => positions.postgres = last,
            Storage::Local | Storage::Outbox => positions.local = last,
        });
        Ok(last < head)
    }

    /// Begins a sweep after `SWEEP_INTERVAL`, or as soon as a doubt about the clock has ended.
    fn due_sweep(&mut self, sql: &mut dyn Sql) -> Result<Option<Sweep>, StoreError> {
        let is_due = Instant::now() >= self.next_sweep;
        if self.target.place() == Storage::Postgres
            && (is_due || self.clock.confirmed_now().is_err())
        {
            self.clock.note_database(postgres_clock(sql)?);
        }
        let now = self.clock.confirmed_now().ok();
        let is_confirmed_again = self.awaits_clock && now.is_some();
        if !is_due && !is_confirmed_again {
            return Ok(None);
        }
        self.awaits_clock = now.is_none();
        self.next_sweep = Instant::now() + SWEEP_INTERVAL;
        if !self.may_sweep(sql)? {
            return Ok(None);
        }
        Sweep::begin(sql, self.retention, now).map(Some)
    }

    /// Takes or renews the lease, if the database is shared.
    fn may_sweep(&self, sql: &mut dyn Sql) -> Result<bool, StoreError> {
        match self.target {
            Target::Local { .. } => Ok(true),
            Target::Postgres { origin, .. } => {
                SweepLease::new(origin, self.retention, !self.awaits_clock).acquire(sql)
            }
        }
    }

    /// Returns whether the sweep goes on.
    fn sweep(&mut self, sql: &mut dyn Sql) -> Result<bool, StoreError> {
        if self.sweep.is_none() {
            self.sweep = self.due_sweep(sql)?;
        }
        if self.sweep.is_none() && Instant::now() >= self.next_disk_check {
            if let Target::Local { file, .. } = &self.target
                && let Some(max_bytes) = file.size_for_full_disk()
            {
                self.sweep = Some(Sweep::for_full_disk(max_bytes));
            }
            self.next_disk_check = Instant::now() + DISK_CHECK_INTERVAL;
        }
        // Taken, so that a step that fails does not fail again before every batch of entries.
        if let Some(mut sweep) = self.sweep.take()
            && self.may_sweep(sql)?
            && !sweep.step(sql)?
        {
            self.sweep = Some(sweep);
        }
        Ok(self.sweep.is_some())
    }
}
