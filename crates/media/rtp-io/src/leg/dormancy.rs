//! Decides whether a forwarded pair of *legs*, the audio of two calls, can do without its next frames. See
//! `engine/dormant.rs`.

use std::time::Duration;

use super::Leg;
use crate::tick_clock::FRAME;

impl Leg {
    /// The frames that a pair may leave out after the current one; `None` if it needs the next one.
    pub(crate) fn idle_frames_with(&self, other: &Self) -> Option<u8> {
        let frames = self.idle_frames()?.min(other.idle_frames()?);
        self.can_forward_with(other).then_some(frames)
    }

    fn idle_frames(&self) -> Option<u8> {
        let frames = self.clock.frames_until_silence()?;
        let is_idle = self.reception.is_none()
            && self.peer.is_phone()
            // The timers of ICE and DTLS run with the frames, as do keys, copies and detectors.
            && self.webrtc().is_none()
            && self.dialler.is_none()
            && self.forks.is_empty()
            && !self.detectors.needs_frames()
            // The first packet of a peer with a longer packet time is not complete yet.
            && !self.sending.rtp.has_pending();
        is_idle.then_some(frames)
    }

    pub(crate) fn is_dormant(&self) -> bool {
        self.sending.is_dormant
    }

    pub(crate) fn suspend(&mut self) {
        self.sending.is_dormant = true;
    }

    /// Continues after this time without frames.
    pub(crate) fn resume(&mut self, time: Duration) {
        self.sending.is_dormant = false;
        self.sending.rtp.skip_time(time);
        let frames = time.as_millis() / FRAME.as_millis();
        self.clock
            .count_frames(frames.try_into().unwrap_or(u8::MAX));
    }
}
