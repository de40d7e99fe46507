//! Authentication by token, and the grants of a caller.

use std::collections::{BTreeMap, HashMap};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use jsonwebtoken::{
    Algorithm, DecodingKey, EncodingKey, Header, Validation, decode, encode, get_current_timestamp,
};
use ring::digest::{Digest, SHA256, digest};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use tandem_wire::internal as wire;

use crate::{ApiError, Code};

/// LiveKit's text for a request without the grant that its method needs.
pub const MISSING_GRANT: &str = "permissions denied";

/// The longest token, in octets.
const MAX_TOKEN_LEN: usize = 16 << 10;
/// The tolerated clock difference between nodes and clients, in seconds.
const LEEWAY_S: u64 = 60;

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
        is_right.then(|| Caller {
            key: Some(key.to_owned()),
            sip: SipGrant {
                call: true,
                ..SipGrant::default()
            },
            ..Caller::default()
        })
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
        let claims: Claims = verified(token, self.key(&issuer)?)?;
        Ok(Caller {
            identity: claims.sub.unwrap_or_default(),
            key: Some(issuer.iss),
            video: claims.video,
            sip: claims.sip,
            expires: Some(claims.exp as u64),
        })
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

#[derive(Deserialize)]
struct Claims {
    /// Unix seconds, which may have a fraction (RFC 7519 §2). Validation requires this claim.
    #[serde(default)]
    exp: f64,
    sub: Option<String>,
    #[serde(default)]
    video: VideoGrant,
    #[serde(default)]
    sip: SipGrant,
}

/// Room grants in a token.
#[derive(Clone, PartialEq, Eq, Default, Debug, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(crate) struct VideoGrant {
    room_create: bool,
    room_list: bool,
    room_admin: bool,
    room_record: bool,
    room: String,
    destination_room: String,
}

/// SIP grants in a token.
#[derive(Clone, PartialEq, Eq, Default, Debug, Deserialize)]
#[serde(default)]
pub(crate) struct SipGrant {
    admin: bool,
    call: bool,
    /// Tandem's own; `admin` implies it.
    read: bool,
    /// Tandem's own: limits `call` to the trunks with these ids. An empty list allows no call.
    trunks: Option<Vec<String>>,
    /// Tandem's own: limits `call` to these destinations. An empty list allows no call.
    destinations: Option<Vec<String>>,
}

impl SipGrant {
    fn may_call(&self) -> bool {
        // An absent list allows everything, and an empty one nothing.
        let allows_nothing = |list: &Option<Vec<String>>| list.as_ref().is_some_and(Vec::is_empty);
        self.call && !allows_nothing(&self.trunks) && !allows_nothing(&self.destinations)
    }
}

/// An authenticated caller and its grants. The default is an anonymous caller without grants.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct Caller {
    key: Option<String>,
    /// The subject of the token. Other nodes receive it in the origin of a request.
    pub identity: String,
    video: VideoGrant,
    sip: SipGrant,
    /// The token's expiry in Unix seconds, where this node has verified it.
    expires: Option<u64>,
}

/// The grant that a method requires.
#[derive(Clone, Copy, Debug)]
pub enum Grant<'a> {
    /// Change and read trunks and rules.
    SipAdmin,
    /// Read calls, trunks, rules, their history and the cluster's state, without secrets.
    SipRead,
    /// Place and transfer calls.
    SipCall,
    /// Create and delete rooms.
    RoomCreate,
    /// List rooms.
    RoomList,
    /// Start, stop and read the recordings of all rooms.
    RoomRecord,
    /// Manage this room.
    RoomAdmin(&'a str),
    /// Move participants of one room to another.
    MoveTo {
        /// The room that they leave.
        from: &'a str,
        /// The room that they enter.
        to: &'a str,
    },
}

impl Caller {
    /// The caller of a VideoSDK token, which grants all SIP methods, and to create, list and record rooms.
    pub fn of_video_sdk(key: String) -> Self {
        Self {
            key: Some(key),
            expires: None,
            identity: String::new(),
            sip: SipGrant {
                admin: true,
                call: true,
                read: true,
                ..SipGrant::default()
            },
            video: VideoGrant {
                room_create: true,
                room_list: true,
                room_record: true,
                ..VideoGrant::default()
            },
        }
    }

    /// The holder of a verified link to a recording.
    pub fn of_recording_link() -> Self {
        let mut caller = Self::default();
        caller.video.room_record = true;
        caller
    }

    /// Adds the grant to manage this room.
    pub fn with_room_admin(mut self, room: &str) -> Self {
        self.video.room_admin = true;
        room.clone_into(&mut self.video.room);
        self
    }

    /// Adds the grant to move participants from one room to another.
    pub fn with_move_grant(self, from: &str, to: &str) -> Self {
        let mut caller = self.with_room_admin(from);
        to.clone_into(&mut caller.video.destination_room);
        caller
    }

    /// Whether the request had a token.
    pub fn is_known(&self) -> bool {
        self.key.is_some()
    }

    /// The time until the token ends; `None` if that is unknown. A token that only the tolerance for clocks has let in
    /// keeps the rest of that tolerance.
    pub fn time_left(&self) -> Option<Duration> {
        let now = get_current_timestamp();
        let expires = self.expires?;
        let leeway = if expires > now { 0 } else { LEEWAY_S };
        Some(Duration::from_secs(
            expires.saturating_add(leeway).saturating_sub(now),
        ))
    }

    /// The API key; empty for an anonymous caller.
    #[must_use]
    pub fn key(&self) -> &str {
        self.key.as_deref().unwrap_or_default()
    }

    /// The trunks that the token limits calls to; empty if it names none.
    pub fn trunks(&self) -> &[String] {
        self.sip.trunks.as_deref().unwrap_or_default()
    }

    /// The destinations that the token limits calls to; empty if it names none.
    pub fn destinations(&self) -> &[String] {
        self.sip.destinations.as_deref().unwrap_or_default()
    }

    /// The claims for another node.
    pub fn to_wire(&self) -> wire::Claims {
        wire::Claims {
            key: self.key().to_owned(),
            sip_admin: self.sip.admin,
            // The message cannot tell an empty list, which allows no call, from an absent one. So the grant itself is
            // withheld.
            sip_call: self.sip.may_call(),
            sip_read: self.sip.read,
            sip_trunks: self.trunks().to_vec(),
            sip_destinations: self.destinations().to_vec(),
            room_create: self.video.room_create,
            room_list: self.video.room_list,
            room_record: self.video.room_record,
            room_admin: self.video.room_admin,
            room: self.video.room.clone(),
            destination_room: self.video.destination_room.clone(),
        }
    }

    /// The caller of a forwarded request, whose token another node has verified.
    pub(crate) fn from_wire(claims: wire::Claims) -> Self {
        Self {
            key: Some(claims.key).filter(|key| !key.is_empty()),
            expires: None,
            identity: String::new(),
            video: VideoGrant {
                room_create: claims.room_create,
                room_list: claims.room_list,
                room_record: claims.room_record,
                room_admin: claims.room_admin,
                room: claims.room,
                destination_room: claims.destination_room,
            },
            sip: SipGrant {
                admin: claims.sip_admin,
                call: claims.sip_call,
                read: claims.sip_read,
                // Here an empty list means no limit: `to_wire` has withheld `call` from a token with an empty list.
                trunks: Some(claims.sip_trunks).filter(|list| !list.is_empty()),
                destinations: Some(claims.sip_destinations).filter(|list| !list.is_empty()),
            },
        }
    }

    /// Checks a grant.
    ///
    /// # Errors
    /// `unauthenticated`, as LiveKit answers missing grants too.
    pub fn check(&self, grant: Grant<'_>) -> Result<(), ApiError> {
        let is_granted = match grant {
            Grant::SipAdmin => self.sip.admin,
            Grant::SipRead => self.sip.admin || self.sip.read,
            Grant::SipCall => self.sip.may_call(),
            Grant::RoomCreate => self.video.room_create,
            Grant::RoomList => self.video.room_list,
            Grant::RoomRecord => self.video.room_record,
            Grant::RoomAdmin(room) => self.video.room_admin && self.video.room == room,
            Grant::MoveTo { from, to } => {
                let is_admin = self.video.room_admin && self.video.room == from;
                is_admin && self.video.destination_room == to
            }
        };
        if is_granted {
            Ok(())
        } else {
            Err(ApiError::new(Code::Unauthenticated, MISSING_GRANT))
        }
    }
}

#[cfg(test)]
mod tests;
