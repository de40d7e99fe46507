//! The stored form of a record's details. The copies of calls for failover use it too.

use std::time::Duration;

use tandem_call_log::{
    ApplicationRecord, CallDetails, CallerId, DialAttempt, Impairment, PeerKind, QualitySample,
    RouteRecord, RuleFailure, SentQuality, TransferRecord,
};
use tandem_model::{
    AnsweredBy, CountryCode, DispatchRuleId, PartyNumbers, ReasonCode, Residency, RuleExit,
    RuleHop, SpeechUsage, Timestamp, TrunkId,
};
use tandem_wire::internal as wire;

use super::{application_step, conversation, optional, status, text};

/// The message for these details.
#[must_use]
pub fn encode(details: &CallDetails) -> wire::StoredDetails {
    let step = |started: Timestamp, target: &str, status: Option<u16>| wire::StoredStep {
        started_unix_nanos: started.unix_nanos,
        target: target.to_owned(),
        status: status.unwrap_or(0).into(),
        trunk_id: String::new(),
    };
    let attempt = |one: &DialAttempt| wire::StoredStep {
        trunk_id: text(one.trunk.as_ref().map(TrunkId::as_str)),
        ..step(one.started, &one.target, one.status)
    };
    let attempts = details.attempts.iter();
    let transfers = details.transfers.iter();
    let attributes = details.attributes.iter();
    wire::StoredDetails {
        from_uri: text(details.from_uri.as_deref()),
        to_uri: text(details.to_uri.as_deref()),
        is_number_hidden: details.is_number_hidden,
        caller_id: details.caller_id.as_deref().map(encode_caller_id),
        traceparent: text(details.traceparent.as_deref()),
        other_parties: details.other_parties.to_map(),
        country: text(details.country.as_ref().map(CountryCode::as_str)),
        peer_kind: text(details.peer_kind.map(PeerKind::name)),
        api_key: text(details.api_key.as_deref()),
        agent: text(details.agent.as_deref()),
        first_word_nanos: details
            .first_word
            .and_then(|time| time.as_nanos().try_into().ok()),
        beep_nanos: details
            .beep
            .and_then(|time| time.as_nanos().try_into().ok()),
        answered_by: text(details.answered_by.map(AnsweredBy::as_str)),
        conversation: details.conversation.as_deref().map(conversation::encode),
        residency: details.residency.names(),
        attempts: attempts.map(attempt).collect(),
        skipped_twiml: details
            .application
            .skipped()
            .iter()
            .map(ToString::to_string)
            .collect(),
        application_failures: details
            .application
            .failures()
            .iter()
            .map(application_step::encode)
            .collect(),
        clock_offset_ms: details.clock_offset_ms,
        transcription_ms: details.speech.transcription_ms,
        speech_characters: details.speech.speech_characters,
        route_set_id: text(details.route_set.as_ref().map(TrunkId::as_str)),
        transfers: transfers
            .map(|one| step(one.started, &one.target, one.status))
            .collect(),
        attributes: attributes
            .map(|(name, value)| (name.to_string(), value.to_string()))
            .collect(),
        sent_quality: details.sent_quality.map(|sent| wire::StoredSentQuality {
            packets_lost: sent.packets_lost,
            jitter_ms: sent.jitter_ms,
            round_trip_ms: sent.round_trip_ms,
            mos: sent.mos,
        }),
        path: details.path.iter().map(encode_hop).collect(),
        rule_failures: details.rule_failures.iter().map(encode_failure).collect(),
        route: details.route.as_deref().map(encode_route),
        quality: details.quality.iter().map(encode_sample).collect(),
    }
}

/// `None` if the residency is malformed.
#[must_use]
pub fn decode(stored: &wire::StoredDetails) -> Option<CallDetails> {
    let started = |step: &wire::StoredStep| Timestamp {
        unix_nanos: step.started_unix_nanos,
    };
    let attempts = stored.attempts.iter().map(|step| DialAttempt {
        trunk: TrunkId::try_new(&step.trunk_id).ok(),
        started: started(step),
        target: step.target.as_str().into(),
        status: status(step.status),
    });
    let transfers = stored.transfers.iter().map(|step| TransferRecord {
        started: started(step),
        target: step.target.as_str().into(),
        status: status(step.status),
    });
    let attributes = stored.attributes.iter();
    Some(CallDetails {
        from_uri: optional(&stored.from_uri),
        to_uri: optional(&stored.to_uri),
        is_number_hidden: stored.is_number_hidden,
        caller_id: stored
            .caller_id
            .as_ref()
            .map(decode_caller_id)
            .map(Box::new),
        traceparent: optional(&stored.traceparent),
        other_parties: PartyNumbers::from_map(&stored.other_parties),
        country: CountryCode::try_new(&stored.country).ok(),
        peer_kind: PeerKind::parse(&stored.peer_kind),
        api_key: optional(&stored.api_key),
        agent: optional(&stored.agent),
        first_word: stored.first_word_nanos.map(Duration::from_nanos),
        beep: stored.beep_nanos.map(Duration::from_nanos),
        answered_by: AnsweredBy::parse(&stored.answered_by),
        conversation: stored.conversation.as_ref().map(conversation::decode),
        residency: Residency::from_names(&stored.residency).ok()?,
        attempts: attempts.collect(),
        application: ApplicationRecord::new(
            stored
                .skipped_twiml
                .iter()
                .map(|part| part.as_str().into())
                .collect(),
            stored
                .application_failures
                .iter()
                .filter_map(application_step::decode)
                .collect(),
        ),
        clock_offset_ms: stored.clock_offset_ms,
        speech: SpeechUsage {
            transcription_ms: stored.transcription_ms,
            speech_characters: stored.speech_characters,
        },
        route_set: TrunkId::try_new(&stored.route_set_id).ok(),
        transfers: transfers.collect(),
        path: stored.path.iter().filter_map(decode_hop).collect(),
        rule_failures: stored
            .rule_failures
            .iter()
            .filter_map(decode_failure)
            .collect(),
        attributes: attributes
            .map(|(name, value)| (name.as_str().into(), value.as_str().into()))
            .collect(),
        sent_quality: stored.sent_quality.map(|sent| SentQuality {
            packets_lost: sent.packets_lost,
            jitter_ms: sent.jitter_ms,
            round_trip_ms: sent.round_trip_ms,
            mos: sent.mos,
        }),
        route: stored.route.as_ref().map(decode_route),
        quality: stored.quality.iter().map(decode_sample).collect(),
    })
}

fn encode_caller_id(caller: &CallerId) -> wire::StoredCallerId {
    wire::StoredCallerId {
        name: text(caller.name.as_deref()),
        forwarded_from: text(caller.forwarded_from.as_deref()),
        verstat: text(caller.verstat.as_deref()),
    }
}

fn decode_caller_id(stored: &wire::StoredCallerId) -> CallerId {
    CallerId {
        name: optional(&stored.name),
        forwarded_from: optional(&stored.forwarded_from),
        verstat: optional(&stored.verstat),
    }
}

fn encode_hop(hop: &RuleHop) -> wire::StoredHop {
    wire::StoredHop {
        time_unix_nanos: hop.time.unix_nanos,
        rule_id: hop.rule.to_string(),
        rule_name: hop.rule_name.to_string(),
        exit: hop.exit.to_string(),
        target: hop.target.to_string(),
        next_rule_id: text(hop.next_rule.as_ref().map(DispatchRuleId::as_str)),
    }
}

/// `None` for an exit of a later release.
fn decode_hop(hop: &wire::StoredHop) -> Option<RuleHop> {
    Some(RuleHop {
        time: Timestamp {
            unix_nanos: hop.time_unix_nanos,
        },
        rule: DispatchRuleId::try_new(&hop.rule_id).ok()?,
        rule_name: hop.rule_name.as_str().into(),
        exit: RuleExit::parse(&hop.exit)?,
        target: hop.target.as_str().into(),
        next_rule: DispatchRuleId::try_new(&hop.next_rule_id).ok(),
    })
}

fn encode_failure(failure: &RuleFailure) -> wire::StoredRuleFailure {
    wire::StoredRuleFailure {
        hops: failure.hops,
        reason: failure.reason.code().to_owned(),
    }
}

/// `None` for a reason of a later release.
fn decode_failure(stored: &wire::StoredRuleFailure) -> Option<RuleFailure> {
    Some(RuleFailure {
        hops: stored.hops,
        reason: ReasonCode::of_code(&stored.reason)?,
    })
}

fn encode_route(route: &RouteRecord) -> wire::StoredRoute {
    let fields = route.answer.iter();
    wire::StoredRoute {
        outcome: route.outcome.to_string(),
        answer: fields
            .map(|(name, value)| (name.to_string(), value.to_string()))
            .collect(),
        fault: route.fault.to_string(),
        duration_micros: route.duration.as_micros().try_into().unwrap_or(u64::MAX),
    }
}

fn decode_route(stored: &wire::StoredRoute) -> Box<RouteRecord> {
    let fields = stored.answer.iter();
    Box::new(RouteRecord {
        outcome: stored.outcome.as_str().into(),
        answer: fields
            .map(|(name, value)| (name.as_str().into(), value.as_str().into()))
            .collect(),
        fault: stored.fault.as_str().into(),
        duration: Duration::from_micros(stored.duration_micros),
    })
}

fn encode_sample(sample: &QualitySample) -> wire::StoredQualitySample {
    let impairment = |one: Impairment| wire::StoredImpairment {
        loss: one.loss,
        jitter_ms: one.jitter_ms,
    };
    wire::StoredQualitySample {
        offset_millis: sample.offset.as_millis().try_into().unwrap_or(u64::MAX),
        received: sample.received.map(impairment),
        sent: sample.sent.map(impairment),
    }
}

fn decode_sample(stored: &wire::StoredQualitySample) -> QualitySample {
    let impairment = |one: wire::StoredImpairment| Impairment {
        loss: one.loss,
        jitter_ms: one.jitter_ms,
    };
    QualitySample {
        offset: Duration::from_millis(stored.offset_millis),
        received: stored.received.map(impairment),
        sent: stored.sent.map(impairment),
    }
}
