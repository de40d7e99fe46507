use prost::Message as _;
use rand::rngs::StdRng;
use rand::{Rng as _, SeedableRng as _};
use tandem_api_base::messages::to_wire::timestamp;
use tandem_api_base::paging::write_token;
use tandem_model::Timestamp;

use super::super::cursor::read;
use super::*;

/// A row of a node's database.
#[derive(Clone, Copy)]
struct Row {
    started: u64,
    table: Table,
    is_match: bool,
}

impl Row {
    fn admitted(started: u64) -> Self {
        Self {
            started,
            table: Table::Calls,
            is_match: true,
        }
    }

    fn call(self) -> wire::Call {
        wire::Call {
            start_time: Some(timestamp(Timestamp {
                unix_nanos: self.started,
            })),
            call_id: "SCL_1".to_owned(),
            refused_at_once: self.table == Table::Refused,
            ..wire::Call::default()
        }
    }
}

#[derive(Clone, Default)]
struct Node {
    /// The earliest first.
    rows: Vec<Row>,
    /// `None` for a search without a bound.
    max_rows: Option<usize>,
}

impl Node {
    /// Takes the page token of a request, and returns the encoded response.
    fn answer(&self, token: &str) -> Vec<u8> {
        let request: PartRequest = read(token).unwrap();
        let counts = request.counts;
        let mut calls = Vec::new();
        let mut stops = Positions::default();
        for table in Table::ALL {
            let count = counts[table];
            let before = request.positions[table].as_ref().map(Position::borrowed);
            let end = before.map_or(u64::MAX, |(started, _)| started.unix_nanos);
            let mut ahead = self.rows[..self.rows.partition_point(|row| row.started < end)]
                .iter()
                .rev()
                .filter(|row| row.table == table);
            let mut last_read = 0;
            let found: Vec<_> = ahead
                .by_ref()
                .take(self.max_rows.unwrap_or(usize::MAX))
                .inspect(|row| last_read = row.started)
                .filter(|row| row.is_match)
                .take(count)
                .map(|row| row.call())
                .collect();
            if found.len() < count && ahead.next().is_some() {
                let unix_nanos = last_read;
                stops[table] = Some(Position::new(Timestamp { unix_nanos }, String::new()));
            }
            calls.extend(found);
        }
        let response = wire::ListCallsResponse {
            calls,
            next_page_token: write_token(&stops),
            ..wire::ListCallsResponse::default()
        };
        response.encode_to_vec()
    }
}

/// All pages of a list.
#[derive(Default)]
struct Export {
    /// The starts of their calls.
    pages: Vec<Vec<u64>>,
    /// The calls that nodes have sent.
    sent: usize,
}

impl Export {
    fn run(nodes: &[Node], limit: usize, order: Order) -> Self {
        let mut export = Self::default();
        let mut token = String::new();
        loop {
            let mut merge = Merge::new(read(&token).unwrap(), limit, order, 0..nodes.len() as u64);
            while let requests @ [_, ..] = &merge.next_round()[..] {
                for (node, request) in requests {
                    let bytes = nodes[*node as usize].answer(&write_token(request));
                    let response = wire::ListCallsResponse::decode(&*bytes).unwrap();
                    export.sent += response.calls.len();
                    let stops = read(&response.next_page_token).unwrap();
                    merge.add(*node, request, response.calls, stops);
                }
            }
            let page = merge.into_page();
            let started = |call| Position::from_call(call).borrowed().0.unix_nanos;
            export.pages.push(page.calls.iter().map(started).collect());
            let Some(next) = page.next else {
                return export;
            };
            token = write_token(&next);
            assert!(export.pages.len() < 2_000, "the list does not advance");
        }
    }
}

/// `place` chooses the node of each call, by its start.
fn nodes_with(count: usize, calls: u64, mut place: impl FnMut(u64) -> usize) -> Vec<Node> {
    let node = Node {
        rows: Vec::new(),
        max_rows: Some(20_000),
    };
    let mut nodes = vec![node; count];
    for started in 1..=calls {
        nodes[place(started)].rows.push(Row::admitted(started));
    }
    nodes
}

#[test]
fn every_match_is_listed_once() {
    for seed in 0..200 {
        let mut dice = StdRng::seed_from_u64(seed);
        let mut nodes = vec![Node::default(); dice.random_range(1..6)];
        let is_bounded = dice.random_bool(0.7);
        for node in &mut nodes {
            node.max_rows = (is_bounded && dice.random_bool(0.8)).then(|| dice.random_range(1..40));
        }
        let [refused, matching] = [(); 2].map(|()| dice.random_range(0.0..1.0));
        let mut matches = Vec::new();
        for started in 1..200 {
            let row = Row {
                started,
                table: Table::ALL[usize::from(dice.random_bool(refused))],
                is_match: dice.random_bool(matching),
            };
            matches.extend(row.is_match.then_some(started));
            // The record and its copy. The first nodes get more.
            let count = nodes.len();
            let places =
                [(); 2].map(|()| dice.random_range(0..count) * dice.random_range(1..=4_usize) / 4);
            for node in BTreeSet::from(places) {
                nodes[node].rows.push(row);
            }
        }
        matches.reverse();
        let limit = dice.random_range(1..60);

        let by_time = Export::run(&nodes, limit, Order::ByTime);
        assert_eq!(by_time.pages.concat(), matches, "seed {seed}");

        let pages = Export::run(&nodes, limit, Order::AdmittedFirst).pages;
        let mut listed = pages.concat();
        listed.sort_by_key(|started| Reverse(*started));
        assert_eq!(listed, matches, "seed {seed}");
        if !is_bounded {
            let lengths = pages.iter().map(Vec::len).filter(|length| *length > 0);
            assert!(
                lengths.eq(matches.chunks(limit).map(<[u64]>::len)),
                "seed {seed}"
            );
        }
    }
}

#[test]
fn export_moves_each_call_about_once() {
    let mut dice = StdRng::seed_from_u64(1);
    let even = nodes_with(25, 20_000, |_| dice.random_range(0..25));
    let one_busy = nodes_with(25, 20_000, |started| (started % 500).min(24) as usize);
    for nodes in [even, one_busy] {
        let export = Export::run(&nodes, 2_000, Order::AdmittedFirst);
        assert_eq!(export.pages.len(), 10);
        assert!(export.sent < 28_000, "{}", export.sent);
    }
}

#[test]
fn stopped_search_ends_the_page_but_not_the_list() {
    let mut nodes = nodes_with(2, 30, |started| usize::from(started == 3));
    nodes[0].max_rows = Some(10);
    for row in &mut nodes[0].rows {
        row.is_match = row.started == 12;
    }
    let export = Export::run(&nodes, 100, Order::AdmittedFirst);
    assert_eq!(export.pages, [vec![], vec![12], vec![3]]);
}

#[test]
fn refused_calls_get_half_of_a_page() {
    let mut nodes = nodes_with(2, 8, |started| started as usize % 2);
    for row in nodes.iter_mut().flat_map(|node| &mut node.rows) {
        row.table = Table::ALL[usize::from(row.started > 3)];
    }
    let export = Export::run(&nodes, 4, Order::AdmittedFirst);
    assert_eq!(export.pages, [[8, 7, 3, 2], [6, 5, 4, 1]]);
}

#[test]
fn call_with_records_at_two_nodes_is_listed_once() {
    let record = |id: &str, reason: &str| wire::Call {
        call_id: id.to_owned(),
        reason: reason.to_owned(),
        ..wire::Call::default()
    };
    let parts = [
        vec![record("SCL_2", "node-lost"), record("SCL_1", "node-lost")],
        vec![record("SCL_2", "caller-hangup")],
    ];
    let mut merge = Merge::new(Cursor::default(), 2, Order::AdmittedFirst, 0..2);
    for ((node, request), calls) in merge.next_round().into_iter().zip(parts) {
        merge.add(node, &request, calls, Positions::default());
    }
    let page = merge.into_page();
    assert!(page.next.is_none());
    assert_eq!(
        page.calls,
        [
            record("SCL_2", "caller-hangup"),
            record("SCL_1", "node-lost")
        ]
    );
}
