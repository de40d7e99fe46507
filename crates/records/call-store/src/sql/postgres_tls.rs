//! The meaning of `sslmode` and of the files in a URL: whether a login uses TLS, and what it checks.

use std::error::Error as _;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use rustls::CertificateError;
use rustls::crypto::ring::sign::any_supported_type;
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use strum::EnumString;
use tandem_tls::{TrustedCas, client_builder};
use tandem_user_files::Pem;
use tokio_postgres::config::SslMode as Negotiation;
use tokio_postgres::error::SqlState;
use tokio_postgres_rustls::MakeRustlsConnect;

use super::postgres_verifier::{NameCheck, ServerCheck, Verifier};
use crate::StoreError;

/// The values of `sslmode`, from the weakest to the strongest.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, EnumString)]
#[strum(serialize_all = "kebab-case")]
pub(super) enum SslMode {
    Disable,
    Allow,
    Prefer,
    Require,
    VerifyCa,
    VerifyFull,
}

impl SslMode {
    /// The first attempt to log in.
    pub(super) fn first_attempt(self) -> Negotiation {
        match self {
            Self::Disable | Self::Allow => Negotiation::Disable,
            Self::Prefer => Negotiation::Prefer,
            Self::Require | Self::VerifyCa | Self::VerifyFull => Negotiation::Require,
        }
    }

    /// The attempt that follows this error of the first, if any.
    pub(super) fn second_attempt(self, error: &tokio_postgres::Error) -> Option<Negotiation> {
        // The code is that of `pg_hba.conf`. A lost connection or a wrong password is no reason to do without TLS.
        let is_tls_refused = has_failed_handshake(error)
            || error.code() == Some(&SqlState::INVALID_AUTHORIZATION_SPECIFICATION);
        match self {
            Self::Allow => error.as_db_error().map(|_| Negotiation::Prefer),
            Self::Prefer => is_tls_refused.then_some(Negotiation::Disable),
            Self::Disable | Self::Require | Self::VerifyCa | Self::VerifyFull => None,
        }
    }
}

/// The options of a URL for TLS.
#[derive(Clone)]
pub(super) struct TlsOptions {
    pub(super) mode: SslMode,
    /// `sslrootcert`; `None` also for `system`.
    pub(super) root_cert: Option<PathBuf>,
    pub(super) client: Option<ClientFiles>,
    /// `sslsni`.
    pub(super) sends_name: bool,
}

/// `sslcert` and `sslkey`.
#[derive(Clone)]
pub(super) struct ClientFiles {
    pub(super) cert: PathBuf,
    pub(super) key: PathBuf,
}

/// The file of an option is unusable. The text has no path, because the API's clients may see it.
#[derive(Debug, thiserror::Error)]
#[error("{option}: {problem}")]
pub(super) struct FileError {
    option: &'static str,
    path: PathBuf,
    problem: String,
}

impl FileError {
    pub(super) fn with_path(&self) -> String {
        format!("{} {}: {}", self.option, self.path.display(), self.problem)
    }
}

/// The options with the content of their files.
pub(super) struct Tls {
    pub(super) mode: SslMode,
    check: Option<Arc<ServerCheck>>,
    client: Option<Arc<CertifiedKey>>,
    sends_name: bool,
}

impl TlsOptions {
    pub(super) fn read_files(&self) -> Result<Tls, FileError> {
        let client = self
            .client
            .as_ref()
            .filter(|_| self.mode != SslMode::Disable);
        Ok(Tls {
            mode: self.mode,
            check: self.server_check()?.map(Arc::new),
            client: client.map(ClientFiles::read).transpose()?.map(Arc::new),
            sends_name: self.sends_name,
        })
    }

    /// `None` accepts every certificate.
    fn server_check(&self) -> Result<Option<ServerCheck>, FileError> {
        let is_required = self.mode >= SslMode::Require;
        let Some(file) = &self.root_cert else {
            return Ok(is_required.then(|| ServerCheck {
                cas: TrustedCas::read_public(),
                listed: Vec::new(),
                name: if self.mode == SslMode::VerifyCa {
                    NameCheck::IfPublic
                } else {
                    NameCheck::Always
                },
            }));
        };
        // In its weak modes, libpq uses the file only if it exists.
        if self.mode == SslMode::Disable || (!is_required && !file.exists()) {
            return Ok(None);
        }
        read("sslrootcert", file, |pem| {
            let listed = pem.certificates()?;
            Ok(Some(ServerCheck {
                cas: TrustedCas::none().with(&listed)?,
                listed,
                name: if self.mode == SslMode::VerifyFull {
                    NameCheck::Always
                } else {
                    NameCheck::Never
                },
            }))
        })
    }
}

impl ClientFiles {
    /// The two are not compared, because rustls cannot do that for X.509 version 1.
    fn read(&self) -> Result<CertifiedKey, FileError> {
        let chain = read("sslcert", &self.cert, |pem| Ok(pem.certificates()?))?;
        let key = read("sslkey", &self.key, |pem| {
            Ok(any_supported_type(&pem.private_key()?)?)
        })?;
        Ok(CertifiedKey::new(chain, key))
    }
}

fn read<T>(
    option: &'static str,
    path: &Path,
    parse: impl FnOnce(Pem) -> Result<T, Box<dyn std::error::Error>>,
) -> Result<T, FileError> {
    Pem::read(path)
        .map_err(Into::into)
        .and_then(parse)
        .map_err(|error| FileError {
            option,
            path: path.to_owned(),
            problem: error.to_string(),
        })
}

impl Tls {
    /// `host` is the name or the address that the certificate must have.
    pub(super) fn connector(&self, host: &str) -> MakeRustlsConnect {
        let verifier = Verifier::new(self.check.clone(), host);
        let builder = client_builder()
            .dangerous()
            .with_custom_certificate_verifier(Arc::new(verifier));
        let mut config = match self.client.clone() {
            Some(key) => builder.with_client_cert_resolver(Arc::new(SingleCertAndKey::from(key))),
            None => builder.with_no_client_auth(),
        };
        config.enable_sni = self.sends_name;
        // `sslnegotiation=direct` needs it.
        config.alpn_protocols = vec![b"postgresql".to_vec()];
        MakeRustlsConnect::new(config)
    }
}

/// The library tells the kind of an error only by its text.
fn has_failed_handshake(error: &tokio_postgres::Error) -> bool {
    error.to_string().contains("TLS handshake")
}

/// Adds the remedy to the error of a login, if that has failed for the server's certificate.
pub(super) fn explain(error: tokio_postgres::Error) -> StoreError {
    let cause = error
        .source()
        .and_then(|cause| cause.downcast_ref::<io::Error>()?.get_ref()?.downcast_ref());
    let remedy = match cause {
        Some(rustls::Error::InvalidCertificate(CertificateError::NotValidForName)) => {
            "use a host name that the certificate has, or sslmode=verify-ca with sslrootcert"
        }
        Some(rustls::Error::InvalidCertificate(CertificateError::Expired)) => {
            "renew the server's certificate"
        }
        Some(rustls::Error::InvalidCertificate(_)) => {
            "name the file with the server's CA in sslrootcert of records.postgres_url"
        }
        _ => return error.into(),
    };
    StoreError::Other(format!("{}: {remedy}", StoreError::from(error)))
}
