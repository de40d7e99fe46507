//! Requests for calls, and the conversion of a new call to LiveKit's request.
//!
//! A routing rule is a dispatch rule, and a gateway is a trunk. A call names either an outbound rule, which then
//! supplies the trunk and most settings, or a trunk. Read `routed_call` first.

use std::collections::BTreeMap;

use serde::Deserialize;
use serde_json::Value;
use tandem_api_base::{ApiError, Code};
use tandem_catalog::ProjectCatalog;
use tandem_dispatch::{Attempt, PinInput, has_unique_room, room_name};
use tandem_model::{
    DispatchRule, DispatchRuleId, IdSuffix, OutboundTrunk, PhoneNumber, RoomName, RuleDirection,
    attribute,
};
use tandem_rooms::Cluster;
use tandem_wire::livekit as wire;
use tandem_wire::well_known::Duration;
use utoipa::openapi::RefOr;
use utoipa::openapi::schema::{Object, Schema, SchemaType, Type};
use utoipa::{PartialSchema, ToSchema};

use crate::body::{Deferred, JsonObject, wrong};
use crate::gateways::gateway_id;
use crate::values::{Encryption, IncludeHeaders};

/// The longest ringing timeout and call duration.
const MAX_SECONDS: i64 = 24 * 60 * 60;
/// The prefix of the room name if neither the request nor a rule names a room.
const ROOM_PREFIX: &str = "sip-";

/// Needs `routingRuleId` or `gatewayId`.
#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct NewCall {
    #[schema(min_length = 1)]
    sip_call_to: String,
    /// Required with `routingRuleId`; otherwise the gateway's first number by default.
    #[schema(nullable = false)]
    sip_call_from: Option<String>,
    #[schema(nullable = false)]
    routing_rule_id: Option<String>,
    /// Ignored with `routingRuleId`.
    #[schema(value_type = Option<String>, nullable = false)]
    gateway_id: Deferred<Option<String>>,
}

/// The optional settings of a new call.
///
/// With a routing rule, `recordAudio`, `hidePhoneNumber`, `includeHeaders`, `headers`, `dtmf` and `mediaEncryption` have no effect.
#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct CallSettings {
    /// The rule's room by default, or else a new one.
    #[schema(nullable = false)]
    destination_room_id: Option<String>,
    #[schema(nullable = false)]
    wait_until_answered: Option<bool>,
    #[schema(nullable = false)]
    ringing_timeout: Option<Seconds>,
    #[schema(nullable = false)]
    max_call_duration: Option<Seconds>,
    #[schema(nullable = false)]
    participant: Option<Participant>,
    #[schema(nullable = false)]
    metadata: Option<JsonObject>,
    #[schema(nullable = false)]
    record_audio: Option<bool>,
    #[schema(nullable = false)]
    hide_phone_number: Option<bool>,
    #[schema(nullable = false)]
    include_headers: Option<IncludeHeaders>,
    #[schema(nullable = false)]
    headers: Option<BTreeMap<String, String>>,
    #[schema(nullable = false)]
    dtmf: Option<Dtmf>,
    #[schema(value_type = Option<Encryption>, nullable = false)]
    media_encryption: Deferred<Option<Encryption>>,
}

/// The callee in the room.
#[derive(Default, Deserialize, ToSchema)]
struct Participant {
    #[schema(nullable = false)]
    id: Option<String>,
    #[schema(nullable = false)]
    name: Option<String>,
}

#[derive(Clone, Copy, Deserialize)]
#[serde(try_from = "Value")]
struct Seconds(Duration);

impl TryFrom<Value> for Seconds {
    type Error = String;

    fn try_from(value: Value) -> Result<Self, String> {
        match value.as_i64() {
            Some(seconds @ 0..=MAX_SECONDS) => Ok(Self(Duration { seconds, nanos: 0 })),
            _ => Err(format!("must be a whole number from 0 to {MAX_SECONDS}")),
        }
    }
}

impl PartialSchema for Seconds {
    fn schema() -> RefOr<Schema> {
        let integer = Object::builder().schema_type(Type::Integer);
        integer.minimum(Some(0)).maximum(Some(MAX_SECONDS)).into()
    }
}

impl ToSchema for Seconds {}

/// The digits to send.
#[derive(Default, Deserialize)]
#[serde(try_from = "Value")]
struct Dtmf(String);

impl TryFrom<Value> for Dtmf {
    type Error = &'static str;

    fn try_from(value: Value) -> Result<Self, Self::Error> {
        match value {
            Value::String(digits) => Ok(Self(digits)),
            // `true` asks for events about pressed keys, which do not exist.
            Value::Bool(_) => Ok(Self::default()),
            Value::Null | Value::Number(_) | Value::Array(_) | Value::Object(_) => {
                Err("must be true, false, or the digits to send")
            }
        }
    }
}

impl PartialSchema for Dtmf {
    fn schema() -> RefOr<Schema> {
        let types = SchemaType::from_iter([Type::Boolean, Type::String]);
        Object::builder().schema_type(types).into()
    }
}

impl ToSchema for Dtmf {}

#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct CallName {
    #[schema(min_length = 1)]
    pub(super) call_id: String,
}

#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct CallTransfer {
    #[schema(min_length = 1)]
    pub(super) transfer_to: String,
    #[schema(nullable = false)]
    pub(super) play_dialtone: Option<bool>,
}

#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct RoomSwitch {
    /// An active room.
    #[schema(min_length = 1)]
    pub(super) room_id: String,
}

/// A call to place, and its routing rule.
pub(super) struct RoutedCall {
    pub(super) request: wire::CreateSipParticipantRequest,
    pub(super) rule: Option<DispatchRuleId>,
}

/// Reads a new call, and finds its routing rule or gateway.
pub(super) fn routed_call(
    object: &JsonObject,
    catalog: &ProjectCatalog,
    rooms: &Cluster,
) -> Result<RoutedCall, ApiError> {
    let new: NewCall = object.read()?;
    let to = new.sip_call_to.as_str();
    PhoneNumber::read(to).map_err(|fault| wrong("sipCallTo", fault))?;
    let from = new.sip_call_from.as_deref().filter(|from| !from.is_empty());
    let (rule, trunk) = route(new.routing_rule_id, new.gateway_id, catalog, from)?;
    let from = match from {
        Some(from) => from,
        None if rule.is_some() => {
            return Err(wrong("sipCallFrom", "is required with routingRuleId"));
        }
        None => trunk.spec.numbers.first().map_or("", PhoneNumber::as_str),
    };
    let mut settings: CallSettings = object.read()?;
    let room_name = match settings.destination_room_id.take() {
        Some(room) if !room.is_empty() => room,
        _ => default_room(rule, from, to, rooms)?,
    };
    let participant = settings.participant.take().unwrap_or_default();
    let metadata = settings.metadata.take().map(JsonObject::into_json);
    let mut request = wire::CreateSipParticipantRequest {
        sip_trunk_id: trunk.id.to_string(),
        sip_call_to: to.to_owned(),
        sip_number: from.to_owned(),
        room_name,
        wait_until_answered: settings.wait_until_answered.unwrap_or_default(),
        ringing_timeout: settings.ringing_timeout.map(|seconds| seconds.0),
        max_call_duration: settings.max_call_duration.map(|seconds| seconds.0),
        participant_identity: participant.id.unwrap_or_default(),
        participant_name: participant.name.unwrap_or_default(),
        participant_metadata: metadata.unwrap_or_default(),
        ..wire::CreateSipParticipantRequest::default()
    };
    match rule {
        Some(rule) => apply_rule(&mut request, rule),
        None => apply_own_settings(&mut request, settings)?,
    }
    let trunk_options = trunk.spec.options.as_ref();
    request.krisp_enabled |= trunk_options.is_some_and(|options| options.noise_suppression);
    Ok(RoutedCall {
        request,
        rule: rule.map(|rule| rule.id.clone()),
    })
}

/// Finds the rule and the trunk of a call. With a rule, the trunk is the one that has the calling number `from`, and
/// `gateway` is ignored.
fn route<'a>(
    rule_id: Option<String>,
    gateway: Deferred<Option<String>>,
    catalog: &'a ProjectCatalog,
    from: Option<&str>,
) -> Result<(Option<&'a DispatchRule>, &'a OutboundTrunk), ApiError> {
    if let Some(id) = rule_id.filter(|id| !id.is_empty()) {
        let id = DispatchRuleId::try_new(&id).ok();
        let rule = id.and_then(|id| catalog.dispatch_rule(&id));
        let rule = rule.filter(|rule| rule.direction() == RuleDirection::Outbound);
        let rule = rule
            .ok_or_else(|| wrong("routingRuleId", "is not the id of an outbound routing rule"))?;
        let mut trunks = rule.spec.scope.trunk_ids.iter();
        let trunk = match from {
            Some(from) => trunk_of(catalog, rule, &PhoneNumber::from_checked(from))?,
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
    let id = gateway.check("gatewayId")?.filter(|id| !id.is_empty());
    let id = id.ok_or_else(|| wrong("routingRuleId", "or gatewayId is required"))?;
    let id = gateway_id(&id)?;
    let trunk = catalog.outbound_trunk(&id);
    let trunk = trunk.ok_or_else(|| wrong("gatewayId", "is not the id of an outbound gateway"))?;
    Ok((None, trunk))
}

/// The rule's trunk that has the number `from`. Fails if `from` is not a number of the rule.
fn trunk_of<'a>(
    catalog: &'a ProjectCatalog,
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
    let mut trunks = rule
        .spec
        .scope
        .trunk_ids
        .iter()
        .filter_map(|id| catalog.outbound_trunk(id));
    let found = trunks.find(|trunk| {
        trunk
            .spec
            .numbers
            .iter()
            .any(|number| number.normalized() == spelled)
    });
    Ok(found.map(AsRef::as_ref))
}

/// The rule's room, or a new one for a call without a rule.
fn default_room(
    rule: Option<&DispatchRule>,
    from: &str,
    to: &str,
    rooms: &Cluster,
) -> Result<String, ApiError> {
    let draw_suffix = || IdSuffix::from_random(rand::random());
    let Some(rule) = rule else {
        let draw = || [ROOM_PREFIX, draw_suffix().as_str()].concat();
        return Ok(rooms.draw_local(draw, |name| RoomName::try_new(name).ok()));
    };
    // Rules name a room as for an inbound call, after the party that enters it. Here the callee enters, so the two
    // numbers are swapped.
    let attempt = Attempt {
        called: from,
        caller: to,
        source: std::net::Ipv4Addr::LOCALHOST.into(),
        pin: PinInput::NotAsked,
        authenticated: None,
        is_private: false,
        account: None,
    };
    let suffix = if has_unique_room(rule) {
        rooms.draw_local(draw_suffix, |suffix| {
            room_name(rule, &attempt, *suffix).ok()
        })
    } else {
        draw_suffix()
    };
    let room = room_name(rule, &attempt, suffix).map_err(|error| wrong("sipCallTo", error))?;
    Ok(room.as_str().to_owned())
}

/// Applies the rule's settings in place of the call's own.
fn apply_rule(request: &mut wire::CreateSipParticipantRequest, rule: &DispatchRule) {
    let options = rule.spec.options.as_deref().cloned().unwrap_or_default();
    let headers = options.headers.literal.iter();
    request.headers = headers
        .map(|(name, value)| (name.to_string(), value.to_string()))
        .collect();
    request.include_headers = included(options.headers.include.into());
    request.hide_phone_number = rule.spec.hide_phone_number;
    request.krisp_enabled = rule.spec.krisp_enabled;
    let id = rule.id.as_str().to_owned();
    request.participant_attributes = [(attribute::RULE_ID.to_owned(), id)].into();
    if options.recording {
        record(request);
    }
}

fn apply_own_settings(
    request: &mut wire::CreateSipParticipantRequest,
    settings: CallSettings,
) -> Result<(), ApiError> {
    request.headers = settings.headers.unwrap_or_default();
    request.include_headers = included(settings.include_headers.unwrap_or(IncludeHeaders::None));
    request.hide_phone_number = settings.hide_phone_number.unwrap_or_default();
    request.dtmf = settings.dtmf.unwrap_or_default().0;
    // `enable` means that encryption is required, as it does for a gateway.
    if settings.media_encryption.check("mediaEncryption")? == Some(Encryption::Enable) {
        request.media_encryption = wire::SipMediaEncryption::SipMediaEncryptRequire.into();
    }
    if settings.record_audio.unwrap_or_default() {
        record(request);
    }
    Ok(())
}

fn record(request: &mut wire::CreateSipParticipantRequest) {
    let attributes = &mut request.participant_attributes;
    attributes.insert(attribute::RECORDING.to_owned(), "true".to_owned());
}

fn included(include: IncludeHeaders) -> i32 {
    let option = match include {
        IncludeHeaders::None => wire::SipHeaderOptions::SipNoHeaders,
        IncludeHeaders::SipXHeaders => wire::SipHeaderOptions::SipXHeaders,
        IncludeHeaders::All => wire::SipHeaderOptions::SipAllHeaders,
    };
    option.into()
}
