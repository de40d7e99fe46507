use std::collections::VecDeque;
use std::time::Instant;

use tandem_rtp_io::{MAX_PLAYOUT_DELAY, TrackInput};

/// Tracks that have left their mix. Their legs stay open for a moment, because the jitter buffers still have the last word.
#[derive(Default)]
pub(crate) struct EndedInputs(VecDeque<(Instant, TrackInput)>);

impl EndedInputs {
    pub(crate) fn add(&mut self, input: Option<TrackInput>, now: Instant) {
        self.0
            .extend(input.map(|input| (now + MAX_PLAYOUT_DELAY, input)));
    }

    /// Closes the legs that have had their time.
    pub(crate) fn handle_timeout(&mut self, now: Instant) {
        while self.poll_timeout().is_some_and(|at| at <= now) {
            self.0.pop_front();
        }
    }

    pub(crate) fn poll_timeout(&self) -> Option<Instant> {
        self.0.front().map(|(closes_at, _)| *closes_at)
    }
}
