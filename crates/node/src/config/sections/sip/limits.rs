//! The sections `[sip.limits]` and `[sip.per_source]`.

use std::time::Duration;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use smart_default::SmartDefault;
use tandem_gateway::EdgeConfig;

use crate::config::duration::{Between, DAY, SECOND, Timeout};

/// Limits on messages, transactions and connections.
#[derive(Clone, PartialEq, Eq, SmartDefault, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct SipLimits {
    /// Maximum size of start line and headers in bytes; larger ones get 513.
    #[schemars(range(min = 1 << 10, max = 1 << 30))]
    #[default(32 << 10)]
    pub header_bytes: usize,
    /// Maximum header lines per message.
    #[schemars(range(min = 16, max = 1024))]
    #[default(128)]
    pub header_lines: usize,
    /// Maximum size of a body in bytes; larger ones get 413.
    #[schemars(range(min = 1 << 10, max = 1 << 30))]
    #[default(1 << 20)]
    pub body_bytes: usize,
    /// Maximum concurrent transactions of each signalling thread. One source gets seven eighths, and then 503.
    #[schemars(range(min = 1, max = 10_000_000))]
    // Enough for 6,000 calls a second.
    #[default(1_000_000)]
    pub transactions: usize,
    /// Maximum concurrent TCP connections; beyond that, the unknown source with the most loses one.
    #[schemars(range(min = 1, max = 10_000_000))]
    #[default(4_096)]
    pub connections: usize,
    /// Maximum concurrent TCP connections of an unknown source; at most `connections`.
    #[schemars(range(min = 1, max = 10_000_000))]
    #[default(512)]
    pub connections_per_source: usize,
    /// How long a message may take on TCP from its first byte to its last.
    #[serde(with = "Timeout")]
    #[default(Duration::from_secs(10))]
    pub message_timeout: Duration,
    /// How long a TCP connection may be idle.
    #[serde(with = "Between::<SECOND, DAY>")]
    #[default(Duration::from_secs(60 * 60))]
    pub idle_timeout: Duration,
    /// Size of the kernel's receive buffer to request, in bytes.
    #[schemars(range(min = 1 << 10, max = 1 << 30))]
    // Holds a burst of calls while the thread stalls.
    #[default(16 << 20)]
    pub receive_buffer_bytes: usize,
    /// How long INVITEs may wait for their thread before they get 503. In a release build, the default is 100 ms.
    #[serde(with = "Between::<{ SECOND / 100 }, { 30 * SECOND }>")]
    #[default(tandem_sip_io::MAX_QUEUE_DELAY)]
    pub queue_delay: Duration,
}

/// Limits for each IPv4 address and IPv6 /64. See `docs/security/security.md`.
#[derive(Clone, PartialEq, Eq, SmartDefault, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct PerSource {
    /// Messages a second from an unknown source, which may save up those of 10 s.
    #[schemars(range(min = 2, max = 1_000_000))]
    #[default(tandem_sip_io::REQUESTS_PER_STRANGER)]
    pub requests_per_second: u32,
    /// Calls of an unknown source that ring or wait for their ACK.
    #[schemars(range(min = 1, max = 1_000_000))]
    #[default(EdgeConfig::default().unconfirmed_calls_per_source)]
    pub unconfirmed_calls: usize,
    /// Calls at once over open trunks; by default, nine tenths of `limits.calls`.
    #[schemars(range(min = 1, max = 1_000_000))]
    #[default(EdgeConfig::default().calls_per_source)]
    pub calls: Option<usize>,
    /// Wrong passwords for one user that begin a lock-out; 0 turns delay and lock-out off.
    #[schemars(range(min = 0, max = 1_000_000))]
    #[default(EdgeConfig::default().lockout.failures)]
    pub auth_failures: u32,
    /// How long failures are counted, and how long a lock-out lasts.
    #[serde(with = "Between::<SECOND, DAY>")]
    #[default(EdgeConfig::default().lockout.duration)]
    pub lockout: Duration,
}
