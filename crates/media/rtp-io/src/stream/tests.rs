//! A phone with a stream and taps, in simulated time: the tests never wait and do not depend on the load of the machine.

use std::collections::VecDeque;
use std::net::{IpAddr, Ipv4Addr};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use tandem_audio::tone::{Sine, louder, power};
use tandem_audio::{Decoder, EDGE_FRAME, PcmFrame};
use tandem_rtp_proto::sdp::{AudioStream, Direction};
use tandem_rtp_proto::{Codec, RtpPacket, Signalling};
use tandem_test_kit::{RtpPeer, media_ports};

use super::{FrameSink, FrameSource, StreamAudio, StreamEnds, Tap, TapSide};
use crate::config::{LegConfig, MediaConfig};
use crate::event::IgnoredEvents;
use crate::leg::{Leg, Route};
use crate::mixer::Mixer;
use crate::ports::{PortRange, Ports};
use crate::relay_link::RelayLink;
use crate::{LegId, MixId, SampleSink, TrackPacket, TrackSink, VoiceSink};

const HOST: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);
const SILENCE: [u8; 160] = [0xff; 160];
const ALL_AUDIO: [StreamAudio; 4] = [
    StreamAudio::Pcmu,
    StreamAudio::Linear(8_000),
    StreamAudio::Linear(16_000),
    StreamAudio::Linear(24_000),
];

#[derive(Default)]
struct Bot {
    heard: Mutex<Vec<u8>>,
    queued: Mutex<VecDeque<u8>>,
}

impl Bot {
    fn take_heard(&self) -> Vec<u8> {
        std::mem::take(&mut self.heard.lock().unwrap())
    }

    fn take_samples(&self, audio: StreamAudio) -> Vec<i16> {
        let heard = self.take_heard();
        if audio != StreamAudio::Pcmu {
            let pairs = heard.as_chunks().0.iter();
            return pairs.map(|pair| i16::from_le_bytes(*pair)).collect();
        }
        let mut decoder = Decoder::new(Codec::Pcmu);
        let decode = |frame| decoder.decode(frame, &mut [0; EDGE_FRAME]).to_vec();
        heard.chunks(160).flat_map(decode).collect()
    }

    fn say(&self, audio: &[u8]) {
        self.queued.lock().unwrap().extend(audio);
    }

    fn say_tone(&self, audio: StreamAudio, hertz: f32) {
        let mut sine = Sine::new(hertz, audio.rate(), 8_000);
        let mut frame = PcmFrame::silence(audio.rate());
        for _ in 0..50 {
            sine.fill(&mut frame);
            if audio == StreamAudio::Pcmu {
                let mut payload = SILENCE;
                tandem_audio::Encoder::new(Codec::Pcmu).encode(&frame, &mut payload);
                self.say(&payload);
            } else {
                frame.iter().for_each(|one| self.say(&one.to_le_bytes()));
            }
        }
    }
}

impl FrameSink for Bot {
    fn frame(&self, audio: &[u8]) {
        self.heard.lock().unwrap().extend(audio);
    }
}

impl FrameSource for Bot {
    fn next_frame(&self, audio: &mut [u8]) -> bool {
        let mut queued = self.queued.lock().unwrap();
        let has_frame = queued.len() >= audio.len();
        if has_frame {
            audio.fill_with(|| queued.pop_front().unwrap());
        }
        has_frame
    }
}

struct Call {
    peer: RtpPeer,
    phone: Leg,
    stream: Leg,
    bot: Arc<Bot>,
    mixer: Mixer,
    now: Instant,
}

impl Call {
    fn new(codec: Codec, audio: StreamAudio) -> Self {
        let now = Instant::now();
        let peer = RtpPeer::bind(HOST, codec, 440.0);
        let config = LegConfig {
            stream: Some(AudioStream::plain(codec, peer.address())),
            signalling: Signalling::admitted([192, 0, 2, 1].into()),
            media_timeout: None,
            detects_dtmf: Some(false),
            drops_audio_during_dtmf: false,
            cookie: 0,
        };
        let ports = Ports::new(&PortRange(media_ports(10)), Duration::ZERO);
        let port = ports.reserve(HOST, HOST).unwrap();
        let mut phone = Leg::new(LegId(0), port, &config, &MediaConfig::default(), now);
        phone.start(now);
        phone.replace_route(Route::from_mix(MixId(1)));
        let (stream, bot) = stream(LegId(1), audio, now);
        Self {
            peer,
            phone,
            stream,
            bot,
            mixer: Mixer::default(),
            now,
        }
    }

    fn tap(&mut self, side: TapSide, audio: StreamAudio) -> Arc<Bot> {
        let bot = Arc::new(Bot::default());
        let tap = Tap::new(audio, Arc::<Bot>::downgrade(&bot));
        self.phone.forks_mut().add(side, tap);
        bot
    }

    fn receive(&mut self, mut packet: Vec<u8>) {
        let source = self.peer.address();
        self.phone.receive(&mut packet, source, self.now, true);
        if self.phone.is_direct() {
            self.phone.send_arrived(Some(&mut self.stream), self.now);
        }
    }

    fn receive_pcmu(&mut self, timestamp: usize, payload: &[u8]) {
        let packet = self.peer.packet(0, timestamp.try_into().unwrap(), payload);
        self.receive(packet);
    }

    fn receive_tone(&mut self) {
        let packet = self.peer.tone_packet(self.peer.timestamp());
        self.receive(packet);
    }

    fn tick(&mut self) {
        self.now += Duration::from_millis(20);
        self.phone.forks_mut().tick(self.now);
        self.mixer
            .run(&mut [&mut self.phone, &mut self.stream], self.now);
    }

    fn talk(&mut self, frames: usize) {
        for _ in 0..frames {
            self.receive_tone();
            self.tick();
            self.peer.listen();
        }
    }

    /// The payloads that the phone has been sent since the last call.
    fn sent(&mut self) -> Vec<u8> {
        let packets = std::iter::from_fn(|| self.peer.try_receive());
        packets
            .flat_map(|packet| RtpPacket::parse(&packet).unwrap().payload.to_vec())
            .collect()
    }
}

fn stream(id: LegId, audio: StreamAudio, now: Instant) -> (Leg, Arc<Bot>) {
    let bot = Arc::new(Bot::default());
    let ends = StreamEnds::new(audio, bot.clone(), bot.clone(), Arc::new(IgnoredEvents));
    let mut leg = Leg::of_stream(id, Box::new(ends), now);
    leg.replace_route(Route::from_mix(MixId(1)));
    (leg, bot)
}

/// Has every octet, also the negative zero that decoding would lose.
fn all_octets(len: usize) -> Vec<u8> {
    (0..=u8::MAX).cycle().take(len).collect()
}

#[test]
fn pcmu_of_any_packet_time_arrives_unchanged_and_at_once() {
    for packet_len in [80, 160, 240, 480] {
        let mut call = Call::new(Codec::Pcmu, StreamAudio::Pcmu);
        let tap = call.tap(TapSide::Received, StreamAudio::Pcmu);
        call.tick();
        let speech = all_octets(4_800);
        for at in (0..speech.len()).step_by(80) {
            if at % packet_len == 0 {
                call.receive_pcmu(at, &speech[at..at + packet_len]);
                let whole_frames = &speech[..(at + packet_len) / 160 * 160];
                for bot in [&call.bot, &tap] {
                    let heard = bot.heard.lock().unwrap();
                    assert!(heard[160..] == *whole_frames, "{packet_len} at {at}");
                }
            }
            if at % 160 == 80 {
                call.tick();
            }
        }
    }
}

#[test]
fn pulled_frame_leaves_unchanged_in_the_same_tick() {
    let mut call = Call::new(Codec::Pcmu, StreamAudio::Pcmu);
    let tap = call.tap(TapSide::Sent, StreamAudio::Pcmu);
    let speech = all_octets(1_600);
    call.bot.say(&speech);
    for frame in speech.chunks(160).take(5) {
        call.tick();
        assert_eq!(call.sent(), frame);
        assert!(tap.take_heard().ends_with(frame));
    }
    call.bot.queued.lock().unwrap().clear();
    call.tick();
    assert_eq!(call.sent(), SILENCE);
}

#[test]
fn sinks_get_silence_without_packets_and_on_hold() {
    for audio in ALL_AUDIO {
        let mut call = Call::new(Codec::Pcmu, audio);
        let received = call.tap(TapSide::Received, audio);
        let sent = call.tap(TapSide::Sent, audio);
        (0..20).for_each(|_| call.tick());
        call.talk(20);
        let held = AudioStream {
            direction: Direction::Inactive,
            ..AudioStream::plain(Codec::Pcmu, call.peer.address())
        };
        call.phone.update(held, call.now);
        call.talk(40);
        for bot in [&call.bot, &received, &sent] {
            let heard = bot.take_samples(audio);
            let frame_len = audio.rate() as usize / 50;
            let frames = heard.len() / frame_len;
            assert!((80..=82).contains(&frames), "{audio:?}: {frames}");
            assert!(heard[60 * frame_len..].iter().all(|sample| *sample == 0));
        }
    }
}

#[test]
fn lone_stream_is_fed_and_pulled() {
    let mut call = Call::new(Codec::Pcmu, StreamAudio::Pcmu);
    call.stream.replace_route(Route::Alone);
    call.bot.say(&all_octets(320));
    call.mixer.solo(&mut call.stream, call.now);
    assert_eq!(call.bot.take_heard(), SILENCE);
    assert_eq!(call.bot.queued.lock().unwrap().len(), 160);
}

#[test]
fn every_codec_works_with_every_encoding() {
    for codec in Codec::ALL {
        for audio in ALL_AUDIO {
            // The highest tone that both sides can carry.
            let hertz = match codec.sample_rate().min(audio.rate()) {
                8_000 => 3_000.0,
                16_000 => 6_000.0,
                _ => 9_000.0,
            };
            let mut call = Call::new(codec, audio);
            let received = call.tap(TapSide::Received, audio);
            let sent = call.tap(TapSide::Sent, audio);
            call.peer.set_tone(hertz);
            call.bot.say_tone(audio, hertz + 200.0);
            call.talk(30);
            let name = format!("{codec:?} and {audio:?}");
            assert!(call.peer.louder(hertz + 200.0, hertz) > 20.0, "{name}");
            for (bot, above) in [(&call.bot, 0.0), (&received, 0.0), (&sent, 200.0)] {
                let heard = bot.take_samples(audio);
                let last = &heard[heard.len() - audio.rate() as usize / 50..];
                let power = power(last, hertz + above, audio.rate());
                assert!(power > 1e6, "{name}, {above} Hz above: {power}");
            }
        }
    }
}

#[test]
fn stream_in_a_mix_hears_all_others() {
    for audio in ALL_AUDIO {
        let mut call = Call::new(Codec::Pcmu, audio);
        let (mut third, third_bot) = stream(LegId(2), StreamAudio::Pcmu, call.now);
        call.bot.say_tone(audio, 1_000.0);
        third_bot.say_tone(StreamAudio::Pcmu, 1_700.0);
        for _ in 0..30 {
            call.receive_tone();
            call.now += Duration::from_millis(20);
            let mut legs = [&mut call.phone, &mut call.stream, &mut third];
            call.mixer.run(&mut legs, call.now);
            call.peer.listen();
        }
        let heard = call.bot.take_samples(audio);
        for other in [440.0, 1_700.0] {
            assert!(louder(&heard, other, 1_000.0, audio.rate()) > 20.0);
        }
        assert!(call.peer.louder(1_000.0, 440.0) > 20.0);
    }
}

#[derive(Default)]
struct Observer {
    codecs: Mutex<Vec<Codec>>,
    voices: Mutex<Vec<i16>>,
}

impl TrackSink for Observer {
    fn track_packet(&self, packet: TrackPacket) {
        self.codecs.lock().unwrap().push(packet.codec);
    }

    fn needs_opus(&self, _original: Codec) -> bool {
        true
    }
}

impl VoiceSink for Observer {
    fn voice(&self, _at: Instant, samples: &[i16]) {
        let loudest = samples.iter().max();
        self.voices.lock().unwrap().extend(loudest);
    }
}

#[test]
fn recorder_and_subscribers_get_the_stream() {
    for audio in ALL_AUDIO {
        let mut call = Call::new(Codec::Pcmu, audio);
        let observer = Arc::new(Observer::default());
        call.stream.set_track(Some(observer.clone()));
        call.stream
            .transcoder_mut()
            .recorders
            .set_room_sink(Arc::<Observer>::downgrade(&observer));
        call.bot.say_tone(audio, 1_000.0);
        call.talk(10);
        let voices = observer.voices.lock().unwrap();
        assert_eq!(voices.iter().filter(|peak| **peak > 7_000).count(), 10);
        let codecs = observer.codecs.lock().unwrap();
        for codec in [audio.codec(), Codec::Opus] {
            assert_eq!(codecs.iter().filter(|other| **other == codec).count(), 10);
        }
    }
}

impl SampleSink for Observer {
    fn samples(&self, samples: &[i16]) {
        self.voices.lock().unwrap().extend(samples);
    }
}

#[test]
fn recording_of_a_leg_is_continuous_across_its_paths() {
    for codec in Codec::ALL {
        let mut call = Call::new(codec, StreamAudio::Pcmu);
        let mut callee = Call::new(codec, StreamAudio::Pcmu).phone;
        let observer = Arc::new(Observer::default());
        let sink = Arc::<Observer>::downgrade(&observer);
        call.phone.transcoder_mut().recorders.add_leg_sink(sink);
        let mut decoder = Decoder::new(codec);
        let mut said: Vec<i16> = Vec::new();
        let room = Route::from_mix(MixId(1));
        let relayed = Route::Relayed(Box::new(RelayLink::new(None, None, call.now)));
        for route in [Route::Alone, Route::Echo, relayed, room] {
            call.phone.replace_route(route);
            for frame in 0..20 {
                let mut packet = call.peer.tone_packet(call.peer.timestamp());
                let payload = RtpPacket::parse(&packet).unwrap().payload;
                said.extend(decoder.decode(payload, &mut [0; EDGE_FRAME]));
                call.phone
                    .receive(&mut packet, call.peer.address(), call.now, true);
                call.now += Duration::from_millis(20);
                // A deaf callee ends the forwarding.
                callee.set_deaf(frame >= 5);
                if call.phone.route().mix().is_some() {
                    call.mixer
                        .run(&mut [&mut call.phone, &mut callee], call.now);
                } else {
                    call.mixer.solo(&mut call.phone, call.now);
                }
            }
        }
        let recorded = observer.voices.lock().unwrap();
        assert!(said.starts_with(&recorded), "{codec:?}");
        assert!(recorded.len() >= 78 * codec.frame_samples(), "{codec:?}");
    }
}

#[test]
fn muted_stream_is_pulled_and_not_heard() {
    let mut call = Call::new(Codec::Pcmu, StreamAudio::Pcmu);
    call.stream.set_muted(true);
    call.bot.say(&all_octets(160));
    call.tick();
    assert_eq!(call.sent(), SILENCE);
    assert!(call.bot.queued.lock().unwrap().is_empty());
}

#[test]
fn fast_sender_does_not_flood_a_tap() {
    let mut call = Call::new(Codec::Pcmu, StreamAudio::Pcmu);
    let tap = call.tap(TapSide::Received, StreamAudio::Pcmu);
    (0..500).for_each(|_| call.receive_tone());
    assert_eq!(tap.take_heard().len(), 10 * 160);
}

#[test]
fn tap_ends_with_its_sink() {
    let mut call = Call::new(Codec::Pcmu, StreamAudio::Pcmu);
    let tap = call.tap(TapSide::Sent, StreamAudio::Pcmu);
    call.tick();
    assert!(call.phone.has_sinks());
    drop(tap);
    call.tick();
    assert!(!call.phone.has_sinks());
}
