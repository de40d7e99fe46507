//! Joins callers to the rooms of an external LiveKit server, as participants of the kind SIP.
//!
//! ```text
//! backend.rs ─► caller/   ─► session.rs ─┬─► signal.rs ─► server.rs    WebSocket
//! all calls     one call     one join    ├─► agents.rs ─► server.rs    Twirp
//!                                        └─► connection/               WebRTC over UDP
//! ```
//!
//! The crate is a client of LiveKit's protocol, so its private modules use the generated messages. Read [`LiveKit`] first.

mod backend;
mod caller;
mod config;
mod connection;
mod end;
mod error;
mod from_wire;
mod negotiation;
mod roster;
mod sent_track;
mod server;
mod shared;
mod signal;
mod to_wire;

pub use backend::LiveKit;
pub use config::{LiveKitConfig, RuleSettings, ServerUrl};
