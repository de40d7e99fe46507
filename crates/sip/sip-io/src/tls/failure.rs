//! Names the cause of a failed handshake.

use std::io;

use rustls::{AlertDescription, CertificateError, Error};
use tandem_sip_proto::{Failure, TlsFailure};

/// The failure of a connection after an error or (`None`) a timeout. `is_handshaking` is only true for one that we have opened.
pub(crate) fn failure_of(error: Option<&io::Error>, is_handshaking: bool) -> Failure {
    let cause = error
        .and_then(io::Error::get_ref)
        .and_then(|error| error.downcast_ref())
        .map_or(TlsFailure::NoResponse, cause);
    // In TLS 1.3, the client's handshake is over before the server looks at its certificate (RFC 8446 §4.4.2.4).
    if is_handshaking || cause == TlsFailure::ClientRejected {
        Failure::Tls(cause)
    } else {
        Failure::Unreachable
    }
}

#[expect(
    clippy::wildcard_enum_match_arm,
    reason = "rustls has many errors that no operator can tell apart"
)]
fn cause(error: &Error) -> TlsFailure {
    match error {
        Error::InvalidCertificate(error) => cause_in_certificate(error),
        Error::AlertReceived(
            AlertDescription::CertificateRequired
            | AlertDescription::BadCertificate
            | AlertDescription::UnsupportedCertificate
            | AlertDescription::CertificateRevoked
            | AlertDescription::CertificateExpired
            | AlertDescription::CertificateUnknown
            | AlertDescription::UnknownCA
            | AlertDescription::DecryptError
            | AlertDescription::AccessDenied,
        ) => TlsFailure::ClientRejected,
        Error::InvalidMessage(_) => TlsFailure::NotTls,
        _ => TlsFailure::Incompatible,
    }
}

#[expect(
    clippy::wildcard_enum_match_arm,
    reason = "all other faults have the same remedy"
)]
fn cause_in_certificate(error: &CertificateError) -> TlsFailure {
    match error {
        CertificateError::Expired | CertificateError::ExpiredContext { .. } => TlsFailure::Expired,
        CertificateError::NotValidYet | CertificateError::NotValidYetContext { .. } => {
            TlsFailure::NotYetValid
        }
        CertificateError::NotValidForName | CertificateError::NotValidForNameContext { .. } => {
            TlsFailure::WrongName
        }
        CertificateError::UnknownIssuer => TlsFailure::UnknownCa,
        // `openssl req -x509` marks a self-signed certificate as a CA, and webpki checks that before the issuer.
        CertificateError::Other(other)
            if other.0.downcast_ref() == Some(&webpki::Error::CaUsedAsEndEntity) =>
        {
            TlsFailure::UnknownCa
        }
        _ => TlsFailure::BadCertificate,
    }
}
