//! Finds the connection that a STUN request belongs to.

/// Octets of the header: type, length, magic cookie and transaction id (RFC 8489 §5).
const HEADER: usize = 20;
/// The attribute USERNAME (RFC 8489 §14.3).
const USERNAME: u16 = 0x0006;

/// The attribute SOFTWARE (RFC 8489 §14.14) in the request by which `tandem doctor` tries the port.
const PROBE: &[u8] = b"\x80\x22\0\x0dtandem doctor\0\0\0";

/// The response to a probe: the error 400, as for any request without credentials (RFC 8489 §9.1.3). It is shorter than
/// the request, so a forged source gains nothing. `None` for other datagrams.
pub(crate) fn answer_probe(datagram: &[u8]) -> Option<Vec<u8>> {
    const ERROR_RESPONSE: &[u8] = b"\x01\x11\0\x08";
    const ERROR_400: &[u8] = b"\0\x09\0\x04\0\0\x04\0";
    let (header, attributes) = datagram.split_at_checked(HEADER)?;
    (attributes == PROBE)
        .then(|| [ERROR_RESPONSE, &header[ERROR_RESPONSE.len()..], ERROR_400].concat())
}

/// Whether a datagram is STUN, and not DTLS, RTP or RTCP (RFC 7983 §7).
pub(crate) fn is_stun(datagram: &[u8]) -> bool {
    datagram.len() >= HEADER && datagram[0] <= 3
}

/// Whether a STUN message is a response: its class has the upper bit (RFC 8489 §5).
pub(crate) fn is_response(message: &[u8]) -> bool {
    message.first().is_some_and(|first| first & 1 == 1)
}

/// Whether a datagram is RTP or RTCP (RFC 7983 §7).
pub(crate) fn is_media(datagram: &[u8]) -> bool {
    matches!(datagram.first(), Some(128..=191))
}

/// Whether a datagram of media is RTCP (RFC 5761 §4).
pub(crate) fn is_rtcp(datagram: &[u8]) -> bool {
    matches!(datagram.get(1), Some(192..=223))
}

/// The receiver's ICE username fragment in a connectivity check: the part of USERNAME before the colon (RFC 8445
/// §7.2.2). `None` for responses, which have none.
pub(crate) fn receiver_ufrag(datagram: &[u8]) -> Option<&str> {
    let mut rest = datagram.get(HEADER..)?;
    while let Some((head, tail)) = rest.split_first_chunk::<4>() {
        let kind = u16::from_be_bytes([head[0], head[1]]);
        let length = usize::from(u16::from_be_bytes([head[2], head[3]]));
        let value = tail.get(..length)?;
        if kind == USERNAME {
            return std::str::from_utf8(value).ok()?.split(':').next();
        }
        // Values are padded to a multiple of four octets.
        rest = tail.get(length.next_multiple_of(4)..)?;
    }
    None
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn request(attributes: &[(u16, &[u8])]) -> Vec<u8> {
        let mut octets = vec![0; HEADER];
        octets[1] = 1;
        for (kind, value) in attributes {
            octets.extend(kind.to_be_bytes());
            octets.extend(u16::try_from(value.len()).expect("short").to_be_bytes());
            octets.extend(*value);
            octets.resize(octets.len().next_multiple_of(4), 0);
        }
        octets
    }

    #[test]
    fn username_of_a_request() {
        let check = request(&[
            (0x0024, &[1, 2, 3, 4]),
            (0x8022, b"agent"),
            (USERNAME, b"ours:theirs"),
        ]);
        assert!(is_stun(&check));
        assert_eq!(receiver_ufrag(&check), Some("ours"));
        assert_eq!(receiver_ufrag(&request(&[(0x0020, &[0; 8])])), None);
        assert_eq!(receiver_ufrag(&check[..check.len() - 4]), None, "cut off");
        assert!(!is_stun(&[0x80; 40]), "RTP");
        assert!(!is_stun(&[22; 40]), "DTLS");
    }

    proptest! {
        #[test]
        fn any_datagram_is_read(datagram in proptest::collection::vec(any::<u8>(), 0..200)) {
            let _ = receiver_ufrag(&datagram);
        }
    }
}
