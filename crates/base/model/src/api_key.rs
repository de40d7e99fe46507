use strum::IntoStaticStr;

use crate::{ApiKeyId, Role, Sealed, Stamps, Timestamp, UsageLimits};

/// An API key that is stored in the replicated log, not in a node's configuration. Its secret never changes, but may be
/// encrypted again with another vault key.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ApiKey {
    /// The name that tokens have as their issuer.
    pub id: ApiKeyId,
    /// The revocation is the last change of a key.
    pub stamps: Stamps,
    /// The settings.
    pub spec: ApiKeySpec,
    /// `None` once the key is revoked.
    pub secret: Option<Sealed>,
    /// Whether the revocation has also ended the key's calls and recordings.
    pub ends_calls: bool,
}

/// The settings of an API key.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ApiKeySpec {
    /// A label for people; may be empty.
    pub description: Box<str>,
    /// The most that the key's tokens may do, whatever they grant.
    pub role: Role,
    /// Limits of its calls, requests and connections.
    pub limits: KeyLimits,
    /// From this time on, each node refuses the key by its own clock. `None` for never.
    pub expires_at: Option<Timestamp>,
    /// Marks the key to sign callbacks, media streams and webhooks.
    pub signs: bool,
    /// Lets a key of the default project act in every project with its role. An admin key of that project does so anyway.
    pub all_projects: bool,
}

/// Limits of one API key. The default has none.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct KeyLimits {
    /// Destinations and volume of the key's calls, in the whole cluster.
    pub usage: UsageLimits,
    /// The ids of the trunks that its calls may use; empty allows all, including a trunk that a request defines inline.
    pub trunks: Vec<String>,
    /// Refuses its changes of the catalog, by which calls could escape `usage`, its changes of the cluster, and backups.
    pub denies_changes: bool,
    /// Lets the key change only the calls that it has placed, those of rules that name it, and their rooms.
    pub own_calls_only: bool,
    /// Requests to each node; 0 for no limit.
    pub requests_per_second: u32,
    /// HTTP, WebSocket and gRPC connections to each node; 0 for no limit.
    pub connections: u32,
}

/// Whether an API key can be used.
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum KeyState {
    /// Its tokens are accepted.
    Active,
    /// A later expiry makes it active again.
    Expired,
    /// This state is final.
    Revoked,
}

impl ApiKey {
    /// The state at a time.
    #[must_use]
    pub fn state(&self, now: Timestamp) -> KeyState {
        if self.is_revoked() {
            KeyState::Revoked
        } else if self.spec.expires_at.is_some_and(|end| end <= now) {
            KeyState::Expired
        } else {
            KeyState::Active
        }
    }

    /// Whether the key is active at a time, and has at least this role.
    #[must_use]
    pub fn may_act_as(&self, role: Role, now: Timestamp) -> bool {
        self.state(now) == KeyState::Active && self.spec.role >= role
    }

    /// Whether the key is marked to act in every project, or does so as an admin of the default project.
    #[must_use]
    pub fn acts_in_all_projects(&self) -> bool {
        self.spec.all_projects || (self.spec.role == Role::Admin && self.id.project().is_default())
    }

    /// Whether the key has lost its secret.
    #[must_use]
    pub fn is_revoked(&self) -> bool {
        self.secret.is_none()
    }
}

impl ApiKeySpec {
    /// A key without limits that never expires.
    #[must_use]
    pub fn new(role: Role, description: &str) -> Self {
        Self {
            description: description.into(),
            role,
            limits: KeyLimits::default(),
            expires_at: None,
            signs: false,
            all_projects: false,
        }
    }
}

impl KeyLimits {
    /// The highest value of a numeric limit.
    pub const MAX: u32 = 100_000_000;
}

impl KeyState {
    /// The name in messages.
    #[must_use]
    pub fn name(self) -> &'static str {
        self.into()
    }
}
