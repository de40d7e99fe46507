//! The short delay between a participant's request to end a call and the end itself.

use std::time::{Duration, Instant};

/// How long a call goes on after a participant has asked for its end. The participant's last audio is still on its way
/// to the peer, and LiveKit's SDKs fail a request whose recipient leaves before the response has come.
const DELAY: Duration = Duration::from_millis(200);

/// The end of a call that a participant has requested.
#[derive(Clone, Copy)]
pub(crate) struct RequestedEnd {
    pub(crate) at: Instant,
    /// The final response if an inbound call still rings.
    pub(crate) status: u16,
}

impl RequestedEnd {
    pub(crate) fn new(status: u16, now: Instant) -> Self {
        Self {
            at: now + DELAY,
            status,
        }
    }
}
