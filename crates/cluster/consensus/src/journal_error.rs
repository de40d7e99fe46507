//! Errors of reading the journal.

use std::io;

use bytes::Bytes;
use tandem_catalog::Envelope;
use tandem_model::Revision;

use crate::codec;
use crate::store::Gap;

/// Why the journal could not be read.
#[derive(Debug, thiserror::Error)]
pub enum JournalError {
    /// The disk failed.
    #[error("the journal cannot be read: {0}")]
    Disk(#[from] io::Error),
    /// The envelopes are still being fetched from another node; ask that node, or try again later.
    #[error("this node has not fetched revisions {first} to {last} of the journal yet")]
    Missing {
        /// The first missing revision.
        first: Revision,
        /// The last missing revision.
        last: Revision,
    },
    /// A compaction has dropped the requested part of the history, on all nodes.
    #[error("the history was compacted, and the oldest revision for this request is {oldest}")]
    Compacted {
        /// The oldest revision with which the same request succeeds.
        oldest: Revision,
    },
    /// This release cannot decode an envelope.
    #[error("revision {revision} of the journal: {source}")]
    Decode {
        /// The revision of the envelope.
        revision: Revision,
        /// The decoding error.
        source: codec::DecodeError,
    },
}

impl JournalError {
    /// Adds the revision to an error of the codec.
    pub(crate) fn at(revision: Revision) -> impl Fn(codec::DecodeError) -> Self + Copy {
        move |source| Self::Decode { revision, source }
    }
}

pub(crate) fn missing(gap: Gap) -> JournalError {
    JournalError::Missing {
        first: Revision(gap.first),
        last: Revision(gap.last),
    }
}

/// Decodes an envelope of the journal.
pub(crate) fn decode(
    revision: Revision,
    bytes: Bytes,
) -> Result<(Revision, Envelope), JournalError> {
    match codec::decode(bytes) {
        Ok(envelope) => Ok((revision, envelope)),
        Err(source) => Err(JournalError::Decode { revision, source }),
    }
}
