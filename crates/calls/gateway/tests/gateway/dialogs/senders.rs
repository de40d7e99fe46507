//! Senders of requests inside a dialog.

use std::net::{IpAddr, Ipv4Addr};

use tandem_call_log::CallFilter;
use tandem_catalog::Command;
use tandem_model::{AllowedAddress, InboundTrunkSpec, ReasonCode};
use tandem_sip_proto::Method;

use crate::dialogs::bench::{Bench, SDP, ScriptedDialog, field};

fn host(last: u8) -> IpAddr {
    IpAddr::V4(Ipv4Addr::new(127, 0, 0, last))
}

#[test]
fn strangers_with_the_right_tags_are_refused() {
    let bench = Bench::new();
    let mut phone = ScriptedDialog::new(&bench);
    phone.call("");
    let stranger = ScriptedDialog::in_call(&bench, &phone, host(9));
    let refer = "Refer-To: <sip:eve@127.0.0.9>\r\n";
    let notify = "Event: refer\r\nSubscription-State: terminated\r\n";
    for (number, (method, lines, body)) in (2..).zip([
        ("BYE", "", ""),
        ("INVITE", "", SDP),
        ("UPDATE", "", SDP),
        ("INFO", "", ""),
        ("REFER", refer, ""),
        ("NOTIFY", notify, ""),
        ("OPTIONS", "", ""),
    ]) {
        let answer = stranger.ask(method, number, lines, body);
        let reason = "SIP;cause=403;text=\"foreign-request\"";
        assert_eq!(
            (answer.status(), field(&answer, "Reason").as_str()),
            (403, reason),
            "{method}"
        );
    }
    // The CSeq of refused requests does not count.
    assert_eq!(phone.ask("BYE", 2, "", "").status(), 200);
    let record = bench.ended();
    assert_eq!(record.reason, Some(ReasonCode::CallerHangup));
    assert_eq!(record.notices, [ReasonCode::ForeignRequest]);
}

#[test]
fn another_port_of_the_peer() {
    let bench = Bench::new();
    let mut phone = ScriptedDialog::new(&bench);
    phone.call("");
    let moved = ScriptedDialog::in_call(&bench, &phone, host(1));
    assert_eq!(moved.ask("UPDATE", 2, "", SDP).status(), 200);
    // Our requests go to the new port.
    bench.hang_up_all();
    moved.expect_bye();
}

#[test]
fn addresses_that_the_invite_names() {
    let bench = Bench::new();
    let via = |host: &str| format!("Via: SIP/2.0/UDP {host};branch=z9hG4bKfirst\r\n");
    for (lines, last) in [
        (via("127.0.0.5"), 5),
        (via("10.1.2.3;received=127.0.0.6"), 6),
        ("Record-Route: <sip:127.0.0.7;lr>\r\n".to_owned(), 7),
    ] {
        let mut phone = ScriptedDialog::new(&bench);
        phone.call(&lines);
        let same = ScriptedDialog::in_call(&bench, &phone, host(last));
        assert_eq!(same.ask("BYE", 2, "", "").status(), 200, "{lines}");
    }
}

#[test]
fn addresses_of_the_trunk() {
    let bench = Bench::new();
    let network = AllowedAddress::try_new("127.0.0.0/29").expect("a network");
    bench.execute(Command::CreateInboundTrunk(Box::new(InboundTrunkSpec {
        allowed_addresses: vec![network],
        ..InboundTrunkSpec::default()
    })));
    let mut phone = ScriptedDialog::new(&bench);
    phone.call("");
    let outside = ScriptedDialog::in_call(&bench, &phone, host(8));
    assert_eq!(outside.ask("BYE", 2, "", "").status(), 403);
    let inside = ScriptedDialog::in_call(&bench, &phone, host(7));
    assert_eq!(inside.ask("BYE", 2, "", "").status(), 200);
}

#[test]
fn addresses_of_host_names_in_the_dialog() {
    let bench = Bench::new();
    let mut phone = ScriptedDialog::at(&bench, host(9));
    phone.call("Record-Route: <sip:localhost:5060;lr>\r\n");
    let proxy = ScriptedDialog::in_call(&bench, &phone, host(1));
    // Until the name is looked up, its address is a stranger's.
    let mut numbers = 2..;
    while proxy
        .ask("OPTIONS", numbers.next().expect("a number"), "", "")
        .status()
        != 200
    {}
    let stranger = ScriptedDialog::in_call(&bench, &phone, host(8));
    assert_eq!(stranger.ask("BYE", 9000, "", "").status(), 403);
}

#[test]
fn list_of_all_addresses_admits_no_stranger() {
    let bench = Bench::new();
    let network = AllowedAddress::try_new("0.0.0.0/0").expect("a network");
    bench.execute(Command::CreateInboundTrunk(Box::new(InboundTrunkSpec {
        allowed_addresses: vec![network],
        ..InboundTrunkSpec::default()
    })));
    let mut phone = ScriptedDialog::new(&bench);
    phone.call("");
    let stranger = ScriptedDialog::in_call(&bench, &phone, host(8));
    assert_eq!(stranger.ask("BYE", 2, "", "").status(), 403);
}

#[test]
fn answer_in_the_ack_of_a_stranger() {
    let bench = Bench::new();
    let mut phone = ScriptedDialog::new(&bench);
    phone.call("");
    let offered = phone.ask("INVITE", 2, "", "");
    assert_eq!(offered.status(), 200);
    let stranger = ScriptedDialog::in_call(&bench, &phone, host(8));
    stranger.send(&stranger.request("ACK", 2, "", SDP));
    bench.wait_until_read();
    assert_eq!(phone.ask("BYE", 3, "", "").status(), 200);
    assert_eq!(bench.ended().notices, [ReasonCode::ForeignRequest]);
}

#[test]
fn phone_that_moves_to_another_network() {
    let bench = Bench::new();
    bench.require_password("p");
    let mut phone = ScriptedDialog::new(&bench);
    phone.call_as("", "p");
    let moved = ScriptedDialog::in_call(&bench, &phone, host(9));
    let challenge = moved.ask("INVITE", 3, "", SDP);
    assert_eq!(challenge.status(), 407);
    moved.send(&moved.request("ACK", 3, "", ""));
    let guess = moved.credentials(&challenge, Method::Invite, "guessed");
    assert_eq!(moved.ask("INVITE", 4, &guess, SDP).status(), 403);
    moved.send(&moved.request("ACK", 4, "", ""));
    let credentials = moved.credentials(&challenge, Method::Invite, "p");
    assert_eq!(moved.ask("INVITE", 5, &credentials, SDP).status(), 200);
    moved.send(&moved.request("ACK", 5, "", ""));
    // The new address is known from now on, and receives our requests.
    assert_eq!(moved.ask("INFO", 6, "", "").status(), 200);
    bench.hang_up_all();
    moved.expect_bye();
}

#[test]
fn attributes_are_not_enough_to_act_in_a_dialog() {
    let bench = Bench::new();
    let mut phone = ScriptedDialog::new(&bench);
    phone.call("");
    let attributes = bench.participant().attributes;
    assert!(
        !format!(
            "{attributes:?}{:?}",
            bench.plane.calls().list(CallFilter::Live, 1)
        )
        .contains(&phone.to_tag)
    );
    let mut neighbour = ScriptedDialog::in_call(&bench, &phone, host(1));
    neighbour.to_tag = attributes["sip.callID"].to_string();
    for (number, method) in (2..).zip(["BYE", "INVITE", "UPDATE", "INFO", "REFER", "NOTIFY"]) {
        assert_eq!(
            neighbour.ask(method, number, "", "").status(),
            481,
            "{method}"
        );
    }
    assert_eq!(phone.ask("BYE", 2, "", "").status(), 200);
}
