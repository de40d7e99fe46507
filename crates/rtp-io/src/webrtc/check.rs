use std::net::SocketAddr;

use rtc_stun::attributes::{ATTR_MESSAGE_INTEGRITY, ATTR_USE_CANDIDATE, ATTR_USERNAME};
use rtc_stun::fingerprint::FINGERPRINT;
use rtc_stun::integrity::MessageIntegrity;
use rtc_stun::message::{BINDING_REQUEST, BINDING_SUCCESS, Message, Setter};
use rtc_stun::xoraddr::XorMappedAddress;
use tandem_rtp_proto::sdp::IceCredentials;

use super::PROVIDER;

/// An authentic connectivity check of a peer (RFC 8445 §7.3).
pub struct IceCheck {
    pub remote_ufrag: String,
    /// Whether the peer has chosen this path for media.
    pub is_nominated: bool,
    /// The datagram to send back.
    pub response: Vec<u8>,
}

impl IceCheck {
    /// Reads a check for the `local` credentials. Without `remote_ufrag`, any peer may have sent it. Invalid checks get no
    /// response, because their source may be forged.
    #[must_use]
    pub fn verify(
        datagram: &[u8],
        source: SocketAddr,
        local: &IceCredentials,
        remote_ufrag: Option<&str>,
    ) -> Option<Self> {
        let mut request = Message::new();
        request.unmarshal_binary(datagram).ok()?;
        let username = request.get(ATTR_USERNAME).ok()?;
        let (receiver, sender) = str::from_utf8(&username).ok()?.split_once(':')?;
        if request.typ != BINDING_REQUEST
            || receiver != local.ufrag
            || remote_ufrag.is_some_and(|expected| expected != sender)
        {
            return None;
        }
        MessageIntegrity::check(&mut request, local.password.as_bytes(), PROVIDER.crypto()).ok()?;
        // Attributes after the hash are not authenticated (RFC 8489 §14.5).
        let kinds = request.attributes.0.iter().map(|attribute| attribute.typ);
        let is_nominated = kinds
            .take_while(|kind| *kind != ATTR_MESSAGE_INTEGRITY)
            .any(|kind| kind == ATTR_USE_CANDIDATE);
        let mapped = XorMappedAddress {
            ip: source.ip().to_canonical(),
            port: source.port(),
        };
        Some(Self {
            remote_ufrag: sender.to_owned(),
            is_nominated,
            response: signed(
                &[&BINDING_SUCCESS, &request.transaction_id, &mapped],
                &local.password,
            )?,
        })
    }
}

/// A STUN message of these parts, with short-term credentials (RFC 8489 §9.1).
pub(super) fn signed(parts: &[&dyn Setter], password: &str) -> Option<Vec<u8>> {
    let integrity =
        MessageIntegrity::new_raw_integrity_with_provider(password.as_bytes(), PROVIDER.crypto());
    let trailer: [&dyn Setter; 2] = [&integrity, &FINGERPRINT];
    let mut message = Message::new();
    message.write_header();
    parts
        .iter()
        .chain(&trailer)
        .try_for_each(|part| part.add_to(&mut message))
        .ok()?;
    Some(message.raw)
}
