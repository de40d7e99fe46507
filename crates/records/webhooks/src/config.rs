use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use rustls::crypto::ring;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;
use rustls::{ClientConfig, RootCertStore};
use tandem_http_client::{HttpClient, Networks};

/// Settings of webhook deliveries.
#[derive(Clone)]
pub struct WebhooksConfig {
    /// Networks that may receive webhooks.
    pub networks: Networks,
    /// The file that keeps deliveries across restarts. Its directory must exist.
    pub journal: PathBuf,
    /// The number and timing of attempts.
    pub retries: RetryPolicy,
    /// TLS settings, with the CAs that sign the certificates of receivers.
    pub(crate) tls: Arc<ClientConfig>,
}

/// The number and timing of the attempts of a delivery.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RetryPolicy {
    /// Attempts before a delivery counts as failed. Default: 7, which span about a minute.
    pub attempts: u32,
    /// Timeout of one attempt, from the DNS look-up to the end of the response. Default: 10 s.
    pub timeout: Duration,
    /// Delay of the second attempt. Each further one is twice as long, up to a minute. Default: 1 s.
    pub back_off: Duration,
}

impl Default for RetryPolicy {
    fn default() -> Self {
        Self {
            attempts: 7,
            timeout: Duration::from_secs(10),
            back_off: Duration::from_secs(1),
        }
    }
}

impl RetryPolicy {
    const MAX_DELAY: Duration = Duration::from_secs(60);

    /// The delay after a failed attempt, counted from 1; `None` after the last one.
    pub(crate) fn delay_after(&self, attempt: u32) -> Option<Duration> {
        let delay = self
            .back_off
            .saturating_mul(2_u32.saturating_pow(attempt - 1));
        (attempt < self.attempts).then_some(delay.min(Self::MAX_DELAY))
    }
}

/// Why a file with certificate authorities cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum CaError {
    /// The file cannot be read.
    #[error("{}: {source}", path.display())]
    Read {
        /// The file.
        path: PathBuf,
        /// The system's error, or the error in the file's text.
        source: io::Error,
    },
    /// The file has no certificate.
    #[error("{} has no certificate: add the certificates of the CAs, in PEM", .0.display())]
    Empty(PathBuf),
}

impl WebhooksConfig {
    /// Allows receivers in these networks. Their certificates are signed by the CAs in the PEM file `ca`, by default by
    /// the public ones.
    ///
    /// # Errors
    /// [`CaError`].
    pub fn new(journal: PathBuf, networks: Networks, ca: Option<&Path>) -> Result<Self, CaError> {
        Ok(Self {
            networks,
            journal,
            retries: RetryPolicy::default(),
            tls: tls(ca)?,
        })
    }
}

/// A client with the rules of webhooks, for other requests to the servers of applications. The arguments are those of
/// [`WebhooksConfig::new`].
///
/// # Errors
/// [`CaError`].
pub fn http_client(networks: Networks, ca: Option<&Path>) -> Result<HttpClient, CaError> {
    Ok(HttpClient::new(networks, tls(ca)?))
}

fn tls(ca: Option<&Path>) -> Result<Arc<ClientConfig>, CaError> {
    let roots = match ca {
        Some(path) => authorities(path)?,
        None => RootCertStore {
            roots: webpki_roots::TLS_SERVER_ROOTS.to_vec(),
        },
    };
    let provider = Arc::new(ring::default_provider());
    let tls = ClientConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .expect("ring knows TLS 1.2 and 1.3")
        .with_root_certificates(roots)
        .with_no_client_auth();
    Ok(Arc::new(tls))
}

fn authorities(path: &Path) -> Result<RootCertStore, CaError> {
    let fault = |source: io::Error| CaError::Read {
        path: path.to_owned(),
        source,
    };
    let text = std::fs::read(path).map_err(fault)?;
    let mut roots = RootCertStore::empty();
    for certificate in CertificateDer::pem_slice_iter(&text) {
        let certificate = certificate.map_err(|error| fault(io::Error::other(error)))?;
        roots
            .add(certificate)
            .map_err(|error| fault(io::Error::other(error)))?;
    }
    if roots.is_empty() {
        Err(CaError::Empty(path.to_owned()))
    } else {
        Ok(roots)
    }
}
