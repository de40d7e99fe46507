//! Requests that are repeated with their idempotency key, and that name their objects by name.

use serde_json::{Value, json};

use crate::commands::User;
use crate::support::{read_response, send, token};

const ADMIN: &str = "/twirp/tandem.admin.v1.Admin";

/// Sends a request, always with the same key.
fn post(user: &User, path: &str, body: &Value) -> (u16, Value) {
    let fields = format!(
        "Authorization: Bearer {}\r\nIdempotency-Key: once\r\n",
        token()
    );
    send(user.node.http, "POST", path, &fields, &body.to_string())
        .and_then(read_response)
        .expect("an answer")
}

#[track_caller]
fn succeeded(user: &User, path: &str, body: &Value) -> Value {
    let (status, answer) = post(user, path, body);
    assert_eq!(status, 200, "{answer}");
    answer
}

#[track_caller]
fn assert_refused(user: &User, path: &str, body: &Value, reason: &str) {
    let (_, answer) = post(user, path, body);
    assert_eq!(answer["meta"]["reason"], reason, "{answer}");
}

#[test]
fn deleted_account() {
    let user = User::new();
    let path = format!("{ADMIN}/DeleteSIPAccount");
    let ann = json!({"sip_account_id": "ann"});
    user.run("account create ann");
    let first = succeeded(&user, &path, &ann);
    assert_eq!(succeeded(&user, &path, &ann), first);

    // The repeat must not reach the account that has the user now.
    user.run("account create ann");
    assert_eq!(succeeded(&user, &path, &ann), first);
    user.run("account get ann");

    user.run("account create bob");
    assert_refused(
        &user,
        &path,
        &json!({"sip_account_id": "bob"}),
        "idempotency-key-used",
    );

    user.run("history compact --before 4 --yes");
    assert_refused(&user, &path, &ann, "idempotency-key-compacted");
}

#[test]
fn requests_that_changed_nothing() {
    let user = User::new();
    user.run("project create acme");
    let trunk = user.run_json("trunk in create --name first --numbers +4930111");
    let requests = [
        (
            "UpdateProject",
            json!({"id": "acme", "settings": {"state": "active"}}),
        ),
        (
            "Apply",
            json!({"draft": {"objects": [{"inbound_trunk": trunk}]}}),
        ),
    ]
    .map(|(method, body)| (format!("{ADMIN}/{method}"), body));
    for (path, body) in &requests {
        succeeded(&user, path, body);
    }
    user.run("project suspend acme");
    user.run("trunk in update first --name later");

    for (path, body) in &requests {
        succeeded(&user, path, body);
    }
    assert!(user.run("project list").contains("suspended"));
    user.run("trunk in get later");
}

#[test]
fn renamed_account() {
    let user = User::new();
    let path = format!("{ADMIN}/UpdateSIPAccount");
    user.run("account create ann --number 101");
    let body = json!({"sip_account_id": "101", "update": {"number": "102"}});
    let first = succeeded(&user, &path, &body);
    assert_eq!(succeeded(&user, &path, &body), first);
}

#[test]
fn renamed_project() {
    let user = User::new();
    let path = format!("{ADMIN}/UpdateProject");
    user.run("trunk out create --name out --numbers +4930111 --address 192.0.2.1");
    user.run("project create acme");
    user.run("project create other");
    let rename =
        |id| json!({"id": id, "settings": {"name": "apex", "carriers": {"values": ["out"]}}});
    let first = succeeded(&user, &path, &rename("acme"));
    user.run("trunk out update out --name carrier");
    assert_eq!(succeeded(&user, &path, &rename("acme")), first);
    assert_refused(&user, &path, &rename("other"), "idempotency-key-used");
}

#[test]
fn draft_that_renames_a_target() {
    let user = User::new();
    let path = format!("{ADMIN}/Apply");
    let night = user.run_json("rule create --name night --target-only --room night");
    user.run("rule create --name day --rule night");
    let rename = |name| {
        let mut rule = night.clone();
        rule["name"] = json!(name);
        json!({"draft": {"objects": [{"dispatch_rule": rule}]}})
    };
    let first = succeeded(&user, &path, &rename("late"));
    assert_eq!(succeeded(&user, &path, &rename("late")), first);
    assert_refused(&user, &path, &rename("later"), "idempotency-key-used");
}

#[test]
fn rule_with_a_target_is_compared() {
    let user = User::new();
    let path = "/twirp/livekit.SIP/CreateSIPDispatchRule";
    user.run("rule create --name night --target-only --room night");
    let create = |name| {
        json!({"dispatch_rule": {
            "name": name,
            "rule": {"dispatch_rule_direct": {"room_name": "hall"}},
            "attributes": {"tandem.route.forward": "rule:night"},
        }})
    };
    let first = succeeded(&user, path, &create("day"));
    assert_eq!(succeeded(&user, path, &create("day")), first);
    assert_refused(&user, path, &create("noon"), "idempotency-key-used");
}
