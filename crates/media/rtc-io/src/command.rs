//! The commands of the WebRTC threads. Most variants carry a method of `Rtc`, and are documented there. A *peer* is the
//! connection of one client, a *caller* is a participant on the phone, and a *link* connects a client's node with the
//! node of its room.

use std::sync::Arc;

use bytes::Bytes;
use tandem_model::TrackId;
use tandem_rtp_io::{TrackInput, TrackPacket};

use crate::caller_track::CallerTrack;
use crate::local_description::Candidates;
use crate::peer_event::PeerEvents;
use crate::peer_id::PeerId;
use crate::relay::Link;
use crate::{PeerCommand, ReceiverReport};

/// Commands that may wait for the thread, which takes them every 5 ms. When the queue is full, the sender blocks.
pub const COMMAND_BOUND: usize = 65_536;

/// A message to a WebRTC thread.
pub(crate) enum Command {
    Open {
        peer: PeerId,
        candidates: Candidates,
        events: Arc<dyn PeerEvents>,
        offerer: Offerer,
    },
    /// The client has its room or its connection on another node.
    Link(PeerId, Box<Link>),
    Peer(PeerId, PeerCommand),
    Report(PeerId, ReceiverReport),
    /// A datagram from the other end of a link.
    Datagram(PeerId, Bytes),
    SetMix(TrackId, Option<TrackInput>),
    SetMuted(TrackId, bool),
    /// A packet of a caller, or its Opus copy.
    Packet(Arc<CallerTrack>, TrackPacket),
    /// The track has ended.
    End(TrackId),
    Close(PeerId),
    /// The thread that reads the sockets has put datagrams into this thread's inbox. This only wakes the thread.
    Read,
    Stop,
}

/// The side of a connection that sends the offers.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Offerer {
    Client,
    /// The client only receives. [`PeerEvent::Offered`](crate::PeerEvent::Offered) follows at once, and whenever its
    /// tracks have changed.
    Server,
}
