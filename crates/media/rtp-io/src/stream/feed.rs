//! Feeds a program's `FrameSink` from RTP packets. Frames of 20 ms are written as soon as they are in order, but the
//! sink must get 50 a second on average. The *lead* counts the frames written beyond that. In pauses, silence is added
//! while the lead is negative, and frames are left out while it is too large.

use std::time::Instant;

use tandem_rtp_proto::sdp::OpusPreferences;
use tandem_rtp_proto::{Codec, RtpPacket};

use super::writer::FrameWriter;
use super::{FrameSink, StreamAudio};
use crate::allowance::Allowance;
use crate::input::InputFrame;
use crate::reception::Reception;
use crate::side_decoder::PauseFinder;
use crate::transcoder::Transcoder;

/// The greatest lead, and so the most frames that are left out later: those that arrive at once after a stall of 2 s,
/// and those of a long packet.
const MAX_LEAD: i8 = 110;
/// The greatest negative lead, in frames: the time for which a jitter buffer waits for a silent sender.
const MAX_LAG: i8 = 10;

/// Twice real time, and 200 ms at once after a stall. A faster sender must not flood the sink.
type FrameAllowance = Allowance<2, 10>;

/// Turns packets of any codec and length into frames as they arrive, conceals losses, and fills pauses with silence.
pub(super) struct PacketFeed {
    reception: Option<Reception>,
    decoder: Transcoder,
    allowance: FrameAllowance,
    /// The frames that have been written, less those that the clock has asked for.
    lead: i8,
    /// `None` unless the sink has got more frames than time has passed, as after a stall.
    pauses: Option<Box<PauseFinder>>,
}

impl PacketFeed {
    pub(super) fn new() -> Self {
        Self {
            reception: None,
            decoder: Transcoder::new(Codec::Pcmu, OpusPreferences::default()),
            allowance: FrameAllowance::default(),
            lead: 0,
            pauses: None,
        }
    }

    /// Takes a packet, for [`Self::write_arrived`].
    pub(super) fn push(&mut self, codec: Codec, packet: &RtpPacket<'_>, now: Instant) {
        if codec != self.decoder.codec() {
            self.decoder.change(codec, OpusPreferences::default());
            self.reception = None;
        }
        let reception = self
            .reception
            .get_or_insert_with(|| Reception::new(codec, packet, now));
        reception.count(packet, now);
        let jitter = &mut reception.jitter;
        jitter.push(packet.header.timestamp, packet.payload, now);
    }

    /// Writes the frames that are next in order.
    pub(super) fn write_arrived(
        &mut self,
        writer: &mut FrameWriter,
        sink: &dyn FrameSink,
        now: Instant,
    ) {
        // Only `tick` gives up a frame without a successor. A late thread may still find its packet in the socket.
        while self.has_frames()
            && let Some(input) = self.next_frame(now)
        {
            self.write(&input, writer, sink);
        }
    }

    /// Processes 20 ms: writes the replacements of overdue frames, or silence in a pause.
    pub(super) fn tick(&mut self, writer: &mut FrameWriter, sink: &dyn FrameSink, now: Instant) {
        self.allowance.refill();
        self.lead = (self.lead - 1).max(-MAX_LAG);
        while let Some(input) = self.next_frame(now) {
            self.write(&input, writer, sink);
        }
        while self.lead < 0 && self.has_paused() {
            self.write(&InputFrame::Nothing, writer, sink);
        }
    }

    fn has_frames(&self) -> bool {
        let reception = self.reception.as_ref();
        reception.is_some_and(|reception| reception.jitter.has_frames())
    }

    fn has_paused(&self) -> bool {
        let reception = self.reception.as_ref();
        reception.is_none_or(|reception| !reception.jitter.has_stream())
    }

    fn next_frame(&mut self, now: Instant) -> Option<InputFrame> {
        if self.allowance.is_spent() {
            return None;
        }
        let input = self.reception.as_mut()?.jitter.pop_arrived(now)?.into();
        self.allowance.spend();
        Some(input)
    }

    /// Whether a frame belongs to a pause, and the sink has already got silence for its time.
    fn is_surplus(&mut self, input: &InputFrame) -> bool {
        let usual_lead = self.reception.as_ref().map_or(0, Reception::usual_lead);
        if self.lead <= usual_lead {
            self.pauses = None;
            return false;
        }
        PauseFinder::get_or_create(&mut self.pauses, self.decoder.codec()).is_pause(input)
    }

    fn write(&mut self, input: &InputFrame, writer: &mut FrameWriter, sink: &dyn FrameSink) {
        if self.is_surplus(input) {
            return;
        }
        self.lead = (self.lead + 1).min(MAX_LEAD);
        let audio = writer.audio();
        if audio == StreamAudio::Pcmu && self.decoder.codec() == Codec::Pcmu {
            return writer.write_payload(sink, self.decoder.forward(input).as_deref());
        }
        match self.decoder.decode(input, audio.codec().sample_rate()) {
            Some(frame) => writer.write_samples(sink, frame),
            None => writer.write_silence(sink),
        }
    }
}
