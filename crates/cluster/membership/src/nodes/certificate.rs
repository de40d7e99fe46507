//! The part of a heartbeat that concerns certificates.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use tandem_control_plane::ControlPlane;
use tandem_trust::Fingerprint;
use tandem_wire::internal as wire;

/// A node's certificate, and how far the node has come in a rotation of the cluster's certificate authority.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct CertificateReport {
    /// The authority that has signed the certificate; `None` for a file of `[cluster.tls]`.
    pub authority: Option<Fingerprint>,
    /// The end of its validity.
    pub expires_at: SystemTime,
    /// The version of the set of authorities that the node accepts. It increases with each change of that set.
    pub epoch: u64,
    /// Whether the node has the private key of the newest of them.
    pub has_newest_key: bool,
}

impl CertificateReport {
    /// The report of this node; `None` if it has no certificate.
    #[must_use]
    pub fn own(plane: &ControlPlane) -> Option<Self> {
        let trust = plane.trust()?;
        let catalog = plane.cluster_catalog();
        let authorities = catalog.trust().authorities();
        let epoch = trust.epoch();
        // A new node has the authorities before it has the log, and cannot tell the newest one yet.
        let newest = authorities.newest().filter(|_| authorities.epoch == epoch);
        Some(Self {
            authority: trust.certificate().map(|certificate| certificate.authority),
            expires_at: trust.expires_at()?,
            epoch,
            has_newest_key: newest.is_some_and(|newest| trust.authority_key(newest.id).is_some()),
        })
    }

    /// The name of the authority, for people.
    #[must_use]
    pub fn authority_name(&self) -> String {
        let short = self.authority.map(|authority| authority.short());
        short.unwrap_or_else(|| "files".to_owned())
    }

    /// The end of the validity, as the time since 1970.
    #[must_use]
    pub fn expiry(&self) -> Duration {
        let expiry = self.expires_at.duration_since(UNIX_EPOCH);
        expiry.unwrap_or_default()
    }

    pub(super) fn to_wire(self) -> wire::CertificateReport {
        let authority = self.authority.map(|authority| authority.0.to_vec());
        wire::CertificateReport {
            authority: authority.unwrap_or_default().into(),
            expires_at_s: self.expiry().as_secs(),
            epoch: self.epoch,
            has_newest_key: self.has_newest_key,
        }
    }

    pub(super) fn from_wire(report: &wire::CertificateReport) -> Option<Self> {
        Some(Self {
            authority: report.authority[..].try_into().ok().map(Fingerprint),
            expires_at: UNIX_EPOCH.checked_add(Duration::from_secs(report.expires_at_s))?,
            epoch: report.epoch,
            has_newest_key: report.has_newest_key,
        })
    }
}
