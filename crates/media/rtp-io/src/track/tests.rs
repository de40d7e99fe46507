use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering};

use tandem_audio::{Decoder, EDGE_FRAME, Encoder, PcmFrame, Prompt, RateConverter, level_below};
use tandem_rtp_proto::RtpHeader;

use super::*;

const CODECS: [Codec; 3] = [Codec::Pcmu, Codec::Pcma, Codec::G722];

#[derive(Default)]
struct Subscribers {
    needs_opus: AtomicBool,
    packets: Mutex<Vec<TrackPacket>>,
}

impl TrackSink for Subscribers {
    fn needs_opus(&self, _: Codec) -> bool {
        self.needs_opus.load(Ordering::Relaxed)
    }

    fn track_packet(&self, packet: TrackPacket) {
        self.packets.lock().expect("no panic").push(packet);
    }
}

/// The track of a phone, in simulated time.
struct Phone {
    codec: Codec,
    track: TrackOutput,
    subscribers: Arc<Subscribers>,
    ssrc: u32,
    now: Instant,
}

impl Phone {
    fn new(codec: Codec) -> Self {
        let subscribers = Arc::new(Subscribers::default());
        Self {
            codec,
            track: TrackOutput::new(subscribers.clone()),
            subscribers,
            ssrc: 7,
            now: Instant::now(),
        }
    }

    fn send(&mut self, sequence: u16, frame: u32, payload: &[u8]) {
        let header = RtpHeader {
            marker: false,
            payload_type: self.codec.payload_type(),
            sequence,
            timestamp: frame * 160,
            ssrc: self.ssrc,
        };
        let packet = RtpPacket { header, payload };
        self.track.forward(self.codec, &packet, self.now);
    }

    /// Sends packets with these sequence numbers and timestamps, in frames, every 20 ms.
    fn send_all(&mut self, packets: &[(u16, u32)]) {
        for (sequence, frame) in packets {
            self.send(*sequence, *frame, &[0x55; 160]);
            self.pass_frame();
        }
    }

    fn decoded(&mut self, frame: PcmFrame) {
        let voice = Voice {
            level_below: level_below(&frame),
            frame,
            at: self.now,
        };
        self.track.send_voice(self.codec, &voice, self.now);
    }

    fn pass_frame(&mut self) {
        self.now += FRAME;
        self.track.tick(self.now);
    }

    fn take_packets(&self) -> Vec<TrackPacket> {
        std::mem::take(&mut self.subscribers.packets.lock().expect("no panic"))
    }

    /// Sequence numbers and timestamps, in frames, from the first packet on.
    fn numbers(&self) -> Vec<(u16, u32)> {
        let packets = self.take_packets();
        let since_first = |packet: &TrackPacket| {
            let sequence = packet.sequence.wrapping_sub(packets[0].sequence);
            let ticks = packet.timestamp.wrapping_sub(packets[0].timestamp);
            (sequence, ticks / 160)
        };
        packets.iter().map(since_first).collect()
    }
}

/// The Opus copy of each frame that a phone sends in `codec`.
fn opus_copies(codec: Codec, frames: &[PcmFrame]) -> Vec<Option<TrackPacket>> {
    let mut phone = Phone::new(codec);
    phone.subscribers.needs_opus.store(true, Ordering::Relaxed);
    let mut encoder = Encoder::new(codec);
    let mut decoder = Decoder::new(codec);
    let mut converter = RateConverter::default();
    let send = |(mut frame, number): (PcmFrame, u16)| {
        let mut payload = [0; Codec::FRAME_OCTETS];
        converter.convert(&mut frame, codec.sample_rate());
        encoder.encode(&frame, &mut payload);
        phone.send(number, number.into(), &payload);
        phone.decoded(decoder.decode(&payload, &mut [0; EDGE_FRAME]).into());
        phone.pass_frame();
        let mut packets = phone.take_packets().into_iter();
        assert_eq!(packets.next().expect("the original").payload, payload);
        packets.next()
    };
    frames.iter().cloned().zip(0..).map(send).collect()
}

fn speech() -> Vec<PcmFrame> {
    let frames = Prompt::EnterPin.samples().chunks_exact(320);
    frames.map(PcmFrame::from).collect()
}

fn tone() -> PcmFrame {
    PcmFrame::from(&[3_000; 160][..])
}

#[test]
fn packets_keep_their_gaps_and_order() {
    let mut phone = Phone::new(Codec::Pcmu);
    phone.send_all(&[(65_535, 10), (1, 12), (0, 11), (4, 15), (5, 30)]);
    assert_eq!(phone.numbers(), [(0, 0), (2, 2), (1, 1), (5, 5), (6, 20)]);
}

#[test]
fn key_leaves_no_gap_in_the_sequence() {
    let mut phone = Phone::new(Codec::Pcmu);
    phone.send_all(&[(1, 1)]);
    phone.track.withhold();
    phone.send_all(&[(9, 7), (10, 8)]);
    assert_eq!(phone.numbers(), [(0, 0), (1, 6), (2, 7)]);
}

#[test]
fn restarted_streams_continue_the_track() {
    let mut phone = Phone::new(Codec::Pcmu);
    phone.send_all(&[(1, 100), (2, 3), (5_000, 4), (5_001, 90_000)]);
    phone.ssrc = 8;
    phone.codec = Codec::G722;
    phone.send_all(&[(77, 77)]);
    assert_eq!(phone.numbers(), [(0, 0), (1, 1), (2, 2), (3, 3), (4, 4)]);
}

#[test]
fn audio_of_this_node_is_encoded_only_without_packets() {
    let mut phone = Phone::new(Codec::Pcma);
    phone.decoded(tone());
    phone.pass_frame();
    phone.send_all(&[(500, 500)]);
    phone.decoded(tone());
    phone.now += FORWARDED_TIME;
    phone.decoded(tone());
    assert_eq!(phone.numbers(), [(0, 0), (1, 1), (2, 12)]);
}

#[test]
fn stall_becomes_a_pause_and_is_shed_in_the_next_one() {
    let mut phone = Phone::new(Codec::Pcmu);
    let (word, silence) = ([0x20; 160], [0xff; 160]);
    let mut packets = Vec::new();
    for number in 0..150 {
        // The packets of 400 ms arrive together, in the middle of a word.
        let waits = match number {
            10 => 21,
            11..=30 => 0,
            _ => 1,
        };
        (0..waits).for_each(|_| phone.pass_frame());
        let payload = if (60..110).contains(&number) {
            &silence
        } else {
            &word
        };
        phone.send(number, number.into(), payload);
        let sent = phone.take_packets();
        assert!(sent.len() <= 2, "a burst at {number}");
        packets.extend(sent);
    }
    let frame_of = |packet: &TrackPacket| packet.timestamp.wrapping_sub(packets[0].timestamp) / 160;
    let words: Vec<u32> = packets
        .iter()
        .filter(|packet| packet.payload == word)
        .map(frame_of)
        .collect();
    // One frame of delay stays, because the newest packet of a pause is never left out.
    let wanted = (0..10).chain(30..80).chain(111..150);
    assert_eq!(words, wanted.collect::<Vec<_>>());
    assert!(packets.is_sorted_by(|one, next| next.sequence == one.sequence + 1));
}

#[test]
fn flood_is_limited() {
    let mut phone = Phone::new(Codec::Pcmu);
    for number in 0..1_000 {
        phone.send(number, number.into(), &[0x55; 160]);
    }
    assert_eq!(phone.take_packets().len(), 440);
    phone.pass_frame();
    phone.send(1_000, 1_000, &[0x55; MAX_PAYLOAD_LEN + 1]);
    assert_eq!(phone.take_packets(), []);
}

#[test]
fn opus_is_made_only_on_demand() {
    let mut phone = Phone::new(Codec::Pcmu);
    for needs_opus in [false, true, false] {
        let demand = &phone.subscribers.needs_opus;
        demand.store(needs_opus, Ordering::Relaxed);
        phone.send_all(&[(1, 1)]);
        phone.decoded(tone());
        let packets = phone.take_packets();
        assert!(packets.iter().all(|packet| packet.original == Codec::Pcmu));
        let has_opus = packets.iter().any(|packet| packet.codec == Codec::Opus);
        assert_eq!(has_opus, needs_opus);
    }
}

#[test]
fn digital_silence_takes_no_opus() {
    let silence = |frames| vec![PcmFrame::silence(Prompt::RATE); frames];
    let frames = [silence(50), speech(), silence(70)].concat();
    for codec in CODECS {
        let packets = opus_copies(codec, &frames);
        let before = &packets[..50];
        let after = &packets[packets.len() - 50..];
        assert_eq!(before.iter().chain(after).flatten().count(), 0, "{codec:?}");
    }
}

#[test]
fn quiet_speech_is_not_cut() {
    // 30 dB below the usual level.
    let mut quiet = speech();
    for sample in quiet.iter_mut().flat_map(|frame| frame.iter_mut()) {
        *sample /= 32;
    }
    for codec in CODECS {
        let packets = opus_copies(codec, &quiet);
        // G.711 has only one step below −66 dBov.
        let audible = (0..quiet.len()).filter(|number| level_below(&quiet[*number]) <= 66);
        assert!(audible.clone().count() > quiet.len() / 2);
        for number in audible {
            let mut with_fade = packets[number..].iter().take(5);
            assert!(with_fade.all(Option::is_some), "{codec:?}: frame {number}");
        }
    }
}

#[test]
fn speech_has_inband_fec() {
    // The LBRR flag is the second bit of a SILK frame (RFC 6716 §3.1, §4.2.3).
    let has_fec = |packet: &&TrackPacket| matches!(packet.payload[..], [toc, first, ..] if toc & 0x83 == 0 && first & 0x40 != 0);
    for codec in CODECS {
        let packets = opus_copies(codec, &speech());
        let protected = packets.iter().flatten().filter(has_fec).count();
        let all = packets.iter().flatten().count();
        assert!(protected > all / 2, "{codec:?}: {protected} of {all}");
    }
}
