//! The numbers of inbound calls, through the API: blocks, national forms and the Request-URI.

use serde_json::{Value, json};

use crate::explain::CallProbe;
use crate::support::{Node, reserve_rtp_ports};
use crate::trunkless::serve_with;

const CARRIER: &str = "127.0.0.9";

fn explain(node: &Node, call: &Value) -> Value {
    let (status, answer) = node.post("/twirp/tandem.admin.v1.Admin/Explain", call);
    assert_eq!(status, 200, "{answer}");
    answer
}

#[test]
fn block_with_national_numbers() {
    let folder = tempfile::tempdir().expect("a folder");
    reserve_rtp_ports(folder.path(), 8);
    let node = serve_with(folder.path(), "");
    let mut trunk = json!({"numbers": ["+49 30 123400..+49 30 123449"], "allowed_addresses": [CARRIER],
        "number_country": "de"});
    let made = node.sip_api("CreateSIPInboundTrunk", &json!({"trunk": trunk}));
    let id = &made["sip_trunk_id"];
    let rule = json!({"trunk_ids": [id], "rule": {"dispatchRuleCallee": {"roomPrefix": "desk"}}});
    node.sip_api("CreateSIPDispatchRule", &json!({"dispatch_rule": rule}));
    let listed = node.sip_api("ListSIPInboundTrunk", &json!({"numbers": ["+4930123412"]}));
    assert_eq!(listed["items"][0]["number_country"], "DE");

    let carrier = CallProbe::at(CARRIER);
    let call = |to, id| carrier.call(node.sip, "01711234567", to, id);
    assert_eq!(call("030123412", "within"), 200);
    assert_eq!(call("030123450", "beyond"), 404);
    let recorded = explain(&node, &json!({"call_id": "within"}));
    assert_eq!(recorded["room_name"], "desk_+4930123412", "{recorded}");

    let forwarded = json!({"from": "01711234567", "to": "040999999", "source": CARRIER,
        "request_uri": "sip:030123412@tandem.example", "headers": {"Diversion": "<sip:040999999@h>"}});
    let dry_run = explain(&node, &forwarded);
    assert_eq!(dry_run["room_name"], "desk_+4930123412", "{dry_run}");
    assert_eq!(dry_run["attributes"]["sip.phoneNumber"], "+491711234567");
    assert_eq!(dry_run["attributes"]["sip.forwardedFrom"], "+4940999999");
    let cause = dry_run["cause"].as_str().expect("a cause");
    assert!(cause.contains("from the Request-URI"), "{cause}");

    // LiveKit's clients do not know the country, and must not remove it.
    trunk["number_country"].take();
    node.sip_api(
        "UpdateSIPInboundTrunk",
        &json!({"sip_trunk_id": id, "replace": trunk}),
    );
    assert_eq!(explain(&node, &forwarded)["verdict"], "enter");
    let removal = json!({"sip_trunk_id": id, "update": {"number_country": ""}});
    node.sip_api("UpdateSIPInboundTrunk", &removal);
    assert_eq!(explain(&node, &forwarded)["verdict"], "no-trunk");
}

#[test]
fn wrong_country_and_misplaced_block_are_refused() {
    let folder = tempfile::tempdir().expect("a folder");
    reserve_rtp_ports(folder.path(), 8);
    let node = serve_with(folder.path(), "");
    let rule = json!({"numbers": ["+49*30"], "rule": {"dispatchRuleDirect": {"roomName": "desk"}}});
    let trunk = json!({"numbers": ["+4930*"], "number_country": "Germany"});
    for (method, request, field) in [
        (
            "CreateSIPDispatchRule",
            json!({"dispatch_rule": rule}),
            "dispatch_rule.numbers",
        ),
        (
            "CreateSIPInboundTrunk",
            json!({"trunk": trunk}),
            "number_country",
        ),
    ] {
        let (status, error) = node.post(&format!("/twirp/livekit.SIP/{method}"), &request);
        assert_eq!(status, 400, "{error}");
        assert_eq!(error["meta"]["field"], field, "{error}");
    }
}
