//! Call replacement (RFC 3891).

use std::net::{IpAddr, Ipv4Addr};

use tandem_call_log::CallKey;
use tandem_catalog::Command;
use tandem_model::{AllowedAddress, InboundTrunkSpec, PhoneNumber, ReasonCode};

use crate::dialogs::bench::{Bench, SDP, ScriptedDialog, field};

#[test]
fn replaced_call_keeps_participant() {
    let bench = Bench::new();
    bench.list_network("127.0.0.1");
    let mut first = ScriptedDialog::new(&bench);
    first.call("");
    let before = bench.participant();
    let mut second = ScriptedDialog::new(&bench);
    let answer = second.call(&format!("{}\r\nRequire: replaces\r\n", first.replaces()));
    assert!(field(&answer, "Supported").contains("replaces"));
    assert_eq!(first.expect_bye(), "SIP;cause=200;text=\"replaced\"");
    // The old dialog is gone, the participant stays.
    assert_eq!(first.ask("INFO", 5, "", "").status(), 481);
    let after = bench.participant();
    assert_eq!((before.sid, before.identity), (after.sid, after.identity));
    let known = after.attributes.get("sip.callIDFull");
    assert_eq!(known.map(|id| &**id), Some(second.id()));
    assert_eq!(second.ask("UPDATE", 2, "", SDP).status(), 200);
    assert_eq!(second.ask("BYE", 3, "", "").status(), 200);
    let record = bench.ended();
    assert_eq!(record.reason, Some(ReasonCode::CallerHangup));
    assert_eq!(&*record.sip_call_id, second.id());
    // The replaced call has ended.
    let third = ScriptedDialog::new(&bench);
    let late = third.ask("INVITE", 1, &format!("{}\r\n", second.replaces()), SDP);
    assert_eq!(late.status(), 603);
}

#[test]
fn replaces_waits_for_the_end_of_a_hand_over() {
    let bench = Bench::new();
    bench.list_network("127.0.0.1");
    let mut first = ScriptedDialog::new(&bench);
    first.call("");
    let replaces = format!("{}\r\n", first.replaces());
    bench.during_hand_over(|| {
        let refusal = ScriptedDialog::new(&bench).ask("INVITE", 1, &replaces, SDP);
        assert_eq!(refusal.status(), 500);
        assert_eq!(field(&refusal, "Retry-After"), "1");
    });
    let mut second = ScriptedDialog::new(&bench);
    second.call(&replaces);
    assert_eq!(first.expect_bye(), "SIP;cause=200;text=\"replaced\"");
}

#[test]
fn replaces_without_offer() {
    let bench = Bench::new();
    bench.list_network("127.0.0.1");
    let mut first = ScriptedDialog::new(&bench);
    first.call("");
    let mut second = ScriptedDialog::new(&bench);
    let answer = second.ask("INVITE", 1, &format!("{}\r\n", first.replaces()), "");
    assert_eq!(answer.status(), 200);
    assert!(answer.body().starts_with(b"v=0"));
    let tag = answer.to().expect("To").tag().expect("a tag").to_vec();
    second.to_tag = String::from_utf8(tag).expect("a text");
    second.send(&second.request("ACK", 1, "", SDP));
    first.expect_bye();
    assert_eq!(second.ask("BYE", 2, "", "").status(), 200);
    assert_eq!(bench.ended().codec, Some("PCMU"));
}

#[test]
fn refused_replaces() {
    let bench = Bench::new();
    bench.list_network("127.0.0.1");
    let mut first = ScriptedDialog::new(&bench);
    first.call("");
    let good = first.replaces();
    for (lines, status) in [
        (format!("{good};early-only\r\n"), 486),
        (format!("{good}x\r\n"), 481),
        (format!("{good}\r\n").replace("to-tag=", "to-tag=x"), 481),
        (format!("{good}\r\n").replace(first.id(), "other"), 481),
        ("Replaces: a;to-tag=1\r\n".to_owned(), 400),
        (format!("{good}\r\n{good}\r\n"), 400),
    ] {
        let phone = ScriptedDialog::new(&bench);
        let answer = phone.ask("INVITE", 1, &lines, SDP);
        assert_eq!(answer.status(), status, "{lines}");
        phone.send(&phone.request("ACK", 1, "", ""));
    }
    let phone = ScriptedDialog::new(&bench);
    let broken = phone.ask("INVITE", 1, &format!("{good}\r\n"), "v=0\r\n");
    assert_eq!(broken.status(), 488);
    let options = phone.ask("OPTIONS", 2, &format!("{good}\r\n"), "");
    assert_eq!(options.status(), 400);
    assert_eq!(first.ask("BYE", 2, "", "").status(), 200);
}

#[test]
fn replaces_from_other_host() {
    let bench = Bench::new();
    let here = AllowedAddress::try_new("127.0.0.1").expect("an address");
    bench.execute(Command::CreateInboundTrunk(Box::new(InboundTrunkSpec {
        allowed_addresses: vec![here],
        ..InboundTrunkSpec::default()
    })));
    let mut first = ScriptedDialog::new(&bench);
    first.call("");
    let elsewhere = IpAddr::V4(Ipv4Addr::new(127, 0, 0, 9));
    let stranger = ScriptedDialog::at(&bench, elsewhere);
    let answer = stranger.ask("INVITE", 1, &format!("{}\r\n", first.replaces()), SDP);
    assert_eq!(
        (answer.status(), field(&answer, "Reason").as_str()),
        (403, "SIP;cause=403;text=\"source-not-allowed\"")
    );
    let mut colleague = ScriptedDialog::new(&bench);
    colleague.call(&format!("{}\r\n", first.replaces()));
    first.expect_bye();
    assert_eq!(colleague.ask("BYE", 2, "", "").status(), 200);
}

#[test]
fn replaces_with_password() {
    let bench = Bench::new();
    bench.require_password("p");
    let mut first = ScriptedDialog::new(&bench);
    assert_eq!(first.call_as("", "p").status(), 200);
    let replaces = format!("{}\r\n", first.replaces());
    let elsewhere = |last| ScriptedDialog::at(&bench, IpAddr::V4(Ipv4Addr::new(127, 0, 0, last)));
    let refused = elsewhere(8).call_as(&replaces, "guessed");
    assert_eq!(
        (refused.status(), field(&refused, "Reason").as_str()),
        (403, "SIP;cause=403;text=\"auth-failed\"")
    );
    assert_eq!(first.ask("UPDATE", 3, "", SDP).status(), 200, "it goes on");
    let mut second = elsewhere(9);
    assert_eq!(second.call_as(&replaces, "p").status(), 200);
    assert_eq!(first.expect_bye(), "SIP;cause=200;text=\"replaced\"");
    assert_eq!(second.ask("BYE", 3, "", "").status(), 200);
    let record = bench.plane.calls().find(CallKey::SipCallId(first.id()));
    let record = record.expect("found by its first name");
    let ids: Vec<&str> = record.sip_call_ids().collect();
    assert_eq!(ids, [first.id(), second.id()]);
}

#[test]
fn open_trunk_authorises_only_the_own_flow() {
    let bench = Bench::new();
    bench.execute(Command::CreateInboundTrunk(Box::new(InboundTrunkSpec {
        numbers: vec![PhoneNumber::new("room")],
        ..InboundTrunkSpec::default()
    })));
    let mut first = ScriptedDialog::new(&bench);
    first.call("");
    let replaces = format!("{}\r\n", first.replaces());
    for last in [1, 9] {
        let host = IpAddr::V4(Ipv4Addr::new(127, 0, 0, last));
        let other = ScriptedDialog::at(&bench, host);
        assert_eq!(other.ask("INVITE", 1, &replaces, SDP).status(), 403);
        let other = ScriptedDialog::in_call(&bench, &first, host);
        let refer = other.ask("REFER", 2, "Refer-To: <sip:eve@127.0.0.9>\r\n", "");
        assert_eq!(refer.status(), 403);
    }
    let shown = replaces.replace(&first.to_tag, &bench.participant().attributes["sip.callID"]);
    first.to_tag.clear();
    first.own_tag = "f2".to_owned();
    assert_eq!(first.ask("INVITE", 5, &shown, SDP).status(), 403);
    assert_eq!(first.ask("INVITE", 6, &replaces, SDP).status(), 200);
}

#[test]
fn neighbour_needs_the_password_of_the_trunk() {
    let bench = Bench::new();
    bench.require_password("p");
    let mut first = ScriptedDialog::new(&bench);
    first.call_as("", "p");
    let replaces = format!("{}\r\n", first.replaces());
    assert_eq!(
        ScriptedDialog::new(&bench)
            .ask("INVITE", 1, &replaces, SDP)
            .status(),
        407
    );
    let neighbour = ScriptedDialog::in_call(&bench, &first, first.address().ip());
    let refer = neighbour.ask("REFER", 3, "Refer-To: <sip:eve@127.0.0.9>\r\n", "");
    assert_eq!(refer.status(), 407);
}
