//! Reads the jitter buffer without a fixed delay. The *reader* takes the frames of 20 ms out, and sends them to a
//! *listener*, such as a phone. A missing frame is *overtaken* once a later one has arrived. Times are in ticks of 8
//! kHz; `mod.rs` defines *transit* and *spread*.

use std::time::Instant;

use super::{FRAME, Frame, GREATEST_DELAY, JitterBuffer, SLACK, Stream, TICKS_PER_MS};

/// The wait for a frame that no later one has overtaken: 60 ms. Its sender is probably only late, and the listener's own
/// jitter buffer holds as much.
const STALL_WAIT: i64 = 3 * FRAME;
/// The most jitter that is passed on as it is. Gateways have buffers of 40 ms or more.
const MAX_UNPACED_JITTER: i64 = 30 * TICKS_PER_MS;
/// Greater jitter is reduced to this, by holding early frames back. The reader adds up to 5 ms to it, and the network
/// to the listener adds its own jitter.
const PACED_JITTER: i64 = 15 * TICKS_PER_MS;

/// Playing on arrival: a frame leaves as soon as it is next in order, and only those behind a gap wait.
///
/// The reader calls [`Self::pop_arrived`] after each packet and every 20 ms, until it returns `None`.
impl JitterBuffer {
    /// The next frame if it has arrived, or its replacement if it is later than any recent packet was.
    pub fn pop_arrived(&mut self, now: Instant) -> Option<Frame<'_>> {
        self.drop_expected();
        let stream = self.stream.as_mut()?;
        let next = stream.next;
        if self.store.is_whole(next) {
            stream.advance();
            self.counters.played += 1;
            return self.store.frame(next);
        }
        if stream.is_silent(now) {
            self.end_stream();
            return None;
        }
        if !stream.is_overdue(now) {
            return None;
        }
        stream.advance();
        self.counters.concealed += 1;
        Some(self.store.lost(next))
    }

    /// Whether the next frame should wait, so that its listener gets an even stream. Never on a link with less than 30 ms of jitter.
    #[must_use]
    pub fn is_early(&self, now: Instant) -> bool {
        self.stream.as_ref().is_some_and(|stream| {
            let jitter = stream.delay();
            let leaves_at = stream.next + stream.transit.least() + jitter - PACED_JITTER;
            jitter > MAX_UNPACED_JITTER && stream.elapsed(now) < leaves_at
        })
    }

    /// Whether a stream has begun, and has not been found silent for 200 ms.
    #[must_use]
    pub fn has_stream(&self) -> bool {
        self.stream.is_some()
    }

    /// Whether the next frame or a later one has arrived.
    #[must_use]
    pub fn has_frames(&self) -> bool {
        let stream = self.stream.as_ref();
        stream.is_some_and(|stream| stream.is_overtaken() || self.store.is_whole(stream.next))
    }

    /// Skips up to `most` missing frames before the next one that has arrived, because the reader has replaced them itself.
    pub fn skip_missing(&mut self, most: u8) {
        let Some(stream) = &mut self.stream else {
            return;
        };
        for _ in 0..most {
            if self.store.is_whole(stream.next) || !stream.is_overtaken() {
                return;
            }
            stream.advance();
        }
    }

    /// Prepares for [`Self::pop`], which then plays nothing until the usual delay has built up. Returns whether the
    /// delay has yet to build up.
    pub fn refill(&mut self, now: Instant) -> bool {
        let Some(stream) = &mut self.stream else {
            return false;
        };
        stream.is_playing = false;
        !stream.is_silent(now) && stream.due(now) < stream.next
    }
}

impl Stream {
    fn advance(&mut self) {
        self.next += FRAME;
        self.is_playing = true;
        self.is_concealing = false;
    }

    fn is_overtaken(&self) -> bool {
        self.newest >= self.next + FRAME
    }

    fn is_overdue(&self, now: Instant) -> bool {
        let reorder_wait = (self.transit.spread() + SLACK).min(GREATEST_DELAY);
        let wait = if self.is_overtaken() {
            reorder_wait
        } else {
            STALL_WAIT.max(reorder_wait + FRAME)
        };
        let earliest_arrival = self.next + self.transit.least();
        self.elapsed(now) >= earliest_arrival + wait
    }
}
