use strum::IntoStaticStr;
/// The direction of media, from our side (RFC 3264 §6.1).
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr)]
#[strum(serialize_all = "lowercase")]
pub enum Direction {
    /// Both sides send.
    SendRecv,
    /// Only we send: the peer is on hold.
    SendOnly,
    /// Only the peer sends: it has put us on hold, and may play music.
    RecvOnly,
    /// Neither side sends.
    Inactive,
}

impl Direction {
    /// Whether we send media to the peer.
    #[must_use]
    pub fn sends(self) -> bool {
        match self {
            Self::SendRecv | Self::SendOnly => true,
            Self::RecvOnly | Self::Inactive => false,
        }
    }

    /// Whether we play the peer's media.
    #[must_use]
    pub fn receives(self) -> bool {
        match self {
            Self::SendRecv | Self::RecvOnly => true,
            Self::SendOnly | Self::Inactive => false,
        }
    }

    /// The name of the attribute in SDP.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        self.into()
    }

    /// Our direction for an attribute in the peer's description.
    pub(super) fn from_peer(attribute: Option<&str>) -> Self {
        match attribute {
            Some("sendonly") => Self::RecvOnly,
            Some("recvonly") => Self::SendOnly,
            Some("inactive") => Self::Inactive,
            _ => Self::SendRecv,
        }
    }

    /// The direction that both allow.
    pub(super) fn and(self, other: Self) -> Self {
        match (
            self.sends() && other.sends(),
            self.receives() && other.receives(),
        ) {
            (true, true) => Self::SendRecv,
            (true, false) => Self::SendOnly,
            (false, true) => Self::RecvOnly,
            (false, false) => Self::Inactive,
        }
    }
}
