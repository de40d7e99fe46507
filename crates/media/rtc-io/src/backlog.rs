use tandem_limits::FairQueue;
use tandem_model::TrackId;
use tandem_telemetry::instruments::{WebrtcLimit, webrtc_limited};

use crate::PeerId;
use crate::track::MediaPacket;

/// The most octets of all waiting packets. The publishers with more than one packet divide a quarter of them.
const CAPACITY: usize = 8 << 20;
/// The memory of a waiting packet beside its payload, in octets.
const PACKET_OVERHEAD: usize = 256;

/// Media packets of publishers that wait on a WebRTC thread to be copied for their subscribers.
///
/// Publishers take turns. If the thread cannot make all copies, the publishers that cause the most of them fall behind and
/// lose packets, and the others wait for one turn.
pub(crate) struct Backlog(FairQueue<PeerId, WaitingPacket>);

pub(crate) struct WaitingPacket {
    pub(crate) track: TrackId,
    pub(crate) media: MediaPacket,
    pub(crate) is_muted: bool,
}

impl Backlog {
    pub(crate) fn new() -> Self {
        Self(FairQueue::new(CAPACITY))
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn push(&mut self, publisher: PeerId, packet: WaitingPacket) {
        let size = packet.media.payload.len() + PACKET_OVERHEAD;
        if !self.0.push(publisher, packet, size) {
            webrtc_limited(WebrtcLimit::Copies);
        }
    }

    pub(crate) fn pop(&mut self) -> Option<WaitingPacket> {
        self.0.pop()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::encoding::Encoding;

    fn packet(sequence: u16) -> WaitingPacket {
        let media = MediaPacket {
            encoding: Encoding::Common,
            sequence,
            timestamp: 0,
            is_marked: false,
            level_below: 0,
            payload: vec![0; 1_000].into(),
        };
        WaitingPacket {
            track: TrackId::from_random(1),
            media,
            is_muted: false,
        }
    }

    #[test]
    fn flood_delays_and_loses_only_its_own_packets() {
        let mut backlog = Backlog::new();
        for _ in 0..20_000 {
            backlog.push(PeerId(1), packet(1));
        }
        backlog.push(PeerId(2), packet(2));
        let order: Vec<_> = std::iter::from_fn(|| backlog.pop())
            .map(|packet| packet.media.sequence)
            .collect();
        assert_eq!(order[..3], [1, 2, 1]);
        assert!(order.len() < 2_000, "{}", order.len());
    }
}
