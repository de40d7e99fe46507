//! The key pairs of nodes: ECDSA on the curve P-256.

use std::fmt;

use rcgen::{KeyPair, PublicKeyData as _};
use sha2::{Digest as _, Sha256};
use tandem_catalog::trust::Fingerprint;

/// A `SubjectPublicKeyInfo` for P-256 up to its coordinates (RFC 5480 §2).
const P256_PREFIX: &[u8] = b"\x30\x59\x30\x13\x06\x07\x2a\x86\x48\xce\x3d\x02\x01\
    \x06\x08\x2a\x86\x48\xce\x3d\x03\x01\x07\x03\x42\x00\x04";
const P256_COORDINATES_LEN: usize = 64;

/// The private key of a node. It never leaves the node.
pub struct NodeKey(KeyPair);

/// A public key, as a `SubjectPublicKeyInfo` in DER.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct PublicKey(Vec<u8>);

/// Some bytes are no key that nodes use.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
#[error("the key is not an ECDSA key on the curve P-256")]
pub struct InvalidKey;

impl NodeKey {
    /// Makes a random key.
    ///
    /// # Panics
    /// If the system has no source of randomness.
    #[must_use]
    pub fn generate() -> Self {
        Self(KeyPair::generate().expect("the system has a source of randomness"))
    }

    /// The public half.
    #[must_use]
    pub fn public(&self) -> PublicKey {
        PublicKey(self.0.subject_public_key_info())
    }

    /// Reads the first block of a text in PEM.
    pub(crate) fn from_pem(pem: &str) -> Result<Self, InvalidKey> {
        KeyPair::from_pem(pem).map(Self).map_err(|_| InvalidKey)
    }

    pub(crate) fn to_pem(&self) -> String {
        self.0.serialize_pem()
    }

    pub(crate) fn pair(&self) -> &KeyPair {
        &self.0
    }
}

impl fmt::Debug for NodeKey {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "NodeKey({:?})", self.public().fingerprint())
    }
}

impl PublicKey {
    /// Reads the key that a node has sent.
    ///
    /// # Errors
    /// [`InvalidKey`]
    pub fn from_der(der: &[u8]) -> Result<Self, InvalidKey> {
        let coordinates = der.strip_prefix(P256_PREFIX).ok_or(InvalidKey)?;
        if coordinates.len() != P256_COORDINATES_LEN {
            return Err(InvalidKey);
        }
        Ok(Self(der.to_vec()))
    }

    /// The key in a certificate. That of a file may have any algorithm.
    pub(crate) fn of(certificate: &webpki::Cert<'_>) -> Self {
        Self(certificate.subject_public_key_info().to_vec())
    }

    /// The encoded key.
    #[must_use]
    pub fn der(&self) -> &[u8] {
        &self.0
    }

    /// The hash by which the log knows the key.
    #[must_use]
    pub fn fingerprint(&self) -> Fingerprint {
        fingerprint(&self.0)
    }
}

pub(crate) fn fingerprint(public_key_info: &[u8]) -> Fingerprint {
    Fingerprint(Sha256::digest(public_key_info).into())
}
