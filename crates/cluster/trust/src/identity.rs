//! The certificates and keys that a node shows to others.

use std::fmt::Display;
use std::sync::Arc;
use std::time::SystemTime;

use rustls::pki_types::{CertificateDer, TrustAnchor};
use rustls::sign::CertifiedKey;
use rustls::{ClientConfig, RootCertStore, ServerConfig};
use tandem_user_files::Pem;
use webpki::EndEntityCert;

use crate::certificate::{NodeCertificate, expiry};
use crate::key::PublicKey;
use crate::tls;

/// A certificate with its key, ready for handshakes.
pub(crate) struct Identity {
    pub(crate) key: PublicKey,
    pub(crate) expires_at: SystemTime,
    /// `None` for a certificate file of `[cluster.tls]`, which names no node.
    pub(crate) certificate: Option<NodeCertificate>,
    pub(crate) client: Arc<ClientConfig>,
    pub(crate) server: Arc<ServerConfig>,
    certified: Arc<CertifiedKey>,
}

/// The content of the files in `[cluster.tls]`.
pub struct CertificateFiles {
    pub(crate) identity: Arc<Identity>,
    pub(crate) roots: Vec<TrustAnchor<'static>>,
    /// Refuses clients without a valid certificate in the handshake. Used while the cluster has no authority of its
    /// own, because no node then needs to connect without one, to join or to renew its certificate.
    pub(crate) closed_server: Arc<ServerConfig>,
}

/// A certificate or a key cannot be used.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("{part}: {cause}")]
pub struct InvalidFiles {
    part: &'static str,
    cause: String,
}

impl Identity {
    /// Reads a chain of certificates and their key, both in PEM.
    pub(crate) fn from_pem(chain: &[u8], key: &[u8]) -> Result<Self, InvalidFiles> {
        let chain = certificates(chain, "cert")?;
        let first = chain.first().expect("a chain is never empty").clone();
        let parsed = EndEntityCert::try_from(&first).map_err(invalid("cert"))?;
        let expires_at = expiry(&first).ok_or("the certificate has no validity");
        let key = Pem::new(key).private_key().map_err(invalid("key"))?;
        let certified = CertifiedKey::from_der(chain, key, &tls::PROVIDER);
        let certified = Arc::new(certified.map_err(invalid("key"))?);
        Ok(Self {
            key: PublicKey::of(&parsed),
            expires_at: expires_at.map_err(invalid("cert"))?,
            certificate: NodeCertificate::parse(&first),
            client: tls::client(Some(&certified)),
            server: tls::open_server(&certified),
            certified,
        })
    }
}

impl CertificateFiles {
    /// Reads the authority's certificate, the node's certificate and its key, all in PEM.
    ///
    /// # Errors
    /// [`InvalidFiles`], which begins with `ca`, `cert` or `key`.
    pub fn from_pem(ca: &[u8], cert: &[u8], key: &[u8]) -> Result<Self, InvalidFiles> {
        let identity = Identity::from_pem(cert, key)?;
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(certificates(ca, "ca")?);
        let closed_server = tls::closed_server(&identity.certified, roots.clone());
        Ok(Self {
            identity: Arc::new(identity),
            roots: roots.roots,
            closed_server: closed_server.map_err(invalid("ca"))?,
        })
    }
}

fn certificates(
    pem: &[u8],
    part: &'static str,
) -> Result<Vec<CertificateDer<'static>>, InvalidFiles> {
    Pem::new(pem).certificates().map_err(invalid(part))
}

fn invalid<E: Display>(part: &'static str) -> impl Fn(E) -> InvalidFiles {
    move |cause| InvalidFiles {
        part,
        cause: cause.to_string(),
    }
}
