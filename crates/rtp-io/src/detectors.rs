//! Detectors for tones in a peer's audio.

use std::time::{Duration, Instant};

use tandem_audio::{BeepDetector, Decoder, EDGE_FRAME};
use tandem_rtp_proto::{Codec, Frame, JitterBuffer, RtpPacket};

use crate::reception::InbandDtmf;

/// The rate at which Opus is decoded, in hertz. It is the cheapest, and contains every beep.
const OPUS_RATE: u32 = 8_000;

/// The detectors of a leg. Most legs have none, so they share one pointer.
#[derive(Default)]
pub(crate) struct Detectors(Option<Box<Active>>);

#[derive(Default)]
struct Active {
    dtmf: Option<Box<InbandDtmf>>,
    beep: Option<Box<BeepListener>>,
}

/// Listens for the beep of an answering machine.
///
/// It has a jitter buffer and a decoder of its own, because a gateway has neither for audio that it relays, and because
/// it must notice the silence of a peer that sends no packets after its beep.
struct BeepListener {
    jitter: JitterBuffer,
    decoder: Decoder,
    detector: BeepDetector,
    until: Instant,
    ssrc: Option<u32>,
}

impl Detectors {
    pub(crate) fn with_dtmf(codec: Codec) -> Self {
        Self(Some(Box::new(Active {
            dtmf: Some(Box::new(InbandDtmf::new(codec))),
            beep: None,
        })))
    }

    pub(crate) fn dtmf(&mut self) -> Option<&mut InbandDtmf> {
        self.0.as_mut()?.dtmf.as_deref_mut()
    }

    /// Listens for one beep, for this long.
    pub(crate) fn await_beep(&mut self, codec: Codec, duration: Duration, now: Instant) {
        let listener = BeepListener::new(codec, now + duration);
        self.0.get_or_insert_default().beep = Some(Box::new(listener));
    }

    /// Continues with another codec.
    pub(crate) fn change(&mut self, codec: Codec) {
        if let Some(dtmf) = self.dtmf() {
            *dtmf = InbandDtmf::new(codec);
        }
        if let Some(listener) = self.beep() {
            *listener = BeepListener::new(codec, listener.until);
        }
    }

    /// Takes an audio packet of the peer.
    pub(crate) fn push(&mut self, packet: &RtpPacket<'_>, now: Instant) {
        let Some(listener) = self.beep() else { return };
        if listener.ssrc.replace(packet.header.ssrc) != Some(packet.header.ssrc) {
            listener.jitter.reset();
        }
        listener
            .jitter
            .push(packet.header.timestamp, packet.payload, now);
    }

    /// Examines the next 20 ms. Returns `true` once, if the awaited beep has ended.
    pub(crate) fn poll_beep(&mut self, now: Instant) -> bool {
        let Some(active) = &mut self.0 else {
            return false;
        };
        active.beep.take_if(|listener| now >= listener.until);
        active
            .beep
            .take_if(|listener| listener.hears_beep(now))
            .is_some()
    }

    fn beep(&mut self) -> Option<&mut BeepListener> {
        self.0.as_mut()?.beep.as_deref_mut()
    }
}

impl BeepListener {
    fn new(codec: Codec, until: Instant) -> Self {
        Self {
            jitter: JitterBuffer::new(codec),
            decoder: match codec {
                Codec::Opus => Decoder::opus(OPUS_RATE),
                Codec::G722 | Codec::Pcmu | Codec::Pcma => Decoder::without_concealment(codec),
            },
            detector: BeepDetector::default(),
            until,
            ssrc: None,
        }
    }

    fn hears_beep(&mut self, now: Instant) -> bool {
        let mut samples = [0; EDGE_FRAME];
        let frame = match self.jitter.pop(now) {
            Frame::Packet(payload) => self.decoder.decode(payload, &mut samples),
            Frame::Parts(parts) => self.decoder.assemble(&parts, &mut samples),
            // A lost frame must not end a tone.
            Frame::Lost | Frame::LostBefore(_) => return false,
            Frame::Empty => &[],
        };
        self.detector.detect(frame, self.decoder.sample_rate())
    }
}

#[cfg(test)]
mod tests {
    use tandem_audio::Encoder;
    use tandem_audio::tone::Sine;
    use tandem_rtp_proto::RtpHeader;

    use super::*;

    const FRAME: Duration = Duration::from_millis(20);

    /// The beeps that are reported in 2 s, if the peer sends only these frames of a tone, and no silence.
    fn beeps(codec: Codec, listens: Duration, is_sent: impl Fn(u16) -> bool) -> usize {
        let start = Instant::now();
        let mut detectors = Detectors::default();
        detectors.await_beep(codec, listens, start);
        let mut sine = Sine::new(1_000.0, codec.sample_rate(), 8_000);
        let mut encoder = Encoder::new(codec);
        let hears_beep = |sequence: &u16| {
            let now = start + FRAME * u32::from(*sequence);
            let mut samples = vec![0; codec.frame_samples()];
            let mut payload = [0; Codec::FRAME_OCTETS];
            sine.fill(&mut samples);
            let length = encoder.encode(&samples, &mut payload);
            let header = RtpHeader {
                marker: false,
                payload_type: codec.payload_type(),
                sequence: *sequence,
                timestamp: u32::from(*sequence) * u32::from(codec.frame_ticks()),
                ssrc: 1,
            };
            if is_sent(*sequence) {
                let payload = &payload[..length];
                detectors.push(&RtpPacket { header, payload }, now);
            }
            detectors.poll_beep(now)
        };
        (0..100).filter(hears_beep).count()
    }

    #[test]
    fn beep_ends_when_packets_stop() {
        for codec in Codec::ALL {
            assert_eq!(
                beeps(codec, FRAME * 100, |frame| frame < 20),
                1,
                "{codec:?}"
            );
        }
    }

    #[test]
    fn only_the_first_beep_is_reported() {
        assert_eq!(beeps(Codec::Pcmu, FRAME * 100, |frame| frame % 50 < 20), 1);
    }

    #[test]
    fn lost_packets_end_no_tone() {
        assert_eq!(beeps(Codec::Pcmu, FRAME * 100, |frame| frame % 20 < 16), 0);
    }

    #[test]
    fn late_beep_is_ignored() {
        assert_eq!(
            beeps(Codec::Pcmu, FRAME * 40, |frame| (50..70).contains(&frame)),
            0
        );
    }
}
