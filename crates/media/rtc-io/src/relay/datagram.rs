//! The datagrams of a link, which carries media between a client's node and the node of its room. Numbers are in
//! network byte order.
//!
//! ```text
//! keep-alive  | 0 | codecs |
//! packet      | 1 | number (8) | sequence (2) | timestamp (4) | flags | level | length | track id | payload |
//! request     | 2 | first number (8) | end (8) |
//! ```

use std::ops::Range;

use bytes::{Buf as _, BufMut as _, Bytes};
use tandem_model::TrackId;

use crate::encoding::{Encoding, PHONE_CODECS, PhoneCodecs};
use crate::track::MediaPacket;

const KEEP_ALIVE: u8 = 0;
const PACKET: u8 = 1;
const REQUEST: u8 = 2;
const MARKED: u8 = 1;
const MUTED: u8 = 2;
const OPUS_COPY: u8 = 4;
/// The flags from this bit on have the position of a caller's codec in [`PHONE_CODECS`], counted from 1.
const CODEC_SHIFT: u8 = 3;
/// Octets of a packet before the track's id.
const PACKET_HEADER: usize = 18;

#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum Datagram {
    /// From the client's node, it has the codecs in which the client gets callers unchanged.
    KeepAlive(PhoneCodecs),
    /// The number counts the packets of all tracks of the link, from 0.
    Packet(u64, RelayedPacket),
    /// Asks for lost packets.
    Request(Range<u64>),
}

/// A packet of a track between nodes.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct RelayedPacket {
    pub(crate) track: TrackId,
    pub(crate) media: MediaPacket,
    /// A packet of a muted track travels without its payload, so that the other node does not take it for lost.
    pub(crate) is_muted: bool,
}

impl Datagram {
    pub(super) fn encode(&self) -> Vec<u8> {
        match self {
            Self::KeepAlive(codecs) => vec![KEEP_ALIVE, codecs.bits()],
            Self::Packet(number, packet) => packet.encode(*number),
            Self::Request(numbers) => [
                &[REQUEST][..],
                &numbers.start.to_be_bytes(),
                &numbers.end.to_be_bytes(),
            ]
            .concat(),
        }
    }

    /// `None` if the datagram is truncated, or if only later versions know it.
    pub(super) fn decode(mut octets: Bytes) -> Option<Self> {
        match octets.try_get_u8().ok()? {
            KEEP_ALIVE => {
                let bits = octets.try_get_u8().unwrap_or_default();
                Some(Self::KeepAlive(PhoneCodecs::from_bits(bits)))
            }
            PACKET => Some(Self::Packet(
                octets.try_get_u64().ok()?,
                RelayedPacket::decode(octets)?,
            )),
            REQUEST => Some(Self::Request(
                octets.try_get_u64().ok()?..octets.try_get_u64().ok()?,
            )),
            _ => None,
        }
    }
}

impl RelayedPacket {
    fn encode(&self, number: u64) -> Vec<u8> {
        let id = self.track.as_str().as_bytes();
        let media = &self.media;
        let payload = if self.is_muted {
            &[][..]
        } else {
            &media.payload
        };
        let mut octets = Vec::with_capacity(PACKET_HEADER + id.len() + payload.len());
        octets.put_u8(PACKET);
        octets.put_u64(number);
        octets.put_u16(media.sequence);
        octets.put_u32(media.timestamp);
        let flags = u8::from(media.is_marked) * MARKED + u8::from(self.is_muted) * MUTED;
        octets.put_u8(flags | flags_of(media.encoding));
        octets.put_u8(media.level_below);
        octets.put_u8(u8::try_from(id.len()).expect("ids are short"));
        octets.put_slice(id);
        octets.put_slice(payload);
        octets
    }

    fn decode(mut octets: Bytes) -> Option<Self> {
        let sequence = octets.try_get_u16().ok()?;
        let timestamp = octets.try_get_u32().ok()?;
        let (&[flags, level_below, length], rest) = octets.split_first_chunk()?;
        let (id, payload) = rest.split_at_checked(length.into())?;
        Some(Self {
            track: TrackId::try_new(std::str::from_utf8(id).ok()?).ok()?,
            media: MediaPacket {
                encoding: encoding_of(flags)?,
                sequence,
                timestamp,
                is_marked: flags & MARKED != 0,
                level_below,
                payload: octets.slice_ref(payload),
            },
            is_muted: flags & MUTED != 0,
        })
    }
}

fn flags_of(encoding: Encoding) -> u8 {
    let number = |codec| {
        let found = (1_u8..).zip(PHONE_CODECS).find(|(_, one)| *one == codec);
        found.map_or(0, |(number, _)| number << CODEC_SHIFT)
    };
    match encoding {
        Encoding::Common => 0,
        Encoding::Phone(codec) => number(codec),
        Encoding::OpusCopy(original) => number(original) | OPUS_COPY,
    }
}

/// `None` for a codec that only later versions know.
fn encoding_of(flags: u8) -> Option<Encoding> {
    let Some(index) = (flags >> CODEC_SHIFT).checked_sub(1) else {
        return Some(Encoding::Common);
    };
    let codec = *PHONE_CODECS.get(usize::from(index))?;
    Some(if flags & OPUS_COPY == 0 {
        Encoding::Phone(codec)
    } else {
        Encoding::OpusCopy(codec)
    })
}

#[cfg(test)]
pub(super) mod tests {
    use proptest::prelude::*;

    use super::*;

    pub(in crate::relay) fn packet(sequence: u16) -> RelayedPacket {
        RelayedPacket {
            track: TrackId::try_new("TR_0123456789ab").expect("valid"),
            media: MediaPacket {
                encoding: Encoding::Common,
                sequence,
                timestamp: 0x8000_0001,
                is_marked: true,
                level_below: 30,
                payload: Bytes::from_static(b"speech"),
            },
            is_muted: false,
        }
    }

    #[test]
    fn round_trip() {
        for datagram in [
            Datagram::KeepAlive(PhoneCodecs::from_bits(0b101)),
            Datagram::Packet(1 << 40, packet(7)),
            Datagram::Request(3..9),
        ] {
            assert_eq!(Datagram::decode(datagram.encode().into()), Some(datagram));
        }
    }

    #[test]
    fn packet_keeps_its_encoding() {
        for codec in PHONE_CODECS {
            for encoding in [Encoding::Phone(codec), Encoding::OpusCopy(codec)] {
                let mut packet = packet(7);
                packet.media.encoding = encoding;
                let datagram = Datagram::Packet(0, packet);
                assert_eq!(Datagram::decode(datagram.encode().into()), Some(datagram));
            }
        }
    }

    #[test]
    fn muted_payload_stays_on_its_node() {
        let mut muted = RelayedPacket {
            is_muted: true,
            ..packet(7)
        };
        let octets = Datagram::Packet(0, muted.clone()).encode();
        muted.media.payload.clear();
        assert_eq!(
            Datagram::decode(octets.into()),
            Some(Datagram::Packet(0, muted))
        );
    }

    proptest! {
        #[test]
        fn damaged_datagram_is_read(at in 0..39_usize, octet: u8, length in 0..40_usize) {
            let mut octets = Datagram::Packet(0, packet(7)).encode();
            octets[at] = octet;
            octets.truncate(length);
            let _ = Datagram::decode(octets.into());
        }
    }
}
