//! The API keys that are stored in the replicated log, unlike those in a node's configuration: their state, events and
//! commands.

mod command;

use std::collections::BTreeMap;
use std::sync::Arc;

use tandem_model::{ApiKey, ApiKeyId, ApiKeySpec};

pub use command::{KeyCommand, KeyLimitsUpdate, KeyUpdate, OperatorKey, RunningCalls};

/// A change of one API key, with its new state.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum KeyEvent {
    /// A key was created. Snapshots have all keys in this form, also revoked ones.
    Created(Arc<ApiKey>),
    /// The settings of a key were changed.
    Updated {
        /// The new state.
        key: Arc<ApiKey>,
        /// The former settings, for the history.
        before: Box<ApiKeySpec>,
    },
    /// A key was revoked.
    Revoked(Arc<ApiKey>),
}

impl KeyEvent {
    /// The key after the event.
    #[must_use]
    pub fn key(&self) -> &Arc<ApiKey> {
        match self {
            Self::Created(key) | Self::Updated { key, .. } | Self::Revoked(key) => key,
        }
    }
}

/// All API keys at one revision. Cloning it is cheap.
#[derive(Clone, Default, Debug)]
pub struct ApiKeys(Arc<BTreeMap<ApiKeyId, Arc<ApiKey>>>);

impl ApiKeys {
    /// The most keys that are not revoked.
    pub const MAX: usize = 1_000;
    /// The most revoked keys that are remembered, so that their users learn the cause. A forgotten key is just as invalid.
    pub const MAX_REVOKED: usize = 1_000;

    /// The key with this id, in any state.
    #[must_use]
    pub fn get(&self, id: &str) -> Option<&Arc<ApiKey>> {
        self.0.get(id)
    }

    /// Whether this key was revoked together with its calls and recordings.
    #[must_use]
    pub fn ends_calls_of(&self, id: &str) -> bool {
        self.get(id).is_some_and(|key| key.ends_calls)
    }

    /// The keys in all states, by ascending id.
    pub fn iter(&self) -> impl Iterator<Item = &Arc<ApiKey>> + Clone {
        self.0.values()
    }

    /// Whether `other` is a clone of these keys that no event has changed. This takes constant time.
    #[must_use]
    pub fn is_clone_of(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
    }

    pub(crate) fn fold(&mut self, event: &KeyEvent) {
        let key = event.key();
        Arc::make_mut(&mut self.0).insert(key.id.clone(), Arc::clone(key));
        if key.is_revoked()
            && let Some(oldest) = self.surplus_revoked()
        {
            Arc::make_mut(&mut self.0).remove(&oldest);
        }
    }

    /// The key that was revoked first, if too many are remembered.
    fn surplus_revoked(&self) -> Option<ApiKeyId> {
        let revoked = self.iter().filter(|key| key.is_revoked());
        if revoked.clone().count() <= Self::MAX_REVOKED {
            return None;
        }
        let oldest = revoked.min_by_key(|key| key.stamps.updated_at)?;
        Some(oldest.id.clone())
    }
}
