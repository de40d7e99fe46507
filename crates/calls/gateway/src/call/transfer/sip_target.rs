//! Writes the `tel` target of a transfer as a SIP URI, for peers that know no other scheme.

use std::net::{IpAddr, SocketAddr};

use tandem_sip_proto::Uri;

/// Characters that the user of a SIP URI may have beside letters and digits (RFC 3261 §25.1).
const USER_MARKS: &[u8] = b"-_.!~*'()&=+$,;/%";

/// The Refer-To for a `tel` URI at the host of `domain` (RFC 3261 §19.1.6); `None` if `target` is another URI. `peer` takes
/// the place of a host that names no server.
pub(super) fn sip_target(
    target: &str,
    domain: Option<Uri<'_>>,
    peer: SocketAddr,
) -> Option<String> {
    let (scheme, subscriber) = target.split_once(':')?;
    if !scheme.eq_ignore_ascii_case("tel") {
        return None;
    }
    let user: String = subscriber.bytes().map(escaped).collect();
    let host = domain
        .and_then(host_port)
        .unwrap_or_else(|| match peer.ip().to_canonical() {
            IpAddr::V4(address) => address.to_string(),
            IpAddr::V6(address) => format!("[{address}]"),
        });
    Some(format!("<sip:{user}@{host};user=phone>"))
}

fn host_port(uri: Uri<'_>) -> Option<String> {
    let host = String::from_utf8_lossy(uri.host()).to_ascii_lowercase();
    // Anonymous callers and WebSocket clients have such a host (RFC 3323 §4.1.1.3, RFC 7118 §5.2).
    if host.is_empty() || host.ends_with(".invalid") {
        return None;
    }
    Some(match uri.port() {
        Some(port) => format!("{host}:{port}"),
        None => host,
    })
}

/// An unescaped `@` in a parameter would let the requester choose the host.
fn escaped(octet: u8) -> String {
    if octet.is_ascii_alphanumeric() || USER_MARKS.contains(&octet) {
        char::from(octet).to_string()
    } else {
        format!("%{octet:02X}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn number_moves_to_the_host_of_the_peer() {
        let peer = "[2001:db8::7]:5060".parse().expect("an address");
        for (target, domain, expected) in [
            (
                "tel:+4930",
                "sip:a@pbx.example:5070;lr",
                Some("+4930@pbx.example:5070"),
            ),
            (
                "TEL:+4930;ext=1",
                "sip:192.0.2.7",
                Some("+4930;ext=1@192.0.2.7"),
            ),
            ("tel:*31#;x=@evil", "sip:h", Some("*31%23;x=%40evil@h")),
            (
                "tel:+4930",
                "sip:a@k3j.invalid",
                Some("+4930@[2001:db8::7]"),
            ),
            ("tel:+4930", "tel:+4940", Some("+4930@[2001:db8::7]")),
            ("<sip:+4930@h>", "sip:h", None),
        ] {
            let expected = expected.map(|address| format!("<sip:{address};user=phone>"));
            let domain = Uri::parse(domain.as_bytes()).ok();
            assert_eq!(sip_target(target, domain, peer), expected, "{target}");
        }
    }
}
