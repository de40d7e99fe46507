//! The recordings in a backup.
//!
//! A backup has no audio. It has the index entries that describe the recordings in buckets, one page of the index in
//! each part.

use futures::StreamExt as _;
use futures::stream::{self, BoxStream};
use tandem_recorder::{BackupWriter, RecordingId};

use super::ClusterIndex;

/// The part of a backup that is not sent yet.
#[derive(Default)]
struct Rest {
    writer: BackupWriter,
    before: Option<RecordingId>,
}

impl ClusterIndex {
    /// The parts of a backup that precede the log. They have the entries of all recordings in buckets.
    #[must_use]
    pub fn backup(&self) -> BoxStream<'static, Vec<u8>> {
        let index = self.clone();
        let parts = stream::unfold(Some(Rest::default()), move |rest| {
            let index = index.clone();
            async move { Some(index.next_part(rest?).await) }
        });
        parts.boxed()
    }

    async fn next_part(&self, mut rest: Rest) -> (Vec<u8>, Option<Rest>) {
        let found = self.page(None, rest.before).await;
        // A backup of trunks and rules is most needed when something fails, so it goes on.
        if !found.problems.is_empty() || found.missing_nodes > 0 {
            tracing::warn!(problems = ?found.problems, missing_nodes = found.missing_nodes, "a backup may lack recordings");
        }
        rest.before = found.next_page();
        let mut recordings = Vec::new();
        for entry in found.entries {
            if entry.is_available() && entry.recording.is_in_bucket() {
                recordings.push(entry.recording);
            }
        }
        let mut part = rest.writer.part(&recordings);
        if rest.before.is_some() {
            return (part, Some(rest));
        }
        part.extend(rest.writer.finish());
        (part, None)
    }
}
