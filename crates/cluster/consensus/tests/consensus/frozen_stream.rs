//! A stream of entries that stops without an error, by a fail point.

use std::time::{Duration, Instant};

use tandem_consensus::NodeId;
use tandem_model::Revision;

use crate::support::cluster::Cluster;

/// Fail points apply to the whole process, so no other test may have a node with this id.
const GATEWAY: NodeId = 4_711;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn member_catches_up_without_a_further_change() {
    let folder = tempfile::tempdir().expect("a folder");
    tandem_tasks::enable_fail_points(folder.path().to_owned());
    let mut cluster = Cluster::grpc().with_voters(1).await;
    let member = cluster.start(GATEWAY).await;
    cluster
        .change(|| cluster.node(1).add_learner(GATEWAY, member.clone()))
        .await;
    cluster.record(1, 1..=1).await;
    cluster.until_revision(GATEWAY, Revision(1)).await;

    let fail_point = folder.path().join(format!("freeze-entries.{GATEWAY}"));
    std::fs::write(&fail_point, "").expect("written");
    cluster.record(1, 2..=2).await;
    let recorded_at = Instant::now();
    cluster.until_revision(GATEWAY, Revision(2)).await;

    let delay = recorded_at.elapsed();
    assert!(!fail_point.exists(), "no stream was frozen");
    assert!(delay < Duration::from_secs(10), "{delay:?}");
    cluster.stop_all().await;
}
