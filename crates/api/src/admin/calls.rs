use tandem_call_log::{CallRecord, CallState, Direction, KeyExchange, MediaReport};
use tandem_dispatch::Outcome as Considered;
use tandem_model::{CallId, ReasonCode, RoomName, Timestamp};
use tandem_wire::admin as wire;
use tandem_wire::well_known::Timestamp as WireTimestamp;

use crate::auth::Grant;
use crate::call::Call;
use crate::context::Context;
use crate::forward::other_nodes::unknown_call;
use crate::{Answer, Api, ApiError};

type Outcome<T> = Result<Answer<T>, ApiError>;

/// The service name of these methods between nodes.
pub(crate) const SERVICE: &str = "tandem.admin.v1.Admin";

impl Api {
    pub(crate) async fn get_call(
        &self,
        context: &Context,
        request: wire::GetCallRequest,
    ) -> Outcome<wire::Call> {
        context.caller.check(Grant::SipRead)?;
        let id = CallId::try_new(&request.call_id)
            .map_err(|error| ApiError::invalid(format!("call_id: {error}")))?;
        if let Some(record) = self.plane.calls().get(&id) {
            return Ok(self.explained_call(record).await?.into());
        }
        let asked = Call::protobuf(context, &request);
        let mut replies = self
            .forwarder
            .ask_other_nodes((SERVICE, "GetCall"), &asked)
            .await;
        let reply = replies.pop().ok_or_else(unknown)?;
        Ok(reply.read::<wire::Call>()?.into())
    }
}

/// The error when no node has the call.
pub(crate) fn unknown() -> ApiError {
    unknown_call("requested call does not exist")
}

fn candidate(kind: &str, id: &str, outcome: Considered) -> wire::Candidate {
    wire::Candidate {
        kind: kind.to_owned(),
        id: id.to_owned(),
        outcome: outcome.to_string(),
        ..wire::Candidate::default()
    }
}

pub(crate) fn call(record: &CallRecord) -> wire::Call {
    let verdict = record.verdict.as_ref();
    let encryption = record.media_encryption.map(KeyExchange::name);
    let reason = |text: fn(ReasonCode) -> &'static str| {
        record.reason.map(text).unwrap_or_default().to_owned()
    };
    let trunk = verdict.and_then(|verdict| verdict.trunk.as_ref());
    let rule = verdict.and_then(|verdict| verdict.rule.as_ref());
    let account = verdict.and_then(|verdict| verdict.account.as_ref());
    let trunk_chosen = trunk.map(|id| candidate("trunk", id.as_str(), Considered::Chosen));
    let rule_chosen = rule.map(|id| candidate("rule", id.as_str(), Considered::Chosen));
    wire::Call {
        call_id: record.id.to_string(),
        sip_call_id: record.sip_call_id.to_string(),
        node_id: 0,
        refused_at_once: false,
        direction: match record.direction {
            Direction::Inbound => "inbound".to_owned(),
            Direction::Outbound => "outbound".to_owned(),
        },
        from: record.parties.from.as_str().to_owned(),
        to: record.parties.to.as_str().to_owned(),
        source: record.parties.source.to_string(),
        state: match record.state {
            CallState::Ringing => "ringing".to_owned(),
            CallState::Active => "active".to_owned(),
            CallState::Ended => "ended".to_owned(),
        },
        started_at: rfc3339(Some(record.times.started)),
        answered_at: rfc3339(record.times.answered),
        ended_at: rfc3339(record.times.ended),
        final_status: record.final_status.unwrap_or_default().into(),
        reason: reason(ReasonCode::code),
        cause: reason(ReasonCode::cause),
        remedy: reason(ReasonCode::remedy),
        peer_reason: record.peer_reason.as_deref().unwrap_or_default().to_owned(),
        verdict: verdict
            .map(|verdict| verdict.code.to_owned())
            .unwrap_or_default(),
        trunk_id: trunk.map(ToString::to_string).unwrap_or_default(),
        held_by: record
            .hold
            .map_or("", tandem_model::Hold::as_str)
            .to_owned(),
        sip_account_id: account.map(ToString::to_string).unwrap_or_default(),
        rule_id: rule.map(ToString::to_string).unwrap_or_default(),
        considered: trunk_chosen.into_iter().chain(rule_chosen).collect(),
        revision: verdict
            .map(|verdict| verdict.revision.0)
            .unwrap_or_default(),
        room_name: record.room.as_ref().map_or("", RoomName::as_str).to_owned(),
        participant_identity: record.identity.as_deref().unwrap_or_default().to_owned(),
        transport: record.parties.transport.to_owned(),
        codec: record.codec.unwrap_or_default().to_owned(),
        media_encryption: encryption.unwrap_or_default().to_owned(),
        media: record.media.map(media),
        notices: record.notices.iter().copied().map(notice).collect(),
    }
}

fn notice(reason: ReasonCode) -> wire::Notice {
    wire::Notice {
        reason: reason.code().to_owned(),
        cause: reason.cause().to_owned(),
        remedy: reason.remedy().to_owned(),
    }
}

fn media(media: MediaReport) -> wire::Media {
    wire::Media {
        packets_received: media.packets_received,
        packets_lost: media.packets_lost,
        packets_sent: media.packets_sent,
        jitter_ms: media.jitter_ms,
        underruns: media.underruns,
        digits: media.digits,
        mos: media.mos,
        level_dbov: media.level_dbov,
        packets_foreign: media.packets_foreign,
        packets_refused: media.packets_refused,
        packets_after_end: media.packets_after_end,
    }
}

pub(crate) fn rfc3339(at: Option<Timestamp>) -> String {
    let wire = at.map(|at| WireTimestamp {
        seconds: i64::try_from(at.unix_nanos / 1_000_000_000).unwrap_or(i64::MAX),
        nanos: i32::try_from(at.unix_nanos % 1_000_000_000).unwrap_or(0),
    });
    // The JSON form of a Timestamp is RFC 3339.
    let json = wire.and_then(|wire| serde_json::to_value(wire).ok());
    json.and_then(|json| json.as_str().map(str::to_owned))
        .unwrap_or_default()
}
