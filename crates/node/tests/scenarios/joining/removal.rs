//! Gateways that stay away, and their return.

use std::fs;
use std::net::SocketAddr;

use tandem_rtp_proto::Codec;
use tandem_sip_proto::Method;
use tandem_test_kit::{Phone, wait_until};

use super::hosts::Hosts;
use crate::failover::expect_copies;

#[test]
fn absent_gateways_are_removed_and_return_with_a_valid_token() {
    let mut hosts = Hosts::founded();
    hosts.tandem("trunk in create --name main --numbers 100");
    hosts.tandem("rule create --name all --direct echo");
    let kept = hosts.tandem("cluster token create");
    let revoked = hosts.tandem("cluster token create --uses 2");
    hosts.join(2, &kept);
    hosts.join(3, &revoked);
    hosts.join(4, &revoked);
    hosts.tandem(&format!("cluster token revoke {revoked}"));
    let mut phone = Phone::new(
        SocketAddr::new(hosts.ip(2), 5060),
        "anna",
        "100",
        Codec::Pcmu,
        440.0,
    );
    phone.call();

    hosts.signal(2, "STOP");
    hosts.kill(3);
    hosts.wait_for_members(&[1, 4]);
    hosts.signal(2, "CONT");
    hosts.start_joining(3, &revoked, &[]);
    hosts.expect_refusal(3, "returns only with a valid token");
    hosts.wait_for_members(&[1, 2, 4]);
    phone.bye();

    hosts.join(3, &hosts.tandem("cluster token create"));
    hosts.wait_for_members(&[1, 2, 3, 4]);
}

#[test]
fn operators_removal_is_final() {
    let mut hosts = Hosts::founded();
    let token = hosts.tandem("cluster token create --uses 10");
    hosts.join(2, &token);
    wait_until("its joining is over", || {
        hosts.tandem("history -o json").matches("joined").count() == 2
    });
    hosts.tandem("cluster remove 2");
    hosts.expect_refusal(2, "empty its data directory");

    fs::remove_dir_all(hosts.data(2)).expect("removed");
    hosts.join(2, &token);
    hosts.wait_for_members(&[1, 3]);
}

#[test]
fn repeated_removal_succeeds() {
    let mut hosts = Hosts::founded();
    let token = hosts.tandem("cluster token create");
    hosts.join(2, &token);
    wait_until("its joining is over", || {
        hosts.tandem("history -o json").matches("joined").count() == 2
    });
    hosts.tandem("cluster remove 2");
    hosts.wait_for_members(&[1]);
    hosts.tandem("cluster remove 2");
}

#[test]
fn removed_gateway_leaves_its_call_to_the_cluster_and_exits() {
    let mut hosts = Hosts::founded();
    hosts.tandem("trunk in create --name main --numbers 100");
    hosts.tandem("rule create --name all --direct echo");
    let token = hosts.tandem("cluster token create");
    let file = hosts.file("gateway.toml", "[rtp]\ninitial_timeout = \"8s\"\n");
    hosts.start_joining(2, &token, &["--config", &file]);
    hosts.wait_until_ready(2);
    let gateway = SocketAddr::new(hosts.ip(2), 5060);
    let mut phone = Phone::new(gateway, "anna", "100", Codec::Pcmu, 440.0);
    phone.call();
    expect_copies(SocketAddr::new(hosts.ip(1), 7880), "standby", 1);

    hosts.tandem("cluster remove 2");
    assert_eq!(phone.follow_reinvite().ip(), hosts.ip(1));
    phone.bye();
    hosts.expect_refusal(2, "empty its data directory");
    let bye = phone.received(|message| message.is_request() && message.method() == Method::Bye);
    assert!(bye.is_none(), "{bye:?}");
}

#[test]
fn operator_removes_an_absent_gateway_for_good() {
    let mut hosts = Hosts::founded();
    let token = hosts.tandem("cluster token create");
    hosts.join(2, &token);
    hosts.kill(2);
    hosts.wait_for_members(&[1]);
    hosts.tandem("cluster remove 2");
    hosts.start_joining(2, &token, &[]);
    hosts.expect_refusal(2, "empty its data directory");
}

#[test]
fn new_gateway_replaces_the_one_at_its_address() {
    let mut hosts = Hosts::new();
    hosts.serve(1, &["--init"]);
    hosts.wait_until_ready(1);
    let token = hosts.tandem("cluster token create --uses 2");
    hosts.join(2, &token);
    hosts.kill(2);
    fs::remove_dir_all(hosts.data(2)).expect("removed");
    hosts.join(2, &token);
    hosts.wait_for_members(&[1, 3]);
}
