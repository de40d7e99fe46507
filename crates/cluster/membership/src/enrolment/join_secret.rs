//! A join secret, and the proofs by which a new node and a voter show each other that they know it.
//!
//! A proof is the HMAC-SHA-256 (RFC 2104) of a label and the channel binding of the TLS session (RFC 9266). It is useless
//! in any other session, so it can be neither replayed nor passed on by a party in the middle.

use std::collections::BTreeSet;
use std::fmt;
use std::str::FromStr;

use hmac::{Hmac, Mac as _};
use sha2::Sha256;
use tandem_catalog::joining::SecretSpec;
use tandem_model::JoinTokenId;
use tandem_trust::ChannelBinding;

use super::token::PREFIX as TOKEN_PREFIX;

/// An impostor that a node connects to gets a proof, and can then guess offline. This many hexadecimal digits have 128 bits.
const MIN_LEN: usize = 32;
/// Rejects placeholders such as `xxxx…`. Of the random secrets with 32 hexadecimal digits, one in 30 million has fewer.
const MIN_DISTINCT_CHARS: usize = 8;

/// A text that the voters and new nodes share.
#[derive(Clone, PartialEq, Eq)]
pub struct JoinSecret(String);

/// Why a text is not a join secret. The messages never repeat the text.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum InvalidSecret {
    /// The text has this many characters.
    #[error(
        "the secret has {0} characters, and needs {MIN_LEN}: create one with `openssl rand -hex 32`"
    )]
    TooShort(usize),
    /// The text is not random.
    #[error(
        "the secret repeats a few characters, so it could be guessed: create one with `openssl rand -hex 32`"
    )]
    Repetitive,
    /// The text is a join token.
    #[error("this is a join token, and no join secret: pass it with --token-file")]
    Token,
}

/// The side that gives a proof. Each has its own label, so that a server cannot return the client's proof as its own.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Prover {
    /// The node that joins.
    Client,
    /// The voter.
    Server,
}

impl JoinSecret {
    /// The proof of one side in one TLS session.
    #[must_use]
    pub fn proof(&self, prover: Prover, binding: ChannelBinding) -> Vec<u8> {
        self.session_mac(prover, binding)
            .finalize()
            .into_bytes()
            .to_vec()
    }

    /// Compares in constant time.
    pub(super) fn verify(&self, prover: Prover, binding: ChannelBinding, proof: &[u8]) -> bool {
        self.session_mac(prover, binding)
            .verify_slice(proof)
            .is_ok()
    }

    /// The name of the secret in lists and in the history. It does not reveal the secret, and is the same in every file, so
    /// a revocation holds for all roles.
    pub(super) fn id(&self) -> JoinTokenId {
        let digest = self.mac("tandem-join-id:").finalize().into_bytes();
        let first = digest.first_chunk().expect("SHA-256 has 32 bytes");
        SecretSpec::id_from(u128::from_be_bytes(*first))
    }

    fn session_mac(&self, prover: Prover, binding: ChannelBinding) -> Hmac<Sha256> {
        let label = match prover {
            Prover::Client => "tandem-join-client:",
            Prover::Server => "tandem-join-server:",
        };
        self.mac(label).chain_update(binding.0)
    }

    fn mac(&self, label: &str) -> Hmac<Sha256> {
        Hmac::<Sha256>::new_from_slice(self.0.as_bytes())
            .expect("HMAC takes a key of any length")
            .chain_update(label)
    }
}

impl FromStr for JoinSecret {
    type Err = InvalidSecret;

    fn from_str(text: &str) -> Result<Self, InvalidSecret> {
        if text.starts_with(TOKEN_PREFIX) {
            return Err(InvalidSecret::Token);
        }
        let len = text.chars().count();
        if len < MIN_LEN {
            return Err(InvalidSecret::TooShort(len));
        }
        if text.chars().collect::<BTreeSet<_>>().len() < MIN_DISTINCT_CHARS {
            return Err(InvalidSecret::Repetitive);
        }
        Ok(Self(text.to_owned()))
    }
}

impl fmt::Debug for JoinSecret {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("[hidden]")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = "0123456789abcdef0123456789abcdef";
    const SESSION: ChannelBinding = ChannelBinding([1; 32]);

    fn secret(text: &str) -> JoinSecret {
        text.parse().expect("a secret")
    }

    #[test]
    fn proof_holds_for_one_secret_side_and_session() {
        let proof = secret(TEXT).proof(Prover::Client, SESSION);
        assert!(secret(TEXT).verify(Prover::Client, SESSION, &proof));

        assert!(!secret(&format!("{TEXT}0")).verify(Prover::Client, SESSION, &proof));
        assert!(!secret(TEXT).verify(Prover::Server, SESSION, &proof));
        assert!(!secret(TEXT).verify(Prover::Client, ChannelBinding([2; 32]), &proof));
        for len in 0..proof.len() {
            assert!(!secret(TEXT).verify(Prover::Client, SESSION, &proof[..len]));
        }
    }

    #[test]
    fn guessable_secrets_are_rejected() {
        for (text, error) in [
            (TEXT[1..].to_owned(), InvalidSecret::TooShort(31)),
            ("secret".repeat(9), InvalidSecret::Repetitive),
            (format!("tdm1.JT_a.{TEXT}"), InvalidSecret::Token),
        ] {
            assert_eq!(text.parse::<JoinSecret>(), Err(error));
        }
    }
}
