//! The kinds of peer that a *leg*, the audio of one participant, can have.

use crate::relay_link::RelayLink;
use crate::sockets::LegSockets;
use crate::stream::StreamEnds;

/// The source and destination of a leg's audio.
pub(super) enum Peer {
    /// A phone or carrier that exchanges RTP with this node. Not boxed, because each of its packets needs the sockets.
    Phone(LegSockets),
    /// A program, such as a bot.
    Stream(Box<StreamEnds>),
    /// A caller on another node. If the link has no other node, the track of a WebRTC participant, which is only heard.
    Remote(Box<RelayLink>),
    /// A phone or stream that a panic has taken away while its room was on another node.
    Lost,
}

impl Peer {
    pub(super) fn sockets(&self) -> Option<&LegSockets> {
        match self {
            Self::Phone(sockets) => Some(sockets),
            Self::Stream(_) | Self::Remote(_) | Self::Lost => None,
        }
    }

    pub(super) fn sockets_mut(&mut self) -> Option<&mut LegSockets> {
        match self {
            Self::Phone(sockets) => Some(sockets),
            Self::Stream(_) | Self::Remote(_) | Self::Lost => None,
        }
    }

    pub(super) fn is_phone(&self) -> bool {
        matches!(self, Self::Phone(_))
    }

    pub(super) fn hears_mix(&self) -> bool {
        match self {
            Self::Remote(link) => link.plays_mix(),
            Self::Phone(_) | Self::Stream(_) | Self::Lost => true,
        }
    }
}
