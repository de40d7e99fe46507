use std::fmt;

use tandem_model::{Account, AccountId, Quota, ReasonCode, TrunkId, TrunkOptions};

use crate::outbound::{NotTaken, Sponsor};

/// A trunk, API key or account whose calls are counted.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Payer {
    /// An inbound or outbound trunk.
    Trunk(TrunkId),
    /// An API key, by its name.
    Key(Box<str>),
    /// An account, for its calls to outside numbers.
    Account(AccountId),
}

impl Payer {
    /// The name under which its known destinations are stored. That of a key is plain, as in earlier releases.
    pub(super) fn stored_name(&self) -> String {
        match self {
            Self::Trunk(id) => format!("trunk:{id}"),
            Self::Key(key) => key.to_string(),
            Self::Account(id) => format!("account:{id}"),
        }
    }
}

impl fmt::Display for Payer {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Trunk(id) => write!(formatter, "trunk {id}"),
            Self::Key(key) => write!(formatter, "API key {key:?}"),
            Self::Account(id) => write!(formatter, "account {id}"),
        }
    }
}

/// A quota that a call counts for.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Budget {
    /// The owner of the quota.
    pub payer: Payer,
    /// The limits at the time of the call.
    pub quota: Quota,
}

impl Budget {
    /// `None` if the trunk has no quota.
    #[must_use]
    pub fn of_trunk(id: &TrunkId, options: Option<&TrunkOptions>) -> Option<Self> {
        let quota = options?.limits.quota;
        (!quota.is_unlimited()).then(|| Self {
            payer: Payer::Trunk(id.clone()),
            quota,
        })
    }

    /// Every account has a quota.
    #[must_use]
    pub fn of_account(account: &Account) -> Self {
        Self {
            payer: Payer::Account(account.id.clone()),
            quota: account.spec.options().effective_quota(),
        }
    }

    /// `None` if the key has no quota.
    #[must_use]
    pub fn of_key(sponsor: &Sponsor) -> Option<Self> {
        let quota = sponsor.limits.quota;
        (!quota.is_unlimited()).then(|| Self {
            payer: Payer::Key(sponsor.key.clone()),
            quota,
        })
    }
}

/// A limit forbids a call.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("{text}")]
pub struct Denied {
    /// The kind of limit.
    pub reason: ReasonCode,
    /// Names the limit and its owner. Has no phone number, so it may be logged.
    pub text: String,
}

impl From<Denied> for NotTaken {
    fn from(Denied { reason, text }: Denied) -> Self {
        Self {
            reason,
            text: text.into(),
        }
    }
}
