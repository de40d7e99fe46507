//! A join token, as an operator hands it to a node.
//!
//! ```text
//! "tdm1." id "." base64url(fingerprint of the authority, secret, checksum)
//! ```

use std::str::FromStr;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use sha2::{Digest as _, Sha256};
use tandem_catalog::joining::JoinToken;
use tandem_model::JoinTokenId;
use tandem_trust::Fingerprint;

use crate::enrolment::secret::Secret;

pub(super) const PREFIX: &str = "tdm1.";
/// The checksum protects nothing. Without it, a token that was copied wrongly would look like a server with another
/// certificate authority.
const CHECKSUM_LEN: usize = 4;

/// A token with its secret.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Token {
    /// Names the token in lists and in the history.
    pub id: JoinTokenId,
    /// The node sends the secret only to a server that this authority has certified.
    pub authority: Fingerprint,
    /// Proves that the node may join.
    pub secret: Secret,
}

/// Why a text is not a token. The messages never repeat the text.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum InvalidToken {
    /// The text is something else.
    #[error(
        "the join token does not begin with {PREFIX:?}: use the output of `tandem cluster token create`"
    )]
    NoToken,
    /// The text has been changed.
    #[error("the join token is altered or incomplete, as its checksum shows: copy it again")]
    Altered,
}

impl Token {
    /// The text for `tandem serve --token`.
    #[must_use]
    pub fn reveal(&self) -> String {
        let bytes = [&self.authority.0, self.secret.reveal(), &self.checksum()].concat();
        format!("{PREFIX}{}.{}", self.id, URL_SAFE_NO_PAD.encode(bytes))
    }

    fn checksum(&self) -> Vec<u8> {
        let hash = Sha256::new()
            .chain_update(self.id.as_str())
            .chain_update(self.authority.0)
            .chain_update(self.secret.reveal());
        hash.finalize()[..CHECKSUM_LEN].to_vec()
    }

    fn decode(text: &str) -> Option<Self> {
        let (id, encoded) = text.split_once('.')?;
        let bytes = URL_SAFE_NO_PAD.decode(encoded).ok()?;
        let (authority, rest) = bytes.split_first_chunk()?;
        let (secret, checksum) = rest.split_at_checked(Secret::LEN)?;
        let token = Self {
            id: JoinTokenId::try_new(id).ok()?,
            authority: Fingerprint(*authority),
            secret: Secret::from_bytes(secret)?,
        };
        (token.checksum() == checksum).then_some(token)
    }
}

/// Ignores white space around the token, such as the end of a line in a file.
impl FromStr for Token {
    type Err = InvalidToken;

    fn from_str(text: &str) -> Result<Self, InvalidToken> {
        let rest = text.trim().strip_prefix(PREFIX);
        Self::decode(rest.ok_or(InvalidToken::NoToken)?).ok_or(InvalidToken::Altered)
    }
}

/// Whether a token pins another authority than the one that signs now.
///
/// Such a token admits no node: a holder of the former authority's key could pose as the cluster, and collect its secret.
/// A join secret is never sent, so it outlasts every authority.
#[must_use]
pub fn is_superseded(token: &JoinToken, authority: Option<Fingerprint>) -> bool {
    !token.is_secret() && authority != Some(Fingerprint(token.spec.authority))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn token() -> Token {
        Token {
            id: JoinTokenId::from_random(7),
            authority: Fingerprint([1; 32]),
            secret: Secret::from_bytes(&[2; 32]).expect("32 bytes"),
        }
    }

    #[test]
    fn token_from_a_file() {
        assert_eq!(format!("{}\n", token().reveal()).parse(), Ok(token()));
    }

    #[test]
    fn every_changed_or_missing_character_is_noticed() {
        let text = token().reveal();
        for position in PREFIX.len()..text.len() {
            let (before, rest) = text.split_at(position);
            let other = if rest.starts_with('A') { 'B' } else { 'A' };
            let changed = format!("{before}{other}{}", &rest[1..]);
            assert_eq!(changed.parse::<Token>(), Err(InvalidToken::Altered));
            assert_eq!(before.parse::<Token>(), Err(InvalidToken::Altered));
        }
    }

    proptest! {
        #[test]
        fn other_texts_are_refused(text in "(tdm1\\.)?(JT_a\\.)?\\PC{0,120}") {
            prop_assert!(text.parse::<Token>().is_err());
        }
    }
}
