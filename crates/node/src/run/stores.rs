//! The data that this node stores outside the log, and that must survive it.

use std::fs;
use std::io::ErrorKind;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result};
use tandem_call_store::{Records, StoreConfig};
use tandem_node::config::Config;
use tandem_recorder::delete_copied;
use tandem_replicas::ReplicaTracker;
use tandem_sip_trace::Capture;
use tandem_tasks::TaskGroup;

use super::HAND_OVER_TIMEOUT;
use super::state::State;

/// The call records, and `ReplicaTracker`, which tracks whether all such data has a copy at another node.
pub(super) struct Stores {
    pub(super) records: Records,
    pub(super) replica_tracker: Arc<ReplicaTracker>,
    files: StoreFiles,
    tasks: TaskGroup,
}

impl Stores {
    pub(super) async fn open(config: &Config, state: &State, capture: &Capture) -> Result<Self> {
        let nodes = state.nodes();
        let settings = config
            .records
            .to_store(&config.storage, &config.limits, &config.failover)
            .context("records.postgres_url")?;
        let files = StoreFiles {
            records: settings.clone(),
            recording_index: config.storage.recording_index(),
            webhook_journal: config.webhook_journal(),
        };
        let retention = settings.retention.stats();
        let replication = Arc::clone(&state.replication);
        let is_continued = move |call: &str| replication.copies().is_continued(call);
        let records = Records::start(settings, nodes, capture.clone(), is_continued)
            .await
            .context("the store of call records")?;
        let tasks = TaskGroup::current();
        let database = records.store().origin();
        let replica_tracker = ReplicaTracker::start(
            Arc::clone(nodes),
            &config.log_dir(),
            database,
            retention,
            &tasks,
        )
        .await;
        replica_tracker.add(records.replicated_data());
        Ok(Self {
            records,
            replica_tracker,
            files,
            tasks,
        })
    }

    /// Writes and copies the last records for at most `time_limit`, and tells the voters what only this node has.
    /// Returns the node's files if other nodes have all their content.
    pub(super) async fn shutdown(
        self,
        time_limit: Duration,
        is_leaving: bool,
    ) -> Option<StoreFiles> {
        let is_drained = if is_leaving {
            // First, because it takes long enough for the replica to leave, and may send the last records to one that is leaving.
            self.records.drain(time_limit).await;
            // Once more, because in a scale-down the node with the other copy may have left since the first hand-over.
            self.replica_tracker.hand_over(HAND_OVER_TIMEOUT).await;
            self.records.leave(time_limit, HAND_OVER_TIMEOUT).await
        } else {
            self.records.shutdown(time_limit).await
        };
        self.tasks.finish().await;
        let last_copies = self.replica_tracker.close().await;
        (is_drained && last_copies.is_empty()).then_some(self.files)
    }
}

/// The files with call records, recordings and webhook events.
pub(super) struct StoreFiles {
    records: StoreConfig,
    recording_index: PathBuf,
    webhook_journal: PathBuf,
}

impl StoreFiles {
    /// For a node that has left its cluster. No erasure reaches its disk, so a later start would bring erased calls back.
    pub(super) fn delete(self) {
        let deleted = self
            .records
            .delete_files()
            .and_then(|()| delete_copied(&self.recording_index))
            .and_then(|()| fs::remove_file(&self.webhook_journal));
        if let Err(error) = deleted
            && error.kind() != ErrorKind::NotFound
        {
            tracing::error!(%error, "the data that this node has handed on cannot be deleted: empty storage.dir before the next start");
        }
    }
}
