//! Searches with a bound on their work, and the index of rooms.

use std::time::Duration;

use tandem_call_log::{CallLog, CallQuery, CallRecord, DialAttempt};
use tandem_call_store::{Search, Table};
use tandem_model::{PhoneNumber, ProjectScope, ReasonCode, RoomName, Timestamp, end_status};
use tandem_test_kit::{PostgresServer, until_async};

use crate::records::{call, failed, number_of, trunk};
use crate::support::{Node, with_both_databases};

with_both_databases!(
    bounded_search_finds_every_match,
    attempts_are_found_at_their_trunk,
    room_is_found_by_its_index,
    damaged_row_does_not_end_the_list,
    end_status_is_that_of_the_record,
    whole_numbers_and_parts_of_texts,
);

const MAX_ROWS: u64 = 100;
/// More than the last block of SQLite leaves outside its index of rooms.
const INDEXED_CALLS: u64 = 1_100;

/// The numbers of the calls on each page.
async fn pages(node: &Node, query: &CallQuery<'_>, limit: usize) -> Vec<Vec<u64>> {
    let mut reader = node.reader().await;
    let mut pages = Vec::new();
    let mut next: Option<(Timestamp, String)> = None;
    loop {
        let before = next.as_ref().map(|(started, id)| (*started, id.as_str()));
        let search = Search::new(Table::Calls, query, before, limit);
        let page = reader
            .search_page(ProjectScope::All, search, Some(MAX_ROWS))
            .await;
        assert_eq!(reader.problems(), [""; 0]);
        let records: Vec<_> = page.calls.into_iter().map(|call| call.record).collect();
        pages.push(records.iter().map(number_of).collect());
        let last = records.get(limit - 1);
        next = last
            .map(|last| (last.times.started, last.id.to_string()))
            .or(page.stop);
        if next.is_none() {
            return pages;
        }
    }
}

fn in_room(number: u64) -> CallRecord {
    CallRecord {
        room: RoomName::try_new(&format!("room-{number}")).ok(),
        ..call(number)
    }
}

/// Waits until the first page has the call of a room, and is the last.
async fn await_index(node: &Node, number: u64) {
    let query = CallQuery {
        room: &format!("room-{number}"),
        ..CallQuery::default()
    };
    let is_found = async || (pages(node, &query, 10).await == [[number]]).then_some(());
    until_async("the room is indexed", is_found).await;
}

async fn bounded_search_finds_every_match(node: Node) {
    let is_busy = |number: &u64| number % 250 == 7;
    for number in 0..1_000 {
        let status = if is_busy(&number) { 486 } else { 404 };
        node.end(&failed(number, status));
    }
    let busy: Vec<_> = (0..1_000).rev().filter(is_busy).collect();
    let trunk = trunk(1);
    let status = || CallQuery {
        statuses: Some(486..=486),
        ..CallQuery::default()
    };
    let with_trunk = CallQuery {
        trunk: trunk.as_str(),
        ..status()
    };
    let with_number = |part: &str| CallQuery {
        number: part.to_owned(),
        ..status()
    };
    // All calls have these keys, so no index lifts the bound.
    for query in [status(), with_trunk, with_number("+49"), with_number("930")] {
        let pages = pages(&node, &query, 2).await;
        assert_eq!(pages.concat(), busy);
        assert!(pages.len() >= 9, "{pages:?}");
    }
    assert_eq!(pages(&node, &with_number("+49300000007"), 2).await, [[7]]);
}

/// The numbers of the matching calls, on which the database and the memory must agree.
async fn found(node: &Node, records: &[CallRecord], query: &CallQuery<'_>) -> Vec<u64> {
    let stored = node.list(Table::Calls, query).await;
    let memory = CallLog::default();
    for record in records {
        memory.begin(record.clone());
        memory.end(&record.id, record.times.ended.unwrap(), |_| {});
    }
    let in_memory = memory.search(query, None, usize::MAX);
    assert_eq!(Vec::from_iter(in_memory.iter().map(number_of)), stored);
    stored
}

async fn end_status_is_that_of_the_record(node: Node) {
    let mut records = vec![call(0)];
    for reason in [
        ReasonCode::NoAnswer,
        ReasonCode::NodeLost,
        ReasonCode::Removed,
        ReasonCode::Declined,
    ] {
        for status in [404, 486, 487, 600, 603] {
            let record = failed(records.len() as u64, status);
            records.push(CallRecord {
                reason: Some(reason),
                ..record
            });
        }
    }
    records.iter().for_each(|record| node.end(record));
    for status in ["completed", "no-answer", "canceled", "busy", "failed"] {
        let has_status = |record: &&CallRecord| {
            status
                == end_status(
                    record.times.answered.is_some(),
                    record.final_status,
                    record.reason,
                )
        };
        let expected = Vec::from_iter(records.iter().rev().filter(has_status).map(number_of));
        let query = CallQuery {
            end_status: status,
            ..CallQuery::default()
        };
        assert_eq!(found(&node, &records, &query).await, expected, "{status}");
    }
}

async fn whole_numbers_and_parts_of_texts(node: Node) {
    let mut records = Vec::new();
    for (number, from, room) in [
        (1, "+4930", "a"),
        (2, "4930", "Sales-7"),
        (3, "+49301", "b"),
        (4, "Anna", "c"),
    ] {
        let mut record = call(number);
        record.parties.from = PhoneNumber::new(from);
        record.room = RoomName::try_new(room).ok();
        record.details.is_number_hidden = number == 1;
        node.end(&record);
        records.push(record);
    }
    for (from, text, hides_numbers, expected) in [
        ("+4930", "", false, &[2, 1][..]),
        ("+4930", "", true, &[2]),
        ("Ann", "", false, &[]),
        ("", "sales", false, &[2]),
        ("", "ann", false, &[4]),
        ("", "ann", true, &[4, 1]),
        ("", "555", false, &[4, 3, 2, 1]),
    ] {
        let query = CallQuery {
            from: from.to_owned(),
            has_whole_numbers: true,
            text,
            hides_numbers,
            ..CallQuery::default()
        };
        assert_eq!(
            found(&node, &records, &query).await,
            expected,
            "{from} {text}"
        );
    }
}

async fn attempts_are_found_at_their_trunk(node: Node) {
    let (last, first) = (trunk(1), trunk(2));
    for (number, status) in [(1, Some(503)), (2, Some(408)), (3, None)] {
        let mut record = failed(number, 486);
        let attempt = |trunk, status| DialAttempt {
            started: record.times.started,
            trunk: Some(trunk),
            target: "192.0.2.1:5060".into(),
            status,
        };
        let attempts = [
            attempt(first.clone(), status),
            attempt(last.clone(), Some(486)),
        ];
        record.details.attempts = attempts.into();
        node.end(&record);
    }
    node.end(&failed(4, 486));
    for (trunk, statuses, expected) in [
        (&first, None, &[3, 2, 1][..]),
        (&first, Some(503..=503), &[1]),
        (&first, Some(400..=499), &[2]),
        (&first, Some(486..=486), &[]),
        (&last, Some(486..=486), &[4, 3, 2, 1]),
        (&last, Some(503..=503), &[]),
    ] {
        let query = CallQuery {
            trunk: trunk.as_str(),
            statuses,
            ..CallQuery::default()
        };
        assert_eq!(
            pages(&node, &query, 2).await.concat(),
            expected,
            "{trunk} {:?}",
            query.statuses
        );
    }
}

async fn room_is_found_by_its_index(node: Node) {
    (0..INDEXED_CALLS).for_each(|number| node.end(&in_room(number + 10)));
    await_index(&node, 10).await;
    // A long call is stored late, and is found before SQLite has indexed it.
    node.end(&in_room(1));
    await_index(&node, 1).await;
}

async fn damaged_row_does_not_end_the_list(node: Node) {
    (0..5).for_each(|number| node.end(&call(number)));
    node.reader().await;
    let damage =
        "UPDATE calls SET record = substr(record, 1, 3) WHERE sip_call_id = '3@carrier.test'";
    match &node.postgres {
        Some(postgres) => drop(postgres.query(damage)),
        None => file(&node).execute_batch(damage).unwrap(),
    }
    let pages = pages(&node, &CallQuery::default(), 2).await;
    assert_eq!(pages.concat(), [4, 2, 1, 0]);
}

fn file(node: &Node) -> rusqlite::Connection {
    rusqlite::Connection::open(node.file("calls.db")).unwrap()
}

fn room_entries(node: &Node) -> i64 {
    let count = "SELECT count(*) FROM calls_rooms";
    file(node).query_row(count, [], |row| row.get(0)).unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn index_of_rooms_follows_the_records() {
    let node = Node::start(None).await;
    (0..INDEXED_CALLS).for_each(|number| node.end(&in_room(number)));
    // The other calls are an hour old, and this one half an hour.
    node.end(&in_room(1_800_000));
    node.reader().await;
    // As in a file of an earlier release.
    let earlier = file(&node);
    let forget = "DELETE FROM calls_rooms; DELETE FROM indexed_blocks";
    let node = node
        .restart_after(|_| earlier.execute_batch(forget).unwrap())
        .await;
    await_index(&node, 0).await;
    assert_eq!(room_entries(&node), 1_101);

    node.store().erase("49300000003".to_owned()).await.unwrap();
    assert_eq!(room_entries(&node), 1_100);

    let node = node
        .restart_after(|config| config.retention.calls = Duration::from_secs(45 * 60))
        .await;
    let has_one = async || (room_entries(&node) == 1).then_some(());
    until_async("the earlier entries of the block have expired", has_one).await;

    let node = node
        .restart_after(|config| config.retention.calls = Duration::from_secs(1))
        .await;
    let is_empty = async || (room_entries(&node) == 0).then_some(());
    until_async("the entries have expired", is_empty).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs PostgreSQL"]
async fn interrupted_index_is_built_again() {
    let node = Node::start(Some(PostgresServer::start())).await;
    (0..2 * MAX_ROWS).for_each(|number| node.end(&in_room(number)));
    await_index(&node, 0).await;
    let interrupt =
        "UPDATE pg_index SET indisvalid = false WHERE indexrelid = to_regclass('calls_room')";
    assert_eq!(node.postgres.as_ref().unwrap().query(interrupt), "UPDATE 1");
    await_index(&node.restart().await, 0).await;
}
