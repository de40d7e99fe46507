use std::collections::VecDeque;
use std::time::{Duration, Instant};

use rtc::rtcp::transport_feedbacks::transport_layer_nack::TransportLayerNack;
use rtc::rtp::Packet;

/// An older packet would come too late to be played.
const MAX_AGE: Duration = Duration::from_secs(2);
/// Half a second of ten sharp videos.
const MAX_OCTETS: usize = 2 << 20;
/// The memory of a packet beside its payload, in octets.
const PACKET_OVERHEAD: usize = 256;

/// The packets that a client may request again (RFC 4585 §6.2.1), for all its tracks.
///
/// The `rtc` library's own history keeps a fixed number of packets for each track, without expiry, so a subscriber of
/// many tracks could take unbounded memory.
#[derive(Default)]
pub(crate) struct History {
    /// The oldest first.
    sent: VecDeque<(Instant, Packet)>,
    octets: usize,
}

impl History {
    pub(crate) fn add(&mut self, packet: Packet, now: Instant) {
        self.octets += size(&packet);
        self.sent.push_back((now, packet));
        self.forget_old(now);
    }

    pub(crate) fn forget_old(&mut self, now: Instant) {
        while let Some((sent_at, oldest)) = self.sent.front()
            && (self.octets > MAX_OCTETS || now > *sent_at + MAX_AGE)
        {
            self.octets -= size(oldest);
            self.sent.pop_front();
        }
    }

    /// The requested packets that are still kept, each once.
    pub(crate) fn requested(&self, request: &TransportLayerNack) -> impl Iterator<Item = &Packet> {
        let mut numbers: Vec<u16> = request.nacks.iter().flat_map(|pair| *pair).collect();
        // The history is searched and not the request, so a sequence number that is named twice is repeated once.
        numbers.sort_unstable();
        let ssrc = request.media_ssrc;
        let packets = self.sent.iter().map(|(_, packet)| packet);
        packets.filter(move |packet| {
            packet.header.ssrc == ssrc
                && numbers
                    .binary_search(&packet.header.sequence_number)
                    .is_ok()
        })
    }
}

fn size(packet: &Packet) -> usize {
    packet.payload.len() + PACKET_OVERHEAD
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn history_has_a_size_and_an_age() {
        let now = Instant::now();
        let mut history = History::default();
        for ssrc in 0..5_000 {
            let mut packet = Packet {
                payload: vec![0; 768].into(),
                ..Packet::default()
            };
            packet.header.ssrc = ssrc;
            history.add(packet, now);
        }
        assert_eq!(history.sent.len(), 2_048);
        history.forget_old(now + 2 * MAX_AGE);
        assert_eq!((history.sent.len(), history.octets), (0, 0));
    }
}
