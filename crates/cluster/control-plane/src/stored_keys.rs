//! The API keys of the last applied revision, with their secrets.

use std::cmp::Reverse;
use std::fmt;
use std::sync::Arc;

use rand::distr::{Alphanumeric, SampleString as _};
use tandem_catalog::ApiKeys;
use tandem_model::{ApiKey, KeyState, Role, SigningKey, SigningKeyStore};
use tokio::sync::watch;

use crate::Vault;

/// Letters and digits in a secret. They have 256 bits, the size of the hash in HS256 (RFC 7518 §3.2).
const SECRET_LEN: usize = 43;

/// The API keys of the log. Each method reads the last applied revision, so no copy can become outdated.
#[derive(Clone)]
pub struct StoredKeys {
    keys: watch::Receiver<ApiKeys>,
    vault: Vault,
}

impl StoredKeys {
    pub(crate) fn new(keys: watch::Receiver<ApiKeys>, vault: Vault) -> Self {
        Self { keys, vault }
    }

    /// A random secret for a new key.
    #[must_use]
    pub fn new_secret() -> String {
        Alphanumeric.sample_string(&mut rand::rng(), SECRET_LEN)
    }

    /// The keys in all states.
    #[must_use]
    pub fn all(&self) -> ApiKeys {
        self.keys.borrow().clone()
    }

    /// The key with this id, in any state.
    #[must_use]
    pub fn get(&self, id: &str) -> Option<Arc<ApiKey>> {
        self.keys.borrow().get(id).cloned()
    }

    /// A key with its secret. `None` if it is revoked, or if this node lacks the vault key that has sealed it.
    #[must_use]
    pub fn open(&self, key: &ApiKey) -> Option<SigningKey> {
        let secret = self.vault.open_api_secret(key.secret.as_ref()?).ok()?;
        Some(SigningKey::new(key.id.as_str(), &secret))
    }

    /// Waits for a change of any key that this handle has not yet waited for. After the log has closed, it waits for ever.
    pub async fn changed(&mut self) {
        if self.keys.changed().await.is_err() {
            std::future::pending().await
        }
    }
}

impl SigningKeyStore for StoredKeys {
    fn has_ended(&self, name: &str) -> bool {
        self.get(name).is_some_and(|key| !is_active(&key))
    }

    fn named(&self, name: &str) -> Option<SigningKey> {
        let key = self.get(name).filter(|key| is_active(key))?;
        self.open(&key)
    }

    fn marked(&self) -> Option<SigningKey> {
        let all = self.all();
        let mut marked: Vec<_> = all
            .iter()
            .filter(|key| key.spec.signs && is_active(key))
            .collect();
        marked.sort_by_key(|key| Reverse(key.stamps.created_at));
        marked.into_iter().find_map(|key| self.open(key))
    }

    fn oldest(&self) -> Option<SigningKey> {
        let all = self.all();
        let now = tandem_telemetry::now();
        let mut active: Vec<_> = all
            .iter()
            .filter(|key| key.state(now) == KeyState::Active)
            .collect();
        // Viewers' keys come last. Whoever has the chosen key can forge the requests that are signed with it, and a
        // viewer should change nothing.
        active.sort_by_key(|key| (key.spec.role == Role::Viewer, key.stamps.created_at));
        // The secrets of the oldest keys may have been lost with a vault key.
        active.into_iter().find_map(|key| self.open(key))
    }
}

fn is_active(key: &ApiKey) -> bool {
    key.state(tandem_telemetry::now()) == KeyState::Active
}

impl fmt::Debug for StoredKeys {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("StoredKeys").finish_non_exhaustive()
    }
}
