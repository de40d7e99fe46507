//! Two callers in a room, with simulated time: the tests never wait and do not depend on the load of the machine.
//!
//! In test names, "the wait" is the time in which forwarding sends nothing because a frame is late.

use std::net::{IpAddr, SocketAddr, UdpSocket};
use std::time::Duration;

use tandem_audio::ROOM_FRAME;
use tandem_rtp_proto::sdp::AudioStream;
use tandem_rtp_proto::{COMFORT_NOISE, Codec, DialString, RtpHeader, RtpPacket};
use tandem_test_kit::media_ports;

use super::*;
use crate::config::{LegConfig, MediaConfig};
use crate::id::LegId;
use crate::id::MixId;
use crate::leg::Route;
use crate::mixer::Mixer;
use crate::ports::{PortRange, Ports};

const HOST: IpAddr = IpAddr::V4(std::net::Ipv4Addr::LOCALHOST);
const FRAME: u32 = 160;

/// The first caller talks, the second one listens.
struct Room {
    legs: [Leg; 2],
    phones: [UdpSocket; 2],
    mixer: Mixer,
    start: Instant,
    tick: u32,
    /// Packets received by the second caller.
    heard: Vec<Packet>,
}

#[derive(Clone, Copy, Debug)]
struct Packet {
    tick: u32,
    header: RtpHeader,
    /// The number of the original frame that it contains, if any.
    frame: Option<u32>,
}

thread_local! {
    /// Reserved once for each test, because a test makes hundreds of engines, one after the other.
    static PORTS: PortRange = PortRange(media_ports(100));
}

impl Room {
    fn new(codec: Codec) -> Self {
        let start = Instant::now();
        let ports = Ports::new(&PORTS.with(PortRange::clone), Duration::ZERO);
        let phones = [0, 1].map(|_| UdpSocket::bind((HOST, 0)).expect("a socket"));
        let legs = [0, 1].map(|index: u64| {
            let phone = &phones[usize::try_from(index).expect("small")];
            phone.set_nonblocking(true).expect("a socket");
            let remote = phone.local_addr().expect("bound");
            let config = LegConfig {
                stream: Some(AudioStream {
                    remote_rtcp: SocketAddr::new(HOST, 9),
                    ..AudioStream::plain(codec, remote)
                }),
                signalling: tandem_rtp_proto::Signalling::admitted([192, 0, 2, 1].into()),
                media_timeout: None,
                detects_dtmf: Some(false),
                drops_audio_during_dtmf: false,
                cookie: index,
            };
            let reservation = ports.reserve(HOST, HOST).expect("a port");
            let mut leg = Leg::new(
                LegId(index),
                reservation,
                &config,
                &MediaConfig::default(),
                start,
            );
            leg.start(start);
            leg.replace_route(Route::from_mix(MixId(1)));
            leg
        });
        Self {
            legs,
            phones,
            mixer: Mixer::default(),
            start,
            tick: 0,
            heard: Vec::new(),
        }
    }

    fn now(&self) -> Instant {
        self.start + Duration::from_millis(20) * self.tick + Duration::from_millis(7)
    }

    /// The first caller sends a frame, which arrives now.
    fn send_frame(&mut self, frame: u32) {
        self.send(frame, 0, &payload(frame));
    }

    fn send(&mut self, frame: u32, payload_type: u8, payload: &[u8]) {
        let header = RtpHeader {
            marker: false,
            payload_type,
            sequence: u16::try_from(frame).expect("small"),
            timestamp: frame * FRAME,
            ssrc: 7,
        };
        let mut octets = [0; RtpHeader::OCTETS];
        header.write(&mut octets);
        let mut packet = [&octets[..], payload].concat();
        let source = self.phones[0].local_addr().expect("bound");
        let now = self.now();
        self.legs[0].receive(&mut packet, source, now, true);
    }

    /// Advances by 20 ms.
    fn pass(&mut self) {
        let now = self.now();
        let [one, other] = &mut self.legs;
        other.dial();
        self.mixer.run(&mut [one, other], now);
        self.listen();
    }

    /// Advances by 20 ms as if a third caller were in the room.
    fn pass_with_third_caller(&mut self) {
        let now = self.now();
        let [one, other] = &mut self.legs;
        let inputs = [one.next_frame(now), other.next_frame(now)];
        self.mixer.room(&mut [one, other], &inputs, now);
        self.listen();
    }

    fn listen(&mut self) {
        let mut buffer = [0; 1500];
        while let Ok((count, _)) = self.phones[1].recv_from(&mut buffer) {
            let packet = RtpPacket::parse(&buffer[..count]).expect("a leg sends RTP");
            let frame = packet
                .payload
                .first_chunk()
                .copied()
                .map(u32::from_be_bytes);
            let is_one = |frame: &u32| payload(*frame) == packet.payload;
            self.heard.push(Packet {
                tick: self.tick,
                header: packet.header,
                frame: frame.filter(is_one),
            });
        }
        self.tick += 1;
    }

    /// The lag of each audio packet, in frames: its arrival compared with its timestamp, both relative to the first
    /// packet.
    fn lags(&self) -> Vec<i64> {
        let first = self.heard[0];
        let lag = |packet: &Packet| {
            let passed = packet.header.timestamp.wrapping_sub(first.header.timestamp) / FRAME;
            i64::from(packet.tick) - i64::from(first.tick) - i64::from(passed)
        };
        self.heard
            .iter()
            .filter(|packet| packet.header.payload_type == 0)
            .map(lag)
            .collect()
    }

    fn frames(&self) -> Vec<u32> {
        self.heard
            .iter()
            .filter_map(|packet| packet.frame)
            .collect()
    }
}

/// A frame that contains its own number.
fn payload(frame: u32) -> [u8; Codec::FRAME_OCTETS] {
    let mut payload = [0xd5; Codec::FRAME_OCTETS];
    payload[..4].copy_from_slice(&frame.to_be_bytes());
    payload
}

#[test]
fn late_frames_are_sent_when_they_arrive() {
    for late in 1..=3 {
        let mut room = Room::new(Codec::Pcmu);
        for tick in 0..100 {
            match tick {
                50.. if tick < 50 + late => {}
                _ if tick == 50 + late => (50..=tick).for_each(|frame| room.send_frame(frame)),
                _ => room.send_frame(tick),
            }
            room.pass();
        }
        let frames = room.frames();
        let all: Vec<u32> = (0..*frames.last().expect("some")).collect();
        assert_eq!(frames[..frames.len() - 1], all, "each once, in order");
        let first = room.heard.iter().position(|packet| packet.frame == Some(0));
        let spoken = &room.heard[first.expect("heard")..];
        assert!(
            spoken.iter().all(|packet| packet.frame.is_some()),
            "no frame is concealed"
        );
        let steps = room.heard.windows(2).all(|two| {
            let [one, other] = [two[0].header, two[1].header];
            other.sequence == one.sequence.wrapping_add(1)
                && other.timestamp == one.timestamp.wrapping_add(FRAME)
        });
        assert!(steps, "sequence numbers and timestamps have no gap");
        let lags = room.lags();
        let most = i64::from(late) - 1;
        assert!(
            lags.iter().all(|lag| (0..=most.max(1)).contains(lag)),
            "{lags:?}"
        );
        assert_eq!(
            lags.last(),
            Some(&0),
            "the delay returns to its former value"
        );
        let report = room.legs[0].summary();
        assert_eq!((report.concealed, report.late, report.lost), (0, 0, 0));
    }
}

#[test]
fn lost_frames_are_concealed_in_place() {
    let mut room = Room::new(Codec::Pcmu);
    for tick in (0..100).filter(|tick| tick % 10 != 9) {
        while room.tick < tick {
            room.pass();
        }
        room.send_frame(tick);
    }
    let frames = room
        .heard
        .iter()
        .skip_while(|packet| packet.frame.is_none());
    let begin = frames.clone().next().expect("heard").header.timestamp;
    for packet in frames {
        let place = packet.header.timestamp.wrapping_sub(begin) / FRAME;
        let wanted = (place % 10 != 9).then_some(place);
        assert_eq!(packet.frame, wanted, "{packet:?}");
    }
    assert!(room.legs[0].summary().concealed >= 8);
}

#[test]
fn pauses_add_no_delay() {
    for pause in [1, 3, 5, 9, 12, 40] {
        let mut room = Room::new(Codec::Pcmu);
        for tick in 0..150 {
            if !(50..50 + pause).contains(&tick) {
                room.send_frame(tick);
            }
            room.pass();
        }
        let lags = room.lags();
        assert!(
            lags.iter().all(|lag| (-1..=3).contains(lag)),
            "{pause}: {lags:?}"
        );
        let late = lags.last().expect("heard");
        assert!((-1..=1).contains(late), "{pause}: {late}");
        let frames = room.frames();
        assert!(
            frames.windows(2).all(|two| two[0] < two[1]),
            "{pause}: {frames:?}"
        );
        let missing = 150 - pause - u32::try_from(frames.len()).expect("few");
        assert!(missing <= 4, "{pause}: {missing} missing");
        assert!(!room.heard.last().expect("heard").header.marker);
    }
}

#[test]
fn comfort_noise_ends_the_wait() {
    let mut room = Room::new(Codec::Pcmu);
    for tick in 0..100 {
        match tick {
            ..=49 | 80.. => room.send_frame(tick),
            // The frames that seemed late do not exist, because the caller has become silent.
            51 => room.send(tick, COMFORT_NOISE, &[40]),
            _ => {}
        }
        room.pass();
    }
    // Every tick has a packet, except one or two that were spent waiting.
    let ticks: Vec<u32> = room.heard.iter().map(|packet| packet.tick).collect();
    let without = (0..100).filter(|tick| !ticks.contains(tick)).count();
    assert!(without <= 2, "{without} ticks without a packet");
    assert_eq!(room.lags().last(), Some(&0));
}

#[test]
fn keys_prompts_and_third_callers_end_the_wait() {
    let busy: [fn(&mut Room); 3] = [
        |room| {
            if room.tick == 51 {
                room.legs[1].queue_keys(&DialString::parse("5").expect("a key"));
            }
            room.pass();
        },
        |room| {
            if (51..70).contains(&room.tick) {
                let mut prompt = room.legs[1]
                    .transcoder
                    .encode_for_peer([900; ROOM_FRAME][..].into())
                    .to_vec();
                prompt.truncate(Codec::FRAME_OCTETS);
                room.legs[1].send_prompt(&prompt);
            }
            room.pass();
        },
        |room| match room.tick {
            51..70 => room.pass_with_third_caller(),
            _ => room.pass(),
        },
    ];
    for (index, pass) in busy.iter().enumerate() {
        let mut room = Room::new(Codec::Pcmu);
        for tick in 0..120 {
            match tick {
                50..52 => {}
                52 => (50..=52).for_each(|frame| room.send_frame(frame)),
                _ => room.send_frame(tick),
            }
            pass(&mut room);
        }
        let lags = room.lags();
        assert!(
            lags.iter().all(|lag| (-1..=3).contains(lag)),
            "{index}: {lags:?}"
        );
        let frames = room.frames();
        assert!(
            frames.windows(2).all(|two| two[0] < two[1]),
            "{index}: {frames:?}"
        );
        assert!(frames.len() >= 70, "{index}: {}", frames.len());
        assert!(frames.last() >= Some(&115), "{index}: {frames:?}");
    }
}
