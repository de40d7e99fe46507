//! Stops the recordings of an API key that is revoked together with its calls.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use tandem_control_plane::StoredKeys;
use tandem_recorder::{Recorder, RecordingId};
use tandem_tasks::lock;
use tokio::time::timeout;

/// How often ended recordings are forgotten, if no key changes. A recording that begins during a revocation ends then too.
const SWEEP_INTERVAL: Duration = Duration::from_secs(2);

/// The API key of each running recording that a key of the log has requested. Clones share them.
#[derive(Clone)]
pub(super) struct Requesters {
    keys: StoredKeys,
    by_recording: Arc<Mutex<BTreeMap<RecordingId, Box<str>>>>,
}

impl Requesters {
    pub(super) fn new(keys: StoredKeys) -> Self {
        Self {
            keys,
            by_recording: Arc::default(),
        }
    }

    pub(super) fn add(&self, recording: RecordingId, key: &str) {
        if self.keys.get(key).is_some() {
            lock(&self.by_recording).insert(recording, key.into());
        }
    }

    /// Never ends.
    pub(super) async fn stop_revoked(mut self, recorder: Recorder) {
        loop {
            let _ = timeout(SWEEP_INTERVAL, self.keys.changed()).await;
            let running = lock(&self.by_recording).clone();
            for (id, key) in running {
                if self.keys.all().ends_calls_of(&key) && recorder.stop(id).await.is_ok() {
                    tracing::debug!(recording = %id, %key, "a recording ends with its API key");
                }
                if !recorder
                    .get(id)
                    .await
                    .is_ok_and(|recording| recording.ended_at.is_none())
                {
                    lock(&self.by_recording).remove(&id);
                }
            }
        }
    }
}
