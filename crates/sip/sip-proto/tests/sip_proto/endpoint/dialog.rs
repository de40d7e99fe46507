//! Dialogs on the callee's side (RFC 3261 §12).

use tandem_sip_proto::{
    Dialog, DialogError, HostName, Method, OwnPort, RefusedNetworks, Reply, Transport,
};

use crate::endpoint::request::Request;
use crate::endpoint::rig::{Rig, Sent, address, statuses, tcp, udp, udp_from};

/// Answers a call with 200. Returns its dialog and the response.
fn accept(rig: &mut Rig, flow: tandem_sip_proto::Flow, invite: &Request) -> (Dialog, Sent) {
    let (tx, message) = rig.take(flow, invite);
    let accepted = rig.respond(tx, &Reply::new(200).to_tag("b1"));
    let dialog = Dialog::uas(&message, "b1", flow).expect("a dialog");
    (dialog, accepted[0].clone())
}

/// Sends our BYE.
fn bye(rig: &mut Rig, dialog: &mut Dialog) -> Sent {
    let (request, flow) = dialog.request(
        Method::Bye,
        &[
            ("Reason", "Q.850;cause=16"),
            ("To", "<sip:x@y>"),
            ("l", "9"),
        ],
    );
    rig.endpoint.request(&request, flow, rig.now);
    rig.sent().remove(0)
}

#[test]
fn bye_must_match_dialog() {
    let mut rig = Rig::new();
    let invite = Request::invite();
    let (mut dialog, accepted) = accept(&mut rig, udp(), &invite);
    let right = invite.within("BYE", &accepted.header("To"));
    let mut wrong = vec![right.clone(); 3];
    wrong[0].to = invite.to.clone();
    wrong[1].from = "<sip:alice@192.0.2.1>;tag=other".to_owned();
    wrong[2].call_id = "other".to_owned();
    for (index, request) in wrong.iter_mut().enumerate() {
        request.via = format!("SIP/2.0/UDP 192.0.2.1;branch=z9hG4bK-wrong-{index}");
        let (tx, message) = rig.take(udp(), request);
        let error = dialog.accept(&message).expect_err("another dialog");
        assert_eq!(error, DialogError::Elsewhere);
        let sent = rig.respond(tx, &Reply::new(error.status()).to_tag("b9"));
        assert_eq!(statuses(&sent), [481]);
    }
    let (tx, message) = rig.take(udp(), &right);
    assert_eq!(dialog.accept(&message), Ok(()));
    let sent = rig.respond(tx, &Reply::new(200).to_tag("b9"));
    assert_eq!(
        sent[0].header("To"),
        accepted.header("To"),
        "its own tag stays"
    );
    let mut old = right;
    old.via = "SIP/2.0/UDP 192.0.2.1;branch=z9hG4bK-old".to_owned();
    let (_, message) = rig.take(udp(), &old);
    let error = dialog.accept(&message).expect_err("the number was used");
    assert_eq!(error.status(), 500);
}

#[test]
fn fields_of_our_bye() {
    let mut rig = Rig::new();
    let mut invite = Request::new("INVITE").line("Contact: <sip:alice@192.0.2.1:5080;ob>");
    invite.from = "\"BEL:\\\u{7} and \\\"\" <sip:alice@192.0.2.1>;tag=a1".to_owned();
    let (mut dialog, accepted) = accept(&mut rig, udp(), &invite);
    let sent = bye(&mut rig, &mut dialog);
    assert_eq!(sent.start_line(), "BYE sip:alice@192.0.2.1:5080;ob SIP/2.0");
    assert_eq!(sent.flow.peer, address("192.0.2.1:5080"));
    assert_eq!(sent.header("From"), accepted.header("To"));
    assert_eq!(sent.header("To"), invite.from, "escaped octets and all");
    assert_eq!(sent.header("Call-ID"), invite.call_id);
    assert_eq!(sent.header("CSeq"), "2 BYE");
    assert_eq!(sent.header("Max-Forwards"), "70");
    assert_eq!((sent.headers("To").len(), sent.headers("l").len()), (1, 0));
    assert_eq!(sent.header("Reason"), "Q.850;cause=16");
    assert!(
        sent.header("Via")
            .starts_with("SIP/2.0/UDP 192.0.2.10:5060;branch=z9hG4bK")
    );
}

#[test]
fn requests_follow_route_set() {
    let loose = Request::invite()
        .line("Record-Route: <sip:198.51.100.1:5090;lr>, <sip:198.51.100.2;lr>")
        .line("Record-Route: <sip:198.51.100.3;lr>");
    let mut rig = Rig::new();
    let (mut dialog, _) = accept(&mut rig, udp_from("198.51.100.1:5090"), &loose);
    let sent = bye(&mut rig, &mut dialog);
    assert_eq!(sent.start_line(), "BYE sip:alice@192.0.2.1:5060 SIP/2.0");
    assert_eq!(
        sent.headers("Route"),
        [
            "<sip:198.51.100.1:5090;lr>",
            "<sip:198.51.100.2;lr>",
            "<sip:198.51.100.3;lr>"
        ]
    );
    assert_eq!(sent.flow.peer, address("198.51.100.1:5090"));

    let strict = Request::invite().line("Record-Route: <sip:198.51.100.1>, <sip:198.51.100.2;lr>");
    let mut rig = Rig::new();
    let (mut dialog, _) = accept(&mut rig, udp_from("198.51.100.1:5060"), &strict);
    let sent = bye(&mut rig, &mut dialog);
    assert_eq!(sent.start_line(), "BYE sip:198.51.100.1 SIP/2.0");
    assert_eq!(
        sent.headers("Route"),
        ["<sip:198.51.100.2;lr>", "<sip:alice@192.0.2.1:5060>"]
    );
}

#[test]
fn route_alone_leads_to_no_other_host() {
    let refused: RefusedNetworks = ["198.51.100.0/24".parse().expect("a network")]
        .into_iter()
        .collect();
    let peer = "192.0.2.1:5060";
    let proxy = "198.51.100.1:5060";
    for (source, route, goes_to) in [
        (peer, "<sip:198.51.100.7:5090;lr>", peer),
        (peer, "<sip:198.51.100.7>", peer),
        (peer, "<sip:0.0.0.0;lr>", peer),
        (peer, "<sip:224.0.1.75;lr>", peer),
        (peer, "<sip:203.0.113.7;lr>", peer),
        // The call came from this address, so requests may be sent to it.
        (proxy, "<sip:198.51.100.1:5090;lr>", "198.51.100.1:5090"),
        (proxy, "<sip:198.51.100.2;lr>", proxy),
    ] {
        let mut rig = Rig::new();
        let invite = Request::invite().line(&format!("Record-Route: {route}"));
        let (dialog, _) = accept(&mut rig, udp_from(source), &invite);
        let sent = bye(&mut rig, &mut dialog.with_refused_networks(refused.clone()));
        assert_eq!(sent.flow.peer, address(goes_to), "{route} from {source}");
    }
}

#[test]
fn contact_of_this_node_ignored() {
    let own = RefusedNetworks::default().with_own_ports([OwnPort {
        address: address("0.0.0.0:5060"),
        transport: Some(Transport::Udp),
    }]);
    let pbx = "192.0.2.10:5070";
    for (contact, goes_to) in [
        ("<sip:192.0.2.10:5060>", pbx),
        ("<sip:192.0.2.10>", pbx),
        // A PBX on the same host may send from one port and listen on another.
        ("<sip:192.0.2.10:5080>", "192.0.2.10:5080"),
    ] {
        let mut rig = Rig::new();
        let invite = Request::new("INVITE").line(&format!("Contact: {contact}"));
        let (dialog, _) = accept(&mut rig, udp_from(pbx), &invite);
        let sent = bye(&mut rig, &mut dialog.with_refused_networks(own.clone()));
        assert_eq!(sent.flow.peer, address(goes_to), "{contact}");
    }
}

#[test]
fn host_name_and_listener_in_via_and_contact() {
    let flow = tandem_sip_proto::Flow {
        local: address("192.0.2.10:40000"),
        advertised: address("203.0.113.7:5060"),
        ..tcp(7)
    };
    for (name, wanted) in [
        ("", "203.0.113.7:5060"),
        ("sbc.example.com", "sbc.example.com:5060"),
    ] {
        let mut rig = Rig::new();
        let (dialog, _) = accept(&mut rig, flow, &Request::invite());
        let mut dialog = dialog.with_host_name(HostName::new(name));
        let via = bye(&mut rig, &mut dialog).header("Via");
        assert!(via.starts_with(&format!("SIP/2.0/TCP {wanted};")), "{via}");
        let contact = format!("<sip:{wanted};transport=tcp>");
        assert_eq!(dialog.contact(flow), contact);
    }
}

#[test]
fn contact_with_header_fields() {
    let mut rig = Rig::new();
    let invite =
        Request::new("INVITE").line("Contact: <sip:alice@192.0.2.1;x=y?Route=%3Csip:e%3E>");
    let (mut dialog, _) = accept(&mut rig, udp(), &invite);
    let sent = bye(&mut rig, &mut dialog);
    assert_eq!(sent.start_line(), "BYE sip:alice@192.0.2.1;x=y SIP/2.0");
}

#[test]
fn request_to_peer_behind_nat() {
    let invite = Request::new("INVITE").line("Contact: <sip:alice@10.0.0.5:5060>");
    let mut rig = Rig::new();
    let (mut dialog, _) = accept(&mut rig, udp_from("192.0.2.1:33333"), &invite);
    let sent = bye(&mut rig, &mut dialog);
    assert_eq!(sent.flow.peer, address("192.0.2.1:33333"));
    assert_eq!(sent.start_line(), "BYE sip:alice@10.0.0.5:5060 SIP/2.0");
}

#[test]
fn reinvite_refreshes_target() {
    let mut rig = Rig::new();
    let invite = Request::invite();
    let (mut dialog, accepted) = accept(&mut rig, udp(), &invite);
    let moved = invite
        .within("INVITE", &accepted.header("To"))
        .line("Contact: <sip:alice@192.0.2.1:7777>");
    let (tx, message) = rig.take(udp(), &moved);
    assert_eq!(dialog.accept(&message), Ok(()));
    dialog.refresh(&message);
    rig.respond(tx, &Reply::new(200));
    assert_eq!(
        bye(&mut rig, &mut dialog).flow.peer,
        address("192.0.2.1:7777")
    );
}

#[test]
fn request_over_tcp() {
    let cases = [
        (
            "Contact: <sip:alice@192.0.2.1:5080;transport=tcp>",
            "192.0.2.1:5080",
        ),
        (
            "Contact: <sip:alice@192.0.2.1;transport=tcp>",
            "192.0.2.1:5060",
        ),
        ("Contact: <sip:alice@10.0.0.5:5080>", "192.0.2.1:5080"),
        ("Contact: <sip:alice@pc.example.com>", "192.0.2.1:5060"),
    ];
    for (contact, listens) in cases {
        let mut rig = Rig::new();
        let (mut dialog, _) = accept(&mut rig, tcp(7), &Request::new("INVITE").line(contact));
        let sent = bye(&mut rig, &mut dialog);
        assert_eq!(
            (sent.flow.connection, sent.flow.peer),
            (7, address(listens)),
            "{contact}"
        );
        assert!(
            sent.header("Via")
                .starts_with("SIP/2.0/TCP 192.0.2.10:5060;")
        );
    }
}

#[test]
fn dialog_with_rfc_2543_caller() {
    let mut rig = Rig::new();
    let mut invite = Request::new("INVITE").via("SIP/2.0/UDP 192.0.2.1");
    invite.from = "sip:alice@192.0.2.1".to_owned();
    let (mut dialog, accepted) = accept(&mut rig, udp(), &invite);
    assert_eq!(dialog.remote_tag(), b"");
    let mut end = invite.within("BYE", &accepted.header("To"));
    end.via = invite.via.clone();
    let (_, message) = rig.take(udp(), &end);
    assert_eq!(dialog.accept(&message), Ok(()));
}

#[test]
fn sips_contact() {
    let tls = tandem_sip_proto::Flow {
        transport: Transport::Tls,
        ..tcp(7)
    };
    let plain = Request::invite;
    let mut asked = plain();
    "sips:+4930111@192.0.2.10".clone_into(&mut asked.uri);
    let contact = Request::new("INVITE").line("Contact: <sips:alice@192.0.2.1>");
    let route = plain().line("Record-Route: <sips:192.0.2.9;lr>, <sip:192.0.2.8;lr>");
    let farther = contact.clone().line("Record-Route: <sip:192.0.2.9;lr>");
    for (flow, invite, wanted) in [
        (tls, plain(), "<sip:192.0.2.10:5060;transport=tls>"),
        (tls, asked.clone(), "<sips:192.0.2.10:5060>"),
        (tls, contact, "<sips:192.0.2.10:5060>"),
        (tls, route, "<sips:192.0.2.10:5060>"),
        (tls, farther, "<sip:192.0.2.10:5060;transport=tls>"),
        (tcp(7), asked, "<sip:192.0.2.10:5060;transport=tcp>"),
        (udp(), plain(), "<sip:192.0.2.10:5060>"),
    ] {
        let mut rig = Rig::new();
        let (_, message) = rig.take(flow, &invite);
        let dialog = Dialog::uas(&message, "b1", flow).expect("a dialog");
        assert_eq!(dialog.contact(flow), wanted, "{invite:?}");
    }
}

#[test]
fn addresses_of_the_peer() {
    let mut rig = Rig::new();
    let invite = Request::new("INVITE")
        .line("Contact: <sip:alice@198.51.100.5>")
        .line("Record-Route: <sip:198.51.100.3;lr>")
        .line("Via: SIP/2.0/UDP 10.0.0.9;received=198.51.100.4;branch=z9hG4bKfirst");
    let (dialog, _) = accept(&mut rig, udp(), &invite);
    for (address, is_known) in [
        ("192.0.2.1", true),
        ("::ffff:192.0.2.1", true),
        ("198.51.100.3", true),
        ("198.51.100.4", true),
        ("198.51.100.5", true),
        ("10.0.0.9", true),
        ("198.51.100.6", false),
    ] {
        let address: std::net::IpAddr = address.parse().expect("an address");
        assert_eq!(dialog.knows(address), is_known, "{address}");
    }
}

#[test]
fn peer_moves_to_another_address() {
    let mut rig = Rig::new();
    let (mut dialog, _) = accept(&mut rig, udp(), &Request::invite());
    assert!(!dialog.move_to(udp()), "it is there already");
    let elsewhere = udp_from("198.51.100.7:5060");
    assert!(dialog.move_to(elsewhere));
    assert!(dialog.knows(elsewhere.peer.ip()));
    assert_eq!(bye(&mut rig, &mut dialog).flow.peer, elsewhere.peer);
}
