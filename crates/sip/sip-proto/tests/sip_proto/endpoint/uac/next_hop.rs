//! The servers that get the requests of a dialog (RFC 3261 §12.2.1.1, RFC 3263 §4.3).

use std::time::Duration;

use tandem_sip_proto::{
    Dialog, DialogClient, DialogRequest, Failure, Method, PeerName, PeerServers, RequestOutcome,
    TlsFailure, Transport,
};

use super::*;
use crate::endpoint::rig::{MINUTE, address, tcp, times};

const NAMED_ROUTE: &str = "Record-Route: <sip:proxy.example;lr>";

fn third() -> Flow {
    udp_from("192.0.2.3:5060")
}

/// An answered call.
struct Call {
    rig: Rig,
    dialog: Dialog,
    client: DialogClient,
    ack: Sent,
}

impl Call {
    fn answered(targets: Vec<Flow>, lines: &[&str]) -> Self {
        let mut bench = Bench::with(invitation(), UacPolicy::default(), targets);
        let ack = bench.receive(200, "b1", lines).remove(0);
        let answered = bench.answered.take().expect("an answer");
        Self {
            rig: bench.rig,
            client: DialogClient::new(43, None, 5).after_invite(answered.tx, answered.sequence),
            dialog: answered.dialog,
            ack,
        }
    }

    /// A call whose route has a name with two servers, neither of which is the source.
    fn with_two_servers() -> Self {
        let mut call = Self::answered(vec![udp()], &[NAMED_ROUTE, CONTACT]);
        call.set_servers(vec![second(), third()], &[]);
        call
    }

    fn set_servers(&mut self, flows: Vec<Flow>, names: &[u32]) -> Vec<Sent> {
        let tls_names = names.iter().copied().map(PeerName).collect();
        let servers = PeerServers { flows, tls_names };
        let Rig { endpoint, now, .. } = &mut self.rig;
        self.client
            .set_servers(&mut self.dialog, servers, endpoint, *now);
        self.rig.sent()
    }

    fn ask(&mut self, method: Method<'static>) -> Sent {
        let request = DialogRequest {
            method,
            headers: Vec::new(),
            body: None,
        };
        let Rig { endpoint, now, .. } = &mut self.rig;
        let asked = self.client.ask(&mut self.dialog, request, endpoint, *now);
        asked.expect("few requests");
        self.rig.sent().remove(0)
    }

    /// Returns the outcome of the request, and the messages that the response has caused.
    fn respond(&mut self, request: &Sent, status: u16) -> (Option<RequestOutcome>, Vec<Sent>) {
        let text = response_to(request, status, "", &[]);
        let mut sent = self.rig.receive_on(request.flow, text.into());
        let Some(Event::Response { tx, message, .. }) = self.rig.events().pop() else {
            panic!("no response was reported");
        };
        let Rig { endpoint, now, .. } = &mut self.rig;
        let outcome = self
            .client
            .handle_response(tx, message, &mut self.dialog, endpoint, *now);
        sent.extend(self.rig.sent());
        (outcome, sent)
    }
}

#[test]
fn contact_is_followed_only_to_a_target_of_the_call() {
    for (contact, goes_to) in [
        ("Contact: <sip:callee@192.0.2.2:5070>", "192.0.2.2:5070"),
        ("Contact: <sip:callee@192.0.2.3:5070>", "192.0.2.1:5060"),
    ] {
        let mut call = Call::answered(vec![udp(), second()], &[contact]);
        assert_eq!(call.ack.flow.peer, address(goes_to), "{contact}");
        assert_eq!(call.ask(Method::Bye).flow.peer, address(goes_to));
    }
}

#[test]
fn ack_is_repeated_only_for_another_server() {
    for (servers, expected) in [
        (vec![second()], vec![second()]),
        (vec![second(), udp()], vec![]),
    ] {
        let mut call = Call::answered(vec![udp()], &[NAMED_ROUTE, CONTACT]);
        let sent = call.set_servers(servers, &[]);
        assert!(methods(&sent).iter().all(|method| method == "ACK"));
        assert_eq!(Vec::from_iter(sent.iter().map(|ack| ack.flow)), expected);
    }
}

#[test]
fn silent_servers_are_tried_in_turn() {
    let mut call = Call::with_two_servers();
    assert_eq!(call.ask(Method::Bye).flow, second());
    let mut sent = call.rig.advance(MINUTE);
    sent.dedup_by_key(|one| one.flow);
    let flows = Vec::from_iter(sent.iter().map(|one| one.flow));
    assert_eq!(flows, [second(), third(), udp(), second()]);
    assert_eq!(times(&sent[1..]), [2000, 4000, 6000]);
    assert!(matches!(
        call.rig.events()[..],
        [Event::ClientFailed {
            failure: Failure::Timeout,
            ..
        }]
    ));
    call.rig.assert_empty();
}

#[test]
fn ack_and_later_requests_go_to_the_server_that_has_responded() {
    let mut call = Call::with_two_servers();
    call.ask(Method::Invite);
    let repeated = call.rig.advance(Duration::from_secs(2)).pop();
    let (_, sent) = call.respond(&repeated.expect("an INVITE"), 200);
    assert_eq!(sent[0].flow, third());
    assert_eq!(call.ask(Method::Bye).flow, third());
}

#[test]
fn slow_server_still_completes_the_request() {
    let mut call = Call::with_two_servers();
    let bye = call.ask(Method::Bye);
    call.rig.advance(Duration::from_secs(3));
    assert!(call.respond(&bye, 200).0.is_some());
    assert_eq!(call.rig.advance(MINUTE), []);
}

#[test]
fn unavailable_servers_are_tried_once_each() {
    let mut call = Call::with_two_servers();
    let mut bye = call.ask(Method::Bye);
    for next in [third(), udp()] {
        let (outcome, mut sent) = call.respond(&bye, 503);
        assert!(outcome.is_none());
        bye = sent.remove(0);
        assert_eq!(bye.flow, next);
    }
    assert!(call.respond(&bye, 503).0.is_some());
}

#[test]
fn refusal_after_a_silent_server_counts_for_its_sender() {
    let mut call = Call::with_two_servers();
    call.ask(Method::Bye);
    let repeated = call.rig.advance(Duration::from_secs(2)).pop();
    let (_, sent) = call.respond(&repeated.expect("a BYE"), 503);
    assert_eq!(sent[0].flow, udp());
}

#[test]
fn new_contact_needs_a_new_lookup() {
    let mut call = Call::answered(vec![udp()], &["Contact: <sip:a@one.example>"]);
    assert!(call.dialog.poll_lookup().is_some());
    call.set_servers(vec![second()], &[]);
    for (contact, host, goes_to) in [
        ("Contact: <sip:b@one.example>", None, second()),
        ("Contact: <sip:b@two.example>", Some("two.example"), udp()),
    ] {
        let text = response_to(&call.ack, 200, "", &[contact]);
        let limits = tandem_sip_proto::Limits::default();
        let message = tandem_sip_proto::Message::parse(text.into(), &limits);
        call.dialog.refresh(&message.expect("a response"));
        let hop = call.dialog.poll_lookup();
        assert_eq!(hop.as_ref().map(|hop| hop.host.as_str()), host);
        assert_eq!(call.ask(Method::Info).flow, goes_to);
    }
}

#[test]
fn transport_of_the_next_hop() {
    let tls = Flow {
        transport: Transport::Tls,
        ..tcp(7)
    };
    for (flow, contact, expected) in [
        (udp(), "Contact: <sip:h;transport=tcp>", Transport::Tcp),
        (udp(), "Contact: <sips:h>", Transport::Tls),
        (tcp(7), "Contact: <sip:h>", Transport::Tcp),
        (tls, "Contact: <sip:h;transport=udp>", Transport::Tls),
    ] {
        let hop = Call::answered(vec![flow], &[contact]).dialog.next_hop();
        assert_eq!(hop.expect("a hop").transport, Some(expected), "{contact}");
    }
}

#[test]
fn each_name_is_tried_for_a_certificate() {
    let tls = Flow {
        transport: Transport::Tls,
        ..tcp(7)
    };
    let mut call = Call::answered(vec![tls], &[CONTACT]);
    call.set_servers(Vec::new(), &[1, 2]);
    let first = call.ask(Method::Bye).flow;
    let Rig { endpoint, now, .. } = &mut call.rig;
    endpoint.handle_unreachable(&first, Failure::Tls(TlsFailure::Expired), *now);
    let second = call.rig.sent().remove(0).flow;
    assert_eq!([first.name, second.name], [PeerName(1), PeerName(2)]);
    let Rig { endpoint, now, .. } = &mut call.rig;
    endpoint.handle_unreachable(&second, Failure::Tls(TlsFailure::Expired), *now);
    assert!(matches!(
        call.rig.events()[..],
        [Event::ClientFailed {
            failure: Failure::Tls(TlsFailure::Expired),
            ..
        }]
    ));
}

#[test]
fn each_name_is_tried_beside_a_silent_connection() {
    let tls = Flow {
        transport: Transport::Tls,
        ..tcp(7)
    };
    let mut call = Call::answered(vec![tls], &[CONTACT]);
    call.set_servers(Vec::new(), &[1, 2]);
    let bye = call.ask(Method::Bye);
    let rig = &mut call.rig;
    rig.deliver(&bye, 7, true);
    let mut copies = rig.advance(tandem_sip_proto::CONNECTION_SILENCE);
    for name in [1, 2] {
        assert_eq!(copies[0].flow.name, PeerName(name));
        rig.deliver(&copies[0], 8, false);
        rig.endpoint
            .handle_connection_lost(8, Failure::Tls(TlsFailure::WrongName), rig.now);
        copies = rig.sent();
    }
    assert_eq!(copies, []);
    assert!(rig.events().is_empty(), "the old connection may answer");
}

#[test]
fn relayed_datagrams_do_not_move_our_requests() {
    let mut call = Call::answered(vec![udp()], &[CONTACT]);
    let relayed = udp_from("192.0.2.1:5999").through(2);
    call.dialog.follow_connection(relayed);
    assert_eq!(call.dialog.flow(), udp());
    assert!(call.dialog.move_to(second().through(2)));
    assert_eq!(call.dialog.flow(), second());
}
