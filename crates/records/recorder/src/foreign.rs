//! Access to recordings that another node has made and uploaded to a bucket, so that they outlive that node.

use std::io;
use std::sync::Arc;

use crate::archive::Archive;
use crate::{FilePart, Recording, RecordingError};

/// Reads and deletes the files that other nodes have uploaded. Their entries are not in this node's index.
#[derive(Clone)]
pub struct ForeignFiles(pub(crate) Arc<Archive>);

impl ForeignFiles {
    /// Whether the file is in a bucket whose credentials this node has.
    #[must_use]
    pub fn has_access(&self, recording: &Recording) -> bool {
        recording.may_be_in_bucket() && self.0.objects().bucket(&recording.to_foreign()).is_ok()
    }

    /// As [`Recorder::read`](crate::Recorder::read).
    ///
    /// # Errors
    /// [`RecordingError::Storage`], also without [access](Self::has_access).
    pub async fn read(
        &self,
        recording: &Recording,
        position: u64,
    ) -> Result<FilePart, RecordingError> {
        Ok(self.0.read(&uploaded(recording)?, position).await?)
    }

    /// Deletes all that buckets have of a recording, also after an upload that has not ended. Deleting a missing file succeeds.
    ///
    /// # Errors
    /// As [`Self::read`].
    pub async fn delete(&self, recording: &Recording) -> Result<(), RecordingError> {
        let deleted = self.0.objects().delete(&recording.to_foreign()).await;
        Ok(deleted.inspect_err(|error| recording.report_fault("delete", error))?)
    }
}

/// The entry, marked as another node's. Fails unless its file is in a bucket, because the path of a file on another
/// node must never be used on this one.
fn uploaded(recording: &Recording) -> io::Result<Recording> {
    if !recording.is_in_bucket() {
        return Err(io::Error::other("the file is on the disk of another node"));
    }
    Ok(recording.to_foreign())
}
