//! One room as a state machine: its participants, their tracks and permissions, and the time at which it ends.
//!
//! [`Room`] decides which media is connected and which participants are notified. Its methods are the inputs, and
//! [`Output`] lists the actions that follow from them. It has no lock, socket or clock: `tandem-rooms` finds rooms by
//! name and carries out their outputs. Read [`Room`] and [`MediaPath`] first.
//!
//! Participants are *callers* (also *phones*: SIP calls, inbound or outbound), WebRTC *clients* including agents,
//! *streams* (bots behind a WebSocket) and *recorders*. Clients receive single tracks. The others receive the *mix*,
//! which is the sum of the room's audio.

mod arrivals;
mod audience;
mod call_features;
mod departure;
mod dispatch;
mod halt;
mod info;
mod job;
mod lifecycle;
mod metadata;
mod output;
mod participant;
mod playback_rate;
mod profile;
mod recording_request;
mod room;
mod saved;
mod timeouts;
mod track;

pub use arrivals::ARRIVAL_TIMEOUT;
pub use audience::{Audience, TrackPermission};
pub use departure::{Departure, RemovalReason};
pub use dispatch::{AgentDeparture, Dispatch, RoomSnapshot, TooManyDispatches};
pub use halt::{Halt, HaltedRecordings};
pub use info::{ParticipantInfo, RoomInfo};
pub use job::{Assignment, JobKind, JobProgress, JobRecord};
pub use lifecycle::{EndReason, Lifecycle, LifecycleEvent};
pub use metadata::{MetadataLimit, config_bytes, description_bytes};
pub use output::{MediaPath, Notification, Output};
pub use playback_rate::PlaybackRate;
pub use profile::{ClientFeatures, ParticipantKind, Permissions, Profile, Publishing, Reception};
pub use recording_request::RecordingRequest;
pub use room::{
    BRIDGE_TIMEOUT, FAILED_AGENT_TIMEOUT, JoinError, MAX_TRACKS, NO_WORKER_TIMEOUT,
    ParticipantChange, PublishError, RecorderState, Room, Subject, SubscribeError,
    UnknownParticipant, UnknownTrack,
};
pub use saved::{Restrictions, SavedParticipant, SavedRoom};
pub use timeouts::Timeouts;
pub use track::{TrackFeatures, TrackInfo, TrackKind, TrackSource};
