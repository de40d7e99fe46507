//! The API keys that are stored in the replicated log, unlike those in a node's configuration: their state, events and
//! commands.

mod command;

use std::collections::BTreeMap;
use std::sync::Arc;

use imbl::OrdMap;
use tandem_model::{ApiKey, ApiKeyId, ApiKeySpec, ProjectId, Timestamp};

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
pub struct ApiKeys {
    by_project: Arc<OrdMap<ProjectId, Arc<KeysById>>>,
}

type KeysById = BTreeMap<ApiKeyId, Arc<ApiKey>>;

impl ApiKeys {
    /// The reason for rejecting a command that needs an admin, or one of the default project.
    pub const ADMIN_ONLY: &str = "admin-only";
    /// The most keys of the default project that are not revoked.
    pub const MAX: usize = 1_000;
    /// The same for each other project.
    pub const MAX_OF_PROJECT: usize = 100;
    /// The most revoked keys of a project that are remembered, so that their users learn the cause. A forgotten key is just as invalid.
    pub const MAX_REVOKED: usize = 1_000;

    /// The key with this id, in any state.
    #[must_use]
    pub fn get(&self, id: &str) -> Option<&Arc<ApiKey>> {
        self.by_project.get(&ApiKeyId::project_of(id))?.get(id)
    }

    /// Whether this key was revoked together with its calls and recordings.
    #[must_use]
    pub fn ends_calls_of(&self, id: &str) -> bool {
        self.get(id).is_some_and(|key| key.ends_calls)
    }

    /// The keys of all projects in all states, by project and id.
    pub fn iter(&self) -> impl Iterator<Item = &Arc<ApiKey>> {
        self.by_project.values().flat_map(|keys| keys.values())
    }

    /// The keys of one project in all states, by ascending id.
    pub fn of_project(&self, project: ProjectId) -> impl Iterator<Item = &Arc<ApiKey>> + Clone {
        self.by_project
            .get(&project)
            .into_iter()
            .flat_map(|keys| keys.values())
    }

    /// Whether `other` is a clone of these keys that no event has changed. This takes constant time.
    #[must_use]
    pub fn is_clone_of(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.by_project, &other.by_project)
    }

    /// Clears the descriptions and limits of the keys that were revoked by this time.
    pub(crate) fn forget_revoked(&mut self, until: Timestamp) {
        for key in self.clone().iter() {
            let spec = ApiKeySpec::new(key.spec.role, "");
            if key.is_revoked() && key.stamps.updated_at <= until && key.spec != spec {
                self.fold(&KeyEvent::Revoked(Arc::new(ApiKey {
                    spec,
                    ..ApiKey::clone(key)
                })));
            }
        }
    }

    pub(crate) fn fold(&mut self, event: &KeyEvent) {
        let key = event.key();
        let keys = Arc::make_mut(&mut self.by_project)
            .entry(key.id.project())
            .or_default();
        let keys = Arc::make_mut(keys);
        keys.insert(key.id.clone(), Arc::clone(key));
        if key.is_revoked()
            && let Some(oldest) = surplus_revoked(keys)
        {
            keys.remove(&oldest);
        }
    }
}

/// The key that was revoked first, if too many are remembered.
fn surplus_revoked(keys: &KeysById) -> Option<ApiKeyId> {
    let revoked = keys.values().filter(|key| key.is_revoked());
    if revoked.clone().count() <= ApiKeys::MAX_REVOKED {
        return None;
    }
    let oldest = revoked.min_by_key(|key| key.stamps.updated_at)?;
    Some(oldest.id.clone())
}
