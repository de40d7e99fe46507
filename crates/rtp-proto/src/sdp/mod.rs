//! Session descriptions: offers and answers of either side (RFC 3264, RFC 8866, RFC 4568).

mod bounds;
mod choose;
mod crypto;
mod description;
mod direction;
mod fingerprint;
mod formats;
mod grammar;
mod opus;
mod policy;
mod recording;
mod session;
#[cfg(test)]
mod session_tests;
mod stream;
mod webrtc;
mod write;

pub use bounds::Bound;
pub use description::SdpError;
pub use direction::Direction;
pub use fingerprint::Fingerprint;
pub use opus::OpusPreferences;
pub use policy::{Encryption, Policy};
pub use recording::{RecordingSdp, RecordingStreams};
pub use session::{NotAgreed, Rejected, SavedSession, Session};
pub use stream::{AudioStream, PayloadTypes};
pub use webrtc::{DtlsParameters, DtlsRole, IceCredentials, WebRtcParameters, WebRtcPeer};
