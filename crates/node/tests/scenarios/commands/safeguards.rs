//! Commands change only the objects that the user means.

use serde_json::json;

use super::User;

#[test]
fn new_objects_replace_no_others() {
    let user = User::new();
    let rule = |number: &str| json!({"dispatch_rules": [{"name": "desk", "numbers": [number], "rule": {"dispatch_rule_direct": {"room_name": "r"}}}]});
    user.write("a.json", &rule("+4930111"));
    user.run("apply -f a.json");
    let listed = user.run_json("rule list");
    let id = listed["items"][0]["sip_dispatch_rule_id"]
        .as_str()
        .expect("an id");
    user.run(&format!("rule update {id} --name former"));
    user.write("a.json", &rule("+4930222"));
    user.run("apply -f a.json");
    assert!(user.run("rule list").contains("former"));

    for tenant in ["a", "b"] {
        user.run(&format!(
            "webhook create https://example.test/h?tenant={tenant}"
        ));
    }
    assert_eq!(user.run("webhook receivers").matches("WH_").count(), 2);
}

#[test]
fn rollback_refuses_unintended_deletions() {
    let user = User::new();
    let objects = json!({
        "outbound_trunks": [{"id": "desk", "address": "192.0.2.1", "numbers": ["+4930111"]}],
        "dispatch_rules": [{
            "id": "desk", "rule": {"dispatch_rule_direct": {"room_name": "r"}},
            "attributes": {"tandem.wait.trunk": "desk", "tandem.wait.timeout": "30s", "tandem.wait.fallback": "number:+4930222"},
        }],
    });
    user.write("a.json", &objects);
    user.run("apply -f a.json");
    for (line, cause) in [
        ("rollback --to 2020-01-01", "before the first revision"),
        ("rollback desk", "several objects"),
        ("rollback trunk desk", "uses trunk desk"),
    ] {
        let output = user.command(line).output().expect("it runs");
        let error = String::from_utf8_lossy(&output.stderr);
        assert!(error.contains(cause), "{line}: {error}");
    }
    assert!(user.run("rule update desk --name kept").contains("desk"));
}
