//! Messages between participants, on their data channels.

use bytes::Bytes;
use prost::Message as _;
use tandem_rooms::{Data, Sender};
use tandem_wire::{Bounded as _, livekit_rtc as wire};
use wire::data_packet::Value;

/// Reads a client's message. Returns `None` if it is malformed, repeated, or a transcription whose sender is not an
/// agent. Updates `last_sequence`, the number of the client's last reliable packet.
pub(super) fn from_client(
    octets: &[u8],
    is_reliable: bool,
    from: &Sender,
    is_agent: bool,
    last_sequence: &mut u32,
) -> Option<Data> {
    let mut packet = wire::DataPacket::decode_bounded(octets).ok()?;
    // A client that resumes may send reliable packets again. The sequence 0 means that it does not number them.
    if is_reliable && packet.sequence > 0 {
        if packet.sequence <= *last_sequence {
            return None;
        }
        *last_sequence = packet.sequence;
    }
    // The channel decides, as some clients state the wrong kind.
    packet.kind = i32::from(!is_reliable);
    // Overwritten, so that a client cannot pose as another participant.
    packet.participant_sid = from.sid.to_string();
    // Agents publish transcripts in the name of the speaker.
    let is_text = matches!(
        packet.value,
        Some(
            Value::ChatMessage(_)
                | Value::StreamHeader(_)
                | Value::StreamChunk(_)
                | Value::StreamTrailer(_)
        )
    );
    if !(is_agent && is_text) || packet.participant_identity.is_empty() {
        packet.participant_identity = from.identity.to_string();
    }
    if !is_agent && matches!(packet.value, Some(Value::Transcription(_))) {
        return None;
    }
    if let Some(Value::User(user)) = &mut packet.value {
        if packet.destination_identities.is_empty() {
            packet
                .destination_identities
                .clone_from(&user.destination_identities);
        }
        // Older clients read these fields.
        user.participant_sid.clone_from(&packet.participant_sid);
        user.participant_identity
            .clone_from(&packet.participant_identity);
        user.destination_identities
            .clone_from(&packet.destination_identities);
    }
    let sids = match &packet.value {
        Some(Value::User(user)) => &user.destination_sids[..],
        Some(_) | None => &[],
    };
    let key = match &packet.value {
        Some(Value::SipDtmf(dtmf)) => dtmf.key(),
        Some(_) | None => None,
    };
    let to = packet.destination_identities.iter().chain(sids);
    Some(Data {
        from: from.clone(),
        to: to.map(|identity| identity.as_str().into()).collect(),
        packet: packet.encode_to_vec().into(),
        is_reliable,
        key,
        is_sensitive: false,
    })
}

/// The packet for a client. A SIP caller's DTMF key comes without a packet, so one is built.
pub(super) fn packet(data: &Data) -> Bytes {
    let Some(key) = data.key.filter(|_| data.packet.is_empty()) else {
        return data.packet.clone();
    };
    let packet = wire::DataPacket {
        participant_sid: data.from.sid.to_string(),
        participant_identity: data.from.identity.to_string(),
        value: Some(Value::SipDtmf(wire::SipDtmf::of_key(key))),
        ..wire::DataPacket::default()
    };
    packet.encode_to_vec().into()
}

/// A lossy packet without content, which clients ignore.
pub(super) fn probe() -> Bytes {
    let packet = wire::DataPacket {
        kind: 1,
        ..wire::DataPacket::default()
    };
    packet.encode_to_vec().into()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn anna() -> Sender {
        Sender {
            sid: "PA_1".into(),
            identity: "anna".into(),
            peer: None,
        }
    }

    #[test]
    fn sender_and_receivers_of_a_message() {
        let user = wire::UserPacket {
            payload: b"hello".to_vec(),
            destination_identities: vec!["ben".to_owned()],
            participant_identity: "mallory".to_owned(),
            ..wire::UserPacket::default()
        };
        let packet = wire::DataPacket {
            kind: 1,
            participant_identity: "mallory".to_owned(),
            value: Some(Value::User(user)),
            sequence: 3,
            ..wire::DataPacket::default()
        };
        let octets = packet.encode_to_vec();
        let mut last = 2;
        let data = from_client(&octets, true, &anna(), false, &mut last).expect("new");
        assert_eq!(data.to, ["ben".into()]);
        let sent = wire::DataPacket::decode(data.packet).expect("a packet");
        assert_eq!((sent.kind, sent.participant_identity.as_str()), (0, "anna"));
        let Some(Value::User(user)) = sent.value else {
            panic!("a user packet");
        };
        assert_eq!(
            (user.participant_identity.as_str(), &*user.payload),
            ("anna", &b"hello"[..])
        );
        assert_eq!(
            from_client(&octets, true, &anna(), false, &mut last),
            None,
            "repeated"
        );
        assert_eq!(
            from_client(&[0xff; 4], true, &anna(), false, &mut last),
            None,
            "malformed"
        );
    }

    #[test]
    fn opaque_contents_are_kept() {
        // A field of a kind that is only forwarded: 13, with two bytes.
        let octets = [13 << 3 | 2, 2, 8, 1];
        let data = from_client(&octets, true, &anna(), false, &mut 0).expect("read");
        assert!(
            data.packet.windows(4).any(|part| part == octets),
            "{:?}",
            data.packet
        );
    }

    #[test]
    fn keys_of_callers() {
        let mut data = Data::from(tandem_rooms::Key::public('#'));
        data.from = anna();
        let sent = wire::DataPacket::decode(packet(&data)).expect("a packet");
        let dtmf = wire::SipDtmf {
            code: 11,
            digit: "#".to_owned(),
        };
        assert_eq!(sent.value, Some(Value::SipDtmf(dtmf)));
        let back = from_client(&packet(&data), true, &anna(), false, &mut 0).expect("read");
        assert_eq!(back.key, Some('#'));
    }
}
