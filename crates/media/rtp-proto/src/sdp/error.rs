use super::Bound;

/// A session description cannot be read. The request that has it is answered with 400.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum SdpError {
    /// Some lines cannot be parsed, and no media section was found.
    #[error("the session description is malformed: it has no m= line")]
    Broken,
    /// The description exceeds a limit.
    #[error("the session description has more than {0}")]
    TooLarge(Bound),
}

impl From<Bound> for SdpError {
    fn from(exceeded: Bound) -> Self {
        Self::TooLarge(exceeded)
    }
}

/// A description does not lead to an agreement.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum NotAgreed {
    /// A required description is missing: 400.
    #[error("a session description is missing")]
    Missing,
    /// The description cannot be read: 400.
    #[error(transparent)]
    Unreadable(#[from] SdpError),
    /// The description is valid, but nothing in it is acceptable: 488.
    #[error(transparent)]
    Rejected(#[from] Rejected),
    /// Both sides made an offer at the same time: 491 (RFC 3261 §14.2).
    #[error("another offer is still pending")]
    Glare,
    /// An answer arrived without an offer: 400.
    #[error("an answer arrived without an offer")]
    NoOffer,
}

impl NotAgreed {
    /// The status of the response to a request with this error.
    #[must_use]
    pub fn status(&self) -> u16 {
        match self {
            Self::Missing | Self::Unreadable(_) | Self::NoOffer => 400,
            Self::Rejected(_) => 488,
            Self::Glare => 491,
        }
    }
}

/// The reason to reject a valid description: 488 with this `Warning` (RFC 3261 §20.43).
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum Rejected {
    /// No audio section has an address and a port.
    #[error("Media type not available: no usable audio section")]
    NoAudio,
    /// All audio sections have an unsupported profile, such as UDP/TLS/RTP/SAVP.
    #[error("Incompatible transport protocol: only RTP/AVP and RTP/SAVP are supported")]
    Profile,
    /// The media is encrypted, but encryption is disabled here.
    #[error("Incompatible transport protocol: encryption is disabled here, offer RTP/AVP")]
    Encrypted,
    /// The media must be encrypted, but no `a=crypto` line has an allowed suite.
    #[error("Incompatible transport protocol: no usable a=crypto line, and encryption is required")]
    NoKeys,
    /// WebRTC media lacks a required attribute, or a WebRTC call is to continue without it.
    #[error(
        "Incompatible transport protocol: WebRTC audio needs ICE, a=rtcp-mux, a=setup and a SHA-2 a=fingerprint"
    )]
    WebRtc,
    /// No codec is supported by both sides.
    #[error("Incompatible media format: none of the offered codecs is supported")]
    NoCodec,
    /// The answer declines our audio section.
    #[error("Media type not available: the answer declines audio")]
    Declined,
}

impl Rejected {
    /// The code of the `Warning` header field.
    #[must_use]
    pub fn warning(self) -> u16 {
        match self {
            Self::NoAudio | Self::Declined => 304,
            Self::Profile | Self::Encrypted | Self::NoKeys | Self::WebRtc => 302,
            Self::NoCodec => 305,
        }
    }
}
