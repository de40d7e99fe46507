//! Names in place of ids.

use serde_json::json;

use super::{User, text};

pub(super) fn errors(user: &User, line: &str) -> String {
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
fn keys_tokens_and_attributes_take_names() {
    let user = User::new();
    let trunk =
        user.run_json("trunk out create --name sip.example --numbers +4930222 --address 192.0.2.1");
    let id = text(&trunk, "sip_trunk_id");
    user.write(
        "in.json",
        &json!({"numbers": ["+4930222"], "refer_trunk_id": "sip.example"}),
    );

    for line in [
        "key create --role application --description dialer --allowed-trunks sip.example",
        "key update dialer --allowed-trunks accounts,sip.example",
        "token create --sip-call --sip-trunks sip.example",
        "trunk in create in.json",
        "trunk out update sip.example --metadata new",
        "rule create --individual call --attribute tandem.route.forward=number:+4930333 --attribute tandem.route.trunk=sip.example",
    ] {
        assert!(user.run_json(line).to_string().contains(id), "{line}");
    }
    for line in [
        "key update dialer --allowed-trunks",
        "call list --trunk",
        "stats --trunk",
    ] {
        let error = errors(&user, &format!("{line} sip.exmaple"));
        assert!(error.contains("did you mean \"sip.example\"?"), "{error}");
    }
    user.run("webhook create https://app.example/hook");
    user.run("webhook delete https://app.example/hook");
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

    user.run("trunk in delete other");
    assert_eq!(errors(&user, "call list --trunk other --json"), "");
}

#[test]
fn usage_shows_the_names_of_projects() {
    let user = User::new();
    user.run("project create acme");
    for line in [
        "project usage",
        "project usage acme",
        "project usage -o csv",
    ] {
        let printed = user.run(line);
        assert!(printed.contains("acme"), "{line}: {printed}");
    }
    assert_eq!(
        user.run_json("project usage acme")["items"][0]["name"],
        "acme"
    );
}
