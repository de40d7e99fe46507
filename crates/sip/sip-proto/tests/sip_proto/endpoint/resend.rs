//! Requests whose connection is lost or silent before any response.

use std::time::Duration;

use tandem_sip_proto::{
    CONNECTION_SILENCE, Delivery, Event, Failure, Method, OutgoingRequest, SendCause, UacPolicy,
};

use crate::endpoint::rig::{MINUTE, Rig, Sent, tcp, times};
use crate::endpoint::uac::{Bench, CONTACT, invitation, methods, response_to, second};

/// An endpoint that has sent a request on the open connection 7.
fn asking(method: Method<'static>) -> (Rig, Sent) {
    let fields = [
        ("From", "<sip:a@h>;tag=1".to_owned()),
        ("To", "<sip:b@h>".to_owned()),
        ("Call-ID", "1".to_owned()),
        ("CSeq", format!("1 {method}")),
    ];
    let fields = fields.map(|(name, value)| (name.to_owned(), value.into_bytes()));
    let request = OutgoingRequest::new(method, "sip:b@192.0.2.1", fields.into());
    let mut rig = Rig::new();
    rig.endpoint.request(&request, tcp(0), rig.now);
    let sent = rig.sent().remove(0);
    rig.deliver(&sent, 7, true);
    (rig, sent)
}

/// A call whose INVITE is on the open connection 7, and that has a further target.
fn calling() -> Bench {
    let mut bench = Bench::with(invitation(), UacPolicy::default(), vec![tcp(0), second()]);
    bench.rig.deliver(&bench.invite, 7, true);
    bench
}

fn lose(rig: &mut Rig, connection: u64) -> Vec<Sent> {
    rig.endpoint
        .handle_connection_lost(connection, Failure::Unreachable, rig.now);
    rig.sent()
}

fn causes(sent: &[Sent]) -> Vec<SendCause> {
    let tracked = sent.iter().filter_map(|one| one.tracking);
    tracked.map(|tracking| tracking.cause).collect()
}

#[test]
fn sent_once_more_after_a_loss() {
    for method in [Method::Invite, Method::Bye, Method::Register, Method::Refer] {
        let (mut rig, request) = asking(method);
        let again = lose(&mut rig, 7);
        assert_eq!(causes(&again), [SendCause::Loss]);
        assert_eq!(again[0].bytes, request.bytes);
        rig.deliver(&again[0], 8, false);
        assert_eq!(rig.advance(Duration::from_secs(5)), []);
        assert!(rig.events().is_empty());
        assert_eq!(lose(&mut rig, 8), []);
        assert!(matches!(rig.events()[..], [Event::ClientFailed { .. }]));
        rig.assert_empty();
    }
}

#[test]
fn one_copy_after_silence() {
    let (mut rig, request) = asking(Method::Bye);
    let copies = rig.advance(CONNECTION_SILENCE);
    assert_eq!(causes(&copies), [SendCause::Silence(7)]);
    assert_eq!(copies[0].bytes, request.bytes);
    rig.deliver(&copies[0], 8, false);
    assert_eq!(rig.advance(Duration::from_secs(31)), []);
    assert!(matches!(rig.events()[..], [Event::ClientFailed { .. }]));
    rig.assert_empty();
}

#[test]
fn either_connection_may_answer() {
    for (lost, answering) in [(7, 8), (8, 7)] {
        let (mut rig, request) = asking(Method::Options);
        let copy = rig.advance(CONNECTION_SILENCE).remove(0);
        rig.deliver(&copy, 8, false);
        assert_eq!(lose(&mut rig, lost), []);
        rig.receive_on(tcp(answering), response_to(&request, 200, "b", &[]).into());
        assert!(matches!(rig.events()[..], [Event::Response { .. }]));
        assert_eq!(rig.advance(MINUTE), []);
        rig.assert_empty();
    }
}

#[test]
fn failed_copy_leaves_the_request_waiting() {
    let (mut rig, _) = asking(Method::Bye);
    let copy = rig.advance(CONNECTION_SILENCE).remove(0);
    rig.report(&copy, Delivery::Failed);
    assert!(rig.events().is_empty());
    // The standby has the address at last, and resets the old connection.
    assert_eq!(causes(&lose(&mut rig, 7)), [SendCause::Loss]);
}

#[test]
fn copy_waits_while_the_connection_answers_others() {
    let (mut rig, _) = asking(Method::Bye);
    let copy = rig.advance(CONNECTION_SILENCE).remove(0);
    let until = rig.now + Duration::from_millis(700);
    rig.report(&copy, Delivery::Postponed(until));
    assert_eq!(times(&rig.advance(Duration::from_secs(5))), [1700]);
}

#[test]
fn provisional_response_ends_the_resending() {
    let mut bench = calling();
    bench.receive(100, "", &[]);
    assert_eq!(bench.advance(Duration::from_secs(5)), []);
    assert_eq!(lose(&mut bench.rig, 7), []);
}

#[test]
fn cancelled_invite_is_not_sent_again() {
    let mut bench = calling();
    bench.cancel();
    assert_eq!(bench.advance(Duration::from_secs(5)), []);
    assert_eq!(lose(&mut bench.rig, 7), []);
    bench.rig.assert_empty();
}

#[test]
fn cancel_follows_its_invite_and_is_sent_again() {
    let mut bench = calling();
    let copy = bench.advance(CONNECTION_SILENCE).remove(0);
    bench.rig.deliver(&copy, 8, false);
    bench.invite.flow = tcp(8);
    bench.receive(180, "b1", &[]);
    let cancel = bench.cancel().remove(0);
    assert_eq!(cancel.flow.connection, 8);
    bench.rig.deliver(&cancel, 8, true);
    assert_eq!(methods(&lose(&mut bench.rig, 8)), ["CANCEL"]);
}

#[test]
fn next_target_waits_for_the_new_connection() {
    let mut bench = calling();
    let sent = bench.advance(Duration::from_millis(2300));
    assert_eq!(times(&sent), [1000, 2200]);
    assert_eq!(sent[1].flow, second());
}

#[test]
fn repeated_answer_is_acknowledged_on_its_connection() {
    let mut bench = calling();
    for connection in [7, 9] {
        bench.invite.flow = tcp(connection);
        let ack = bench.receive(200, "b1", &[CONTACT]);
        assert_eq!(methods(&ack), ["ACK"]);
        assert_eq!(ack[0].flow.connection, connection);
    }
}
