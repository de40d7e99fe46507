/// Why a participant is gone, as the others learn it. An agent decides by this reason whether it ends its session or
/// dials again.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Departure {
    /// The participant has left or hung up.
    Left,
    Removed(RemovalReason),
    /// The connection of a client has failed.
    Lost,
    /// A client has been told to join again, because its session cannot go on. Or another gateway has taken over a call.
    Rejoining,
    /// An agent has left because of an error of its own.
    AgentError,
    /// The room's node is stopping.
    Shutdown,
    /// The callee was busy, declined, or shares no codec.
    Rejected,
    /// The callee is unknown or did not answer.
    Unavailable,
    /// The trunk could not place the call.
    TrunkFailed,
}

/// Why a participant was removed. Values on the wire are those of LiveKit's `DisconnectReason`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RemovalReason {
    /// Another participant joined with the same identity.
    DuplicateIdentity,
    /// An API client removed the participant.
    ParticipantRemoved,
    /// An API client deleted the room.
    RoomDeleted,
    /// The other party of a call between two phones has hung up.
    BridgeEnded,
}
