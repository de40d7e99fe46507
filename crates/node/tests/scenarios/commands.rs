//! Every client command, as a user types it.

mod accounts;
mod call_paths;
mod destinations;
mod everyday;
mod import;
mod lists;
mod names;
mod route_sets;
mod safeguards;
mod saved_files;
mod splits;
mod targets;
mod warnings;

use std::fs;
use std::io::Read as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};

use clap::Parser as _;
use serde_json::{Value, json};
use tandem_node::cli::Cli;
use tandem_rtp_proto::Codec;
use tandem_sip_proto::Message;
use tandem_test_kit::{Phone, until};

use crate::support::{Node, TANDEM, refusing_callee};

/// A user with a working directory, and with the environment variables that `tandem dev` prints.
pub(crate) struct User {
    pub(crate) folder: tempfile::TempDir,
    pub(crate) node: Node,
}

impl User {
    pub(crate) fn new() -> Self {
        let folder = tempfile::tempdir().expect("a folder");
        let data = folder.path().join("data");
        let node = Node::start(&data, &["--answer", "at-once"]);
        Self { folder, node }
    }

    pub(crate) fn write(&self, name: &str, content: &Value) {
        fs::write(self.folder.path().join(name), content.to_string()).expect("written");
    }

    pub(crate) fn command(&self, line: &str) -> Command {
        let mut command = Command::new(TANDEM);
        command
            .args(line.split(' '))
            .current_dir(self.folder.path())
            .env("LIVEKIT_URL", format!("http://{}", self.node.http))
            .env("LIVEKIT_API_KEY", "devkey")
            .env("LIVEKIT_API_SECRET", "secret")
            .env("XDG_CONFIG_HOME", self.folder.path())
            .env_remove("TANDEM_CONTEXT")
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped());
        command
    }

    pub(crate) fn start(&self, line: &str) -> Child {
        self.command(line).spawn().expect("it runs")
    }

    /// Runs a command that must succeed, and returns its output.
    pub(crate) fn run(&self, line: &str) -> String {
        succeeded(line, &self.command(line).output().expect("it runs"))
    }

    /// The same with `--json`.
    pub(crate) fn run_json(&self, line: &str) -> Value {
        let printed = self.run(&format!("{line} --json"));
        serde_json::from_str(&printed).unwrap_or_else(|_| panic!("{line}: {printed}"))
    }
}

fn succeeded(line: &str, output: &Output) -> String {
    let errors = String::from_utf8_lossy(&output.stderr);
    assert_eq!(output.status.code(), Some(0), "tandem {line}: {errors}");
    String::from_utf8_lossy(&output.stdout).into_owned()
}

fn text<'a>(value: &'a Value, key: &str) -> &'a str {
    value[key]
        .as_str()
        .unwrap_or_else(|| panic!("{key} of {value}"))
}

#[test]
fn trunks_rules_and_routes() {
    let user = User::new();
    user.write("in.json", &json!({"name": "in", "numbers": ["+4930222"]}));
    let out = json!({"name": "out", "address": "127.0.0.1:9", "numbers": ["+4930111"]});
    user.write("out.json", &out);
    let rule = json!({"name": "desk", "rule": {"dispatchRuleDirect": {"roomName": "desk"}}});
    user.write("rule.json", &rule);
    for (noun, file, id) in [
        ("trunk in", "in.json", "sip_trunk_id"),
        ("trunk out", "out.json", "sip_trunk_id"),
        ("rule", "rule.json", "sip_dispatch_rule_id"),
    ] {
        let made = user.run_json(&format!("{noun} create {file}"));
        let id = text(&made, id);
        assert!(user.run(&format!("{noun} list")).contains(id));
        assert!(user.run(&format!("{noun} get {id}")).contains(id));
        user.run(&format!("{noun} update {id} --name renamed"));
        assert_eq!(
            user.run_json(&format!("{noun} get {id}"))["name"],
            "renamed"
        );
        user.run(&format!("{noun} update {id} {file} --replace"));
        if noun == "trunk out" {
            user.run("trunk health");
        }
        if noun == "rule" {
            let explanation = user.run("explain --from +4930111 --to +4930222 --source 127.0.0.1");
            assert!(explanation.contains(id), "{explanation}");
        }
        user.run(&format!("{noun} delete {id}"));
        assert!(!user.run(&format!("{noun} list")).contains(id));
    }
    user.run("region route set DE --regions eu,us --never-leave");
    assert!(user.run("region route list").contains("never_leave"));
    let placed = user.run_json("region explain --country DE --region us");
    assert_eq!(placed["considered"][0]["region"], "us");
    user.run("region route delete DE");
}

#[test]
fn cluster_configuration_and_backup() {
    let user = User::new();
    assert!(user.run("cluster status").contains("revision"));
    user.run("cluster cert ca --dir .");
    user.run("cluster cert node node-1 --dir .");
    let shown = user.run("config show");
    fs::write(user.folder.path().join("node.toml"), shown).expect("written");
    user.run("config check node.toml");
    user.run("backup kept");
    user.run("backup verify kept");
}

/// Returns the only live call, once it is in its room.
fn live_call(user: &User) -> String {
    until("the call is in its room", || {
        let listed = user.run_json("call list --which live");
        let call = &listed["calls"][0];
        (call["room_name"] == "desk").then(|| text(call, "call_id").to_owned())
    })
}

fn is(method: &'static [u8]) -> impl Fn(&Message) -> bool {
    move |message| message.is_request() && message.method().as_bytes() == method
}

#[test]
fn call_commands() {
    let user = User::new();
    let rule = json!({"name": "desk", "rule": {"dispatchRuleDirect": {"roomName": "desk"}}});
    user.write("rule.json", &rule);
    user.run("rule create rule.json");
    let mut anna = Phone::new(user.node.sip, "anna", "+4930222", Codec::Pcmu, 440.0);
    anna.call();
    let call = live_call(&user);
    assert!(user.run(&format!("call show {call}")).contains("enter"));
    assert!(user.run(&format!("call trace {call}")).contains("INVITE"));
    user.run(&format!("call trace {call} --messages"));
    user.run(&format!("call trace {call} --pcap call.pcap"));

    let line = "call transfer --room desk --identity sip_anna --to sip:boss@example.test";
    let transfer = user.start(line);
    anna.answer_ok(&anna.expect("REFER", is(b"REFER")));
    // The phone hangs up as it calls the transfer target.
    anna.bye();
    let output = succeeded(line, &transfer.wait_with_output().expect("it ends"));
    assert!(output.contains("STS_TRANSFER_SUCCESSFUL"), "{output}");

    let mut bert = Phone::new(user.node.sip, "bert", "+4930222", Codec::Pcmu, 440.0);
    bert.call();
    let call = live_call(&user);
    user.run(&format!("call end {call}"));
    bert.answer_ok(&bert.expect("BYE", is(b"BYE")));
}

#[test]
fn refused_call_prints_status() {
    let user = User::new();
    let (callee, called) = refusing_callee("486 Busy Here");
    let call = json!({"sip_call_to": "+4930222", "sip_number": "+4930111", "room_name": "desk",
        "wait_until_answered": true, "trunk": {"hostname": callee.to_string()}});
    user.write("call.json", &call);
    let output = user
        .command("call create call.json")
        .output()
        .expect("it runs");
    called.join().expect("it was called");
    assert_eq!(output.status.code(), Some(1));
    let errors = String::from_utf8_lossy(&output.stderr);
    assert!(errors.contains("486"), "{errors}");
}

#[test]
fn closed_pipe_ends_command_silently() {
    let user = User::new();
    for line in [
        "call list",
        "call list -o csv",
        "cluster status --json",
        "config show",
        "--help",
    ] {
        let mut child = user.start(line);
        drop(child.stdout.take());
        let mut text = String::new();
        let mut errors = child.stderr.take().expect("a pipe");
        errors.read_to_string(&mut text).expect("text");
        let code = child.wait().expect("it ends").code();
        assert_eq!((code, text.as_str()), (Some(0), ""), "{line}");
    }
}

/// Returns all Markdown files in a folder.
fn pages(folder: &Path) -> Vec<PathBuf> {
    let mut found = Vec::new();
    for entry in fs::read_dir(folder).expect("a folder") {
        let path = entry.expect("an entry").path();
        if path.is_dir() {
            found.extend(pages(&path));
        } else if path.extension().is_some_and(|name| name == "md") {
            found.push(path);
        }
    }
    found
}

#[test]
fn documented_commands_parse() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let mut files = vec![root.join("README.md")];
    for folder in ["docs", "cluster", "loadtest"] {
        files.extend(pages(&root.join(folder)));
    }
    let mut count = 0;
    for file in files {
        let page = fs::read_to_string(&file).expect("a page");
        for line in page.lines().filter(|line| line.starts_with("tandem ")) {
            let command = line.split(" #").next().unwrap_or_default();
            let command = command.split(" && ").next().unwrap_or_default();
            let mut is_quoted = false;
            let words = command
                .split(|letter| {
                    is_quoted ^= letter == '"';
                    letter == ' ' && !is_quoted
                })
                .take_while(|word| !word.starts_with(['|', '>', '<', '&']))
                .filter(|word| !word.is_empty())
                .map(|word| word.trim_matches(['"', '\'']));
            let parsed = Cli::try_parse_from(words);
            assert!(parsed.is_ok(), "{}: {line}: {parsed:?}", file.display());
            count += 1;
        }
    }
    assert!(count > 10, "{count} commands were found");
}
