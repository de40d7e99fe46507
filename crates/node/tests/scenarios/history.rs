//! History, past revisions and rollbacks, through the command line.

mod compaction;

use std::fs;
use std::io::{BufRead as _, BufReader};
use std::net::SocketAddr;
use std::process::{Command, Stdio};

use serde_json::{Value, json};
use tandem_test_kit::until;

use crate::cluster::Cluster;
use crate::support::{Node, TANDEM, post};

/// The command line and the API of one node.
#[derive(Clone, Copy)]
struct Operator(SocketAddr);

impl Operator {
    fn command(self, line: &str) -> Command {
        let mut command = Command::new(TANDEM);
        command
            .args(line.split(' '))
            .env("LIVEKIT_URL", format!("http://{}", self.0));
        command.envs([
            ("LIVEKIT_API_KEY", "devkey"),
            ("LIVEKIT_API_SECRET", "secret"),
        ]);
        command
    }

    /// Checks the exit code, and returns all output.
    #[track_caller]
    fn run(self, code: i32, line: &str) -> String {
        let ran = self.command(line).output().expect("it runs");
        let text = String::from_utf8([ran.stdout, ran.stderr].concat()).expect("text");
        assert_eq!(ran.status.code(), Some(code), "{line}: {text}");
        text
    }

    #[track_caller]
    fn shows(self, code: i32, line: &str, parts: &[&str]) {
        let text = self.run(code, line);
        for part in parts {
            assert!(text.contains(part), "{line}: {part} is not in\n{text}");
        }
    }

    /// Calls a method, again while the cluster has no leader.
    fn call(self, method: &str, body: &Value) -> Value {
        let (status, answer) = until("the cluster has a leader", || {
            let answer = post(self.0, &format!("/twirp/{method}"), body).expect("it answers");
            (answer.0 != 503).then_some(answer)
        });
        assert_eq!(status, 200, "{method}: {answer}");
        answer
    }

    fn admin(self, method: &str, body: &Value) -> Value {
        self.call(&format!("tandem.admin.v1.Admin/{method}"), body)
    }

    fn trunk(self, number: &str) -> String {
        let trunk = json!({"trunk": {"numbers": [number], "auth_username": "ann", "auth_password": "hunter2"}});
        let created = self.call("livekit.SIP/CreateSIPInboundTrunk", &trunk);
        created["sip_trunk_id"].as_str().expect("an id").to_owned()
    }

    fn renumber(self, trunk: &str, number: &str) {
        let update = json!({"sip_trunk_id": trunk, "update": {"numbers": {"set": [number]}}});
        self.call("livekit.SIP/UpdateSIPInboundTrunk", &update);
    }

    fn rule(self, trunk: &str) -> String {
        let rule = json!({"dispatch_rule": {"trunk_ids": [trunk], "rule": {"dispatchRuleDirect": {"roomName": "desk"}}}});
        let created = self.call("livekit.SIP/CreateSIPDispatchRule", &rule);
        created["sip_dispatch_rule_id"]
            .as_str()
            .expect("an id")
            .to_owned()
    }

    /// The objects of the catalog, once the node has applied this revision.
    fn visible(self, revision: usize) -> Value {
        until("the node has the revision", || {
            let mut export = self.admin("Export", &json!({}));
            (export["revision"] == *revision.to_string()).then(|| export["objects"].take())
        })
    }

    /// Reads a list in pages of one item.
    fn pages(self, method: &str, list: &str, mut request: Value) -> Value {
        let mut items = Vec::new();
        request["limit"] = json!(1);
        while request["page_token"] != "" {
            let page = self.admin(method, &request);
            items.extend_from_slice(page[list].as_array().expect("a list"));
            request["page_token"] = page["next_page_token"].clone();
        }
        items.into()
    }
}

fn without_update_times(mut objects: Value) -> Value {
    for object in objects.as_array_mut().expect("a list") {
        let parts = object.as_object_mut().expect("an object").values_mut();
        for part in parts.filter_map(Value::as_object_mut) {
            part.remove("updated_at");
        }
    }
    objects
}

/// Records one revision after the other, and returns the objects of each.
fn make_history(operator: Operator) -> Vec<Value> {
    let mut states = vec![json!([])];
    let mut note = || states.push(operator.visible(states.len()));
    let first = operator.trunk("+15550001");
    note();
    let second = operator.trunk("+15550002");
    note();
    operator.rule(&first);
    note();
    // The trunks swap their numbers, so that neither can be restored before the other.
    for (trunk, number) in [
        (&first, "+15550003"),
        (&second, "+15550001"),
        (&first, "+15550002"),
    ] {
        operator.renumber(trunk, number);
        note();
    }
    let outbound = json!({"trunk": {"address": "127.0.0.1:9", "numbers": ["+15550009"]}});
    operator.call("livekit.SIP/CreateSIPOutboundTrunk", &outbound);
    note();
    operator.admin(
        "SetCountryRoute",
        &json!({"country": "DE", "regions": ["region-1"]}),
    );
    note();
    operator.call(
        "livekit.SIP/DeleteSIPTrunk",
        &json!({"sip_trunk_id": first}),
    );
    note();
    states
}

#[test]
fn every_revision_is_read_and_restored_on_three_nodes() {
    let cluster = Cluster::start();
    let nodes = [0, 1, 2].map(|node| Operator(cluster.http(node)));
    let mut states = make_history(nodes[1]);
    for target in [6, 3, 0, 9, 1, 8, 2, 7, 4, 5] {
        nodes[2].admin("Rollback", &json!({"to": target.to_string()}));
        for node in nodes {
            let restored = without_update_times(node.visible(states.len()));
            assert_eq!(
                restored,
                without_update_times(states[target].clone()),
                "{target}"
            );
        }
        states.push(nodes[0].visible(states.len()));
    }
    let entries = nodes[0].pages("ListHistory", "entries", json!({"oldest_first": true}));
    for (revision, state) in states.iter().enumerate().skip(1) {
        let entry = &entries[revision - 1];
        assert_eq!(
            [&entry["actor"], &entry["identity"], &entry["source"]],
            ["devkey", "test", "127.0.0.1"]
        );
        for at in [&entry["revision"], &entry["recorded_at"]] {
            let read = nodes[revision % 3].pages("GetObjects", "objects", json!({ "at": at }));
            assert_eq!(read, *state, "{at}");
        }
    }
    assert_eq!(
        nodes[0].run(0, "history export"),
        nodes[2].run(0, "history export")
    );
}

#[test]
fn rollback_names_later_claims_and_changes() {
    let dir = tempfile::tempdir().expect("a folder");
    let node = Node::start(dir.path(), &[]);
    let operator = Operator(node.http);
    let first = operator.trunk("+15550001");
    operator.renumber(&first, "+15550002");
    let second = operator.trunk("+15550001");
    let rule = operator.rule(&second);

    let undo_first = format!("rollback trunk {first}");
    operator.shows(
        3,
        &format!("{undo_first} --force"),
        &[&second, "+15550001", "revision 3"],
    );
    operator.shows(3, "rollback --undo 3", &[&rule, "revision 4"]);
    operator.shows(3, "rollback --undo 1", &["changed again", "revision 2"]);
    operator.shows(3, "rollback --to 1 --expect 3", &["revision 4"]);
    operator.shows(1, "rollback --to 5", &["latest revision"]);
    operator.shows(1, "rollback ST_mistyped --to 1", &["ST_mistyped"]);
    operator.shows(2, "rollback --to 1 --dry-run", &[&first, &second, &rule]);

    operator.shows(
        0,
        "rollback --undo 3 --force --comment mistake",
        &["revision 5"],
    );
    operator.shows(0, &undo_first, &["revision 6"]);
    operator.shows(0, &format!("{undo_first} --to 1"), &["No changes"]);
    operator.run(0, "diff 1 6 trunks");
    operator.shows(2, "diff 1", &[&rule]);
    operator.shows(
        0,
        &format!("history {second}"),
        &["mistake", "from 127.0.0.1", "Revision 3"],
    );
    operator.shows(0, &format!("history get {first} --at 2"), &["+15550002"]);
    operator.shows(0, "history get --at 3", &[&first, &second]);
    operator.shows(
        1,
        &format!("history get {second}"),
        &["does not exist at revision 6"],
    );
    for line in [
        "history -o json",
        "history get --at 4 -o yaml",
        "history events -o wide",
        "history export",
    ] {
        let text = operator.run(0, line);
        assert!(
            text.contains(&second) && !text.contains("hunter2"),
            "{text}"
        );
    }
}

#[test]
fn watch_and_export() {
    let dir = tempfile::tempdir().expect("a folder");
    let node = Node::start(&dir.path().join("data"), &[]);
    let operator = Operator(node.http);
    let trunk = operator.trunk("+15550001");
    let file = dir.path().join("history.jsonl");
    let export = format!("history export {} -o json", file.display());
    let earlier: Value = serde_json::from_str(&operator.run(0, &export)).expect("JSON");

    let mut watch = operator
        .command("history watch --from 0 -o json")
        .stdout(Stdio::piped())
        .spawn()
        .expect("it runs");
    let mut lines = BufReader::new(watch.stdout.take().expect("a pipe"))
        .lines()
        .map_while(Result::ok);
    let past = lines.next();
    operator.renumber(&trunk, "+15550002");
    let live = lines.next();
    watch.kill().and_then(|()| watch.wait()).expect("it ends");
    assert!(past.is_some_and(|line| line.contains(r#""revision":"1""#)));
    assert!(live.is_some_and(|line| line.contains("+15550002")));

    operator.run(0, &export);
    let verify = format!("history verify {}", file.display());
    let head = earlier["head"].as_str().expect("a hash");
    operator.shows(
        0,
        &format!("{verify} --head {head}"),
        &["revision 2", "up to 1"],
    );
    operator.shows(
        1,
        &format!("{verify} --head 00"),
        &["no revision has the hash"],
    );
    let text = fs::read_to_string(&file).expect("exported");
    fs::write(&file, text.replace("+15550002", "+15550003")).expect("written");
    operator.shows(1, &verify, &["line 3"]);
}
