//! The API keys of the configuration and of the log: their secrets, roles and limits, and their use at this node.
//!
//! No type here copies a key of the log. Each question reads the last applied revision, so a change holds as soon as the
//! node has it.
//!
//! A key *of the log*, or *stored* key, is created through the API and replicated to all nodes. A *configured* key is
//! in the configuration file of one node.

mod confirmations;
mod lease;
mod limits;
mod ring;
mod uses;

pub use lease::{KeyLease, KeyLeases};
pub use limits::LimitsByKey;
pub use ring::{KeyRing, KeyUseError};
pub use tandem_wire::internal::verify_proof_request::Proof;
pub use uses::KeyUses;
