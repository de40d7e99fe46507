//! The certificates of nodes, and TLS between nodes that changes while they run.
//!
//! A cluster either has certificate files from its operator, or is *managed*: it has its own authority, which signs
//! short-lived certificates that name their node. [`Trust`] holds one node's certificate, the accepted authorities and
//! the members, and judges every connection and request by them. Read it first. The crate knows no log:
//! `tandem-membership` keeps a `Trust` current, and renews its certificate.

mod anchors;
mod authority;
mod certificate;
mod channel_binding;
mod connect;
mod directory;
mod file_keys;
mod gate;
mod guarded;
mod identity;
mod issued;
mod key;
mod listen;
mod peer;
mod refusal;
mod state;
#[cfg(test)]
mod tests;
mod tls;
mod trust;

pub use anchors::Anchors;
pub use authority::AuthorityKey;
pub use certificate::{Claims, NodeCertificate, now};
pub use channel_binding::ChannelBinding;
pub use connect::{ConnectError, PeerStream, connect_pinned, connect_to_voter, connect_unverified};
pub use directory::Directory;
pub use gate::{
    Gate, GateLayer, caller_key, check_sender, check_voter, is_certified_voter,
    is_open_to_strangers,
};
pub use identity::{CertificateFiles, InvalidFiles};
pub use issued::{InvalidIssued, Issued, Signing, WrongClock};
pub use key::{InvalidKey, NodeKey, PublicKey};
pub use listen::Client;
pub use refusal::Refusal;
pub use state::MemberList;
pub use tandem_catalog::trust::Fingerprint;
pub use trust::{Invitation, Trust, TrustConfig};
