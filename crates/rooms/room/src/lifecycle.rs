//! Beginnings and ends of a room, its participants and their tracks, for observers outside the room.

use crate::{Departure, ParticipantInfo, RoomInfo, TrackInfo};

/// A change, with the room as it is afterwards.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LifecycleEvent {
    pub room: RoomInfo,
    pub change: Lifecycle,
    /// Whether the subject only changes its node. To applications, it then neither begins nor ends.
    pub is_move: bool,
}

/// A beginning or an end. They are nested: tracks end before their participant, and participants before their room.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Lifecycle {
    Started,
    /// The participant's media can flow.
    Joined(ParticipantInfo),
    Published(ParticipantInfo, TrackInfo),
    Unpublished(ParticipantInfo, TrackInfo),
    Left(ParticipantInfo, Departure),
    /// A client has left before its media could flow. No other event mentions it.
    Aborted(ParticipantInfo, Departure),
    Finished(EndReason),
}

/// Why a room has ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum EndReason {
    /// An API client deleted the room.
    Deleted,
    /// The room was empty for its timeout.
    Idle,
}
