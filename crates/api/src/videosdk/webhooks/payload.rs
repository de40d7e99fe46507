//! The body of a webhook request.

use serde_json::{Value, json};
use tandem_control_plane::CallRecord;
use tandem_control_plane::calls::{CallEvent, CallNotification, MoveStep, TransferStep};
use tandem_model::WebhookEvent;
use tandem_provisioning::Catalog;

use super::super::answer::time;
use super::super::call_to_wire::{call, status};

/// The event's name, and the matching status of the call; `None` if the call matched no trunk and no rule.
pub(super) fn event_of(notification: &CallNotification) -> Option<(WebhookEvent, &'static str)> {
    use WebhookEvent as Event;
    if !is_matched(&notification.call) {
        return None;
    }
    let status = status(&notification.call);
    Some(match notification.event {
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

/// Whether the call matched a trunk or a rule. Others come from network scans, which must not load the webhooks.
fn is_matched(record: &CallRecord) -> bool {
    let verdict = record.verdict.as_ref();
    verdict.is_some_and(|verdict| verdict.trunk.is_some() || verdict.rule.is_some())
}

/// The event's name, and the call as it was at that time.
pub(super) fn body(
    notification: &CallNotification,
    (event, status): (WebhookEvent, &str),
    catalog: &Catalog,
    region: Option<&str>,
) -> Value {
    let mut data = call(&notification.call, catalog, region);
    data["status"] = status.into();
    json!({
        "webhookType": event.as_str(),
        "timestamp": time(notification.at),
        "data": data,
    })
}
