//! Lost connections: responses and requests use another one (RFC 3261 §17.1.4, §18.2.2).

use tandem_sip_proto::{Dialog, Event, Failure, Limits, Message, Method, Reply};

use crate::endpoint::request::Request;
use crate::endpoint::rig::{MINUTE, Rig, address, statuses, tcp};

fn invite() -> Request {
    Request::new("INVITE")
        .via("SIP/2.0/TCP 192.0.2.1:5070;branch=z9hG4bK1")
        .line("Contact: <sip:alice@192.0.2.1:5080;transport=tcp>")
}

#[test]
fn ringing_call_survives_connection_loss() {
    let mut rig = Rig::new();
    let (tx, _) = rig.take(tcp(7), &invite());
    rig.respond(tx, &Reply::new(180).to_tag("b1"));
    rig.endpoint
        .handle_connection_lost(7, Failure::Unreachable, rig.now);
    assert!(rig.events().is_empty());
    let sent = rig.respond(tx, &Reply::new(200).to_tag("b1"));
    assert_eq!(
        sent[0].flow.peer,
        address("192.0.2.1:5070"),
        "received, and the port of sent-by"
    );
    // The ACK may arrive on any connection.
    let ack = invite().ack(&sent[0].header("To"), true);
    rig.receive_on(tcp(9), ack.bytes());
    assert!(matches!(rig.events()[..], [Event::Accepted { .. }]));
    assert_eq!(rig.advance(MINUTE), []);
    rig.assert_empty();
}

#[test]
fn response_follows_retransmitted_request() {
    let mut rig = Rig::new();
    let (tx, _) = rig.take(tcp(7), &invite());
    rig.respond(tx, &Reply::new(180).to_tag("b1"));
    rig.endpoint
        .handle_connection_lost(7, Failure::Unreachable, rig.now);
    let mut stranger = tcp(8);
    stranger.peer = address("198.51.100.9:40001");
    for (flow, expected) in [(stranger, 7), (tcp(9), 9)] {
        let again = rig.receive_on(flow, invite().bytes());
        assert_eq!(statuses(&again), [180]);
        assert_eq!(again[0].flow.connection, expected);
        assert_eq!(again[0].flow.peer, address("192.0.2.1:5070"));
    }
    let answer = rig.respond(tx, &Reply::new(200).to_tag("b1"));
    assert_eq!(answer[0].flow.connection, 9);
    assert!(rig.events().is_empty());
}

#[test]
fn bye_uses_latest_connection() {
    let mut dialog = {
        let message = Message::parse(invite().bytes(), &Limits::default()).expect("an INVITE");
        Dialog::uas(&message, "b1", tcp(7)).expect("a dialog")
    };
    dialog.follow_connection(tcp(9));
    let mut stranger = tcp(8);
    stranger.peer = address("198.51.100.9:40001");
    dialog.follow_connection(stranger);
    dialog.follow_connection(crate::endpoint::rig::udp());
    let (_, flow) = dialog.request(Method::Bye, &[]);
    assert_eq!((flow.connection, flow.peer), (9, address("192.0.2.1:5080")));
}

#[test]
fn unreachable_caller_before_answer() {
    let mut rig = Rig::new();
    let (tx, _) = rig.take(tcp(7), &invite());
    let other = invite().via("SIP/2.0/TCP 192.0.2.1:5071;branch=z9hG4bK2");
    let other = Request {
        call_id: "other".to_owned(),
        ..other
    };
    rig.take(tcp(7), &other);
    let ringing = rig.respond(tx, &Reply::new(180).to_tag("b1"));
    rig.endpoint
        .handle_connection_lost(7, Failure::Unreachable, rig.now);
    for _ in 0..2 {
        rig.endpoint
            .handle_unreachable(&ringing[0].flow, Failure::Unreachable, rig.now);
    }
    let events = rig.events();
    assert!(
        matches!(events[..], [Event::ServerFailed { tx: of }] if of == tx),
        "the first call fails once: {events:?}"
    );
    assert_eq!(rig.endpoint.held(), (1, 0));
    assert_eq!(rig.respond(tx, &Reply::new(200)), []);
}

#[test]
fn unreachable_caller_after_answer() {
    let mut rig = Rig::new();
    let (tx, _) = rig.take(tcp(7), &invite());
    let sent = rig.respond(tx, &Reply::new(200).to_tag("b1"));
    rig.endpoint
        .handle_connection_lost(7, Failure::Unreachable, rig.now);
    rig.endpoint
        .handle_unreachable(&sent[0].flow, Failure::Unreachable, rig.now);
    assert!(
        rig.events().is_empty(),
        "the caller may still come back with its ACK"
    );
    assert_eq!(statuses(&rig.advance(MINUTE)), [200; 10]);
    assert!(matches!(rig.events()[..], [Event::AckTimedOut { .. }]));
    rig.assert_empty();
}

#[test]
fn request_fails_with_its_connection() {
    let mut rig = Rig::new();
    let mut txs = Vec::new();
    for connection in [7, 8] {
        let mut invite = invite();
        invite.call_id = format!("call-{connection}");
        invite.via = format!("SIP/2.0/TCP 192.0.2.1:5070;branch=z9hG4bK{connection}");
        let (tx, message) = rig.take(tcp(connection), &invite);
        rig.respond(tx, &Reply::new(404).to_tag("b1"));
        let mut dialog = Dialog::uas(&message, "b1", tcp(connection)).expect("a dialog");
        let (request, flow) = dialog.request(Method::Bye, &[]);
        assert_eq!(flow.peer, address("192.0.2.1:5080"));
        txs.push((rig.endpoint.request(&request, flow, rig.now), flow));
        let bye = rig.sent().remove(0);
        rig.deliver(&bye, connection, false);
    }
    for _ in 0..2 {
        rig.endpoint
            .handle_connection_lost(7, Failure::Unreachable, rig.now);
    }
    assert!(matches!(rig.events()[..], [Event::ClientFailed { tx, .. }] if tx == txs[0].0));
    rig.endpoint
        .handle_connection_lost(0, Failure::Unreachable, rig.now);
    assert!(rig.events().is_empty());
    rig.endpoint
        .handle_unreachable(&txs[1].1, Failure::Unreachable, rig.now);
    assert!(matches!(rig.events()[..], [Event::ClientFailed { tx, .. }] if tx == txs[1].0));
}

#[test]
fn only_unreachable_flow_fails() {
    let mut rig = Rig::new();
    let mut ask = |contact: &str| {
        let invite = Request::new("INVITE").line(&format!("Contact: <{contact}>"));
        let message = Message::parse(invite.bytes(), &Limits::default()).expect("an INVITE");
        let mut dialog = Dialog::uas(&message, "b1", tcp(7)).expect("a dialog");
        let (bye, flow) = dialog.request(Method::Bye, &[]);
        (rig.endpoint.request(&bye, flow, rig.now), flow)
    };
    let (gone, nowhere) = ask("sip:alice@192.0.2.1:5080");
    ask("sip:alice@192.0.2.1:5090");
    rig.sent();
    rig.endpoint
        .handle_unreachable(&nowhere, Failure::Unreachable, rig.now);
    assert!(matches!(rig.events()[..], [Event::ClientFailed { tx, .. }] if tx == gone));
    assert_eq!(rig.endpoint.held(), (0, 1));
}

#[test]
fn contact_never_names_the_node_that_relays() {
    let message = Message::parse(invite().bytes(), &Limits::default()).expect("an INVITE");
    let mut dialog = Dialog::uas(&message, "b1", tcp(7)).expect("a dialog");
    let mut relayed = tcp(9).through(2);
    relayed.advertised = address("203.0.113.2:5060");
    dialog.follow_connection(relayed);
    let (_, flow) = dialog.request(Method::Invite, &[]);
    assert_eq!(flow.relay(), Some(2));
    assert_eq!(flow.advertised, tcp(7).advertised);
}
