//! The claims of the tokens that this node signs for clients and agents.

use serde_json::{Map, Value, json};
use tandem_model::RoomName;
use tandem_rooms::{Permissions, Publishing, TrackSource};

/// The claim that binds an agent's token to the instance of the room that has its job: a map from name to sid.
pub(crate) const ROOM_SIDS: &str = "tandemRoomSids";

/// The claim that binds an agent's token to one assignment of its job: `{"id": …, "assignment": …}`.
pub(crate) const JOB: &str = "tandemJob";

/// The claim `video` of a token that joins a room with these permissions.
pub(crate) fn grants(room: &RoomName, permissions: &Permissions) -> Map<String, Value> {
    let sources = permissions.publishing.sources().iter();
    let grants = [
        ("roomJoin", json!(true)),
        ("room", json!(room.as_str())),
        (
            "canPublish",
            json!(permissions.publishing != Publishing::Forbidden),
        ),
        (
            "canPublishSources",
            sources.copied().map(source_name).collect(),
        ),
        ("canSubscribe", json!(permissions.can_subscribe)),
        ("canPublishData", json!(permissions.can_publish_data)),
        (
            "canUpdateOwnMetadata",
            json!(permissions.can_update_metadata),
        ),
        ("hidden", json!(permissions.is_hidden)),
    ];
    grants
        .into_iter()
        .map(|(name, value)| (name.to_owned(), value))
        .collect()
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
