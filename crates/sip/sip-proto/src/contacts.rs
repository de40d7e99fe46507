use crate::uri::percent_octets;
use crate::{HeaderName, Message, NameAddr};

/// The most Identity fields that are taken from a redirection. Each forwarding of a call adds one (RFC 8946).
const MAX_IDENTITIES: usize = 4;

/// The alternative addresses of a redirected callee (RFC 3261 §8.1.3.4), most preferred first.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct Contacts(pub Vec<Vec<u8>>);

impl Contacts {
    /// The most contacts that are read from one redirection.
    pub const MAX: usize = 10;

    /// Reads the contacts of a 3xx, sorted by descending `q`, which is 1 by default (§20.10). Contacts with the same
    /// `q` keep their order. Malformed contacts and URIs other than SIP are skipped.
    #[must_use]
    pub fn of(message: &Message) -> Self {
        let read = |value| {
            let contact = NameAddr::parse(value).ok()?;
            let uri = contact.uri();
            let quality = contact.quality()?;
            uri.is_sip().then(|| (quality, uri.as_target().to_vec()))
        };
        let mut contacts: Vec<(u16, Vec<u8>)> = message
            .list(HeaderName::Contact)
            .filter_map(read)
            .take(Self::MAX)
            .collect();
        contacts.sort_by_key(|(quality, _)| std::cmp::Reverse(*quality));
        Self(contacts.into_iter().map(|(_, uri)| uri).collect())
    }

    /// The Identity fields (RFC 8224) that a 3xx has for the INVITE to one of its contacts. Signing services put them
    /// into the URI of the contact (RFC 3261 §19.1.5), or else into the response.
    #[must_use]
    pub fn identities(message: &Message, contact: &[u8]) -> Vec<Vec<u8>> {
        let contacts = message.list(HeaderName::Contact);
        let mut uris = contacts.filter_map(|value| Some(NameAddr::parse(value).ok()?.uri()));
        let uri = uris.find(|uri| *uri.as_target() == *contact);
        let fields = uri.and_then(|uri| uri.headers().strip_prefix(b"?"));
        let in_uri: Vec<Vec<u8>> = fields
            .unwrap_or_default()
            .split(|octet| *octet == b'&')
            .filter_map(identity_in_uri)
            .take(MAX_IDENTITIES)
            .collect();
        if !in_uri.is_empty() {
            return in_uri;
        }
        let fields = message.all_headers().filter(|(name, _)| is_identity(name));
        let values = fields.map(|(_, value)| value.to_vec());
        values.take(MAX_IDENTITIES).collect()
    }
}

fn identity_in_uri(field: &[u8]) -> Option<Vec<u8>> {
    let equals = memchr::memchr(b'=', field)?;
    let value = percent_octets(&field[equals + 1..]);
    // An escaped line break would begin another header field in the INVITE.
    let is_one_line = !value.iter().any(u8::is_ascii_control);
    (is_identity(&field[..equals]) && is_one_line).then_some(value)
}

/// Whether a field has the name Identity, or its compact form.
pub(crate) fn is_identity(name: &[u8]) -> bool {
    name.eq_ignore_ascii_case(b"Identity") || name.eq_ignore_ascii_case(b"y")
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;

    use super::*;
    use crate::Limits;

    #[test]
    fn contacts_sorted_by_preference() {
        let text = "SIP/2.0 302 Moved\r\nVia: SIP/2.0/UDP a;branch=z9hG4bK1\r\nFrom: <sip:a@b>;tag=1\r\n\
                    To: <sip:b@b>;tag=2\r\nCall-ID: 1\r\nCSeq: 1 INVITE\r\n\
                    Contact: <sip:low@x>;q=0.2, <sip:none@x;transport=tcp?Subject=y>, <mailto:a@b>\r\n\
                    Contact: <sip:half@x>;q=.5, <sip:two@x>;q=2, <sip:one@x>;q=1.000, sip:bad@x?y\r\n\
                    Content-Length: 0\r\n\r\n";
        let message = Message::parse(Bytes::from_static(text.as_bytes()), &Limits::default());
        let contacts = Contacts::of(&message.expect("a response"));
        let expected = [
            "sip:none@x;transport=tcp",
            "sip:one@x",
            "sip:half@x",
            "sip:low@x",
        ];
        assert_eq!(contacts.0, expected.map(str::as_bytes));
    }

    #[test]
    fn identities_in_the_uri_are_single_lines() {
        let text = "SIP/2.0 302 Moved\r\nVia: SIP/2.0/UDP a;branch=z9hG4bK1\r\nFrom: <sip:a@b>;tag=1\r\n\
                    To: <sip:b@b>;tag=2\r\nCall-ID: 1\r\nCSeq: 1 INVITE\r\n\
                    Contact: <sip:b@x?Identity=a.b%3Bppt&Subject=s&y=c%0Ad>\r\n\
                    Content-Length: 0\r\n\r\n";
        let message = Message::parse(Bytes::from_static(text.as_bytes()), &Limits::default());
        let identities = Contacts::identities(&message.expect("a response"), b"sip:b@x");
        assert_eq!(identities, [b"a.b;ppt"]);
    }
}
