//! Gives the recorder's files to the store of call records, which keeps them at two nodes.

use std::io;
use std::time::Instant;

use futures::future::BoxFuture;
use futures::stream::BoxStream;
use tandem_call_store::{RecordingFile, RecordingFiles};
use tandem_model::{Region, Residency};
use tandem_recorder::{Recorder, Recording, RecordingError, RecordingId, Replica};
use tokio::sync::watch;

pub(super) struct RecorderFiles {
    pub(super) recorder: Recorder,
    /// The region of this node.
    pub(super) region: String,
    /// Whether this node has applied the deletions that it may have missed.
    pub(super) is_current: watch::Receiver<bool>,
}

impl RecorderFiles {
    fn to_file(&self, mut recording: Recording) -> RecordingFile {
        // Early releases have not noted the regions. This node's region is certainly one of them.
        let here = || Residency::within(Region::try_new(&self.region).ok()).names();
        recording.regions.get_or_insert_with(here);
        RecordingFile {
            id: recording.id.into(),
            json: serde_json::to_string(&recording).expect("an entry has a form in JSON"),
            size: recording.size,
            started_unix_nanos: recording.started_at,
            residency: recording.residency().names(),
            other_database: (recording.replication.replica).map(|replica| replica.database),
            path: recording.location.into(),
        }
    }
}

impl RecordingFiles for RecorderFiles {
    fn queued(&self) -> Vec<(String, Instant)> {
        let queued = self.recorder.copies().queued();
        queued
            .into_iter()
            .map(|(id, since)| (id.into(), since))
            .collect()
    }

    fn has_queued(&self) -> BoxFuture<'_, ()> {
        Box::pin(async { self.recorder.copies().has_queued().await })
    }

    fn dequeue<'a>(&'a self, id: &'a str) -> BoxFuture<'a, ()> {
        Box::pin(async move {
            if let Some(id) = RecordingId::parse(id) {
                self.recorder.copies().dequeue(id).await;
            }
        })
    }

    fn count(&self, max: usize) -> BoxFuture<'_, usize> {
        Box::pin(async move { self.recorder.copies().ids_since(0, max).await.len() })
    }

    fn ids_since(&self, unix_nanos: u64) -> BoxFuture<'_, Vec<String>> {
        Box::pin(async move {
            // Fails only if the recorder is gone.
            let _ = self.is_current.clone().wait_for(|is| *is).await;
            let copies = self.recorder.copies();
            let ids = copies.ids_since(unix_nanos, usize::MAX).await;
            ids.into_iter().map(String::from).collect()
        })
    }

    fn get<'a>(&'a self, id: &'a str) -> BoxFuture<'a, Option<RecordingFile>> {
        Box::pin(async move {
            let recording = self.recorder.copies().get(RecordingId::parse(id)?).await?;
            Some(self.to_file(recording))
        })
    }

    fn note_copy<'a>(&'a self, id: &'a str, node: u64, database: u64) -> BoxFuture<'a, ()> {
        Box::pin(async move {
            if let Some(id) = RecordingId::parse(id) {
                let replica = Replica { node, database };
                self.recorder.copies().note_replica(id, replica).await;
            }
        })
    }

    fn keep(
        &self,
        json: String,
        node: u64,
        database: u64,
        parts: BoxStream<'static, io::Result<Vec<u8>>>,
    ) -> BoxFuture<'_, io::Result<u64>> {
        Box::pin(async move {
            let recording: Recording = serde_json::from_str(&json)?;
            if !recording.may_be_kept_in(&self.region) {
                return Err(io::Error::other("the recording is bound to other regions"));
            }
            let started_at = recording.started_at;
            let sender = Replica { node, database };
            let copies = self.recorder.copies();
            copies.keep(recording, sender, parts).await?;
            Ok(started_at)
        })
    }

    fn delete<'a>(&'a self, id: &'a str) -> BoxFuture<'a, bool> {
        Box::pin(async move {
            let Some(id) = RecordingId::parse(id) else {
                return true;
            };
            let deleted = self.recorder.delete(id).await;
            matches!(deleted, Ok(_) | Err(RecordingError::Unknown))
        })
    }

    fn next_deletions(&self) -> BoxFuture<'_, Vec<(u64, String)>> {
        Box::pin(async {
            let deletions = self.recorder.copies().next_deletions().await;
            deletions
                .into_iter()
                .map(|(node, id)| (node, id.into()))
                .collect()
        })
    }

    fn has_uploads(&self, only_failed: bool) -> BoxFuture<'_, bool> {
        Box::pin(async move { self.recorder.copies().has_uploads(only_failed).await })
    }
}
