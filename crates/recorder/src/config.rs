use std::path::PathBuf;
use std::time::Duration;

use tandem_http_client::Networks;

use crate::Bucket;

/// The most recordings in progress on a node.
pub(crate) const MAX_RECORDINGS: usize = 4_096;

/// Settings of the recorder.
#[derive(Clone)]
pub struct RecorderConfig {
    /// The directory of the audio files. Files for a bucket stay here until they are uploaded.
    pub dir: PathBuf,
    /// The directory of the index, which has a small file for each recording.
    pub index_dir: PathBuf,
    /// The store for recordings that name none; `None` keeps them in `dir`.
    pub bucket: Option<Bucket>,
    /// The networks that the buckets of requests may be in. `bucket` may be in any.
    pub networks: Networks,
    /// Whether new files are encrypted.
    pub encrypts: bool,
    /// Recordings are deleted this long after their end; `None` keeps them.
    pub retention: Option<Duration>,
    pub pause_keys: PauseKeys,
}

/// Sequences of DTMF keys that control all recordings of a room. An empty one is never recognised; equal ones toggle.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct PauseKeys {
    pub pause: String,
    pub resume: String,
}
