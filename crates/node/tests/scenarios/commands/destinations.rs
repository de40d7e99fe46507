//! The destinations of rules, the list of numbers, and the settings for a carrier.

use serde_json::json;
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, until};

use super::{User, succeeded, text};

/// Runs a command that must succeed, and returns its standard error.
fn warnings(user: &User, line: &str) -> String {
    let output = user.command(line).output().expect("it runs");
    succeeded(line, &output);
    String::from_utf8_lossy(&output.stderr).into_owned()
}

/// The rows of a table, with single blanks.
fn rows(table: &str) -> Vec<String> {
    table
        .lines()
        .skip(1)
        .map(|line| line.split_whitespace().collect::<Vec<_>>().join(" "))
        .collect()
}

#[test]
fn new_destination_replaces_only_the_former_one() {
    let user = User::new();
    user.run("trunk out create --name out --numbers +4930111 --address 192.0.2.1");
    user.run("rule create --name desk --room lobby --pin 0123 --priority 7 --attribute team=sales");
    for (options, shown) in [
        ("--reject", "rejection 603"),
        ("--bot wss://a.test/ws", "bot wss://a.test/ws"),
        ("--twiml https://a.test/menu", "twiml https://a.test/menu"),
        ("--agent=", "twiml https://a.test/menu"),
        ("--phone ann,bob", "phone ann,bob"),
        ("--forward +4930333 --forward-trunk out", "number +4930333"),
        ("--agent first", "agent first"),
        ("--agent second", "agent second"),
    ] {
        user.run(&format!("rule update desk {options}"));
        let list = user.run("rule list");
        assert!(list.trim_end().ends_with(shown), "{list}");
    }
    let rule = user.run_json("rule update desk --numbers +4930222 --callers +4940111");
    assert_eq!(rule["attributes"], json!({"team": "sales"}));
    assert_eq!(rule["rule"]["dispatch_rule_individual"]["pin"], "0123");
    assert_eq!(rule["priority"], 7);
    assert_eq!(rule["numbers"], json!(["+4930222"]));
    assert_eq!(rule["inbound_numbers"], json!(["+4940111"]));

    let rule = user.run_json("rule update desk --room lobby --pin= --priority 9");
    assert_eq!(rule["room_config"]["agents"], json!([]));
    assert_eq!(rule["rule"]["dispatch_rule_direct"]["pin"], "");
    assert_eq!(rule["priority"], 9);
}

#[test]
fn likely_mistakes_in_rules_get_warnings() {
    let user = User::new();
    user.run("trunk out create --name out --numbers +4930111 --address 192.0.2.1");
    user.run("trunk in create --name main --numbers +4930222 --allowed-addresses 192.0.2.1");
    for (line, expected) in [
        (
            "create --name menu --trunks main --numbers +4930222 --twiml https://a.test",
            "",
        ),
        ("update menu --direct all", "hear each other"),
        (
            "update menu --callee to --bot wss://a.test",
            "hear each other",
        ),
        ("update menu --callee to --randomize", ""),
        (
            "create --name spam --callers +4940111 --reject",
            "name the trunks",
        ),
        ("update spam --trunks main --priority 1", ""),
        ("update menu --priority 2", "a higher priority"),
        ("update menu --pin 1234", ""),
        ("update spam --numbers +4930222", ""),
        ("update spam --callers any", "rejects everybody"),
        ("update spam --callers +4940111", ""),
        ("create --name desk --numbers +4930222 --room desk", ""),
        (
            "create --name rest --trunks main --room rest",
            "name the trunks in \"desk\"",
        ),
        ("update desk --room front", "name the trunks in \"desk\""),
        ("update desk --trunks main", ""),
        (
            "update desk --forward abc --forward-trunk out",
            "not a phone number",
        ),
        (
            "update desk --twiml <Response><Sya/></Response>",
            "skip <Sya>",
        ),
        (
            "update desk --attribute tandem.route.refuse=603",
            "rejects every call",
        ),
    ] {
        let printed = warnings(&user, &format!("rule {line}"));
        assert!(printed.contains(expected), "{line}: {printed}");
        assert_eq!(printed.is_empty(), expected.is_empty(), "{line}: {printed}");
    }
}

#[test]
fn numbers_are_listed_with_their_destinations() {
    let user = User::new();
    for line in [
        "trunk in create --name main --numbers +14155550100,+14155550101,+1510555*",
        "rule create --name ai --numbers +14155550100 --agent clerk",
        "rule create --name spam --numbers +14155550100 --callers +4940111 --reject 486",
        "rule create --name team --numbers +15105550100 --room team --pin 1234",
        "rule create --name typo --trunks main --numbers +16505550100 --room team",
        "account create ann --number +15105550101",
        "account create bob --number 102",
    ] {
        user.run(line);
    }
    assert_eq!(
        rows(&user.run("number list")),
        [
            "+14155550100 main from +4940111 spam rejection 486",
            "+14155550100 main all others ai agent clerk",
            "+14155550101 main all - none: rejected as no-rule",
            "+1510555* main all - none: rejected as no-rule",
            "+15105550100 main with PIN team room team",
            "+15105550100 main all others - none: rejected as wrong-pin",
            "+15105550101 main all built-in:account phone ann",
            "+16505550100 - all - none: rejected as no-trunk",
        ]
    );
    assert_eq!(rows(&user.run("number list +15105559999")).len(), 1);
    assert_eq!(rows(&user.run("number list --trunk main")).len(), 7);
}

#[test]
fn project_sees_its_numbers_and_the_address_for_its_carrier() {
    let user = User::new();
    user.run("trunk in create --name shared --numbers +14155550100,+14155550101 --auth-user operator --auth-pass a-long-password");
    let project = user.run_json("project create acme --numbers +14155550101 --carriers shared");
    let key = format!(
        "--api-key {} --api-secret={}",
        text(&project["project"], "first_key"),
        text(&project, "secret")
    );
    let run = |line: &str| user.run(&format!("{line} {key}"));

    run("rule create --name ai --agent clerk");
    assert_eq!(
        rows(&run("number list")),
        ["+14155550101 shared all ai agent clerk"]
    );
    assert_eq!(
        rows(&user.run("number list 0101")),
        ["+14155550101 shared all - another project"]
    );

    let created =
        run("trunk in create --numbers +14155550101 --auth-user acme --auth-pass a-long-password");
    let uri = format!("sip:{};transport=udp", user.node.sip);
    for expected in [uri.as_str(), "RTP ports", "Username"] {
        assert!(created.contains(expected), "{created}");
    }
    assert!(!run("trunk in get shared").contains("Username"));
}

#[test]
fn forwarding_over_a_deleted_trunk_is_a_failure() {
    let user = User::new();
    user.run("trunk out create --name out --numbers +4930111 --address 192.0.2.1");
    user.run("rule create --name away --forward +4930333 --forward-trunk out");
    user.run("trunk out delete out");

    let anna = Phone::new(user.node.sip, "anna", "+4930222", Codec::Pcmu, 440.0);
    anna.invite(1, "");
    anna.expect_status(480);
    let failure = until("the call has a reason", || {
        let list = user.run_json("call list");
        let call = &list["calls"][0];
        call["reason"]
            .as_str()
            .is_some_and(|reason| !reason.is_empty())
            .then(|| call["failure"].clone())
    });
    assert_eq!(failure, "no-outbound-trunk");
}
