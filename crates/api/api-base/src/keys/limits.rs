//! Finds the limits of an API key.
//!
//! A key *of the log*, or *stored* key, is created through the API and replicated to all nodes. A *configured* key is
//! in the configuration file of one node.

use std::collections::BTreeMap;
use std::sync::Arc;

use tandem_control_plane::StoredKeys;
use tandem_model::{KeyLimits, ProjectId};

/// The limits of the keys of all APIs.
#[derive(Clone)]
pub struct LimitsByKey {
    configured: Arc<BTreeMap<String, KeyLimits>>,
    stored: StoredKeys,
}

impl LimitsByKey {
    /// `configured` has an entry for every key of the configuration.
    #[must_use]
    pub fn new(configured: BTreeMap<String, KeyLimits>, stored: StoredKeys) -> Self {
        Self {
            configured: Arc::new(configured),
            stored,
        }
    }

    /// Reads a part of a key's limits; `None` if this node does not know the key.
    pub fn read<T>(&self, key: &str, part: impl FnOnce(&KeyLimits) -> T) -> Option<T> {
        match self.stored.get(key) {
            Some(stored) => Some(part(&stored.spec.limits)),
            None => self.configured.get(key).map(part),
        }
    }

    /// The limits of a key. An unknown key has none.
    #[must_use]
    pub fn of(&self, key: &str) -> KeyLimits {
        self.read(key, Clone::clone).unwrap_or_default()
    }

    /// The keys of the configuration.
    #[must_use]
    pub fn configured(&self) -> &BTreeMap<String, KeyLimits> {
        &self.configured
    }

    /// All keys that are not revoked.
    #[must_use]
    pub fn all(&self, project: ProjectId) -> BTreeMap<String, KeyLimits> {
        let mut all = BTreeMap::clone(&self.configured);
        all.retain(|_, _| project.is_default());
        for key in self
            .stored
            .all()
            .of_project(project)
            .filter(|key| !key.is_revoked())
        {
            all.insert(key.id.to_string(), key.spec.limits.clone());
        }
        all
    }
}
