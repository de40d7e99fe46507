//! Workers of `livekit-agents` that answer calls.

use std::net::SocketAddr;
use std::os::unix::process::CommandExt as _;
use std::process::{Child, Command};
use std::time::Instant;

use nix::sys::signal::{Signal, killpg};
use nix::unistd::Pid;
use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, require, talk_until, until};
use tempfile::NamedTempFile;

use crate::cluster::Cluster;
use crate::direct;
use crate::support::{Node, post, twirp_write};

pub(crate) const ECHO: &str = "tests/sdks/echo_agent.py";
pub(crate) const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../..");

/// A worker and its agents, which are killed when it is dropped.
pub(crate) struct Worker {
    child: Child,
    log: NamedTempFile,
}

impl Worker {
    pub(crate) fn start(node: SocketAddr, script: &str, agent_name: &str) -> Self {
        let python = format!("{ROOT}/target/tools/agents/bin/python");
        require(&python);
        let mut command = Command::new(python);
        command
            .args([script, "start"])
            .env("LIVEKIT_URL", format!("ws://{node}"))
            .env("LIVEKIT_API_KEY", "devkey")
            .env("LIVEKIT_API_SECRET", "secret")
            .env("AGENT_NAME", agent_name);
        Self::run(&mut command)
    }

    /// Runs a command in the root of the repository.
    pub(crate) fn run(command: &mut Command) -> Self {
        let log = NamedTempFile::new().expect("a file");
        let output = || log.as_file().try_clone().expect("one more");
        let child = command
            .current_dir(ROOT)
            .stdout(output())
            .stderr(output())
            .process_group(0)
            .spawn();
        Self {
            child: child.expect("it runs"),
            log,
        }
    }

    pub(crate) fn output(&self) -> String {
        std::fs::read_to_string(&self.log).unwrap_or_default()
    }
}

impl Drop for Worker {
    fn drop(&mut self) {
        // The processes may have ended already.
        let _ = killpg(
            Pid::from_raw(self.child.id().cast_signed()),
            Signal::SIGKILL,
        );
        let _ = self.child.wait();
        if std::thread::panicking() {
            println!("{}", self.output());
        }
    }
}

/// Waits until a node lists this many `workers` or `jobs`.
pub(crate) fn listed(node: SocketAddr, kind: &str, count: usize) -> Vec<Value> {
    until(kind, || {
        let (_, all) = post(node, "/twirp/tandem.admin.v1.Admin/ListAgents", &json!({})).ok()?;
        all[kind]
            .as_array()
            .filter(|list| list.len() == count)
            .cloned()
    })
}

pub(crate) fn expect_echo(caller: &mut Phone) {
    talk_until("the agent returns the tone", &mut [caller], |phones| {
        phones[0].loudest() > 1000 && phones[0].louder(440.0, 1500.0) >= 20.0
    });
}

#[test]
fn caller_gives_up_on_the_agent_of_a_split() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    let mut rule = direct("web", "");
    rule["dispatch_rule"]["agent_split"] = json!({"targets": [
        {"agent": {"agent_name": "off"}, "weight": 0}, {"agent": {"agent_name": "new"}, "weight": 1},
    ]});
    node.sip_api("CreateSIPDispatchRule", &rule);
    let caller = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);

    caller.invite(1, "");
    assert_eq!(listed(node.http, "jobs", 1)[0]["agent_name"], "new");
    crate::waiting::expect_notice(node.http, "no-agent-worker");
    caller.cancel(1);

    let group = until("the call is counted", || {
        let (_, stats) = node.post(
            "/twirp/tandem.admin.v1.Admin/GetCallStats",
            &json!({"by": "agent"}),
        );
        stats["groups"].get(0).cloned()
    });
    assert_eq!(
        (&group["key"], &group["stats"]["agent_failures"]),
        (&json!("new"), &json!("1"))
    );
    assert_eq!(group["stats"]["ner"], 0.0);
}

#[test]
#[ignore = "needs Python"]
fn late_and_killed_workers_at_other_nodes() {
    let cluster = Cluster::start();
    let rule = json!({"dispatch_rule": {"rule": {"dispatchRuleDirect": {"roomName": "web"}}, "roomConfig": {"agents": [{"agentName": "parrot", "metadata": "hello"}]}}});
    twirp_write(
        cluster.http(1),
        "/twirp/livekit.SIP/CreateSIPDispatchRule",
        &rule,
    );
    until("the gateway has the rule", || {
        cluster
            .tandem(1, &["rule", "list"])
            .contains("web")
            .then_some(())
    });
    let mut caller = Phone::new(cluster.sip(1), "anna", "100", Codec::Pcmu, 440.0);
    caller.call();
    assert_eq!(listed(cluster.http(2), "jobs", 1)[0]["metadata"], "hello");
    assert!(
        cluster
            .tandem(2, &["agent", "jobs"])
            .contains("no worker is available")
    );
    let first = Worker::start(cluster.http(2), ECHO, "parrot");
    expect_echo(&mut caller);
    let call = until("the record has the first word", || {
        let path = "/twirp/tandem.admin.v1.Admin/ListCalls";
        let call = twirp_write(cluster.http(1), path, &json!({}))["calls"][0].clone();
        call["first_word_seconds"].is_number().then_some(call)
    });
    assert_eq!(call["agent_name"], "parrot");

    let successor = Worker::start(cluster.http(1), ECHO, "parrot");
    talk_until("both have registered", &mut [&mut caller], |_| {
        cluster
            .tandem(0, &["agent", "list"])
            .matches("parrot")
            .count()
            == 2
    });
    drop(first);
    let killed_at = Instant::now();
    let second = listed(cluster.http(0), "workers", 1).remove(0);
    talk_until("the second agent joins", &mut [&mut caller], |_| {
        let state = &listed(cluster.http(0), "jobs", 1)[0]["state"];
        state["worker_id"] == second["id"] && state["error"] == ""
    });
    println!("replaced within {:?}", killed_at.elapsed());
    expect_echo(&mut caller);

    // No worker is left to replace this one.
    drop(successor);
    talk_until("the agent is lost", &mut [&mut caller], |_| {
        listed(cluster.http(0), "jobs", 1)[0]["state"]["error"] != ""
    });
    caller.bye();
    listed(cluster.http(0), "jobs", 0);
    crate::waiting::expect_application_failure(cluster.http(1), "agent-unavailable");
}

#[test]
#[ignore = "needs Python"]
fn automatic_and_explicit_dispatches() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    let _worker = Worker::start(node.http, ECHO, "");
    node.sip_api("CreateSIPDispatchRule", &direct("meeting", ""));
    listed(node.http, "workers", 1);
    let mut caller = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
    let called_at = Instant::now();
    caller.invite(1, "");
    until("the worker has the job", || {
        (listed(node.http, "jobs", 1)[0]["state"]["status"] == "JS_RUNNING").then_some(())
    });
    println!("assigned within {:?}", called_at.elapsed());
    caller.answered(1);
    expect_echo(&mut caller);

    let call = |method: &str, body: Value| {
        node.post(
            &format!("/twirp/livekit.AgentDispatchService/{method}"),
            &body,
        )
    };
    let (_, all) = call("ListDispatch", json!({"room": "meeting"}));
    let dispatch = json!({"room": "meeting", "dispatch_id": all["agent_dispatches"][0]["id"]});
    assert_eq!(call("DeleteDispatch", dispatch.clone()).0, 200);
    assert_eq!(call("DeleteDispatch", dispatch).0, 404);
    talk_until("the agent is gone", &mut [&mut caller], |phones| {
        phones[0].loudest() < 100
    });
    assert_eq!(call("CreateDispatch", json!({"room": "other"})).0, 401);
    assert_eq!(
        call(
            "CreateDispatch",
            json!({"room": "meeting", "deployment": "a_b"})
        )
        .0,
        400
    );
    assert_eq!(call("CreateDispatch", json!({"room": "meeting"})).0, 200);
    expect_echo(&mut caller);
    caller.bye();
    node.wait_until_rooms_close();
}
