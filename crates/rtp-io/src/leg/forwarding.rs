use std::time::Instant;

use super::Leg;
use crate::input::{InputFrame, Payload};

/// Audio from the peer, and forwarding of other legs' audio to it.
///
/// A frame is *late* on the leg that should have received it, and *awaited* on the leg that will send it on.
impl Leg {
    /// The peer's next 20 ms, for mixing.
    pub(crate) fn next_frame(&mut self, now: Instant) -> InputFrame {
        let reception = self.reception.as_mut();
        let input = reception.map_or(InputFrame::Nothing, |reception| {
            let input = reception.jitter.pop(now).into();
            reception.fill_silence(input)
        });
        self.count_frame(&input);
        input
    }

    /// Advances the peer's stream by 20 ms that are to be forwarded without mixing.
    pub(crate) fn advance(&mut self, now: Instant) {
        if let Some(reception) = &mut self.reception {
            reception.jitter.expect_frame(now);
        }
    }

    /// The next frame to forward; `None` if there is none, or if it is late and may still arrive.
    pub(crate) fn next_due_frame(&mut self, now: Instant) -> Option<InputFrame> {
        let input = self.reception.as_mut()?.jitter.pop_expected(now)?.into();
        self.count_frame(&input);
        Some(input)
    }

    /// The number of late frames. `None` if waiting makes no sense, because the peer has sent no audio yet or has
    /// switched to comfort noise.
    pub(crate) fn late_frames(&self) -> Option<u8> {
        let reception = self.reception.as_ref()?;
        (!reception.is_silent()).then(|| reception.jitter.expected_frames())
    }

    /// The number of late frames that the peer is waiting for. `None` if a prompt or DTMF has used the current 20 ms.
    pub(crate) fn awaited_frames(&self) -> Option<u8> {
        (!self.has_prompted).then_some(self.awaited)
    }

    /// Forwards 20 ms to the peer, which may have been waiting for them.
    pub(crate) fn forward_frame(&mut self, input: &InputFrame, payload: Option<&Payload>) {
        match input {
            // The frames that the peer waited for will not arrive.
            InputFrame::Nothing => self.send_frame(None),
            InputFrame::Payload(_)
            | InputFrame::Parts(_)
            | InputFrame::Lost
            | InputFrame::LostBefore(_)
            | InputFrame::Noise(_) => self.send_next(payload.map(|payload| &**payload)),
        }
    }

    /// Sets the number of late frames that the peer has to wait for.
    pub(crate) fn set_awaited(&mut self, frames: u8) {
        self.awaited = frames;
    }

    /// Stops waiting: skips the late frames, so that later audio keeps its place in the stream.
    pub(super) fn skip_awaited(&mut self) {
        for _ in 0..std::mem::take(&mut self.awaited) {
            self.sender.skip();
        }
    }

    fn count_frame(&mut self, input: &InputFrame) {
        match input {
            InputFrame::Lost | InputFrame::LostBefore(_) => self.stats.pending_concealed += 1,
            InputFrame::Payload(_) | InputFrame::Parts(_) => {
                if let Some(inband_dtmf) = &mut self.inband_dtmf {
                    inband_dtmf.detect(input);
                }
                self.stats.concealed += std::mem::take(&mut self.stats.pending_concealed);
            }
            InputFrame::Noise(_) | InputFrame::Nothing => self.stats.pending_concealed = 0,
        }
    }
}
