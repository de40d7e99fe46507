//! The body of a webhook request.

use tandem_call_log::{CallEvent, CallRecord, MoveStep, TransferStep};
use tandem_control_plane::ControlPlane;
use tandem_model::WebhookEvent;

use super::super::call_to_wire::{call, status};
use crate::webhooks::event::Event;

/// The event with the call as it was at that time; `None` if VideoSDK's API has no such event.
pub(crate) fn call_event(
    event: CallEvent,
    record: &CallRecord,
    plane: &ControlPlane,
) -> Option<Event> {
    let (name, status) = name_and_status(event, status(record))?;
    let region = plane.cluster().map(|cluster| &*cluster.own.region);
    let mut data = call(record, &plane.catalog(), region);
    data["status"] = status.into();
    Some(Event::videosdk(name, record.room.as_ref(), data).of_call(&record.id))
}

fn name_and_status(event: CallEvent, status: &str) -> Option<(WebhookEvent, &str)> {
    use WebhookEvent as Event;
    Some(match event {
        CallEvent::Dtmf(_) | CallEvent::Hold | CallEvent::Resumed | CallEvent::HandedOver => {
            return None;
        }
        CallEvent::Began => match status {
            "incoming" => (Event::CallStarted, "incoming"),
            _ => (Event::CallStarted, "initiated"),
        },
        CallEvent::Rings => (Event::CallRinging, "ringing"),
        CallEvent::Answered => (Event::CallAnswered, status),
        CallEvent::Changed => (Event::CallUpdate, status),
        CallEvent::Ended => match status {
            "missed" | "not-answered" => (Event::CallMissed, status),
            _ => (Event::CallHangup, status),
        },
        CallEvent::Transfer(step) => match step {
            TransferStep::Initiated => (Event::CallTransferInitiated, "transfer-initiated"),
            TransferStep::Accepted => (Event::CallTransferAccepted, "transfer-accepted"),
            TransferStep::Trying => (Event::CallTransferring, "transferring"),
            TransferStep::Ringing => (Event::CallTransferRinging, "transfer-ringing"),
            TransferStep::Completed => (Event::CallTransferred, "transferred"),
            TransferStep::Failed => (Event::CallTransferFailed, "transfer-failed"),
        },
        CallEvent::Move(step) => match step {
            MoveStep::Initiated => (Event::SwitchRoomInitiated, "switch-room-initiated"),
            MoveStep::Completed => (Event::SwitchRoomCompleted, "switch-room-completed"),
            MoveStep::Failed => (Event::SwitchRoomFailed, "switch-room-failed"),
        },
    })
}
