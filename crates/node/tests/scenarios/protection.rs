//! A call is protected from its 200 on, its copies are repaired, and the operator can see both.

use std::fs;
use std::time::{Duration, Instant};

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_sip_proto::{Message, Method};
use tandem_test_kit::{Phone, talk_until, until};
use tempfile::TempDir;

use crate::cluster::{Cluster, create_rule_everywhere};
use crate::failover::{expect_copies, expect_echo};
use crate::support::{Node, write_node_config};
use crate::{direct, reason};

fn live_call(cluster: &Cluster, node: usize) -> Value {
    let calls = cluster.ask(node, "tandem.admin.v1.Admin/ListCalls", &json!({}));
    let request = json!({"call_id": calls["calls"][0]["call_id"]});
    cluster.ask(node, "tandem.admin.v1.Admin/GetCall", &request)
}

/// The index of the only standby of the call at node 0.
fn await_standby(cluster: &Cluster) -> usize {
    until("a standby holds the call", || {
        let call = live_call(cluster, 0);
        let id: usize = call["protection"]["standby_node_ids"][0]
            .as_str()?
            .parse()
            .ok()?;
        Some(id - 1)
    })
}

#[test]
fn dropped_copies_are_sent_again() {
    let points = tempfile::tempdir().expect("a folder");
    let folder = points.path().display().to_string();
    let mut cluster = Cluster::start_with(vec![("TANDEM_FAIL_POINTS", folder)]);
    create_rule_everywhere(&cluster, &direct("echo", ""));
    let mut anna = Phone::new(cluster.sip(0), "anna", "100", Codec::Pcmu, 440.0);
    anna.call();
    let standby = await_standby(&cluster);
    let call = live_call(&cluster, 1);
    let shown = cluster.tandem(
        2,
        &["call", "show", call["call_id"].as_str().expect("an id")],
    );
    assert!(shown.contains("held by standby"), "{shown}");

    let point = points.path().join(format!("copies.{}", standby + 1));
    let drop_copies = || fs::write(&point, "").expect("written");
    drop_copies();
    until("the standby drops its copies", || {
        (!point.exists()).then_some(())
    });
    // The gauge follows the loss within a moment, and a repair takes longer than that only if it is missing.
    std::thread::sleep(Duration::from_millis(300));
    expect_copies(cluster.http(standby), "standby", 1);
    await_standby(&cluster);

    cluster.kill(0);
    anna.follow_reinvite();
    expect_echo(&mut anna);
}

#[test]
fn unprotected_call_raises_a_health_check() {
    let points = tempfile::tempdir().expect("a folder");
    let folder = points.path().display().to_string();
    let cluster = Cluster::start_with(vec![("TANDEM_FAIL_POINTS", folder)]);
    create_rule_everywhere(&cluster, &direct("echo", ""));
    let mut anna = Phone::new(cluster.sip(0), "anna", "100", Codec::Pcmu, 440.0);
    anna.call();
    await_standby(&cluster);
    let gauge = |value| format!("tandem_failover_unprotected_calls{{place=\"standby\"}} {value}");
    let is_raised = || {
        let status = cluster.try_tandem(0, &["status"]);
        String::from_utf8_lossy(&status.stdout).contains("calls-unprotected")
    };
    assert!(!is_raised());

    // Each file drops the copies once, so a thread renews them. The standby then keeps no copy at all.
    let deadline = Instant::now() + Duration::from_secs(60);
    std::thread::scope(|threads| {
        let watch = threads.spawn(|| {
            talk_until("the check is raised", &mut [&mut anna], |_| {
                cluster
                    .page(0, "/metrics")
                    .contains("tandem_failover_protected{place=\"standby\"} 0")
                    && is_raised()
            });
            assert!(cluster.page(0, "/metrics").contains(&gauge(1)));
            assert_eq!(
                live_call(&cluster, 0)["protection"]["standby_node_ids"],
                json!([])
            );
        });
        while !watch.is_finished() && Instant::now() < deadline {
            for node in [2, 3] {
                fs::write(points.path().join(format!("copies.{node}")), "").expect("written");
            }
            std::thread::sleep(Duration::from_millis(10));
        }
    });

    await_standby(&cluster);
    until("the check is over", || {
        (cluster.page(0, "/metrics").contains(&gauge(0)) && !is_raised()).then_some(())
    });
}

/// A single node whose trunk lists the loopback.
struct Carrier {
    data: TempDir,
    node: Option<Node>,
}

impl Carrier {
    fn start(answer: &str) -> Self {
        let data = tempfile::tempdir().expect("a folder");
        let config = write_node_config(data.path(), "", "");
        let text = fs::read_to_string(&config).expect("read");
        fs::write(&config, text.replace("at-once", answer)).expect("written");
        let node = Node::serve(&config);
        let trunk = json!({"trunk": {"name": "carrier", "allowed_addresses": ["127.0.0.1"]}});
        node.sip_api("CreateSIPInboundTrunk", &trunk);
        Self {
            data,
            node: Some(node),
        }
    }

    fn node(&self) -> &Node {
        self.node.as_ref().expect("it runs")
    }

    fn phone(&self, name: &str) -> Phone {
        Phone::new(self.node().sip, name, "100", Codec::Pcmu, 440.0)
    }

    /// Kills the node after two retransmissions of the 200, by which time the answer is on its disk, and starts it again.
    fn crash_before_ack(&mut self, caller: &Phone) {
        for _ in 0..3 {
            caller.expect_status(200);
        }
        let node = self.node.take().expect("it runs");
        node.signal("KILL");
        node.wait();
        self.node = Some(Node::serve(&self.data.path().join("node.toml")));
    }

    fn record(&self, caller: &Phone, is_wanted: impl Fn(&Value) -> bool) -> Value {
        until("the call has its record", || {
            let (_, list) = self
                .node()
                .post("/twirp/tandem.admin.v1.Admin/ListCalls", &json!({}));
            let mut calls = list["calls"].as_array()?.iter();
            calls
                .find(|call| call["sip_call_id"] == caller.call_id() && is_wanted(call))
                .cloned()
        })
    }
}

#[test]
fn admitted_caller_is_continued_without_its_ack() {
    let mut carrier = Carrier::start("at-once");
    carrier
        .node()
        .sip_api("CreateSIPDispatchRule", &direct("echo", ""));
    let mut anna = carrier.phone("anna");
    anna.invite(1, "");
    carrier.crash_before_ack(&anna);

    anna.follow_reinvite();
    expect_echo(&mut anna);
    let record = carrier.record(&anna, |call| call["state"] == "active");
    assert_ne!(record["answered_at"], "");
}

#[test]
fn caller_that_has_missed_its_answer_gets_503_and_is_not_billed() {
    let mut carrier = Carrier::start("when-heard");
    carrier
        .node()
        .sip_api("CreateSIPDispatchRule", &direct("desk", ""));
    let [mut anna, mut bert] = ["anna", "bert"].map(|name| carrier.phone(name));
    anna.invite(1, "");
    anna.expect_status(180);
    expect_copies(carrier.node().http, "owner", 1);
    bert.call();
    carrier.crash_before_ack(&anna);

    let is_news = |message: &Message| {
        message.status() > 200 || message.method() != Method::Invite || message.is_request()
    };
    let refusal = anna.expect("a final response", is_news);
    assert_eq!(refusal.status(), 503);
    assert!(reason(&refusal).contains("node-lost"));
    anna.refuse_reinvite("481 Call/Transaction Does Not Exist");
    let record = carrier.record(&anna, |call| call["final_status"] == 503);
    assert_eq!(record["reason"], "node-lost");
    assert_eq!(record["answered_at"], "");
}

#[test]
fn hang_up_before_the_ack_holds_after_a_crash() {
    let mut carrier = Carrier::start("at-once");
    carrier
        .node()
        .sip_api("CreateSIPDispatchRule", &direct("echo", ""));
    let anna = carrier.phone("anna");
    anna.invite(1, "");
    let record = carrier.record(&anna, |call| call["state"] == "active");
    expect_copies(carrier.node().http, "owner", 1);
    let request = json!({"call_id": record["call_id"]});
    let (status, answer) = carrier
        .node()
        .post("/twirp/tandem.admin.v1.Admin/HangUpCall", &request);
    assert_eq!(status, 200, "{answer}");
    carrier.crash_before_ack(&anna);

    let request = anna.expect("a request", Message::is_request);
    assert_eq!(request.method(), Method::Bye);
}
