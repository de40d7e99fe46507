//! Rooms: those of LiveKit's API, under VideoSDK's names.

use rand::Rng as _;
use serde::{Deserialize, Serialize};
use tandem_api_base::auth::Grant;
use tandem_api_base::call_changes::CallChanges;
use tandem_api_base::context::Context;
use tandem_api_base::rooms::{create_room, list_rooms, room_unreachable};
use tandem_api_base::{ApiError, Code, Handles};
use tandem_control_plane::ControlPlane;
use tandem_model::{RoomConfig, RoomName};
use tandem_rooms::{Cluster, RoomInfo};
use utoipa::{IntoParams, ToSchema};

use crate::answer::{Time, time};
use crate::body::Body;
use crate::page::Page;
use crate::request::{Outcome, RestRequest};

/// How long a created room waits for its first participant, in seconds. VideoSDK's rooms wait for ever; here, a call
/// creates the room again.
const EMPTY_TIMEOUT_S: u32 = 24 * 60 * 60;
/// The characters of a generated id, without `l`, `o`, `0` and `1`, which are easily confused.
const LETTERS: &[u8] = b"abcdefghijkmnpqrstuvwxyz23456789";
/// Refused, because ignoring it would admit participants whom the client wants to keep out.
const UNSUPPORTED: [&str; 1] = ["allowedParticipantIds"];
/// Fields that are accepted without effect.
const IGNORED: [&str; 4] = ["geoFence", "webhook", "autoStartConfig", "multiComposition"];

/// The handlers of `rooms`.
pub(crate) struct Rooms {
    plane: ControlPlane,
    rooms: Cluster,
    call_changes: CallChanges,
}

impl Rooms {
    pub(super) fn new(handles: &Handles) -> Self {
        Self {
            plane: handles.plane.clone(),
            rooms: handles.rooms.clone(),
            call_changes: CallChanges::new(handles),
        }
    }

    /// Creates a room, or returns the existing one with this `customRoomId`.
    pub(super) async fn create(
        &self,
        request: &RestRequest<'_>,
        body: Body<'_, NewRoom>,
    ) -> Outcome<Room> {
        request.context.caller.check(Grant::RoomCreate)?;
        let object = body.object()?;
        object.refuse(
            &UNSUPPORTED,
            "is not supported: give tokens for the room only to those who may join",
        )?;
        let new: NewRoom = object.read()?;
        let name = match new.custom_room_id.flatten() {
            Some(id) => request.context.room_name("customRoomId", &id)?,
            None => {
                let id = self
                    .rooms
                    .draw_local(random_id, |id| RoomName::try_new(id).ok());
                request.context.room_name("roomId", &id)?
            }
        };
        let departure_timeout_s = new.auto_close_config.and_then(|config| config.duration);
        let config = RoomConfig {
            empty_timeout_s: EMPTY_TIMEOUT_S,
            departure_timeout_s: departure_timeout_s.unwrap_or_default(),
            ..RoomConfig::default()
        };
        let info = create_room(&self.rooms, &self.plane, &name, &config).await?;
        let room = Room {
            warnings: Some(object.warn_without_effect(&IGNORED)),
            ..Room::new(&info)
        };
        Ok(room.into())
    }

    pub(super) async fn list(&self, request: &RestRequest<'_>) -> Outcome<Page<Room>> {
        request.context.caller.check(Grant::RoomList)?;
        let page = request.query.page()?;
        let filter = RoomFilter {
            query: request.query.get("query"),
        };
        let rooms = list_rooms(&self.rooms, request.context, filter.query.as_slice()).await;
        Ok(page.select(rooms.iter(), Room::new).into())
    }

    pub(super) async fn get(&self, request: &RestRequest<'_>) -> Outcome<Room> {
        request.context.caller.check(Grant::RoomList)?;
        Ok(self.find(request.context, &request.id).await?.into())
    }

    /// Ends a room for all participants.
    pub(super) async fn end(
        &self,
        request: &RestRequest<'_>,
        body: Body<'_, RoomId>,
    ) -> Outcome<Room> {
        request.context.caller.check(Grant::RoomCreate)?;
        let name = request
            .context
            .room_name("roomId", &body.parse()?.room_id)?;
        let mut room = self.find(request.context, name.as_str()).await?;
        // The room may have ended by itself during this request, which counts as success too.
        let deleted = self.rooms.delete_room(&name).await;
        let calls = deleted.map_err(room_unreachable)?.unwrap_or_default();
        self.call_changes.flush(calls).await?;
        room.disabled = true;
        Ok(room.into())
    }

    async fn find(&self, context: &Context, name: &str) -> Result<Room, ApiError> {
        let rooms = list_rooms(&self.rooms, context, &[name]).await;
        let room = rooms.first().map(Room::new);
        room.ok_or_else(|| ApiError::new(Code::NotFound, "Room not found"))
    }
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

#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct NewRoom {
    /// The room's id; a random one by default.
    #[schema(min_length = 1, max_length = 256)]
    custom_room_id: Option<Option<String>>,
    #[schema(nullable = false)]
    auto_close_config: Option<AutoCloseConfig>,
}

#[derive(Deserialize, ToSchema)]
struct AutoCloseConfig {
    /// Seconds until the room ends after its last participant has left. 0 is the node's default.
    #[schema(nullable = false, format = Int64, maximum = 4294967295u32)]
    duration: Option<u32>,
}

#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
#[schema(as = RoomName)]
pub(crate) struct RoomId {
    #[schema(min_length = 1)]
    room_id: String,
}

#[derive(IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct RoomFilter<'a> {
    /// The `roomId` of a room.
    query: Option<&'a str>,
}

#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Room {
    id: String,
    room_id: String,
    custom_room_id: String,
    /// Whether the request has ended the room.
    disabled: bool,
    participants: u32,
    created_at: Time,
    updated_at: Time,
    /// Only when a room is created.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    warnings: Option<Vec<String>>,
}

impl Room {
    fn new(info: &RoomInfo) -> Self {
        Self {
            id: info.sid.as_str().to_owned(),
            room_id: info.name.as_str().to_owned(),
            custom_room_id: info.name.as_str().to_owned(),
            disabled: false,
            participants: info.participants,
            created_at: time(info.created_at),
            updated_at: time(info.created_at),
            warnings: None,
        }
    }
}
