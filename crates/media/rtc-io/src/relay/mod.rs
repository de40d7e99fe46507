//! Clients whose connection is on another node than their room.
//!
//! The client's node has the connection. The room's node has a [`Link`] under a [`PeerId`] of its own, so that rooms
//! treat all clients alike. Commands and events travel through an [`Uplink`], and media over the relay port.

mod datagram;
mod link;
mod links;
mod repair;

use tandem_model::TrackId;

use crate::{PeerEvent, PeerId};
pub(crate) use datagram::RelayedPacket;
pub(crate) use link::{End, Link};
pub(crate) use links::Links;

/// Carries messages to the other node, reliably and in order. Called on a WebRTC thread; it must not block. It is
/// dropped when the connection closes.
pub trait Uplink<T>: Send + Sync + 'static {
    /// Queues a message.
    fn post(&self, message: T);
    /// Whether so many messages wait that the senders of data should slow down.
    fn is_congested(&self) -> bool;
}

/// A message from the client's node to the room's node.
#[derive(Clone, PartialEq, Debug)]
pub enum RelayedEvent {
    /// An event for signalling.
    Peer(PeerEvent),
    /// An event for [`Rtc::report`](crate::Rtc::report).
    Report(ReceiverReport),
}

/// The state of a receiving client, as far as it concerns the senders.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ReceiverReport {
    /// The client needs a keyframe of a video before it can go on.
    PictureLost(TrackId),
    /// The bit/s that the client can receive of each video; `None` if no limit is known.
    VideoBitrate(Option<u32>),
    /// The client is too slow for the data messages that the named connection sends.
    Congested(PeerId),
}

#[cfg(test)]
mod tests;
