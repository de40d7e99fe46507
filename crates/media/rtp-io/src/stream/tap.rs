use std::sync::Weak;
use std::time::Instant;

use tandem_rtp_proto::{Codec, RtpPacket};

use super::feed::PacketFeed;
use super::writer::FrameWriter;
use super::{FrameSink, StreamAudio};

/// Copies one direction of a call's audio to a program, as frames of 20 ms. It works on packets, so the audio of the
/// call keeps its path.
pub(crate) struct Tap {
    sink: Weak<dyn FrameSink>,
    feed: PacketFeed,
    writer: FrameWriter,
}

impl Tap {
    pub(crate) fn new(audio: StreamAudio, sink: Weak<dyn FrameSink>) -> Self {
        Self {
            sink,
            feed: PacketFeed::new(),
            writer: FrameWriter::new(audio),
        }
    }

    pub(crate) fn has_ended(&self) -> bool {
        self.sink.strong_count() == 0
    }

    pub(crate) fn push(&mut self, codec: Codec, packet: &RtpPacket<'_>, now: Instant) {
        if let Some(sink) = self.sink.upgrade() {
            self.feed.push(codec, packet, now);
            self.feed.write_arrived(&mut self.writer, &*sink, now);
        }
    }

    /// Called every 20 ms.
    pub(crate) fn tick(&mut self, now: Instant) {
        if let Some(sink) = self.sink.upgrade() {
            self.feed.tick(&mut self.writer, &*sink, now);
        }
    }

    pub(crate) fn flush(&mut self) {
        if let Some(sink) = self.sink.upgrade() {
            self.writer.flush(&*sink);
        }
    }
}
