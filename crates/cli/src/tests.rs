mod fake_node;
mod records;

use std::fs;
use std::net::TcpListener;
use std::path::PathBuf;

use clap::{CommandFactory, Parser};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use tandem_wire::admin::{ExplainRequest, ListCallsRequest};
use tandem_wire::livekit::ListSipInboundTrunkRequest;

use self::fake_node::{Request, node};
use crate::client::{Received, to_json};
use crate::commands::explain;
use crate::output::table::{self, Cell, Column};
use crate::{AdminCommand, CliError, Exit, RecordingCommand, TelephonyCommand};

/// The commands of this crate, joined as `node` joins them.
#[derive(Debug, Parser)]
pub(crate) enum Cli {
    #[command(flatten)]
    Telephony(TelephonyCommand),
    #[command(subcommand)]
    Recording(RecordingCommand),
    #[command(flatten)]
    Admin(AdminCommand),
}

fn carry_out(command: Cli, out: &mut Vec<u8>) -> Result<(), CliError> {
    match command {
        Cli::Telephony(command) => command.run(out),
        Cli::Recording(command) => command.run(out),
        Cli::Admin(command) => command.run(|_| Vec::new(), out),
    }
}

fn run(url: &str, arguments: &[&str]) -> (Result<(), CliError>, String) {
    let connection = [
        "--url",
        url,
        "--api-key",
        "devkey",
        "--api-secret",
        "secret",
    ];
    let arguments = ["tandem"].iter().chain(arguments).chain(&connection);
    let command = Cli::try_parse_from(arguments).expect("the arguments are known");
    let mut out = Vec::new();
    let outcome = carry_out(command, &mut out);
    (outcome, String::from_utf8(out).expect("text"))
}

/// Runs a command that must succeed; returns its request and its output.
fn run_ok(arguments: &[&str], answer: Value) -> (Request, String) {
    let (url, served) = node(200, answer);
    let (outcome, printed) = run(&url, arguments);
    outcome.expect("the command succeeds");
    (served.join().expect("the node answered"), printed)
}

#[test]
fn interrupted_upload_names_the_size_limit() {
    let (url, served) = fake_node::node_with_small_limit();
    let metadata = "x".repeat(100_000);
    let arguments = [
        "trunk",
        "in",
        "create",
        "--numbers",
        "+14155550100",
        "--metadata",
        &metadata,
    ];
    let error = run(&url, &arguments).0.expect_err("too large").to_string();
    assert!(error.contains("http.max_body_bytes"), "{error}");
    served.join().expect("the node was asked twice");
}

#[test]
fn every_option_with_commas_uses_the_list_parser() {
    let root = Cli::command();
    let mut pending = vec![&root];
    while let Some(command) = pending.pop() {
        for argument in command.get_arguments() {
            assert_eq!(
                argument.get_value_delimiter(),
                None,
                "give {} the type `Vec<List>`",
                argument.get_id()
            );
        }
        pending.extend(command.get_subcommands());
    }
}

/// The JSON of a message with these fields. The generated types also write the others, with their defaults.
fn with_defaults<T: DeserializeOwned + Serialize>(fields: Value) -> Value {
    to_json(&serde_json::from_value::<T>(fields).expect("fields of the message"))
}

/// Writes a temporary file for one test.
fn file(name: &str, content: &Value) -> PathBuf {
    let name = format!("tandem-cli-{}-{name}.json", std::process::id());
    let path = std::env::temp_dir().join(name);
    fs::write(&path, content.to_string()).expect("the file is written");
    path
}

fn with_file(name: &str, content: &Value, arguments: &[&str], answer: Value) -> (Request, String) {
    let path = file(name, content);
    let text = path.to_str().expect("a path in UTF-8");
    let arguments: Vec<&str> = arguments
        .iter()
        .map(|argument| if *argument == "FILE" { text } else { argument })
        .collect();
    let outcome = run_ok(&arguments, answer);
    fs::remove_file(path).expect("the file is there");
    outcome
}

#[test]
fn clap_definitions() {
    Cli::command().debug_assert();
}

#[test]
fn create_file_forms() {
    let trunk = json!({"name": "My trunk", "numbers": ["+15105550100"]});
    for (name, content) in [
        ("bare", trunk.clone()),
        ("wrapped", json!({"trunk": trunk.clone()})),
    ] {
        let answer =
            json!({"sip_trunk_id": "ST_1", "name": "My trunk", "auth_username": "", "media": null});
        let (request, printed) =
            with_file(name, &content, &["trunk", "in", "create", "FILE"], answer);
        assert_eq!(request.path, "/twirp/livekit.SIP/CreateSIPInboundTrunk");
        assert!(request.authorization.starts_with("Bearer ey"));
        assert_eq!(request.body, json!({"trunk": trunk}));
        assert_eq!(printed, "created ST_1\nname My trunk\n");
    }
    let rule = json!({"rule": {"dispatch_rule_direct": {"room_name": "open-room"}}, "name": "My dispatch rule"});
    for (name, content) in [
        ("rule", rule.clone()),
        ("rule-camel", json!({"dispatchRule": rule.clone()})),
        ("rule-snake", json!({"dispatch_rule": rule.clone()})),
    ] {
        let (request, _) = with_file(name, &content, &["rule", "create", "FILE"], json!({}));
        assert_eq!(request.path, "/twirp/livekit.SIP/CreateSIPDispatchRule");
        assert_eq!(request.body, json!({"dispatch_rule": rule}));
    }
}

#[test]
fn update_file_forms() {
    let fields = json!({"name": "n", "rule": {"dispatch_rule_callee": {"room_prefix": "number-"}}});
    let expected =
        |action: &str, body: Value| json!({"sip_dispatch_rule_id": "SDR_1", action: body});
    let with_trunks = json!({"name": "n", "trunk_ids": ["ST_1"]});
    let update = ["rule", "update", "--id", "SDR_1", "FILE", "--patch"];
    let cases: [(Value, Vec<&str>, Value); 8] = [
        (
            fields.clone(),
            update.to_vec(),
            expected("update", fields.clone()),
        ),
        (
            fields.clone(),
            [&update[..], &["--trunks", "any"]].concat(),
            expected(
                "update",
                json!({"name": "n", "rule": fields["rule"], "trunk_ids": {"set": ["any"]}}),
            ),
        ),
        (
            fields.clone(),
            [&update[..], &["--trunks", "ST_1, ST_2", "--name", "m"]].concat(),
            expected(
                "update",
                json!({"name": "m", "rule": fields["rule"], "trunk_ids": {"set": ["ST_1", "ST_2"]}}),
            ),
        ),
        (
            with_trunks.clone(),
            update.to_vec(),
            expected(
                "update",
                json!({"name": "n", "trunk_ids": {"set": ["ST_1"]}}),
            ),
        ),
        (
            json!({"trunk_ids": {"add": ["ST_1"]}}),
            update.to_vec(),
            expected("update", json!({"trunk_ids": {"add": ["ST_1"]}})),
        ),
        (
            json!({"sipDispatchRuleId": "SDR_1", "replace": with_trunks}),
            vec!["rule", "update", "FILE"],
            expected("replace", with_trunks.clone()),
        ),
        (
            json!({"dispatch_rule": {"hidePhoneNumber": true}}),
            update[..5].to_vec(),
            expected("replace", json!({"hide_phone_number": true})),
        ),
        (
            json!({"update": {"metadata": ""}}),
            update.to_vec(),
            expected("update", json!({"metadata": ""})),
        ),
    ];
    for (number, (content, arguments, body)) in cases.into_iter().enumerate() {
        let (request, _) = with_file(&format!("update-{number}"), &content, &arguments, json!({}));
        assert_eq!(request.path, "/twirp/livekit.SIP/UpdateSIPDispatchRule");
        assert_eq!(request.body, body, "case {number}");
    }
    let flags = [
        "trunk",
        "out",
        "update",
        "--id",
        "ST_1",
        "--numbers",
        "+1,+2",
        "--name",
        "n",
    ];
    let (request, _) = run_ok(&flags, json!({}));
    assert_eq!(request.path, "/twirp/livekit.SIP/UpdateSIPOutboundTrunk");
    assert_eq!(
        request.body,
        json!({"sip_trunk_id": "ST_1", "update": {"name": "n", "numbers": {"set": ["+1", "+2"]}}})
    );
}

#[test]
fn every_option_of_update_has_a_field_in_the_request() {
    let root = Cli::command();
    for path in ["rule update", "trunk in update", "trunk out update"] {
        let words: Vec<_> = path.split(' ').collect();
        let command = words
            .iter()
            .try_fold(&root, |command, word| command.find_subcommand(word))
            .expect(path);
        let mut tried = 0;
        for name in command.get_arguments().filter_map(clap::Arg::get_long) {
            let line = format!(
                "tandem {path} one --{name}=1 --url=http://127.0.0.1:1 --api-key=devkey --api-secret=secret"
            );
            let Ok(parsed) = Cli::try_parse_from(line.split(' ')) else {
                continue;
            };
            let error = carry_out(parsed, &mut Vec::new()).expect_err("no node listens");
            assert!(!error.to_string().contains("separately"), "{line}: {error}");
            tried += 1;
        }
        assert!(tried > 15, "{path}: {tried}");
    }
}

#[test]
fn update_with_id_first() {
    let name = json!({"name": "n"});
    let expected = json!({"sip_trunk_id": "ST_1", "update": {"name": "n"}});
    let before_the_file = ["trunk", "in", "update", "ST_1", "FILE", "--patch"];
    let (request, _) = with_file("id-first", &name, &before_the_file, json!({}));
    assert_eq!(request.body, expected);
    let (request, _) = run_ok(&["trunk", "in", "update", "ST_1", "--name", "n"], json!({}));
    assert_eq!(request.body, expected);
    for arguments in [
        &["trunk", "in", "update", "ST_1", "file", "--id", "ST_2"][..],
        &["trunk", "in", "update", "ST_1", "--replace"],
    ] {
        let (outcome, _) = run("http://127.0.0.1:1", arguments);
        assert!(matches!(outcome, Err(CliError::Input(_))), "{arguments:?}");
    }
}

#[test]
fn invalid_input_names_remedy() {
    let cases = [
        (
            json!({"hidePhoneNumber": true}),
            vec!["--id", "SDR_1", "--patch"],
            "hide_phone_number cannot be changed separately",
        ),
        (
            json!({"name": "n"}),
            vec![],
            "the id of the dispatch rule is missing: use --id",
        ),
        (
            json!(["name"]),
            vec!["--id", "SDR_1"],
            "the file must contain one object",
        ),
        (json!({}), vec!["--id", "SDR_1"], "nothing to change"),
    ];
    for (number, (content, flags, expected)) in cases.into_iter().enumerate() {
        let path = file(&format!("bad-{number}"), &content);
        let arguments = [
            &["rule", "update", path.to_str().expect("UTF-8")][..],
            &flags,
        ]
        .concat();
        let (outcome, _) = run("http://127.0.0.1:1", &arguments);
        let error = outcome.expect_err("it is refused");
        assert!(error.to_string().starts_with(expected), "{error}");
        assert_eq!(error.exit(), Exit::Error);
        fs::remove_file(path).expect("the file is there");
    }
    let (outcome, _) = run(
        "http://127.0.0.1:1",
        &["trunk", "in", "create", "/nowhere.json"],
    );
    assert!(
        outcome
            .expect_err("no file")
            .to_string()
            .starts_with("/nowhere.json cannot be read")
    );
}

#[test]
fn list_as_table_or_json() {
    let answer = json!({"items": [
        {"sip_trunk_id": "ST_1", "name": "one", "numbers": ["+1", "+2"], "allowed_addresses": [], "auth_username": "bob"},
        {"sip_trunk_id": "ST_22", "name": "", "numbers": [], "allowed_addresses": ["203.0.113.0/24"], "auth_username": ""},
    ]});
    let (request, printed) = run_ok(
        &["trunk", "in", "list", "--id", "ST_1", "--number", "+1"],
        answer.clone(),
    );
    assert_eq!(request.path, "/twirp/livekit.SIP/ListSIPInboundTrunk");
    assert_eq!(
        request.body,
        with_defaults::<ListSipInboundTrunkRequest>(
            json!({"trunk_ids": ["ST_1"], "numbers": ["+1"]})
        )
    );
    assert_eq!(
        printed,
        "ID     NAME  NUMBERS  ALLOWED ADDRESSES  ALLOWED NUMBERS  USERNAME  UPDATED\n\
         ST_1   one   +1, +2                                       bob\n\
         ST_22                 203.0.113.0/24\n"
    );
    let (_, printed) = run_ok(&["trunk", "in", "list", "--json"], answer.clone());
    assert_eq!(
        serde_json::from_str::<Value>(&printed).expect("JSON"),
        answer
    );
}

#[test]
fn rule_table_hides_pin() {
    let answer = json!({"items": [
        {"sip_dispatch_rule_id": "SDR_1", "name": "a", "rule": {"dispatch_rule_direct": {"room_name": "r", "pin": "1234"}}},
        {"sip_dispatch_rule_id": "SDR_2", "name": "b", "rule": {"dispatch_rule_callee": {"room_prefix": "p", "pin": ""}}},
    ]});
    let (_, shown) = run_ok(&["rule", "list"], answer);
    let lines: Vec<Vec<&str>> = shown
        .lines()
        .map(|line| line.split_whitespace().collect())
        .collect();
    assert_eq!(lines[1], ["SDR_1", "a", "direct", "r", "yes", "room", "r"]);
    assert_eq!(lines[2], ["SDR_2", "b", "callee", "p", "room", "p*"]);
    assert!(!shown.contains("1234"));
}

#[test]
fn values_of_a_newer_node_are_shown() {
    let answer = json!({"items": [{"sip_trunk_id": "ST_1", "transport": "SIP_TRANSPORT_QUIC", "novelty": 1}]});
    let (_, table) = run_ok(&["trunk", "out", "list"], answer.clone());
    assert!(table.contains("quic"), "{table}");
    let (_, printed) = run_ok(&["trunk", "out", "list", "--json"], answer.clone());
    assert_eq!(printed, format!("{answer:#}\n"));
}

#[test]
fn country_routes() {
    let route =
        json!({"country": "DE", "regions": ["eu-central", "eu-west"], "policy": "never_leave"});
    let set = ["region", "route", "set", "DE"];
    let regions = ["--regions", "eu-central,eu-west", "--never-leave"];
    let (request, printed) = run_ok(&[&set[..], &regions].concat(), route.clone());
    assert_eq!(request.path, "/twirp/tandem.admin.v1.Admin/SetCountryRoute");
    assert_eq!(request.body, route);
    let table = "COUNTRY  REGIONS              POLICY       UPDATED\n\
                 DE       eu-central, eu-west  never_leave\n";
    assert_eq!(printed, table);

    let (request, _) = run_ok(
        &[&set[..], &["--regions", "eu-west", "--fall-back"]].concat(),
        route.clone(),
    );
    assert_eq!(request.body["policy"], "fall_back");

    let (request, printed) = run_ok(&["region", "route", "list"], json!({ "items": [route] }));
    assert_eq!(
        request.path,
        "/twirp/tandem.admin.v1.Admin/ListCountryRoutes"
    );
    assert_eq!(printed, table);

    let delete = ["region", "route", "delete", "default"];
    let (request, printed) = run_ok(&delete, json!({}));
    assert_eq!(
        request.path,
        "/twirp/tandem.admin.v1.Admin/DeleteCountryRoute"
    );
    assert_eq!(request.body, json!({"country": "default"}));
    assert_eq!(printed, "deleted the route for default\n");
}

#[test]
fn placement_explanation() {
    let answer = json!({"node_id": "2", "region": "us", "revision": "7", "considered": [
        {"region": "eu", "why": "entry", "node_id": "1", "outcome": "draining",
            "load": {"calls": 3, "most_calls": 10, "cpu_permille": 120}},
        {"region": "us", "why": "entry", "node_id": "2", "outcome": "chosen",
            "load": {"calls": 0, "most_calls": 10, "cpu_permille": 5}},
    ], "parts": [{"part": "room", "regions": ["us"], "why": "near"}]});
    let (request, printed) = run_ok(&["region", "explain", "--country", "FR"], answer);
    assert_eq!(
        request.path,
        "/twirp/tandem.admin.v1.Admin/ExplainPlacement"
    );
    assert_eq!(
        request.body,
        json!({"country": "FR", "region": "", "call_id": "", "trunk_id": "", "rule_id": "", "agent_name": "", "to": "", "from": ""})
    );
    assert_eq!(
        printed,
        "node_id   2\nregion    us\nrevision  7\n\n\
         PART  REGION  WHY\n\
         room  us      near\n\n\
         REGION  WHY    NODE  OUTCOME   CALLS  MOST  CPU ‰\n\
         eu      entry  1     draining  3      10    120\n\
         us      entry  2     chosen    0      10    5\n"
    );
}

#[test]
fn get_single_rule() {
    let answer = json!({"items": [{"sip_dispatch_rule_id": "SDR_1"}]});
    let (request, printed) = run_ok(&["rule", "get", "SDR_1"], answer);
    assert_eq!(request.path, "/twirp/livekit.SIP/ListSIPDispatchRule");
    assert_eq!(request.body, json!({"dispatch_rule_ids": ["SDR_1"]}));
    assert_eq!(printed, "sip_dispatch_rule_id  SDR_1\n");
    let (url, _served) = node(200, json!({"items": []}));
    let (outcome, _) = run(&url, &["rule", "get", "SDR_2"]);
    assert!(
        outcome
            .expect_err("there is none")
            .to_string()
            .starts_with("no dispatch rule has the id or name SDR_2")
    );
}

#[test]
fn delete_prints_id() {
    let (request, printed) = run_ok(
        &["trunk", "out", "delete", "ST_1"],
        json!({"sip_trunk_id": "ST_1"}),
    );
    assert_eq!(
        (request.path.as_str(), printed.as_str()),
        ("/twirp/livekit.SIP/DeleteSIPTrunk", "deleted ST_1\n")
    );
    let (request, _) = run_ok(&["rule", "delete", "SDR_1"], json!({}));
    assert_eq!(request.body, json!({"sip_dispatch_rule_id": "SDR_1"}));
}

#[test]
fn exit_codes() {
    let cases = [
        (
            400,
            json!({"code": "invalid_argument", "msg": "missing trunk"}),
            Exit::Error,
        ),
        (
            409,
            json!({"code": "aborted", "msg": "moved on"}),
            Exit::Conflict,
        ),
        (
            400,
            json!({"code": "invalid_argument", "msg": "x", "meta": {"reason": "conflict"}}),
            Exit::Conflict,
        ),
        (200, json!([]), Exit::Ok),
        (502, json!({"error": "gateway"}), Exit::Error),
    ];
    for (status, answer, exit) in cases {
        let (url, served) = node(status, answer);
        let (outcome, _) = run(&url, &["trunk", "in", "list"]);
        served.join().expect("the node answered");
        assert_eq!(outcome.err().map_or(Exit::Ok, |error| error.exit()), exit);
    }
    // No test has a node at 127.0.0.2, so the port stays free.
    let free = TcpListener::bind("127.0.0.2:0").and_then(|listener| listener.local_addr());
    let (outcome, _) = run(
        &free.expect("a free port").to_string(),
        &["trunk", "in", "list"],
    );
    let error = outcome.expect_err("the connection fails");
    assert!(error.to_string().contains("refused"), "{error}");
    assert_eq!(error.exit(), Exit::Error);
}

#[test]
fn explain_request() {
    let answer = json!({
        "verdict": "enter", "rule_id": "SDR_1", "revision": "7",
        "considered": [{"kind": "trunk", "id": "ST_1", "outcome": "matched"}],
    });
    let arguments = [
        "explain",
        "--from",
        "+1",
        "--to",
        "+2",
        "--source",
        "203.0.113.7",
        "--header",
        "X-A: b:c",
    ];
    let (request, printed) = run_ok(&arguments, answer);
    assert_eq!(request.path, "/twirp/tandem.admin.v1.Admin/Explain");
    assert_eq!(
        request.body,
        with_defaults::<ExplainRequest>(
            json!({"from": "+1", "to": "+2", "source": "203.0.113.7", "headers": {"X-A": "b:c"}, "authenticated": false})
        )
    );
    for line in [
        "rule_id   SDR_1",
        "verdict   enter",
        "CONSIDERED  ID    OUTCOME  NAME",
        "trunk       ST_1  matched",
    ] {
        assert!(
            printed.lines().any(|printed| printed == line),
            "{line} in {printed}"
        );
    }
    assert!(
        Cli::try_parse_from([
            "tandem", "explain", "--from", "1", "--to", "2", "--source", "host"
        ])
        .is_err()
    );
    assert_eq!(
        explain::render(&Received::decode(json!({"verdict": "refuse"})).expect("a response")),
        "verdict  refuse\n"
    );
}

#[test]
fn call_list_and_show() {
    let answer = json!({"calls": [{"call_id": "SCL_1", "state": "active", "from": "+1", "final_status": 200}]});
    let (request, printed) = run_ok(&["call", "list", "--which", "live", "--limit", "5"], answer);
    assert_eq!(request.path, "/twirp/tandem.admin.v1.Admin/ListCalls");
    assert_eq!(
        request.body,
        with_defaults::<ListCallsRequest>(json!({"which": "live", "limit": 5}))
    );
    assert!(printed.contains("SCL_1  active  +1"), "{printed}");
    let answer = json!({"call_id": "SCL_1", "verdict": "enter", "revision": "7"});
    let (request, printed) = run_ok(&["call", "show", "SCL_1"], answer);
    assert_eq!(request.body, json!({"call_id": "SCL_1"}));
    assert!(printed.contains("verdict   enter"), "{printed}");
}

#[test]
fn table_replaces_control_characters() {
    let items = [json!({"name": "a\u{1b}[2J\nb", "long": "x".repeat(100)})];
    let columns: &[Column<Value>] = &[
        ("NAME", |item| Cell::text(&item["name"])),
        ("LONG", |item| Cell::text(&item["long"])),
    ];
    let shown = table::rows(columns, &items);
    assert_eq!(shown.lines().count(), 2);
    assert!(!shown.contains('\u{1b}') && shown.contains('…'));
    assert!(!table::record(&items[0]).contains('\u{1b}'));
}

#[test]
fn certificate_creation() {
    let dir = tempfile::tempdir().expect("a folder");
    let path = dir.path().to_str().expect("a path in UTF-8");
    let cert = |arguments: &[&str]| {
        let arguments = [&["tandem", "cluster", "cert"], arguments, &["--dir", path]].concat();
        let command = Cli::try_parse_from(arguments).expect("known");
        carry_out(command, &mut Vec::new()).map_err(|error| error.to_string())
    };
    let early = cert(&["node", "n1"]).expect_err("there is no authority");
    assert!(early.contains("tandem cluster cert ca --dir"), "{early}");
    cert(&["ca"]).expect("made");
    cert(&["node", "n1", "--host", "127.0.0.1"]).expect("made");
    for name in ["ca", "n1"] {
        let read = |end: &str| fs::read_to_string(dir.path().join(format!("{name}.{end}")));
        assert!(
            read("pem")
                .expect("written")
                .starts_with("-----BEGIN CERTIFICATE-----")
        );
        assert!(
            read("key")
                .expect("written")
                .starts_with("-----BEGIN PRIVATE KEY-----")
        );
        let key = fs::metadata(dir.path().join(format!("{name}.key"))).expect("there");
        assert_eq!(
            std::os::unix::fs::PermissionsExt::mode(&key.permissions()) & 0o777,
            0o600
        );
    }
    for again in [&["ca"][..], &["node", "n1"], &["node", "ca"]] {
        assert!(cert(again).is_err(), "{again:?}");
    }
}
