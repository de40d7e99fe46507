use std::time::Duration;

use bytes::Bytes;
use tandem_model::{ParticipantSid, TrackId};
use tracing::debug;

use crate::{Channel, Description, MediaKind, PeerId};

/// A request to one connection. It may travel to the node that has the connection.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum PeerCommand {
    /// The client's offer. [`PeerEvent::Answered`](crate::PeerEvent::Answered) follows.
    Offer {
        id: u32,
        sdp: Description,
    },
    /// The client's answer to [`PeerEvent::Offered`](crate::PeerEvent::Offered).
    Answer {
        id: u32,
        sdp: Description,
    },
    /// Offers again, so that a client whose network has changed finds its node. Only where this side offers.
    RestartIce,
    /// Names a track that the client publishes.
    Publish {
        track: TrackHeader,
        /// The id of the track in the client's offers.
        client_id: String,
    },
    /// Ends a published track, also for its subscribers.
    Unpublish(TrackId),
    /// Stops or resumes a published track for all its subscribers.
    SetMuted(TrackId, bool),
    /// Asks the client for a keyframe of a published video.
    RequestPicture(TrackId),
    /// Limits the bit/s of a published video; `None` lifts the limit.
    LimitBitrate(TrackId, Option<u32>),
    /// [`PeerEvent::SectionsNeeded`](crate::PeerEvent::SectionsNeeded) follows if the client must offer first.
    Subscribe(TrackHeader),
    Unsubscribe(TrackId),
    /// Stops or resumes the packets of a subscribed track, without another offer.
    SetPaused(TrackId, bool),
    /// Sends a message on a data channel. Messages are lost if 8 MiB wait, and so are lossy ones for a client that has not
    /// opened the channel yet.
    Send {
        channel: Channel,
        octets: Bytes,
        /// The connection to slow down if this client is slow, as the node of the room knows it.
        from: Option<PeerId>,
    },
    /// Reads the client's messages more slowly for a second.
    SlowDown,
    /// Leaves the client's messages unread for this long, because the copies of its messages for other participants
    /// have exceeded its budget.
    PauseData(Duration),
    /// Fails the connection unless the client sends anything within [`PROBE_TIMEOUT`](crate::PROBE_TIMEOUT). A message
    /// should go with it, which the client must acknowledge.
    ExpectTraffic,
}

/// The constant properties of a track.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct TrackHeader {
    pub id: TrackId,
    pub publisher: ParticipantSid,
    pub kind: MediaKind,
    /// Whether its payloads have end-to-end encryption.
    pub is_encrypted: bool,
}

impl PeerCommand {
    /// Logs a command that changes the connection. Descriptions and messages are left out, because they are private.
    pub(crate) fn log(&self, PeerId(peer): PeerId) {
        match self {
            Self::Offer { id, .. } => debug!(peer, offer = id, "a WebRTC client offers"),
            Self::Answer { id, .. } => debug!(peer, offer = id, "a WebRTC client answers"),
            Self::RestartIce => debug!(peer, "a WebRTC connection restarts ICE"),
            Self::Publish { track, .. } => {
                debug!(peer, track = %track.id, kind = ?track.kind, "a WebRTC client sends a track");
            }
            Self::Unpublish(track) => debug!(peer, %track, "a WebRTC client stops sending a track"),
            Self::Subscribe(track) => {
                debug!(peer, track = %track.id, "a WebRTC client receives a track");
            }
            Self::Unsubscribe(track) => {
                debug!(peer, %track, "a WebRTC client stops receiving a track");
            }
            Self::SetPaused(track, is_paused) => {
                debug!(peer, %track, is_paused, "a WebRTC client pauses or resumes a track");
            }
            Self::ExpectTraffic => debug!(peer, "a WebRTC connection is probed"),
            // The room logs muting, and the others recur for as long as media or data flow.
            Self::SetMuted(..)
            | Self::RequestPicture(_)
            | Self::LimitBitrate(..)
            | Self::Send { .. }
            | Self::SlowDown
            | Self::PauseData(_) => {}
        }
    }
}
