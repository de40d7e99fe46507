//! A *binding*: one Contact that a phone has registered for an account (RFC 3261 §10).
//!
//! Its *flow* is the transport and the addresses over which the REGISTER came (RFC 5626). Nodes exchange copies of
//! bindings, and the newest copy wins.

use std::net::{IpAddr, SocketAddr};

use tandem_model::{Account, Timestamp};
use tandem_sip_proto::{HostName, Method, NameAddr, OutgoingRequest, Transport, Uri};

use crate::{BindingFlow, hash};

/// One registered contact of an account.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Binding {
    pub texts: ContactTexts,
    /// The gateway that holds the flow.
    pub node: u64,
    /// The flow of the last REGISTER.
    pub flow: BindingFlow,
    /// Whether requests go to the flow's peer, because the address in Contact or Path cannot or must not be used.
    pub uses_source: bool,
    /// The preference in thousandths.
    pub q: u16,
    /// Distinguishes the flows of one instance (RFC 5626 §4.2); 0 without outbound.
    pub reg_id: u32,
    /// The time of the last REGISTER. Grows with every change, so it also orders the copies of a binding.
    pub updated_at: Timestamp,
    pub expires_at: Timestamp,
    /// A removed binding stays until it expires, or another node's copy would bring it back.
    pub is_removed: bool,
    /// With `cseq`, detects a REGISTER that is out of order.
    pub call_id_hash: u64,
    pub cseq: u32,
    /// Identifies the credentials that the phone has used.
    pub credentials_hash: u64,
}

/// The URI, path, instance and user agent of a binding, in one allocation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ContactTexts(Box<str>);

impl ContactTexts {
    /// The limit for all texts together. URIs with push tokens (RFC 8599) have some 500 bytes.
    const MAX_OCTETS: usize = 2048;

    /// Returns `None` if the texts are too long, or contain control characters other than tabs.
    #[must_use]
    pub fn new(uri: &str, path: &str, instance: &str, user_agent: &str) -> Option<Self> {
        let texts = [uri, path, instance, user_agent];
        let is_plain = |text: &&str| {
            text.bytes()
                .all(|octet| octet == b'\t' || !octet.is_ascii_control())
        };
        // Control characters are refused, so no text contains the separator.
        let joined = texts.join("\n");
        (joined.len() <= Self::MAX_OCTETS && texts.iter().all(is_plain))
            .then(|| Self(joined.into()))
    }

    fn get(&self, index: usize) -> &str {
        self.0.split('\n').nth(index).unwrap_or_default()
    }
}

impl Binding {
    /// The Request-URI of requests to the phone.
    #[must_use]
    pub fn uri(&self) -> &str {
        self.texts.get(0)
    }

    /// The value of Route in requests to the phone (RFC 3327); empty without proxies.
    #[must_use]
    pub fn path(&self) -> &str {
        self.texts.get(1)
    }

    /// The URN of the device (RFC 5626 §4.1); may be empty.
    #[must_use]
    pub fn instance(&self) -> &str {
        self.texts.get(2)
    }

    /// The beginning of `User-Agent`; may be empty.
    #[must_use]
    pub fn user_agent(&self) -> &str {
        self.texts.get(3)
    }

    /// Identifies the binding within its account, on all nodes: by instance and `reg-id` (RFC 5626 §6), else by URI.
    #[must_use]
    pub fn key(&self) -> u64 {
        match self.reg_id {
            0 => hash::of_uri(self.uri()),
            reg_id => {
                let instance = self
                    .instance()
                    .bytes()
                    .map(|octet| octet.to_ascii_lowercase());
                hash::of(instance.chain(reg_id.to_be_bytes()))
            }
        }
    }

    /// Whether both have the same [`Self::key`]. A refresh repeats its texts, and needs no hash.
    pub(crate) fn has_key_of(&self, other: &Self) -> bool {
        (self.reg_id, &self.texts) == (other.reg_id, &other.texts) || self.key() == other.key()
    }

    /// Whether this is the new contact of the phone that has registered `old`, and can no longer use `old`.
    pub(crate) fn succeeds(&self, old: &Self) -> bool {
        if self.instance().is_empty() && old.instance().is_empty() {
            // A phone keeps its Call-ID (RFC 3261 §10.2.4) and the user of its contact. Contacts that it adds over one flow are
            // meant to coexist, and so are those that a proxy registers.
            return self.call_id_hash == old.call_id_hash
                && self.cseq > old.cseq
                && self.flow.transport == old.flow.transport
                && self.flow.peer != old.flow.peer
                && self.path().is_empty()
                && self.user().is_some_and(|user| old.user() == Some(user));
        }
        // Only `reg-id` gives one instance several flows (RFC 5626 §4.2).
        self.instance().eq_ignore_ascii_case(old.instance())
            && (self.reg_id == 0 || old.reg_id == 0)
    }

    /// The user of the contact, if it has one.
    fn user(&self) -> Option<String> {
        let uri = Uri::parse(self.uri().as_bytes()).ok()?;
        Some(uri.user_decoded().into_owned()).filter(|user| !user.is_empty())
    }

    /// The next hop of requests to the phone.
    #[must_use]
    pub fn target(&self) -> SocketAddr {
        self.named_hop()
            .filter(|_| !self.uses_source)
            .unwrap_or(self.flow.peer)
    }

    /// The address in the first Path, else in Contact; `None` for a host name.
    pub(crate) fn named_hop(&self) -> Option<SocketAddr> {
        let uri = match self.path() {
            "" => Uri::parse(self.uri().as_bytes()).ok()?,
            path => NameAddr::list(path.as_bytes()).next()?.ok()?.uri(),
        };
        let port = uri.port().unwrap_or(self.flow.transport.default_port());
        Some(SocketAddr::new(uri.ip()?.to_canonical(), port))
    }

    /// An OPTIONS that keeps the phone's NAT open. `random` makes its Call-ID.
    #[must_use]
    pub fn keep_alive(&self, random: u64) -> OutgoingRequest {
        let host = HostName::default().or_ip(self.flow.to_flow().advertised.ip());
        let headers = [
            ("From", format!("<sip:keep-alive@{host}>;tag={random:x}")),
            ("To", format!("<{}>", self.uri())),
            ("Call-ID", format!("{random:x}")),
            ("CSeq", "1 OPTIONS".to_owned()),
        ];
        let headers = headers.map(|(name, value)| (name.to_owned(), value.into_bytes()));
        OutgoingRequest::new(Method::Options, self.uri(), headers.into())
    }

    pub(crate) fn is_live(&self, now: Timestamp) -> bool {
        !self.is_removed && now < self.expires_at
    }

    /// Whether the phone sends datagrams without a proxy.
    pub(crate) fn is_direct_udp(&self) -> bool {
        self.flow.transport == Transport::Udp && self.path().is_empty()
    }

    /// Whether only the gateway that the phone sends its datagrams to can reach it.
    pub(crate) fn is_behind_nat(&self) -> bool {
        self.uses_source && self.is_direct_udp()
    }

    /// Whether the binding ends with its connection (RFC 5626 §7, RFC 7118 §5).
    pub(crate) fn needs_connection(&self) -> bool {
        let transport = self.flow.transport;
        transport.is_websocket()
            || (transport.is_reliable() && self.reg_id != 0 && self.path().is_empty())
    }

    /// The copy with the greater version wins.
    #[must_use]
    pub fn version(&self) -> impl Ord + use<> {
        // A removal keeps the time of its binding, and wins the tie. It thus never undoes a newer registration.
        (self.updated_at, self.is_removed, self.node)
    }
}

/// Whether an account still accepts these credentials from this source. The region is not compared, because the flow may be
/// at another gateway.
pub(crate) fn still_admits(account: &Account, credentials_hash: u64, source: IpAddr) -> bool {
    credentials_hash == account.spec.credentials_hash()
        && account.admits(source, account.spec.options().region.as_ref())
}
