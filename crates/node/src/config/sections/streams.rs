//! The section `[streams]`.

use std::time::Duration;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tandem_streams::StreamLimits;

use crate::config::duration::{Between, MINUTE, SECOND};

/// Media streams to bots over WebSockets. Their URLs, certificates and signatures follow `[webhooks]`.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Streams {
    /// Maximum concurrent streams of this node; further ones fail with `too-many-streams`. 0 allows none.
    /// One API key or rule gets at most seven eighths.
    #[schemars(range(min = 0, max = 1_000_000))]
    pub max_streams: usize,
    /// Time that a bot may take to accept its WebSocket; after that, the stream fails with `stream-unreachable`.
    #[serde(with = "Between::<{ SECOND / 10 }, MINUTE>")]
    pub connect_timeout: Duration,
    /// Time that a bot may take to answer a ping; after that, the stream fails with `stream-stalled`. It fails a little
    /// earlier, with `stream-lost`, if the bot's host does not respond either.
    #[serde(with = "Between::<SECOND, { 2 * MINUTE }>")]
    pub stall_timeout: Duration,
}

impl Default for Streams {
    fn default() -> Self {
        let limits = StreamLimits::default();
        Self {
            max_streams: limits.max_streams,
            connect_timeout: limits.connect_timeout,
            stall_timeout: limits.stall_timeout,
        }
    }
}

impl From<&Streams> for StreamLimits {
    fn from(streams: &Streams) -> Self {
        Self {
            max_streams: streams.max_streams,
            connect_timeout: streams.connect_timeout,
            stall_timeout: streams.stall_timeout,
        }
    }
}
