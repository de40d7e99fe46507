use std::collections::VecDeque;
use std::net::SocketAddr;

use rtc_stun::attributes::{ATTR_MESSAGE_INTEGRITY, ATTR_USE_CANDIDATE, ATTR_USERNAME};
use rtc_stun::fingerprint::FINGERPRINT;
use rtc_stun::integrity::MessageIntegrity;
use rtc_stun::message::{BINDING_REQUEST, BINDING_SUCCESS, Message, Setter};
use rtc_stun::xoraddr::XorMappedAddress;
use tandem_rtp_proto::sdp::{IceCredentials, WebRtcParameters};

use super::PROVIDER;

/// The most checked addresses. Beyond that, the one with the oldest check is forgotten.
const MAX_PAIRS: usize = 16;

/// An ICE-lite agent with one candidate (RFC 8445 §2.5): answers checks, and sends none.
pub(super) struct IceLite {
    local: IceCredentials,
    /// `None` while our offer has no answer. Checks are answered even then (RFC 8445 §7.3).
    remote_ufrag: Option<String>,
    pairs: VecDeque<Pair>,
    selected: Option<SocketAddr>,
}

/// The source of a valid check.
struct Pair {
    source: SocketAddr,
    remote_ufrag: String,
    is_nominated: bool,
}

impl IceLite {
    pub(super) fn new(local: IceCredentials) -> Self {
        Self {
            local,
            remote_ufrag: None,
            pairs: VecDeque::new(),
            selected: None,
        }
    }

    /// Takes new credentials. Media keeps its path during a restart, until the peer nominates another (RFC 8445 §9).
    pub(super) fn update(&mut self, parameters: &WebRtcParameters) {
        self.local.clone_from(&parameters.ice);
        self.remote_ufrag = parameters.peer.as_ref().map(|peer| peer.ice.ufrag.clone());
    }

    /// Forgets the addresses of a former peer, and of other forks that received our offer.
    pub(super) fn forget_other_peers(&mut self) {
        self.pairs
            .retain(|pair| Some(&pair.remote_ufrag) == self.remote_ufrag.as_ref());
        self.selected = self
            .pairs
            .iter()
            .max_by_key(|pair| pair.is_nominated)
            .map(|pair| pair.source);
    }

    /// The address that was nominated last, or else the first with a valid check.
    pub(super) fn selected(&self) -> Option<SocketAddr> {
        self.selected
    }

    pub(super) fn has_checked(&self, source: SocketAddr) -> bool {
        self.selected == Some(source) || self.pairs.iter().any(|pair| pair.source == source)
    }

    /// The response to a connectivity check. Invalid ones get none, because their source may be forged.
    pub(super) fn answer(&mut self, datagram: &[u8], source: SocketAddr) -> Option<Vec<u8>> {
        let mut request = Message::new();
        request.unmarshal_binary(datagram).ok()?;
        let pair = self.authenticate(&mut request, source)?;
        if pair.is_nominated || self.selected.is_none() {
            self.selected = Some(source);
        }
        self.pairs.retain(|other| other.source != source);
        if self.pairs.len() == MAX_PAIRS {
            self.pairs.pop_front();
        }
        self.pairs.push_back(pair);
        let mapped = XorMappedAddress {
            ip: source.ip(),
            port: source.port(),
        };
        signed(
            &[&BINDING_SUCCESS, &request.transaction_id, &mapped],
            &self.local.password,
        )
    }

    fn authenticate(&self, request: &mut Message, source: SocketAddr) -> Option<Pair> {
        let username = request.get(ATTR_USERNAME).ok()?;
        let (local, remote) = str::from_utf8(&username).ok()?.split_once(':')?;
        if request.typ != BINDING_REQUEST
            || local != self.local.ufrag
            || self
                .remote_ufrag
                .as_ref()
                .is_some_and(|expected| expected != remote)
        {
            return None;
        }
        MessageIntegrity::check(request, self.local.password.as_bytes(), PROVIDER.crypto()).ok()?;
        // Attributes after the hash are not authenticated (RFC 8489 §14.5).
        let kinds = request.attributes.0.iter().map(|attribute| attribute.typ);
        let is_nominated = kinds
            .take_while(|kind| *kind != ATTR_MESSAGE_INTEGRITY)
            .any(|kind| kind == ATTR_USE_CANDIDATE);
        Some(Pair {
            source,
            remote_ufrag: remote.to_owned(),
            is_nominated,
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
