//! One room as a state machine: its participants, their tracks and permissions, and the time at which it ends.
//!
//! [`Room`] decides which media is connected and which participants are notified. Its methods are the inputs, and
//! [`Output`] lists the actions that follow from them. It has no lock, socket or clock: `tandem-rooms` finds rooms by
//! name and carries out their outputs. Read [`Room`] and [`MediaPath`] first.

mod audience;
mod bridge;
mod dispatch;
mod info;
mod lifecycle;
mod listeners;
mod media;
mod muting;
mod output;
mod participant;
mod room;
mod subject;
mod timeouts;
mod track;
mod waiting;

pub use audience::{Audience, TrackPermission};
pub use dispatch::{AgentDeparture, Dispatch, RoomSnapshot, TooManyDispatches};
pub use info::{ParticipantInfo, ParticipantKind, RoomInfo};
pub use lifecycle::{EndReason, Lifecycle, LifecycleEvent};
pub use media::{MAX_TRACKS, PublishError, SubscribeError, UnknownTrack};
pub use output::{Departure, MediaPath, Notification, Output, RemovalReason};
pub use participant::{ClientFeatures, Permissions, Profile, Publishing, Reception};
pub use room::{JoinError, Room, UnknownParticipant};
pub use subject::Subject;
pub use timeouts::Timeouts;
pub use track::{TrackFeatures, TrackInfo, TrackKind, TrackSource};
