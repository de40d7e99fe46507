use std::time::Instant;

/// Receives the decoded audio of a leg. Called on a media thread; it must not block.
pub trait VoiceSink: Send + Sync + 'static {
    /// Called for every 20 ms in which the peer is heard, with 160, 320 or 960 samples. The rate may change between calls.
    ///
    /// `at` is the time of the frame, and advances by exactly 20 ms while the peer is heard. The call itself may come up
    /// to 200 ms later, or a second earlier.
    fn voice(&self, at: Instant, samples: &[i16]);
}
