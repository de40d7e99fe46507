//! Reads the extended key usage of a certificate.

use rustls::pki_types::CertificateDer;

/// Whether a server that checks the extended key usage accepts this chain from a client (RFC 5280 §4.2.1.12).
///
/// OpenSSL checks the CAs of the chain too, and does not take `anyExtendedKeyUsage` for `clientAuth`.
pub(super) fn allows_client_auth(chain: &[CertificateDer<'_>]) -> bool {
    chain.iter().all(|der| {
        x509_parser::parse_x509_certificate(der).is_ok_and(|(_, certificate)| {
            certificate
                .extended_key_usage()
                .is_ok_and(|usage| usage.is_none_or(|usage| usage.value.client_auth))
        })
    })
}
