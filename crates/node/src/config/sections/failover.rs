//! The section `[failover]`.

use std::time::Duration;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::config::duration::{Between, MINUTE, SECOND};

/// Calls that outlive their gateway.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Failover {
    /// Whether this node copies its calls, and takes over those of failed gateways.
    pub enabled: bool,
    /// How long a gateway may be silent before its standby offers to continue its calls. Set the same value on all nodes.
    #[serde(with = "Between::<SECOND, { 10 * MINUTE }>")]
    pub silence_timeout: Duration,
    /// How long after a failure calls are still continued.
    #[serde(with = "Between::<{ 5 * SECOND }, { 10 * MINUTE }>")]
    pub max_outage: Duration,
}

impl Default for Failover {
    fn default() -> Self {
        Self {
            enabled: true,
            silence_timeout: Duration::from_secs(1),
            max_outage: Duration::from_secs(60),
        }
    }
}
