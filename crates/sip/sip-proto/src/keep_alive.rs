use std::net::{IpAddr, SocketAddr};

use bytes::Bytes;

/// RFC 8489 §5.
const MAGIC_COOKIE: [u8; 4] = [0x21, 0x12, 0xa4, 0x42];
const BINDING_SUCCESS: [u8; 2] = [0x01, 0x01];
const XOR_MAPPED_ADDRESS: [u8; 2] = [0x00, 0x20];

/// A datagram that keeps a NAT open, and is no SIP message.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum KeepAlive {
    /// Up to four line ends or zeros, which many phones send. They expect no response.
    Blank,
    /// A STUN Binding request (RFC 5626 §8), with its magic cookie and transaction ID.
    Stun([u8; 16]),
}

impl KeepAlive {
    #[must_use]
    pub fn of(datagram: &[u8]) -> Option<Self> {
        if let [0x00, 0x01, high, low, rest @ ..] = datagram {
            let (id, attributes) = rest.split_first_chunk::<16>()?;
            let length = usize::from(u16::from_be_bytes([*high, *low]));
            return (id.starts_with(&MAGIC_COOKIE) && length == attributes.len())
                .then_some(Self::Stun(*id));
        }
        (datagram.len() <= 4 && datagram.iter().all(|octet| b"\r\n\0".contains(octet)))
            .then_some(Self::Blank)
    }

    /// The response, from which the phone learns whether its NAT has given it another address (RFC 8489 §14.2).
    #[must_use]
    pub fn response(self, source: SocketAddr) -> Option<Bytes> {
        let Self::Stun(id) = self else {
            return None;
        };
        // The address is XORed with the cookie and the transaction ID, so that no NAT rewrites it.
        let masked = |octets: &[u8]| -> Vec<u8> {
            octets
                .iter()
                .zip(id)
                .map(|(octet, mask)| octet ^ mask)
                .collect()
        };
        let (family, length, address) = match source.ip() {
            IpAddr::V4(ip) => (1, 8, masked(&ip.octets())),
            IpAddr::V6(ip) => (2, 20, masked(&ip.octets())),
        };
        let port = masked(&source.port().to_be_bytes());
        let header = [&BINDING_SUCCESS[..], &[0, length + 4], &id].concat();
        Some(
            [
                &header[..],
                &XOR_MAPPED_ADDRESS,
                &[0, length, 0, family],
                &port,
                &address,
            ]
            .concat()
            .into(),
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_of_rfc_5769() {
        let request = b"\0\x01\0\0\x21\x12\xa4\x42\xb7\xe7\xa7\x01\xbc\x34\xd6\x86\xfa\x87\xdf\xae";
        let response = |source: &str| {
            KeepAlive::of(request)
                .unwrap()
                .response(source.parse().unwrap())
                .unwrap()
        };
        assert_eq!(
            &response("192.0.2.1:32853")[20..],
            b"\0\x20\0\x08\0\x01\xa1\x47\xe1\x12\xa6\x43"
        );
        assert!(
            response("[2001:db8:1234:5678:11:2233:4455:6677]:32853").ends_with(b"\xbe\xd2\xb9\xd9")
        );
        assert_eq!(KeepAlive::of(&request[..19]), None);
    }
}
