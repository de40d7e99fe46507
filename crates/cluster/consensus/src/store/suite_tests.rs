//! Runs openraft's test suite for storage implementations.

use std::sync::Arc;

use openraft::StorageError;
use openraft::testing::log::{StoreBuilder, Suite};
use tandem_catalog::{ClusterCatalog, Envelope};
use tandem_model::Revision;
use tempfile::TempDir;
use tokio::sync::mpsc;

use super::{Journal, Log, Watermark};
use crate::snapshot::SnapshotDir;
use crate::snapshot_schedule::SnapshotSchedule;
use crate::state_machine::{Observer, Published, Snapshots, StateMachine};
use crate::types::TypeConfig;

struct NullObserver;

impl Observer for NullObserver {
    fn applied(&self, _: &[(Revision, Arc<Envelope>)], _: &Arc<ClusterCatalog>) {}
    fn installed(&self, _: &Arc<ClusterCatalog>) {}
}

struct Builder;

impl StoreBuilder<TypeConfig, Log, StateMachine, TempDir> for Builder {
    async fn build(&self) -> Result<(TempDir, Log, StateMachine), StorageError<TypeConfig>> {
        let dir = tempfile::tempdir().expect("a directory");
        let (open, _) = mpsc::channel(1);
        let watermark = Watermark::open(dir.path(), None).expect("a watermark");
        let log = Log::open(&dir.path().join("log"), watermark, open.clone(), None);
        let (log, _writer) = log.expect("a log");
        let journal = Journal::open(&dir.path().join("journal"), open).expect("a journal");
        let snapshots = Snapshots {
            dir: SnapshotDir::open(dir.path().join("snapshot")).expect("a directory"),
            space: log.space(),
            simulated_disk: None,
        };
        let published = Published::new(1.into());
        let state_machine = StateMachine::new(
            Arc::new(journal),
            Arc::new(published),
            Arc::new(NullObserver),
            snapshots,
            SnapshotSchedule::new(1, 0),
        );
        Ok((dir, log, state_machine))
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn openraft_storage_suite() {
    let passed = Suite::test_all(Builder).await;
    passed.expect("the suite passes");
}
