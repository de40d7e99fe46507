//! Converts the requests for outbound calls and their outcomes to protobuf.

use std::time::Duration;

use tandem_call_log::DialAttempt;
use tandem_consensus::encode_trunk;
use tandem_model::{BranchRole, Dialtone, Evidence, Forwarded, ForwardingReason, InheritedFields};
use tandem_wire::internal as wire;

use crate::{CallFailed, EarlierAttempts, NotTaken, OutboundRequest, PlacedCall, TrunkRoute};

pub(crate) fn request(request: &OutboundRequest) -> wire::PlaceRequest {
    let OutboundRequest {
        dial,
        participant,
        limits,
        ..
    } = request;
    let attributes = participant
        .attributes
        .iter()
        .map(|(name, value)| (name.to_string(), value.to_string()));
    let text = |text: &Option<Box<str>>| text.as_deref().map(str::to_owned);
    let phones = dial.phones.as_ref();
    wire::PlaceRequest {
        owner: Some(request.owner.to_wire()),
        call_id: request.call.to_string(),
        trunk_id: id_or_empty(dial.trunk_id.as_ref()),
        trunk: encode_trunk(&dial.trunk),
        route: dial.route.as_deref().map(route),
        earlier: request.earlier.as_deref().map(earlier_attempts),
        same_carrier_trunk_ids: dial.same_carrier.iter().map(ToString::to_string).collect(),
        pbx_trunk_id: id_or_empty(request.inheritance.pbx.as_ref()),
        number: dial.number.as_str().to_owned(),
        from_number: dial.from_number.as_str().to_owned(),
        display_name: text(&dial.display_name),
        is_withheld: dial.origin.is_withheld,
        forwarded: dial.origin.forwarded.as_ref().map(forwarded),
        evidence: Some(evidence(&dial.origin.evidence)),
        correlation_id: text(&request.correlation_id),
        other_parties: request.other_parties.to_map(),
        dtmf: dial.dtmf.to_string(),
        room: participant.room.qualified().into_owned(),
        identity: participant.identity.to_string(),
        name: participant.name.to_string(),
        metadata: participant.metadata.to_string(),
        attributes: attributes.collect(),
        hide_phone_number: participant.hide_phone_number,
        play_dialtone: participant.dialtone.is_some(),
        dialtone: participant
            .dialtone
            .map(dialtone)
            .unwrap_or_default()
            .into(),
        krisp_enabled: participant.krisp_enabled,
        caller_codec: participant.caller_codec.as_deref().map(str::to_owned),
        replaces_nobody: !participant.may_replace,
        ringing_timeout_ms: limits.ringing_timeout.map(millis),
        max_call_duration_ms: limits.max_call_duration.map(millis),
        wait_until_answered: request.wait_until_answered,
        ends_with_asker: request.ends_with_asker,
        request_uri: text(&dial.own.request_uri),
        to_header: text(&dial.own.to),
        to_user: text(&dial.own.to_user),
        from_header: text(&dial.own.from),
        revision: request.revision.0,
        residency: request.residency.names(),
        account_id: phones
            .map(|phones| phones.account.to_string())
            .unwrap_or_default(),
        bindings: phones
            .map(|phones| phones.bindings.clone())
            .unwrap_or_default(),
        role: role(request.role).into(),
        is_emergency: request.is_emergency,
        passes_early_media: request.inheritance.passes_early_media,
        inherited_fields: inherited_fields(&request.inheritance.fields),
        max_forwards: request.limits.max_forwards.map(u32::from),
        transfers: request.limits.transfers.into(),
        rule_id: id_or_empty(request.rule.as_ref()),
    }
}

fn id_or_empty(id: Option<&impl ToString>) -> String {
    id.map(ToString::to_string).unwrap_or_default()
}

fn millis(span: Duration) -> u64 {
    u64::try_from(span.as_millis()).unwrap_or(u64::MAX)
}

fn inherited_fields(fields: &InheritedFields) -> Vec<wire::InheritedField> {
    fields
        .iter()
        .map(|(name, value)| wire::InheritedField {
            name: name.to_owned(),
            value: value.to_owned(),
        })
        .collect()
}

fn route(route: &TrunkRoute) -> wire::TrunkRoute {
    let timeout = route.attempt_timeout;
    let number = route.trunk_number.as_ref();
    wire::TrunkRoute {
        route_set_id: route.set.to_string(),
        untried_trunk_ids: route.untried.iter().map(ToString::to_string).collect(),
        attempt_timeout_ms: timeout.and_then(|span| span.as_millis().try_into().ok()),
        failover_statuses: route.failover.to_texts(),
        failover_after_early_media: route.failover.follows_early_media(),
        overrides: encode_trunk(&route.overrides),
        trunk_number: number.map(|number| number.as_str().to_owned()),
    }
}

fn earlier_attempts(earlier: &EarlierAttempts) -> wire::EarlierAttempts {
    let attempt = |attempt: &DialAttempt| wire::EarlierAttempt {
        started_unix_nanos: attempt.started.unix_nanos,
        trunk_id: id_or_empty(attempt.trunk.as_ref()),
        target: attempt.target.to_string(),
        status: attempt.status.map(u32::from),
    };
    wire::EarlierAttempts {
        attempts: earlier.attempts.iter().map(attempt).collect(),
        invite: earlier.invite.as_ref().map(|invite| wire::EarlierInvite {
            started_unix_nanos: invite.started.unix_nanos,
            elapsed_ms: millis(invite.elapsed),
            sip_call_id: invite.sip_call_id.to_string(),
            sequence: invite.sequence,
            is_repeated: invite.is_repeated,
        }),
    }
}

fn forwarded(call: &Forwarded) -> wire::ForwardedCall {
    let reason = match call.reason {
        ForwardingReason::Unconditional => wire::ForwardingReason::Unspecified,
        ForwardingReason::NoAnswer => wire::ForwardingReason::NoAnswer,
        ForwardingReason::Deflection => wire::ForwardingReason::Deflection,
    };
    wire::ForwardedCall {
        caller: call
            .caller
            .as_ref()
            .map(|number| number.as_str().to_owned()),
        called: call.called.as_str().to_owned(),
        reason: reason.into(),
    }
}

fn evidence(evidence: &Evidence) -> wire::CallEvidence {
    let fields = evidence
        .fields
        .iter()
        .map(|(name, value)| wire::EvidenceField {
            name: name.to_string(),
            value: value.to_string(),
        });
    let location = evidence.location.as_ref();
    wire::CallEvidence {
        fields: fields.collect(),
        service: evidence.service.as_deref().map(str::to_owned),
        location: location
            .map(|one| one.document.to_vec().into())
            .unwrap_or_default(),
        location_id: location
            .map(|one| one.content_id.to_string())
            .unwrap_or_default(),
    }
}

fn dialtone(tone: Dialtone) -> wire::Dialtone {
    match tone {
        Dialtone::Etsi => wire::Dialtone::Etsi,
        Dialtone::Us => wire::Dialtone::Us,
        Dialtone::Uk => wire::Dialtone::Uk,
        Dialtone::Jp => wire::Dialtone::Jp,
        Dialtone::Au => wire::Dialtone::Au,
    }
}

fn role(role: Option<BranchRole>) -> wire::BranchRole {
    match role {
        None => wire::BranchRole::Unspecified,
        Some(BranchRole::Lead) => wire::BranchRole::Lead,
        Some(BranchRole::Standby) => wire::BranchRole::Standby,
    }
}

pub(crate) fn placed(call: &PlacedCall) -> wire::Placed {
    wire::Placed {
        participant_id: call.participant.to_string(),
        sip_call_id_header: call.sip_call_id.to_string(),
        custom_fields: call.custom_fields.to_string(),
    }
}

pub(crate) fn not_taken(why: &NotTaken) -> wire::NotTaken {
    wire::NotTaken {
        reason: why.reason.code().to_owned(),
        text: why.text.to_string(),
    }
}

pub(crate) fn failed(why: &CallFailed) -> wire::Failed {
    wire::Failed {
        sip_status: why.sip_status.map(u32::from),
        sip_phrase: why.sip_phrase.to_string(),
        custom_fields: why.custom_fields.to_string(),
        forward_to: why.forward_to.as_deref().unwrap_or_default().to_owned(),
        q850_cause: why.cause.map_or(0, u32::from),
        reason: why.reason.code().to_owned(),
    }
}
