//! Reads and checks a REGISTER (RFC 3261 §10.3), derives its bindings, and writes the header fields of its 200.
//!
//! *Outbound* here is SIP Outbound (RFC 5626), by which a phone is reached over the flow that it has opened.

use std::fmt::Write as _;
use std::str::from_utf8;
use std::time::Duration;

use tandem_model::{Account, Timestamp};
use tandem_sip_proto::{Flow, HeaderName, Message, NameAddr, RefusedNetworks, Rport, Transport};

use crate::time::after;
use crate::{Binding, ContactTexts, Refusal, hash};

/// The bytes of `User-Agent` that a binding keeps.
const USER_AGENT_OCTETS: usize = 48;
/// `Flow-Timer` for UDP and for connections, in seconds (RFC 5626 §4.4).
const FLOW_TIMERS_S: (&str, &str) = ("25", "120");

/// The limits of registrations.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Policy {
    /// A shorter expiry gets 423; 1 s by default.
    pub min_expiry: Duration,
    /// A longer or missing expiry becomes this; 1 hour by default.
    pub max_expiry: Duration,
    /// The most bindings of an account; 10 by default. Another one replaces the least recently refreshed.
    pub max_contacts: usize,
}

impl Default for Policy {
    fn default() -> Self {
        Self {
            min_expiry: Duration::from_secs(1),
            max_expiry: Duration::from_secs(3600),
            max_contacts: 10,
        }
    }
}

/// A REGISTER whose contacts are well-formed and within the limits.
#[derive(Debug)]
pub struct Register<'a> {
    message: &'a Message,
    pub(crate) flow: Flow,
    contacts: Vec<Contact>,
    path: String,
    /// `Contact: *`.
    pub(crate) removes_all: bool,
    pub(crate) call_id_hash: u64,
    pub(crate) cseq: u32,
    pub(crate) max_contacts: usize,
    pub(crate) max_expiry: Duration,
}

#[derive(Debug)]
struct Contact {
    texts: ContactTexts,
    q: u16,
    reg_id: u32,
    /// As granted; zero removes the binding.
    expiry: Duration,
}

impl<'a> Register<'a> {
    /// Reads a validated request.
    ///
    /// # Errors
    /// The [`Refusal`] to answer with.
    pub fn parse(message: &'a Message, flow: Flow, policy: &Policy) -> Result<Self, Refusal> {
        let mut request = Self {
            message,
            flow,
            contacts: Vec::new(),
            path: path(message).ok_or(Refusal::BAD_PATH)?,
            removes_all: false,
            call_id_hash: hash::of(message.call_id().unwrap_or_default().iter().copied()),
            cseq: message.cseq().map_or(0, |cseq| cseq.sequence),
            max_contacts: policy.max_contacts,
            max_expiry: policy.max_expiry,
        };
        let expires = message.header(HeaderName::Expires).and_then(delta_seconds);
        for (index, value) in message.list(HeaderName::Contact).enumerate() {
            // A phone may remove its old contacts in the request that adds the new ones.
            if index == 2 * policy.max_contacts {
                return Err(Refusal::TOO_MANY_CONTACTS);
            } else if value == b"*" {
                request.removes_all = true;
            } else {
                let contact = request.contact(value, expires, policy)?;
                request.contacts.push(contact);
            }
        }
        let added = request.added().count();
        // `*` is only valid alone, and with `Expires: 0` (RFC 3261 §10.3, step 6).
        let is_bad_wildcard = request.removes_all
            && (expires != Some(Duration::ZERO) || !request.contacts.is_empty());
        if added > policy.max_contacts {
            Err(Refusal::TOO_MANY_CONTACTS)
        } else if is_bad_wildcard || (added > 1 && request.uses_outbound()) {
            Err(Refusal::BAD_CONTACT)
        } else {
            Ok(request)
        }
    }

    fn contact(
        &self,
        value: &[u8],
        expires: Option<Duration>,
        policy: &Policy,
    ) -> Result<Contact, Refusal> {
        let contact = NameAddr::parse(value)
            .ok()
            .filter(|contact| contact.uri().is_sip());
        let contact = contact.ok_or(Refusal::BAD_CONTACT)?;
        let param = |name: &[u8]| contact.param(name).flatten();
        let expiry = param(b"expires")
            .and_then(delta_seconds)
            .or(expires)
            .unwrap_or(Duration::MAX);
        if !expiry.is_zero() && expiry < policy.min_expiry {
            return Err(Refusal::TOO_BRIEF);
        }
        let instance = param(b"+sip.instance")
            .and_then(instance)
            .unwrap_or_default();
        // Without an instance, `reg-id` is ignored (RFC 5626 §6).
        let reg_id =
            param(b"reg-id").filter(|_| !instance.is_empty() && self.supports(b"outbound"));
        if reg_id.is_some() && !self.has_outbound_hop() {
            return Err(Refusal::NO_OUTBOUND);
        }
        let target = contact.uri().as_target();
        let uri = from_utf8(&target).map_err(|_| Refusal::BAD_CONTACT)?;
        Ok(Contact {
            texts: ContactTexts::new(uri, &self.path, instance, user_agent(self.message))
                .ok_or(Refusal::BAD_CONTACT)?,
            q: contact.quality().ok_or(Refusal::BAD_CONTACT)?,
            reg_id: reg_id
                .and_then(|text| from_utf8(text).ok()?.parse().ok())
                .unwrap_or(0),
            expiry: expiry.min(policy.max_expiry),
        })
    }

    fn supports(&self, extension: &[u8]) -> bool {
        let mut tags = self
            .message
            .list(HeaderName::Supported)
            .chain(self.message.list(HeaderName::Require));
        tags.any(|tag| tag.eq_ignore_ascii_case(extension))
    }

    /// Whether the phone's first hop keeps its flow: this node, or a proxy that says so (RFC 5626 §6).
    fn has_outbound_hop(&self) -> bool {
        let mut proxies = NameAddr::list(self.path.as_bytes()).flatten();
        self.message.list(HeaderName::Via).nth(1).is_none()
            || proxies.any(|proxy| proxy.uri().param(b"ob").is_some())
    }

    fn added(&self) -> impl Iterator<Item = &Contact> {
        self.contacts
            .iter()
            .filter(|contact| !contact.expiry.is_zero())
    }

    fn uses_outbound(&self) -> bool {
        self.added().any(|contact| contact.reg_id != 0)
    }

    /// Whether the request adds or refreshes a binding.
    #[must_use]
    pub fn adds_bindings(&self) -> bool {
        self.added().next().is_some()
    }

    /// Whether the request does no more than extend bindings that satisfy `is_known`.
    pub(crate) fn only_extends(&self, is_known: impl Fn(&ContactTexts) -> bool) -> bool {
        let extends = |contact: &Contact| !contact.expiry.is_zero() && is_known(&contact.texts);
        !self.removes_all && self.contacts.iter().all(extends)
    }

    /// A binding for each contact. Those to remove have already expired.
    pub(crate) fn bindings(
        &self,
        account: &Account,
        node: u64,
        refused: &RefusedNetworks,
        now: Timestamp,
    ) -> Vec<Binding> {
        let binding = |contact: &Contact| {
            let mut binding = Binding {
                texts: contact.texts.clone(),
                node,
                flow: self.flow.into(),
                uses_source: false,
                q: contact.q,
                reg_id: contact.reg_id,
                updated_at: now,
                expires_at: after(now, contact.expiry),
                is_removed: false,
                call_id_hash: self.call_id_hash,
                cseq: self.cseq,
                credentials_hash: account.spec.credentials_hash(),
            };
            binding.uses_source = !self.may_follow(&binding, refused);
            binding
        };
        self.contacts.iter().map(binding).collect()
    }

    /// Whether requests may go to the address that a binding names. They never go to another host: that could be a
    /// provider that trusts this node, and Contact a number that the account may not call.
    fn may_follow(&self, binding: &Binding, refused: &RefusedNetworks) -> bool {
        let Flow {
            transport,
            local,
            peer,
            ..
        } = self.flow;
        let (Some(hop), Ok(via)) = (binding.named_hop(), self.message.top_via()) else {
            return false;
        };
        // In a refused network the source may be a proxy, whose host has other services.
        if transport.is_websocket()
            || refused.contains(hop.ip())
            || refused.is_own(transport, hop, local.ip())
        {
            return false;
        }
        if !self.path.is_empty() {
            return hop.ip() == peer.ip();
        }
        // A NAT shows in a Via whose address or port is not the source of the request.
        let via_port = via.port().unwrap_or(transport.default_port());
        let has_other_port =
            via.rport() != Rport::Absent && via_port == hop.port() && via_port != peer.port();
        let is_translated = transport == Transport::Udp
            && (has_other_port || via.ip().is_some_and(|ip| ip != peer.ip()));
        hop.ip() == peer.ip() && binding.reg_id == 0 && !is_translated
    }

    /// The header fields of the 200, which lists the account's current bindings (RFC 3261 §10.3, step 8).
    #[must_use]
    pub fn response_headers(
        &self,
        mut bindings: Vec<Binding>,
        now: Timestamp,
    ) -> Vec<(&'static str, String)> {
        // Simple phones read only the first Contact, or only Expires.
        bindings.sort_by_key(|binding| binding.call_id_hash != self.call_id_hash);
        let mut headers = Vec::with_capacity(bindings.len() + 1);
        headers.extend(
            bindings
                .iter()
                .map(|binding| ("Contact", self.listed(binding, now))),
        );
        if let Some(contact) = self.added().next() {
            headers.push(("Expires", contact.expiry.as_secs().to_string()));
        }
        if !self.path.is_empty() {
            headers.push(("Path", self.path.clone()));
        }
        if self.uses_outbound() {
            headers.push(("Require", "outbound".to_owned()));
        }
        if self.uses_outbound() && self.path.is_empty() {
            let (of_udp, of_connection) = FLOW_TIMERS_S;
            let timer = if self.flow.transport.is_reliable() {
                of_connection
            } else {
                of_udp
            };
            headers.push(("Flow-Timer", timer.to_owned()));
        }
        headers
    }

    fn listed(&self, binding: &Binding, now: Timestamp) -> String {
        let left_s = binding
            .expires_at
            .unix_nanos
            .saturating_sub(now.unix_nanos)
            // Rounded up, because `expires=0` would tell the phone that its binding is gone.
            .div_ceil(1_000_000_000);
        let mut value = ["<", binding.uri(), ">;expires=", &left_s.to_string()].concat();
        // Writing to a string cannot fail.
        if binding.q < 1000 {
            let _ = write!(value, ";q={}", f32::from(binding.q) / 1000.0);
        }
        if binding.reg_id != 0 {
            let _ = write!(value, ";reg-id={}", binding.reg_id);
        }
        let instance = binding.instance();
        if !instance.is_empty() {
            let _ = write!(value, ";+sip.instance=\"<{instance}>\"");
            if self.supports(b"gruu") {
                let _ = write!(
                    value,
                    ";pub-gruu=\"{};gr={instance}\"",
                    address_of_record(self.message)
                );
            }
        }
        value
    }
}

/// The URI in To without its parameters, and without characters that would need escapes in quotes or XML.
pub(crate) fn address_of_record(request: &Message) -> String {
    let uri = request
        .to()
        .map(|to| to.uri().as_target())
        .unwrap_or_default();
    let octets = uri.iter().take_while(|octet| **octet != b';');
    octets.fold(String::new(), |mut text, octet| {
        if octet.is_ascii_graphic() && !b"\"\\<>&".contains(octet) {
            text.push(char::from(*octet));
        } else {
            let _ = write!(text, "%{octet:02X}");
        }
        text
    })
}

/// A malformed value counts as none, and one that overflows as the longest (RFC 3261 §20.10, §10.2.1.1).
pub(crate) fn delta_seconds(text: &[u8]) -> Option<Duration> {
    let digits = from_utf8(text)
        .ok()
        .filter(|_| !text.is_empty() && text.iter().all(u8::is_ascii_digit))?;
    Some(digits.parse().map_or(Duration::MAX, Duration::from_secs))
}

/// All values of Path as one list; `None` if one is malformed.
fn path(message: &Message) -> Option<String> {
    let lines = message
        .all_headers()
        .filter(|(name, _)| name.eq_ignore_ascii_case(b"Path"));
    let is_valid =
        |line| NameAddr::list(line).all(|proxy| proxy.is_ok_and(|proxy| proxy.uri().is_sip()));
    let lines: Option<Vec<_>> = lines
        .map(|(_, line)| from_utf8(line).ok().filter(|_| is_valid(line)))
        .collect();
    Some(lines?.join(", "))
}

/// The URN in `+sip.instance`, if a URI parameter can hold it.
fn instance(value: &[u8]) -> Option<&str> {
    let urn = from_utf8(value)
        .ok()?
        .strip_prefix("\"<")?
        .strip_suffix(">\"")?;
    urn.bytes()
        .all(|octet| octet.is_ascii_alphanumeric() || b":-._+/".contains(&octet))
        .then_some(urn)
}

fn user_agent(message: &Message) -> &str {
    let value = message.header_by_text(b"User-Agent").unwrap_or_default();
    let printable = value
        .iter()
        .take(USER_AGENT_OCTETS)
        .take_while(|octet| matches!(octet, b' '..=b'~'));
    from_utf8(&value[..printable.count()]).unwrap_or_default()
}
