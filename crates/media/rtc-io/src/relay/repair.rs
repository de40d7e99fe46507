use std::collections::{BTreeSet, VecDeque};
use std::ops::Range;
use std::time::{Duration, Instant};

use super::datagram::{Datagram, RelayedPacket};

/// The most packets that are kept for retransmission: a round trip of 300 ms at 30 Mbit/s.
const MAX_KEPT: usize = 1_024;
/// How long a packet is kept. Later it would be too late to play.
const KEEP_TIME: Duration = Duration::from_secs(1);
/// The longest gap that is requested. A longer one is an outage, and its packets would only delay newer ones.
const MAX_GAP: u64 = 128;

/// Repeats packets that are lost between two nodes. Performs no I/O.
///
/// A client's own NACK cannot do that, because its node never had the packet. Each gap is requested once.
#[derive(Default)]
pub(super) struct Repair {
    /// The latest datagrams that were sent; the last one has the number before `next`.
    kept: VecDeque<(Instant, Vec<u8>)>,
    next: u64,
    /// The highest received number; `None` before the first packet.
    highest: Option<u64>,
    /// Requested packets that have not arrived; at most [`MAX_KEPT`].
    missing: BTreeSet<u64>,
}

impl Repair {
    /// Numbers a packet, and gives its datagram to `send`.
    pub(super) fn send(&mut self, packet: RelayedPacket, now: Instant, send: impl FnOnce(&[u8])) {
        let datagram = Datagram::Packet(self.next, packet).encode();
        send(&datagram);
        self.next += 1;
        if self.kept.len() == MAX_KEPT {
            self.kept.pop_front();
        }
        self.kept.push_back((now, datagram));
    }

    /// Returns the packet in a datagram, unless it has arrived before. Gives requests and repetitions to `send`.
    pub(super) fn receive(
        &mut self,
        datagram: Datagram,
        send: impl FnMut(&[u8]),
    ) -> Option<RelayedPacket> {
        match datagram {
            Datagram::KeepAlive(_) => None,
            Datagram::Packet(number, packet) => self.admit(number, send).then_some(packet),
            Datagram::Request(numbers) => {
                self.kept_among(numbers).for_each(send);
                None
            }
        }
    }

    /// Forgets packets that are too old to be repeated.
    pub(super) fn expire(&mut self, now: Instant) {
        let expired = self
            .kept
            .partition_point(|(sent_at, _)| *sent_at + KEEP_TIME <= now);
        self.kept.drain(..expired);
    }

    fn admit(&mut self, number: u64, send: impl FnOnce(&[u8])) -> bool {
        // An older packet is new only if it was requested and is still missing.
        if self.highest.is_some_and(|highest| number <= highest) {
            return self.missing.remove(&number);
        }
        let expected = self.highest.map_or(number, |highest| highest + 1);
        self.highest = Some(number);
        if (1..=MAX_GAP).contains(&(number - expected)) {
            self.missing.extend(expected..number);
            while self.missing.len() > MAX_KEPT {
                self.missing.pop_first();
            }
            send(&Datagram::Request(expected..number).encode());
        }
        true
    }

    fn kept_among(&self, numbers: Range<u64>) -> impl Iterator<Item = &[u8]> {
        let first = self.next - self.kept.len() as u64;
        let kept = numbers.start.max(first)..numbers.end.min(self.next);
        kept.map(move |number| &*self.kept[(number - first) as usize].1)
    }
}

#[cfg(test)]
mod tests {
    use super::super::datagram::tests::packet;
    use super::*;

    /// Two ends of a link, of which the first has sent some packets.
    struct Ends {
        sender: Repair,
        receiver: Repair,
        sent: Vec<Vec<u8>>,
        start: Instant,
    }

    fn decoded(octets: &[u8]) -> Datagram {
        Datagram::decode(octets.to_vec().into()).expect("valid")
    }

    impl Ends {
        fn after(packets: u16) -> Self {
            let mut sender = Repair::default();
            let mut sent = Vec::new();
            let start = Instant::now();
            for sequence in 0..packets {
                sender.send(packet(sequence), start, |octets| sent.push(octets.to_vec()));
            }
            Self {
                sender,
                receiver: Repair::default(),
                sent,
                start,
            }
        }

        /// Delivers these packets, and the repetitions that they cause. Returns the forwarded ones.
        fn deliver(&mut self, numbers: &[usize]) -> Vec<u16> {
            let mut on_the_way: VecDeque<_> =
                numbers.iter().map(|at| decoded(&self.sent[*at])).collect();
            let mut forwarded = Vec::new();
            while let Some(datagram) = on_the_way.pop_front() {
                let packet = self.receiver.receive(datagram, |request| {
                    self.sender.receive(decoded(request), |again| {
                        on_the_way.push_back(decoded(again))
                    });
                });
                forwarded.extend(packet.map(|packet| packet.media.sequence));
            }
            forwarded
        }
    }

    #[test]
    fn lost_packets_are_repeated() {
        assert_eq!(Ends::after(6).deliver(&[0, 3, 5]), [0, 3, 5, 1, 2, 4]);
    }

    #[test]
    fn overtaken_packet_is_forwarded_once() {
        assert_eq!(Ends::after(3).deliver(&[0, 2, 1]), [0, 2, 1]);
    }

    #[test]
    fn highest_possible_number_is_forwarded_once() {
        let mut receiver = Repair::default();
        let mut receive = || receiver.receive(Datagram::Packet(u64::MAX, packet(0)), |_| {});
        assert!(receive().is_some());
        assert!(receive().is_none());
    }

    #[test]
    fn outage_is_not_repeated() {
        assert_eq!(Ends::after(200).deliver(&[0, 199]), [0, 199]);
    }

    #[test]
    fn old_packets_are_forgotten() {
        let mut ends = Ends::after(1_030);
        assert_eq!(ends.deliver(&[3, 8]), [3, 8, 6, 7]);
        ends.sender.expire(ends.start + KEEP_TIME);
        assert_eq!(ends.deliver(&[12]), [12]);
    }
}
