use std::fmt;

use ring::digest::{Algorithm, SHA256, SHA384, SHA512, digest};

/// The accepted hash functions. SHA-1 and MD5 are left out, because every peer must send SHA-256 (RFC 8122 §5.1).
static HASHES: [(&str, &Algorithm); 3] = [
    ("sha-256", &SHA256),
    ("sha-384", &SHA384),
    ("sha-512", &SHA512),
];

/// The hash of a certificate, displayed as the value of `a=fingerprint` (RFC 8122 §5).
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Fingerprint {
    name: &'static str,
    algorithm: &'static Algorithm,
    octets: Vec<u8>,
}

impl Fingerprint {
    /// The SHA-256 fingerprint of a certificate in DER.
    #[must_use]
    pub fn of(certificate: &[u8]) -> Self {
        let (name, algorithm) = HASHES[0];
        Self {
            name,
            algorithm,
            octets: digest(algorithm, certificate).as_ref().to_vec(),
        }
    }

    /// Whether this is the fingerprint of a certificate in DER.
    #[must_use]
    pub fn matches(&self, certificate: &[u8]) -> bool {
        digest(self.algorithm, certificate).as_ref() == self.octets
    }

    /// Reads the value of `a=fingerprint`. `None` if it is malformed, or its hash is not supported.
    #[must_use]
    pub fn parse(value: &str) -> Option<Self> {
        let (hash, hex) = value.split_once(' ')?;
        let &(name, algorithm) = HASHES
            .iter()
            .find(|(name, _)| name.eq_ignore_ascii_case(hash))?;
        let octets = hex
            .trim_ascii()
            .split(':')
            .map(|pair| u8::from_str_radix(pair, 16).ok());
        let octets: Vec<u8> = octets.collect::<Option<_>>()?;
        (octets.len() == algorithm.output_len()).then_some(Self {
            name,
            algorithm,
            octets,
        })
    }
}

impl fmt::Display for Fingerprint {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let pairs: Vec<_> = self
            .octets
            .iter()
            .map(|octet| format!("{octet:02X}"))
            .collect();
        write!(formatter, "{} {}", self.name, pairs.join(":"))
    }
}
