//! A voter has the keys that are not in the log before it votes. A directory in place of a file keeps it from storing one.

use std::fs;
use std::path::PathBuf;

use tandem_test_kit::wait_until;

use super::hosts::Hosts;

#[test]
fn no_vote_without_the_keys() {
    let mut hosts = Hosts::founded();
    hosts.join(2, &hosts.tandem("cluster token create --role voter"));
    wait_until("it votes", || hosts.members()[&2]["is_voter"] == true);
    assert!(authority_key(&hosts, 2).is_file());
    hosts.wait_until_joined(2);

    hosts.tandem("cluster demote 2");
    hosts.tandem("cluster authority rotate");
    let key = authority_key(&hosts, 2);
    fs::create_dir(&key).expect("a learner gets no key");
    expect_no_vote(&hosts, "the key of the cluster's CA");
    fs::remove_dir(&key).expect("removed");

    let ring = hosts.data(2).join("vault.keys");
    fs::create_dir(&ring).expect("only a rotation makes the file");
    hosts.tandem("vault rotate");
    expect_no_vote(&hosts, "the vault key");
    fs::remove_dir(&ring).expect("removed");

    hosts.tandem("cluster promote 2");
    assert!(key.is_file() && ring.is_file());
}

#[test]
fn rotation_replaces_a_lost_authority_key() {
    let mut hosts = Hosts::founded();
    hosts.join(2, &hosts.tandem("cluster token create"));
    fs::remove_file(authority_key(&hosts, 1)).expect("removed");
    hosts.found(1);

    hosts.tandem("cluster authority rotate");

    hosts.join(3, &hosts.tandem("cluster token create --role voter"));
    wait_until("it votes", || hosts.members()[&3]["is_voter"] == true);
}

/// Where a host keeps the key of the present authority.
pub(super) fn authority_key(hosts: &Hosts, host: u8) -> PathBuf {
    let members = hosts.members();
    let authority = members[&1]["certificate"]["authority"]
        .as_str()
        .expect("an id");
    hosts
        .data(host)
        .join(format!("trust/authority-{authority}.key"))
}

#[track_caller]
fn expect_no_vote(hosts: &Hosts, key: &str) {
    let promoted = hosts.try_tandem("cluster promote 2");
    let error = String::from_utf8_lossy(&promoted.stderr);
    assert_eq!(hosts.members()[&2]["is_voter"], false);
    assert!(
        error.contains(&format!("before it has stored {key}")),
        "{error}"
    );
}
