//! Tokens and servers that must not lead to a member.

use serde_json::json;
use tandem_membership::enrolment::{Secret, Token};
use tandem_test_kit::wait_until;

use super::hosts::Hosts;
use super::promotion::authority_key;
use crate::support::Node;

#[test]
fn bad_tokens_are_refused_with_their_cause() {
    let mut hosts = Hosts::founded();
    let expired = hosts.tandem("cluster token create --ttl 1s");
    let revoked = hosts.tandem("cluster token create");
    hosts.tandem(&format!("cluster token revoke {revoked}"));
    let valid = hosts.tandem("cluster token create");
    let used_up = hosts.tandem("cluster token create");
    hosts.join(2, &used_up);
    let forged = Token {
        secret: Secret::random(),
        ..valid.parse().expect("a token")
    };
    wait_until("one has expired", || {
        hosts.tandem("cluster token list").contains("expired")
    });

    for (token, cause) in [
        (expired.as_str(), "has expired"),
        (&revoked, "is revoked"),
        (&used_up, "is used up"),
        (&valid[..valid.len() - 1], "is altered"),
        (&forged.reveal(), "does not know this join token"),
    ] {
        hosts.start_joining(3, token, &[]);
        hosts.expect_refusal(3, cause);
        assert!(!hosts.output(3).contains(token));
        assert!(!hosts.data(3).join("vault.key").exists());
    }
    // No refusal has taken an id, or has spoilt the directory.
    hosts.join(3, &valid);
    hosts.wait_for_members(&[1, 2, 3]);
}

#[test]
fn server_with_another_authority() {
    let mut hosts = Hosts::founded();
    let token = hosts.tandem("cluster token create");
    hosts.found(2);
    let url = hosts.url(2);
    hosts.serve(3, &["--join", &url, "--token", &token]);
    hosts.expect_refusal(3, "no secret was sent");
    assert!(hosts.output(3).contains("of another CA"));
}

#[test]
fn gateway_token_makes_no_voter() {
    let mut hosts = Hosts::founded();
    let token = hosts.tandem("cluster token create");
    let voter = hosts.file("voter.toml", "[node]\nroles = [\"voter\", \"gateway\"]\n");
    hosts.start_joining(2, &token, &["--config", &voter]);
    hosts.expect_refusal(2, "makes no voter");

    hosts.join(2, &token);
    let promoted = hosts.try_tandem("cluster promote 2");
    assert!(String::from_utf8_lossy(&promoted.stderr).contains("makes no voter"));
    assert!(!authority_key(&hosts, 2).exists());
    hosts.start_joining(2, &token, &["--config", &voter]);
    hosts.expect_refusal(2, "makes no voter");

    // The leader does not rely on the node's own check.
    let forged = "cluster = \"tandem\"\nnode = 2\nmay_vote = true\n";
    hosts.file("data-2/member.toml", forged);
    hosts.start_joining(2, &token, &["--config", &voter]);
    hosts.expect_refusal(2, "node 2 has joined with a gateway's token");
}

#[test]
fn new_authority_ends_all_tokens() {
    let mut hosts = Hosts::founded();
    let token = hosts.tandem("cluster token create");
    hosts.tandem("cluster authority rotate");
    assert_eq!(
        hosts.json("cluster token list")["items"][0]["state"],
        "superseded"
    );
    hosts.start_joining(2, &token, &[]);
    hosts.expect_refusal(2, "has been replaced");
    hosts.join(2, &hosts.tandem("cluster token create"));
}

#[test]
fn single_node_admits_nobody() {
    let token = Hosts::founded().tandem("cluster token create");
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    let (status, error) = node.post("/twirp/tandem.admin.v1.Admin/CreateJoinToken", &json!({}));
    assert_eq!(status, 412);
    assert!(
        error["msg"].to_string().contains("tandem serve --init"),
        "{error}"
    );

    let mut hosts = Hosts::new();
    hosts.serve(
        2,
        &[
            "--join",
            &format!("http://{}", node.http),
            "--token",
            &token,
        ],
    );
    hosts.expect_refusal(2, "is no member of a cluster that has its own CA");
}

#[test]
fn revocation_stops_a_join_that_has_begun() {
    let mut hosts = Hosts::founded();
    let token = hosts.tandem("cluster token create");
    let nowhere = hosts.ip(99).to_string();
    hosts.start_joining(2, &token, &["--advertise", &nowhere]);
    hosts.wait_for_output(2, "the leader cannot reach this node");

    hosts.tandem(&format!("cluster token revoke {token}"));

    hosts.expect_refusal(2, "is revoked");
}
