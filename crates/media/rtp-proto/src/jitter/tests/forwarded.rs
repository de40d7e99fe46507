//! Forwarded streams.

use super::*;

/// The longest stall without a concealed frame, in milliseconds: the shortest delay, and the wait for an expected
/// frame.
const WAITED_MS: u64 = 20 + 60;

/// The frames that were forwarded from a link.
struct Forwarded {
    frames: Vec<ForwardedFrame>,
    concealed: usize,
    counters: JitterCounters,
    expected: u8,
}

/// A forwarded frame; times are in microseconds from the start.
#[derive(Clone, Copy, Debug)]
struct ForwardedFrame {
    /// When the peer sent the frame.
    sent: u64,
    /// When the frame was forwarded.
    at: u64,
    /// The position among all forwarded frames, with concealed ones.
    place: u64,
}

/// How frames are read in a tick.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Reader {
    /// Late frames are waited for.
    Forwards,
    /// Each tick plays one frame.
    Plays,
}

impl Link {
    fn forward(&self, packets: Vec<Packet>, seconds: u64) -> Forwarded {
        self.forward_with(packets, seconds, |_| Reader::Forwards)
    }

    fn forward_with(
        &self,
        mut packets: Vec<Packet>,
        seconds: u64,
        reader: impl Fn(u64) -> Reader,
    ) -> Forwarded {
        let start = Instant::now();
        let at = |us: u64| start + Duration::from_micros(us);
        packets.sort_by_key(|packet| packet.arrival);
        let mut packets = packets.into_iter().peekable();
        let mut buffer = JitterBuffer::new(Codec::Pcmu);
        let mut frames = Vec::new();
        let mut concealed = 0;
        let mut place = 0;
        for tick in 0..seconds * 50 {
            let now = tick * 20_000 + self.phase_ms * 1000;
            while let Some(packet) = packets.next_if(|packet| packet.arrival <= now) {
                let octets = payload(packet.sent, self.ptime_ms);
                buffer.push(packet.timestamp, &octets, at(packet.arrival));
            }
            let mut take = |frame: Frame<'_>| {
                place += 1;
                match frame {
                    Frame::Packet(octets) => frames.push(ForwardedFrame {
                        sent: u64::from_be_bytes(*octets.first_chunk().expect("eight octets")),
                        at: now,
                        place,
                    }),
                    Frame::Lost | Frame::LostBefore(_) => concealed += 1,
                    Frame::Empty | Frame::Parts(_) => {}
                }
            };
            if reader(tick) == Reader::Plays {
                take(buffer.pop(at(now)));
                assert_eq!(
                    buffer.expected_frames(),
                    0,
                    "a playing reader expects no frame"
                );
                continue;
            }
            buffer.expect_frame(at(now));
            while let Some(frame) = buffer.pop_expected(at(now)) {
                take(frame);
            }
            assert!(
                buffer.expected_frames() <= MAX_EXPECTED,
                "{}",
                buffer.expected_frames()
            );
        }
        let counters = buffer.counters();
        let expected = buffer.expected_frames();
        Forwarded {
            frames,
            concealed,
            counters,
            expected,
        }
    }
}

impl Forwarded {
    /// The longest delay of frames sent in these seconds, in milliseconds.
    fn greatest_delay(&self, sent: std::ops::Range<u64>) -> u64 {
        self.frames
            .iter()
            .filter(|frame| sent.contains(&(frame.sent / 1_000_000)))
            .map(|frame| (frame.at - frame.sent) / 1000)
            .max()
            .unwrap_or(0)
    }

    /// The longest time between two frames, in milliseconds.
    fn longest_pause(&self) -> u64 {
        let waits = self.frames.windows(2).map(|two| two[1].at - two[0].at);
        waits.max().unwrap_or(0) / 1000
    }

    /// Whether frames are in the order of sending, without repetition, and with a concealed frame for each missing one.
    fn is_in_order(&self) -> bool {
        self.frames.windows(2).all(|two| {
            let places = two[1].place - two[0].place;
            two[1].sent == two[0].sent + 20_000 * places
        })
    }
}

/// Delays all packets that would arrive in `time`, in microseconds, until its end.
fn hold_up(packets: &mut [Packet], time: std::ops::Range<u64>) {
    let held_up = packets.iter_mut();
    for packet in held_up.filter(|packet| time.contains(&packet.arrival)) {
        packet.arrival = time.end;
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
            let forwarded = link.forward(link.packets(24), 24);
            let what = format!("phase {phase_ms}, packets of {ptime_ms} ms");
            assert!(forwarded.is_in_order(), "{what}");
            assert_eq!(forwarded.concealed, 0, "{what}");
            assert!(forwarded.frames.len() >= 1190, "{what}");
            let most = if ptime_ms == 20 {
                40
            } else {
                50.max(20 + ptime_ms)
            };
            let delay = forwarded.greatest_delay(12..24);
            assert!(delay <= most, "{what}: {delay} ms");
        }
    }
}

#[test]
fn short_stall_conceals_nothing() {
    for stall_ms in [5, 10, 20, 30, 40, 50, 60, 70, WAITED_MS] {
        with_seeds(FEW_SEEDS, CLEAN, |link, what| {
            let from = 10_000_000 + link.seed * 1_777;
            let mut packets = link.packets(20);
            hold_up(&mut packets, from..from + stall_ms * 1000);
            let forwarded = link.forward(packets, 20);
            let what = format!("{what}, stall of {stall_ms} ms");
            let counters = forwarded.counters;
            assert_eq!(
                (forwarded.concealed, counters.late, counters.dropped),
                (0, 0, 0),
                "{what}"
            );
            assert!(forwarded.is_in_order(), "{what}");
            assert_eq!(
                forwarded.greatest_delay(11..20),
                forwarded.greatest_delay(5..10),
                "{what}"
            );
        });
    }
}

#[test]
fn long_stall_conceals_only_the_excess() {
    for stall_ms in [100, 120, 150, 170] {
        with_seeds(FEW_SEEDS, CLEAN, |link, what| {
            let from = 10_000_000 + link.seed * 1_777;
            let mut packets = link.packets(20);
            hold_up(&mut packets, from..from + stall_ms * 1000);
            let forwarded = link.forward(packets, 20);
            let what = format!("{what}, stall of {stall_ms} ms");
            let most = usize::try_from((stall_ms - WAITED_MS) / 20 + 1).expect("small");
            assert!(
                forwarded.concealed <= most,
                "{what}: {} concealed",
                forwarded.concealed
            );
            assert!(forwarded.is_in_order(), "{what}");
            assert_eq!(
                forwarded.greatest_delay(11..20),
                forwarded.greatest_delay(5..10),
                "{what}"
            );
        });
    }
}

#[test]
fn repeated_short_stalls() {
    with_seeds(FEW_SEEDS, CLEAN, |link, what| {
        let mut random = Random(link.seed);
        let mut packets = link.packets(60);
        let mut from = 1_000_000;
        while from < 55_000_000 {
            let until = from + random.below(WAITED_MS * 1000);
            hold_up(&mut packets, from..until);
            from = until + random.below(300_000);
        }
        let forwarded = link.forward(packets, 60);
        assert_eq!(forwarded.concealed, 0, "{what}");
        assert!(forwarded.is_in_order(), "{what}");
        let delay = forwarded.greatest_delay(56..60);
        assert!(delay <= 45, "{what}: {delay} ms");
    });
}

#[test]
fn only_lost_frames_are_concealed() {
    let link = Link {
        loss_of_1000: 30,
        ..CLEAN
    };
    with_seeds(FEW_SEEDS, link, |link, what| {
        let packets = link.packets(60);
        let last = packets.last().expect("packets").sent / 20_000;
        let missing = usize::try_from(last + 1).expect("small") - packets.len();
        let forwarded = link.forward(packets, 60);
        assert!(forwarded.is_in_order(), "{what}");
        // Packets lost before the first arrival are not noticed, and some frames are concealed after the last packet.
        assert!(
            forwarded.concealed <= missing + 8,
            "{what}: {} of {missing}",
            forwarded.concealed
        );
        assert!(
            forwarded.longest_pause() <= 120,
            "{what}: {} ms",
            forwarded.longest_pause()
        );
        let delay = forwarded.greatest_delay(0..60);
        assert!(delay <= 45, "{what}: {delay} ms");
    });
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
            let packets = link.packets(60);
            let missing = 3000 - packets.len();
            let lateness = packets.iter().map(|packet| packet.arrival - packet.sent);
            let latest = lateness.max().unwrap_or(0) / 1000;
            let forwarded = link.forward(packets, 60);
            assert!(forwarded.is_in_order(), "{what}");
            let most = missing + 8;
            assert!(
                forwarded.concealed <= most,
                "{what}: {} for {missing}",
                forwarded.concealed
            );
            // After a gap of three frames, the next frame comes 80 ms after the last one.
            let wait = forwarded.longest_pause();
            assert!(wait <= 80, "{what}: {wait} ms");
            // A packet that is later than all before it is waited for, and played in the next tick.
            let delay = forwarded.greatest_delay(1..60);
            let most = MAX_DELAY.max(latest + 20);
            assert!(delay <= most, "{what}: {delay} ms");
        });
    }
}

#[test]
fn clock_drift() {
    with_drifts(|link, what| {
        let forwarded = link.forward(link.packets(600), 600);
        let counters = forwarded.counters;
        assert_eq!((forwarded.concealed, counters.dropped), (0, 0), "{what}");
        let delay = forwarded.greatest_delay(0..600);
        assert!(delay <= MAX_DELAY, "{what}: {delay} ms");
        assert_eq!(forwarded.expected, 0, "{what}");
    });
}

#[test]
fn network_delay_grows() {
    for more_ms in [15, 30, 50, 70] {
        with_seeds(FEW_SEEDS, CLEAN, |link, what| {
            let mut packets = link.packets(20);
            for packet in &mut packets {
                if packet.sent >= 10_000_000 {
                    packet.arrival += more_ms * 1000;
                }
            }
            let forwarded = link.forward(packets, 20);
            let what = format!("{what}, {more_ms} ms more");
            assert_eq!(forwarded.concealed, 0, "{what}");
            assert!(forwarded.is_in_order(), "{what}");
            let delay = forwarded.greatest_delay(16..20);
            assert!(delay <= more_ms + 45, "{what}: {delay} ms");
            assert_eq!(
                forwarded.expected, 0,
                "{what}: no frame is expected for ever"
            );
        });
    }
}

#[test]
fn pause_of_sender() {
    for late in [Late::Never, Late::Evenly(30)] {
        for pause_ms in [60, 100, 180, 200, 220, 500, 3000, 30_000] {
            let link = Link { late, ..CLEAN };
            with_seeds(FEW_SEEDS, link, |link, what| {
                let mut packets = link.packets(14 + pause_ms / 1000);
                let pause = 10_000_000..10_000_000 + pause_ms * 1000;
                packets.retain(|packet| !pause.contains(&packet.sent));
                let resumed = packets
                    .iter()
                    .filter(|packet| packet.sent >= pause.end)
                    .count();
                let forwarded = link.forward(packets, 14 + pause_ms / 1000);
                let what = format!("{what}, pause of {pause_ms} ms");
                assert!(
                    forwarded.concealed <= 10,
                    "{what}: {} concealed",
                    forwarded.concealed
                );
                let after = forwarded
                    .frames
                    .iter()
                    .filter(|frame| frame.sent >= pause.end)
                    .count();
                assert!(after + 5 >= resumed, "{what}: {after} of {resumed}");
                let delay = forwarded.greatest_delay(12 + pause_ms / 1000..20 + pause_ms / 1000);
                assert!(delay <= MAX_DELAY, "{what}: {delay} ms");
            });
        }
    }
}

#[test]
fn switching_between_playing_and_forwarding() {
    let link = Link {
        late: Late::Evenly(60),
        loss_of_1000: 20,
        ..CLEAN
    };
    with_seeds(SEEDS, link, |link, what| {
        let mut packets = link.packets(30);
        let stalls = Random(link.seed).below(25) + 1;
        for at in (1..28).step_by(usize::try_from(stalls).expect("small")) {
            hold_up(
                &mut packets,
                at * 1_000_000..at * 1_000_000 + link.seed % 15 * 10_000,
            );
        }
        let forwarded = link.forward_with(packets, 30, |tick| {
            if (tick * link.seed / 7).is_multiple_of(3) {
                Reader::Plays
            } else {
                Reader::Forwards
            }
        });
        let mut frames = forwarded.frames.windows(2);
        assert!(frames.all(|two| two[0].sent < two[1].sent), "{what}");
        assert!(
            forwarded.frames.len() >= 1250,
            "{what}: {}",
            forwarded.frames.len()
        );
        let delay = forwarded.greatest_delay(0..30);
        assert!(delay <= 150 + MAX_DELAY, "{what}: {delay} ms");
    });
}
