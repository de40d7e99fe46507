//! The gateways that place calls and register trunks.

use serde_json::{Value, json};
use tandem_test_kit::{require, until};

use super::{Cluster, call_out, hang_up, number, placement};
use crate::outbound::Provider;
use crate::support::{post, twirp_write};
use crate::trunk_monitoring::{registering, scripted_carrier, senders};

#[test]
fn explain_placement_by_country() {
    let mut cluster = Cluster::start();
    let set = |country: &str, more: &[&str]| {
        let arguments = [&["region", "route", "set", country, "--regions"], more].concat();
        cluster.tandem(1, &arguments);
    };
    set("DE", &["region-1,region-2", "--never-leave"]);
    set("FR", &["region-1"]);
    set("default", &["region-0"]);
    let chosen = |cluster: &Cluster, node, country, expected: Option<u64>| {
        until("the nodes know each other", || {
            placement(cluster, node, country).filter(|(chosen, _)| *chosen == expected)
        })
    };
    for node in 0..3 {
        chosen(&cluster, node, "DE", Some(2));
        chosen(&cluster, node, "FR", Some(2));
        chosen(&cluster, node, "JP", Some(1));
    }
    let status = cluster.tandem(0, &["cluster", "status"]);
    assert!(
        status.contains("STATE") && status.contains("ready"),
        "{status}"
    );

    // A killed node is skipped once it is no longer heard of. Calls that may not leave their regions then fail.
    cluster.kill(1);
    chosen(&cluster, 0, "DE", Some(3));
    chosen(&cluster, 0, "FR", Some(1));
    chosen(&cluster, 2, "DE", Some(3));
    let explained = cluster.tandem(2, &["region", "explain", "--country", "DE"]);
    assert!(explained.contains("not responding"), "{explained}");
    cluster.kill(2);
    let answer = until("the reason is that the gateways are away", || {
        let (_, answer) = chosen(&cluster, 0, "DE", None);
        (answer["reason"] == "gateways-away").then_some(answer)
    });
    assert_eq!(
        answer["text"],
        "no gateway is available for the call to DE: region-1: 1 not responding; region-2: 1 not responding"
    );
}

#[test]
fn change_of_a_route_keeps_its_other_part() {
    let cluster = Cluster::start();
    for (options, expected) in [
        ("DE --regions eu", ["eu", "fall_back"]),
        ("DE --never-leave", ["eu", "never_leave"]),
        ("de --regions us", ["us", "never_leave"]),
        ("DE --fall-back", ["us", "fall_back"]),
    ] {
        let line = format!("region route set {options}");
        let printed = cluster.tandem(0, &Vec::from_iter(line.split(' ')));
        let cells = Vec::from_iter(printed.split_whitespace().skip(5).take(2));
        assert_eq!(cells, expected, "{line}");
    }
}

#[test]
fn call_over_a_lent_trunk_leaves_from_the_region_of_its_lender() {
    let cluster = Cluster::start();
    let carrier = scripted_carrier(false);
    let run = |line: &str| cluster.tandem(0, &Vec::from_iter(line.split(' ')));
    let address = carrier.address;
    run(&format!(
        "trunk out create --name tokyo --address {address} --numbers +81355550100 --destination-country JP"
    ));
    run("project create ann --numbers +81355550123 --carriers tokyo");
    run("region route set JP --regions region-2 --never-leave");
    cluster.wait_for_changes_of(0);
    until("the gateway is known", || placement(&cluster, 0, "JP")?.0);

    let explained = run("region explain --trunk tokyo --project ann -o json");
    let explained: Value = serde_json::from_str(&explained).expect("JSON");
    assert_eq!(explained["residency"], json!(["region-2"]));
    run("call create --trunk tokyo --to +81355550199 --room sales --project ann");
    let sender = until("the INVITE arrives", || senders(&carrier, "INVITE").pop());
    assert_eq!(sender, cluster.ip(2));
}

/// Counts the outbound calls that a node has placed.
fn placed_by(cluster: &Cluster, node: usize) -> usize {
    let path = "/twirp/tandem.admin.v1.Admin/ListCalls";
    let request = json!({"direction": "outbound", "node_id": node + 1});
    let (_, answer) = post(cluster.http(node), path, &request).expect("it answers");
    answer["calls"].as_array().expect("a list").len()
}

#[test]
#[ignore = "needs SIPp"]
fn outbound_call_leaves_from_region_of_country() {
    require("sipp");
    let mut cluster = Cluster::start();
    let provider = |cluster: &Cluster| Provider::play(cluster.path(), "answer", &[]);
    let pinned = ["--regions", "region-1", "--never-leave"];
    cluster.tandem(
        0,
        &[&["region", "route", "set", "DE"], &pinned[..]].concat(),
    );
    let ordered = ["--regions", "region-2,region-1"];
    cluster.tandem(
        0,
        &[&["region", "route", "set", "FR"], &ordered[..]].concat(),
    );
    for (country, node) in [("DE", 1), ("FR", 2)] {
        let callee = provider(&cluster);
        until("the gateway is known", || {
            let known = placement(&cluster, 0, country)?.0;
            (known == Some(node + 1)).then_some(())
        });
        let (status, info) = call_out(&cluster, 0, country, &callee);
        assert_eq!(status, 200, "{info}");
        assert!(
            info["participant_id"]
                .as_str()
                .is_some_and(|id| id.starts_with("PA_"))
        );
        let placed = [0, 1, 2].map(|node| placed_by(&cluster, node));
        let mut expected = [0; 3];
        expected[1] = 1;
        expected[2] = usize::from(node == 2);
        assert_eq!(placed, expected, "{country}");
        hang_up(&cluster, 0, callee);
    }
    cluster.stop(2);
    let callee = provider(&cluster);
    until("the next region is taken", || {
        (call_out(&cluster, 0, "FR", &callee).0 == 200).then_some(())
    });
    assert_eq!(placed_by(&cluster, 1), 2);
    hang_up(&cluster, 0, callee);
    cluster.restart(2);
    cluster.stop(1);
    let callee = provider(&cluster);
    let (status, error) = call_out(&cluster, 0, "DE", &callee);
    assert_eq!(
        (status, &error["code"]),
        (503, &json!("unavailable")),
        "{error}"
    );
    let reason = error["meta"]["reason"].as_str().expect("a reason");
    assert!(reason.starts_with("gateways-"), "{error}");
    assert_eq!(placed_by(&cluster, 0), 0, "it left from elsewhere");
}

/// Returns each node's view of the only outbound trunk, as reported by one of them.
fn trunk_health(cluster: &Cluster, node: usize) -> Vec<Value> {
    let path = "/twirp/tandem.admin.v1.Admin/ListTrunkHealth";
    let response = post(cluster.http(node), path, &json!({}));
    let answer = response.ok().filter(|(status, _)| *status == 200);
    let items = answer.and_then(|(_, answer)| answer["items"].as_array().cloned());
    items.unwrap_or_default()
}

/// Returns the node that has registered the only trunk, once `count` nodes report its target as up.
fn registering_node(cluster: &Cluster, observer: usize, count: usize) -> usize {
    let holder = until("one node registers and all check the target", || {
        let items = trunk_health(cluster, observer);
        let is_up = |item: &&Value| item["targets"][0]["state"] == "up";
        let registers = |item: &&Value| item["registration"]["state"] == "registered";
        let holders: Vec<&Value> = items.iter().filter(registers).collect();
        let [holder] = holders[..] else { return None };
        let is_complete = items.iter().filter(is_up).count() == count;
        number(&holder["node_id"]).filter(|_| is_complete)
    });
    usize::try_from(holder).expect("small") - 1
}

#[test]
fn trunk_registration_failover() {
    let mut cluster = Cluster::start();
    let provider = scripted_carrier(false);
    let mut trunk = registering(&json!({}));
    let more = json!({"name": "line", "address": provider.address.to_string(), "numbers": ["+4930111"],
        "health_interval": "1s"});
    let fields = trunk.as_object_mut().expect("an object");
    fields.extend(more.as_object().expect("an object").clone());
    let path = "/twirp/livekit.SIP/CreateSIPOutboundTrunk";
    twirp_write(cluster.http(1), path, &json!({ "trunk": trunk }));
    let first = registering_node(&cluster, 2, 3);
    cluster.kill(first);
    let next = registering_node(&cluster, (first + 1) % 3, 2);
    assert_ne!(next, first);
    assert!(senders(&provider, "REGISTER").contains(&cluster.ip(next)));
}
