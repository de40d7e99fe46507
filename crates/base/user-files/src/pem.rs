//! Certificates and keys in PEM (RFC 7468).

use std::io;
use std::path::Path;

use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};

use crate::text::{BYTE_ORDER_MARK, decode};

/// The content of a file that should have certificates, a key, or both. It has no `Debug`, so that no key reaches a log.
pub struct Pem {
    text: String,
    is_utf8: bool,
}

/// What a file lacks, with the remedy. It names no path, and quotes nothing of the file, which may be a key.
#[derive(Debug, thiserror::Error)]
pub enum PemError {
    /// The file cannot be read.
    #[error("{0}: name a file that this process can read")]
    Read(io::Error),
    /// The file is binary, or in an encoding such as UTF-16.
    #[error(
        "the file has no {0} in PEM, and is not text in UTF-8: convert DER or PKCS #12 to PEM with openssl, or save it as UTF-8"
    )]
    NotText(&'static str),
    /// No block is a certificate.
    #[error(
        "the file has no certificate: name a file in PEM, with the line -----BEGIN CERTIFICATE-----"
    )]
    NoCertificate,
    /// No block is a private key.
    #[error(
        "the file has no private key: name a file in PEM, with a line such as -----BEGIN PRIVATE KEY-----"
    )]
    NoKey,
    /// The key needs a passphrase.
    #[error(
        "the private key is encrypted: remove its passphrase with `openssl pkey -in FILE -out NEW_FILE`"
    )]
    EncryptedKey,
    /// A block has lost its end or its line breaks, or is not Base64.
    #[error(
        "the file has no readable {0}, because its PEM is damaged: copy it again, from each BEGIN line to its END line"
    )]
    Damaged(&'static str),
}

impl Pem {
    /// Takes the bytes of a file.
    #[must_use]
    pub fn new(bytes: &[u8]) -> Self {
        // The blocks are ASCII, so the encoding of comments between them matters only if no block is found.
        let text = String::from_utf8_lossy(bytes)
            // `cat` leaves the mark of each file in a chain, and adds no line break. The parser would skip the next block.
            .replace(BYTE_ORDER_MARK, "")
            .replace("----------BEGIN", "-----\n-----BEGIN");
        let is_utf8 = decode(bytes).is_ok();
        Self { text, is_utf8 }
    }

    /// Reads a file.
    ///
    /// # Errors
    /// [`PemError::Read`].
    pub fn read(path: impl AsRef<Path>) -> Result<Self, PemError> {
        Ok(Self::new(&std::fs::read(path).map_err(PemError::Read)?))
    }

    /// All certificates, in their order: at least one.
    ///
    /// # Errors
    /// [`PemError`].
    pub fn certificates(&self) -> Result<Vec<CertificateDer<'static>>, PemError> {
        CertificateDer::pem_slice_iter(self.text.as_bytes())
            .collect::<Result<Vec<_>, _>>()
            .ok()
            .filter(|all| !all.is_empty())
            .ok_or_else(|| self.lack("certificate", "BEGIN CERTIFICATE-", PemError::NoCertificate))
    }

    /// The first private key.
    ///
    /// # Errors
    /// [`PemError`].
    pub fn private_key(&self) -> Result<PrivateKeyDer<'static>, PemError> {
        PrivateKeyDer::from_pem_slice(self.text.as_bytes()).map_err(|_| {
            // PKCS #8 has the word in its label, and OpenSSL's older form in the header `Proc-Type`.
            if self.text.contains("ENCRYPTED") {
                return PemError::EncryptedKey;
            }
            self.lack("private key", "PRIVATE KEY-", PemError::NoKey)
        })
    }

    /// The text, for a library that parses PEM itself.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.text
    }

    fn lack(&self, part: &'static str, label: &str, absent: PemError) -> PemError {
        if self.text.contains(label) {
            PemError::Damaged(part)
        } else if self.is_utf8 {
            absent
        } else {
            PemError::NotText(part)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const CERTIFICATE: &str = "-----BEGIN CERTIFICATE-----\r\nAQID\r\n-----END CERTIFICATE-----";
    const KEY: &str = "-----BEGIN PRIVATE KEY-----\nBAUG\n-----END PRIVATE KEY-----\n";

    #[test]
    fn joined_files_keep_every_block() {
        let joined = format!("\u{feff}{CERTIFICATE}\r\n\u{feff}{CERTIFICATE}{CERTIFICATE}{KEY}");
        let pem = Pem::new(&[joined.as_bytes(), b"friendlyName: K\xf6ln\n"].concat());
        let certificate = CertificateDer::from(vec![1, 2, 3]);
        assert_eq!(pem.certificates().expect("three"), vec![certificate; 3]);
        assert_eq!(pem.private_key().expect("one").secret_der(), [4, 5, 6]);
    }

    #[test]
    fn missing_certificate_is_named() {
        let utf16: Vec<_> = CERTIFICATE.bytes().flat_map(|byte| [byte, 0]).collect();
        for (bytes, words) in [
            (&b""[..], "has no certificate:"),
            (KEY.as_bytes(), "has no certificate:"),
            (b"\x30\x82\x01\x0a", "DER"),
            (&utf16, "save it as UTF-8"),
            (&CERTIFICATE.as_bytes()[..33], "damaged"),
        ] {
            let error = Pem::new(bytes).certificates().expect_err(words).to_string();
            assert!(error.contains(words), "{error}");
        }
    }

    #[test]
    fn unreadable_key_is_named() {
        let header = "Proc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,00\n\nBAUG";
        for (text, words) in [
            (CERTIFICATE.to_owned(), "has no private key:"),
            (KEY.replace("PRIVATE", "ENCRYPTED PRIVATE"), "passphrase"),
            (KEY.replace("BAUG", header), "passphrase"),
            (KEY.replace('\n', " "), "damaged"),
        ] {
            let error = Pem::new(text.as_bytes()).private_key().expect_err(words);
            assert!(error.to_string().contains(words), "{error}");
        }
    }
}
