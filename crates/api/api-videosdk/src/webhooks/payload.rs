//! The request that a webhook receives.

use tandem_api_base::events::event::Event;
use tandem_api_calls::CallView;
use tandem_call_log::{CallEvent, CallRecord, MoveStep, TransferStep};
use tandem_control_plane::ControlPlane;
use tandem_model::WebhookEvent;
use utoipa::{IntoParams, ToSchema};

use super::EventName;
use crate::answer::Time;
use crate::calls::to_wire::{Call, Status};

/// An event of a call.
#[derive(ToSchema)]
#[schema(rename_all = "camelCase")]
#[expect(
    dead_code,
    reason = "only describes the body, which `Event` completes when it is sent"
)]
pub(crate) struct CallWebhook {
    id: String,
    webhook_type: EventName,
    timestamp: Time,
    data: Call,
}

#[derive(IntoParams)]
#[into_params(rename_all = "kebab-case")]
#[expect(
    dead_code,
    reason = "only describes the headers, which `CatalogReceivers` sets"
)]
pub(crate) struct SignatureHeaders {
    /// RSA-SHA256 signature of the body in base64, for the key at /v2/public/rsa-public-key.
    videosdk_signature: String,
    /// Time of the signature, in milliseconds since 1970.
    tandem_timestamp: String,
    /// The same signature over the timestamp, a dot and the body.
    tandem_signature: String,
}

/// The event with the call as it was at that time; `None` if VideoSDK's API has no such event.
pub fn call_event(event: CallEvent, record: &CallRecord, plane: &ControlPlane) -> Option<Event> {
    let region = plane.cluster().map_or("", |cluster| &cluster.own.region);
    let view = CallView::unmasked(record, region);
    let (name, status) = name_and_status(event, Status::of(&view))?;
    let call = Call::new(&view, &plane.of_project(record.id.project())).with_status(status);
    let data = serde_json::to_value(call).expect("a call is JSON");
    Some(Event::videosdk(name, record.room.as_ref(), data).of_call(&record.id))
}

fn name_and_status(event: CallEvent, status: Status) -> Option<(WebhookEvent, Status)> {
    use WebhookEvent as Event;
    Some(match event {
        CallEvent::Dtmf(_)
        | CallEvent::Beep
        | CallEvent::AnsweredBy
        | CallEvent::AgentSilent
        | CallEvent::Hold
        | CallEvent::Emergency
        | CallEvent::Resumed
        | CallEvent::HandedOver => {
            return None;
        }
        CallEvent::Began if status == Status::Incoming => (Event::CallStarted, status),
        // The record of a new outbound call already says "ringing", although no phone rings yet.
        CallEvent::Began => (Event::CallStarted, Status::Initiated),
        CallEvent::Rings => (Event::CallRinging, Status::Ringing),
        CallEvent::Answered => (Event::CallAnswered, status),
        CallEvent::Changed => (Event::CallUpdate, status),
        CallEvent::Ended if matches!(status, Status::Missed | Status::NotAnswered) => {
            (Event::CallMissed, status)
        }
        CallEvent::Ended => (Event::CallHangup, status),
        CallEvent::Transfer(step) => match step {
            TransferStep::Initiated => (Event::CallTransferInitiated, Status::TransferInitiated),
            TransferStep::Accepted => (Event::CallTransferAccepted, Status::TransferAccepted),
            TransferStep::Trying => (Event::CallTransferring, Status::Transferring),
            TransferStep::Ringing => (Event::CallTransferRinging, Status::TransferRinging),
            TransferStep::Completed => (Event::CallTransferred, Status::Transferred),
            TransferStep::Failed => (Event::CallTransferFailed, Status::TransferFailed),
        },
        CallEvent::Move(step) => match step {
            MoveStep::Initiated => (Event::SwitchRoomInitiated, Status::SwitchRoomInitiated),
            MoveStep::Completed => (Event::SwitchRoomCompleted, Status::SwitchRoomCompleted),
            MoveStep::Failed => (Event::SwitchRoomFailed, Status::SwitchRoomFailed),
        },
    })
}
