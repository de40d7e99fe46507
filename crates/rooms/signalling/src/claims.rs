//! The claims of the tokens that this node signs for clients and agents.

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use tandem_model::RoomName;
use tandem_rooms::{Permissions, Publishing, TrackSource};

/// The claim that binds an agent's token to the instance of the room that has assigned its job: a map from name to sid.
pub(crate) const ROOM_SIDS: &str = "tandemRoomSids";

/// The claim that binds an agent's token to one assignment of its job: a [`JobClaim`].
pub(crate) const JOB: &str = "tandemJob";

/// The claim in which an agent carries its job and its dispatch, in case its room is lost: base64 of a saved room.
pub(crate) const SAVED_JOB: &str = "tandemSavedJob";

/// The value in the grant `canReceiveSensitiveData` for the keys of a sensitive input.
pub(crate) const CALL_INPUT: &str = "call_input";

/// The value of the claim [`JOB`].
#[derive(Serialize, Deserialize)]
pub(crate) struct JobClaim<'a> {
    pub(crate) id: &'a str,
    /// How often the job had been assigned when the token was signed.
    pub(crate) assignment: u64,
}

/// The claim `video` of a token that joins a room.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct RoomGrants<'a> {
    room_join: bool,
    room: &'a str,
    can_publish: bool,
    can_publish_sources: Vec<&'static str>,
    can_subscribe: bool,
    can_publish_data: bool,
    can_update_own_metadata: bool,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    can_receive_sensitive_data: Vec<&'static str>,
    hidden: bool,
}

impl<'a> RoomGrants<'a> {
    pub(crate) fn new(room: &'a RoomName, permissions: &Permissions) -> Self {
        let sources = permissions.publishing.sources().iter();
        Self {
            room_join: true,
            room: room.as_str(),
            can_publish: permissions.publishing != Publishing::Forbidden,
            can_publish_sources: sources.copied().map(source_name).collect(),
            can_subscribe: permissions.can_subscribe,
            can_publish_data: permissions.can_publish_data,
            can_update_own_metadata: permissions.can_update_metadata,
            can_receive_sensitive_data: Vec::from_iter(
                permissions.can_receive_call_input.then_some(CALL_INPUT),
            ),
            hidden: permissions.is_hidden,
        }
    }
}

/// Sets the claims that the struct `new` has, and keeps all others.
pub(crate) fn overwrite(claims: &mut Map<String, Value>, new: &impl Serialize) {
    if let Value::Object(new) = serde_json::to_value(new).expect("claims have a JSON form") {
        claims.extend(new);
    }
}

/// The name of a source in `canPublishSources`.
fn source_name(source: TrackSource) -> &'static str {
    match source {
        TrackSource::Unknown => "unknown",
        TrackSource::Camera => "camera",
        TrackSource::Microphone => "microphone",
        TrackSource::ScreenShare => "screen_share",
        TrackSource::ScreenShareAudio => "screen_share_audio",
    }
}
