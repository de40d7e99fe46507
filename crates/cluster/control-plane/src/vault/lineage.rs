//! A *lineage* is a vault key with the keys that it has replaced by rotations.
//!
//! The newest key seals (encrypts) secrets, and the earlier ones still open old ones. A *PIN tag* is a keyed hash by
//! which PINs are compared: the first key hashes the PIN, and each later key hashes the tag of the key before it.

use tandem_catalog::{Resealer, SecretKind};
use tandem_model::{PinTag, Sealed};

use super::key::{Purpose, VaultKey};

/// A vault key and the earlier ones that it opens.
#[derive(Clone, Debug)]
pub struct Lineage {
    newest: VaultKey,
    /// The newest first.
    earlier: Vec<VaultKey>,
}

impl Lineage {
    pub(super) fn new(newest: VaultKey, earlier: Vec<VaultKey>) -> Self {
        Self { newest, earlier }
    }

    /// The key that seals.
    #[must_use]
    pub fn newest(&self) -> &VaultKey {
        &self.newest
    }

    /// All keys, the newest first.
    pub fn keys(&self) -> impl DoubleEndedIterator<Item = &VaultKey> {
        std::iter::once(&self.newest).chain(&self.earlier)
    }

    /// The tag of a PIN: that of the first key, passed through each later one.
    #[must_use]
    pub fn pin_tag(&self, pin: &str) -> PinTag {
        let later = self.keys().rev().skip(1);
        later.fold(self.first_tag(pin), |tag, key| key.next_tag(tag))
    }

    /// The tag of a PIN before the first rotation.
    pub(super) fn first_tag(&self, pin: &str) -> PinTag {
        self.earlier.last().unwrap_or(&self.newest).first_tag(pin)
    }

    /// Whether the newest key opens a secret.
    #[must_use]
    pub fn is_current(&self, kind: SecretKind, sealed: &Sealed) -> bool {
        self.newest.open(kind.into(), sealed).is_some()
    }
}

impl Resealer for Lineage {
    fn reseal(&self, kind: SecretKind, sealed: &Sealed) -> Option<Sealed> {
        if self.is_current(kind, sealed) {
            return None;
        }
        let purpose = Purpose::from(kind);
        self.earlier
            .iter()
            .find_map(|former| self.newest.reseal(former, purpose, sealed))
    }

    fn retag(&self, tag: PinTag) -> PinTag {
        // Finds the keys that are newer than the one that made the tag. Each key but the first marks its tags with its
        // id, so a tag without a mark is the first key's, and passes through all later keys.
        let later: Vec<_> = self
            .keys()
            .take(self.earlier.len())
            .take_while(|key| !key.has_made(tag))
            .collect();
        later.iter().rev().fold(tag, |tag, key| key.next_tag(tag))
    }
}
