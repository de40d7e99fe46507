//! Names in place of ids.

use serde_json::json;

use super::{User, text};

fn errors(user: &User, line: &str) -> String {
    let output = user.command(line).output().expect("it runs");
    String::from_utf8_lossy(&output.stderr).into_owned()
}

#[test]
fn commands_take_names() {
    let user = User::new();
    let inbound = user.run_json("trunk in create --name main --numbers +4930222");
    let outbound =
        user.run_json("trunk out create --name main --numbers +4930222 --address 192.0.2.1");
    let inbound = text(&inbound, "sip_trunk_id");
    let outbound = text(&outbound, "sip_trunk_id");

    let rule = user.run_json("rule create --name desk --trunks main --direct desk");
    assert_eq!(rule["trunk_ids"], json!([inbound]));
    let account = user.run_json("account create ann --outbound-trunk main");
    assert_eq!(account["outbound_trunk_id"], outbound);
    let changed = user.run_json("rule update desk --trunks main --direct support");
    assert_eq!(changed["trunk_ids"], json!([inbound]));

    let rule = text(&rule, "sip_dispatch_rule_id");
    for (line, id) in [
        ("trunk in get main", inbound),
        ("trunk out list --id main", outbound),
        ("rule list --trunk main", rule),
        ("history rule desk --json", rule),
        (
            "history account ann --json",
            text(&account, "sip_account_id"),
        ),
        ("history get inbound-trunk main --json", inbound),
        ("rule delete desk", rule),
    ] {
        assert!(user.run(line).contains(id), "{line}");
    }

    let ambiguous = errors(&user, "history trunk main");
    assert!(ambiguous.contains(inbound), "{ambiguous}");
    assert!(ambiguous.contains(outbound), "{ambiguous}");
    let mistyped = errors(&user, "rule create --trunks mian --direct desk");
    assert!(
        mistyped.contains("no inbound trunk has the id or name \"mian\""),
        "{mistyped}"
    );
}

#[test]
fn id_wins_over_name() {
    let user = User::new();
    let objects = json!({"inbound_trunks": [
        {"id": "main", "name": "old", "numbers": ["+4930111"]},
        {"id": "other", "name": "main", "numbers": ["+4930222"]},
    ]});
    user.write("trunks.json", &objects);
    user.run("apply -f trunks.json");

    assert_eq!(user.run("trunk in delete main"), "deleted main\n");
    user.run("rollback trunk main");

    assert_eq!(user.run_json("trunk in get old")["sip_trunk_id"], "main");
    assert_eq!(user.run_json("trunk in get other")["name"], "main");
}
