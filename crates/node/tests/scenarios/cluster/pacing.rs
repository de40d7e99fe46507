//! Calls above the rate of their trunk.

use std::net::SocketAddr;
use std::time::Duration;

use serde_json::{Value, json};
use tandem_test_kit::{until, wait_until};

use super::Cluster;
use super::line_provider::{LineProvider, dial};
use crate::trunk_monitoring::registering;

/// Requests calls at once, in turn at these nodes, and runs `meanwhile`. Returns the responses.
fn dial_at_once(
    nodes: &[SocketAddr],
    trunk: &str,
    calls: usize,
    meanwhile: impl FnOnce(),
) -> Vec<(u16, Value)> {
    std::thread::scope(|scope| {
        let request = |call: usize| {
            scope.spawn(move || dial(nodes[call % nodes.len()], trunk, &format!("r{call}")))
        };
        let requests: Vec<_> = (0..calls).map(request).collect();
        meanwhile();
        let responses = requests
            .into_iter()
            .map(std::thread::ScopedJoinHandle::join);
        responses.map(|one| one.expect("no panic")).collect()
    })
}

#[test]
fn rate_holds_when_coordinator_crashes() {
    const CALLS: usize = 60;
    let mut cluster = Cluster::start();
    let provider = LineProvider::start();
    // The gateway that registers a trunk also has its queue.
    let mut trunk = registering(&json!({}));
    trunk["limits"] = json!({"calls_per_second": 10});
    let trunk = provider.trunk(&cluster, trunk);
    let contact = until("the trunk is registered", || provider.contact());
    let coordinator = (0..3).find(|node| cluster.ip(*node) == contact);
    let coordinator = coordinator.expect("a node");
    // Without the registration, calls leave from all gateways.
    let plain = json!({"sip_trunk_id": trunk, "update": {"registration": {"enabled": false}}});
    cluster.ask(0, "livekit.SIP/UpdateSIPOutboundTrunk", &plain);
    wait_until("the registration is removed", || {
        provider.contact().is_none()
    });
    let others = [1, 2].map(|step| cluster.http((coordinator + step) % 3));

    let responses = dial_at_once(&others, &trunk, CALLS, || {
        wait_until("calls are placed", || provider.seen().invites.len() >= 25);
        cluster.kill(coordinator);
    });

    for (status, answer) in responses {
        assert_eq!(status, 200, "{answer}");
    }
    wait_until("all INVITEs arrive", || {
        provider.seen().invites.len() == CALLS
    });
    for invites in provider.seen().invites.windows(12) {
        assert!(invites[11].at - invites[0].at >= Duration::from_secs(1));
    }
}

#[test]
fn full_queue_refuses() {
    let cluster = Cluster::start();
    let provider = LineProvider::start();
    let nodes = [0, 1, 2].map(|node| cluster.http(node));
    for (max_queue_time, least) in [("2s", 4), ("0s", 1)] {
        let trunk = json!({"limits": {"calls_per_second": 2}, "max_queue_time": max_queue_time});
        let trunk = provider.trunk(&cluster, trunk);
        let responses = dial_at_once(&nodes, &trunk, 18, || ());
        let (placed, refused): (Vec<_>, Vec<_>) = responses.iter().partition(|one| one.0 == 200);
        assert!(
            placed.len() >= least && !refused.is_empty(),
            "{responses:?}"
        );
        for (status, error) in refused {
            assert_eq!(*status, 429, "{error}");
            assert_eq!(error["meta"]["reason"], "calls-per-second");
        }
    }
}
