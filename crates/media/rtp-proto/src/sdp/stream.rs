use std::net::SocketAddr;

use super::{Direction, OpusPreferences};
use crate::Codec;
use crate::srtp::SrtpKeys;

/// The URI of the header extension for audio levels (RFC 6464 §6).
pub(super) const LEVEL_EXTENSION: &str = "urn:ietf:params:rtp-hdrext:ssrc-audio-level";

/// An audio stream that both sides agreed on.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct AudioStream {
    /// The codec of both directions.
    pub codec: Codec,
    /// The payload types that we send.
    pub sends: PayloadTypes,
    /// The payload types that the peer sends. If we made the offer, they are ours (RFC 3264 §5.1).
    pub receives: PayloadTypes,
    /// The clock of the telephone events that we send, in ticks a second.
    pub events_clock: u16,
    /// The peer has offered comfort noise with its static payload type (RFC 3389), and may send it.
    pub has_comfort_noise: bool,
    /// The ID of the header extension with the peer's audio level (RFC 6464), 1 to 14, if the peer has offered it.
    pub level_extension: Option<u8>,
    /// The peer's preferences for Opus, if that is the codec.
    pub opus: OpusPreferences,
    /// Milliseconds of audio that the peer wants in a packet: a multiple of 10, from 10 to 60.
    pub ptime_ms: u8,
    /// Whether the peer gives an IP address for its media. If not, `remote` and `remote_rtcp` only have its ports, with
    /// an unspecified address.
    pub has_address: bool,
    /// The address for our RTP until the real source of the peer's media is known.
    pub remote: SocketAddr,
    /// The address for our RTCP.
    pub remote_rtcp: SocketAddr,
    /// Whether nothing may be sent to `remote` until media has come from there. The user of a session sets it for an
    /// address that this peer must not direct packets to.
    pub is_withheld: bool,
    /// The direction from our side.
    pub direction: Direction,
    /// The SRTP keys, if the media is encrypted.
    pub srtp: Option<SrtpKeys>,
}

/// The payload types of one direction, 0 to 127.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct PayloadTypes {
    /// The payload type of the codec.
    pub audio: u8,
    /// The payload type of telephone events, if they are supported.
    pub dtmf: Option<u8>,
}

impl AudioStream {
    /// An unencrypted stream for both directions, with 20 ms in a packet, the codec's own payload type and no telephone
    /// events.
    #[must_use]
    pub fn plain(codec: Codec, remote: SocketAddr) -> Self {
        let types = PayloadTypes {
            audio: codec.payload_type(),
            dtmf: None,
        };
        Self {
            codec,
            sends: types,
            receives: types,
            events_clock: 8_000,
            has_comfort_noise: false,
            level_extension: None,
            opus: OpusPreferences::default(),
            ptime_ms: 20,
            has_address: true,
            is_withheld: false,
            remote,
            remote_rtcp: SocketAddr::new(remote.ip(), remote.port().saturating_add(1)),
            direction: Direction::SendRecv,
            srtp: None,
        }
    }
}
