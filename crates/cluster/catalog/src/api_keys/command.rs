//! The commands that create, change and revoke API keys.
//!
//! These keys are stored in the replicated log. A node's configuration file may have further keys, which no command
//! changes.

use tandem_model::{
    AllowedDestinations, ApiKeyForm, ApiKeyId, ApiKeySpec, KeyLimits, Role, Sealed, Timestamp,
};

use crate::merge::set;

/// A requested change of one API key.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum KeyCommand {
    /// Adds a key with this secret.
    Create(Box<ApiKeySpec>, Sealed, ApiKeyForm),
    /// Changes the fields that the update sets.
    Update(ApiKeyId, Box<KeyUpdate>, OperatorKey),
    /// Revokes a key for ever. Revoking it again succeeds.
    Revoke(ApiKeyId, RunningCalls, OperatorKey),
}

/// The effect of a revocation on the calls and recordings of its key.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RunningCalls {
    /// They go on.
    Keep,
    /// Each node ends them as soon as it has the revocation.
    End,
}

/// Whether a node has a key in its configuration that may manage keys. The log does not know such keys.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum OperatorKey {
    /// The operator keeps access, whatever becomes of the keys of the log.
    Exists,
    /// No such key is known, so the log must keep a key with the role admin.
    Unknown {
        /// The keys that do not count, because their secrets were lost with a vault key.
        lost: Vec<ApiKeyId>,
    },
}

/// A partial change of an API key; `None` keeps the field.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct KeyUpdate {
    /// A label for people.
    pub description: Option<Box<str>>,
    /// Bounds the grants of its tokens.
    pub role: Option<Role>,
    /// Limits of its calls, requests and connections.
    pub limits: KeyLimitsUpdate,
    /// `Some(None)` removes the expiry.
    pub expires_at: Option<Option<Timestamp>>,
    /// Marks the key to sign callbacks, media streams and webhooks.
    pub signs: Option<bool>,
    /// Lets the key act in every project.
    pub all_projects: Option<bool>,
}

/// A partial change of [`KeyLimits`]; `None` keeps the limit, and 0 removes it.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct KeyLimitsUpdate {
    /// Replaces all destinations.
    pub destinations: Option<AllowedDestinations>,
    /// Replaces all trunks.
    pub trunks: Option<Vec<String>>,
    /// Refuses the key's changes.
    pub denies_changes: Option<bool>,
    /// Keeps the key from the calls of others.
    pub own_calls_only: Option<bool>,
    /// Calls that begin in a day.
    pub calls_per_day: Option<u32>,
    /// Minutes of all calls in a day.
    pub minutes_per_day: Option<u32>,
    /// Calls that ring or talk.
    pub concurrent_calls: Option<u32>,
    /// Calls that begin in a second.
    pub calls_per_second: Option<u32>,
    /// Requests to each node.
    pub requests_per_second: Option<u32>,
    /// Connections to each node.
    pub connections: Option<u32>,
}

impl KeyUpdate {
    /// The settings after this change.
    #[must_use]
    pub fn applied_to(&self, stored: &ApiKeySpec) -> ApiKeySpec {
        let mut spec = stored.clone();
        set(&mut spec.description, self.description.as_ref());
        set(&mut spec.role, self.role.as_ref());
        set(&mut spec.expires_at, self.expires_at.as_ref());
        set(&mut spec.signs, self.signs.as_ref());
        set(&mut spec.all_projects, self.all_projects.as_ref());
        self.limits.apply_to(&mut spec.limits);
        spec
    }
}

impl KeyLimitsUpdate {
    fn apply_to(&self, limits: &mut KeyLimits) {
        set(&mut limits.usage.destinations, self.destinations.as_ref());
        set(&mut limits.trunks, self.trunks.as_ref());
        set(&mut limits.denies_changes, self.denies_changes.as_ref());
        set(&mut limits.own_calls_only, self.own_calls_only.as_ref());
        set(
            &mut limits.requests_per_second,
            self.requests_per_second.as_ref(),
        );
        set(&mut limits.connections, self.connections.as_ref());
        let quota = &mut limits.usage.quota;
        set(&mut quota.calls_per_day, self.calls_per_day.as_ref());
        set(&mut quota.minutes_per_day, self.minutes_per_day.as_ref());
        set(&mut quota.concurrent_calls, self.concurrent_calls.as_ref());
        set(&mut quota.calls_per_second, self.calls_per_second.as_ref());
    }
}
