//! Forwarding without mixing: two phones with the same codec, alone in a room, get each other's payloads. A *leg* is
//! the audio of one of these calls, and a *frame* is 20 ms. A frame that is due but has not arrived is *late* on the
//! receiving leg and *awaited* on the sending leg. Waiting is only possible while both legs count the same number of
//! such frames.

#[cfg(test)]
mod tests;

use std::time::Instant;

use tandem_rtp_proto::Codec;

use super::Leg;
use crate::input::{InputFrame, Payload};

impl Leg {
    /// Whether the payloads of two legs can pass between them without decoding.
    pub(crate) fn can_forward_with(&self, other: &Self) -> bool {
        let codec = self.transcoder.codec();
        // Forwarding waits in the jitter buffer, which would delay a stream's bot.
        if self.is_stream() || other.is_stream() {
            return false;
        }
        // Each Opus peer negotiates its own parameters, and its losses are repaired here.
        codec == other.transcoder.codec()
            && codec != Codec::Opus
            && !self.needs_mixer()
            && !other.needs_mixer()
    }

    /// Whether the audio of either direction is decoded, replaced or withheld.
    fn needs_mixer(&self) -> bool {
        self.track.is_some()
            || self.unheard.is_some()
            || self.sending.is_deaf
            || self.transcoder.is_prompting()
            || self.transcoder.is_altered()
            || self.transcoder.is_recorded()
    }

    /// Forwards the payloads of this leg to another without mixing.
    ///
    /// Nothing requires a packet every 20 ms, so a late frame is waited for. When it arrives, all frames that are due are
    /// sent at once, in order and with the numbers and timestamps of a punctual stream. The peer's jitter buffer evens that
    /// out.
    pub(crate) fn forward_to(&mut self, to: &mut Self, now: Instant) {
        let may_wait = self
            .late_frames()
            .is_some_and(|late| to.sending.awaited_frames() == Some(late));
        if !may_wait {
            let input = self.next_frame(now);
            let payload = self.transcoder.forward(&input);
            to.transcoder.record_sent(payload.as_ref());
            return to.send_frame(payload.as_deref());
        }
        self.advance(now);
        while let Some(input) = self.next_due_frame(now) {
            let payload = self.transcoder.forward(&input);
            to.transcoder.record_sent(payload.as_ref());
            to.forward_frame(&input, payload.as_ref());
        }
        to.sending.set_awaited(self.late_frames().unwrap_or(0));
    }

    /// Sends the peer's own payloads back to it, and waits for late frames as `forward_to` does.
    pub(crate) fn echo(&mut self, now: Instant) {
        let may_wait = !self.transcoder.is_altered()
            && self
                .late_frames()
                .is_some_and(|late| self.sending.awaited_frames() == Some(late));
        if !may_wait {
            let input = self.next_frame(now);
            let payload = self.transcoder.echo(&input);
            return self.send_frame(payload.as_deref());
        }
        self.advance(now);
        while let Some(input) = self.next_due_frame(now) {
            let payload = self.transcoder.echo(&input);
            self.forward_frame(&input, payload.as_ref());
        }
        self.sending.set_awaited(self.late_frames().unwrap_or(0));
    }

    /// The peer's next 20 ms, for mixing.
    pub(crate) fn next_frame(&mut self, now: Instant) -> InputFrame {
        if let Some(input) = self.pull_frame() {
            return input;
        }
        let reception = self.reception.as_mut();
        let input = reception.map_or(InputFrame::Nothing, |reception| {
            let input = reception.next_frame(now);
            reception.fill_silence(input)
        });
        self.count_frame(&input);
        input
    }

    /// Advances the peer's stream by 20 ms that are to be forwarded without mixing.
    fn advance(&mut self, now: Instant) {
        if let Some(reception) = &mut self.reception {
            reception.jitter.expect_frame(now);
        }
    }

    /// The next frame to forward; `None` if there is none, or if it is late and may still arrive.
    fn next_due_frame(&mut self, now: Instant) -> Option<InputFrame> {
        let input = self.reception.as_mut()?.jitter.pop_expected(now)?.into();
        self.count_frame(&input);
        Some(input)
    }

    /// The number of late frames. `None` if waiting makes no sense, because the peer has sent no audio yet or has
    /// switched to comfort noise.
    fn late_frames(&self) -> Option<u8> {
        let reception = self.reception.as_ref()?;
        (!reception.is_silent()).then(|| reception.jitter.expected_frames())
    }

    /// Forwards 20 ms to the peer, which may have been waiting for them.
    fn forward_frame(&mut self, input: &InputFrame, payload: Option<&Payload>) {
        match input {
            // The frames that the peer waited for will not arrive.
            InputFrame::Nothing => self.send_frame(None),
            InputFrame::Payload(_)
            | InputFrame::Parts(_)
            | InputFrame::Samples(_)
            | InputFrame::Lost
            | InputFrame::LostBefore(_)
            | InputFrame::Noise(_) => self.send_next(payload.map(|payload| &**payload)),
        }
    }

    /// Searches a frame of the peer for DTMF tones, and counts concealed frames. These count only once audio follows
    /// them, because otherwise the peer has just stopped sending.
    pub(super) fn count_frame(&mut self, input: &InputFrame) {
        // During a sensitive input, the detector gets the packets instead.
        if !self.detectors.is_sensitive()
            && let Some(inband_dtmf) = self.detectors.dtmf()
        {
            inband_dtmf.detect(input);
        }
        match input {
            InputFrame::Lost | InputFrame::LostBefore(_) => self.stats.pending_concealed += 1,
            InputFrame::Payload(_) | InputFrame::Parts(_) | InputFrame::Samples(_) => {
                self.stats.concealed += std::mem::take(&mut self.stats.pending_concealed);
            }
            InputFrame::Noise(_) | InputFrame::Nothing => self.stats.pending_concealed = 0,
        }
    }
}
