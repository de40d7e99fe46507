//! The authorities that sign the certificates of nodes, and the key that each node has.
//!
//! Only public keys are recorded. They are no objects: exports, drafts and rollbacks leave them alone.

mod command;
mod fingerprint;
mod state;

pub use command::TrustCommand;
pub use fingerprint::{Fingerprint, InvalidFingerprint};
pub use state::{Authorities, Authority, Pin, Rotation, TrustEvent, TrustState};
