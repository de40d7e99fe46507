use std::path::PathBuf;
use std::time::Duration;

use serde::Serialize;
use tandem_coordination::failover::FailoverConfig;

use super::Config;
use super::reader::{Section, boolean, duration};
use super::values::{Role, serialize_duration};

const SHORTEST: Duration = Duration::from_secs(5);
const LONGEST: Duration = Duration::from_secs(600);

/// Calls that outlive their gateway.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct Failover {
    /// Whether this node copies its calls, and takes over those of failed gateways.
    pub enabled: bool,
    /// How long a gateway may be silent before it loses its calls. Set the same value on all nodes.
    #[serde(serialize_with = "serialize_duration")]
    pub silence_timeout: Duration,
    /// How long after a failure calls are still continued.
    #[serde(serialize_with = "serialize_duration")]
    pub max_outage: Duration,
}

impl Default for Failover {
    fn default() -> Self {
        Self {
            enabled: true,
            silence_timeout: Duration::from_secs(8),
            max_outage: Duration::from_secs(60),
        }
    }
}

impl Config {
    /// Returns the file with the copies of this node's calls.
    #[must_use]
    pub fn call_journal(&self) -> PathBuf {
        self.storage.dir.join("calls.journal")
    }

    /// `None` if failover is off, or this node is no gateway.
    #[must_use]
    pub fn failover_config(&self) -> Option<FailoverConfig> {
        (self.failover.enabled && self.node.roles.contains(&Role::Gateway)).then(|| {
            FailoverConfig {
                journal: self.call_journal(),
                silence_timeout: self.failover.silence_timeout,
                max_outage: self.failover.max_outage,
            }
        })
    }
}

pub(super) fn failover(mut section: Section<'_>) -> Failover {
    let mut failover = Failover::default();
    section.set("enabled", &mut failover.enabled, boolean);
    section.set("silence_timeout", &mut failover.silence_timeout, |value| {
        duration(value, SHORTEST..=LONGEST)
    });
    section.set("max_outage", &mut failover.max_outage, |value| {
        duration(value, SHORTEST..=LONGEST)
    });
    section.finish();
    failover
}
