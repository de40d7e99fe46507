//! The part of a leg in a mix: what the others hear of it, and what it hears of them.

use std::sync::{Arc, Weak};
use std::time::Instant;

use tandem_audio::ROOM_FRAME;

use super::Leg;
use crate::input::InputFrame;
use crate::track::TrackEncoder;
use crate::{LegId, TrackSink};

/// The legs of a mix that one peer does not hear.
pub(super) struct Unheard(Box<[LegId]>);

impl Leg {
    /// Decodes 20 ms of the peer into `voice`, and passes them to its recorder and its track. Returns `false` if the
    /// peer has no audio.
    pub(crate) fn decode_voice(
        &mut self,
        input: &InputFrame,
        voice: &mut [i16; ROOM_FRAME],
        now: Instant,
    ) -> bool {
        let speaks = self.transcoder.decode_for_room(input, voice);
        if speaks && let Some(sink) = self.transcoder.recorder.as_ref().and_then(Weak::upgrade) {
            sink.voice(now, voice);
        }
        // Also without audio, because the timestamps of the track must advance.
        if let Some(track) = &mut self.track {
            track.send(speaks.then_some(voice));
        }
        speaks
    }

    /// Also sends the peer's audio to `sink`; `None` stops that.
    pub(crate) fn set_track(&mut self, sink: Option<Arc<dyn TrackSink>>) {
        self.track = sink.map(|sink| Box::new(TrackEncoder::new(sink, self.stream.codec)));
    }

    pub(crate) fn has_track(&self) -> bool {
        self.track.is_some()
    }

    pub(crate) fn set_deaf(&mut self, is_deaf: bool) {
        self.is_deaf = is_deaf;
    }

    pub(crate) fn is_deaf(&self) -> bool {
        self.is_deaf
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
        self.relay.as_ref().is_none_or(|relay| relay.plays_mix())
    }
}
