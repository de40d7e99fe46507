//! Responses about calls.

use serde::Serialize;
use tandem_api_calls::CallView;
use tandem_call_log::CallState;
use tandem_catalog::ProjectCatalog;
use tandem_control_plane::ControlPlane;
use tandem_model::{DispatchRuleId, RoomName, TrunkId};
use utoipa::ToSchema;

use crate::answer::{Time, time};
use crate::body::JsonObject;
use crate::values::{Direction, non_empty};

/// A SIP call. Gateways and rules that no longer exist have no name.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Call {
    id: String,
    call_id: String,
    #[serde(rename = "type")]
    direction: Direction,
    provider: String,
    gateway_id: Option<String>,
    gateway_name: Option<Box<str>>,
    rule_id: Option<String>,
    rule_name: Option<Box<str>>,
    room_id: Option<String>,
    participant_id: Option<String>,
    from: String,
    to: String,
    sip_call_from: String,
    sip_call_to: String,
    status: Status,
    start: Time,
    end: Option<Time>,
    timelog: Vec<StatusChange>,
    /// The region of the node that has the call.
    region: Option<String>,
    /// Always empty.
    metadata: JsonObject,
    additional_details: CallDetails,
    deleted: bool,
    /// Only in the response to a transfer.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    transfer: Option<TransferTarget>,
}

#[derive(Serialize, ToSchema)]
struct StatusChange {
    status: Status,
    timestamp: Time,
}

#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
struct CallDetails {
    /// The `Call-ID` header.
    sip_call_id: String,
    /// The final status of the INVITE.
    final_status: Option<u16>,
    /// Why the call was refused or ended.
    reason: Option<String>,
    codec: Option<String>,
    /// The number of dialled keys, once the media has ended.
    digits: Option<u64>,
}

#[derive(Serialize, ToSchema)]
struct TransferTarget {
    to: String,
}

impl Call {
    pub(crate) fn new(call: &CallView, plane: &ControlPlane) -> Self {
        let catalog = plane.catalog();
        let text = |text: &str| non_empty(text.to_owned());
        let gateway = TrunkId::try_new(&call.trunk_id).ok();
        let rule = DispatchRuleId::try_new(&call.rule_id).ok();
        Self {
            id: call.call_id.clone(),
            call_id: call.call_id.clone(),
            direction: direction(call),
            provider: "other".to_owned(),
            gateway_id: text(&call.trunk_id),
            gateway_name: gateway
                .and_then(|id| gateway_name(&catalog, &id))
                .map(Into::into),
            rule_id: text(&call.rule_id),
            rule_name: rule
                .and_then(|id| catalog.dispatch_rule(&id))
                .map(|rule| rule.spec.name.clone()),
            room_id: text(&call.room_name),
            participant_id: text(&call.participant_identity),
            from: call.from.clone(),
            to: call.to.clone(),
            sip_call_from: call.from.clone(),
            sip_call_to: call.to.clone(),
            status: Status::of(call),
            start: time(call.times().started),
            end: call.times().ended.map(time),
            timelog: timelog(call),
            region: plane.cluster().map(|_| call.region.clone()),
            metadata: JsonObject::default(),
            additional_details: CallDetails {
                sip_call_id: call.sip_call_id.clone(),
                final_status: call.final_status(),
                reason: text(&call.reason),
                codec: text(&call.codec),
                digits: call.media.as_ref().map(|media| media.digits),
            },
            deleted: false,
            transfer: None,
        }
    }

    /// Replaces the status with that of an event, which the record does not show.
    pub(crate) fn with_status(self, status: Status) -> Self {
        Self { status, ..self }
    }

    pub(super) fn transferred(self, to: String) -> Self {
        Self {
            status: Status::Transferred,
            transfer: Some(TransferTarget { to }),
            ..self
        }
    }

    pub(super) fn moved(self, room: &RoomName) -> Self {
        Self {
            status: Status::SwitchRoomCompleted,
            room_id: Some(room.as_str().to_owned()),
            ..self
        }
    }
}

/// The status of a call. Those of transfers and room switches appear only in their responses and in webhook events.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
#[schema(as = CallStatus)]
pub(crate) enum Status {
    Incoming,
    Initiated,
    Ringing,
    Answered,
    Ended,
    Missed,
    NotAnswered,
    Rejected,
    Failed,
    TransferInitiated,
    TransferAccepted,
    Transferring,
    TransferRinging,
    Transferred,
    TransferFailed,
    SwitchRoomInitiated,
    SwitchRoomCompleted,
    SwitchRoomFailed,
}

impl Status {
    pub(crate) fn of(call: &CallView) -> Self {
        match (call.state(), direction(call), call.times().answered) {
            (CallState::Ringing, Direction::Inbound, _) => Self::Incoming,
            (CallState::Ringing, Direction::Outbound, _) => Self::Ringing,
            (CallState::Active, _, _) => Self::Answered,
            (CallState::Ended, _, Some(_)) => Self::Ended,
            (CallState::Ended, direction, None) => Self::unanswered(direction, call.final_status()),
        }
    }

    /// The status of a call that ended without an answer.
    fn unanswered(direction: Direction, status: Option<u16>) -> Self {
        match (status, direction) {
            // 487 answers a CANCEL (RFC 3261 §9.2): the caller hung up before the call was answered.
            (Some(487), Direction::Inbound) => Self::Missed,
            (Some(408 | 480 | 487), _) => Self::NotAnswered,
            (Some(401 | 403 | 404 | 407 | 486 | 600..=699), _) => Self::Rejected,
            (_, _) => Self::Failed,
        }
    }
}

pub(super) fn direction(call: &CallView) -> Direction {
    match call.direction() {
        tandem_call_log::Direction::Inbound => Direction::Inbound,
        tandem_call_log::Direction::Outbound => Direction::Outbound,
    }
}

fn gateway_name<'a>(catalog: &'a ProjectCatalog, id: &TrunkId) -> Option<&'a str> {
    let inbound = catalog.inbound_trunk(id).map(|trunk| &*trunk.spec.name);
    inbound.or_else(|| catalog.outbound_trunk(id).map(|trunk| &*trunk.spec.name))
}

fn timelog(call: &CallView) -> Vec<StatusChange> {
    let change = |status, at| StatusChange {
        status,
        timestamp: time(at),
    };
    let first = match direction(call) {
        Direction::Inbound => Status::Incoming,
        Direction::Outbound => Status::Initiated,
    };
    let mut log = vec![change(first, call.times().started)];
    log.extend(call.times().answered.map(|at| change(Status::Answered, at)));
    log.extend(call.times().ended.map(|at| change(Status::of(call), at)));
    log
}

#[derive(Serialize, ToSchema)]
pub(crate) struct CallAnswer {
    /// Confirms a request that changes the call.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    pub(super) message: Option<&'static str>,
    pub(super) data: Call,
}

#[derive(Serialize, ToSchema)]
pub(crate) struct PlacedCallAnswer {
    pub(super) message: &'static str,
    /// Always empty.
    pub(super) warnings: Vec<String>,
    pub(super) data: PlacedCall,
}

/// A call that has just been placed.
// The call record is on the gateway's node, so this has only the data that the request's node knows.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(super) struct PlacedCall {
    pub(super) id: String,
    pub(super) call_id: String,
    #[serde(rename = "type")]
    pub(super) direction: Direction,
    pub(super) status: Status,
    pub(super) gateway_id: String,
    pub(super) rule_id: Option<String>,
    pub(super) room_id: String,
    pub(super) participant_id: String,
    pub(super) to: String,
    pub(super) from: String,
    pub(super) sip_call_to: String,
    pub(super) sip_call_from: String,
}
