//! The leg of a stream: a phone without sockets and without a jitter buffer, whose frames are pulled when they are due.
//!
//! A *leg* is the audio of one participant, and a *stream* is a program, such as a bot behind a WebSocket. The leg's
//! `ends` are the source and the sink of that program's frames of 20 ms.

use std::time::Instant;

use super::{Leg, NOWHERE, Route};
use crate::LegId;
use crate::input::InputFrame;
use crate::relay::{Frame, Kind};
use crate::sender::{Destination, silence};
use crate::stream::{StreamAudio, StreamEnds};

impl Leg {
    /// A leg that sends and receives immediately.
    pub(crate) fn of_stream(id: LegId, ends: Box<StreamEnds>, now: Instant) -> Self {
        let mut leg = Self::without_sockets(id, ends.audio().codec(), NOWHERE, now);
        leg.ends = Some(ends);
        leg
    }

    pub(crate) fn is_stream(&self) -> bool {
        self.ends.is_some()
    }

    /// The stream's next 20 ms; `None` for other legs.
    pub(super) fn pull_frame(&mut self) -> Option<InputFrame> {
        // A muted stream is pulled too, so that its queue keeps its pace.
        let input = self.ends.as_mut()?.pull();
        Some(if self.receiving.is_muted() {
            InputFrame::Nothing
        } else {
            input
        })
    }

    /// Whether the payloads of this leg go to `listener` as they are, on a direct path.
    pub(super) fn passes_unchanged_to(&self, listener: &Self) -> bool {
        let has_pcmu_stream = [self, listener].iter().any(|leg| {
            let ends = leg.ends.as_ref();
            ends.is_some_and(|ends| ends.audio() == StreamAudio::Pcmu)
        });
        has_pcmu_stream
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
        if let Some(relay) = &mut self.relay {
            self.sending
                .rtp
                .send(Destination::Node(relay), Some(payload));
        }
        if let Some(ends) = &mut self.ends {
            ends.tick_relayed(now);
        }
    }

    /// Gives a frame of a room on another node to the stream.
    pub(super) fn forward_to_stream(&mut self, frame: &Frame, now: Instant) {
        let is_audio = self.route == Route::Relayed && frame.kind == Kind::Audio;
        let Some(ends) = self.ends.as_mut().filter(|_| is_audio) else {
            return;
        };
        let codec = frame.format.codec;
        let mut packet = frame.packet();
        // Between nodes, an empty payload represents silence.
        if packet.payload.is_empty() {
            packet.payload = silence(codec, 20);
        }
        ends.write_relayed(codec, &packet, now);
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
        if let Some(ends) = &mut self.ends {
            ends.flush();
        }
        self.forks.flush();
    }
}
