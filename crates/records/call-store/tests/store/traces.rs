//! Traces between the end of their call and their entry.

use std::time::Instant;

use bytes::Bytes;
use tandem_call_log::CallRecord;
use tandem_model::{ApplicationStep, StepKind};
use tandem_sip_proto::{Flow, Transport};
use tandem_sip_trace::Bounds;

use crate::records::call;
use crate::support::Node;

fn send(node: &Node, record: &CallRecord, method: &str) {
    let call_id = &record.sip_call_id;
    let request = format!("{method} sip:a@b SIP/2.0\r\nCall-ID: {call_id}\r\n\r\n");
    let address = record.parties.source;
    let flow = Flow::new(Transport::Udp, address, address);
    node.capture
        .sent(&Bytes::from(request), flow, Instant::now());
}

/// Ends a call of two messages, and waits until its record is stored.
async fn end_call(node: &Node) -> CallRecord {
    let record = call(0);
    send(node, &record, "INVITE");
    send(node, &record, "BYE");
    node.end(&record);
    assert_eq!(node.all().await, [0]);
    record
}

async fn stored_messages(node: Node, record: &CallRecord) -> usize {
    let node = node.restart().await;
    let trace = node.reader().await.trace(record).await;
    trace.map_or(0, |trace| trace.entries.len())
}

#[tokio::test(flavor = "multi_thread")]
async fn trace_outlives_a_busy_capture() {
    let node = Node::start(None).await;
    let record = end_call(&node).await;
    for number in 1..=Bounds::default().calls as u64 {
        send(&node, &call(number), "INVITE");
    }
    assert!(node.capture.read(record.sip_call_id.as_bytes()).is_none());
    // This begins a new trace, which must not replace the whole one.
    send(&node, &record, "ACK");
    assert_eq!(stored_messages(node, &record).await, 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn trace_has_messages_after_the_end() {
    let node = Node::start(None).await;
    let record = end_call(&node).await;
    send(&node, &record, "ACK");
    assert_eq!(stored_messages(node, &record).await, 3);
}

#[tokio::test(flavor = "multi_thread")]
async fn late_callback_reaches_the_stored_trace() {
    let node = Node::start(None).await;
    let record = call(0);
    let writer = node
        .capture
        .timeline(record.sip_call_id.as_bytes(), record.id.project());
    let record = end_call(&node).await;
    let is_stored = async || node.reader().await.trace(&record).await;
    tandem_test_kit::until_async("the first trace", is_stored).await;
    let callback = ApplicationStep::new(StepKind::StatusCallback);
    writer.expect("on").add(callback, Instant::now());
    assert_eq!(stored_messages(node, &record).await, 3);
}

#[tokio::test(flavor = "multi_thread")]
async fn burst_of_calls_keeps_all_traces() {
    let node = Node::start(None).await;
    for record in (0..2_000).map(call) {
        node.capture
            .begin(record.sip_call_id.as_bytes(), record.id.project());
        send(&node, &record, "INVITE");
        node.end(&record);
    }
    let node = node.restart().await;
    let count = rusqlite::Connection::open(node.file("calls.db"))
        .unwrap()
        .query_row("SELECT count(*) FROM traces", [], |row| row.get(0));
    assert_eq!(count, Ok(2_000));
}
