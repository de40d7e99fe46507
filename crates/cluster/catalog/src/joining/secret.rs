//! A join secret, as the list of tokens has it.
//!
//! The secret itself is only in the files of voters, and a voter checks a node's proof of it. The entry lets the history
//! name the secret, and lets an operator revoke it at all voters at once.

use std::time::Duration;

use tandem_model::{IdSuffix, JoinTokenId, Region, Timestamp};

use super::token::{JoinRole, JoinToken, SECRET_ID_PREFIX, SecretHash, TokenSpec};

/// The entry is a token that never ends, so that release 0.3.0 can read it.
const TTL: Duration = Duration::from_hours(100 * 365 * 24);

/// A join secret without its text.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SecretSpec {
    /// From [`Self::id_from`].
    pub id: JoinTokenId,
    /// The roles that it allows.
    pub role: JoinRole,
    /// The regions of the nodes that it admits; empty for all.
    pub regions: Vec<Region>,
}

impl SecretSpec {
    /// The hash in the entry of each secret. No text is known to have it, so no node can show the entry as a token.
    pub const HASH: SecretHash = SecretHash([0; 32]);

    /// The id of the secret with this digest.
    #[must_use]
    pub fn id_from(digest: u128) -> JoinTokenId {
        let id = format!(
            "{SECRET_ID_PREFIX}{}",
            IdSuffix::from_random(digest).as_str()
        );
        JoinTokenId::try_new(id).expect("the text is short and not empty")
    }

    /// Whether this is the id of a join secret.
    #[must_use]
    pub fn is_id(id: &JoinTokenId) -> bool {
        id.as_str().starts_with(SECRET_ID_PREFIX)
    }

    /// Whether this entry has the secret's present settings.
    #[must_use]
    pub fn is_listed_as(&self, entry: &JoinToken) -> bool {
        entry.spec == self.token_spec()
    }

    /// The secret's next entry. That keeps the count and the revocation of the `former` one.
    pub(super) fn entry(&self, former: Option<&JoinToken>, now: Timestamp) -> JoinToken {
        JoinToken {
            id: self.id.clone(),
            spec: self.token_spec(),
            created_at: former.map_or(now, |former| former.created_at),
            used: former.map_or(0, |former| former.used),
            is_revoked: former.is_some_and(|former| former.is_revoked),
        }
    }

    fn token_spec(&self) -> TokenSpec {
        TokenSpec {
            role: self.role,
            ttl: TTL,
            uses: u32::MAX,
            description: "join secret".into(),
            secret: Self::HASH,
            authority: [0; 32],
            regions: self.regions.clone(),
            created_by: None,
        }
    }
}
