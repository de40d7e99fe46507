use tandem_rtp_proto::srtp::SrtpKeys;

use crate::srtp_context::SrtpContext;
use crate::webrtc::WebRtcTransport;

/// The encryption of a call's media, by the origin of its keys.
#[expect(
    clippy::large_enum_variant,
    reason = "a leg boxes the enum, and SDES is the common case"
)]
pub(crate) enum Security {
    /// Keys from the session description (RFC 4568).
    Sdes(SrtpContext),
    /// Keys from a DTLS handshake (RFC 5764).
    WebRtc(Box<WebRtcTransport>),
}

impl Security {
    pub(crate) fn sdes(keys: SrtpKeys) -> Box<Self> {
        Box::new(Self::Sdes(SrtpContext::new(keys)))
    }

    /// `None` before the DTLS handshake is complete. No media may pass then.
    pub(crate) fn srtp(&mut self) -> Option<&mut SrtpContext> {
        match self {
            Self::Sdes(srtp) => Some(srtp),
            Self::WebRtc(transport) => transport.srtp(),
        }
    }
}
