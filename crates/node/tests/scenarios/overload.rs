//! An overload ends when the load does. `loadtest/run --peers` measures how fast.

use std::fs;
use std::time::Duration;

use tandem_test_kit::{talk, until};

use crate::sip_threads::{await_metric, node, phone};
use crate::support::Node;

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
}
