//! The decrypted datagrams with the tracks of WebRTC clients between nodes, and the repair of their losses.

use std::collections::HashSet;
use std::time::{Duration, Instant};

use bytes::Bytes;

use crate::datagram::Datagram;
use crate::repair::Repair;
use crate::steps::steps;

fn check_sent(octets: &[u8]) {
    let datagram =
        Datagram::decode(Bytes::copy_from_slice(octets)).expect("a node reads its own datagrams");
    assert_eq!(datagram.encode(), octets);
}

pub(super) fn run(octets: &[u8]) {
    let mut repair = Repair::default();
    let mut now = Instant::now();
    let mut forwarded = HashSet::new();
    for (action, data) in steps(octets) {
        now += Duration::from_millis(4 * u64::from(action >> 1));
        repair.expire(now);
        let Some(datagram) = Datagram::decode(Bytes::copy_from_slice(data)) else {
            continue;
        };
        match datagram {
            // Packets in the other direction, so that requests find some.
            Datagram::Packet(count, packet) if action & 1 == 1 => {
                for _ in 0..count % 64 {
                    repair.send(packet.clone(), now, |_| {});
                }
            }
            Datagram::Packet(number, _) => {
                if repair.receive(datagram, check_sent).is_some() {
                    assert!(forwarded.insert(number), "a packet is forwarded twice");
                }
            }
            Datagram::KeepAlive(_) | Datagram::Request(_) => {
                assert!(repair.receive(datagram, check_sent).is_none())
            }
        }
    }
}
