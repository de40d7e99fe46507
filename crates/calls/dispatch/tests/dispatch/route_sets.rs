//! The order of a route set's trunks, and the circuit breaker of a trunk.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_catalog::{ClusterCatalog, Event, ProjectCatalog};
use tandem_dispatch::route_sets::{all_trunks, called_number, trunks_of};
use tandem_dispatch::{AttemptOutcome, CircuitBreaker, LineGroups};
use tandem_model::{
    OutboundTrunk, OutboundTrunkSpec, PhoneNumber, PrefixRoute, Registration, Revision, RouteSet,
    RouteSetSpec, RouteTarget, Stamps, TrunkId, TrunkOptions,
};

fn id(text: &str) -> TrunkId {
    TrunkId::try_new(text).expect("an id")
}

/// Targets are id, priority and weight.
fn route(prefix: &str, targets: &[(&str, u16, u16)]) -> PrefixRoute {
    let target = |(name, priority, weight): &(&str, u16, u16)| RouteTarget {
        id: id(name),
        priority: *priority,
        weight: *weight,
    };
    PrefixRoute {
        prefix: prefix.into(),
        targets: targets.iter().map(target).collect(),
    }
}

/// The German trunks `a` to `d`, and the sets `set` and `inner`.
fn catalog(routes: Vec<PrefixRoute>) -> ProjectCatalog {
    let trunks = ["a", "b", "c", "d"].map(|name| {
        Event::OutboundTrunkCreated(Arc::new(OutboundTrunk {
            id: id(name),
            stamps: Stamps::default(),
            is_guarded: false,
            spec: OutboundTrunkSpec {
                numbers: vec![PhoneNumber::new("+4930901820")],
                ..OutboundTrunkSpec::default()
            },
        }))
    });
    let inner = vec![route("", &[("c", 0, 1), ("d", 0, 3)])];
    let sets = [("inner", inner), ("set", routes)].map(|(name, routes)| {
        Event::RouteSetCreated(Arc::new(RouteSet {
            id: id(name),
            stamps: Stamps::default(),
            spec: RouteSetSpec {
                routes,
                ..RouteSetSpec::default()
            },
        }))
    });
    ProjectCatalog::default().assuming(&Vec::from_iter(trunks.into_iter().chain(sets)))
}

fn order(catalog: &ProjectCatalog, dialled: &str, turn: u64) -> String {
    let set = catalog.route_set(&id("set")).expect("the set");
    let number = called_number(catalog, set, &PhoneNumber::new(dialled));
    let trunks = trunks_of(catalog, set, &number, turn);
    trunks.iter().map(|trunk| trunk.id.as_str()).collect()
}

#[test]
fn longest_prefix_then_priority() {
    let catalog = catalog(vec![
        route("+49", &[("a", 1, 9), ("b", 0, 1)]),
        route("+4930", &[("c", 0, 1)]),
        route("+91", &[("b", 0, 1)]),
        route("", &[("d", 0, 1)]),
    ]);
    for (dialled, expected) in [
        ("+4940123456", "ba"),
        ("+4930123456", "c"),
        ("030123456", "c"),
        ("004940123456", "ba"),
        ("+14155550100", "d"),
        ("911", "d"),
        ("reception", "d"),
    ] {
        assert_eq!(order(&catalog, dialled, 7), expected, "{dialled}");
    }
    let set = catalog.route_set(&id("set")).expect("the set");
    let all = all_trunks(&catalog, set);
    let all: String = all.iter().map(|trunk| trunk.id.as_str()).collect();
    assert_eq!(all, "dbac");
}

#[test]
fn no_route_without_default() {
    let catalog = catalog(vec![route("+49", &[("a", 0, 1)])]);
    assert_eq!(order(&catalog, "+14155550100", 0), "");
}

#[test]
fn trunk_of_two_sets_is_tried_once() {
    let catalog = catalog(vec![route("", &[("c", 0, 1), ("inner", 1, 1)])]);
    assert_eq!(order(&catalog, "+14155550100", 0), "cd");
}

#[test]
fn weights_hold_among_the_remaining_trunks() {
    let catalog = catalog(vec![route(
        "",
        &[("a", 0, 5), ("b", 0, 1), ("inner", 0, 4)],
    )]);
    for start in [0, 12_345, u64::MAX - 50] {
        for (skipped, percents) in [('x', [50, 10, 10, 30]), ('a', [0, 20, 20, 60])] {
            let turns = (0..200).map(|turn| start.wrapping_add(turn));
            let orders = turns.map(|turn| order(&catalog, "+14155550100", turn));
            let chosen: Vec<_> = orders
                .filter_map(|order| order.chars().find(|trunk| *trunk != skipped))
                .collect();
            for (trunk, percent) in "abcd".chars().zip(percents) {
                let calls = chosen.iter().filter(|one| **one == trunk).count();
                assert!(calls.abs_diff(2 * percent) <= 6, "{trunk}: {calls} of 200");
            }
        }
    }
}

fn seconds(count: u64) -> Duration {
    Duration::from_secs(count)
}

fn failing(outcome: AttemptOutcome, now: Instant) -> CircuitBreaker {
    let mut breaker = CircuitBreaker::default();
    for _ in 0..3 {
        assert!(breaker.allows_call(now));
        breaker.end_attempt(outcome, now);
    }
    assert!(!breaker.allows_call(now));
    breaker
}

#[test]
fn refusing_trunk_gets_one_trial_call_at_a_time() {
    let start = Instant::now();
    let mut breaker = failing(AttemptOutcome::Refused, start);
    assert!(!breaker.wants_probes());
    assert!(breaker.allows_call(start + seconds(5)));
    breaker.begin_attempt(start + seconds(5));
    assert!(!breaker.allows_call(start + seconds(9)));
    breaker.end_attempt(AttemptOutcome::Served, start + seconds(6));
    assert!(!breaker.is_open());
}

#[test]
fn silent_trunk_gets_a_trial_call_when_it_answers_again() {
    let start = Instant::now();
    let mut breaker = failing(AttemptOutcome::Silent, start);
    assert!(breaker.wants_probes());
    breaker.note_probe(false);
    assert!(!breaker.allows_call(start + seconds(299)));
    assert!(breaker.allows_call(start + seconds(300)));
    breaker.note_probe(true);
    assert!(breaker.allows_call(start + seconds(10)));
    breaker.begin_attempt(start + seconds(10));
    breaker.note_probe(true);
    assert!(!breaker.allows_call(start + seconds(39)));
}

#[test]
fn answered_probes_alone_do_not_bring_calls_back() {
    let start = Instant::now();
    let mut breaker = failing(AttemptOutcome::Silent, start);
    breaker.note_probe(true);
    assert!(!breaker.allows_call(start + seconds(29)));
    breaker.begin_attempt(start + seconds(30));
    breaker.end_attempt(AttemptOutcome::Silent, start + seconds(32));
    assert!(!breaker.allows_call(start + seconds(89)));
    assert!(breaker.allows_call(start + seconds(90)));
}

/// The groups of the lines with these ids, each as its ids in one text. The first letter of an id is its provider.
fn line_groups(routes: &[&[&str]]) -> Vec<String> {
    let lines: BTreeSet<&str> = routes.iter().copied().flatten().copied().collect();
    let trunks = lines.iter().map(|name| {
        let options = TrunkOptions {
            registration: Some(Registration::default()),
            ..TrunkOptions::default()
        };
        Event::OutboundTrunkCreated(Arc::new(OutboundTrunk {
            id: id(name),
            stamps: Stamps::default(),
            is_guarded: false,
            spec: OutboundTrunkSpec {
                address: name[..1].into(),
                options: options.boxed(),
                ..OutboundTrunkSpec::default()
            },
        }))
    });
    let routes = routes.iter().zip(1..).map(|(names, prefix)| {
        let targets: Vec<_> = names.iter().map(|name| (*name, 0, 1)).collect();
        route(&format!("+{prefix}"), &targets)
    });
    let set = Event::RouteSetCreated(Arc::new(RouteSet {
        id: id("set"),
        stamps: Stamps::default(),
        spec: RouteSetSpec {
            routes: routes.collect(),
            ..RouteSetSpec::default()
        },
    }));
    let groups = LineGroups::of(&ClusterCatalog::restored(Revision(1), trunks.chain([set])));
    let mut by_key = BTreeMap::<String, String>::new();
    for name in lines {
        let key = groups.key(&id(name)).to_owned();
        by_key.entry(key).or_default().push_str(name);
    }
    by_key.into_values().collect()
}

#[test]
fn lines_are_spread_beside_their_reserves() {
    assert_eq!(line_groups(&[&["a1", "b1"], &["a2"]]), ["a1b1", "a2"]);
    assert_eq!(line_groups(&[&["a1", "c1"], &["b1", "c1"]]), ["a1b1c1"]);
    assert_eq!(line_groups(&[&["a1", "a2", "a3"]]), ["a1a2a3"]);
    assert_eq!(line_groups(&[&["a1", "a2", "a3", "a4"]]), ["a1a3", "a2a4"]);
    assert_eq!(
        line_groups(&[&["a1", "a2", "a3", "b1", "b2"]]),
        ["a1a3b2", "a2b1"]
    );
}
