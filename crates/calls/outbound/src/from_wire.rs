//! Reads the requests for outbound calls and their outcomes from protobuf.

use std::time::Duration;

use tandem_call_log::DialAttempt;
use tandem_consensus::decode_trunk;
use tandem_model::{
    AccountId, BranchRole, CallId, CallOrigin, Dialtone, DispatchRuleId, Evidence, FailoverPolicy,
    Forwarded, ForwardingReason, InheritedFields, LocationObject, ParticipantSid, PartyNumbers,
    PhoneNumber, Q850Cause, ReasonCode, Residency, Revision, RoomName, Timestamp, TrunkId,
};
use tandem_usage::CallOwner;
use tandem_wire::internal as wire;

use crate::{
    CallFailed, Dial, EarlierAttempts, EarlierInvite, Inheritance, NotTaken, OutboundLimits,
    OutboundParticipant, OutboundRequest, OwnAddresses, Phones, PlacedCall, TrunkRoute,
};

/// Reads a request from another node.
///
/// # Errors
/// The name of the field that cannot be read, as from a node of another release.
pub(crate) fn request(request: wire::PlaceRequest) -> Result<OutboundRequest, &'static str> {
    let role = role(request.role());
    let dialtone = dialtone(request.dialtone());
    let trunk_id = match request.trunk_id.as_str() {
        "" => None,
        id => Some(TrunkId::try_new(id).map_err(|_| "trunk_id")?),
    };
    let rule = match request.rule_id.as_str() {
        "" => None,
        id => Some(DispatchRuleId::try_new(id).map_err(|_| "rule_id")?),
    };
    let attributes = request
        .attributes
        .into_iter()
        .map(|(name, value)| (name.into(), value.into()));
    Ok(OutboundRequest {
        call: CallId::try_new(request.call_id).map_err(|_| "call_id")?,
        rule,
        earlier: request.earlier.map(earlier_attempts).map(Box::new),
        owner: CallOwner::from_wire(request.owner.unwrap_or_default()).ok_or("owner")?,
        dial: Dial {
            trunk_id,
            trunk: decode_trunk(request.trunk).map_err(|_| "trunk")?,
            route: request
                .route
                .map(|one| route(one).ok_or("route"))
                .transpose()?,
            same_carrier: request
                .same_carrier_trunk_ids
                .into_iter()
                .map(TrunkId::try_new)
                .collect::<Result<_, _>>()
                .map_err(|_| "same_carrier_trunk_ids")?,
            number: PhoneNumber::new(&request.number),
            own: OwnAddresses {
                request_uri: request.request_uri.map(Into::into),
                to: request.to_header.map(Into::into),
                to_user: request.to_user.map(Into::into),
                from: request.from_header.map(Into::into),
            },
            from_number: PhoneNumber::new(&request.from_number),
            display_name: request.display_name.map(Into::into),
            origin: CallOrigin {
                is_withheld: request.is_withheld,
                forwarded: request.forwarded.as_ref().map(forwarded),
                evidence: evidence(request.evidence.unwrap_or_default()),
            },
            dtmf: request.dtmf.into(),
            phones: AccountId::try_new(request.account_id)
                .ok()
                .map(|account| Phones {
                    account,
                    bindings: request.bindings,
                }),
        },
        participant: OutboundParticipant {
            room: RoomName::from_qualified(&request.room).map_err(|_| "room")?,
            identity: request.identity.into(),
            name: request.name.into(),
            metadata: request.metadata.into(),
            attributes: attributes.collect(),
            hide_phone_number: request.hide_phone_number,
            dialtone: request.play_dialtone.then_some(dialtone),
            krisp_enabled: request.krisp_enabled,
            caller_codec: request.caller_codec.map(Box::from),
            may_replace: !request.replaces_nobody,
        },
        // The sending node has chosen the gateway already.
        region: None,
        room_gateway: None,
        residency: Residency::from_names(&request.residency).map_err(|_| "residency")?,
        limits: OutboundLimits {
            ringing_timeout: request.ringing_timeout_ms.map(Duration::from_millis),
            max_call_duration: request.max_call_duration_ms.map(Duration::from_millis),
            max_forwards: request.max_forwards.and_then(|hops| hops.try_into().ok()),
            transfers: request.transfers.try_into().unwrap_or(u8::MAX),
        },
        wait_until_answered: request.wait_until_answered,
        ends_with_asker: request.ends_with_asker,
        // The sending node has checked the other gateways already.
        may_be_repeat: false,
        revision: Revision(request.revision),
        role,
        is_emergency: request.is_emergency,
        inheritance: Inheritance {
            fields: inherited_fields(&request.inherited_fields),
            passes_early_media: request.passes_early_media,
            pbx: TrunkId::try_new(request.pbx_trunk_id).ok(),
        },
        correlation_id: request.correlation_id.map(Into::into),
        other_parties: PartyNumbers::from_map(&request.other_parties),
    })
}

fn inherited_fields(written: &[wire::InheritedField]) -> InheritedFields {
    let mut fields = InheritedFields::default();
    for field in written {
        // Another release may allow more. The call is worth more than the field.
        if let Err(error) = fields.push(&field.name, &field.value) {
            tracing::debug!(?error, "an inherited header field is left out");
        }
    }
    fields
}

fn route(route: wire::TrunkRoute) -> Option<Box<TrunkRoute>> {
    let untried = route.untried_trunk_ids.into_iter().map(TrunkId::try_new);
    Some(Box::new(TrunkRoute {
        set: TrunkId::try_new(route.route_set_id).ok()?,
        untried: untried.collect::<Result<_, _>>().ok()?,
        attempt_timeout: route.attempt_timeout_ms.map(Duration::from_millis),
        failover: FailoverPolicy::try_new(
            &route.failover_statuses,
            route.failover_after_early_media,
        )
        .ok()?,
        overrides: decode_trunk(route.overrides).ok()?,
        trunk_number: route.trunk_number.as_deref().map(PhoneNumber::new),
    }))
}

fn earlier_attempts(earlier: wire::EarlierAttempts) -> EarlierAttempts {
    let time = |unix_nanos| Timestamp { unix_nanos };
    let attempt = |attempt: wire::EarlierAttempt| DialAttempt {
        started: time(attempt.started_unix_nanos),
        trunk: TrunkId::try_new(attempt.trunk_id).ok(),
        target: attempt.target.into(),
        status: attempt.status.and_then(|status| status.try_into().ok()),
    };
    EarlierAttempts {
        attempts: earlier.attempts.into_iter().map(attempt).collect(),
        invite: earlier.invite.map(|invite| EarlierInvite {
            started: time(invite.started_unix_nanos),
            elapsed: Duration::from_millis(invite.elapsed_ms),
            sip_call_id: invite.sip_call_id.into(),
            sequence: invite.sequence,
            is_repeated: invite.is_repeated,
        }),
    }
}

fn forwarded(call: &wire::ForwardedCall) -> Forwarded {
    Forwarded {
        caller: call.caller.as_deref().map(PhoneNumber::new),
        called: PhoneNumber::new(&call.called),
        reason: match call.reason() {
            wire::ForwardingReason::Unspecified => ForwardingReason::Unconditional,
            wire::ForwardingReason::NoAnswer => ForwardingReason::NoAnswer,
            wire::ForwardingReason::Deflection => ForwardingReason::Deflection,
        },
    }
}

fn evidence(evidence: wire::CallEvidence) -> Evidence {
    let fields = evidence.fields.into_iter();
    Evidence {
        fields: fields
            .map(|one| (one.name.into(), one.value.into()))
            .collect(),
        service: evidence.service.map(Into::into),
        location: (!evidence.location.is_empty()).then(|| LocationObject {
            content_id: evidence.location_id.into(),
            document: evidence.location[..].into(),
        }),
    }
}

fn dialtone(tone: wire::Dialtone) -> Dialtone {
    match tone {
        wire::Dialtone::Etsi => Dialtone::Etsi,
        wire::Dialtone::Us => Dialtone::Us,
        wire::Dialtone::Uk => Dialtone::Uk,
        wire::Dialtone::Jp => Dialtone::Jp,
        wire::Dialtone::Au => Dialtone::Au,
    }
}

fn role(role: wire::BranchRole) -> Option<BranchRole> {
    match role {
        wire::BranchRole::Unspecified => None,
        wire::BranchRole::Lead => Some(BranchRole::Lead),
        wire::BranchRole::Standby => Some(BranchRole::Standby),
    }
}

/// Reads a placed call; `None` if the participant's id is invalid.
pub(crate) fn placed(placed: wire::Placed) -> Option<PlacedCall> {
    Some(PlacedCall {
        participant: ParticipantSid::try_new(placed.participant_id).ok()?,
        sip_call_id: placed.sip_call_id_header.into(),
        custom_fields: placed.custom_fields.into(),
    })
}

pub(crate) fn not_taken(why: &wire::NotTaken) -> NotTaken {
    NotTaken::new(reason(&why.reason), why.text.as_str())
}

pub(crate) fn failed(why: wire::Failed) -> CallFailed {
    let status = why.sip_status.map(u16::try_from);
    CallFailed {
        sip_status: status.and_then(Result::ok),
        sip_phrase: why.sip_phrase.into(),
        forward_to: Some(why.forward_to.into_boxed_str()).filter(|target| !target.is_empty()),
        reason: reason(&why.reason),
        sip_call_id: None,
        custom_fields: why.custom_fields.into(),
        cause: Q850Cause::new(why.q850_cause),
    }
}

/// Reads a reason code. Unknown codes of later releases become `Internal`.
pub(crate) fn reason(code: &str) -> ReasonCode {
    ReasonCode::of_code(code).unwrap_or(ReasonCode::Internal)
}
