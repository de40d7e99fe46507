//! Audit entries in the history, and their effect on conditional writes.

use http::{Method, StatusCode};
use serde_json::{Value, json};
use tandem_model::Revision;
use tandem_test_kit::TIMEOUT;

use crate::support::{Reply, Servers, all_grants};

const CREATE: &str = "livekit.SIP/CreateSIPInboundTrunk";
const ROLLBACK: &str = "tandem.admin.v1.Admin/Rollback";

fn trunk(number: &str) -> Value {
    json!({"trunk": {"numbers": [number]}})
}

async fn wait_for(servers: &Servers, revision: u64) {
    let applied = servers.plane.wait_for(Revision(revision), TIMEOUT).await;
    applied.expect("the entry is recorded");
}

async fn back_up(servers: &Servers) {
    let before = servers.plane.revision();
    let bearer = format!("Bearer {}", all_grants());
    let headers = [("authorization", bearer.as_str())];
    let reply = servers.send(Method::GET, "/v1/backup", &headers, "").await;
    assert_eq!(reply.status, StatusCode::OK, "{}", reply.text());
    wait_for(servers, before.0 + 1).await;
}

async fn expecting(servers: &Servers, revision: &str, method: &str, body: &Value) -> Reply {
    let header = ("tandem-expected-revision", revision);
    servers.post_with(method, header, body).await
}

#[tokio::test]
async fn audit_entries_do_not_outdate_an_expected_revision() {
    let servers = Servers::start().await;
    servers.sip("CreateSIPInboundTrunk", &trunk("+1")).await;
    back_up(&servers).await;
    back_up(&servers).await;
    let plan = json!({"dry_run": true, "undo": 1});
    for (revision, status) in [("0", 409), ("1", 200), ("2", 200), ("3", 200), ("4", 409)] {
        for method in [ROLLBACK, "tandem.admin.v1.Admin/Apply"] {
            let planned = expecting(&servers, revision, method, &plan).await;
            assert_eq!(planned.status, status, "{method} at {revision}");
        }
    }

    let written = expecting(&servers, "1", CREATE, &trunk("+2")).await;
    assert_eq!(written.header("tandem-revision"), "4");
    back_up(&servers).await;
    let outdated = expecting(&servers, "3", CREATE, &trunk("+3")).await;
    assert_eq!(outdated.status, StatusCode::CONFLICT);
    servers.stop().await;
}

#[tokio::test]
async fn rollback_passes_over_audit_entries() {
    let servers = Servers::start().await;
    let created = servers.sip("CreateSIPInboundTrunk", &trunk("+1")).await;
    back_up(&servers).await;

    let refused = servers.post(ROLLBACK, json!({"undo": 2}).to_string()).await;
    assert!(refused.error().2.contains("cannot be undone"));
    let last_change = json!({"id": created["sip_trunk_id"]});
    let undone = servers.post(ROLLBACK, last_change.to_string()).await;
    assert_eq!(undone.json()["changes"][0]["action"], "delete");
    servers.stop().await;
}

#[tokio::test]
async fn entry_of_an_erasure_has_no_number() {
    let servers = Servers::start().await;
    let comment = ("tandem-comment", "asked by 14155550123");
    let request = json!({"number": "+14155550123"});
    let erased = servers.post_with("tandem.admin.v1.Admin/EraseCalls", comment, &request);
    assert_eq!(erased.await.status, StatusCode::OK);
    wait_for(&servers, 1).await;

    let history = servers
        .post("tandem.admin.v1.Admin/ListHistory", "{}")
        .await;
    let entry = &history.json()["entries"][0];
    assert_eq!([&entry["actor"], &entry["identity"]], ["devkey", "tester"]);
    let change = &entry["changes"][0];
    assert_eq!([&change["action"], &change["kind"]], ["erase", "calls"]);
    assert!(!history.text().contains("5550123"), "{}", history.text());
    servers.stop().await;
}
