//! WebRTC connections of participants, on one UDP port and one TCP port.
//!
//! A thread owns the port and all connections. It answers offers, forwards each published track to its subscribers, and
//! gives audio tracks to the room's mix. DTLS, SCTP and the repair of losses come from the `rtc` crate. Signalling
//! happens elsewhere: this crate gets session descriptions and returns them. Read [`Rtc`] and [`PeerEvent`] first.
//! In a cluster, a connection may be on another node than its room: see [`Rtc::open_remote`].
//! [`ClientConnection`] is the opposite side, for rooms of another server.

mod backlog;
mod budget;
mod channels;
mod chunk_limits;
mod client;
mod description;
mod engine;
mod feedback;
mod filler;
mod history;
mod local_description;
mod media;
mod negotiation;
mod peer;
mod peer_command;
mod peers;
mod playout;
mod port;
mod quality;
mod relay;
mod rtc_handle;
mod rtp_session;
mod sctp;
mod section;
mod speaker;
mod stun;
mod subscription;
mod tcp;
mod track;
mod track_rate;
mod transport;

pub use budget::Budget;
pub use client::{ClientConnection, ClientEvent, NegotiationError};
pub use description::{Description, DescriptionError, LONGEST_DESCRIPTION};
pub use media::MediaKind;
pub use peer_command::{PeerCommand, TrackHeader};
pub use quality::Quality;
pub use relay::{Outbox, ReceiverReport, RelayedEvent};
pub use rtc_handle::{
    Answer, COMMAND_BOUND, Channel, MAX_PEERS, Offer, OfferedTrack, Offerer, PeerEvent, PeerEvents,
    PeerId, Rtc, RtcConfig, RtcOwner, Speaker, start,
};
pub use transport::PROBE_TIMEOUT;
