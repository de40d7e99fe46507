//! Recognises retransmitted REGISTERs.

use std::net::SocketAddr;
use std::time::{Duration, Instant};

use ahash::RandomState;
use tandem_sip_proto::Message;

/// The size of the table. A request whose slot was overwritten gets a new challenge.
const SLOTS: usize = 1 << 14;
/// Timer J (RFC 3261 §17.2.2).
const LIFETIME: Duration = Duration::from_secs(32);

/// Recognises retransmissions of accepted REGISTERs, whose credentials are used up. A transaction for each would take
/// more memory than its binding.
#[derive(Default)]
pub(crate) struct AcceptedRequests {
    hasher: RandomState,
    /// Fingerprints with their expiry. Empty until the first registration.
    slots: Vec<Option<(u64, Instant)>>,
}

impl AcceptedRequests {
    pub(super) fn fingerprint(&self, request: &Message, source: SocketAddr) -> u64 {
        self.hasher.hash_one((request.bytes(), source))
    }

    pub(super) fn insert(&mut self, fingerprint: u64, now: Instant) {
        self.slots.resize(SLOTS, None);
        self.slots[fingerprint as usize % SLOTS] = Some((fingerprint, now + LIFETIME));
    }

    pub(super) fn contains(&self, fingerprint: u64, now: Instant) -> bool {
        let slot = self
            .slots
            .get(fingerprint as usize % SLOTS)
            .copied()
            .flatten();
        slot.is_some_and(|(stored, expires_at)| stored == fingerprint && now < expires_at)
    }
}
