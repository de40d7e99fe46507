//! A phone that hears tracks, with simulated time: the tests never wait and do not depend on the load of the machine.

use std::net::{IpAddr, Ipv4Addr, UdpSocket};
use std::sync::Arc;
use std::time::{Duration, Instant};

use rand::rngs::StdRng;
use rand::{Rng, SeedableRng};
use tandem_audio::tone::Sine;
use tandem_audio::{Decoder, EDGE_FRAME, Encoder, ROOM_FRAME, ROOM_RATE, Sound, level_below};
use tandem_rtp_proto::sdp::AudioStream;
use tandem_rtp_proto::{Codec, RtpHeader, RtpPacket, Signalling};
use tandem_test_kit::media_ports;

use crate::config::{LegConfig, MediaConfig};
use crate::leg::{Leg, Route};
use crate::mixer::Mixer;
use crate::player::Clip;
use crate::ports::{PortRange, Ports};
use crate::relay::{Frame, Kind, MediaFormat, RelayedFrame, RelayedLeg};
use crate::{LegId, MediaEvent, MediaEvents, MixId};

const HOST: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);
/// The tone of the speaker changes by up to 1,650 from sample to sample. With the error of G.711, more than this is a click.
const MAX_STEP: u16 = 2_400;

struct Room {
    phone: Leg,
    tracks: [Leg; 2],
    socket: UdpSocket,
    mixer: Mixer,
    start: Instant,
    now_ms: u32,
    /// Packets on their way to the node.
    arrivals: Vec<Arrival>,
    heard: Vec<Heard>,
}

struct Arrival {
    at_ms: u32,
    track: usize,
    number: u16,
    payload: Vec<u8>,
}

struct Heard {
    at_ms: u32,
    header: RtpHeader,
    samples: Vec<i16>,
}

struct Ignored;

impl MediaEvents for Ignored {
    fn media_event(&self, _cookie: u64, _event: MediaEvent) {}
}

impl Room {
    fn new() -> Self {
        let start = Instant::now();
        let socket = UdpSocket::bind((HOST, 0)).expect("a socket");
        socket.set_nonblocking(true).expect("a socket");
        let remote = socket.local_addr().expect("bound");
        let config = LegConfig {
            stream: Some(AudioStream::plain(Codec::Pcmu, remote)),
            signalling: Signalling::admitted([192, 0, 2, 1].into()),
            media_timeout: None,
            detects_dtmf: Some(false),
            drops_audio_during_dtmf: false,
            cookie: 0,
        };
        let ports = Ports::new(&PortRange(media_ports(10)), Duration::ZERO);
        let port = ports.reserve(HOST, HOST).expect("a port");
        let mut phone = Leg::new(LegId(0), port, &config, &MediaConfig::default(), start);
        phone.start(start);
        phone.replace_route(Route::from_mix(MixId(1)));
        Self {
            phone,
            tracks: [1, 2].map(|id| track(LegId(id), start)),
            socket,
            mixer: Mixer::default(),
            start,
            now_ms: 0,
            arrivals: Vec::new(),
            heard: Vec::new(),
        }
    }

    /// Plans a stream. `arrival` gives the time of each packet by its number, or `None` if it is lost or not sent.
    fn plan(
        &mut self,
        track: usize,
        payloads: Vec<Vec<u8>>,
        mut arrival: impl FnMut(u32) -> Option<u32>,
    ) {
        for (payload, number) in payloads.into_iter().zip(0_u16..) {
            self.arrivals
                .extend(arrival(number.into()).map(|at_ms| Arrival {
                    at_ms,
                    track,
                    number,
                    payload,
                }));
        }
    }

    fn run_until(&mut self, end_ms: u32) {
        while self.now_ms < end_ms {
            let now = self.start + Duration::from_millis(self.now_ms.into());
            let is_due = |arrival: &mut Arrival| arrival.at_ms == self.now_ms;
            let due: Vec<_> = self.arrivals.extract_if(.., is_due).collect();
            for arrival in due {
                self.receive(arrival, now);
            }
            if self.now_ms.is_multiple_of(20) {
                self.tick(now);
            }
            self.listen();
            self.now_ms += 1;
        }
    }

    fn receive(&mut self, arrival: Arrival, now: Instant) {
        let frame = Frame {
            format: MediaFormat {
                codec: Codec::Opus,
                packet_ms: 20,
            },
            kind: Kind::Audio,
            sequence: arrival.number,
            timestamp: u32::from(arrival.number) * 960,
            ssrc: 0,
            payload: arrival.payload,
        };
        let track = &mut self.tracks[arrival.track];
        track.receive_relayed(&RelayedFrame { frame, at: now }, now);
        if track.is_direct() {
            track.send_arrived(Some(&mut self.phone), now);
        }
    }

    fn tick(&mut self, now: Instant) {
        if let Some((payload, _)) = self.phone.transcoder_mut().prompt() {
            self.phone.send_prompt(&payload);
        }
        let [one, other] = &mut self.tracks;
        self.mixer.run(&mut [&mut self.phone, one, other], now);
    }

    fn listen(&mut self) {
        let mut octets = [0; 1_500];
        while let Ok(length) = self.socket.recv(&mut octets) {
            let packet = RtpPacket::parse(&octets[..length]).expect("RTP");
            let mut decoder = Decoder::without_concealment(Codec::Pcmu);
            self.heard.push(Heard {
                at_ms: self.now_ms,
                header: packet.header,
                samples: decoder
                    .decode(packet.payload, &mut [0; EDGE_FRAME])
                    .to_vec(),
            });
        }
    }

    fn heard_between(&self, from_ms: u32, to_ms: u32) -> impl Iterator<Item = &Heard> + Clone {
        self.heard
            .iter()
            .filter(move |packet| (from_ms..to_ms).contains(&packet.at_ms))
    }

    fn times_between(&self, from_ms: u32, to_ms: u32) -> Vec<u32> {
        let heard = self.heard_between(from_ms, to_ms);
        heard.map(|packet| packet.at_ms).collect()
    }

    /// The largest change from one sample to the next.
    fn largest_step(&self, from_ms: u32, to_ms: u32) -> u16 {
        let heard = self.heard_between(from_ms, to_ms);
        let samples: Vec<_> = heard.flat_map(|packet| packet.samples.clone()).collect();
        let steps = samples.windows(2).map(|pair| pair[0].abs_diff(pair[1]));
        steps.max().expect("audio")
    }

    /// The phone's packets are numbered without a gap, and have kept up with the clock.
    fn assert_continuous(&self) {
        for pair in self.heard.windows(2) {
            let step = pair[1]
                .header
                .timestamp
                .wrapping_sub(pair[0].header.timestamp);
            assert_eq!(step, 160, "at {} ms", pair[1].at_ms);
        }
        let frames = self.now_ms as usize / 20;
        assert!(
            self.heard.len().abs_diff(frames) <= 2,
            "{} of {frames}",
            self.heard.len()
        );
    }

    fn concealed(&self) -> u64 {
        self.tracks[0].summary().concealed
    }
}

fn track(id: LegId, now: Instant) -> Leg {
    let opened = RelayedLeg {
        end: None,
        codec: Codec::Opus,
        cookie: 0,
        events: Arc::new(Ignored),
    };
    let mut leg = Leg::relayed(id, opened, now);
    leg.replace_route(Route::from_mix(MixId(1)));
    leg
}

/// Full-band Opus with a tone, whose period does not divide a frame: a lost or repeated frame breaks its phase.
fn tone(amplitude: i16, frames: usize) -> Vec<Vec<u8>> {
    let mut sine = Sine::new(262.0, ROOM_RATE, amplitude);
    let mut encoder = Encoder::new(Codec::Opus);
    let encode = |_| {
        let mut samples = [0; ROOM_FRAME];
        let mut payload = [0; Codec::FRAME_OCTETS];
        sine.fill(&mut samples);
        let length = encoder.encode(&samples, &mut payload);
        payload[..length].to_vec()
    };
    (0..frames).map(encode).collect()
}

fn speech(frames: usize) -> Vec<Vec<u8>> {
    tone(8_000, frames)
}

#[test]
fn frames_leave_as_they_arrive() {
    let mut room = Room::new();
    room.plan(0, speech(50), |number| Some(7 + 20 * number));
    room.run_until(1_000);
    assert_eq!(room.times_between(500, 580), [507, 527, 547, 567]);
    assert!(room.largest_step(200, 1_000) < MAX_STEP);
    room.assert_continuous();
}

#[test]
fn loss_delays_no_other_frame() {
    let mut room = Room::new();
    room.plan(0, speech(50), |number| {
        (number != 26).then_some(7 + 20 * number)
    });
    room.run_until(1_000);
    assert_eq!(room.times_between(500, 580), [507, 547, 547, 567]);
    assert!(
        room.heard_between(500, 580)
            .all(|packet| level_below(&packet.samples) < 25)
    );
    assert_eq!(room.concealed(), 1);
    room.assert_continuous();
}

#[test]
fn overtaken_frames_are_waited_for() {
    let mut random = StdRng::seed_from_u64(1);
    let mut room = Room::new();
    room.plan(0, speech(300), |number| {
        Some(20 * number + random.random_range(0..=30))
    });
    room.run_until(1_000);
    let while_adapting = room.concealed();
    room.run_until(6_000);
    assert_eq!(room.concealed(), while_adapting);
    assert!(room.largest_step(1_000, 6_000) < MAX_STEP);
    room.assert_continuous();
}

#[test]
fn late_sender_loses_nothing() {
    let mut room = Room::new();
    let stalled = |at| if (510..580).contains(&at) { 580 } else { at };
    room.plan(0, speech(50), |number| Some(stalled(7 + 20 * number)));
    room.run_until(1_000);
    assert_eq!(room.concealed(), 0);
    assert!(room.largest_step(200, 1_000) < MAX_STEP);
    room.assert_continuous();
}

#[test]
fn pauses_are_filled_in_time() {
    for pause in [2, 7, 20] {
        let mut room = Room::new();
        let is_sent = |number| !(30..30 + pause).contains(&(number % 60));
        room.plan(0, tone(0, 300), |number| {
            is_sent(number).then_some(7 + 20 * number)
        });
        room.run_until(6_000);
        let times = room.times_between(0, 6_000);
        assert!(
            times.windows(2).all(|pair| pair[1] - pair[0] <= 40),
            "{times:?}"
        );
        assert_eq!(room.concealed(), 0);
        room.assert_continuous();
    }
}

#[test]
fn stall_in_a_pause_adds_no_lasting_delay() {
    let mut room = Room::new();
    let stalled = |at| if (510..630).contains(&at) { 630 } else { at };
    room.plan(0, tone(0, 100), |number| Some(stalled(7 + 20 * number)));
    room.run_until(2_000);
    room.assert_continuous();
}

#[test]
fn silence_follows_a_stream_that_breaks_off() {
    let mut room = Room::new();
    room.plan(0, speech(25), |number| Some(7 + 20 * number));
    room.run_until(3_000);
    assert!(
        room.heard_between(800, 3_000)
            .all(|packet| level_below(&packet.samples) == 127)
    );
    room.assert_continuous();
}

#[test]
fn second_speaker_comes_and_goes_without_a_click() {
    for phase in [0, 1, 7, 13, 19] {
        let mut room = Room::new();
        room.plan(0, speech(250), |number| Some(phase + 20 * number));
        room.plan(1, tone(0, 25), |number| Some(1_004 + 20 * number));
        room.run_until(5_000);
        assert_eq!(room.times_between(1_200, 1_240), [1_200, 1_220], "mixed");
        assert_eq!(room.times_between(4_000, 4_020), [4_000 + phase], "direct");
        assert!(room.largest_step(200, 5_000) < MAX_STEP, "phase {phase}");
        assert_eq!(room.concealed(), 0);
        room.assert_continuous();
    }
}

#[test]
fn restarting_speaker_does_not_silence_the_room() {
    let mut room = Room::new();
    room.plan(0, speech(150), |number| Some(7 + 20 * number));
    for arrival in &mut room.arrivals[40..] {
        arrival.number *= 20;
    }
    room.plan(1, speech(100), |number| Some(1_004 + 20 * number));
    room.run_until(3_000);
    let heard = room.heard_between(1_500, 2_500);
    assert_eq!(
        heard
            .filter(|packet| level_below(&packet.samples) < 25)
            .count(),
        50
    );
}

#[test]
fn announcement_begins_and_ends_without_a_click() {
    let mut room = Room::new();
    room.plan(0, speech(200), |number| Some(7 + 20 * number));
    for end_ms in [500, 1_030, 1_560, 2_090] {
        room.run_until(end_ms);
        let clip = Clip::Sound(Sound::from(vec![0; 3_200]));
        room.phone.transcoder_mut().queue(clip);
    }
    room.run_until(4_000);
    assert!(
        room.heard_between(560, 680)
            .all(|packet| level_below(&packet.samples) == 127)
    );
    assert!(room.largest_step(200, 4_000) < MAX_STEP);
    room.assert_continuous();
}

#[test]
fn fast_sender_is_limited() {
    let mut room = Room::new();
    room.plan(0, speech(500), |number| Some(2 * number));
    room.run_until(1_000);
    assert!(room.heard.len() <= 2 * 50 + 12, "{}", room.heard.len());
}
