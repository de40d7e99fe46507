//! The ICE-lite agent of a connection (RFC 8445 §2.5).
//!
//! The library has an agent of its own, which forgets early nominations and never leaves its first candidate pair. So
//! checks are answered here, and the library sees one pair that always works.

use std::sync::Arc;

use rtc::crypto::{RTCCryptoProvider, default_provider};
use rtc::ice::attributes::use_candidate::UseCandidateAttr;
use rtc::stun::attributes::{ATTR_USE_CANDIDATE, ATTR_USERNAME};
use rtc::stun::fingerprint::FINGERPRINT;
use rtc::stun::integrity::MessageIntegrity;
use rtc::stun::message::{BINDING_REQUEST, BINDING_SUCCESS, Message, Setter, TransactionId};
use rtc::stun::textattrs::Username;
use rtc::stun::xoraddr::XorMappedAddress;

use crate::port::Route;

/// The credentials of both sides, and the route to the client.
pub(crate) struct IceLite {
    provider: Arc<dyn RTCCryptoProvider>,
    pub(crate) local: Credentials,
    pub(crate) remote: Credentials,
    /// The route of datagrams for the client; `None` before its first valid check.
    pub(crate) selected: Option<Route>,
}

/// The credentials of one side (RFC 8839 §5.4); empty before its first description.
#[derive(Default)]
pub(crate) struct Credentials {
    pub(crate) ufrag: String,
    password: String,
}

impl Credentials {
    /// Reads the first credentials of a description, which are those of the bundle.
    pub(crate) fn of(sdp: &str) -> Self {
        let value = |prefix| {
            let value = sdp.lines().find_map(|line| line.strip_prefix(prefix));
            value.unwrap_or_default().trim_end().to_owned()
        };
        Self {
            ufrag: value("a=ice-ufrag:"),
            password: value("a=ice-pwd:"),
        }
    }
}

impl IceLite {
    pub(crate) fn new() -> Self {
        Self {
            provider: default_provider().expect("the library is built with ring"),
            local: Credentials::default(),
            remote: Credentials::default(),
            selected: None,
        }
    }

    /// Answers a connectivity check of the client (RFC 8445 §7.3). `None` if it is not authentic.
    pub(crate) fn answer_check(&mut self, datagram: &[u8], route: Route) -> Option<Vec<u8>> {
        let mut check = binding_request(datagram)?;
        let is_current = check.get(ATTR_USERNAME).ok()? == self.username().as_bytes();
        if !is_current || self.remote.password.is_empty() {
            return None;
        }
        let key = self.local.password.as_bytes();
        MessageIntegrity::check(&mut check, key, self.provider.crypto()).ok()?;
        if check.contains(ATTR_USE_CANDIDATE) || self.selected.is_none() {
            self.selected = Some(route);
        }
        let source = route.address();
        let mapped = XorMappedAddress {
            ip: source.ip().to_canonical(),
            port: source.port(),
        };
        let id = check.transaction_id;
        self.signed(&[&BINDING_SUCCESS, &id, &mapped], &self.local)
    }

    /// A check in the client's name, which makes the library select its pair and keep it.
    pub(crate) fn nomination(&self) -> Option<Vec<u8>> {
        let username = Username::new(ATTR_USERNAME, self.username());
        let id = TransactionId::new();
        self.signed(
            &[&BINDING_REQUEST, &id, &username, &UseCandidateAttr],
            &self.local,
        )
    }

    /// Answers a check of the library in the client's name. `None` for other messages.
    pub(crate) fn answer_library(&self, datagram: &[u8]) -> Option<Vec<u8>> {
        let id = binding_request(datagram)?.transaction_id;
        self.signed(&[&BINDING_SUCCESS, &id], &self.remote)
    }

    fn username(&self) -> String {
        format!("{}:{}", self.local.ufrag, self.remote.ufrag)
    }

    fn signed(&self, parts: &[&dyn Setter], credentials: &Credentials) -> Option<Vec<u8>> {
        let (key, crypto) = (credentials.password.as_bytes(), self.provider.crypto());
        let integrity = MessageIntegrity::new_raw_integrity_with_provider(key, crypto);
        let mut message = Message::new();
        message.write_header();
        for part in parts {
            part.add_to(&mut message).ok()?;
        }
        integrity.add_to(&mut message).ok()?;
        FINGERPRINT.add_to(&mut message).ok()?;
        Some(message.raw)
    }
}

fn binding_request(datagram: &[u8]) -> Option<Message> {
    let mut message = Message::new();
    message.unmarshal_binary(datagram).ok()?;
    (message.typ == BINDING_REQUEST).then_some(message)
}
