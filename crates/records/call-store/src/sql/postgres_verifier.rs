//! Checks the certificate of a PostgreSQL server as libpq does.
//!
//! The recipes in PostgreSQL's manual make certificates that webpki refuses: they are X.509 version 1, are marked as a CA,
//! or have their name only in the CN.

use std::net::IpAddr;
use std::sync::Arc;

use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::verify_server_cert_signed_by_trust_anchor;
use rustls::crypto::{WebPkiSupportedAlgorithms, ring, verify_tls13_signature_with_raw_key};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::{CertificateError, DigitallySignedStruct, Error, SignatureScheme};
use tandem_tls::{TrustedCas, covers, ip_address, verify_tls12_signature_with_raw_key};
use x509_parser::certificate::X509Certificate;
use x509_parser::extensions::GeneralName;
use x509_parser::x509::X509Version;

/// The demands on a server's certificate.
#[derive(Debug)]
pub(super) struct ServerCheck {
    pub(super) cas: TrustedCas,
    /// The certificates of `cas` if they come from `sslrootcert`.
    pub(super) listed: Vec<CertificateDer<'static>>,
    pub(super) name: NameCheck,
}

/// When the certificate must have the name of the host.
#[derive(Clone, Copy, Debug)]
pub(super) enum NameCheck {
    Never,
    /// If a built-in CA has signed it. Anybody can get such a certificate for some name.
    IfPublic,
    Always,
}

#[derive(Debug)]
pub(super) struct Verifier {
    /// `None` accepts every certificate whose key the server has.
    check: Option<Arc<ServerCheck>>,
    /// Not a `ServerName`, because the names of Cloud SQL have a colon.
    host: String,
    algorithms: WebPkiSupportedAlgorithms,
}

impl Verifier {
    pub(super) fn new(check: Option<Arc<ServerCheck>>, host: &str) -> Self {
        Self {
            check,
            host: host.to_owned(),
            algorithms: ring::default_provider().signature_verification_algorithms,
        }
    }
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        _name: &ServerName<'_>,
        _ocsp: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        let Some(check) = &self.check else {
            return Ok(ServerCertVerified::assertion());
        };
        let verify_chain = |cas: &TrustedCas| {
            verify_server_cert_signed_by_trust_anchor(
                &ParsedCertificate::try_from(end_entity)?,
                cas.roots(),
                intermediates,
                now,
                self.algorithms.all,
            )
        };
        let certificate = parse(end_entity)?;
        if certificate.version() == X509Version::V1 || certificate.is_ca() {
            verify_short_chain(&certificate, intermediates, &check.listed, now)?;
        } else {
            verify_chain(&check.cas)?;
        }
        let needs_name = match check.name {
            NameCheck::Never => false,
            NameCheck::IfPublic => verify_chain(&TrustedCas::built_in()).is_ok(),
            NameCheck::Always => true,
        };
        if needs_name && !has_name(&certificate, &self.host) {
            return Err(CertificateError::NotValidForName.into());
        }
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        cert: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let key = parse(cert)?.public_key().raw.to_vec().into();
        verify_tls12_signature_with_raw_key(message, &key, signed, &self.algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        cert: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let key = parse(cert)?.public_key().raw.to_vec().into();
        verify_tls13_signature_with_raw_key(message, &key, signed, &self.algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}

fn parse<'a>(der: &'a CertificateDer<'_>) -> Result<X509Certificate<'a>, CertificateError> {
    x509_parser::parse_x509_certificate(der)
        .map(|(_, certificate)| certificate)
        .map_err(|_| CertificateError::BadEncoding)
}

/// Accepts a certificate that is listed itself, or that a listed CA has signed, directly or through one intermediate.
fn verify_short_chain(
    certificate: &X509Certificate<'_>,
    intermediates: &[CertificateDer<'_>],
    listed: &[CertificateDer<'_>],
    now: UnixTime,
) -> Result<(), CertificateError> {
    check_validity(certificate, now)?;
    let listed: Vec<_> = listed.iter().filter_map(|der| parse(der).ok()).collect();
    let has_listed_issuer = |one: &X509Certificate<'_>| {
        // Old roots have no extensions.
        listed
            .iter()
            .filter(|root| root.is_ca() || root.version() == X509Version::V1)
            .any(|root| has_signed(root, one))
    };
    let is_trusted = listed
        .iter()
        .any(|one| one.tbs_certificate.as_ref() == certificate.tbs_certificate.as_ref())
        || has_listed_issuer(certificate)
        || intermediates
            .iter()
            .filter_map(|der| parse(der).ok())
            .filter(|issuer| issuer.is_ca() && check_validity(issuer, now).is_ok())
            .any(|issuer| has_signed(&issuer, certificate) && has_listed_issuer(&issuer));
    is_trusted
        .then_some(())
        .ok_or(CertificateError::UnknownIssuer)
}

/// An issuer with name constraints signs nothing here, because only webpki applies them.
fn has_signed(issuer: &X509Certificate<'_>, certificate: &X509Certificate<'_>) -> bool {
    issuer.subject() == certificate.issuer()
        && matches!(issuer.name_constraints(), Ok(None))
        && issuer
            .key_usage()
            .is_ok_and(|usage| usage.is_none_or(|usage| usage.value.key_cert_sign()))
        && certificate
            .verify_signature(Some(issuer.public_key()))
            .is_ok()
}

fn check_validity(
    certificate: &X509Certificate<'_>,
    now: UnixTime,
) -> Result<(), CertificateError> {
    let now = now.as_secs().try_into().unwrap_or(i64::MAX);
    if now > certificate.validity.not_after.timestamp() {
        Err(CertificateError::Expired)
    } else if now < certificate.validity.not_before.timestamp() {
        Err(CertificateError::NotValidYet)
    } else {
        Ok(())
    }
}

/// The CN counts only if the SAN has no name of the host's kind: no address for an address, and no DNS name for a name.
#[expect(
    clippy::wildcard_enum_match_arm,
    reason = "no other kind of name is a host"
)]
fn has_name(certificate: &X509Certificate<'_>, host: &str) -> bool {
    let address = host.parse::<IpAddr>().ok();
    let is_host = |own: &str| {
        own.eq_ignore_ascii_case(host)
            || ServerName::try_from(host).is_ok_and(|host| covers(own, &host))
    };
    let Ok(san) = certificate.subject_alternative_name() else {
        return false;
    };
    let mut uses_cn = true;
    for name in san.iter().flat_map(|san| &san.value.general_names) {
        let is_match = match name {
            GeneralName::DNSName(own) => {
                uses_cn &= address.is_some();
                is_host(own)
            }
            GeneralName::IPAddress(octets) => {
                uses_cn &= address.is_none();
                address.is_some() && ip_address(octets) == address
            }
            _ => false,
        };
        if is_match {
            return true;
        }
    }
    uses_cn
        && certificate
            .subject()
            .iter_common_name()
            .next()
            .is_some_and(|cn| cn.as_str().is_ok_and(is_host))
}
