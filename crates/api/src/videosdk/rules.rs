//! Routing rules.

use std::sync::Arc;

use serde_json::{Map, Value, json};
use tandem_model::{DispatchRule, DispatchRuleId, PhoneNumber};
use tandem_provisioning::{Command, Event, texts};

use super::fields::{object, wrong};
use super::legacy;
use super::page::Query;
use super::request::{Outcome, RestRequest};
use super::rule_from_wire::{DIRECTIONS, change, creation};
use super::rule_to_wire::{self, room_type, word};
use super::service::VideoSdk;
use crate::api::recorded_or_stored;
use crate::auth::Grant;
use crate::{ApiError, Code};

impl VideoSdk {
    pub(super) async fn create_routing_rule(&self, request: &RestRequest<'_>) -> Outcome {
        request.context.caller.check(Grant::SipAdmin)?;
        let object = self.rule_object(request, true)?;
        let (direction, rule) = creation(&object, self.api.plane.vault())?;
        if let Some(key) = rule.api_key.as_deref()
            && !self.keys.has(key)
        {
            return Err(wrong(
                "apiKey",
                "is not an API key of this cluster: leave it out to use the token's key",
            ));
        }
        let command = Command::CreateRoutingRule(direction, Box::new(rule));
        let receipt = self.api.execute(&request.context, command).await?;
        let rule = recorded_or_stored(&receipt, Event::dispatch_rule, None).ok_or_else(no_rule)?;
        Ok((self.rule_json(&rule, request), Some(receipt.revision)))
    }

    pub(super) fn list_routing_rules(&self, request: &RestRequest<'_>) -> Outcome {
        request.context.caller.check(Grant::SipAdmin)?;
        let page = request.query.page()?;
        let filter = Filter::read(&request.query);
        let catalog = self.api.plane.catalog();
        let rules = catalog.dispatch_rules().filter(|rule| filter.matches(rule));
        let page = page.select(rules, |rule| self.rule_json(rule, request));
        Ok((page, Some(catalog.revision())))
    }

    pub(super) fn get_routing_rule(&self, request: &RestRequest<'_>) -> Outcome {
        request.context.caller.check(Grant::SipAdmin)?;
        let catalog = self.api.plane.catalog();
        let rule = catalog
            .dispatch_rule(&rule_id(request.id)?)
            .ok_or_else(no_rule)?;
        Ok((self.rule_json(rule, request), Some(catalog.revision())))
    }

    pub(super) async fn update_routing_rule(&self, request: &RestRequest<'_>) -> Outcome {
        request.context.caller.check(Grant::SipAdmin)?;
        let id = rule_id(request.id)?;
        let stored = self.base_of(request).await?.dispatch_rule(&id).cloned();
        let stored = stored.ok_or_else(no_rule)?;
        let object = self.rule_object(request, false)?;
        // The direction of a rule never changes, so a concurrent change cannot invalidate the update.
        let update = change(&object, stored.direction(), self.api.plane.vault())?;
        let command = Command::UpdateRoutingRule(id.clone(), Box::new(update));
        let receipt = self.api.execute(&request.context, command).await?;
        let now = self.api.plane.catalog().dispatch_rule(&id).cloned();
        let rule = recorded_or_stored(&receipt, Event::dispatch_rule, now).ok_or_else(no_rule)?;
        Ok((self.rule_json(&rule, request), Some(receipt.revision)))
    }

    pub(super) async fn delete_routing_rule(&self, request: &RestRequest<'_>) -> Outcome {
        request.context.caller.check(Grant::SipAdmin)?;
        let command = Command::DeleteDispatchRule(rule_id(request.id)?);
        let receipt = self.api.execute(&request.context, command).await;
        let receipt = receipt.map_err(|error| match error.code == Code::NotFound {
            true => no_rule(),
            false => error,
        })?;
        let message = json!({"message": "Rule deleted successfully"});
        Ok((message, Some(receipt.revision)))
    }

    /// The warnings for a rule that was just written; `None` if it has been deleted since.
    pub(super) fn warn_about_rule(&self, id: &str) -> Option<Vec<String>> {
        let catalog = self.api.plane.catalog();
        Some(
            self.api
                .warn_about(catalog.dispatch_rule(&rule_id(id).ok()?)?),
        )
    }

    /// The rule in a request, in the newer form.
    fn rule_object(
        &self,
        request: &RestRequest<'_>,
        is_new: bool,
    ) -> Result<Map<String, Value>, ApiError> {
        let object = object(request.body)?;
        match request.is_legacy {
            true => legacy::from_legacy(object, &self.api.plane.catalog(), is_new),
            false => Ok(object),
        }
    }

    fn rule_json(&self, rule: &DispatchRule, request: &RestRequest<'_>) -> Value {
        let value = rule_to_wire::rule(rule, self.api.plane.vault(), request.context.caller.key());
        match request.is_legacy {
            true => legacy::to_legacy(value, rule),
            false => value,
        }
    }
}

/// Filters a list of rules.
struct Filter<'a> {
    search: Option<String>,
    direction: Option<&'a str>,
    ids: Vec<&'a str>,
    gateway: Option<&'a str>,
    room_types: Vec<&'a str>,
}

impl<'a> Filter<'a> {
    fn read(query: &'a Query) -> Self {
        Self {
            search: query.search(),
            direction: query.get("type"),
            // The older form names this parameter `id`.
            ids: [query.words("ruleIds"), query.words("id")].concat(),
            gateway: query.get("gatewayId"),
            room_types: query.words("roomType"),
        }
    }

    fn matches(&self, rule: &Arc<DispatchRule>) -> bool {
        let search = self.search.as_deref();
        let has = |text: &str| search.is_none_or(|wanted| text.to_lowercase().contains(wanted));
        let mut numbers = rule.spec.scope.numbers.iter().map(PhoneNumber::as_str);
        let direction = word(&DIRECTIONS, rule.direction());
        let mut trunks = rule.spec.scope.trunk_ids.iter();
        self.direction
            .is_none_or(|wanted| wanted.eq_ignore_ascii_case(direction))
            && (self.ids.is_empty() || self.ids.contains(&rule.id.as_str()))
            && self
                .gateway
                .is_none_or(|wanted| trunks.any(|id| id.as_str() == wanted))
            && (self.room_types.is_empty() || self.room_types.contains(&room_type(rule)))
            && (has(&rule.spec.name) || numbers.any(has))
    }
}

fn rule_id(text: &str) -> Result<DispatchRuleId, ApiError> {
    DispatchRuleId::try_new(text).map_err(|_| no_rule())
}

fn no_rule() -> ApiError {
    ApiError::new(Code::NotFound, texts::ROUTING_RULE_NOT_FOUND)
}
