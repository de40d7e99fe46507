//! The secret of a token, or of a node.

use std::fmt;

use sha2::{Digest as _, Sha256};
use tandem_catalog::joining::SecretHash;

/// 256 random bits. They cannot be guessed, so a plain hash protects them in the log.
#[derive(Clone, PartialEq, Eq)]
pub struct Secret([u8; Self::LEN]);

impl Secret {
    pub(crate) const LEN: usize = 32;

    /// A new secret.
    #[must_use]
    pub fn random() -> Self {
        Self(rand::random())
    }

    /// Reads the output of [`Self::reveal`]; `None` for another length.
    #[must_use]
    pub fn from_bytes(bytes: &[u8]) -> Option<Self> {
        bytes.try_into().ok().map(Self)
    }

    /// The secret itself.
    #[must_use]
    pub fn reveal(&self) -> &[u8] {
        &self.0
    }

    /// The form that the log has.
    #[must_use]
    pub fn hash(&self) -> SecretHash {
        SecretHash(Sha256::digest(self.0).into())
    }
}

impl fmt::Debug for Secret {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("[hidden]")
    }
}
