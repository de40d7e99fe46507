//! Tells the API which phone calls a request has changed.
//!
//! Standby gateways keep *copies* of each call. If the call's gateway fails, one of them *takes over* and continues
//! from its copy, without any change that the copy lacks.

use tandem_model::CallId;

/// A call that the request of an API client has changed. A take-over undoes the change until the call's copies have it, so
/// the request must wait for them before it is acknowledged.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ChangedCall {
    pub id: CallId,
    /// The node that has the call; `None` for this one.
    pub gateway: Option<u64>,
    /// The participant's version after the change; `None` if the participant was removed.
    pub version: Option<u32>,
}

/// The calls that a request has changed.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
#[must_use = "a take-over undoes the request until the copies of these calls have it"]
pub struct ChangedCalls(pub Vec<ChangedCall>);

impl ChangedCalls {
    /// The same calls after their removal.
    pub(crate) fn removed(mut self) -> Self {
        for call in &mut self.0 {
            call.version = None;
        }
        self
    }
}
