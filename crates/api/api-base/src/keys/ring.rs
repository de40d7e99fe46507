//! Finds the secret and the role of an API key.
//!
//! A key *of the log*, or *stored* key, is created through the API and replicated to all nodes. A *configured* key is
//! in the configuration file of one node.

use std::collections::BTreeMap;
use std::sync::Arc;

use jsonwebtoken::DecodingKey;
use tandem_control_plane::StoredKeys;
use tandem_model::{ApiKey, KeyState, Role, SigningKey};

use crate::{ApiError, Code};

/// Why an API key cannot be used.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum KeyUseError {
    /// LiveKit's text, which programs compare.
    #[error("invalid API key")]
    Unknown,
    #[error("invalid API key: it has expired, so use another one")]
    Expired,
    #[error("invalid API key: it is revoked, so use another one")]
    Revoked,
    /// Only for a request or connection that began with a higher role.
    #[error("the role of the API key was lowered")]
    Demoted,
}

impl KeyUseError {
    /// Checks that a key of the log is active, and has at least this role.
    pub(super) fn check(key: &ApiKey, least: Role) -> Result<(), Self> {
        match key.state(tandem_telemetry::now()) {
            KeyState::Revoked => Err(Self::Revoked),
            KeyState::Expired => Err(Self::Expired),
            KeyState::Active if key.spec.role < least => Err(Self::Demoted),
            KeyState::Active => Ok(()),
        }
    }
}

impl From<KeyUseError> for String {
    fn from(fault: KeyUseError) -> Self {
        fault.to_string()
    }
}

impl From<KeyUseError> for ApiError {
    fn from(fault: KeyUseError) -> Self {
        Self::new(Code::Unauthenticated, fault.to_string())
    }
}

/// The configured keys of one API, and the keys of the log, which all APIs share.
///
/// The log is asked first, so that a copy of one of its keys in the configuration does not outlive a revocation.
#[derive(Clone)]
pub struct KeyRing {
    configured: Arc<BTreeMap<String, SigningKey>>,
    stored: Option<StoredKeys>,
}

impl KeyRing {
    /// Takes the configured pairs of API key and secret.
    #[must_use]
    pub fn new(secrets: impl IntoIterator<Item = (String, String)>) -> Self {
        let mut configured = BTreeMap::new();
        for (name, secret) in secrets {
            let key = SigningKey::new(&name, &secret);
            configured.insert(name, key);
        }
        Self {
            configured: Arc::new(configured),
            stored: None,
        }
    }

    /// Adds the keys of the log.
    #[must_use]
    pub fn with_store(self, stored: StoredKeys) -> Self {
        Self {
            stored: Some(stored),
            ..self
        }
    }

    /// The keys of the configuration, by ascending name.
    pub fn configured(&self) -> impl Iterator<Item = &SigningKey> {
        self.configured.values()
    }

    /// Whether the configuration has this key.
    #[must_use]
    pub fn is_configured(&self, name: &str) -> bool {
        self.configured.contains_key(name)
    }

    /// The role of a key. The keys of the configuration are the operator's, and have the role admin.
    ///
    /// # Errors
    /// The key is unknown, expired or revoked.
    pub fn role(&self, name: &str) -> Result<Role, KeyUseError> {
        match self.stored_key(name) {
            Some(key) => KeyUseError::check(&key, Role::Viewer).map(|()| key.spec.role),
            None if self.is_configured(name) => Ok(Role::Admin),
            None => Err(KeyUseError::Unknown),
        }
    }

    /// Checks a key that another node has accepted with this role. That node may lack a change that this one has.
    ///
    /// # Errors
    /// The key is expired, revoked or demoted. An unknown key passes: it may be in that node's configuration.
    pub fn check_accepted(&self, name: &str, role: Role) -> Result<(), KeyUseError> {
        let key = self.stored_key(name);
        key.map_or(Ok(()), |key| KeyUseError::check(&key, role))
    }

    /// The secret of a key, to verify its tokens. Ask [`Self::role`] whether the key has expired.
    ///
    /// # Errors
    /// The key is unknown or revoked.
    pub fn decoding_key(&self, name: &str) -> Result<DecodingKey, KeyUseError> {
        let key = self.open(name)?;
        // This fails only for an empty secret, which no key has.
        DecodingKey::from_secret(key.secret().as_bytes()).map_err(|_| KeyUseError::Unknown)
    }

    /// Whether a token that names this key should not count as a guess at its secret: its signature is right, or the
    /// key is revoked. A revoked key has no secret left to guess, and its users must not get their address locked out.
    pub fn may_have_signed(
        &self,
        name: &str,
        is_signed_by: impl FnOnce(&DecodingKey) -> bool,
    ) -> bool {
        match self.decoding_key(name) {
            Ok(key) => is_signed_by(&key),
            Err(fault) => fault == KeyUseError::Revoked,
        }
    }

    /// The key with its secret in clear text, even if it has expired.
    pub(crate) fn open(&self, name: &str) -> Result<SigningKey, KeyUseError> {
        let opened = match self.stored_key(name) {
            Some(key) if key.is_revoked() => return Err(KeyUseError::Revoked),
            Some(key) => self.stored.as_ref().and_then(|stored| stored.open(&key)),
            None => self.configured.get(name).cloned(),
        };
        opened.ok_or(KeyUseError::Unknown)
    }

    fn stored_key(&self, name: &str) -> Option<Arc<ApiKey>> {
        self.stored.as_ref()?.get(name)
    }
}
