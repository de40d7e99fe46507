//! Reads the envelopes of the journal in order, with whole objects in place of deltas.

use std::sync::Arc;

use tandem_catalog::Envelope;
use tandem_model::Revision;

use super::Index;
use crate::JournalError;
use crate::codec::StoredEnvelope;
use crate::journal_error::{check_envelope_is_kept, missing};
use crate::store::{Cursor, Journal};

/// A position in the journal.
pub(crate) struct EnvelopeReader {
    next: Revision,
    cursor: Cursor,
}

impl EnvelopeReader {
    /// Positions the reader before a revision, which is at least 1.
    pub(crate) fn new(next: Revision) -> Self {
        Self {
            next,
            cursor: Cursor::at(next),
        }
    }

    /// Reads at most `limit` envelopes, up to the first gap. The envelope with which the whole objects reach `max_bytes`
    /// is the last. After an error, the reader must be dropped.
    ///
    /// # Errors
    /// [`JournalError::Missing`] if the first envelope is still being fetched, or any revision while a delta is read.
    /// [`JournalError::Compacted`] if the files no longer have an envelope.
    pub(crate) fn read(
        &mut self,
        journal: &Journal,
        index: &Index,
        limit: usize,
        max_bytes: usize,
    ) -> Result<Vec<Arc<Envelope>>, JournalError> {
        if let Some(gap) = journal.gaps().borrow().at(self.next.0) {
            return Err(missing(gap));
        }
        let mut envelopes = Vec::new();
        let mut whole_bytes = 0;
        while envelopes.len() < limit && whole_bytes < max_bytes {
            // One at a time, because the size of a delta says nothing about that of its object.
            let Some((revision, bytes)) = self.cursor.read(journal, 1, usize::MAX)?.pop() else {
                check_envelope_is_kept(journal.cut(), self.next)?;
                break;
            };
            whole_bytes += bytes.len();
            let stored = StoredEnvelope::decode(bytes).map_err(JournalError::at(revision))?;
            whole_bytes += stored.omitted_bytes();
            let envelope = if stored.has_deltas() {
                Arc::new(index.versions(journal, revision)?.envelope(revision)?)
            } else {
                Arc::clone(stored.partial())
            };
            envelopes.push(envelope);
            self.next = revision.next();
        }
        Ok(envelopes)
    }
}
