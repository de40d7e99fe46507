//! Names the participants whose tokens are revoked, and checks tokens against the catalog.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use ring::digest::{SHA256, digest};
use serde_json::{Map, Value};
use tandem_catalog::ClusterCatalog;
use tandem_model::RoomName;

/// The name of an identity in a room, for the log. It is a hash, because both may have personal data.
#[must_use]
pub fn participant_hash(room: &RoomName, identity: &str) -> Box<str> {
    let room = room.qualified();
    let hash = digest(
        &SHA256,
        format!("{} {room} {identity}", room.len()).as_bytes(),
    );
    URL_SAFE_NO_PAD.encode(&hash.as_ref()[..16]).into()
}

/// The time from which a token is valid, in seconds since 1970. A renewed token has that of the first one.
#[must_use]
pub fn valid_from(claims: &Map<String, Value>) -> Option<u64> {
    let seconds = claims.get("nbf").or(claims.get("iat"))?.as_f64()?;
    Some(seconds as u64)
}

/// Whether a token with these claims has been revoked for this identity in this room.
#[must_use]
pub fn is_revoked(
    catalog: &ClusterCatalog,
    room: &RoomName,
    identity: &str,
    claims: &Map<String, Value>,
) -> bool {
    catalog
        .token_revocations()
        .refuses(&participant_hash(room, identity), valid_from(claims))
}
