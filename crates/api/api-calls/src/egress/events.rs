//! The webhook events `egress_started`, `egress_updated` and `egress_ended`.

use std::sync::Arc;

use futures::future::BoxFuture;
use serde::Serialize;
use serde_json::Value;
use tandem_api_base::events::event::Event;
use tandem_api_base::events::queue::EventQueue;
use tandem_model::RoomName;
use tandem_recorder::{Recording, RecordingEvent, RecordingEvents};
use tandem_rooms::RoomObserver as _;
use tandem_wire::canonical_json;

use super::links::Links;
use super::to_wire::egress_info;

/// Reports recordings to the webhooks in LiveKit's form.
pub(super) struct EgressWebhooks {
    pub(super) queue: EventQueue,
    pub(super) links: Arc<Links>,
}

/// The fields of the events of recordings.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct EgressFields {
    egress_info: Value,
}

impl RecordingEvents for EgressWebhooks {
    fn recording_event<'a>(
        &'a self,
        event: RecordingEvent,
        recording: &'a Recording,
    ) -> BoxFuture<'a, ()> {
        let name = match event {
            RecordingEvent::Started => "egress_started",
            RecordingEvent::Updated => "egress_updated",
            RecordingEvent::Ended => "egress_ended",
        };
        let info = canonical_json(
            "livekit.EgressInfo",
            &egress_info(recording, &self.links, ""),
        );
        let room = RoomName::try_new(&recording.room)
            .ok()
            .map(|room| room.in_project(recording.project()));
        self.queue.send(Event::livekit(
            name,
            room.as_ref(),
            EgressFields { egress_info: info },
        ));
        self.queue.flush()
    }
}
