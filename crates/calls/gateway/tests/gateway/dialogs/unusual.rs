//! Unusual messages, and grammar errors in parts that a call does not need.

use tandem_catalog::Command;
use tandem_model::{Auth, InboundTrunkSpec, ReasonCode};
use tandem_sip_proto::Method;
use tandem_sip_proto::digest::{DigestClient, Login};

use crate::dialogs::bench::{Bench, SDP, ScriptedDialog};

const ISUP: &str = "--part\r\nContent-Type: application/isup;version=itu-t92+\r\n\
                    Content-Disposition: signal;handling=optional\r\n\r\n\u{1}\u{10}\r\n";
const MIXED: &str = "Content-Type: multipart/mixed;boundary=part\r\n";

/// SDP next to ISUP in a multipart body.
fn mixed() -> String {
    format!("{ISUP}--part\r\nContent-Type: application/sdp\r\n\r\n{SDP}\r\n--part--\r\n")
}

fn keep_tag(phone: &mut ScriptedDialog, answer: &tandem_sip_proto::Message) {
    let tag = answer.to().expect("To").tag().expect("a tag").to_vec();
    phone.to_tag = String::from_utf8(tag).expect("a text");
}

#[test]
fn unusual_invites() {
    for (usual, unusual) in [
        ("From: <", "From: Sales (EU) & Service <"),
        (
            "Max-Forwards: 70\r\n",
            "Max-Forwards: 70\r\nMax-Forwards: 69\r\n",
        ),
        (
            "Max-Forwards: 70\r\n",
            "Date: Fri, 18 Dec 2026 01:00:00 +0100\r\n",
        ),
        (" SIP/2.0\r\n", "?Replaces=a&Require=replaces SIP/2.0\r\n"),
    ] {
        let bench = Bench::new();
        let mut phone = ScriptedDialog::new(&bench);
        let invite = phone.request("INVITE", 1, "", SDP);
        phone.send(&invite.replacen(usual, unusual, 1));
        let answer = phone.expect("an answer", |message| message.status() >= 200);
        assert_eq!(answer.status(), 200, "{unusual}");
        keep_tag(&mut phone, &answer);
        phone.send(&phone.request("ACK", 1, "", ""));
        assert_eq!(phone.ask("BYE", 2, "", "").status(), 200);
        assert_eq!(bench.ended().notices, [ReasonCode::UnusualSip], "{unusual}");
    }
}

#[test]
fn ack_without_empty_line() {
    let bench = Bench::new();
    let mut phone = ScriptedDialog::new(&bench);
    let answer = phone.ask("INVITE", 1, "", SDP);
    keep_tag(&mut phone, &answer);
    let ack = phone.request("ACK", 1, "", "");
    phone.send(ack.strip_suffix("\r\n").expect("an empty line"));
    // An offer before the ACK would be refused.
    assert_eq!(phone.ask("UPDATE", 2, "", SDP).status(), 200);
    assert_eq!(phone.ask("BYE", 3, "", "").status(), 200);
    assert_eq!(bench.ended().notices, [ReasonCode::UnusualSip]);
}

#[test]
fn sdp_in_multipart_body() {
    let bench = Bench::new();
    let mut phone = ScriptedDialog::new(&bench);
    let answer = phone.ask("INVITE", 1, MIXED, &mixed());
    assert_eq!(answer.status(), 200);
    assert!(answer.session_description().is_some());
    keep_tag(&mut phone, &answer);
    phone.send(&phone.request("ACK", 1, "", ""));
    for (number, method) in [(2, "UPDATE"), (3, "INVITE")] {
        let answer = phone.ask(method, number, MIXED, &mixed());
        assert_eq!(answer.status(), 200, "{method}");
        assert!(answer.session_description().is_some(), "{method}");
    }
    phone.send(&phone.request("ACK", 3, "", ""));
    // The 200 has the gateway's offer, and the ACK has the answer.
    let offer = phone.ask("INVITE", 4, "", "");
    assert!(offer.session_description().is_some());
    phone.send(&phone.request("ACK", 4, MIXED, &mixed()));
    assert_eq!(phone.ask("BYE", 5, "", "").status(), 200);
    assert_eq!(bench.ended().reason, Some(ReasonCode::CallerHangup));
}

#[test]
fn required_body_part_of_unknown_type() {
    let bench = Bench::new();
    let phone = ScriptedDialog::new(&bench);
    let required = mixed().replace("optional", "required");
    assert_eq!(phone.ask("INVITE", 1, MIXED, &required).status(), 415);
}

#[test]
fn credentials_for_rewritten_uri() {
    let bench = Bench::new();
    let password = bench.plane.vault().seal("p");
    bench.execute(Command::CreateInboundTrunk(Box::new(InboundTrunkSpec {
        auth: Auth {
            username: "u".into(),
            password: Some(password),
            realm: "".into(),
        },
        ..InboundTrunkSpec::default()
    })));
    for uri in [
        "sip:room@pbx.example.test",
        "sip:room@127.0.0.1",
        "sip:127.0.0.1",
    ] {
        let mut phone = ScriptedDialog::new(&bench);
        let challenge = phone.ask("INVITE", 1, "", SDP);
        assert_eq!(challenge.status(), 407);
        phone.send(&phone.request("ACK", 1, "", ""));
        let mut digest = DigestClient::new(Login {
            username: "u".to_owned(),
            password: "p".to_owned(),
        });
        digest
            .take_challenge(&challenge, 7)
            .expect("the challenge is supported");
        let credentials = digest.fields(Method::Invite, uri.as_bytes());
        let lines: String = credentials
            .iter()
            .map(|(name, value)| format!("{name}: {}\r\n", String::from_utf8_lossy(value)))
            .collect();
        let answer = phone.ask("INVITE", 2, &lines, SDP);
        assert_eq!(answer.status(), 200, "{uri}");
        keep_tag(&mut phone, &answer);
        phone.send(&phone.request("ACK", 2, "", ""));
        // An eavesdropper cannot call with the same credentials.
        let thief = ScriptedDialog::new(&bench);
        assert_eq!(thief.ask("INVITE", 1, &lines, SDP).status(), 407, "{uri}");
        assert_eq!(phone.ask("BYE", 3, "", "").status(), 200);
    }
}
