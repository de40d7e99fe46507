//! The log while nodes restart and strangers connect.

use std::collections::BTreeSet;
use std::io::Read as _;
use std::net::{SocketAddr, TcpStream};
use std::process::{Command, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};

use serde_json::json;
use tandem_test_kit::{TIMEOUT, require, until};

use super::{Cluster, create_rule, make_rule};
use crate::sipp;
use crate::support::{post, twirp_write};

#[test]
#[ignore = "needs SIPp"]
fn rule_applies_at_every_gateway() {
    require("sipp");
    let mut cluster = Cluster::start();
    let everyone =
        json!({"dispatch_rule": {"rule": {"dispatchRuleIndividual": {"roomPrefix": "call-"}}}});
    let through = cluster.http(2);
    twirp_write(
        through,
        "/twirp/livekit.SIP/CreateSIPDispatchRule",
        &everyone,
    );
    let revision = cluster.revision(2).expect("a revision");
    for node in 0..3 {
        until("the rule is at every node", || {
            cluster.revision(node).filter(|at| *at >= revision)
        });
        assert_eq!(cluster.rules(node).len(), 1);
        sipp_from(&cluster, node);
    }
    let status = cluster.tandem(1, &["cluster", "status"]);
    for part in ["region-0", "region-1", "region-2", "voter, gateway, rooms"] {
        assert!(status.contains(part), "{status}");
    }

    // A killed node catches up after its restart.
    cluster.kill(1);
    make_rule(&cluster, 2, "900");
    cluster.restart(1);
    until("it catches up", || {
        (cluster.rules(1).len() == 2).then_some(())
    });
    sipp_from(&cluster, 1);
}

fn sipp_from(cluster: &Cluster, node: usize) {
    sipp(
        cluster.path(),
        cluster.sip(node),
        "u1",
        ["-r", "20", "-m", "20"],
    );
}

#[test]
#[ignore = "needs SIPp"]
fn rolling_restart_under_load() {
    require("sipp");
    let mut cluster = Cluster::start();
    make_rule(&cluster, 0, "900");
    for node in 0..3 {
        until("the rule is at every node", || {
            (cluster.rules(node).len() == 1 + node).then_some(())
        });
        // SIPp ignores the re-INVITEs of the hand-over. Its calls last one second, and end while the node waits for them.
        let load = Command::new("sipp")
            .args([
                "-sn",
                "uac",
                &cluster.sip(node).to_string(),
                "-i",
                "127.0.0.1",
            ])
            .args([
                "-s", "+1900", "-r", "20", "-m", "30", "-d", "1000", "-nostdin",
            ])
            .args(["-default_behaviors", "all,-abortunexp"])
            .current_dir(cluster.path())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn();
        let load = load.expect("sipp runs");
        until("all calls are there", || {
            let path = "/twirp/tandem.admin.v1.Admin/ListCalls";
            let request = json!({"which": "all", "limit": 1000, "node_id": node + 1});
            let (_, calls) = post(cluster.http(node), path, &request).ok()?;
            let of_node = calls["calls"].as_array().map_or(0, Vec::len);
            (of_node >= 30).then_some(())
        });
        cluster.stop(node);
        let ended = load.wait_with_output().expect("sipp ends");
        let (screen, errors) = (&ended.stdout, &ended.stderr);
        assert!(
            ended.status.success(),
            "calls of node {node} were dropped: {}\n{}",
            String::from_utf8_lossy(screen),
            String::from_utf8_lossy(errors)
        );
        let others = (0..3).find(|other| *other != node).expect("two others");
        make_rule(&cluster, others, &format!("8{node}"));
        cluster.restart(node);
    }
}

#[test]
fn killed_leaders_lose_no_acknowledged_write() {
    let mut cluster = Cluster::start();
    let acknowledged = Arc::new(Mutex::new(BTreeSet::new()));
    let is_over = Arc::new(AtomicBool::new(false));
    let writers: Vec<_> = (0..4)
        .map(|writer| {
            let nodes: Vec<SocketAddr> = (0..3).map(|node| cluster.http(node)).collect();
            let (acknowledged, is_over) = (Arc::clone(&acknowledged), Arc::clone(&is_over));
            std::thread::spawn(move || {
                for count in 0_usize.. {
                    if is_over.load(Ordering::Relaxed) {
                        return;
                    }
                    let name = format!("{writer}{count:06}");
                    let http = nodes[(writer + count) % nodes.len()];
                    if create_rule(http, &name).is_ok_and(|(status, _)| status == 200) {
                        acknowledged.lock().expect("no panics").insert(name);
                    }
                }
            })
        })
        .collect();
    for _ in 0..5 {
        let leader = until("a leader is elected", || cluster.leader());
        let before = acknowledged.lock().expect("no panics").len();
        cluster.kill(leader);
        until("writes continue", || {
            (acknowledged.lock().expect("no panics").len() > before + 20).then_some(())
        });
        cluster.restart(leader);
    }
    is_over.store(true, Ordering::Relaxed);
    writers
        .into_iter()
        .for_each(|writer| writer.join().expect("it writes"));
    let revision = until("a leader is elected", || {
        cluster.revision(cluster.leader()?)
    });
    let acknowledged = acknowledged.lock().expect("no panics");
    for node in 0..3 {
        until("all catch up", || {
            cluster.revision(node).filter(|at| *at >= revision)
        });
        let names: Vec<String> = cluster
            .rules(node)
            .iter()
            .map(|rule| rule["name"].as_str().unwrap_or_default().to_owned())
            .collect();
        let distinct: BTreeSet<_> = names.iter().cloned().collect();
        assert_eq!(
            distinct.len(),
            names.len(),
            "a rule is there twice at node {node}"
        );
        let lost: Vec<_> = acknowledged.difference(&distinct).collect();
        assert!(lost.is_empty(), "node {node} has lost {lost:?}");
    }
}

#[test]
fn foreign_nodes_rejected() {
    let mut cluster = Cluster::start();
    let mut silent = TcpStream::connect((cluster.ip(0), 7883)).expect("it listens");
    make_rule(&cluster, 0, "1");
    // One node has a certificate of another authority, the other belongs to another cluster.
    cluster.certificates("others", &["n3"]);
    cluster.add(3, "test", "others");
    cluster.add(4, "elsewhere", "certs");
    // The first looks like a node that is down, and is added. The second says that it is the wrong one.
    for (stranger, expected) in [(3, 200), (4, 412)] {
        let own = until("it answers", || cluster.status(stranger))["own"].clone();
        let path = "/twirp/tandem.admin.v1.Admin/ClusterAddLearner";
        until("the leader decides", || {
            let (status, _) = post(cluster.http(cluster.leader()?), path, &own).ok()?;
            if status == 200 && expected != 200 {
                // Its answer came too late, so it was taken for a node that is down. A member is not asked again.
                cluster.try_tandem(0, &["cluster", "remove", &(stranger + 1).to_string()]);
            }
            (status == expected).then_some(())
        });
    }
    let revision = cluster.revision(0).expect("a revision");
    make_rule(&cluster, 1, "2");
    until("the cluster continues to work", || {
        cluster.revision(2).filter(|at| *at > revision)
    });
    for stranger in [3, 4] {
        assert_eq!(cluster.revision(stranger), Some(0));
        assert!(cluster.rules(stranger).is_empty());
    }
    silent.set_read_timeout(Some(TIMEOUT)).expect("a socket");
    assert_eq!(
        silent.read(&mut [0]).expect("closed without a handshake"),
        0
    );
}
