use std::time::{Duration, Instant};

use crate::{Budget, MediaKind};

/// Opus has at most 510 kbit/s (RFC 6716 §2.1.1). 200 packets a second allow frames of 10 ms, and their retransmissions.
const AUDIO: Limit = Limit {
    octets_per_second: 80_000,
    packets_per_second: 200,
    // A stalled TCP stream delivers seconds of audio at once.
    burst: Duration::from_secs(2),
};
/// 16 Mbit/s is enough for a shared screen in 4K.
const VIDEO: Limit = Limit {
    octets_per_second: 2_000_000,
    packets_per_second: 2_500,
    burst: Duration::from_secs(1),
};

struct Limit {
    octets_per_second: u32,
    packets_per_second: u32,
    burst: Duration,
}

/// Limits the bitrate and the packet rate of a published track, before its packets are copied for subscribers.
pub(crate) struct TrackRate {
    budget: Budget,
    /// A shorter payload counts as this many octets.
    least_cost: usize,
}

impl TrackRate {
    pub(crate) fn new(kind: MediaKind, now: Instant) -> Self {
        let limit = match kind {
            MediaKind::Audio => AUDIO,
            MediaKind::Video => VIDEO,
        };
        Self {
            budget: Budget::new(limit.octets_per_second, limit.burst, now),
            least_cost: (limit.octets_per_second / limit.packets_per_second) as usize,
        }
    }

    /// Counts a packet, unless it exceeds the rate and must be dropped.
    pub(crate) fn admits(&mut self, payload: &[u8], now: Instant) -> bool {
        self.budget
            .try_spend(payload.len().max(self.least_cost), now)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The packets of ten seconds that pass.
    fn admitted(kind: MediaKind, per_second: u32, octets: usize) -> usize {
        let start = Instant::now();
        let mut rate = TrackRate::new(kind, start);
        let payload = vec![0; octets];
        let times = (0..10 * per_second)
            .map(|number| start + Duration::from_secs(number.into()) / per_second);
        times.filter(|now| rate.admits(&payload, *now)).count()
    }

    #[test]
    fn best_opus_and_sharp_video_pass() {
        assert_eq!(admitted(MediaKind::Audio, 50, 1_275), 500);
        assert_eq!(admitted(MediaKind::Audio, 100, 640), 1_000);
        assert_eq!(admitted(MediaKind::Video, 1_500, 1_200), 15_000);
    }

    #[test]
    fn track_has_a_bitrate_and_a_packet_rate() {
        assert!((800..=961).contains(&admitted(MediaKind::Audio, 2_000, 1_000)));
        assert!((2_000..=2_401).contains(&admitted(MediaKind::Audio, 2_000, 1)));
        assert!((25_000..=27_501).contains(&admitted(MediaKind::Video, 8_000, 1)));
    }
}
