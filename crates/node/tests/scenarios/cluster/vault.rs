//! Rotations of the vault key in a cluster.

use std::fs;

use serde_json::{Value, json};
use tandem_test_kit::until;

use super::Cluster;

fn status(cluster: &Cluster, node: usize) -> Value {
    let method = "tandem.admin.v1.Admin/GetVaultStatus";
    cluster.ask(node, method, &json!({"count_secrets": true}))
}

fn rotate(cluster: &Cluster) -> Value {
    let rotated = cluster.tandem(0, &["vault", "rotate", "-o", "json"]);
    serde_json::from_str(&rotated).expect("JSON")
}

fn expect_key(cluster: &Cluster, node: usize, rotated: &Value) {
    until("the node opens the password with the new key", || {
        let status = status(cluster, node);
        let has_key = status["nodes"][node]["key_id"] == rotated["key_id"];
        (has_key && status["secrets"]["current"] == 1).then_some(())
    });
}

#[test]
fn node_catches_up_with_missed_rotations() {
    let mut cluster = Cluster::start();
    let account = json!({"account": {"user": "ann", "password": "correct horse"}});
    cluster.ask(2, "tandem.admin.v1.Admin/CreateSIPAccount", &account);

    cluster.kill(2);
    rotate(&cluster);
    let rotated = rotate(&cluster);
    assert!(
        rotated["warnings"].to_string().contains("node 3"),
        "{rotated}"
    );
    cluster.restart(2);
    expect_key(&cluster, 2, &rotated);

    // Now the node is given only the key of a rotation that it has missed.
    cluster.kill(2);
    let rotated = rotate(&cluster);
    let config = cluster.path().join("0.toml");
    let id = rotated["key_id"].as_str().expect("an id");
    let export = [
        "vault",
        "export",
        id,
        "--config",
        config.to_str().expect("a path"),
    ];
    let key = until("the node has the key", || {
        let exported = cluster.try_tandem(0, &export);
        exported.status.success().then_some(exported.stdout)
    });
    fs::write(cluster.path().join("vault.key"), key).expect("written");
    cluster.restart(2);
    expect_key(&cluster, 2, &rotated);
}
