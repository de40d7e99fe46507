use std::sync::atomic::{AtomicU64, Ordering};

use strum::{IntoStaticStr, VariantArray};

/// The reason why a request, a datagram or a connection was refused. Challenges for credentials are not counted.
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case")]
pub enum Refusal {
    /// A message is malformed or too long, or asks for an unsupported feature.
    BadMessage,
    /// Credentials are wrong or have expired.
    BadCredentials,
    /// The peer is not the WebRTC port of this node, or the client has no permission or channel for it.
    ForbiddenPeer,
    /// The participant has its maximum of allocations.
    ParticipantLimit,
    /// The node has its maximum of allocations, or the system has no socket left.
    AllocationLimit,
    /// The node, or the client's network, has its maximum of TLS connections.
    ConnectionLimit,
    /// A TLS handshake failed.
    Handshake,
    /// A TLS client did not finish its handshake, allocate or read in time.
    Timeout,
    /// A UDP client sends faster than its datagrams are relayed.
    QueueFull,
}

impl Refusal {
    /// All reasons, for exporting their counters.
    pub const ALL: &[Self] = Self::VARIANTS;

    /// The value of the label in metrics.
    #[must_use]
    pub fn label(self) -> &'static str {
        self.into()
    }
}

#[derive(Default)]
pub(crate) struct RefusalCounters([AtomicU64; Refusal::ALL.len()]);

impl RefusalCounters {
    pub(crate) fn add(&self, refusal: Refusal) {
        self.0[refusal as usize].fetch_add(1, Ordering::Relaxed);
    }

    pub(crate) fn get(&self, refusal: Refusal) -> u64 {
        self.0[refusal as usize].load(Ordering::Relaxed)
    }
}
