//! Finds the address of a client behind a reverse proxy, from `X-Forwarded-For` or the PROXY protocol.

use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;

use ipnet::IpNet;
use ppp::{PartialResult, v1, v2};

const V1_PREFIX: &[u8] = b"PROXY ";

/// The networks whose hosts are believed when they name their client. The default has none.
#[derive(Clone, Default, Debug)]
pub struct TrustedProxies(Arc<[IpNet]>);

impl TrustedProxies {
    /// Whether this address is that of a proxy.
    #[must_use]
    pub fn contains(&self, ip: IpAddr) -> bool {
        self.0
            .iter()
            .any(|network| network.contains(&ip.to_canonical()))
    }

    /// Whether no host is trusted.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The client of a request from `peer` that has these `X-Forwarded-For` fields.
    ///
    /// Each proxy appends its own peer. So the list is read from its end, up to the first address that is no proxy:
    /// all earlier ones are the client's own claims.
    #[must_use]
    pub fn client<'a>(
        &self,
        peer: IpAddr,
        fields: impl DoubleEndedIterator<Item = &'a [u8]>,
    ) -> IpAddr {
        let mut hops = fields.flat_map(|field| field.split(|octet| *octet == b','));
        let mut client = peer;
        while self.contains(client)
            && let Some(earlier) = hops.next_back().and_then(parse_hop)
        {
            client = earlier;
        }
        // A dual-stack socket shows IPv4 peers as IPv4-mapped IPv6 addresses.
        client.to_canonical()
    }
}

impl FromIterator<IpNet> for TrustedProxies {
    fn from_iter<T: IntoIterator<Item = IpNet>>(networks: T) -> Self {
        Self(networks.into_iter().collect())
    }
}

/// Some load balancers add the client's port.
pub(crate) fn parse_hop(hop: &[u8]) -> Option<IpAddr> {
    let hop = str::from_utf8(hop).ok()?.trim();
    hop.parse()
        .or_else(|_| hop.parse().map(|address: SocketAddr| address.ip()))
        .ok()
}

/// The start of a connection, read as a header of HAProxy's PROXY protocol, version 1 or 2.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ProxyHeader {
    /// The connection begins with something else, or the header is malformed or too long.
    Missing,
    /// More octets are needed.
    Incomplete,
    /// A whole header.
    Complete {
        /// Its length in octets.
        len: usize,
        /// `None` for a connection of the proxy itself, such as a health check.
        client: Option<SocketAddr>,
    },
}

impl ProxyHeader {
    /// The longest header, in octets. The extensions of version 2 rarely take more than 200.
    pub const MAX_LEN: usize = 2048;

    /// Reads the first octets of a connection. Data may follow the header.
    #[must_use]
    pub fn parse(octets: &[u8]) -> Self {
        let may_be_v1 = octets
            .iter()
            .zip(V1_PREFIX)
            .all(|(octet, expected)| octet == expected);
        let header = if may_be_v1 {
            Self::v1(octets)
        } else {
            Self::v2(octets)
        };
        match header {
            Self::Incomplete if octets.len() >= Self::MAX_LEN => Self::Missing,
            Self::Missing | Self::Incomplete | Self::Complete { .. } => header,
        }
    }

    fn v1(octets: &[u8]) -> Self {
        let Some(last) = octets.iter().position(|octet| *octet == b'\n') else {
            return Self::Incomplete;
        };
        let client = match v1::Header::try_from(&octets[..=last]).map(|header| header.addresses) {
            Ok(v1::Addresses::Tcp4(ends)) => Some((ends.source_address, ends.source_port).into()),
            Ok(v1::Addresses::Tcp6(ends)) => Some((ends.source_address, ends.source_port).into()),
            Ok(v1::Addresses::Unknown) => None,
            Err(_) => return Self::Missing,
        };
        Self::Complete {
            len: last + 1,
            client,
        }
    }

    fn v2(octets: &[u8]) -> Self {
        let header = match v2::Header::try_from(octets) {
            Ok(header) => header,
            Err(error) if error.is_incomplete() => return Self::Incomplete,
            Err(_) => return Self::Missing,
        };
        let client = match header.addresses {
            v2::Addresses::IPv4(ends) => Some((ends.source_address, ends.source_port).into()),
            v2::Addresses::IPv6(ends) => Some((ends.source_address, ends.source_port).into()),
            v2::Addresses::Unspecified | v2::Addresses::Unix(_) => None,
        };
        Self::Complete {
            len: header.len(),
            client: client.filter(|_| header.command == v2::Command::Proxy),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn client_is_the_last_hop_that_is_no_proxy() {
        let proxies = TrustedProxies::from_iter("10.0.0.0/8".parse().ok());
        for (peer, fields, client) in [
            ("192.0.2.9", &["192.0.2.1"][..], "192.0.2.9"),
            ("10.0.0.1", &[], "10.0.0.1"),
            ("::ffff:10.0.0.1", &["192.0.2.1:4711"], "192.0.2.1"),
            (
                "10.0.0.1",
                &["192.0.2.66, 192.0.2.1", "10.0.0.2"],
                "192.0.2.1",
            ),
            ("10.0.0.1", &["192.0.2.66, unknown"], "10.0.0.1"),
        ] {
            let found = proxies.client(
                peer.parse().expect("an address"),
                fields.iter().map(|field| field.as_bytes()),
            );
            assert_eq!(found.to_string(), client, "{fields:?}");
        }
    }

    #[test]
    fn header_arrives_in_pieces() {
        let v1 = &b"PROXY TCP4 192.0.2.1 10.0.0.1 4711 443\r\n"[..];
        let v2 = b"\r\n\r\n\0\r\nQUIT\n\x21\x11\0\x0c\xc0\0\x02\x01\x0a\0\0\x01\x12\x67\x01\xbb";
        for header in [v1, v2] {
            for len in 0..header.len() {
                assert_eq!(ProxyHeader::parse(&header[..len]), ProxyHeader::Incomplete);
            }
            let complete = ProxyHeader::Complete {
                len: header.len(),
                client: "192.0.2.1:4711".parse().ok(),
            };
            assert_eq!(
                ProxyHeader::parse(&[header, b"\x16\x03\xff"].concat()),
                complete
            );
        }
        for other in [
            "PRI * HTTP/2.0",
            "GET /",
            "PROXY TCP4 nothing\r\n",
            &"PROXY ".repeat(400),
        ] {
            assert_eq!(ProxyHeader::parse(other.as_bytes()), ProxyHeader::Missing);
        }
    }
}
