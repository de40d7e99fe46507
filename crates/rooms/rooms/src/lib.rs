//! Rooms and their participants.
//!
//! A room lives in the memory of one node. It begins when a call enters it or a client creates it, and ends when the
//! last participant has left and its timeout has passed. [`Rooms`] has the rooms of this node, [`Cluster`] finds those
//! of other nodes. `tandem-room` decides what happens in a room, and `tandem-rtp-io` mixes the audio and is reached
//! through [`Bridge`]; `tandem-dispatch` decides which room a call enters. Read [`Rooms`] and [`Join`] first.

mod changed_call;
mod changed_rooms;
mod checkpoint;
mod cluster;
mod consultation;
mod entry_node;
mod hosted_room;
mod instance;
mod join;
mod metadata_budget;
mod observer;
mod recorders;
mod recordings;
mod registry;
mod router;
mod rpc;
mod sink;
mod voice_owner;

pub use changed_call::{ChangedCall, ChangedCalls};
pub use changed_rooms::ChangedRooms;
pub use checkpoint::Checkpoint;
pub use cluster::{
    Backend, BackendError, Change, Cluster, ENTER_TIMEOUT, Entering, Listing, NodeUnreachable,
    ParticipantLink, REQUEST_TIMEOUT, RelayedAudio, RemoteParticipant, RoomMover, RoomNode,
    RoomNodeState, Service, decode_restrictions, decode_room, encode_restrictions, encode_room,
};
pub use entry_node::{EntryNode, Sharing};
pub use join::{Client, Join, Joined, ParticipantHandle, Replaces};
pub use observer::RoomObserver;
pub use recorders::{RecorderChange, RecorderSink, VoiceSource};
pub use registry::dispatches::Redispatch;
pub use registry::moves::JobsUpdate;
pub use registry::recording::NewSubjects;
pub use registry::{ChangeError, NoSuchRoom, RoomDefaults, Rooms};
pub use router::{Bridge, Engines, RoomEngines};
pub use rpc::{RpcError, RpcRequest};
pub use sink::{Data, Key, NotEntered, ParticipantSink, RoomEvent, RoomUpdate, Sender};
pub use tandem_room::{
    Audience, ClientFeatures, Departure, Dispatch, EndReason, JobKind, JobProgress, JobRecord,
    JoinError, Lifecycle, LifecycleEvent, MAX_TRACKS, MetadataLimit, ParticipantChange,
    ParticipantInfo, ParticipantKind, Permissions, PlaybackRate, PublishError, Publishing,
    RecordingRequest, RemovalReason, Restrictions, RoomInfo, RoomSnapshot, SavedParticipant,
    SavedRoom, Subject, SubscribeError, TooManyDispatches, TrackFeatures, TrackInfo, TrackKind,
    TrackPermission, TrackSource, UnknownParticipant, UnknownTrack,
};
pub use tandem_rtc_io::{
    Answer, Budget, Channel, Description, MAX_PEERS, MediaKind, Offer, OfferedTrack, Offerer,
    OpusOptions, PROBE_TIMEOUT, PeerCommand, PeerEvent, PeerEvents, PeerId, Quality,
    ReceiverReport, RelayedEvent, RoomKey, Rtc, RtcConfig, RtcOwner, Speaker, TrackHeader, Uplink,
    start as start_rtc,
};
pub use tandem_rtp_io::{NoSession, Relay, RelayKeys, RelaySession};
pub use voice_owner::VoiceOwner;

/// The name of the built-in room that returns each participant's own media.
pub const ECHO_ROOM: &str = tandem_room::Room::ECHO;
