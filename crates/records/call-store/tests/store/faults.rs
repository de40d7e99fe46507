//! Databases that are locked, damaged or away, and the copies at a second node.

use std::fs;
use std::os::unix::fs::FileExt as _;
use std::time::Duration;

use tandem_call_log::{CallQuery, CallRecord};
use tandem_call_store::{Scope, Search, Table};
use tandem_model::{Region, Residency};
use tandem_test_kit::{PostgresServer, TIMEOUT, until_async};

use crate::records::{call, failed};
use crate::support::Node;

const SPOOL: [&str; 2] = ["spool-0", "spool-1"];

async fn problem(node: &Node) -> String {
    let first = async || {
        node.store()
            .reader(Scope::All)
            .await
            .problems()
            .first()
            .cloned()
    };
    until_async("a problem is reported", first).await
}

async fn recovery(node: &Node) {
    let is_settled = async || node.store().settle(Scope::All, TIMEOUT).await.ok();
    until_async("the database works again", is_settled).await;
}

/// Passes the next entries of one node to another, and returns their number.
pub(crate) async fn copy(from: &Node, to: &Node) -> usize {
    let copies = from.owner.copies();
    let uncopied = copies.next().await.unwrap();
    to.owner
        .copies()
        .keep(uncopied.entries.clone())
        .await
        .unwrap();
    copies.confirm(&uncopied);
    uncopied.entries.len()
}

#[tokio::test(flavor = "multi_thread")]
async fn records_wait_while_the_file_is_locked() {
    let node = Node::start(None).await;
    let other = rusqlite::Connection::open(node.file("calls.db")).unwrap();
    other.execute_batch("BEGIN IMMEDIATE").unwrap();
    node.end(&call(1));
    assert!(problem(&node).await.contains("locked"));
    let node = node.restart().await;
    drop(other);
    recovery(&node).await;
    assert_eq!(node.all().await, [1]);
}

#[tokio::test(flavor = "multi_thread")]
async fn answered_calls_survive_a_crash_before_their_flush() {
    let node = Node::start(None).await;
    let other = rusqlite::Connection::open(node.file("outbox.db")).unwrap();
    other.busy_timeout(TIMEOUT).unwrap();
    // The lock holds each flush up for a second, in which the spool is as a crash would leave it.
    other.execute_batch("BEGIN IMMEDIATE").unwrap();
    let read_spool = || SPOOL.map(|name| fs::read(node.file(name)).unwrap_or_default());
    let spool = until_async("both calls are spooled", async || {
        let spool = read_spool();
        node.calls.resume(call(1));
        node.end(&call(2));
        let text = String::from_utf8_lossy(&spool.concat()).into_owned();
        (text.contains("1@carrier.test") && text.contains("2@carrier.test")).then_some(spool)
    })
    .await;
    drop(other);
    recovery(&node).await;
    assert_eq!(read_spool().concat(), [0; 0]);

    let next = Node::start(None).await.restart_after(|config| {
        for (name, octets) in SPOOL.iter().zip(spool) {
            fs::write(config.dir.join(name), octets).unwrap();
        }
    });
    let next = next.await;
    assert_eq!(next.all().await, [2]);
    assert_eq!(next.store().abandoned(Duration::ZERO).await.len(), 1);
    assert!(!SPOOL.iter().any(|name| next.file(name).exists()));
}

#[tokio::test(flavor = "multi_thread")]
async fn damaged_page_costs_only_its_own_records() {
    let node = Node::start(None).await;
    (0..1_000).for_each(|number| node.end(&call(number)));
    // The database is written at a low priority, so it may lag on a busy machine.
    let erased = async || node.store().erase("49300000001".to_owned()).await.ok();
    until_async("the erasure is applied", erased).await;
    let origin = node.store().origin();
    let path = node.file("calls.db");
    let node = node.restart_after(|_| {
        let octets = fs::read(&path).unwrap();
        let is_of_table = |page: &[u8]| {
            page[0] == 0x0d && page.windows(16).any(|part| part == b"500@carrier.test")
        };
        let page = octets.chunks(4_096).position(is_of_table).unwrap();
        let file = fs::File::options().write(true).open(&path).unwrap();
        file.write_all_at(&[0xff; 4_096], page as u64 * 4_096)
            .unwrap();
    });
    let node = node.await;
    let search = Search::new(Table::Calls, &CallQuery::default(), None, 2_000);
    let mut reader = node.store().reader(Scope::All).await;
    reader.search(search.clone()).await;
    let problem = &reader.problems()[0];
    // The sweep at the start may have found the damage first.
    let names_damage = problem.contains("damaged") || problem.contains("being repaired");
    assert!(names_damage, "{problem}");

    let salvaged = async || {
        Some(
            node.store()
                .reader(Scope::All)
                .await
                .search(search.clone())
                .await
                .len(),
        )
        .filter(|count| *count > 0)
    };
    assert!((970..1_000).contains(&until_async("the file is repaired", salvaged).await));
    let node = node.restart().await;
    assert_eq!(node.store().origin(), origin);
    assert_eq!(node.stats("all", "").await.sums().attempts(), 1_000);
}

#[tokio::test(flavor = "multi_thread")]
async fn damaged_outbox_keeps_its_readable_entries() {
    let node = Node::start(None).await;
    let other = rusqlite::Connection::open(node.file("calls.db")).unwrap();
    other.execute_batch("BEGIN IMMEDIATE").unwrap();
    node.end(&call(1));
    let path = node.file("outbox.db");
    let node = node.restart_after(|_| {
        drop(other);
        let select = "SELECT rootpage FROM sqlite_schema WHERE name = 'positions'";
        let page: u32 = rusqlite::Connection::open(&path)
            .unwrap()
            .query_row(select, [], |row| row.get(0))
            .unwrap();
        let file = fs::File::options().write(true).open(&path).unwrap();
        file.write_all_at(&[0xff; 4_096], u64::from(page - 1) * 4_096)
            .unwrap();
    });
    assert_eq!(node.await.all().await, [1]);
}

#[tokio::test(flavor = "multi_thread")]
async fn lower_limit_shrinks_the_file() {
    let node = Node::start(None).await;
    (0..6_000).for_each(|number| node.end(&call(number)));
    let node = node.restart().await;
    let size = |node: &Node| fs::metadata(node.file("calls.db")).unwrap().len();
    assert!(size(&node) > 3_000_000, "{}", size(&node));
    let node = node
        .restart_after(|config| config.retention.max_bytes = Some(1_000_000))
        .await;
    until_async("the file is within its limit", async || {
        (size(&node) < 1_000_000).then_some(())
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn open_call_is_withdrawn_when_its_regions_narrow() {
    let node = Node::start_with(None, true).await;
    let holder = Node::start(None).await;
    node.calls.resume(call(1));
    node.reader().await;
    copy(&node, &holder).await;
    assert_eq!(holder.store().abandoned(Duration::ZERO).await.len(), 1);

    let elsewhere = Residency::within([Region::try_new("ap").unwrap()]);
    node.calls
        .update(&call(1).id, |record| record.details.residency = elsewhere);
    node.reader().await;
    copy(&node, &holder).await;
    assert_eq!(holder.store().abandoned(Duration::ZERO).await, []);
}

#[tokio::test(flavor = "multi_thread")]
async fn files_of_garbage_are_set_aside() {
    let node = Node::start(None).await;
    let origin = node.store().origin();
    let files = ["calls.db", "outbox.db"].map(|name| node.file(name));
    let node = node
        .restart_after(|_| {
            files
                .iter()
                .for_each(|file| fs::write(file, [b'x'; 8_192]).unwrap())
        })
        .await;
    node.end(&call(1));
    recovery(&node).await;
    assert_eq!(node.all().await, [1]);
    // The copies of the lost records must count in the statistics from now on.
    assert_ne!(node.store().origin(), origin);
    let names = fs::read_dir(node.file(""))
        .unwrap()
        .flatten()
        .map(|file| file.file_name());
    let aside = names.filter(|name| {
        name.to_string_lossy().contains("damaged") && name.to_string_lossy().ends_with(".db")
    });
    assert_eq!(aside.count(), 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn scan_displaces_no_refusal_of_a_trunk() {
    let node = Node::start(None).await;
    let refuse = |record: CallRecord| node.calls.refuse(record, call(0).times.started, |_| {});
    refuse(failed(0, 404));
    for number in 1..=21_000 {
        refuse(CallRecord {
            verdict: None,
            ..failed(number, 404)
        });
        if number % 1_500 == 0 {
            node.reader().await;
        }
    }
    let node = node.restart().await;
    let swept = async || {
        Some(node.list(Table::Refused, &CallQuery::default()).await)
            .filter(|all| all.len() == 20_001)
    };
    assert_eq!(
        until_async("the oldest strangers are deleted", swept).await[19_999..],
        [1_001, 0]
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn second_node_closes_the_calls_of_a_lost_one() {
    let lost = Node::start_with(None, true).await;
    let holder = Node::start(None).await;
    lost.end(&call(1));
    lost.calls.resume(call(2));
    lost.reader().await;
    copy(&lost, &holder).await;
    assert_eq!(holder.all().await, [1]);
    assert_eq!(holder.store().abandoned(Duration::from_secs(60)).await, []);
    let abandoned = holder.store().abandoned(Duration::ZERO).await;
    holder
        .store()
        .close_abandoned(abandoned, Vec::new())
        .await
        .unwrap();
    assert_eq!(holder.all().await, [2, 1]);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn records_wait_on_disk_and_at_a_second_node_while_postgres_is_away() {
    let mut node = Node::start_with(Some(PostgresServer::start()), true).await;
    let holder = Node::start(None).await;
    node.end(&call(1));
    node.reader().await;
    assert_eq!(copy(&node, &holder).await, 0);

    node.postgres.as_mut().unwrap().stop();
    node.end(&call(2));
    assert!(problem(&node).await.contains("PostgreSQL"));
    copy(&node, &holder).await;
    assert_eq!(holder.all().await, [2]);

    let mut node = node.restart().await;
    node.postgres.as_mut().unwrap().resume();
    recovery(&node).await;
    assert_eq!(node.all().await, [2, 1]);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn bound_record_stays_out_of_postgres_in_another_region() {
    let node = Node::start(Some(PostgresServer::start())).await;
    let mut bound = call(1);
    bound.details.residency = Residency::within([Region::try_new("eu").unwrap()]);
    node.end(&bound);
    node.end(&call(2));
    assert_eq!(node.all().await, [1, 2]);
    let stored = node
        .postgres
        .as_ref()
        .unwrap()
        .query("SELECT from_number, duration_ms FROM calls");
    assert_eq!(stored, "+49300000002|60000");
}

/// Waits for a new entry too, so that the node has certainly met the new server.
async fn fail_over(node: &mut Node) {
    node.postgres.as_mut().unwrap().fail_over();
    node.end(&call(9));
    recovery(node).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn standby_gets_the_records_and_erasures_that_it_has_missed() {
    let node = Node::start(Some(PostgresServer::start())).await;
    node.end(&call(1));
    node.end(&call(2));
    node.calls.resume(call(3));
    node.reader().await;
    node.postgres.as_ref().unwrap().make_standby();
    node.end(&call(3));
    node.end(&call(4));
    node.reader().await;
    for number in ["49300000001", "49300000003"] {
        node.store().erase(number.to_owned()).await.unwrap();
    }
    let mut calls_again = call(5);
    calls_again.parties = call(1).parties;
    node.end(&calls_again);

    let mut node = node.restart().await;
    fail_over(&mut node).await;
    assert_eq!(node.all().await, [9, 5, 4, 2]);
    // Call 3 was erased before the standby could count it.
    assert_eq!(node.stats("all", "").await.sums().attempts(), 5);
    assert_eq!(
        node.postgres
            .as_ref()
            .unwrap()
            .query("SELECT count(*) FROM open_calls"),
        "0"
    );
    assert_eq!(node.store().lost_until(), None);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn loss_beyond_the_replay_window_is_reported() {
    let mut node = Node::start(Some(PostgresServer::start())).await;
    node.postgres.as_ref().unwrap().make_standby();
    node.end(&call(1));
    node.reader().await;
    let log = rusqlite::Connection::open(node.file("replay.db")).unwrap();
    log.execute_batch("UPDATE batches SET written_ns = written_ns - 3600000000000")
        .unwrap();
    node.end(&call(2));
    node.reader().await;

    fail_over(&mut node).await;
    assert_eq!(node.all().await, [9, 2]);
    assert!(node.store().lost_until().is_some());
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL and PgBouncer"]
async fn pooled_session_keeps_no_state() {
    let node = Node::start(Some(PostgresServer::start().with_pooler())).await;
    node.end(&call(1));
    assert_eq!(node.all().await, [1]);
    let pool = node.postgres.as_ref().unwrap();
    assert_eq!(pool.query("SHOW statement_timeout"), "0");
    assert_eq!(
        pool.query("SELECT count(*) FROM pg_prepared_statements"),
        "0"
    );
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn erased_call_without_a_row_is_not_replayed() {
    let mut node = Node::start(Some(PostgresServer::start())).await;
    let postgres = node.postgres.as_ref().unwrap();
    postgres.make_standby();
    node.end(&call(1));
    node.reader().await;
    assert_eq!(postgres.query("DELETE FROM calls"), "DELETE 1");
    node.store().erase("49300000001".to_owned()).await.unwrap();
    fail_over(&mut node).await;
    assert_eq!(node.all().await, [9]);
}

#[tokio::test(flavor = "multi_thread")]
async fn drained_store_stays_open_for_the_hand_over() {
    let node = Node::start(None).await;
    node.end(&call(1));

    assert!(node.owner.drain(TIMEOUT).await);

    assert_eq!(node.all().await, [1]);
}
