use std::fmt;
use std::sync::Arc;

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
