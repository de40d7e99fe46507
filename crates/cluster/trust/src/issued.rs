//! A signed certificate on its way to its node.

use std::time::{Duration, SystemTime};

use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;
use serde::{Deserialize, Serialize};
use tandem_catalog::trust::Authority;

use crate::anchors::Anchors;
use crate::authority::AuthorityKey;
use crate::certificate::{Claims, NodeCertificate, now, show};
use crate::key::PublicKey;

/// A node's certificate, with the authorities that the node must accept. It contains no secret.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Issued {
    message: Message,
    certificate: NodeCertificate,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
struct Message {
    /// The node's certificate, and then those of its authorities, in PEM.
    chain: String,
    anchors: Anchors,
}

/// Some bytes are not an [`Issued`], or a certificate could not be made.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("the certificate is invalid: {0}")]
pub struct InvalidIssued(String);

/// A certificate that has just been signed is not valid by this node's clock.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
#[error(
    "a clock is wrong: this node's shows {}, and that of the voter which signs its certificate {}: set both by NTP",
    show(*.own),
    show(*.signer)
)]
pub struct WrongClock {
    own: SystemTime,
    signer: SystemTime,
}

/// An authority that is about to sign.
pub struct Signing<'a> {
    /// Its private key.
    pub key: &'a AuthorityKey,
    /// Its certificates.
    pub authority: &'a Authority,
    /// The time of the signing.
    pub now: SystemTime,
    /// How long the certificate is valid from then.
    pub lifetime: Duration,
}

impl Signing<'_> {
    /// Signs the certificate of a node, and adds the authorities that the node must accept.
    ///
    /// # Errors
    /// [`InvalidIssued`] if the node's key cannot be used.
    pub fn issue(
        &self,
        claims: &Claims,
        key: &PublicKey,
        anchors: Anchors,
    ) -> Result<Issued, InvalidIssued> {
        let signed = self.key.sign(claims, key, self.now, self.lifetime);
        let mut chain = signed.map_err(invalid)?;
        chain.push_str(&self.authority.certificate);
        chain.extend(self.authority.lineage.iter().map(String::as_str));
        Issued::new(Message { chain, anchors })
    }
}

impl Issued {
    /// Reads the output of [`Self::to_bytes`].
    ///
    /// # Errors
    /// [`InvalidIssued`]
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, InvalidIssued> {
        Self::new(serde_json::from_slice(bytes).map_err(invalid)?)
    }

    /// The form for a message between nodes.
    #[must_use]
    pub fn to_bytes(&self) -> Vec<u8> {
        serde_json::to_vec(&self.message).expect("texts and numbers have a JSON form")
    }

    /// The node's certificate.
    #[must_use]
    pub fn certificate(&self) -> &NodeCertificate {
        &self.certificate
    }

    /// The authorities, as the signer knows them.
    #[must_use]
    pub fn anchors(&self) -> &Anchors {
        &self.message.anchors
    }

    /// Checks a certificate that has just arrived against this node's clock.
    ///
    /// # Errors
    /// [`WrongClock`]
    pub fn check_clock(&self) -> Result<(), WrongClock> {
        let own = now();
        if self.certificate.is_valid_at(own) {
            return Ok(());
        }
        let signer = self.certificate.signed_at();
        Err(WrongClock { own, signer })
    }

    pub(crate) fn chain(&self) -> &str {
        &self.message.chain
    }

    fn new(message: Message) -> Result<Self, InvalidIssued> {
        let first = CertificateDer::from_pem_slice(message.chain.as_bytes()).map_err(invalid)?;
        let certificate = NodeCertificate::parse(&first);
        let certificate = certificate.ok_or_else(|| invalid("it names no node"))?;
        Ok(Self {
            message,
            certificate,
        })
    }
}

fn invalid(cause: impl std::fmt::Display) -> InvalidIssued {
    InvalidIssued(cause.to_string())
}
