use proptest::prelude::*;

use super::*;
use crate::RtpHeader;

/// How a simulated sender encodes its keys.
#[derive(Clone, Copy, Debug)]
struct Habit {
    /// Ticks by which the timestamp increases with each packet of a key.
    moves: u32,
    /// Whether all keys have the same timestamp.
    has_one_timestamp: bool,
    has_markers: bool,
    /// Ticks from one packet to the next.
    step: u32,
}

const STANDARD: Habit = Habit {
    moves: 0,
    has_one_timestamp: false,
    has_markers: true,
    step: 400,
};
const DIAGO: Habit = Habit {
    has_one_timestamp: true,
    ..STANDARD
};
const SONUS: Habit = Habit {
    moves: 400,
    ..STANDARD
};
const UNMARKED: Habit = Habit {
    has_markers: false,
    ..STANDARD
};
const HABITS: [Habit; 4] = [STANDARD, DIAGO, SONUS, UNMARKED];

type Packet = (RtpHeader, [u8; 4]);

/// The packets of some keys. Each key is an event code and the number of packets that it is held for.
fn send(habit: Habit, keys: &[(u8, u32)]) -> Vec<Packet> {
    let mut packets = Vec::new();
    let mut clock = 65_000_u32;
    let mut sequence = 65_500_u16;
    for (code, held) in keys {
        let mut begin = clock;
        for number in 1..=held + 2 {
            let mut duration = number.min(*held) * habit.step - (begin - clock);
            if duration > 0xffff {
                begin += 0xffff;
                duration -= 0xffff;
            }
            let header = RtpHeader {
                marker: habit.has_markers && number == 1,
                payload_type: 101,
                sequence,
                timestamp: begin + habit.moves * number,
                ssrc: 7,
            };
            let [high, low] = u16::try_from(duration).expect("a segment").to_be_bytes();
            let end = u8::from(number >= *held) << 7;
            packets.push((header, [*code, end | 10, high, low]));
            sequence = sequence.wrapping_add(1);
        }
        if !habit.has_one_timestamp {
            // The duration of the key, and 60 ms of silence.
            clock += held * habit.step + 480;
            sequence = sequence.wrapping_add(3);
        }
    }
    packets
}

fn receive(packets: &[Packet]) -> String {
    let mut receiver = DtmfReceiver::default();
    let digits = packets
        .iter()
        .filter_map(|(header, payload)| receiver.receive(header, payload));
    digits.collect()
}

fn text(keys: &[(u8, u32)]) -> String {
    keys.iter()
        .map(|(code, _)| SYMBOLS[usize::from(*code)])
        .collect()
}

#[test]
fn keys_of_each_sender() {
    let keys = [(1, 3), (1, 4), (2, 12), (2, 3), (2, 3), (11, 4), (10, 3)];
    for habit in HABITS {
        assert_eq!(receive(&send(habit, &keys)), "11222#*", "{habit:?}");
    }
}

#[test]
fn key_held_for_ten_seconds() {
    // Keys of 10 s and 20 s in packets of 50 ms, with a new segment every 8.19 s.
    let keys = [(5, 200), (5, 400), (6, 3)];
    for habit in [STANDARD, UNMARKED] {
        let packets = send(habit, &keys);
        let begins = [0, 199].map(|number: usize| packets[number].0.timestamp);
        assert_eq!(begins[1].wrapping_sub(begins[0]), 0xffff, "two segments");
        assert_eq!(receive(&packets), "556");
    }
    let mut packets = send(STANDARD, &[(5, 200), (6, 3)]);
    for number in 1..packets.len() {
        packets[number].0.marker = packets[number].0.timestamp != packets[number - 1].0.timestamp;
    }
    assert_eq!(receive(&packets), "56", "each segment is marked");
    // The duration overflows, or stays at its maximum, without a new timestamp.
    for duration in [
        |number: u16| number.wrapping_mul(400),
        |number: u16| number.saturating_mul(400),
    ] {
        let mut packets = send(STANDARD, &[(5, 200)]);
        for (number, (header, payload)) in (1..).zip(&mut packets) {
            header.timestamp = 1;
            payload[2..].copy_from_slice(&duration(number).to_be_bytes());
        }
        assert_eq!(receive(&packets), "5");
    }
}

#[test]
fn ends_without_duration() {
    let mut packets = send(STANDARD, &[(1, 4), (1, 4), (2, 4)]);
    for (_, payload) in packets
        .iter_mut()
        .filter(|(_, payload)| payload[1] & 0x80 != 0)
    {
        payload[2..].fill(0);
    }
    assert_eq!(receive(&packets), "112");
}

#[test]
fn one_packet_is_enough() {
    let keys = [(1, 4), (1, 4), (3, 4)];
    let packets = send(STANDARD, &keys);
    for number in 0..6 {
        let kept: Vec<Packet> = packets.chunks(6).map(|key| key[number]).collect();
        assert_eq!(receive(&kept), "113", "packet {number} of each key");
    }
}

#[test]
fn invalid_payloads() {
    let mut receiver = DtmfReceiver::default();
    let (header, _) = send(STANDARD, &[(1, 3)])[0];
    assert_eq!(receiver.receive(&header, &[16, 10, 0, 160]), None, "flash");
    assert_eq!(receiver.receive(&header, &[1, 10, 0]), None, "cut");
    assert_eq!(receiver.receive(&header, &[1, 10, 0, 160, 9]), Some('1'));
}

/// Drops up to two packets in a row, repeats some, and swaps others with the one before.
fn disturb(packets: &[Packet], draws: &[u8]) -> Vec<Packet> {
    let mut arrived = Vec::new();
    let mut lost = 0;
    let mut in_order = 0;
    for (packet, draw) in packets.iter().zip(draws.iter().cycle()) {
        if draw % 4 == 0 && (in_order > 2 || lost == 1) {
            lost += 1;
            in_order = 0;
            continue;
        }
        lost = 0;
        in_order += 1;
        arrived.push(*packet);
        if draw % 7 == 1 {
            arrived.push(*packet);
        } else if draw % 5 == 2 && in_order > 2 {
            let place = arrived.len();
            arrived.swap(place - 1, place - 2);
            in_order = 0;
        }
    }
    arrived
}

proptest! {
    /// Each key is reported exactly once, with loss, repetition and reordering.
    #[test]
    fn keys_over_a_bad_network(
        habit in prop::sample::select(HABITS.to_vec()),
        keys in prop::collection::vec((0..3_u8, 4..40_u32), 1..12),
        draws in prop::collection::vec(any::<u8>(), 1..300),
    ) {
        let arrived = disturb(&send(habit, &keys), &draws);
        prop_assert_eq!(receive(&arrived), text(&keys));
    }
}
