use std::io;

use crate::budget::RecordingLimit;
use crate::config::MAX_RECORDINGS;

/// Why a request about a recording failed.
#[derive(Debug, thiserror::Error)]
pub enum RecordingError {
    /// This node does not have the recording.
    #[error("egress does not exist")]
    Unknown,
    /// The room has ended.
    #[error("requested room does not exist")]
    NoRoom,
    /// The node is at its limit, or is shutting down.
    #[error(
        "the node is shutting down or has its maximum of {MAX_RECORDINGS} recordings: try again later"
    )]
    Busy,
    /// The project is at one of its limits.
    #[error(transparent)]
    Limit(#[from] RecordingLimit),
    /// The request needs a recording in progress.
    #[error("the recording has already ended")]
    Ended,
    /// The request needs an ended recording.
    #[error("the recording is in progress or being uploaded: stop it, or try again later")]
    InProgress,
    /// The disk or the bucket has failed.
    #[error(transparent)]
    Storage(#[from] io::Error),
}

/// Runs file operations outside the threads of the runtime.
pub(crate) async fn blocking<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> T {
    let done = tokio::task::spawn_blocking(work).await;
    done.expect("file operations neither panic nor outlive the runtime")
}
