use std::time::Instant;

use tandem_audio::ROOM_FRAME;

/// Receives the decoded audio of a leg. Called on a media thread; it must not block.
pub trait VoiceSink: Send + Sync + 'static {
    /// Called for every 20 ms in which the peer is heard. `at` is the scheduled time of the frame, which is the same for
    /// all legs of a mix and advances by exactly 20 ms. The call itself may come up to 200 ms later.
    fn voice(&self, at: Instant, samples: &[i16; ROOM_FRAME]);
}
