//! The state that nodes exchange outside the replicated log, so that calls need neither a leader nor a quorum.
//!
//! | Module | State |
//! |---|---|
//! | [`nodes`] | Heartbeats and liveness of the members |
//! | [`certificates`] | The certificates of nodes, and the key of their authority |
//! | [`usage`] | Counts of calls and minutes, for quotas |
//! | [`phones`] | Bindings, calls and waiting messages of accounts |
//! | [`sip_relay`] | SIP messages between a call and its phone's connection at another node |
//! | [`lines`] | The gateway that has registered each trunk |
//! | [`pacing`] | Calls that wait for the rate of their trunk |
//! | [`outbound`] | Outbound calls on their way to a gateway |
//! | [`failover`] | Copies of live calls, from which another process continues them |
//! | [`vault_keys`] | The keys that seal secrets, which must not be in the log |
//!
//! Each module has its own gRPC service. [`Coordination`] builds them all; read it first.

pub mod certificates;
mod coordination;
pub mod failover;
pub mod lines;
pub mod nodes;
pub mod outbound;
pub mod pacing;
pub mod phones;
pub mod sip_relay;
pub mod usage;
pub mod vault_keys;

pub use coordination::Coordination;
