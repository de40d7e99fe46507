//! Copies the base of a journal between nodes, in chunks. An interrupted copy continues from any node with the same
//! file. The checksum at the end of the file is verified before the journal adopts it.

use std::fs::{File, OpenOptions};
use std::io;
use std::ops::RangeInclusive;
use std::os::unix::fs::FileExt as _;
use std::sync::Arc;

use bytes::Bytes;
use futures::{StreamExt, TryStreamExt, stream};

use crate::network::{OPEN_TIMEOUT, transfer_time, within};
use crate::peers::{Peer, PeerError, Replies, failed, wire};
use crate::store::{Journal, blocking};

/// Bytes of the file in one message.
const CHUNK_BYTES: u64 = 64 << 10;

/// The size of the SHA-256 at the end of the file.
const CHECKSUM_BYTES: usize = 32;

/// Streams this node's base. The stream is empty unless the base has one of the requested revisions.
pub(crate) async fn serve_base(
    journal: Arc<Journal>,
    request: wire::BaseRequest,
) -> Result<Replies<wire::BaseChunk>, PeerError> {
    let opened = blocking(move || BaseUpload::open(&journal, &request)).await;
    let Some(upload) = opened.map_err(failed)? else {
        return Ok(stream::empty().boxed());
    };
    let chunks = stream::try_unfold(upload, |upload| blocking(move || upload.next_chunk()));
    Ok(chunks.map_err(failed).boxed())
}

/// The sender's side. The open file stays readable when a later cut replaces it.
struct BaseUpload {
    file: File,
    size: u64,
    checksum: Bytes,
    offset: u64,
}

impl BaseUpload {
    fn open(journal: &Journal, request: &wire::BaseRequest) -> io::Result<Option<Self>> {
        let wanted = request.min_revision..=request.max_revision;
        let found = journal
            .open_base()?
            .filter(|(base, _)| wanted.contains(&base.revision().0));
        let Some((_, file)) = found else {
            return Ok(None);
        };
        let size = file.metadata()?.len();
        let mut checksum = vec![0; CHECKSUM_BYTES];
        file.read_exact_at(&mut checksum, size.saturating_sub(CHECKSUM_BYTES as u64))?;
        let continues = request.checksum == checksum && request.offset < size;
        Ok(Some(Self {
            file,
            size,
            checksum: checksum.into(),
            offset: if continues { request.offset } else { 0 },
        }))
    }

    fn next_chunk(mut self) -> io::Result<Option<(wire::BaseChunk, Self)>> {
        let offset = self.offset;
        let length = (self.size - offset).min(CHUNK_BYTES);
        if length == 0 {
            return Ok(None);
        }
        let mut data = vec![0; length as usize];
        self.file.read_exact_at(&mut data, offset)?;
        self.offset += length;
        let chunk = wire::BaseChunk {
            checksum: self.checksum.clone(),
            offset,
            data: data.into(),
            is_last: self.offset == self.size,
        };
        Ok(Some((chunk, self)))
    }
}

/// The receiver's side: the part of a base that has arrived so far.
#[derive(Default)]
pub(crate) struct BaseDownload {
    checksum: Bytes,
    offset: u64,
}

impl BaseDownload {
    /// Fetches and adopts the peer's base. Returns `false` if the peer has none at one of these revisions.
    pub(crate) async fn fetch(
        &mut self,
        journal: &Arc<Journal>,
        peer: &dyn Peer,
        revisions: RangeInclusive<u64>,
    ) -> Result<bool, PeerError> {
        let request = wire::BaseRequest {
            min_revision: *revisions.start(),
            max_revision: *revisions.end(),
            checksum: self.checksum.clone(),
            offset: self.offset,
        };
        let mut chunks = within(OPEN_TIMEOUT, peer.fetch_base(request)).await?;
        while let Some(chunk) = within(transfer_time(CHUNK_BYTES), chunks.try_next()).await? {
            let is_last = chunk.is_last;
            // After an error, and after the last chunk, the next download begins anew.
            let received = std::mem::take(self);
            let files = Arc::clone(journal);
            let add = move || {
                received
                    .with_chunk(&files, chunk)
                    .inspect_err(|_| files.discard_incoming_base())
            };
            let received = blocking(add).await.map_err(failed)?;
            if is_last {
                return Ok(true);
            }
            *self = received;
        }
        Ok(false)
    }

    /// Stores a chunk, and adopts the base after its last one.
    fn with_chunk(self, journal: &Journal, chunk: wire::BaseChunk) -> io::Result<Self> {
        let is_first = chunk.offset == 0;
        if !is_first && chunk.offset != self.offset {
            return Err(io::Error::other("a chunk of the base is out of order"));
        }
        let file = OpenOptions::new()
            .write(true)
            .create(is_first)
            .truncate(is_first)
            .open(journal.incoming_base_path())?;
        file.write_all_at(&chunk.data, chunk.offset)?;
        if chunk.is_last {
            file.sync_all()?;
            journal.adopt_fetched_base()?;
        }
        Ok(Self {
            checksum: chunk.checksum,
            offset: chunk.offset + chunk.data.len() as u64,
        })
    }
}
