//! The feed of ended calls, as the databases of one node give it.

use std::fs;

use tandem_call_log::{CallQuery, CallRecord};
use tandem_call_store::{CallFeed, FeedCursor, FeedItem, Scope, Search, Table};
use tandem_model::{ProjectId, ProjectScope, ReasonCode, Region, Residency};
use tandem_test_kit::{PostgresServer, TIMEOUT, until_async};

use crate::records::{call, number_of};
use crate::support::{Node, with_both_databases};

with_both_databases!(
    each_call_comes_once,
    correction_and_erasure_follow,
    project_reads_only_its_calls,
    only_unread_expired_calls_are_a_loss,
    earlier_records_are_added,
);

struct FeedReader {
    projects: ProjectScope,
    cursor: FeedCursor,
    losses: Vec<String>,
}

impl FeedReader {
    fn new(projects: ProjectScope) -> Self {
        Self {
            projects,
            cursor: FeedCursor::new(projects),
            losses: Vec::new(),
        }
    }

    /// Reads pages of two items until one is complete.
    async fn items(&mut self, node: &Node) -> Vec<FeedItem> {
        let is_settled = async || node.store().settle(Scope::All, TIMEOUT).await.ok();
        until_async("the databases have all calls", is_settled).await;
        let feed = CallFeed::from_store(node.store().clone());
        let mut items = Vec::new();
        until_async("the feed is complete", async || {
            let page = feed.page(self.projects, self.cursor.clone(), 2).await;
            items.extend(page.items);
            self.losses.extend(page.losses);
            self.cursor = page.cursor;
            (!page.has_more && page.problems.is_empty()).then_some(())
        })
        .await;
        items
    }

    /// The numbers of the new calls, in ascending order.
    async fn calls(&mut self, node: &Node) -> Vec<u64> {
        let mut numbers: Vec<_> = self
            .items(node)
            .await
            .iter()
            .map(record)
            .map(number_of)
            .collect();
        numbers.sort_unstable();
        numbers
    }
}

fn record(item: &FeedItem) -> &CallRecord {
    let FeedItem::Ended { call, .. } = item else {
        panic!("{item:?} is no record");
    };
    &call.record
}

fn erasure(record: CallRecord) -> FeedItem {
    FeedItem::Erased {
        call_id: record.id,
        started: record.times.started,
    }
}

async fn each_call_comes_once(node: Node) {
    let mut reader = FeedReader::new(ProjectScope::All);
    (2..5).for_each(|number| node.end(&call(number)));
    let mut kept_in_europe = call(5);
    kept_in_europe.details.residency = Residency::within([Region::try_new("eu").unwrap()]);
    node.end(&kept_in_europe);
    assert_eq!(reader.calls(&node).await, [2, 3, 4, 5]);

    let node = node.restart().await;
    // An end that is reported late, and an entry that is applied twice.
    node.end(&call(1));
    node.end(&call(2));
    assert_eq!(reader.calls(&node).await, [1]);
    assert_eq!(reader.items(&node).await, []);
    assert!(reader.losses.is_empty());
}

async fn correction_and_erasure_follow(node: Node) {
    let mut reader = FeedReader::new(ProjectScope::All);
    let mut estimate = call(1);
    estimate.reason = Some(ReasonCode::NodeLost);
    for version in [&estimate, &call(1)] {
        node.end(version);
        assert_eq!(record(&reader.items(&node).await[0]).reason, version.reason);
    }
    node.end(&estimate);
    assert_eq!(reader.items(&node).await, []);

    node.store().erase("49300000001".to_owned()).await.unwrap();
    assert_eq!(reader.items(&node).await, [erasure(call(1))]);
    node.end(&call(1));
    assert_eq!(reader.items(&node).await, []);
}

async fn project_reads_only_its_calls(node: Node) {
    let project = ProjectId::from_random(7);
    let mut customer = FeedReader::new(ProjectScope::One(project));
    let mut operator = FeedReader::new(ProjectScope::One(ProjectId::DEFAULT));
    let mut own = call(2);
    own.id = own.id.in_project(project);
    node.end(&call(1));
    node.end(&own);
    assert_eq!(customer.calls(&node).await, [2]);
    assert_eq!(
        FeedReader::new(ProjectScope::All).calls(&node).await,
        [1, 2]
    );
    assert!(!customer.cursor.is_for(ProjectScope::All));

    let store = node.store().of_project(project);
    store.erase("49300000002".to_owned()).await.unwrap();
    assert_eq!(customer.items(&node).await, [erasure(own)]);
    assert_eq!(operator.calls(&node).await, [1]);
}

async fn only_unread_expired_calls_are_a_loss(node: Node) {
    let project = ProjectId::from_random(7);
    let mut behind = FeedReader::new(ProjectScope::One(project));
    let mut up_to_date = FeedReader::new(ProjectScope::One(ProjectId::DEFAULT));
    behind.items(&node).await;
    let mut unread = call(2);
    unread.id = unread.id.in_project(project);
    node.end(&call(1));
    node.end(&unread);
    assert_eq!(up_to_date.calls(&node).await, [1]);

    let node = node
        .restart_after(|config| config.retention.max_bytes = Some(1))
        .await;
    until_async("the calls are deleted", async || {
        let search = Search::new(Table::Calls, &CallQuery::default(), None, 1);
        let found = node
            .reader()
            .await
            .search_in(ProjectScope::All, search)
            .await;
        found.is_empty().then_some(())
    })
    .await;
    let mut new = FeedReader::new(ProjectScope::All);
    for reader in [&mut behind, &mut up_to_date, &mut new] {
        assert_eq!(reader.items(&node).await, []);
        assert_eq!(reader.items(&node).await, []);
    }
    assert_eq!(
        [behind, up_to_date, new].map(|reader| reader.losses.len()),
        [1, 0, 0]
    );
}

async fn earlier_records_are_added(node: Node) {
    (1..4).for_each(|number| node.end(&call(number)));
    node.store().erase("49300000003".to_owned()).await.unwrap();
    if let Some(postgres) = &node.postgres {
        assert_eq!(
            postgres.query("DELETE FROM migrations WHERE version >= 9"),
            "DELETE 7"
        );
    }
    let path = node.file("calls.db");
    let empty_feed = || rusqlite::Connection::open(&path)?.execute_batch("DELETE FROM feed");
    let node = node.restart_after(|_| empty_feed().unwrap()).await;
    node.end(&call(4));
    let items = FeedReader::new(ProjectScope::All).items(&node).await;
    assert_eq!(items.len(), 4);
    assert!(items.contains(&erasure(call(3))));
}

#[tokio::test(flavor = "multi_thread")]
async fn file_that_goes_back_uses_no_position_again() {
    let node = Node::start(None).await;
    let path = node.file("calls.db");
    let mut backup = Vec::new();
    let node = node
        .restart_after(|_| backup = fs::read(&path).unwrap())
        .await;
    let mut reader = FeedReader::new(ProjectScope::All);
    node.end(&call(1));
    assert_eq!(reader.calls(&node).await, [1]);

    let node = node
        .restart_after(|_| fs::write(&path, backup).unwrap())
        .await;
    node.end(&call(2));
    node.end(&call(3));
    assert!(reader.calls(&node).await.ends_with(&[2, 3]));
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn promoted_standby_uses_no_position_again() {
    let mut node = Node::start(Some(PostgresServer::start())).await;
    let mut reader = FeedReader::new(ProjectScope::All);
    node.end(&call(1));
    assert_eq!(reader.calls(&node).await, [1]);
    node.postgres.as_ref().unwrap().make_standby();
    node.end(&call(3));
    assert_eq!(reader.calls(&node).await, [3]);

    node.postgres.as_mut().unwrap().fail_over();
    node.end(&call(2));
    assert_eq!(reader.calls(&node).await, [2, 3]);
    assert!(reader.losses.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn slow_transaction_of_an_older_release_is_not_skipped() {
    let postgres = PostgresServer::start();
    let (other, connection) = tokio_postgres::connect(&postgres.url(), tokio_postgres::NoTls)
        .await
        .unwrap();
    tokio::spawn(connection);
    let node = Node::start(Some(postgres)).await;
    let mut reader = FeedReader::new(ProjectScope::All);
    node.end(&call(1));
    assert_eq!(reader.calls(&node).await, [1]);

    let erase =
        "BEGIN; INSERT INTO erased_calls SELECT started_ns, call_id FROM calls; DELETE FROM calls";
    other.batch_execute(erase).await.unwrap();
    node.end(&call(2));
    assert_eq!(reader.calls(&node).await, [2]);
    other.batch_execute("COMMIT").await.unwrap();
    assert_eq!(reader.items(&node).await, [erasure(call(1))]);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and PgBouncer"]
async fn cursor_survives_the_change_to_pooled_postgres() {
    let node = Node::start(Some(PostgresServer::start().with_pooler())).await;
    let postgres = node.config.postgres.clone();
    let node = node.restart_after(|config| config.postgres = None).await;
    let mut reader = FeedReader::new(ProjectScope::All);
    node.end(&call(1));
    assert_eq!(reader.calls(&node).await, [1]);
    node.end(&call(2));

    let node = node
        .restart_after(|config| config.postgres = postgres)
        .await;
    node.end(&call(3));
    assert_eq!(reader.calls(&node).await, [2, 3]);
    assert!(reader.losses.is_empty());
}
