//! Headers of the PROXY protocol, `X-Forwarded-For` and `Forwarded`.

use tandem_limits::{PrivateClients, ProxyHeader, TrustedProxies};

pub(super) fn run(octets: &[u8]) {
    if let ProxyHeader::Complete { len, .. } = ProxyHeader::parse(octets) {
        assert!(len <= octets.len());
    }
    let proxies = TrustedProxies::from_iter("10.0.0.0/8".parse().ok());
    let _ = proxies.client([10, 0, 0, 1].into(), [octets].into_iter());
    let fields = [("forwarded", octets)].into_iter();
    let public = [203, 0, 113, 1].into();
    assert!(!PrivateClients::default().include(public, &proxies, fields));
}
