use jsonwebtoken::{EncodingKey, Header, encode, get_current_timestamp};
use serde_json::json;

/// Lifetime of a token in seconds; each command signs its own.
const LIFETIME_S: u64 = 600;

/// Signs an access token with every grant that the commands need. Only methods that manage one room need `room`.
pub(super) fn sign(
    key: &str,
    secret: &str,
    room: &str,
) -> Result<String, jsonwebtoken::errors::Error> {
    let now = get_current_timestamp();
    let claims = json!({
        "iss": key,
        "sub": "tandem",
        "nbf": now,
        "exp": now + LIFETIME_S,
        "video": { "roomList": true, "roomAdmin": true, "roomCreate": true, "roomRecord": true, "room": room },
        "sip": { "admin": true, "call": true },
    });
    encode(
        &Header::default(),
        &claims,
        &EncodingKey::from_secret(secret.as_bytes()),
    )
}
