//! Requests for one object among many.

use serde_json::{Value, json};

use crate::support::Servers;

/// More than a look-up compares one by one, and more than a draft's warnings cover without a change.
const RULES: usize = 300;

async fn admin(servers: &Servers, method: &str, body: &Value) -> Value {
    let path = format!("tandem.admin.v1.Admin/{method}");
    let reply = servers.post(&path, body.to_string()).await;
    assert_eq!(reply.status, 200, "{method}: {}", reply.text());
    reply.json()
}

fn number(index: usize) -> String {
    format!("+1444{index:07}")
}

/// A trunk with these numbers, and a rule for each of all numbers.
fn draft(listed: std::ops::Range<usize>) -> Value {
    let numbers = Vec::from_iter(listed.map(number));
    let trunk = json!({"name": "main", "numbers": numbers, "allowed_addresses": ["192.0.2.1"]});
    let rules = (0..RULES).map(|index| {
        json!({"dispatch_rule": {
            "sip_dispatch_rule_id": format!("id{index:03}"),
            "name": format!("desk {index}"),
            "trunk_ids": ["main"],
            "numbers": [number(index)],
            "rule": {"dispatch_rule_direct": {"room_name": "desk"}},
        }})
    });
    let objects = Vec::from_iter(rules.chain([json!({ "inbound_trunk": trunk })]));
    json!({"draft": {"objects": objects}})
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn names_are_resolved_by_the_node() {
    let servers = Servers::start().await;
    admin(&servers, "Apply", &draft(0..RULES)).await;
    let resolve = async |text: &str| admin(&servers, "ResolveName", &json!({ "text": text })).await;

    let last = json!([{"kind": "dispatch_rule", "id": "id299", "name": "desk 299"}]);
    assert_eq!(resolve("desk 299").await["matches"], last);
    assert_eq!(resolve("id299").await["matches"], last);
    let mistyped = resolve("edsk 299").await;
    assert_eq!(mistyped["matches"], json!([]));
    assert_eq!(mistyped["similar"][0], "desk 299");
    assert_eq!(mistyped["similar"].as_array().map(Vec::len), Some(8));

    let rename = json!({"sip_dispatch_rule_id": "id299", "update": {"name": "main"}});
    servers.sip("UpdateSIPDispatchRule", &rename).await;
    assert_eq!(resolve("desk 299").await["matches"], json!([]));
    let ambiguous = resolve("main").await;
    assert_eq!(ambiguous["matches"][0]["kind"], "inbound_trunk");
    assert_eq!(ambiguous["matches"][1]["id"], "id299");

    let unknown_kind = json!({"text": "main", "kinds": ["trunks"]}).to_string();
    let reply = servers.post("tandem.admin.v1.Admin/ResolveName", unknown_kind);
    assert_eq!(reply.await.status, 400);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn warnings_and_findings_follow_a_lost_number() {
    let servers = Servers::start().await;
    let findings = async || admin(&servers, "Diagnose", &json!({})).await["findings"].to_string();
    admin(&servers, "Apply", &draft(0..RULES)).await;
    assert!(!findings().await.contains("id299"));

    // The rule is unchanged, and far down in the draft.
    let applied = admin(&servers, "Apply", &draft(0..RULES - 1)).await;
    let warnings = applied["warnings"].to_string();
    assert!(warnings.contains(&number(RULES - 1)), "{warnings}");
    assert!(findings().await.contains("rule id299: no trunk"));

    admin(&servers, "Apply", &draft(0..RULES)).await;
    assert!(!findings().await.contains("id299"));
}
