//! Detectors in a peer's audio: speech, utterances, DTMF keys, and the greeting of an answering machine with its beep.

use std::time::{Duration, Instant};

use tandem_audio::{BeepDetector, DtmfDetector, EDGE_FRAME, MachineDetector};
use tandem_model::{AnsweredBy, MachineDetection, SpeechEvent, VoiceRole};
use tandem_rtp_proto::{Codec, RtpPacket};

use crate::input::InputFrame;
use crate::listener::{ListenRequest, Listener};
use crate::player::SoundFrame;
use crate::side_decoder::{OPUS_RATE, SideDecoder, SideStream};
use crate::speech::{LegSpeech, MixSpeech};

/// Missing frames that end a key, because some senders leave out the silence between two. Fewer were probably lost.
const PAUSE_FRAMES: u8 = 3;
/// How long audio stays withheld after a sensitive input, and after a key that is still held then.
/// An application ends an input when the last key begins.
const SENSITIVE_TAIL: Duration = Duration::from_millis(300);

/// The detectors of a call. Most calls have none, so all are behind one pointer.
#[derive(Default)]
pub(crate) struct Detectors(Option<Box<Active>>);

#[derive(Default)]
struct Active {
    dtmf: Option<Box<InbandDtmf>>,
    greeting: Option<Box<GreetingListener>>,
    listener: Option<Box<Listener>>,
    speech: LegSpeech,
    sensitivity: Option<Sensitivity>,
}

/// How long the peer's audio may give a secret away.
enum Sensitivity {
    During,
    Until(Instant),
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

/// The results of the greeting's detectors for one frame.
#[derive(Default)]
pub(crate) struct Greeting {
    pub(crate) has_beeped: bool,
    pub(crate) answered_by: Option<AnsweredBy>,
}

/// Listens for an answering machine, and for its beep.
struct GreetingListener {
    stream: SideStream,
    /// With the time at which it gives up.
    beep: Option<(BeepDetector, Instant)>,
    machine: Option<MachineDetector>,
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

    pub(crate) fn set_sensitive(&mut self, is_sensitive: bool, now: Instant) {
        if is_sensitive && let Some(listener) = self.listener() {
            listener.cancel();
        }
        self.0.get_or_insert_default().sensitivity = Some(if is_sensitive {
            Sensitivity::During
        } else {
            Sensitivity::Until(now + SENSITIVE_TAIL)
        });
    }

    /// Whether audio is withheld for a sensitive input, as of the last packet.
    pub(crate) fn is_sensitive(&self) -> bool {
        self.0
            .as_ref()
            .is_some_and(|active| active.sensitivity.is_some())
    }

    /// Takes each packet. Ends the time after a sensitive input when it is over, or prolongs it while a key is held.
    pub(crate) fn follow_sensitive_tail(&mut self, is_telephone_event: bool, now: Instant) {
        let Some(active) = &mut self.0 else { return };
        let Some(Sensitivity::Until(end)) = &mut active.sensitivity else {
            return;
        };
        let has_tone = active
            .dtmf
            .as_ref()
            .is_some_and(|dtmf| dtmf.detector.is_key_held());
        if now >= *end {
            active.sensitivity = None;
        } else if is_telephone_event || has_tone {
            *end = now + SENSITIVE_TAIL;
        }
    }

    /// Whether a detector needs frames before the peer's first packet, because it counts time in them. The detector of
    /// beeps, which every callee has, does not.
    pub(crate) fn needs_frames(&self) -> bool {
        self.0.as_ref().is_some_and(|active| {
            let greeting = active.greeting.as_ref();
            greeting.is_some_and(|greeting| greeting.machine.is_some())
                || active.listener.is_some()
                || active.speech.is_followed()
        })
    }

    pub(crate) fn set_role(&mut self, role: VoiceRole) {
        self.0.get_or_insert_default().speech.set_role(role);
    }

    pub(crate) fn speech(&mut self) -> Option<&mut LegSpeech> {
        Some(&mut self.0.as_mut()?.speech)
    }

    /// See [`LegSpeech::tick`].
    pub(crate) fn tick_speech(&mut self, mix: &MixSpeech, report: impl FnMut(SpeechEvent)) {
        if mix.has_agent() || self.0.is_some() {
            self.0.get_or_insert_default().speech.tick(mix, report);
        }
    }

    pub(crate) fn listen(&mut self, request: ListenRequest, codec: Codec) {
        self.0
            .get_or_insert_default()
            .listener
            .get_or_insert_default()
            .start(request, codec);
    }

    pub(crate) fn stop_listening(&mut self) {
        if let Some(listener) = self.listener() {
            listener.stop();
        }
    }

    pub(crate) fn listener(&mut self) -> Option<&mut Listener> {
        self.0.as_mut()?.listener.as_deref_mut()
    }

    /// See [`Listener::tick`].
    pub(crate) fn tick_listener(&mut self, prompt: Option<SoundFrame>, now: Instant) {
        if prompt.is_some() || self.listener().is_some() {
            let listener = &mut self.0.get_or_insert_default().listener;
            listener.get_or_insert_default().tick(prompt, now);
            listener.take_if(|listener| listener.is_idle());
        }
    }

    /// Listens for one beep, for this long.
    pub(crate) fn await_beep(&mut self, codec: Codec, duration: Duration, now: Instant) {
        self.start_greeting(codec).beep = Some((BeepDetector::default(), now + duration));
    }

    pub(crate) fn detect_machine(&mut self, codec: Codec, settings: MachineDetection) {
        self.start_greeting(codec).machine = Some(MachineDetector::new(settings));
    }

    fn start_greeting(&mut self, codec: Codec) -> &mut GreetingListener {
        let active = self.0.get_or_insert_default();
        active
            .greeting
            .get_or_insert_with(|| Box::new(GreetingListener::new(codec)))
    }

    /// Continues with another codec.
    pub(crate) fn change(&mut self, codec: Codec) {
        if let Some(dtmf) = self.dtmf() {
            *dtmf = InbandDtmf::new(codec);
        }
    }

    /// Takes an audio packet of the peer, for its greeting.
    pub(crate) fn push(&mut self, codec: Codec, packet: &RtpPacket<'_>, now: Instant) {
        if let Some(listener) = self.greeting() {
            listener.stream.push(codec, packet, now);
        }
    }

    /// Examines the next 20 ms. Each result is returned once.
    pub(crate) fn poll_greeting(&mut self, now: Instant) -> Greeting {
        let mut greeting = Greeting::default();
        let Some(active) = &mut self.0 else {
            return greeting;
        };
        if let Some(listener) = &mut active.greeting {
            listener.examine_frame(&mut greeting, now);
            if listener.stream.is_behind(now) {
                listener.examine_frame(&mut greeting, now);
            }
        }
        active
            .greeting
            .take_if(|listener| listener.beep.is_none() && listener.machine.is_none());
        greeting
    }

    fn greeting(&mut self) -> Option<&mut GreetingListener> {
        self.0.as_mut()?.greeting.as_deref_mut()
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
        self.next_timestamp = None;
        if std::mem::take(&mut self.missing_frames) >= PAUSE_FRAMES {
            self.detector = DtmfDetector::default();
        }
        let found = self.detector.detect(samples, self.decoder.rate());
        self.found = found.or(self.found);
    }

    /// Examines a packet that is withheld, or relayed to another node. These packets are not reordered here.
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

impl GreetingListener {
    fn new(codec: Codec) -> Self {
        Self {
            stream: SideStream::new(codec, OPUS_RATE),
            beep: None,
            machine: None,
        }
    }

    fn examine_frame(&mut self, greeting: &mut Greeting, now: Instant) {
        self.beep.take_if(|(_, until)| now >= *until);
        // A lost frame must not end a tone.
        let Some(frame) = self.stream.pop(now) else {
            return;
        };
        let rate = frame.rate();
        greeting.has_beeped |= self
            .beep
            .take_if(|(beep, _)| beep.detect(&frame, rate))
            .is_some();
        if let Some(result) = self
            .machine
            .as_mut()
            .and_then(|machine| machine.detect(frame))
        {
            self.machine = None;
            greeting.answered_by = Some(result);
        }
    }
}

#[cfg(test)]
mod tests {
    use tandem_audio::tone::Sine;
    use tandem_audio::{Encoder, Signal, SignalTone};
    use tandem_rtp_proto::RtpHeader;

    use super::*;

    const FRAME: Duration = Duration::from_millis(20);

    #[test]
    fn key_that_is_held_across_the_stop_stays_unheard() {
        let stop = Instant::now();
        let mut detectors = Detectors::default();
        detectors.set_sensitive(false, stop);
        let mut is_withheld = |millis, is_key_held| {
            detectors.follow_sensitive_tail(is_key_held, stop + Duration::from_millis(millis));
            detectors.is_sensitive()
        };

        assert!(
            (0..1_500)
                .step_by(20)
                .all(|millis| is_withheld(millis, true))
        );
        assert!(is_withheld(1_700, false));
        assert!(!is_withheld(1_800, false));
        assert!(!is_withheld(1_900, true));
    }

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
                detectors.push(codec, &RtpPacket { header, payload }, now);
            }
            detectors.poll_greeting(now).has_beeped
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
