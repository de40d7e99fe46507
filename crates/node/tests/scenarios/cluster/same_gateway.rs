//! A callee is called from the gateway of its caller, or else of its room, so that its audio needs no relay.

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, until};

use super::line_provider::dial;
use super::{Cluster, create_rule_everywhere};
use crate::support::twirp_write;
use crate::trunk_monitoring::{scripted_carrier, senders};

#[test]
fn callee_leaves_from_the_gateway_of_its_caller_or_room() {
    let cluster = Cluster::start();
    let carrier = scripted_carrier(false);
    let trunk =
        json!({"address": carrier.address, "numbers": ["+4930111"], "destination_country": "DE"});
    let path = "/twirp/livekit.SIP/CreateSIPOutboundTrunk";
    let trunk = twirp_write(cluster.http(0), path, &json!({"trunk": trunk}));
    let trunk = trunk["sip_trunk_id"].as_str().expect("an id");
    let attributes =
        json!({"tandem.route.forward": "number:+4930222", "tandem.route.trunk": trunk});
    let rule =
        json!({"rule": {"dispatchRuleDirect": {"roomName": "sales"}}, "attributes": attributes});
    create_rule_everywhere(&cluster, &json!({"dispatch_rule": rule}));
    cluster.open_room(1, &json!({"name": "sales"}));
    let gateway_of_call = |index| {
        until("the callee is called", || {
            senders(&carrier, "INVITE").get(index).copied()
        })
    };
    let explained = || -> Value {
        let call = json!({"to": "100", "from": "200", "source": "127.0.0.1"});
        cluster.ask(2, "tandem.admin.v1.Admin/Explain", &call)["cause"].take()
    };
    let assert_explains = |text: &str| {
        let cause = explained();
        assert!(
            cause.as_str().is_some_and(|cause| cause.contains(text)),
            "{cause}"
        );
    };

    let caller = Phone::new(cluster.sip(2), "200", "100", Codec::Pcmu, 440.0);
    caller.invite(1, "");
    assert_eq!(gateway_of_call(0), cluster.ip(2));
    assert_explains("reaches node 3, that call leaves from there too");

    // A call does not wait long for the node that knows its room, so a busy machine may need another try.
    let mut calls = 0;
    until("a requested call leaves from the room's gateway", || {
        assert_eq!(dial(cluster.http(0), trunk, "sales").0, 200);
        calls += 1;
        (gateway_of_call(calls) == cluster.ip(1)).then_some(())
    });

    cluster.tandem(
        0,
        &["region", "route", "set", "DE", "--regions", "region-0"],
    );
    cluster.wait_for_changes_of(0);
    assert_eq!(dial(cluster.http(1), trunk, "sales").0, 200);
    assert_eq!(gateway_of_call(calls + 1), cluster.ip(0));
    assert_explains("leaves from node 1, because the trunk's country route");
}
