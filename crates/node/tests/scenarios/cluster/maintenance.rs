//! Draining and upgrading nodes.

use serde_json::json;
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, until};

use super::room_loss::{call_past_host, hear_each_other, only_room};
use super::{Cluster, make_rule, number};
use crate::support::{post, twirp_write};

#[test]
fn drained_node_keeps_calls_until_undrained() {
    let cluster = Cluster::start();
    let (host, [mut anna, mut bert]) = call_past_host(&cluster);
    let other = (host + 1) % 3;
    let expect_answer = |wanted: u16| {
        until("the gateway follows", || {
            let mut phone = Phone::new(cluster.sip(host), "cora", "100", Codec::Pcmu, 600.0);
            phone.invite(1, "");
            let answer = phone.expect("an answer", |message| message.status() >= 200);
            phone.acknowledge(&answer, 1);
            (answer.status() == wanted).then_some(())
        });
    };
    cluster.tandem(other, &["cluster", "drain", &(host + 1).to_string()]);
    assert!(cluster.page(host, "/readyz").contains("draining"));
    let load = until("the others know", || {
        let load = cluster.status(other)?["members"][host]["load"].clone();
        (load["state"] == "draining").then_some(load)
    });
    assert_eq!(load["version"], env!("CARGO_PKG_VERSION"));
    assert!(
        number(&load["uptime_s"]).is_some() && number(&load["disk_free_bytes"]) > Some(0),
        "{load}"
    );
    only_room(&cluster, other, |_| true);
    hear_each_other("in the room of the drained node", &mut anna, &mut bert);
    expect_answer(503);

    cluster.tandem(host, &["cluster", "undrain"]);
    assert!(!cluster.page(host, "/readyz").contains("draining"));
    expect_answer(200);
    let unknown = cluster.try_tandem(other, &["cluster", "drain", "9"]);
    assert!(String::from_utf8_lossy(&unknown.stderr).contains("node 9 is not a member"));
}

#[test]
fn only_a_kept_drain_outlasts_a_restart() {
    let mut cluster = Cluster::start();
    let answer_after_restart = |cluster: &mut Cluster| {
        cluster.kill(2);
        cluster.restart(2);
        until("the node has started", || {
            let state = cluster.status(2)?["members"][2]["load"]["state"].clone();
            (state == "ready" || state == "draining").then_some(state)
        })
    };
    cluster.tandem(0, &["cluster", "drain", "3"]);
    assert_eq!(answer_after_restart(&mut cluster), "ready");
    cluster.tandem(2, &["cluster", "drain", "--keep"]);
    cluster.tandem(2, &["cluster", "drain", "--hand-over"]);
    assert_eq!(answer_after_restart(&mut cluster), "draining");
    cluster.tandem(2, &["cluster", "undrain"]);
    assert_eq!(answer_after_restart(&mut cluster), "ready");
}

#[test]
fn new_settings_wait_for_every_member() {
    const CREATE: &str = "/twirp/livekit.SIP/CreateSIPOutboundTrunk";
    let mut cluster = Cluster::start();
    let trunk = json!({"trunk": {"numbers": ["+4930111"], "address": "127.0.0.1:9", "health_user": "ping"}});
    let absent = json!({"node_id": 9, "address": format!("{}:7883", cluster.ip(8))});
    cluster.ask(0, "tandem.admin.v1.Admin/ClusterAddLearner", &absent);
    let refusal = until("the member without a report is named", || {
        let (status, answer) = post(cluster.http(1), CREATE, &trunk).ok()?;
        assert_ne!(status, 200);
        (answer["meta"]["node_id"] == "9").then(|| answer.to_string())
    });
    for part in ["upgrade-needed", "health_user", "tandem cluster remove 9"] {
        assert!(refusal.contains(part), "{refusal}");
    }
    make_rule(&cluster, 1, "900");
    cluster.tandem(0, &["cluster", "remove", "9"]);

    // An upgraded member that is down holds nothing up, even after a restart of all others.
    for node in 0..2 {
        until("the levels are stored", || {
            let levels =
                std::fs::read_to_string(cluster.folder(node).join("log/schema-levels")).ok()?;
            (levels.lines().count() == 2).then_some(())
        });
    }
    (0..3).for_each(|node| cluster.kill(node));
    (0..2).for_each(|node| cluster.restart(node));
    twirp_write(cluster.http(1), CREATE, &trunk);
}
