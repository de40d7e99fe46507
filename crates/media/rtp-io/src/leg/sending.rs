//! Sends the peer one frame for every 20 ms: a prompt, a key, or the room's audio.
//!
//! A *key* is a DTMF digit. *Awaited* frames are frames of another phone that are forwarded to this peer and are late;
//! see `forwarding.rs`.

use tandem_audio::PcmFrame;
use tandem_rtp_proto::Codec;
use tandem_rtp_proto::sdp::AudioStream;

use super::{Leg, NOWHERE, Peer, Route};
use crate::security::Security;
use crate::sender::{Destination, RtpSender};
use crate::sent_audio::SentAudio;
use crate::stream::TapSide;

/// The stream towards the peer, and how far it has come.
pub(super) struct Sending {
    pub(super) rtp: RtpSender,
    /// Created with the peer's first reception report, or when speech is awaited.
    pub(super) audio: Option<Box<SentAudio>>,
    /// A prompt or a key has already used the current 20 ms.
    has_prompted: bool,
    /// Late frames that the peer is waiting for.
    awaited: u8,
    /// The peer is sent neither RTP nor RTCP.
    pub(super) is_paused: bool,
    /// The leg gets no frames at present; see `dormancy.rs`.
    pub(super) is_dormant: bool,
    /// The peer hears silence instead of the mix.
    pub(super) is_deaf: bool,
    /// See [`LegConfig::drops_audio_during_dtmf`](crate::LegConfig::drops_audio_during_dtmf).
    pub(super) drops_audio_during_dtmf: bool,
}

impl Sending {
    pub(super) fn new(stream: &AudioStream) -> Self {
        Self {
            rtp: RtpSender::new(stream),
            audio: None,
            has_prompted: false,
            awaited: 0,
            is_paused: false,
            is_dormant: false,
            is_deaf: false,
            drops_audio_during_dtmf: false,
        }
    }

    pub(super) fn mark_prompted(&mut self) {
        self.has_prompted = true;
    }

    /// Ends the current 20 ms, and returns whether a prompt or a key has used them.
    pub(super) fn take_prompted(&mut self) -> bool {
        std::mem::take(&mut self.has_prompted)
    }

    /// The number of late frames that the peer is waiting for. `None` if a prompt or a key has used the current 20 ms.
    pub(super) fn awaited_frames(&self) -> Option<u8> {
        (!self.has_prompted).then_some(self.awaited)
    }

    pub(super) fn set_awaited(&mut self, frames: u8) {
        self.awaited = frames;
    }

    /// Stops waiting: skips the late frames, so that later audio keeps its place in the stream.
    pub(super) fn skip_awaited(&mut self) {
        for _ in 0..std::mem::take(&mut self.awaited) {
            self.rtp.skip();
        }
    }

    /// Looks for the awaited speech in a payload of the room.
    fn examine(&mut self, codec: Codec, payload: &[u8]) {
        if let Some(audio) = &mut self.audio {
            audio.examine(codec, payload);
        }
    }
}

impl Leg {
    /// Sends 20 ms of a prompt, instead of any other audio for the same 20 ms.
    pub(crate) fn send_prompt(&mut self, payload: &[u8]) {
        self.sending.skip_awaited();
        self.transmit(Some(payload));
        self.sending.mark_prompted();
    }

    /// Sends 20 ms; `None` is silence.
    pub(crate) fn send_frame(&mut self, payload: Option<&[u8]>) {
        self.sending.skip_awaited();
        self.send_next(payload);
    }

    /// Sends 20 ms of the room, at any rate.
    pub(crate) fn send_audio(&mut self, audio: PcmFrame) {
        // A stream may take linear audio, which a codec in between would only degrade.
        if let Peer::Stream(ends) = &mut self.peer {
            return ends.write_samples(audio);
        }
        let payload = self.transcoder.encode_for_peer(audio);
        self.send_frame(Some(&payload));
    }

    /// Sends the next 20 ms, without skipping the frames that the peer is waiting for.
    pub(super) fn send_next(&mut self, payload: Option<&[u8]>) {
        if self.sending.take_prompted() {
            return;
        }
        match payload {
            Some(payload) => self.note_room_audio(payload),
            None => self.transcoder.record_silence(),
        }
        self.transmit(payload);
    }

    /// Sends 20 ms to the peer or to its gateway, if the leg may send.
    fn transmit(&mut self, payload: Option<&[u8]>) {
        let may_send = self.may_send();
        match (&mut self.peer, &mut self.route) {
            (Peer::Phone(_), _) if may_send => self.send(|sender, to| sender.send(to, payload)),
            (Peer::Stream(ends), _) => ends.write_payload(payload),
            (Peer::Remote(link), _) | (Peer::Lost, Route::Relayed(link)) => {
                self.sending.rtp.send(Destination::Node(link), payload)
            }
            (Peer::Phone(_) | Peer::Lost, _) => self.sending.rtp.skip(),
        }
    }

    /// Sends a packet if the peer's address is verified. Otherwise the packet is lost.
    pub(super) fn send(&mut self, packet: impl FnOnce(&mut RtpSender, Destination<'_>)) {
        let Peer::Phone(sockets) = &self.peer else {
            return;
        };
        let before = self.sending.rtp.packets;
        let to = Destination::Peer {
            socket: sockets.rtp(),
            batch: sockets.batch.as_ref(),
            peer: self.destination().unwrap_or(NOWHERE),
            protector: self
                .secure
                .as_deref_mut()
                .and_then(Security::srtp)
                .map(|srtp| &mut srtp.protector),
            tap: self.forks.side(TapSide::Sent),
        };
        packet(&mut self.sending.rtp, to);
        self.latch.count_sent(self.sending.rtp.packets - before);
    }

    /// Ends 20 ms in which another node provides the audio.
    pub(crate) fn end_frame(&mut self) {
        self.sending.take_prompted();
    }

    pub(super) fn note_room_audio(&mut self, payload: &[u8]) {
        if self.may_send() {
            self.sending.examine(self.stream.codec, payload);
        }
    }

    pub(super) fn may_send(&self) -> bool {
        self.is_open && self.stream.direction.sends()
    }

    /// Begins to look for speech in the room's audio.
    pub(crate) fn await_speech(&mut self) {
        self.sending
            .audio
            .get_or_insert_default()
            .await_speech(self.stream.codec);
    }

    /// Begins to look for any sound of the room, also while the peer hears music in its place.
    pub(crate) fn await_sound(&mut self) {
        self.sending
            .audio
            .get_or_insert_default()
            .await_sound(self.stream.codec);
    }

    pub(crate) fn awaits_sound(&self) -> bool {
        !self.sending.is_deaf
            && self
                .sending
                .audio
                .as_deref()
                .is_some_and(SentAudio::awaits_sound)
    }

    /// Notes 20 ms of the room that the peer would hear without its music or prompt.
    pub(crate) fn note_unsent_audio(&mut self, samples: &[i16]) {
        if let Some(audio) = &mut self.sending.audio {
            audio.examine_unsent(samples);
        }
    }

    /// Whether the awaited speech was sent. Returns `true` once.
    pub(crate) fn take_speech_sent(&mut self) -> bool {
        self.sending
            .audio
            .as_deref_mut()
            .is_some_and(SentAudio::take_speech)
    }
}
