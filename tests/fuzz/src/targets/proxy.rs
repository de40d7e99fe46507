//! Headers of the PROXY protocol, and `X-Forwarded-For`.

use tandem_limits::{ProxyHeader, TrustedProxies};

pub(super) fn run(octets: &[u8]) {
    if let ProxyHeader::Complete { len, .. } = ProxyHeader::parse(octets) {
        assert!(len <= octets.len());
    }
    let proxies = TrustedProxies::from_iter("10.0.0.0/8".parse().ok());
    let _ = proxies.client([10, 0, 0, 1].into(), [octets].into_iter());
}
