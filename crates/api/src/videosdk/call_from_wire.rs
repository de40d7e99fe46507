//! Converts VideoSDK's request for a call to LiveKit's.

use serde_json::{Map, Value};
use tandem_dispatch::{Attempt, PinInput, room_name};
use tandem_model::{
    DispatchRule, DispatchRuleId, IdSuffix, IncludeHeaders, OutboundTrunk, PhoneNumber,
    RECORDING_ATTRIBUTE, RuleDirection,
};
use tandem_provisioning::Catalog;
use tandem_wire::livekit as wire;
use tandem_wire::well_known::Duration;

use super::fields::{Fields, wrong};
use super::gateways::gateway_id;
use super::rule_from_wire::INCLUDES;
use crate::{ApiError, Code};

/// The longest ringing timeout and call duration, in seconds.
const LONGEST_S: u64 = 24 * 60 * 60;
/// The prefix of the room name if neither the request nor a rule names a room.
const ROOM_PREFIX: &str = "sip-";

/// A call to place, and its routing rule.
pub(super) struct NewCall {
    pub(super) request: wire::CreateSipParticipantRequest,
    pub(super) rule: Option<DispatchRuleId>,
}

/// Reads the request, and finds its routing rule or gateway.
pub(super) fn new_call(
    object: &Map<String, Value>,
    catalog: &Catalog,
) -> Result<NewCall, ApiError> {
    let fields = Fields::new(object);
    let to = fields.required_text("sipCallTo")?;
    let called = PhoneNumber::new(to).check();
    called.map_err(|fault| wrong("sipCallTo", fault))?;
    let from = fields.text("sipCallFrom")?.filter(|from| !from.is_empty());
    let (rule, trunk) = route(&fields, catalog, from)?;
    let from = match from {
        Some(from) => from,
        None if rule.is_some() => {
            return Err(wrong("sipCallFrom", "is required with routingRuleId"));
        }
        None => trunk.spec.numbers.first().map_or("", PhoneNumber::as_str),
    };
    let mut request = wire::CreateSipParticipantRequest {
        sip_trunk_id: trunk.id.to_string(),
        sip_call_to: to.to_owned(),
        sip_number: from.to_owned(),
        room_name: room(&fields, rule, (from, to))?,
        wait_until_answered: fields.flag("waitUntilAnswered")?.unwrap_or_default(),
        ringing_timeout: seconds(&fields, "ringingTimeout")?,
        max_call_duration: seconds(&fields, "maxCallDuration")?,
        ..wire::CreateSipParticipantRequest::default()
    };
    if let Some(participant) = fields.object("participant")? {
        let participant = Fields::nested(participant, "participant.");
        request.participant_identity = participant.text("id")?.unwrap_or_default().to_owned();
        request.participant_name = participant.text("name")?.unwrap_or_default().to_owned();
    }
    if let Some(metadata) = fields.object("metadata")? {
        request.participant_metadata = Value::Object(metadata.clone()).to_string();
    }
    check_own_settings(&fields)?;
    match rule {
        Some(rule) => apply_rule(&mut request, rule),
        None => apply_own_settings(&mut request, &fields)?,
    }
    let is_recorded = match rule {
        Some(rule) => rule
            .spec
            .options
            .as_ref()
            .is_some_and(|options| options.recording),
        None => fields.flag("recordAudio")?.unwrap_or_default(),
    };
    if is_recorded {
        request
            .participant_attributes
            .insert(RECORDING_ATTRIBUTE.to_owned(), "true".to_owned());
    }
    request.krisp_enabled |= trunk
        .spec
        .options
        .as_ref()
        .is_some_and(|options| options.noise_suppression);
    Ok(NewCall {
        request,
        rule: rule.map(|rule| rule.id.clone()),
    })
}

fn route<'a>(
    fields: &Fields<'_>,
    catalog: &'a Catalog,
    from: Option<&str>,
) -> Result<(Option<&'a DispatchRule>, &'a OutboundTrunk), ApiError> {
    if let Some(id) = fields.text("routingRuleId")?.filter(|id| !id.is_empty()) {
        let id = DispatchRuleId::try_new(id).ok();
        let rule = id.and_then(|id| catalog.dispatch_rule(&id));
        let rule = rule.filter(|rule| rule.direction() == RuleDirection::Outbound);
        let rule = rule
            .ok_or_else(|| wrong("routingRuleId", "is not the id of an outbound routing rule"))?;
        let mut trunks = rule.spec.scope.trunk_ids.iter();
        let trunk = match from {
            Some(from) => trunk_of(catalog, rule, &PhoneNumber::new(from))?,
            None => trunks
                .find_map(|id| catalog.outbound_trunk(id))
                .map(AsRef::as_ref),
        };
        let trunk = trunk.ok_or_else(|| {
            let text = "the routing rule has no gateway: add a number that has one";
            ApiError::new(Code::FailedPrecondition, text)
        })?;
        return Ok((Some(rule), trunk));
    }
    let id = fields.text("gatewayId")?.filter(|id| !id.is_empty());
    let id = id.ok_or_else(|| wrong("routingRuleId", "or gatewayId is required"))?;
    let id = gateway_id(id)?;
    let trunk = catalog.outbound_trunk(&id);
    let trunk = trunk.ok_or_else(|| wrong("gatewayId", "is not the id of an outbound gateway"))?;
    Ok((None, trunk))
}

/// The gateway of one of the rule's numbers.
fn trunk_of<'a>(
    catalog: &'a Catalog,
    rule: &DispatchRule,
    from: &PhoneNumber,
) -> Result<Option<&'a OutboundTrunk>, ApiError> {
    let spelled = from.normalized();
    let mut own = rule.spec.scope.numbers.iter();
    if !own.any(|number| number.normalized() == spelled) {
        return Err(wrong(
            "sipCallFrom",
            format!("{spelled} is not a number of the routing rule"),
        ));
    }
    let trunks = rule.spec.scope.trunk_ids.iter();
    let mut trunks = trunks.filter_map(|id| catalog.outbound_trunk(id));
    let found = trunks.find(|trunk| {
        let mut numbers = trunk.spec.numbers.iter();
        numbers.any(|number| number.normalized() == spelled)
    });
    Ok(found.map(AsRef::as_ref))
}

/// The room in the request, or else the rule's, or else a new one.
fn room(
    fields: &Fields<'_>,
    rule: Option<&DispatchRule>,
    (from, to): (&str, &str),
) -> Result<String, ApiError> {
    if let Some(room) = fields
        .text("destinationRoomId")?
        .filter(|room| !room.is_empty())
    {
        return Ok(room.to_owned());
    }
    let suffix = IdSuffix::from_random(rand::random());
    let Some(rule) = rule else {
        return Ok([ROOM_PREFIX, suffix.as_str()].concat());
    };
    // The callee enters the room, and so takes the place of the caller.
    let attempt = Attempt {
        called: from,
        caller: to,
        source: std::net::Ipv4Addr::LOCALHOST.into(),
        pin: PinInput::NotAsked,
        authenticated: None,
        is_private: false,
        account: None,
    };
    let room = room_name(rule, &attempt, suffix).map_err(|error| wrong("sipCallTo", error))?;
    Ok(room.as_str().to_owned())
}

fn seconds(fields: &Fields<'_>, name: &str) -> Result<Option<Duration>, ApiError> {
    let seconds = fields.number(name, LONGEST_S)?;
    Ok(seconds.map(|seconds| Duration {
        seconds: i64::try_from(seconds).unwrap_or(i64::MAX),
        nanos: 0,
    }))
}

/// Checks the call's own settings, even if the rule's replace them.
fn check_own_settings(fields: &Fields<'_>) -> Result<(), ApiError> {
    for name in ["recordAudio", "hidePhoneNumber"] {
        fields.flag(name)?;
    }
    fields.word("includeHeaders", &INCLUDES)?;
    fields.map("headers")?;
    match fields.get("dtmf") {
        None | Some(Value::Bool(_) | Value::String(_)) => Ok(()),
        Some(_) => Err(wrong("dtmf", "must be true, false, or the digits to send")),
    }
}

/// Applies the rule's settings in place of the call's own.
fn apply_rule(request: &mut wire::CreateSipParticipantRequest, rule: &DispatchRule) {
    let options = rule.spec.options.as_deref().cloned().unwrap_or_default();
    let headers = options.headers.literal.iter();
    request.headers = headers
        .map(|(name, value)| (name.to_string(), value.to_string()))
        .collect();
    request.include_headers = included(options.headers.include);
    request.hide_phone_number = rule.spec.hide_phone_number;
    request.krisp_enabled = rule.spec.krisp_enabled;
    let id = rule.id.as_str().to_owned();
    request.participant_attributes = [("sip.ruleID".to_owned(), id)].into();
}

fn apply_own_settings(
    request: &mut wire::CreateSipParticipantRequest,
    fields: &Fields<'_>,
) -> Result<(), ApiError> {
    let headers = fields.map("headers")?.unwrap_or_default();
    request.headers = headers
        .into_iter()
        .map(|(name, value)| (name.into(), value.into()))
        .collect();
    let include = fields.word("includeHeaders", &INCLUDES)?;
    request.include_headers = included(include.unwrap_or_default());
    request.hide_phone_number = fields.flag("hidePhoneNumber")?.unwrap_or_default();
    // `true` asks for events about pressed keys, which do not exist.
    if let Some(Value::String(digits)) = fields.get("dtmf") {
        request.dtmf.clone_from(digits);
    }
    let encryption = fields.word("mediaEncryption", &[("enable", true), ("disable", false)])?;
    if encryption == Some(true) {
        let wanted = wire::SipMediaEncryption::SipMediaEncryptRequire;
        request.media_encryption = wanted.into();
    }
    Ok(())
}

fn included(include: IncludeHeaders) -> i32 {
    let option = match include {
        IncludeHeaders::None => wire::SipHeaderOptions::SipNoHeaders,
        IncludeHeaders::X => wire::SipHeaderOptions::SipXHeaders,
        IncludeHeaders::All => wire::SipHeaderOptions::SipAllHeaders,
    };
    option.into()
}
