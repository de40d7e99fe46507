//! The ledgers and routers of many nodes, whose reports arrive at once.

use std::collections::{BTreeMap, BTreeSet};

use tandem_consensus::NodeId;
use tandem_membership::nodes::Incarnation;
use tandem_model::{ProjectId, Quota, SpeechLimits, SpeechUsage};

use super::{NOON, call, ledger, over_wire};
use crate::count::{Headroom, Limits};
use crate::ledger::{Ledger, Report, ReportKind};
use crate::router::{BACKUP_DELAY_MS, Router, SUMMARY_DELAY_MS, Topology};
use crate::{Budget, QuotaOwner, Totals, from_wire, to_wire};

const NODES: u32 = 25;
const COLLECTOR: NodeId = 0;

struct Cluster {
    ledgers: BTreeMap<NodeId, Ledger>,
    routers: BTreeMap<NodeId, Router>,
    quota: Quota,
    voters: BTreeSet<NodeId>,
    /// A node that seems reachable, and does not answer.
    silent: Option<NodeId>,
    requests: u32,
    now: u64,
}

fn owner() -> QuotaOwner {
    QuotaOwner::Project(ProjectId::from_random(1))
}

fn daily(calls_per_day: u32) -> Quota {
    Quota {
        calls_per_day,
        ..Quota::default()
    }
}

fn at_once(concurrent_calls: u32) -> Quota {
    Quota {
        concurrent_calls,
        ..Quota::default()
    }
}

/// The node at which a call arrives. The first calls avoid the collector.
fn node_of(number: u32) -> NodeId {
    ((number + 2) % NODES).into()
}

impl Cluster {
    fn new(quota: Quota) -> Self {
        Self {
            ledgers: (0..NODES.into()).map(|node| (node, ledger(node))).collect(),
            routers: BTreeMap::new(),
            quota,
            voters: BTreeSet::new(),
            silent: None,
            requests: 0,
            now: NOON,
        }
    }

    fn ledger(&mut self, node: NodeId) -> &mut Ledger {
        self.ledgers.get_mut(&node).expect("a node")
    }

    fn begin(&mut self, number: u32) -> bool {
        let now = self.now;
        let budget = Budget {
            owner: owner(),
            quota: self.quota,
        };
        let admitted = self
            .ledger(node_of(number))
            .admit(&call(number), &[budget], now);
        self.settle();
        admitted.is_ok()
    }

    fn end(&mut self, number: u32) {
        let now = self.now;
        self.ledger(node_of(number)).end(&call(number), now);
        self.settle();
    }

    /// Returns how many of these calls are admitted. They stay live.
    fn dial(&mut self, numbers: std::ops::Range<u32>) -> usize {
        numbers.filter(|number| self.begin(*number)).count()
    }

    fn wait(&mut self, millis: u64) {
        self.now += millis;
        self.settle();
    }

    fn set_quota(&mut self, quota: Quota) {
        self.quota = quota;
        self.ledgers.values_mut().for_each(Ledger::review);
        self.settle();
    }

    fn calls_known_at(&self, node: NodeId) -> u64 {
        self.ledgers[&node].totals(&owner(), self.now).calls
    }

    fn settle(&mut self) {
        for _ in 0..10 {
            let before = self.requests;
            for node in Vec::from_iter(self.ledgers.keys().copied()) {
                if Some(node) != self.silent {
                    self.send(node);
                }
            }
            if self.requests == before {
                return;
            }
        }
        panic!("the nodes keep sending");
    }

    fn send(&mut self, node: NodeId) {
        let now = self.now;
        let mut topology = Topology::new(node, self.voters.clone());
        for peer in self.ledgers.keys().filter(|peer| **peer != node) {
            topology.add(*peer, Incarnation(1));
        }
        let limits = Some(Limits::new(self.quota));
        let ledger = self.ledgers.get_mut(&node).expect("a node");
        let router = self.routers.entry(node).or_default();
        for report in router.route(ledger, &topology, |_| limits, now) {
            if report.kind != ReportKind::Collect {
                self.deliver(node, report, topology.peers().keys().copied());
                continue;
            }
            self.deliver(node, report, topology.collector());
            if topology.collector() == self.silent {
                let ledger = self.ledgers.get_mut(&node).expect("a node");
                let router = self.routers.entry(node).or_default();
                router.bypass_collector(ledger, now);
            }
        }
    }

    fn deliver(&mut self, from: NodeId, report: Report, to: impl IntoIterator<Item = NodeId>) {
        let now = self.now;
        let sent = to_wire::report(report, now);
        for node in to {
            self.requests += 1;
            if Some(node) == self.silent {
                continue;
            }
            let report = from_wire::report(sent.clone(), now);
            let reply = self.ledger(node).reply(&report, now);
            self.ledger(node).merge(report);
            self.ledger(from).merge(over_wire(reply, now));
        }
    }
}

#[test]
fn unlimited_owner_is_only_backed_up() {
    let mut cluster = Cluster::new(Quota::default());
    cluster.dial(0..100);
    assert_eq!(cluster.requests, 0);
    cluster.wait(BACKUP_DELAY_MS);
    assert_eq!(cluster.calls_known_at(COLLECTOR), 100);
    cluster.wait(10 * SUMMARY_DELAY_MS);
    assert_eq!(cluster.requests, NODES);
}

#[test]
fn change_below_half_of_a_limit_is_one_request() {
    for quota in [daily(101), at_once(3)] {
        let mut cluster = Cluster::new(quota);
        for number in 0..50 {
            assert!(cluster.begin(number));
            cluster.end(number);
        }
        assert_eq!(cluster.requests, 100);
    }
}

#[test]
fn limits_are_exact() {
    for limit in [1, 2, 7, 24, 60] {
        let per_second = Quota {
            calls_per_second: limit,
            ..Quota::default()
        };
        for quota in [daily(limit), at_once(limit), per_second] {
            assert_eq!(Cluster::new(quota).dial(0..100), limit as usize);
        }
    }
}

#[test]
fn new_limit_counts_earlier_calls_of_a_lost_node() {
    let mut cluster = Cluster::new(Quota::default());
    cluster.dial(0..3);
    cluster.wait(BACKUP_DELAY_MS);
    cluster.ledgers.remove(&node_of(0));
    cluster.dial(3..6);
    cluster.set_quota(daily(8));
    assert_eq!(cluster.dial(6..20), 2);
}

#[test]
fn first_limit_does_not_wait_for_the_collector() {
    let mut cluster = Cluster::new(Quota::default());
    cluster.dial(0..6);
    cluster.quota = at_once(6);
    for node in (0..6).map(node_of) {
        cluster.ledger(node).review();
        cluster.send(node);
    }
    assert_eq!(cluster.calls_known_at(node_of(20)), 6);
}

#[test]
fn lowered_limit_is_exact() {
    let mut cluster = Cluster::new(daily(1_000));
    cluster.dial(0..6);
    cluster.set_quota(daily(6));
    assert_eq!(cluster.dial(6..20), 0);
}

#[test]
fn limit_holds_without_the_collector() {
    let mut cluster = Cluster::new(daily(10));
    cluster.dial(0..4);
    cluster.silent = Some(COLLECTOR);
    assert_eq!(cluster.dial(4..20), 6);
}

#[test]
fn ended_calls_free_their_places_at_all_nodes() {
    let mut cluster = Cluster::new(at_once(10));
    cluster.dial(0..10);
    (0..10).for_each(|number| cluster.end(number));
    assert_eq!(cluster.dial(10..24), 10);
}

#[test]
fn drop_from_the_limit_to_zero_frees_the_place_at_all_nodes() {
    let mut cluster = Cluster::new(at_once(1));
    for number in 0..5 {
        assert!(cluster.begin(number), "call {number}");
        cluster.end(number);
    }
}

#[test]
fn counts_of_voters_outlast_the_quorum() {
    let mut cluster = Cluster::new(daily(10));
    cluster.voters = BTreeSet::from([0, 1, 2]);
    // These calls arrive at the nodes 0 and 1.
    assert_eq!(cluster.dial(23..25), 2);
    cluster.ledgers.retain(|node, _| *node > 1);
    assert_eq!(cluster.dial(0..20), 8);
}

#[test]
fn collector_passes_counts_on_once() {
    let mut cluster = Cluster::new(daily(100));
    cluster.dial(0..10);
    cluster.wait(SUMMARY_DELAY_MS);
    assert_eq!(cluster.calls_known_at(node_of(20)), 10);
    cluster.wait(SUMMARY_DELAY_MS);
    assert_eq!(cluster.requests, 10 + NODES - 1);
}

#[test]
fn talk_time_and_speech_use_up_headroom() {
    let minutes = Limits::new(Quota {
        minutes_per_day: 1,
        ..Quota::default()
    });
    let transcription = Limits::default().with_speech(SpeechLimits {
        transcription_minutes_per_day: 1,
        ..SpeechLimits::default()
    });
    let characters = Limits::default().with_speech(SpeechLimits {
        speech_characters_per_day: 60_000,
        ..SpeechLimits::default()
    });
    let totals = |used| Totals {
        talk_ms: used,
        speech: SpeechUsage {
            transcription_ms: used,
            speech_characters: used,
        },
        ..Totals::default()
    };
    for limits in [minutes, transcription, characters] {
        assert_eq!(limits.headroom(totals(29_999)), Headroom::Ample);
        assert_eq!(limits.headroom(totals(30_000)), Headroom::Low);
    }
}
