//! A node runs beside the release before its own, and beside no older one.

use std::fs;
use std::process::{Command, Stdio};

use serde_json::json;
use tandem_test_kit::until;
use tempfile::TempDir;

use crate::cluster::{Cluster, number};
use crate::support::TANDEM;

/// A cluster whose third node reports an old release, until its next start.
fn with_outdated_member() -> (Cluster, TempDir) {
    let points = tempfile::tempdir().expect("a folder");
    let folder = points.path().display().to_string();
    let mut cluster = Cluster::start_with(vec![("TANDEM_FAIL_POINTS", folder)]);
    cluster.stop(2);
    fs::write(points.path().join("outdated.3"), "").expect("written");
    cluster.restart(2);
    until("the health check is raised", || {
        let status = cluster.try_tandem(0, &["status"]);
        let text = String::from_utf8_lossy(&status.stdout);
        text.contains("member-outdated").then_some(())
    });
    (cluster, points)
}

/// The nodes that `node` cannot ask for their calls.
fn unreachable_from(cluster: &Cluster, node: usize) -> u64 {
    let calls = cluster.ask(node, "tandem.admin.v1.Admin/ListCalls", &json!({}));
    number(&calls["unreachable_nodes"]).unwrap_or(0)
}

fn await_ready_gateways(cluster: &Cluster, count: usize) {
    until("the gateways are ready", || {
        let list = cluster.ask(0, "tandem.admin.v1.Admin/ListGateways", &json!({}));
        (list["gateways"].as_array()?.len() == count).then_some(())
    });
}

#[test]
fn serving_node_refuses_an_outdated_member_until_its_upgrade() {
    let (mut cluster, _points) = with_outdated_member();
    await_ready_gateways(&cluster, 2);
    assert_eq!(unreachable_from(&cluster, 0), 1);
    until("both others refuse its requests", || {
        (unreachable_from(&cluster, 2) == 2).then_some(())
    });

    cluster.stop(2);
    cluster.restart(2);
    await_ready_gateways(&cluster, 3);
    until("all nodes ask each other again", || {
        (0..3)
            .all(|node| unreachable_from(&cluster, node) == 0)
            .then_some(())
    });
}

#[test]
fn node_starts_only_when_the_outdated_member_has_stopped() {
    let (mut cluster, _points) = with_outdated_member();
    cluster.stop(0);

    let mut refused = cluster
        .serve(&mut Command::new(TANDEM), 0)
        .stderr(Stdio::piped())
        .spawn()
        .expect("the node starts");
    let status = until("it exits", || refused.try_wait().expect("a child"));
    let output = refused.wait_with_output().expect("its output");
    let errors = String::from_utf8_lossy(&output.stderr);
    assert!(!status.success());
    assert!(errors.contains("node 3 runs release"), "{errors}");
    assert!(errors.contains("upgrade all nodes to"), "{errors}");

    // The level that the node has stored for that member is still the old one.
    cluster.stop(2);
    cluster.restart(0);
    await_ready_gateways(&cluster, 2);
}
