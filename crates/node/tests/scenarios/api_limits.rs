//! Fair shares of the HTTP and gRPC ports, the bounds of requests, and access to the metrics.

use std::net::{SocketAddr, TcpStream};
use std::process::Command;

use serde_json::json;
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, free_port, until};

use crate::direct;
use crate::receiver::Receiver;
use crate::support::{Node, TANDEM, send_request, write_node_config};
use crate::toll_fraud::{Carrier, bearer};

const LIST: &str = "/twirp/livekit.SIP/ListSIPInboundTrunk";

#[test]
fn idle_api_connections_leave_descriptors() {
    let data = tempfile::tempdir().expect("a folder");
    let mut limited = Command::new("sh");
    limited.args(["-c", "ulimit -n 256; exec \"$@\"", "sh", TANDEM]);
    let node = Node::start_by(limited, data.path(), &["--answer", "at-once"]);
    let ports = [node.http, node.grpc].into_iter().cycle().take(300);
    let _idle: Vec<_> = ports
        .map(|port| TcpStream::connect(port).expect("connected"))
        .collect();
    assert_eq!(node.get_as("", "/healthz").0, 200);
    node.sip_api("CreateSIPDispatchRule", &direct("meeting", ""));
    Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0).call();
    let metrics = node.get_as("", "/metrics").1.to_string();
    assert!(metrics.contains("tandem_connections_limited_total"));
}

#[test]
fn excessive_requests_name_their_field() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    let carrier = Carrier::new();
    let place = |field: &str| {
        let request = json!({
            "trunk": {"hostname": carrier.address()}, "sip_number": "+15550100", "sip_call_to": "+15550101",
            "room_name": "meeting", field: format!("{}s", i64::MAX),
        });
        node.post("/twirp/livekit.SIP/CreateSIPParticipant", &request)
    };
    let (status, answer) = place("ringing_timeout");
    assert_eq!(status, 400, "{answer}");
    assert_eq!(answer["meta"]["field"], "ringing_timeout");

    let long = format!("+{}", "1".repeat(4_096));
    for field in ["sip_call_to", "sip_number", "to_user_override"] {
        let request = json!({"room_name": "meeting", field: long});
        let (status, answer) = node.post("/twirp/livekit.SIP/CreateSIPParticipant", &request);
        assert_eq!(status, 400, "{answer}");
        assert_eq!(answer["meta"]["field"], field);
    }

    let draft = json!({"draft": {"objects": vec![json!({}); 30_000]}});
    let (status, answer) = node.post("/twirp/tandem.admin.v1.Admin/Apply", &draft);
    assert_eq!(status, 400, "{answer}");
    assert_eq!(answer["meta"]["field"], "objects");

    assert_eq!(place("max_call_duration").0, 200);
    carrier.accept();
}

#[test]
fn forged_tokens_lock_out_no_valid_one() {
    let (data, receiver) = (tempfile::tempdir().expect("a folder"), Receiver::start());
    let sections = format!(
        "[api.source_limits]\nauth_failures = 2\n[webhooks]\nurls = [{:?}]\n",
        receiver.url()
    );
    let node = Node::serve(&write_node_config(data.path(), "", &sections));
    let ask = |secret| {
        node.post_as(&bearer(secret, &json!({"read": true})), LIST, &json!({}))
            .0
    };
    assert_eq!(
        ["a", "b", "c", "secret", "d"].map(ask),
        [401, 401, 429, 200, 429]
    );
    assert_eq!(receiver.next()["lockout"]["interface"], "api");
    assert_eq!(node.get_as("Bearer forged", "/healthz").0, 200);
}

#[test]
fn request_rates_spare_health_checks() {
    let data = tempfile::tempdir().expect("a folder");
    let sections = "[api.source_limits]\nanonymous_requests_per_second = 1\n[api.key_limits.devkey]\nrequests_per_second = 1\n";
    let node = Node::serve(&write_node_config(data.path(), "", sections));
    for (token, limit) in [
        (String::new(), "source"),
        (bearer("secret", &json!({"read": true})), "key"),
    ] {
        let (_, error) = until("the limit", || {
            Some(node.post_as(&token, LIST, &json!({}))).filter(|answer| answer.0 == 429)
        });
        assert_eq!(error["meta"]["limit"], limit);
        assert_eq!(node.get_as(&token, "/healthz").0, 200);
    }
}

#[test]
fn key_without_changes_creates_nothing() {
    let data = tempfile::tempdir().expect("a folder");
    let sections = "[api.key_limits.devkey]\ndeny_changes = true\n";
    let node = Node::serve(&write_node_config(data.path(), "", sections));
    let admin = bearer("secret", &json!({"admin": true}));
    let trunk = json!({"trunk": {"numbers": ["+4930222"]}});
    let (status, error) = node.post_as(&admin, &LIST.replace("List", "Create"), &trunk);
    assert_eq!(status, 403, "{error}");
    assert_eq!(node.post_as(&admin, LIST, &json!({})).1["items"], json!([]));
}

#[test]
fn metrics_with_own_address_and_token() {
    let data = tempfile::tempdir().expect("a folder");
    let own = SocketAddr::from(([127, 0, 0, 1], free_port()));
    let sections = format!("[metrics]\nlisten = \"{own}\"\ntoken = \"scrape\"\n");
    let node = Node::serve(&write_node_config(data.path(), "", &sections));
    let ask = |token| {
        send_request(own, "GET", "/metrics", token, "")
            .expect("an answer")
            .0
    };
    assert_eq!(
        ["", "Bearer other", "Bearer scrape"].map(ask),
        [401, 401, 200]
    );
    assert_eq!(node.get_as("Bearer scrape", "/metrics").0, 404);
}
