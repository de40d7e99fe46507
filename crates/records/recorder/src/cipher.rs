//! Encryption at rest.
//!
//! ```text
//! file    = "TANDEM-1" salt(16) *chunk
//! chunk   = length(4, big-endian) nonce(12) ciphertext tag(16)
//! ```
//!
//! Chunks use AES-256-GCM with the key HMAC-SHA-256(node key, first 24 bytes), and their position in the file as
//! associated data. A file that ends early is valid up to its last whole chunk, because a crash leaves such a file. After a
//! rotation of the vault key, the further chunks of an open file have the new key.

use std::io::{self, Read, Write};
use std::sync::Arc;

use ring::aead::{AES_256_GCM, Aad, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use ring::hmac;

const MAGIC: &[u8] = b"TANDEM-1";
/// The bytes before the first chunk.
pub(crate) const PREAMBLE: u64 = 24;
/// The most plaintext in a chunk, in bytes.
const MAX_PLAINTEXT: usize = 64 << 10;
/// The most bytes of a chunk after its length.
const MAX_CHUNK: usize = NONCE_LEN + MAX_PLAINTEXT + 16;

/// The keys of a node, which may change at any time.
#[derive(Clone)]
pub struct RecordingKeys(Arc<dyn Fn() -> Vec<[u8; 32]> + Send + Sync>);

impl RecordingKeys {
    /// `keys` gives at least one key. The first encrypts, and all decrypt.
    pub fn new(keys: impl Fn() -> Vec<[u8; 32]> + Send + Sync + 'static) -> Self {
        Self(Arc::new(keys))
    }
}

/// The keys of one file.
pub(crate) struct Cipher {
    keys: RecordingKeys,
    preamble: Vec<u8>,
}

impl Cipher {
    /// The keys and the first bytes of a new file.
    pub(crate) fn create(keys: &RecordingKeys) -> (Self, Vec<u8>) {
        let preamble = [MAGIC, &rand::random::<[u8; 16]>()].concat();
        (Self::of_file(keys, &preamble), preamble)
    }

    pub(crate) fn of_file(keys: &RecordingKeys, preamble: &[u8]) -> Self {
        Self {
            keys: keys.clone(),
            preamble: preamble.to_vec(),
        }
    }

    fn file_keys(&self) -> impl Iterator<Item = LessSafeKey> {
        (self.keys.0)().into_iter().map(|key| {
            let derived = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, &key), &self.preamble);
            let key = UnboundKey::new(&AES_256_GCM, derived.as_ref());
            LessSafeKey::new(key.expect("SHA-256 has 256 bits"))
        })
    }

    /// The chunks for `position` in the file. Nonces are random, because the header of the audio is written many times.
    pub(crate) fn seal(&self, position: u64, plaintext: &[u8]) -> Vec<u8> {
        let key = self.file_keys().next().expect("a node has a key");
        let mut chunks = Vec::new();
        for part in plaintext.chunks(MAX_PLAINTEXT) {
            let nonce = rand::random::<[u8; NONCE_LEN]>();
            let mut sealed = part.to_vec();
            let position = Aad::from((position + chunks.len() as u64).to_be_bytes());
            key.seal_in_place_append_tag(
                Nonce::assume_unique_for_key(nonce),
                position,
                &mut sealed,
            )
            .expect("chunks are short");
            let length = u32::try_from(NONCE_LEN + sealed.len()).expect("chunks are short");
            chunks.extend([&length.to_be_bytes()[..], &nonce, &sealed].concat());
        }
        chunks
    }

    /// Decrypts all whole chunks of `from`, which begins at `position` in the file. Returns the position after them.
    pub(crate) fn open(
        &self,
        mut position: u64,
        from: &mut dyn Read,
        to: &mut dyn Write,
    ) -> io::Result<u64> {
        let keys: Vec<_> = self.file_keys().collect();
        loop {
            let chunk = match read_chunk(from) {
                Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => return Ok(position),
                chunk => chunk?,
            };
            let opened = keys
                .iter()
                .find_map(|key| open_chunk(key, position, &chunk));
            to.write_all(&opened.ok_or_else(unreadable)?)?;
            position += (size_of::<u32>() + chunk.len()) as u64;
        }
    }
}

fn open_chunk(key: &LessSafeKey, position: u64, chunk: &[u8]) -> Option<Vec<u8>> {
    let (nonce, sealed) = chunk.split_first_chunk()?;
    // A copy, because a wrong key leaves nothing for the next one to try.
    let mut octets = sealed.to_vec();
    let nonce = Nonce::assume_unique_for_key(*nonce);
    let opened = key.open_in_place(nonce, Aad::from(position.to_be_bytes()), &mut octets);
    let length = opened.ok()?.len();
    octets.truncate(length);
    Some(octets)
}

fn read_chunk(from: &mut dyn Read) -> io::Result<Vec<u8>> {
    let mut length = [0; 4];
    from.read_exact(&mut length)?;
    let mut chunk = match u32::from_be_bytes(length) as usize {
        // Some file systems leave zeros at the end of a file after a power cut.
        0 => return Err(io::ErrorKind::UnexpectedEof.into()),
        length @ 1..=MAX_CHUNK => vec![0; length],
        _ => return Err(unreadable()),
    };
    from.read_exact(&mut chunk)?;
    Ok(chunk)
}

fn unreadable() -> io::Error {
    io::Error::new(
        io::ErrorKind::InvalidData,
        "the recording is damaged, or was not encrypted with this node's key: check `[secrets]`",
    )
}

/// A whole encrypted file.
pub(crate) fn encrypt(keys: &RecordingKeys, plaintext: &[u8]) -> Vec<u8> {
    let (cipher, preamble) = Cipher::create(keys);
    [preamble, cipher.seal(PREAMBLE, plaintext)].concat()
}

/// Decrypts a stored file, without its node.
///
/// # Errors
/// Those of the streams, and `InvalidData` if the file was changed or has another key.
pub fn decrypt(keys: &RecordingKeys, from: &mut dyn Read, to: &mut dyn Write) -> io::Result<()> {
    let mut preamble = [0; PREAMBLE as usize];
    from.read_exact(&mut preamble)?;
    if !preamble.starts_with(MAGIC) {
        return Err(unreadable());
    }
    Cipher::of_file(keys, &preamble)
        .open(PREAMBLE, from, to)
        .map(drop)
}

#[cfg(test)]
mod tests {
    use super::*;

    const KEY: [u8; 32] = [7; 32];

    fn only(key: [u8; 32]) -> RecordingKeys {
        RecordingKeys::new(move || vec![key])
    }

    fn opened(key: &[u8; 32], mut file: &[u8]) -> Option<Vec<u8>> {
        let mut plaintext = Vec::new();
        decrypt(&only(*key), &mut file, &mut plaintext)
            .ok()
            .map(|()| plaintext)
    }

    #[test]
    fn cut_file_keeps_its_whole_chunks() {
        let plaintext = vec![1; 2 * MAX_PLAINTEXT + 9];
        let file = encrypt(&only(KEY), &plaintext);
        assert_eq!(opened(&KEY, &file), Some(plaintext));
        assert_eq!(
            opened(&KEY, &file[..file.len() - 1]),
            Some(vec![1; 2 * MAX_PLAINTEXT])
        );
    }

    #[test]
    fn open_file_continues_with_the_new_key() {
        const NEW: [u8; 32] = [8; 32];
        let ring = Arc::new(std::sync::Mutex::new(vec![KEY]));
        let shared = Arc::clone(&ring);
        let keys = RecordingKeys::new(move || shared.lock().expect("unpoisoned").clone());
        let (cipher, mut file) = Cipher::create(&keys);
        file.extend(cipher.seal(PREAMBLE, b"before "));
        ring.lock().expect("unpoisoned").insert(0, NEW);
        file.extend(cipher.seal(file.len() as u64, b"after"));

        let mut audio = Vec::new();
        decrypt(&keys, &mut file.as_slice(), &mut audio).expect("opens");
        assert_eq!(audio, b"before after");
        let mut with_old_key = Vec::new();
        assert!(decrypt(&only(KEY), &mut file.as_slice(), &mut with_old_key).is_err());
        assert_eq!(with_old_key, b"before ");
    }

    #[test]
    fn changed_file_gives_no_audio() {
        let file = encrypt(&only(KEY), b"audio");
        assert_eq!(opened(&[8; 32], &file), None);
        let repeated = [&file, &file[PREAMBLE as usize..]].concat();
        assert_eq!(opened(&KEY, &repeated), None);
        for index in 0..file.len() {
            let mut changed = file.clone();
            changed[index] ^= 0x20;
            assert_eq!(opened(&KEY, &changed).unwrap_or_default(), b"", "{index}");
        }
    }
}
