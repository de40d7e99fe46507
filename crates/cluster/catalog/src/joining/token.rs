//! A join token, which lets new nodes join the cluster. The log stores its settings and only a hash of its secret.

use std::fmt;
use std::ops::RangeInclusive;
use std::time::Duration;

use strum::IntoStaticStr;
use tandem_model::{ApiKeyId, JoinTokenId, Region, Role, Timestamp};

use crate::Refusal;
use crate::api_keys::ApiKeys;

const TTL: RangeInclusive<Duration> = Duration::from_secs(1)..=Duration::from_hours(365 * 24);
const USES: RangeInclusive<u32> = 1..=1_000_000;
/// In bytes. The journal keeps the description until it is compacted.
const MAX_DESCRIPTION_LEN: usize = 256;
const MAX_REGIONS: usize = 100;
/// Tells the id of a join secret from that of a token.
pub(super) const SECRET_ID_PREFIX: &str = "JS_";

/// The SHA-256 of a random secret. A comparison need not take constant time, because the hash does not reveal the secret.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct SecretHash(pub [u8; 32]);

impl fmt::Debug for SecretHash {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("[hidden]")
    }
}

/// The roles that a token allows.
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum JoinRole {
    /// Calls and rooms, and never a vote.
    Gateway,
    /// All roles.
    Voter,
}

impl JoinRole {
    /// The name in the API and on the command line.
    #[must_use]
    pub fn name(self) -> &'static str {
        self.into()
    }
}

/// The settings of a new token.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct TokenSpec {
    /// The roles that it allows.
    pub role: JoinRole,
    /// How long it is valid: 1 s to 365 days.
    pub ttl: Duration,
    /// How many nodes may join with it: 1 to 1,000,000.
    pub uses: u32,
    /// For operators; at most 256 bytes.
    pub description: Box<str>,
    /// The hash of its secret.
    pub secret: SecretHash,
    /// The fingerprint of the cluster's certificate authority (CA). The token carries it, so that a joining node can
    /// authenticate the cluster.
    pub authority: [u8; 32],
    /// The regions of the nodes that it admits; empty for all. At most 100.
    pub regions: Vec<Region>,
    /// The API key of the log that has created it; `None` for other requesters.
    pub created_by: Option<ApiKeyId>,
}

impl TokenSpec {
    pub(super) fn check(&self) -> Result<(), Refusal> {
        if !TTL.contains(&self.ttl) {
            let text = format!("ttl is {} s: write 1 s to 365 days", self.ttl.as_secs());
            return Err(Refusal::invalid("ttl", text));
        }
        if !USES.contains(&self.uses) {
            let text = format!("uses is {}: write 1 to {}", self.uses, USES.end());
            return Err(Refusal::invalid("uses", text));
        }
        if self.regions.len() > MAX_REGIONS {
            let text = format!(
                "regions has {} entries: write at most {MAX_REGIONS}",
                self.regions.len()
            );
            return Err(Refusal::invalid("regions", text));
        }
        let description = &self.description;
        if description.len() > MAX_DESCRIPTION_LEN || description.contains(char::is_control) {
            let text = format!(
                "description has {} bytes: write one line of at most {MAX_DESCRIPTION_LEN}",
                description.len()
            );
            return Err(Refusal::invalid("description", text));
        }
        Ok(())
    }
}

/// A token that lets nodes join.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct JoinToken {
    /// The public part of the token.
    pub id: JoinTokenId,
    /// Its settings, which never change.
    pub spec: TokenSpec,
    /// By the clock of the leader.
    pub created_at: Timestamp,
    /// How many nodes have joined with it.
    pub used: u32,
    /// Whether an operator has revoked it.
    pub is_revoked: bool,
}

/// Whether a token lets a further node join.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TokenState {
    /// It does.
    Valid,
    /// An operator has revoked it.
    Revoked,
    /// Its time is over.
    Expired,
    /// As many nodes have joined as it allows.
    UsedUp,
}

impl JoinToken {
    /// Whether this is the entry of a join secret.
    #[must_use]
    pub fn is_secret(&self) -> bool {
        self.id.as_str().starts_with(SECRET_ID_PREFIX)
    }

    /// The first moment at which the token is no longer valid.
    #[must_use]
    pub fn expires_at(&self) -> Timestamp {
        let ttl = u64::try_from(self.spec.ttl.as_nanos()).unwrap_or(u64::MAX);
        Timestamp {
            unix_nanos: self.created_at.unix_nanos.saturating_add(ttl),
        }
    }

    /// Whether the API key that has created the token is no longer that of an admin. It then admits no new node.
    #[must_use]
    pub fn has_lost_its_key(&self, keys: &ApiKeys, now: Timestamp) -> bool {
        self.spec.created_by.as_ref().is_some_and(|id| {
            !keys
                .get(id.as_str())
                .is_some_and(|key| key.may_act_as(Role::Admin, now))
        })
    }

    /// The state at a time.
    #[must_use]
    pub fn state(&self, now: Timestamp) -> TokenState {
        if self.is_revoked {
            TokenState::Revoked
        } else if now >= self.expires_at() {
            TokenState::Expired
        } else if self.used >= self.spec.uses {
            TokenState::UsedUp
        } else {
            TokenState::Valid
        }
    }
}
