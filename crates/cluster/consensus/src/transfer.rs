//! Sends snapshot files between nodes in chunks, each with a checksum. A broken transfer continues where it ended.
//!
//! The first chunk carries the *offer*: the leader's vote, the size and checksum of the file, and the offset at which
//! this transfer begins.

use std::fs::{self, File, OpenOptions};
use std::io;
use std::os::unix::fs::FileExt as _;
use std::path::PathBuf;
use std::sync::Arc;

use bytes::Bytes;
use futures::stream::BoxStream;
use futures::{StreamExt, stream};

use crate::generated::raft::SnapshotOffer;
use crate::peers::wire::SnapshotChunk;
use crate::snapshot::{SnapshotDir, SnapshotFile};
use crate::store::blocking;
use crate::store::entry::{vote_from_wire, vote_to_wire};
use crate::types::Vote;

/// The size of a chunk, in bytes. A broken connection loses the chunk that is on its way.
const CHUNK_BYTES: u64 = 64 << 10;

/// The size of the SHA-256 at the end of a snapshot file.
const CHECKSUM_BYTES: u64 = 32;

/// The largest snapshot that a node accepts, in bytes: a limit for its use of disk space.
const MAX_SNAPSHOT_BYTES: u64 = 16 << 30;

/// A snapshot that is being sent. If its file is replaced meanwhile, the old content is still sent.
pub(crate) struct Outgoing {
    file: Arc<File>,
    bytes: u64,
    checksum: Bytes,
}

impl Outgoing {
    pub(crate) fn open(snapshot: &SnapshotFile) -> io::Result<Self> {
        let file = snapshot.open()?;
        let bytes = file.metadata()?.len();
        let checksum = read(&file, bytes.saturating_sub(CHECKSUM_BYTES), CHECKSUM_BYTES)?;
        Ok(Self {
            file: Arc::new(file),
            bytes,
            checksum,
        })
    }

    /// Identifies the file. Snapshots of the same entry may differ between nodes.
    pub(crate) fn checksum(&self) -> Bytes {
        self.checksum.clone()
    }

    pub(crate) fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Streams the file from an offset on. After an error the stream ends early, which the receiver detects by the
    /// announced size.
    pub(crate) fn chunks(self, vote: Vote, offset: u64) -> BoxStream<'static, SnapshotChunk> {
        let Self {
            file,
            bytes,
            checksum,
        } = self;
        // At least one chunk is needed, because it carries the offer.
        let offset = offset.min(bytes.saturating_sub(1));
        let mut offer = Some(SnapshotOffer {
            vote: Some(vote_to_wire(&vote)),
            bytes,
            checksum,
            offset,
        });
        let positions = (offset..bytes).step_by(CHUNK_BYTES as usize);
        stream::iter(positions)
            .then(move |position| {
                let file = Arc::clone(&file);
                blocking(move || read(&file, position, CHUNK_BYTES.min(bytes - position)))
            })
            .scan((), move |(), data| {
                let data =
                    data.inspect_err(|error| tracing::error!(%error, "a snapshot cannot be read"));
                std::future::ready(data.ok().map(|data| SnapshotChunk {
                    offer: offer.take(),
                    checksum: crc32fast::hash(&data),
                    data,
                }))
            })
            .boxed()
    }
}

fn read(file: &File, position: u64, length: u64) -> io::Result<Bytes> {
    let mut data = vec![0; length as usize];
    file.read_exact_at(&mut data, position)?;
    Ok(data.into())
}

/// The number of bytes that this node has of the snapshot with a checksum.
pub(crate) fn received_bytes(snapshots: &SnapshotDir, checksum: &[u8]) -> u64 {
    fs::metadata(snapshots.partial(checksum)).map_or(0, |file| file.len())
}

/// A snapshot that is being received.
///
/// The stream of a broken connection may still be open when the next one begins. Both write the same bytes to the same
/// positions, so they need no lock.
pub(crate) struct Incoming {
    path: PathBuf,
    file: Arc<File>,
    vote: Vote,
    bytes: u64,
    position: u64,
}

impl Incoming {
    /// Creates or continues the file when the first chunk has arrived.
    pub(crate) async fn begin(
        snapshots: &SnapshotDir,
        offer: Option<SnapshotOffer>,
    ) -> io::Result<Self> {
        let offer = offer.ok_or_else(|| broken("a snapshot has no header"))?;
        let vote = offer.vote.ok_or_else(|| broken("a snapshot has no vote"))?;
        if offer.checksum.is_empty() {
            return Err(broken("a snapshot has no checksum"));
        }
        if offer.bytes > MAX_SNAPSHOT_BYTES {
            return Err(broken("a snapshot is too large"));
        }
        let snapshots = snapshots.clone();
        blocking(move || {
            if offer.offset > received_bytes(&snapshots, &offer.checksum) {
                return Err(broken("the beginning of a snapshot is missing"));
            }
            let path = snapshots.partial(&offer.checksum);
            snapshots.remove_partials_except(Some(&path))?;
            let mut options = OpenOptions::new();
            let options = options.write(true).create(true).truncate(false);
            Ok(Self {
                file: Arc::new(options.open(&path)?),
                path,
                vote: vote_from_wire(vote),
                bytes: offer.bytes,
                position: offer.offset,
            })
        })
        .await
    }

    pub(crate) async fn add(&mut self, data: Bytes, checksum: u32) -> io::Result<()> {
        if crc32fast::hash(&data) != checksum {
            return Err(broken("a chunk of a snapshot has a wrong checksum"));
        }
        let position = self.position;
        self.position += data.len() as u64;
        if self.position > self.bytes {
            return Err(broken("a snapshot is longer than announced"));
        }
        let file = Arc::clone(&self.file);
        blocking(move || file.write_all_at(&data, position)).await
    }

    /// Checks that the file is complete and correct. A complete file is never continued, so a wrong one starts over.
    pub(crate) async fn finish(self, snapshots: &SnapshotDir) -> io::Result<Received> {
        if self.position != self.bytes {
            return Err(broken("a snapshot is incomplete"));
        }
        let received = Received {
            path: snapshots.incoming(),
            vote: self.vote,
        };
        blocking(move || {
            fs::rename(&self.path, &received.path)?;
            self.file.sync_all()?;
            // Verified before Raft gets the file, because a corrupt snapshot would stop the node there.
            received.file().verify()?;
            Ok(received)
        })
        .await
    }
}

/// A complete snapshot from another node. The file is deleted on drop, unless it was installed.
pub(crate) struct Received {
    path: PathBuf,
    vote: Vote,
}

impl Received {
    pub(crate) fn file(&self) -> SnapshotFile {
        SnapshotFile::at(self.path.clone())
    }

    /// The vote of the sender.
    pub(crate) fn vote(&self) -> Vote {
        self.vote
    }
}

impl Drop for Received {
    fn drop(&mut self) {
        // An installed snapshot was moved; any other file is no longer needed.
        let _ = fs::remove_file(&self.path);
    }
}

fn broken(what: &'static str) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, what)
}

#[cfg(test)]
mod tests {
    use tandem_catalog::ClusterCatalog;
    use tempfile::tempdir;

    use super::*;
    use crate::types::SnapshotMeta;

    /// Sends at most `limit` chunks, from where the receiver is.
    async fn send(file: &SnapshotFile, to: &SnapshotDir, limit: usize) -> io::Result<Received> {
        let outgoing = Outgoing::open(file)?;
        let offset = received_bytes(to, &outgoing.checksum());
        let chunks = outgoing.chunks(Vote::new(1, 1.into()), offset);
        let chunks: Vec<_> = chunks.take(limit).collect().await;
        let mut incoming = Incoming::begin(to, chunks[0].offer.clone()).await?;
        for chunk in chunks {
            incoming.add(chunk.data, chunk.checksum).await?;
        }
        incoming.finish(to).await
    }

    #[tokio::test]
    async fn transfer_continues_after_restart() {
        let dir = tempdir().expect("a directory");
        let open = |name| SnapshotDir::open(dir.path().join(name)).expect("a directory");
        let requests = crate::snapshot::KnownRequests {
            event_ids: vec!["x".repeat(3 * CHUNK_BYTES as usize)],
            unchanged: Vec::new(),
        };
        let file = open("sender").write(
            &SnapshotMeta::default(),
            &ClusterCatalog::default(),
            requests,
        );
        let file = file.expect("written");

        assert!(send(&file, &open("receiver"), 2).await.is_err());
        let received = send(&file, &open("receiver"), 2).await.expect("complete");
        let sent = fs::read(dir.path().join("sender/catalog")).expect("readable");
        assert!(fs::read(&received.path).expect("readable") == sent);
    }
}
