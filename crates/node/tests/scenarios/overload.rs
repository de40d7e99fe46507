//! An overload ends when the load does. `loadtest/scripts/calls --peers` measures how fast.

use std::fs;
use std::time::Duration;

use nix::sys::stat::Mode;
use nix::unistd::mkfifo;
use serde_json::{Value, json};
use tandem_test_kit::{SipSocket, talk, until};

use crate::sip_threads::{await_metric, node, phone};
use crate::support::{Node, reserve_rtp_ports, write_node_config};

/// A field of each thread's `stat`, counted from its state, for threads whose name begins with `prefix`.
fn thread_stat(node: &Node, prefix: &str, field: usize) -> Vec<String> {
    let threads = fs::read_dir(format!("/proc/{}/task", node.pid())).expect("Linux");
    let stats =
        threads.filter_map(|thread| fs::read_to_string(thread.ok()?.path().join("stat")).ok());
    stats
        .filter_map(|stat| {
            let (name, rest) = stat.split_once(" (")?.1.split_once(") ")?;
            let value = rest
                .split(' ')
                .nth(field)
                .filter(|_| name.starts_with(prefix))?;
            Some(value.to_owned())
        })
        .collect()
}

/// The statistics of the calls that have ended for a reason, once there are some.
fn await_reason(node: &Node, reason: &str) -> Value {
    until("the calls are in the statistics", || {
        let (_, answer) = node.post(
            "/twirp/tandem.admin.v1.Admin/GetCallStats",
            &json!({"by": "reason"}),
        );
        let group = answer["groups"]
            .as_array()?
            .iter()
            .find(|group| group["key"] == reason)?;
        Some(group["stats"].clone())
    })
}

#[test]
fn late_invites_get_503_and_calls_go_on() {
    let data = tempfile::tempdir().expect("a folder");
    let node = node(data.path(), "[sip.limits]\nqueue_delay = \"1s\"\n");
    let mut anna = phone(&node, "anna");
    anna.call();
    let nice = |name| thread_stat(&node, name, 16).pop().expect("a thread");
    until("signalling has the priority of media", || {
        (nice("sip-1") == nice("rtp-0")).then_some(())
    });
    let level = |name| nice(name).parse::<i32>().expect("a number");
    assert!(
        level("tokio") - level("rtp-0") <= 5,
        "media would starve the heartbeats"
    );

    node.signal("STOP");
    until("the node has stopped", || {
        thread_stat(&node, "", 0)
            .iter()
            .all(|state| state == "T")
            .then_some(())
    });
    let late: Vec<_> = (0..20).map(|_| phone(&node, "bert")).collect();
    for phone in &late {
        phone.invite(1, "");
    }
    anna.invite(2, "");
    talk(&mut [&mut anna], Duration::from_millis(1100));
    node.signal("CONT");

    for phone in &late {
        assert_eq!(
            phone.expect_status(503).header_by_text(b"Retry-After"),
            Some(&b"1"[..])
        );
    }
    anna.answered(2);
    phone(&node, "carl").call();
    await_metric(&node, "tandem_sip_messages_total{kind=\"overloaded\"} 20");
    until("the shed calls are counted", || {
        (await_reason(&node, "overloaded")["attempts"] == "20").then_some(())
    });
}

#[test]
fn call_that_is_ended_for_room_blames_the_node() {
    let data = tempfile::tempdir().expect("a folder");
    // A source may have twice as many calls without an ACK as the node has free.
    reserve_rtp_ports(data.path(), 800);
    let node = node(data.path(), "");
    let trunk = json!({"trunk": {"name": "in", "allowed_addresses": ["127.0.0.1"]}});
    node.sip_api("CreateSIPInboundTrunk", &trunk);
    // Calls with one Call-ID share a thread, which keeps 256 of them without an ACK.
    let caller = SipSocket::bind(std::net::Ipv4Addr::LOCALHOST);
    let own = caller.address();
    let offer = "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\nm=audio 9 RTP/AVP 0\r\n";
    for number in 0..257 {
        let invite = format!(
            "INVITE sip:100@127.0.0.1 SIP/2.0\r\nVia: SIP/2.0/UDP {own};branch=z9hG4bK{number}\r\n\
             From: <sip:anna@{own}>;tag={number}\r\nTo: <sip:100@127.0.0.1>\r\nCall-ID: burst\r\nCSeq: 1 INVITE\r\n\
             Max-Forwards: 70\r\nContact: <sip:anna@{own}>\r\nContent-Type: application/sdp\r\n\
             Content-Length: {}\r\n\r\n{offer}",
            offer.len()
        );
        caller.send(&invite, node.listener("UDP", true));
    }
    let stats = await_reason(&node, "overloaded");
    assert_eq!(
        (&stats["answered"], &stats["node_failures"]),
        (&json!("1"), &json!("1"))
    );
}

#[test]
fn journal_that_falls_behind_rejects_new_calls() {
    let data = tempfile::tempdir().expect("a folder");
    reserve_rtp_ports(data.path(), 600);
    // The writer waits for a reader of this pipe, as for a disk that stalls.
    let snapshot = data.path().join("data/calls.new");
    fs::create_dir(data.path().join("data")).expect("created");
    mkfifo(&snapshot, Mode::S_IRWXU).expect("a pipe");
    let node = node(data.path(), "");
    let trunk = json!({"trunk": {"name": "in", "allowed_addresses": ["127.0.0.1"]}});
    node.sip_api("CreateSIPInboundTrunk", &trunk);
    let mut anna = phone(&node, "anna");
    anna.call();
    let try_call = || {
        let phone = phone(&node, "bert");
        phone.invite(1, "");
        phone.expect("a final response", |message| message.status() >= 200)
    };

    let rejection = until("a call is rejected", || {
        Some(try_call()).filter(|response| response.status() == 503)
    });
    let reason = rejection.header_by_text(b"Reason").expect("a reason");
    assert!(String::from_utf8_lossy(reason).contains("\"overloaded"));
    let (_, health) = node.post("/twirp/tandem.admin.v1.Admin/GetHealth", &json!({}));
    assert!(health.to_string().contains("reach calls.journal too late"));
    anna.invite(2, "");
    anna.answered(2);

    // The writes fail from now on, which is no reason to reject calls.
    drop(fs::File::open(snapshot).expect("opened"));
    until("a call is answered", || {
        (try_call().status() == 200).then_some(())
    });
}

#[test]
fn calls_that_wait_for_agents_use_up_the_capacity() {
    let data = tempfile::tempdir().expect("a folder");
    reserve_rtp_ports(data.path(), 200);
    let limits = "[limits]\nthread_load = 1\n";
    let node = Node::serve(&write_node_config(data.path(), "", limits));
    let trunk = json!({"trunk": {"name": "in", "allowed_addresses": ["127.0.0.1"]}});
    node.sip_api("CreateSIPInboundTrunk", &trunk);
    let rule = json!({"dispatch_rule": {
        "rule": {"dispatchRuleIndividual": {"roomPrefix": "call-"}},
        "room_config": {"agents": [{"agent_name": "late"}]},
    }});
    node.sip_api("CreateSIPDispatchRule", &rule);
    until("the threads are measured", || {
        let (_, page) = node.get_as("", "/metrics");
        let metric = "tandem_thread_load{thread=\"rtp-0\"}";
        page.as_str()?.contains(metric).then_some(())
    });

    // A node always admits 32 calls, and a load of 1 % leaves room for no more. A call may begin during a measurement.
    let mut callers: Vec<_> = (0..31).map(|_| phone(&node, "anna")).collect();
    for caller in &mut callers {
        caller.call();
    }
    let late: Vec<_> = (0..3).map(|_| phone(&node, "bert")).collect();
    let mut responses = late.iter().map(|phone| {
        phone.invite(1, "");
        phone.expect("a final response", |message| message.status() >= 200)
    });
    let refusal = responses
        .find(|response| response.status() == 503)
        .expect("a refusal");
    assert!(refusal.header_by_text(b"Retry-After").is_some());
    await_reason(&node, "media-overloaded");
    let reason = refusal.header_by_text(b"Reason").expect("a reason");
    assert!(String::from_utf8_lossy(reason).contains("media-overloaded"));
    callers[0].invite(2, "");
    callers[0].answered(2);
}
