//! Time limits of requests, the same for all protocols.

use std::time::Duration;

use crate::{ApiError, Code};

/// The longest timeout that a client may set.
const MAX_TIMEOUT: Duration = Duration::from_secs(600);
/// The default timeout of requests that wait for a person to answer the phone.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(80);

/// How long a method may take.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TimeLimit {
    /// `http.request_timeout`, unless the client sets another.
    Usual,
    /// At least 80 s by default, in which a person answers the phone, or a peer follows its call to another gateway.
    UntilAnswer,
    /// Like [`Self::Usual`], for a write that may change thousands of objects. The leader gets all of that time, where it
    /// otherwise has a few seconds.
    Bulk,
}

impl TimeLimit {
    /// The timeout that the client has `requested`, up to 600 s, or else the default.
    pub(crate) fn timeout(self, requested: Option<Duration>, usual: Duration) -> Duration {
        match (requested, self) {
            (Some(requested), _) => requested.min(MAX_TIMEOUT),
            (None, Self::UntilAnswer) => usual.max(ANSWER_TIMEOUT),
            (None, Self::Usual | Self::Bulk) => usual,
        }
    }
}

/// The error of a request that has reached its time limit.
pub fn too_slow() -> ApiError {
    let text = "the request timed out; a write may have been applied";
    ApiError::new(Code::DeadlineExceeded, text).with("applied", "unknown")
}
