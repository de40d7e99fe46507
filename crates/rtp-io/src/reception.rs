use std::net::SocketAddr;
use std::time::Instant;

use tandem_audio::{ComfortNoise, Decoder, DtmfDetector, EDGE_FRAME, LevelMeter};
use tandem_rtp_proto::{Codec, DtmfReceiver, JitterBuffer, ReceiveStats, RtpHeader, RtpPacket};

use crate::input::InputFrame;
use crate::voice_clock::VoiceClock;

/// Detects DTMF tones in a peer's audio.
pub(crate) struct InbandDtmf {
    decoder: Decoder,
    detector: DtmfDetector,
    /// The end of a relayed packet that did not fill a frame, as with packets of 10 or 30 ms.
    remainder: Vec<u8>,
    /// A detected key that has not been reported yet.
    pub(crate) found: Option<char>,
}

/// The receiving side of an RTP stream.
pub(crate) struct Reception {
    codec: Codec,
    pub(crate) stats: ReceiveStats,
    pub(crate) jitter: JitterBuffer,
    pub(crate) dtmf: DtmfReceiver,
    /// Comfort noise for the time in which the peer sends no audio.
    silence: Option<Box<Silence>>,
    /// The peer's level as stated in its packets.
    pub(crate) level: LevelMeter,
    pub(crate) voice_clock: VoiceClock,
    /// Sequence number and timestamp of the last audio or comfort noise packet.
    last: Option<(u16, u32)>,
    /// The last source reported with `MediaEvent::Latched`.
    pub(crate) reported_source: Option<SocketAddr>,
}

impl InbandDtmf {
    pub(crate) fn new(codec: Codec) -> Self {
        Self {
            decoder: Decoder::new(codec),
            detector: DtmfDetector::default(),
            remainder: Vec::new(),
            found: None,
        }
    }

    pub(crate) fn detect(&mut self, input: &InputFrame) {
        let rate = self.decoder.codec().sample_rate();
        let mut samples = [0; EDGE_FRAME];
        let input = match input {
            InputFrame::Payload(payload) => self.decoder.decode(payload, &mut samples),
            InputFrame::Parts(parts) => self.decoder.assemble(parts, &mut samples),
            InputFrame::Samples(_)
            | InputFrame::Lost
            | InputFrame::LostBefore(_)
            | InputFrame::Noise(_)
            | InputFrame::Nothing => return,
        };
        self.found = self.detector.detect(input, rate).or(self.found);
    }

    /// Examines a packet that is relayed to another node. These packets are not reordered here.
    pub(crate) fn detect_in_packet(&mut self, packet: &[u8]) {
        if self.decoder.codec() == Codec::Opus {
            let mut samples = [0; EDGE_FRAME];
            let input = self.decoder.decode(packet, &mut samples);
            self.found = self.detector.detect(input, 48_000).or(self.found);
            return;
        }
        self.remainder.extend_from_slice(packet);
        while let Some(frame) = self.remainder.first_chunk().copied() {
            self.remainder.drain(..Codec::FRAME_OCTETS);
            self.detect(&InputFrame::Payload(frame));
        }
    }
}

/// A silence that the peer has announced with a comfort noise packet (RFC 3389).
struct Silence {
    noise: ComfortNoise,
    /// The peer has sent audio again, which is still in the jitter buffer.
    is_over: bool,
}

impl Reception {
    pub(crate) fn new(codec: Codec, first: &RtpPacket<'_>, now: Instant) -> Self {
        let header = first.header;
        Self {
            codec,
            stats: ReceiveStats::new(header.ssrc, codec.clock(), header.sequence, now),
            jitter: JitterBuffer::new(codec),
            dtmf: DtmfReceiver::default(),
            silence: None,
            level: LevelMeter::default(),
            voice_clock: VoiceClock::default(),
            last: None,
            reported_source: None,
        }
    }

    /// Continues with another codec.
    pub(crate) fn change(&mut self, codec: Codec) {
        self.codec = codec;
        self.jitter = JitterBuffer::new(codec);
        self.silence = None;
        self.last = None;
    }

    /// Handles a comfort noise packet.
    pub(crate) fn receive_noise(&mut self, header: RtpHeader, payload: &[u8]) {
        self.last = Some((header.sequence, header.timestamp));
        match &mut self.silence {
            Some(silence) => {
                silence.noise.change(payload);
                silence.is_over = false;
            }
            None => {
                let noise = ComfortNoise::new(payload);
                let is_over = false;
                self.silence = Some(Box::new(Silence { noise, is_over }));
            }
        }
    }

    /// Whether comfort noise is playing.
    pub(crate) fn is_silent(&self) -> bool {
        self.silence.is_some()
    }

    /// Handles an audio packet. Returns whether it follows a pause of the peer, so that nothing between was lost.
    pub(crate) fn resume(&mut self, header: RtpHeader) -> bool {
        if let Some(silence) = &mut self.silence {
            silence.is_over = true;
        }
        let number = (header.sequence, header.timestamp);
        let Some((sequence, timestamp)) = self.last.replace(number) else {
            return false;
        };
        let is_next = header.sequence == sequence.wrapping_add(1);
        let ticks = header.timestamp.wrapping_sub(timestamp);
        // A packet has at most 60 ms, or 120 ms of Opus. A larger step of the timestamp is a pause.
        is_next && ticks > 6 * u32::from(self.codec.frame_ticks())
    }

    /// Replaces missing audio by comfort noise while the peer is silent.
    pub(crate) fn fill_silence(&mut self, input: InputFrame) -> InputFrame {
        let Some(silence) = &mut self.silence else {
            return input;
        };
        match input {
            InputFrame::Lost | InputFrame::LostBefore(_) | InputFrame::Nothing => {
                let mut samples = Box::new([0; EDGE_FRAME]);
                silence
                    .noise
                    .fill(&mut samples[..self.codec.frame_samples()]);
                InputFrame::Noise(samples)
            }
            InputFrame::Payload(_)
            | InputFrame::Parts(_)
            | InputFrame::Samples(_)
            | InputFrame::Noise(_) => {
                if silence.is_over {
                    self.silence = None;
                }
                input
            }
        }
    }

    fn new_stats(&self, first: RtpHeader, now: Instant) -> ReceiveStats {
        ReceiveStats::new(first.ssrc, self.codec.clock(), first.sequence, now)
    }

    /// Counts a packet. If it begins a new stream, returns the number of packets lost in the previous one.
    pub(crate) fn count(&mut self, packet: &RtpPacket<'_>, now: Instant) -> u64 {
        let header = packet.header;
        let mut lost_before = 0;
        if self.stats.ssrc() != header.ssrc {
            lost_before = u64::from(self.stats.lost());
            self.stats = self.new_stats(header, now);
            self.jitter.reset();
            self.silence = None;
            self.last = None;
        }
        self.stats.receive(header.sequence, header.timestamp, now);
        lost_before
    }
}

#[cfg(test)]
mod tests {
    use tandem_audio::{Encoder, Signal, SignalTone};

    use super::*;

    #[test]
    fn tones_in_relayed_packets_of_10_ms() {
        let mut tone = SignalTone::new(Signal::Key('5'), 8_000);
        let mut encoder = Encoder::new(Codec::Pcmu);
        let mut inband = InbandDtmf::new(Codec::Pcmu);
        for number in 0..10 {
            let mut samples = [0; 160];
            let mut payload = [0; Codec::FRAME_OCTETS];
            if number < 5 {
                tone.fill(&mut samples);
            }
            encoder.encode(&samples, &mut payload);
            payload
                .chunks(80)
                .for_each(|packet| inband.detect_in_packet(packet));
        }
        assert_eq!(inband.found, Some('5'));
    }
}
