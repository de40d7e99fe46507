//! Bounds the texts that peers and clients choose for a record.

/// The most octets of a URI or a name.
const MAX_TEXT_LEN: usize = 256;

/// The beginning of a text that fits into a record.
pub(crate) fn cut(text: &str) -> &str {
    &text[..text.floor_char_boundary(MAX_TEXT_LEN)]
}

/// A URI without its password and its header fields (RFC 3261 §19.1.1). `Replaces` among those has the secret of our tag.
pub(super) fn uri(octets: &[u8]) -> Box<str> {
    let text = String::from_utf8_lossy(octets);
    // A user may contain a question mark, so the header fields are only sought behind it.
    let host_at = text.find('@').unwrap_or(0);
    let end = text[host_at..]
        .find('?')
        .map_or(text.len(), |at| host_at + at);
    let (user_info, host) = text[..end].split_at(host_at);
    // The first colon ends the scheme.
    match user_info.match_indices(':').nth(1) {
        None => cut(&text[..end]).into(),
        Some((password_at, _)) => cut(&[&user_info[..password_at], host].concat()).into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn uri_loses_password_and_header_fields() {
        for (received, kept) in [
            (
                "sip:+4930111@h:5060;user=phone",
                "sip:+4930111@h:5060;user=phone",
            ),
            ("sip:ann:secret@[::1]:5060", "sip:ann@[::1]:5060"),
            ("sip:a?b@h?Replaces=1%3Bto-tag%3D2", "sip:a?b@h"),
            ("sip:h:5060?Replaces=1", "sip:h:5060"),
            ("tel:+4930111", "tel:+4930111"),
        ] {
            assert_eq!(&*uri(received.as_bytes()), kept);
        }
    }

    #[test]
    fn long_uri_is_cut_between_characters() {
        let long = format!("sip:a{}@h", "ä".repeat(500));
        assert_eq!(uri(long.as_bytes()).len(), MAX_TEXT_LEN - 1);
    }
}
