//! The WebSockets of WebRTC clients and of agent workers, in LiveKit's protocols.
//!
//! ```text
//! /rtc    ─► client ─► rooms and media
//! /agent  ─► worker ─► agents ◄─ dispatches (`AgentDispatchService`)
//! ```
//!
//! Read [`Signalling`] first, then `client/mod.rs` or `agents/mod.rs`.

mod agent_list;
mod agents;
mod claims;
mod client;
mod dispatches;
mod service;
mod worker;
mod worker_relay;

pub use agents::Agents;
pub use client::SignallingConfig;
pub use client::ice_servers::IceServers;
pub use client::remote_peer::RelayedParticipants;
pub use dispatches::DispatchService;
pub use service::Signalling;
