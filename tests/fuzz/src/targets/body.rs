//! INVITE bodies; the first line of the input is the Content-Type. A session description that is found must also be
//! found when it is the whole body.

use std::io::Write as _;

use tandem_sip_proto::{Endpoint, EndpointConfig, Flow, Limits, Message, Transport};

fn message(kind: &[u8], body: &[u8]) -> Option<Message> {
    let mut text = b"INVITE sip:a@b SIP/2.0\r\nVia: SIP/2.0/UDP a;branch=z9hG4bK1\r\nFrom: <sip:a@b>;tag=1\r\n\
        To: <sip:b@b>\r\nCall-ID: 1\r\nCSeq: 1 INVITE\r\nContent-Type: "
        .to_vec();
    text.extend_from_slice(kind);
    write!(text, "\r\nContent-Length: {}\r\n\r\n", body.len())
        .expect("writing to a vector succeeds");
    text.extend_from_slice(body);
    Message::parse(text.into(), &Limits::default()).ok()
}

pub(super) fn run(octets: &[u8]) {
    let at = octets
        .iter()
        .position(|octet| *octet == b'\n')
        .unwrap_or(octets.len());
    let (kind, body) = octets.split_at(at);
    let Some(invite) = message(kind, body.get(1..).unwrap_or_default()) else {
        return;
    };
    if let Some(location) = invite.location() {
        assert!(
            !location.content_id.contains('\n'),
            "a Content-ID has a line end"
        );
    }
    if let Some(found) = invite.session_description() {
        assert!(found.len() <= invite.body().len());
        let alone = message(b"application/sdp", &found).expect("a message");
        let is_blank = found.iter().all(u8::is_ascii_whitespace);
        assert!(
            is_blank
                || alone
                    .session_description()
                    .is_some_and(|again| again == found)
        );
    }
    let flow = Flow::new(
        Transport::Udp,
        ([192, 0, 2, 10], 5060).into(),
        ([192, 0, 2, 1], 5060).into(),
    );
    // The INVITE is accepted, or refused with a valid response.
    let mut endpoint = Endpoint::new(EndpointConfig::default());
    endpoint.handle_message(invite, flow, std::time::Instant::now());
    if let Some(sent) = endpoint.poll_transmit() {
        let answer =
            Message::parse(sent.bytes, &Limits::default()).expect("sent messages can be parsed");
        assert!(answer.status() >= 400);
    }
}
