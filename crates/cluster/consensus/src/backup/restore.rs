//! Restores a backup as the first voter of a new cluster.
//!
//! The restored node looks like one that led term 1, recorded the whole backup, wrote a snapshot and purged its log.
//! Nodes that join the cluster receive the snapshot, then the journal.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File, TryLockError};
use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use openraft::storage::RaftLogStorage;
use tandem_catalog::ClusterCatalog;
use tokio::sync::mpsc;

use super::read::Reader;
use super::{BackupError, PART_BYTES, PART_ENVELOPES, Summary, verify};
use crate::history::Index;
use crate::member::Member;
use crate::recent::EventIds;
use crate::snapshot::{KnownRequests, SnapshotDir, SnapshotFile};
use crate::store::{Identity, Journal, Log, Watermark, remove_path, sync_dir};
use crate::types::{
    DiskId, LogId, Membership, NodeId, RaftId, Record, SnapshotMeta, StoredMembership, Vote, log_id,
};

/// The term that the restored node appears to have led.
const TERM: u64 = 1;

/// Extension of the directory while the restore runs.
const TEMPORARY_EXTENSION: &str = "restoring";

/// Why a backup was not restored. The target directory is unchanged, and temporary files are removed.
#[derive(Debug, thiserror::Error)]
pub enum RestoreError {
    /// The backup file cannot be used.
    #[error(transparent)]
    Backup(#[from] BackupError),
    /// The directory has content, which a restore would destroy. Move it away, or choose another directory.
    #[error("{} is not empty: move its content away, or restore into another directory", dir.display())]
    NotEmpty {
        /// The directory.
        dir: PathBuf,
    },
    /// Another restore into the same directory is running.
    #[error("another restore into {} is in progress", dir.display())]
    UnderWay {
        /// The directory.
        dir: PathBuf,
    },
    /// The directory cannot be created.
    #[error("{} cannot be created: {source}", dir.display())]
    Disk {
        /// The directory.
        dir: PathBuf,
        /// The error of the operating system.
        source: io::Error,
    },
}

/// Creates the directory of a new cluster's first voter from a backup, with its catalog and its history.
///
/// `dir` becomes [`crate::ConsensusConfig::dir`]; it must be empty or absent. Give the cluster another name than the
/// lost one, so that nodes of the lost cluster are refused if they come back. Sealed secrets need the key that sealed
/// them. All files are durable when this returns. The function blocks its thread.
///
/// # Errors
/// [`RestoreError`]
pub async fn restore(
    file: &Path,
    dir: &Path,
    node: NodeId,
    cluster: &str,
    member: Member,
) -> Result<Summary, RestoreError> {
    let disk = |source| RestoreError::Disk {
        dir: dir.to_owned(),
        source,
    };
    if !is_empty(dir).map_err(disk)? {
        let dir = dir.to_owned();
        return Err(RestoreError::NotEmpty { dir });
    }
    // Errors in the backup are reported before any file is created.
    verify(file)?;
    let absolute = std::path::absolute(dir).map_err(disk)?;
    let parent = absolute.parent().unwrap_or(&absolute);
    fs::create_dir_all(parent).map_err(disk)?;
    // The directory gets its name only when it is complete, so no node can start from half a restore.
    let temporary = absolute.with_added_extension(TEMPORARY_EXTENSION);
    let under_way = || RestoreError::UnderWay {
        dir: dir.to_owned(),
    };
    let _lock = lock(&temporary).map_err(disk)?.ok_or_else(under_way)?;
    let id = RaftId {
        node,
        disk: DiskId::random(),
    };
    let made = async {
        remove_content(&temporary)?;
        populate_dir(
            file,
            &temporary,
            cluster,
            id,
            BTreeMap::from([(id, member)]),
        )
        .await
    };
    let made = made.await;
    let placed = made.and_then(|summary| {
        fs::rename(&temporary, &absolute)?;
        sync_dir(parent)?;
        Ok(summary)
    });
    placed.map_err(|error| {
        // The first error is the one to report.
        let _ = fs::remove_dir_all(&temporary);
        match error {
            Failure::Backup(error) => error.into(),
            Failure::Disk(error) => disk(error),
        }
    })
}

/// Creates and locks the temporary directory; `None` if another restore holds it. Files of a killed restore may still
/// be there.
fn lock(temporary: &Path) -> io::Result<Option<File>> {
    match fs::create_dir(temporary) {
        Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {}
        made => made?,
    }
    let lock = File::open(temporary)?;
    match lock.try_lock() {
        Ok(()) => {}
        Err(TryLockError::WouldBlock) => return Ok(None),
        Err(TryLockError::Error(error)) => return Err(error),
    }
    // The previous owner of the lock may have moved or removed the directory since it was opened.
    let is_same = fs::metadata(temporary).is_ok_and(|now| {
        lock.metadata()
            .is_ok_and(|then| (now.dev(), now.ino()) == (then.dev(), then.ino()))
    });
    Ok(is_same.then_some(lock))
}

/// An error while the directory is created.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Failure {
    #[error(transparent)]
    Backup(#[from] BackupError),
    #[error(transparent)]
    Disk(#[from] io::Error),
}

/// Whether the directory is missing or has no content.
fn is_empty(dir: &Path) -> io::Result<bool> {
    match fs::read_dir(dir) {
        Ok(mut entries) => Ok(entries.next().is_none()),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(true),
        Err(error) => Err(error),
    }
}

/// Removes the files of a restore that was killed.
fn remove_content(dir: &Path) -> io::Result<()> {
    for left in fs::read_dir(dir)? {
        remove_path(&left?.path())?;
    }
    Ok(())
}

/// Creates the files of a cluster's only voter from a backup. The other `members` are learners.
pub(crate) async fn populate_dir(
    file: &Path,
    dir: &Path,
    cluster: &str,
    voter: RaftId,
    members: BTreeMap<RaftId, Member>,
) -> Result<Summary, Failure> {
    let (summary, catalog, event_ids) = write_journal(file, dir)?;
    // The log of a new cluster begins with its membership (index 0) and the first leader's blank entry (index 1). With
    // one entry for each revision after them, the last index is the revision plus 1.
    let last = log_id(TERM, summary.revision.0 + 1);
    let membership = Membership::new(vec![BTreeSet::from([voter])], members);
    let meta = SnapshotMeta {
        last_log_id: Some(last),
        last_membership: StoredMembership::new(
            Some(log_id(TERM, 0)),
            membership.map_err(io::Error::other)?,
        ),
    };
    let snapshots = SnapshotDir::open(dir.join("snapshot"))?;
    let requests = KnownRequests {
        event_ids: event_ids.to_wire(),
        unchanged: Vec::new(),
    };
    snapshots.write(&meta, &catalog, requests)?;
    create_purged_log(dir, voter, last).await?;
    Identity::write(dir, voter, cluster)?;
    Ok(summary)
}

/// Writes the journal, and builds the catalog from it.
fn write_journal(file: &Path, dir: &Path) -> Result<(Summary, ClusterCatalog, EventIds), Failure> {
    // No shutdown waits for this journal to close, so the guard needs no receiver.
    let (open, _) = mpsc::channel(1);
    let journal = Journal::open(&dir.join("journal"), open)?;
    let mut reader = Reader::open(file)?;
    let mut catalog = write_base(&mut reader, &journal)?;
    let mut event_ids = EventIds::restored(catalog.revision(), []);
    let mut part = Vec::new();
    let mut bytes = 0;
    while let Some((revision, envelope)) = reader.next()? {
        let applied = Record::decode(envelope.clone())
            .and_then(|record| record.apply_to(&mut catalog))
            .map_err(|source| BackupError::Decode { revision, source })?;
        event_ids.push(applied.event_id.clone());
        bytes += envelope.len();
        part.push(envelope);
        if bytes >= PART_BYTES || part.len() == PART_ENVELOPES {
            journal.append(journal.last().next(), &part)?;
            part = Vec::new();
            bytes = 0;
        }
    }
    journal.append(journal.last().next(), &part)?;
    journal.sync()?;
    Index::build(&journal).map_err(io::Error::other)?;
    Ok((reader.finish()?, catalog, event_ids))
}

/// Begins the journal with the backup's base, and returns its catalog. Without a base, the catalog is empty.
fn write_base(reader: &mut Reader, journal: &Journal) -> Result<ClusterCatalog, Failure> {
    if !reader.has_base() {
        return Ok(ClusterCatalog::default());
    }
    let mut base = File::create(journal.incoming_base_path())?;
    reader.copy_base(&mut base)?;
    base.sync_all()?;
    journal.adopt_base()?;
    Ok(SnapshotFile::at(journal.base_path()).read()?.catalog)
}

/// Creates a log that was purged up to `last`.
async fn create_purged_log(dir: &Path, voter: RaftId, last: LogId) -> io::Result<()> {
    let (open, _) = mpsc::channel(1);
    let watermark = Watermark::open(dir, None)?;
    let (mut log, writer) = Log::open(&dir.join("log"), watermark, open, None)?;
    let written = async {
        log.save_vote(&Vote::new_committed(TERM, voter)).await?;
        log.purge(last).await
    };
    let written = written.await;
    // The writer ends only when the log is dropped. It is joined after an error too, so that it closes its files.
    drop(log);
    if !writer.join().await {
        return Err(io::Error::other("the log writer has panicked"));
    }
    written
}
