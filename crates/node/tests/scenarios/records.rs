//! Stored calls, as an operator searches, exports, counts and erases them.

mod backup;
mod cluster;
mod export;
mod feed;
mod privacy;
mod restarts;

use std::net::SocketAddr;

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, until};

use crate::commands::User;
use crate::support::Node;

/// The number of the trunk `carrier`, whose calls enter the room `desk`.
const ANSWERED: &str = "+4930100";
/// The number of the trunk `spare`, which has no rule.
const REFUSED: &str = "+4930200";
const ANNA: &str = "+4940555111";
const BERT: &str = "+4940555222";

fn routing(room: &str) -> Value {
    let trunk = |id, name, number| json!({"id": id, "name": name, "numbers": [number], "allowed_addresses": ["127.0.0.1"]});
    json!({
        "inbound_trunks": [trunk("ST_carrier", "carrier", ANSWERED), trunk("ST_spare", "spare", REFUSED)],
        "dispatch_rules": [{"id": "desk", "trunk_ids": ["ST_carrier"], "rule": {"dispatch_rule_direct": {"room_name": room}}}],
    })
}

/// A user whose node has [`routing`].
fn operator() -> User {
    let user = User::new();
    user.write("routing.json", &routing("desk"));
    user.run("apply -f routing.json --comment start");
    user
}

/// Ends the node with a signal such as `TERM`, and starts it with the same data.
fn restart(user: User, signal: &str) -> User {
    let User { folder, node } = user;
    node.signal(signal);
    node.wait();
    let node = Node::start(&folder.path().join("data"), &["--answer", "at-once"]);
    User { folder, node }
}

/// Calls, and hangs up after the answer. `fields` are further header fields. Returns the `Call-ID`.
fn answered_call(gateway: SocketAddr, from: &str, fields: &str) -> String {
    let mut phone = Phone::new(gateway, from, ANSWERED, Codec::Pcmu, 440.0);
    phone.invite(1, fields);
    phone.answered(1);
    phone.bye();
    phone.call_id().to_owned()
}

/// Returns the `Call-ID`.
fn refused_call(gateway: SocketAddr, from: &str) -> String {
    let mut phone = Phone::new(gateway, from, REFUSED, Codec::Pcmu, 440.0);
    phone.invite(1, "");
    let refusal = phone.expect_status(404);
    phone.acknowledge(&refusal, 1);
    phone.call_id().to_owned()
}

/// Waits until the call with this `Call-ID` has ended, and returns its id.
fn ended(user: &User, sip_call_id: &str) -> String {
    let line = format!("call list --state ended --call-id {sip_call_id}");
    until("the call has ended", || {
        column(&user.run_json(&line)["calls"], "call_id").pop()
    })
}

/// One text field of each item in a list.
fn column(items: &Value, field: &str) -> Vec<String> {
    let items = items.as_array().expect("a list").iter();
    let text = |item: &Value| item[field].as_str().expect("a text").to_owned();
    items.map(text).collect()
}

/// Runs a command that must fail with this exit code. Returns its output, followed by its errors.
fn failure(user: &User, line: &str, code: i32) -> String {
    let output = user.command(line).output().expect("it runs");
    let text = String::from_utf8([output.stdout, output.stderr].concat()).expect("text");
    assert_eq!(output.status.code(), Some(code), "tandem {line}: {text}");
    text
}

fn json_lines(printed: &str) -> Value {
    let parse = |line| serde_json::from_str::<Value>(line).expect("JSON");
    printed.lines().map(parse).collect()
}

/// The name, the attempts and the answered calls in each row of `stats -o jsonl`.
fn counts(printed: &str) -> Value {
    let rows = json_lines(printed);
    let rows = rows.as_array().expect("a list").iter();
    rows.map(|row| json!([row["name"], row["attempts"], row["answered"]]))
        .collect()
}
