use std::time::Duration;

/// Bounds on the resources that clients can hold. Only tests use other values than [`Self::DEFAULT`].
#[derive(Clone, Copy)]
pub(crate) struct Limits {
    /// Each allocation takes one of the system's ephemeral ports.
    pub(crate) allocations: usize,
    /// A client allocates for each peer connection, transport and network interface, and again for an ICE restart.
    pub(crate) allocations_per_participant: usize,
    pub(crate) connections: usize,
    /// For an IPv4 address or an IPv6 /64, which a whole office may share.
    pub(crate) connections_per_network: usize,
    pub(crate) handshake_timeout: Duration,
    /// The time from the end of the TLS handshake until the connection must have an allocation.
    pub(crate) allocate_timeout: Duration,
    /// The time for which a TLS client may leave a message unread once the system's buffer is full.
    pub(crate) write_timeout: Duration,
}

impl Limits {
    pub(crate) const DEFAULT: Self = Self {
        allocations: 8192,
        allocations_per_participant: 32,
        connections: 4096,
        connections_per_network: 512,
        handshake_timeout: Duration::from_secs(10),
        allocate_timeout: Duration::from_secs(10),
        write_timeout: Duration::from_secs(10),
    };
}
