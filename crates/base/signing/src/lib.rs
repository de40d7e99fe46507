//! Signs the requests that a node sends to applications: webhooks, callbacks and the handshakes of media streams.
//!
//! [`SigningKeys`] gives each request its [`Signer`]. That names one API key, and looks it up when it signs. If this node
//! lacks the key's secret, a voter signs.

mod keys;
mod unsigned;

pub use keys::{SignError, Signer, SigningKeyStore, SigningKeys};
pub use unsigned::{Unsigned, UnsignedRequest};
