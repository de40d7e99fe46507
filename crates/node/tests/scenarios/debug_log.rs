//! The log at the level `debug` tells the story of a call, without personal data.

use std::path::Path;
use std::process::Command;

use serde_json::json;
use tandem_rtp_proto::Codec;
use tandem_sip_proto::Method;
use tandem_test_kit::{Phone, until};

use crate::agents::{ECHO, Worker, expect_echo, listed};
use crate::direct;
use crate::failover::expect_copies;
use crate::support::{Node, TANDEM};

const CALLER: &str = "+15550107311";
const CALLED: &str = "+15550107322";
const TARGET: &str = "+15550107333";

const STORY: [&str; 7] = [
    "an INVITE has arrived",
    "the matcher has decided on a call",
    "an INVITE is admitted",
    "a call has entered its room",
    "media of the peer has arrived",
    "a transfer takes a step",
    "a call ended",
];

/// The command of a node whose log goes to a file.
fn logging_to(log: &Path) -> Command {
    let mut command = Command::new("sh");
    command
        .args(["-c", "exec \"$@\" 2>\"$0\""])
        .arg(log)
        .arg(TANDEM);
    command
}

#[test]
fn stop_with_a_live_call_logs_no_error() {
    let folder = tempfile::tempdir().expect("a folder");
    let log = folder.path().join("log");
    let data = folder.path().join("data");
    let node = Node::start_by(logging_to(&log), &data, &["--answer", "at-once"]);
    node.sip_api("CreateSIPDispatchRule", &direct("desk", ""));
    let mut phone = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
    phone.call();
    expect_copies(node.http, "owner", 1);
    node.signal("TERM");
    assert_eq!(node.wait(), Some(0));
    let text = std::fs::read_to_string(&log).expect("a log");
    assert!(text.contains("calls are left to the standby"), "{text}");
    assert!(!text.contains("ERROR"), "{text}");
}

#[test]
#[ignore = "needs Python"]
fn call_with_agent_and_transfer() {
    let folder = tempfile::tempdir().expect("a folder");
    let log = folder.path().join("log");
    let mut command = logging_to(&log);
    command.env("RUST_LOG", "debug");
    let node = Node::start_by(command, &folder.path().join("data"), &[]);
    // The name of such a room contains the called number.
    let rule = json!({"dispatch_rule": {
        "rule": {"dispatchRuleCallee": {"roomPrefix": "to", "randomize": false}},
        "roomConfig": {"agents": [{"agentName": "parrot"}]},
    }});
    node.sip_api("CreateSIPDispatchRule", &rule);
    let _worker = Worker::start(node.http, ECHO, "parrot");
    listed(node.http, "workers", 1);

    let mut phone = Phone::new(node.sip, CALLER, CALLED, Codec::Pcmu, 440.0);
    phone.call();
    expect_echo(&mut phone);
    let room = node.rooms()[0]["name"].as_str().expect("a room").to_owned();
    let request = json!({
        "room_name": room, "participant_identity": format!("sip_{CALLER}"), "transfer_to": format!("tel:{TARGET}"),
    });
    let token = crate::support::token_for_room(&room);
    std::thread::scope(|scope| {
        // The state of libopus may move to another thread, but cannot be shared.
        let phone = &mut phone;
        scope.spawn(move || phone.follow_refer(2));
        let path = "/twirp/livekit.SIP/TransferSIPParticipant";
        let (status, answer) = node.post_as(&format!("Bearer {token}"), path, &request);
        assert_eq!(status, 200, "{answer}");
    });
    phone.answer_ok(&phone.expect("BYE", |message| {
        message.is_request() && message.method() == Method::Bye
    }));
    let text = until("the end is logged", || {
        let text = std::fs::read_to_string(&log).expect("a log");
        text.contains("a call ended").then_some(text)
    });

    let id = &text[text.find("SCL_").expect("a call id")..][..16];
    let story: Vec<_> = text.lines().filter(|line| line.contains(id)).collect();
    println!("{}", story.join("\n"));
    let mut lines = story.iter();
    for step in STORY {
        assert!(lines.any(|line| line.contains(step)), "no line: {step}");
    }
    // The room's id leads from the call to its agent.
    let story = story.concat();
    let room_id = &story[story.find("RM_").expect("a room id")..][..15];
    assert!(
        text.lines()
            .any(|line| line.contains(room_id) && line.contains("AJ_")),
        "{text}"
    );
    // All tokens begin with `eyJ`.
    for private in [&CALLER[2..], &CALLED[2..], &TARGET[2..], "eyJ"] {
        assert!(!text.contains(private), "{private} is in {text}");
    }
}
