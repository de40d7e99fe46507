//! Requests between nodes over gRPC: `tandem.raft.v1.Raft`.
//!
//! The channels of `tandem-peers` are the client, and [`server`] is the service for the port between nodes. Requests carry
//! [`Hello`](crate::peers::Hello) as metadata.

mod client;
mod hello;
mod server;

pub use server::{RaftServer, server};

/// The maximum size of a message, in bytes: an envelope of the largest size, and other entries in the same message.
const MAX_MESSAGE_BYTES: usize = 32 << 20;
