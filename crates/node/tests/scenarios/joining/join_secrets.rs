//! Nodes that join with a secret from the voters' files: docs/operations/autoscaling.md.

use std::fs;

use tandem_test_kit::wait_until;

use super::hosts::Hosts;
use super::promotion::authority_key;

pub(super) const SECRET: &str = "5f0c8e1b7a3d49c2b6e4f1a8d7c3b9e0";
pub(super) const NEXT_SECRET: &str = "d41a7c9e2b8f4063a5c1e7d9b3f8a260";
pub(super) const VOTER_SECRET: &str = "93b6e0d5c2a7481fb9d4e6a0c3f57b18";

/// A cluster whose founder has these lines in the file `gateways`, and `VOTER_SECRET` in the file `voters`.
pub(super) fn founded(lines: &str) -> Hosts {
    let mut hosts = Hosts::new();
    let gateways = hosts.file("gateways", lines);
    let voters = hosts.file("voters", VOTER_SECRET);
    hosts.found_with(
        1,
        &format!("join_secret_file = {gateways:?}\nvoter_secret_file = {voters:?}\n"),
    );
    hosts
}

fn join(hosts: &mut Hosts, host: u8, entry: u8, secret: &str) {
    hosts.start_joining_by_secret(host, entry, secret, &[]);
    hosts.wait_until_ready(host);
}

pub(super) fn change_secrets(hosts: &Hosts, lines: &str) {
    let readings = || {
        hosts
            .output(1)
            .matches("accepts these join secrets")
            .count()
    };
    let before = readings();
    // A rename, so that the voter cannot see an empty file in between.
    let next = hosts.file("gateways.next", lines);
    fs::rename(&next, next.trim_end_matches(".next")).expect("renamed");
    wait_until("the voter has read the file", || readings() > before);
}

fn first_secret_id(hosts: &Hosts) -> String {
    let list = hosts.json("cluster token list");
    assert_eq!(list["items"][0]["state"], "secret");
    list["items"][0]["id"].as_str().expect("an id").to_owned()
}

#[test]
fn secret_admits_only_gateways_of_its_regions() {
    let mut hosts = founded(&format!("{SECRET} local,us\n"));
    hosts.start_joining_by_secret(2, 1, SECRET, &["--region", "ap"]);
    hosts.expect_refusal(2, "admitted only in local, us");
    let voter = hosts.file("voter.toml", "node.roles = [\"voter\", \"gateway\"]\n");
    hosts.start_joining_by_secret(2, 1, SECRET, &["--config", &voter]);
    hosts.expect_refusal(2, "makes no voter");

    join(&mut hosts, 2, 1, SECRET);
    // A gateway has no secrets to check, and names the leader.
    join(&mut hosts, 3, 2, SECRET);

    let promoted = hosts.try_tandem("cluster promote 2");
    assert!(String::from_utf8_lossy(&promoted.stderr).contains("makes no voter"));
    assert!(!authority_key(&hosts, 2).exists());
    let history = hosts.tandem("history -o json");
    assert!(history.contains(&first_secret_id(&hosts)));
    assert!(!history.contains(SECRET) && !hosts.output(1).contains(SECRET));
}

#[test]
fn changed_secret_keeps_members_and_stops_returns() {
    let mut hosts = founded(SECRET);
    join(&mut hosts, 2, 1, SECRET);
    join(&mut hosts, 3, 1, SECRET);
    hosts.kill(3);
    hosts.wait_for_members(&[1, 2]);

    change_secrets(&hosts, NEXT_SECRET);

    join(&mut hosts, 2, 1, SECRET);
    for host in [3, 4] {
        hosts.start_joining_by_secret(host, 1, SECRET, &[]);
        hosts.expect_refusal(host, "does not accept this join secret");
    }
    let status = hosts.try_tandem("status -o json").stdout;
    assert!(String::from_utf8_lossy(&status).contains("joins-refused"));
    // Unlike a token, the secret outlasts the CA.
    hosts.tandem("cluster authority rotate");
    join(&mut hosts, 4, 1, NEXT_SECRET);
}

#[test]
fn absent_gateway_returns_with_the_new_secret() {
    let mut hosts = founded(SECRET);
    join(&mut hosts, 2, 1, SECRET);
    hosts.kill(2);
    hosts.wait_for_members(&[1]);
    change_secrets(&hosts, NEXT_SECRET);

    join(&mut hosts, 2, 1, NEXT_SECRET);

    hosts.wait_for_members(&[1, 2]);
}

#[test]
fn revoked_secret_admits_nobody() {
    let mut hosts = founded(SECRET);
    join(&mut hosts, 2, 1, SECRET);
    hosts.tandem(&format!("cluster token revoke {}", first_secret_id(&hosts)));
    hosts.start_joining_by_secret(3, 1, SECRET, &[]);
    hosts.expect_refusal(3, "is revoked");
    hosts.wait_for_members(&[1, 2]);
}

#[test]
fn follower_admits_gateways_with_its_own_secret() {
    let mut hosts = founded(SECRET);
    let own = hosts.file("own", NEXT_SECRET);
    let config = hosts.file("own.toml", &format!("cluster.join_secret_file = {own:?}\n"));
    hosts.start_joining_by_secret(2, 1, VOTER_SECRET, &["--config", &config]);
    hosts.wait_until_ready(2);

    join(&mut hosts, 3, 2, NEXT_SECRET);

    let key = fs::read_to_string(hosts.data(3).join("vault.key")).expect("a key");
    assert!(!key.starts_with("voters-"));
}

#[test]
fn voter_with_an_empty_disk_replaces_its_former_self() {
    let mut hosts = founded(SECRET);
    join(&mut hosts, 2, 1, VOTER_SECRET);
    join(&mut hosts, 3, 1, VOTER_SECRET);
    hosts.wait_until_joined(3);
    hosts.kill(3);
    fs::remove_dir_all(hosts.data(3)).expect("removed");

    join(&mut hosts, 3, 1, VOTER_SECRET);

    hosts.wait_for_members(&[1, 2, 4]);
    wait_until("it votes", || hosts.members()[&4]["is_voter"] == true);
}

#[test]
fn short_secret_stops_both_sides() {
    let mut hosts = Hosts::new();
    let short = hosts.file("short", "sesame");
    let config = hosts.file(
        "short.toml",
        &format!("cluster.join_secret_file = {short:?}\n"),
    );
    hosts.serve(1, &["--init", "--config", &config]);
    hosts.start_joining_by_secret(2, 1, "sesame", &[]);
    for host in [1, 2] {
        hosts.expect_refusal(host, "line 1: the secret has 6 characters");
    }
}
