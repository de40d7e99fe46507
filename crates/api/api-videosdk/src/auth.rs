//! Authenticates requests by VideoSDK's tokens: JWTs that are signed with the secret of an API key.
//!
//! A key is either in the node's configuration, or stored in the replicated log. This API accepts only *management
//! tokens*, and not those with which a participant joins a room.

use std::collections::BTreeSet;

use serde::Deserialize;
use tandem_api_base::auth::{Caller, unverified};
use tandem_api_base::keys::KeyRing;
use tandem_api_base::{ApiError, Code};
use tandem_control_plane::StoredKeys;

/// The version of management tokens; the claim may be absent.
const VERSION: u64 = 2;
/// The role of management tokens; the claim may be absent.
const MANAGEMENT: &str = "crawler";
/// Management tokens need one of these permissions.
const PERMISSIONS: [&str; 2] = ["allow_join", "allow_mod"];

/// API keys and secrets for VideoSDK's API. The keys in the log also serve LiveKit's API, but each API has its own
/// configured keys.
#[derive(Clone)]
pub struct VideoSdkKeys(KeyRing);

#[derive(Deserialize)]
struct Issuer {
    #[serde(default)]
    apikey: String,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Claims {
    #[serde(default)]
    permissions: Vec<String>,
    roles: Option<Vec<String>>,
    version: Option<u64>,
    room_id: Option<String>,
    participant_id: Option<String>,
}

impl VideoSdkKeys {
    /// Takes the configured pairs of API key and secret.
    #[must_use]
    pub fn new(secrets: impl IntoIterator<Item = (String, String)>) -> Self {
        Self(KeyRing::new(secrets))
    }

    /// Adds the keys of the log.
    #[must_use]
    pub fn with_store(self, stored: StoredKeys) -> Self {
        Self(self.0.with_store(stored))
    }

    /// See [`KeyRing::with_voter_keys`].
    #[must_use]
    pub fn with_voter_keys(self, names: BTreeSet<String>) -> Self {
        Self(self.0.with_voter_keys(names))
    }

    /// The keys themselves.
    #[must_use]
    pub fn ring(&self) -> &KeyRing {
        &self.0
    }

    /// Whether this key exists, and can be used.
    pub(crate) fn has(&self, key: &str) -> bool {
        self.0.role(key).is_ok()
    }

    /// The API key that a token names, which may be forged.
    #[must_use]
    pub fn named_by(token: &str) -> Option<String> {
        unverified(token).ok().map(|issuer: Issuer| issuer.apikey)
    }

    /// Whether one of the keys has signed a token, which may still be invalid.
    pub fn has_signed(&self, token: &str) -> bool {
        let name = Self::named_by(token);
        name.is_some_and(|name| self.0.may_have_signed(&name, token))
    }

    /// Authenticates by an `Authorization` value, which is the token without a prefix.
    ///
    /// # Errors
    /// `unauthenticated` for a missing or invalid token, `permission_denied` for one that is not for management.
    pub fn caller(&self, token: &str) -> Result<Caller, ApiError> {
        let refused = |text: String| ApiError::new(Code::Unauthenticated, text);
        if token.is_empty() {
            return Err(refused(
                "Authorization is missing: send a token without any prefix".to_owned(),
            ));
        }
        // The token names its own key, so that claim must be read before the signature can be checked.
        let issuer: Issuer = unverified(token).map_err(refused)?;
        let role = self.0.role(&issuer.apikey)?;

        let claims: Claims = self.0.verify(&issuer.apikey, token).map_err(refused)?;
        claims.check()?;
        Ok(Caller::of_video_sdk(issuer.apikey, role)
            .with_projects_of(&self.0)
            .with_token(token))
    }
}

impl Claims {
    fn check(&self) -> Result<(), ApiError> {
        let denied = |text: &str| Err(ApiError::new(Code::PermissionDenied, text));
        if self.version.is_some_and(|version| version != VERSION) {
            return denied("version must be 2: create a new token");
        }
        let is_role = |role: &String| role.eq_ignore_ascii_case(MANAGEMENT);
        if self
            .roles
            .as_ref()
            .is_some_and(|roles| !roles.iter().any(is_role))
        {
            return denied("roles must contain crawler: create a token for management");
        }
        // Such tokens are handed to browsers, whose users must not place calls with them.
        let is_for_participant = [&self.room_id, &self.participant_id]
            .into_iter()
            .flatten()
            .any(|id| !id.is_empty());
        if is_for_participant && self.roles.is_none() {
            return denied(
                "a token with roomId or participantId only joins rooms: create one with the role crawler",
            );
        }
        let is_enough = |permission: &String| PERMISSIONS.contains(&permission.as_str());
        if !self.permissions.iter().any(is_enough) {
            return denied("permissions must contain allow_join or allow_mod");
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use jsonwebtoken::{EncodingKey, Header, encode};
    use serde_json::{Value, json};

    use super::*;

    fn token(secret: &str, claims: &Value) -> String {
        let mut all = json!({"apikey": "key", "exp": 4_000_000_000_u64});
        for (name, value) in claims.as_object().expect("claims") {
            all[name] = value.clone();
        }
        encode(
            &Header::default(),
            &all,
            &EncodingKey::from_secret(secret.as_bytes()).expect("a secret"),
        )
        .expect("a token")
    }

    #[test]
    fn management_tokens() {
        let keys = VideoSdkKeys::new([("key".to_owned(), "secret".to_owned())]);
        let whole =
            json!({"permissions": ["allow_join", "allow_mod"], "version": 2, "roles": ["crawler"]});
        let cases = [
            (token("secret", &whole), None),
            (
                token("secret", &json!({"permissions": ["allow_join"]})),
                None,
            ),
            (
                token("secret", &json!({"permissions": ["ask_join"]})),
                Some(Code::PermissionDenied),
            ),
            (token("secret", &json!({})), Some(Code::PermissionDenied)),
            (
                token(
                    "secret",
                    &json!({"permissions": ["allow_join"], "roles": ["rtc"]}),
                ),
                Some(Code::PermissionDenied),
            ),
            (
                token(
                    "secret",
                    &json!({"permissions": ["allow_join"], "version": 1}),
                ),
                Some(Code::PermissionDenied),
            ),
            (token("wrong", &whole), Some(Code::Unauthenticated)),
            (
                format!("Bearer {}", token("secret", &whole)),
                Some(Code::Unauthenticated),
            ),
            (
                token("secret", &json!({"apikey": "other"})),
                Some(Code::Unauthenticated),
            ),
            (
                token("secret", &json!({"exp": 1, "permissions": ["allow_join"]})),
                Some(Code::Unauthenticated),
            ),
            (String::new(), Some(Code::Unauthenticated)),
        ];
        for (given, expected) in cases {
            let refused = keys.caller(&given).err().map(|error| error.code);
            assert_eq!(refused, expected, "{given}");
        }
    }
}
