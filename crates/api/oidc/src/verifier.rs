//! Verifies ID tokens against one set of keys (OpenID Connect Core §3.1.3.7). Time is an argument.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard};

use jiff::{SignedDuration, Timestamp};
use openidconnect::core::{
    CoreIdToken, CoreIdTokenClaims, CoreIdTokenVerifier, CoreJsonWebKeySet,
    CoreJwsSigningAlgorithm as Algorithm,
};
use openidconnect::{ClaimsVerificationError, ClientId, Nonce, SignatureVerificationError};
use ring::digest::{SHA256, digest};
use tandem_tasks::lock;

use crate::claims::Claims;
use crate::error::bounded;
use crate::person::Person;
use crate::refusal::Refusal;
use crate::settings::Settings;

/// No HMAC: its key would be the client secret, or a public key that anybody can read (RFC 8725 §2.1).
const ALGORITHMS: [Algorithm; 9] = [
    Algorithm::RsaSsaPkcs1V15Sha256,
    Algorithm::RsaSsaPkcs1V15Sha384,
    Algorithm::RsaSsaPkcs1V15Sha512,
    Algorithm::RsaSsaPssSha256,
    Algorithm::RsaSsaPssSha384,
    Algorithm::RsaSsaPssSha512,
    Algorithm::EcdsaP256Sha256,
    Algorithm::EcdsaP384Sha384,
    Algorithm::EdDsa,
];
/// How far the provider's clock may be ahead. The expiry has no tolerance, because clients renew their tokens early.
const CLOCK_TOLERANCE: SignedDuration = SignedDuration::from_secs(60);
/// The most cached tokens. A full cache is cleared.
const MAX_CACHED_TOKENS: usize = 1_024;

/// A verifier is replaced when the provider's keys change, so that its cache keeps no token of a withdrawn key.
pub(crate) struct Verifier {
    settings: Arc<Settings>,
    library: CoreIdTokenVerifier<'static>,
    /// By the hash of the whole token. A signature takes far longer to verify than most requests take to serve.
    verified: Mutex<HashMap<Box<[u8]>, Person>>,
}

impl Verifier {
    pub(crate) fn new(settings: Arc<Settings>, keys: CoreJsonWebKeySet) -> Self {
        let client_id = ClientId::new(settings.client_id.clone());
        let library =
            CoreIdTokenVerifier::new_public_client(client_id, settings.issuer.to_url(), keys)
                .set_allowed_algs(ALGORITHMS)
                // `check_party` judges other audiences, and `check_times` the expiry.
                .set_other_audience_verifier_fn(|_| true)
                .set_time_fn(|| chrono::DateTime::<chrono::Utc>::MIN_UTC);
        Self {
            settings,
            library,
            verified: Mutex::default(),
        }
    }

    /// With `nonce`, the token must belong to that sign-in.
    pub(crate) fn verify(
        &self,
        token: &str,
        nonce: Option<&str>,
        now: Timestamp,
    ) -> Result<Person, Refusal> {
        let hash = digest(&SHA256, token.as_bytes());
        let cached = self.cache().get(hash.as_ref()).cloned();
        let is_current = |person: &Person| unix_seconds(now) < person.expires;
        if let Some(person) = cached.filter(is_current).filter(|_| nonce.is_none()) {
            return Ok(person);
        }
        let person = self.verify_anew(token, nonce, now)?;
        let mut cache = self.cache();
        if cache.len() >= MAX_CACHED_TOKENS {
            cache.clear();
        }
        cache.insert(hash.as_ref().into(), person.clone());
        Ok(person)
    }

    fn verify_anew(
        &self,
        token: &str,
        nonce: Option<&str>,
        now: Timestamp,
    ) -> Result<Person, Refusal> {
        let unreadable = || Refusal::Malformed("its header or claims are unreadable".to_owned());
        let claims = Claims::of(token).ok_or_else(unreadable)?;
        let parsed: CoreIdToken = token.parse().map_err(|_| unreadable())?;
        let check_nonce = |found: Option<&Nonce>| match nonce {
            Some(wanted) if found.is_none_or(|found| found.secret() != wanted) => {
                Err(String::new())
            }
            Some(_) | None => Ok(()),
        };
        let standard = parsed.claims(&self.library, check_nonce);
        let standard = standard.map_err(|error| self.refusal(&error, &claims))?;
        self.check_party(standard)?;
        check_times(standard, &claims, now)?;
        Person::of(
            &claims,
            &self.settings,
            unix_seconds(claimed_time(standard.expiration().timestamp())),
        )
    }

    /// Refuses a token that another client has received, and could replay here.
    fn check_party(&self, claims: &CoreIdTokenClaims) -> Result<(), Refusal> {
        let client_id = &self.settings.client_id;
        let is_ours = match claims.authorized_party() {
            Some(party) => party.as_str() == client_id,
            None => claims.audiences().len() == 1,
        };
        if is_ours {
            Ok(())
        } else {
            Err(Refusal::OtherAudience(client_id.clone()))
        }
    }

    #[expect(clippy::wildcard_enum_match_arm, reason = "the library may add causes")]
    fn refusal(&self, error: &ClaimsVerificationError, claims: &Claims) -> Refusal {
        use ClaimsVerificationError::{
            InvalidAudience, InvalidIssuer, InvalidNonce, SignatureVerification,
        };
        use SignatureVerificationError::{
            CryptoError, DisallowedAlg, NoMatchingKey, NoSignature, UnsupportedAlg,
        };
        match error {
            InvalidIssuer(_) => Refusal::OtherIssuer {
                found: bounded(claims.text("iss").unwrap_or_default()),
                expected: self.settings.issuer.as_str().to_owned(),
            },
            InvalidAudience(_) => Refusal::OtherAudience(self.settings.client_id.clone()),
            InvalidNonce(_) => Refusal::Nonce,
            SignatureVerification(NoMatchingKey) => Refusal::UnknownKey,
            SignatureVerification(CryptoError(_)) => Refusal::Signature,
            SignatureVerification(DisallowedAlg(_) | UnsupportedAlg(_) | NoSignature) => {
                Refusal::Algorithm
            }
            SignatureVerification(other) => Refusal::Malformed(bounded(&other.to_string())),
            other => Refusal::Malformed(bounded(&other.to_string())),
        }
    }

    fn cache(&self) -> MutexGuard<'_, HashMap<Box<[u8]>, Person>> {
        lock(&self.verified)
    }
}

fn check_times(
    standard: &CoreIdTokenClaims,
    claims: &Claims,
    now: Timestamp,
) -> Result<(), Refusal> {
    let at = claimed_time(standard.expiration().timestamp());
    if now >= at {
        return Err(Refusal::Expired { at, now });
    }
    let not_before = claims
        .get("nbf")
        .and_then(serde_json::Value::as_f64)
        .map(|seconds| claimed_time(seconds as i64));
    let at = claimed_time(standard.issue_time().timestamp()).max(not_before.unwrap_or_default());
    if at.duration_since(now) > CLOCK_TOLERANCE {
        return Err(Refusal::NotYetValid { at, now });
    }
    Ok(())
}

/// Unix seconds beyond the range of `jiff` count as its nearer end.
fn claimed_time(seconds: i64) -> Timestamp {
    Timestamp::from_second(seconds.max(0)).unwrap_or(Timestamp::MAX)
}

pub(crate) fn unix_seconds(time: Timestamp) -> u64 {
    time.as_second().try_into().unwrap_or_default()
}

#[cfg(test)]
mod tests;
