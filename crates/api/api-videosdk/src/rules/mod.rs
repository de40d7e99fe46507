//! Routing rules: VideoSDK's view of dispatch rules. The handlers serve both the newer form and that of `legacy.rs`.

pub(crate) mod from_wire;
pub(crate) mod legacy;
pub(crate) mod to_wire;

use std::collections::BTreeSet;
use std::sync::Arc;

use self::from_wire::{NewRoutingRule, RoutingRuleChange, RuleSettings};
use self::to_wire::{RoutingRule, RuleFields};
use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;
use tandem_api_base::auth::Grant;
use tandem_api_base::commands::{Commands, created};
use tandem_api_base::{Answer, ApiError, Code, Handles};
use tandem_catalog::{Command, Event, NamedKind, Object, ObjectId, ProjectCatalog, texts};
use tandem_control_plane::ControlPlane;
use tandem_model::{ApiKeyId, DispatchRule, DispatchRuleId, PhoneNumber, RuleKind};
use utoipa::{IntoParams, ToSchema};

use crate::answer::Message;
use crate::auth::VideoSdkKeys;
use crate::body::{Body, JsonObject, With, wrong};
use crate::page::{Page, Query};
use crate::request::{Outcome, RestRequest};
use crate::values::Direction;

/// Completes the response in the newer or the older form.
type Form<T> = fn(&DispatchRule, RuleFields) -> T;

/// The handlers of `sip/routing-rule`.
#[derive(Clone)]
pub(crate) struct Rules {
    plane: ControlPlane,
    commands: Commands,
    keys: VideoSdkKeys,
}

impl Rules {
    pub(super) fn new(handles: &Handles, keys: VideoSdkKeys) -> Self {
        Self {
            plane: handles.plane.clone(),
            commands: handles.commands.clone(),
            keys,
        }
    }

    pub(super) async fn create(
        &self,
        request: &RestRequest<'_>,
        body: Body<'_, With<NewRoutingRule, RuleSettings>>,
    ) -> Outcome<RoutingRule> {
        self.create_as(request, || body.object(), RoutingRule::new)
            .await
    }

    pub(super) async fn list(&self, request: &RestRequest<'_>) -> Outcome<Page<RoutingRule>> {
        self.list_as(request, RoutingRule::new)
    }

    pub(super) async fn get(&self, request: &RestRequest<'_>) -> Outcome<RoutingRule> {
        self.get_as(request, RoutingRule::new)
    }

    pub(super) async fn update(
        &self,
        request: &RestRequest<'_>,
        body: Body<'_, With<RoutingRuleChange, RuleSettings>>,
    ) -> Outcome<RoutingRule> {
        self.update_as(request, || body.object(), RoutingRule::new)
            .await
    }

    pub(super) async fn delete(&self, request: &RestRequest<'_>) -> Outcome<Message> {
        request.context.caller.check(Grant::SipAdmin)?;
        let command = Command::DeleteDispatchRule(rule_id(&request.id)?);
        let receipt = match self.commands.execute(request.context, command).await {
            // The command is shared with LiveKit's API, so its error has LiveKit's text, which is replaced here.
            Err(error) if error.code == Code::NotFound => return Err(no_rule()),
            receipt => receipt?,
        };
        let message = "Rule deleted successfully";
        Ok(Answer::at(receipt.revision, Message { message }))
    }

    /// `read` returns the body in the newer form.
    async fn create_as<T>(
        &self,
        request: &RestRequest<'_>,
        read: impl FnOnce() -> Result<JsonObject, ApiError>,
        form: Form<T>,
    ) -> Outcome<T> {
        request.context.caller.check(Grant::SipAdmin)?;
        let (direction, rule) = from_wire::creation(&read()?, self.plane.vault())?;
        if let Some(key) = rule.api_key.as_deref()
            && !(ApiKeyId::project_of(key) == self.plane.project() && self.keys.has(key))
        {
            return Err(wrong(
                "apiKey",
                "is not an API key of this cluster: leave it out to use the token's key",
            ));
        }
        let command = Command::CreateRoutingRule(direction, Box::new(rule));
        let receipt = self.commands.execute(request.context, command).await?;
        let rule = created(&receipt, Event::dispatch_rule).ok_or_else(no_rule)?;
        Ok(Answer::at(
            receipt.revision,
            self.show(request, &rule, form),
        ))
    }

    fn list_as<T>(&self, request: &RestRequest<'_>, form: Form<T>) -> Outcome<Page<T>> {
        request.context.caller.check(Grant::SipRead)?;
        let page = request.query.page()?;
        let filter = RuleFilter::read(&request.query);
        let catalog = self.catalog();
        let show = |rule: &Arc<DispatchRule>| self.show(request, rule, form);
        let matches = |rule: &&Arc<DispatchRule>| filter.matches(rule);
        let page = match filter.candidates(&catalog) {
            Some(rules) => page.select(rules.iter().filter(matches), show),
            None => {
                let rules = catalog.dispatch_rules();
                let total = filter.selects_all().then(|| rules.len());
                page.select_of(total, rules.filter(matches), show)
            }
        };
        Ok(Answer::at(catalog.revision(), page))
    }

    fn get_as<T>(&self, request: &RestRequest<'_>, form: Form<T>) -> Outcome<T> {
        request.context.caller.check(Grant::SipRead)?;
        let catalog = self.catalog();
        let rule = catalog
            .dispatch_rule(&rule_id(&request.id)?)
            .ok_or_else(no_rule)?;
        Ok(Answer::at(
            catalog.revision(),
            self.show(request, rule, form),
        ))
    }

    /// `read` returns the body in the newer form.
    async fn update_as<T>(
        &self,
        request: &RestRequest<'_>,
        read: impl FnOnce() -> Result<JsonObject, ApiError>,
        form: Form<T>,
    ) -> Outcome<T> {
        request.context.caller.check(Grant::SipAdmin)?;
        let id = rule_id(&request.id)?;
        let stored = request.base(&self.plane).await?.dispatch_rule(&id).cloned();
        let stored = stored.ok_or_else(no_rule)?;
        // The direction of a rule never changes, so a concurrent change cannot invalidate the update.
        let update = from_wire::change(&read()?, stored.direction(), self.plane.vault())?;
        let command = Command::UpdateRoutingRule(id.clone(), Box::new(update));
        let receipt = self.commands.execute(request.context, command).await?;
        let rule = self
            .commands
            .updated(
                request.context,
                &receipt,
                ObjectId::DispatchRule(id),
                Event::dispatch_rule,
            )
            .await?
            .ok_or_else(no_rule)?;
        Ok(Answer::at(
            receipt.revision,
            self.show(request, &rule, form),
        ))
    }

    fn show<T>(&self, request: &RestRequest<'_>, rule: &DispatchRule, form: Form<T>) -> T {
        let caller = &request.context.caller;
        let shows_pin = caller.check(Grant::SipAdmin).is_ok();
        let vault = shows_pin.then(|| self.plane.vault());
        form(rule, RuleFields::new(rule, vault, caller.key()))
    }

    fn catalog(&self) -> Arc<ProjectCatalog> {
        self.plane.catalog()
    }
}

/// All calls of a rule enter one static room, or the name of a dynamic room is made for each call.
#[derive(Clone, Copy, Serialize, Deserialize, ToSchema, IntoStaticStr)]
#[serde(rename_all = "lowercase")]
#[strum(serialize_all = "kebab-case")]
enum RoomType {
    Static,
    Dynamic,
}

impl RoomType {
    fn of(rule: &DispatchRule) -> Self {
        match &rule.spec.kind {
            RuleKind::Direct { .. } => Self::Static,
            RuleKind::Individual { .. } | RuleKind::Callee { .. } | RuleKind::Random { .. } => {
                Self::Dynamic
            }
        }
    }

    /// The keyword, for comparisons with query parameters.
    fn name(self) -> &'static str {
        self.into()
    }
}

/// The source of a dynamic room's name.
#[derive(Clone, Copy, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
enum RoomPrefix {
    /// The caller's number and a random suffix.
    Blank,
    /// The caller's number alone.
    ParticipantNumber,
    /// The called number and a random suffix.
    SipNumber,
    /// No number.
    Random,
}

#[derive(IntoParams)]
#[into_params(parameter_in = Query, rename_all = "camelCase")]
pub(crate) struct RuleFilter<'a> {
    /// A part of the name or of a number, in any case.
    search: Option<String>,
    #[param(rename = "type")]
    direction: Option<&'a str>,
    /// Separated by commas.
    #[param(value_type = Option<String>)]
    rule_ids: Vec<&'a str>,
    /// The older name of `ruleIds`.
    #[param(value_type = Option<String>)]
    id: Vec<&'a str>,
    gateway_id: Option<&'a str>,
    /// Separated by commas.
    #[param(value_type = Option<String>)]
    room_type: Vec<&'a str>,
}

impl<'a> RuleFilter<'a> {
    fn read(query: &'a Query) -> Self {
        Self {
            search: query.search(),
            direction: query.get("type"),
            rule_ids: query.words("ruleIds"),
            id: query.words("id"),
            gateway_id: query.get("gatewayId"),
            room_type: query.words("roomType"),
        }
    }

    fn selects_all(&self) -> bool {
        let Self {
            search,
            direction,
            rule_ids,
            id,
            gateway_id,
            room_type,
        } = self;
        search.is_none()
            && direction.or(*gateway_id).is_none()
            && [rule_ids, id, room_type]
                .iter()
                .all(|words| words.is_empty())
    }

    /// The rules that may match, by ascending ID; `None` if no index finds them.
    fn candidates(&self, catalog: &ProjectCatalog) -> Option<Vec<Arc<DispatchRule>>> {
        let ids = BTreeSet::from_iter(self.rule_ids.iter().chain(&self.id));
        if ids.is_empty() {
            return Some(
                catalog
                    .users_of(self.gateway_id?)
                    .filter_map(Object::into_rule)
                    .collect(),
            );
        }
        let rule = |id: &&str| catalog.with_id(NamedKind::DispatchRule, id)?.into_rule();
        Some(ids.into_iter().filter_map(rule).collect())
    }

    fn matches(&self, rule: &DispatchRule) -> bool {
        let search = self.search.as_deref();
        let has = |text: &str| search.is_none_or(|wanted| text.to_lowercase().contains(wanted));
        let mut numbers = rule.spec.scope.numbers.iter().map(PhoneNumber::as_str);
        let direction = Direction::from(rule.direction()).name();
        let mut trunks = rule.spec.scope.trunk_ids.iter();
        self.direction
            .is_none_or(|wanted| wanted.eq_ignore_ascii_case(direction))
            && [&self.rule_ids, &self.id]
                .iter()
                .all(|ids| ids.is_empty() || ids.contains(&rule.id.as_str()))
            && self
                .gateway_id
                .is_none_or(|wanted| trunks.any(|id| id.as_str() == wanted))
            && (self.room_type.is_empty() || self.room_type.contains(&RoomType::of(rule).name()))
            && (has(&rule.spec.name) || numbers.any(has))
    }
}

fn rule_id(text: &str) -> Result<DispatchRuleId, ApiError> {
    DispatchRuleId::try_new(text).map_err(|_| no_rule())
}

fn no_rule() -> ApiError {
    ApiError::new(Code::NotFound, texts::ROUTING_RULE_NOT_FOUND)
}
