//! Calls: placed and transferred by the methods of LiveKit's API, listed from the nodes' call records.

pub(crate) mod from_wire;
pub(crate) mod to_wire;

use self::from_wire::{
    CallName, CallSettings, CallTransfer, NewCall, RoomSwitch, RoutedCall, routed_call,
};
use self::to_wire::{Call, CallAnswer, PlacedCall, PlacedCallAnswer, Status, direction};
use tandem_api_base::auth::Grant;
use tandem_api_base::call_changes::CallChanges;
use tandem_api_base::context::Context;
use tandem_api_base::forward::other_nodes::{is_unknown_call, unknown_call};
use tandem_api_base::messages::to_wire::timestamp;
use tandem_api_base::rooms::{has_room, remove_caller};
use tandem_api_base::{Answer, ApiError, Code, Handles};
use tandem_api_calls::{CallFinder, CallService, CallView, ExtraFilters, Scan};
use tandem_call_log::CallRecord;
use tandem_control_plane::ControlPlane;
use tandem_model::{DispatchRuleId, RoomName, Timestamp};
use tandem_rooms::Cluster;
use tandem_wire::admin::ListCallsRequest;
use tandem_wire::livekit as wire;
use utoipa::IntoParams;

use crate::body::{Body, With, wrong};
use crate::page::{Page, Query};
use crate::request::{Outcome, RestRequest};
use crate::values::Direction;

/// A list counts this many calls for its `total`, or one more than its pages so far have.
const MIN_COUNTED: usize = 1_000;
const NANOS_PER_MILLI: u64 = 1_000_000;

/// The handlers of `sip/call`.
///
/// They look a call up before they read the rest of the body: a request for another node's call is passed on to that node.
pub(crate) struct Calls {
    plane: ControlPlane,
    rooms: Cluster,
    call_changes: CallChanges,
    finder: CallFinder,
    calls: CallService,
}

impl Calls {
    pub(super) fn new(handles: &Handles, finder: CallFinder) -> Self {
        Self {
            plane: handles.plane.clone(),
            rooms: handles.rooms.clone(),
            call_changes: CallChanges::new(handles),
            finder,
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
        let placed = self.calls.place_by(request.context, create, rule).await?;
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
        let wanted = MIN_COUNTED.max(page.end().saturating_add(1));
        let scan = self.scan(request.context, &filter, wanted).await?;
        let show = |call| Call::new(call, &self.plane);
        let mut answer = Answer::from(page.select(scan.calls.iter(), show));
        answer.warnings.extend(scan.warnings);
        if scan.next_token.is_some() && scan.calls.len() < wanted {
            answer.warnings.push("partial answer: the search has stopped before the oldest calls: set endDate for earlier ones".to_owned());
        }
        Ok(answer)
    }

    async fn scan(
        &self,
        context: &Context,
        filter: &CallFilter<'_>,
        wanted: usize,
    ) -> Result<Scan, ApiError> {
        let request = filter.to_request();
        let is_type_unknown = filter.direction.is_some() && request.direction.is_empty();
        if filter.session_id.is_some() || is_type_unknown {
            // Tandem has no sessions, so no call matches one.
            return Ok(Scan::default());
        } else if let Some(id) = filter.id {
            let calls = match self.finder.find(context, id).await {
                Err(error) if is_unknown_call(&error) => Vec::new(),
                found => Vec::from_iter(Some(found?).filter(|call| filter.matches(call))),
            };
            return Ok(Scan {
                calls,
                ..Scan::default()
            });
        }
        // The databases know only the cases of ASCII letters, so they get the longest part that has no others.
        let parts = filter
            .search
            .iter()
            .flat_map(|text| text.split(|letter: char| !letter.is_ascii()));
        let extra = ExtraFilters {
            text: parts
                .max_by_key(|part| part.len())
                .unwrap_or_default()
                .to_owned(),
            ..ExtraFilters::default()
        };
        self.finder
            .scan(context, request, extra, wanted, &|call| {
                filter.matches(call)
            })
            .await
    }

    pub(super) async fn get(&self, request: &RestRequest<'_>) -> Outcome<CallAnswer> {
        let call = self
            .finder
            .find(request.context, &request.id)
            .await
            .map_err(with_videosdk_text)?;
        Ok(Answer::from(CallAnswer {
            message: None,
            data: Call::new(&call, &self.plane),
        }))
    }

    pub(super) async fn transfer(
        &self,
        request: &RestRequest<'_>,
        body: Body<'_, With<CallTransfer, CallName>>,
    ) -> Outcome<CallAnswer> {
        request.context.caller.check(Grant::SipCall)?;
        let object = body.object()?;
        let record = self
            .live(request.context, &object.read::<CallName>()?.call_id)
            .await?;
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
        let answer = self
            .calls
            .transfer_sip_participant(&context, transfer)
            .await?;
        if answer.message.status() == wire::SipTransferStatus::StsTransferFailed {
            let text = "the call ended while the transfer target was ringing";
            return Err(ApiError::new(Code::FailedPrecondition, text));
        }
        Ok(Answer::from(CallAnswer {
            message: Some("Call transferred successfully"),
            data: self
                .show(request.context, &record)
                .transferred(wanted.transfer_to),
        }))
    }

    pub(super) async fn end(
        &self,
        request: &RestRequest<'_>,
        body: Body<'_, CallName>,
    ) -> Outcome<CallAnswer> {
        request.context.caller.check(Grant::SipCall)?;
        let id = body.parse()?.call_id;
        // Ending a call that is over succeeds, even if it ended during this request.
        let call = match self.finder.live(&id) {
            Some(record) => {
                let (room, identity) = room_and_identity(&record)?;
                let calls = remove_caller(&self.rooms, room, identity).await?;
                self.call_changes.flush(calls).await?;
                self.finder.view(request.context, &record)
            }
            None => self
                .finder
                .ended(request.context, &id)
                .await
                .map_err(with_videosdk_text)?,
        };
        Ok(Answer::from(CallAnswer {
            message: Some("Call ended successfully"),
            data: Call::new(&call, &self.plane).with_status(Status::Ended),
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
        let record = self
            .live(request.context, &object.read::<CallName>()?.call_id)
            .await?;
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
            data: self.show(request.context, &record).moved(&to),
        }))
    }

    /// The record of a live call of this node. For a call of another node, the error makes the dispatcher ask that one.
    async fn live(&self, context: &Context, id: &str) -> Result<CallRecord, ApiError> {
        if let Some(record) = self.finder.live(id) {
            return Ok(record);
        }
        self.finder
            .ended(context, id)
            .await
            .map_err(with_videosdk_text)?;
        Err(ApiError::new(
            Code::FailedPrecondition,
            "the call has ended",
        ))
    }

    fn show(&self, context: &Context, record: &CallRecord) -> Call {
        Call::new(&self.finder.view(context, record), &self.plane)
    }
}

/// Gives an unknown call VideoSDK's text, which programs compare.
fn with_videosdk_text(error: ApiError) -> ApiError {
    if is_unknown_call(&error) {
        return unknown_call("Call not found");
    }
    error
}

/// The room and identity of a caller whose call is live.
fn room_and_identity(record: &CallRecord) -> Result<(&RoomName, &str), ApiError> {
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

    /// The part of this filter that the databases can apply.
    fn to_request(&self) -> ListCallsRequest {
        let time = |millis: u64| {
            timestamp(Timestamp {
                unix_nanos: millis.saturating_mul(NANOS_PER_MILLI),
            })
        };
        let direction = self
            .direction
            .filter(|name| matches!(*name, "inbound" | "outbound"));
        ListCallsRequest {
            room_name: self.room_id.unwrap_or_default().to_owned(),
            trunk_id: self.gateway_id.unwrap_or_default().to_owned(),
            rule_id: self.rule_id.unwrap_or_default().to_owned(),
            direction: direction.unwrap_or_default().to_owned(),
            since: Some(time(self.start_date)),
            until: self.end_date.checked_add(1).map(time),
            ..ListCallsRequest::default()
        }
    }

    fn matches(&self, call: &CallView) -> bool {
        let is = |wanted: Option<&str>, value: &str| wanted.is_none_or(|wanted| wanted == value);
        let started = call.times().started.unix_nanos / NANOS_PER_MILLI;
        let mut texts = [&call.from, &call.to, &call.room_name].into_iter();
        is(self.room_id, &call.room_name)
            && is(self.id, &call.call_id)
            && is(self.gateway_id, &call.trunk_id)
            && is(self.rule_id, &call.rule_id)
            && is(self.direction, direction(call).name())
            && (self.start_date..=self.end_date).contains(&started)
            && self.search.as_ref().is_none_or(|wanted| {
                texts.any(|text| text.to_lowercase().contains(wanted.as_str()))
            })
    }
}
