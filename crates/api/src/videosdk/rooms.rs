//! Rooms: those of LiveKit's API, under VideoSDK's names.

use rand::Rng as _;
use serde_json::{Map, Value, json};
use tandem_model::{RoomConfig, RoomName};
use tandem_rooms::RoomInfo;

use super::answer::time;
use super::fields::{Fields, object, wrong};
use super::request::{Outcome, RestRequest};
use super::service::VideoSdk;
use crate::auth::Grant;
use crate::livekit::from_wire::room_name;
use crate::livekit::room_service::room_unreachable;
use crate::{ApiError, Code};

/// How long a created room waits for its first participant, in seconds. VideoSDK's rooms wait for ever; here, a call
/// creates the room again.
const EMPTY_TIMEOUT_S: u32 = 24 * 60 * 60;
/// The letters of a generated id. They can be read aloud.
const LETTERS: &[u8] = b"abcdefghijkmnpqrstuvwxyz23456789";
/// Fields that are accepted without effect.
const IGNORED: [&str; 4] = ["geoFence", "webhook", "autoStartConfig", "multiComposition"];

impl VideoSdk {
    /// Creates a room, or returns the existing one with this `customRoomId`.
    pub(super) async fn create_room(&self, request: &RestRequest<'_>) -> Outcome {
        request.context.caller.check(Grant::RoomCreate)?;
        self.api.check_own_rooms()?;
        let body = object(request.body)?;
        let fields = Fields::new(&body);
        if fields.has_any(&["allowedParticipantIds"]) {
            let text = "is not supported: give tokens for the room only to those who may join";
            return Err(wrong("allowedParticipantIds", text));
        }
        let name = match fields.nullable_text("customRoomId")?.flatten() {
            Some(id) => room_name("customRoomId", id)?,
            None => room_name("roomId", &random_id())?,
        };
        let config = RoomConfig {
            empty_timeout_s: EMPTY_TIMEOUT_S,
            departure_timeout_s: departure_timeout(&fields)?,
            ..RoomConfig::default()
        };
        let now = tandem_telemetry::now();
        let created = self.api.rooms.create_room(&name, &config, now).await;
        let mut shown = room(&created.map_err(room_unreachable)?);
        shown["warnings"] = warnings(&body).into();
        Ok((shown, None))
    }

    pub(super) async fn list_rooms(&self, request: &RestRequest<'_>) -> Outcome {
        request.context.caller.check(Grant::RoomList)?;
        self.api.check_own_rooms()?;
        let page = request.query.page()?;
        let names: Vec<&str> = request.query.get("query").into_iter().collect();
        let rooms = self.api.rooms.list_rooms(&names).await;
        Ok((page.select(rooms.iter(), room), None))
    }

    pub(super) async fn get_room(&self, request: &RestRequest<'_>) -> Outcome {
        request.context.caller.check(Grant::RoomList)?;
        self.api.check_own_rooms()?;
        let rooms = self.api.rooms.list_rooms(&[request.id]).await;
        let found = rooms.first().ok_or_else(not_found)?;
        Ok((room(found), None))
    }

    /// Ends a room for all participants.
    pub(super) async fn end_room(&self, request: &RestRequest<'_>) -> Outcome {
        request.context.caller.check(Grant::RoomCreate)?;
        self.api.check_own_rooms()?;
        let body = object(request.body)?;
        let name: RoomName = room_name("roomId", Fields::new(&body).required_text("roomId")?)?;
        let rooms = self.api.rooms.list_rooms(&[name.as_str()]).await;
        let mut shown = room(rooms.first().ok_or_else(not_found)?);
        let deleted = self.api.rooms.delete_room(&name).await;
        // It may have ended during this request.
        let _ = deleted.map_err(room_unreachable)?;
        shown["disabled"] = true.into();
        Ok((shown, None))
    }
}

fn not_found() -> ApiError {
    ApiError::new(Code::NotFound, "Room not found")
}

/// The time until an empty room ends, from `autoCloseConfig`. 0 is the node's default.
fn departure_timeout(fields: &Fields<'_>) -> Result<u32, ApiError> {
    let Some(config) = fields.object("autoCloseConfig")? else {
        return Ok(0);
    };
    let config = Fields::nested(config, "autoCloseConfig.");
    let seconds = config.number("duration", u32::MAX.into())?;
    Ok(u32::try_from(seconds.unwrap_or_default()).unwrap_or(u32::MAX))
}

fn warnings(body: &Map<String, Value>) -> Vec<String> {
    let ignored = IGNORED.iter().filter(|name| body.contains_key(**name));
    ignored
        .map(|name| format!("{name} has no effect"))
        .collect()
}

/// An id in VideoSDK's form, such as `k3fa-9xhd-q2mz`.
fn random_id() -> String {
    let mut random = rand::rng();
    let mut part = || -> String {
        let letters = (0..4).map(|_| LETTERS[random.random_range(..LETTERS.len())]);
        letters.map(char::from).collect()
    };
    [part(), part(), part()].join("-")
}

fn room(info: &RoomInfo) -> Value {
    let name = info.name.as_str();
    json!({
        "id": info.sid.as_str(),
        "roomId": name,
        "customRoomId": name,
        "disabled": false,
        "participants": info.participants,
        "createdAt": time(info.created_at),
        "updatedAt": time(info.created_at),
    })
}
