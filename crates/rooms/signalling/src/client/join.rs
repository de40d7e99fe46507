//! The request of a client to join a room, and the checks before it.

use std::collections::BTreeMap;
use std::io::Read as _;

use base64::Engine as _;
use base64::alphabet::URL_SAFE;
use base64::engine::{DecodePaddingMode, GeneralPurpose, GeneralPurposeConfig};
use flate2::read::GzDecoder;
use http::StatusCode;
use prost::Message as _;
use serde::Deserialize;
use serde_json::{Map, Value};
use tandem_api_base::messages::from_wire::Reader;
use tandem_api_base::messages::limits::{check_own_attributes, check_participant};
use tandem_control_plane::Vault;
use tandem_model::{ApiKeyId, Attributes, RoomConfig, RoomName};
use tandem_rooms::{ParticipantKind, Permissions, Publishing, TrackSource};
use tandem_wire::livekit::RoomConfiguration;
use tandem_wire::{Bounded as _, livekit_rtc as wire};

use crate::claims::CALL_INPUT;

/// The longest decoded request, in bytes.
const MAX_REQUEST_LEN: u64 = 1 << 20;
/// The longest identity, in bytes.
const MAX_IDENTITY_LEN: usize = 256;

/// Accepts padded and unpadded text: clients send both.
pub(super) const BASE64: GeneralPurpose = GeneralPurpose::new(
    &URL_SAFE,
    GeneralPurposeConfig::new().with_decode_padding_mode(DecodePaddingMode::Indifferent),
);

/// An HTTP error with a text that clients show.
pub(crate) type Refusal = (StatusCode, String);

/// The claims of a token that grants access to a room.
#[derive(Clone, Default, Debug, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(crate) struct JoinClaims {
    sub: String,
    jti: String,
    name: String,
    metadata: String,
    attributes: BTreeMap<String, String>,
    kind: String,
    video: Option<JoinGrant>,
    /// A `RoomConfiguration` for the room, if this request creates it.
    room_config: Option<Value>,
}

/// The room grant of a token. Absent rights have defaults.
#[derive(Clone, Default, Debug, Deserialize)]
#[serde(rename_all = "camelCase", default)]
struct JoinGrant {
    room_join: bool,
    room: String,
    can_publish: Option<bool>,
    can_subscribe: Option<bool>,
    can_publish_data: Option<bool>,
    can_publish_sources: Vec<String>,
    can_update_own_metadata: bool,
    can_receive_sensitive_data: Vec<String>,
    hidden: bool,
}

/// A participant as its token describes it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Joiner {
    pub(crate) room: RoomName,
    pub(crate) identity: Box<str>,
    pub(crate) name: Box<str>,
    pub(crate) metadata: Box<str>,
    pub(crate) attributes: Attributes,
    pub(crate) kind: ParticipantKind,
    pub(crate) permissions: Permissions,
    /// All claims of the token, to renew it.
    pub(crate) claims: Map<String, Value>,
}

impl JoinClaims {
    /// Reads the claims of a verified token.
    ///
    /// # Errors
    /// [`Refusal`].
    pub(crate) fn parse(claims: Map<String, Value>) -> Result<Self, Refusal> {
        let parsed = serde_json::from_value(Value::Object(claims));
        let wrong = |error| {
            (
                StatusCode::UNAUTHORIZED,
                format!("the token's claims: {error}"),
            )
        };
        parsed.map_err(wrong)
    }

    /// Settings of the room, if this request creates it.
    ///
    /// # Errors
    /// [`Refusal`].
    pub(crate) fn room_config(self, vault: &Vault) -> Result<Option<Box<RoomConfig>>, Refusal> {
        let Some(config) = self.room_config else {
            return Ok(None);
        };
        let config: RoomConfiguration = serde_json::from_value(config)
            .map_err(|error| (StatusCode::BAD_REQUEST, format!("roomConfig: {error}")))?;
        Ok(Some(Box::new(Reader(vault).room_config(config))))
    }

    /// Checks the claims in the order of LiveKit's server, whose texts clients show. `all` are the same claims.
    ///
    /// # Errors
    /// [`Refusal`].
    pub(crate) fn joiner(&self, all: Map<String, Value>) -> Result<Joiner, Refusal> {
        let refuse = |status, text: &str| Err((status, text.to_owned()));
        let Some(grant) = self.video.as_ref().filter(|grant| grant.room_join) else {
            return refuse(StatusCode::UNAUTHORIZED, "permissions denied");
        };
        let identity = match self.sub.as_str() {
            "" => &self.jti,
            identity => identity,
        };
        if identity.is_empty() {
            return refuse(StatusCode::BAD_REQUEST, "identity cannot be empty");
        }
        if identity.len() > MAX_IDENTITY_LEN {
            return refuse(
                StatusCode::BAD_REQUEST,
                "identity cannot be longer than 256 bytes",
            );
        }
        let room = RoomName::try_new(&grant.room)
            .map_err(|error| (StatusCode::BAD_REQUEST, format!("room: {error}")))?;
        let attributes = self.attributes.iter();
        Ok(Joiner {
            room: room.in_project(ApiKeyId::project_of(issuer(&all))),
            identity: identity.into(),
            name: self.name.as_str().into(),
            metadata: self.metadata.as_str().into(),
            attributes: attributes
                .map(|(name, value)| (name.as_str().into(), value.as_str().into()))
                .collect(),
            kind: match self.kind.as_str() {
                "agent" => ParticipantKind::Agent,
                "sip" => ParticipantKind::Sip,
                _ => ParticipantKind::Standard,
            },
            permissions: grant.permissions(),
            claims: all,
        })
    }
}

/// The API key that has signed these claims; empty without a token.
pub(super) fn issuer(claims: &Map<String, Value>) -> &str {
    claims
        .get("iss")
        .and_then(Value::as_str)
        .unwrap_or_default()
}

impl Joiner {
    /// The API key that has signed the client's token.
    pub(crate) fn key(&self) -> &str {
        issuer(&self.claims)
    }

    /// Checks the metadata and attributes that a client adds to those of its token.
    ///
    /// # Errors
    /// [`Refusal`].
    pub(crate) fn check(&self, request: &wire::JoinRequest) -> Result<(), Refusal> {
        let metadata = &request.metadata;
        let attributes = &request.participant_attributes;
        let has_own = !metadata.is_empty() || !attributes.is_empty();
        if has_own && !self.permissions.can_update_metadata {
            let text =
                "permissions denied: metadata and attributes need the grant canUpdateOwnMetadata";
            return Err((StatusCode::UNAUTHORIZED, text.to_owned()));
        }
        check_own_attributes(self.kind, attributes, &self.attributes)
            .map_err(|text| (StatusCode::UNAUTHORIZED, text))?;
        check_participant(&self.name, metadata, attributes, &self.attributes)
            .map_err(|error| (StatusCode::BAD_REQUEST, error.to_string()))
    }
}

impl JoinGrant {
    fn permissions(&self) -> Permissions {
        let can_publish = self.can_publish.unwrap_or(true);
        let sources = self
            .can_publish_sources
            .iter()
            .map(|source| match source.as_str() {
                "camera" => TrackSource::Camera,
                "microphone" => TrackSource::Microphone,
                "screen_share" => TrackSource::ScreenShare,
                "screen_share_audio" => TrackSource::ScreenShareAudio,
                _ => TrackSource::Unknown,
            });
        Permissions {
            can_subscribe: self.can_subscribe.unwrap_or(true),
            publishing: Publishing::new(can_publish, sources.collect()),
            can_publish_data: self.can_publish_data.unwrap_or(can_publish),
            can_update_metadata: self.can_update_own_metadata,
            can_receive_call_input: self
                .can_receive_sensitive_data
                .iter()
                .any(|class| class.eq_ignore_ascii_case(CALL_INPUT)),
            is_hidden: self.hidden,
        }
    }
}

/// Decodes the parameter `join_request`: base64 of a message that may be compressed.
///
/// # Errors
/// [`Refusal`].
pub(crate) fn join_request(parameter: &str) -> Result<wire::JoinRequest, Refusal> {
    let wrong = |what: &str| (StatusCode::BAD_REQUEST, format!("join_request {what}"));
    if parameter.is_empty() {
        return Err(wrong("is required"));
    }
    // Clients use both the standard and the URL-safe alphabet (RFC 4648 §4 and §5).
    let parameter = parameter.replace('+', "-").replace('/', "_");
    let wrapped = BASE64
        .decode(parameter)
        .map_err(|_| wrong("is not base64"))?;
    let wrapped = wire::WrappedJoinRequest::decode(&*wrapped)
        .map_err(|_| wrong("is not a WrappedJoinRequest"))?;
    let mut request = wrapped.join_request;
    if wrapped.compression == i32::from(wire::wrapped_join_request::Compression::Gzip) {
        let mut inflated = Vec::new();
        // The limit stops a compression bomb. One more byte is read, so that the check below sees the excess.
        let mut decoder = GzDecoder::new(&*request).take(MAX_REQUEST_LEN + 1);
        decoder
            .read_to_end(&mut inflated)
            .map_err(|_| wrong("is not gzip"))?;
        request = inflated;
    }
    if request.len() as u64 > MAX_REQUEST_LEN {
        return Err(wrong("is longer than 1 MiB"));
    }
    wire::JoinRequest::decode_bounded(&request).map_err(|error| wrong(&error.to_string()))
}

#[cfg(test)]
mod tests {
    use std::io::Write as _;

    use flate2::Compression;
    use flate2::write::GzEncoder;
    use serde_json::json;

    use super::*;

    fn claims(video: &Value) -> JoinClaims {
        let claims = json!({"sub": "anna", "name": "Anna", "kind": "agent", "video": video});
        serde_json::from_value(claims).expect("claims")
    }

    fn encoded(octets: &[u8], is_compressed: bool) -> String {
        let wrapped = wire::WrappedJoinRequest {
            compression: is_compressed.into(),
            join_request: octets.to_vec(),
        };
        BASE64.encode(wrapped.encode_to_vec())
    }

    #[test]
    fn rights_and_their_defaults() {
        let joiner = claims(&json!({"roomJoin": true, "room": "r"}))
            .joiner(Map::new())
            .expect("granted");
        let expected = Permissions {
            can_update_metadata: false,
            ..Permissions::default()
        };
        assert_eq!(
            (joiner.permissions, joiner.kind),
            (expected, ParticipantKind::Agent)
        );
        let listener = json!({"roomJoin": true, "room": "r", "canPublish": false, "hidden": true});
        let permissions = claims(&listener)
            .joiner(Map::new())
            .expect("granted")
            .permissions;
        assert_eq!(permissions.publishing, Publishing::Forbidden);
        assert!(!permissions.can_publish_data && permissions.is_hidden);
        let singer = json!({"roomJoin": true, "room": "r", "canPublishSources": ["microphone"]});
        let permissions = claims(&singer)
            .joiner(Map::new())
            .expect("granted")
            .permissions;
        assert_eq!(
            permissions.publishing,
            Publishing::Only(vec![TrackSource::Microphone])
        );
    }

    #[test]
    fn only_phones_bring_sip_attributes() {
        let grant = json!({"roomJoin": true, "room": "r", "canUpdateOwnMetadata": true});
        for (kind, name, is_allowed) in [
            ("standard", "sip.callID", false),
            ("agent", "lk.sip.inviteTime", false),
            ("agent", "sipper", true),
            ("sip", "sip.callID", true),
        ] {
            let claims = JoinClaims {
                kind: kind.to_owned(),
                ..claims(&grant)
            };
            let request = wire::JoinRequest {
                participant_attributes: [(name.to_owned(), "x".to_owned())].into(),
                ..wire::JoinRequest::default()
            };
            let joiner = claims.joiner(Map::new()).expect("granted");
            assert_eq!(
                joiner.check(&request).is_ok(),
                is_allowed,
                "{name} for {kind}"
            );
        }
    }

    #[test]
    fn refused_claims() {
        let nobody = JoinClaims {
            sub: String::new(),
            ..claims(&json!({"roomJoin": true, "room": "r"}))
        };
        for (claims, status) in [
            (claims(&Value::Null), 401),
            (claims(&json!({"room": "r"})), 401),
            (claims(&json!({"roomJoin": true})), 400),
            (nobody, 400),
        ] {
            let refused = claims
                .joiner(Map::new())
                .map_err(|(status, _)| status.as_u16());
            assert_eq!(refused, Err(status), "{claims:?}");
        }
    }

    #[test]
    fn damaged_join_requests_are_read_or_refused() {
        let request = wire::JoinRequest {
            metadata: "metadata".to_owned(),
            publisher_offer: Some(wire::SessionDescription::default()),
            add_track_requests: vec![wire::AddTrackRequest::default()],
            ..wire::JoinRequest::default()
        };
        let plain = request.encode_to_vec();
        let mut gzip = GzEncoder::new(Vec::new(), Compression::default());
        gzip.write_all(&plain).expect("written");
        for (octets, is_compressed) in [(gzip.finish().expect("compressed"), true), (plain, false)]
        {
            let refused = (0..octets.len() * 8).filter(|bit| {
                let mut damaged = octets.clone();
                damaged[bit / 8] ^= 1 << (bit % 8);
                join_request(&encoded(&damaged, is_compressed)).is_err()
            });
            assert!((1..octets.len() * 8).contains(&refused.count()));
        }
    }

    #[test]
    fn join_requests() {
        let request = wire::JoinRequest {
            participant_sid: "PA_1".to_owned(),
            reconnect: true,
            ..wire::JoinRequest::default()
        };
        let octets = request.encode_to_vec();
        let mut gzip = GzEncoder::new(Vec::new(), Compression::default());
        gzip.write_all(&octets).expect("written");
        let gzip = gzip.finish().expect("compressed");
        let padded = encoded(&octets, false);
        for text in [
            encoded(&gzip, true),
            padded.trim_end_matches('=').to_owned(),
            padded,
        ] {
            assert_eq!(join_request(&text).as_ref(), Ok(&request), "{text}");
        }
        let mut bomb = GzEncoder::new(Vec::new(), Compression::best());
        bomb.write_all(&vec![0; 2 << 20]).expect("written");
        let bomb = encoded(&bomb.finish().expect("compressed"), true);
        for wrong in [
            "",
            "?",
            "AAAA",
            &encoded(&octets, true),
            &encoded(&[0xff; 9], false),
            &bomb,
        ] {
            assert!(join_request(wrong).is_err(), "{wrong:.40}");
        }
    }
}
