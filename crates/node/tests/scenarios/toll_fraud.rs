//! Allowed destinations and quotas of trunks, keys and tokens.

use std::net::SocketAddr;
use std::process::Command;

use jsonwebtoken::{EncodingKey, Header, encode};
use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, SipSocket, response, until};

use crate::cluster::Cluster;
use crate::direct;
use crate::hostile::{SDP, ended};
use crate::receiver::Receiver;
use crate::support::{Node, TANDEM, post, send_request, twirp_write, write_node_config};

pub(crate) const CREATE: &str = "/twirp/livekit.SIP/CreateSIPParticipant";
const PREMIUM: &str = "+19005550123";
const ORDINARY: &str = "+14155550100";

/// A provider that only answers when the test tells it to.
pub(crate) struct Carrier(SipSocket);

impl Carrier {
    pub(crate) fn new() -> Self {
        Self(SipSocket::localhost())
    }

    pub(crate) fn address(&self) -> SocketAddr {
        self.0.address()
    }

    /// Creates a trunk to this provider, and returns its id.
    fn trunk(&self, http: SocketAddr, limits: &Value) -> String {
        let trunk = json!({"address": self.address(), "numbers": ["+15550100"], "limits": limits});
        let created = twirp_write(
            http,
            "/twirp/livekit.SIP/CreateSIPOutboundTrunk",
            &json!({"trunk": trunk}),
        );
        created["sip_trunk_id"].as_str().expect("an id").to_owned()
    }

    /// Accepts INVITEs until one is acknowledged.
    pub(crate) fn accept(&self) {
        let lines = format!(
            "Contact: <sip:{}>\r\nContent-Type: application/sdp\r\n",
            self.address()
        );
        let body = format!("Content-Length: {}\r\n\r\n{SDP}", SDP.len());
        loop {
            let (request, node) = self.0.receive();
            if request.bytes().starts_with(b"ACK") {
                return;
            }
            let answer = response(&request, "200 OK", ";tag=b", &lines)
                .replace("Content-Length: 0\r\n\r\n", &body);
            self.0.send(answer, node);
        }
    }

    /// Answers the next INVITE, and returns its text once the answer is acknowledged.
    pub(crate) fn refuse(&self, status: &str, lines: &str) -> String {
        let mut invite = None;
        loop {
            let (request, node) = self.0.receive();
            if request.bytes().starts_with(b"INVITE") {
                let text = String::from_utf8_lossy(request.bytes()).into_owned();
                if *invite.get_or_insert_with(|| text.clone()) == text {
                    self.0
                        .send(response(&request, status, ";tag=b", lines), node);
                }
            } else if let Some(invite) = invite {
                return invite;
            }
        }
    }
}

/// The Authorization header for a token of `devkey` with this SIP grant.
pub(crate) fn bearer(secret: &str, sip: &Value) -> String {
    let claims = json!({"iss": "devkey", "exp": 4_000_000_000_u64, "sip": sip});
    let token = encode(
        &Header::default(),
        &claims,
        &EncodingKey::from_secret(secret.as_bytes()).expect("a secret"),
    );
    format!("Bearer {}", token.expect("a token"))
}

fn request(trunk: &str, number: &str) -> Value {
    json!({"sip_trunk_id": trunk, "sip_call_to": number, "sip_number": "+15550100", "room_name": "meeting"})
}

/// The status and the reason code of a response.
fn outcome((status, body): (u16, Value)) -> String {
    format!(
        "{status} {}",
        body["meta"]["reason"].as_str().unwrap_or("ok")
    )
}

#[test]
fn premium_numbers_leave_by_no_field() {
    let (data, carrier) = (tempfile::tempdir().expect("a folder"), Carrier::new());
    let node = Node::start(data.path(), &[]);
    let (trunk, host) = (carrier.trunk(node.http, &Value::Null), carrier.address());
    let uri = format!("sip:{PREMIUM}@{host}");
    for fields in [
        json!({"sip_call_to": "011 881 6123 45678"}),
        json!({"sip_call_to": "9005550123", "sip_number": "+4930123", "destination": {"country": "DE"}}),
        json!({"sip_call_to": PREMIUM, "sip_trunk_id": "", "trunk": {"hostname": host}}),
        json!({"sip_request_uri": {"raw": uri}}),
        json!({"sip_to_header": {"raw": uri}}),
        json!({"to_user_override": PREMIUM}),
        json!({"headers": {"to": format!("<{uri}>")}}),
    ] {
        let mut call = request(&trunk, ORDINARY);
        for (name, value) in fields.as_object().expect("fields") {
            call[name] = value.clone();
        }
        assert_eq!(
            outcome(node.post(CREATE, &call)),
            "403 premium-destination",
            "{fields}"
        );
    }
    let (_, list) = node.post("/twirp/tandem.admin.v1.Admin/ListCalls", &json!({}));
    assert_eq!(
        list.to_string()
            .matches("\"reason\":\"premium-destination\"")
            .count(),
        7,
        "{list}"
    );

    node.sip_api("CreateSIPParticipant", &request(&trunk, "1900"));
    let contacts = format!("Contact: <{uri}>, <sip:2000@{host}>;q=0.1\r\n");
    assert!(
        carrier
            .refuse("302 Moved", &contacts)
            .starts_with("INVITE sip:1900@")
    );
    assert!(
        carrier
            .refuse("486 Busy", "")
            .starts_with("INVITE sip:2000@")
    );
}

#[test]
fn narrowed_tokens() {
    let (data, carrier) = (tempfile::tempdir().expect("a folder"), Carrier::new());
    let node = Node::start(data.path(), &[]);
    let plain = carrier.trunk(node.http, &Value::Null);
    let premium = carrier.trunk(node.http, &json!({"allowed_destinations": ["+1900"]}));
    for (mut grant, trunk, number, expected) in [
        (json!({}), &premium, PREMIUM, "200 ok"),
        (json!({}), &premium, ORDINARY, "403 destination-not-allowed"),
        (
            json!({"trunks": [plain], "destinations": ["US"]}),
            &plain,
            ORDINARY,
            "200 ok",
        ),
        (
            json!({"trunks": [premium]}),
            &plain,
            ORDINARY,
            "403 trunk-not-allowed",
        ),
        (
            json!({"destinations": ["DE"]}),
            &plain,
            ORDINARY,
            "403 destination-not-allowed",
        ),
        (
            json!({"destinations": ["nowhere"]}),
            &plain,
            ORDINARY,
            "403 destination-not-allowed",
        ),
        (
            json!({"destinations": ["+1900"]}),
            &plain,
            PREMIUM,
            "403 premium-destination",
        ),
        (json!({"trunks": []}), &plain, ORDINARY, "401"),
    ] {
        grant["call"] = true.into();
        let answer =
            outcome(node.post_as(&bearer("secret", &grant), CREATE, &request(trunk, number)));
        assert!(answer.starts_with(expected), "{grant}: {answer}");
    }
}

#[test]
fn key_usage_survives_a_kill() {
    let (data, carrier) = (tempfile::tempdir().expect("a folder"), Carrier::new());
    let receiver = Receiver::start();
    let sections = format!(
        "[api.key_limits.devkey]\ncalls_per_day = 4\n[webhooks]\nurls = [{:?}]\ninclude_events = [\"new_destination\"]\n",
        receiver.url()
    );
    let config = write_node_config(data.path(), "", &sections);
    let node = Node::serve(&config);
    let trunk = carrier.trunk(node.http, &Value::Null);
    node.sip_api("CreateSIPParticipant", &request(&trunk, ORDINARY));
    let event = &receiver.next()["destination"];
    assert_eq!(
        (&event["apiKey"], &event["name"]),
        (&json!("devkey"), &json!("US"))
    );
    node.sip_api("CreateSIPParticipant", &request(&trunk, "+4930123456"));
    // A call waits for a slow disk only briefly.
    until("the usage is saved", || {
        let saved = std::fs::read(data.path().join("data/log/usage")).ok()?;
        saved
            .windows(3)
            .any(|octets| octets == b"\x02DE")
            .then_some(())
    });
    drop(node);

    let node = Node::serve(&config);
    for (number, expected) in [
        (ORDINARY, "200 ok"),
        ("+33123456789", "200 ok"),
        (ORDINARY, "429 calls-per-day"),
    ] {
        assert_eq!(
            outcome(node.post(CREATE, &request(&trunk, number))),
            expected
        );
    }
    let metrics = node.get_as("", "/metrics").1;
    assert!(
        metrics
            .as_str()
            .expect("text")
            .contains("tandem_new_destinations_total{key=\"devkey\"} 1\n")
    );
}

#[test]
fn fallback_of_an_outbound_call_has_the_limits_of_its_key() {
    let (data, carrier) = (tempfile::tempdir().expect("a folder"), Carrier::new());
    let limits = "[api.key_limits.devkey]\nallowed_destinations = [\"US\"]\n";
    let node = Node::serve(&write_node_config(data.path(), "", limits));
    let trunk = carrier.trunk(node.http, &Value::Null);
    let mut call = request(&trunk, ORDINARY);
    call["participant_attributes"] = json!({
        "tandem.wait.timeout": "1s", "tandem.wait.fallback": "number:+4930123456", "tandem.wait.trunk": trunk,
    });

    node.sip_api("CreateSIPParticipant", &call);
    carrier.accept();

    let refused = ended(&node, 1);
    assert_eq!(refused["reason"], "destination-not-allowed", "{refused}");
}

#[test]
fn inbound_trunk_limits_calls_and_transfers() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &["--answer", "at-once"]);
    let trunk = json!({"numbers": ["100"], "limits": {"allowed_destinations": ["DE"]}});
    let trunk = node.sip_api("CreateSIPInboundTrunk", &json!({"trunk": trunk}));
    let id = trunk["sip_trunk_id"].as_str().expect("an id");
    let updated = Command::new(TANDEM)
        .args(["trunk", "in", "update", id, "--concurrent-calls", "1"])
        .env("LIVEKIT_URL", format!("http://{}", node.http))
        .envs([
            ("LIVEKIT_API_KEY", "devkey"),
            ("LIVEKIT_API_SECRET", "secret"),
        ])
        .output()
        .expect("it runs");
    assert!(updated.status.success(), "{updated:?}");
    node.sip_api("CreateSIPDispatchRule", &direct("meeting", ""));
    let [mut anna, ben, mut carl] =
        ["anna", "ben", "carl"].map(|name| Phone::new(node.sip, name, "100", Codec::Pcmu, 440.0));
    anna.call();
    ben.invite(1, "");
    ben.expect_status(486);
    for (to, expected) in [
        (PREMIUM, "403 premium-destination"),
        ("sip:+14155550100@127.0.0.1", "403 destination-not-allowed"),
    ] {
        let transfer =
            json!({"room_name": "meeting", "participant_identity": "sip_anna", "transfer_to": to});
        assert_eq!(
            outcome(node.post("/twirp/livekit.SIP/TransferSIPParticipant", &transfer)),
            expected
        );
    }
    anna.bye();
    carl.call();
}

#[test]
fn quota_holds_across_nodes() {
    let (mut cluster, carrier) = (Cluster::start(), Carrier::new());
    let trunk = carrier.trunk(cluster.http(0), &json!({"calls_per_day": 3}));
    let list_usage = |http: SocketAddr| {
        let reader = bearer("secret", &json!({"read": true}));
        let path = "/twirp/tandem.admin.v1.Admin/ListUsage";
        let (_, list) = send_request(http, "POST", path, &reader, "{}").ok()?;
        Some(list)
    };
    let await_calls = |http, calls: usize| {
        until("the node has the count", || {
            let list = list_usage(http)?;
            let usage = list["items"]
                .as_array()?
                .iter()
                .find(|usage| usage["id"] == trunk)?;
            (usage["calls_today"] == calls).then_some(())
        });
    };
    let call = |http: SocketAddr| {
        // A room of its own, or the call would leave from the gateway of the first.
        let mut request = request(&trunk, ORDINARY);
        request["room_name"] = json!(http.to_string());
        until("a gateway is ready", || {
            post(http, CREATE, &request)
                .ok()
                .filter(|answer| answer.0 != 503)
                .map(outcome)
        })
    };
    for node in 0..3 {
        await_calls(cluster.http(node), node);
        assert_eq!(call(cluster.http(node)), "200 ok");
    }
    await_calls(cluster.http(0), 3);
    until("the counts are complete", || {
        (list_usage(cluster.http(0))?["unreachable_nodes"] == 0).then_some(())
    });
    cluster.kill(1);
    cluster.kill(2);
    assert_eq!(call(cluster.http(0)), "429 calls-per-day");
    let list = list_usage(cluster.http(0)).expect("an answer");
    assert_eq!(list["unreachable_nodes"], 2, "{list}");
}
