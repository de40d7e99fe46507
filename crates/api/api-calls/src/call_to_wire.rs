//! Converts the records of calls to messages.

use std::time::Duration;
use tandem_api_base::ApiError;
use tandem_api_base::forward::other_nodes::unknown_call;
use tandem_api_base::messages::to_wire::timestamp;
use tandem_api_base::time::rfc3339;

use tandem_call_log::{
    ApplicationRecord, CallDetails, CallRecord, CallState, DialAttempt, Direction, Impairment,
    KeyExchange, MediaReport, QualitySample, RouteRecord, SentQuality, TransferRecord,
};
use tandem_dispatch::Outcome as Considered;
use tandem_model::{
    AnsweredBy, ApplicationStep, Conversation, CountryCode, HttpMethod, ReasonCode, RoomName,
    RuleHop, StepError, Utterance,
};
use tandem_wire::admin as wire;

/// The error when no node has the call.
pub fn unknown() -> ApiError {
    unknown_call("requested call does not exist")
}

/// A time before 1970 reads as 1970.
pub fn time(time: tandem_wire::well_known::Timestamp) -> tandem_model::Timestamp {
    let nanos = time
        .seconds
        .saturating_mul(1_000_000_000)
        .saturating_add(time.nanos.into());
    tandem_model::Timestamp {
        unix_nanos: nanos.try_into().unwrap_or(0),
    }
}

/// The record of a call, with the general texts of its reason.
pub fn call_to_wire(record: &CallRecord) -> wire::Call {
    let verdict = record.verdict.as_ref();
    let encryption = record.media_encryption.map(KeyExchange::name);
    let explained = record.tls_cause().or(record.reason);
    let trunk = verdict.and_then(|verdict| verdict.trunk.as_ref());
    let rule = verdict.and_then(|verdict| verdict.rule.as_ref());
    let account = verdict.and_then(|verdict| verdict.account.as_ref());
    let trunk_chosen = trunk.map(|id| candidate("trunk", id.as_str(), Considered::Chosen));
    let rule_chosen = rule.map(|id| candidate("rule", id.as_str(), Considered::Chosen));
    wire::Call {
        call_id: record.id.to_string(),
        project: record.id.project().to_string(),
        sip_call_id: record.sip_call_id.to_string(),
        // The record says neither which node has it, nor whether it is kept among the calls that were refused at once.
        // `ListCalls` fills in both fields.
        node_id: 0,
        refused_at_once: false,
        direction: match record.direction {
            Direction::Inbound => "inbound".to_owned(),
            Direction::Outbound => "outbound".to_owned(),
        },
        from: record.parties.from.as_str().to_owned(),
        to: record.parties.to.as_str().to_owned(),
        source: record.parties.source.to_string(),
        parties: record
            .party_numbers()
            .iter()
            .map(|(number, is_hidden)| wire::CallParty {
                number: number.to_owned(),
                is_hidden,
            })
            .collect(),
        state: match record.state {
            CallState::Ringing => "ringing".to_owned(),
            CallState::Active => "active".to_owned(),
            CallState::Ended => "ended".to_owned(),
        },
        started_at: rfc3339(Some(record.times.started)),
        answered_at: rfc3339(record.times.answered),
        ended_at: rfc3339(record.times.ended),
        final_status: record.final_status.unwrap_or_default().into(),
        reason: record.reason.map_or("", ReasonCode::code).to_owned(),
        blame: blame(record).to_owned(),
        failure: record.failure().map_or("", ReasonCode::code).to_owned(),
        cause: explained
            .map(|reason| cause(reason, &record.details.application))
            .unwrap_or_default(),
        remedy: explained.map_or("", ReasonCode::remedy).to_owned(),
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
        notices: record
            .notices
            .iter()
            .map(|reason| notice(*reason, &record.details.application))
            .collect(),
        start_time: Some(timestamp(record.times.started)),
        ring_time: record.times.ringing.map(timestamp),
        answer_time: record.times.answered.map(timestamp),
        end_time: record.times.ended.map(timestamp),
        duration_seconds: record.times.duration().unwrap_or_default().as_secs_f64(),
        end_is_estimated: record.is_end_estimated(),
        q850_cause: record.q850_cause().unwrap_or_default().into(),
        ..details(&record.details)
    }
}

/// Empty for a live call in which nothing has failed yet.
fn blame(record: &CallRecord) -> &'static str {
    if record.reason.is_none() && record.failure().is_none() {
        return "";
    }
    record.blame().name()
}

/// A call with only the fields of the details. The quality over time is too large for lists and webhooks.
fn details(details: &CallDetails) -> wire::Call {
    let text = |text: &Option<Box<str>>| text.as_deref().unwrap_or_default().to_owned();
    let attribute = |(name, value): &(Box<str>, Box<str>)| (name.to_string(), value.to_string());
    let caller = details.caller_id.as_deref();
    let country = details.country.as_ref().map_or("", CountryCode::as_str);
    wire::Call {
        from_uri: text(&details.from_uri),
        to_uri: text(&details.to_uri),
        caller_name: caller
            .and_then(|caller| caller.name.as_deref())
            .map(str::to_owned),
        forwarded_from: caller
            .and_then(|caller| caller.forwarded_from.as_deref())
            .map(str::to_owned),
        number_is_hidden: details.is_number_hidden,
        country: country.to_owned(),
        api_key: text(&details.api_key),
        agent_name: text(&details.agent),
        first_word_seconds: details.first_word.map(|time| time.as_secs_f64()),
        beep_seconds: details.beep.map(|time| time.as_secs_f64()),
        answered_by: details
            .answered_by
            .map_or("", AnsweredBy::as_str)
            .to_owned(),
        conversation: details.conversation.as_deref().map(conversation),
        application_failures: details
            .application
            .failures()
            .iter()
            .map(application_step)
            .collect(),
        attempts: details.attempts.iter().map(attempt).collect(),
        route_set_id: details
            .route_set
            .as_ref()
            .map(ToString::to_string)
            .unwrap_or_default(),
        transfers: details.transfers.iter().map(transfer).collect(),
        path: details.path.iter().map(hop).collect(),
        attributes: details.attributes.iter().map(attribute).collect(),
        route_callback: details.route.as_deref().map(route_callback),
        sent_quality: details.sent_quality.map(sent_quality),
        ..wire::Call::default()
    }
}

/// Without the utterances, which are too many for lists and webhooks.
fn conversation(conversation: &Conversation) -> wire::Conversation {
    wire::Conversation {
        reply_seconds: conversation
            .reply_times
            .iter()
            .copied()
            .map(seconds)
            .collect(),
        longest_wait_seconds: seconds(conversation.longest_wait),
        peer_talk_seconds: seconds(conversation.peer_talk_time),
        agent_talk_seconds: seconds(conversation.agent_talk_time),
        ignored_interruptions: conversation.ignored_interruptions,
        utterances: Vec::new(),
    }
}

/// The conversation of a call with its utterances.
pub fn conversation_to_wire(record: &CallRecord) -> Option<wire::Conversation> {
    let whole = record.details.conversation.as_deref()?;
    let utterance = |one: &Utterance| wire::Utterance {
        speaker: if one.is_agent { "agent" } else { "peer" }.to_owned(),
        offset_seconds: seconds(one.offset),
        length_seconds: seconds(one.length),
    };
    Some(wire::Conversation {
        utterances: whole.utterances.iter().map(utterance).collect(),
        ..conversation(whole)
    })
}

/// In whole milliseconds, as a stored record has it.
fn seconds(time: Duration) -> f64 {
    time.as_millis() as f64 / 1e3
}

fn route_callback(route: &RouteRecord) -> wire::RouteCallback {
    let fields = route.answer.iter();
    wire::RouteCallback {
        outcome: route.outcome.to_string(),
        answer: fields
            .map(|(name, value)| (name.to_string(), value.to_string()))
            .collect(),
        fault: route.fault.to_string(),
        duration_seconds: route.duration.as_secs_f64(),
    }
}

fn attempt(attempt: &DialAttempt) -> wire::DialAttempt {
    wire::DialAttempt {
        start_time: Some(timestamp(attempt.started)),
        trunk_id: attempt
            .trunk
            .as_ref()
            .map(ToString::to_string)
            .unwrap_or_default(),
        target: attempt.target.to_string(),
        status: attempt.status.unwrap_or_default().into(),
    }
}

/// A step of a call from a rule to a target.
#[must_use]
pub fn hop(hop: &RuleHop) -> wire::RuleHop {
    wire::RuleHop {
        time: Some(timestamp(hop.time)),
        rule_id: hop.rule.to_string(),
        rule_name: hop.rule_name.to_string(),
        exit: hop.exit.to_string(),
        target: hop.target.to_string(),
        next_rule_id: hop
            .next_rule
            .as_ref()
            .map(ToString::to_string)
            .unwrap_or_default(),
        cause: hop.exit.cause(),
    }
}

fn transfer(transfer: &TransferRecord) -> wire::CallTransfer {
    wire::CallTransfer {
        start_time: Some(timestamp(transfer.started)),
        target: transfer.target.to_string(),
        status: transfer.status.unwrap_or_default().into(),
    }
}

fn sent_quality(sent: SentQuality) -> wire::SentQuality {
    wire::SentQuality {
        packets_lost: sent.packets_lost,
        jitter_ms: sent.jitter_ms,
        round_trip_ms: sent.round_trip_ms,
        mos: sent.mos,
    }
}

/// The quality of a call over time.
pub fn quality_to_wire(record: &CallRecord) -> Vec<wire::QualitySample> {
    let impairment = |one: Impairment| wire::Impairment {
        loss: one.loss,
        jitter_ms: one.jitter_ms,
    };
    let sample = |sample: &QualitySample| wire::QualitySample {
        offset_seconds: sample.offset.as_secs_f32(),
        received: sample.received.map(impairment),
        sent: sample.sent.map(impairment),
    };
    record.details.quality.iter().map(sample).collect()
}

fn candidate(kind: &str, id: &str, outcome: Considered) -> wire::Candidate {
    wire::Candidate {
        kind: kind.to_owned(),
        id: id.to_owned(),
        outcome: outcome.to_string(),
        ..wire::Candidate::default()
    }
}

/// A step in the timeline of a call's application.
pub fn application_step(step: &ApplicationStep) -> wire::ApplicationStep {
    wire::ApplicationStep {
        kind: step.kind.as_str().to_owned(),
        method: step.method.map_or("", HttpMethod::as_str).to_owned(),
        url: step.url.to_string(),
        status: step.status.unwrap_or_default().into(),
        duration_ms: step.duration.as_millis().try_into().unwrap_or(u32::MAX),
        error: step.error.map_or("", StepError::as_str).to_owned(),
        detail: step.detail.to_string(),
        document: step.document.to_string(),
        document_bytes: step.document_bytes,
        line: step.line.unwrap_or_default(),
        element: step.element.to_string(),
        reason: step.reason.map_or("", ReasonCode::code).to_owned(),
    }
}

/// The general cause of an end or a notice, and the request or the TwiML behind it.
fn cause(reason: ReasonCode, application: &ApplicationRecord) -> String {
    let general = reason.cause();
    match application.failure(reason) {
        Some(step) => format!("{general} {step}."),
        None if reason == ReasonCode::TwimlVerbSkipped => {
            format!("{general} Skipped: {}.", application.skipped().join(", "))
        }
        None => general.to_owned(),
    }
}

fn notice(reason: ReasonCode, application: &ApplicationRecord) -> wire::Notice {
    wire::Notice {
        reason: reason.code().to_owned(),
        cause: cause(reason, application),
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
