//! Where the audio of a *leg*, which is one participant, can go. Each route owns its state, which so ends with it.

use super::direct::DirectSpeaker;
use crate::id::MixId;
use crate::relay_link::RelayLink;

/// Where the audio of a leg goes.
pub(crate) enum Route {
    /// Nowhere. The peer hears only prompts.
    Alone,
    /// Back to the peer.
    Echo,
    /// To the other legs of a mix.
    Mix(MixMember),
    /// To the node that hosts the room.
    Relayed(Box<RelayLink>),
}

/// The state of a leg in its mix.
pub(crate) struct MixMember {
    mix: MixId,
    /// `None` while the peer's frames are taken every 20 ms, and not as they arrive.
    pub(super) direct: Option<Box<DirectSpeaker>>,
}

impl Route {
    pub(crate) fn from_mix(mix: MixId) -> Self {
        Self::Mix(MixMember { mix, direct: None })
    }

    pub(crate) fn mix(&self) -> Option<MixId> {
        match self {
            Self::Mix(member) => Some(member.mix),
            Self::Alone | Self::Echo | Self::Relayed(_) => None,
        }
    }

    pub(super) fn has_same_destination(&self, other: &Self) -> bool {
        std::mem::discriminant(self) == std::mem::discriminant(other) && self.mix() == other.mix()
    }

    pub(super) fn member_mut(&mut self) -> Option<&mut MixMember> {
        match self {
            Self::Mix(member) => Some(member),
            Self::Alone | Self::Echo | Self::Relayed(_) => None,
        }
    }

    pub(super) fn direct(&self) -> Option<&DirectSpeaker> {
        match self {
            Self::Mix(member) => member.direct.as_deref(),
            Self::Alone | Self::Echo | Self::Relayed(_) => None,
        }
    }

    pub(super) fn direct_mut(&mut self) -> Option<&mut DirectSpeaker> {
        self.member_mut()?.direct.as_deref_mut()
    }

    pub(super) fn relay_mut(&mut self) -> Option<&mut RelayLink> {
        match self {
            Self::Relayed(link) => Some(link),
            Self::Alone | Self::Echo | Self::Mix(_) => None,
        }
    }
}
