//! The section `[streams]`.

use std::time::Duration;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use smart_default::SmartDefault;
use tandem_streams::StreamLimits;

use crate::config::duration::{Between, MINUTE, SECOND};

/// Media streams to bots over WebSockets. Their URLs, certificates and signatures follow `[webhooks]`.
#[derive(Clone, PartialEq, Eq, SmartDefault, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Streams {
    /// Maximum concurrent streams of this node; further ones fail with `too-many-streams`. 0 allows none.
    /// One API key or rule gets at most seven eighths.
    #[schemars(range(min = 0, max = 1_000_000))]
    #[default(StreamLimits::default().max_streams)]
    pub max_streams: usize,
    /// Time that a bot may take to accept its WebSocket; after that, the stream fails with `stream-unreachable`.
    #[serde(with = "Between::<{ SECOND / 10 }, MINUTE>")]
    #[default(StreamLimits::default().connect_timeout)]
    pub connect_timeout: Duration,
    /// Time that a bot may take to answer a ping; after that, the stream fails with `stream-stalled`. It fails a little
    /// earlier, with `stream-lost`, if the bot's host does not respond either.
    #[serde(with = "Between::<SECOND, { 2 * MINUTE }>")]
    #[default(StreamLimits::default().stall_timeout)]
    pub stall_timeout: Duration,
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
