//! Records on three nodes, without a shared database.

use std::path::Path;
use std::time::Duration;

use serde_json::{Value, json};
use tandem_call_log::{CallLog, CallRecord};
use tandem_call_store::{CallName, Scope, StoreConfig, StoreNode, StoreOwner};
use tandem_model::ReasonCode;
use tandem_peers::ClockCheck;
use tandem_sip_trace::{Bounds, Capture};
use tandem_test_kit::{TIMEOUT, until, wait_until};

use super::{ANNA, ANSWERED, answered_call, column, counts, json_lines};
use crate::cluster::{Cluster, create_rule_everywhere};
use crate::support::twirp_write;

/// A record has a copy at another node this long after the end of its call.
const COPY_DELAY: Duration = Duration::from_secs(2);

/// A cluster whose trunk `carrier` answers.
fn cluster_with_route() -> Cluster {
    let cluster = Cluster::start();
    let trunk = json!({"trunk": {"name": "carrier", "numbers": [ANSWERED]}});
    twirp_write(
        cluster.http(0),
        "/twirp/livekit.SIP/CreateSIPInboundTrunk",
        &trunk,
    );
    let rule = json!({"rule": {"dispatchRuleDirect": {"roomName": "desk"}}});
    create_rule_everywhere(&cluster, &json!({ "dispatch_rule": rule }));
    cluster
}

#[test]
fn record_survives_its_node_and_counts_once() {
    let mut cluster = cluster_with_route();
    let folder = tempfile::tempdir().expect("a folder");
    let cursor = folder.path().join("cursor");
    assert_eq!(feed(&cluster, 2, &cursor), json!([]));
    answered_call(cluster.sip(2), ANNA, "");
    let id = until("the call has ended", || listed(&cluster, 2).pop());
    // No method shows a copy while its original exists, and the time itself is the promise.
    std::thread::sleep(COPY_DELAY);
    check_once(&cluster, &[0, 1, 2], &id);

    cluster.kill(2);
    check_once(&cluster, &[0, 1], &id);
    assert_eq!(
        column(&feed(&cluster, 0, &cursor), "call_id"),
        [id.as_str()]
    );
    assert_eq!(feed(&cluster, 1, &cursor), json!([]));
    let export = cluster.try_tandem(0, &["call", "list", "-o", "csv"]);
    let warnings = String::from_utf8_lossy(&export.stderr);
    assert!(
        warnings.contains("the export may be incomplete"),
        "{warnings}"
    );

    cluster.restart(2);
    wait_until("all nodes answer each other", || {
        (0..3).all(|node| {
            let page = cluster.tandem(node, &["call", "list", "--json"]);
            page.contains("\"unreachable_nodes\": 0")
        })
    });
    check_once(&cluster, &[0, 1, 2], &id);

    // The erasure reaches the copy too, so that the record does not come back when its node is lost again.
    let erase = ["call", "erase", "--number", ANNA];
    assert!(cluster.tandem(1, &erase).contains(&id));
    assert!(listed(&cluster, 2).is_empty());
    cluster.kill(2);
    assert!(listed(&cluster, 0).is_empty());
    assert_eq!(column(&feed(&cluster, 1, &cursor), "kind"), ["erased"]);
    assert_eq!(cluster.try_tandem(0, &erase).status.code(), Some(4));
}

/// The estimate is written while the call's gateway is away, and no copy of either record reaches the other node.
#[test]
fn estimate_gives_way_to_the_true_end_at_another_node() {
    let mut cluster = cluster_with_route();
    answered_call(cluster.sip(2), ANNA, "");
    let id = until("the call has ended", || listed(&cluster, 2).pop());
    (0..3).for_each(|node| cluster.kill(node));
    let mut records: Vec<_> = (0..3)
        .map(|node| in_store(&cluster, node, &id, None))
        .collect();
    let mut estimate = records.pop().flatten().expect("the gateway has the record");
    estimate.reason = Some(ReasonCode::NodeLost);
    let estimator = records
        .iter()
        .position(Option::is_none)
        .expect("only one node has a copy");
    in_store(&cluster, estimator, &id, Some(estimate));

    (0..3).for_each(|node| cluster.restart(node));

    let stats = ["stats", "--by", "reason", "-o", "jsonl"];
    wait_until("only the true end counts", || {
        let output = cluster.try_tandem(estimator, &stats);
        let rows = json_lines(&String::from_utf8_lossy(&output.stdout));
        column(&rows, "key") == ["caller-hangup"] && rows[0]["answered"] == 1
    });
}

/// Opens the store of a node that is down, and returns its record of a call. `ended` is written first, and not copied.
fn in_store(
    cluster: &Cluster,
    node: usize,
    id: &str,
    ended: Option<CallRecord>,
) -> Option<CallRecord> {
    let calls = CallLog::default();
    let config = StoreConfig::new(cluster.folder(node).join("records"));
    let store_node = StoreNode {
        id: node as u64 + 1,
        region: format!("region-{node}"),
        is_copied: false,
        calls: calls.clone(),
        capture: Capture::new(Bounds::default()),
        clock: ClockCheck::default(),
    };
    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    runtime.block_on(async {
        let owner = StoreOwner::open(config, store_node)
            .await
            .expect("it opens");
        if let Some(record) = ended {
            calls.begin(record.clone());
            calls.end(&record.id, record.times.ended.expect("an end"), |_| {});
        }
        assert!(owner.drain(TIMEOUT).await);
        let found = owner
            .store()
            .reader(Scope::All)
            .await
            .find(CallName::Id(id))
            .await;
        owner.shutdown(TIMEOUT).await;
        found.map(|call| call.record)
    })
}

/// The ids of the ended calls, as one node lists them.
fn listed(cluster: &Cluster, node: usize) -> Vec<String> {
    let printed = cluster.tandem(node, &["call", "list", "--state", "ended", "-o", "jsonl"]);
    column(&json_lines(&printed), "call_id")
}

/// The new items of the feed, as one node delivers them.
fn feed(cluster: &Cluster, node: usize, cursor: &Path) -> Value {
    let cursor = cursor.to_str().expect("a path in UTF-8");
    json_lines(&cluster.tandem(node, &["call", "feed", "--cursor", cursor, "-o", "jsonl"]))
}

fn check_once(cluster: &Cluster, nodes: &[usize], id: &str) {
    for &node in nodes {
        assert_eq!(listed(cluster, node), [id], "node {node}");
        assert!(cluster.tandem(node, &["call", "show", id]).contains(ANNA));
        let stats = cluster.tandem(node, &["stats", "--by", "trunk", "-o", "jsonl"]);
        assert_eq!(counts(&stats), json!([["carrier", 1, 1]]), "node {node}");
    }
}
