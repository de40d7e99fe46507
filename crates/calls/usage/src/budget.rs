//! The owners of quotas, and the quotas that a call counts for.

use std::fmt;

use tandem_model::{
    Account, AccountId, AllowedDestinations, ApiKeyId, Project, ProjectId, Quota, ReasonCode,
    TrunkId, TrunkOptions, UsageLimits,
};

/// The API key or account that a call is placed for. The default adds no limit to those of the trunk.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct CallOwner {
    /// The API key; empty for a call that no client of the API requested.
    pub key: Box<str>,
    /// The account whose phone has dialled. Its limits are read from the catalog.
    pub account: Option<AccountId>,
    /// The limits of a key in a node's configuration. Those of other keys are read from the catalog.
    pub limits: UsageLimits,
    /// The destinations of the token or account. They never allow more than trunk and key do.
    pub narrowed: AllowedDestinations,
    /// The narrowed destinations of the call that the account's phone has forwarded. They apply too.
    pub inherited: AllowedDestinations,
    /// The ids of the trunks that key and token may use; empty for all, and for trunks inside the request.
    pub trunks: Vec<String>,
}

/// A trunk, API key or account whose calls are counted.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum QuotaOwner {
    /// An inbound or outbound trunk.
    Trunk(TrunkId),
    /// An API key, by its name.
    Key(Box<str>),
    /// An account, for its calls to outside numbers.
    Account(AccountId),
    /// A project, for all its calls.
    Project(ProjectId),
}

impl QuotaOwner {
    /// The name under which its known destinations are stored. That of a key has no prefix.
    pub(crate) fn stored_name(&self) -> String {
        match self {
            Self::Trunk(id) => format!("trunk:{id}"),
            Self::Key(key) => key.to_string(),
            Self::Account(id) => format!("account:{id}"),
            Self::Project(id) => format!("project:{id}"),
        }
    }
}

impl fmt::Display for QuotaOwner {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Trunk(id) => write!(formatter, "trunk {id}"),
            Self::Key(key) => write!(formatter, "API key {key:?}"),
            Self::Account(id) => write!(formatter, "account {id}"),
            Self::Project(id) => write!(formatter, "project {id}"),
        }
    }
}

/// A quota that a call counts for.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Budget {
    /// The owner of the quota.
    pub owner: QuotaOwner,
    /// The limits at the time of the call.
    pub quota: Quota,
}

impl Budget {
    /// A project always counts, because it may get its first limit while its calls run.
    #[must_use]
    pub fn of_project(project: &Project) -> Self {
        Self {
            owner: QuotaOwner::Project(project.id),
            quota: project.spec.limits.quota,
        }
    }

    /// `None` if the trunk has no quota.
    #[must_use]
    pub fn of_trunk(id: &TrunkId, options: Option<&TrunkOptions>) -> Option<Self> {
        let quota = options?.limits.quota;
        (!quota.is_unlimited()).then(|| Self {
            owner: QuotaOwner::Trunk(id.clone()),
            quota,
        })
    }

    /// Every account has a quota.
    #[must_use]
    pub fn of_account(account: &Account) -> Self {
        Self {
            owner: QuotaOwner::Account(account.id.clone()),
            quota: account.spec.options().effective_quota(),
        }
    }

    /// `None` for a key of a node's configuration that has no quota. A key of the log always counts, because it may get its
    /// first quota while its calls run.
    #[must_use]
    pub fn of_key(key: &str, quota: Quota) -> Option<Self> {
        (ApiKeyId::is_generated(key) || !quota.is_unlimited()).then(|| Self {
            owner: QuotaOwner::Key(key.into()),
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

impl Denied {
    /// Whether a quota of this owner is used up.
    #[must_use]
    pub fn is_by_quota_of(&self, owner: &QuotaOwner) -> bool {
        self.text
            .starts_with(&format!("{owner} has reached its limit "))
    }
}
