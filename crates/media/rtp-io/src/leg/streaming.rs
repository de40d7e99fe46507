//! The leg of a stream: a phone without sockets and without a jitter buffer, whose frames are pulled when they are due.
//!
//! A *leg* is the audio of one participant, and a *stream* is a program, such as a bot behind a WebSocket. Its
//! [`StreamEnds`] are the source and the sink of that program's frames of 20 ms.

use std::time::Instant;

use tandem_rtp_proto::sdp::AudioStream;

use super::{Clock, Leg, NOWHERE, Peer, Route};
use crate::LegId;
use crate::input::InputFrame;
use crate::sender::{Destination, silence};
use crate::stream::{StreamAudio, StreamEnds};

impl Leg {
    /// A leg that sends and receives immediately.
    pub(crate) fn of_stream(id: LegId, ends: Box<StreamEnds>, now: Instant) -> Self {
        let stream = AudioStream::plain(ends.audio().codec(), NOWHERE);
        Self::from_peer(id, Peer::Stream(ends), stream, Clock::of_relayed(now))
    }

    pub(crate) fn is_stream(&self) -> bool {
        matches!(self.peer, Peer::Stream(_))
    }

    /// The stream's next 20 ms; `None` for other legs.
    pub(super) fn pull_frame(&mut self) -> Option<InputFrame> {
        let Peer::Stream(ends) = &mut self.peer else {
            return None;
        };
        // A muted stream is pulled too, so that its queue keeps its pace.
        let input = ends.pull();
        Some(if self.receiving.is_muted() {
            InputFrame::Nothing
        } else {
            input
        })
    }

    /// Whether the payloads of this leg go to `listener` as they are, on a direct path.
    pub(super) fn passes_unchanged_to(&self, listener: &Self) -> bool {
        let is_pcmu_stream =
            |peer: &Peer| matches!(peer, Peer::Stream(ends) if ends.audio() == StreamAudio::Pcmu);
        (is_pcmu_stream(&self.peer) || is_pcmu_stream(&listener.peer))
            && self.stream.codec == listener.stream.codec
            && !self.transcoder.suppresses_noise()
    }

    /// Processes 20 ms of a stream whose room is on another node. Does nothing for other legs.
    pub(crate) fn relay_stream(&mut self, now: Instant) {
        let Some(input) = self.pull_frame() else {
            return;
        };
        let payload = self.transcoder.forward(&input);
        // The jitter buffer of the room's node would conceal a pause, by repeating the last word.
        let payload = payload.as_deref().unwrap_or(silence(self.stream.codec, 20));
        if let Route::Relayed(relay) = &mut self.route {
            self.sending
                .rtp
                .send(Destination::Node(relay), Some(payload));
        }
        if let Peer::Stream(ends) = &mut self.peer {
            ends.tick_relayed(now);
        }
    }

    /// Whether [`Self::flush_sinks`] must follow the audio of this leg.
    pub(crate) fn has_sinks(&self) -> bool {
        self.has_track() || self.is_stream() || self.forks.has_taps()
    }

    /// Wakes the readers of the leg's track, stream and taps, if they have got audio.
    pub(crate) fn flush_sinks(&mut self) {
        if let Some(track) = &mut self.track {
            track.flush();
        }
        if let Peer::Stream(ends) = &mut self.peer {
            ends.flush();
        }
        self.forks.flush();
    }
}
