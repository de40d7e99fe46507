//! The limits of an API key that only one node has in its configuration.

use std::net::SocketAddr;

use serde_json::json;

use super::hosts::Hosts;
use crate::support::post;

#[test]
fn deny_changes_holds_at_a_leader_without_the_key() {
    let mut hosts = Hosts::founded();
    let token = hosts.tandem("cluster token create --role voter");
    let keys = "[api.keys]\ndevkey = \"secret\"\n[api.key_limits.devkey]\ndeny_changes = true\n";
    let file = hosts.file("keys.toml", keys);
    hosts.start_joining(2, &token, &["--config", &file]);
    hosts.wait_until_ready(2);

    let account = json!({"account": {"user": "ann", "password": "correct horse"}});
    let request = json!({"draft": {"objects": [account]}});
    let http = SocketAddr::new(hosts.ip(2), 7880);
    let (status, answer) =
        post(http, "/twirp/tandem.admin.v1.Admin/Apply", &request).expect("an answer");
    assert_eq!(status, 403, "{answer}");
}
