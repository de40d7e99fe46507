//! Decodes a peer's audio for a detector, beside the path on which that audio is forwarded or played.

use std::sync::Arc;
use std::time::Instant;

use tandem_audio::{Decoder, EDGE_FRAME, PcmFrame, SpeechDetector, level_below};
use tandem_rtp_proto::{Codec, JitterBuffer, Part, RtpPacket, opus_ms};

use crate::input::InputFrame;

/// The rate at which Opus is usually decoded, in hertz. It is the cheapest, and contains keys, beeps and speech.
pub(crate) const OPUS_RATE: u32 = 8_000;
/// The level of a missing frame, in dB below full scale.
const SILENCE_BELOW: u8 = 127;

/// Makes frames of 20 ms, without concealment.
pub(crate) struct SideDecoder {
    decoder: Decoder,
    /// The end of the last packet, if that did not fill a frame: octets of G.711 or G.722, or a part of Opus.
    octets: Vec<u8>,
    part: Option<Part>,
    /// Counts the Opus packets. The count identifies each packet to the decoder, in place of a timestamp.
    packets: i64,
}

impl SideDecoder {
    pub(crate) fn new(codec: Codec) -> Self {
        Self::with_opus_rate(codec, OPUS_RATE)
    }

    fn with_opus_rate(codec: Codec, opus_rate: u32) -> Self {
        let decoder = match codec {
            Codec::Opus => Decoder::opus(opus_rate),
            Codec::G722 | Codec::Pcmu | Codec::Pcma => Decoder::without_concealment(codec),
        };
        Self {
            decoder,
            octets: Vec::new(),
            part: None,
            packets: 0,
        }
    }

    pub(crate) fn codec(&self) -> Codec {
        self.decoder.codec()
    }

    /// In hertz.
    pub(crate) fn rate(&self) -> u32 {
        self.decoder.sample_rate()
    }

    /// `None` unless the frame has come from the peer.
    pub(crate) fn decode<'a>(
        &mut self,
        input: &InputFrame,
        samples: &'a mut [i16; EDGE_FRAME],
    ) -> Option<&'a [i16]> {
        match input {
            InputFrame::Payload(payload) => Some(self.decoder.decode(payload, samples)),
            InputFrame::Parts(parts) => Some(self.decoder.assemble(parts, samples)),
            InputFrame::Samples(_)
            | InputFrame::Lost
            | InputFrame::LostBefore(_)
            | InputFrame::Noise(_)
            | InputFrame::Nothing => None,
        }
    }

    /// Passes on the frames that a packet of any length completes. Packets are not reordered.
    pub(crate) fn decode_packet(&mut self, payload: &[u8], mut take: impl FnMut(&[i16])) {
        let mut samples = [0; EDGE_FRAME];
        if self.codec() != Codec::Opus {
            self.octets.extend_from_slice(payload);
            let (frames, rest) = self.octets.as_chunks::<{ Codec::FRAME_OCTETS }>();
            for frame in frames {
                take(self.decoder.decode(frame, &mut samples));
            }
            let used = self.octets.len() - rest.len();
            self.octets.drain(..used);
            return;
        }
        self.packets += 1;
        let octets = Arc::from(payload);
        for index in 0..usize::from(opus_ms(payload).unwrap_or(0) / 10) {
            let part = Part {
                octets: Arc::clone(&octets),
                at: self.packets,
                index,
            };
            match self.part.take() {
                Some(first) => take(self.decoder.assemble(&[first, part], &mut samples)),
                None => self.part = Some(part),
            }
        }
    }
}

/// Turns a peer's packets into a frame for every 20 ms.
///
/// It has a jitter buffer and a decoder of its own, because a gateway has neither for audio that it relays, and because
/// detectors must notice the silence of a peer that sends no packets.
pub(crate) struct SideStream {
    jitter: JitterBuffer,
    decoder: SideDecoder,
    opus_rate: u32,
    ssrc: Option<u32>,
}

impl SideStream {
    /// Opus is decoded at `opus_rate`, in hertz.
    pub(crate) fn new(codec: Codec, opus_rate: u32) -> Self {
        Self {
            jitter: JitterBuffer::new(codec),
            decoder: SideDecoder::with_opus_rate(codec, opus_rate),
            opus_rate,
            ssrc: None,
        }
    }

    /// Takes an audio packet. Its codec and its source may differ from those of the last one.
    pub(crate) fn push(&mut self, codec: Codec, packet: &RtpPacket<'_>, now: Instant) {
        if codec != self.decoder.codec() {
            *self = Self::new(codec, self.opus_rate);
        }
        if self.ssrc.replace(packet.header.ssrc) != Some(packet.header.ssrc) {
            self.reset();
        }
        self.jitter
            .push(packet.header.timestamp, packet.payload, now);
    }

    /// Drops the packets that wait.
    pub(crate) fn reset(&mut self) {
        self.jitter.reset();
    }

    /// The next 20 ms, which are silence while the peer sends nothing. `None` if they are lost.
    pub(crate) fn pop(&mut self, now: Instant) -> Option<PcmFrame> {
        let input = self.jitter.pop(now).into();
        if matches!(input, InputFrame::Lost | InputFrame::LostBefore(_)) {
            return None;
        }
        let mut samples = [0; EDGE_FRAME];
        let decoded = self.decoder.decode(&input, &mut samples);
        Some(decoded.map_or_else(|| self.silence(), PcmFrame::from))
    }

    pub(crate) fn silence(&self) -> PcmFrame {
        PcmFrame::silence(self.decoder.rate())
    }

    /// Whether a second frame should be taken in these 20 ms, to catch up after a stall.
    pub(crate) fn is_behind(&self, now: Instant) -> bool {
        self.jitter.is_behind(now)
    }
}

/// Finds the pauses in audio that is late. It exists only while there is delay to shed, because it decodes everything again.
pub(crate) struct PauseFinder {
    decoder: SideDecoder,
    detector: SpeechDetector,
}

impl PauseFinder {
    /// The finder in `kept`, which is created for a new codec.
    pub(crate) fn get_or_create(kept: &mut Option<Box<Self>>, codec: Codec) -> &mut Self {
        kept.take_if(|finder| finder.decoder.codec() != codec);
        kept.get_or_insert_with(|| {
            Box::new(Self {
                decoder: SideDecoder::new(codec),
                detector: SpeechDetector::default(),
            })
        })
    }

    /// Takes the next frame, and returns whether it can be left out.
    pub(crate) fn is_pause(&mut self, input: &InputFrame) -> bool {
        match self.decoder.decode(input, &mut [0; EDGE_FRAME]) {
            Some(samples) => self.detector.push(level_below(samples)),
            None => self.detector.push_generated(SILENCE_BELOW),
        }
        self.detector.is_pause()
    }

    /// Takes the next packet, and returns whether all of it can be left out.
    pub(crate) fn is_pause_packet(&mut self, payload: &[u8]) -> bool {
        let mut is_pause = self.detector.is_pause();
        self.decoder.decode_packet(payload, |samples| {
            self.detector.push(level_below(samples));
            is_pause &= self.detector.is_pause();
        });
        is_pause
    }
}
