use std::net::IpAddr;

use crate::cursor::{Cursor, HeaderError, Params, trim};
use crate::span::Span;
use crate::uri::{host_ip, is_host, read_port};

/// One Via value (RFC 3261 §20.42).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Via<'a> {
    pub(crate) text: &'a [u8],
    pub(crate) parts: ViaParts,
}

/// Positions in a Via value, and the parts that each response needs.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct ViaParts {
    transport: Span,
    host: Span,
    ip: Option<IpAddr>,
    port: Option<u16>,
    params: Span,
    branch: Option<Span>,
    rport: Rport,
}

/// The `rport` parameter of RFC 3581.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Rport {
    /// The parameter is missing.
    Absent,
    /// Present without a value: the sender asks for the source port.
    Requested,
    /// The source port.
    Value(u16),
}

impl Rport {
    fn of(value: Option<&[u8]>) -> Self {
        let port = value.and_then(|value| read_port(value).ok());
        port.map_or(Self::Requested, Self::Value)
    }
}

impl<'a> Via<'a> {
    /// Parses one value.
    ///
    /// # Errors
    /// [`HeaderError`] if the protocol, sent-by or parameters are malformed.
    pub fn parse(text: &'a [u8]) -> Result<Self, HeaderError> {
        let mut cursor = Cursor::new(trim(text));
        let name = cursor.token()?;
        let slash = cursor.take_spaced(b'/');
        let version = cursor.token()?;
        if !slash
            || !name.eq_ignore_ascii_case(b"SIP")
            || version != b"2.0"
            || !cursor.take_spaced(b'/')
        {
            return Err(HeaderError("a Via does not begin with SIP/2.0/"));
        }
        let transport = cursor.token()?;
        cursor.skip_space();
        // An IPv6 reference contains colons, so only its bracket ends it.
        let host = if cursor.peek() == Some(b'[') {
            let rest = cursor.rest();
            let length =
                memchr::memchr(b']', rest).ok_or(HeaderError("a Via has a [ without ]"))? + 1;
            cursor.until(b']');
            &rest[..length]
        } else {
            cursor.take_while(|octet| !matches!(octet, b' ' | b'\t' | b':' | b';'))
        };
        if !is_host(host) {
            return Err(HeaderError("a Via has no valid host"));
        }
        let port = if cursor.take_spaced(b':') {
            Some(read_port(
                cursor.take_while(|octet| octet.is_ascii_digit()),
            )?)
        } else {
            None
        };
        let mut branch = None;
        let mut rport = None;
        let mut has_empty = false;
        let params = Params::parse_each(&mut cursor, |parameter| match parameter {
            Some((name, value)) if name.eq_ignore_ascii_case(b"branch") => {
                branch = branch.or(Some(value))
            }
            Some((name, value)) if name.eq_ignore_ascii_case(b"rport") => {
                rport = rport.or(Some(value))
            }
            Some(_) => {}
            None => has_empty = true,
        })?;
        if has_empty {
            return Err(HeaderError("a Via has a semicolon without a parameter"));
        }
        let span = |part| Span::within(text, part);
        let parts = ViaParts {
            transport: span(transport),
            host: span(host),
            ip: host_ip(host),
            port,
            params: span(params.0),
            branch: branch.flatten().map(span),
            rport: rport.map_or(Rport::Absent, Rport::of),
        };
        Ok(Self { text, parts })
    }

    /// The transport, as written.
    #[must_use]
    pub fn transport(&self) -> &'a [u8] {
        self.parts.transport.of(self.text)
    }

    /// The host in sent-by.
    #[must_use]
    pub fn host(&self) -> &'a [u8] {
        self.parts.host.of(self.text)
    }

    /// The host in sent-by, if it is an IP address.
    #[must_use]
    pub fn ip(&self) -> Option<IpAddr> {
        self.parts.ip
    }

    /// The port in sent-by.
    #[must_use]
    pub fn port(&self) -> Option<u16> {
        self.parts.port
    }

    #[must_use]
    pub fn branch(&self) -> Option<&'a [u8]> {
        self.parts.branch.map(|branch| branch.of(self.text))
    }

    #[must_use]
    pub fn rport(&self) -> Rport {
        self.parts.rport
    }

    /// The `received` parameter: the source address that the next hop saw (RFC 3261 §18.2.1).
    #[must_use]
    pub fn received(&self) -> Option<IpAddr> {
        let value = self.params().get(b"received").flatten()?;
        // The grammar has no brackets around an IPv6 address here, but some peers write them (RFC 5118 §4.5).
        let bare = || std::str::from_utf8(value).ok()?.parse().ok();
        host_ip(value).or_else(bare)
    }

    /// The parameters, starting at the first `;`.
    #[must_use]
    pub(crate) fn params(&self) -> Params<'a> {
        Params(self.parts.params.of(self.text))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parts_of_a_via() {
        let via = Via::parse(b"SIP / 2.0  / TCP     spindle.example.com : 5070  ;  branch  =   z9hG4bK9ikj8  ; rport")
            .expect("a Via");
        assert_eq!(
            (via.transport(), via.host(), via.port()),
            (&b"TCP"[..], &b"spindle.example.com"[..], Some(5070))
        );
        assert_eq!(via.branch(), Some(&b"z9hG4bK9ikj8"[..]));
        assert_eq!(via.rport(), Rport::Requested);
        let via = Via::parse(
            b"SIP/2.0/UDP [2001:db8::9:1];received=[2001:db8::9:255];branch=z9hG4bKas3-111",
        )
        .expect("a Via");
        assert_eq!(via.ip(), "2001:db8::9:1".parse().ok());
        assert_eq!(via.received(), "2001:db8::9:255".parse().ok());
        assert_eq!(via.rport(), Rport::Absent);
    }

    #[test]
    fn malformed_vias() {
        for text in [
            "",
            "SIP/2.0",
            "SIP/2.0/UDP",
            "SIP/2.0/UDP host;;,;,,",
            "HTTP/2.0/UDP h",
            "SIP/2.0/UDP [::1",
            "SIP/2.0/UDP h:99999",
            "SIP/2.0/UDP h:1x",
        ] {
            assert!(Via::parse(text.as_bytes()).is_err(), "{text}");
        }
    }
}
