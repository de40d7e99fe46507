//! API keys, and the verification of their tokens.

use std::collections::{BTreeMap, HashMap};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use jsonwebtoken::{
    Algorithm, DecodingKey, EncodingKey, Header, Validation, decode, encode, get_current_timestamp,
};
use ring::digest::{Digest, SHA256, digest};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use tandem_model::Role;

use super::caller::{Caller, LEEWAY_S, TokenClaims};

/// The longest token, in octets.
const MAX_TOKEN_LEN: usize = 16 << 10;

/// The most cached tokens: enough for some hundred clients that each reuse one token. A full cache is cleared.
const MAX_CACHED_TOKENS: usize = 1_024;
/// The longest cached token, in octets. Usual tokens have some hundred.
const MAX_CACHED_TOKEN_LEN: usize = 2 << 10;

/// API keys and their secrets.
#[derive(Clone)]
pub struct Keys(Arc<Ring>);

struct Ring {
    key_by_name: BTreeMap<String, DecodingKey>,
    /// The same secrets, to sign tokens for clients.
    signing_key_by_name: BTreeMap<String, EncodingKey>,
    /// Their hashes, so that the time of a comparison reveals nothing about a secret.
    digest_by_name: BTreeMap<String, Digest>,
    /// Cache of verified tokens.
    verified: Mutex<HashMap<Box<str>, Caller>>,
}

impl Keys {
    /// Takes pairs of API key and secret.
    #[must_use]
    pub fn new(secrets: impl IntoIterator<Item = (String, String)>) -> Self {
        let mut key_by_name = BTreeMap::new();
        let mut signing_key_by_name = BTreeMap::new();
        let mut digest_by_name = BTreeMap::new();
        for (name, secret) in secrets {
            digest_by_name.insert(name.clone(), digest(&SHA256, secret.as_bytes()));
            key_by_name.insert(name.clone(), DecodingKey::from_secret(secret.as_bytes()));
            signing_key_by_name.insert(name, EncodingKey::from_secret(secret.as_bytes()));
        }
        Self(Arc::new(Ring {
            key_by_name,
            signing_key_by_name,
            digest_by_name,
            verified: Mutex::default(),
        }))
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
            return Ok(caller);
        }
        let caller = self.verify(token)?;
        if token.len() <= MAX_CACHED_TOKEN_LEN {
            let mut cached = self.lock();
            if cached.len() >= MAX_CACHED_TOKENS {
                cached.clear();
            }
            cached.insert(token.into(), caller.clone());
        }
        Ok(caller)
    }

    /// Authenticates by the secret of a key itself. The caller may place calls. `None` for a wrong key or secret.
    #[must_use]
    pub fn caller_by_secret(&self, key: &str, secret: &str) -> Option<Caller> {
        // Hashed first, so that an unknown key takes as long as a known one.
        let given = digest(&SHA256, secret.as_bytes());
        let is_right = self.0.digest_by_name.get(key)?.as_ref() == given.as_ref();
        is_right.then(|| Caller::of_secret(key.to_owned(), Role::Admin))
    }

    /// The role of a key; `None` for an unknown one. The keys of the configuration are the operator's.
    #[must_use]
    pub fn role(&self, key: &str) -> Option<Role> {
        self.0.key_by_name.contains_key(key).then_some(Role::Admin)
    }

    /// The claims of a token, which comes as for [`Self::caller`]; `None` without one.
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
        verified(token, self.key(&issuer)?).map(Some)
    }

    /// The API keys, without their secrets.
    pub fn names(&self) -> impl Iterator<Item = &String> {
        self.0.key_by_name.keys()
    }

    /// Whether one of the keys has signed a token, which comes as for [`Self::caller`] and may still be invalid.
    pub fn has_signed(&self, authorization: &str, access_token: &str) -> bool {
        let token = token(authorization, access_token).unwrap_or_default();
        let key = unverified(token).and_then(|issuer| self.key(&issuer));
        key.is_ok_and(|key| is_signed_by(token, key))
    }

    /// Signs claims with the key that `iss` names; `None` if there is none.
    pub fn sign(&self, claims: &impl Serialize) -> Option<String> {
        let claims = serde_json::to_value(claims).expect("claims have a JSON form");
        let issuer = claims.get("iss")?.as_str()?;
        let key = self.0.signing_key_by_name.get(issuer)?;
        encode(&Header::default(), &claims, key).ok()
    }

    fn key(&self, issuer: &Issuer) -> Result<&DecodingKey, String> {
        self.0
            .key_by_name
            .get(&issuer.iss)
            .ok_or_else(|| "invalid API key".to_owned())
    }

    /// The caller of a cached token that has not expired. `nbf` was checked before it was cached.
    fn cached(&self, token: &str) -> Option<Caller> {
        let cached = self.lock();
        let caller = cached.get(token)?;
        let is_valid = get_current_timestamp() <= caller.expires?.saturating_add(LEEWAY_S);
        is_valid.then(|| caller.clone())
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<Box<str>, Caller>> {
        // A panic cannot corrupt the map: at worst one entry is missing.
        let verified = &self.0.verified;
        verified.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn verify(&self, token: &str) -> Result<Caller, String> {
        let issuer: Issuer = unverified(token)?;
        let claims: TokenClaims = verified(token, self.key(&issuer)?)?;
        Ok(Caller::of_token(issuer.iss, Role::Admin, claims))
    }
}

/// The token of a request; empty without one.
fn token<'a>(authorization: &'a str, access_token: &'a str) -> Result<&'a str, String> {
    match authorization {
        "" => Ok(access_token),
        value => value
            .strip_prefix("Bearer ")
            .ok_or_else(|| "invalid authorization header. Must start with Bearer ".to_owned()),
    }
}

const INVALID: &str = "invalid authorization token";

/// Refuses a token with critical header parameters, as none is supported (RFC 7515 §4.1.11).
fn refuse_critical(token: &str) -> Result<(), String> {
    let header = decoded_part(token, 0)?;
    let header: Map<String, Value> =
        serde_json::from_slice(&header).map_err(|_| INVALID.to_owned())?;
    if header.contains_key("crit") {
        return Err(format!(
            "{INVALID}: its header demands extensions (crit), and none is supported"
        ));
    }
    Ok(())
}

/// Reads claims before the signature is checked, to find the API key.
pub fn unverified<T: DeserializeOwned>(token: &str) -> Result<T, String> {
    let payload = decoded_part(token, 1)?;
    serde_json::from_slice(&payload).map_err(|_| INVALID.to_owned())
}

/// Decodes one of the dot-separated parts of a token.
fn decoded_part(token: &str, number: usize) -> Result<Vec<u8>, String> {
    let invalid = || INVALID.to_owned();
    let part = token
        .split('.')
        .nth(number)
        .filter(|_| token.len() <= MAX_TOKEN_LEN)
        .ok_or_else(invalid)?;
    let part = part.trim_end_matches('=');
    URL_SAFE_NO_PAD.decode(part).map_err(|_| invalid())
}

/// Verifies only the signature of a token.
pub fn is_signed_by(token: &str, key: &DecodingKey) -> bool {
    token.rsplit_once('.').is_some_and(|(signed, signature)| {
        jsonwebtoken::crypto::verify(signature, signed.as_bytes(), key, Algorithm::HS256)
            .unwrap_or(false)
    })
}

/// Verifies the signature and times of a token, and returns its claims.
pub fn verified<T: DeserializeOwned>(token: &str, key: &DecodingKey) -> Result<T, String> {
    refuse_critical(token)?;
    // The token must not choose the algorithm (RFC 8725 §3.1).
    let mut validation = Validation::new(Algorithm::HS256);
    validation.leeway = LEEWAY_S;
    validation.validate_nbf = true;
    validation.validate_aud = false;
    validation.set_required_spec_claims(&["exp"]);
    let decoded =
        decode::<T>(token, key, &validation).map_err(|error| format!("{INVALID}: {error}"))?;
    Ok(decoded.claims)
}

#[derive(Deserialize)]
struct Issuer {
    #[serde(default)]
    iss: String,
}

#[cfg(test)]
mod tests;
