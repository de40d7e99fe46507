use aes::cipher::{InnerIvInit, KeyInit, StreamCipher};
use aes::{Aes128Enc, Aes256Enc};
use ctr::{Ctr128BE, CtrCore};

use super::{MasterKey, Suite};

/// Octets of the initial counter value.
pub(super) const COUNTER: usize = 16;

/// AES in counter mode (RFC 3711 §4.1.1, RFC 6188 §2).
pub(super) enum CounterMode {
    Aes128(Box<Aes128Enc>),
    Aes256(Box<Aes256Enc>),
}

/// The purpose of a session key (RFC 3711 §4.3.2). The labels for RTCP are higher by three.
#[derive(Clone, Copy)]
pub(super) enum Label {
    Encryption,
    Authentication,
    Salt,
}

/// The protocol that a session key protects.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Protocol {
    Rtp,
    Rtcp,
}

impl CounterMode {
    /// Creates a cipher from a key of 16 or 32 octets.
    pub(super) fn new(key: &[u8]) -> Self {
        match Aes128Enc::new_from_slice(key) {
            Ok(aes) => Self::Aes128(Box::new(aes)),
            Err(_) => Self::Aes256(Box::new(
                Aes256Enc::new_from_slice(key).expect("a suite has keys of 16 or 32 octets"),
            )),
        }
    }

    /// Encrypts or decrypts in place. Borrows the key schedule, because copying it costs as much as encrypting some
    /// blocks.
    pub(super) fn apply(&self, counter: &[u8; COUNTER], octets: &mut [u8]) {
        match self {
            Self::Aes128(aes) => {
                let core = CtrCore::inner_iv_init(&**aes, counter.into());
                Ctr128BE::from_core(core).apply_keystream(octets);
            }
            Self::Aes256(aes) => {
                let core = CtrCore::inner_iv_init(&**aes, counter.into());
                Ctr128BE::from_core(core).apply_keystream(octets);
            }
        }
    }
}

/// Derives a session key from a master key, with a key derivation rate of zero (RFC 3711 §4.3, RFC 7714 §11).
pub(super) fn derive(
    suite: Suite,
    master: &MasterKey,
    protocol: Protocol,
    label: Label,
    key: &mut [u8],
) {
    let (secret, salt) = master.octets(suite).split_at(suite.key_octets());
    let mut counter = [0; COUNTER];
    counter[..salt.len()].copy_from_slice(salt);
    // The label precedes the 48 bits of the index, which are 0 at this rate, at the end of the 14 octets of salt.
    counter[7] ^= label as u8 + if protocol == Protocol::Rtcp { 3 } else { 0 };
    // Encrypting zeros yields the key stream itself.
    key.fill(0);
    CounterMode::new(secret).apply(&counter, key);
}
