//! Encrypts secrets before they enter the log, and decrypts them.
//!
//! To *seal* is to encrypt and authenticate, and to *open* is to decrypt. All nodes of a cluster share the *vault key*.
//! After a rotation, the new key is the one *in use*, and the former keys still open older secrets.

mod holder;
mod key;
mod key_file;
mod lineage;
mod ring;
mod store;
#[cfg(test)]
mod tests;

use std::io;
use std::path::Path;
use std::sync::Arc;

use arc_swap::Guard;
use tandem_catalog::{
    ClusterCatalog, ProjectCatalog, Resealer as _, Resealing, Rotations, SecretKind,
};
use tandem_dispatch::PseudonymKey;
use tandem_model::{
    Attributes, DispatchRule, Pin, PinTag, Role, RuleAttributes, Sealed, SealedPin, SealedUrls,
    UrlAttribute, VaultKeyId,
};

pub use self::holder::KeyHolder;
use self::key::Purpose;
pub use self::key::{InvalidKey, VaultKey};
pub use self::lineage::Lineage;
pub use self::ring::KeyRing;
pub use self::store::KeyFiles;

/// Seals secrets with the key in use, and opens them with any key of the node. Clones share the keys.
///
/// Secrets are sealed by AES-256-GCM-SIV with a random nonce. Equal PINs also have equal tags: HMAC-SHA-256, cut to 128
/// bits. The nonce of a webhook's URL and of a room's egress settings is derived from the text. Equal texts then have
/// equal sealed bytes, so that a write without changes is recognised without the key.
#[derive(Clone)]
pub struct Vault {
    holder: Arc<KeyHolder>,
}

/// The error for a secret that was sealed with another key or has changed.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
#[error("the secret was encrypted with another vault key, or is corrupt: restore the original key")]
pub struct Unopened;

impl Vault {
    /// Makes a vault from a key of 256 random bits.
    #[must_use]
    pub fn from_key(key: [u8; 32]) -> Self {
        Self::new(VaultKey::new(key))
    }

    /// Makes a vault from a key in 64 hexadecimal digits.
    ///
    /// # Errors
    /// [`InvalidKey`] for any other text.
    pub fn from_hex(text: &str) -> Result<Self, InvalidKey> {
        text.parse().map(Self::new)
    }

    /// Reads the key from a file. If there is no file, creates one with a random key that only its owner can read.
    ///
    /// # Errors
    /// Errors of the system, and `InvalidData` if the file has no valid key or others than its owner can read it.
    pub fn open_or_create(path: &Path) -> io::Result<Self> {
        key_file::open_or_create(path).map(Self::new)
    }

    fn new(key: VaultKey) -> Self {
        Self {
            holder: Arc::new(KeyHolder::new(key)),
        }
    }

    /// Writes the output of [`VaultKey::reveal`] to a key file that only its owner can read. Replaces an existing file.
    ///
    /// # Errors
    /// Errors of the system, and `InvalidData` if the text is no key.
    pub fn install(path: &Path, key: &str) -> io::Result<()> {
        let key = key.parse::<VaultKey>();
        let key = key.map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))?;
        key_file::replace(path, &key.reveal())
    }

    /// Adds and stores keys.
    #[must_use]
    pub fn holder(&self) -> &KeyHolder {
        &self.holder
    }

    /// The node's keys as they are now. Hold the guard only briefly.
    #[must_use]
    pub fn ring(&self) -> Guard<Arc<KeyRing>> {
        self.holder.ring()
    }

    /// The key in use.
    #[must_use]
    pub fn key(&self) -> VaultKey {
        self.ring().in_use().newest().clone()
    }

    /// The id of the key in use.
    #[must_use]
    pub fn key_id(&self) -> VaultKeyId {
        self.ring().in_use().newest().id()
    }

    /// The key for the identities of callers with a hidden number. A rotation changes it.
    #[must_use]
    pub fn pseudonym_key(&self) -> PseudonymKey {
        self.key().pseudonym_key().clone()
    }

    /// The keys of recordings: first the one that encrypts new recordings, and then all others.
    #[must_use]
    pub fn recording_keys(&self) -> Vec<[u8; 32]> {
        self.ring().keys().map(VaultKey::recording_key).collect()
    }

    /// Whether the key in use opens any secret of a catalog; `None` if the catalog has none for this node.
    #[must_use]
    pub fn opens_any(&self, catalog: &ClusterCatalog) -> Option<bool> {
        let has_voters_key = self.key().is_for_voters();
        catalog
            .secrets()
            .find(|(.., sealed)| has_voters_key || !Self::is_sealed_for_voters(sealed))?;
        Some(ring::opens_any(&self.key(), catalog))
    }

    /// Whether any key of this node opens a secret.
    #[must_use]
    pub fn opens(&self, kind: SecretKind, sealed: &Sealed) -> bool {
        self.open_octets(kind.into(), sealed).is_ok()
    }

    /// Runs `work` to bring secrets to the last key of `rotations`. `None` if the key was never rotated, or is missing.
    pub fn resealing<T>(
        &self,
        rotations: &Rotations,
        catalog: &ProjectCatalog,
        work: impl FnOnce(Resealing<'_>) -> T,
    ) -> Option<T> {
        let lineage = self.ring().lineage(rotations)?;
        Some(work(Resealing::new(catalog, &lineage)))
    }

    /// Seals a password.
    #[must_use]
    pub fn seal(&self, password: &str) -> Sealed {
        self.seal_for(Purpose::Password, password.as_bytes())
    }

    /// Opens a password.
    ///
    /// # Errors
    /// [`Unopened`] if it was sealed with another key or has changed.
    pub fn open(&self, sealed: &Sealed) -> Result<String, Unopened> {
        self.open_text(Purpose::Password, sealed)
    }

    /// Whether two passwords are both absent or equal, however they are sealed.
    #[must_use]
    pub fn is_same_password(&self, one: Option<&Sealed>, other: Option<&Sealed>) -> bool {
        let open = |sealed: Option<&Sealed>| self.open(sealed?).ok();
        one == other || open(one).is_some_and(|one| Some(one) == open(other))
    }

    /// The tag of a PIN. Equal PINs have equal tags.
    #[must_use]
    pub fn pin_tag(&self, pin: &str) -> PinTag {
        self.ring().in_use().pin_tag(pin)
    }

    /// The tag that a PIN has in a catalog, which may be one rotation ahead of this vault or behind it.
    #[must_use]
    pub fn pin_tag_in(&self, catalog: &ClusterCatalog, pin: &str) -> PinTag {
        let ring = self.ring();
        match ring.lineage(catalog.rotations()) {
            Some(lineage) => lineage.pin_tag(pin),
            None => ring.in_use().first_tag(pin),
        }
    }

    /// The present form of a tag that was made with any key.
    #[must_use]
    pub fn retag(&self, tag: PinTag) -> PinTag {
        self.ring().in_use().retag(tag)
    }

    /// Seals a PIN.
    #[must_use]
    pub fn seal_pin(&self, pin: &Pin) -> SealedPin {
        SealedPin {
            tag: self.pin_tag(pin.reveal()),
            sealed: self.seal_for(Purpose::Pin, pin.reveal().as_bytes()),
        }
    }

    /// Opens a PIN.
    ///
    /// # Errors
    /// [`Unopened`] if it was sealed with another key or has changed.
    pub fn open_pin(&self, pin: &SealedPin) -> Result<String, Unopened> {
        self.open_text(Purpose::Pin, &pin.sealed)
    }

    /// Seals a signing key.
    #[must_use]
    pub fn seal_signing_key(&self, key: &str) -> Sealed {
        self.seal_for(Purpose::SigningKey, key.as_bytes())
    }

    /// Opens a signing key.
    ///
    /// # Errors
    /// [`Unopened`] if it was sealed with another key or has changed.
    pub fn open_signing_key(&self, sealed: &Sealed) -> Result<String, Unopened> {
        self.open_text(Purpose::SigningKey, sealed)
    }

    /// Seals the secret of an API key with this role. That of an editor or admin needs the voters' key, if there is one.
    #[must_use]
    pub fn seal_api_secret(&self, secret: &str, role: Role) -> Sealed {
        if role >= Role::Editor {
            return self
                .key()
                .seal_for_voters(Purpose::ApiSecret, secret.as_bytes());
        }
        self.seal_for(Purpose::ApiSecret, secret.as_bytes())
    }

    /// Whether gateways cannot open a secret.
    #[must_use]
    pub fn is_sealed_for_voters(sealed: &Sealed) -> bool {
        key::is_sealed_for_voters(sealed)
    }

    /// Opens the secret of an API key.
    ///
    /// # Errors
    /// [`Unopened`] if it was sealed with another key or has changed.
    pub fn open_api_secret(&self, sealed: &Sealed) -> Result<String, Unopened> {
        self.open_text(Purpose::ApiSecret, sealed)
    }

    /// Seals the URL of a webhook. Equal URLs have equal sealed bytes.
    #[must_use]
    pub fn seal_webhook_url(&self, url: &str) -> Sealed {
        self.seal_for(Purpose::WebhookUrl, url.as_bytes())
    }

    /// Opens the URL of a webhook.
    ///
    /// # Errors
    /// [`Unopened`] if it was sealed with another key or has changed.
    pub fn open_webhook_url(&self, sealed: &Sealed) -> Result<String, Unopened> {
        self.open_text(Purpose::WebhookUrl, sealed)
    }

    /// Puts `***` in place of the tokens in a rule's URLs, and returns their complete values. A value that has `***` already
    /// is not complete, and is not returned.
    pub fn seal_urls(&self, attributes: &mut Attributes) -> SealedUrls {
        let mut sealed = SealedUrls::new();
        for attribute in UrlAttribute::ALL {
            let Some(value) = attributes
                .get_mut(attribute.name())
                .filter(|value| !UrlAttribute::lacks_token(value))
            else {
                continue;
            };
            let shown = attribute.without_tokens(value);
            if UrlAttribute::lacks_token(&shown) {
                sealed.insert(attribute, self.seal_webhook_url(value));
                *value = shown.into();
            }
        }
        sealed
    }

    /// The attributes with their complete URLs. One whose vault key is lost keeps its `***`, and its server refuses it.
    #[must_use]
    pub fn open_urls(&self, attributes: &RuleAttributes) -> Attributes {
        let mut opened = attributes.to_map();
        for (attribute, sealed) in attributes.sealed_urls() {
            if let Ok(url) = self.open_webhook_url(sealed) {
                opened.insert(attribute.name().into(), url.into());
            }
        }
        opened
    }

    /// The rule as a call follows it: with its complete URLs.
    #[must_use]
    pub fn open_rule(&self, rule: &Arc<DispatchRule>) -> Arc<DispatchRule> {
        let mut opened = Arc::clone(rule);
        if !rule.spec.attributes.sealed_urls().is_empty() {
            Arc::make_mut(&mut opened).spec.attributes =
                self.open_urls(&rule.spec.attributes).into();
        }
        opened
    }

    /// Seals a room's egress settings, an encoded message. Equal messages have equal sealed bytes.
    #[must_use]
    pub fn seal_room_egress(&self, message: &[u8]) -> Sealed {
        self.seal_for(Purpose::RoomEgress, message)
    }

    /// Opens a room's egress settings.
    ///
    /// # Errors
    /// [`Unopened`] if it was sealed with another key or has changed.
    pub fn open_room_egress(&self, sealed: &Sealed) -> Result<Vec<u8>, Unopened> {
        self.open_octets(Purpose::RoomEgress, sealed)
    }

    /// Seals copies of calls, an encoded message.
    #[must_use]
    pub fn seal_calls(&self, message: &[u8]) -> Sealed {
        self.seal_for(Purpose::Calls, message)
    }

    /// Opens the output of [`Self::seal_calls`].
    ///
    /// # Errors
    /// [`Unopened`] if it was sealed with another key or has changed.
    pub fn open_calls(&self, sealed: &Sealed) -> Result<Vec<u8>, Unopened> {
        self.open_octets(Purpose::Calls, sealed)
    }

    /// Seals the registrations and message counts of accounts, an encoded message.
    #[must_use]
    pub fn seal_phones(&self, message: &[u8]) -> Sealed {
        self.seal_for(Purpose::Phones, message)
    }

    /// Opens the output of [`Self::seal_phones`].
    ///
    /// # Errors
    /// [`Unopened`] if it was sealed with another key or has changed.
    pub fn open_phones(&self, sealed: &Sealed) -> Result<Vec<u8>, Unopened> {
        self.open_octets(Purpose::Phones, sealed)
    }

    /// Seals the refresh token of a person.
    #[must_use]
    pub fn seal_session(&self, text: &str) -> Sealed {
        self.seal_for(Purpose::Session, text.as_bytes())
    }

    /// Opens the output of [`Self::seal_session`].
    ///
    /// # Errors
    /// [`Unopened`] if it was sealed with another key or has changed.
    pub fn open_session(&self, sealed: &Sealed) -> Result<String, Unopened> {
        self.open_text(Purpose::Session, sealed)
    }

    fn seal_for(&self, purpose: Purpose, secret: &[u8]) -> Sealed {
        self.ring().in_use().newest().seal(purpose, secret)
    }

    fn open_text(&self, purpose: Purpose, sealed: &Sealed) -> Result<String, Unopened> {
        String::from_utf8(self.open_octets(purpose, sealed)?).map_err(|_| Unopened)
    }

    fn open_octets(&self, purpose: Purpose, sealed: &Sealed) -> Result<Vec<u8>, Unopened> {
        let ring = self.ring();
        ring.keys()
            .find_map(|key| key.open(purpose, sealed))
            .ok_or(Unopened)
    }
}

impl std::fmt::Debug for Vault {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.write_str("[vault]")
    }
}
