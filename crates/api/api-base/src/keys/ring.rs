//! Finds the secret and the role of an API key.
//!
//! A key *of the log*, or *stored* key, is created through the API and replicated to all nodes. A *configured* key is
//! in the configuration file of one node. A gateway can accept the configured keys of the voters by name, without their secrets.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};
use std::time::Instant;

use jsonwebtoken::DecodingKey;
use ring::digest::{SHA256, digest};
use serde::de::DeserializeOwned;
use tandem_control_plane::StoredKeys;
use tandem_model::{ApiKey, KeyState, ProjectId, Role, SigningKey};
use tandem_signing::{SigningKeyStore, Unsigned};
use tandem_tasks::lock;
use tandem_wire::internal::VerifyProofRequest;
use tandem_wire::internal::verify_proof_request::Proof;

use super::confirmations::Confirmations;
use crate::jwt::{is_signed_by, verified, verified_by_voter};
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
    /// Only for a request or stream that began while the key acted in all projects.
    #[error("the API key no longer acts in all projects")]
    Confined,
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
    voter_keys: Arc<BTreeSet<String>>,
    stored: Option<StoredKeys>,
    confirmations: Arc<Mutex<Confirmations>>,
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
            voter_keys: Arc::default(),
            stored: None,
            confirmations: Arc::default(),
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

    /// Adds the names of keys in the voters' configuration. A gateway asks a voter to verify and to sign for them.
    #[must_use]
    pub fn with_voter_keys(self, names: BTreeSet<String>) -> Self {
        Self {
            voter_keys: Arc::new(names),
            ..self
        }
    }

    /// The names of [`Self::with_voter_keys`].
    #[must_use]
    pub fn voter_keys(&self) -> &BTreeSet<String> {
        &self.voter_keys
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

    /// The role of a key. The keys of the configuration are the operator's, and have the role admin. At a gateway,
    /// that needs a voter with the same key; until then the key is an application's.
    ///
    /// # Errors
    /// The key is unknown, expired or revoked.
    pub fn role(&self, name: &str) -> Result<Role, KeyUseError> {
        match self.stored_key(name) {
            Some(key) => KeyUseError::check(&key, Role::Viewer).map(|()| key.spec.role),
            None if self.is_voter_key(name) => Ok(Role::Admin),
            None if !self.is_configured(name) => Err(KeyUseError::Unknown),
            None if self.is_at_gateway() && !lock(&self.confirmations).has_key(name) => {
                Ok(Role::Application)
            }
            None => Ok(Role::Admin),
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

    /// Whether a key of the log is marked to act in every project.
    #[must_use]
    pub fn acts_in_all_projects(&self, name: &str) -> bool {
        self.stored_key(name)
            .is_some_and(|key| key.spec.all_projects)
    }

    /// Checks a project in which another node has let a key act. That node may lack a change that this one has.
    ///
    /// # Errors
    /// The key is in the log, and cannot act there.
    pub fn check_project(&self, name: &str, project: ProjectId) -> Result<(), KeyUseError> {
        match self.stored_key(name) {
            Some(key) if key.id.project() != project && !key.acts_in_all_projects() => {
                Err(KeyUseError::Confined)
            }
            Some(_) | None => Ok(()),
        }
    }

    /// Whether this node has fewer secrets and rights than a voter.
    #[must_use]
    pub fn is_at_gateway(&self) -> bool {
        self.stored.as_ref().is_some_and(StoredKeys::is_at_gateway)
    }

    /// At a gateway, gets the voters' answer that the other methods need for a client's proof.
    ///
    /// # Errors
    /// `unavailable` if only voters can check the proof, and none answers.
    pub async fn consult_voters(&self, name: &str, proof: Proof) -> Result<(), ApiError> {
        let Some(stored) = &self.stored else {
            return Ok(());
        };
        let request = proof_of(name, proof.clone());
        if self.needs_voter(name) && !self.is_confirmed(&request) {
            let answer = stored.verify_at_voter(request.clone()).await;
            let is_genuine = answer.ok_or_else(|| no_voter(name))?;
            lock(&self.confirmations).note_proof(&request, is_genuine, Instant::now());
        } else if self.awaits_confirmation(name) && self.proves(name, &proof) {
            let is_confirmed = stored.verify_at_voter(request).await == Some(true);
            tracing::debug!(
                key = name,
                is_confirmed,
                "the voters were asked for a configured key"
            );
            lock(&self.confirmations).note_key(name, is_confirmed, Instant::now());
        }
        Ok(())
    }

    /// Whether a client has the secret of a key. Ask [`Self::role`] whether the key has expired.
    #[must_use]
    pub fn proves(&self, name: &str, proof: &Proof) -> bool {
        if self.needs_voter(name) {
            return lock(&self.confirmations).has_proof(&proof_of(name, proof.clone()));
        }
        // Hashes are compared, so that the time of the comparison reveals nothing about the secret.
        let hash = |secret: &str| digest(&SHA256, secret.as_bytes());
        match proof {
            Proof::Token(token) => self
                .decoding_key(name)
                .is_ok_and(|key| is_signed_by(token, &key)),
            Proof::Secret(secret) => self
                .open(name)
                .is_ok_and(|key| hash(key.secret()).as_ref() == hash(secret).as_ref()),
        }
    }

    /// Verifies the signature and the times of a key's token, and returns its claims.
    ///
    /// # Errors
    /// The text of the 401 response.
    pub fn verify<T: DeserializeOwned>(&self, name: &str, token: &str) -> Result<T, String> {
        if self.needs_voter(name) {
            return verified_by_voter(token, self.proves(name, &Proof::Token(token.to_owned())));
        }
        verified(token, &self.decoding_key(name)?)
    }

    /// `None` unless the key is active, and this node has its secret.
    #[must_use]
    pub fn sign(&self, name: &str, unsigned: &Unsigned) -> Option<String> {
        self.role(name).ok()?;
        unsigned.sign(self.open(name).ok()?.secret())
    }

    /// Like [`Self::sign`], but a voter signs if this node lacks the secret. `None` for a token that may allow changes.
    pub(crate) async fn sign_anywhere(&self, name: &str, unsigned: &Unsigned) -> Option<String> {
        // The claims may come from a gateway, which must not get an admin's token from a voter.
        if unsigned.may_allow_changes() {
            return None;
        }
        if self.needs_voter(name) {
            return self.stored.as_ref()?.sign_at_voter(name, unsigned).await;
        }
        self.sign(name, unsigned)
    }

    /// Whether a token that names this key should not count as a guess at its secret: its signature is right, or the
    /// key is revoked. A revoked key has no secret left to guess, and its users must not get their address locked out.
    #[must_use]
    pub fn may_have_signed(&self, name: &str, token: &str) -> bool {
        self.role(name) == Err(KeyUseError::Revoked)
            || self.proves(name, &Proof::Token(token.to_owned()))
    }

    fn needs_voter(&self, name: &str) -> bool {
        match self.stored.as_ref().zip(self.stored_key(name)) {
            Some((stored, key)) => stored.needs_voter(&key),
            None => self.is_voter_key(name),
        }
    }

    /// The secret of a stored key never changes, so its proofs stay genuine.
    fn is_confirmed(&self, request: &VerifyProofRequest) -> bool {
        if self.stored_key(&request.key).is_some() {
            return lock(&self.confirmations).has_proof(request);
        }
        lock(&self.confirmations).has_recent_proof(request, Instant::now())
    }

    /// Whether this gateway knows the key only by its name in [`Self::with_voter_keys`].
    pub(crate) fn is_voter_key(&self, name: &str) -> bool {
        self.voter_keys.contains(name) && !self.is_configured(name) && self.is_at_gateway()
    }

    fn awaits_confirmation(&self, name: &str) -> bool {
        self.is_configured(name)
            && self.stored_key(name).is_none()
            && lock(&self.confirmations).should_ask_for_key(name, Instant::now())
    }

    fn decoding_key(&self, name: &str) -> Result<DecodingKey, KeyUseError> {
        let key = self.open(name)?;
        // This fails only for an empty secret, which no key has.
        DecodingKey::from_secret(key.secret().as_bytes()).map_err(|_| KeyUseError::Unknown)
    }

    /// The key with its secret in clear text, even if it has expired.
    fn open(&self, name: &str) -> Result<SigningKey, KeyUseError> {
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

fn proof_of(name: &str, proof: Proof) -> VerifyProofRequest {
    VerifyProofRequest {
        key: name.to_owned(),
        proof: Some(proof),
    }
}

fn no_voter(name: &str) -> ApiError {
    let text = format!(
        "only voters can verify the API key {name}, and none answers this gateway: try another node, or create a key with the role application"
    );
    ApiError::new(Code::Unavailable, text).with("reason", "no-voter")
}
