//! WebRTC connections of participants, on one UDP port and one TCP port.
//!
//! All connections of a room are on one thread. It answers offers, forwards each published track to its subscribers, and
//! gives audio tracks to the room's mix. DTLS, SCTP and the repair of losses come from the `rtc` crate. Signalling
//! happens elsewhere: this crate gets session descriptions and returns them. Read [`Rtc`] and [`PeerEvent`] first.
//! In a cluster, a connection may be on another node than its room: see [`Rtc::open_remote`].
//! [`client_settings`] is for the opposite side, for rooms of another server.

mod backlog;
mod budget;
mod caller_track;
mod channels;
mod chunk_limits;
pub mod client_settings;
mod codec_choice;
mod command;
mod description;
mod dropped;
mod encoding;
mod engine;
mod feedback;
mod filler;
mod history;
mod interceptors;
mod lines;
mod local_description;
mod media;
mod numbering;
mod pace;
mod peer;
mod peer_command;
mod peer_count;
mod peer_event;
mod peer_id;
mod peers;
mod playout;
mod port;
mod quality;
mod relay;
mod room_threads;
mod rtc_handle;
mod rtp_session;
mod sctp;
mod speaker;
mod stun;
mod subscription;
mod threads;
mod track;
mod track_rate;
mod transport;

pub use budget::Budget;
pub use channels::Channel;
pub use command::{COMMAND_BOUND, Offerer};
pub use description::{Description, DescriptionError, MAX_DESCRIPTION_LEN, OpusOptions};
pub use media::MediaKind;
pub use peer_command::{PeerCommand, TrackHeader};
pub use peer_event::{Answer, Offer, OfferedTrack, PeerEvent, PeerEvents};
pub use peer_id::{MAX_PEERS, PeerId};
pub use quality::Quality;
pub use relay::{ReceiverReport, RelayedEvent, Uplink};
pub use room_threads::RoomKey;
pub use rtc_handle::{Rtc, RtcConfig, start};
pub use speaker::Speaker;
pub use threads::RtcOwner;
pub use transport::PROBE_TIMEOUT;
