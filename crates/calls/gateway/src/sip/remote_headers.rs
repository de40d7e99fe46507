//! The header fields of a peer, as applications may read them.

use std::collections::BTreeMap;

use bytes::Bytes;
use tandem_sip_proto::{HeaderName, Message};

/// Fields of the transaction, the body and the session timer that [`HeaderName`] does not know, with their compact forms.
const PLUMBING: [&str; 8] = [
    "Allow-Events",
    "u",
    "Content-Disposition",
    "Event",
    "o",
    "Session-Expires",
    "x",
    "Min-SE",
];
/// The standard fields that are shown although the number is hidden. Nearly any other one may contain it.
const ANONYMOUS: [&str; 4] = ["Call-ID", "Server", "User-Agent", "User-to-User"];

/// The header fields of the peer's INVITE or 200 that applications may read by `lk.sip.GetRemoteHeaders`.
///
/// Every call has them and few are asked, so they are kept in one allocation: a line `name:value` for each field.
#[derive(Clone, Default)]
pub(crate) struct RemoteHeaders(Bytes);

impl RemoteHeaders {
    pub(crate) fn of(message: &Message) -> Self {
        let mut lines = Vec::with_capacity(256);
        for (name, value) in message.all_headers() {
            let Some(name) = shown_name(name) else {
                continue;
            };
            lines.extend_from_slice(name);
            lines.push(b':');
            // A value may be folded over several lines (RFC 3261 §7.3.1).
            for part in value.split(|octet| matches!(octet, b'\r' | b'\n')) {
                lines.extend_from_slice(part);
            }
            lines.push(b'\n');
        }
        Self(lines.into())
    }

    /// The inverse of [`Self::into_octets`].
    pub(crate) fn from_octets(octets: Bytes) -> Self {
        Self(octets)
    }

    pub(crate) fn into_octets(self) -> Bytes {
        self.0
    }

    /// The names and values.
    pub(crate) fn fields(&self) -> impl Iterator<Item = (&[u8], &[u8])> {
        self.0.split(|octet| *octet == b'\n').filter_map(|line| {
            let colon = line.iter().position(|octet| *octet == b':')?;
            Some((&line[..colon], &line[colon + 1..]))
        })
    }

    /// The fields by their names as first written. The values of a repeated field are joined by commas.
    pub(crate) fn to_map(&self, hides_number: bool) -> BTreeMap<String, String> {
        let text = String::from_utf8_lossy(&self.0);
        let mut fields: BTreeMap<String, (&str, Vec<&str>)> = BTreeMap::new();
        for (name, value) in text.lines().filter_map(|line| line.split_once(':')) {
            if !hides_number || is_anonymous(name) {
                let (_, values) = fields
                    .entry(name.to_ascii_lowercase())
                    .or_insert((name, Vec::new()));
                values.push(value);
            }
        }
        let fields = fields.into_values();
        fields
            .map(|(name, values)| (name.to_owned(), values.join(", ")))
            .collect()
    }
}

/// Whether a field of a request in a dialog says something about the call, and not about the dialog or the transaction.
pub(crate) fn is_about_call(name: &[u8]) -> bool {
    matches!(HeaderName::of(name), HeaderName::Other | HeaderName::Reason)
        && shown_name(name).is_some()
}

/// The name of a field in its long form; `None` for credentials, and for fields that only concern the SIP stack.
fn shown_name(written: &[u8]) -> Option<&[u8]> {
    let known = HeaderName::of(written);
    match known {
        HeaderName::Other => {
            let is_plumbing = PLUMBING
                .iter()
                .any(|name| written.eq_ignore_ascii_case(name.as_bytes()));
            (!is_plumbing).then_some(written)
        }
        HeaderName::From
        | HeaderName::To
        | HeaderName::CallId
        | HeaderName::Contact
        | HeaderName::Require
        | HeaderName::ProxyRequire
        | HeaderName::Reason
        | HeaderName::Date => Some(known.as_str().as_bytes()),
        HeaderName::Via
        | HeaderName::CSeq
        | HeaderName::MaxForwards
        | HeaderName::ContentLength
        | HeaderName::ContentType
        | HeaderName::ContentEncoding
        | HeaderName::Route
        | HeaderName::RecordRoute
        | HeaderName::Supported
        | HeaderName::Allow
        | HeaderName::Accept
        | HeaderName::Expires
        | HeaderName::Authorization
        | HeaderName::ProxyAuthorization
        | HeaderName::WwwAuthenticate
        | HeaderName::ProxyAuthenticate => None,
    }
}

/// Whether a field of this kind is shown although the number is hidden.
pub(crate) fn is_anonymous(name: &str) -> bool {
    let is_custom = name
        .get(..2)
        .is_some_and(|prefix| prefix.eq_ignore_ascii_case("X-"));
    is_custom
        || ANONYMOUS
            .iter()
            .any(|other| other.eq_ignore_ascii_case(name))
}
