//! Every method against every role, and tokens of one API at the other.

use jsonwebtoken::{Algorithm, EncodingKey, Header, encode};
use prost_reflect::DescriptorPool;
use serde_json::{Value, json};

use crate::outbound::Testbed;
use crate::support::Node;
use crate::toll_fraud::bearer;

/// The beginnings of the names of methods that change nothing.
const READS: [&str; 7] = [
    "List",
    "Get",
    "Explain",
    "Export",
    "Diff",
    "Trace",
    "ClusterStatus",
];

/// The methods come from the descriptors, so that a new one cannot be forgotten.
#[test]
fn no_method_exceeds_its_role() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    let pool = DescriptorPool::decode(tandem_wire::DESCRIPTORS).expect("descriptors");
    let body = json!({"room": "r", "room_name": "r", "participant_identity": "i"});
    let mut wrong = Vec::new();
    for service in pool.services() {
        let is_of_sip = ["SIP", "Admin"].contains(&service.name());
        for method in service
            .methods()
            .filter(|method| !method.is_server_streaming())
        {
            let name = method.name();
            let reads = is_of_sip && READS.iter().any(|verb| name.starts_with(verb));
            for (role, is_allowed) in [
                ("none", false),
                ("read", reads),
                ("call", name == "CreateSIPParticipant"),
            ] {
                let path = format!("/twirp/{}/{name}", service.full_name());
                let (status, answer) =
                    node.post_as(&bearer("secret", &json!({role: true})), &path, &body);
                if answer["code"] != "bad_route" && (status != 401) != is_allowed {
                    wrong.push(format!("{name} for {role}: {status}"));
                }
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn tokens_fit_only_their_api() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    let statuses = |(key, secret): (&str, &str), algorithm, (claim, value): (&str, Value)| {
        let mut claims = json!({
            "iss": key, "apikey": key, "exp": 4_000_000_000_u64, "sip": {"admin": true}, "permissions": ["allow_join"],
        });
        claims[claim] = value;
        let token = encode(
            &Header::new(algorithm),
            &claims,
            &EncodingKey::from_secret(secret.as_bytes()),
        )
        .expect("a token");
        let twirp = node.post_as(
            &format!("Bearer {token}"),
            "/twirp/livekit.SIP/ListSIPTrunk",
            &json!({}),
        );
        [twirp.0, node.get_as(&token, "/v2/sip/inbound-gateways").0]
    };
    let (livekit, videosdk) = (("devkey", "secret"), ("videosdk-devkey", "videosdk-secret"));
    for (key, expected) in [(livekit, [200, 401]), (videosdk, [401, 200])] {
        assert_eq!(statuses(key, Algorithm::HS256, ("x", json!(0))), expected);
        assert_eq!(statuses(key, Algorithm::HS384, ("x", json!(0))), [401; 2]);
        for claim in [
            ("exp", Value::Null),
            ("nbf", json!(3_900_000_000_u64)),
            ("x", json!("x".repeat(20_000))),
        ] {
            assert_eq!(statuses(key, Algorithm::HS256, claim), [401; 2]);
        }
    }
    assert_eq!(
        statuses(videosdk, Algorithm::HS256, ("roomId", json!("r"))),
        [401, 403]
    );
}

#[test]
#[ignore = "needs SIPp"]
fn call_grant_replaces_nobody() {
    let testbed = Testbed::new();
    let first = testbed.provider("answer", &[]);
    assert_eq!(testbed.create(&first, &json!({})).0, 200);

    let second = testbed.provider("answer", &[]);
    let dialler = bearer("secret", &json!({"call": true}));
    let request = Testbed::request(second.address, &json!({}));
    let (status, error) = testbed.node.post_as(
        &dialler,
        "/twirp/livekit.SIP/CreateSIPParticipant",
        &request,
    );
    assert_eq!(status, 409, "{error}");
    assert_eq!(error["meta"]["reason"], "identity-taken");
    testbed.await_status("active");

    // The default token has `roomAdmin`.
    assert_eq!(testbed.create(&second, &json!({})).0, 200);
    first.assert_success();
    testbed.remove_callee();
    second.assert_success();
}

#[test]
#[ignore = "needs SIPp"]
fn no_attribute_ties_a_participant_to_another_call() {
    let testbed = Testbed::new();
    let provider = testbed.provider("answer", &[]);
    for name in ["sip.callID", "sip.bridgeID", "sip.referrerCallID"] {
        let (status, error) = testbed.create(
            &provider,
            &json!({"participant_attributes": {name: "SCL_other"}}),
        );
        assert_eq!(status, 400, "{name}: {error}");
    }
    let (_, placed) = testbed.create(&provider, &json!({}));
    let update = |value: &Value| {
        let request =
            json!({"room": "meeting", "identity": "callee", "attributes": {"sip.callID": value}});
        testbed
            .node
            .post("/twirp/livekit.RoomService/UpdateParticipant", &request)
            .0
    };
    assert_eq!(update(&json!("SCL_other")), 400);
    assert_eq!(update(&json!("")), 400);
    assert_eq!(update(&placed["sip_call_id"]), 200, "unchanged");
    testbed.remove_callee();
    provider.assert_success();
}
