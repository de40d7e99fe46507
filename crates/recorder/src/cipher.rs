//! Encryption at rest.
//!
//! ```text
//! file    = "TANDEM-1" salt(16) *chunk
//! chunk   = length(4, big-endian) nonce(12) ciphertext tag(16)
//! ```
//!
//! Chunks use AES-256-GCM with the key HMAC-SHA-256(node key, first 24 octets), and their position in the file as
//! associated data. A file that ends early is valid up to its last whole chunk, because a crash leaves such a file.

use std::io::{self, Read, Write};

use ring::aead::{AES_256_GCM, Aad, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use ring::hmac;

const MAGIC: &[u8] = b"TANDEM-1";
/// The octets before the first chunk.
pub(crate) const PREAMBLE: u64 = 24;
/// The most plaintext in a chunk, in octets.
const MAX_PLAINTEXT: usize = 64 << 10;
/// The most octets of a chunk after its length.
const MAX_CHUNK: usize = NONCE_LEN + MAX_PLAINTEXT + 16;

/// The key of one file.
pub(crate) struct Cipher(LessSafeKey);

impl Cipher {
    /// The key and the first octets of a new file.
    pub(crate) fn create(key: &[u8; 32]) -> (Self, Vec<u8>) {
        let preamble = [MAGIC, &rand::random::<[u8; 16]>()].concat();
        (Self::of_file(key, &preamble), preamble)
    }

    pub(crate) fn of_file(key: &[u8; 32], preamble: &[u8]) -> Self {
        let derived = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, key), preamble);
        let key = UnboundKey::new(&AES_256_GCM, derived.as_ref()).expect("SHA-256 has 256 bits");
        Self(LessSafeKey::new(key))
    }

    /// The chunks for `position` in the file. Nonces are random, because the header of the audio is written many times.
    pub(crate) fn seal(&self, position: u64, plaintext: &[u8]) -> Vec<u8> {
        let mut chunks = Vec::new();
        for part in plaintext.chunks(MAX_PLAINTEXT) {
            let nonce = rand::random::<[u8; NONCE_LEN]>();
            let mut sealed = part.to_vec();
            let position = Aad::from((position + chunks.len() as u64).to_be_bytes());
            self.0
                .seal_in_place_append_tag(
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
        loop {
            let mut chunk = match read_chunk(from) {
                Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => return Ok(position),
                chunk => chunk?,
            };
            let (nonce, sealed) = chunk.split_first_chunk_mut().ok_or_else(unreadable)?;
            let opened = self.0.open_in_place(
                Nonce::assume_unique_for_key(*nonce),
                Aad::from(position.to_be_bytes()),
                sealed,
            );
            to.write_all(opened.map_err(|_| unreadable())?)?;
            position += (size_of::<u32>() + chunk.len()) as u64;
        }
    }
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
pub(crate) fn encrypt(key: &[u8; 32], plaintext: &[u8]) -> Vec<u8> {
    let (cipher, preamble) = Cipher::create(key);
    [preamble, cipher.seal(PREAMBLE, plaintext)].concat()
}

/// Decrypts a stored file, without its node.
///
/// # Errors
/// Those of the streams, and `InvalidData` if the file was changed or has another key.
pub fn decrypt(key: &[u8; 32], from: &mut dyn Read, to: &mut dyn Write) -> io::Result<()> {
    let mut preamble = [0; PREAMBLE as usize];
    from.read_exact(&mut preamble)?;
    if !preamble.starts_with(MAGIC) {
        return Err(unreadable());
    }
    Cipher::of_file(key, &preamble)
        .open(PREAMBLE, from, to)
        .map(drop)
}

#[cfg(test)]
mod tests {
    use super::*;

    const KEY: [u8; 32] = [7; 32];

    fn opened(key: &[u8; 32], mut file: &[u8]) -> Option<Vec<u8>> {
        let mut plaintext = Vec::new();
        decrypt(key, &mut file, &mut plaintext)
            .ok()
            .map(|()| plaintext)
    }

    #[test]
    fn cut_file_keeps_its_whole_chunks() {
        let plaintext = vec![1; 2 * MAX_PLAINTEXT + 9];
        let file = encrypt(&KEY, &plaintext);
        assert_eq!(opened(&KEY, &file), Some(plaintext));
        assert_eq!(
            opened(&KEY, &file[..file.len() - 1]),
            Some(vec![1; 2 * MAX_PLAINTEXT])
        );
    }

    #[test]
    fn changed_file_gives_no_audio() {
        let file = encrypt(&KEY, b"audio");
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
