//! Compares the names in a certificate with the one that was asked for.

use std::net::IpAddr;

use rustls::pki_types::ServerName;

/// Whether `own` is the requested address or domain. A leading `*` stands for one label.
#[must_use]
pub fn covers(own: &str, requested: &ServerName<'_>) -> bool {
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

/// The address in an `iPAddress` of a SAN (RFC 5280 §4.2.1.6).
#[must_use]
pub fn ip_address(octets: &[u8]) -> Option<IpAddr> {
    <[u8; 4]>::try_from(octets)
        .map(IpAddr::from)
        .or_else(|_| <[u8; 16]>::try_from(octets).map(IpAddr::from))
        .ok()
}
