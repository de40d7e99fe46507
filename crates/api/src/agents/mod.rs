//! LiveKit's agent workers, over one WebSocket for each, and `AgentDispatchService`.
//!
//! ```text
//! worker ─► socket.rs ─┬─► registry.rs (tandem-agents) ◄─ changed rooms of this node
//!                      └─► other nodes: registry.rs    ◄─ their rooms
//! ```
//!
//! Every node knows every worker, and offers it the jobs of its own rooms.

mod registry;
mod service;
mod socket;
mod to_wire;
pub(crate) mod warnings;
mod webhooks;

pub(crate) use registry::Agents;
pub(crate) use socket::{connect, serve_for_node};
