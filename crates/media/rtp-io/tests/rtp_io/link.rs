//! Two callers in a room, connected to the engine through a lossy network.
//!
//! Each caller sends a tone in which no two frames are the same. Between legs with the same codec, payloads are
//! forwarded unchanged, so a payload identifies its sender and the time of sending. For mixed audio, only the sound is
//! checked. Times at which the machine was too busy are excluded, and one of three runs must succeed.

use std::collections::HashMap;
use std::net::UdpSocket;
use std::time::{Duration, Instant};

use tandem_audio::tone::power;
use tandem_audio::{Decoder, EDGE_FRAME};
use tandem_rtp_io::MixId;
use tandem_rtp_proto::{Codec, Frame, JitterBuffer, RtpHeader, RtpPacket};
use tandem_test_kit::{RtpPeer, Turn};

use crate::support::link::{Connection, Link, Log, Network, PUNCTUAL};
use crate::support::{HOST, ToneLeg, engine};

/// Frequencies whose phase at the start of a frame repeats only after ten seconds.
const TONES: [f32; 2] = [441.7, 1003.3];
const FRAME: Duration = Duration::from_millis(20);
const FRAMES: u32 = 300;
const RUNS: u64 = 3;
/// Time excluded after a stall of the machine, because the jitter buffers remember the delay for a while.
const RECOVERY_TIME: Duration = Duration::from_millis(200);
/// Samples in 100 ms and in 10 ms.
const TENTH: usize = 800;
const HUNDREDTH: usize = 80;

type Payload = [u8; Codec::FRAME_OCTETS];

/// The receiving side of a phone.
struct Receiver {
    jitter: JitterBuffer,
    decoder: Decoder,
    heard: Vec<i16>,
}

/// The recordings of one run.
struct Run {
    log: Log,
    /// For each phone, when it sent which payload.
    sent: [HashMap<Payload, Instant>; 2],
    receivers: [Receiver; 2],
    /// Times at which a thread was late.
    stalls: Vec<(Instant, Instant)>,
}

/// Measurements for one phone.
#[derive(Debug)]
struct Figures {
    /// Delay from the sending phone to the output of the engine: 99th percentile and median.
    delay_ms: u128,
    median_ms: u128,
    /// The longest series of frames without the other caller's audio.
    gap: usize,
    own: usize,
    judged: usize,
    /// Level of the other caller's tone in decibels, relative to the rest of the signal and to the phone's own tone.
    over_rest: f32,
    over_own: f32,
    /// The longest silence at the phone.
    quiet_ms: usize,
    /// The longest stall. A jitter buffer treats it as network delay and delays later audio by as much.
    held_up_ms: u128,
}

impl Receiver {
    fn new(codec: Codec) -> Self {
        Self {
            jitter: JitterBuffer::new(codec),
            decoder: Decoder::new(codec),
            heard: Vec::new(),
        }
    }

    fn listen(&mut self, socket: &UdpSocket, now: Instant) {
        let mut buffer = [0; 1500];
        while let Ok((count, _)) = socket.recv_from(&mut buffer) {
            let packet = RtpPacket::parse(&buffer[..count]).expect("the engine sends RTP");
            let timestamp = packet.header.timestamp;
            self.jitter.push(timestamp, packet.payload, now);
        }
    }

    fn play(&mut self, now: Instant) {
        let mut samples = [0; EDGE_FRAME];
        let samples = match self.jitter.pop(now) {
            Frame::Packet(payload) => self.decoder.decode(payload, &mut samples),
            Frame::Parts(parts) => self.decoder.assemble(&parts, &mut samples),
            Frame::LostBefore(next) => self.decoder.recover(&next, &mut samples),
            Frame::Lost => self.decoder.conceal(&mut samples),
            Frame::Empty => &samples[..Codec::Pcmu.frame_samples()],
        };
        self.heard.extend_from_slice(samples);
    }
}

/// Lets two callers talk through a network for six seconds.
fn converse(network: Network, codecs: [Codec; 2]) -> Run {
    let (media, owner, _) = engine(|_| {});
    let mut connections = Vec::new();
    let mut phones = [0, 1].map(|index| {
        let connection = Connection::new();
        let rtp = RtpPeer::bind(*HOST, codecs[index], TONES[index]);
        let at_phone = rtp.address();
        let remote = connection.for_engine();
        let cookie = index as u64;
        let mut phone = ToneLeg::call_from(&media, rtp, cookie, remote);
        let at_engine = std::mem::replace(&mut phone.engine, connection.for_phone());
        media.join(phone.leg, MixId(1));
        connections.push((connection, at_phone, at_engine));
        phone
    });
    let link = Link::start(network, connections);
    let mut sent = [HashMap::new(), HashMap::new()];
    let mut receivers = codecs.map(Receiver::new);
    let mut stalls = Vec::new();
    let start = Instant::now();
    for frame in 0..FRAMES + 10 {
        let due = start + FRAME * frame;
        let mut now = Instant::now();
        while now < due {
            for (receiver, phone) in receivers.iter_mut().zip(&phones) {
                receiver.listen(phone.rtp.socket(), now);
            }
            std::thread::sleep(Duration::from_millis(1));
            now = Instant::now();
        }
        if now - due > PUNCTUAL {
            stalls.push((due, now));
        }
        receivers.iter_mut().for_each(|receiver| receiver.play(due));
        if frame >= FRAMES {
            continue;
        }
        for (phone, sent) in phones.iter_mut().zip(&mut sent) {
            let packet = phone.packet();
            let payload = packet[RtpHeader::OCTETS..].first_chunk().expect("20 ms");
            let former = sent.insert(*payload, Instant::now());
            assert!(former.is_none(), "no two frames are alike");
            phone.send(&packet);
        }
    }
    let log = link.stop();
    owner.shutdown();
    stalls.extend(&log.stalls);
    Run {
        log,
        sent,
        receivers,
        stalls,
    }
}

impl Run {
    /// The measurements for a phone.
    fn figures(&self, phone: usize) -> Figures {
        let own = &self.sent[phone];
        let others = &self.sent[phone ^ 1];
        let mut figures = self.listened(phone);
        let mut delays = Vec::new();
        let mut gap = 0;
        let mut has_begun = false;
        for (to, at, packet) in &self.log.from_engine {
            let payload: Option<&Payload> = packet[RtpHeader::OCTETS..].first_chunk();
            let Some(payload) = payload.filter(|_| *to == phone) else {
                continue;
            };
            figures.own += usize::from(own.contains_key(payload));
            let is_judged = !self.is_disturbed(*at);
            figures.judged += usize::from(is_judged);
            if let Some(sent) = others.get(payload) {
                // Missing frames at the end are not a gap.
                figures.gap = figures.gap.max(std::mem::take(&mut gap));
                has_begun = true;
                delays.extend(is_judged.then(|| (*at - *sent).as_millis()));
            } else if is_judged && has_begun {
                gap += 1;
            }
        }
        delays.sort_unstable();
        let share = |percent| delays.get(delays.len() * percent / 100).copied();
        figures.delay_ms = share(99).unwrap_or(0);
        figures.median_ms = share(50).unwrap_or(0);
        figures
    }

    /// Measurements of the received audio, from its first sound to its last.
    fn listened(&self, phone: usize) -> Figures {
        let heard = &self.receivers[phone].heard;
        let is_loud = |samples: &[i16]| samples.iter().any(|sample| sample.unsigned_abs() > 800);
        let blocks: Vec<bool> = heard.chunks_exact(HUNDREDTH).map(is_loud).collect();
        let first = blocks.iter().position(|is_loud| *is_loud).unwrap_or(0);
        let last = blocks.iter().rposition(|is_loud| *is_loud).unwrap_or(0);
        let quiet = blocks[first..=last].split(|is_loud| *is_loud);
        let voice = &heard[first * HUNDREDTH..(last + 1) * HUNDREDTH];
        let rate = Codec::Pcmu.sample_rate();
        let wanted = TONES[phone ^ 1];
        let unwanted = TONES[phone];
        let median = |over: &dyn Fn(&[i16]) -> f32| {
            let mut levels: Vec<f32> = voice.chunks_exact(TENTH).map(over).collect();
            levels.sort_unstable_by(f32::total_cmp);
            10.0 * levels
                .get(levels.len() / 2)
                .map_or(0.0, |level| level.log10())
        };
        Figures {
            delay_ms: 0,
            median_ms: 0,
            gap: 0,
            own: 0,
            judged: 0,
            over_rest: median(&|samples| {
                let tone = 2.0 * power(samples, wanted, rate);
                tone / (mean_square(samples) - tone).max(1.0)
            }),
            over_own: median(&|samples| {
                power(samples, wanted, rate) / power(samples, unwanted, rate).max(1e-3)
            }),
            quiet_ms: quiet.map(<[bool]>::len).max().unwrap_or(0) * 10,
            held_up_ms: self.held_up().as_millis(),
        }
    }

    fn held_up(&self) -> Duration {
        let longest = self.stalls.iter().map(|(from, until)| *until - *from).max();
        longest.unwrap_or_default()
    }

    fn is_disturbed(&self, at: Instant) -> bool {
        self.stalls
            .iter()
            .any(|(from, until)| at >= *from && at <= *until + RECOVERY_TIME)
    }
}

fn mean_square(samples: &[i16]) -> f32 {
    let sum: f32 = samples
        .iter()
        .map(|sample| f32::from(*sample).powi(2))
        .sum();
    #[expect(clippy::cast_precision_loss, reason = "counts of samples are small")]
    let count = samples.len() as f32;
    sum / count
}

/// Repeats the test until one run succeeds for both phones.
#[expect(clippy::print_stdout, reason = "the figures of a run that is good")]
fn check(network: Network, codecs: [Codec; 2], is_good: fn(&Figures) -> bool) {
    // These tests would disturb each other's timing.
    let _turn = Turn::wait_for("link");
    let mut bad = Vec::new();
    for seed in 0..RUNS {
        let run = converse(Network { seed, ..network }, codecs);
        let figures = [run.figures(0), run.figures(1)];
        println!("{} hold-ups, {figures:?}", run.stalls.len());
        // If the machine stalls half of the time, the run shows nothing about the engine.
        let is_judged = figures
            .iter()
            .all(|figure| figure.judged > FRAMES as usize / 2);
        if is_judged && figures.iter().all(is_good) {
            return;
        }
        bad.extend(is_judged.then_some(figures));
    }
    assert!(bad.is_empty(), "{bad:?}");
    println!("the machine is too busy for a result");
}

/// Whether the phone hears the other caller and not itself.
fn hears_the_other(figures: &Figures) -> bool {
    figures.over_rest >= 20.0 && figures.over_own >= 20.0 && figures.own == 0
}

/// 1 % of loss and up to 30 ms of jitter in each direction.
const LOSSY: Network = Network {
    lost: 1,
    late: Duration::from_millis(30),
    seed: 0,
};

/// The longest delay that the test itself adds without a stall: the network polls for a packet before the engine and
/// after it. The phase between phone and engine is left to chance, and at its worst the engine needs its whole limit.
const POLLING_MS: u128 = 2 * PUNCTUAL.as_millis();

#[test]
fn clean_stream_is_forwarded_within_45_ms() {
    let clean = Network {
        lost: 0,
        late: Duration::ZERO,
        ..LOSSY
    };
    check(clean, [Codec::Pcmu; 2], |figures| {
        hears_the_other(figures)
            && figures.gap == 0
            && figures.delay_ms <= 45 + POLLING_MS + figures.held_up_ms
    });
}

#[test]
fn forwarding_with_loss_and_jitter() {
    check(LOSSY, [Codec::Pcmu; 2], |figures| {
        hears_the_other(figures)
            && figures.gap <= 3
            && figures.quiet_ms <= 60
            && figures.delay_ms <= 60 + POLLING_MS + figures.held_up_ms
    });
}

#[test]
fn mixing_with_loss_and_jitter() {
    let codecs = [Codec::Pcmu, Codec::Pcma];
    check(LOSSY, codecs, |figures| {
        hears_the_other(figures) && figures.quiet_ms <= 60
    });
}
