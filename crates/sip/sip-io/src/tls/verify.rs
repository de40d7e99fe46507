use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::{verify_server_cert_signed_by_trust_anchor, verify_server_name};
use rustls::crypto::{
    WebPkiSupportedAlgorithms, verify_tls12_signature, verify_tls13_signature,
    verify_tls13_signature_with_raw_key,
};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::{CertificateError, DigitallySignedStruct, Error, RootCertStore, SignatureScheme};
use tandem_tls::{TrustedCas, verify_tls12_signature_with_raw_key};
use webpki::EndEntityCert;

use super::names::sip_domain;
use super::pinned::{PinnedCertificate, Setting};

/// Verifies that a certificate is valid for the requested domain (RFC 5922 §7).
///
/// If the certificate has a `sip` URI, that decides; otherwise a DNS name or an IP address does. DNS names may have `*`
/// as the first label: RFC 5922 forbids that, but certificates of providers have it.
#[derive(Debug)]
pub(super) struct DomainVerifier {
    roots: RootCertStore,
    pinned: Vec<PinnedCertificate>,
    algorithms: WebPkiSupportedAlgorithms,
}

impl DomainVerifier {
    /// Trusts nobody yet.
    pub(super) fn new(algorithms: WebPkiSupportedAlgorithms) -> Self {
        Self {
            roots: RootCertStore::empty(),
            pinned: Vec::new(),
            algorithms,
        }
    }

    pub(super) fn trust_public_cas(&mut self) {
        self.roots
            .extend(TrustedCas::public().roots().roots.iter().cloned());
    }

    /// Trusts a certificate itself, and those that it signs if it is a CA.
    pub(super) fn trust(
        &mut self,
        certificate: CertificateDer<'static>,
        setting: Setting,
    ) -> Result<(), Error> {
        let pinned = PinnedCertificate::new(&certificate, setting);
        // webpki lets every root sign, so the key of a PBX could otherwise vouch for the name of a carrier.
        if pinned.as_ref().is_none_or(|pinned| pinned.may_sign) {
            self.roots.add(certificate)?;
        }
        self.pinned.extend(pinned);
        Ok(())
    }

    fn pinned(&self, certificate: &CertificateDer<'_>) -> Option<&PinnedCertificate> {
        self.pinned.iter().find(|pinned| pinned.der == *certificate)
    }
}

impl ServerCertVerifier for DomainVerifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        _ocsp: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        if let Some(pinned) = self.pinned(end_entity) {
            pinned.verify(name, now)?;
            return Ok(ServerCertVerified::assertion());
        }
        let parsed = ParsedCertificate::try_from(end_entity)?;
        verify_server_cert_signed_by_trust_anchor(
            &parsed,
            &self.roots,
            intermediates,
            now,
            self.algorithms.all,
        )
        .map_err(unknown_if_signed_by_other_key)?;
        let domains = sip_domains(end_entity);
        let is_requested = |domain: &String| domain.eq_ignore_ascii_case(&name.to_str());
        if domains.is_empty() {
            verify_server_name(&parsed, name)?;
        } else if !domains.iter().any(is_requested) {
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
        match self.pinned(cert) {
            Some(pinned) => {
                verify_tls12_signature_with_raw_key(message, &pinned.key, signed, &self.algorithms)
            }
            None => verify_tls12_signature(message, cert, signed, &self.algorithms),
        }
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        cert: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        match self.pinned(cert) {
            Some(pinned) => {
                verify_tls13_signature_with_raw_key(message, &pinned.key, signed, &self.algorithms)
            }
            None => verify_tls13_signature(message, cert, signed, &self.algorithms),
        }
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}

/// A CA that was created again has its former name and a new key, which webpki reports as a bad signature.
fn unknown_if_signed_by_other_key(error: Error) -> Error {
    let is_other_key = matches!(
        error,
        Error::InvalidCertificate(
            CertificateError::BadSignature
                | CertificateError::UnsupportedSignatureAlgorithmForPublicKeyContext { .. }
        )
    );
    if is_other_key {
        CertificateError::UnknownIssuer.into()
    } else {
        error
    }
}

fn sip_domains(certificate: &CertificateDer<'_>) -> Vec<String> {
    EndEntityCert::try_from(certificate)
        .map(|certificate| {
            certificate
                .valid_uri_names()
                .filter_map(sip_domain)
                .collect()
        })
        .unwrap_or_default()
}
