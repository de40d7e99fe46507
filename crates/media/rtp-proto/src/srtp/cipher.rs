//! The two ciphers of SRTP. The *source* of a packet is its SSRC, and its *index* is its position in the stream, which
//! never repeats under one key (RFC 3711 §3.3.1).

use hmac::{Hmac, Mac};
use ring::aead::{AES_128_GCM, AES_256_GCM, Aad, LessSafeKey, Nonce, UnboundKey};
use sha1::Sha1;

use super::derive::{COUNTER, CounterMode, Label, Protocol, derive};
use super::{MasterKey, Suite};

/// Octets of HMAC-SHA1's key (RFC 3711 §5.2).
const MAC_KEY: usize = 20;
/// Octets of GCM's salt and nonce.
const NONCE: usize = 12;
/// Octets of GCM's tag.
pub(super) const GCM_TAG: usize = 16;

/// The session keys of one direction, for RTP or for RTCP.
pub(super) enum Cipher {
    Counter(Counter),
    Gcm(Gcm),
}

/// Counter mode and HMAC-SHA1.
pub(super) struct Counter {
    aes: CounterMode,
    /// The salt of the initial counter value, which also depends on the source and the index.
    salt: [u8; COUNTER],
    /// Initialised with the key; cloned for each packet.
    mac: Hmac<Sha1>,
    tag: usize,
}

/// AES-GCM (RFC 7714).
pub(super) struct Gcm {
    key: Box<LessSafeKey>,
    salt: [u8; NONCE],
}

impl Cipher {
    pub(super) fn new(suite: Suite, master: &MasterKey, protocol: Protocol) -> Self {
        let derive_key = |label, key: &mut [u8]| derive(suite, master, protocol, label, key);
        let mut secret = [0; 32];
        let secret = &mut secret[..suite.key_octets()];
        derive_key(Label::Encryption, secret);
        if suite.is_aead() {
            let mut salt = [0; NONCE];
            derive_key(Label::Salt, &mut salt);
            return Self::Gcm(Gcm::keyed(secret, &salt));
        }
        let mut salt = [0; COUNTER];
        derive_key(Label::Salt, &mut salt[..suite.salt_octets()]);
        let mut mac_key = [0; MAC_KEY];
        derive_key(Label::Authentication, &mut mac_key);
        Self::Counter(Counter {
            aes: CounterMode::new(secret),
            salt,
            mac: Hmac::new_from_slice(&mac_key).expect("HMAC takes keys of any size"),
            tag: match protocol {
                Protocol::Rtp => suite.rtp_tag(),
                Protocol::Rtcp => suite.rtcp_tag(),
            },
        })
    }
}

impl Counter {
    /// The length of the authentication tag in octets.
    pub(super) fn tag_octets(&self) -> usize {
        self.tag
    }

    /// Encrypts or decrypts a packet in place. The index has 48 bits for RTP, 31 for RTCP.
    pub(super) fn apply(&self, ssrc: u32, index: u64, octets: &mut [u8]) {
        // The last two octets stay 0, and count the blocks of the packet (RFC 3711 §4.1.1).
        let mut counter = self.salt;
        xor(&mut counter[4..8], &ssrc.to_be_bytes());
        xor(&mut counter[8..14], &index.to_be_bytes()[2..]);
        self.aes.apply(&counter, octets);
    }

    /// The authentication tag of these parts. The packet has its first [`Self::tag_octets`] octets.
    pub(super) fn tag(&self, parts: [&[u8]; 2]) -> [u8; 20] {
        self.mac_of(parts).finalize().into_bytes().into()
    }

    /// Verifies the authentication tag of these parts in constant time.
    pub(super) fn is_tag(&self, parts: [&[u8]; 2], tag: &[u8]) -> bool {
        self.mac_of(parts).verify_truncated_left(tag).is_ok()
    }

    fn mac_of(&self, parts: [&[u8]; 2]) -> Hmac<Sha1> {
        let mut mac = self.mac.clone();
        for part in parts {
            mac.update(part);
        }
        mac
    }
}

impl Gcm {
    /// Creates a cipher from a session key of 16 or 32 octets, and a salt.
    pub(super) fn keyed(key: &[u8], salt: &[u8; NONCE]) -> Self {
        let algorithm = match key.len() {
            16 => &AES_128_GCM,
            _ => &AES_256_GCM,
        };
        let key = UnboundKey::new(algorithm, key).expect("a suite has keys of 16 or 32 octets");
        Self {
            key: Box::new(LessSafeKey::new(key)),
            salt: *salt,
        }
    }

    /// Encrypts in place. Returns the authentication tag.
    pub(super) fn seal(
        &self,
        ssrc: u32,
        index: u64,
        additional_data: &[u8],
        octets: &mut [u8],
    ) -> Option<[u8; GCM_TAG]> {
        let nonce = self.nonce(ssrc, index);
        let tag = self
            .key
            .seal_in_place_separate_tag(nonce, Aad::from(additional_data), octets);
        tag.ok()?.as_ref().try_into().ok()
    }

    /// Decrypts octets that end with their tag in place. Returns the length of the result, or `None` if the tag is
    /// wrong.
    pub(super) fn open(
        &self,
        ssrc: u32,
        index: u64,
        additional_data: &[u8],
        octets: &mut [u8],
    ) -> Option<usize> {
        let nonce = self.nonce(ssrc, index);
        let opened = self
            .key
            .open_in_place(nonce, Aad::from(additional_data), octets);
        Some(opened.ok()?.len())
    }

    /// The source and the index, XORed with the salt (RFC 7714 §8.1, §9.1).
    fn nonce(&self, ssrc: u32, index: u64) -> Nonce {
        let mut nonce = self.salt;
        xor(&mut nonce[2..6], &ssrc.to_be_bytes());
        xor(&mut nonce[6..], &index.to_be_bytes()[2..]);
        Nonce::assume_unique_for_key(nonce)
    }
}

fn xor(octets: &mut [u8], with: &[u8]) {
    for (octet, with) in octets.iter_mut().zip(with) {
        *octet ^= with;
    }
}
