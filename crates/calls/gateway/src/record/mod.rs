//! Fills in the records of calls.

pub(crate) mod attributes;
mod parties;
pub(crate) mod quality;
pub(crate) mod steps;
pub(crate) mod texts;

use tandem_call_log::{
    CallDetails, CallRecord, CallState, Direction, MediaReport, Parties, PeerKind, Times,
    VerdictRecord,
};
use tandem_catalog::ProjectCatalog;
use tandem_dispatch::{Decision, PinInput, Verdict};
use tandem_model::{CallId, DispatchRule, PhoneNumber, ReasonCode};
use tandem_outbound::OutboundRequest;
use tandem_rtp_io::LegReport;
use tandem_sip_proto::{Flow, Message, NameAddr};

use crate::call_info::CallInfo;

/// The record of a new or refused inbound call. `decision` is `None` if the matcher was not asked.
pub(crate) fn record(
    id: &CallId,
    invite: &Message,
    info: &CallInfo,
    flow: Flow,
    decision: Option<&Decision>,
) -> CallRecord {
    let parties = Parties {
        from: PhoneNumber::new(&info.caller),
        to: PhoneNumber::new(&info.called),
        source: flow.peer,
        transport: flow.transport.as_str(),
    };
    let mut details = CallDetails {
        from_uri: invite.from().ok().map(|from| texts::uri(from.uri().raw())),
        to_uri: Some(texts::uri(invite.request_uri())),
        is_number_hidden: info.is_private,
        other_parties: parties::of_invite(invite, info),
        country: parties.from.country(),
        residency: info.residency.clone(),
        ..CallDetails::default()
    };
    if let Some(rule) = decision.and_then(rule_of) {
        details.caller_id = parties::caller_id(invite, info, rule);
        follow_rule(&mut details, rule);
    }
    CallRecord {
        details,
        sip_call_id: String::from_utf8_lossy(invite.call_id().unwrap_or_default()).into(),
        verdict: decision.map(|decision| VerdictRecord {
            is_private: info.is_private,
            account: info.account_id().cloned(),
            ..verdict_record(decision)
        }),
        ..begun(id, Direction::Inbound, parties)
    }
}

/// The rule that has taken a call.
pub(crate) fn rule_of(decision: &Decision) -> Option<&DispatchRule> {
    match &decision.verdict {
        Verdict::Enter(rule) | Verdict::AskPin(rule) => Some(rule),
        Verdict::Challenge | Verdict::Refuse(_) => None,
    }
}

/// Copies a rule's agent and its `hide_phone_number` into a record. A number that an earlier rule has hidden stays
/// hidden.
pub(crate) fn follow_rule(details: &mut CallDetails, rule: &DispatchRule) {
    details.is_number_hidden |= rule.spec.hide_phone_number;
    if details.is_number_hidden
        && let Some(caller) = &mut details.caller_id
    {
        caller.name = None;
        caller.forwarded_from = None;
    }
    let config = rule.spec.room.config.as_ref();
    let agent = config.and_then(|config| config.agents.first());
    details.agent = agent.and_then(|agent| name(&agent.agent_name));
}

/// The name of an agent or an API key for a record; `None` if it is empty.
pub(crate) fn name(text: &str) -> Option<Box<str>> {
    (!text.is_empty()).then(|| texts::cut(text).into())
}

/// The parts of an outbound call's INVITE that its record has.
#[derive(Clone, Copy)]
pub(crate) struct SentInvite<'a> {
    pub(crate) sip_call_id: &'a str,
    /// The value of From.
    pub(crate) from: &'a str,
    pub(crate) request_uri: &'a [u8],
}

/// The record of a new outbound call.
pub(crate) fn outbound(
    request: &OutboundRequest,
    invite: SentInvite<'_>,
    flow: Flow,
) -> CallRecord {
    let mut record = unplaced(request);
    let from = NameAddr::parse(invite.from.as_bytes()).ok();
    record.details.from_uri = from.map(|from| texts::uri(from.uri().raw()));
    record.details.to_uri = Some(texts::uri(invite.request_uri));
    record.sip_call_id = invite.sip_call_id.into();
    record.parties.source = flow.peer;
    record.parties.transport = flow.transport.as_str();
    record
}

/// The record of an outbound call that has no INVITE and no peer.
pub(crate) fn unplaced(request: &OutboundRequest) -> CallRecord {
    let parties = Parties {
        from: request.dial.from_number.clone(),
        to: request.dial.number.clone(),
        source: (std::net::Ipv4Addr::UNSPECIFIED, 0).into(),
        transport: "",
    };
    CallRecord {
        details: CallDetails {
            is_number_hidden: request.participant.hide_phone_number,
            country: parties.to.country().or(request.country()),
            api_key: name(&request.owner.key),
            other_parties: request.other_parties.clone(),
            route_set: request.dial.route.as_ref().map(|route| route.set.clone()),
            residency: request.residency.clone(),
            ..CallDetails::default()
        },
        verdict: Some(VerdictRecord {
            code: "place",
            trunk: request.dial.trunk_id.clone(),
            rule: request.rule.clone(),
            revision: request.revision,
            pin: PinInput::NotAsked,
            is_private: false,
            account: request
                .dial
                .phones
                .as_ref()
                .map(|phones| phones.account.clone()),
        }),
        ..begun(&request.call, Direction::Outbound, parties)
    }
}

/// A new record, with only the parties filled in.
pub(crate) fn begun(id: &CallId, direction: Direction, parties: Parties) -> CallRecord {
    CallRecord {
        id: id.clone(),
        sip_call_id: "".into(),
        direction,
        parties,
        state: CallState::Ringing,
        times: Times {
            started: tandem_telemetry::now(),
            ringing: None,
            answered: None,
            ended: None,
        },
        final_status: None,
        reason: None,
        peer_reason: None,
        verdict: None,
        room: None,
        identity: None,
        codec: None,
        media_encryption: None,
        media: None,
        notices: Vec::new(),
        hold: None,
        former_sip_call_ids: Vec::new(),
        details: CallDetails::default(),
    }
}

/// Removes all that identifies the parties, from the record of a call that is bound to other regions. The verdict goes
/// too, because *explain* would repeat it without the numbers. The residency stays: it must allow this node already.
pub(crate) fn anonymize(record: &mut CallRecord) {
    record.sip_call_id = "".into();
    record.parties.from = PhoneNumber::new("");
    record.parties.to = PhoneNumber::new("");
    record.parties.source = (std::net::Ipv4Addr::UNSPECIFIED, 0).into();
    record.verdict = None;
    record.details = CallDetails {
        is_number_hidden: record.details.is_number_hidden,
        residency: std::mem::take(&mut record.details.residency),
        ..CallDetails::default()
    };
}

/// The other end of a call that is being answered. `operator` is the catalog of the default project.
pub(crate) fn peer_kind(record: &CallRecord, flow: Flow, operator: &ProjectCatalog) -> PeerKind {
    // Both may have a trunk, yet use no carrier: a phone that dials a trunk's number, and the call with which this node
    // reaches itself in an attended transfer.
    if record.account().is_some() || flow.peer == flow.local {
        return PeerKind::Extension;
    }
    // The trunk's owner decides, because the loan may have ended while the call rang.
    let is_over_operators_trunk = record.trunk().is_some_and(|id| {
        operator.inbound_trunk(id).is_some() || operator.outbound_trunk(id).is_some()
    });
    if is_over_operators_trunk && !record.id.project().is_default() {
        PeerKind::LentCarrier
    } else {
        PeerKind::OwnCarrier
    }
}

/// The matcher's decision, for the record.
pub(crate) fn verdict_record(decision: &Decision) -> VerdictRecord {
    VerdictRecord {
        code: decision.verdict.code(),
        trunk: decision.trunk.as_ref().map(|trunk| trunk.id.clone()),
        rule: rule_of(decision).map(|rule| rule.id.clone()),
        revision: decision.revision,
        pin: PinInput::NotAsked,
        is_private: false,
        account: None,
    }
}

/// The notice for a message with a grammar error in a part that the call does not need.
pub(crate) fn repair(call: &CallId, message: &Message) -> Option<ReasonCode> {
    let what = message.repair()?;
    tracing::debug!(%call, what, "a message that violates RFC 3261 was accepted");
    Some(ReasonCode::UnusualSip)
}

/// Statistics of a media leg, for the record.
pub(crate) fn media_report(report: &LegReport) -> MediaReport {
    #[expect(clippy::cast_precision_loss, reason = "a jitter is small")]
    let jitter_ms = report.jitter_us as f32 / 1000.0;
    MediaReport {
        packets_received: report.packets_in,
        packets_lost: report.lost,
        jitter_ms,
        packets_sent: report.packets_out,
        octets_received: report.octets_in,
        octets_sent: report.octets_out,
        underruns: report.concealed,
        digits: report.digits,
        mos: report.mos().unwrap_or_default(),
        level_dbov: report.level_below.map(|below| -f32::from(below)),
        packets_foreign: report.foreign,
        packets_refused: report.refused,
        packets_after_end: 0,
    }
}

/// Fills in how a call ended.
pub(crate) fn ended(
    record: &mut CallRecord,
    status: u16,
    reason: ReasonCode,
    report: Option<&LegReport>,
) {
    record.final_status = Some(status);
    record.reason = Some(reason);
    record.hold = None;
    record.media = report.map(media_report);
    if report.is_some_and(|report| report.foreign > 0) {
        record.notice(ReasonCode::ForeignMedia);
    }
    // A few packets of unknown types are normal: they keep NAT bindings open (RFC 6263 §4.6).
    if report.is_some_and(|report| report.unplayable > report.packets_in) {
        record.notice(ReasonCode::UnknownPayloadType);
    }
}
