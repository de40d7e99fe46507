//! A *stream* is a program, such as a bot, that takes part in a room like a phone. Its *leg* (its audio on a media
//! thread) pulls the program's frames of 20 ms from a source, and writes the room's frames to a sink.

use std::sync::Arc;
use std::time::Instant;

use tandem_audio::{PcmFrame, RateConverter};
use tandem_rtp_proto::Codec;

use super::feed::PacketFeed;
use super::writer::FrameWriter;
use super::{FrameSink, FrameSource, MAX_FRAME_LEN, PCMU_SILENCE, StreamAudio};
use crate::event::MediaEvents;
use crate::input::InputFrame;
use crate::relay::{Frame, Kind};
use crate::sender::silence;

/// The source and the sink that a stream's leg has in place of sockets.
pub(crate) struct StreamEnds {
    source: Arc<dyn FrameSource>,
    /// Raises 24 kHz to the rate of Opus, which tracks and mixes can have.
    converter: RateConverter,
    sink: Arc<dyn FrameSink>,
    writer: FrameWriter,
    /// Orders the packets of a room on another node. `None` until there is one.
    relayed: Option<Box<PacketFeed>>,
    /// The engine's own receiver would take the leg's events for those of a call.
    events: Arc<dyn MediaEvents>,
}

impl StreamEnds {
    pub(crate) fn new(
        audio: StreamAudio,
        sink: Arc<dyn FrameSink>,
        source: Arc<dyn FrameSource>,
        events: Arc<dyn MediaEvents>,
    ) -> Self {
        Self {
            source,
            converter: RateConverter::default(),
            sink,
            writer: FrameWriter::new(audio),
            relayed: None,
            events,
        }
    }

    pub(crate) fn audio(&self) -> StreamAudio {
        self.writer.audio()
    }

    pub(crate) fn events(&self) -> &Arc<dyn MediaEvents> {
        &self.events
    }

    /// Takes the next 20 ms from the source.
    pub(crate) fn pull(&mut self) -> InputFrame {
        let input = match self.audio() {
            StreamAudio::Pcmu => self.pull_pcmu(),
            StreamAudio::Linear(_) => self.pull_linear(),
        };
        input.unwrap_or(InputFrame::Nothing)
    }

    fn pull_pcmu(&self) -> Option<InputFrame> {
        let mut payload = [PCMU_SILENCE; Codec::FRAME_OCTETS];
        let has_frame = self.source.next_frame(&mut payload);
        has_frame.then_some(InputFrame::Payload(payload))
    }

    fn pull_linear(&mut self) -> Option<InputFrame> {
        let audio = self.audio();
        let mut octets = [0; MAX_FRAME_LEN];
        if !self.source.next_frame(&mut octets[..audio.frame_len()]) {
            return None;
        }
        let mut frame = Box::new(PcmFrame::silence(audio.rate()));
        for (sample, pair) in frame.iter_mut().zip(octets.as_chunks().0) {
            *sample = i16::from_le_bytes(*pair);
        }
        self.converter
            .convert(&mut frame, audio.codec().sample_rate());
        Some(InputFrame::Samples(frame))
    }

    /// Gives the sink 20 ms in [`StreamAudio::codec`]; `None` is silence.
    pub(crate) fn write_payload(&mut self, payload: Option<&[u8]>) {
        self.writer.write_payload(&*self.sink, payload);
    }

    /// Gives the sink 20 ms at any rate.
    pub(crate) fn write_samples(&mut self, frame: PcmFrame) {
        self.writer.write_samples(&*self.sink, frame);
    }

    /// Gives the sink a frame of a room on another node, if it is audio.
    pub(crate) fn write_relayed(&mut self, frame: &Frame, now: Instant) {
        if frame.kind != Kind::Audio {
            return;
        }
        let codec = frame.format.codec;
        let mut packet = frame.packet();
        // Between nodes, an empty payload represents silence.
        if packet.payload.is_empty() {
            packet.payload = silence(codec, 20);
        }
        let feed = feed(&mut self.relayed);
        feed.push(codec, &packet, now);
        feed.write_arrived(&mut self.writer, &*self.sink, now);
    }

    /// Processes 20 ms in a room on another node, whose packets may be missing.
    pub(crate) fn tick_relayed(&mut self, now: Instant) {
        feed(&mut self.relayed).tick(&mut self.writer, &*self.sink, now);
    }

    pub(crate) fn flush(&mut self) {
        self.writer.flush(&*self.sink);
    }
}

fn feed(kept: &mut Option<Box<PacketFeed>>) -> &mut PacketFeed {
    kept.get_or_insert_with(|| Box::new(PacketFeed::new()))
}
