//! New tokens for clients that stay in a room.

use base64::Engine as _;
use jsonwebtoken::get_current_timestamp;
use serde::{Deserialize as _, Serialize};
use serde_json::{Map, Value};
use tandem_api_base::auth::Keys;
use tandem_model::Attributes;
use tandem_model::RoomName;
use tandem_rooms::{ParticipantInfo, Rooms, encode_room};
use tokio::task::JoinSet;

use super::join::BASE64;
use crate::claims::{JOB, JobClaim, ROOM_SIDS, RoomGrants, SAVED_JOB, overwrite};

/// How long a renewed token is valid at least, in seconds.
const VALIDITY_S: u64 = 10 * 60;

/// The most bytes of metadata and attributes in a renewed token. Browsers send it in a URL, whose length is limited.
const MAX_DESCRIPTION: usize = 4 << 10;

/// The most bytes of a job with its dispatch in a renewed token. Proxies limit the length of header fields.
const MAX_SAVED_JOB_LEN: usize = 2 << 10;

/// The claims that describe a participant and its room.
const RENEWED_CLAIMS: [&str; 15] = [
    "iss",
    "sub",
    "jti",
    "exp",
    // A revocation of the first token must cover its renewals.
    "nbf",
    "iat",
    "kind",
    "kindDetails",
    "metadata",
    "attributes",
    "video",
    "roomConfig",
    "roomPreset",
    ROOM_SIDS,
    JOB,
];

/// Renews the token of a client, which needs a valid one to return after an interruption.
pub(super) struct TokenRenewal {
    keys: Keys,
    /// The claims of the first token that concern its room.
    claims: Map<String, Value>,
    /// The latest renewal, while a voter signs it.
    signing: JoinSet<Option<String>>,
}

/// The claims that every renewal sets.
#[derive(Serialize)]
struct Renewed<'a> {
    exp: u64,
    name: &'a str,
}

/// The claims that a renewal sets if they are short enough.
#[derive(Serialize)]
struct Description<'a> {
    metadata: &'a str,
    attributes: &'a Attributes,
}

impl TokenRenewal {
    /// Keeps only those claims of the first token that concern its room. Tokens are renewed for as long as the client
    /// stays, and that must not prolong grants for calls, trunks or other rooms.
    pub(super) fn new(keys: Keys, first: &Map<String, Value>) -> Self {
        let mut claims = first.clone();
        claims.retain(|name, _| RENEWED_CLAIMS.contains(&name.as_str()));
        if let Some(Value::Object(video)) = claims.get_mut("video") {
            // The other grants for the room follow from the participant's permissions.
            video.retain(|name, _| name == "room" || name == "roomAdmin");
        }
        Self {
            keys,
            claims,
            signing: JoinSet::new(),
        }
    }

    /// The value of the claim [`SAVED_JOB`]. `None` unless the client is an agent whose job is in `room`, and the
    /// encoded job is short enough.
    fn saved_job(&self, room: &RoomName, rooms: &Rooms) -> Option<String> {
        let job = JobClaim::deserialize(self.claims.get(JOB)?).ok()?;
        let octets = encode_room(&rooms.saved(room)?.for_agent(job.id)?);
        (octets.len() <= MAX_SAVED_JOB_LEN).then(|| BASE64.encode(octets))
    }

    /// Returns a token with the current state of the participant. `None` if the key no longer exists.
    pub(super) async fn token(
        &self,
        info: &ParticipantInfo,
        room: &RoomName,
        rooms: &Rooms,
    ) -> Option<String> {
        self.keys
            .sign_anywhere(&self.claims(info, room, rooms))
            .await
    }

    /// Like [`Self::token`], but does not wait for a voter. That token comes from [`Self::signed`].
    pub(super) fn renew(
        &mut self,
        info: &ParticipantInfo,
        room: &RoomName,
        rooms: &Rooms,
    ) -> Option<String> {
        let claims = self.claims(info, room, rooms);
        let token = self.keys.sign(&claims);
        if token.is_none() {
            let keys = self.keys.clone();
            self.signing = JoinSet::new();
            self.signing
                .spawn(async move { keys.sign_anywhere(&claims).await });
        }
        token
    }

    /// `None` at once if no renewal waits for a voter.
    pub(super) async fn signed(&mut self) -> Option<String> {
        self.signing.join_next().await?.ok()?
    }

    fn claims(&self, info: &ParticipantInfo, room: &RoomName, rooms: &Rooms) -> Map<String, Value> {
        let mut claims = self.claims.clone();
        if let Some(job) = self.saved_job(room, rooms) {
            claims.insert(SAVED_JOB.to_owned(), job.into());
        }
        let now = get_current_timestamp();
        let first = claims
            .get("exp")
            .and_then(Value::as_f64)
            .unwrap_or_default();
        let renewed = Renewed {
            // A renewal never shortens the validity of the first token.
            exp: (now + VALIDITY_S).max(first as u64),
            name: &info.name,
        };
        overwrite(&mut claims, &renewed);
        let attributes = info
            .attributes
            .iter()
            .map(|(name, value)| name.len() + value.len());
        if info.metadata.len() + attributes.sum::<usize>() <= MAX_DESCRIPTION {
            let description = Description {
                metadata: &info.metadata,
                attributes: &info.attributes,
            };
            overwrite(&mut claims, &description);
        }
        if let Some(Value::Object(video)) = claims.get_mut("video") {
            if video.get("room").and_then(Value::as_str) != Some(room.as_str()) {
                // The participant was moved, and does not administer its new room.
                video.remove("roomAdmin");
            }
            overwrite(video, &RoomGrants::new(room, &info.permissions));
        }
        claims
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn renewal_keeps_only_the_room() {
        let first = json!({
            "iss": "key", "sub": "ann", "sip": {"admin": true, "call": true}, "observability": {"write": true},
            "video": {"room": "desk", "roomAdmin": true, "roomCreate": true, "roomList": true, "roomRecord": true,
                "agent": true, "destinationRoom": "board"},
        });
        let renewal = TokenRenewal::new(Keys::new([]), first.as_object().expect("an object"));
        let expected =
            json!({"iss": "key", "sub": "ann", "video": {"room": "desk", "roomAdmin": true}});
        assert_eq!(Value::Object(renewal.claims), expected);
    }
}
