//! The times that audio needs to reach the peer.

use std::time::Duration;

/// The time that the end of a prompt needs to pass the peer's jitter buffer. A hang-up waits for it.
pub(super) const LAST_WORD_DELAY: Duration = Duration::from_millis(200);
/// The time for sending one key, or one `w`.
const KEY_TIME: Duration = Duration::from_millis(500);

pub(super) fn sending_time(keys: &str) -> Duration {
    KEY_TIME * u32::try_from(keys.len()).unwrap_or(u32::MAX)
}
