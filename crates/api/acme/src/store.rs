//! The files with the account and the certificate.

use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};
use std::{fs, io};

use anyhow::{Context as _, Result};
use instant_acme::CertificateIdentifier;
use rcgen::{CertificateParams, DnType, KeyPair};
use rustls::client::verify_server_name;
use rustls::crypto::ring;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::sign::CertifiedKey;
use tandem_sip_io::Validity;
use x509_parser::extensions::ParsedExtension;

use crate::attempts::Attempts;

/// The files of one domain at one CA. The process's umask keeps other users from reading them.
#[derive(Clone, Debug)]
pub struct Store {
    dir: PathBuf,
    domain: String,
}

impl Store {
    /// Each CA has a folder in `dir`, so that a node which leaves a staging CA gets a new certificate.
    #[must_use]
    pub fn new(dir: &Path, directory: &str, domain: &str) -> Self {
        let folder = directory
            .trim_start_matches("https://")
            .replace(|letter: char| !letter.is_ascii_alphanumeric(), "-");
        Self {
            dir: dir.join(folder),
            domain: domain.to_owned(),
        }
    }

    /// The PEM file with the chain and its key. With two files, a crash could leave a chain beside the wrong key.
    #[must_use]
    pub fn certificate_file(&self) -> PathBuf {
        self.dir.join(format!("{}.pem", self.domain))
    }

    /// Writes an expired, self-signed certificate unless there is a usable file. A node must start without a real one,
    /// because it may get that from its cluster.
    ///
    /// # Errors
    /// The file cannot be written.
    pub fn provide_placeholder(&self) -> Result<()> {
        if self.certificate().is_ok() {
            return Ok(());
        }
        let mut params = CertificateParams::new([self.domain.clone()])?;
        params
            .distinguished_name
            .push(DnType::CommonName, "Tandem has no certificate yet");
        params.not_after = params.not_before;
        let key = KeyPair::generate()?;
        let pem = params.self_signed(&key)?.pem() + &key.serialize_pem();
        self.write(&self.certificate_file(), pem.as_bytes())
    }

    pub(crate) fn certificate(&self) -> Result<Certificate> {
        Certificate::parse(fs::read_to_string(self.certificate_file())?, &self.domain)
    }

    pub(crate) fn save_certificate(&self, certificate: &Certificate) -> Result<()> {
        self.write(&self.certificate_file(), certificate.pem.as_bytes())
    }

    /// `None` if the file is missing or damaged. A new account does just as well.
    pub(crate) fn account(&self) -> Option<instant_acme::AccountCredentials> {
        serde_json::from_slice(&fs::read(self.account_file()).ok()?).ok()
    }

    pub(crate) fn save_account(&self, account: &instant_acme::AccountCredentials) -> Result<()> {
        self.write(&self.account_file(), &serde_json::to_vec(account)?)
    }

    pub(crate) fn forget_account(&self) -> io::Result<()> {
        fs::remove_file(self.account_file())
    }

    /// None if the file is missing or damaged.
    pub(crate) fn attempts(&self) -> Attempts {
        fs::read(self.attempts_file())
            .ok()
            .and_then(|json| serde_json::from_slice(&json).ok())
            .unwrap_or_default()
    }

    pub(crate) fn save_attempts(&self, attempts: &Attempts) -> Result<()> {
        self.write(&self.attempts_file(), &serde_json::to_vec(attempts)?)
    }

    fn attempts_file(&self) -> PathBuf {
        self.dir.join(format!("{}.attempts.json", self.domain))
    }

    fn account_file(&self) -> PathBuf {
        self.dir.join("account.json")
    }

    fn write(&self, file: &Path, content: &[u8]) -> Result<()> {
        fs::create_dir_all(&self.dir)
            .and_then(|()| tandem_disk::replace(file, content))
            .and_then(|()| tandem_disk::sync_dir(&self.dir))
            .with_context(|| file.display().to_string())
    }
}

/// A chain for the domain, with the key that belongs to it.
#[derive(Clone)]
pub(crate) struct Certificate {
    pem: String,
    validity: Validity,
    id: Option<CertificateIdentifier<'static>>,
}

impl Certificate {
    pub(crate) fn parse(pem: String, domain: &str) -> Result<Self> {
        let chain: Vec<_> =
            CertificateDer::pem_slice_iter(pem.as_bytes()).collect::<Result<_, _>>()?;
        let leaf = chain.first().context("there is no certificate")?;
        let validity = Validity::of(leaf).context("the certificate is malformed")?;
        let id = identifier(leaf);
        verify_server_name(&leaf.try_into()?, &domain.try_into()?)?;
        let key = PrivateKeyDer::from_pem_slice(pem.as_bytes())?;
        CertifiedKey::from_der(chain, key, &ring::default_provider())?;
        Ok(Self { pem, validity, id })
    }

    /// Its name in ARI; `None` if it does not name the key of its CA.
    pub(crate) fn id(&self) -> Option<&CertificateIdentifier<'static>> {
        self.id.as_ref()
    }

    pub(crate) fn into_pem(self) -> String {
        self.pem
    }

    pub(crate) fn expiry(&self) -> SystemTime {
        self.validity.not_after
    }

    pub(crate) fn lifetime(&self) -> Duration {
        self.validity.lifetime()
    }

    /// The time until a third of the lifetime is left, as Let's Encrypt recommends; `None` from then on.
    pub(crate) fn time_to_renewal(&self, now: SystemTime) -> Option<Duration> {
        (self.expiry() - self.lifetime() / 3)
            .duration_since(now)
            .ok()
            .filter(|time| !time.is_zero())
    }
}

/// RFC 9773 §4.1.
fn identifier(der: &[u8]) -> Option<CertificateIdentifier<'static>> {
    let (_, certificate) = x509_parser::parse_x509_certificate(der).ok()?;
    certificate.iter_extensions().find_map(|extension| {
        let ParsedExtension::AuthorityKeyIdentifier(issuer) = extension.parsed_extension() else {
            return None;
        };
        let key = issuer.key_identifier.as_ref()?.0;
        let serial = certificate.raw_serial();
        Some(CertificateIdentifier::new(key.into(), serial.into()))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn certificate_needs_its_name_and_its_key() {
        let own =
            rcgen::generate_simple_self_signed(["sip.example.com".to_owned()]).expect("signed");
        let parse = |key: &KeyPair, domain| {
            Certificate::parse(own.cert.pem() + &key.serialize_pem(), domain)
        };
        assert!(parse(&own.signing_key, "sip.example.com").is_ok());
        assert!(parse(&own.signing_key, "other.example.com").is_err());
        assert!(parse(&KeyPair::generate().expect("a key"), "sip.example.com").is_err());
    }
}
