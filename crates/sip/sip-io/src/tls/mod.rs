//! TLS: our certificates, and the authorities that we trust.

mod failure;
mod layer;
mod names;
mod pinned;
mod purpose;
mod sni;
mod validity;
mod verify;

use std::fmt;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::SystemTime;

use arc_swap::ArcSwap;
use rustls::client::Resumption;
use rustls::crypto::{CryptoProvider, ring};
use rustls::pki_types::{CertificateDer, ServerName};
use rustls::server::{ClientHello, ResolvesServerCert, WebPkiClientVerifier};
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use rustls::{ClientConfig, ClientConnection, RootCertStore, ServerConfig};
use tandem_user_files::{Pem, PemError};

pub(crate) use failure::failure_of;
pub(crate) use layer::TlsLayer;
use pinned::Setting;
use purpose::allows_client_auth;
use sni::SniResolver;
pub use validity::Validity;
use verify::DomainVerifier;

/// The certificate and key files for TLS, in PEM.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct TlsFiles {
    /// Our certificate, followed by its chain. Without `client`, peers that we call get it too, if it allows that.
    pub cert: PathBuf,
    /// The key of that certificate.
    pub key: PathBuf,
    /// Authorities for the certificates of peers that connect to us. `None` accepts peers without a certificate.
    pub client_ca: Option<PathBuf>,
    /// The certificate for peers that we call and that request one. It is shown whatever its extended key usage.
    pub client: Option<CertFiles>,
    /// Authorities for the certificates of peers that we call, or these certificates themselves. `None` trusts the public
    /// web authorities.
    pub ca: Option<PathBuf>,
    /// Like `ca`, but beside it or the public authorities.
    pub extra_ca: Option<PathBuf>,
    /// Additional certificates for clients that ask for other names (SNI).
    pub others: Vec<CertFiles>,
}

impl TlsFiles {
    fn default_cert(&self) -> CertFiles {
        CertFiles {
            cert: self.cert.clone(),
            key: self.key.clone(),
        }
    }
}

/// A certificate and its key, in PEM.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct CertFiles {
    /// The certificate, followed by its chain.
    pub cert: PathBuf,
    /// The key of that certificate.
    pub key: PathBuf,
}

/// TLS with peers (RFC 3261 §26.3, RFC 5922), versions 1.2 and 1.3. Clones share the certificates.
#[derive(Clone)]
pub struct Tls {
    files: Arc<TlsFiles>,
    current: Arc<ArcSwap<Current>>,
}

struct Current {
    server: Arc<ServerConfig>,
    client: Arc<ClientConfig>,
    certificates: Arc<SniResolver>,
    /// Of [`TlsFiles::client`].
    client_validity: Option<Validity>,
}

impl Current {
    fn validities(&self) -> impl Iterator<Item = Validity> {
        self.certificates.validities().chain(self.client_validity)
    }
}

/// The certificates cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum TlsError {
    /// A file cannot be read, or lacks its certificate or key.
    #[error("{file}: {fault}", file = .file.display())]
    File {
        /// The path of the file.
        file: PathBuf,
        /// The reason.
        fault: PemError,
    },
    /// The chain is empty or invalid, or the key belongs to another certificate.
    #[error("{cert} with {key}: {source}: use a certificate chain that begins with the own certificate, and the key of that certificate",
        cert = .cert.display(), key = .key.display())]
    Pair {
        /// The path of the chain.
        cert: PathBuf,
        /// The path of the key.
        key: PathBuf,
        /// The reason.
        source: rustls::Error,
    },
    /// A file of authorities has no valid certificate.
    #[error("{file}: {fault}: use a file with the certificates of the CAs to trust", file = .file.display())]
    Authorities {
        /// The path of the file.
        file: PathBuf,
        /// The reason.
        fault: String,
    },
    /// An expired certificate would replace a valid one.
    #[error("{cert} has expired at {at}: replace it with a renewed certificate", cert = .cert.display(), at = humantime::format_rfc3339(*.at))]
    Expired {
        /// The path of the chain.
        cert: PathBuf,
        /// The end of its validity.
        at: SystemTime,
    },
}

impl Tls {
    /// Reads the files.
    ///
    /// # Errors
    /// [`TlsError`].
    pub fn load(files: TlsFiles) -> Result<Self, TlsError> {
        let current = Arc::new(ArcSwap::from_pointee(read(&files)?));
        let files = Arc::new(files);
        Ok(Self { files, current })
    }

    /// Reads the files again. New handshakes use the new certificates; open connections continue.
    ///
    /// # Errors
    /// [`TlsError`]. The old certificates stay in use.
    pub fn reload(&self) -> Result<(), TlsError> {
        let next = read(&self.files)?;
        let now = Validity::now();
        for ((cert, former), new) in self.validities().into_iter().zip(next.validities()) {
            if new.not_after <= now && now < former.not_after {
                return Err(TlsError::Expired {
                    cert: cert.to_owned(),
                    at: new.not_after,
                });
            }
        }
        self.current.store(Arc::new(next));
        Ok(())
    }

    /// The file and the validity of each certificate in use.
    #[must_use]
    pub fn validities(&self) -> Vec<(&Path, Validity)> {
        let others = self.files.others.iter().chain(&self.files.client);
        std::iter::once(&*self.files.cert)
            .chain(others.map(|other| &*other.cert))
            .zip(self.current.load().validities())
            .collect()
    }

    #[must_use]
    pub fn files(&self) -> &TlsFiles {
        &self.files
    }

    /// Settings for another TLS server of this node, with the same certificates, also after [`Self::reload`]. That
    /// server asks for no client certificate. `protocols` are its ALPN names.
    ///
    /// # Errors
    /// [`TlsError`].
    pub fn server_config(&self, protocols: &[&[u8]]) -> Result<Arc<ServerConfig>, TlsError> {
        let builder = ServerConfig::builder_with_provider(Arc::new(ring::default_provider()))
            .with_safe_default_protocol_versions()
            .map_err(|source| pair_fault(&self.files.default_cert(), source))?;
        let certificates = CurrentCertificates(Arc::clone(&self.current));
        let mut config = builder
            .with_no_client_auth()
            .with_cert_resolver(Arc::new(certificates));
        config.alpn_protocols = protocols.iter().map(|name| name.to_vec()).collect();
        Ok(Arc::new(config))
    }

    /// Creates the session for an accepted connection.
    pub(crate) fn accepted(&self) -> io::Result<TlsLayer> {
        TlsLayer::accepted(&self.current.load().server)
    }

    /// Creates the session for a connection to a peer with this name, a domain or an IP address.
    pub(crate) fn opened(&self, name: &str) -> io::Result<TlsLayer> {
        let name = ServerName::try_from(name.to_owned()).map_err(io::Error::other)?;
        let client = Arc::clone(&self.current.load().client);
        let tls = ClientConnection::new(client, name).map_err(io::Error::other)?;
        Ok(TlsLayer::new(tls.into()))
    }
}

/// The certificates that are in use at the time of a handshake.
struct CurrentCertificates(Arc<ArcSwap<Current>>);

impl ResolvesServerCert for CurrentCertificates {
    fn resolve(&self, hello: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        self.0.load().certificates.resolve(hello)
    }
}

impl fmt::Debug for CurrentCertificates {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("CurrentCertificates")
    }
}

impl fmt::Debug for Tls {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Tls").field(&self.files).finish()
    }
}

fn read(files: &TlsFiles) -> Result<Current, TlsError> {
    let provider = Arc::new(ring::default_provider());
    let load = |files| certified_key(files, &provider);
    let default_files = files.default_cert();
    let default = load(&default_files)?;
    let others = files.others.iter().map(load);
    let all = std::iter::once(Ok(Arc::clone(&default))).chain(others);
    let certificates = Arc::new(SniResolver(all.collect::<Result<_, _>>()?));
    let named = files.client.as_ref().map(load).transpose()?;
    let client_validity = named
        .as_ref()
        .and_then(|key| Validity::of(key.cert.first()?));
    // A server that only requests a certificate accepts a client without one, but not a client with an unfit one.
    let shown = named.or_else(|| allows_client_auth(&default.cert).then_some(default));
    Ok(Current {
        server: Arc::new(server(files, &provider, Arc::clone(&certificates))?),
        client: Arc::new(client(files, &provider, shown)?),
        certificates,
        client_validity,
    })
}

fn certified_key(
    files: &CertFiles,
    provider: &CryptoProvider,
) -> Result<Arc<CertifiedKey>, TlsError> {
    let key = read_pem(&files.key, Pem::private_key)?;
    CertifiedKey::from_der(certificates(&files.cert)?, key, provider)
        .map(Arc::new)
        .map_err(|source| pair_fault(files, source))
}

fn server(
    files: &TlsFiles,
    provider: &Arc<CryptoProvider>,
    certificates: Arc<SniResolver>,
) -> Result<ServerConfig, TlsError> {
    let cert_files = files.default_cert();
    let to_error = |source| pair_fault(&cert_files, source);
    let builder = ServerConfig::builder_with_provider(Arc::clone(provider))
        .with_safe_default_protocol_versions()
        .map_err(to_error)?;
    let builder = match &files.client_ca {
        None => builder.with_no_client_auth(),
        Some(file) => {
            let roots = Arc::new(authorities(file)?);
            let verifier =
                WebPkiClientVerifier::builder_with_provider(roots, Arc::clone(provider)).build();
            builder.with_client_cert_verifier(verifier.map_err(|error| no_authority(file, error))?)
        }
    };
    Ok(builder.with_cert_resolver(certificates))
}

fn client(
    files: &TlsFiles,
    provider: &Arc<CryptoProvider>,
    shown: Option<Arc<CertifiedKey>>,
) -> Result<ClientConfig, TlsError> {
    let builder = ClientConfig::builder_with_provider(Arc::clone(provider))
        .with_safe_default_protocol_versions()
        .map_err(|source| pair_fault(&files.default_cert(), source))?
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(verifier(files, provider)?));
    let mut config = match shown {
        Some(key) => builder.with_client_cert_resolver(Arc::new(SingleCertAndKey::from(key))),
        None => builder.with_no_client_auth(),
    };
    // A resumed session shows no certificate, so it would outlast the end of that certificate's validity.
    config.resumption = Resumption::disabled();
    Ok(config)
}

fn verifier(files: &TlsFiles, provider: &CryptoProvider) -> Result<DomainVerifier, TlsError> {
    let mut verifier = DomainVerifier::new(provider.signature_verification_algorithms);
    if files.ca.is_none() {
        verifier.trust_public_cas();
    }
    let ca = files.ca.iter().map(|file| (file, Setting::Ca));
    let extra_ca = files.extra_ca.iter().map(|file| (file, Setting::ExtraCa));
    for (file, setting) in ca.chain(extra_ca) {
        certificates(file)?
            .into_iter()
            .try_for_each(|certificate| verifier.trust(certificate, setting))
            .map_err(|error| no_authority(file, error))?;
    }
    Ok(verifier)
}

fn pair_fault(files: &CertFiles, source: rustls::Error) -> TlsError {
    TlsError::Pair {
        cert: files.cert.clone(),
        key: files.key.clone(),
        source,
    }
}

fn certificates(file: &Path) -> Result<Vec<CertificateDer<'static>>, TlsError> {
    read_pem(file, Pem::certificates)
}

fn read_pem<T>(file: &Path, part: fn(&Pem) -> Result<T, PemError>) -> Result<T, TlsError> {
    Pem::read(file)
        .and_then(|pem| part(&pem))
        .map_err(|fault| TlsError::File {
            file: file.to_owned(),
            fault,
        })
}

fn authorities(file: &Path) -> Result<RootCertStore, TlsError> {
    let mut roots = RootCertStore::empty();
    for certificate in certificates(file)? {
        roots
            .add(certificate)
            .map_err(|error| no_authority(file, error))?;
    }
    Ok(roots)
}

fn no_authority(file: &Path, fault: impl fmt::Display) -> TlsError {
    TlsError::Authorities {
        file: file.to_owned(),
        fault: fault.to_string(),
    }
}
