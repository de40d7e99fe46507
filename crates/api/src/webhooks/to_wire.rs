//! Converts events of rooms and calls to LiveKit's form.

use serde_json::{Value, json};
use tandem_api_admin::call_to_wire;
use tandem_api_base::events::event::{Event, Report};
use tandem_api_base::messages::to_wire::{departed, participant, room, track};
use tandem_call_log::{CallEvent, CallRecord, CallState, Direction, TransferStep};
use tandem_rooms::{Departure, EndReason, Lifecycle, LifecycleEvent, ParticipantInfo, TrackInfo};
use tandem_wire::{canonical_json, livekit as wire};

/// The event for a change in a room. A beginning comes with the end that a stop of the node would cause.
pub(super) fn room_report(LifecycleEvent { room: info, change }: &LifecycleEvent) -> Report {
    let room = canonical_json("livekit.Room", &room(info));
    let in_room = |(name, mut fields): (&str, Value)| {
        fields["room"] = room.clone();
        Event::livekit(name, Some(&info.name), fields)
    };
    let (subject, event, final_event) = match change {
        Lifecycle::Started => (
            info.sid.as_str(),
            ("room_started", json!({})),
            Some(finished("ROOM_END_SERVER_SHUTDOWN")),
        ),
        Lifecycle::Finished(EndReason::Deleted) => {
            (info.sid.as_str(), finished("ROOM_END_API_DELETE"), None)
        }
        Lifecycle::Finished(EndReason::Idle) => {
            (info.sid.as_str(), finished("ROOM_END_IDLE_TIMEOUT"), None)
        }
        Lifecycle::Joined(joined) => {
            let event = (
                "participant_joined",
                participant_fields(&participant(joined)),
            );
            let last = departure_fields(joined, Departure::Shutdown);
            (joined.sid.as_str(), event, Some(("participant_left", last)))
        }
        Lifecycle::Left(gone, reason) => {
            let fields = departure_fields(gone, *reason);
            (gone.sid.as_str(), ("participant_left", fields), None)
        }
        Lifecycle::Aborted(gone, reason) => {
            let fields = departure_fields(gone, *reason);
            (
                gone.sid.as_str(),
                ("participant_connection_aborted", fields),
                None,
            )
        }
        Lifecycle::Published(publisher, track) => {
            let fields = track_fields(publisher, track);
            let last = ("track_unpublished", fields.clone());
            (track.id.as_str(), ("track_published", fields), Some(last))
        }
        Lifecycle::Unpublished(publisher, track) => {
            let fields = track_fields(publisher, track);
            (track.id.as_str(), ("track_unpublished", fields), None)
        }
    };
    Report {
        event: Some(in_room(event)),
        subject: subject.to_owned(),
        final_event: final_event.map(in_room),
    }
}

fn finished(reason: &str) -> (&'static str, Value) {
    ("room_finished", json!({"roomEndReason": reason}))
}

fn participant_fields(participant: &wire::ParticipantInfo) -> Value {
    json!({"participant": canonical_json("livekit.ParticipantInfo", participant)})
}

fn departure_fields(info: &ParticipantInfo, reason: Departure) -> Value {
    participant_fields(&departed(info, reason))
}

fn track_fields(publisher: &ParticipantInfo, info: &TrackInfo) -> Value {
    json!({
        "participant": {"sid": publisher.sid.as_str(), "identity": publisher.identity},
        "track": canonical_json("livekit.TrackInfo", &track(info)),
    })
}

/// `None` for steps that only VideoSDK's API reports.
pub(super) fn call_event(event: CallEvent, call: &CallRecord) -> Option<Event> {
    let is_inbound = call.direction == Direction::Inbound;
    let name = match event {
        CallEvent::Began => "call_started",
        // An inbound call has had its 180 when it gets its room, even if it is answered at once.
        CallEvent::Changed if is_inbound && call.state == CallState::Ringing => "call_ringing",
        CallEvent::Rings if !is_inbound => "call_ringing",
        CallEvent::Answered => "call_answered",
        CallEvent::Dtmf(_) => "call_dtmf",
        CallEvent::Hold if call.hold.is_some() => "call_held",
        CallEvent::Hold => "call_unheld",
        CallEvent::Transfer(TransferStep::Completed) => "call_transferred",
        CallEvent::Transfer(TransferStep::Failed) => "call_transfer_failed",
        CallEvent::Ended => "call_ended",
        CallEvent::Resumed | CallEvent::HandedOver => return None,
        CallEvent::Changed | CallEvent::Rings | CallEvent::Transfer(_) | CallEvent::Move(_) => {
            return None;
        }
    };
    // The receivers of the SDKs discard `call` and `dtmf`, but keep `participant` and `room`.
    let mut fields = json!({
        "call": canonical_json("tandem.admin.v1.Call", &call_to_wire(call)),
        "participant": {"kind": "SIP", "attributes": {"sip.callID": call.id.as_str()}},
    });
    if let Some((room, identity)) = call.room.as_ref().zip(call.identity.as_deref()) {
        fields["room"] = json!({"name": room.as_str()});
        fields["participant"]["identity"] = identity.into();
    }
    if let CallEvent::Dtmf(digit) = event {
        fields["dtmf"] = json!({"digit": digit});
    }
    Some(Event::livekit(name, call.room.as_ref(), fields).of_call(&call.id))
}
