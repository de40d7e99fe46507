//! Options, formats, errors, contexts, and the commands for calls and rooms.

use std::fs::{self, File};
use std::os::unix::fs::PermissionsExt as _;
use std::process::Child;

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, until};

use super::{User, is, live_call, succeeded, text};
use crate::cluster::{Cluster, create_rule_everywhere};
use crate::support::refusing_callee;

/// Runs a command that must fail, and returns its error.
fn error(user: &User, line: &str) -> Value {
    let output = user
        .command(&format!("-o json {line}"))
        .output()
        .expect("it runs");
    assert_eq!(output.status.code(), Some(1), "{line}");
    let printed: Value = serde_json::from_slice(&output.stderr).expect("JSON");
    assert_ne!(text(&printed["error"], "remedy"), "");
    printed["error"].clone()
}

/// A command that runs until it is dropped.
struct Running {
    child: Child,
    output: tempfile::NamedTempFile,
}

impl Running {
    fn start(user: &User, line: &str) -> Self {
        let output = tempfile::NamedTempFile::new().expect("a file");
        let child = user
            .command(line)
            .stdout(File::create(output.path()).expect("a file"))
            .spawn()
            .expect("it runs");
        Self { child, output }
    }

    fn wait_for(&self, word: &str) -> String {
        until(word, || {
            fs::read_to_string(self.output.path())
                .ok()
                .filter(|text| text.contains(word))
        })
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

#[test]
fn encryption_option_overrides_the_stored_mode() {
    let user = User::new();
    user.run(r#"trunk in create --name main --numbers +4930222 --media {"dtls_srtp":true,"encryption":"allow"}"#);
    let trunk = user.run_json("trunk in update main --media-enc require");
    assert_eq!(trunk["media"]["encryption"], "SIP_MEDIA_ENCRYPT_REQUIRE");
    assert_eq!(trunk["media"]["dtls_srtp"], true);
}

#[test]
fn file_replaces_and_options_patch() {
    let user = User::new();
    let rule = user.run_json(
        "rule create --name desk --individual call- --pin 0123 --agent clerk --metadata m",
    );
    let id = text(&rule, "sip_dispatch_rule_id");
    let edited = user
        .run(&format!("rule get {id} -o yaml"))
        .replace("name: desk", "name: edited");
    fs::write(user.folder.path().join("rule.yaml"), edited).expect("written");
    let rule = user.run_json("rule update rule.yaml");
    assert_eq!(rule["name"], "edited");
    assert_eq!(rule["room_config"]["agents"][0]["agent_name"], "clerk");
    assert_eq!(
        user.run_json("explain --from +1 --to +2 --source 127.0.0.1")["verdict"],
        "ask-pin"
    );

    assert_eq!(
        user.run_json(&format!("rule update {id} --direct a"))["metadata"],
        "m"
    );
    user.write(
        "rule.json",
        &json!({"rule": {"dispatchRuleDirect": {"roomName": "b"}}}),
    );
    assert_eq!(
        user.run_json(&format!("rule update {id} rule.json --patch"))["metadata"],
        "m"
    );
    assert_eq!(
        user.run_json(&format!("rule update --id {id} rule.json"))["metadata"],
        ""
    );

    user.run("webhook create https://example.test/calls");
    let receivers = user.run_json("webhook receivers");
    user.run(&format!(
        "webhook delete {}",
        text(&receivers["items"][0], "id")
    ));
    assert_eq!(user.run_json("webhook receivers")["items"], json!([]));
}

#[test]
fn errors_for_programs() {
    let user = User::new();
    let file = "trunk:\n  numbers: [+4930222]\n  allowed_adresses: [10.0.0.0/8]\n";
    fs::write(user.folder.path().join("in.yaml"), file).expect("written");
    let mistake = &error(&user, "trunk in create in.yaml")["mistakes"][0];
    assert_eq!(mistake["line"], 3);
    assert_eq!(mistake["remedy"], "did you mean \"allowed_addresses\"?");
    assert_eq!(user.run_json("trunk in list")["items"], json!([]));
    for (line, code) in [
        ("rule get SDR_none", "not_found"),
        ("call hangup SCL_none", "not_found"),
        ("call list --folow", "invalid_argument"),
        ("call list --page x", "invalid_argument"),
        ("room list --api-secret wrong", "unauthenticated"),
    ] {
        assert_eq!(error(&user, line)["code"], code, "{line}");
    }

    let (callee, called) = refusing_callee("486 Busy Here");
    let trunk = user.run_json(&format!(
        "trunk out create --address {callee} --transport udp --numbers +4930111"
    ));
    let line = format!(
        "call create --trunk {} --to +4930222 --room desk --wait",
        text(&trunk, "sip_trunk_id")
    );
    assert_eq!(error(&user, &line)["meta"]["sip_status_code"], "486");
    called.join().expect("it was called");
}

#[test]
fn contexts_and_tokens() {
    let user = User::new();
    user.run("context add stale --api-secret wrong");
    user.run("context add dev");
    assert!(!user.run("context list -o yaml").contains("wrong"));
    let file = fs::metadata(user.folder.path().join("tandem/contexts.toml")).expect("saved");
    assert_eq!(file.permissions().mode() & 0o777, 0o600);
    // The environment overrides the current context, and a named one the environment.
    user.run("room list");
    assert_eq!(
        error(&user, "--context stale room list")["code"],
        "unauthenticated"
    );
    user.run("context use dev");
    let mut command = user.command("room list");
    command
        .env_clear()
        .env("XDG_CONFIG_HOME", user.folder.path());
    succeeded("room list", &command.output().expect("it runs"));

    let token = user.run("token create --list");
    let status = |method: &str| {
        user.node
            .post_as(
                &format!("Bearer {}", token.trim()),
                &format!("/twirp/{method}"),
                &json!({}),
            )
            .0
    };
    assert_eq!(status("livekit.RoomService/ListRooms"), 200);
    assert_eq!(status("livekit.SIP/ListSIPDispatchRule"), 401);
    for shell in ["bash", "zsh", "fish"] {
        let script = user.run(&format!("completion {shell}"));
        assert!(script.contains("allowed-addresses"));
        assert!(script.contains("tandem.ring.strategy=in-order"));
    }
}

#[test]
fn follow_a_caller_through_rooms() {
    let user = User::new();
    user.run("rule create --direct desk");
    let calls = Running::start(&user, "call list --follow --from anna");
    let rooms = Running::start(&user, "room list --watch");
    calls.wait_for("STATE");
    rooms.wait_for("NAME");
    user.run("room create support --empty-timeout 10m");
    let mut anna = Phone::new(user.node.sip, "anna", "+4930222", Codec::Pcmu, 440.0);
    anna.call();
    let call = live_call(&user);
    calls.wait_for("active");
    rooms.wait_for("support");

    user.run("participant mute sip_anna --room desk");
    let listed = user.run("participant list desk");
    assert!(
        listed.contains("audio (muted)") && listed.contains(&call),
        "{listed}"
    );
    user.run("participant update sip_anna --room desk --attribute language=de");
    user.run("participant move sip_anna --room desk --to support");
    assert_eq!(
        user.run_json("participant get sip_anna --room support")["attributes"]["language"],
        "de"
    );
    user.run("room delete support");
    anna.answer_ok(&anna.expect("BYE", is(b"BYE")));
    let printed = calls.wait_for("room-deleted");
    assert_eq!(printed.matches(" active ").count(), 1, "{printed}");
    assert!(!printed.contains('\u{1b}'), "a file gets no colours");
}

#[test]
fn call_watch_outlasts_a_restart_of_its_node() {
    let user = User::new();
    let mut cluster = Cluster::start();
    let rule = json!({"rule": {"dispatchRuleDirect": {"roomName": "desk", "pin": "1234"}}});
    create_rule_everywhere(&cluster, &json!({ "dispatch_rule": rule }));
    let line = format!("call watch --url http://{}", cluster.http(0));
    let table = Running::start(&user, &line);
    let lines = Running::start(&user, &format!("{line} -o json"));
    table.wait_for("EVENT");
    lines.wait_for("resume_token");

    cluster.kill(0);
    let mut anna = Phone::new(cluster.sip(2), "anna", "+4930222", Codec::Pcmu, 440.0);
    anna.call();
    cluster.restart(0);
    lines.wait_for(r#""reason":"restarted""#);
    let printed = table.wait_for("answered");
    assert_eq!(printed.matches(" began ").count(), 1, "{printed}");
}

#[test]
fn calls_and_versions_of_all_nodes() {
    let cluster = Cluster::start();
    let run = |line: &str| -> Value {
        let words: Vec<_> = line.split(' ').chain(["--json"]).collect();
        serde_json::from_str(&cluster.tandem(0, &words)).expect("JSON")
    };
    let rule = json!({"numbers": ["+4930222"], "rule": {"dispatchRuleDirect": {"roomName": "desk", "pin": "1234"}}});
    create_rule_everywhere(&cluster, &json!({ "dispatch_rule": rule }));
    let mut anna = Phone::new(cluster.sip(2), "anna", "+4930222", Codec::Pcmu, 440.0);
    anna.call();
    for number in 0..5 {
        let stranger = Phone::new(
            cluster.sip(number % 3),
            &format!("s{number}"),
            "+4930999",
            Codec::Pcmu,
            440.0,
        );
        stranger.invite(1, "");
        stranger.expect_status(403);
    }
    let callers = |page: &Value| -> Vec<String> {
        page["calls"]
            .as_array()
            .expect("a list")
            .iter()
            .map(|call| text(call, "from").to_owned())
            .collect()
    };
    until("all calls are listed", || {
        (callers(&run("call list --all")).len() == 6).then_some(())
    });

    // The refused calls are later, but do not displace the real one.
    let mut page = run("call list --limit 2");
    assert_eq!(callers(&page), ["s4", "anna"]);
    for expected in [["s3", "s2"], ["s1", "s0"]] {
        page = run(&format!(
            "call list --limit 2 --page {}",
            text(&page, "next_page_token")
        ));
        assert_eq!(callers(&page), expected);
    }
    assert_eq!(page["next_page_token"], "");
    assert_eq!(
        callers(&run("call list --node 3 --to 999 --since 1h")),
        ["s2"]
    );
    for filter in [
        "--direction outbound",
        "--until 1h",
        "--room other",
        "--trunk ST_other",
        "--reason room-full",
    ] {
        assert_eq!(
            run(&format!("call list {filter}"))["calls"],
            json!([]),
            "{filter}"
        );
    }

    // She is asked for the PIN at another node, and so is in no room.
    let mut bea = Phone::new(cluster.sip(1), "bea", "+4930222", Codec::Pcmu, 440.0);
    bea.call();
    let live = run("call list --state live --from bea");
    assert_eq!(
        run(&format!(
            "call hangup {}",
            text(&live["calls"][0], "call_id")
        ))["was_live"],
        true
    );
    bea.answer_ok(&bea.expect("BYE", is(b"BYE")));
    until("the call has ended as removed", || {
        (callers(&run("call list --reason removed")) == ["bea"]).then_some(())
    });
    until("all nodes report their version", || {
        let versions = run("version");
        (0..3)
            .all(|node| versions["nodes"][node]["version"] == env!("CARGO_PKG_VERSION"))
            .then_some(())
    });
}
