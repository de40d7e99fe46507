//! Every method against grants and roles, and tokens of one API at the other.

use std::io::{Read as _, Write as _};
use std::net::TcpStream;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use jsonwebtoken::{Algorithm, EncodingKey, Header, encode};
use prost_reflect::DescriptorPool;
use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, TIMEOUT};

use crate::direct;
use crate::outbound::Testbed;
use crate::support::{Node, send_request, write_node_config};
use crate::toll_fraud::bearer;

/// The beginnings of the names of methods that change nothing.
const READS: [&str; 9] = [
    "Diagnose",
    "List",
    "Get",
    "Explain",
    "Export",
    "Diff",
    "Trace",
    "Resolve",
    "ClusterStatus",
];

/// Parts of the names of methods that need the role admin.
const OPERATIONS: [&str; 13] = [
    "Key",
    "CreateProject",
    "UpdateProject",
    "Reservations",
    "JoinToken",
    "Rotate",
    "Cluster",
    "Drain",
    "Undrain",
    "Acknowledge",
    "MoveCall",
    "Erase",
    "Compact",
];
/// From the lowest to the highest.
const ROLES: [&str; 4] = ["viewer", "application", "editor", "admin"];

fn is_for_admins(method: &str) -> bool {
    method != "ClusterStatus" && OPERATIONS.iter().any(|part| method.contains(part))
}

/// As at LiveKit, these need the grant `sip.call`, also the one that only lists.
fn is_of_sensitive_input(method: &str) -> bool {
    method.contains("SensitiveInput")
}

fn least_role(service: &str, method: &str) -> &'static str {
    let is_of_sip = ["SIP", "Admin"].contains(&service);
    let is_of_calls = ["Participant", "HangUp", "Stream"]
        .iter()
        .any(|part| method.contains(part));
    if is_for_admins(method) {
        "admin"
    } else if is_of_sensitive_input(method) {
        "application"
    } else if service != "Egress" && READS.iter().any(|verb| method.starts_with(verb)) {
        "viewer"
    } else if is_of_calls || !is_of_sip {
        "application"
    } else {
        "editor"
    }
}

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
            for (grant, is_allowed) in [
                ("none", false),
                (
                    "read",
                    reads && !is_for_admins(name) && !is_of_sensitive_input(name),
                ),
                (
                    "call",
                    name == "CreateSIPParticipant" || is_of_sensitive_input(name),
                ),
            ] {
                let path = format!("/twirp/{}/{name}", service.full_name());
                let (status, answer) =
                    node.post_as(&bearer("secret", &json!({grant: true})), &path, &body);
                if answer["code"] != "bad_route" && (status != 401) != is_allowed {
                    wrong.push(format!("{name} for {grant}: {status}"));
                }
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

/// Creates a key with a role. Returns the `Authorization` values for Twirp, with every grant, for VideoSDK and for Twilio.
fn credentials(node: &Node, role: &str) -> [String; 3] {
    let (_, created) = node.post(
        "/twirp/tandem.admin.v1.Admin/CreateKey",
        &json!({"role": role}),
    );
    let id = created["key"]["id"].as_str().expect("an id");
    let secret = created["secret"].as_str().expect("a secret");
    let claims = json!({
        "iss": id, "apikey": id, "exp": 4_000_000_000_u64, "permissions": ["allow_join"], "sip": {"admin": true, "call": true},
        "video": {"roomCreate": true, "roomList": true, "roomRecord": true, "roomAdmin": true, "room": "r",
            "destinationRoom": "d", "agent": true},
    });
    let key = EncodingKey::from_secret(secret.as_bytes()).expect("a secret");
    let token = encode(&Header::default(), &claims, &key).expect("a token");
    let basic = STANDARD.encode(format!("{id}:{secret}"));
    [format!("Bearer {token}"), token, format!("Basic {basic}")]
}

#[test]
fn every_method_has_a_column_for_each_role() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    let pool = DescriptorPool::decode(tandem_wire::DESCRIPTORS).expect("descriptors");
    let body = json!({"room": "r", "room_name": "r", "destination_room": "d", "participant_identity": "i"});
    let mut wrong = Vec::new();
    for (rank, role) in ROLES.into_iter().enumerate() {
        let [bearer, _, _] = credentials(&node, role);
        for service in pool.services() {
            for method in service.methods() {
                let name = method.name();
                let path = format!("/twirp/{}/{name}", service.full_name());
                let (status, answer) = node.post_as(&bearer, &path, &body);
                let least = least_role(service.name(), name);
                let is_right = if ROLES[..=rank].contains(&least) {
                    status != 401 && status != 403
                } else {
                    status == 403 && answer["meta"]["required_role"] == least
                };
                if answer["code"] != "bad_route" && !is_right {
                    wrong.push(format!("{name} for {role}: {status}"));
                }
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

/// The status with which a node answers the WebSocket handshake of an agent worker.
fn worker_status(node: &Node, authorization: &str) -> String {
    let mut stream = TcpStream::connect(node.http).expect("connects");
    stream.set_read_timeout(Some(TIMEOUT)).expect("set");
    let request = format!(
        "GET /agent HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n\
         Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nAuthorization: {authorization}\r\n\r\n"
    );
    stream.write_all(request.as_bytes()).expect("sent");
    let mut start = [0; "HTTP/1.1 101".len()];
    stream.read_exact(&mut start).expect("a response");
    String::from_utf8_lossy(&start["HTTP/1.1 ".len()..]).into_owned()
}

#[test]
fn roles_bound_workers_hidden_numbers_and_calls() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::serve(&write_node_config(data.path(), "", ""));
    let mut rule = direct("meeting", "");
    rule["dispatch_rule"]["hide_phone_number"] = true.into();
    node.sip_api("CreateSIPDispatchRule", &rule);
    let mut phone = Phone::new(node.sip, "+14155550199", "100", Codec::Pcmu, 440.0);
    phone.call();
    let list_calls = "/twirp/tandem.admin.v1.Admin/ListCalls";
    let (_, listed) = node.post(list_calls, &json!({}));
    let id = listed["calls"][0]["call_id"].as_str().expect("a call");
    let twilio_path = format!("/2010-04-01/Accounts/AC1/Calls/{id}.json");

    for (role, worker, sees_number) in [
        ("viewer", "403", false),
        ("application", "101", false),
        ("editor", "101", true),
        ("admin", "101", true),
    ] {
        let [twirp, videosdk, twilio] = credentials(&node, role);
        assert_eq!(worker_status(&node, &twirp), worker, "{role}");
        for (status, answer) in [
            node.post_as(&twirp, list_calls, &json!({})),
            node.post_as(
                &twirp,
                "/twirp/tandem.admin.v1.Admin/TraceCall",
                &json!({"call": id}),
            ),
            node.get_as(&videosdk, &format!("/v2/sip/call/{id}")),
            node.get_as(&videosdk, "/v2/sip/call?search=4155550"),
            node.get_as(&twilio, &twilio_path),
        ] {
            assert_eq!(status, 200, "{role}: {answer}");
            assert_eq!(
                answer.to_string().contains("4155550"),
                sees_number,
                "{role}: {answer}"
            );
        }
    }

    for (role, status) in [("viewer", 403), ("application", 200)] {
        let [_, _, twilio] = credentials(&node, role);
        let ended = send_request(node.http, "POST", &twilio_path, &twilio, "Status=completed");
        assert_eq!(ended.expect("an answer").0, status, "{role}");
    }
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
            &EncodingKey::from_secret(secret.as_bytes()).expect("a secret"),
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
