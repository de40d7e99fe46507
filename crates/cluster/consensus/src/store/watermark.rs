//! The *watermark* is a small file outside sled that records how far the log has come. Its content, the *mark*, is the
//! last vote, the id of the last entry, and the id of the last committed one. sled drops everything after a damaged
//! record without an error, and only this file shows the loss.
//!
//! ```text
//! watermark = CRC-32 of the rest (u32, little-endian), tandem.raft.v1.Watermark with its length, zeros up to 128 bytes
//! ```
//!
//! The mark rises only after the log is synced, and falls before the log is truncated. So it is never ahead of an
//! undamaged log, and a power cut does not look like damage.

use std::fs::{File, OpenOptions};
use std::io;
use std::os::unix::fs::FileExt as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use prost::Message as _;
use tokio::sync::watch;
use tokio::time::sleep;

use super::entry::{log_id_from_wire, log_id_to_wire, vote_from_wire, vote_to_wire};
use super::{SimulatedDisk, WriteLatency, blocking};
use crate::generated::raft as wire;
use crate::types::{LogId, Vote};

/// The size of the file. It is overwritten in place and within one sector, which needs no room and is atomic.
const FILE_BYTES: usize = 128;

const CHECKSUM_BYTES: usize = 4;

/// How long a raised mark may stay unsynced. Syncing it before each answer would double the time of a write.
const SYNC_DELAY: Duration = Duration::from_millis(200);

/// The durable state of a log.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub(crate) struct Mark {
    pub(crate) vote: Option<Vote>,
    pub(crate) last: Option<LogId>,
    pub(crate) committed: Option<LogId>,
}

/// The file with the mark.
pub(crate) struct Watermark {
    path: PathBuf,
    file: File,
    /// The mark at the start; `None` if the file was new or unreadable.
    found: Option<Mark>,
    /// `None` after the log's writer has failed, as no mark will follow.
    written: watch::Sender<Option<Mark>>,
    latency: Arc<WriteLatency>,
    simulated_disk: Option<Arc<dyn SimulatedDisk>>,
}

impl Watermark {
    /// Opens or creates the file in a node's directory.
    pub(crate) fn open(
        dir: &Path,
        simulated_disk: Option<Arc<dyn SimulatedDisk>>,
    ) -> io::Result<Arc<Self>> {
        let path = dir.join("watermark");
        let mut options = OpenOptions::new();
        let options = options.read(true).write(true).create(true).truncate(false);
        let file = options.open(&path)?;
        let mut bytes = [0; FILE_BYTES];
        // A new or shortened file leaves zeros, and the checksum decides whether the mark is whole.
        let _length = file.read_at(&mut bytes, 0)?;
        let found = Mark::decode(&bytes);
        Ok(Arc::new(Self {
            path,
            file,
            found,
            written: watch::Sender::new(Some(found.unwrap_or_default())),
            latency: Arc::default(),
            simulated_disk,
        }))
    }

    pub(crate) fn found(&self) -> Option<Mark> {
        self.found
    }

    /// Times the syncs of this file, and the writes of the log that it belongs to. A change waits for both.
    pub(crate) fn latency(&self) -> Arc<WriteLatency> {
        Arc::clone(&self.latency)
    }

    /// Writes the mark without syncing it. It then survives the end of the process.
    pub(super) fn write(&self, mark: Mark) -> io::Result<()> {
        self.file.write_all_at(&mark.encode(), 0)?;
        self.written.send_replace(Some(mark));
        Ok(())
    }

    pub(super) fn sync(&self) -> io::Result<()> {
        let _write = self.latency.begin();
        self.file.sync_data()?;
        if let Some(simulated_disk) = &self.simulated_disk {
            simulated_disk.synced(&self.path);
        }
        Ok(())
    }

    /// Ends the waits for later marks.
    pub(super) fn abandon(&self) {
        self.written.send_replace(None);
    }

    /// Waits until a restart would find this entry and know that it is committed.
    pub(crate) async fn await_committed(self: &Arc<Self>, id: LogId) -> io::Result<()> {
        if self.found.is_some_and(|found| found.committed >= Some(id)) {
            return Ok(());
        }
        let is_settled = |mark: &Option<Mark>| mark.is_none_or(|mark| mark.committed >= Some(id));
        let mut marks = self.written.subscribe();
        let is_written = marks
            .wait_for(is_settled)
            .await
            .is_ok_and(|mark| mark.is_some());
        if !is_written {
            return Err(io::Error::other("the log writer has stopped"));
        }
        self.sync_in_background().await
    }

    /// Syncs the file soon after each write, until it is aborted.
    pub(crate) async fn keep_synced(self: Arc<Self>) {
        let mut marks = self.written.subscribe();
        while marks.changed().await.is_ok() {
            sleep(SYNC_DELAY).await;
            // This sync also covers the marks that were written during the delay.
            marks.mark_unchanged();
            if let Err(error) = self.sync_in_background().await {
                tracing::warn!(%error, "the watermark could not be synced");
            }
        }
    }

    async fn sync_in_background(self: &Arc<Self>) -> io::Result<()> {
        let watermark = Arc::clone(self);
        blocking(move || watermark.sync()).await
    }
}

impl Mark {
    /// Fails if a log with the state `stored` has lost something that this mark has.
    pub(super) fn check(&self, stored: &Self) -> io::Result<()> {
        let lost = |text: String| Err(io::Error::new(io::ErrorKind::InvalidData, text));
        if let Some(last) = self.last.filter(|last| stored.last < Some(*last)) {
            let kept = stored.last.map_or(0, |kept| kept.index + 1);
            return lost(format!("it had {} entries, and has {kept}", last.index + 1));
        }
        if self
            .vote
            .is_some_and(|vote| !stored.vote.is_some_and(|stored| stored >= vote))
        {
            return lost("its last vote is lost".to_owned());
        }
        Ok(())
    }

    pub(super) fn encode(&self) -> [u8; FILE_BYTES] {
        let message = wire::Watermark {
            vote: self.vote.as_ref().map(vote_to_wire),
            last: self.last.as_ref().map(log_id_to_wire),
            committed: self.committed.as_ref().map(log_id_to_wire),
        };
        let mut bytes = [0; FILE_BYTES];
        let (checksum, content) = bytes.split_at_mut(CHECKSUM_BYTES);
        message
            .encode_length_delimited(&mut &mut *content)
            .expect("a mark has at most 84 bytes");
        checksum.copy_from_slice(&crc32fast::hash(content).to_le_bytes());
        bytes
    }

    pub(super) fn decode(bytes: &[u8; FILE_BYTES]) -> Option<Self> {
        let (checksum, content) = bytes.split_at(CHECKSUM_BYTES);
        if checksum != crc32fast::hash(content).to_le_bytes() {
            return None;
        }
        let message = wire::Watermark::decode_length_delimited(content).ok()?;
        Some(Self {
            vote: message.vote.map(vote_from_wire),
            last: message.last.map(log_id_from_wire),
            committed: message.committed.map(log_id_from_wire),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::types::{DiskId, RaftId, log_id};

    #[test]
    fn largest_mark_fits_and_any_flipped_bit_is_noticed() {
        let candidate = RaftId {
            node: u64::MAX,
            disk: DiskId(u64::MAX),
        };
        let mark = Mark {
            vote: Some(Vote::new_committed(u64::MAX, candidate)),
            last: Some(log_id(u64::MAX, u64::MAX)),
            committed: Some(log_id(u64::MAX, u64::MAX)),
        };
        assert_eq!(Mark::decode(&mark.encode()), Some(mark));
        for position in 0..FILE_BYTES {
            let mut bytes = mark.encode();
            bytes[position] ^= 4;
            assert_eq!(Mark::decode(&bytes), None, "byte {position}");
        }
    }

    #[test]
    fn older_vote_or_shorter_log_is_a_loss() {
        let state = |vote, last| Mark {
            vote: Some(Vote::new(vote, 1.into())),
            last: Some(last),
            committed: None,
        };
        let mark = state(3, log_id(2, 60));
        for (stored, is_whole) in [
            (mark, true),
            (state(4, log_id(3, 61)), true),
            (state(2, log_id(2, 60)), false),
            (state(3, log_id(2, 59)), false),
            (state(3, log_id(1, 100)), false),
            (Mark::default(), false),
        ] {
            assert_eq!(mark.check(&stored).is_ok(), is_whole, "{stored:?}");
        }
    }
}
