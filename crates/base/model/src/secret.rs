//! Secrets in their stored form. To *seal* a secret is to encrypt and authenticate it with the cluster's vault key.
//! When that key is replaced, secrets are sealed again and their ciphertexts change.

use std::fmt;
use std::sync::Arc;

/// The first byte of a sealed secret with a version. Ciphertexts begin with another.
const VERSIONED: u8 = 2;

/// An encrypted and authenticated secret, as the log and the snapshots store it.
///
/// The node reads the key from a file or the environment; this crate cannot decrypt.
#[derive(Clone, PartialEq, Eq)]
pub struct Sealed(pub Arc<[u8]>);

impl Sealed {
    /// Copies the ciphertext, so that a stored secret does not keep a whole received message in memory.
    #[must_use]
    pub fn new(ciphertext: impl AsRef<[u8]>) -> Self {
        Self(ciphertext.as_ref().into())
    }

    /// Puts a number before the ciphertext, by which the secret is recognised after it has been sealed again.
    #[must_use]
    pub fn with_version(&self, version: u64) -> Self {
        let octets = [&[VERSIONED][..], &version.to_le_bytes(), self.ciphertext()];
        Self(octets.concat().into())
    }

    /// The number of [`Self::with_version`].
    #[must_use]
    pub fn version(&self) -> Option<u64> {
        let version = self.0.strip_prefix(&[VERSIONED])?.first_chunk()?;
        Some(u64::from_le_bytes(*version))
    }

    /// The bytes without a version.
    #[must_use]
    pub fn ciphertext(&self) -> &[u8] {
        let prefix_len = self.version().map_or(0, |_| 1 + size_of::<u64>());
        &self.0[prefix_len..]
    }
}

impl fmt::Debug for Sealed {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("[sealed]")
    }
}

/// A keyed digest of a PIN. Equal PINs have equal tags; without the key, a tag reveals nothing.
///
/// With tags, the catalog finds conflicts and the matcher finds rules without decrypting a PIN.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct PinTag(pub [u8; 16]);

impl fmt::Debug for PinTag {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("[pin]")
    }
}

/// A rule's PIN: encrypted, with a tag for lookup.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SealedPin {
    /// Equal for equal PINs.
    pub tag: PinTag,
    /// The PIN itself, for API answers to authorised clients.
    pub sealed: Sealed,
}

/// A PIN in clear text, as a client set it or a caller dialled it. `Debug` hides it.
#[derive(Clone, PartialEq, Eq)]
pub struct Pin(Box<str>);

impl Pin {
    /// Accepts any non-empty text. Clients may choose a PIN that no keypad can dial.
    #[must_use]
    pub fn new(text: &str) -> Option<Self> {
        (!text.is_empty()).then(|| Self(text.into()))
    }

    /// The PIN in clear text.
    #[must_use]
    pub fn reveal(&self) -> &str {
        &self.0
    }
}

impl fmt::Debug for Pin {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("[pin]")
    }
}

/// The state of the PIN dialogue.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum PinInput {
    /// The caller has not been asked.
    NotAsked,
    /// The caller dialled `#` alone: only rules without a PIN match.
    Skipped,
    /// The caller dialled this PIN: only rules with it match.
    Entered(PinTag),
}
