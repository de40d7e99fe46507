//! Signs access tokens in LiveKit's format.

use std::time::Duration;

use jsonwebtoken::errors::Error;
use jsonwebtoken::{EncodingKey, Header, encode, get_current_timestamp};
use serde_json::{Value, json};

use super::contexts::{Context, variable};

/// Lifetime of the token that each client signs for itself.
const OWN_LIFETIME: Duration = Duration::from_secs(600);

/// Signs a token with every grant that the commands need. Only methods that manage a room need `room`, and only a move
/// needs `destination`.
pub(super) fn sign(context: &Context, room: &str, destination: &str) -> Result<String, Error> {
    let mut claims = json!({
        // The history shows the subject beside the API key.
        "sub": variable("USER").as_deref().unwrap_or("tandem"),
        "video": {
            "roomList": true, "roomAdmin": true, "roomCreate": true, "roomRecord": true,
            "room": room, "destinationRoom": destination,
        },
        "sip": { "admin": true, "call": true },
    });
    sign_claims(context, &mut claims, OWN_LIFETIME)
}

/// Adds the issuer and the times to the claims, and signs them.
pub(crate) fn sign_claims(
    context: &Context,
    claims: &mut Value,
    lifetime: Duration,
) -> Result<String, Error> {
    let now = get_current_timestamp();
    claims["iss"] = context.api_key.as_str().into();
    claims["nbf"] = now.into();
    claims["exp"] = now.saturating_add(lifetime.as_secs()).into();
    encode(
        &Header::default(),
        claims,
        &EncodingKey::from_secret(context.api_secret.as_bytes())?,
    )
}
