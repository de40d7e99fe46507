//! A gateway has fewer rights than a voter.

use std::fs;
use std::net::SocketAddr;

use serde_json::json;

use super::hosts::Hosts;
use crate::keys::key::Key;
use crate::support::post;

#[test]
fn gateway_file_makes_no_admin() {
    let mut hosts = Hosts::founded();
    let token = hosts.tandem("cluster token create --uses 2");
    let file = hosts.file("keys.toml", "[api.keys]\ndevkey = \"secret\"\n");
    hosts.start_joining(2, &token, &["--config", &file]);
    hosts.wait_until_ready(2);
    hosts.join(3, &token);
    let http = SocketAddr::new(hosts.ip(2), 7880);
    for method in [
        "CreateJoinToken",
        "CreateKey",
        "ListKeys",
        "Apply",
        "Drain",
        "EraseCalls",
    ] {
        let (status, answer) = post(
            http,
            &format!("/twirp/tandem.admin.v1.Admin/{method}"),
            &json!({}),
        )
        .expect("an answer");
        assert_eq!(status, 403, "{method}: {answer}");
    }

    // A real admin reaches the leader and the other gateway through it.
    hosts.enter_at(2);
    hosts.tandem("vault rotate");
    hosts.tandem("call erase --number +14155550177");
    let has_voters_key = |host| {
        fs::read_to_string(hosts.data(host).join("vault.key"))
            .expect("a key")
            .starts_with("voters-")
    };
    assert_eq!([1, 2, 3].map(has_voters_key), [true, false, false]);

    let [application, admin] =
        ["application", "admin"].map(|role| hosts.json(&format!("key create --role {role}")));
    let id = application["key"]["id"].as_str().expect("an id");
    let promoted = hosts.try_tandem(&format!("key update {id} --role editor"));
    assert!(String::from_utf8_lossy(&promoted.stderr).contains("the gateways know the secret"));
    hosts.kill(1);
    let status = |key| Key::of(key).ask(http, "ListCountryRoutes", &json!({})).0;
    assert_eq!([status(&application), status(&admin)], [200, 503]);

    // The gateway's disk and the voters' key bring the admin back.
    let backup = hosts.file("backup", "");
    hosts.tandem(&format!(
        "backup {backup} --data-dir {}",
        hosts.data(2).display()
    ));
    let file = hosts.file(
        "restored.toml",
        &format!("[storage]\ndir = \"{}\"\n", hosts.data(4).display()),
    );
    hosts.tandem(&format!("restore {backup} --init --config {file}"));
    fs::copy(
        hosts.data(1).join("vault.key"),
        hosts.data(4).join("vault.key"),
    )
    .expect("copied");
    hosts.found(4);
    hosts.enter_at(4);
    hosts.tandem("key list");
}

#[test]
fn join_token_names_regions_and_ends_with_its_key() {
    let mut hosts = Hosts::founded();
    let admin = hosts.json("key create --role admin");
    let request = json!({"regions": ["us", "eu"], "uses": 5});
    let (_, created) = Key::of(&admin).ask(
        SocketAddr::new(hosts.ip(1), 7880),
        "CreateJoinToken",
        &request,
    );
    let token = created["token"].as_str().expect("a token");
    hosts.start_joining(2, token, &["--region", "asia"]);
    hosts.expect_refusal(2, "admitted only in us, eu");
    hosts.start_joining(2, token, &["--region", "us"]);
    hosts.wait_until_ready(2);
    hosts.start_joining(2, token, &["--region", "eu"]);
    hosts.expect_refusal(2, "admitted only in us:");

    hosts.tandem(&format!(
        "key revoke {}",
        admin["key"]["id"].as_str().expect("an id")
    ));
    hosts.start_joining(3, token, &["--region", "us"]);
    hosts.expect_refusal(3, "has ended");
    hosts.wait_for_members(&[1]);
    hosts.serve(2, &["--join", &hosts.url(1), "--region", "us"]);
    hosts.wait_for_members(&[1, 2]);
}

#[test]
fn gateway_accepts_a_key_of_the_voters_without_its_secret() {
    let mut hosts = Hosts::founded();
    let token = hosts.tandem("cluster token create");
    hosts.found_with(1, "[api.keys]\ndevkey = \"secret\"\n");
    let file = hosts.file("names.toml", "api.voter_keys = [\"devkey\"]\n");
    hosts.start_joining(2, &token, &["--config", &file]);
    hosts.wait_until_ready(2);
    hosts.enter_at(2);

    hosts.tandem("key create --role viewer --api-key devkey --api-secret secret");

    let forged = hosts.try_tandem("rule list --api-key devkey --api-secret guessed");
    let error = String::from_utf8_lossy(&forged.stderr);
    assert!(error.contains("unauthenticated"), "{error}");
}
