//! The second copies of finished files, as this node's disk sees them. The crate `call-store` sends and repairs them.
//!
//! A copy is an ordinary entry of the index that names its origin. Its file is stored as it was, encrypted or not.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Instant;

use futures::StreamExt as _;
use futures::stream::BoxStream;
use tandem_disk::Space;
use tokio::io::AsyncWriteExt as _;

use crate::archive::Archive;
use crate::error::blocking;
use crate::index::{Index, remove_file};
use crate::replica::{Origin, Replica, Replication};
use crate::{Recording, RecordingId, Status};

/// The folder of copies in `recordings.dir`. It is hidden, so that a script which collects recordings finds each once.
const COPIES: &str = ".copies";
/// The folder in [`COPIES`] of files that have no entry yet.
const INCOMING: &str = "incoming";
/// Copies leave this many bytes to the node's own recordings; on a small disk, a tenth of its size.
const RESERVED_BYTES: u64 = 1 << 30;

/// The files that this node shares with others.
#[derive(Clone)]
pub struct Copies(pub(crate) Arc<Archive>);

impl Copies {
    /// Queues each recording that finishes from now on. Call it in a cluster, before the recorder runs. Blocks.
    pub fn enable(&self) {
        self.0.copies.enable();
        // No erasure would find the parts that a crash has left. The folder is missing until the first copy.
        let _ = fs::remove_dir_all(self.dir().join(INCOMING));
    }

    /// The recordings that wait for their first attempt at a copy, each with the time since which it waits.
    #[must_use]
    pub fn queued(&self) -> BTreeMap<RecordingId, Instant> {
        self.0.copies.finished()
    }

    /// Waits until a recording has been queued since the last return.
    pub async fn has_queued(&self) {
        self.0.copies.has_finished().await;
    }

    /// Takes a recording out of the queue.
    pub async fn dequeue(&self, id: RecordingId) {
        self.0.copies.remove(id).await;
    }

    /// Waits for deleted recordings, and returns each with the node of its other copy. Cancel safe.
    pub async fn next_deletions(&self) -> Vec<(u64, RecordingId)> {
        self.0.copies.next_deletions().await
    }

    /// The latest `limit` recordings of all projects that began at this time in Unix nanoseconds, or later.
    pub async fn ids_since(&self, unix_nanos: u64, limit: usize) -> Vec<RecordingId> {
        let mut ids = self
            .0
            .with_index(move |index| index.latest_ids(limit))
            .await;
        ids.retain(|id| *id >= RecordingId::first_at(unix_nanos));
        ids
    }

    /// The recordings among these that this node has.
    pub async fn present(&self, mut ids: BTreeSet<RecordingId>) -> BTreeSet<RecordingId> {
        if ids.is_empty() {
            return ids;
        }
        self.0
            .with_index(move |index| {
                ids.retain(|id| index.get(*id).is_some());
                ids
            })
            .await
    }

    /// `None` unless the recording is finished, and its file is on this node's disk. An operator may have moved it away.
    pub async fn get(&self, id: RecordingId) -> Option<Recording> {
        self.0
            .with_index(move |index| index.get(id).filter(has_file))
            .await
    }

    /// Whether a file waits for its bucket. With `only_failed`, a first attempt does not count.
    pub async fn has_uploads(&self, only_failed: bool) -> bool {
        let waits = move |recording: Recording| {
            recording.status == Status::Uploading && (recording.error.is_some() || !only_failed)
        };
        self.0
            .with_index(move |index| {
                index
                    .open_ids()
                    .into_iter()
                    .filter_map(|id| index.get(id))
                    .any(waits)
            })
            .await
    }

    /// Notes where the other copy is. If the recording was deleted meanwhile, that copy is deleted too.
    pub async fn note_replica(&self, id: RecordingId, replica: Replica) {
        // The thread holds the lock, because it goes on if this future is dropped.
        let lock = self.0.copies.lock(id).await;
        let note = move |index: &Index| {
            let _lock = lock;
            let mut recording = index.get(id)?;
            recording.replication.replica = Some(replica);
            index.save(&recording);
            Some(())
        };
        if self.0.with_index(note).await.is_none() {
            self.0.copies.add_deletion(replica.node, id);
        }
    }

    /// Stores the recording of another node. `parts` are not read if this node has the file already.
    ///
    /// # Errors
    /// If the disk is nearly full or fails, or the parts are not the whole file. No audio stays then.
    pub async fn keep(
        &self,
        mut recording: Recording,
        sender: Replica,
        parts: BoxStream<'static, io::Result<Vec<u8>>>,
    ) -> io::Result<()> {
        let id = recording.id;
        if !recording.is_finished_on_disk() {
            return Err(io::Error::other("the recording is not finished"));
        }
        if self.get(id).await.is_some() {
            self.note_replica(id, sender).await;
            return Ok(());
        }
        let incoming = self.receive(recording.size, parts).await?;
        // Not the name that the recording has at its origin, which another file may have here.
        let extension = recording.format.extension();
        let suffix = if recording.is_encrypted { ".enc" } else { "" };
        let dir = self.dir();
        let path = dir.join(format!("{id}.{extension}{suffix}"));
        let location = std::mem::replace(&mut recording.location, path.display().to_string());
        let node = sender.node;
        recording.replication = Replication {
            origin: (recording.replication.origin.take()).or(Some(Origin { node, location })),
            replica: Some(sender),
        };
        let lock = self.0.copies.lock(id).await;
        let archive = Arc::clone(&self.0);
        let store = move |index: &Index| {
            let _lock = lock;
            // The entry comes first, so that a crash leaves no audio without one.
            index.write(&recording)?;
            incoming.rename(&path)?;
            // This future is dropped if the sender dies, and an erasure finds only published entries.
            archive.publisher.note_change(id);
            tandem_disk::sync_dir(&dir)
        };
        self.0.with_index(store).await
    }

    async fn receive(
        &self,
        size: u64,
        mut parts: BoxStream<'static, io::Result<Vec<u8>>>,
    ) -> io::Result<IncomingFile> {
        let dir = self.dir().join(INCOMING);
        let (incoming, file) = blocking(move || IncomingFile::create(&dir, size)).await?;
        let mut file = tokio::fs::File::from_std(file);
        let mut received = 0;
        while let Some(part) = parts.next().await.transpose()? {
            received += part.len() as u64;
            if received > size {
                break;
            }
            file.write_all(&part).await?;
        }
        if received != size {
            return Err(io::Error::other("the file has another size than its entry"));
        }
        // Only a flush reports the error of the last write.
        file.flush().await?;
        file.sync_data().await?;
        Ok(incoming)
    }

    fn dir(&self) -> PathBuf {
        let dir = self.0.config.dir.join(COPIES);
        std::path::absolute(&dir).unwrap_or(dir)
    }
}

/// Deletes the recordings that other nodes have too, for a stopped node that has left its cluster. No erasure reaches its
/// disk any more. Blocks.
///
/// # Errors
/// If a file cannot be deleted.
pub fn delete_copied(index_dir: &Path) -> io::Result<()> {
    let index = Index::new(index_dir.to_owned());
    for id in index.latest_ids(usize::MAX) {
        let Some(recording) = index.get(id) else {
            continue;
        };
        if recording.replication.replica.is_some() {
            if has_file(&recording) {
                remove_file(Path::new(&recording.location))?;
            }
            index.remove(id)?;
        }
    }
    Ok(())
}

/// Blocks.
fn has_file(recording: &Recording) -> bool {
    recording.is_finished_on_disk()
        && fs::metadata(&recording.location).is_ok_and(|file| file.len() == recording.size)
}

/// Removes its file when it is dropped.
struct IncomingFile(PathBuf);

impl IncomingFile {
    fn create(dir: &Path, size: u64) -> io::Result<(Self, fs::File)> {
        fs::create_dir_all(dir)?;
        let disk = Space::measure(dir)?;
        if disk.free_bytes.saturating_sub(size) < RESERVED_BYTES.min(disk.total_bytes / 10) {
            return Err(io::Error::new(
                io::ErrorKind::StorageFull,
                "the disk of recordings.dir is nearly full",
            ));
        }
        let path = dir.join(rand::random::<u64>().to_string());
        let file = fs::File::create_new(&path)?;
        Ok((Self(path), file))
    }

    fn rename(self, path: &Path) -> io::Result<()> {
        fs::rename(&self.0, path)
    }
}

impl Drop for IncomingFile {
    fn drop(&mut self) {
        // The next start removes a file that stays.
        let _ = remove_file(&self.0);
    }
}
