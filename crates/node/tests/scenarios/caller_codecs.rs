//! Unmodified clients hear callers in each codec, also after a change of the codec in the call.

use std::cell::RefCell;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, require, talk_until};
use tempfile::TempDir;

use crate::agents::{ROOT, Worker, listed};
use crate::support::{Node, TANDEM};
use crate::web_clients::Script;

/// Each codec has its own tone in Hz, so that audio from before a change does not count. The scripts know these tones.
const VOICES: [(Codec, f32); 4] = [
    (Codec::Pcmu, 440.0),
    (Codec::Pcma, 700.0),
    (Codec::G722, 1000.0),
    (Codec::Opus, 1300.0),
];

/// A rule that admits all codecs to the room `web`.
pub(crate) fn rule(room_config: &Value) -> Value {
    json!({"dispatch_rule": {
        "rule": {"dispatchRuleDirect": {"roomName": "web"}},
        "media": {"codecs": [{"name": "opus", "rate": 48000}]},
        "roomConfig": room_config,
    }})
}

fn voice(number: usize) -> (Codec, f32) {
    VOICES[number % VOICES.len()]
}

fn call(node: SocketAddr, number: usize) -> Phone {
    let (codec, hertz) = voice(number);
    let mut phone = Phone::new(node, &format!("caller{number}"), "100", codec, hertz);
    phone.call();
    phone
}

/// Lets a caller of each codec talk, and then change to the next. The script prints what each of its listeners hears.
pub(crate) fn check_listeners(sip: SocketAddr, script: Script, listeners: &[&str]) {
    let script = RefCell::new(script);
    let mut callers: Vec<_> = (0..VOICES.len()).map(|number| call(sip, number)).collect();
    expect_heard(&script, listeners, &mut callers, 0);
    for (number, caller) in callers.iter_mut().enumerate() {
        let (codec, hertz) = voice(number + 1);
        caller.change_codec(2, codec, hertz);
    }
    expect_heard(&script, listeners, &mut callers, 1);
    callers.iter().for_each(Phone::bye);
}

fn expect_heard(
    script: &RefCell<Script>,
    listeners: &[&str],
    callers: &mut [Phone],
    changes: usize,
) {
    for number in 0..callers.len() {
        let (codec, hertz) = voice(number + changes);
        let codec = codec.name();
        for listener in listeners {
            let line = format!("{listener} hears sip_caller{number}: {hertz} Hz in audio/{codec}");
            let is_heard = || script.borrow_mut().has_printed(&line);
            if !is_heard() {
                talk_until(&line, &mut Vec::from_iter(&mut *callers), |_| is_heard());
            }
        }
    }
}

fn check_script(name: &str, listeners: &[&str], options: &[&str]) {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[&["--answer", "at-once"], options].concat());
    node.sip_api("CreateSIPDispatchRule", &rule(&json!({})));
    let mut script = Script::start_behind(node.http, node.http, data.path(), name, "web");
    script.wait_for("joined");
    check_listeners(node.sip, script, listeners);
}

#[test]
#[ignore = "needs LiveKit's SDKs"]
fn python_sdk() {
    check_script("livekit_codecs.py", &["ben", "cleo"], &[]);
}

#[test]
#[ignore = "needs LiveKit's SDKs"]
fn chromium_and_node_sdk() {
    check_script("livekit_codecs.mjs", &["chromium", "node"], &[]);
}

#[test]
#[ignore = "needs Firefox; tests/sdks/codecs runs it"]
fn long_firefox() {
    // Firefox sends no media to the loopback. This is the address of tests/kit/isolated.
    let options = ["--webrtc-ip", "198.18.0.1"];
    check_script("livekit_codecs_firefox.mjs", &["firefox"], &options);
}

/// A node for clients that return a caller's audio. They cannot tell the codec, so the node's log does.
struct EchoRoom {
    node: Node,
    log: PathBuf,
    folder: TempDir,
}

impl EchoRoom {
    fn start(room_config: &Value) -> Self {
        let folder = tempfile::tempdir().expect("a folder");
        let log = folder.path().join("log");
        let mut command = Command::new("sh");
        command.args(["-c", "exec \"$@\" 2>\"$0\""]);
        command.arg(&log).arg(TANDEM);
        command.env("RUST_LOG", "info,tandem_rtc_io::subscription=debug");
        let node = Node::start_by(
            command,
            &folder.path().join("data"),
            &["--answer", "at-once"],
        );
        node.sip_api("CreateSIPDispatchRule", &rule(room_config));
        Self { node, log, folder }
    }

    /// Starts a program of `target/tools` as a client of this node, in a folder in which it may write.
    fn client(&self, program: &str, arguments: &[&str]) -> Worker {
        let program = format!("{ROOT}/target/tools/{program}");
        require(&program);
        let mut command = Command::new("env");
        command
            .arg("--chdir")
            .arg(self.folder.path())
            .arg(program)
            .args(arguments)
            .env("LIVEKIT_URL", format!("ws://{}", self.node.http))
            .env("LIVEKIT_API_KEY", "devkey")
            .env("LIVEKIT_API_SECRET", "secret")
            .env("ROOM", "web")
            .env("PARTNER", "sip_caller0")
            .env("EVENTS", self.folder.path().join("events"));
        Worker::run(&mut command)
    }

    /// Lets a caller hear its echo in each codec in turn. Returns the encodings that the client got.
    fn encodings(&self) -> Vec<String> {
        let mut caller = call(self.node.sip, 0);
        for (cseq, (codec, hertz)) in (1..).zip(VOICES) {
            if cseq > 1 {
                caller.change_codec(cseq, codec, hertz);
            }
            talk_until(
                &format!("an echo of {codec:?}"),
                &mut [&mut caller],
                |phones| phones[0].loudest() > 1000 && phones[0].louder(hertz, 2100.0) >= 20.0,
            );
        }
        caller.bye();
        logged_encodings(&self.log)
    }
}

fn logged_encodings(log: &Path) -> Vec<String> {
    let log = std::fs::read_to_string(log).expect("readable");
    let values = log.lines().filter_map(|line| line.split_once("encoding="));
    values.map(|(_, value)| value.to_owned()).collect()
}

const KEPT: [&str; 4] = ["Phone(Pcmu)", "Phone(Pcma)", "Phone(G722)", "Common"];

#[test]
#[ignore = "needs LiveKit's SDKs"]
fn go_sdk_gets_opus() {
    let room = EchoRoom::start(&json!({}));
    let _client = room.client("peers/livekit-go", &[]);
    let copies = [
        "OpusCopy(Pcmu)",
        "OpusCopy(Pcma)",
        "OpusCopy(G722)",
        "Common",
    ];
    assert_eq!(room.encodings(), copies);
}

#[test]
#[ignore = "needs Python"]
fn livekit_agents() {
    let agent = json!({"agentName": "receptionist", "metadata": r#"{"echo": true}"#});
    let room = EchoRoom::start(&json!({"agents": [agent]}));
    let script = format!("{ROOT}/tests/agents/agent.py");
    let _worker = room.client("agents/bin/python", &["-B", &script, "start"]);
    listed(room.node.http, "workers", 1);
    assert_eq!(room.encodings(), KEPT);
}

#[test]
#[ignore = "needs Pipecat; tests/sdks/codecs runs it"]
fn long_pipecat() {
    let room = EchoRoom::start(&json!({}));
    let script = format!("{ROOT}/tests/sdks/pipecat_echo.py");
    let _client = room.client("pipecat/bin/python", &[&script]);
    assert_eq!(room.encodings(), KEPT);
}
