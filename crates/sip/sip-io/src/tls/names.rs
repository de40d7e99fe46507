//! The SIP domains in a certificate.

use tandem_sip_proto::Uri;

/// The domain of a `sip` URI without a user (RFC 5922 §7.1).
pub(super) fn sip_domain(text: &str) -> Option<String> {
    let uri = Uri::parse(text.as_bytes()).ok()?;
    let is_domain = uri.scheme().eq_ignore_ascii_case(b"sip") && uri.user().is_empty();
    is_domain.then(|| String::from_utf8_lossy(uri.host()).into_owned())
}
