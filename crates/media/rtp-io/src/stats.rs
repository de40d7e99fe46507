use std::ops::AddAssign;
use std::time::Duration;

use tandem_rtp_proto::{Codec, mean_opinion_score};

/// The counters of a leg, which is the audio of one call.
#[derive(Default)]
pub(crate) struct LegStats {
    pub(crate) packets_in: u64,
    /// Octets of the payloads.
    pub(crate) octets_in: u64,
    /// Packets from a source that does not belong to the peer.
    pub(crate) foreign: u64,
    /// Packets that failed SRTP authentication, or were replayed.
    pub(crate) refused: u64,
    /// Packets with a payload type that was not negotiated.
    pub(crate) unplayable: u64,
    pub(crate) digits: u64,
    /// Packets lost in earlier streams of the leg.
    pub(crate) lost_before: u64,
    /// Concealed frames that were followed by another packet.
    pub(crate) concealed: u64,
    /// Concealed frames since the last packet. They count as a gap only if another packet follows; otherwise the stream
    /// has ended.
    pub(crate) pending_concealed: u64,
    /// The sent packets that were already added to the engine's counters.
    pub(crate) reported_packets_out: u64,
    /// The same for concealed frames.
    pub(crate) reported_concealed: u64,
}

/// Changes of a leg's counters since the last report.
#[derive(Clone, Copy, Default)]
pub(crate) struct StatsDelta {
    /// Counted by the engine, not by the leg.
    pub(crate) packets_in: u64,
    pub(crate) packets_out: u64,
    pub(crate) concealed: u64,
}

impl AddAssign for StatsDelta {
    fn add_assign(&mut self, other: Self) {
        self.packets_in += other.packets_in;
        self.packets_out += other.packets_out;
        self.concealed += other.concealed;
    }
}

impl LegStats {
    /// The mean opinion score in hundredths, estimated from the share of missing audio and the jitter.
    pub(crate) fn score(&self, codec: Codec, lost: u64, jitter_us: u64) -> u16 {
        if self.packets_in == 0 {
            return 0;
        }
        // A gateway that relays to the node of a room conceals nothing, and only sees the lost packets.
        let missing = self.concealed.max(lost);
        score(codec, missing, self.packets_in + missing, jitter_us)
    }
}

/// The mean opinion score in hundredths of a stream that lacks `missing` of its `expected` packets.
pub(crate) fn score(codec: Codec, missing: u64, expected: u64, jitter_us: u64) -> u16 {
    #[expect(clippy::cast_precision_loss, reason = "counts of packets are exact")]
    let share = missing as f64 / expected.max(1) as f64;
    let score = mean_opinion_score(codec, share, Duration::from_micros(jitter_us));
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "a score is 1 to 4.5"
    )]
    let hundredths = (score * 100.0).round() as u16;
    hundredths
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn loss_lowers_the_score_without_concealment() {
        let relayed = LegStats {
            packets_in: 910,
            ..LegStats::default()
        };
        assert!(relayed.score(Codec::Pcmu, 0, 0) > 430);
        assert!(relayed.score(Codec::Pcmu, 90, 0) < 360);
    }
}
