//! The API keys of the last applied revision, with their secrets.

use std::cmp::Reverse;
use std::fmt;
use std::sync::Arc;

use futures::future::BoxFuture;
use rand::distr::{Alphanumeric, SampleString as _};
use tandem_catalog::ApiKeys;
use tandem_model::{ApiKey, ApiKeyForm, KeyState, ProjectId, Role, SigningKey};
use tandem_signing::{SigningKeyStore, Unsigned};
use tandem_wire::internal::sign_request::Content;
use tandem_wire::internal::{SignRequest, VerifyProofRequest};
use tokio::sync::watch;

use crate::Vault;

/// Letters and digits in a secret. They have 256 bits, the size of the hash in HS256 (RFC 7518 §3.2).
const SECRET_LEN: usize = 43;
/// Twilio's runtime for Functions rejects an auth token of any other length. These have 190 bits.
const TWILIO_SECRET_LEN: usize = 32;

/// Uses the secrets that only other nodes have. A request gives `None` if no voter answers it.
pub(crate) trait RemoteSecrets: Send + Sync {
    /// Whether this node has fewer secrets and rights than a voter.
    fn is_gateway(&self) -> bool;
    fn verify(&self, request: VerifyProofRequest) -> BoxFuture<'_, Option<bool>>;
    fn sign(&self, request: SignRequest) -> BoxFuture<'_, Option<String>>;
}

/// The API keys of the log. Each method reads the last applied revision, so no copy can become outdated.
#[derive(Clone)]
pub struct StoredKeys {
    keys: watch::Receiver<ApiKeys>,
    vault: Vault,
    voters: Arc<dyn RemoteSecrets>,
}

impl StoredKeys {
    pub(crate) fn new(
        keys: watch::Receiver<ApiKeys>,
        vault: Vault,
        voters: Arc<dyn RemoteSecrets>,
    ) -> Self {
        Self {
            keys,
            vault,
            voters,
        }
    }

    /// A random secret for a new key.
    #[must_use]
    pub fn new_secret(form: ApiKeyForm) -> String {
        let len = match form {
            ApiKeyForm::LiveKit => SECRET_LEN,
            ApiKeyForm::Twilio => TWILIO_SECRET_LEN,
        };
        Alphanumeric.sample_string(&mut rand::rng(), len)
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

    /// Whether this node has fewer secrets and rights than a voter.
    #[must_use]
    pub fn is_at_gateway(&self) -> bool {
        self.voters.is_gateway()
    }

    /// Whether this node must ask a voter to verify and to sign for a key.
    #[must_use]
    pub fn needs_voter(&self, key: &ApiKey) -> bool {
        key.secret.as_ref().is_some_and(Vault::is_sealed_for_voters) && self.is_at_gateway()
    }

    /// Whether a voter finds a client's proof genuine; `None` if none answers.
    pub async fn verify_at_voter(&self, request: VerifyProofRequest) -> Option<bool> {
        self.voters.verify(request).await
    }

    /// The first key that can sign. The secrets of old keys may have been lost with a vault key.
    fn first_signer(&self, keys: &[&Arc<ApiKey>]) -> Option<String> {
        keys.iter()
            .map(|key| key.id.as_str())
            .find(|name| self.can_sign(name))
            .map(str::to_owned)
    }

    /// Waits for a change of any key that this handle has not yet waited for. After the log has closed, it waits for ever.
    pub async fn changed(&mut self) {
        if self.keys.changed().await.is_err() {
            std::future::pending().await
        }
    }
}

impl SigningKeyStore for StoredKeys {
    fn has_ended(&self, name: &str, least: Role) -> bool {
        self.get(name)
            .is_some_and(|key| !key.may_act_as(least, tandem_telemetry::now()))
    }

    fn named(&self, name: &str) -> Option<SigningKey> {
        self.open(&*self.get(name)?)
    }

    fn can_sign(&self, name: &str) -> bool {
        self.get(name).is_some_and(|key| {
            is_active(&key) && (self.needs_voter(&key) || self.open(&key).is_some())
        })
    }

    fn marked(&self, project: ProjectId) -> Option<String> {
        let all = self.all();
        let mut marked: Vec<_> = all
            .of_project(project)
            .filter(|key| key.spec.signs)
            .collect();
        marked.sort_by_key(|key| Reverse(key.stamps.created_at));
        self.first_signer(&marked)
    }

    fn oldest(&self, project: ProjectId) -> Option<String> {
        let all = self.all();
        let mut keys: Vec<_> = all.of_project(project).collect();
        // Viewers' keys come last. Whoever has the chosen key can forge the requests that are signed with it, and a
        // viewer should change nothing.
        keys.sort_by_key(|key| (key.spec.role == Role::Viewer, key.stamps.created_at));
        self.first_signer(&keys)
    }

    fn sign_at_voter<'a>(
        &'a self,
        name: &'a str,
        unsigned: &'a Unsigned,
    ) -> BoxFuture<'a, Option<String>> {
        let content = match unsigned {
            Unsigned::Form(text) => Content::Form(text.clone()),
            Unsigned::Token(claims) => Content::Claims(claims.to_string()),
        };
        self.voters.sign(SignRequest {
            key: name.to_owned(),
            content: Some(content),
        })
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
