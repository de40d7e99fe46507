//! The certificate authorities (CAs) that sign the certificates of nodes, and the key that each node has.
//!
//! Only public keys are recorded. Unlike trunks and rules they are not objects: exports, drafts and rollbacks leave
//! them alone.

mod command;
mod fingerprint;
mod state;

pub use command::TrustCommand;
pub use fingerprint::{Fingerprint, InvalidFingerprint};
pub use state::{Authorities, Authority, Pin, Rotation, TrustEvent, TrustState};
