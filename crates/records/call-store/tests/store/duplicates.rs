//! Calls of which two nodes write a record, and send it to each other.

use std::time::Duration;

use tandem_call_log::CallRecord;
use tandem_call_store::{CallName, Stats};
use tandem_model::ReasonCode;
use tandem_wire::internal::StatsRequest;

use crate::faults::copy;
use crate::records::{call, later};
use crate::support::Node;

fn ended(reason: ReasonCode, seconds: u64) -> CallRecord {
    let mut record = call(1);
    record.reason = Some(reason);
    record.times.ended = record
        .times
        .answered
        .map(|at| later(at, Duration::from_secs(seconds)));
    record
}

/// Adds up the rows that each node has for its own origin, as the statistics of a cluster do.
async fn stats_of_cluster(nodes: &[Node]) -> Stats {
    let hour = tandem_telemetry::now().unix_nanos / 3_600_000_000_000 * 3_600;
    let request = StatsRequest {
        dimension: "all".to_owned(),
        since_unix_seconds: hour - 86_400,
        until_unix_seconds: hour + 86_400,
        ..StatsRequest::default()
    };
    let mut stats = Stats::default();
    for node in nodes {
        let rows = node.reader().await.stats(request.clone()).await;
        for row in rows
            .iter()
            .filter(|row| row.origin == node.store().origin())
        {
            stats.add(row);
        }
    }
    stats
}

/// The ids of the calls that a node will compare with the other databases.
async fn unchecked(node: &Node) -> Vec<String> {
    node.reader().await;
    let file = rusqlite::Connection::open(node.file("calls.db")).unwrap();
    let mut select = file
        .prepare("SELECT call_id FROM unchecked_calls ORDER BY started_ns")
        .unwrap();
    let ids = select.query_map([], |row| row.get(0)).unwrap();
    ids.map(Result::unwrap).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn exchanged_duplicates_count_once() {
    use ReasonCode::{CallerHangup, MediaTimeout, NodeLost};
    // The second record of each pair is the better one, or the same.
    let pairs = [
        [ended(NodeLost, 90), ended(CallerHangup, 60)],
        [ended(NodeLost, 30), ended(NodeLost, 60)],
        [ended(NodeLost, 60), ended(NodeLost, 60)],
        [ended(MediaTimeout, 30), ended(MediaTimeout, 60)],
        [ended(CallerHangup, 30), ended(CallerHangup, 60)],
    ];
    for (index, records) in pairs.iter().enumerate() {
        let nodes = [
            Node::start_with(None, true).await,
            Node::start_with(None, true).await,
        ];
        for (node, record) in nodes.iter().zip(records) {
            node.end(record);
            node.reader().await;
        }
        copy(&nodes[0], &nodes[1]).await;
        copy(&nodes[1], &nodes[0]).await;

        let stats = stats_of_cluster(&nodes).await;
        let sums = stats.sums();
        assert_eq!(
            (sums.attempts(), sums.acd_seconds()),
            (1, Some(60.0)),
            "pair {index}"
        );
        for node in &nodes {
            let kept = node
                .reader()
                .await
                .find(CallName::Id(call(1).id.as_str()))
                .await;
            assert_eq!(kept.unwrap().record.times, records[1].times, "pair {index}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn only_calls_of_other_processes_are_checked() {
    let node = Node::start(None).await;
    node.end(&ended(ReasonCode::NodeLost, 60));
    let mut moved = call(2);
    moved.notices.push(ReasonCode::TakenOver);
    node.end(&moved);
    let hung_up_during_take_over = call(3);
    node.calls.resume(hung_up_during_take_over.clone());
    node.calls.end(
        &call(3).id,
        hung_up_during_take_over.times.ended.unwrap(),
        |_| {},
    );
    let given_back = call(4);
    node.calls.resume(given_back.clone());
    node.calls.hand_over(&given_back.id);
    node.end(&call(5));

    let node = node.restart().await;

    assert_eq!(
        unchecked(&node).await,
        [1, 2, 3].map(|number| call(number).id.to_string())
    );
}
