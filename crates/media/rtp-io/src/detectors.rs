//! Detectors for tones in a peer's audio: DTMF keys, and the beep of an answering machine.

use std::time::{Duration, Instant};

use tandem_audio::{BeepDetector, DtmfDetector, EDGE_FRAME};
use tandem_rtp_proto::{Codec, JitterBuffer, RtpPacket};

use crate::input::InputFrame;
use crate::side_decoder::SideDecoder;

/// Missing frames that end a key, because some senders leave out the silence between two. Fewer were probably lost.
const PAUSE_FRAMES: u8 = 3;

/// The detectors of a call. Most calls have none, so both detectors are behind one pointer.
#[derive(Default)]
pub(crate) struct Detectors(Option<Box<Active>>);

#[derive(Default)]
struct Active {
    dtmf: Option<Box<InbandDtmf>>,
    beep: Option<Box<BeepListener>>,
}

/// Detects DTMF tones in a peer's audio.
pub(crate) struct InbandDtmf {
    decoder: SideDecoder,
    detector: DtmfDetector,
    /// The frames that have been missing in a row.
    missing_frames: u8,
    /// The timestamp after the last relayed packet.
    next_timestamp: Option<u32>,
    /// A detected key that has not been reported yet.
    pub(crate) found: Option<char>,
}

/// Listens for the beep of an answering machine.
///
/// It has a jitter buffer and a decoder of its own, because a gateway has neither for audio that it relays, and because
/// it must notice the silence of a peer that sends no packets after its beep.
struct BeepListener {
    jitter: JitterBuffer,
    decoder: SideDecoder,
    detector: BeepDetector,
    until: Instant,
    ssrc: Option<u32>,
}

impl Detectors {
    /// Begins or ends the detection of keys.
    pub(crate) fn set_dtmf(&mut self, is_wanted: bool, codec: Codec) {
        if is_wanted != self.dtmf().is_some() {
            self.0.get_or_insert_default().dtmf =
                is_wanted.then(|| Box::new(InbandDtmf::new(codec)));
        }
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

impl InbandDtmf {
    fn new(codec: Codec) -> Self {
        Self {
            decoder: SideDecoder::new(codec),
            detector: DtmfDetector::default(),
            missing_frames: 0,
            next_timestamp: None,
            found: None,
        }
    }

    pub(crate) fn detect(&mut self, input: &InputFrame) {
        let mut samples = [0; EDGE_FRAME];
        let Some(samples) = self.decoder.decode(input, &mut samples) else {
            self.missing_frames = self.missing_frames.saturating_add(1);
            return;
        };
        if std::mem::take(&mut self.missing_frames) >= PAUSE_FRAMES {
            self.detector = DtmfDetector::default();
        }
        let found = self.detector.detect(samples, self.decoder.rate());
        self.found = found.or(self.found);
    }

    /// Examines a packet that is relayed to another node. These packets are not reordered here.
    pub(crate) fn detect_in_packet(&mut self, packet: &RtpPacket<'_>) {
        let codec = self.decoder.codec();
        let timestamp = packet.header.timestamp;
        let end = timestamp.wrapping_add(codec.payload_ticks(packet.payload).unwrap_or(0));
        let expected = self.next_timestamp.replace(end).unwrap_or(timestamp);
        let gap = timestamp.wrapping_sub(expected).cast_signed();
        if gap >= i32::from(PAUSE_FRAMES) * i32::from(codec.frame_ticks()) {
            self.detector = DtmfDetector::default();
        }
        let rate = self.decoder.rate();
        self.decoder.decode_packet(packet.payload, |samples| {
            self.found = self.detector.detect(samples, rate).or(self.found);
        });
    }
}

impl BeepListener {
    fn new(codec: Codec, until: Instant) -> Self {
        Self {
            jitter: JitterBuffer::new(codec),
            decoder: SideDecoder::new(codec),
            detector: BeepDetector::default(),
            until,
            ssrc: None,
        }
    }

    /// Examines the next 20 ms, and returns whether a beep has ended. After a stall, this takes two frames at a time
    /// until it has caught up.
    fn hears_beep(&mut self, now: Instant) -> bool {
        self.examine_frame(now) || (self.jitter.is_behind(now) && self.examine_frame(now))
    }

    fn examine_frame(&mut self, now: Instant) -> bool {
        let input = self.jitter.pop(now).into();
        // A lost frame must not end a tone.
        if matches!(input, InputFrame::Lost | InputFrame::LostBefore(_)) {
            return false;
        }
        let mut samples = [0; EDGE_FRAME];
        let frame = self.decoder.decode(&input, &mut samples);
        self.detector
            .detect(frame.unwrap_or_default(), self.decoder.rate())
    }
}

#[cfg(test)]
mod tests {
    use tandem_audio::tone::Sine;
    use tandem_audio::{Encoder, Signal, SignalTone};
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

    /// 100 ms of the key 5 in PCMU.
    fn key() -> [[u8; Codec::FRAME_OCTETS]; 5] {
        let mut tone = SignalTone::new(Signal::Key('5'), 8_000);
        std::array::from_fn(|_| {
            let mut samples = [0; 160];
            let mut payload = [0; Codec::FRAME_OCTETS];
            tone.fill(&mut samples);
            Encoder::new(Codec::Pcmu).encode(&samples, &mut payload);
            payload
        })
    }

    #[test]
    fn key_repeats_after_a_pause_without_frames() {
        let mut inband = InbandDtmf::new(Codec::Pcmu);
        for (missing, found) in [(0, Some('5')), (2, None), (3, Some('5'))] {
            (0..missing).for_each(|_| inband.detect(&InputFrame::Lost));
            for payload in key() {
                inband.detect(&InputFrame::Payload(payload));
            }
            assert_eq!(inband.found.take(), found, "{missing}");
        }
    }

    #[test]
    fn key_repeats_in_relayed_packets_of_10_ms() {
        let mut inband = InbandDtmf::new(Codec::Pcmu);
        for (first, found) in [(0_u32, Some('5')), (960, None), (2_400, Some('5'))] {
            for (payload, timestamp) in key().concat().chunks(80).zip((first..).step_by(80)) {
                let header = RtpHeader {
                    marker: false,
                    payload_type: 0,
                    sequence: 0,
                    timestamp,
                    ssrc: 1,
                };
                inband.detect_in_packet(&RtpPacket { header, payload });
            }
            assert_eq!(inband.found.take(), found, "{first}");
        }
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
