//! A reader of simulated databases, which get the versions of calls in any order.

use std::collections::{BTreeMap, BTreeSet};

use prost::Message;
use rand::rngs::StdRng;
use rand::{Rng as _, SeedableRng as _};
use tandem_model::{CallId, ProjectScope, Timestamp};
use tandem_wire::internal as wire;

use super::{FeedCursor, FeedItem, FeedPage, Listings, Merge, Source};

const SEEDS: u64 = 200;
const NODES: u64 = 4;
const CALLS: u64 = 20;
/// The *grade* of a version is the index of its reason here, or [`ERASED`].
const REASONS: [&str; 3] = ["node-lost", "media-timeout", "caller-hangup"];
const TRUE_END: usize = 2;
const ERASED: usize = 3;

#[derive(Clone, Copy)]
struct Row {
    grade: usize,
    position: u64,
    is_replacement: bool,
}

#[derive(Clone, Default)]
struct Database {
    id: u64,
    /// By the number of the call, which is also its start.
    rows: BTreeMap<u64, Row>,
}

fn call_id(call: u64) -> String {
    CallId::from_random(call.into()).to_string()
}

/// A message as its receiver decodes it.
fn over_wire<M: Message + Default>(mut message: M) -> M {
    let bytes = std::mem::take(&mut message).encode_to_vec();
    message.merge(&*bytes).expect("the receiver can decode it");
    message
}

impl Database {
    fn changes(&self, after: u64, limit: usize) -> Vec<wire::FeedChange> {
        let mut changes: Vec<_> = self
            .rows
            .iter()
            .filter(|(_, row)| row.position > after)
            .map(|(call, row)| wire::FeedChange {
                position: row.position,
                started_unix_nanos: *call,
                call_id: call_id(*call),
                ended_unix_nanos: 1,
            })
            .collect();
        changes.sort_by_key(|change| change.position);
        changes.truncate(limit);
        changes
    }

    fn version(&self, call: &wire::RecordKey) -> Option<wire::FeedVersion> {
        let row = self.rows.get(&call.started_unix_nanos)?;
        let record = REASONS.get(row.grade).map(|reason| wire::StoredRecord {
            call_id: call.call_id.clone(),
            started_unix_nanos: call.started_unix_nanos,
            reason: (*reason).to_owned(),
            details: Some(Default::default()),
            ..wire::StoredRecord::default()
        });
        Some(wire::FeedVersion {
            call: Some(call.clone()),
            position: row.position,
            is_replacement: row.is_replacement,
            record: record.map(|record| record.encode_to_vec().into()),
            is_refused: false,
            writer: Some(wire::RecordWriter::default()),
        })
    }
}

struct World {
    random: StdRng,
    clock: u64,
    databases: BTreeMap<Source, Database>,
    absent: BTreeSet<Source>,
    cursor: FeedCursor,
    /// The grades that the reader has got of each call.
    received: BTreeMap<u64, Vec<usize>>,
}

impl World {
    fn new(seed: u64) -> Self {
        let mut world = Self {
            random: StdRng::seed_from_u64(seed),
            clock: 0,
            databases: BTreeMap::new(),
            absent: BTreeSet::new(),
            cursor: FeedCursor::new(ProjectScope::All),
            received: BTreeMap::new(),
        };
        (0..NODES).for_each(|node| world.wipe(node));
        world
    }

    fn wipe(&mut self, node: Source) {
        let database = Database {
            id: self.random.random(),
            rows: BTreeMap::new(),
        };
        self.databases.insert(node, database);
    }

    fn store(&mut self, node: Source, call: u64, grade: usize) {
        self.clock += 1;
        let rows = &mut self.databases.get_mut(&node).unwrap().rows;
        if rows.get(&call).is_none_or(|row| row.grade < grade) {
            let row = Row {
                grade,
                position: self.clock,
                is_replacement: rows.contains_key(&call),
            };
            rows.insert(call, row);
        }
    }

    fn store_anywhere(&mut self, grade: usize) {
        let node = self.random.random_range(0..NODES);
        let call = self.random.random_range(0..CALLS);
        self.store(node, call, grade);
    }

    fn store_any_version(&mut self) {
        let grade = self.random.random_range(0..=ERASED);
        self.store_anywhere(grade);
    }

    fn read_page(&mut self, between_rounds: impl FnOnce(&mut Self)) -> FeedPage {
        let limit = self.random.random_range(1..5);
        let mut listings = Listings {
            absent: self.absent.clone(),
            ..Listings::default()
        };
        for (node, database) in self.present() {
            let listing = wire::FeedListing {
                feed_id: database.id,
                head: self.clock,
                changes: database.changes(self.cursor.after(*node), limit),
                ..wire::FeedListing::default()
            };
            listings.answered.insert(*node, over_wire(listing));
        }
        let merge = Merge::new(&self.cursor, listings, limit);
        between_rounds(self);
        let replies: Vec<_> = self
            .present()
            .map(|(node, database)| wire::FeedVersionsReply {
                node_id: *node,
                feed_id: database.id,
                versions: merge
                    .calls()
                    .iter()
                    .filter_map(|call| database.version(call))
                    .collect(),
            })
            .map(over_wire)
            .collect();
        let page = merge.finish(&replies, Timestamp::default(), Timestamp::default());
        assert!(page.items.len() <= limit);
        page.items.iter().for_each(|item| self.receive(item));
        // A reader keeps its cursor as JSON, inside a token.
        self.cursor = serde_json::from_slice(&serde_json::to_vec(&page.cursor).unwrap()).unwrap();
        page
    }

    fn present(&self) -> impl Iterator<Item = (&Source, &Database)> {
        self.databases
            .iter()
            .filter(|(node, _)| !self.absent.contains(node))
    }

    fn receive(&mut self, item: &FeedItem) {
        let (started, grade) = match item {
            FeedItem::Erased { started, .. } => (*started, ERASED),
            FeedItem::Ended { call, .. } => {
                let code = call.record.reason.unwrap().code();
                let grade = REASONS.iter().position(|reason| *reason == code);
                (call.record.times.started, grade.unwrap())
            }
        };
        self.received
            .entry(started.unix_nanos)
            .or_default()
            .push(grade);
    }

    /// Reads to the end, and checks that the reader has the best version of every call.
    fn catch_up(&mut self, seed: u64) {
        assert!(
            (0..1_000).any(|_| !self.read_page(|_| {}).has_more),
            "seed {seed}"
        );
        for call in 0..CALLS {
            let best = self
                .present()
                .filter_map(|(_, database)| Some(database.rows.get(&call)?.grade))
                .max();
            let last = self.received.get(&call).and_then(|grades| grades.last());
            assert_eq!(last.copied(), best, "call {call} with seed {seed}");
        }
        assert!(self.read_page(|_| {}).items.is_empty(), "seed {seed}");
    }
}

#[test]
fn call_with_copies_comes_once() {
    for seed in 0..SEEDS {
        let mut world = World::new(seed);
        for _ in 0..15 {
            (0..3).for_each(|_| world.store_anywhere(TRUE_END));
            world.read_page(|world| world.store_anywhere(TRUE_END));
        }
        world.catch_up(seed);
        assert!(
            world.received.values().all(|grades| grades.len() == 1),
            "seed {seed}"
        );
    }
}

#[test]
fn worse_version_never_follows_a_better_one() {
    for seed in 0..SEEDS {
        let mut world = World::new(seed);
        for _ in 0..30 {
            world.store_any_version();
            world.read_page(World::store_any_version);
        }
        world.catch_up(seed);
        assert!(
            world.received.values().all(|grades| grades.is_sorted()),
            "seed {seed}"
        );
    }
}

#[test]
fn reader_ends_with_the_best_versions_after_outages_and_salvages() {
    for seed in 0..SEEDS {
        let mut world = World::new(seed);
        for _ in 0..50 {
            let node = world.random.random_range(0..NODES);
            match world.random.random_range(0..20) {
                0..4 => world.absent.extend([node]),
                4..10 => world.absent.retain(|other| *other != node),
                10 if world.absent.is_empty() => {
                    world.catch_up(seed);
                    let rows = world.databases[&node].rows.clone();
                    world.wipe(node);
                    for (call, row) in rows {
                        world.store(node, call, row.grade);
                    }
                }
                _ => world.store_any_version(),
            }
            world.read_page(World::store_any_version);
        }
        world.absent.clear();
        world.catch_up(seed);
    }
}

#[test]
fn copies_stand_in_for_a_lost_node() {
    let mut world = World::new(0);
    world.store(0, 1, TRUE_END);
    world.store(1, 1, TRUE_END);
    world.catch_up(0);
    world.store(0, 2, TRUE_END);
    world.store(2, 2, TRUE_END);
    world.absent.insert(0);
    // The repair.
    world.store(3, 1, TRUE_END);
    world.catch_up(0);

    world.absent.clear();
    world.databases.remove(&0);
    world.catch_up(0);
    assert!(world.received.values().all(|grades| grades.len() == 1));
    assert_eq!(world.cursor.request(ProjectScope::All, 1).after.len(), 3);
}

#[test]
fn database_that_goes_back_with_its_clock_is_read_again() {
    let mut world = World::new(0);
    let backup = world.databases[&0].clone();
    world.store(1, 1, TRUE_END);
    world.clock = 100;
    world.store(0, 1, TRUE_END);
    world.catch_up(0);

    world.databases.insert(0, backup);
    world.clock = 50;
    world.store(0, 2, TRUE_END);
    world.catch_up(0);
}

#[test]
fn cursor_of_another_cluster_starts_again() {
    let mut other = World::new(1);
    other.store(0, 1, TRUE_END);
    other.catch_up(1);
    let mut world = World::new(2);
    world.store(0, 2, TRUE_END);
    world.cursor = other.cursor;
    assert!(world.read_page(|_| {}).losses[0].contains("another cluster"));
    assert!(world.read_page(|_| {}).losses.is_empty());
    world.catch_up(2);
}
