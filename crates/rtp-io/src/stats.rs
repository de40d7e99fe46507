use std::ops::AddAssign;
use std::time::Duration;

use tandem_rtp_proto::{Codec, mean_opinion_score};

/// The counters of a leg.
#[derive(Default)]
pub(crate) struct LegStats {
    pub(crate) packets_in: u64,
    /// Octets of the payloads.
    pub(crate) octets_in: u64,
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
    /// The counts already added to the engine's counters.
    pub(crate) reported: StatsDelta,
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
    /// The mean opinion score in hundredths, estimated from the share of concealed frames and the jitter.
    pub(crate) fn score(&self, codec: Codec, jitter_us: u64) -> u16 {
        let played = self.packets_in;
        if played == 0 {
            return 0;
        }
        #[expect(clippy::cast_precision_loss, reason = "counts of packets are exact")]
        let missing = self.concealed as f64 / (played + self.concealed) as f64;
        let jitter = Duration::from_micros(jitter_us);
        let score = mean_opinion_score(codec, missing, jitter);
        #[expect(
            clippy::cast_possible_truncation,
            clippy::cast_sign_loss,
            reason = "a score is 1 to 4.5"
        )]
        let hundredths = (score * 100.0).round() as u16;
        hundredths
    }
}
