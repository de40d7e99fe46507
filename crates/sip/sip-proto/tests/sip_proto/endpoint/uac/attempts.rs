use std::time::Duration;

use tandem_sip_proto::{Failure, ForkTarget, ForkingUac, Transport};

use super::*;
use crate::endpoint::rig::{MINUTE, address, tcp, times};

#[test]
fn timeout_counts_as_408() {
    let mut bench = Bench::new();
    let sent = bench.advance(MINUTE);
    assert_eq!(times(&sent), [500, 1500, 3500, 7500, 15500, 31500]);
    assert!(sent.iter().all(|one| one.bytes == bench.invite.bytes));
    assert_eq!(bench.refusal(), (408, RefusedBy::Failure(Failure::Timeout)));
    bench.rig.assert_empty();
}

#[test]
fn no_target_counts_as_503() {
    let mut rig = Rig::new();
    let mut uac = Uac::new(invitation(), UacPolicy::default(), 1, 1).expect("an invitation");
    uac.place(Vec::new(), &mut rig.endpoint, rig.now);
    assert!(matches!(
        uac.poll_event(),
        Some(UacEvent::Refused(Refused { status: 503, .. }))
    ));
    rig.assert_empty();
}

#[test]
fn failover_from_unresponsive_target() {
    let targets = vec![udp(), second()];
    let mut bench = Bench::with(invitation(), UacPolicy::default(), targets);
    let first = bench.invite.clone();
    let sent = bench.advance(Duration::from_millis(1200));
    let next = sent.last().expect("the next INVITE").clone();
    assert_eq!((next.at, next.flow.peer), (1200, address("192.0.2.2:5060")));
    assert_eq!(next.header("CSeq"), "2 INVITE");
    assert_eq!(next.header("Call-ID"), first.header("Call-ID"));
    bench.invite = next;
    assert_eq!(methods(&bench.receive(200, "b2", &[CONTACT])), ["ACK"]);
    let late = response_to(&first, 200, "b1", &[CONTACT]);
    assert_eq!(methods(&bench.receive_text(late)), ["ACK", "BYE"]);
    let answered = bench.answered.take().expect("an answer");
    assert_eq!(
        (answered.sequence, answered.flow.peer.ip()),
        (2, second().peer.ip())
    );
    bench.rig.advance(MINUTE);
    bench.rig.assert_empty();
}

#[test]
fn no_timeout_after_provisional_response() {
    let targets = vec![udp(), second()];
    let mut bench = Bench::with(invitation(), UacPolicy::default(), targets);
    bench.receive(100, "", &[]);
    assert_eq!(bench.advance(MINUTE), []);
    let sent = bench.receive(503, "b1", &[]);
    assert_eq!(methods(&sent), ["ACK", "INVITE"], "503 goes to the next");
    bench.invite = sent[1].clone();
    bench.receive(486, "b1", &[]);
    assert_eq!(bench.refusal(), (486, RefusedBy::Peer));
}

#[test]
fn no_failover_after_ringing() {
    let targets = vec![udp(), second()];
    let mut bench = Bench::with(invitation(), UacPolicy::default(), targets);
    bench.receive(180, "b1", &[]);
    assert_eq!(methods(&bench.receive(503, "b1", &[])), ["ACK"]);
    assert_eq!(bench.refusal(), (503, RefusedBy::Peer));
}

#[test]
fn failover_after_connection_loss() {
    let targets = vec![tcp(0), second()];
    let mut bench = Bench::with(invitation(), UacPolicy::default(), targets);
    bench.rig.deliver(&bench.invite, 9, false);
    let endpoint = &mut bench.rig.endpoint;
    let now = bench.rig.now;
    endpoint.handle_connection_lost(9, Failure::Unreachable, now);
    bench.settle();
    let sent = bench.rig.sent();
    assert_eq!(methods(&sent), ["INVITE"]);
    assert_eq!(sent[0].flow, second());
}

#[test]
fn redirection_followed_once() {
    let policy = UacPolicy {
        redirections: 1,
        ..UacPolicy::default()
    };
    let mut bench = Bench::with(invitation(), policy, vec![udp()]);
    let moved = "Contact: <sip:new@192.0.2.2>;q=0.5, <sip:best@192.0.2.2>";
    let text = bench.response(302, "b1", &[moved]);
    bench.rig.receive_on(udp(), Bytes::from(text));
    let Some(Event::Response {
        tx, message, flow, ..
    }) = bench.rig.events().pop()
    else {
        panic!("a response is reported")
    };
    let endpoint = &mut bench.rig.endpoint;
    let now = bench.rig.now;
    bench.uac.handle_response(tx, message, flow, endpoint, now);
    let Some(UacEvent::Redirected { contacts, .. }) = bench.uac.poll_event() else {
        panic!("it is followed")
    };
    let placed = bench
        .uac
        .redirect(&contacts.0[0], vec![second()], endpoint, now);
    assert_eq!(placed, Ok(()));
    bench.invite = bench.rig.sent().remove(0);
    assert_eq!(
        bench.invite.start_line(),
        "INVITE sip:best@192.0.2.2 SIP/2.0"
    );
    assert_eq!(bench.invite.header("To"), "<sip:+4930222@provider.example>");
    bench.receive(302, "b2", &[moved]);
    assert_eq!(bench.refusal(), (302, RefusedBy::Peer), "one, and no more");
}

#[test]
fn large_request_falls_back_to_udp() {
    let config = || EndpointConfig {
        tcp_port: Some(5070),
        ..EndpointConfig::default()
    };
    let mut large = invitation();
    large.body = Some(("application/sdp", Bytes::from(vec![b'x'; 1300])));
    let small = Bench::on(config(), invitation(), UacPolicy::default(), vec![udp()]);
    assert_eq!(small.invite.flow, udp());
    let mut fixed = large.clone();
    fixed.uri.extend(b";transport=udp");
    let fixed = Bench::on(config(), fixed, UacPolicy::default(), vec![udp()]);
    assert_eq!(fixed.invite.flow, udp());
    let mut bench = Bench::on(config(), large, UacPolicy::default(), vec![udp()]);
    let flow = bench.invite.flow;
    assert_eq!((flow.transport, flow.peer), (Transport::Tcp, udp().peer));
    assert!(
        bench
            .invite
            .header("Via")
            .starts_with("SIP/2.0/TCP 192.0.2.10:5070;")
    );
    let endpoint = &mut bench.rig.endpoint;
    let now = bench.rig.now;
    endpoint.handle_unreachable(&flow, Failure::Unreachable, now);
    bench.settle();
    bench.invite = bench.rig.sent().remove(0);
    assert_eq!(bench.invite.flow, udp());
    assert!(bench.invite.header("Via").starts_with("SIP/2.0/UDP "));
    assert_eq!(methods(&bench.receive(200, "b1", &[CONTACT])), ["ACK"]);
    assert!(bench.answered.is_some());
    bench.rig.advance(MINUTE);
    bench.rig.assert_empty();
}

/// Places a call to these targets. The first one responds with `answer`, or not at all. Returns its address.
fn first_choice(
    bench: &mut Bench,
    targets: Vec<Flow>,
    answer: Option<u16>,
) -> std::net::SocketAddr {
    let now = bench.rig.now;
    let mut uac = Uac::new(invitation(), UacPolicy::default(), 2, 1).expect("an invitation");
    uac.place(targets, &mut bench.rig.endpoint, now);
    let invite = bench.rig.sent().remove(0);
    if let Some(status) = answer {
        let text = response_to(&invite, status, "", &[]);
        bench.rig.receive_on(invite.flow, Bytes::from(text));
    }
    for event in bench.rig.events() {
        if let Event::Response {
            tx, message, flow, ..
        } = event
        {
            uac.handle_response(tx, message, flow, &mut bench.rig.endpoint, now);
        }
    }
    uac.cancel(&mut bench.rig.endpoint, now);
    bench.rig.sent();
    invite.flow.peer
}

#[test]
fn unresponsive_target_tried_last() {
    let both = || vec![udp(), second()];
    let mut bench = Bench::with(invitation(), UacPolicy::default(), both());
    bench.advance(Duration::from_millis(1200));
    assert_eq!(first_choice(&mut bench, both(), None), second().peer);
    bench.rig.advance(Duration::from_secs(59));
    assert_eq!(first_choice(&mut bench, both(), None), second().peer);
    bench.rig.advance(Duration::from_secs(1));
    assert_eq!(first_choice(&mut bench, both(), None), udp().peer);

    let mut bench = Bench::with(invitation(), UacPolicy::default(), both());
    bench.advance(Duration::from_millis(1200));
    assert_eq!(first_choice(&mut bench, both(), Some(503)), second().peer);
    assert_eq!(first_choice(&mut bench, vec![udp()], Some(100)), udp().peer);
    assert_eq!(first_choice(&mut bench, both(), None), udp().peer);
}

#[test]
fn failover_after_icmp_error() {
    let targets = vec![udp(), second()];
    let mut bench = Bench::with(invitation(), UacPolicy::default(), targets);
    let now = bench.rig.now;
    bench.rig.endpoint.handle_refused(second().peer, now);
    assert_eq!(bench.advance(Duration::ZERO), [], "that is another one");
    bench.rig.endpoint.handle_refused(udp().peer, now);
    let sent = bench.advance(Duration::ZERO);
    assert_eq!(sent[0].flow.peer, second().peer);
    bench.invite = sent[0].clone();
    bench.receive(100, "", &[]);
    // The target has responded. A later ICMP error may refer to a previous process on that host.
    bench.rig.endpoint.handle_refused(second().peer, now);
    bench.receive(486, "b1", &[]);
    assert_eq!(bench.refusal(), (486, RefusedBy::Peer));
}

#[test]
fn only_ringing_contacts_fail_with_their_connection() {
    let contact = ForkTarget {
        uri: "sip:ann@192.0.2.1".into(),
        path: "".into(),
        flow: tcp(7),
    };
    for contacts in [vec![contact], Vec::new()] {
        let mut rig = Rig::new();
        let uac = Uac::new(invitation(), UacPolicy::default(), 1, 1).expect("an invitation");
        ForkingUac::new(uac, &contacts).place(1, vec![tcp(7)], &mut rig.endpoint, rig.now);
        let ringing = response_to(&rig.sent()[0], 180, "b1", &[]);
        rig.receive_on(tcp(7), Bytes::from(ringing));
        assert!(matches!(rig.events()[..], [Event::Response { .. }]));
        rig.endpoint
            .handle_connection_lost(7, Failure::Unreachable, rig.now);
        let has_failed = matches!(rig.events()[..], [Event::ClientFailed { .. }]);
        assert_eq!(has_failed, !contacts.is_empty());
    }
}

#[test]
fn each_tried_target_has_its_status() {
    let mut rig = Rig::new();
    let uac = Uac::new(invitation(), UacPolicy::default(), 1, 1).expect("an invitation");
    let mut call = ForkingUac::new(uac, &[]);
    let began = rig.now;
    call.place(1, vec![udp(), second()], &mut rig.endpoint, began);
    let later = began + Duration::from_secs(2);
    call.handle_timeout(&mut rig.endpoint, later);
    let tried = |call: &ForkingUac| -> Vec<_> {
        let targets = call.tried().into_iter();
        targets
            .map(|one| (one.peer, one.started, one.status))
            .collect()
    };
    let silent = (udp().peer, began, Some(408));
    assert_eq!(tried(&call), [silent, (second().peer, later, None)]);
    call.cancel(&mut rig.endpoint, later);
    assert!(call.poll_event(&mut rig.endpoint, later).is_some());
    assert_eq!(tried(&call), [silent, (second().peer, later, Some(487))]);
}
