//! Limits of the lists in messages from clients and workers.

use prost::Message as _;
use prost::encoding::{WireType, encode_key, encode_varint};
use prost_reflect::{Kind, MessageDescriptor};
use tandem_wire::livekit_rtc::{
    AddTrackRequest, DataPacket, JoinRequest, SignalRequest, WorkerMessage,
};
use tandem_wire::{Bounded, Undecoded};

fn with_length(number: u32, content: &[u8]) -> Vec<u8> {
    let mut octets = Vec::new();
    encode_key(number, WireType::LengthDelimited, &mut octets);
    encode_varint(content.len() as u64, &mut octets);
    octets.extend(content);
    octets
}

/// For each list in a message or its parts, its name and a message in which it is too long.
fn long_lists(message: &MessageDescriptor) -> Vec<(String, Vec<u8>)> {
    let mut found = Vec::new();
    for field in message.fields() {
        let number = field.number();
        if field.is_packed() {
            found.push((field.name().to_owned(), with_length(number, &[1; 9_000])));
        } else if field.is_list() || field.is_map() {
            found.push((
                field.name().to_owned(),
                with_length(number, &[]).repeat(9_000),
            ));
        }
        if let Kind::Message(part) = field.kind() {
            let inner = long_lists(&part).into_iter();
            found.extend(inner.map(|(name, octets)| (name, with_length(number, &octets))));
        }
    }
    found
}

fn assert_lists_are_limited<M: Bounded + std::fmt::Debug>() {
    let lists = long_lists(&M::descriptor());
    assert!(!lists.is_empty());
    for (name, octets) in lists {
        let error = M::decode_bounded(&octets).expect_err(&name);
        assert!(
            matches!(&error, Undecoded::TooManyItems { field, .. } if *field == name),
            "{name}: {error}"
        );
    }
}

#[test]
fn every_list_has_a_limit() {
    assert_lists_are_limited::<JoinRequest>();
    assert_lists_are_limited::<SignalRequest>();
    assert_lists_are_limited::<DataPacket>();
    assert_lists_are_limited::<WorkerMessage>();
}

#[test]
fn lists_within_their_limits_are_decoded() {
    let request = JoinRequest {
        add_track_requests: vec![AddTrackRequest::default(); 32],
        ..JoinRequest::default()
    };
    assert_eq!(
        JoinRequest::decode_bounded(&request.encode_to_vec()),
        Ok(request)
    );
}

#[test]
fn unknown_fields_are_counted() {
    let unknown = with_length(999, b"new");
    assert!(JoinRequest::decode_bounded(&unknown).is_ok());
    assert_eq!(
        JoinRequest::decode_bounded(&unknown.repeat(20_000)),
        Err(Undecoded::TooManyFields)
    );
}

#[test]
fn cut_and_altered_messages_are_decoded_as_without_limits() {
    let request = JoinRequest {
        metadata: "metadata".to_owned(),
        add_track_requests: vec![AddTrackRequest {
            audio_features: vec![1, 2],
            ..AddTrackRequest::default()
        }],
        ..JoinRequest::default()
    };
    let octets = request.encode_to_vec();
    for bit in 0..octets.len() * 8 {
        let mut altered = octets.clone();
        altered[bit / 8] ^= 1 << (bit % 8);
        for octets in [&altered[..], &octets[..bit / 8]] {
            assert_eq!(
                JoinRequest::decode_bounded(octets).ok(),
                JoinRequest::decode(octets).ok()
            );
        }
    }
}
