//! `apply`, `export` and `import`. `tests/cluster/apply` has the runs on a cluster.

use std::fs;

use serde_json::{Value, json};

use crate::commands::User;
use crate::videosdk::manager;

fn write(user: &User, name: &str, text: &str) {
    let path = user.folder.path().join(name);
    fs::create_dir_all(path.parent().expect("a folder")).expect("created");
    fs::write(path, text).expect("written");
}

/// Runs a command that must end with this code, and returns all that it prints.
fn run(user: &User, line: &str, password: &str, code: i32) -> String {
    let variables = [
        ("CARRIER_PASSWORD", password),
        ("HOOK_TOKEN", "hunter-token"),
    ];
    let ran = user
        .command(line)
        .envs(variables)
        .output()
        .expect("it runs");
    let text = String::from_utf8_lossy(&[ran.stdout, ran.stderr].concat()).into_owned();
    assert_eq!(ran.status.code(), Some(code), "{line}: {text}");
    assert!(!text.contains("hunter"), "{line} shows a secret: {text}");
    text
}

#[track_caller]
fn assert_has(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "{part:?} is not in:\n{text}");
    }
}

/// Trunks `a` and `b` with these numbers, each with a rule for the room of its name.
fn two_trunks([a, b]: [&str; 2]) -> Value {
    let rule =
        |id| json!({"id": id, "trunk_ids": [id], "rule": {"dispatchRuleDirect": {"roomName": id}}});
    json!({
        "inbound_trunks": [{"name": "a", "numbers": [a]}, {"name": "b", "numbers": [b]}],
        "dispatch_rules": [rule("a"), rule("b")],
    })
}

#[test]
fn ringing_timeout_status_in_files() {
    let user = User::new();
    for status in ["SIP_STATUS_SERVICE_UNAVAILABLE", "SIP_STATUS_BUSY_HERE"] {
        let trunk = json!({"name": "a", "numbers": ["100"], "ringing_timeout_status": status});
        user.write("in.json", &json!({"inbound_trunks": [trunk]}));
        run(&user, "apply -f in.json", "", 0);
        assert_has(&run(&user, "export", "", 0), &[status]);
    }
}

#[test]
fn documented_files_apply_and_export() {
    let user = User::new();
    let mut blocks = include_str!("../../../../docs/calls/apply.md").split("```");
    write(
        &user,
        "in/all.yaml",
        blocks
            .find_map(|block| block.strip_prefix("yaml"))
            .expect("an example"),
    );
    write(&user, "in/board.pin", "hunter-pin\n");
    write(&user, "in/calls.test.yaml", "not: objects");
    let egress = json!({"tracks": {"s3": {"bucket": "b", "secret": "${env:HOOK_TOKEN}"}}});
    let rule =
        json!({"id": "r", "rule": {"dispatch_rule_callee": {}}, "room_config": {"egress": egress}});
    user.write("in/more.json", &json!({"dispatch_rules": [rule]}));
    for (line, password, code, expected) in [
        ("apply -f in", "", 1, "${env:CARRIER_PASSWORD} is missing"),
        (
            "apply -f in --dry-run --exit-code",
            "hunter1",
            2,
            "Plan: 6 to add",
        ),
        (
            "apply -f in --expect 0",
            "hunter1",
            0,
            "revision 1: 6 added",
        ),
        ("apply -f in", "hunter1", 0, "No changes"),
        ("apply -f in --expect 0", "hunter2", 3, "at revision 1"),
        (
            "apply -f in",
            "hunter2",
            0,
            "~ auth_password = (secret) -> (secret)",
        ),
        ("export", "", 0, "${env:TANDEM_main_AUTH_PASSWORD|stored}"),
        ("export --dir out", "", 0, "webhooks.yaml"),
        ("export --dir out", "", 1, "--force"),
        (
            "apply -f out --prune",
            "",
            0,
            "No changes: the files match revision 2",
        ),
    ] {
        assert_has(&run(&user, line, password, code), &[expected]);
    }
}

#[test]
fn swap_conflict_and_prune() {
    let user = User::new();
    user.write("one.json", &two_trunks(["+1", "+2"]));
    user.write("swapped.json", &two_trunks(["+2", "+1"]));
    user.run("apply -f one.json");
    let both = [(); 2].map(|()| user.start("apply -f swapped.json --expect 1"));
    let mut codes = both.map(|child| child.wait_with_output().expect("it ends").status.code());
    codes.sort_unstable();
    assert_eq!(codes, [Some(0), Some(3)]);
    for (number, room) in [("+1", "b"), ("+2", "a")] {
        let verdict = user.run_json(&format!(
            "explain --from +9 --to {number} --source 192.0.2.1"
        ));
        assert_eq!(verdict["room_name"], room);
    }
    for list in ["inbound_trunks", "dispatch_rules"] {
        user.write(list, &json!({list: two_trunks(["+2", "+1"])[list]}));
    }
    write(&user, "empty", "");
    for (arguments, code, expected) in [
        ("empty --yes", 1, "would delete 4"),
        (
            "dispatch_rules --yes",
            1,
            "no inbound trunk has the id or name \"a\"",
        ),
        ("inbound_trunks", 1, "--max-deletions 2"),
        ("inbound_trunks --max-deletions 1", 1, "would delete 2"),
        (
            "inbound_trunks --yes",
            0,
            "revision 3: 0 added, 0 changed, 2 deleted",
        ),
    ] {
        assert_has(
            &run(&user, &format!("apply --prune -f {arguments}"), "", code),
            &[expected],
        );
    }
}

#[test]
fn mistakes_name_file_line_field_and_remedy() {
    let user = User::new();
    write(
        &user,
        "f",
        "inbound_trunks:\n- id: a\n  numbrs: [+1]\n  authPassword: hunter\nwebhook: []\n",
    );
    let expected = [
        "f:3: inbound_trunks.0.numbrs: unknown field: did you mean \"numbers\"?",
        "f:4: inbound_trunks.0.auth_password: a file must not contain a secret",
        "f:5: webhook: unknown section: did you mean \"webhooks\"?",
    ];
    assert_has(&run(&user, "apply -f f", "", 1), &expected);
    write(
        &user,
        "f",
        "inbound_trunks:\n- id: main\n  numbers: [+1]\n- id: b\n  numbers: [+1]\n",
    );
    write(
        &user,
        "g",
        "dispatch_rules:\n- id: r\n  trunk_ids:\n  - b\n  - mian\n",
    );
    let expected = [
        "f:5: inbound_trunks.1.numbers: Conflicting",
        "(the other is at f:2): remove the number",
        "g:5: dispatch_rules.0.trunk_ids.1:",
        "write \"main\"",
    ];
    assert_has(&run(&user, "apply -f f g", "", 1), &expected);
    assert_eq!(user.run_json("export"), json!({}));
}

/// The node is its own source: an import that loses nothing matches the stored objects.
#[test]
fn import_from_both_apis() {
    let user = User::new();
    let import = |arguments: &str| {
        let line = format!(
            "import --from ws://{} --secrets-dir secrets {arguments}",
            user.node.http
        );
        run(&user, &line, "", 0)
    };
    let create = |list: &str, body: Value| {
        let (status, answer) = user
            .node
            .post_as(&manager(), &format!("/v2/sip/{list}"), &body);
        assert!(status < 300, "{answer}");
    };
    let auth = json!({"username": "ann", "password": "hunter"});
    create(
        "inbound-gateways",
        json!({"name": "in", "numbers": ["+4930"], "auth": auth}),
    );
    create(
        "outbound-gateways",
        json!({"name": "out", "numbers": ["+4930"], "address": "sip.example.com"}),
    );
    assert_has(&import("--dir livekit"), &["2 imported, 0 left out"]);
    assert_has(&user.run("apply -f livekit --prune"), &["No changes"]);
    let rule = json!({
        "name": "desk", "type": "inbound", "phoneNumbers": ["+4930"], "allowedNumbers": ["+49*"], "tags": ["t"],
        "room": {"type": "dynamic", "prefix": "random", "pin": "0123"}, "includeHeaders": "ALL",
        "agentId": "ann", "agentMetadata": {"a": 1},
    });
    create("routing-rule", rule);
    create(
        "routing-rule",
        json!({"name": "idle", "type": "outbound", "phoneNumbers": []}),
    );
    let report = import(
        "--dir videosdk --api videosdk --api-key videosdk-devkey --api-secret videosdk-secret",
    );
    assert_has(&report, &["4 imported, 0 left out", "the agent \"ann\""]);
    assert_has(&user.run("apply -f videosdk --prune"), &["No changes"]);
}
