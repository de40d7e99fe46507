//! The codecs in which the packets of a caller's track travel.
//!
//! A *caller* is a participant on the phone. Its audio may exist twice: in the phone's codec, and as an Opus copy for
//! the WebRTC clients that do not get that codec. Each subscriber takes one of the two.

use tandem_rtp_proto::Codec;

/// The codecs of callers that clients may accept beside Opus. Their positions travel between nodes, so the order is fixed.
pub(crate) const PHONE_CODECS: [Codec; 3] = [Codec::Pcmu, Codec::Pcma, Codec::G722];

/// The payload of a packet. The packets of each encoding have sequence numbers and timestamps of their own.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Encoding {
    /// Opus or VP8 from the publisher, which every subscriber accepts.
    Common,
    /// One of [`PHONE_CODECS`], from the caller.
    Phone(Codec),
    /// Opus that was made of a caller's audio in this codec.
    OpusCopy(Codec),
}

/// A set of [`PHONE_CODECS`].
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub(crate) struct PhoneCodecs(u8);

impl PhoneCodecs {
    pub(crate) const NONE: Self = Self(0);
    pub(crate) const ALL: Self = Self(0b111);

    /// Bits of codecs that only later versions know are ignored.
    pub(crate) fn from_bits(bits: u8) -> Self {
        Self(bits).intersection(Self::ALL)
    }

    pub(crate) fn bits(self) -> u8 {
        self.0
    }

    pub(crate) fn matching(is_member: impl Fn(Codec) -> bool) -> Self {
        let members = (0..).zip(PHONE_CODECS).filter(|(_, one)| is_member(*one));
        Self(members.map(|(bit, _)| 1_u8 << bit).sum())
    }

    pub(crate) fn intersection(self, other: Self) -> Self {
        Self(self.0 & other.0)
    }

    pub(crate) fn iter(self) -> impl Iterator<Item = Codec> {
        let members = (0..).zip(PHONE_CODECS);
        members.filter_map(move |(bit, codec)| (self.0 & (1 << bit) != 0).then_some(codec))
    }

    pub(crate) fn contains(self, codec: Codec) -> bool {
        self.iter().any(|member| member == codec)
    }

    /// Whether a receiver that gets these codecs unchanged, and Opus for all others, wants a packet.
    pub(crate) fn selects(self, encoding: Encoding) -> bool {
        match encoding {
            Encoding::Common => true,
            Encoding::Phone(codec) => self.contains(codec),
            Encoding::OpusCopy(original) => !self.contains(original),
        }
    }

    /// Whether such a receiver needs an Opus copy in place of a packet.
    pub(crate) fn needs_copy_of(self, encoding: Encoding) -> bool {
        matches!(encoding, Encoding::Phone(codec) if !self.contains(codec))
    }
}
