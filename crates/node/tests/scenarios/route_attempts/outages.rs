//! Many calls over carriers that fail and return.

use std::collections::HashSet;
use std::net::SocketAddr;
use std::time::{Duration, Instant};

use serde_json::{Value, json};
use tandem_test_kit::{until, wait_until};

use super::carrier::{self, Carrier, Mode};
use super::{ADMIN, call, set, set_in_order, trunk};
use crate::cluster::Cluster;
use crate::support::{Node, post, reserve_rtp_ports};
use crate::toll_fraud::CREATE;

/// Calls a number of its own for each index, with this pause between them, and checks that each callee was reached.
fn dial(nodes: &[SocketAddr], set: &str, indexes: std::ops::Range<usize>, pause: Duration) {
    let began = Instant::now();
    std::thread::scope(|scope| {
        for (position, index) in (0..).zip(indexes) {
            std::thread::sleep((pause * position).saturating_sub(began.elapsed()));
            scope.spawn(move || {
                let mut request = call(set, &format!("+1415555{index:04}"));
                request["room_name"] = format!("room{index}").into();
                request["wait_until_answered"] = true.into();
                let (_, answer) = post(nodes[index % nodes.len()], CREATE, &request).expect("sent");
                assert_eq!(answer["meta"]["reason"], "busy", "{index}: {answer}");
            });
        }
    });
}

fn invites(carriers: &[Carrier]) -> Vec<usize> {
    let count = |carrier: &Carrier| carrier.state().invites.len();
    carriers.iter().map(count).collect()
}

fn assert_rung_once(carriers: &[Carrier], calls: usize) {
    let mut rung = HashSet::new();
    for carrier in carriers {
        for invite in carrier
            .state()
            .invites
            .iter()
            .filter(|invite| invite.has_rung)
        {
            assert!(rung.insert(invite.number.clone()), "{}", invite.number);
        }
    }
    assert_eq!(rung.len(), calls);
}

#[test]
fn two_of_three_carriers_fail_at_fifty_calls_a_second() {
    const PAUSE: Duration = Duration::from_millis(20);
    let data = tempfile::tempdir().expect("a folder");
    // Sixty calls wait at once for the silent carrier, until it counts as failing.
    reserve_rtp_ports(data.path(), 2_000);
    let node = Node::start(data.path(), &[]);
    let carriers = [(); 3].map(|()| carrier::start());
    let target = |(carrier, weight): (&Carrier, u32)| json!({"trunk_id": trunk(node.http, carrier.address, &json!({})), "weight": weight});
    let targets: Vec<_> = carriers.iter().zip([5, 3, 2]).map(target).collect();
    let set = set(node.http, &json!({"routes": [{"targets": targets}]}));
    let nodes = [node.http];

    dial(&nodes, &set, 0..100, PAUSE);
    let healthy = invites(&carriers);
    for (calls, percent) in healthy.iter().zip([50, 30, 20]) {
        assert!(calls.abs_diff(percent) <= 3, "{healthy:?}");
    }

    carriers[0].state().mode = Mode::Unavailable;
    dial(&nodes, &set, 100..300, PAUSE);
    let refusing = invites(&carriers);
    assert!(refusing[0] - healthy[0] < 25, "{refusing:?}");
    assert!(
        (refusing[1] - healthy[1]).abs_diff(120) <= 6,
        "{refusing:?}"
    );

    carriers[1].state().mode = Mode::Silent;
    let silent_since = Instant::now();
    dial(&nodes, &set, 300..900, PAUSE);
    let last = carriers[1].state().invites.last().expect("an INVITE").at;
    assert!(last - silent_since < Duration::from_secs(10));

    for carrier in &carriers {
        carrier.state().mode = Mode::Rings;
    }
    let mut calls = 900;
    let has_rung = |carrier: &Carrier| {
        carrier
            .state()
            .invites
            .last()
            .is_some_and(|one| one.has_rung)
    };
    wait_until("both carriers are used again", || {
        dial(&nodes, &set, calls..calls + 5, PAUSE);
        calls += 5;
        carriers.iter().all(has_rung)
    });
    assert_rung_once(&carriers, calls);
}

#[test]
fn calls_wait_only_if_all_trunks_are_at_their_rate() {
    let cluster = Cluster::start();
    let nodes = [0, 1, 2].map(|node| cluster.http(node));
    let carriers = [(); 3].map(|()| carrier::start());
    carriers[0].state().mode = Mode::Unavailable;
    let paced = json!({"limits": {"calls_per_second": 5}});
    let trunks = carriers
        .each_ref()
        .map(|one| trunk(nodes[0], one.address, &paced));
    let set = set_in_order(nodes[0], &trunks, &Value::Null);
    for node in nodes {
        let path = format!("{ADMIN}/GetRouteSet");
        until("each node has the set", || {
            let found = post(node, &path, &json!({"route_set_id": set}));
            found.ok().filter(|(status, _)| *status == 200)
        });
    }

    dial(&nodes, &set, 0..40, Duration::ZERO);

    assert_rung_once(&carriers, 40);
    for carrier in &carriers[1..] {
        let state = carrier.state();
        assert!(state.invites.len() >= 7, "both trunks carry calls");
        for invites in state.invites.windows(7) {
            assert!(invites[6].at - invites[0].at >= Duration::from_secs(1));
        }
    }
}
