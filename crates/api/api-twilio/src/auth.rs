//! Basic authentication (RFC 7617) with an API key as the account, and its secret as the auth token.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use tandem_api_base::auth::{Caller, Keys};
use tandem_api_base::keys::{KeyUseError, Proof};
use tandem_api_base::{ApiError, Code};

/// Why a request is not authenticated.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Unauthorized {
    /// The request has no Basic credentials.
    Missing,
    /// The key is unknown, or the secret is wrong.
    Wrong,
    /// The key is revoked or has expired.
    Ended(KeyUseError),
}

/// Authenticates by an `Authorization` value.
///
/// # Errors
/// [`Unauthorized`].
pub fn caller(keys: &Keys, authorization: &str) -> Result<Caller, Unauthorized> {
    let credentials = decode(authorization).ok_or(Unauthorized::Missing)?;
    let (key, secret) = credentials.split_once(':').ok_or(Unauthorized::Missing)?;
    keys.caller_by_secret(key, secret)
        .map_err(|error| match error {
            KeyUseError::Unknown => Unauthorized::Wrong,
            KeyUseError::Expired
            | KeyUseError::Revoked
            | KeyUseError::Demoted
            | KeyUseError::Confined => Unauthorized::Ended(error),
        })
}

/// The API key that an `Authorization` value names, and its secret, which is not verified.
#[must_use]
pub fn proof(authorization: &str) -> Option<(String, Proof)> {
    let credentials = decode(authorization)?;
    let (key, secret) = credentials.split_once(':')?;
    Some((key.to_owned(), Proof::Secret(secret.to_owned())))
}

fn decode(authorization: &str) -> Option<String> {
    let (scheme, encoded) = authorization.split_once(' ')?;
    if !scheme.eq_ignore_ascii_case("Basic") {
        return None;
    }
    String::from_utf8(STANDARD.decode(encoded.trim()).ok()?).ok()
}

impl From<Unauthorized> for ApiError {
    fn from(error: Unauthorized) -> Self {
        let text = match error {
            Unauthorized::Missing => {
                "Authorization is missing: send an API key and its secret by Basic authentication"
            }
            Unauthorized::Wrong => "the API key or its secret is wrong",
            Unauthorized::Ended(error) => return error.into(),
        };
        Self::new(Code::Unauthenticated, text)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_secret_of_the_key_passes() {
        let keys =
            Keys::new([("a", "x:1"), ("b", "y")].map(|(key, secret)| (key.into(), secret.into())));
        let key_of = |scheme: &str, credentials: &str| {
            let value = format!("{scheme} {}", STANDARD.encode(credentials));
            caller(&keys, &value).map(|caller| caller.key().to_owned())
        };

        assert_eq!(key_of("basic", "a:x:1").as_deref(), Ok("a"));
        assert_eq!(key_of("Bearer", "a:x:1"), Err(Unauthorized::Missing));
        for wrong in ["a:x", "a:y", "a:", "c:", ":"] {
            assert_eq!(key_of("Basic", wrong), Err(Unauthorized::Wrong), "{wrong}");
        }
    }
}
