//! The types of the command that makes a gateway save a change that an API request has made to a call.
//!
//! The change is saved in the call's *copies*, from which another process continues the call if the gateway fails. The
//! request repeats the command until the copies have the change, so that a failover does not undo it.

/// The change that a request has made to a call.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CallChange {
    /// The call was ended.
    End,
    /// State that the gateway itself keeps has changed: the call's script, its streams or its room.
    Facts,
    /// The call's participant has changed in its room, and has this version now.
    Participant(u32),
}

/// The gateway's answer to the command to save a change.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SaveOutcome {
    /// Nothing needs to be saved. A call has no copies until it is answered and confirmed.
    Needless,
    /// The change is on its way to the copies.
    Saved,
    /// The call has ended, and the peer has answered its BYE.
    Closed,
    /// The change has not reached the gateway's call, or cannot be saved yet. Ask again.
    Pending,
    /// The call has left this gateway, perhaps without the change.
    Moved,
}
