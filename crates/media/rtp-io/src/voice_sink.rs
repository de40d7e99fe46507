use std::time::Instant;

/// Receives the decoded audio of one participant, for a recording. Called on a media thread; it must not block.
pub trait VoiceSink: Send + Sync + 'static {
    /// Called for every 20 ms in which the peer is heard, with 160, 320 or 960 samples. The rate may change between calls.
    ///
    /// `at` is the time of the frame, and advances by exactly 20 ms while the peer is heard. This method may run up to
    /// 200 ms after `at`, or up to 2.5 s before it when packets arrive in a burst.
    fn voice(&self, at: Instant, samples: &[i16]);
}

/// Receives a peer's audio from the decoder of its leg. Called on a media thread; it must not block.
pub trait SampleSink: Send + Sync + 'static {
    /// Takes the next 20 ms: 160, 320 or 960 samples. Frames may come with the jitter of their packets, and none come while
    /// the peer sends nothing.
    fn samples(&self, samples: &[i16]);
}
