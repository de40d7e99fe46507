//! Twilio's REST API and status callbacks.

use std::net::SocketAddr;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_sip_proto::Method;
use tandem_test_kit::{Phone, until};

use crate::cluster::{Cluster, create_rule_everywhere};
use crate::failover::{expect_copies, expect_echo};
use crate::support::{Node, post, send_request, write_node_config};
use crate::toll_fraud::Carrier;
use crate::twiml::Application;
use crate::{direct, reason, run_sdk};

const OWN: &str = "+14155550100";
const CALLEE: &str = "+14155550111";
const PAUSE: &str = "<Response><Pause length=\"600\"/></Response>";
const ALLOW_LOOPBACK: &str = "[webhooks]\nallowed_networks = [\"127.0.0.0/8\"]\n";

/// A client with the credentials `KEY:SECRET`.
struct Client(SocketAddr, &'static str);

impl Client {
    fn of(http: SocketAddr) -> Self {
        Self(http, "devkey:secret")
    }

    fn send(&self, method: &str, path: &str, fields: &[(&str, &str)]) -> (u16, Value) {
        let path = format!("/2010-04-01/Accounts/AC1/{path}.json");
        let authorization = format!("Basic {}", STANDARD.encode(self.1));
        let mut form = form_urlencoded::Serializer::new(String::new());
        let body = form.extend_pairs(fields).finish();
        send_request(self.0, method, &path, &authorization, &body).expect("the node answers")
    }

    fn create(&self, to: &str, more: &[(&str, &str)]) -> (u16, Value) {
        let fields = [&[("To", to), ("From", OWN), ("Twiml", PAUSE)], more].concat();
        self.send("POST", "Calls", &fields)
    }

    fn update(&self, sid: &str, name: &str, value: &str) -> (u16, Value) {
        self.send("POST", &format!("Calls/{sid}"), &[(name, value)])
    }

    fn fetch(&self, sid: &str) -> (u16, Value) {
        self.send("GET", &format!("Calls/{sid}"), &[])
    }
}

/// The HTTP status, with the status of the call or the code of the error.
fn outcome((status, body): (u16, Value)) -> String {
    match body["status"].as_str() {
        Some(of_call) => format!("{status} {of_call}"),
        None => format!("{status} {}", body["code"]),
    }
}

/// The sequence number and the status of the next callback.
fn next_status(application: &Application) -> String {
    let callback = application.expect("/status");
    format!("{} {}", callback["SequenceNumber"], callback["CallStatus"])
}

fn create_trunk(node: &Node, carrier: &Carrier) {
    let trunk = json!({"trunk": {"address": carrier.address(), "numbers": [OWN]}});
    node.sip_api("CreateSIPOutboundTrunk", &trunk);
}

fn sid_of((status, call): (u16, Value)) -> String {
    assert_eq!(status, 201, "{call}");
    call["sid"].as_str().expect("an id").to_owned()
}

/// The id of the only live call.
pub(crate) fn live_call(http: SocketAddr) -> String {
    until("a call is active", || {
        let path = "/twirp/tandem.admin.v1.Admin/ListCalls";
        let (_, list) = post(http, path, &json!({"which": "active"})).ok()?;
        Some(list["calls"][0]["call_id"].as_str()?.to_owned())
    })
}

fn echo_rule_with_callbacks(application: &Application) -> Value {
    let mut rule = direct("echo", "");
    rule["dispatch_rule"]["attributes"] = json!({
        "tandem.voice.status_url": application.url("/status"),
        "tandem.voice.status_events": "answered,completed",
    });
    rule
}

#[test]
#[ignore = "needs an SDK"]
fn twilio_python_library() {
    run_sdk("", "twilio_client.py", "python/bin/python");
}

#[test]
fn statuses_of_unanswered_calls() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    let client = Client::of(node.http);
    let carrier = Carrier::new();
    create_trunk(&node, &carrier);
    let application = Application::start(&[("/status", "")]);
    let url = application.url("/status");
    let place = || sid_of(client.create(CALLEE, &[("StatusCallback", &url)]));

    for (refusal, status) in [
        ("486 Busy", "busy"),
        ("480 Away", "no-answer"),
        ("404 Unknown", "failed"),
    ] {
        let sid = place();
        carrier.refuse(refusal, "");
        assert_eq!(next_status(&application), format!("0 {status}"));
        assert_eq!(outcome(client.fetch(&sid)), format!("200 {status}"));
    }
    let sid = place();
    assert_eq!(
        outcome(client.update(&sid, "Status", "canceled")),
        "200 canceled"
    );
    assert_eq!(next_status(&application), "0 canceled");
}

#[test]
fn limits_of_the_key_bind_calls_and_dials() {
    let data = tempfile::tempdir().expect("a folder");
    let limits = "[api.key_limits.devkey]\nallowed_destinations = [\"+1415\"]\n";
    let node = Node::serve(&write_node_config(data.path(), "", limits));
    let client = Client::of(node.http);
    let carrier = Carrier::new();
    create_trunk(&node, &carrier);
    node.sip_api("CreateSIPDispatchRule", &direct("meeting", ""));
    assert_eq!(outcome(client.create("+12125550111", &[])), "400 21215");

    let mut anna = Phone::new(node.sip, "anna", OWN, Codec::Pcmu, 440.0);
    anna.call();
    let twiml = "<Response><Dial>+12125550111</Dial><Dial>+14155550122</Dial></Response>";
    let updated = client.update(&live_call(node.http), "Twiml", twiml);

    assert_eq!(outcome(updated), "200 in-progress");
    let invite = carrier.refuse("486 Busy", "");
    assert!(invite.starts_with("INVITE sip:+14155550122@"), "{invite}");
}

#[test]
fn dial_keeps_the_destinations_of_the_inbound_trunk() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::serve(&write_node_config(data.path(), "", ""));
    let carrier = Carrier::new();
    create_trunk(&node, &carrier);
    let trunk = json!({"numbers": [OWN], "limits": {"allowed_destinations": ["US"]}});
    node.sip_api("CreateSIPInboundTrunk", &json!({ "trunk": trunk }));
    node.sip_api("CreateSIPDispatchRule", &direct("meeting", ""));
    Phone::new(node.sip, "anna", OWN, Codec::Pcmu, 440.0).call();

    let twiml = "<Response><Dial>+4930123456</Dial><Dial>+14155550122</Dial></Response>";
    Client::of(node.http).update(&live_call(node.http), "Twiml", twiml);

    let invite = carrier.refuse("486 Busy", "");
    assert!(invite.starts_with("INVITE sip:+14155550122@"), "{invite}");
}

#[test]
fn impossible_transfer_leaves_the_call_as_it_is() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    node.sip_api("CreateSIPDispatchRule", &direct("echo", ""));
    let mut anna = Phone::new(node.sip, "anna", OWN, Codec::Pcmu, 440.0);
    anna.call();
    let sid = live_call(node.http);
    let update = |verbs| {
        let twiml = format!("<Response>{verbs}</Response>");
        outcome(Client::of(node.http).update(&sid, "Twiml", &twiml))
    };

    assert_eq!(update("<Enqueue>support</Enqueue>"), "400 12100");
    assert_eq!(update("<Dial>+14155550122</Dial>"), "400 20001");
    assert_eq!(
        update("<Dial><Sip>sip:a@pbx.test</Sip></Dial>"),
        "400 20001"
    );
    assert_eq!(
        update("<Refer><Sip>tel:+19005550100</Sip></Refer>"),
        "400 21215"
    );
    expect_echo(&mut anna);
}

#[test]
fn sip_address_is_called_only_at_an_outbound_trunk() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    let client = Client::of(node.http);
    let carrier = Carrier::new();
    create_trunk(&node, &carrier);
    let at_trunk = |user| {
        format!(
            "sip:{user}@{}?User-to-User=0a%3Bencoding%3Dhex",
            carrier.address()
        )
    };

    assert_eq!(
        outcome(client.create("sip:desk@pbx.test", &[])),
        "400 21215"
    );
    assert_eq!(
        outcome(client.create(&at_trunk("+19005550100"), &[])),
        "400 21215"
    );
    assert_eq!(
        outcome(client.create(&at_trunk("desk"), &[("From", "bot")])),
        "201 queued"
    );

    let invite = carrier.refuse("486 Busy", "");
    for part in [
        "INVITE sip:desk@",
        "\r\nUser-to-User: 0a;encoding=hex\r\n",
        &format!("<sip:{OWN}@"),
    ] {
        assert!(invite.contains(part), "{invite}");
    }
}

#[test]
fn text_messages_are_refused_with_their_remedy() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);

    let (status, error) =
        Client::of(node.http).send("POST", "Messages", &[("To", CALLEE), ("Body", "Hello")]);

    assert_eq!((status, &error["code"]), (405, &json!(20_004)));
    let message = error["message"].to_string();
    assert!(
        message.contains("SMS") && message.contains("second client"),
        "{message}"
    );
}

#[test]
fn guessed_secrets_lead_to_a_lockout() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::serve(&write_node_config(
        data.path(),
        "",
        "[api.source_limits]\nauth_failures = 3\n",
    ));
    let guesser = Client(node.http, "devkey:guess");

    assert_eq!(outcome(guesser.fetch("SCL_none")), "401 20003");
    until("a lock-out", || {
        (outcome(guesser.fetch("SCL_none")) == "429 20429").then_some(())
    });
    assert_eq!(
        outcome(Client::of(node.http).fetch("SCL_none")),
        "404 20404"
    );
}

#[test]
fn call_changed_through_another_node() {
    let cluster = Cluster::start();
    create_rule_everywhere(&cluster, &direct("echo", ""));
    let mut anna = Phone::new(cluster.sip(0), "anna", "100", Codec::Pcmu, 440.0);
    anna.call();
    expect_echo(&mut anna);
    let client = Client::of(cluster.http(1));
    let sid = live_call(cluster.http(0));

    assert_eq!(client.fetch(&sid).1["from"], "anna");
    assert_eq!(
        outcome(client.update(&sid, "Status", "canceled")),
        "200 in-progress"
    );
    assert_eq!(
        outcome(client.update(&sid, "Twiml", "<Response>")),
        "400 12100"
    );
    assert_eq!(
        client
            .update(&sid, "Twiml", "<Response><Hangup/></Response>")
            .0,
        200
    );
    let bye = anna.expect("BYE", |message| message.method() == Method::Bye);
    assert!(reason(&bye).contains("bot-finished"), "{}", reason(&bye));
    assert_eq!(
        outcome(client.update(&sid, "Status", "completed")),
        "404 20404"
    );
}

#[test]
fn end_is_reported_once_after_a_take_over() {
    let data = tempfile::tempdir().expect("a folder");
    let application = Application::start(&[("/status", "")]);
    let config = write_node_config(data.path(), "", ALLOW_LOOPBACK);
    let node = Node::serve(&config);
    node.sip_api(
        "CreateSIPDispatchRule",
        &echo_rule_with_callbacks(&application),
    );
    let mut anna = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
    anna.call();
    assert_eq!(next_status(&application), "0 in-progress");
    expect_echo(&mut anna);
    expect_copies(node.http, "owner", 1);
    node.signal("TERM");
    node.wait();

    let node = Node::serve(&config);
    anna.follow_reinvite();
    expect_echo(&mut anna);
    anna.bye();
    assert_eq!(next_status(&application), "1 completed");
    // A second report of the end would come before that of the next call.
    Phone::new(node.sip, "bert", "100", Codec::Pcmu, 440.0).call();
    assert_eq!(next_status(&application), "0 in-progress");
}

#[test]
fn ringing_call_of_a_killed_node_has_failed() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    let carrier = Carrier::new();
    create_trunk(&node, &carrier);
    let application = Application::start(&[("/status", "")]);
    let url = application.url("/status");
    let callbacks = [
        ("StatusCallback", &*url),
        ("StatusCallbackEvent", "initiated completed"),
    ];
    sid_of(Client::of(node.http).create(CALLEE, &callbacks));
    assert_eq!(next_status(&application), "0 initiated");
    expect_copies(node.http, "owner", 1);
    drop(node);

    let _node = Node::start(data.path(), &[]);
    assert_eq!(next_status(&application), "1 failed");
}
