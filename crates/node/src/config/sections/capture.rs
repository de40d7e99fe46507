//! The section `[capture]`.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use smart_default::SmartDefault;

use crate::config::syntax::host_and_port;
use crate::config::values::Secret;

/// Recording of SIP messages and media events in memory.
#[derive(Clone, PartialEq, Eq, SmartDefault, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Capture {
    /// Number of calls to keep, live and ended; 0 disables the recording.
    #[schemars(range(min = 0, max = 10_000_000))]
    #[default(tandem_sip_trace::Bounds::default().calls)]
    pub calls: usize,
    /// Maximum memory in bytes. The oldest calls are dropped first, live ones last.
    #[schemars(range(min = 1 << 20, max = 1_u64 << 36))]
    #[default(tandem_sip_trace::Bounds::default().octets)]
    pub bytes: usize,
    /// Maximum messages per call; the first ones are kept.
    #[schemars(range(min = 32, max = 10_000))]
    #[default(tandem_sip_trace::Bounds::default().call_messages)]
    pub call_messages: usize,
    /// Maximum bytes of messages per call.
    #[schemars(range(min = 16 << 10, max = 16 << 20))]
    #[default(tandem_sip_trace::Bounds::default().call_octets)]
    pub call_bytes: usize,
    /// Homer or another collector of HEP version 3, as `host:port` over UDP; without it, nothing is sent.
    #[serde(deserialize_with = "host_and_port")]
    #[schemars(length(min = 1))]
    pub hep: Option<String>,
    /// Id of this node at the collector.
    #[schemars(range(min = 0, max = u32::MAX))]
    #[default(2001)]
    pub hep_id: u32,
    /// Password for the collector, sent in clear text.
    pub hep_password: Option<Secret>,
}
