//! Nodes that join with a token or a secret: docs/operations/joining.md and docs/operations/autoscaling.md.

mod break_in;
mod gateway_rights;
mod hosts;
mod impostors;
mod join_secrets;
mod key_limits;
mod promotion;
mod recording_copies;
mod refusals;
mod removal;
mod replacement;

use std::fs;
use std::net::SocketAddr;

use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, wait_until};

use self::hosts::Hosts;

#[test]
fn gateway_joins_at_a_gateway_and_takes_a_call() {
    let mut hosts = Hosts::founded();
    hosts.tandem("trunk in create --name main --numbers 100");
    hosts.tandem("rule create --name all --direct echo");
    let token = hosts.tandem("cluster token create --uses 2");
    let port_between_nodes = format!("{}:7883", hosts.ip(1));
    hosts.serve(2, &["--join", &port_between_nodes, "--token", &token]);
    hosts.wait_until_ready(2);

    let url = hosts.url(2);
    hosts.serve(3, &["--join", &url, "--token", &token, "--region", "us"]);
    hosts.wait_until_ready(3);
    let mut phone = Phone::new(
        SocketAddr::new(hosts.ip(3), 5060),
        "anna",
        "100",
        Codec::Pcmu,
        440.0,
    );
    phone.call();
    phone.bye();
    assert_eq!(hosts.members()[&3]["region"], "us");

    let secret = token.rsplit('.').next().expect("a secret");
    let history = hosts.tandem("history -o json");
    assert!(history.contains("join_token") && !history.contains(secret));
}

#[test]
fn voter_gets_its_vote_once() {
    let mut hosts = Hosts::founded();
    let token = hosts.tandem("cluster token create --role voter");
    hosts.join(2, &token);
    wait_until("it votes", || hosts.members()[&2]["is_voter"] == true);
    hosts.wait_until_joined(2);

    hosts.tandem("cluster demote 2");
    hosts.join(2, &token);
    // The sweeper has made a round when it has finished with the next voter.
    hosts.join(3, &hosts.tandem("cluster token create --role voter"));
    wait_until("the next one votes", || {
        hosts.members()[&3]["is_voter"] == true
    });
    assert_eq!(hosts.members()[&2]["is_voter"], false);
}

#[test]
fn open_connections_of_members_do_not_delay_a_stop() {
    let mut hosts = Hosts::founded();
    let token = hosts.tandem("cluster token create --uses 2");
    hosts.join(2, &token);
    hosts.join(3, &token);
    for host in [2, 1] {
        assert_eq!(hosts.terminate(host), 0);
        assert!(!hosts.output(host).contains("keeps the log open"));
    }
}

#[test]
fn node_waits_for_its_cluster() {
    let mut hosts = Hosts::founded();
    let token = hosts.tandem("cluster token create");
    hosts.kill(1);
    hosts.start_joining(2, &token, &[]);
    hosts.wait_for_output(2, "waiting for the cluster");
    hosts.found(1);
    hosts.wait_until_ready(2);
    hosts.wait_for_members(&[1, 2]);
}

#[test]
fn interrupted_join_keeps_its_token_and_leaves_no_member() {
    let mut hosts = Hosts::founded();
    let token = hosts.tandem("cluster token create");
    let nowhere = hosts.ip(99).to_string();
    hosts.start_joining(2, &token, &["--advertise", &nowhere]);
    hosts.wait_for_output(2, "the leader cannot reach this node");
    hosts.kill(2);
    assert_eq!(hosts.members().len(), 1);

    // With nothing but its secret, the node is as after a lost answer.
    let secret_file = hosts.data(2).join("node-secret");
    let secret = fs::read(&secret_file).expect("the secret");
    fs::remove_dir_all(hosts.data(2)).expect("removed");
    fs::create_dir(hosts.data(2)).expect("created");
    fs::write(secret_file, secret).expect("written");
    hosts.join(2, &token);
    hosts.wait_for_members(&[1, 2]);
}

#[test]
fn restart_at_another_address_needs_no_token() {
    let mut hosts = Hosts::founded();
    hosts.join(2, &hosts.tandem("cluster token create"));
    hosts.kill(2);
    fs::rename(hosts.data(2), hosts.data(3)).expect("moved");
    hosts.join(3, "no token");
    let address = format!("{}:7883", hosts.ip(3));
    wait_until("the cluster has the new address", || {
        hosts.members()[&2]["address"] == address
    });
}
