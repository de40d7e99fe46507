//! The part of a leg in a [direct](crate::direct) path, as a speaker and as a listener.
//!
//! On a direct path a *listener* hears only one *speaker*, so the speaker's frames of 20 ms are decoded and sent on as
//! they arrive, and nothing is mixed. The listener must still get 50 frames a second on average. Its *lead* counts the
//! frames that it has been sent beyond that. In the speaker's pauses, silence is added while the lead is negative, and
//! frames are left out while it is too large.

use std::time::{Duration, Instant};

use tandem_audio::PcmFrame;

use super::{Leg, Peer};
use crate::LegId;
use crate::allowance::Allowance;
use crate::input::InputFrame;
use crate::reception::Reception;

/// A track counts as a speaker for this long after its last packet. Senders with DTX leave pauses of 400 ms.
const SPEAKER_TIME: Duration = Duration::from_secs(2);
/// The greatest negative lead: at most this many missing frames are filled in later.
const MAX_LAG: i8 = 6;
/// The greatest lead, and so the most frames that are left out later: those that arrive at once after a stall of 2 s,
/// and those of a long packet.
const MAX_LEAD: i8 = 110;
/// The longest wait for a jitter buffer: its greatest delay and a long packet. A speaker whose stream keeps restarting
/// would otherwise silence the room.
const MAX_REFILL_FRAMES: u8 = 12;

/// Twice real time, and 200 ms at once after a stall. A faster sender must not keep the thread decoding.
type FrameAllowance = Allowance<2, 10>;

/// The state of a leg whose frames are decoded as they arrive.
#[derive(Default)]
pub(super) struct DirectSpeaker {
    listener: Option<LegId>,
    /// The rate of the mix.
    rate: u32,
    /// Whether the listener plays by its clock, with a jitter buffer that may be short.
    is_paced: bool,
    allowance: FrameAllowance,
    /// Frames of silence that the listener has got since the last frame of this leg.
    filled: u8,
    /// Frames since the room can no longer use the direct path. From the first one on, arriving frames stay in the
    /// jitter buffer.
    refill_frames: u8,
}

/// Keeps the stream to a peer in step with the clock, although its frames leave at any time.
#[derive(Default)]
pub(super) struct Lead {
    /// The frames that the peer has been sent, less those that the clock has asked for.
    frames: i8,
    /// A prompt or a key has replaced the speaker's last frame.
    is_interrupted: bool,
}

impl Lead {
    fn add(&mut self, frames: i8) {
        self.frames = (self.frames + frames).clamp(-MAX_LAG, MAX_LEAD);
    }

    fn is_behind(&self) -> bool {
        self.frames < 0
    }

    /// Whether a frame of a pause is left out. Any lead beyond the usual one would stay in the peer's jitter buffer as delay.
    fn is_ahead(&self, usual: i8) -> bool {
        self.frames >= usual
    }

    /// Whether the speaker's next frame is sent, and counts it. An interruption lasts until the lead is gone, because
    /// the lead would stay in the peer's jitter buffer as delay.
    fn admit(&mut self, is_replaced: bool) -> bool {
        if is_replaced {
            // The words after the interruption must not wait for the lead of a whole stall.
            self.frames = self.frames.min(MAX_LAG);
        }
        self.is_interrupted = is_replaced || (self.is_interrupted && self.frames > 0);
        self.add((!self.is_interrupted).into());
        !self.is_interrupted
    }
}

/// The speaker.
impl Leg {
    /// Whether the track of this leg has sent something lately.
    pub(crate) fn is_speaker(&self, now: Instant) -> bool {
        self.reception.is_some()
            && matches!(&self.peer, Peer::Remote(link) if link.silence(now) < SPEAKER_TIME)
    }

    pub(crate) fn is_direct(&self) -> bool {
        self.route
            .direct()
            .is_some_and(|direct| direct.refill_frames == 0)
    }

    /// The leg that [`Self::send_arrived`] must be given.
    pub(crate) fn direct_listener(&self) -> Option<LegId> {
        self.route.direct()?.listener
    }

    /// Begins or continues a direct path in the leg's mix, every 20 ms.
    pub(crate) fn tick_direct(&mut self, mut listener: Option<&mut Self>, rate: u32, now: Instant) {
        let Some(member) = self.route.member_mut() else {
            return;
        };
        let direct = member.direct.get_or_insert_default();
        direct.listener = listener.as_ref().map(|listener| listener.id);
        direct.is_paced = listener
            .as_ref()
            .is_some_and(|listener| !listener.is_stream());
        direct.rate = rate;
        direct.refill_frames = 0;
        direct.allowance.refill();
        match self.pull_frame() {
            None => self.send_arrived(listener.as_deref_mut(), now),
            // The pause is filled below.
            Some(InputFrame::Nothing) => {}
            Some(input) => {
                let voice = self.decode_voice(&input, rate, now);
                if let Some(listener) = &mut listener {
                    listener.hear(self, &input, voice);
                }
            }
        }
        if let Some(listener) = listener {
            listener.pass_frame();
            self.fill_pause(listener, rate, now);
        }
    }

    /// Decodes the frames that are next in order, for the listener, the recorder and the track.
    pub(crate) fn send_arrived(&mut self, mut listener: Option<&mut Self>, now: Instant) {
        let Some(rate) = self.route.direct().map(|direct| direct.rate) else {
            return;
        };
        while let Some(input) = self.next_arrived_frame(now) {
            let voice = self.decode_voice(&input, rate, now);
            let Some(listener) = &mut listener else {
                continue;
            };
            // After a stall in a pause, the listener has already got silence in place of these frames.
            let usual_lead = self.reception.as_deref().map_or(0, Reception::usual_lead);
            let is_surplus = self.is_quiet() && listener.lead.is_ahead(usual_lead);
            if !is_surplus {
                listener.hear(self, &input, voice);
            }
        }
    }

    /// Whether frames wait behind a gap or for their time, so that [`Self::send_arrived`] must soon run again.
    pub(crate) fn has_waiting_frames(&self) -> bool {
        let reception = self.reception.as_ref();
        reception.is_some_and(|reception| reception.jitter.has_frames())
    }

    fn is_quiet(&self) -> bool {
        let reception = self.reception.as_ref();
        reception.is_none_or(|reception| reception.voice_clock.is_quiet())
    }

    fn next_arrived_frame(&mut self, now: Instant) -> Option<InputFrame> {
        // A quiet speaker has probably paused. Concealment would come 60 ms late, and silence sounds just as good.
        if self.has_paused(now) || self.is_early(now) {
            return None;
        }
        let direct = self.route.direct_mut()?;
        let reception = self.reception.as_mut()?;
        if direct.allowance.is_spent() {
            return None;
        }
        let filled = std::mem::take(&mut direct.filled);
        reception.jitter.skip_missing(filled);
        let input = reception.jitter.pop_arrived(now)?.into();
        let input = reception.fill_silence(input);
        direct.allowance.spend();
        self.count_frame(&input);
        Some(input)
    }

    /// Whether the peer has no frame to play, and is not in the middle of a word.
    fn has_paused(&self, now: Instant) -> bool {
        self.reception.as_ref().is_none_or(|reception| {
            let is_quiet = reception.voice_clock.is_quiet() || reception.is_silent();
            let jitter = &reception.jitter;
            let has_frame = jitter.has_frames() && !self.is_early(now);
            !has_frame && (is_quiet || !jitter.has_stream())
        })
    }

    /// Whether the next frame waits, so that the jitter of this leg does not reach its listener.
    fn is_early(&self, now: Instant) -> bool {
        let is_paced = self.route.direct().is_some_and(|direct| direct.is_paced);
        let reception = self.reception.as_ref().filter(|_| is_paced);
        reception.is_some_and(|reception| reception.jitter.is_early(now))
    }

    /// Keeps the listener's stream going with silence or comfort noise.
    fn fill_pause(&mut self, listener: &mut Self, rate: u32, now: Instant) {
        while self.has_paused(now) && listener.awaits_frame() {
            let reception = self.reception.as_mut();
            let input = reception.map_or(InputFrame::Nothing, |reception| {
                reception.fill_silence(InputFrame::Nothing)
            });
            self.count_frame(&input);
            let voice = self.decode_voice(&input, rate, now);
            listener.hear(self, &input, voice);
            if let Some(direct) = self.route.direct_mut() {
                direct.filled = direct.filled.saturating_add(1);
            }
        }
    }

    /// Lets the jitter buffer fill after a direct path. Returns whether a listener has to wait for that.
    pub(crate) fn refill_after_direct(&mut self, now: Instant) -> bool {
        let Some(direct) = self.route.direct_mut() else {
            return false;
        };
        direct.refill_frames = direct.refill_frames.saturating_add(1);
        let may_wait = direct.listener.is_some() && direct.refill_frames <= MAX_REFILL_FRAMES;
        let Some(reception) = &mut self.reception else {
            return false;
        };
        let is_refilling = reception.jitter.refill(now);
        is_refilling && may_wait && !self.is_quiet()
    }

    pub(crate) fn end_direct(&mut self) {
        if let Some(member) = self.route.member_mut() {
            member.direct = None;
        }
    }
}

/// The listener.
impl Leg {
    /// Processes 20 ms without a speaker.
    pub(crate) fn fill_with_silence(&mut self) {
        self.pass_frame();
        while self.awaits_frame() {
            self.lead.add(1);
            self.send_frame(None);
        }
    }

    /// Processes 20 ms in which a speaker's jitter buffer fills. A former listener is sent nothing, because silence
    /// would put a gap into the speaker's words.
    pub(crate) fn wait_for_refill(&mut self) {
        if self.route.direct().is_some() {
            self.pass_frame();
        } else if self.hears_mix() && !self.transcoder.is_prompting() {
            self.send_frame(None);
        }
    }

    /// Sends a frame of the speaker. `voice` is the decoded `input`; `None` is silence.
    fn hear(&mut self, speaker: &Self, input: &InputFrame, voice: Option<PcmFrame>) {
        let is_unheard = self
            .unheard()
            .is_some_and(|legs| legs.contains(&speaker.id));
        let voice = voice.filter(|_| !self.sending.is_deaf && !is_unheard);
        if !self.lead.admit(self.hears_own_audio()) {
            if let Some(voice) = &voice {
                self.note_unsent_audio(voice);
            }
            return;
        }
        let Some(voice) = voice else {
            return self.send_frame(None);
        };
        if let InputFrame::Payload(payload) = input
            && speaker.passes_unchanged_to(self)
        {
            self.transcoder.record_sent(None);
            return self.send_frame(Some(payload));
        }
        self.send_audio(voice);
    }

    /// Notes that 20 ms have passed, which need a frame unless a prompt or a key has filled them.
    fn pass_frame(&mut self) {
        let has_prompted = self.sending.take_prompted();
        if !has_prompted && !self.hears_own_audio() {
            self.lead.add(-1);
        }
    }

    fn awaits_frame(&self) -> bool {
        self.lead.is_behind() && !self.hears_own_audio()
    }

    /// Whether a prompt or a key replaces the room's audio.
    pub(super) fn hears_own_audio(&self) -> bool {
        self.transcoder.is_prompting() || self.is_key_sounding()
    }
}
