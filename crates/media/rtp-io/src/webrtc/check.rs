//! The STUN messages of ICE connectivity checks (RFC 8445 §7): verifies and answers the checks of a peer, and builds
//! our own.

use std::net::SocketAddr;

use rtc_stun::attributes::{
    ATTR_ICE_CONTROLLED, ATTR_ICE_CONTROLLING, ATTR_MESSAGE_INTEGRITY, ATTR_PRIORITY,
    ATTR_USE_CANDIDATE, ATTR_USERNAME, RawAttribute,
};
use rtc_stun::fingerprint::FINGERPRINT;
use rtc_stun::integrity::MessageIntegrity;
use rtc_stun::message::{BINDING_REQUEST, BINDING_SUCCESS, Message, Setter, TransactionId};
use rtc_stun::textattrs::TextAttribute;
use rtc_stun::xoraddr::XorMappedAddress;
use tandem_rtp_proto::sdp::IceCredentials;

use super::PROVIDER;

/// The priority of a peer-reflexive candidate for RTP (RFC 8445 §5.1.2.1), which every check must state.
const PRIORITY: u32 = 110 << 24 | 0xff_ffff;

/// The meaning of a check of our own.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum CheckKind {
    Controlled,
    Controlling,
    /// A check of the controlling agent that chooses its path for media.
    Nomination,
}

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

/// A connectivity check (RFC 8445 §7.2.2).
pub(super) fn request(
    id: TransactionId,
    kind: CheckKind,
    local: &IceCredentials,
    remote: &IceCredentials,
) -> Option<Vec<u8>> {
    let username = TextAttribute::new(ATTR_USERNAME, format!("{}:{}", remote.ufrag, local.ufrag));
    let raw = |typ, value: &[u8]| RawAttribute {
        typ,
        length: 0,
        value: value.to_vec(),
    };
    let priority = raw(ATTR_PRIORITY, &PRIORITY.to_be_bytes());
    // With the lowest and the highest tie-breaker, the peer is the one that yields in a role conflict (§7.3.1.1).
    let role = match kind {
        CheckKind::Controlled => raw(ATTR_ICE_CONTROLLED, &[0; 8]),
        CheckKind::Controlling | CheckKind::Nomination => raw(ATTR_ICE_CONTROLLING, &[0xff; 8]),
    };
    let use_candidate = raw(ATTR_USE_CANDIDATE, &[]);
    let mut parts: Vec<&dyn Setter> = vec![&BINDING_REQUEST, &id, &username, &priority, &role];
    if kind == CheckKind::Nomination {
        parts.push(&use_candidate);
    }
    signed(&parts, &remote.password)
}

/// Whether this answers our check. The password tells the peer from a public STUN server, which would answer any request.
pub(super) fn is_answer(datagram: &[u8], id: TransactionId, remote: &IceCredentials) -> bool {
    let mut response = Message::new();
    response.unmarshal_binary(datagram).is_ok()
        && response.typ == BINDING_SUCCESS
        && response.transaction_id == id
        && MessageIntegrity::check(&mut response, remote.password.as_bytes(), PROVIDER.crypto())
            .is_ok()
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
