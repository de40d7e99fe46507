//! The section `[limits]`.

use std::time::Duration;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use smart_default::SmartDefault;

use super::rtp::Rtp;
use crate::config::duration::{Between, DAY, SECOND};

/// Limits of the node as a whole.
#[derive(Clone, PartialEq, Eq, SmartDefault, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Limits {
    /// Maximum concurrent calls; further ones get 503 with `Retry-After`. By default as many as `rtp.ports` can carry.
    #[schemars(range(min = 1, max = 10_000_000))]
    #[default(Rtp::default().ports.pairs())]
    pub calls: usize,
    /// Load of the media and WebRTC threads, in percent, at which new calls get 503 with `Retry-After`; 100 refuses none.
    #[schemars(range(min = 1, max = 100))]
    #[default(70)]
    pub thread_load: u8,
    /// Number of ended calls, the latest ones, that are kept in memory as well as in the database. Each takes about 1 kB.
    #[schemars(range(min = 0, max = 10_000_000))]
    #[default(tandem_call_log::ENDED_CALLS)]
    pub ended_calls: usize,
    /// Number of refused calls that are kept in memory. The separate limit keeps a network scan from
    /// displacing the records of ended calls.
    #[schemars(range(min = 0, max = 10_000_000))]
    #[default(tandem_call_log::REFUSED_CALLS)]
    pub refused_calls: usize,
    /// Time from the end of a call until its record is deleted. `records.max_bytes` may delete it earlier.
    #[serde(with = "Between::<SECOND, { 100 * 365 * DAY }>")]
    #[default(tandem_call_store::Retention::default().calls)]
    pub call_retention: Duration,
}
