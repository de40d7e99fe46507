//! URIs.

use tandem_sip_proto::Uri;

pub(super) fn run(octets: &[u8]) {
    if let Ok(uri) = Uri::parse(octets) {
        let _ = (
            uri.user_decoded(),
            uri.ip(),
            uri.port(),
            uri.param(b"lr"),
            uri.headers(),
        );
        assert_eq!(uri.raw(), octets);
    }
}
