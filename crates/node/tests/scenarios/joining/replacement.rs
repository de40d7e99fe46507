//! Data outside the log outlives its nodes, and its cluster.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::net::SocketAddr;
use std::process::Command;

use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, wait_until};

use super::hosts::Hosts;
use super::join_secrets::{SECRET, VOTER_SECRET, founded};
use crate::failover::expect_copies;
use crate::receiver::Receiver;
use crate::support::TANDEM;

fn route_calls(hosts: &Hosts) {
    hosts.tandem("trunk in create --name main --numbers 100");
    hosts.tandem("rule create --name all --direct echo");
}

fn call(hosts: &Hosts, host: u8) {
    let gateway = SocketAddr::new(hosts.ip(host), 5060);
    let mut phone = Phone::new(gateway, "anna", "100", Codec::Pcmu, 440.0);
    phone.call();
    phone.bye();
}

/// Waits until the export and the statistics both have this many calls.
#[track_caller]
fn expect_records(hosts: &Hosts, count: usize) {
    wait_until(&format!("{count} calls are listed and counted"), || {
        let export = hosts.try_tandem("call list --state ended -o jsonl");
        let listed = String::from_utf8_lossy(&export.stdout).lines().count();
        let stats = hosts.json("stats --allow-incomplete");
        export.status.success()
            && listed == count
            && stats["total"]["stats"]["attempts"].as_str() == Some(&count.to_string())
    });
}

/// A removal is refused while the node's data is being copied.
fn remove(hosts: &Hosts, id: u64) {
    wait_until("the node is removed", || {
        hosts
            .try_tandem(&format!("cluster remove {id}"))
            .status
            .success()
    });
}

fn join_as_voter(hosts: &mut Hosts, host: u8, more: &[&str]) {
    let token = hosts.tandem("cluster token create --role voter");
    hosts.start_joining(host, &token, more);
    hosts.wait_until_ready(host);
    wait_until("it votes", || {
        hosts.members()[&host.into()]["is_voter"] == true
    });
}

/// Takes a backup, kills the `lost` hosts, and founds the restored cluster on the host `new`.
fn restore(hosts: &mut Hosts, lost: &[u8], new: u8) {
    let backup = hosts.try_tandem("backup -");
    assert!(backup.status.success(), "{backup:?}");
    for host in lost {
        hosts.kill(*host);
    }

    let file = hosts.file("backup", "");
    fs::write(&file, backup.stdout).expect("written");
    let restored = Command::new(TANDEM)
        .args(["restore", "-", "--init", "--data-dir"])
        .arg(hosts.data(new))
        .stdin(File::open(file).expect("a file"))
        .output()
        .expect("it runs");
    assert!(restored.status.success(), "{restored:?}");
    let key = hosts.data(new).join("vault.key");
    let printed = String::from_utf8_lossy(&restored.stdout);
    assert!(printed.contains("copy the vault key"), "{printed}");
    assert!(printed.contains(&key.display().to_string()), "{printed}");
    fs::copy(hosts.data(1).join("vault.key"), key).expect("copied");
    hosts.serve(new, &["--init"]);
    hosts.wait_until_ready(new);
    hosts.enter_at(new);
}

#[test]
fn all_nodes_are_replaced() {
    let receiver = Receiver::start();
    receiver.answer_with(503);
    let mut hosts = Hosts::new();
    let file = hosts.file(
        "node.toml",
        &format!(
            "[webhooks]\nurls = [{:?}]\ninclude_events = [\"call_ended\"]\n",
            receiver.url()
        ),
    );
    let config = ["--config", &file];
    hosts.serve(1, &["--init", "--config", &file]);
    hosts.wait_until_ready(1);
    route_calls(&hosts);
    let token = hosts.tandem("cluster token create --uses 2");
    hosts.start_joining(2, &token, &config);
    hosts.wait_until_ready(2);
    for host in [1, 2, 2] {
        call(&hosts, host);
    }
    expect_records(&hosts, 3);
    hosts.tandem(&format!("backup {}", hosts.file("backup", "")));

    join_as_voter(&mut hosts, 3, &config);
    hosts.tandem("cluster transfer-leader 3");
    hosts.enter_at(3);
    hosts.tandem("cluster demote 1");
    assert_eq!(hosts.terminate(1), 0);
    remove(&hosts, 1);
    hosts.start_joining(4, &token, &config);
    hosts.wait_until_ready(4);
    assert_eq!(hosts.terminate(2), 0);
    remove(&hosts, 2);

    hosts.wait_for_members(&[3, 4]);
    expect_records(&hosts, 3);
    assert_eq!(hosts.tandem("history").matches("downloaded").count(), 1);
    receiver.answer_with(204);
    let accepted: Vec<_> = (0..3)
        .map(|_| receiver.next_accepted()["id"].to_string())
        .collect();
    assert_eq!(
        accepted.iter().collect::<BTreeSet<_>>().len(),
        3,
        "{accepted:?}"
    );
}

#[test]
fn gateway_and_its_replica_stop_together() {
    let mut hosts = Hosts::founded();
    route_calls(&hosts);
    let token = hosts.tandem("cluster token create --uses 2");
    for host in [2, 3] {
        hosts.start_joining(host, &token, &["--region", "eu"]);
        hosts.wait_until_ready(host);
    }
    call(&hosts, 2);
    call(&hosts, 3);
    expect_records(&hosts, 2);

    hosts.signal(2, "TERM");
    assert_eq!(hosts.terminate(3), 0);
    remove(&hosts, 2);
    remove(&hosts, 3);
    expect_records(&hosts, 2);
}

#[test]
fn last_copy_is_removed_only_by_force() {
    let mut hosts = Hosts::new();
    hosts.serve(1, &["--init", "--region", "us"]);
    hosts.wait_until_ready(1);
    hosts.tandem("trunk in create --name main --numbers 100 --regions eu");
    hosts.tandem("rule create --name all --direct echo");
    hosts.start_joining(
        2,
        &hosts.tandem("cluster token create"),
        &["--region", "eu"],
    );
    hosts.wait_until_ready(2);
    // No other node may have the record of this call.
    call(&hosts, 2);
    expect_records(&hosts, 1);
    assert_eq!(hosts.terminate(2), 0);

    let refusal = hosts.try_tandem("cluster remove 2");
    let text = String::from_utf8_lossy(&refusal.stderr);
    assert!(
        text.contains("node 2 has the last copy of some call records"),
        "{text}"
    );
    hosts.tandem("cluster remove 2 --force");
    let export = hosts.try_tandem("call list -o jsonl");
    let text = String::from_utf8_lossy(&export.stderr);
    assert!(text.contains("node 2 has left the cluster"), "{text}");
    assert_eq!(export.status.code(), Some(4));
    let stats = String::from_utf8_lossy(&hosts.try_tandem("stats").stderr).into_owned();
    assert!(stats.contains("node 2 has left the cluster"), "{stats}");
}

#[test]
fn voter_with_the_last_copy_is_replaced_only_by_force() {
    let mut hosts = founded(SECRET);
    hosts.tandem("trunk in create --name main --numbers 100 --regions eu");
    hosts.tandem("rule create --name all --direct echo");
    hosts.start_joining_by_secret(2, 1, VOTER_SECRET, &[]);
    hosts.wait_until_ready(2);
    hosts.start_joining_by_secret(3, 1, VOTER_SECRET, &["--region", "eu"]);
    hosts.wait_until_ready(3);
    hosts.wait_until_joined(3);
    // No other node may have the record of this call.
    call(&hosts, 3);
    expect_records(&hosts, 1);
    assert_eq!(hosts.terminate(3), 0);
    fs::remove_dir_all(hosts.data(3)).expect("removed");

    hosts.start_joining_by_secret(3, 1, VOTER_SECRET, &["--region", "eu"]);

    hosts.wait_for_output(3, "tandem cluster remove 3 --force");
    hosts.tandem("cluster remove 3 --force");
    hosts.wait_for_members(&[1, 2, 4]);
}

#[test]
fn survivor_joins_the_restored_cluster_with_its_records() {
    let mut hosts = Hosts::founded();
    route_calls(&hosts);
    hosts.join(2, &hosts.tandem("cluster token create"));
    call(&hosts, 2);
    expect_records(&hosts, 1);
    restore(&mut hosts, &[1], 3);
    hosts.join(2, &hosts.tandem("cluster token create"));
    assert_eq!(hosts.members().len(), 2);
    expect_records(&hosts, 1);
}

#[test]
fn call_that_ends_before_its_gateway_joins_the_restored_cluster_has_a_record() {
    let mut hosts = Hosts::new();
    hosts.serve(1, &["--init"]);
    hosts.wait_until_ready(1);
    route_calls(&hosts);
    hosts.join(2, &hosts.tandem("cluster token create"));
    let token_file = hosts.file("token", "");
    let file = hosts.file("gateway.toml", "[rtp]\ninitial_timeout = \"5s\"\n");
    let url = hosts.url(3);
    let options = [
        "--join",
        &url,
        "--token-file",
        &token_file,
        "--config",
        &file,
    ];
    hosts.serve(2, &options);
    hosts.wait_until_ready(2);
    restore(&mut hosts, &[], 3);
    let gateway = SocketAddr::new(hosts.ip(2), 5060);
    let mut phone = Phone::new(gateway, "anna", "100", Codec::Pcmu, 440.0);
    phone.call();
    expect_copies(SocketAddr::new(hosts.ip(1), 7880), "standby", 1);

    // The standby falls silent, and so does the phone. So the gateway cannot tell whether the call has moved.
    hosts.signal(1, "STOP");
    hosts.file("token", &hosts.tandem("cluster token create"));
    hosts.expect_refusal(2, "start it again to join that");
    hosts.serve(2, &options);
    hosts.wait_until_ready(2);

    expect_records(&hosts, 1);
    assert!(hosts.tandem("call list -o jsonl").contains("media-timeout"));
}

#[test]
fn documented_restore_has_three_voters_again() {
    let guide = include_str!("../../../../../docs/operations/backup.md");
    let (_, step) = guide
        .split_once("## Bring the other nodes back")
        .expect("the last step");
    let (_, command) = step.split_once("$(tandem ").expect("a token");
    let (create_token, _) = command.split_once(')').expect("its end");
    let mut hosts = Hosts::founded();
    route_calls(&hosts);
    join_as_voter(&mut hosts, 2, &[]);
    join_as_voter(&mut hosts, 3, &[]);

    restore(&mut hosts, &[1, 2, 3], 4);
    for host in [2, 3] {
        hosts.join(host, &hosts.tandem(create_token));
    }
    wait_until("three members vote", || {
        let members = hosts.members().into_values();
        members.filter(|member| member["is_voter"] == true).count() == 3
    });
}

#[test]
fn token_of_an_unrelated_cluster_needs_consent() {
    let mut hosts = Hosts::founded();
    let token = hosts.tandem("cluster token create");
    hosts.serve(2, &["--init"]);
    hosts.wait_until_ready(2);
    hosts.start_joining(2, &token, &[]);
    hosts.expect_refusal(2, "--switch-cluster");

    hosts.start_joining(2, &token, &["--switch-cluster"]);
    hosts.wait_until_ready(2);
    hosts.wait_for_members(&[1, 2]);
}

#[test]
fn single_node_grows_with_its_data() {
    let mut hosts = Hosts::new();
    let file = hosts.file(
        "node.toml",
        "api.keys.admin = 'a-secret-of-the-single-node'\n",
    );
    hosts.serve(1, &["--config", &file]);
    hosts.wait_until_ready(1);
    let variables = hosts.data(1).join("admin.env");
    let key =
        "export LIVEKIT_API_KEY=admin\nexport LIVEKIT_API_SECRET=a-secret-of-the-single-node\n";
    fs::write(
        &variables,
        format!("export LIVEKIT_URL=http://former\n{key}"),
    )
    .expect("written");
    route_calls(&hosts);
    call(&hosts, 1);
    assert_eq!(hosts.terminate(1), 0);

    hosts.serve(1, &["--init", "--config", &file]);
    hosts.wait_until_ready(1);
    assert_eq!(
        fs::read_to_string(&variables).expect("readable"),
        format!("export LIVEKIT_URL={}\n{key}", hosts.url(1))
    );
    join_as_voter(&mut hosts, 2, &["--config", &file]);
    call(&hosts, 2);
    hosts.tandem("cluster transfer-leader 2");
    hosts.enter_at(2);
    hosts.tandem("cluster demote 1");
    assert_eq!(hosts.terminate(1), 0);
    remove(&hosts, 1);
    expect_records(&hosts, 2);
}

#[test]
fn gateways_leave_on_stop_and_voters_stay() {
    let mut hosts = Hosts::new();
    hosts.serve(1, &["--init"]);
    hosts.wait_until_ready(1);
    route_calls(&hosts);
    let file = hosts.file("leaving.toml", "cluster.leave_on_stop = true\n");
    let token = hosts.tandem("cluster token create --uses 2");
    for host in [2, 3] {
        hosts.start_joining(host, &token, &["--config", &file]);
        hosts.wait_until_ready(host);
    }
    call(&hosts, 2);
    call(&hosts, 3);

    // At the same moment, as in a scale-down. Each may have had the other's copies.
    hosts.signal(2, "TERM");
    assert_eq!(hosts.terminate(3), 0);
    hosts.wait_for_output(2, "this node has left its cluster");
    hosts.wait_for_members(&[1]);
    expect_records(&hosts, 2);
    hosts.tandem("call erase --number 100");

    hosts.join(3, &token);
    hosts.wait_for_members(&[1, 3]);
    assert_eq!(
        hosts.tandem("call list -o jsonl"),
        "",
        "erased calls stay erased"
    );
    assert_eq!(hosts.terminate(3), 0);
    join_as_voter(&mut hosts, 4, &["--config", &file]);
    hosts.wait_for_output(4, "cluster.leave_on_stop has no effect");
    assert_eq!(hosts.terminate(4), 0);
    hosts.wait_for_members(&[1, 3, 4]);
}
