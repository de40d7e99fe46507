//! The body of the INVITE to a recorder: SDP and metadata (RFC 7865).

use std::net::IpAddr;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use tandem_model::Timestamp;
use tandem_sip_proto::HostName;

use super::RecordedCall;
use tandem_dispatch::parties::escaped;

/// The boundary can be fixed, because no text of a peer begins a line.
pub(super) const CONTENT_TYPE: &str = "multipart/mixed;boundary=siprec";

/// The multipart body of RFC 7866 §9.1.
pub(super) fn body(sdp: &str, metadata: &str) -> String {
    format!(
        "--siprec\r\nContent-Type: application/sdp\r\n\r\n{sdp}\r\n\
         --siprec\r\nContent-Type: application/rs-metadata+xml\r\nContent-Disposition: recording-session\r\n\r\n\
         {metadata}\r\n--siprec--\r\n"
    )
}

/// A complete snapshot with two participants: the peer sends stream 1, and our number stream 2.
pub(super) fn snapshot(call: &RecordedCall<'_>, now: Timestamp) -> String {
    let peer = match call.peer_number {
        Some(number) => address_of_record(number, call.flow.peer.ip()),
        None => "sip:anonymous@anonymous.invalid".to_owned(),
    };
    let own = address_of_record(call.own_number, call.flow.advertised.ip());
    let time = format!("{:.3}", now.instant());
    let [session, peer_id, own_id, from_peer, to_peer] = std::array::from_fn(|_| uuid());
    format!(
        r#"<?xml version="1.0" encoding="UTF-8"?>
<recording xmlns="urn:ietf:params:xml:ns:recording:1">
<datamode>complete</datamode>
<session session_id="{session}"><start-time>{time}</start-time></session>
<participant participant_id="{peer_id}"><nameID aor="{peer}"/></participant>
<participant participant_id="{own_id}"><nameID aor="{own}"/></participant>
<stream stream_id="{from_peer}" session_id="{session}"><label>1</label></stream>
<stream stream_id="{to_peer}" session_id="{session}"><label>2</label></stream>
<sessionrecordingassoc session_id="{session}"><associate-time>{time}</associate-time></sessionrecordingassoc>
<participantsessionassoc participant_id="{peer_id}" session_id="{session}"><associate-time>{time}</associate-time></participantsessionassoc>
<participantsessionassoc participant_id="{own_id}" session_id="{session}"><associate-time>{time}</associate-time></participantsessionassoc>
<participantstreamassoc participant_id="{peer_id}"><send>{from_peer}</send><recv>{to_peer}</recv></participantstreamassoc>
<participantstreamassoc participant_id="{own_id}"><send>{to_peer}</send><recv>{from_peer}</recv></participantstreamassoc>
</recording>"#
    )
}

/// A SIP URI as the value of an XML attribute. Of XML's special characters, an escaped user can only have `&`.
fn address_of_record(user: &str, ip: IpAddr) -> String {
    let at = if user.is_empty() { "" } else { "@" };
    let user = escaped(user).replace('&', "&amp;");
    format!("sip:{user}{at}{}", HostName::default().or_ip(ip))
}

/// A random UUID (RFC 4122 §4.4) in base64 (RFC 7865 §6.9).
fn uuid() -> String {
    let mut octets: [u8; 16] = rand::random();
    octets[6] = octets[6] & 0x0f | 0x40;
    octets[8] = octets[8] & 0x3f | 0x80;
    BASE64_STANDARD.encode(octets)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn callers_cannot_inject_markup() {
        let address = address_of_record("a&\"<\r\n", IpAddr::from([192, 0, 2, 1]));
        assert_eq!(address, "sip:a&amp;%22%3C%0D%0A@192.0.2.1");
    }
}
