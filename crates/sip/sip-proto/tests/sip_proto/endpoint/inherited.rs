//! INVITEs that another process has received or sent.

use bytes::Bytes;
use tandem_sip_proto::{PendingInvite, Reply};

use crate::endpoint::request::Request;
use crate::endpoint::rig::{Rig, Sent, statuses, udp};

const VIA: &str = "SIP/2.0/UDP 192.0.2.99:5070;branch=z9hG4bKother;rport";

fn sent_invite() -> PendingInvite {
    let head = format!(
        "INVITE sip:bob@192.0.2.1 SIP/2.0\r\nVia: {VIA}\r\nRoute: <sip:192.0.2.1;lr>\r\nFrom: <sip:a@h>;tag=a\r\n\
         To: <sip:bob@h>\r\nCall-ID: one\r\nCSeq: 2 INVITE\r\nContent-Length: 0\r\n\r\n"
    );
    PendingInvite {
        head: head.into(),
        flow: udp(),
        early: Vec::new(),
    }
}

fn response(status: u16, method: &str) -> Bytes {
    format!(
        "SIP/2.0 {status} Status\r\nVia: {VIA}\r\nFrom: <sip:a@h>;tag=a\r\nTo: <sip:bob@h>;tag=b\r\nCall-ID: one\r\n\
         CSeq: 2 {method}\r\nContact: <sip:192.0.2.1>\r\nContent-Length: 0\r\n\r\n"
    )
    .into()
}

fn sequences(sent: &[Sent]) -> Vec<String> {
    sent.iter().map(|message| message.header("CSeq")).collect()
}

#[test]
fn refusal_matches_the_callers_transaction() {
    let mut first = Rig::new();
    let (tx, _) = first.take(udp(), &Request::invite());
    let ringing = first.respond(tx, &Reply::new(180).to_tag("b1"));
    let pending = first.endpoint.received_invite(tx).expect("pending");

    let mut second = Rig::new();
    let refusal = Reply::new(503).to_tag("b1");
    second
        .endpoint
        .refuse_inherited(&pending, &refusal, second.now);
    let sent = second.sent();
    assert_eq!(statuses(&sent), [503]);
    for name in ["Via", "From", "To", "Call-ID", "CSeq"] {
        assert_eq!(sent[0].headers(name), ringing[0].headers(name), "{name}");
    }
}

#[test]
fn callee_is_released_wherever_its_final_response_goes() {
    for (received, at_once, later) in [
        // The restarted node gets the final response.
        (response(487, "INVITE"), &["2 ACK"][..], &[][..]),
        (response(200, "INVITE"), &["2 ACK", "3 BYE"], &[]),
        // Another node only gets the response to its CANCEL.
        (response(200, "CANCEL"), &[], &["2 ACK", "2 ACK", "3 BYE"]),
    ] {
        let mut rig = Rig::new();
        let now = rig.now;
        let tx = rig
            .endpoint
            .cancel_inherited(&sent_invite(), None, "SIP;cause=487", now);
        let cancel = rig.sent();
        assert_eq!(sequences(&cancel), ["2 CANCEL"]);
        assert_eq!(cancel[0].header("Via"), VIA);
        assert_eq!(cancel[0].header("Route"), "<sip:192.0.2.1;lr>");
        assert_eq!(sequences(&rig.receive_on(udp(), received)), at_once);
        rig.endpoint
            .hang_up_inherited(tx.expect("cancelled"), sent_invite(), now);
        let sent = rig.sent();
        assert_eq!(sequences(&sent), later);
        assert!(sent.iter().all(|one| one.header("To").ends_with(";tag=b")));
    }
}
