//! Several nodes with one PostgreSQL.

use std::time::Duration;

use tandem_call_store::Stats;
use tandem_health::Check;
use tandem_test_kit::{PostgresServer, until_async};
use tandem_wire::internal::StatsRequest;

use crate::records::call;
use crate::support::Node;

const DAY: u64 = 86_400;

fn query(node: &Node, sql: &str) -> String {
    node.postgres.as_ref().unwrap().query(sql)
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn postgres_adds_up_the_statistics_of_all_gateways() {
    let node = Node::start(Some(PostgresServer::start())).await;
    node.end(&call(1));
    node.reader().await;
    let today = tandem_telemetry::now().unix_nanos / 1_000_000_000 / DAY * DAY;
    let since = today - 10 * DAY;
    // Each of three gateways has its peak in another hour.
    let fill = format!(
        "INSERT INTO stats SELECT 3600, 'rule', {since} + 3600 * hour, 'desk', origin, '', 'inbound', 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, \
         CASE WHEN hour = origin THEN 5 ELSE 1 END FROM generate_series(0, 47) AS hour, generate_series(1, 3) AS origin"
    );
    assert_eq!(query(&node, &fill), "INSERT 0 144");

    for (step_seconds, expected) in [
        (0, vec![(since, 288, 7)]),
        (DAY, vec![(since, 144, 7), (since + DAY, 144, 3)]),
    ] {
        let request = StatsRequest {
            dimension: "rule".to_owned(),
            since_unix_seconds: since,
            until_unix_seconds: since + 2 * DAY,
            step_seconds,
            ..StatsRequest::default()
        };
        let mut found = Vec::new();
        for row in node.reader().await.stats(request).await {
            let mut stats = Stats::default();
            stats.add(&row);
            found.push((
                row.start_unix_seconds,
                stats.sums().attempts(),
                stats.peak(),
            ));
        }
        assert_eq!(found, expected);
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn one_node_sweeps_until_its_lease_ends() {
    let first = Node::start(Some(PostgresServer::start())).await;
    first.await_sweep().await;
    let expired = "INSERT INTO deleted_orphans VALUES ('old', 1)";
    let count = "SELECT count(*) FROM deleted_orphans";
    query(&first, expired);
    let second = first.start_peer().await;
    second.await_sweep().await;
    assert_eq!(query(&first, count), "1");

    query(&first, "UPDATE sweep_leases SET renewed_ms = 0");
    let second = second.restart().await;
    second.await_sweep().await;
    assert_eq!(query(&first, count), "0");

    // Other limits apply at once, whichever node has the lease.
    query(&first, expired);
    let first = first
        .restart_after(|config| config.retention.calls = Duration::from_secs(DAY))
        .await;
    first.await_sweep().await;
    assert_eq!(query(&first, count), "0");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn large_postgres_without_a_limit_raises_a_warning() {
    let node = Node::start(Some(PostgresServer::start())).await;
    node.end(&call(1));
    node.reader().await;
    // For a quoted name, PostgreSQL prefers this function to its own.
    query(
        &node,
        "CREATE FUNCTION pg_total_relation_size(text) RETURNS bigint LANGUAGE sql AS 'SELECT 7000000000'",
    );
    let node = node.restart().await;
    until_async("the check is raised", async || {
        let problems = tandem_health::recent_problems();
        problems
            .into_iter()
            .find(|problem| problem.check == Check::RecordsUnlimited)
    })
    .await;
    assert_eq!(node.all().await, [1]);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn bloated_indexes_evict_no_records() {
    let node = Node::start(Some(PostgresServer::start())).await;
    for mut record in (0..1_000).map(call) {
        record.details.from_uri = Some("x".repeat(300).into());
        node.end(&record);
    }
    node.reader().await;
    let size = query(&node, "SELECT pg_total_relation_size('calls')");
    let size: u64 = size.parse().unwrap();
    // As after a large eviction, `VACUUM` then shortens the table, and not its indexes.
    query(
        &node,
        "BEGIN; CREATE TEMP TABLE copies AS SELECT calls.* FROM calls, generate_series(1, 20); \
         UPDATE copies SET call_id = md5(random()::text); INSERT INTO calls SELECT * FROM copies; ROLLBACK",
    );
    query(&node, "VACUUM calls");

    let node = node
        .restart_after(|config| config.retention.max_bytes = Some(size / 2 * 3))
        .await;
    node.await_sweep().await;

    assert_eq!(query(&node, "SELECT count(*) FROM calls"), "1000");
}
