//! Calls: placed and transferred by the methods of LiveKit's API, listed from the nodes' call records.

pub(crate) mod from_wire;
pub(crate) mod to_wire;

use self::from_wire::{
    CallName, CallSettings, CallTransfer, NewCall, RoomSwitch, RoutedCall, routed_call,
};
use self::to_wire::{Call, CallAnswer, PlacedCall, PlacedCallAnswer, Status, direction};
use tandem_api_base::auth::Grant;
use tandem_api_base::call_changes::CallChanges;
use tandem_api_base::forward::Forwarder;
use tandem_api_base::forward::other_nodes::unknown_call;
use tandem_api_base::hidden_numbers::for_role_of;
use tandem_api_base::rooms::{has_room, remove_caller};
use tandem_api_base::{Answer, ApiError, Code, Handles};
use tandem_api_calls::CallService;
use tandem_call_log::{CallRecord, CallState};
use tandem_control_plane::ControlPlane;
use tandem_model::{CallId, DispatchRuleId, PhoneNumber, RoomName, TrunkId};
use tandem_rooms::Cluster;
use tandem_wire::livekit as wire;
use utoipa::IntoParams;

use crate::body::{Body, With, wrong};
use crate::page::{Page, Query};
use crate::request::{Outcome, RestRequest, SERVICE};
use crate::values::Direction;

/// The most calls of each node in a list, beginning with the newest.
const MAX_LISTED: usize = 1_000;

/// The handlers of `sip/call`.
///
/// They look a call up before they read the rest of the body: a request for another node's call is passed on to that node.
pub(crate) struct Calls {
    plane: ControlPlane,
    rooms: Cluster,
    call_changes: CallChanges,
    forwarder: Forwarder,
    calls: CallService,
}

impl Calls {
    pub(super) fn new(handles: &Handles) -> Self {
        Self {
            plane: handles.plane.clone(),
            rooms: handles.rooms.clone(),
            call_changes: CallChanges::new(handles),
            forwarder: handles.forwarder.clone(),
            calls: CallService::new(handles),
        }
    }

    pub(super) async fn place(
        &self,
        request: &RestRequest<'_>,
        body: Body<'_, With<NewCall, CallSettings>>,
    ) -> Outcome<PlacedCallAnswer> {
        request.context.caller.check(Grant::SipCall)?;
        let catalog = self.plane.catalog();
        let RoutedCall {
            request: create,
            rule,
        } = routed_call(&body.object()?, &catalog, &self.rooms)?;
        let status = if create.wait_until_answered {
            Status::Answered
        } else {
            Status::Initiated
        };
        let gateway_id = create.sip_trunk_id.clone();
        let rule_id = rule.as_ref().map(DispatchRuleId::to_string);
        let to = create.sip_call_to.clone();
        let from = create.sip_number.clone();
        let placed = self.calls.place_by(&request.context, create, rule).await?;
        let info = placed.message;
        let data = PlacedCall {
            id: info.sip_call_id.clone(),
            call_id: info.sip_call_id,
            direction: Direction::Outbound,
            status,
            gateway_id,
            rule_id,
            room_id: info.room_name,
            participant_id: info.participant_identity,
            sip_call_to: to.clone(),
            sip_call_from: from.clone(),
            to,
            from,
        };
        Ok(Answer::from(PlacedCallAnswer {
            message: "Call initiated successfully",
            warnings: Vec::new(),
            data,
        }))
    }

    /// Lists the calls of all reachable nodes, the newest first.
    pub(super) async fn list(&self, request: &RestRequest<'_>) -> Outcome<Page<Call>> {
        request.context.caller.check(Grant::SipRead)?;
        let page = request.query.page()?;
        let filter = CallFilter::read(&request.query)?;
        let records = self
            .plane
            .calls()
            .list(tandem_call_log::CallFilter::All, MAX_LISTED);
        let mut found: Vec<Call> = records
            .into_iter()
            // Before the filter, or a search would reveal a hidden number digit by digit.
            .map(|record| for_role_of(&request.context.caller, record))
            .filter(|record| filter.matches(record))
            .map(|record| self.show(&record))
            .collect();
        // Only the asking node can select the page, after it has merged the calls of all nodes.
        if request.context.is_forwarded {
            return Ok(Page::whole(found).into());
        }
        let named = (SERVICE, request.name);
        let forwarder = &self.forwarder;
        for reply in forwarder.ask_other_nodes(named, &request.to_call()).await {
            match serde_json::from_slice::<Page<Call>>(&reply.body) {
                Ok(theirs) => found.extend(theirs.into_items()),
                // The error itself is not logged, because it may quote a phone number.
                Err(error) => tracing::warn!(kind = ?error.classify(), "unreadable list of calls"),
            }
        }
        found.sort_by(|left, right| right.start().cmp(left.start()));
        Ok(page.select(found.into_iter(), |call| call).into())
    }

    pub(super) async fn get(&self, request: &RestRequest<'_>) -> Outcome<CallAnswer> {
        request.context.caller.check(Grant::SipRead)?;
        let record = self.record(request, request.id)?;
        Ok(Answer::from(CallAnswer {
            message: None,
            data: self.show(&record),
        }))
    }

    pub(super) async fn transfer(
        &self,
        request: &RestRequest<'_>,
        body: Body<'_, With<CallTransfer, CallName>>,
    ) -> Outcome<CallAnswer> {
        request.context.caller.check(Grant::SipCall)?;
        let object = body.object()?;
        let record = self.record(request, &object.read::<CallName>()?.call_id)?;
        let wanted: CallTransfer = object.read()?;
        let (room, identity) = room_and_identity(&record)?;
        let transfer = wire::TransferSipParticipantRequest {
            participant_identity: identity.to_owned(),
            room_name: room.as_str().to_owned(),
            transfer_to: wanted.transfer_to.clone(),
            play_dialtone: wanted.play_dialtone.unwrap_or_default(),
            ..wire::TransferSipParticipantRequest::default()
        };
        // LiveKit's method needs a grant for the call's room, which VideoSDK's tokens cannot name.
        let mut context = request.context.clone();
        context.caller = context.caller.with_room_admin(room.as_str());
        self.calls
            .transfer_sip_participant(&context, transfer)
            .await?;
        Ok(Answer::from(CallAnswer {
            message: Some("Call transferred successfully"),
            data: self.show(&record).transferred(wanted.transfer_to),
        }))
    }

    pub(super) async fn end(
        &self,
        request: &RestRequest<'_>,
        body: Body<'_, CallName>,
    ) -> Outcome<CallAnswer> {
        request.context.caller.check(Grant::SipCall)?;
        let record = self.record(request, &body.parse()?.call_id)?;
        // Ending a call that is over succeeds, even if it ended during this request.
        if record.state != CallState::Ended {
            let (room, identity) = room_and_identity(&record)?;
            let calls = remove_caller(&self.rooms, room, identity).await?;
            self.call_changes.flush(calls).await?;
        }
        Ok(Answer::from(CallAnswer {
            message: Some("Call ended successfully"),
            data: self.show(&record).with_status(Status::Ended),
        }))
    }

    /// Moves the caller to another room, which must be active.
    pub(super) async fn switch_room(
        &self,
        request: &RestRequest<'_>,
        body: Body<'_, With<RoomSwitch, CallName>>,
    ) -> Outcome<CallAnswer> {
        request.context.caller.check(Grant::SipCall)?;
        let object = body.object()?;
        let record = self.record(request, &object.read::<CallName>()?.call_id)?;
        let to = request
            .context
            .room_name("roomId", &object.read::<RoomSwitch>()?.room_id)?;
        let (room, identity) = room_and_identity(&record)?;
        // Checked here, because this API only moves a caller to a room that is already active.
        if !has_room(&self.rooms, &to).await? {
            return Err(wrong("roomId", "must be the name of an active room"));
        }
        let move_request = wire::MoveParticipantRequest {
            room: room.as_str().to_owned(),
            identity: identity.to_owned(),
            destination_room: to.as_str().to_owned(),
        };
        // As for a transfer, LiveKit's method needs grants for rooms, which VideoSDK's tokens cannot name.
        let mut context = request.context.clone();
        context.caller = context.caller.with_move_grant(room.as_str(), to.as_str());
        self.calls.move_participant(&context, move_request).await?;
        Ok(Answer::from(CallAnswer {
            message: Some("Room switched successfully"),
            data: self.show(&record).moved(&to),
        }))
    }

    /// This node's record of a call, without the data that the requester's role may not see.
    fn record(&self, request: &RestRequest<'_>, id: &str) -> Result<CallRecord, ApiError> {
        let id = CallId::try_new(id).ok();
        let record = id.and_then(|id| self.plane.calls().get(&id));
        let record = record.map(|record| for_role_of(&request.context.caller, record));
        // This kind of error makes `serve.rs` pass the request on to the other nodes.
        record.ok_or_else(|| unknown_call("Call not found"))
    }

    fn show(&self, record: &CallRecord) -> Call {
        Call::new(record, &self.plane)
    }
}

/// The room and identity of a caller whose call is live.
fn room_and_identity(record: &CallRecord) -> Result<(&RoomName, &str), ApiError> {
    if record.state == CallState::Ended {
        return Err(ApiError::new(
            Code::FailedPrecondition,
            "the call has ended",
        ));
    }
    match (&record.room, &record.identity) {
        (Some(room), Some(identity)) => Ok((room, identity)),
        _ => Err(ApiError::new(
            Code::FailedPrecondition,
            "the call has not joined a room yet: try again",
        )),
    }
}

#[derive(IntoParams)]
#[into_params(parameter_in = Query, rename_all = "camelCase")]
pub(crate) struct CallFilter<'a> {
    /// A part of a number or of the room's id, in any case.
    search: Option<String>,
    room_id: Option<&'a str>,
    id: Option<&'a str>,
    gateway_id: Option<&'a str>,
    rule_id: Option<&'a str>,
    #[param(rename = "type")]
    direction: Option<&'a str>,
    /// The earliest start of a call, in milliseconds since 1970.
    #[param(required = false)]
    start_date: u64,
    /// The latest start of a call, in milliseconds since 1970.
    #[param(required = false)]
    end_date: u64,
    /// Matches no call.
    session_id: Option<&'a str>,
}

impl<'a> CallFilter<'a> {
    fn read(query: &'a Query) -> Result<Self, ApiError> {
        let time = |name: &str, default| match query.get(name) {
            None => Ok(default),
            Some(text) => text
                .parse()
                .map_err(|_| wrong(name, "must be milliseconds since 1970")),
        };
        Ok(Self {
            search: query.search(),
            room_id: query.get("roomId"),
            id: query.get("id"),
            gateway_id: query.get("gatewayId"),
            rule_id: query.get("ruleId"),
            direction: query.get("type"),
            start_date: time("startDate", 0)?,
            end_date: time("endDate", u64::MAX)?,
            session_id: query.get("sessionId"),
        })
    }

    fn matches(&self, record: &CallRecord) -> bool {
        let verdict = record.verdict.as_ref();
        let trunk = verdict.and_then(|verdict| verdict.trunk.as_ref());
        let rule = verdict.and_then(|verdict| verdict.rule.as_ref());
        let room = record.room.as_ref().map(RoomName::as_str);
        let is = |wanted: Option<&str>, value: Option<&str>| wanted.is_none() || wanted == value;
        let started = record.times.started.unix_nanos / 1_000_000;
        let ends = [&record.parties.from, &record.parties.to].map(PhoneNumber::as_str);
        let mut texts = ends.into_iter().chain(room);
        // Tandem has no sessions, so no call matches one.
        self.session_id.is_none()
            && is(self.room_id, room)
            && is(self.id, Some(record.id.as_str()))
            && is(self.gateway_id, trunk.map(TrunkId::as_str))
            && is(self.rule_id, rule.map(DispatchRuleId::as_str))
            && is(self.direction, Some(direction(record).name()))
            && (self.start_date..=self.end_date).contains(&started)
            && self.search.as_ref().is_none_or(|wanted| {
                texts.any(|text| text.to_lowercase().contains(wanted.as_str()))
            })
    }
}
