//! Tests the log after truncating, purging and reopening it.

use std::fs;
use std::path::Path;
use std::sync::Arc;

use openraft::entry::RaftEntry;
use openraft::storage::{RaftLogReader, RaftLogStorage, RaftLogStorageExt};
use tandem_catalog::{Actor, Cut, Envelope, Event};
use tandem_model::{EventId, InboundTrunk, InboundTrunkSpec, Revision, Stamps, Timestamp, TrunkId};
use tempfile::tempdir;
use tokio::sync::mpsc;

use super::{Log, Watermark, recover_replacement};
use crate::types::{Entry, Group, Record, Vote, log_id};

struct Opened {
    log: Log,
    closed: mpsc::Receiver<std::convert::Infallible>,
}

impl Opened {
    fn new(dir: &Path) -> Self {
        let (open, closed) = mpsc::channel(1);
        let watermark = Watermark::open(dir, None).expect("opens");
        let (log, _writer) = Log::open(&dir.join("log"), watermark, open, None).expect("opens");
        Self { log, closed }
    }

    async fn close(mut self) {
        drop(self.log);
        self.closed.recv().await;
    }

    async fn append(&mut self, entries: Vec<Entry>) {
        self.log.blocking_append(entries).await.expect("appended");
    }

    async fn indexes(&mut self) -> Vec<(u64, u64)> {
        let mut reader = self.log.get_log_reader().await;
        let entries = reader.try_get_log_entries(..).await.expect("readable");
        let ids = entries
            .iter()
            .map(|entry| (entry.log_id.leader_id.term, entry.log_id.index));
        ids.collect()
    }
}

fn blanks(term: u64, indexes: std::ops::Range<u64>) -> Vec<Entry> {
    indexes
        .map(|index| Entry::new_blank(log_id(term, index)))
        .collect()
}

#[tokio::test]
async fn truncated_entries_stay_removed() {
    let dir = tempdir().expect("a directory");
    let mut opened = Opened::new(dir.path());
    opened.append(blanks(1, 0..10)).await;
    opened
        .log
        .truncate_after(Some(log_id(1, 6)))
        .await
        .expect("truncated");
    opened.append(blanks(2, 7..9)).await;
    opened
        .log
        .save_vote(&Vote::new_committed(2, 1.into()))
        .await
        .expect("saved");
    let expected: Vec<_> = (0..7)
        .map(|index| (1, index))
        .chain([(2, 7), (2, 8)])
        .collect();
    for _ in 0..2 {
        assert_eq!(opened.indexes().await, expected);
        let state = opened.log.get_log_state().await.expect("readable");
        assert_eq!(state.last_log_id, Some(log_id(2, 8)));
        opened.close().await;
        opened = Opened::new(dir.path());
    }
    assert!(opened.log.vote().is_some());
    let vote = opened.log.get_log_reader().await.read_vote().await;
    assert_eq!(
        vote.expect("readable"),
        Some(Vote::new_committed(2, 1.into()))
    );
}

#[tokio::test]
async fn purged_entries_are_deleted_from_disk() {
    let dir = tempdir().expect("a directory");
    let mut opened = Opened::new(dir.path());
    opened.append(blanks(1, 0..5_000)).await;
    opened.log.purge(log_id(1, 4_899)).await.expect("purged");
    let expected: Vec<_> = (4_900..5_000).map(|index| (1, index)).collect();
    assert_eq!(opened.indexes().await, expected);
    while opened.log.first_on_disk() != Some(4_900) {
        tokio::task::yield_now().await;
    }
    opened.close().await;

    let mut opened = Opened::new(dir.path());
    assert_eq!(opened.indexes().await, expected);
    let state = opened.log.get_log_state().await.expect("readable");
    assert_eq!(state.last_purged_log_id, Some(log_id(1, 4_899)));
    opened.log.purge(log_id(1, 4_999)).await.expect("purged");
    opened.close().await;

    let mut opened = Opened::new(dir.path());
    assert!(opened.indexes().await.is_empty());
    let state = opened.log.get_log_state().await.expect("readable");
    assert_eq!(state.last_log_id, Some(log_id(1, 4_999)));
}

#[tokio::test]
async fn large_entries() {
    let dir = tempdir().expect("a directory");
    let mut opened = Opened::new(dir.path());
    let entries: Vec<_> = [1, 300_000, 5_000_000, 4_000]
        .into_iter()
        .zip(0..)
        .map(large)
        .collect();
    opened.append(entries.clone()).await;
    opened.close().await;

    let mut reader = Opened::new(dir.path()).log.get_log_reader().await;
    let found = reader.try_get_log_entries(0..9).await.expect("readable");
    assert_eq!(found.len(), entries.len());
    for (found, written) in found.iter().zip(&entries) {
        assert_eq!(envelope(found), envelope(written));
    }
}

#[tokio::test]
async fn follower_message_size_is_limited() {
    let dir = tempdir().expect("a directory");
    let mut opened = Opened::new(dir.path());
    let entries: Vec<_> = [100_000, 100_000, 10]
        .into_iter()
        .chain([1; 97])
        .zip(0..)
        .map(large)
        .collect();
    opened.append(entries).await;
    let mut reader = opened.log.get_log_reader().await;
    for (start, expected) in [(0, 2), (1, 63), (2, 62), (60, 4), (64, 0)] {
        let found = reader.limited_get_log_entries(start, 64).await;
        let indexes = found.expect("readable").into_iter();
        let indexes: Vec<u64> = indexes.map(|entry| entry.log_id.index).collect();
        assert!(indexes.into_iter().eq(start..start + expected), "{start}");
    }
}

#[tokio::test]
async fn group_is_restored_from_disk() {
    let dir = tempdir().expect("a directory");
    let mut opened = Opened::new(dir.path());
    let records = |entry: &Entry| match &entry.payload {
        openraft::EntryPayload::Normal(group) => group.records().to_vec(),
        openraft::EntryPayload::Blank | openraft::EntryPayload::Membership(_) => Vec::new(),
    };
    let group: Vec<_> = (1..=3)
        .flat_map(|n| records(&large((n * 3_000, 1))))
        .collect();
    let bytes: Vec<_> = group.iter().map(|record| record.bytes.clone()).collect();
    let entry = Entry {
        log_id: log_id(1, 0),
        payload: openraft::EntryPayload::Normal(Group::new(group)),
    };
    opened.append(vec![entry]).await;
    opened.close().await;

    let mut opened = Opened::new(dir.path());
    let mut reader = opened.log.get_log_reader().await;
    let found = reader.try_get_log_entries(0..1).await.expect("readable");
    let found: Vec<_> = records(&found[0])
        .into_iter()
        .map(|record| record.bytes)
        .collect();
    assert_eq!(found, bytes);
}

#[tokio::test]
async fn purged_entries_are_not_skipped_for_a_follower() {
    let dir = tempdir().expect("a directory");
    let mut opened = Opened::new(dir.path());
    opened.append(blanks(1, 0..10)).await;
    opened.log.purge(log_id(1, 5)).await.expect("purged");
    let mut reader = opened.log.get_log_reader().await;
    let found = reader.limited_get_log_entries(3, 10).await;
    assert_eq!(found.expect("readable").len(), 0);
}

#[tokio::test]
async fn kept_entries_are_limited_by_count_and_size() {
    let dir = tempdir().expect("a directory");
    let mut opened = Opened::new(dir.path());
    opened
        .append((0..12).map(|index| large((10_000, index))).collect())
        .await;
    opened.log.purge(log_id(1, 1)).await.expect("purged");
    let files = opened.log.files();
    for (entries, bytes, expected) in [
        (8, 90_000, None),
        (7, 90_000, Some(2)),
        (7, 35_000, Some(6)),
        (7, 5_000, Some(9)),
    ] {
        let surplus = files.last_surplus(9, entries, bytes).await;
        assert_eq!(surplus.expect("readable"), expected, "{entries} {bytes}");
    }
}

#[tokio::test]
async fn rewrite_keeps_concurrent_writes() {
    let dir = tempdir().expect("a directory");
    let mut opened = Opened::new(dir.path());
    // The committed entries take two steps.
    opened
        .append((0..8).map(|index| large((400_000, index))).collect())
        .await;
    opened
        .log
        .save_committed(Some(log_id(1, 5)))
        .await
        .expect("saved");
    opened.log.purge(log_id(1, 1)).await.expect("purged");
    let cut = Cut {
        revision: Revision(1),
        keeps_envelope: true,
    };
    let vote = Vote::new_committed(2, 1.into());
    let files = opened.log.files();
    assert!(!files.is_rewritten_for(cut).expect("readable"));

    let rewrite = tokio::spawn(async move { files.rewrite(cut).await });
    opened.log.save_vote(&vote).await.expect("saved");
    opened
        .log
        .truncate_after(Some(log_id(1, 5)))
        .await
        .expect("truncated");
    let mut end = 6;
    while !rewrite.is_finished() {
        opened.append(blanks(2, end..end + 1)).await;
        end += 1;
    }
    rewrite.await.expect("no panic").expect("rewritten");
    opened.close().await;

    let mut opened = Opened::new(dir.path());
    let expected: Vec<_> = (2..end)
        .map(|index| (if index < 6 { 1 } else { 2 }, index))
        .collect();
    assert_eq!(opened.indexes().await, expected);
    assert_eq!(opened.log.vote(), Some(vote));
    assert!(opened.log.files().is_rewritten_for(cut).expect("readable"));
}

#[test]
fn interrupted_rewrite_leaves_one_valid_database() {
    for [valid, other] in [
        ["log", "log.new"],
        ["log.old", "log.new"],
        ["log", "log.old"],
    ] {
        let dir = tempdir().expect("a directory");
        fs::create_dir_all(dir.path().join(valid).join("valid")).expect("made");
        fs::create_dir(dir.path().join(other)).expect("made");
        recover_replacement(&dir.path().join("log")).expect("recovered");
        assert!(dir.path().join("log/valid").exists(), "{valid} {other}");
        assert_eq!(fs::read_dir(&dir).expect("readable").count(), 1);
    }
}

fn large((bytes, index): (usize, u64)) -> Entry {
    let trunk = InboundTrunk {
        id: TrunkId::from_random(1),
        stamps: Stamps::default(),
        spec: InboundTrunkSpec {
            metadata: "m".repeat(bytes).into(),
            ..InboundTrunkSpec::default()
        },
    };
    let record = Record::new(Envelope {
        event_id: EventId::from_random(1),
        actor: Actor::new("test"),
        recorded_at: Timestamp::default(),
        comment: "".into(),
        expected_revision: None,
        events: vec![Event::InboundTrunkCreated(Arc::new(trunk))],
    });
    Entry {
        log_id: log_id(1, index),
        payload: openraft::EntryPayload::Normal(Group::new(vec![record])),
    }
}

fn envelope(entry: &Entry) -> &Envelope {
    let openraft::EntryPayload::Normal(group) = &entry.payload else {
        panic!("an envelope");
    };
    group.records()[0].partial()
}
