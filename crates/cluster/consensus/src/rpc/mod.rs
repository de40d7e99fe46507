//! Calls between nodes over gRPC: `tandem.raft.v1.Raft`.
//!
//! [`Channels`] is the client, [`server`] the service for the listener between nodes. Both carry
//! [`Hello`](crate::peers::Hello) as metadata. TLS is the matter of `tandem-trust`: `Channels` takes a
//! `Trust`, and the listener has its gate.

mod channels;
mod connector;
mod hello;
mod pool;
mod server;

use std::time::Duration;

pub use channels::Channels;
pub use connector::connect_lazy;
pub use server::{RaftServer, server};

/// The maximum size of a message, in bytes: an envelope of the largest size, and other entries in the same message.
const MAX_MESSAGE_BYTES: usize = 32 << 20;

/// Interval between HTTP/2 keep-alive pings. A peer behind a broken link is noticed and
/// reconnected soon.
const KEEP_ALIVE_INTERVAL: Duration = Duration::from_secs(1);

/// Timeout for the answer to a ping.
pub const KEEP_ALIVE_TIMEOUT: Duration = Duration::from_secs(2);

/// The bytes that may wait in a socket before TCP sends them, also for the listener. A ping queues behind them, and with
/// the kernel's megabytes it would time out on a link that is only slow.
pub const MAX_UNSENT_BYTES: u32 = 32 << 10;
