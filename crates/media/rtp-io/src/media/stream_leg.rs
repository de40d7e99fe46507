//! The legs of streams, and taps on other legs.
//!
//! A *leg* is the audio of one participant. A *stream* is a program, such as a bot, that takes part like a phone. A
//! *tap* only gives a program a copy of one direction of a leg.

use std::sync::{Arc, Weak};

use tandem_rtp_proto::Codec;

use crate::command::Command;
use crate::stream::{StreamEnds, Tap};
use crate::{FrameSink, FrameSource, LegId, Media, MediaEvents, StreamAudio, TapSide};

/// A leg whose peer is a program. It hears and is heard like a phone. Dropping it closes the leg.
pub struct StreamLeg {
    media: Media,
    leg: LegId,
    audio: StreamAudio,
}

impl StreamLeg {
    /// The leg, to be added to a mix or relayed to another node.
    #[must_use]
    pub fn leg(&self) -> LegId {
        self.leg
    }

    /// The codec in which the leg is relayed.
    #[must_use]
    pub fn codec(&self) -> Codec {
        self.audio.codec()
    }
}

impl Drop for StreamLeg {
    fn drop(&mut self) {
        self.media.close(self.leg);
    }
}

impl Media {
    /// Opens a leg for a stream. From now on `sink` gets frames and `source` is pulled, also outside any mix.
    /// `events` gets the cookie 0, and [`Failed`](crate::MediaEvent::Failed) at the second panic of the leg.
    #[must_use]
    pub fn open_stream(
        &self,
        audio: StreamAudio,
        sink: Arc<dyn FrameSink>,
        source: Arc<dyn FrameSource>,
        events: Arc<dyn MediaEvents>,
    ) -> StreamLeg {
        let leg = self.next_leg();
        let ends = Box::new(StreamEnds::new(audio, sink, source, events));
        self.shared.router.open(leg, Command::OpenStream(leg, ends));
        StreamLeg {
            media: self.clone(),
            leg,
            audio,
        }
    }

    /// Copies one direction of a phone's leg to `sink`, until that is dropped or the leg is closed. The leg of a track or
    /// of a relayed caller has only [`TapSide::Received`]. Each direction takes 32 taps; further ones get nothing.
    pub fn tap(&self, leg: LegId, side: TapSide, audio: StreamAudio, sink: Weak<dyn FrameSink>) {
        let tap = Box::new(Tap::new(audio, sink));
        self.send(leg, Command::Tap(leg, side, tap));
    }
}
