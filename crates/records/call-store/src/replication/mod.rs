//! Keeps every record at two nodes.
//!
//! ```text
//! outbox ─► sender ─► the replica's service ─► its outbox      new entries
//! calls.db ─► repair ─► another node's service                 when a replica is lost, or this node leaves
//! ```
//!
//! Both ends note in their ledger (`ledger.rs`) where the other copy is. So the loss of either makes the other one copy
//! the records again. `abandoned.rs` closes the calls of a node that is lost, and `duplicates.rs` keeps one record of a
//! call that several nodes have ended. `recording_copies.rs` keeps the files of recordings at two nodes in the same way.

mod abandoned;
mod client;
mod duplicates;
mod feed;
mod hints;
mod ledger;
mod ledger_file;
mod recording_copies;
mod recording_files;
mod repair;
mod replicator;
mod sender;
mod service;
mod split_hours;
mod stats;

use std::io;
use std::path::PathBuf;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use tandem_membership::nodes::Nodes;
use tandem_replicas::ReplicatedData;
use tandem_sip_trace::Capture;
use tandem_tasks::TaskGroup;
use tandem_wire::internal::records_server::RecordsServer;

use self::abandoned::{close_abandoned_calls, recall_latest_calls};
pub use self::client::RecordPeers;
pub use self::feed::CallFeed;
use self::ledger_file::RECORDINGS_LEDGER;
pub(crate) use self::ledger_file::RECORDS_LEDGER;
use self::recording_copies::RecordingCopies;
pub use self::recording_files::{RecordingFile, RecordingFiles};
use self::repair::Repair;
use self::replicator::Replicator;
use self::sender::Sender;
pub use self::service::RecordsService;
pub use self::stats::ClusterStats;
use crate::gaps::{EPOCH, GapCause, GapFiles};
use crate::local::LocalFile;
use crate::{CallStore, StoreConfig, StoreNode, StoreOwner};

/// The longest request or reply between nodes, in bytes.
const MAX_MESSAGE_LEN: usize = 64 << 20;

/// The store of a running node, with the tasks that replicate it.
#[must_use = "dropping it loses the last records: call shutdown"]
pub struct Records {
    dir: PathBuf,
    owner: StoreOwner,
    replicator: Arc<Replicator>,
    repair: Arc<Repair>,
    /// Stays empty without a cluster.
    recordings: OnceLock<Arc<RecordingCopies>>,
    tasks: TaskGroup,
}

impl Records {
    /// Stores this node's calls from now on. `is_continued` tells by a call's id whether failover has taken that call from
    /// this node's last process, and will report its end.
    ///
    /// # Errors
    /// If a thread cannot be started.
    pub async fn start(
        config: StoreConfig,
        nodes: &Arc<Nodes>,
        capture: Capture,
        is_continued: impl Fn(&str) -> bool + Send + 'static,
    ) -> io::Result<Self> {
        let plane = nodes.plane();
        let here = nodes.here();
        let node = StoreNode {
            id: here.node,
            region: here
                .region
                .map(|region| region.as_str().to_owned())
                .unwrap_or_default(),
            is_copied: plane.cluster().is_some(),
            calls: plane.calls().clone(),
            capture,
            clock: plane.peers().clock().clone(),
        };
        // In a cluster, the voters notice a lost database by its origin.
        let has_lost_database = plane.cluster().is_none()
            && !plane.cluster_catalog().projects().is_empty()
            && LocalFile::in_dir(&config.dir).size() == 0;
        if has_lost_database {
            GapFiles::in_dir(&config.dir).note(GapCause::Restored, EPOCH);
        }
        let owner = StoreOwner::open(config.clone(), node).await?;
        for backlog in owner.backlogs() {
            nodes.capacity().watch(Arc::clone(backlog));
        }
        let store = owner.store().clone();
        let peers = RecordPeers::new(store.clone(), Arc::clone(nodes));
        let replicator = Arc::new(Replicator::new(peers.clone(), owner.copies(), &config.dir));
        let repair = Arc::new(Repair::new(Arc::clone(&replicator), None));
        let tasks = TaskGroup::current();
        replicator.read_ledger().await;
        if plane.cluster().is_none() {
            replicator.note_all_uncopied().await;
            // Without this file, which is missing unless the node was in a cluster, all recordings count as not copied.
            let _ = tokio::fs::remove_file(config.dir.join(RECORDINGS_LEDGER)).await;
        } else {
            tasks.spawn(
                "sender of call records",
                Sender::new(Arc::clone(&replicator)).run(),
            );
            tasks.spawn(
                "sender of stats",
                stats::keep_copied(Arc::clone(&replicator)),
            );
            tasks.spawn("repair of call records", Arc::clone(&repair).run());
        }
        tasks.spawn_transient(
            "recall of the latest calls",
            recall_latest_calls(store, plane.clone()),
        );
        tasks.spawn(
            "remover of duplicate records",
            duplicates::remove_duplicates(Arc::clone(&replicator)),
        );
        tasks.spawn(
            "closer of abandoned calls",
            close_abandoned_calls(peers, config.max_outage, is_continued),
        );
        Ok(Self {
            dir: config.dir,
            owner,
            replicator,
            repair,
            recordings: OnceLock::new(),
            tasks,
        })
    }

    /// The handle for requests.
    #[must_use]
    pub fn store(&self) -> &CallStore {
        self.owner.store()
    }

    /// The records, for the node's tracker of replicas.
    #[must_use]
    pub fn replicated_data(&self) -> Arc<dyn ReplicatedData> {
        Arc::clone(&self.repair) as _
    }

    /// Keeps finished recordings at two nodes from now on, and returns them for the node's tracker of replicas. Call it
    /// once in a cluster, before [`Self::server`].
    pub async fn copy_recordings(&self, files: Arc<dyn RecordingFiles>) -> Arc<dyn ReplicatedData> {
        let opened = RecordingCopies::open(self.replicator.peers.clone(), files, &self.dir).await;
        let recordings = self.recordings.get_or_init(|| Arc::new(opened));
        let repair = Arc::new(Repair::new(
            Arc::clone(&self.replicator),
            Some(Arc::clone(recordings)),
        ));
        self.tasks
            .spawn("sender of recordings", Arc::clone(recordings).run());
        self.tasks
            .spawn("repair of recordings", Arc::clone(&repair).run());
        repair
    }

    /// The service for other nodes.
    #[must_use]
    pub fn server(&self) -> RecordsServer<RecordsService> {
        RecordsServer::new(RecordsService::new(&self.replicator, self.recordings.get()))
            .max_decoding_message_size(MAX_MESSAGE_LEN)
    }

    /// Writes the records so far, and gives the databases and the replica `limit` to take them. The store stays open.
    pub async fn drain(&self, limit: Duration) {
        // The shutdown waits once more, and reports what is left then.
        self.owner.drain(limit).await;
    }

    /// Writes the last records, and gives the databases and the replica `limit` to take them.
    /// Returns whether the databases and the replica were done in time, as far as they work.
    pub async fn shutdown(self, limit: Duration) -> bool {
        if let Some(recordings) = self.recordings.get() {
            // The last report names the recordings that are left, and the next start sends them.
            let _ = tokio::time::timeout(limit, recordings.flush()).await;
        }
        let is_drained = self.owner.shutdown(limit).await;
        self.tasks.finish().await;
        is_drained
    }

    /// Like [`Self::shutdown`], for a node that leaves its cluster. Other nodes then get `hand_over_limit` to take the
    /// entries that a failover of PostgreSQL could still lose. Returns whether both steps were completed.
    pub async fn leave(self, limit: Duration, hand_over_limit: Duration) -> bool {
        let repair = Arc::clone(&self.repair);
        let dir = self.dir.clone();
        let is_drained = self.shutdown(limit).await;
        let error = match tokio::time::timeout(hand_over_limit, repair.send_replay_log(dir)).await {
            Ok(Ok(())) => return is_drained,
            Ok(Err(error)) => error.to_string(),
            Err(elapsed) => elapsed.to_string(),
        };
        tracing::warn!(%error, "records/replay.db was not handed on");
        false
    }
}

#[cfg(test)]
mod round_trip_tests;
