//! The part of a leg in a mix: what the others hear of it, and what it hears of them.
//!
//! A *leg* is the audio of one call, and a *mix* is the legs of one room. A leg's *track* carries its peer's audio to
//! the WebRTC participants of the room.

use std::sync::Arc;
use std::time::Instant;

use tandem_audio::{PcmFrame, level_below};
use tandem_rtp_proto::RtpPacket;
use tandem_tasks::fail_point;

use super::{Leg, Route};
use crate::input::{InputFrame, Voice};
use crate::track::TrackOutput;
use crate::{LegId, TrackSink};

/// The legs of a mix that one peer does not hear.
pub(super) struct Unheard(Box<[LegId]>);

impl Leg {
    /// Decodes 20 ms of the peer for a mix at `rate`, and passes them to its recorder and its track. `None` if the peer has
    /// no audio.
    pub(crate) fn decode_voice(
        &mut self,
        input: &InputFrame,
        rate: u32,
        now: Instant,
    ) -> Option<PcmFrame> {
        fail_point("mix", self.stream.remote.port());
        let frame = self.transcoder.decode(input, rate)?;
        let level_below = level_below(&frame);
        // Concealment repeats the last audio, and so would give a knock the pitch of a voice.
        if input.is_received()
            && let Some(speech) = self.detectors.speech()
        {
            speech.push(&frame, level_below);
        }
        let reception = self.reception.as_mut();
        let at = reception.map_or(Some(now), |reception| {
            reception.place(input, level_below, now)
        });
        let mut voice = Voice {
            frame,
            level_below,
            at: at.unwrap_or(now),
        };
        if at.is_some() {
            self.publish_voice(&voice, now);
        }
        self.transcoder.convert_for_mix(&mut voice.frame, rate);
        Some(voice.frame)
    }

    /// Decodes 20 ms for the recordings of a leg whose room is on another node. The frame is not counted or searched for
    /// DTMF, because its packet has been.
    pub(crate) fn record_relayed(&mut self, now: Instant) {
        if let Some(reception) = &mut self.reception
            && reception.jitter.has_stream()
        {
            self.transcoder
                .decode_for_recording(&reception.next_frame(now));
        }
    }

    fn publish_voice(&mut self, voice: &Voice, now: Instant) {
        if let Some(sink) = self.transcoder.recorders.room_sink() {
            sink.voice(voice.at, &voice.frame);
        }
        if let Some(track) = &mut self.track {
            track.send_voice(self.stream.codec, voice, now);
        }
    }

    /// Also sends the peer's audio to `sink`; `None` stops that.
    pub(crate) fn set_track(&mut self, sink: Option<Arc<dyn TrackSink>>) {
        self.track = sink.map(|sink| Box::new(TrackOutput::new(sink)));
    }

    /// Gives an audio packet of the peer to its track, unless the room hears the peer altered.
    pub(super) fn forward_to_track(&mut self, packet: &RtpPacket<'_>, now: Instant) {
        let Some(track) = &mut self.track else { return };
        if matches!(self.route, Route::Mix(_)) && !self.transcoder.suppresses_noise() {
            track.forward(self.stream.codec, packet, now);
        } else {
            track.withhold();
        }
    }

    /// Notes a packet of the peer that the room does not hear.
    pub(super) fn withhold_from_track(&mut self) {
        if let Some(track) = &mut self.track {
            track.withhold();
        }
    }

    pub(crate) fn track_mut(&mut self) -> Option<&mut TrackOutput> {
        self.track.as_deref_mut()
    }

    pub(crate) fn has_track(&self) -> bool {
        self.track.is_some()
    }

    pub(crate) fn set_deaf(&mut self, is_deaf: bool) {
        self.sending.is_deaf = is_deaf;
    }

    pub(crate) fn is_deaf(&self) -> bool {
        self.sending.is_deaf
    }

    /// Leaves these legs, and no others, out of the mix for the peer.
    pub(crate) fn set_unheard(&mut self, others: Box<[LegId]>) {
        self.unheard = (!others.is_empty()).then(|| Box::new(Unheard(others)));
    }

    /// The legs that the peer does not hear; `None` if it hears all, and so needs no mix of its own.
    pub(crate) fn unheard(&self) -> Option<&[LegId]> {
        Some(&self.unheard.as_ref()?.0)
    }

    /// Whether the room's mix must be encoded for this leg.
    pub(crate) fn hears_mix(&self) -> bool {
        self.peer.hears_mix()
    }
}
