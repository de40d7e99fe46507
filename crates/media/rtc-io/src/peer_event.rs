//! The events that a connection reports to signalling.

use std::collections::BTreeMap;

use bytes::Bytes;
use tandem_model::{ParticipantSid, TrackId};
use tracing::debug;

use crate::channels::Channel;
use crate::speaker::Speaker;
use crate::{PeerId, Quality};

/// Receives the events of a connection. Called on a WebRTC thread; it must not block.
pub trait PeerEvents: Send + Sync + 'static {
    /// Called for each event.
    fn peer_event(&self, event: PeerEvent);
}

/// An event of a connection.
#[derive(Clone, PartialEq, Debug)]
pub enum PeerEvent {
    Answered(Answer),
    /// The client must answer. Only with [`Offerer::Server`](crate::Offerer::Server).
    Offered(Offer),
    /// The node has too many connections. The text says so.
    Rejected(String),
    /// The client must send another offer, with this many additional sections to receive media in.
    SectionsNeeded {
        audio: u32,
        video: u32,
    },
    /// Media can flow.
    Connected,
    /// The connection is lost.
    Failed,
    Data(Channel, Bytes),
    /// Speakers whose level has changed.
    Speakers(Vec<Speaker>),
    /// The quality of the client and of the publishers that it receives, every 5 s.
    Quality(BTreeMap<ParticipantSid, Quality>),
}

/// The answer to an offer.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Answer {
    /// The number that the offer had.
    pub id: u32,
    pub sdp: String,
    /// The media sections in which the client receives tracks.
    pub track_by_mid: BTreeMap<String, TrackId>,
    /// The tracks that the client sends.
    pub published: Vec<OfferedTrack>,
}

/// A track that a client sends according to its offer.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct OfferedTrack {
    /// The client's own id of the track.
    pub client_id: String,
    pub is_video: bool,
}

/// An offer of this node. Only clients that receive on a second connection get one.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Offer {
    /// Counts the offers of the connection, from 1.
    pub id: u32,
    pub sdp: String,
    /// The media sections in which the client receives tracks.
    pub track_by_mid: BTreeMap<String, TrackId>,
}

impl PeerEvent {
    /// Logs an event that changes the connection.
    pub(crate) fn log(&self, PeerId(peer): PeerId) {
        match self {
            Self::Offered(offer) => debug!(peer, offer = offer.id, "a WebRTC client gets an offer"),
            Self::SectionsNeeded { audio, video } => debug!(
                peer,
                audio, video, "a WebRTC client is asked for more sections"
            ),
            Self::Connected => debug!(peer, "a WebRTC connection is established"),
            Self::Failed => debug!(peer, "a WebRTC connection has failed"),
            // The engine logs the causes of the first two, and the others recur.
            Self::Answered(_)
            | Self::Rejected(_)
            | Self::Data(..)
            | Self::Speakers(_)
            | Self::Quality(_) => {}
        }
    }
}
