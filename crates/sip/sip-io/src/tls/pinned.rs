//! Certificates that the operator trusts as they are, such as the self-signed one of a PBX.
//!
//! webpki refuses many of these: they are marked as a CA, have their name only in the CN, or are X.509 version 1.

use std::time::{Duration, UNIX_EPOCH};

use rustls::CertificateError;
use rustls::pki_types::{CertificateDer, ServerName, SubjectPublicKeyInfoDer, UnixTime};
use tandem_tls::{covers, ip_address};
use x509_parser::certificate::X509Certificate;
use x509_parser::extensions::GeneralName;

use super::Validity;
use super::names::sip_domain;

/// The setting that names a file of trusted certificates.
#[derive(Clone, Copy, Debug)]
pub(super) enum Setting {
    Ca,
    ExtraCa,
}

/// A certificate in a file of CAs, for the case that a server shows this very one.
#[derive(Debug)]
pub(super) struct PinnedCertificate {
    pub(super) der: CertificateDer<'static>,
    pub(super) key: SubjectPublicKeyInfoDer<'static>,
    /// Whether it may also vouch for other certificates.
    pub(super) may_sign: bool,
    /// Domains and addresses, from the SAN and the CN.
    names: Vec<String>,
    validity: Validity,
}

impl PinnedCertificate {
    /// `None` if the certificate is malformed.
    pub(super) fn new(der: &CertificateDer<'static>, setting: Setting) -> Option<Self> {
        let (_, certificate) = x509_parser::parse_x509_certificate(der).ok()?;
        Some(Self {
            der: der.clone(),
            key: certificate.public_key().raw.to_vec().into(),
            may_sign: may_sign(&certificate, setting),
            names: names(&certificate),
            validity: Validity::of(der)?,
        })
    }

    pub(super) fn verify(
        &self,
        name: &ServerName<'_>,
        now: UnixTime,
    ) -> Result<(), CertificateError> {
        let now = UNIX_EPOCH + Duration::from_secs(now.as_secs());
        if now > self.validity.not_after {
            Err(CertificateError::Expired)
        } else if now < self.validity.not_before {
            Err(CertificateError::NotValidYet)
        } else if self.names.iter().any(|own| covers(own, name)) {
            Ok(())
        } else {
            Err(CertificateError::NotValidForName)
        }
    }
}

/// `openssl req -x509` marks a server's certificate as a CA too, so only the key usage and the names tell the two apart.
fn may_sign(certificate: &X509Certificate<'_>, setting: Setting) -> bool {
    let usage = certificate.key_usage().ok().flatten();
    let has_cert_sign = usage.is_some_and(|usage| usage.value.key_cert_sign());
    match setting {
        // Private CAs in `ca` may have a domain as their CN, or lack the mark of a CA, and must work after an upgrade.
        Setting::Ca => has_cert_sign || !has_host_in_san(certificate),
        Setting::ExtraCa => {
            let is_of_host = has_host_in_san(certificate) || has_host_in_cn(certificate);
            is_ca(certificate) && (has_cert_sign || !is_of_host)
        }
    }
}

fn is_ca(certificate: &X509Certificate<'_>) -> bool {
    match certificate.basic_constraints() {
        Ok(Some(constraints)) => constraints.value.ca,
        // Old roots have no extensions.
        Ok(None) => certificate.subject() == certificate.issuer(),
        Err(_) => false,
    }
}

fn has_host_in_san(certificate: &X509Certificate<'_>) -> bool {
    let extension = certificate.subject_alternative_name().ok().flatten();
    extension
        .iter()
        .flat_map(|extension| &extension.value.general_names)
        .any(|name| matches!(name, GeneralName::DNSName(_) | GeneralName::IPAddress(_)))
}

/// A single word, such as `root`, is as likely the name of a CA.
fn has_host_in_cn(certificate: &X509Certificate<'_>) -> bool {
    certificate
        .subject()
        .iter_common_name()
        .filter_map(|name| name.as_str().ok())
        .any(|name| {
            name.contains(['.', ':']) && ServerName::try_from(name.trim_start_matches("*.")).is_ok()
        })
}

#[expect(
    clippy::wildcard_enum_match_arm,
    reason = "no other kind of name can be called"
)]
fn names(certificate: &X509Certificate<'_>) -> Vec<String> {
    let common_names = certificate
        .subject()
        .iter_common_name()
        .filter_map(|name| name.as_str().ok().map(str::to_owned));
    let extension = certificate.subject_alternative_name().ok().flatten();
    extension
        .iter()
        .flat_map(|extension| &extension.value.general_names)
        .filter_map(|name| match name {
            GeneralName::DNSName(name) => Some((*name).to_owned()),
            GeneralName::URI(uri) => sip_domain(uri),
            GeneralName::IPAddress(octets) => ip_address(octets).map(|ip| ip.to_string()),
            _ => None,
        })
        .chain(common_names)
        .collect()
}
