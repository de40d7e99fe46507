use strum::IntoStaticStr;

use crate::{Attributes, WaitPolicy, attribute};

/// The side that has put a call on hold. The attributes of the call's participant have this state, so that it reaches
/// other nodes and survives a failover.
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum Hold {
    /// The peer accepts no audio (RFC 3264 §8.4). It may send music of its own.
    #[strum(serialize = "peer")]
    ByPeer,
    /// The peer hears music in place of its room, and nobody hears the peer.
    #[strum(serialize = "application")]
    ByApplication,
}

impl Hold {
    /// The hold in a participant's attributes. If both sides hold the call, this is the application's, which is stricter.
    #[must_use]
    pub fn of(attributes: &Attributes) -> Option<Self> {
        if Self::music(attributes).is_some() {
            return Some(Self::ByApplication);
        }
        attributes
            .contains_key(attribute::PEER_HOLD)
            .then_some(Self::ByPeer)
    }

    /// The name of the sound that the peer hears; `None` unless an application holds the call.
    #[must_use]
    pub fn music(attributes: &Attributes) -> Option<&str> {
        match &**attributes.get(attribute::HOLD)? {
            // Python's `str` writes booleans with a capital.
            "" | "false" | "False" => None,
            "true" | "True" => Some(WaitPolicy::BUILT_IN_SOUND),
            name => Some(name),
        }
    }

    /// The name in webhooks and call records.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}
