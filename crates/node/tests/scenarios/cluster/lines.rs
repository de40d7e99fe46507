//! Registered trunks that change their gateway.

use std::time::{Duration, Instant};

use serde_json::json;
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, until, wait_until};

use super::line_provider::{LineProvider, dial};
use super::{Cluster, create_rule_everywhere};
use crate::route_attempts::set_in_order;
use crate::support::twirp_write;
use crate::trunk_monitoring::registering;

struct Line {
    cluster: Cluster,
    provider: LineProvider,
    trunk: String,
}

impl Line {
    fn start() -> Self {
        let cluster = Cluster::start();
        let provider = LineProvider::start();
        let trunk = provider.trunk(&cluster, registering(&json!({})));
        Self {
            cluster,
            provider,
            trunk,
        }
    }

    fn holder(&self) -> Option<usize> {
        let contact = self.provider.contact()?;
        (0..3).find(|node| self.cluster.ip(*node) == contact)
    }

    fn first_holder(&self) -> usize {
        until("the trunk is registered", || self.holder())
    }

    fn assert_calls_leave_from_holder(&self, asked: usize) {
        let before = self.provider.seen().invites.len();
        let (status, answer) = dial(self.cluster.http(asked), &self.trunk, &format!("r{before}"));
        assert_eq!(status, 200, "{answer}");
        let invite = until("the INVITE arrives", || {
            self.provider.seen().invites.get(before).copied()
        });
        assert!(invite.is_from_contact, "asked at node {asked}");
    }
}

#[test]
fn line_stays_registered_during_restart() {
    let mut line = Line::start();
    let first = line.first_holder();
    for asked in 0..3 {
        line.assert_calls_leave_from_holder(asked);
    }
    line.cluster.stop(first);
    assert!(line.holder().is_some_and(|holder| holder != first));
    line.assert_calls_leave_from_holder((first + 1) % 3);
    line.cluster.restart(first);
    wait_until("the line returns", || line.holder() == Some(first));
    line.assert_calls_leave_from_holder((first + 2) % 3);
    assert_eq!(line.provider.seen().gaps, 0);
}

#[test]
fn line_returns_after_pause_and_crashes() {
    let mut line = Line::start();
    let first = line.first_holder();
    let has_moved = |line: &Line| line.holder().is_some_and(|holder| holder != first);
    line.assert_calls_leave_from_holder((first + 1) % 3);
    line.cluster.signal(first, "STOP");
    wait_until("another gateway registers", || has_moved(&line));
    line.cluster.signal(first, "CONT");
    wait_until("the line returns", || line.holder() == Some(first));
    for asked in 0..3 {
        line.assert_calls_leave_from_holder(asked);
    }

    line.cluster.kill(first);
    let killed = Instant::now();
    wait_until("another gateway registers", || has_moved(&line));
    assert!(killed.elapsed() < Duration::from_secs(5));

    // Only the disk of the third node then has the Contact that is in the way.
    let second = line.first_holder();
    let third = 3 - first - second;
    line.assert_calls_leave_from_holder(third);
    let file = line.cluster.folder(third).join("log/lines");
    let contact = line.cluster.sip(second).to_string();
    wait_until("the Contact is saved", || {
        std::fs::read(&file).is_ok_and(|saved| String::from_utf8_lossy(&saved).contains(&contact))
    });
    line.cluster.kill(third);
    line.cluster.kill(second);
    line.cluster.restart(third);
    line.cluster.restart(first);
    wait_until("the line returns", || line.holder() == Some(first));
}

#[test]
fn lines_of_a_route_set_share_their_gateway() {
    let cluster = Cluster::start();
    let providers = [(); 5].map(|()| LineProvider::start());
    let trunk = |provider: &LineProvider| provider.trunk(&cluster, registering(&json!({})));
    let trunks = providers.each_ref().map(trunk);
    set_in_order(cluster.http(0), &trunks, &json!(null));
    wait_until("one gateway has all lines", || {
        let [first, others @ ..] = providers.each_ref().map(LineProvider::contact);
        first.is_some() && others.iter().all(|other| *other == first)
    });
}

#[test]
fn fallback_leaves_from_gateway_of_line() {
    let line = Line::start();
    let cluster = &line.cluster;
    let other = (line.first_holder() + 1) % 3;
    let inbound = json!({"trunk": {"name": "in", "numbers": ["+4930111"]}});
    let path = "/twirp/livekit.SIP/CreateSIPInboundTrunk";
    twirp_write(cluster.http(0), path, &inbound);
    let attributes = json!({"tandem.wait.music": "default", "tandem.wait.timeout": "1s",
        "tandem.wait.fallback": "number:+4930222", "tandem.wait.trunk": line.trunk});
    let rule = json!({"dispatch_rule": {"attributes": attributes,
        "rule": {"dispatchRuleIndividual": {"roomPrefix": "call"}}}});
    create_rule_everywhere(cluster, &rule);
    let mut phone = Phone::new(
        cluster.sip(other),
        "+4930999",
        "+4930111",
        Codec::Pcmu,
        440.0,
    );
    phone.call();
    let invite = until("the fallback number is called", || {
        line.provider.seen().invites.first().copied()
    });
    assert!(invite.is_from_contact);
}
