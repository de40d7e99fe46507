use std::collections::VecDeque;
use std::time::Instant;

use tandem_rtp_io::{MAX_PLAYOUT_DELAY, TrackInput};

/// The inputs of audio tracks that were removed from the mix that phones hear. Dropping an input closes it, so each is
/// kept for a moment: its jitter buffer still holds the end of the speech.
#[derive(Default)]
pub(crate) struct EndedInputs(VecDeque<(Instant, TrackInput)>);

impl EndedInputs {
    pub(crate) fn add(&mut self, input: Option<TrackInput>, now: Instant) {
        self.0
            .extend(input.map(|input| (now + MAX_PLAYOUT_DELAY, input)));
    }

    /// Closes the inputs whose audio has been played.
    pub(crate) fn handle_timeout(&mut self, now: Instant) {
        while self.poll_timeout().is_some_and(|at| at <= now) {
            self.0.pop_front();
        }
    }

    pub(crate) fn poll_timeout(&self) -> Option<Instant> {
        self.0.front().map(|(closes_at, _)| *closes_at)
    }
}
