//! The causes for which an ID token is refused.

use jiff::Timestamp;

/// Why an ID token is refused. The text is for its sender, and names the remedy.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum Refusal {
    #[error("the token is not a valid ID token ({0}): sign in again")]
    Malformed(String),
    #[error(
        "the token's issuer is {found:?}, but oidc.issuer is {expected:?}: sign in at that provider"
    )]
    OtherIssuer { found: String, expected: String },
    #[error("the token's audience is not oidc.client_id {0:?} alone: sign in to Tandem itself")]
    OtherAudience(String),
    #[error(
        "the token's algorithm is not allowed: the provider must sign with RSA, ECDSA or EdDSA"
    )]
    Algorithm,
    #[error("the provider has published no key with the token's key id: sign in again")]
    UnknownKey,
    #[error("the token's signature is wrong: sign in again")]
    Signature,
    #[error("the token belongs to another sign-in, as its nonce differs: sign in again")]
    Nonce,
    /// The provider has not answered since the node's first start.
    #[error("this node has no keys of the provider yet: {0}")]
    NoKeys(String),
    #[error(
        "the token has expired at {at}, and this node's clock shows {now}: sign in again, or correct the clock"
    )]
    Expired { at: Timestamp, now: Timestamp },
    #[error(
        "the token is valid from {at}, but this node's clock shows {now}: correct the clock of the node or the provider"
    )]
    NotYetValid { at: Timestamp, now: Timestamp },
    #[error(
        "the ID token of {name} has no claim {claim:?}, only {present}: make the provider put the groups into the ID \
         token, not only into userinfo, or correct oidc.groups_claim and oidc.scopes"
    )]
    NoGroupsClaim {
        name: String,
        claim: String,
        present: String,
    },
    /// Entra ID replaces more than 200 groups by a reference.
    #[error(
        "{name} has too many groups for an ID token: make the provider send only the groups that are assigned to this \
         application, or use application roles"
    )]
    TooManyGroups { name: String },
    #[error(
        "{name} has no role, as none of their groups {groups:?} is in [oidc.roles]: ask an admin for access"
    )]
    NoRole { name: String, groups: Vec<String> },
    #[error(
        "oidc.groups_claim is \"email\", but the provider has not verified the address of {name}: verify it there"
    )]
    UnverifiedEmail { name: String },
}

impl Refusal {
    /// Whether the token may be a guess. Other refusals must not lead to a lock-out.
    #[must_use]
    pub fn may_be_forged(&self) -> bool {
        matches!(
            self,
            Self::Malformed(_)
                | Self::OtherIssuer { .. }
                | Self::OtherAudience(_)
                | Self::Algorithm
                | Self::UnknownKey
                | Self::Signature
        )
    }
}
