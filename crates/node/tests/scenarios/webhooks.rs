//! Webhooks in LiveKit's form, and webhooks of both forms across restarts.

use std::process::Command;

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, require, talk_until, until};

use crate::cluster::{Cluster, create_rule_everywhere};
use crate::direct;
use crate::failover::expect_echo;
use crate::receiver::Receiver;
use crate::support::{Node, TANDEM, send_request};
use crate::videosdk::manager;

/// Expects exactly these events next, and returns the last one.
fn expect(receiver: &Receiver, names: &[&str]) -> Value {
    let mut last = Value::Null;
    for name in names {
        last = receiver.next();
        assert_eq!(last["event"], *name, "{last}");
    }
    last
}

#[test]
fn call_with_pin_and_keys() {
    let (data, receiver) = (tempfile::tempdir().expect("a folder"), Receiver::start());
    let node = Node::start(data.path(), &["--webhook-url", &receiver.url()]);
    node.sip_api("CreateSIPDispatchRule", &direct("meeting", "1234"));
    let mut anna = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
    anna.call();
    expect(&receiver, &["call_started", "call_answered"]);
    talk_until("the prompt", &mut [&mut anna], |phones| {
        phones[0].loudest() > 5000
    });
    anna.dial("1234#");
    talk_until("the room", &mut [&mut anna], |_| !node.rooms().is_empty());
    let joined = expect(&receiver, &["room_started", "participant_joined"]);
    assert_eq!(joined["participant"]["kind"], "SIP");
    assert_eq!(joined["room"]["numParticipants"], 1);
    anna.dial("7");
    assert_eq!(
        expect(&receiver, &["track_published", "call_dtmf"])["dtmf"]["digit"],
        "7"
    );
    anna.bye();
    let left = expect(&receiver, &["track_unpublished", "participant_left"]);
    assert_eq!(left["participant"]["disconnectReason"], "CLIENT_INITIATED");
    let ended = expect(&receiver, &["room_finished", "call_ended"]);
    assert_eq!(ended["call"]["reason"], "caller-hangup");
    assert_eq!(ended["room"]["name"], "meeting");
}

#[test]
fn killed_node_ends_videosdk_calls() {
    let (data, receiver) = (tempfile::tempdir().expect("a folder"), Receiver::start());
    let start = || Node::start(data.path(), &["--answer", "at-once"]);
    let node = start();
    node.sip_api("CreateSIPDispatchRule", &direct("echo", ""));
    let webhook = json!({"url": receiver.url(), "events": ["call-answered", "call-hangup"]});
    assert_eq!(
        node.post_as(&manager(), "/v2/sip/webhooks", &webhook).0,
        200
    );
    receiver.answer_with(503);
    let mut anna = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
    anna.call();
    // An earlier copy may show the call as ringing.
    expect_echo(&mut anna);
    let refused = receiver.next();
    drop(node);

    receiver.answer_with(204);
    let _node = start();
    anna.refuse_reinvite("481 Call/Transaction Does Not Exist");
    assert_eq!(receiver.next(), refused);
    let ended = until("the end", || {
        Some(receiver.next()).filter(|next| *next != refused)
    });
    assert_eq!(ended["webhookType"], "call-hangup");
    assert_eq!(ended["data"]["additionalDetails"]["reason"], "node-lost");
}

#[test]
fn pending_events_outlive_their_node() {
    let receiver = Receiver::start();
    let mut cluster = Cluster::start();
    let webhook = json!({"url": receiver.url(), "events": ["call-answered", "call-hangup"]});
    let created = send_request(
        cluster.http(0),
        "POST",
        "/v2/sip/webhooks",
        &manager(),
        &webhook.to_string(),
    );
    assert_eq!(created.expect("an answer").0, 200);
    create_rule_everywhere(&cluster, &direct("meeting", ""));
    receiver.answer_with(503);
    let mut anna = Phone::new(cluster.sip(0), "anna", "100", Codec::Pcmu, 440.0);
    anna.call();
    anna.bye();
    let refused = receiver.next();
    until("both events are copied", || {
        let has_both = |node: &usize| {
            cluster
                .page(*node, "/metrics")
                .contains("tandem_webhook_copies 2")
        };
        (1..3).find(has_both)
    });

    cluster.kill(0);
    receiver.answer_with(204);
    let ended = until("the end", || {
        Some(receiver.next()).filter(|next| *next != refused)
    });
    assert_eq!(ended["webhookType"], "call-hangup");
}

#[test]
#[ignore = "needs prlimit"]
fn failing_disk_loses_no_event() {
    require("prlimit");
    let (data, receiver) = (tempfile::tempdir().expect("a folder"), Receiver::start());
    let options = ["--webhook-url", &receiver.url()];
    let command = crate::disk::shell("trap '' XFSZ; exec \"$@\"", data.path());
    let node = Node::start_by(command, data.path(), &options);
    let limit_files = |option: &str| {
        let status = Command::new("prlimit")
            .args(["--pid", &node.pid().to_string(), option])
            .status();
        assert!(status.expect("prlimit runs").success());
    };
    let wait_for_metric = |line: &str| {
        until(line, || {
            node.get_as("", "/metrics")
                .1
                .as_str()?
                .contains(line)
                .then_some(())
        })
    };
    limit_files("--fsize=10:");
    node.post(
        "/twirp/livekit.RoomService/CreateRoom",
        &json!({"name": "meeting"}),
    );
    expect(&receiver, &["room_started"]);
    wait_for_metric("\ntandem_webhook_storage_failed 1");
    limit_files("--fsize=unlimited:");
    wait_for_metric("\ntandem_webhook_storage_failed 0");
    drop(node);

    let _node = Node::start(data.path(), &options);
    let finished = until("the end", || {
        Some(receiver.next()).filter(|next| next["event"] == "room_finished")
    });
    assert_eq!(finished["roomEndReason"], "ROOM_END_SERVER_SHUTDOWN");
}

#[test]
#[ignore = "needs Node.js and Python"]
fn sdks_accept_all_events_across_restarts() {
    let root = concat!(env!("CARGO_MANIFEST_DIR"), "/../..");
    let python = format!("{root}/target/tools/python/bin/python");
    require(&python);
    require("node");
    let ran = Command::new(python)
        .args([&format!("{root}/tests/sdks/webhook_restarts.py"), "2", "20"])
        .env("SDK", format!("{root}/target/tools/node"))
        .env("TANDEM", TANDEM)
        .output()
        .expect("it runs");
    println!("{}", String::from_utf8_lossy(&ran.stdout));
    assert!(
        ran.status.success(),
        "{}",
        String::from_utf8_lossy(&ran.stderr)
    );
}

#[test]
#[ignore = "needs Node.js"]
fn replayed_webhook_fails_sample_verifier() {
    require("node");
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    let script = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../../tests/sdks/webhook_replay.mjs"
    );
    let caller = crate::toll_fraud::bearer("secret", &json!({"call": true}));
    let ran = Command::new("node")
        .args([
            script,
            &format!("http://{}", node.http),
            &manager(),
            &caller,
        ])
        .status();
    assert!(ran.expect("it runs").success());
}
