//! Converts events of rooms and calls to LiveKit's form.
//!
//! These are the bodies of webhooks. A *subject* is the room, participant or track that an event is about. Its *final
//! event*, such as `room_finished`, is prepared at its beginning, and is sent if this node stops before the subject
//! ends.

use serde::Serialize;
use serde_json::Value;
use tandem_api_base::events::event::{Event, Report};
use tandem_api_base::messages::to_wire::{departed, participant, room, track};
use tandem_api_calls::call_to_wire::call_to_wire;
use tandem_call_log::{CallEvent, CallRecord, CallState, Direction, TransferStep};
use tandem_model::CallId;
use tandem_rooms::{
    Departure, EndReason, Lifecycle, LifecycleEvent, ParticipantInfo, RoomInfo, TrackInfo,
};
use tandem_usage::QuotaOwner;
use tandem_wire::{canonical_json, livekit as wire};

/// The fields of an event in a room. The values are messages in their canonical JSON form.
#[derive(Serialize)]
struct RoomFields<'a> {
    room: &'a Value,
    #[serde(flatten)]
    detail: Option<Detail<'a>>,
}

/// The part of an event in a room that depends on its subject.
#[derive(Clone, Serialize)]
#[serde(untagged, rename_all_fields = "camelCase")]
enum Detail<'a> {
    Finished {
        room_end_reason: &'static str,
    },
    Participant {
        participant: Value,
    },
    Track {
        participant: Publisher<'a>,
        track: Value,
    },
}

#[derive(Clone, Serialize)]
struct Publisher<'a> {
    sid: &'a str,
    identity: &'a str,
}

/// The fields of a call's event. The receivers of the SDKs discard `call` and `dtmf`, but keep `participant` and `room`.
#[derive(Serialize)]
struct CallFields<'a> {
    call: Value,
    participant: Caller<'a>,
    #[serde(skip_serializing_if = "Option::is_none")]
    room: Option<NamedRoom<'a>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    dtmf: Option<Dtmf>,
}

#[derive(Serialize)]
struct Caller<'a> {
    kind: &'static str,
    attributes: CallerAttributes<'a>,
    #[serde(skip_serializing_if = "Option::is_none")]
    identity: Option<&'a str>,
}

#[derive(Serialize)]
struct CallerAttributes<'a> {
    #[serde(rename = "sip.callID")]
    call_id: &'a str,
}

#[derive(Serialize)]
struct NamedRoom<'a> {
    name: &'a str,
}

#[derive(Serialize)]
struct Dtmf {
    digit: char,
}

/// The fields of `new_destination`.
#[derive(Serialize)]
struct DestinationFields<'a> {
    destination: Destination<'a>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Destination<'a> {
    #[serde(flatten)]
    owner: Owner<'a>,
    name: &'a str,
    call_id: &'a str,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
enum Owner<'a> {
    ApiKey(&'a str),
    AccountId(&'a str),
    TrunkId(&'a str),
    ProjectId(String),
}

/// The event for a change in a room. An event that begins something comes with the final event to send if this node
/// stops first.
pub(super) fn room_report(event: &LifecycleEvent) -> Report {
    let mut report = change_report(&event.room, &event.change);
    // In a move, only the duty to send the final event passes from one node to the other.
    report.event.take_if(|_| event.is_move);
    report
}

fn change_report(info: &RoomInfo, change: &Lifecycle) -> Report {
    let room = canonical_json("livekit.Room", &room(info));
    let event = |name, detail| {
        Event::livekit(
            name,
            Some(&info.name),
            RoomFields {
                room: &room,
                detail,
            },
        )
    };
    let finished =
        |room_end_reason| event("room_finished", Some(Detail::Finished { room_end_reason }));
    let departure = |name, gone, reason| event(name, Some(of_participant(&departed(gone, reason))));
    match change {
        Lifecycle::Started => beginning(
            info.sid.as_str(),
            event("room_started", None),
            finished("ROOM_END_SERVER_SHUTDOWN"),
        ),
        Lifecycle::Finished(EndReason::Deleted) => {
            end(info.sid.as_str(), finished("ROOM_END_API_DELETE"))
        }
        Lifecycle::Finished(EndReason::Idle) => {
            end(info.sid.as_str(), finished("ROOM_END_IDLE_TIMEOUT"))
        }
        Lifecycle::Joined(joined) => beginning(
            joined.sid.as_str(),
            event(
                "participant_joined",
                Some(of_participant(&participant(joined))),
            ),
            departure("participant_left", joined, Departure::Shutdown),
        ),
        Lifecycle::Left(gone, reason) => end(
            gone.sid.as_str(),
            departure("participant_left", gone, *reason),
        ),
        Lifecycle::Aborted(gone, reason) => end(
            gone.sid.as_str(),
            departure("participant_connection_aborted", gone, *reason),
        ),
        Lifecycle::Published(publisher, track) => {
            let detail = Some(of_track(publisher, track));
            beginning(
                track.id.as_str(),
                event("track_published", detail.clone()),
                event("track_unpublished", detail),
            )
        }
        Lifecycle::Unpublished(publisher, track) => end(
            track.id.as_str(),
            event("track_unpublished", Some(of_track(publisher, track))),
        ),
    }
}

fn beginning(subject: &str, event: Event, final_event: Event) -> Report {
    Report {
        final_event: Some(final_event),
        ..end(subject, event)
    }
}

fn end(subject: &str, event: Event) -> Report {
    Report {
        event: Some(event),
        subject: subject.to_owned(),
        final_event: None,
    }
}

fn of_participant(participant: &wire::ParticipantInfo) -> Detail<'static> {
    Detail::Participant {
        participant: canonical_json("livekit.ParticipantInfo", participant),
    }
}

fn of_track<'a>(publisher: &'a ParticipantInfo, info: &TrackInfo) -> Detail<'a> {
    Detail::Track {
        participant: Publisher {
            sid: publisher.sid.as_str(),
            identity: &publisher.identity,
        },
        track: canonical_json("livekit.TrackInfo", &track(info)),
    }
}

/// The event for the first call of a key, an account or a trunk to a destination.
pub(super) fn new_destination(owner: &QuotaOwner, name: &str, call: &CallId) -> Event {
    let owner = match owner {
        QuotaOwner::Key(key) => Owner::ApiKey(key),
        QuotaOwner::Account(id) => Owner::AccountId(id.as_str()),
        QuotaOwner::Trunk(id) => Owner::TrunkId(id.as_str()),
        QuotaOwner::Project(id) => Owner::ProjectId(id.to_string()),
    };
    let destination = Destination {
        owner,
        name,
        call_id: call.as_str(),
    };
    Event::livekit("new_destination", None, DestinationFields { destination }).of_call(call)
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
        CallEvent::Beep => "call_beep",
        CallEvent::AnsweredBy => "call_answered_by",
        CallEvent::AgentSilent => "call_agent_silent",
        CallEvent::Hold if call.hold.is_some() => "call_held",
        CallEvent::Hold => "call_unheld",
        CallEvent::Emergency => "call_emergency",
        CallEvent::Transfer(TransferStep::Completed) => "call_transferred",
        CallEvent::Transfer(TransferStep::Failed) => "call_transfer_failed",
        CallEvent::Ended => "call_ended",
        CallEvent::Resumed | CallEvent::HandedOver => return None,
        CallEvent::Changed | CallEvent::Rings | CallEvent::Transfer(_) | CallEvent::Move(_) => {
            return None;
        }
    };
    let in_room = call.room.as_ref().zip(call.identity.as_deref());
    let fields = CallFields {
        call: canonical_json("tandem.admin.v1.Call", &call_to_wire(call)),
        participant: Caller {
            kind: "SIP",
            attributes: CallerAttributes {
                call_id: call.id.as_str(),
            },
            identity: in_room.map(|(_, identity)| identity),
        },
        room: in_room.map(|(room, _)| NamedRoom {
            name: room.as_str(),
        }),
        dtmf: if let CallEvent::Dtmf(digit) = event {
            Some(Dtmf { digit })
        } else {
            None
        },
    };
    Some(Event::livekit(name, call.room.as_ref(), fields).of_call(&call.id))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn details_stand_beside_the_room() {
        let room = json!({"sid": "RM_1"});
        let fields = |detail| {
            json!(RoomFields {
                room: &room,
                detail
            })
        };
        assert_eq!(fields(None), json!({"room": room}));
        let finished = Detail::Finished {
            room_end_reason: "ROOM_END_API_DELETE",
        };
        assert_eq!(
            fields(Some(finished)),
            json!({"room": room, "roomEndReason": "ROOM_END_API_DELETE"})
        );
    }

    #[test]
    fn destination_names_the_kind_of_its_owner() {
        let destination = Destination {
            owner: Owner::ApiKey("key"),
            name: "DE",
            call_id: "SCL_1",
        };
        assert_eq!(
            json!(destination),
            json!({"apiKey": "key", "name": "DE", "callId": "SCL_1"})
        );
    }
}
