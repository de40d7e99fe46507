//! API keys at several nodes.

use serde_json::{Value, json};
use tandem_test_kit::until;

use super::key::{ADMIN, Key, admin, listed};
use super::streams::{Socket, Watch};
use crate::cluster::Cluster;
use crate::support::{read_response, send};

#[test]
fn key_comes_and_goes_at_all_nodes() {
    let mut cluster = Cluster::start();
    let leader = until("a leader", || cluster.leader());
    let behind = (leader + 1) % 3;
    let other = (leader + 2) % 3;
    // The first key waits until all nodes have reported their release.
    Key::create(cluster.http(leader), &json!({"role": "viewer"}));

    // The request waits in the socket of the frozen node, and competes with the log when that node wakes.
    cluster.signal(behind, "STOP");
    let key = Key::create(cluster.http(leader), &json!({"role": "application"}));
    let fields = format!("Authorization: {}\r\n", key.bearer());
    let sent = send(
        cluster.http(behind),
        "POST",
        &format!("{ADMIN}/ListCountryRoutes"),
        &fields,
        "{}",
    );
    cluster.signal(behind, "CONT");
    let (status, answer) = sent.and_then(read_response).expect("an answer");
    // 503 is the answer during an election, which a busy machine may cause.
    assert!(matches!(status, 200 | 503), "{answer}");
    until("the key works", || {
        (key.read(cluster.http(behind)) == 200).then_some(())
    });
    until("the use is merged", || {
        listed(cluster.http(other), &key.id)["last_used_at"]
            .as_str()
            .map(drop)
    });
    let unknown = Key {
        id: "APIaaaaaaaaaaaa".to_owned(),
        secret: key.secret.clone(),
    };
    until("an unknown key is refused", || {
        (unknown.read(cluster.http(behind)) == 401).then_some(())
    });

    cluster.open_room(other, &json!({"name": "meeting"}));
    let mut relayed = until("a client joins", || {
        Socket::client(cluster.http(behind), &key).ok()
    });
    relayed.renewed_token();
    let watch = Watch::open(cluster.http(behind), &key);
    cluster.tandem(other, &["key", "revoke", &key.id]);
    relayed.expect_removal();
    watch.expect_end("the API key is revoked");

    cluster.kill(behind);
    let list = admin(cluster.http(other), "ListKeys", &json!({}));
    assert!(list["unreachable_nodes"].as_u64() > Some(0), "{list}");
    let created = cluster.tandem(
        other,
        &[
            "key",
            "create",
            "--role",
            "admin",
            "--expires",
            "30d",
            "-o",
            "json",
        ],
    );
    let created: Value = serde_json::from_str(&created).expect("JSON");
    assert_eq!(Key::of(&created).read(cluster.http(other)), 200);
}
