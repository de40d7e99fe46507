//! One vault key, and the keys that are derived from it.
//!
//! A *vault key* is the secret from which all nodes derive the keys that *seal* (encrypt and authenticate) passwords
//! and other secrets. A *PIN tag* is a keyed hash of a PIN, by which PINs are compared without opening them. A rotation
//! replaces the vault key, and derives each new tag from the former tag.
//!
//! In a cluster that nodes join by token, the vault key is itself derived from the *voters' key*. Gateways get only the
//! derived key, and so cannot open the secrets of editors and admins. Both forms have the same id.

use std::fmt;
use std::str::FromStr;
use std::sync::Arc;

use aes_gcm_siv::aead::{Aead, Payload};
use aes_gcm_siv::{Aes256GcmSiv, KeyInit, Nonce};
use hmac::{Hmac, Mac};
use sha2::Sha256;
use tandem_catalog::SecretKind;
use tandem_dispatch::PseudonymKey;
use tandem_model::{IdSuffix, PinTag, Sealed, VaultKeyId};

/// The version of the layout, in the first byte of each ciphertext.
const LAYOUT: u8 = 1;
/// The same for a ciphertext that only the voters' key opens. [`Sealed::with_version`] uses 2.
const LAYOUT_FOR_VOTERS: u8 = 3;
/// Begins the text of a voters' key.
const VOTERS_PREFIX: &str = "voters-";

const NONCE_BYTES: usize = 12;

/// After a rotation, this many bytes at the start of a PIN tag name the key that made it. The matcher's index reads
/// only the last eight bytes.
const TAG_MARK_BYTES: usize = 4;

/// The kind of a plaintext. It is authenticated, so that one kind cannot be opened as another.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Purpose {
    Password,
    Pin,
    SigningKey,
    WebhookUrl,
    RoomEgress,
    ApiSecret,
    Calls,
    Phones,
    Session,
    VaultKey,
}

impl Purpose {
    /// The associated data, which must never change.
    fn label(self) -> &'static [u8] {
        match self {
            Self::Password => b"tandem password",
            Self::Pin => b"tandem pin",
            Self::SigningKey => b"tandem signing key",
            Self::WebhookUrl => b"tandem webhook url",
            Self::RoomEgress => b"tandem room egress",
            Self::ApiSecret => b"tandem api secret",
            Self::Calls => b"tandem calls",
            Self::Phones => b"tandem phones",
            Self::Session => b"tandem session",
            Self::VaultKey => b"tandem vault key",
        }
    }

    /// Whether equal plaintexts get equal ciphertexts, so that a write without changes is recognised without the key.
    fn is_deterministic(self) -> bool {
        matches!(self, Self::WebhookUrl | Self::RoomEgress)
    }
}

impl From<SecretKind> for Purpose {
    fn from(kind: SecretKind) -> Self {
        match kind {
            SecretKind::InboundPassword
            | SecretKind::OutboundPassword
            | SecretKind::AccountPassword => Self::Password,
            SecretKind::Pin => Self::Pin,
            SecretKind::RoomEgress => Self::RoomEgress,
            SecretKind::WebhookUrl | SecretKind::RuleUrl(_) => Self::WebhookUrl,
            SecretKind::SigningKey => Self::SigningKey,
            SecretKind::ApiSecret => Self::ApiSecret,
        }
    }
}

/// A key of 256 random bits. Clones share it, and `Debug` shows only its id.
#[derive(Clone)]
pub struct VaultKey {
    derived: Arc<Derived>,
    voters: Option<Arc<VotersKey>>,
}

struct VotersKey {
    key: [u8; 32],
    sealing: Aes256GcmSiv,
}

struct Derived {
    key: [u8; 32],
    id: VaultKeyId,
    sealing: Aes256GcmSiv,
    tagging: Hmac<Sha256>,
    nonces: Hmac<Sha256>,
    dialogs: Hmac<Sha256>,
    pseudonyms: PseudonymKey,
    digest: [u8; 32],
    recordings: [u8; 32],
}

/// The error for a text that is not a valid key.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
#[error("a vault key has 64 hexadecimal digits: create one with `openssl rand -hex 32`")]
pub struct InvalidKey;

impl VaultKey {
    /// A new key from the system's randomness.
    #[must_use]
    pub fn random() -> Self {
        Self::new(rand::random())
    }

    /// A new voters' key from the system's randomness.
    #[must_use]
    pub fn random_for_voters() -> Self {
        Self::for_voters(rand::random())
    }

    fn for_voters(key: [u8; 32]) -> Self {
        let derived = |label: &[u8]| digest(&mac(&key), label);
        let sealing = Aes256GcmSiv::new(&derived(b"tandem voters sealing 1").into());
        Self {
            voters: Some(Arc::new(VotersKey { key, sealing })),
            ..Self::new(derived(b"tandem voters vault key 1"))
        }
    }

    /// Whether this is a voters' key.
    #[must_use]
    pub fn is_for_voters(&self) -> bool {
        self.voters.is_some()
    }

    /// The part of this key that a gateway may have.
    #[must_use]
    pub fn for_gateway(&self) -> Self {
        Self {
            derived: Arc::clone(&self.derived),
            voters: None,
        }
    }

    pub(super) fn new(key: [u8; 32]) -> Self {
        // Each purpose has its own key, so a key that is handed to another crate reveals nothing about the others. The
        // labels must never change: stored secrets could no longer be opened.
        let derived = |label: &[u8]| digest(&mac(&key), label);
        let check = derived(b"tandem vault key check 1");
        let derived = Arc::new(Derived {
            key,
            id: VaultKeyId(u64::from_le_bytes(prefix(&check))),
            sealing: Aes256GcmSiv::new(&derived(b"tandem vault sealing 1").into()),
            tagging: mac(&derived(b"tandem vault pin tags 1")),
            nonces: mac(&derived(b"tandem vault nonces 1")),
            dialogs: mac(&derived(b"tandem vault dialog tags 1")),
            pseudonyms: PseudonymKey::new(&derived(b"tandem vault pseudonyms 1")),
            digest: derived(b"tandem vault digest nonces 1"),
            recordings: derived(b"tandem vault recordings 1"),
        });
        Self {
            derived,
            voters: None,
        }
    }

    /// Equal for equal keys.
    #[must_use]
    pub fn id(&self) -> VaultKeyId {
        self.derived.id
    }

    /// The key itself, as in a key file: 64 hexadecimal digits, after `voters-` for a voters' key.
    #[must_use]
    pub fn reveal(&self) -> String {
        match &self.voters {
            Some(voters) => format!("{VOTERS_PREFIX}{}", hex(&voters.key)),
            None => hex(&self.derived.key),
        }
    }

    /// Makes and checks the nonces of SIP digests. All nodes have the same, so that a caller can answer the challenge of
    /// one node to another.
    #[must_use]
    pub fn digest_nonce_key(&self) -> [u8; 32] {
        self.derived.digest
    }

    /// The secret part of our tag in the dialogs of a call. It is the same on all nodes, and after a restart.
    #[must_use]
    pub fn dialog_secret(&self, call_id: &str) -> IdSuffix {
        let digest = digest(&self.derived.dialogs, call_id.as_bytes());
        IdSuffix::from_random(u128::from_le_bytes(prefix(&digest)))
    }

    /// The key for the identities of callers with a hidden number.
    #[must_use]
    pub fn pseudonym_key(&self) -> &PseudonymKey {
        &self.derived.pseudonyms
    }

    /// The key that encrypts recordings and signs the links to them.
    #[must_use]
    pub fn recording_key(&self) -> [u8; 32] {
        self.derived.recordings
    }

    /// Seals another key with this one. The gateways' part of this key opens only the gateways' part of the other.
    #[must_use]
    pub fn seal_key(&self, other: &Self) -> Sealed {
        let mut parts = other.derived.key.to_vec();
        if let Some(voters) = &other.voters {
            parts.extend_from_slice(&self.seal_for_voters(Purpose::VaultKey, &voters.key).0);
        }
        self.seal(Purpose::VaultKey, &parts)
    }

    pub(super) fn open_key(&self, sealed: &Sealed) -> Option<Self> {
        let parts = self.open(Purpose::VaultKey, sealed)?;
        let (key, of_voters) = parts.split_first_chunk()?;
        match self.open(Purpose::VaultKey, &Sealed::new(of_voters)) {
            Some(key) => key.try_into().ok().map(Self::for_voters),
            None => Some(Self::new(*key)),
        }
    }

    /// The tag of a PIN, if this is the first key of its cluster.
    pub(super) fn first_tag(&self, pin: &str) -> PinTag {
        PinTag(prefix(&digest(&self.derived.tagging, pin.as_bytes())))
    }

    /// Converts a tag of the former key to this key. The PIN itself is not used, because policy tests and call records
    /// keep tags without their PINs.
    pub(super) fn next_tag(&self, former: PinTag) -> PinTag {
        let mut tag: [u8; 16] = prefix(&digest(&self.derived.tagging, &former.0));
        tag[..TAG_MARK_BYTES].copy_from_slice(&self.tag_mark());
        PinTag(tag)
    }

    /// Whether a tag is a result of [`Self::next_tag`].
    pub(super) fn has_made(&self, tag: PinTag) -> bool {
        tag.0.starts_with(&self.tag_mark())
    }

    fn tag_mark(&self) -> [u8; TAG_MARK_BYTES] {
        prefix(&self.derived.id.0.to_be_bytes())
    }

    pub(super) fn seal(&self, purpose: Purpose, secret: &[u8]) -> Sealed {
        self.seal_with(LAYOUT, rand::random(), purpose, secret)
    }

    /// Like [`Self::seal`] unless this is a voters' key.
    pub(super) fn seal_for_voters(&self, purpose: Purpose, secret: &[u8]) -> Sealed {
        self.seal_with(LAYOUT_FOR_VOTERS, rand::random(), purpose, secret)
    }

    /// Opens a secret with the `former` key, and seals it with this one. It keeps the nonce, so that equal ciphertexts
    /// stay equal.
    pub(super) fn reseal(
        &self,
        former: &Self,
        purpose: Purpose,
        sealed: &Sealed,
    ) -> Option<Sealed> {
        let secret = former.open(purpose, sealed)?;
        let (layout, nonce, _) = split(sealed)?;
        Some(self.seal_with(layout, *nonce, purpose, &secret))
    }

    pub(super) fn open(&self, purpose: Purpose, sealed: &Sealed) -> Option<Vec<u8>> {
        let (layout, nonce, ciphertext) = split(sealed)?;
        let payload = Payload {
            msg: ciphertext,
            aad: purpose.label(),
        };
        self.cipher(layout)?
            .decrypt(Nonce::from_slice(nonce), payload)
            .ok()
    }

    fn cipher(&self, layout: u8) -> Option<&Aes256GcmSiv> {
        match layout {
            LAYOUT => Some(&self.derived.sealing),
            LAYOUT_FOR_VOTERS => Some(&self.voters.as_ref()?.sealing),
            _ => None,
        }
    }

    fn seal_with(
        &self,
        layout: u8,
        mut nonce: [u8; NONCE_BYTES],
        purpose: Purpose,
        secret: &[u8],
    ) -> Sealed {
        let Some(cipher) = self.cipher(layout) else {
            return self.seal_with(LAYOUT, nonce, purpose, secret);
        };
        // A repeated nonce with GCM-SIV reveals only that two secrets are equal (RFC 8452 §9).
        if purpose.is_deterministic() {
            // No label contains a zero, so that marks where the secret begins.
            let text = [purpose.label(), &[0], secret].concat();
            nonce = prefix(&digest(&self.derived.nonces, &text));
        }
        let payload = Payload {
            msg: secret,
            aad: purpose.label(),
        };
        let sealed = cipher.encrypt(Nonce::from_slice(&nonce), payload);
        let sealed = sealed.expect("a secret is far below the cipher's bound of 64 GiB");
        Sealed([&[layout][..], &nonce, &sealed].concat().into())
    }
}

impl FromStr for VaultKey {
    type Err = InvalidKey;

    /// Reads the output of [`Self::reveal`]. White space around it is ignored.
    fn from_str(text: &str) -> Result<Self, InvalidKey> {
        let bytes = |digits| {
            from_hex(digits)
                .and_then(|bytes| bytes.try_into().ok())
                .ok_or(InvalidKey)
        };
        match text.trim().strip_prefix(VOTERS_PREFIX) {
            Some(digits) => bytes(digits).map(Self::for_voters),
            None => bytes(text.trim()).map(Self::new),
        }
    }
}

impl fmt::Debug for VaultKey {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "[vault key {}]", self.id())
    }
}

/// The layout of a ciphertext, its nonce, and the bytes after that.
fn split(sealed: &Sealed) -> Option<(u8, &[u8; NONCE_BYTES], &[u8])> {
    let (layout, rest) = sealed.ciphertext().split_first()?;
    let (nonce, rest) = rest.split_first_chunk()?;
    Some((*layout, nonce, rest))
}

pub(super) fn is_sealed_for_voters(sealed: &Sealed) -> bool {
    sealed.ciphertext().starts_with(&[LAYOUT_FOR_VOTERS])
}

pub(super) fn hex(octets: &[u8]) -> String {
    octets.iter().map(|octet| format!("{octet:02x}")).collect()
}

pub(super) fn from_hex(text: &str) -> Option<Vec<u8>> {
    let digit = |letter: &u8| char::from(*letter).to_digit(16);
    let octet = |pair: &[u8]| u8::try_from(digit(pair.first()?)? << 4 | digit(pair.get(1)?)?).ok();
    text.as_bytes().chunks(2).map(octet).collect()
}

fn prefix<const N: usize>(octets: &[u8]) -> [u8; N] {
    std::array::from_fn(|index| octets[index])
}

fn digest(mac: &Hmac<Sha256>, text: &[u8]) -> [u8; 32] {
    mac.clone()
        .chain_update(text)
        .finalize()
        .into_bytes()
        .into()
}

fn mac(key: &[u8; 32]) -> Hmac<Sha256> {
    Mac::new_from_slice(key).expect("HMAC takes keys of every length")
}
