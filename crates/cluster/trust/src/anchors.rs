//! The data that a node must keep to reach its cluster, also with an empty or outdated log.
//!
//! The *anchors* are the certificate authorities that the node accepts, and the addresses of the voters. Their *epoch*
//! rises with each change of the authorities; it is 0 while the cluster has no CA of its own. *Files* are the
//! certificates that an operator has configured in `[cluster.tls]`.

use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;
use serde::{Deserialize, Serialize};
use tandem_catalog::trust::{Authorities, Fingerprint};

use crate::certificate::key_of;

/// The authorities that a node accepts, and the voters at which it can renew its certificate.
#[derive(Clone, PartialEq, Eq, Default, Debug, Serialize, Deserialize)]
pub struct Anchors {
    /// A node never goes back to a lower epoch, though it may apply the whole log from its start.
    epoch: u64,
    /// In PEM.
    authorities: Vec<String>,
    accepts_files: bool,
    /// As `host:port`.
    voters: Vec<String>,
}

/// An accepted authority.
#[derive(Clone, Debug)]
pub(crate) struct Root {
    pub(crate) id: Fingerprint,
    pub(crate) certificate: CertificateDer<'static>,
}

impl Anchors {
    /// The anchors of the log's `authorities`, with the addresses of the voters.
    #[must_use]
    pub fn new(authorities: &Authorities, voters: Vec<String>) -> Self {
        let trusted = authorities.trusted();
        Self {
            epoch: authorities.epoch,
            authorities: trusted.map(|one| one.certificate.clone()).collect(),
            accepts_files: authorities.accepts_files(),
            voters,
        }
    }

    /// The [`Authorities::epoch`].
    #[must_use]
    pub fn epoch(&self) -> u64 {
        self.epoch
    }

    /// The addresses of the voters.
    #[must_use]
    pub fn voters(&self) -> &[String] {
        &self.voters
    }

    /// Whether the certificates of `[cluster.tls]` are accepted.
    #[must_use]
    pub fn accepts_files(&self) -> bool {
        self.epoch == 0 || self.accepts_files
    }

    /// The fingerprints of the accepted authorities.
    #[must_use]
    pub fn authorities(&self) -> Vec<Fingerprint> {
        self.roots().iter().map(|root| root.id).collect()
    }

    pub(crate) fn roots(&self) -> Vec<Root> {
        let certificates = self.authorities.iter();
        let certificates =
            certificates.filter_map(|pem| CertificateDer::from_pem_slice(pem.as_bytes()).ok());
        certificates.filter_map(Root::new).collect()
    }
}

impl Root {
    pub(crate) fn new(certificate: CertificateDer<'static>) -> Option<Self> {
        let id = key_of(&certificate)?;
        Some(Self { id, certificate })
    }
}
