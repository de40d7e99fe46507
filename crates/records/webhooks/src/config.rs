use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use rustls::crypto::ring;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;
use rustls::{ClientConfig, RootCertStore};
use tandem_http_client::{HttpClient, Networks};

use crate::RetryPolicy;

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
