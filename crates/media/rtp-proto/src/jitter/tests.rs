mod forwarded;

use super::forward::MAX_EXPECTED;
use super::*;

/// The longest delay in milliseconds, and the longest gap in frames.
const MAX_DELAY: u64 = 60;
const MAX_GAP: usize = 3;
/// Random links to try in each test.
const SEEDS: u64 = 250;
const FEW_SEEDS: u64 = 40;

/// A simulated network link, with a player that has its own clock.
#[derive(Clone, Copy)]
struct Link {
    seed: u64,
    late: Late,
    loss_of_1000: u64,
    ptime_ms: u64,
    drift_ppm: i64,
    first_timestamp: u32,
    /// Time from a packet's sending to the player's next tick.
    phase_ms: u64,
}

/// How late packets are.
#[derive(Clone, Copy, Debug)]
enum Late {
    Never,
    /// Uniformly distributed, up to this many milliseconds.
    Evenly(u64),
    /// Normally distributed: the mean is half of this many milliseconds, the standard deviation a quarter.
    Normally(u64),
}

const CLEAN: Link = Link {
    seed: 7,
    late: Late::Never,
    loss_of_1000: 0,
    ptime_ms: 20,
    drift_ppm: 0,
    first_timestamp: 0,
    phase_ms: 7,
};

/// A packet in transit; times are in microseconds from the start.
#[derive(Clone, Copy)]
struct Packet {
    sent: u64,
    arrival: u64,
    timestamp: u32,
    /// This is the first packet of another source.
    begins: bool,
}

struct Random(u64);

impl Random {
    fn below(&mut self, bound: u64) -> u64 {
        self.0 = self
            .0
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1_442_695_040_888_963_407);
        (self.0 >> 33) % bound
    }
}

impl Link {
    fn is_lost(&self, random: &mut Random) -> bool {
        random.below(1000) < self.loss_of_1000
    }

    fn late_us(&self, random: &mut Random) -> u64 {
        match self.late {
            Late::Never => 0,
            Late::Evenly(most) => random.below(most * 1000),
            Late::Normally(ms) => {
                // The sum of twelve uniform values is nearly normal, with mean 6 and deviation 1. Here it is scaled to
                // a quarter.
                let twelve: u64 = (0..12).map(|_| random.below(ms * 1000)).sum();
                (twelve / 4).saturating_sub(ms * 1000)
            }
        }
    }

    /// The packets of `seconds` that arrive, in the order of sending.
    fn packets(&self, seconds: u64) -> Vec<Packet> {
        let mut random = Random(self.seed.wrapping_mul(0x9e37_79b9_7f4a_7c15));
        let step = i64::try_from(self.ptime_ms * 1000).expect("small")
            * (1_000_000 + self.drift_ppm)
            / 1_000_000;
        let step = u64::try_from(step).expect("positive");
        let mut packets = Vec::new();
        for index in (0..).take_while(|index| index * step < seconds * 1_000_000) {
            let is_lost = self.is_lost(&mut random);
            let late = self.late_us(&mut random);
            let ticks = u32::try_from(index * self.ptime_ms * 8).expect("short");
            if !is_lost {
                packets.push(Packet {
                    sent: index * step,
                    arrival: index * step + late,
                    timestamp: self.first_timestamp.wrapping_add(ticks),
                    begins: false,
                });
            }
        }
        packets
    }

    fn run(&self, seconds: u64) -> Outcome {
        self.play(self.packets(seconds), seconds)
    }

    /// Plays arriving packets for `seconds`. Each payload holds its time of sending.
    fn play(&self, mut packets: Vec<Packet>, seconds: u64) -> Outcome {
        let start = Instant::now();
        let at = |us: u64| start + Duration::from_micros(us);
        packets.sort_by_key(|packet| packet.arrival);
        let mut packets = packets.into_iter().peekable();
        let mut buffer = JitterBuffer::new(Codec::Pcmu);
        let mut ticks = Vec::new();
        for tick in 0..seconds * 50 {
            let now = tick * 20_000 + self.phase_ms * 1000;
            while let Some(packet) = packets.next_if(|packet| packet.arrival <= now) {
                if packet.begins {
                    buffer.reset();
                }
                let octets = payload(packet.sent, self.ptime_ms);
                buffer.push(packet.timestamp, &octets, at(packet.arrival));
            }
            let play = |buffer: &mut JitterBuffer| match buffer.pop(at(now)) {
                Frame::Packet(octets) => {
                    let sent = u64::from_be_bytes(*octets.first_chunk().expect("eight octets"));
                    Tick::Played((now - sent) / 1000)
                }
                Frame::Lost | Frame::LostBefore(_) => Tick::Lost,
                Frame::Empty | Frame::Parts(_) => Tick::Empty,
            };
            // This reader takes every frame for a pause.
            let mut tick = play(&mut buffer);
            while buffer.is_behind(at(now)) {
                tick = play(&mut buffer);
            }
            ticks.push(tick);
        }
        Outcome {
            ticks,
            counters: buffer.counters(),
        }
    }
}

/// A payload that holds, in each 10 ms, the time at which these were sent.
fn payload(sent: u64, ptime_ms: u64) -> Vec<u8> {
    let length = usize::try_from(ptime_ms * 8).expect("small");
    let mut octets = vec![0; length];
    for (chunk, sent) in octets.chunks_mut(CHUNK).zip((sent..).step_by(10_000)) {
        chunk[..8].copy_from_slice(&sent.to_be_bytes());
    }
    octets
}

/// The result of a tick.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Tick {
    /// A frame, this many milliseconds after it was sent.
    Played(u64),
    Lost,
    Empty,
}

struct Outcome {
    ticks: Vec<Tick>,
    counters: JitterCounters,
}

impl Outcome {
    /// The outcome from this second on.
    fn since(&self, second: usize) -> Self {
        Self {
            ticks: self.ticks[second * 50..].to_vec(),
            counters: self.counters,
        }
    }

    fn delays(&self) -> impl Iterator<Item = u64> {
        self.ticks.iter().filter_map(|tick| match tick {
            Tick::Played(delay) => Some(*delay),
            Tick::Lost | Tick::Empty => None,
        })
    }

    fn played(&self) -> usize {
        self.delays().count()
    }

    fn lost(&self) -> usize {
        self.ticks
            .iter()
            .filter(|tick| **tick == Tick::Lost)
            .count()
    }

    fn greatest_delay(&self) -> u64 {
        self.delays().max().unwrap_or(0)
    }

    /// The most consecutive ticks without a frame, after the first frame.
    fn longest_gap(&self) -> usize {
        let is_played = |tick: &Tick| matches!(tick, Tick::Played(_));
        let begun = self.ticks.iter().skip_while(|tick| !is_played(tick));
        let ticks: Vec<Tick> = begun.copied().collect();
        let gaps = ticks.split(is_played).map(<[Tick]>::len);
        gaps.max().unwrap_or(0)
    }
}

#[test]
fn clean_stream() {
    for phase_ms in [0, 1, 5, 10, 15, 19] {
        for ptime_ms in [10, 20, 30, 40, 60] {
            let link = Link {
                phase_ms,
                ptime_ms,
                ..CLEAN
            };
            let outcome = link.run(24);
            let what = format!("phase {phase_ms}, packets of {ptime_ms} ms");
            assert_eq!(outcome.lost(), 0, "{what}");
            assert!(outcome.played() >= 1190, "{what}: {}", outcome.played());
            let most = if ptime_ms == 20 {
                40
            } else {
                50.max(20 + ptime_ms)
            };
            let delay = outcome.since(12).greatest_delay();
            assert!(delay <= most, "{what}: {delay} ms");
        }
    }
}

/// Checks a link with `count` seeds, and with each phase of the player's tick.
fn with_seeds(count: u64, link: Link, check: impl Fn(&Link, &str)) {
    for seed in 1..=count {
        let phase_ms = seed % 20;
        let link = Link {
            seed,
            phase_ms,
            ..link
        };
        check(&link, &format!("seed {seed}, {:?}", link.late));
    }
}

/// Checks links with sender clocks that are fast or slow, with and without jitter.
fn with_drifts(check: impl Fn(&Link, &str)) {
    for drift_ppm in [-200, 200] {
        for late in [Late::Never, Late::Evenly(10)] {
            let link = Link {
                drift_ppm,
                late,
                ..CLEAN
            };
            with_seeds(5, link, |link, what| {
                check(link, &format!("{drift_ppm} ppm, {what}"));
            });
        }
    }
}

#[test]
fn jitter_of_30_ms_with_loss() {
    for late in [Late::Evenly(30), Late::Normally(30)] {
        let link = Link {
            late,
            loss_of_1000: 10,
            ..CLEAN
        };
        with_seeds(SEEDS, link, |link, what| {
            let outcome = link.run(60);
            let gap = outcome.longest_gap();
            assert!(gap <= MAX_GAP, "{what}: {gap} frames");
            assert!(outcome.lost() <= 60, "{what}: {} lost", outcome.lost());
            // The first second is left out: the jitter is not known until some packets have arrived.
            let delay = outcome.since(1).greatest_delay();
            // A frame that is only late is played, and its delay stays until the next one has arrived.
            assert!(delay <= MAX_DELAY + 10, "{what}: {delay} ms");
        });
    }
}

#[test]
fn clock_drift() {
    with_drifts(|link, what| {
        let outcome = link.run(600);
        let delay = outcome.greatest_delay();
        assert!(delay <= MAX_DELAY, "{what}: {delay} ms");
        // In ten minutes this drift adds up to 120 ms, six frames.
        assert!(outcome.lost() <= 20, "{what}: {} lost", outcome.lost());
        let dropped = outcome.counters.dropped;
        assert!(dropped <= 20, "{what}: {dropped} dropped");
        let gap = outcome.longest_gap();
        assert!(gap <= 1, "{what}: {gap} frames");
    });
}

#[test]
fn stall_of_300_ms() {
    let link = Link {
        late: Late::Evenly(10),
        ..CLEAN
    };
    with_seeds(FEW_SEEDS, link, |link, what| {
        let mut packets = link.packets(16);
        for packet in &mut packets {
            if (10_000_000..10_300_000).contains(&packet.arrival) {
                packet.arrival = 10_300_000;
            }
        }
        let outcome = link.play(packets, 16);
        let gap = outcome.longest_gap();
        assert!(gap <= 16, "{what}: {gap} frames");
        let bound = u64::try_from(GREATEST_DELAY / TICKS_PER_MS).expect("small") + 40;
        let after: Vec<u64> = outcome.since(11).delays().collect();
        let greatest = after.iter().max().copied().unwrap_or(0);
        assert!(greatest <= bound, "{what}: {greatest} ms");
        let late = outcome.since(15).greatest_delay();
        assert!(late <= MAX_DELAY, "{what}: {late} ms 5 s later");
        assert_eq!(outcome.since(11).lost(), 0, "{what}");
    });
}

#[test]
fn network_delay_grows_beyond_longest_delay() {
    let link = Link {
        late: Late::Evenly(30),
        ..CLEAN
    };
    with_seeds(FEW_SEEDS, link, |link, what| {
        let mut packets = link.packets(16);
        for packet in &mut packets {
            if packet.sent >= 10_000_000 {
                packet.arrival += 190_000;
            }
        }
        let outcome = link.play(packets, 16);
        let gap = outcome.longest_gap();
        assert!(gap <= 10 + 5, "{what}: {gap} frames");
        let delay = outcome.since(11).greatest_delay();
        assert!(delay <= 190 + MAX_DELAY, "{what}: {delay} ms");
    });
}

#[test]
fn stream_restarts() {
    let link = Link {
        late: Late::Evenly(30),
        ..CLEAN
    };
    // Another source, or the same one with a jump of its timestamps. After a short jump back packets seem late at
    // first, after a short jump ahead early.
    for (begins, jump, most) in [
        (true, 0, MAX_GAP),
        (true, 1 << 31, MAX_GAP),
        (false, 1 << 31, MAX_GAP),
        (false, 100_000, MAX_GAP),
        (false, 100_000_u32.wrapping_neg(), MAX_GAP),
        (false, 1_600, 6),
        (false, 1_600_u32.wrapping_neg(), 5),
    ] {
        with_seeds(FEW_SEEDS, link, |link, what| {
            let mut packets = link.packets(18);
            let from = packets.partition_point(|packet| packet.sent < 10_000_000);
            for packet in &mut packets[from..] {
                packet.timestamp = packet.timestamp.wrapping_add(jump);
            }
            // No packet of the new source overtakes one of the old source.
            let last = packets[..from].iter().map(|packet| packet.arrival).max();
            for packet in &mut packets[from..] {
                packet.arrival = packet.arrival.max(last.unwrap_or(0) + 1);
            }
            let first = packets[from..]
                .iter_mut()
                .min_by_key(|packet| packet.arrival);
            first.expect("packets after ten seconds").begins = begins;
            let outcome = link.play(packets, 18);
            let what = format!("{what}, jump {jump}, begins {begins}");
            let gap = outcome.longest_gap();
            assert!(gap <= most, "{what}: {gap} frames");
            let delay = outcome.since(15).greatest_delay();
            assert!(delay <= MAX_DELAY, "{what}: {delay} ms");
        });
    }
}

#[test]
fn pause_of_sender() {
    let link = Link {
        late: Late::Evenly(30),
        ..CLEAN
    };
    for pause_ms in [60, 100, 180, 200, 220, 500, 3000, 30_000] {
        with_seeds(FEW_SEEDS, link, |link, what| {
            let mut packets = link.packets(14 + pause_ms / 1000);
            let pause = 10_000_000..10_000_000 + pause_ms * 1000;
            packets.retain(|packet| !pause.contains(&packet.sent));
            let resumed = packets
                .iter()
                .filter(|packet| packet.sent >= pause.end)
                .count();
            let outcome = link.play(packets, 14 + pause_ms / 1000);
            let what = format!("{what}, pause of {pause_ms} ms");
            let ticks = usize::try_from(pause.end / 20_000).expect("small");
            let after = Outcome {
                ticks: outcome.ticks[ticks..].to_vec(),
                counters: outcome.counters,
            };
            assert!(after.longest_gap() <= 1, "{what}: {}", after.longest_gap());
            assert!(
                after.played() + 5 >= resumed,
                "{what}: {} of {resumed}",
                after.played()
            );
            let delay = after.since(1).greatest_delay();
            assert!(delay <= MAX_DELAY, "{what}: {delay} ms");
        });
    }
}

#[test]
fn timestamp_wrap() {
    let link = Link {
        first_timestamp: u32::MAX - 80 * 1000,
        ..CLEAN
    };
    let outcome = link.run(30);
    assert_eq!((outcome.lost(), outcome.counters.late), (0, 0));
}

/// Sends 20 s in packets of `length` octets that count the samples, and returns the frames that a reader without pauses gets.
fn frames_of(length: usize, arrival_ms: impl Fn(u64) -> u64) -> Vec<Option<Vec<u8>>> {
    let start = Instant::now();
    let at = |ms: u64| start + Duration::from_millis(ms);
    let samples: Vec<u8> = (0..=250).cycle().take(160_000).collect();
    let timestamps = (0_u32..).step_by(length);
    let mut packets = samples.chunks(length).zip(timestamps).peekable();
    let mut buffer = JitterBuffer::new(Codec::Pcmu);
    let arrival = |timestamp: u32| arrival_ms(u64::from(timestamp) / 8);
    let play = |tick: u64| {
        let now = 20 * tick + 7;
        while let Some((payload, timestamp)) = packets.next_if(|one| arrival(one.1) <= now) {
            buffer.push(timestamp.wrapping_sub(333), payload, at(arrival(timestamp)));
        }
        match buffer.pop(at(now)) {
            Frame::Packet(octets) => Some(octets.to_vec()),
            Frame::Parts(_) | Frame::Lost | Frame::LostBefore(_) | Frame::Empty => None,
        }
    };
    (0..990).map(play).collect()
}

fn is_complete(frames: &[Option<Vec<u8>>]) -> bool {
    let samples = frames.iter().flatten().flatten();
    samples
        .zip((0..=250).cycle())
        .all(|(heard, sent)| *heard == sent)
}

#[test]
fn packets_of_any_length_lose_no_sample() {
    for length in [40, 56, 104, 256, 333, 1_024, 1_600] {
        let frames = frames_of(length, |sent| sent);
        assert!(is_complete(&frames), "{length}");
        assert!(frames[3..].iter().all(Option::is_some), "{length}");
    }
}

#[test]
fn stall_loses_no_frame_until_no_pause_is_found() {
    for stall in [60, 150, 400, 2_000] {
        let stalled = 1_000..1_000 + stall;
        let frames = frames_of(160, |sent| {
            if stalled.contains(&sent) {
                stalled.end
            } else {
                sent
            }
        });
        assert!(is_complete(&frames[..440]), "{stall} ms");
        assert!(frames[200..].iter().all(Option::is_some), "{stall} ms");
        assert!(!is_complete(&frames), "{stall} ms");
    }
}

#[test]
fn pause_is_not_concealed() {
    let start = Instant::now();
    let mut buffer = JitterBuffer::new(Codec::Pcmu);
    let mut frames = Vec::new();
    for tick in 0..200_u64 {
        let now = start + Duration::from_millis(20 * tick);
        if !(50..100).contains(&tick) {
            let timestamp = if tick < 50 {
                tick * 160
            } else {
                9_000_000 + tick * 160 + 33
            };
            buffer.push(u32::try_from(timestamp).expect("small"), &[0; 160], now);
        }
        frames.push(match buffer.pop(now) {
            Frame::Packet(_) | Frame::Parts(_) => 'p',
            Frame::Lost | Frame::LostBefore(_) => 'l',
            Frame::Empty => 'e',
        });
    }
    assert!(frames[5..50].iter().all(|frame| *frame == 'p'));
    assert!(
        frames[65..100].iter().all(|frame| *frame == 'e'),
        "a pause is not concealed"
    );
    assert!(frames[105..].iter().all(|frame| *frame == 'p'));
}

/// An Opus packet with this duration and number. Only its first two octets are valid Opus.
fn opus(ms: u64, number: u8) -> Vec<u8> {
    let (toc, frames) = match ms {
        10 => (0x70, 1),
        20 => (0x78, 1),
        _ => (0x7b, u8::try_from(ms / 20).expect("few")),
    };
    vec![toc, frames, number]
}

#[test]
fn opus_packets_in_parts_of_10_ms() {
    for (ms, lost) in [
        (10, None),
        (20, None),
        (40, None),
        (60, None),
        (20, Some(30)),
    ] {
        let start = Instant::now();
        let at = |ms: u64| start + Duration::from_millis(ms);
        let mut buffer = JitterBuffer::new(Codec::Opus);
        let mut parts = Vec::new();
        let mut recovered = Vec::new();
        for tick in 0..120_u64 {
            for sent in (tick * 20..tick * 20 + 20).filter(|sent| sent % ms == 0) {
                let number = u8::try_from(sent / ms).expect("few");
                if lost == Some(number) {
                    continue;
                }
                // The 48 kHz timestamp wraps during the test.
                let timestamp = (48 * u32::try_from(sent).expect("small")).wrapping_sub(50_001);
                buffer.push(timestamp, &opus(ms, number), at(sent + 3));
            }
            match buffer.pop(at(tick * 20 + 12)) {
                Frame::Parts(found) => {
                    parts.extend(found.map(|part| (part.octets[2], part.index)));
                }
                Frame::LostBefore(packet) => recovered.push(packet[2]),
                Frame::Packet(_) | Frame::Lost => panic!("{ms} ms: nothing else is lost"),
                Frame::Empty => assert!(parts.is_empty(), "{ms} ms"),
            }
        }
        let all = (0..=u8::MAX).filter(|number| lost != Some(*number));
        let each = usize::try_from(ms / 10).expect("small");
        let wanted = all.flat_map(|number| (0..each).map(move |index| (number, index)));
        let wanted: Vec<_> = wanted.take(parts.len()).collect();
        assert_eq!(parts, wanted, "{ms} ms");
        assert!(parts.len() > 220, "{ms} ms: {}", parts.len());
        assert_eq!(recovered, Vec::from_iter(lost.map(|number| number + 1)));
    }
}

#[test]
fn invalid_opus_and_flood() {
    let now = Instant::now();
    let mut buffer = JitterBuffer::new(Codec::Opus);
    buffer.push(0, &[], now);
    buffer.push(0, &[0x80], now);
    assert_eq!(buffer.pop(now + Duration::from_millis(50)), Frame::Empty);
    for packet in 0..10_000_u32 {
        buffer.push(packet * 480, &[0x70], now);
    }
    let Store::Packets(held) = &buffer.store else {
        panic!("Opus is held in packets");
    };
    assert!(held.len() <= CHUNKS, "{}", held.len());
}

#[test]
fn delayed_reader_keeps_delay() {
    let start = Instant::now();
    let at = |ms: u64| start + Duration::from_millis(ms);
    let mut buffer = JitterBuffer::new(Codec::Pcmu);
    let mut played = Vec::new();
    for tick in 0..100_u32 {
        let on_time = u64::from(tick) * 20;
        // The reader is blocked from 400 to 500 ms: then five packets arrive together, and the missed ticks run at
        // once.
        let is_held_up = (20..=25).contains(&tick);
        let octets = [u8::try_from(tick).expect("below 100"); 160];
        if is_held_up {
            buffer.push_belated(tick * 160, &octets, at(500));
        } else {
            buffer.push(tick * 160, &octets, at(on_time));
        }
        if let Frame::Packet(octets) = buffer.pop(at(on_time + 12)) {
            played.push(octets[0]);
        }
    }
    let all: Vec<u8> = (0..u8::try_from(played.len()).expect("below 100")).collect();
    assert_eq!(played, all, "each frame once, in order");
    assert!(played.len() >= 99, "{} of 100", played.len());
    assert_eq!(buffer.counters().concealed, 0);
}
