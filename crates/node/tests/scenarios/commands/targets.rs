//! Rules that lead to other rules, written by options and by files.

use std::fs;

use serde_json::{Value, json};

use super::User;

/// A menu by day, and an agent at night. Each rule precedes its targets.
const COMPANY: &str = "\
dispatch_rules:
  - name: front
    numbers: ['+4930222']
    attributes:
      tandem.hours.closed: rule:night
      tandem.menu.prompt: For sales, press 1.
      tandem.menu.key.1: rule:sales
  - name: sales
    attributes:
      tandem.target_only: true
      tandem.route.forward: rule:night
  - id: after-hours
    name: night
    room_config: {agents: [{agent_name: clerk}]}
    attributes:
      tandem.target_only: true
";

/// Runs a command that must fail, and returns its standard error.
fn failure(user: &User, line: &str) -> String {
    let output = user.command(line).output().expect("it runs");
    assert!(!output.status.success(), "{line}");
    String::from_utf8_lossy(&output.stderr).into_owned()
}

fn attributes(user: &User, line: &str) -> Value {
    user.run_json(line)["attributes"].take()
}

fn write_rules(user: &User, text: &str) {
    fs::write(user.folder.path().join("rules.yaml"), text).expect("written");
}

fn company() -> User {
    let user = User::new();
    write_rules(&user, COMPANY);
    user.run("apply -f rules.yaml");
    user
}

#[track_caller]
fn assert_has(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "{part:?} is not in:\n{text}");
    }
}

#[test]
fn file_keeps_a_rule_closed_by_hand() {
    let user = company();
    user.run("rule close front");

    write_rules(&user, &COMPANY.replace("For sales", "For our team"));
    user.run("apply -f rules.yaml");

    let front = attributes(&user, "rule get front");
    assert_eq!(front["tandem.menu.prompt"], "For our team, press 1.");
    assert_eq!(front["tandem.hours.override"], "closed");
}

#[test]
fn options_set_and_remove_a_menu_and_hours() {
    let user = User::new();
    user.run("rule create --name night --target-only --agent clerk");
    let created = attributes(
        &user,
        "rule create --name front --record --menu Hello --key 1=rule:night --key 2=agent:clerk --otherwise room:hall \
         --hours 24/7 --time-zone Europe/Berlin --closed rule:night",
    );
    let expected = json!({
        "sip.recording": "true",
        "tandem.hours.closed": "rule:night",
        "tandem.hours.open": "24/7",
        "tandem.hours.time_zone": "Europe/Berlin",
        "tandem.menu.key.1": "rule:night",
        "tandem.menu.key.2": "agent:clerk",
        "tandem.menu.otherwise": "room:hall",
        "tandem.menu.prompt": "Hello",
    });
    assert_eq!(created, expected);

    user.run("rule update front --menu Welcome --key 2=");
    let menu = "menu 1=rule:night, otherwise room:hall";
    assert_has(
        &user.run("rule list -o wide"),
        &[menu, "open now (24/7, Europe/Berlin)", "(target only)"],
    );
    assert_has(&user.run("rule get night"), &["matches: no call by itself"]);

    assert_eq!(
        attributes(
            &user,
            "rule update front --rule night --hours= --record=false"
        ),
        json!({"tandem.hours.closed": "rule:night", "tandem.route.forward": "rule:night"})
    );
    assert_has(&user.run("rule get front"), &["destination: rule night"]);
    assert_has(
        &failure(&user, "rule update front --menu Hello"),
        &["--key"],
    );
    assert_has(
        &failure(&user, "rule update front --menu https://a.test/voice"),
        &["--twiml"],
    );
}

#[test]
fn fallback_to_a_number_comes_and_goes_with_its_trunk() {
    let user = User::new();
    let trunk = user.run_json("trunk out create --name out --numbers +4930111 --address 192.0.2.1");
    let created = attributes(
        &user,
        "rule create --name desk --phone ann --wait-music default --wait-timeout 1m --wait-fallback number:+4930333 \
         --ring-fallback agent:clerk --forward-trunk out",
    );
    assert_eq!(created["tandem.wait.trunk"], trunk["sip_trunk_id"]);
    assert_eq!(created["tandem.ring.fallback"], "agent:clerk");
    assert_eq!(
        attributes(
            &user,
            "rule update desk --wait-music= --wait-fallback= --ring-fallback= --forward-trunk="
        ),
        json!({"tandem.ring.accounts": "ann", "tandem.wait.timeout": "1m"})
    );
}

#[test]
fn rule_is_opened_and_closed_by_hand() {
    let user = User::new();
    user.run("rule create --name desk --room desk");
    assert_has(&failure(&user, "rule close desk"), &["--closed"]);

    user.run("rule update desk --hours off --time-zone UTC --closed agent:clerk");
    let before = attributes(&user, "rule get desk");
    for (line, state) in [
        ("rule open desk", "hours: open by hand"),
        ("rule close desk", "hours: closed by hand"),
        ("rule open --by-hours desk", "hours: closed now"),
    ] {
        assert_has(&user.run(line), &[state, "while closed: agent:clerk"]);
    }
    assert_eq!(attributes(&user, "rule get desk"), before);

    user.run("rule close desk");
    assert_eq!(attributes(&user, "rule update desk --closed="), json!({}));
}

#[test]
fn file_with_targets_applies_once_and_is_exported() {
    let user = company();
    assert_has(&user.run("apply -f rules.yaml"), &["No changes"]);
    let rule = user.run_json("rule get night");
    assert_eq!(
        rule["rule"]["dispatch_rule_individual"]["room_prefix"],
        "call"
    );

    user.run("export --dir out");
    assert_has(&user.run("apply -f out --prune"), &["No changes"]);

    write_rules(&user, "dispatch_rules: []");
    assert_has(
        &user.run("apply -f rules.yaml --prune --max-deletions 3"),
        &["3 deleted"],
    );
    user.run("rollback --to 1");
    assert_has(&user.run("apply -f out --prune"), &["No changes"]);
}

#[test]
fn dry_run_finds_the_mistakes_of_the_real_run() {
    let user = company();
    let (without_night, _) = COMPANY
        .split_once("  - id: after-hours")
        .expect("a third rule");
    for (text, expected) in [
        (
            COMPANY.replace("forward: rule:night", "forward: rule:nihgt"),
            ["rules.yaml:9", "no rule of this project has that name"],
        ),
        (
            format!("{COMPANY}      tandem.hours.closed: rule:sales\n"),
            ["rules.yaml:15", "in a loop"],
        ),
        (
            without_night.to_owned(),
            ["rules.yaml:4", "this change deletes that rule"],
        ),
        (
            COMPANY.replace("name: night", "name: late"),
            ["rules.yaml:4", "write \"rule:late\""],
        ),
        (
            format!("{COMPANY}  - name: idle\n"),
            ["rules.yaml:17", "neither a destination nor a room"],
        ),
    ] {
        write_rules(&user, &text);
        let planned = failure(&user, "apply -f rules.yaml --prune --dry-run");
        assert_has(&planned, &expected);
        assert_eq!(failure(&user, "apply -f rules.yaml --prune --yes"), planned);
    }
}

#[test]
fn plans_show_the_rules_that_follow_a_new_name() {
    let user = company();
    let (_, night) = COMPANY
        .split_once("rule:night\n  - id")
        .expect("a third rule");
    write_rules(
        &user,
        &format!("dispatch_rules:\n  - id{}", night.replace("night", "late")),
    );
    let plan = user.run("apply -f rules.yaml --dry-run");
    assert_has(&plan, &["3 to change", "\"rule:night\" -> \"rule:late\""]);
    assert_has(&user.run("apply -f rules.yaml"), &["3 changed"]);

    let rollback = "rollback rule after-hours --to 1";
    let planned = user
        .command(&format!("{rollback} --dry-run"))
        .output()
        .expect("it runs");
    assert_has(
        &String::from_utf8_lossy(&planned.stdout),
        &["\"rule:late\" -> \"rule:night\""],
    );
    user.run(rollback);
    write_rules(&user, COMPANY);
    assert_has(&user.run("apply -f rules.yaml"), &["No changes"]);
}
