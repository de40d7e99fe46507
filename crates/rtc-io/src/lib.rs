//! WebRTC connections of participants, on one UDP port and one TCP port.
//!
//! A thread owns the port and all connections. It answers offers, forwards each published track to its subscribers, and
//! gives audio tracks to the room's mix. The `rtc` crate implements DTLS, SRTP and SCTP without I/O. Signalling
//! happens elsewhere: this crate gets session descriptions and returns them. Read [`Rtc`] and [`PeerEvent`] first.
//! [`ClientConnection`] is the opposite side, for rooms of another server.

mod answering;
mod budget;
mod channels;
mod client;
mod connection;
mod description;
mod engine;
mod feedback;
mod ice;
mod offer;
mod offering;
mod peer;
mod peers;
mod port;
mod quality;
mod rtc_handle;
mod speaker;
mod stun;
mod subscription;
mod tcp;
mod track;

pub use budget::Budget;
pub use client::{ClientConnection, ClientEvent, NegotiationError};
pub use description::{Description, DescriptionError, LONGEST_DESCRIPTION};
pub use quality::Quality;
pub use rtc_handle::{
    Answer, COMMAND_BOUND, Channel, MAX_PEERS, Offer, OfferedTrack, PeerEvent, PeerEvents, PeerId,
    Rtc, RtcConfig, RtcOwner, Speaker, start,
};
