//! Calls: placed and transferred by the methods of LiveKit's API, listed from the nodes' call records.

use serde_json::{Value, json};
use tandem_call_log::{CallFilter, CallRecord, CallState};
use tandem_model::{CallId, DispatchRuleId, PhoneNumber, RoomName, TrunkId};
use tandem_wire::livekit as wire;

use super::call_from_wire::new_call;
use super::call_to_wire::{call, direction};
use super::fields::{Fields, object, wrong};
use super::page::Query;
use super::request::{Outcome, RestRequest, SERVICE};
use super::service::VideoSdk;
use crate::auth::Grant;
use crate::forward::other_nodes::unknown_call;
use crate::livekit::from_wire::room_name;
use crate::{ApiError, Code};

/// The most calls of each node in a list, beginning with the newest.
const MOST_LISTED: usize = 1_000;

impl VideoSdk {
    pub(super) async fn place_call_by_rule(&self, request: &RestRequest<'_>) -> Outcome {
        request.context.caller.check(Grant::SipCall)?;
        let catalog = self.api.plane.catalog();
        let body = object(request.body)?;
        let new_call = new_call(&body, &catalog)?;
        let participant = new_call.request;
        let waits = participant.wait_until_answered;
        let (gateway, to, from) = (
            participant.sip_trunk_id.clone(),
            participant.sip_call_to.clone(),
            participant.sip_number.clone(),
        );
        let placed = self
            .api
            .place_by(&request.context, participant, new_call.rule.clone())
            .await?;
        let info = placed.message;
        // The call record is on the gateway's node, so the response contains only the data known here.
        let data = json!({
            "id": info.sip_call_id,
            "callId": info.sip_call_id,
            "type": "outbound",
            "status": if waits { "answered" } else { "initiated" },
            "gatewayId": gateway,
            "ruleId": new_call.rule.as_ref().map(DispatchRuleId::as_str),
            "roomId": info.room_name,
            "participantId": info.participant_identity,
            "to": to,
            "from": from,
            "sipCallTo": to,
            "sipCallFrom": from,
        });

        let message = "Call initiated successfully";
        let answer = json!({"message": message, "warnings": [], "data": data});
        Ok((answer, None))
    }

    /// Lists the calls of all reachable nodes.
    pub(super) async fn list_sip_calls(&self, request: &RestRequest<'_>) -> Outcome {
        request.context.caller.check(Grant::SipAdmin)?;
        let page = request.query.page()?;
        let filter = Filter::read(&request.query)?;
        let catalog = self.api.plane.catalog();
        let region = self.region();
        let records = self.api.plane.calls().list(CallFilter::All, MOST_LISTED);
        let records = records.iter().filter(|record| filter.matches(record));
        let own: Vec<Value> = records
            .map(|record| call(record, &catalog, region.as_deref()))
            .collect();
        if request.context.is_forwarded {
            return Ok((json!({"data": own}), None));
        }
        let mut all = own;
        let named = (SERVICE, request.name);
        for reply in self
            .api
            .forwarder
            .ask_other_nodes(named, &request.to_call())
            .await
        {
            let body: Value = serde_json::from_slice(&reply.body).unwrap_or_default();
            let more = body["data"].as_array().cloned().unwrap_or_default();
            all.extend(more);
        }
        let start = |call: &Value| call["start"].as_str().unwrap_or_default().to_owned();
        all.sort_by_key(|call| std::cmp::Reverse(start(call)));
        Ok((page.select(all.into_iter(), |call| call), None))
    }

    pub(super) fn get_sip_call(&self, request: &RestRequest<'_>) -> Outcome {
        request.context.caller.check(Grant::SipAdmin)?;
        let record = self.record(request.id)?;
        let shown = call(&record, &self.api.plane.catalog(), self.region().as_deref());
        Ok((json!({"data": shown}), None))
    }

    pub(super) async fn transfer_sip_call(&self, request: &RestRequest<'_>) -> Outcome {
        request.context.caller.check(Grant::SipCall)?;
        let object = object(request.body)?;
        let fields = Fields::new(&object);
        let record = self.record(fields.required_text("callId")?)?;
        let to = fields.required_text("transferTo")?;
        let (room, identity) = room_and_identity(&record)?;
        let transfer = wire::TransferSipParticipantRequest {
            participant_identity: identity.to_owned(),
            room_name: room.as_str().to_owned(),
            transfer_to: to.to_owned(),
            play_dialtone: fields.flag("playDialtone")?.unwrap_or_default(),
            ..wire::TransferSipParticipantRequest::default()
        };
        let mut context = request.context.clone();
        context.caller = context.caller.with_room_admin(room.as_str());
        self.api
            .transfer_sip_participant(&context, transfer)
            .await?;
        let mut shown = call(&record, &self.api.plane.catalog(), self.region().as_deref());
        shown["status"] = "transferred".into();
        shown["transfer"] = json!({"to": to});
        let body = json!({"message": "Call transferred successfully", "data": shown});
        Ok((body, None))
    }

    pub(super) async fn end_sip_call(&self, request: &RestRequest<'_>) -> Outcome {
        request.context.caller.check(Grant::SipCall)?;
        let object = object(request.body)?;
        let record = self.record(Fields::new(&object).required_text("callId")?)?;
        // Ending a call that is over succeeds, even if it ended during this request.
        if record.state != CallState::Ended {
            let (room, identity) = room_and_identity(&record)?;
            self.api.remove_caller(room, identity).await?;
        }
        let mut shown = call(&record, &self.api.plane.catalog(), self.region().as_deref());
        shown["status"] = "ended".into();
        let body = json!({"message": "Call ended successfully", "data": shown});
        Ok((body, None))
    }

    /// Moves the caller to another room, which must be active.
    pub(super) async fn switch_room(&self, request: &RestRequest<'_>) -> Outcome {
        request.context.caller.check(Grant::SipCall)?;
        let object = object(request.body)?;
        let fields = Fields::new(&object);
        let record = self.record(fields.required_text("callId")?)?;
        let to = room_name("roomId", fields.required_text("roomId")?)?;
        let (room, identity) = room_and_identity(&record)?;
        if !self.api.has_room(&to).await? {
            return Err(wrong("roomId", "must be the name of an active room"));
        }
        let move_request = wire::MoveParticipantRequest {
            room: room.as_str().to_owned(),
            identity: identity.to_owned(),
            destination_room: to.as_str().to_owned(),
        };
        let mut context = request.context.clone();
        context.caller = context.caller.with_move_grant(room.as_str(), to.as_str());
        self.api.move_participant(&context, move_request).await?;
        let mut shown = call(&record, &self.api.plane.catalog(), self.region().as_deref());
        shown["status"] = "switch-room-completed".into();
        shown["roomId"] = to.as_str().into();
        let body = json!({"message": "Room switched successfully", "data": shown});
        Ok((body, None))
    }

    fn record(&self, id: &str) -> Result<CallRecord, ApiError> {
        let id = CallId::try_new(id).ok();
        let record = id.and_then(|id| self.api.plane.calls().get(&id));
        record.ok_or_else(|| unknown_call("Call not found"))
    }

    fn region(&self) -> Option<String> {
        let cluster = self.api.plane.cluster()?;
        Some(cluster.own.region.clone())
    }
}

/// The room and identity of a caller whose call is live.
fn room_and_identity(record: &CallRecord) -> Result<(&RoomName, &str), ApiError> {
    if record.state == CallState::Ended {
        return Err(over());
    }
    match (&record.room, &record.identity) {
        (Some(room), Some(identity)) => Ok((room, identity)),
        _ => Err(ApiError::new(
            Code::FailedPrecondition,
            "the call has not joined a room yet: try again",
        )),
    }
}

fn over() -> ApiError {
    ApiError::new(Code::FailedPrecondition, "the call has ended")
}

/// Filters a list of calls.
struct Filter<'a> {
    search: Option<String>,
    room: Option<&'a str>,
    id: Option<&'a str>,
    gateway: Option<&'a str>,
    rule: Option<&'a str>,
    direction: Option<&'a str>,
    /// Unix milliseconds.
    since: u64,
    until: u64,
    session: Option<&'a str>,
}

impl<'a> Filter<'a> {
    fn read(query: &'a Query) -> Result<Self, ApiError> {
        let time = |name: &str, usual| match query.get(name) {
            None => Ok(usual),
            Some(text) => text
                .parse()
                .map_err(|_| wrong(name, "must be milliseconds since 1970")),
        };
        Ok(Self {
            search: query.search(),
            room: query.get("roomId"),
            id: query.get("id"),
            gateway: query.get("gatewayId"),
            rule: query.get("ruleId"),
            direction: query.get("type"),
            since: time("startDate", 0)?,
            until: time("endDate", u64::MAX)?,
            session: query.get("sessionId"),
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
        self.session.is_none()
            && is(self.room, room)
            && is(self.id, Some(record.id.as_str()))
            && is(self.gateway, trunk.map(TrunkId::as_str))
            && is(self.rule, rule.map(DispatchRuleId::as_str))
            && is(self.direction, Some(direction(record)))
            && (self.since..=self.until).contains(&started)
            && self.search.as_ref().is_none_or(|wanted| {
                texts.any(|text| text.to_lowercase().contains(wanted.as_str()))
            })
    }
}
