//! The other end of a connection, as its certificate shows it.
//!
//! A peer shows either a certificate file that the operator has configured in `[cluster.tls]`, or a certificate of the
//! cluster's own authority, which names its node.

use std::time::{SystemTime, UNIX_EPOCH};

use rustls::pki_types::{CertificateDer, ServerName, TrustAnchor, UnixTime};
use tandem_catalog::trust::Fingerprint;
use webpki::{EndEntityCert, KeyUsage};

use crate::anchors::Root;
use crate::certificate::{Claims, NODE_NAME, NodeCertificate};
use crate::key::PublicKey;
use crate::refusal::Refusal;

/// The result of a handshake. It does not change while the connection lasts. What the peer may do is derived from it
/// anew for each request, because members and authorities change.
#[derive(Clone, Debug)]
pub(crate) struct Peer {
    /// The key that the peer has proved to hold, whatever its certificate is worth.
    pub(crate) key: Option<PublicKey>,
    pub(crate) proof: Result<Proof, Refusal>,
}

/// A verified certificate.
#[derive(Clone, Debug)]
pub(crate) enum Proof {
    /// It is of the authority in `[cluster.tls]`, and names no node.
    File,
    Node {
        certificate: NodeCertificate,
        /// The authorities from its signer up to the one that was accepted at the handshake.
        signers: Vec<Fingerprint>,
    },
}

/// The authorities against which a certificate is verified.
pub(crate) struct Verifier<'a> {
    pub(crate) roots: &'a [Root],
    /// Those of `cluster.tls.ca`; empty if they are not accepted.
    pub(crate) file_roots: &'a [TrustAnchor<'static>],
    /// The peer's part in the handshake.
    pub(crate) side: rustls::Side,
}

impl Peer {
    /// The claims that the peer's CA confirms; `None` unless it is that of a managed cluster.
    pub(crate) fn claims(&self) -> Option<&Claims> {
        match &self.proof {
            Ok(Proof::Node { certificate, .. }) => Some(&certificate.claims),
            Ok(Proof::File) | Err(_) => None,
        }
    }

    /// Refuses a node's certificate outside its validity.
    pub(crate) fn at(mut self, now: SystemTime) -> Self {
        if let Ok(Proof::Node { certificate, .. }) = &self.proof
            && !certificate.is_valid_at(now)
        {
            self.proof = Err(Refusal::OutOfDate {
                node: certificate.claims.node,
                valid_from: certificate.valid_from,
                expires_at: certificate.expires_at,
                now,
            });
        }
        self
    }
}

impl Verifier<'_> {
    /// Verifies the certificates of a handshake. The validity of a node's certificate is left to [`Peer::at`].
    pub(crate) fn verify(&self, chain: &[CertificateDer<'_>]) -> Peer {
        let parsed = chain.split_first().and_then(|(first, others)| {
            let first = EndEntityCert::try_from(first).ok()?;
            Some((first, others))
        });
        let Some((first, others)) = parsed else {
            return Peer {
                key: None,
                proof: Err(Refusal::NoCertificate),
            };
        };
        let proof = match NodeCertificate::parse(&first.der()) {
            Some(certificate) => self.verify_node(&first, others, certificate),
            None => self.verify_file(&first, others),
        };
        Peer {
            key: Some(PublicKey::of(&first)),
            proof,
        }
    }

    fn verify_node(
        &self,
        first: &EndEntityCert<'_>,
        others: &[CertificateDer<'_>],
        certificate: NodeCertificate,
    ) -> Result<Proof, Refusal> {
        // Verified at a time at which the certificate is valid. `Peer::at` checks the real time.
        let time = unix_time(certificate.expires_at);
        let signers_up_to = |root: &Root| {
            let anchors = [webpki::anchor_from_trusted_cert(&root.certificate).ok()?];
            let mut signers = self.path(first, others, &anchors, time).ok()?;
            signers.push(root.id);
            Some(signers)
        };
        let signers = self.roots.iter().find_map(signers_up_to);
        Ok(Proof::Node {
            certificate,
            signers: signers.ok_or(Refusal::OtherAuthority)?,
        })
    }

    fn verify_file(
        &self,
        first: &EndEntityCert<'_>,
        others: &[CertificateDer<'_>],
    ) -> Result<Proof, Refusal> {
        if self.file_roots.is_empty() {
            return Err(Refusal::OtherAuthority);
        }
        let invalid = |error: webpki::Error| Refusal::InvalidFile(error.to_string());
        self.path(first, others, self.file_roots, UnixTime::now())
            .map_err(invalid)?;
        if self.side == rustls::Side::Server {
            first
                .verify_is_valid_for_subject_name(&server_name(NODE_NAME))
                .map_err(invalid)?;
        }
        Ok(Proof::File)
    }

    /// The keys of the certificates that lead from `first` to one of the `anchors`.
    fn path(
        &self,
        first: &EndEntityCert<'_>,
        others: &[CertificateDer<'_>],
        anchors: &[TrustAnchor<'_>],
        time: UnixTime,
    ) -> Result<Vec<Fingerprint>, webpki::Error> {
        let usage = match self.side {
            rustls::Side::Client => KeyUsage::client_auth(),
            rustls::Side::Server => KeyUsage::server_auth(),
        };
        let algorithms = webpki::ALL_VERIFICATION_ALGS;
        let path = first.verify_for_usage(algorithms, anchors, others, time, usage, None, None)?;
        let links = path.intermediate_certificates();
        Ok(links.map(|one| PublicKey::of(one).fingerprint()).collect())
    }
}

pub(crate) fn server_name(name: &'static str) -> ServerName<'static> {
    ServerName::try_from(name).expect("the constants are DNS names")
}

fn unix_time(time: SystemTime) -> UnixTime {
    UnixTime::since_unix_epoch(time.duration_since(UNIX_EPOCH).unwrap_or_default())
}
