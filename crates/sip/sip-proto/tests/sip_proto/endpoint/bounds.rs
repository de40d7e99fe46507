//! Limits on the state that a peer can make us hold.

use tandem_sip_proto::{EndpointConfig, Event, Limits, Reply};

use crate::endpoint::request::Request;
use crate::endpoint::rig::{MINUTE, Rig, statuses, udp, udp_from};

const OTHER_PEER: &str = "192.0.2.2:5060";

fn with_transactions(max_transactions: usize) -> Rig {
    Rig::with(EndpointConfig {
        max_transactions,
        ..EndpointConfig::default()
    })
}

/// A request in the dialog that has our tag `tag`.
fn in_dialog(method: &str, tag: &str, number: usize) -> Request {
    numbered(number).within(method, &format!("<sip:+4930111@192.0.2.10>;tag={tag}"))
}

/// Answers a request with 200, which must have reached the user.
fn serve(rig: &mut Rig, request: &Request) {
    let (tx, _) = rig.take(udp(), request);
    assert_eq!(
        statuses(&rig.respond(tx, &Reply::new(200).to_tag("b1"))),
        [200]
    );
}

fn numbered(number: usize) -> Request {
    let mut invite = Request::invite();
    invite.call_id = format!("call-{number}");
    invite.via(&format!(
        "SIP/2.0/UDP 192.0.2.1:5060;branch=z9hG4bK{number}"
    ))
}

/// Sends requests until one is refused for overload, and returns how many were accepted. Answers them with `status`
/// unless it is 0.
fn fill(rig: &mut Rig, request: impl Fn(usize) -> Request, status: u16) -> usize {
    for number in 0..1_000 {
        let sent = rig.receive(&request(number));
        if status != 0
            && let Some(Event::Request { tx, .. }) = rig.events().pop()
        {
            rig.respond(tx, &Reply::new(status).to_tag("b1"));
        }
        if let [refused] = &sent[..] {
            assert_eq!(
                (refused.status(), refused.header("Retry-After")),
                (503, "10".to_owned())
            );
            return number;
        }
    }
    panic!("nothing was ever refused");
}

#[test]
fn limit_of_transactions() {
    let mut rig = with_transactions(10);
    assert_eq!(fill(&mut rig, numbered, 0), 8, "the rest is for others");
    assert_eq!(rig.endpoint.counters().overloaded, 1);
    assert_eq!(rig.endpoint.held(), (8, 0));
    assert_eq!(rig.receive(&numbered(3)), [], "known: no 503");
    assert_eq!(statuses(&rig.receive(&numbered(3).cancel())), [200]);
    let Event::Request { tx, .. } = rig.events().remove(0) else {
        panic!("the first event is the first request");
    };
    assert_eq!(
        statuses(&rig.respond(tx, &Reply::new(486).to_tag("b1"))),
        [486]
    );
    rig.advance(MINUTE);
    rig.take(udp(), &numbered(11));
}

#[test]
fn busy_source_leaves_transactions_for_others() {
    let mut rig = with_transactions(80);
    assert_eq!(fill(&mut rig, numbered, 200), 70);
    let same_host = rig.receive_on(udp_from("192.0.2.1:5070"), numbered(100).bytes());
    assert_eq!(statuses(&same_host), [503]);
    rig.take(udp_from(OTHER_PEER), &numbered(101));
}

#[test]
fn bye_is_served_by_a_full_table() {
    let mut rig = with_transactions(1);
    assert_eq!(fill(&mut rig, numbered, 200), 1);
    for number in 0..10 {
        serve(&mut rig, &in_dialog("BYE", "b1", number));
    }
    assert_eq!(rig.endpoint.held(), (1, 0));
}

#[test]
fn flood_in_one_call_leaves_transactions_for_its_carrier() {
    let mut rig = with_transactions(80);
    for number in 0..300 {
        serve(&mut rig, &in_dialog("OPTIONS", "flood", number));
    }
    assert_eq!(rig.endpoint.held(), (21, 0));
    let reinvite = |number| in_dialog("INVITE", "flood", number);
    assert_eq!(fill(&mut rig, reinvite, 200), 16);

    let digit = in_dialog("INFO", "calm", 1000);
    serve(&mut rig, &digit);
    assert_eq!(statuses(&rig.receive(&digit)), [200], "its answer is kept");
    serve(&mut rig, &in_dialog("INVITE", "calm", 1001));
    serve(&mut rig, &numbered(1002));
}

#[test]
fn requests_for_unknown_dialogs_leave_transactions_for_their_carrier() {
    let mut rig = with_transactions(80);
    for (number, method) in ["OPTIONS", "INVITE", "BYE"].repeat(100).iter().enumerate() {
        let (tx, _) = rig.take(udp(), &in_dialog(method, &format!("t{number}"), number));
        assert_eq!(statuses(&rig.respond(tx, &Reply::new(481))), [481]);
    }
    assert_eq!(rig.endpoint.held(), (20, 0));
    serve(&mut rig, &numbered(1000));
}

#[test]
fn registrations_from_many_sources_leave_transactions() {
    let mut rig = with_transactions(800);
    for number in 0..2000 {
        let mut register = numbered(number);
        register.method = "REGISTER".to_owned();
        let source = udp_from(&format!("198.51.100.{}:5060", number / 100));
        let (tx, _) = rig.take(source, &register);
        rig.respond(tx, &Reply::new(200).to_tag("b1"));
    }
    assert!(rig.endpoint.held().0 < 300, "{:?}", rig.endpoint.held());
}

#[test]
fn limit_of_held_octets() {
    let mut rig = Rig::with(EndpointConfig {
        max_held_octets: 100_000,
        ..EndpointConfig::default()
    });
    let large = "x".repeat(9_000);
    let request = |number| numbered(number).body("application/sdp", &large);
    let taken = fill(&mut rig, request, 0);
    assert_eq!(taken, 10);
    let other = rig.receive_on(udp_from(OTHER_PEER), request(99).bytes());
    assert_eq!(other, [], "another source gets no 503");
    for event in rig.events() {
        if let Event::Request { tx, .. } = event {
            rig.respond(tx, &Reply::new(404).to_tag("b1"));
        }
    }
    assert!(
        rig.endpoint.held_octets() < 10_000,
        "an answered request is not kept"
    );
    rig.take(udp(), &numbered(100));
}

#[test]
fn responses_count_towards_held_octets() {
    let mut rig = Rig::with(EndpointConfig {
        max_held_octets: 100_000,
        ..EndpointConfig::default()
    });
    let route = format!("Record-Route: <sip:{}.example;lr>", "p".repeat(9_000));
    let taken = fill(&mut rig, |number| numbered(number).line(&route), 200);
    assert_eq!(taken, 10);
    rig.advance(MINUTE);
    rig.events();
    rig.assert_empty();
}

#[test]
fn size_limits_of_messages() {
    let limits = Limits::default();
    let mut rig = Rig::new();
    let mut many = Request::invite();
    many.extra = vec!["X: y".to_owned(); limits.header_lines];
    assert_eq!(statuses(&rig.receive(&many)), [513]);
    let long = Request::invite().line(&format!("X: {}", "y".repeat(limits.header_octets)));
    assert_eq!(statuses(&rig.receive(&long)), [513]);
    let body = Request::invite().body("application/sdp", &"y".repeat(limits.body_octets + 1));
    assert_eq!(statuses(&rig.receive(&body)), [413]);
    rig.assert_empty();
}

#[test]
fn refused_requests_leave_no_state() {
    let mut rig = Rig::new();
    for number in 0..1_000 {
        let mut request = numbered(number);
        request.method = ["PUBLISH", "NEW", "CANCEL", "ACK"][number % 4].to_owned();
        rig.receive(&request);
    }
    rig.assert_empty();
}
