//! VideoSDK's older form of routing rules, under `sip/routing-rules`: `dispatch` contains room and agent.
//!
//! A request is rewritten to the newer form before it is read. It may therefore mix both forms, and errors have the newer
//! names of fields. A *gateway* is VideoSDK's name for a trunk.

use serde::{Deserialize, Serialize};
use serde_json::Value;
use tandem_api_base::ApiError;
use tandem_catalog::ProjectCatalog;
use tandem_model::{DispatchRule, RuleDirection, TrunkId};
use utoipa::ToSchema;

use super::Rules;
use super::from_wire::{RoomChoice, RuleSettings};
use super::to_wire::{RuleFields, RuleRoom};
use crate::body::{Body, JsonObject, With, wrong};
use crate::page::Page;
use crate::request::{Outcome, RestRequest};
use crate::values::{Direction, NonEmpty, Numbers};

/// The handlers of `sip/routing-rules`.
pub(crate) struct LegacyRules {
    rules: Rules,
}

impl LegacyRules {
    pub(crate) fn new(rules: Rules) -> Self {
        Self { rules }
    }

    /// A new rule gets the direction of its gateway.
    pub(crate) async fn create(
        &self,
        request: &RestRequest<'_>,
        body: Body<'_, With<NewLegacyRule, RuleSettings>>,
    ) -> Outcome<LegacyRule> {
        let read = || {
            let mut object = body.object()?;
            let direction = gateway_direction(&object, &self.rules.catalog())?;
            let direction = direction.ok_or_else(|| wrong("gatewayId", "is required"))?;
            object.override_with("type", Some(direction.name().into()));
            to_newer_form(object)
        };
        self.rules.create_as(request, read, LegacyRule::new).await
    }

    pub(crate) async fn list(&self, request: &RestRequest<'_>) -> Outcome<Page<LegacyRule>> {
        self.rules.list_as(request, LegacyRule::new)
    }

    pub(crate) async fn get(&self, request: &RestRequest<'_>) -> Outcome<LegacyRule> {
        self.rules.get_as(request, LegacyRule::new)
    }

    /// A `gatewayId` must exist, but changes nothing: the gateways of a rule follow from its numbers.
    pub(crate) async fn update(
        &self,
        request: &RestRequest<'_>,
        body: Body<'_, With<LegacyRuleChange, RuleSettings>>,
    ) -> Outcome<LegacyRule> {
        let read = || {
            let object = body.object()?;
            gateway_direction(&object, &self.rules.catalog())?;
            to_newer_form(object)
        };
        self.rules.update_as(request, read, LegacyRule::new).await
    }
}

#[derive(ToSchema)]
#[schema(rename_all = "camelCase")]
#[expect(
    dead_code,
    reason = "only describes the body, which is read in the newer form"
)]
pub(crate) struct NewLegacyRule {
    /// The rule gets the direction of this gateway.
    gateway_id: NonEmpty,
    name: NonEmpty,
    numbers: Numbers,
    #[schema(nullable = false)]
    dispatch: Option<DispatchChoice>,
}

/// Absent fields stay as they are.
#[derive(ToSchema)]
#[schema(min_properties = 1)]
#[expect(
    dead_code,
    reason = "only describes the body, which is read in the newer form"
)]
pub(crate) struct LegacyRuleChange {
    #[schema(nullable = false)]
    name: Option<NonEmpty>,
    #[schema(nullable = false)]
    numbers: Option<Numbers>,
    #[schema(nullable = false)]
    dispatch: Option<DispatchChoice>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct GatewayField {
    gateway_id: Option<String>,
}

/// The fields that have another name or place in the newer form.
#[derive(Deserialize)]
struct MovedFields {
    numbers: Option<Value>,
    dispatch: Option<DispatchChoice>,
}

#[derive(Default, Deserialize, ToSchema)]
struct DispatchChoice {
    #[schema(value_type = Option<RoomChoice>, nullable = false)]
    room: Option<Value>,
    #[schema(nullable = false)]
    agent: Option<AgentChoice>,
}

#[derive(Default, Deserialize, ToSchema)]
struct AgentChoice {
    #[schema(value_type = Option<String>)]
    id: Option<Value>,
    #[schema(value_type = Option<JsonObject>)]
    metadata: Option<Value>,
}

fn to_newer_form(mut object: JsonObject) -> Result<JsonObject, ApiError> {
    let moved: MovedFields = object.read()?;
    let dispatch = moved.dispatch.unwrap_or_default();
    let agent = dispatch.agent.unwrap_or_default();
    object.override_with("phoneNumbers", moved.numbers);
    object.override_with("room", dispatch.room);
    object.override_with("agentId", agent.id);
    object.override_with("agentMetadata", agent.metadata);
    Ok(object)
}

/// The direction of the gateway in `gatewayId`; `None` if the field is absent.
fn gateway_direction(
    object: &JsonObject,
    catalog: &ProjectCatalog,
) -> Result<Option<Direction>, ApiError> {
    let Some(text) = object.read::<GatewayField>()?.gateway_id else {
        return Ok(None);
    };
    match TrunkId::try_new(&text) {
        Ok(id) if catalog.inbound_trunk(&id).is_some() => Ok(Some(Direction::Inbound)),
        Ok(id) if catalog.outbound_trunk(&id).is_some() => Ok(Some(Direction::Outbound)),
        Ok(_) | Err(_) => Err(wrong(
            "gatewayId",
            format!("{text:?} is not the id of a gateway"),
        )),
    }
}

/// A routing rule with the fields of both forms.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct LegacyRule {
    #[serde(rename = "type")]
    direction: LegacyDirection,
    /// The first of the rule's gateways.
    #[schema(required)]
    gateway_id: Option<String>,
    dispatch: Dispatch,
    #[serde(flatten)]
    fields: RuleFields,
}

#[derive(Serialize, ToSchema)]
#[serde(rename_all = "UPPERCASE")]
enum LegacyDirection {
    Inbound,
    Outbound,
}

#[derive(Serialize, ToSchema)]
struct Dispatch {
    room: RuleRoom,
    agent: Option<Agent>,
}

#[derive(Serialize, ToSchema)]
struct Agent {
    #[serde(rename = "type")]
    kind: &'static str,
    id: String,
    metadata: JsonObject,
}

impl LegacyRule {
    fn new(rule: &DispatchRule, fields: RuleFields) -> Self {
        let agent = fields.agent_id.clone().map(|id| Agent {
            kind: "self",
            id,
            metadata: fields.agent_metadata.clone(),
        });
        Self {
            direction: match rule.direction() {
                RuleDirection::Inbound => LegacyDirection::Inbound,
                RuleDirection::Outbound => LegacyDirection::Outbound,
            },
            gateway_id: rule.spec.scope.trunk_ids.first().map(TrunkId::to_string),
            dispatch: Dispatch {
                room: fields.room.clone(),
                agent,
            },
            fields,
        }
    }
}
