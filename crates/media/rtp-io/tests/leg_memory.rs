//! Measures the resident memory of legs, in a separate process. `--nocapture` shows the figures.

mod support;

use std::net::{SocketAddr, UdpSocket};
use std::process::Command;
use std::time::{Duration, Instant};

use support::{HOST, engine, stream};
use tandem_loadtest::cpu::Meter;
use tandem_rtp_io::{LegConfig, LegId, Media, MixId, PortRange};
use tandem_rtp_proto::{Codec, RtpHeader};
use tandem_test_kit::{media_ports, wait_until};

/// Legs measured at once, within the default limit of file descriptors.
const LEGS: u32 = 240;
/// Limit for a call without media, in octets. Includes the queues and tables that grow with the first calls.
const HELD: u64 = 3 * 1024;
/// Limit for a call whose payloads are forwarded, in octets.
const FORWARDED: u64 = 8 * 1024;
/// Limit for a call that is mixed, in octets.
const MIXED: u64 = 14 * 1024;
/// Attempts, of which one must succeed. On a busy machine packets queue up in the legs, and that memory is never
/// returned.
const RUNS: usize = 3;
/// The prefix of the line with the figures.
const FIGURES: &str = "octets a leg, held, forwarded and mixed: ";

/// A leg whose far end has no audio processing, to save memory.
struct BareLeg {
    socket: UdpSocket,
    engine: SocketAddr,
    leg: LegId,
}

impl BareLeg {
    fn call(media: &Media) -> Self {
        let socket = UdpSocket::bind((*HOST, 0)).expect("a socket");
        socket.set_nonblocking(true).expect("a socket");
        let reservation = media.reserve(*HOST, *HOST).expect("a port");
        let engine = reservation.address();
        let config = LegConfig {
            stream: Some(stream(
                Codec::Pcmu,
                socket.local_addr().expect("an address"),
            )),
            signalling: tandem_rtp_proto::Signalling::admitted([192, 0, 2, 1].into()),
            media_timeout: None,
            detects_dtmf: Some(false),
            drops_audio_during_dtmf: false,
            cookie: 0,
        };
        let leg = media.open(reservation, config);
        media.start(leg);
        Self {
            socket,
            engine,
            leg,
        }
    }

    fn hears(&self) -> bool {
        self.socket.recv_from(&mut [0; 1500]).is_ok()
    }
}

/// Sends the frames with these numbers from all peers, in real time.
fn speak(peers: &[BareLeg], frames: std::ops::Range<u16>) {
    let mut next = Instant::now();
    for sequence in frames {
        let mut packet = [0x55; RtpHeader::OCTETS + Codec::FRAME_OCTETS];
        let header = RtpHeader {
            marker: false,
            payload_type: Codec::Pcmu.payload_type(),
            sequence,
            timestamp: u32::from(sequence) * 160,
            ssrc: 7,
        };
        header.write(packet.first_chunk_mut().expect("the header's part"));
        for peer in peers {
            let sent = peer.socket.send_to(&packet, peer.engine);
            sent.expect("loopback takes it");
            while peer.hears() {}
        }
        next += Duration::from_millis(20);
        std::thread::sleep(next.saturating_duration_since(Instant::now()));
    }
}

#[test]
fn memory_of_a_leg() {
    let mut runs = Vec::new();
    for _ in 0..RUNS {
        let figures = measured();
        println!("{FIGURES}{figures:?}");
        let bounds = [HELD, FORWARDED, MIXED];
        if figures.iter().zip(bounds).all(|(own, bound)| *own < bound) {
            return;
        }
        runs.push(figures);
    }
    panic!("{FIGURES}{runs:?}");
}

/// Runs `legs_process` of this executable in a new process. Returns the octets per leg on hold, forwarded and mixed.
fn measured() -> [u64; 3] {
    let program = std::env::current_exe().expect("this executable");
    let ran = Command::new(program)
        .args(["--exact", "legs_process", "--ignored", "--nocapture"])
        .output();
    let ran = ran.expect("a process");
    let printed = String::from_utf8_lossy(&ran.stdout);
    assert!(ran.status.success(), "{printed}");
    let figures = printed
        .split(FIGURES)
        .nth(1)
        .and_then(|printed| printed.lines().next())
        .expect("the process prints the figures")
        .split(' ');
    let figures: Vec<u64> = figures.map(|one| one.parse().expect("a number")).collect();
    figures.try_into().expect("three figures")
}

#[test]
#[ignore = "the process that the other test starts and measures"]
fn legs_process() {
    let meter = Meter::new(std::process::id());
    let resident = || meter.resident_kb().expect("Linux") * 1024;
    let (media, owner, _) = engine(|config| config.ports = PortRange(media_ports(1_000)));
    let first = [BareLeg::call(&media), BareLeg::call(&media)];
    for peer in &first {
        media.join(peer.leg, MixId(2000));
    }
    // The first calls load code and tables, which must not count as memory of the legs.
    speak(&first, 0..5);
    let empty = resident();
    let peers: Vec<BareLeg> = (0..LEGS).map(|_| BareLeg::call(&media)).collect();
    for peer in &peers {
        wait_until("the leg sends", || peer.hears());
    }
    let a_leg = || resident().saturating_sub(empty) / u64::from(LEGS);
    let held = a_leg();
    for (peer, number) in peers.iter().zip(0..) {
        media.join(peer.leg, MixId(number / 2));
    }
    speak(&peers, 0..30);
    let forwarded = a_leg();
    for (peer, number) in peers.iter().zip(0..) {
        media.join(peer.leg, MixId(1000 + number / 3));
    }
    speak(&peers, 30..60);
    let mixed = a_leg();
    println!("{FIGURES}{held} {forwarded} {mixed}");
    owner.shutdown();
}
