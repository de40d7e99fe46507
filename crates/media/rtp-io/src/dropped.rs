use std::sync::atomic::{AtomicU64, Ordering};

use strum::{IntoStaticStr, VariantArray};

/// Why an RTP packet is not played.
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "kebab-case")]
pub enum DropReason {
    /// No session description of the peer has arrived yet.
    NotAgreed,
    /// Not valid RTP (RFC 3550 §5.1). Includes NAT keep-alives.
    Malformed,
    /// Neither side's session description contains the payload type.
    PayloadType,
    /// The SRTP authentication failed, or the packet is a replay.
    Unauthenticated,
    /// One of the first packets of a source that may belong to the peer.
    UnprovenSource,
    /// The source does not belong to the peer.
    ForeignSource,
    /// The call is on hold, or not answered yet.
    NotReceiving,
    /// Too late for the jitter buffer, or a duplicate.
    Late,
    /// Arrived after the call had ended.
    AfterEnd,
}

impl DropReason {
    pub const ALL: &[Self] = Self::VARIANTS;

    /// The value of the label `reason` in metrics.
    #[must_use]
    pub fn label(self) -> &'static str {
        self.into()
    }
}

/// Dropped packets since the start, by reason.
#[derive(Default, Debug)]
pub struct Dropped([AtomicU64; DropReason::ALL.len()]);

impl Dropped {
    /// The number of packets dropped for a reason.
    #[must_use]
    pub fn count(&self, reason: DropReason) -> u64 {
        self.0[reason as usize].load(Ordering::Relaxed)
    }

    pub(crate) fn add(&self, reason: DropReason, packets: u64) {
        self.0[reason as usize].fetch_add(packets, Ordering::Relaxed);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_reason_has_its_own_count_and_label() {
        let dropped = Dropped::default();
        for (packets, &reason) in (1..).zip(DropReason::ALL) {
            dropped.add(reason, packets);
        }
        let counts = Vec::from_iter(DropReason::ALL.iter().map(|reason| dropped.count(*reason)));
        assert_eq!(counts, [1, 2, 3, 4, 5, 6, 7, 8, 9]);
        let mut labels = Vec::from_iter(DropReason::ALL.iter().map(|reason| reason.label()));
        labels.sort_unstable();
        labels.dedup();
        assert_eq!(labels.len(), DropReason::ALL.len());
    }
}
