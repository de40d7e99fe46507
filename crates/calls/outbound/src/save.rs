//! The command to a gateway to save a change that an API request has made to a call.
//!
//! It is saved in the call's *copies*, from which another process continues the call if the gateway fails.

/// The change that a request has made to a call.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CallChange {
    /// It has ended the call.
    End,
    /// It has changed what the gateway itself keeps: the call's script, its streams or its room.
    Facts,
    /// It has changed the call's participant, which has this version now.
    Participant(u32),
}

/// The gateway's answer to the order to save a change.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SaveOutcome {
    /// No process would continue the call, because it is not answered yet.
    Needless,
    /// The change is on its way to the copies.
    Saved,
    /// The call has ended, and the peer has answered its BYE.
    Closed,
    /// The call lacks the change so far.
    Pending,
    /// The call has left this gateway, perhaps without the change.
    Moved,
}
