//! The call records in a backup, with their traces, statistics and tombstones. They precede its other parts.
//!
//! ```text
//! "TNDMBACK"  4 (u32)
//! time (u64)  in Unix nanoseconds: the backup has all calls of its cluster that began earlier
//! page…       length (u32), entries as a repair sends them (`CopyRecordsRequest`)
//! 0 (u32)
//! SHA-256     of all bytes before it
//! ```
//!
//! All numbers are little-endian. A backup without records has none of this.

use std::fs;
use std::io::{self, BufRead, Read as _, Write};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use futures::StreamExt as _;
use futures::stream::{self, BoxStream};
use prost::Message as _;
use ring::digest::{Context, SHA256, SHA256_OUTPUT_LEN};
use tandem_model::{Region, Residency, Timestamp};
use tandem_replicas::{Content, ReplicaTracker};
use tandem_wire::internal as wire;
use tandem_wire::internal::record_entry::Change;

use crate::database::{self, Scan};
use crate::gaps::{EPOCH, GapFiles};
use crate::local::LocalFile;
use crate::replication::RECORDS_LEDGER;
use crate::sql::{Sql, Sqlite, random_id};
use crate::{CallStore, Scope, StoreError};

const HEAD: &[u8; 12] = b"TNDMBACK\x04\0\0\0";
/// How long a backup waits for the database to apply the latest records.
const SETTLE_TIMEOUT: Duration = Duration::from_secs(5);
/// No database knows a call that still rings. It has begun at most this long ago.
const MAX_RINGING_TIME: Duration = Duration::from_secs(3_600);

/// Reads a running node's records for backups.
#[derive(Clone)]
pub struct RecordsBackup {
    store: CallStore,
    tracker: Arc<ReplicaTracker>,
}

impl RecordsBackup {
    /// Both must be those of this node.
    #[must_use]
    pub fn new(store: CallStore, tracker: Arc<ReplicaTracker>) -> Self {
        Self { store, tracker }
    }

    /// The first parts of a backup, each read when it is needed. There are none if other nodes have all of these records.
    ///
    /// # Errors
    /// If the database cannot be read.
    pub async fn parts(&self) -> Result<BoxStream<'static, io::Result<Vec<u8>>>, StoreError> {
        // A full disk must not prevent a backup.
        let is_settled = self.store.settle(Scope::Node, SETTLE_TIMEOUT).await.is_ok();
        let is_alone = self.tracker.is_alone();
        let is_copied = !is_alone && !self.tracker.has_last_copies(Content::CallRecords);
        // A node that is down may have had the other copies.
        if is_copied && self.tracker.are_all_running() {
            return Ok(stream::empty().boxed());
        }
        let has_all_calls = is_settled
            && is_alone
            && !self.store.databases.has_postgres()
            && self.tracker.lost_records(EPOCH).is_empty();
        let begin = move |sql: &mut dyn Sql| Pages::begin(sql, has_all_calls);
        let pages = self.store.read_local_now(begin).await?;
        let store = self.store.clone();
        Ok(stream::try_unfold(pages, move |pages| next_part(store.clone(), pages)).boxed())
    }

    /// Like [`Self::parts`], from the folder of a node's records. That node may be running or not. Nothing tells whether the other copies still exist, so all records are written.
    ///
    /// # Errors
    /// If the database cannot be read, or `backup` cannot be written.
    pub fn write_from_dir(dir: &Path, backup: &mut impl Write) -> Result<(), StoreError> {
        if LocalFile::in_dir(dir).size() == 0 {
            return Ok(());
        }
        let mut sqlite = Sqlite::for_reading(&dir.join("calls.db"))?;
        let mut pages = Pages::begin(&mut sqlite, false)?;
        while !pages.scan.is_done() {
            backup.write_all(&pages.next_part(&mut sqlite)?)?;
        }
        Ok(())
    }
}

async fn next_part(store: CallStore, pages: Pages) -> io::Result<Option<(Vec<u8>, Pages)>> {
    if pages.scan.is_done() {
        return Ok(None);
    }
    let read = move |sql: &mut dyn Sql| {
        let mut pages = pages.clone();
        Ok(Some((pages.next_part(sql)?, pages)))
    };
    store.read_local_now(read).await.map_err(|error| {
        tracing::warn!(%error, "a backup was interrupted, because call records cannot be read");
        io::Error::other(error)
    })
}

/// The position of a backup in the database.
#[derive(Clone)]
struct Pages {
    scan: Scan,
    complete_until: Timestamp,
    /// `None` until the first entry.
    hash: Option<Context>,
}

impl Pages {
    fn begin(sql: &mut dyn Sql, has_all_calls: bool) -> Result<Self, StoreError> {
        let mut origins = database::origins(sql)?;
        // The statistics of the own origin may have gaps and no calls.
        let own = sql.number("SELECT origin FROM identity", &[])?;
        origins.extend(own.filter(|own| !origins.contains(own)));
        let complete_until = if has_all_calls {
            oldest_live_call(sql)?
        } else {
            EPOCH
        };
        Ok(Self {
            scan: Scan::whole(origins),
            complete_until,
            hash: None,
        })
    }

    /// May be empty. The last part has the checksum.
    fn next_part(&mut self, sql: &mut dyn Sql) -> Result<Vec<u8>, StoreError> {
        let mut entries = self.scan.next_page(sql)?;
        // The index of recordings has a part of its own.
        entries.retain(|entry| !matches!(entry.change, Some(Change::Recording(_))));
        let mut part = Vec::new();
        if self.hash.is_none() {
            if entries.is_empty() {
                return Ok(part);
            }
            part.extend(HEAD);
            part.extend(self.complete_until.unix_nanos.to_le_bytes());
        }
        if !entries.is_empty() {
            let page = wire::CopyRecordsRequest {
                entries,
                database: 0,
            };
            let page = page.encode_to_vec();
            let len = u32::try_from(page.len()).map_err(io::Error::other)?;
            part.extend(len.to_le_bytes());
            part.extend(page);
        }
        if self.scan.is_done() {
            part.extend(0_u32.to_le_bytes());
        }
        let hash = self.hash.get_or_insert_with(|| Context::new(&SHA256));
        hash.update(&part);
        if self.scan.is_done() {
            part.extend(hash.clone().finish().as_ref());
        }
        Ok(part)
    }
}

/// The earliest time at which a call without a record may have begun.
fn oldest_live_call(sql: &mut dyn Sql) -> Result<Timestamp, StoreError> {
    let ringing_since = tandem_telemetry::now().saturating_sub(MAX_RINGING_TIME);
    let unix_nanos = sql
        .query("SELECT record FROM open_calls", &[])?
        .iter()
        .filter_map(|row| wire::StoredRecord::decode(row.blob("record")).ok())
        .map(|record| record.started_unix_nanos)
        .fold(ringing_since.unix_nanos, u64::min);
    Ok(Timestamp { unix_nanos })
}

/// Verifies the records at the start of a backup, and leaves `file` at its next part.
///
/// # Errors
/// The errors of `file`, and one for a damaged backup.
pub fn count_backed_up_records(file: &mut impl BufRead) -> io::Result<u64> {
    let mut count = 0;
    read_pages(file, |entries| {
        count += count_records(&entries);
        Ok(())
    })?;
    Ok(count)
}

/// Adds the records of a verified backup to the folder of a node that is not running, and notes the calls that it may lack
/// as a gap. Returns the number of records that are bound to other regions than `region`, and left out.
///
/// # Errors
/// As [`count_backed_up_records`], and if the database cannot be written.
pub fn restore_records(file: &mut impl BufRead, dir: &Path, region: &str) -> io::Result<u64> {
    let region = Region::try_new(region).ok();
    let is_allowed = |entry: &wire::RecordEntry| {
        Residency::from_names(&entry.residency).is_ok_and(|within| within.allows(region.as_ref()))
    };
    let local = LocalFile::in_dir(dir);
    let mut opened = None;
    let mut left_out = 0;
    let complete_until = read_pages(file, |entries| {
        let (allowed, bound): (Vec<_>, Vec<_>) = entries.into_iter().partition(&is_allowed);
        left_out += count_records(&bound);
        // The records keep their origins, and a new database gets its own. So they count once if the lost node returns.
        let sqlite = match &mut opened {
            Some(sqlite) => sqlite,
            None => opened.insert(local.for_writing(local.origin().unwrap_or_else(random_id))?),
        };
        database::apply(sqlite, &allowed)
    })?;
    let ledger = dir.join(RECORDS_LEDGER);
    // Without a ledger, the node copies all records to the members that join it.
    if opened.is_some() && ledger.exists() {
        fs::remove_file(ledger)?;
    }
    let gap_since = if left_out == 0 { complete_until } else { EPOCH };
    GapFiles::in_dir(dir).note_restore(gap_since)?;
    Ok(left_out)
}

/// Returns the time before which the backup has all calls. `take` may get damaged entries before the error.
fn read_pages(
    file: &mut impl BufRead,
    mut take: impl FnMut(Vec<wire::RecordEntry>) -> Result<(), StoreError>,
) -> io::Result<Timestamp> {
    if !file.fill_buf()?.starts_with(HEAD) {
        return Ok(EPOCH);
    }
    let mut hash = Context::new(&SHA256);
    read_array::<12>(file, &mut hash)?;
    let unix_nanos = u64::from_le_bytes(read_array(file, &mut hash)?);
    loop {
        let len = u32::from_le_bytes(read_array(file, &mut hash)?);
        if len == 0 {
            break;
        }
        // A damaged length allocates no more than the file has.
        let mut page = Vec::new();
        file.by_ref().take(len.into()).read_to_end(&mut page)?;
        hash.update(&page);
        let page = wire::CopyRecordsRequest::decode(page.as_slice()).map_err(|_| damaged())?;
        take(page.entries).map_err(io::Error::other)?;
    }
    let expected = hash.clone().finish();
    if read_array::<SHA256_OUTPUT_LEN>(file, &mut hash)?[..] != *expected.as_ref() {
        return Err(damaged());
    }
    Ok(Timestamp { unix_nanos })
}

fn read_array<const LEN: usize>(
    file: &mut impl BufRead,
    hash: &mut Context,
) -> io::Result<[u8; LEN]> {
    let mut bytes = [0; LEN];
    file.read_exact(&mut bytes).map_err(|_| damaged())?;
    hash.update(&bytes);
    Ok(bytes)
}

fn count_records(entries: &[wire::RecordEntry]) -> u64 {
    entries
        .iter()
        .filter(|entry| matches!(entry.change, Some(Change::Ended(_) | Change::Refused(_))))
        .count() as u64
}

fn damaged() -> io::Error {
    io::Error::other(
        "the backup is incomplete, or its checksum is wrong: copy the file again, or use an older backup",
    )
}
