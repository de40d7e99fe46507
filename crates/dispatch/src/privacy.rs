//! A caller's request for privacy (RFC 3323), for live calls and the dry run.

/// Attributes of fields that name the caller.
pub const CALLER_IDENTITY_ATTRIBUTES: [&str; 7] = [
    "sip.h.from",
    "sip.h.f",
    "sip.h.contact",
    "sip.h.m",
    "sip.h.p-asserted-identity",
    "sip.h.p-preferred-identity",
    "sip.h.remote-party-id",
];

/// Whether the header fields of an INVITE, as names and values, ask to hide the caller (RFC 3323 §4.2).
pub fn asks_for_privacy<'a>(mut fields: impl Iterator<Item = (&'a [u8], &'a [u8])>) -> bool {
    fields.any(|(name, value)| {
        let values = || value.split(|octet| matches!(octet, b';' | b','));
        let mut priv_values = values().map(<[u8]>::trim_ascii);
        let hides_identity = |priv_value: &[u8]| {
            [&b"id"[..], b"user", b"header"]
                .iter()
                .any(|known| priv_value.eq_ignore_ascii_case(known))
        };
        name.eq_ignore_ascii_case(b"Privacy") && priv_values.any(hides_identity)
    })
}
