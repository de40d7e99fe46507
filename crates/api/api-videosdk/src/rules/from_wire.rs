//! Requests for routing rules, and their conversion to an update.
//!
//! A routing rule is VideoSDK's view of a dispatch rule. A new rule is also read as a `RoutingRuleUpdate`.
//!
//! A field of type `Option<Option<_>>` is `None` if it is absent, and `Some(None)` if it is `null`. The error of a
//! `Deferred` field is only reported if the field is needed.

use std::collections::BTreeMap;

use serde::Deserialize;
use tandem_api_base::ApiError;
use tandem_catalog::{RoutingRuleUpdate, RuleSwitches};
use tandem_control_plane::Vault;
use tandem_model::{Pin, RoomName, RuleDirection, RuleKind, SealedPin};
use utoipa::ToSchema;

use super::{RoomPrefix, RoomType};
use crate::body::{Deferred, JsonObject, With, wrong};
use crate::values::{Addresses, Callers, Direction, IncludeHeaders, NonEmpty, Numbers};

#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct NewRoutingRule {
    #[schema(min_length = 1)]
    name: Box<str>,
    #[serde(rename = "type")]
    direction: Direction,
    #[schema(required, nullable = false)]
    phone_numbers: Option<Numbers>,
    /// The API key that calls are accounted to; the token's by default.
    #[schema(nullable = false, min_length = 1)]
    api_key: Option<Box<str>>,
}

/// Absent fields stay as they are.
#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
#[schema(min_properties = 1)]
pub(crate) struct RoutingRuleChange {
    /// Cannot be changed.
    #[serde(rename = "type")]
    #[schema(value_type = Option<Direction>, nullable = false)]
    direction: Deferred<Option<Direction>>,
    #[schema(nullable = false)]
    name: Option<NonEmpty>,
    /// An empty list leaves a rule that matches no call.
    #[schema(nullable = false)]
    phone_numbers: Option<Numbers>,
}

/// The optional settings of a routing rule.
#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct RuleSettings {
    /// The agent to dispatch; `null` removes it.
    agent_id: Option<Option<Box<str>>>,
    agent_metadata: Option<Option<JsonObject>>,
    /// Among equally specific rules, the one with the highest priority wins.
    #[schema(nullable = false, maximum = 65535)]
    priority: Option<u16>,
    #[schema(nullable = false)]
    room: Option<RoomChoice>,
    #[schema(nullable = false)]
    include_headers: Option<IncludeHeaders>,
    /// Only for outbound rules: headers to send.
    #[schema(nullable = false)]
    headers: Option<BTreeMap<Box<str>, Box<str>>>,
    /// Only for inbound rules: header names to attribute names.
    #[schema(nullable = false)]
    headers_to_attributes: Option<BTreeMap<Box<str>, Box<str>>>,
    #[schema(nullable = false)]
    allowed_numbers: Option<Callers>,
    #[schema(nullable = false)]
    allowed_ip_addresses: Option<Addresses>,
    #[schema(nullable = false)]
    tags: Option<Vec<Box<str>>>,
    #[schema(nullable = false)]
    recording: Option<bool>,
    /// Stored and returned, without effect. Dialled keys are only counted in the call record.
    #[schema(nullable = false)]
    dtmf: Option<bool>,
    #[schema(nullable = false)]
    noise_cancellation: Option<bool>,
    #[schema(nullable = false)]
    hide_phone_number: Option<bool>,
}

/// The room of a rule's calls. A change replaces it as a whole.
#[derive(Deserialize, ToSchema)]
pub(super) struct RoomChoice {
    /// Required for a static room, and not allowed for a dynamic one.
    #[schema(max_length = 256)]
    id: Option<Option<String>>,
    #[serde(rename = "type")]
    kind: RoomType,
    /// Only for a dynamic room; `blank` by default.
    #[schema(value_type = Option<RoomPrefix>)]
    prefix: Deferred<Option<Option<RoomPrefix>>>,
    pin: Option<Option<String>>,
}

/// Reads a new rule.
pub(super) fn creation(
    object: &JsonObject,
    vault: &Vault,
) -> Result<(RuleDirection, RoutingRuleUpdate), ApiError> {
    let new: NewRoutingRule = object.read()?;
    let Some(Numbers(numbers)) = new.phone_numbers else {
        return Err(wrong(
            "phoneNumbers",
            "is required: send an array of E.164 numbers",
        ));
    };
    let rule = RoutingRuleUpdate {
        name: Some(new.name),
        numbers: Some(numbers),
        api_key: new.api_key,
        ..object.read::<RuleSettings>()?.into_update(vault)?
    };
    Ok((new.direction.into(), rule))
}

/// Reads a change of a rule with this direction.
pub(super) fn change(
    object: &JsonObject,
    direction: RuleDirection,
    vault: &Vault,
) -> Result<RoutingRuleUpdate, ApiError> {
    let With::<RoutingRuleChange, RuleSettings>(change, settings) = object.read()?;
    let update = RoutingRuleUpdate {
        name: change.name.map(|name| name.0),
        numbers: change.phone_numbers.map(|numbers| numbers.0),
        ..settings.into_update(vault)?
    };
    if update == RoutingRuleUpdate::default() {
        return Err(ApiError::invalid("No editable fields provided"));
    }
    // A client may send back a rule that it has read, so the rule's own type is accepted.
    let wanted = change.direction.check("type")?;
    if wanted.is_some_and(|wanted| wanted != direction.into()) {
        return Err(wrong("type", "cannot be changed: create another rule"));
    }
    Ok(update)
}

impl RuleSettings {
    fn into_update(self, vault: &Vault) -> Result<RoutingRuleUpdate, ApiError> {
        Ok(RoutingRuleUpdate {
            name: None,
            numbers: None,
            room: self
                .room
                .map(|room| room.into_kind_and_pin(vault))
                .transpose()?,
            agent: self
                .agent_id
                .map(|agent| agent.filter(|name| !name.is_empty())),
            agent_metadata: self.agent_metadata.map(agent_metadata),
            include_headers: self.include_headers.map(Into::into),
            headers: self.headers,
            headers_to_attributes: self.headers_to_attributes,
            allowed_callers: self.allowed_numbers.map(|callers| callers.0),
            allowed_addresses: self.allowed_ip_addresses.map(|addresses| addresses.0),
            tags: self.tags,
            priority: self.priority,
            switches: RuleSwitches {
                recording: self.recording,
                dtmf: self.dtmf,
                noise_suppression: self.noise_cancellation,
                hide_phone_number: self.hide_phone_number,
            },
            api_key: None,
        })
    }
}

/// The metadata as it is stored: JSON, or an empty text for `null` and for an empty object.
fn agent_metadata(object: Option<JsonObject>) -> Box<str> {
    let object = object.filter(|object| !object.is_empty());
    object.map(JsonObject::into_json).unwrap_or_default().into()
}

impl RoomChoice {
    fn into_kind_and_pin(self, vault: &Vault) -> Result<(RuleKind, Option<SealedPin>), ApiError> {
        let id = self.id.flatten().filter(|id| !id.is_empty());
        let kind = match (self.kind, id) {
            (RoomType::Static, Some(id)) => RuleKind::Direct {
                room_name: RoomName::try_new(&id).map_err(|error| wrong("room.id", error))?,
            },
            (RoomType::Static, None) => {
                return Err(wrong("room.id", "is required for a static room"));
            }
            (RoomType::Dynamic, Some(_)) => {
                let text = "is not allowed for a dynamic room: use static, or leave it out";
                return Err(wrong("room.id", text));
            }
            (RoomType::Dynamic, None) => {
                let prefix = self.prefix.check("room.prefix")?.flatten();
                dynamic(prefix.unwrap_or(RoomPrefix::Blank))
            }
        };
        let pin = self.pin.flatten().as_deref().and_then(Pin::new);
        Ok((kind, pin.map(|pin| vault.seal_pin(&pin))))
    }
}

fn dynamic(prefix: RoomPrefix) -> RuleKind {
    let room_prefix = "".into();
    match prefix {
        RoomPrefix::Blank => RuleKind::Individual {
            room_prefix,
            no_randomness: false,
        },
        RoomPrefix::ParticipantNumber => RuleKind::Individual {
            room_prefix,
            no_randomness: true,
        },
        RoomPrefix::SipNumber => RuleKind::Callee {
            room_prefix,
            randomize: true,
        },
        RoomPrefix::Random => RuleKind::Random { room_prefix },
    }
}
