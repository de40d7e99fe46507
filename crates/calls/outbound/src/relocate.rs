//! Types for moving a live call to another room.

use tandem_model::{Attributes, CallId, Region, RoomName};

/// A request to move the participant of a call on this node to another room.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct MoveRequest {
    /// The call.
    pub call: CallId,
    /// The new room, which is created if it does not exist.
    pub room: RoomName,
    /// The region of the new room, if that is known to be open on another node.
    pub room_region: Option<Region>,
    /// The participant's identity, the same in both rooms.
    pub identity: Box<str>,
    /// The participant's name.
    pub name: Box<str>,
    /// The participant's metadata, for applications.
    pub metadata: Box<str>,
    /// The attributes in the old room, if known. A gateway's own copy lacks changes by API clients at another node.
    pub attributes: Option<Attributes>,
}

/// Why a participant was not moved.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum MoveError {
    /// This node has no such call.
    #[error("unknown call")]
    UnknownCall,
    /// The call is not answered yet, is not in a room yet, or is on its way to another gateway.
    #[error("can't move non established call")]
    NotEstablished,
    /// The call has ended.
    #[error("can't move hung up call")]
    CallGone,
    /// The new room is full.
    #[error("the destination room has its maximum number of participants")]
    Full,
    /// The project has no space for the participant's metadata in the new room.
    #[error(
        "the metadata in the project's rooms would exceed metadata_megabytes: shorten it, or ask the operator"
    )]
    MetadataLimit,
    /// The call must stay in its regions, or a call in the new room must.
    #[error("the call, or one in the destination room, would be heard outside its regions")]
    OutsideRegions,
}
