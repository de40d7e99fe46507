use std::borrow::Cow;
use std::net::{IpAddr, Ipv6Addr};

use crate::cursor::{HeaderError, Params, alphanumeric_and, class, number};
use crate::span::Span;

static HOST: [bool; 256] = alphanumeric_and(b"-._");
/// Octets that no URI contains.
static FOREIGN: [bool; 256] = class(b" \t\n\x0c\r<>\"\0");
const ESCAPED_AT: &[u8] = b"%40";

/// A URI and its parts (RFC 3261 §19.1). Escapes are not decoded.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Uri<'a> {
    pub(crate) raw: &'a [u8],
    pub(crate) parts: UriParts,
}

/// Positions in a URI.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub(crate) struct UriParts {
    scheme: Span,
    user: Span,
    host: Span,
    port: Option<u16>,
    params: Span,
    headers: Span,
}

impl<'a> Uri<'a> {
    /// Parses a URI. Only `sip`, `sips` and `tel` URIs are split into parts.
    ///
    /// # Errors
    /// [`HeaderError`] if there is no scheme, or a `sip` URI has white space, an invalid host or a port above 65535.
    pub fn parse(raw: &'a [u8]) -> Result<Self, HeaderError> {
        // Nearly every URI begins like this, which saves the search for the scheme.
        let is_usual = raw.starts_with(b"sip:");
        let scheme = if is_usual { &raw[..3] } else { scheme(raw)? };
        let rest = &raw[scheme.len() + 1..];
        if rest
            .iter()
            .fold(false, |found, octet| found | FOREIGN[usize::from(*octet)])
        {
            return Err(HeaderError("a URI has white space or brackets"));
        }
        let parts = UriParts {
            scheme: Span::within(raw, scheme),
            ..UriParts::default()
        };
        let mut uri = Self { raw, parts };
        if is_usual || uri.is_sip() {
            uri.read_sip(rest)?;
        } else if uri.is_tel() {
            let end = memchr::memchr(b';', rest).unwrap_or(rest.len());
            uri.parts.user = Span::within(raw, &rest[..end]);
            uri.parts.params = Span::within(raw, &rest[end..]);
        }
        Ok(uri)
    }

    /// Parses a SIP URI whose user is empty or has blanks, as some PBXs write it for a withheld number. The result has no
    /// user. `None` if the URI has another fault.
    pub(crate) fn parse_without_user(raw: &'a [u8]) -> Option<Self> {
        let scheme = scheme(raw).ok()?;
        let rest = &raw[scheme.len() + 1..];
        let (user, host) = rest.split_at(memchr::memchr(b'@', rest)?);
        let is_foreign = |octet: &u8| FOREIGN[usize::from(*octet)];
        let is_blank = user.is_empty() || user.contains(&b' ');
        if !is_blank
            || user
                .iter()
                .filter(|octet| **octet != b' ')
                .chain(host)
                .any(is_foreign)
        {
            return None;
        }
        let parts = UriParts {
            scheme: Span::within(raw, scheme),
            ..UriParts::default()
        };
        let mut uri = Self { raw, parts };
        uri.read_host(&host[1..]).ok()?;
        uri.is_sip().then_some(uri)
    }

    /// Parses a SIP URI whose user has an unescaped `@`, as phones write it if their user name is an e-mail address. `None` if
    /// the URI has another fault.
    pub(crate) fn parse_with_at_in_user(raw: &'a [u8]) -> Option<Self> {
        let scheme = scheme(raw).ok()?;
        let rest = &raw[scheme.len() + 1..];
        let first = memchr::memchr(b'@', rest)?;
        let second = first + 1 + memchr::memchr(b'@', &rest[first + 1..])?;
        let user = &rest[..second];
        // With a colon, the user would have a password or a port.
        let is_valid = is_host(&user[first + 1..]) && !user.contains(&b':');
        if !is_valid || rest.iter().any(|octet| FOREIGN[usize::from(*octet)]) {
            return None;
        }
        let parts = UriParts {
            scheme: Span::within(raw, scheme),
            user: Span::within(raw, user),
            ..UriParts::default()
        };
        let mut uri = Self { raw, parts };
        uri.read_host(&rest[second + 1..]).ok()?;
        uri.is_sip().then_some(uri)
    }

    fn read_sip(&mut self, rest: &'a [u8]) -> Result<(), HeaderError> {
        let rest = match rest.iter().position(|octet| *octet == b'@') {
            Some(0) => return Err(HeaderError("a SIP URI has an empty user")),
            Some(at) => {
                let userinfo = &rest[..at];
                // A password after the colon is not part of the user (RFC 3261 §19.1.1).
                let end = userinfo
                    .iter()
                    .position(|octet| *octet == b':')
                    .unwrap_or(at);
                self.parts.user = Span::within(self.raw, &userinfo[..end]);
                &rest[at + 1..]
            }
            None => rest,
        };
        self.read_host(rest)
    }

    /// Reads the host, and everything after it.
    fn read_host(&mut self, rest: &'a [u8]) -> Result<(), HeaderError> {
        let (host, rest) = split_host(rest).ok_or(HeaderError("a SIP URI has no valid host"))?;
        self.parts.host = Span::within(self.raw, host);
        let (port, rest) = match rest.strip_prefix(b":") {
            Some(rest) => {
                let end = rest
                    .iter()
                    .position(|octet| matches!(octet, b';' | b'?'))
                    .unwrap_or(rest.len());
                let (port, rest) = rest.split_at(end);
                (Some(read_port(port)?), rest)
            }
            None => (None, rest),
        };
        self.parts.port = port;
        let headers_at = rest
            .iter()
            .position(|octet| *octet == b'?')
            .unwrap_or(rest.len());
        let (params, headers) = rest.split_at(headers_at);
        self.parts.params = Span::within(self.raw, params);
        self.parts.headers = Span::within(self.raw, headers);
        if !params.is_empty() && !params.starts_with(b";") {
            return Err(HeaderError("a SIP URI has text after the host"));
        }
        Ok(())
    }

    /// The URI as written.
    #[must_use]
    pub fn raw(&self) -> &'a [u8] {
        self.raw
    }

    /// The URI without the parts that a Request-URI must not have: header fields (RFC 3261 §19.1.1), and a user that is
    /// empty or has blanks. An `@` that would be taken for the end of the user is escaped.
    #[must_use]
    pub fn as_target(&self) -> Cow<'a, [u8]> {
        let target = &self.raw[..self.raw.len() - self.parts.headers.length()];
        let Some(at) = memchr::memchr(b'@', target).filter(|_| self.is_sip()) else {
            return target.into();
        };
        let (before, after) = (&target[..at], &target[at + 1..]);
        if self.user().is_empty() {
            // Without the user, an `@` in a parameter would turn the host into a user.
            let pieces: Vec<_> = after.split(|octet| *octet == b'@').collect();
            let escaped = pieces.join(ESCAPED_AT);
            return [self.scheme(), b":", &escaped].concat().into();
        }
        if self.user().contains(&b'@') {
            return [before, ESCAPED_AT, after].concat().into();
        }
        target.into()
    }

    /// The scheme, as written.
    #[must_use]
    pub fn scheme(&self) -> &'a [u8] {
        self.parts.scheme.of(self.raw)
    }

    /// Whether it is a `sip` or `sips` URI.
    #[must_use]
    pub fn is_sip(&self) -> bool {
        self.scheme().eq_ignore_ascii_case(b"sip") || self.scheme().eq_ignore_ascii_case(b"sips")
    }

    /// Whether it is a `tel` URI (RFC 3966). The number is then the user part.
    #[must_use]
    pub fn is_tel(&self) -> bool {
        self.scheme().eq_ignore_ascii_case(b"tel")
    }

    /// The user part, with its escapes; empty if there is none.
    #[must_use]
    pub fn user(&self) -> &'a [u8] {
        self.parts.user.of(self.raw)
    }

    /// The user part without parameters, with its escapes decoded.
    #[must_use]
    pub fn user_decoded(&self) -> Cow<'a, str> {
        let user = self
            .user()
            .split(|octet| *octet == b';')
            .next()
            .unwrap_or_default();
        percent_decoded(user)
    }

    /// The host, with the brackets of an IPv6 reference.
    #[must_use]
    pub fn host(&self) -> &'a [u8] {
        self.parts.host.of(self.raw)
    }

    /// The host, if it is an IP address.
    #[must_use]
    pub fn ip(&self) -> Option<IpAddr> {
        host_ip(self.host())
    }

    /// The explicit port.
    #[must_use]
    pub fn port(&self) -> Option<u16> {
        self.parts.port
    }

    /// A parameter. The outer `None` means that it is missing, the inner one that it has no value.
    #[must_use]
    pub fn param(&self, name: &[u8]) -> Option<Option<&'a [u8]>> {
        Params(self.parts.params.of(self.raw)).get(name)
    }

    /// The header fields with their leading `?`, which have no meaning in a Request-URI (RFC 3261 §19.1.1).
    #[must_use]
    pub fn headers(&self) -> &'a [u8] {
        self.parts.headers.of(self.raw)
    }
}

/// Whether a URI is `urn:service:sos`, or one of its sub-services such as `urn:service:sos.fire` (RFC 5031 §4.2).
#[must_use]
pub fn is_emergency_urn(uri: &[u8]) -> bool {
    const SOS: &[u8] = b"urn:service:sos";
    uri.split_at_checked(SOS.len())
        .is_some_and(|(start, rest)| {
            start.eq_ignore_ascii_case(SOS) && matches!(rest, [] | [b'.', ..])
        })
}

pub(crate) fn is_sips(uri: &[u8]) -> bool {
    let scheme = uri.get(..5);
    scheme.is_some_and(|scheme| scheme.eq_ignore_ascii_case(b"sips:"))
}

/// The text before the first colon.
fn scheme(raw: &[u8]) -> Result<&[u8], HeaderError> {
    let scheme = memchr::memchr(b':', raw).map(|colon| &raw[..colon]);
    scheme
        .filter(|scheme| is_scheme(scheme))
        .ok_or(HeaderError("a URI has no scheme"))
}

fn is_scheme(text: &[u8]) -> bool {
    text.first().is_some_and(u8::is_ascii_alphabetic)
        && text
            .iter()
            .all(|octet| octet.is_ascii_alphanumeric() || b"+-.".contains(octet))
}

/// Splits off a valid host.
fn split_host(text: &[u8]) -> Option<(&[u8], &[u8])> {
    if text.starts_with(b"[") {
        let (host, rest) = text.split_at(memchr::memchr(b']', text)? + 1);
        return is_host(host).then_some((host, rest));
    }
    let end = text.iter().position(|octet| !HOST[usize::from(*octet)]);
    let (host, rest) = text.split_at(end.unwrap_or(text.len()));
    (!host.is_empty() && matches!(rest, [] | [b':' | b';' | b'?', ..])).then_some((host, rest))
}

/// Whether a text is a host name, an IPv4 address or an IPv6 reference.
pub(crate) fn is_host(text: &[u8]) -> bool {
    if text.first() == Some(&b'[') {
        return host_ip(text).is_some();
    }
    !text.is_empty() && text.iter().all(|octet| HOST[usize::from(*octet)])
}

pub(crate) fn host_ip(host: &[u8]) -> Option<IpAddr> {
    let text = std::str::from_utf8(host).ok()?;
    match text.strip_prefix('[') {
        Some(rest) => ipv6(rest.strip_suffix(']')?).map(IpAddr::V6),
        None => text.parse().ok(),
    }
}

fn ipv6(text: &str) -> Option<Ipv6Addr> {
    if let Some((high, low)) = text.split_once(":::") {
        // RFC 3261's grammar allows three colons before an IPv4 part by mistake, and RFC 5118 §4.10 requires tolerating
        // them.
        let has_ipv4_tail = low.contains('.') && !low.contains(':');
        return has_ipv4_tail
            .then(|| format!("{high}::{low}").parse().ok())
            .flatten();
    }
    text.parse().ok()
}

pub(crate) fn read_port(text: &[u8]) -> Result<u16, HeaderError> {
    number(text)
        .and_then(|port| u16::try_from(port).ok())
        .ok_or(HeaderError("a port is not 0 to 65535"))
}

pub(crate) fn percent_decoded(text: &[u8]) -> Cow<'_, str> {
    if !text.contains(&b'%') {
        return String::from_utf8_lossy(text);
    }
    Cow::Owned(String::from_utf8_lossy(&percent_octets(text)).into_owned())
}

/// Decodes escapes. The result may not be valid UTF-8.
pub(crate) fn percent_octets(text: &[u8]) -> Vec<u8> {
    let mut octets = Vec::with_capacity(text.len());
    let mut rest = text;
    while let [first, tail @ ..] = rest {
        let escaped = match (first, tail) {
            (b'%', [high, low, ..]) => hex(*high).zip(hex(*low)).map(|(high, low)| high << 4 | low),
            _ => None,
        };
        octets.push(escaped.unwrap_or(*first));
        rest = if escaped.is_some() { &tail[2..] } else { tail };
    }
    octets
}

fn hex(digit: u8) -> Option<u8> {
    char::from(digit)
        .to_digit(16)
        .and_then(|value| u8::try_from(value).ok())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parts(text: &str) -> Option<(String, String, Option<u16>)> {
        let uri = Uri::parse(text.as_bytes()).ok()?;
        let own = |octets: &[u8]| String::from_utf8_lossy(octets).into_owned();
        Some((own(uri.user()), own(uri.host()), uri.port()))
    }

    #[test]
    fn parts_of_sip_uris() {
        let cases = [
            ("sip:alice@example.com", ("alice", "example.com", None)),
            (
                "sips:alice:secret@example.com:5061;transport=tcp",
                ("alice", "example.com", Some(5061)),
            ),
            (
                "sip:user;par=u%40example.net@example.com",
                ("user;par=u%40example.net", "example.com", None),
            ),
            (
                "sip:[2001:db8::10]:5070",
                ("", "[2001:db8::10]", Some(5070)),
            ),
            ("sip:192.0.2.1?Subject=x", ("", "192.0.2.1", None)),
            (
                "tel:+1-201-555-0123;phone-context=x",
                ("+1-201-555-0123", "", None),
            ),
        ];
        for (text, (user, host, port)) in cases {
            assert_eq!(
                parts(text),
                Some((user.into(), host.into(), port)),
                "{text}"
            );
        }
    }

    #[test]
    fn malformed_uris() {
        for text in [
            "alice",
            "",
            ":",
            "sip:",
            "sip:@x",
            "sip:a b@x",
            "sip:a@[::1",
            "sip:a@x:99999",
            "sip:a@[x]",
            "<sip:a@b>",
        ] {
            assert_eq!(parts(text), None, "{text}");
        }
    }

    #[test]
    fn decoded_user_parts() {
        let decoded = |text: &'static str| {
            Uri::parse(text.as_bytes())
                .expect("a URI")
                .user_decoded()
                .into_owned()
        };
        assert_eq!(decoded("sip:%2B1555@x"), "+1555");
        assert_eq!(decoded("sip:a%zz@x"), "a%zz");
        assert_eq!(decoded("sip:+1555;npdi@x"), "+1555");
    }
}
