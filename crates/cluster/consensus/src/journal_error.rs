//! Errors of reading the journal.

use std::io;

use tandem_catalog::Cut;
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
    /// The journal still has revisions that a compaction drops; ask another node, or try again later.
    #[error("this node has not finished compacting its history yet")]
    Compacting,
    /// A compaction has dropped the requested part of the history, on all nodes.
    #[error("the history was compacted, and its oldest revision is {oldest}")]
    Compacted {
        /// The oldest revision whose objects can be read or, if an envelope was requested, whose envelope is kept.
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

/// Fails with [`JournalError::Compacted`] if the cut has dropped the envelope of this revision.
pub(crate) fn check_envelope_is_kept(cut: Cut, revision: Revision) -> Result<(), JournalError> {
    let oldest = cut.first_envelope();
    if revision < oldest {
        return Err(JournalError::Compacted { oldest });
    }
    Ok(())
}
