//! Compares the names in a certificate with the one that was called.

use std::net::IpAddr;

use rustls::pki_types::ServerName;
use tandem_sip_proto::Uri;

/// The domain of a `sip` URI without a user (RFC 5922 §7.1).
pub(super) fn sip_domain(text: &str) -> Option<String> {
    let uri = Uri::parse(text.as_bytes()).ok()?;
    let is_domain = uri.scheme().eq_ignore_ascii_case(b"sip") && uri.user().is_empty();
    is_domain.then(|| String::from_utf8_lossy(uri.host()).into_owned())
}

/// Whether `own` is the requested address or domain. A leading `*` stands for one label.
pub(super) fn covers(own: &str, requested: &ServerName<'_>) -> bool {
    if let ServerName::IpAddress(ip) = requested {
        return own.parse() == Ok(IpAddr::from(*ip));
    }
    let requested = requested.to_str();
    let requested = requested.trim_end_matches('.');
    match (own.strip_prefix("*."), requested.split_once('.')) {
        (Some(own), Some((_, parent))) => own.eq_ignore_ascii_case(parent),
        _ => own.eq_ignore_ascii_case(requested),
    }
}
