//! Reads and verifies JSON Web Tokens that are signed with HS256 (RFC 7519).

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use jsonwebtoken::{Algorithm, DecodingKey, EncodingKey, Validation, decode};
use serde::de::DeserializeOwned;
use serde_json::{Map, Value};

/// The longest token, in bytes.
const MAX_TOKEN_LEN: usize = 16 << 10;

/// The tolerated clock difference between nodes and clients, in seconds.
pub(crate) const LEEWAY_S: u64 = 60;

/// The token of a request; empty without one.
pub(crate) fn token<'a>(authorization: &'a str, access_token: &'a str) -> Result<&'a str, String> {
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
pub(crate) fn is_signed_by(token: &str, key: &DecodingKey) -> bool {
    token.rsplit_once('.').is_some_and(|(signed, signature)| {
        jsonwebtoken::crypto::verify(signature, signed.as_bytes(), key, Algorithm::HS256)
            .unwrap_or(false)
    })
}

/// Verifies the signature and times of a token, and returns its claims.
pub(crate) fn verified<T: DeserializeOwned>(token: &str, key: &DecodingKey) -> Result<T, String> {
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

/// Like [`verified`], for a token whose signature a voter has checked, with the result `is_genuine`.
pub(crate) fn verified_by_voter<T: DeserializeOwned>(
    token: &str,
    is_genuine: bool,
) -> Result<T, String> {
    // The library checks times only together with a signature, so the token gets one that this node can verify.
    const SECRET: &[u8; 32] = b"a voter has checked this token..";
    let invalid = |_| INVALID.to_owned();
    let (signed, _) = token
        .rsplit_once('.')
        .filter(|_| is_genuine)
        .ok_or_else(|| format!("{INVALID}: InvalidSignature"))?;
    let key = EncodingKey::from_secret(SECRET).map_err(invalid)?;
    let signature =
        jsonwebtoken::crypto::sign(signed.as_bytes(), &key, Algorithm::HS256).map_err(invalid)?;
    verified(
        &format!("{signed}.{signature}"),
        &DecodingKey::from_secret(SECRET).map_err(invalid)?,
    )
}
