//! A value that identifies one TLS session.

use rustls::{ConnectionCommon, ProtocolVersion};

const LABEL: &[u8] = b"EXPORTER-Channel-Binding";

/// The `tls-exporter` channel binding of RFC 9266. Both ends of a session compute the same value. A party in the middle
/// has two sessions, and cannot make their values equal.
#[derive(Clone, Copy)]
pub struct ChannelBinding(pub [u8; 32]);

impl ChannelBinding {
    /// `None` before TLS 1.3, where the value is unique only with a further extension (RFC 9266 §4.2).
    pub(crate) fn from_session<Side>(session: &ConnectionCommon<Side>) -> Option<Self> {
        if session.protocol_version() != Some(ProtocolVersion::TLSv1_3) {
            return None;
        }
        session
            .export_keying_material([0; 32], LABEL, None)
            .ok()
            .map(Self)
    }
}
