//! The section `[failover]`.

use std::time::Duration;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use smart_default::SmartDefault;

use crate::config::duration::{Between, MINUTE, SECOND};

/// Calls that outlive their gateway.
#[derive(Clone, PartialEq, Eq, SmartDefault, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Failover {
    /// Whether this node copies its calls, and takes over those of failed gateways.
    #[default(true)]
    pub enabled: bool,
    /// How long a gateway may be silent before its standby offers to continue its calls. Set the same value on all nodes.
    #[serde(with = "Between::<SECOND, { 10 * MINUTE }>")]
    #[default(Duration::from_secs(1))]
    pub silence_timeout: Duration,
    /// How long after a failure calls are still continued.
    #[serde(with = "Between::<{ 5 * SECOND }, { 10 * MINUTE }>")]
    #[default(Duration::from_secs(60))]
    pub max_outage: Duration,
    /// How long a floating address may take to reach its next host. Until then, its calls get no re-INVITE from another
    /// address. At most half of `max_outage`, to which the default is lowered.
    #[serde(with = "Between::<{ 2 * SECOND }, { 5 * MINUTE }>")]
    // An Elastic IP of AWS takes up to 20 s, and the failure must be noticed first.
    #[default(Duration::from_secs(25))]
    pub address_timeout: Duration,
}

impl Failover {
    /// `address_timeout`, but short enough for a re-INVITE to follow. A file of release 0.3.0 may have a `max_outage` below
    /// the default.
    #[must_use]
    pub fn effective_address_timeout(&self) -> Duration {
        self.address_timeout.min(self.max_outage / 2)
    }
}
