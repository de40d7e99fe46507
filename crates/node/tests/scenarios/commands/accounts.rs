//! Accounts as objects: commands, both APIs, files and history. The test of the console has a registered phone.

use std::fs;

use serde_json::{Value, json};

use super::{User, text};
use crate::support::send_request;
use crate::videosdk::manager;

/// Runs each command, which must end with its exit code, print its text, and show no password.
fn expect(user: &User, steps: &[(&str, i32, &str)]) {
    for (line, code, expected) in steps {
        let ran = user
            .command(line)
            .env("ANN_PASSWORD", "hunter1-long")
            .output()
            .expect("it runs");
        let printed = String::from_utf8([ran.stdout, ran.stderr].concat()).expect("text");
        assert_eq!(ran.status.code(), Some(*code), "{line}: {printed}");
        assert!(
            printed.contains(expected) && !printed.contains("hunter"),
            "{line}: {printed}"
        );
    }
}

#[test]
fn commands_and_history() {
    let user = User::new();
    let ann = user.run_json("account create ann --number 101 --allowed-destinations de,us");
    assert_eq!(text(&ann, "password").len(), 12);
    let server = format!("{} over UDP", user.node.listener("UDP", true));
    expect(
        &user,
        &[
            ("account create bob --password hunter1-long", 0, &server),
            ("account create 101", 3, text(&ann, "sip_account_id")),
            ("account update bob --password hunter1-long", 0, "sip:bob@"),
            ("diff 2", 0, ""),
            (
                "account update bob --password hunter2-long --disabled",
                0,
                "",
            ),
            ("diff 2 3", 2, "password = (secret) -> (secret)"),
            ("account presence --state disabled", 0, "bob"),
            ("account presence --state away", 1, "available"),
            ("account messages 101 --new 77", 0, "77"),
            ("account delete 101", 0, "deleted"),
            ("account get ann", 1, "does not exist"),
            ("history get accounts --at 3", 0, "ann"),
            ("history events --json", 0, r#""kind":"account""#),
            ("rollback --to 3", 0, ""),
            ("account get 101", 0, "DE, US"),
        ],
    );
}

#[test]
fn documented_file_applies_and_exports() {
    let user = User::new();
    let mut blocks = include_str!("../../../../../docs/calls/accounts.md").split("```");
    let example = blocks.find_map(|block| block.strip_prefix("yaml"));
    fs::write(
        user.folder.path().join("in.yaml"),
        example.expect("an example"),
    )
    .expect("written");
    user.write(
        "plain.json",
        &json!({"accounts": [{"user": "eve", "password": "hunter2-long"}]}),
    );
    expect(
        &user,
        &[
            ("apply -f plain.json", 1, "must not contain a secret"),
            ("apply -f in.yaml", 0, "3 added"),
            ("apply -f in.yaml", 0, "No changes"),
            ("export", 0, "_PASSWORD|stored}"),
            ("export --dir out", 0, "accounts.yaml"),
            ("apply -f out --prune", 0, "No changes"),
            ("account update ann --user anna --number 102", 0, "anna"),
            // The rule has followed the new name, and the file takes that back.
            ("apply -f in.yaml", 0, "1 added, 1 changed"),
        ],
    );
}

#[test]
fn both_apis_share_catalog_and_page() {
    let user = User::new();
    let rest = |method, path: &str, body: Value| {
        let path = format!("/v2/sip/accounts{path}");
        send_request(user.node.http, method, &path, &manager(), &body.to_string())
            .expect("a response")
    };
    let twirp = |method: &str, body: Value| {
        user.node
            .post(&format!("/twirp/tandem.admin.v1.Admin/{method}"), &body)
    };
    for name in ["cy", "ann", "bob"] {
        let body = json!({"user": name, "password": "hunter1-long", "allowedDestinations": ["DE"]});
        assert_eq!(rest("POST", "", body).0, 200);
    }
    let (_, page) = rest("GET", "?page=2&perPage=2", json!({}));
    assert_eq!(page["data"][0]["user"], "cy");
    assert_eq!(
        rest("PATCH", "/cy", json!({"gatewayId": "none"})).1["field"],
        "gatewayId"
    );
    assert_eq!(
        rest("PATCH", "/cy", json!({"name": "Cy"})).1["allowedDestinations"],
        json!(["DE"])
    );
    rest("PUT", "/cy/messages", json!({"new": 2}));
    assert_eq!(
        rest("GET", "/cy/presence", json!({})).1["messages"]["new"],
        2
    );

    for method in ["ListSIPAccount", "ListSIPPresence"] {
        let (_, first) = twirp(method, json!({"page": {"limit": 2}}));
        let (_, last) = twirp(method, json!({"page": first["next_page"]}));
        let items = [&first, &last].map(|page| page["items"].as_array().expect("a list"));
        let mut users: Vec<_> = items
            .into_iter()
            .flatten()
            .map(|one| text(one, "user"))
            .collect();
        users.sort_unstable();
        assert_eq!(users, ["ann", "bob", "cy"]);
        assert!(last["next_page"].is_null() && !first.to_string().contains("hunter"));
    }
    // An empty list would allow all.
    let update = json!({"allowed_destinations": {"remove": ["de"]}});
    let (_, emptied) = twirp(
        "UpdateSIPAccount",
        json!({"sip_account_id": "cy", "update": update}),
    );
    assert_eq!(emptied["allowed_destinations"], json!(["none"]));
    assert_eq!(
        [(); 2].map(|()| rest("DELETE", "/cy", json!({})).0),
        [200, 404]
    );
}

#[test]
fn guessable_passwords_are_refused() {
    let user = User::new();
    expect(
        &user,
        &[
            (
                "account create ann --password hunter789",
                1,
                "at least 10 characters",
            ),
            (
                "account create reception-1 --password Reception-1",
                1,
                "equals the account's user",
            ),
            (
                "account create ann --number +14155550100 --password 14155550100",
                1,
                "equals the account's number",
            ),
            ("account create ann --password 14155550100", 0, ""),
            (
                "account update ann --number +14155550100",
                1,
                "equals the account's number",
            ),
            (
                "account update ann --password hunter",
                1,
                "at least 10 characters",
            ),
        ],
    );
    let body = json!({"user": "bob", "password": "hunter"}).to_string();
    let refused = send_request(
        user.node.http,
        "POST",
        "/v2/sip/accounts",
        &manager(),
        &body,
    );
    assert_eq!(refused.expect("a response").1["field"], "password");
}

#[test]
fn limits_change_one_by_one() {
    let user = User::new();
    user.run_json("account create ann --calls-per-day 7 --concurrent-calls 2");
    let ann = user.run_json("account update ann --concurrent-calls 0 --minutes-per-day 9");
    let limits = ["calls_per_day", "minutes_per_day", "concurrent_calls"]
        .map(|name| ann["limits"][name].as_u64());
    assert_eq!(limits, [Some(7), Some(9), None]);
    expect(&user, &[("export", 0, "minutes_per_day: 9")]);
}
