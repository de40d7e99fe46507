//! Builds the base of a cut from the former base and the envelopes after it.

use std::io;
use std::sync::Arc;

use tandem_catalog::{ClusterCatalog, Compaction, Envelope};
use tandem_model::Revision;

use crate::codec;
use crate::generated::raft::BaseHead;
use crate::hashes::chained;
use crate::snapshot::{SnapshotFile, write_base};
use crate::store::{Cursor, Journal, blocking};
use crate::types::Record;

/// Bytes of envelopes that are applied in one step. A shutdown waits for the step.
const STEP_BYTES: usize = 1 << 20;

/// The most envelopes in one step. A delta is small, but its object may be large.
const STEP_ENVELOPES: u64 = 256;

/// Compacts a journal that has every revision up to the cut. The journal is unchanged if the disk is full.
pub(crate) async fn build_base(journal: &Arc<Journal>, compaction: Compaction) -> io::Result<()> {
    let last = compaction.cut.revision;
    let files = Arc::clone(journal);
    let mut replay = blocking(move || Replay::from_base(files)).await?;
    while replay.catalog.revision() < last {
        replay = blocking(move || replay.step(last)).await?;
    }
    journal.await_simulated_disk().await?;
    blocking(move || replay.store(&compaction)).await
}

/// The state of the journal at a past revision.
struct Replay {
    journal: Arc<Journal>,
    cursor: Cursor,
    catalog: ClusterCatalog,
    head: BaseHead,
    /// The envelope that was applied last.
    envelope: Option<Arc<Envelope>>,
}

impl Replay {
    fn from_base(journal: Arc<Journal>) -> io::Result<Self> {
        let catalog = match journal.base() {
            Some(_) => SnapshotFile::at(journal.base_path()).read()?.catalog,
            None => ClusterCatalog::default(),
        };
        let base = journal.base().unwrap_or_default();
        Ok(Self {
            journal,
            cursor: Cursor::at(base.revision().next()),
            catalog,
            head: BaseHead {
                hash: base.hash,
                time: base.time,
                ..BaseHead::default()
            },
            envelope: None,
        })
    }

    /// Applies the next envelopes, but none after `last`.
    fn step(mut self, last: Revision) -> io::Result<Self> {
        let done = self.catalog.revision();
        let limit = (last.0 - done.0).min(STEP_ENVELOPES) as usize;
        let envelopes = self.cursor.read(&self.journal, limit, STEP_BYTES)?;
        if envelopes.is_empty() {
            let text = format!("the journal has no revision {}", done.next());
            return Err(io::Error::other(text));
        }
        for (_, bytes) in envelopes {
            self.head.hash = chained(self.head.hash, &bytes);
            let envelope = Record::decode(bytes)
                .and_then(|record| record.apply_to(&mut self.catalog))
                .map_err(io::Error::other)?;
            self.head.time = self.head.time.max(envelope.recorded_at.unix_nanos);
            self.envelope = Some(envelope);
        }
        Ok(self)
    }

    fn store(mut self, compaction: &Compaction) -> io::Result<()> {
        if let Some(envelope) = self.envelope.filter(|_| compaction.cut.keeps_envelope) {
            // The recorded bytes may have deltas, which refer to objects that are dropped now.
            self.head.envelope = codec::encode(&envelope);
        }
        self.catalog.forget_ended(compaction.revision_time);
        write_base(&self.journal.incoming_base_path(), self.head, &self.catalog)
            .inspect_err(|_| self.journal.discard_incoming_base())?;
        self.journal.adopt_base().map(drop)
    }
}
