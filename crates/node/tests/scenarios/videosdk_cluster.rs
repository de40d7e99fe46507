//! The VideoSDK API through a node that does not lead the cluster and does not have the call.

use std::net::SocketAddr;

use serde_json::{Value, json};
use tandem_test_kit::{require, until};

use crate::cluster::Cluster;
use crate::outbound::Provider;
use crate::receiver::Receiver;
use crate::support::{send_request, twirp_write, write_with_retry};
use crate::videosdk::manager;

const NUMBERS: [&str; 2] = ["+14155551234", "+14155555678"];

fn v2(http: SocketAddr, method: &str, path: &str, body: &Value) -> (u16, Value) {
    let body = if body.is_null() {
        String::new()
    } else {
        body.to_string()
    };
    let path = format!("/v2/sip/{path}");
    send_request(http, method, &path, &manager(), &body).expect("it answers")
}

/// Writes through a node, again while the cluster has no leader.
fn written(http: SocketAddr, method: &str, path: &str, body: &Value) -> (u16, Value) {
    write_with_retry(http, method, &format!("/v2/sip/{path}"), &manager(), body)
}

/// Returns VideoSDK's example of *Update Routing Rule*, without the fields for the other direction.
fn example() -> Value {
    let file = include_str!("../../../api/api/tests/api/videosdk/update_routing_rule.json");
    serde_json::from_str(file).expect("JSON")
}

#[test]
fn routing_rule_changed_through_follower() {
    let cluster = Cluster::start();
    let leader = until("a leader is elected", || cluster.leader());
    let follower = (0..3).find(|node| *node != leader).expect("three nodes");
    let through = cluster.http(follower);
    let gateway = json!({"name": "in", "numbers": NUMBERS});
    let (status, gateway) = written(through, "POST", "inbound-gateways", &gateway);
    assert_eq!(status, 200, "{gateway}");
    let wanted = json!({"name": "in", "type": "inbound", "phoneNumbers": [NUMBERS[0]]});
    let (status, rule) = written(through, "POST", "routing-rule", &wanted);
    assert_eq!(status, 201, "{rule}");
    let path = format!("routing-rule/{}", rule["id"].as_str().expect("an id"));

    let (status, now) = written(through, "PATCH", &path, &example());
    assert_eq!(status, 200, "{now}");
    for (name, value) in example().as_object().expect("an object") {
        match name.as_str() {
            "phoneNumbers" => assert_eq!(now["numbers"], *value),
            "room" => assert_eq!(
                now["room"],
                json!({"type": "dynamic", "prefix": "blank", "id": null, "pin": null})
            ),
            name => assert_eq!(now[name], *value, "{name}"),
        }
    }
    // Every node returns the changed rule.
    for node in 0..3 {
        until("the change is at every node", || {
            let (status, read) = v2(cluster.http(node), "GET", &path, &Value::Null);
            (status == 200 && read == now).then_some(())
        });
    }

    let other = json!({"name": "other", "type": "inbound", "phoneNumbers": []});
    let (status, other) = written(through, "POST", "routing-rule", &other);
    assert_eq!(status, 201, "{other}");
    let other = format!("routing-rule/{}", other["id"].as_str().expect("an id"));
    for (path, body, status, expected) in [
        (&path, json!({}), 400, "No editable fields provided"),
        (
            &path,
            json!({"includeHeaders": "SOME"}),
            400,
            "includeHeaders must be one of",
        ),
        (
            &path,
            json!({"phoneNumbers": ["+19995550100"]}),
            400,
            "+19995550100",
        ),
        (
            &other,
            json!({"phoneNumbers": [NUMBERS[0]]}),
            400,
            "already attached",
        ),
        (
            &path,
            json!({"headers": {"X-Customer-Id": "cust_42"}}),
            400,
            "outbound rules only",
        ),
        (
            &"routing-rule/rr_none".to_owned(),
            example(),
            404,
            "Routing rule not found",
        ),
    ] {
        let (found, error) = written(through, "PATCH", path, &body);
        assert_eq!(found, status, "{error}");
        assert_eq!(error["statusCode"], status, "{error}");
        let text = error["message"].as_str().expect("a message");
        assert!(text.contains(expected), "{text}");
    }
    let (_, read) = v2(through, "GET", &path, &Value::Null);
    assert_eq!(read, now);
}

#[test]
#[ignore = "needs SIPp"]
fn call_managed_through_another_node() {
    require("sipp");
    let cluster = Cluster::start();
    let (at, far) = (cluster.http(0), cluster.http(1));
    let folder = cluster.folder(0);
    let number = "+4930111";
    // The call leaves from node 0, in whose region the route of its country ends.
    cluster.tandem(
        0,
        &[
            "region",
            "route",
            "set",
            "DE",
            "--regions",
            "region-0",
            "--never-leave",
        ],
    );
    let place = |provider: &Provider| {
        let trunk = json!({"trunk": {
            "name": "out", "address": provider.address.to_string(), "numbers": [number], "destination_country": "DE",
            "transport": "SIP_TRANSPORT_UDP",
        }});
        let trunk = twirp_write(at, "/twirp/livekit.SIP/CreateSIPOutboundTrunk", &trunk);
        let wanted = json!({"name": "out", "type": "outbound", "phoneNumbers": [number]});
        let (status, rule) = written(at, "POST", "routing-rule", &wanted);
        assert_eq!(status, 201, "{rule}");
        let path = format!("routing-rule/{}", rule["id"].as_str().expect("an id"));
        until("the requested node knows the rule", || {
            let (status, _) = v2(far, "GET", &path, &Value::Null);
            (status == 200).then_some(())
        });
        let call = json!({
            "sipCallTo": "+4930222", "sipCallFrom": number, "routingRuleId": rule["id"],
            "destinationRoomId": "meeting", "waitUntilAnswered": true,
        });
        let (status, placed) = until("a gateway takes the call", || {
            let (status, placed) = v2(far, "POST", "call", &call);
            (status != 503).then_some((status, placed))
        });
        assert_eq!(status, 200, "{placed}");
        (rule, trunk, placed["data"]["callId"].clone())
    };

    let receiver = Receiver::start();
    let webhook = json!({"url": receiver.url(), "events": [
        "call-started", "call-update", "call-answered", "call-transfer-initiated", "call-transfer-accepted",
        "call-transferring", "call-transferred", "call-hangup", "call-missed",
    ]});
    let leader = until("a leader is elected", || cluster.leader());
    let (status, made) = written(cluster.http(leader), "POST", "webhooks", &webhook);
    assert_eq!(status, 200, "{made}");
    until("the gateway's node knows the webhook", || {
        let (_, page) = v2(at, "GET", "webhooks", &Value::Null);
        (page["pageInfo"]["total"] == 1).then_some(())
    });

    let provider = Provider::play(&folder, "transfer", &[("told", "200 OK")]);
    let (rule, trunk, call) = place(&provider);
    let path = format!("call/{}", call.as_str().expect("an id"));
    let (status, read) = v2(far, "GET", &path, &Value::Null);
    assert_eq!(status, 200, "{read}");
    // The record of an outbound call names its rule and gateway.
    assert_eq!(
        (&read["data"]["ruleId"], &read["data"]["ruleName"]),
        (&rule["id"], &json!("out"))
    );
    assert_eq!(read["data"]["gatewayId"], trunk["sip_trunk_id"]);
    assert_eq!(read["data"]["region"], "region-0");
    let transfer = json!({"callId": call, "transferTo": "sip:boss@example.test"});
    let (status, moved) = v2(far, "POST", "call/transfer", &transfer);
    assert_eq!(status, 200, "{moved}");
    assert_eq!(moved["data"]["status"], "transferred");
    provider.assert_success();
    // The node with the call has sent all events, in order.
    for (event, status) in [
        ("call-started", "initiated"),
        ("call-update", "ringing"),
        ("call-answered", "answered"),
        ("call-transfer-initiated", "transfer-initiated"),
        ("call-transfer-accepted", "transfer-accepted"),
        ("call-transferring", "transferring"),
        ("call-transferred", "transferred"),
        ("call-hangup", "ended"),
    ] {
        let received = receiver.next();
        assert_eq!(received["webhookType"], event, "{received}");
        assert_eq!(received["data"]["status"], status, "{received}");
        assert_eq!(
            (&received["data"]["callId"], &received["data"]["ruleId"]),
            (&call, &rule["id"])
        );
    }
    let (status, error) = until("the call has ended", || {
        let (status, error) = v2(far, "POST", "call/transfer", &transfer);
        (status == 409).then_some((status, error))
    });
    assert_eq!(
        (status, &error["message"]),
        (409, &json!("the call has ended"))
    );
    let (status, ended) = v2(far, "POST", "call/end", &json!({"callId": call}));
    assert_eq!((status, &ended["data"]["status"]), (200, &json!("ended")));
    check_resending(&cluster, &receiver, call.as_str().expect("an id"));
}

/// The first node has the eight events of the call, and the operator asks the others.
fn check_resending(cluster: &Cluster, receiver: &Receiver, call: &str) {
    let resend = |state: &str, status: u16| {
        until(state, || {
            let list = cluster.tandem(1, &["webhook", "list", "--state", state]);
            (list.matches("EV_").count() == 8).then_some(())
        });
        receiver.answer_with(status);
        cluster.tandem(2, &["webhook", "resend", "--state", state, "--call", call]);
        [(); 8].map(|()| receiver.next())
    };
    let refused = resend("delivered", 404);
    assert_eq!(resend("failed", 204), refused);
    let id = refused[0]["id"].as_str().expect("an id");
    assert!(
        cluster
            .tandem(0, &["webhook", "show", id])
            .contains(r#""webhookType":"call-started""#)
    );
}
