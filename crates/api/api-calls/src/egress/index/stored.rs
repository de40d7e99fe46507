//! Gives the recorder's entries to the store of call records.
//!
//! An *entry* describes one recording. The store makes it available to other nodes, which can then find the recording
//! while this node is away.

use std::io;

use futures::future::BoxFuture;
use tandem_call_store::{CallStore, RecordingIndex};
use tandem_model::{Region, Residency};
use tandem_recorder::{Recording, RecordingId, SharedIndex};
use tandem_wire::internal::StoredRecording;

use super::selection::party;

pub(in crate::egress) struct StoredIndex(pub(in crate::egress) CallStore);

impl StoredIndex {
    fn encode(&self, mut recording: Recording) -> (StoredRecording, Residency) {
        // The room's regions are not noted at first. This node's region is certainly one of them.
        let here = || Residency::within(Region::try_new(self.0.region()).ok()).names();
        recording.regions.get_or_insert_with(here);
        let stored = StoredRecording {
            id: recording.id.to_string(),
            room: recording.room.clone(),
            call_id: recording.labels.call.clone(),
            started_unix_nanos: recording.started_at,
            party: party(&recording).unwrap_or_default().to_owned(),
            json: serde_json::to_string(&recording).expect("an entry has a form in JSON"),
        };
        (stored, recording.residency())
    }
}

impl SharedIndex for StoredIndex {
    fn id(&self) -> u64 {
        self.0.origin()
    }

    fn update(
        &self,
        changed: Vec<Recording>,
        deleted: Vec<RecordingId>,
    ) -> BoxFuture<'_, io::Result<()>> {
        let changed = changed.into_iter().map(|one| self.encode(one)).collect();
        let deleted = deleted.into_iter().map(String::from).collect();
        let index = RecordingIndex::new(self.0.clone());
        Box::pin(async move {
            let updated = index.update(changed, deleted).await;
            updated.map_err(io::Error::other)
        })
    }
}
