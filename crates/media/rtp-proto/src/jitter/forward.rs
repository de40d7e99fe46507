//! Reads the jitter buffer for a *reader* that forwards frames of 20 ms to another peer. A *tick* here is the reader's
//! turn every 20 ms. A frame is *expected* from its tick until it has been taken or given up.

use std::time::Instant;

use super::{FRAME, Frame, JitterBuffer, SLACK};

/// The most expected frames before the oldest is considered lost, even if no later packet has arrived: 60 ms. Jitter
/// buffers of peers hold at least as much, and busy senders are less late.
pub(super) const MAX_EXPECTED: u8 = 3;

/// Forwarding: frames leave as they arrive, and late ones are waited for instead of concealed.
///
/// The reader calls [`Self::expect_frame`] every 20 ms, and then [`Self::pop_expected`] until it returns `None`. On
/// average that is one frame a tick; after ticks without a frame, all that have arrived come at once. No frame is
/// dropped, and only lost ones are concealed.
impl JitterBuffer {
    /// Advances by 20 ms: one more frame is expected.
    pub fn expect_frame(&mut self, now: Instant) {
        if self
            .stream
            .as_ref()
            .is_some_and(|stream| stream.is_silent(now))
        {
            self.end_stream();
        }
        let expected = self.expected.min(MAX_EXPECTED);
        self.expected = expected + 1;
        let Some(stream) = &mut self.stream else {
            return;
        };
        stream.is_forwarded = true;
        stream.is_concealing = false;
        stream.is_playing |= stream.due(now) >= stream.next;
        // The frame to play in this tick if none is late.
        let at = stream.next + FRAME * i64::from(expected);
        if stream.due(now) - at > FRAME + SLACK {
            // The delay is longer than necessary: play one frame early.
            self.expected += 1;
        } else if expected > 0 && stream.due_without_jitter(now) < at {
            // The network has become slower, so this frame cannot have arrived: expect none, which increases the delay.
            self.expected = expected;
        }
    }

    /// The next expected frame. `None` when there is none, or when it may still arrive.
    ///
    /// A missing frame is lost once a later one has arrived, or after 60 ms.
    pub fn pop_expected(&mut self, now: Instant) -> Option<Frame<'_>> {
        if self.expected == 0 {
            return None;
        }
        let Some(stream) = self.stream.as_mut().filter(|stream| stream.is_playing) else {
            self.expected = 0;
            return Some(Frame::Empty);
        };
        let next = stream.next;
        if self.store.is_whole(next) {
            stream.next += FRAME;
            stream.added_delay = 0;
            self.expected -= 1;
            self.counters.played += 1;
            return self.store.frame(next);
        }
        let is_overtaken = stream.newest >= next + FRAME;
        if !is_overtaken && self.expected <= MAX_EXPECTED {
            return None;
        }
        self.expected -= 1;
        // Other packets have recently been as late, so the frame may still arrive: wait, which increases the delay.
        if stream.due(now) < next {
            stream.added_delay = stream.added_delay.saturating_add(is_overtaken.into());
            return None;
        }
        // The frame was lost, not late: take back the delay that was added for it.
        self.expected = self
            .expected
            .saturating_add(std::mem::take(&mut stream.added_delay));
        stream.next += FRAME;
        self.counters.concealed += 1;
        Some(self.store.lost(next))
    }

    /// Frames that are still waited for after a tick: at most three.
    #[must_use]
    pub fn expected_frames(&self) -> u8 {
        self.expected
    }

    /// Drops the expected frames, because the reader now plays a frame every 20 ms.
    pub(super) fn drop_expected(&mut self) {
        let dropped = std::mem::take(&mut self.expected);
        if let Some(stream) = &mut self.stream {
            stream.is_forwarded = false;
            stream.next += FRAME * i64::from(dropped);
            self.counters.dropped += u64::from(dropped);
        }
    }
}
