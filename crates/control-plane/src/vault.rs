//! Encrypts secrets before they enter the log, and decrypts them.

use std::fs::{self, File, OpenOptions};
use std::io::{self, Read, Write};
use std::os::unix::fs::{OpenOptionsExt, PermissionsExt};
use std::path::Path;
use std::sync::Arc;

use aes_gcm_siv::aead::{Aead, Payload};
use aes_gcm_siv::{Aes256GcmSiv, KeyInit, Nonce};
use hmac::{Hmac, Mac};
use sha2::Sha256;
use tandem_dispatch::PseudonymKey;
use tandem_model::{IdSuffix, Pin, PinTag, Sealed, SealedPin};
use tandem_provisioning::Catalog;

/// The version of the layout, in the first octet of each sealed secret.
const LAYOUT: u8 = 1;

const NONCE_BYTES: usize = 12;

/// The associated data of a sealed password, so that it cannot be opened as another kind of secret.
const PASSWORD: &[u8] = b"tandem password";

/// The associated data of a signing key.
const SIGNING_KEY: &[u8] = b"tandem signing key";

/// The associated data of copies of calls.
const CALLS: &[u8] = b"tandem calls";

/// The associated data of stored registrations.
const PHONES: &[u8] = b"tandem phones";

/// The associated data of a PIN.
const PIN: &[u8] = b"tandem pin";

/// The associated data of a webhook's URL.
const WEBHOOK_URL: &[u8] = b"tandem webhook url";

/// The associated data of a room's egress settings.
const ROOM_EGRESS: &[u8] = b"tandem room egress";

/// Seals and opens secrets with one key. Clones share the key.
///
/// Passwords and PINs are sealed by AES-256-GCM-SIV with a random nonce. Equal PINs also have equal tags: HMAC-SHA-256,
/// cut to 128 bits. The nonce of a webhook's URL and of a room's egress settings is derived from the text. Equal texts
/// then have equal sealed bytes, so that a write without changes is recognised without the key.
#[derive(Clone)]
pub struct Vault {
    keys: Arc<Keys>,
}

struct Keys {
    sealing: Aes256GcmSiv,
    tagging: Hmac<Sha256>,
    nonces: Hmac<Sha256>,
    dialogs: Hmac<Sha256>,
    pseudonyms: PseudonymKey,
    digest: [u8; 32],
    recordings: [u8; 32],
    check: [u8; 32],
}

/// The error for a text that is not a valid key.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
#[error("a vault key has 64 hexadecimal digits: create one with `openssl rand -hex 32`")]
pub struct InvalidKey;

/// The error for a secret that was sealed with another key or has changed.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
#[error("the secret was encrypted with another vault key, or is corrupt: restore the original key")]
pub struct Unopened;

impl Vault {
    /// Makes a vault from a key of 256 random bits.
    #[must_use]
    pub fn from_key(key: [u8; 32]) -> Self {
        // Each purpose has its own key, so a key that is handed to another crate reveals nothing about the others. The
        // labels must never change: stored secrets could no longer be opened.
        let sealing = derived(&key, b"tandem vault sealing 1");
        let tagging = derived(&key, b"tandem vault pin tags 1");
        let nonces = derived(&key, b"tandem vault nonces 1");
        Self {
            keys: Arc::new(Keys {
                sealing: Aes256GcmSiv::new(&sealing.into()),
                tagging: mac(&tagging),
                nonces: mac(&nonces),
                dialogs: mac(&derived(&key, b"tandem vault dialog tags 1")),
                pseudonyms: PseudonymKey::new(&derived(&key, b"tandem vault pseudonyms 1")),
                digest: derived(&key, b"tandem vault digest nonces 1"),
                recordings: derived(&key, b"tandem vault recordings 1"),
                check: derived(&key, b"tandem vault key check 1"),
            }),
        }
    }

    /// Makes a vault from a key in 64 hexadecimal digits.
    ///
    /// # Errors
    /// [`InvalidKey`] for any other text.
    pub fn from_hex(text: &str) -> Result<Self, InvalidKey> {
        let digits = text.trim().as_bytes();
        // The digits are checked here, because `from_str_radix` would also accept a leading `+`.
        if digits.len() != 64 || !digits.iter().all(u8::is_ascii_hexdigit) {
            return Err(InvalidKey);
        }
        let mut key = [0; 32];
        for (byte, pair) in key.iter_mut().zip(digits.chunks(2)) {
            let pair = std::str::from_utf8(pair).map_err(|_| InvalidKey)?;
            *byte = u8::from_str_radix(pair, 16).map_err(|_| InvalidKey)?;
        }
        Ok(Self::from_key(key))
    }

    /// Reads the key from a file. If there is no file, creates one with a random key that only its owner can read.
    ///
    /// # Errors
    /// Errors of the system, and `InvalidData` if the file has no valid key or others than its owner can read it.
    pub fn open_or_create(path: &Path) -> io::Result<Self> {
        match File::open(path) {
            Ok(file) => Self::read(file),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Self::create(path),
            Err(error) => Err(error),
        }
    }

    fn read(mut file: File) -> io::Result<Self> {
        let mode = file.metadata()?.permissions().mode();
        if mode & 0o077 != 0 {
            let text = "other users can read the key file: run chmod 600 on it";
            return Err(io::Error::new(io::ErrorKind::InvalidData, text));
        }
        let mut text = String::new();
        file.read_to_string(&mut text)?;
        Self::from_hex(&text).map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))
    }

    fn create(path: &Path) -> io::Result<Self> {
        let key: [u8; 32] = rand::random();
        // Written to another file first, so that a crash never leaves a partial key.
        let next = path.with_extension(format!("{:08x}.new", rand::random::<u32>()));
        let mut options = OpenOptions::new();
        let options = options.write(true).create(true).truncate(true).mode(0o600);
        let mut file = options.open(&next)?;
        let text: String = key.iter().map(|byte| format!("{byte:02x}")).collect();
        // Unlike a rename, a link fails if another node has created the same file meanwhile.
        let linked = writeln!(file, "{text}")
            .and_then(|()| file.sync_all())
            .and_then(|()| fs::hard_link(&next, path));
        fs::remove_file(&next)?;
        match linked {
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {
                return Self::read(File::open(path)?);
            }
            linked => linked?,
        }
        // The file's name is durable only once its directory is synced. Without the key, sealed secrets are lost.
        if let Some(dir) = path.parent() {
            // The parent of a bare file name is the empty path, which cannot be opened.
            let dir = if dir.as_os_str().is_empty() {
                Path::new(".")
            } else {
                dir
            };
            File::open(dir)?.sync_all()?;
        }
        Ok(Self::from_key(key))
    }

    /// The key that makes and checks the nonces of SIP digests. All nodes have the same, so that a caller can answer the
    /// challenge of one node to another.
    #[must_use]
    pub fn digest_nonce_key(&self) -> [u8; 32] {
        self.keys.digest
    }

    /// The secret part of our tag in the dialogs of a call. It is the same on all nodes, and after a restart.
    #[must_use]
    pub fn dialog_secret(&self, call_id: &str) -> IdSuffix {
        let mut mac = self.keys.dialogs.clone();
        mac.update(call_id.as_bytes());
        let digest = mac.finalize().into_bytes();
        IdSuffix::from_random(u128::from_le_bytes(std::array::from_fn(|index| {
            digest[index]
        })))
    }

    /// The key for the identities of callers with a hidden number.
    #[must_use]
    pub fn pseudonym_key(&self) -> &PseudonymKey {
        &self.keys.pseudonyms
    }

    /// The key that encrypts recordings and signs the links to them.
    #[must_use]
    pub fn recording_key(&self) -> [u8; 32] {
        self.keys.recordings
    }

    /// A number that is equal for equal keys, and reveals nothing about them.
    #[must_use]
    pub fn key_check(&self) -> u64 {
        u64::from_le_bytes(std::array::from_fn(|index| self.keys.check[index]))
    }

    /// Whether this key opens any secret of a catalog; `None` if the catalog has no secrets.
    #[must_use]
    pub fn opens_any(&self, catalog: &Catalog) -> Option<bool> {
        let inbound = catalog
            .inbound_trunks()
            .map(|trunk| &trunk.spec.auth.password);
        let outbound = catalog
            .outbound_trunks()
            .map(|trunk| &trunk.spec.auth.password);
        let accounts = catalog
            .accounts()
            .iter()
            .map(|account| &account.spec.password);
        let passwords = inbound.chain(outbound).chain(accounts).flatten();
        let pins = catalog
            .dispatch_rules()
            .filter_map(|rule| rule.spec.pin.as_ref());
        let egress = catalog
            .dispatch_rules()
            .filter_map(|rule| rule.spec.room.config.as_ref()?.egress.as_ref());
        let mut secrets = passwords
            .map(|sealed| (PASSWORD, sealed))
            .chain(pins.map(|pin| (PIN, &pin.sealed)))
            .chain(egress.map(|sealed| (ROOM_EGRESS, sealed)))
            .chain(catalog.webhook_key().map(|key| (SIGNING_KEY, &key.private)))
            .peekable();
        secrets.peek()?;
        Some(secrets.any(|(purpose, sealed)| self.open_octets(purpose, sealed).is_ok()))
    }

    /// Seals a password.
    #[must_use]
    pub fn seal(&self, password: &str) -> Sealed {
        self.seal_for(PASSWORD, password)
    }

    /// Opens a password.
    ///
    /// # Errors
    /// [`Unopened`] if it was sealed with another key or has changed.
    pub fn open(&self, sealed: &Sealed) -> Result<String, Unopened> {
        self.open_for(PASSWORD, sealed)
    }

    /// Seals a signing key.
    #[must_use]
    pub fn seal_signing_key(&self, key: &str) -> Sealed {
        self.seal_for(SIGNING_KEY, key)
    }

    /// Opens a signing key.
    ///
    /// # Errors
    /// [`Unopened`] if it was sealed with another key or has changed.
    pub fn open_signing_key(&self, sealed: &Sealed) -> Result<String, Unopened> {
        self.open_for(SIGNING_KEY, sealed)
    }

    /// The tag of a PIN. Equal PINs have equal tags.
    #[must_use]
    pub fn pin_tag(&self, pin: &str) -> PinTag {
        let mut mac = self.keys.tagging.clone();
        mac.update(pin.as_bytes());
        let digest = mac.finalize().into_bytes();
        PinTag(std::array::from_fn(|index| digest[index]))
    }

    /// Seals a PIN.
    #[must_use]
    pub fn seal_pin(&self, pin: &Pin) -> SealedPin {
        SealedPin {
            tag: self.pin_tag(pin.reveal()),
            sealed: self.seal_for(PIN, pin.reveal()),
        }
    }

    /// Opens a PIN.
    ///
    /// # Errors
    /// [`Unopened`] if it was sealed with another key or has changed.
    pub fn open_pin(&self, pin: &SealedPin) -> Result<String, Unopened> {
        self.open_for(PIN, &pin.sealed)
    }

    /// Seals the URL of a webhook. Equal URLs have equal sealed bytes.
    #[must_use]
    pub fn seal_webhook_url(&self, url: &str) -> Sealed {
        self.seal_equally(WEBHOOK_URL, url.as_bytes())
    }

    /// Opens the URL of a webhook.
    ///
    /// # Errors
    /// [`Unopened`] if it was sealed with another key or has changed.
    pub fn open_webhook_url(&self, sealed: &Sealed) -> Result<String, Unopened> {
        self.open_for(WEBHOOK_URL, sealed)
    }

    /// Seals a room's egress settings, an encoded message. Equal messages have equal sealed bytes.
    #[must_use]
    pub fn seal_room_egress(&self, message: &[u8]) -> Sealed {
        self.seal_equally(ROOM_EGRESS, message)
    }

    /// Opens a room's egress settings.
    ///
    /// # Errors
    /// [`Unopened`] if it was sealed with another key or has changed.
    pub fn open_room_egress(&self, sealed: &Sealed) -> Result<Vec<u8>, Unopened> {
        self.open_octets(ROOM_EGRESS, sealed)
    }

    /// Seals copies of calls, an encoded message.
    #[must_use]
    pub fn seal_calls(&self, message: &[u8]) -> Sealed {
        self.seal_with(rand::random(), CALLS, message)
    }

    /// Opens the output of [`Self::seal_calls`].
    ///
    /// # Errors
    /// [`Unopened`] if it was sealed with another key or has changed.
    pub fn open_calls(&self, sealed: &Sealed) -> Result<Vec<u8>, Unopened> {
        self.open_octets(CALLS, sealed)
    }

    /// Seals the registrations and message counts of accounts, an encoded message.
    #[must_use]
    pub fn seal_phones(&self, message: &[u8]) -> Sealed {
        self.seal_with(rand::random(), PHONES, message)
    }

    /// Opens the output of [`Self::seal_phones`].
    ///
    /// # Errors
    /// [`Unopened`] if it was sealed with another key or has changed.
    pub fn open_phones(&self, sealed: &Sealed) -> Result<Vec<u8>, Unopened> {
        self.open_octets(PHONES, sealed)
    }

    fn seal_for(&self, purpose: &[u8], secret: &str) -> Sealed {
        self.seal_with(rand::random(), purpose, secret.as_bytes())
    }

    /// Seals with a nonce derived from the secret. A repeated nonce with GCM-SIV reveals only that two secrets are
    /// equal (RFC 8452 §9).
    fn seal_equally(&self, purpose: &[u8], secret: &[u8]) -> Sealed {
        let mut mac = self.keys.nonces.clone();
        mac.update(purpose);
        // No purpose contains a zero, so this marks where the secret begins.
        mac.update(&[0]);
        mac.update(secret);
        let digest = mac.finalize().into_bytes();
        let nonce = std::array::from_fn(|index| digest[index]);
        self.seal_with(nonce, purpose, secret)
    }

    fn seal_with(&self, nonce: [u8; NONCE_BYTES], purpose: &[u8], secret: &[u8]) -> Sealed {
        let payload = Payload {
            msg: secret,
            aad: purpose,
        };
        let sealed = self
            .keys
            .sealing
            .encrypt(Nonce::from_slice(&nonce), payload);
        let sealed = sealed.expect("a secret is far below the cipher's bound of 64 GiB");
        Sealed([&[LAYOUT][..], &nonce, &sealed].concat().into())
    }

    fn open_for(&self, purpose: &[u8], sealed: &Sealed) -> Result<String, Unopened> {
        String::from_utf8(self.open_octets(purpose, sealed)?).map_err(|_| Unopened)
    }

    fn open_octets(&self, purpose: &[u8], sealed: &Sealed) -> Result<Vec<u8>, Unopened> {
        let (layout, rest) = sealed.0.split_first().ok_or(Unopened)?;
        let (nonce, sealed) = rest.split_at_checked(NONCE_BYTES).ok_or(Unopened)?;
        if *layout != LAYOUT {
            return Err(Unopened);
        }
        let payload = Payload {
            msg: sealed,
            aad: purpose,
        };
        let secret = self.keys.sealing.decrypt(Nonce::from_slice(nonce), payload);
        secret.map_err(|_| Unopened)
    }
}

impl std::fmt::Debug for Vault {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.write_str("[vault]")
    }
}

fn derived(key: &[u8; 32], purpose: &[u8]) -> [u8; 32] {
    let mut mac = mac(key);
    mac.update(purpose);
    mac.finalize().into_bytes().into()
}

fn mac(key: &[u8; 32]) -> Hmac<Sha256> {
    Mac::new_from_slice(key).expect("HMAC takes keys of every length")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn secrets_need_their_key_and_purpose() {
        let vault = Vault::from_key([7; 32]);
        let sealed = vault.seal("pass word");
        assert_eq!(vault.open(&sealed).as_deref(), Ok("pass word"));
        assert_ne!(vault.seal("pass word"), sealed);
        let nonce_key = |key| Vault::from_key(key).digest_nonce_key();
        assert_eq!(vault.digest_nonce_key(), nonce_key([7; 32]));
        assert_ne!(vault.digest_nonce_key(), nonce_key([8; 32]));
        assert_eq!(Vault::from_key([8; 32]).open(&sealed), Err(Unopened));
        let as_pin = SealedPin {
            tag: vault.pin_tag("pass word"),
            sealed: sealed.clone(),
        };
        assert_eq!(vault.open_pin(&as_pin), Err(Unopened));
        assert_eq!(vault.open_signing_key(&sealed), Err(Unopened));
        let key = vault.seal_signing_key("key");
        assert_eq!(vault.open_signing_key(&key).as_deref(), Ok("key"));
        for index in 0..sealed.0.len() {
            let mut changed = sealed.0.to_vec();
            changed[index] ^= 1;
            assert_eq!(vault.open(&Sealed(changed.into())), Err(Unopened));
        }
        assert_eq!(vault.open(&Sealed::new(&sealed.0[..5])), Err(Unopened));
    }

    #[test]
    fn equal_pins_have_equal_tags() {
        let vault = Vault::from_key([7; 32]);
        let pin = Pin::new("1234").expect("a pin");
        let one = vault.seal_pin(&pin);
        let other = vault.seal_pin(&pin);
        assert_eq!(one.tag, other.tag);
        assert_ne!(one.sealed, other.sealed);
        assert_eq!(vault.open_pin(&one).as_deref(), Ok("1234"));
        assert_ne!(vault.pin_tag("1235"), one.tag);
        assert_ne!(Vault::from_key([8; 32]).pin_tag("1234"), one.tag);
    }

    #[test]
    fn equal_urls_have_equal_ciphertexts() {
        let vault = Vault::from_key([7; 32]);
        let sealed = vault.seal_webhook_url("http://a/?b");
        assert_eq!(vault.seal_webhook_url("http://a/?b"), sealed);
        assert_ne!(vault.seal_webhook_url("http://a/?c"), sealed);
        assert_eq!(
            vault.open_webhook_url(&sealed).as_deref(),
            Ok("http://a/?b")
        );
        assert_eq!(vault.open_room_egress(&sealed), Err(Unopened));
        let egress = vault.seal_room_egress(&[0xFF, 0]);
        assert_eq!(vault.open_room_egress(&egress), Ok(vec![0xFF, 0]));
    }

    #[test]
    fn key_file_is_private_and_made_once() {
        let dir = tempfile::tempdir().expect("a directory");
        let path = dir.path().join("vault.key");
        let sealed = Vault::open_or_create(&path).expect("made").seal("secret");
        let again = Vault::open_or_create(&path).expect("read");
        assert_eq!(again.open(&sealed).as_deref(), Ok("secret"));
        let mode = fs::metadata(&path).expect("a file").permissions().mode();
        assert_eq!(mode & 0o777, 0o600);

        fs::set_permissions(&path, fs::Permissions::from_mode(0o644)).expect("changed");
        assert!(Vault::open_or_create(&path).is_err());
    }

    #[test]
    fn keys_in_hexadecimal_are_checked() {
        let digits = "0f".repeat(32);
        let vault = Vault::from_hex(&format!("{digits}\n")).expect("a key");
        let sealed = vault.seal("secret");
        assert!(Vault::from_key([15; 32]).open(&sealed).is_ok());
        for wrong in [
            "",
            "0f",
            &"0g".repeat(32),
            &"0f".repeat(33),
            &"+1".repeat(32),
        ] {
            assert!(Vault::from_hex(wrong).is_err(), "{wrong}");
        }
    }
}
