//! Verifies and signs the tokens of LiveKit's API with the API keys.

use std::collections::{BTreeSet, HashMap};
use std::sync::{Arc, Mutex, MutexGuard};

use jsonwebtoken::get_current_timestamp;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use tandem_control_plane::StoredKeys;
use tandem_model::Role;
use tandem_signing::Unsigned;
use tandem_tasks::lock;

use super::caller::{Caller, TokenClaims};
use crate::jwt::{LEEWAY_S, token, unverified};
use crate::keys::{KeyRing, KeyUseError, Proof};

/// The most cached tokens: enough for some hundred clients that each reuse one token. A full cache is cleared.
const MAX_CACHED_TOKENS: usize = 1_024;
/// The longest cached token, in bytes. Usual tokens have some hundred.
const MAX_CACHED_TOKEN_LEN: usize = 2 << 10;

/// API keys and their secrets.
#[derive(Clone)]
pub struct Keys {
    ring: KeyRing,
    /// Cache of verified tokens.
    verified: Arc<Mutex<HashMap<Box<str>, Caller>>>,
}

impl Keys {
    /// Takes the configured pairs of API key and secret.
    #[must_use]
    pub fn new(secrets: impl IntoIterator<Item = (String, String)>) -> Self {
        Self {
            ring: KeyRing::new(secrets),
            verified: Arc::default(),
        }
    }

    /// Adds the keys that were created through the API, and are stored in the replicated log.
    #[must_use]
    pub fn with_store(self, stored: StoredKeys) -> Self {
        Self {
            ring: self.ring.with_store(stored),
            ..self
        }
    }

    /// See [`KeyRing::with_voter_keys`].
    #[must_use]
    pub fn with_voter_keys(self, names: BTreeSet<String>) -> Self {
        Self {
            ring: self.ring.with_voter_keys(names),
            ..self
        }
    }

    /// The keys themselves.
    #[must_use]
    pub fn ring(&self) -> &KeyRing {
        &self.ring
    }

    /// Authenticates by an `Authorization` value, or by an `access_token` if that is empty. Without a token the caller
    /// has no grants.
    ///
    /// # Errors
    /// The text of the 401 response, which is not a Twirp error.
    pub fn caller(&self, authorization: &str, access_token: &str) -> Result<Caller, String> {
        let token = token(authorization, access_token)?;
        if token.is_empty() {
            return Ok(Caller::default());
        }
        // The key of the cache is the whole token with its signature, so a hit proves as much as a verification.
        if let Some(caller) = self.cached(token) {
            return Ok(caller.with_projects_of(&self.ring));
        }
        let caller = self.verify(token)?;
        // The voters may change the secret of their key while this node runs.
        if token.len() <= MAX_CACHED_TOKEN_LEN && !self.ring.is_voter_key(caller.key()) {
            let mut cached = self.lock();
            if cached.len() >= MAX_CACHED_TOKENS {
                cached.clear();
            }
            cached.insert(token.into(), caller.clone());
        }
        Ok(caller.with_projects_of(&self.ring))
    }

    /// Authenticates by the secret of a key itself. The caller may place calls.
    ///
    /// # Errors
    /// [`KeyUseError::Unknown`] also for a wrong secret.
    pub fn caller_by_secret(&self, key: &str, secret: &str) -> Result<Caller, KeyUseError> {
        let role = self.ring.role(key);
        // A revoked key has no secret left to compare.
        if role != Err(KeyUseError::Revoked)
            && !self.ring.proves(key, &Proof::Secret(secret.to_owned()))
        {
            return Err(KeyUseError::Unknown);
        }
        Ok(Caller::of_secret(key.to_owned(), role?).with_projects_of(&self.ring))
    }

    /// The role of a key; `None` for an unknown, expired or revoked one.
    #[must_use]
    pub fn role(&self, key: &str) -> Option<Role> {
        self.ring.role(key).ok()
    }

    /// The claims of a token, which is passed as to [`Self::caller`]; `None` without one.
    ///
    /// # Errors
    /// The text of the 401 response.
    pub fn claims<T: DeserializeOwned>(
        &self,
        authorization: &str,
        access_token: &str,
    ) -> Result<Option<T>, String> {
        let token = token(authorization, access_token)?;
        if token.is_empty() {
            return Ok(None);
        }
        let issuer: Issuer = unverified(token)?;
        self.ring.role(&issuer.iss)?;
        self.ring.verify(&issuer.iss, token).map(Some)
    }

    /// The API key that a token names, and the token. It is passed as to [`Self::caller`], and is not verified.
    #[must_use]
    pub fn proof(authorization: &str, access_token: &str) -> Option<(String, Proof)> {
        let token = token(authorization, access_token).ok()?;
        let issuer: Issuer = unverified(token).ok()?;
        Some((issuer.iss, Proof::Token(token.to_owned())))
    }

    /// Whether one of the keys has signed a token. The token is passed as to [`Self::caller`], and may still be
    /// invalid.
    pub fn has_signed(&self, authorization: &str, access_token: &str) -> bool {
        let token = token(authorization, access_token).unwrap_or_default();
        let issuer = unverified::<Issuer>(token);
        issuer.is_ok_and(|issuer| self.ring.may_have_signed(&issuer.iss, token))
    }

    /// Signs claims with the key that `iss` names; `None` unless that is active, and this node has its secret.
    pub fn sign(&self, claims: &impl Serialize) -> Option<String> {
        let (issuer, token) = unsigned(claims)?;
        self.ring.sign(&issuer, &token)
    }

    /// Like [`Self::sign`], but a gateway asks a voter to sign for an editor or admin. It signs only tokens for rooms.
    pub async fn sign_anywhere(&self, claims: &impl Serialize) -> Option<String> {
        let (issuer, token) = unsigned(claims)?;
        self.ring.sign_anywhere(&issuer, &token).await
    }

    /// The caller of a cached token that has not expired, and whose key is as it was. `nbf` was checked before it was
    /// cached.
    fn cached(&self, token: &str) -> Option<Caller> {
        let caller = self.lock().get(token)?.clone();
        let is_valid = get_current_timestamp() <= caller.expires?.saturating_add(LEEWAY_S);
        // The role is looked up at each hit. Clearing the cache when a key changes would race with verifications that
        // are under way.
        (is_valid && self.role(caller.key()) == Some(caller.role())).then_some(caller)
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<Box<str>, Caller>> {
        lock(&self.verified)
    }

    fn verify(&self, token: &str) -> Result<Caller, String> {
        let issuer: Issuer = unverified(token)?;
        let role = self.ring.role(&issuer.iss)?;
        let claims: TokenClaims = self.ring.verify(&issuer.iss, token)?;
        Ok(Caller::of_token(issuer.iss, role, claims).with_token(token))
    }
}

#[derive(Deserialize)]
struct Issuer {
    #[serde(default)]
    iss: String,
}

/// The issuer of claims, and the token to sign.
fn unsigned(claims: &impl Serialize) -> Option<(String, Unsigned)> {
    let claims = serde_json::to_value(claims).expect("claims have a JSON form");
    Some((
        claims.get("iss")?.as_str()?.to_owned(),
        Unsigned::Token(claims),
    ))
}

#[cfg(test)]
mod tests;
