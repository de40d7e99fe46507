//! Route sets as objects: their commands, files and history.

use serde_json::{Value, json};

use super::{User, text};

/// The errors of a command that must fail.
fn refusal(user: &User, line: &str) -> String {
    let output = user.command(line).output().expect("it runs");
    assert!(!output.status.success(), "{line}");
    String::from_utf8_lossy(&output.stderr).into_owned()
}

fn trunk(id: &str) -> Value {
    json!({"id": id, "name": format!("{id}-carrier"), "address": format!("{id}.example"), "numbers": ["+4930111"]})
}

fn with_trunks() -> User {
    let user = User::new();
    user.write(
        "trunks.json",
        &json!({"outbound_trunks": [trunk("a"), trunk("b"), trunk("c")]}),
    );
    user.run("apply -f trunks.json");
    user
}

/// The trunk, prefix and share of each choice for a number.
fn choices(user: &User, set: &str, to: &str) -> Value {
    let response = user.run_json(&format!("route-set explain {set} --to {to}"));
    let choices = response["choices"].as_array().expect("a list").iter();
    choices
        .map(|one| json!([one["trunk_id"], one["prefix"], one["share"].as_f64()]))
        .collect()
}

#[test]
fn route_set_commands() {
    let user = with_trunks();
    let set = user.run_json(
        "route-set create main --target c,priority=1 --target a-carrier,weight=3 --target b --attempt-timeout 3s",
    );
    let id = text(&set, "id");
    assert_eq!(set["attempt_timeout"], "3s");
    assert!(user.run("route-set list").contains(id));
    let shared = json!([["a", "", 0.75], ["b", "", 0.25], ["c", "", 1.0]]);
    assert_eq!(choices(&user, "main", "+4930901820"), shared);

    user.run("route-set update main --target c,prefix=+49 --remove b");
    assert!(user.run("route-set get main").contains("+49"));
    assert_eq!(
        choices(&user, "main", "+4930901820"),
        json!([["c", "+49", 1.0]])
    );
    let invite = user.run("trunk explain main --to +4930901820");
    assert!(invite.contains("+4930901820@c.example"), "{invite}");
    user.run("rollback route-set main");
    assert_eq!(choices(&user, "main", "+4930901820"), shared);

    assert!(refusal(&user, "route-set update main --target main").contains("loop"));
    assert!(refusal(&user, "trunk out delete a").contains(id));
    let account = user.run_json("account create ann --outbound-trunk main");
    assert_eq!(account["outbound_trunk_id"], id);
    assert!(refusal(&user, "route-set delete main").contains("ann"));
    user.run("account delete ann");
    user.run("route-set delete main");
    let history = user.run_json(&format!("history route-set {id}"));
    assert_eq!(history["entries"][0]["changes"][0]["action"], "delete");
    user.run("trunk out delete a");
}

#[test]
fn route_sets_in_files() {
    let user = with_trunks();
    let set = |name: &str, target: &str| json!({"id": name, "routes": [{"prefix": "+49", "targets": [{"trunk_id": target}]}]});
    user.write(
        "sets.json",
        &json!({"route_sets": [set("outer", "inner"), set("inner", "a-carrier")]}),
    );
    user.run("apply -f sets.json");
    let nested = json!([["inner", "+49", 1.0], ["a", "+49", 1.0]]);
    assert_eq!(choices(&user, "outer", "+4930901820"), nested);
    assert_eq!(choices(&user, "outer", "+33142685300"), json!([]));

    // Exit code 0 of a dry run means that nothing would change.
    user.write("all.json", &user.run_json("export"));
    user.run("apply -f all.json --prune --dry-run");
    let pruned = refusal(&user, "apply -f sets.json --prune --dry-run");
    assert!(pruned.contains("a-carrier"), "{pruned}");
    user.write("loop.json", &json!({"route_sets": [set("inner", "outer")]}));
    assert!(refusal(&user, "apply -f loop.json").contains("which is a loop"));
}
