//! The hypothetical call of `ExplainPlacement`.
//!
//! To *place* a call here is to choose its gateway. Its *residency* is the set of regions that no part of the call may
//! leave.

use std::fmt::Display;

use tandem_api_base::context::Context;
use tandem_api_base::{ApiError, Code};
use tandem_api_calls::{CallService, DryRun, attempts_to_wire};
use tandem_catalog::ProjectCatalog;
use tandem_dispatch::placement::{Placed, PlacementRequest, Unplaced, place_inbound};
use tandem_dispatch::residency;
use tandem_membership::nodes::Nodes;
use tandem_model::{
    AgentDispatch, CallId, CountryCode, DispatchRule, DispatchRuleId, InboundTrunk, ReasonCode,
    Region, Residency, RuleDirection, TrunkId,
};
use tandem_outbound::plan::{Attempt, first_attempt};
use tandem_wire::admin as wire;

/// A call that is only described, and never made.
pub(super) struct ExplainedCall {
    /// Its gateway, or its refusal.
    pub(super) placed: Placed,
    pub(super) residency: Residency,
    pub(super) agent: Option<AgentDispatch>,
    /// The plan of an outbound call.
    pub(super) attempts: Vec<wire::PlannedAttempt>,
}

impl ExplainedCall {
    /// Reads a request, and places its call. Errors name the wrong field.
    pub(super) fn new(
        request: &wire::ExplainPlacementRequest,
        context: &Context,
        catalog: &ProjectCatalog,
        nodes: &Nodes,
        calls: &CallService,
    ) -> Result<Self, ApiError> {
        let country = optional("country", &request.country, CountryCode::try_new)?;
        let project = catalog.project_id();
        let id = optional("call_id", &request.call_id, |id| CallId::try_new(id))?
            .filter(|id| id.project() == project)
            .unwrap_or_else(|| CallId::from_random(rand::random()).in_project(project));
        let region = optional("region", &request.region, Region::try_new)?;
        let rule = rule(&request.rule_id, catalog)?;
        let agent = agent(&request.agent_name, rule);
        let trunk = trunk(&request.trunk_id, catalog)?;
        let inbound = trunk.as_ref().and_then(|id| catalog.inbound_trunk(id));
        if inbound.is_none() && rule.is_none() {
            let run = DryRun {
                call: Some(id),
                trunk,
                to: &request.to,
                from: &request.from,
                country,
                region,
            };
            return Ok(Self::from_plan(&calls.plan(context, run)?, agent, catalog));
        }
        if trunk.is_some() && inbound.is_none() {
            return Err(wrong(
                "rule_id",
                "the trunk is outbound: leave out the rule",
            ));
        }
        for (field, text) in [
            ("country", &request.country),
            ("to", &request.to),
            ("from", &request.from),
        ] {
            if !text.is_empty() {
                return Err(wrong(
                    field,
                    format!("the call is inbound: leave out the {field}"),
                ));
            }
        }
        let inbound = inbound
            .map(|trunk| &**trunk)
            .or_else(|| only_trunk(rule?, catalog));
        let Some(residency) = residency::of_inbound(inbound, rule) else {
            let text = "the regions of the trunk and of the rule have none in common";
            return Ok(Self::refused(ReasonCode::OutsideRegions, text));
        };
        let wanted = PlacementRequest {
            trunk: None,
            country: None,
            region: region.as_ref(),
            residency: &residency,
            source_ip: None,
            room_gateway: None,
            call: id.as_str(),
        };
        Ok(Self {
            placed: place_inbound(&wanted, &nodes.gateways(), &nodes.here()),
            residency,
            agent,
            attempts: Vec::new(),
        })
    }

    fn from_plan(plan: &[Attempt], agent: Option<AgentDispatch>, catalog: &ProjectCatalog) -> Self {
        let Some(first) = first_attempt(plan) else {
            return Self::refused(ReasonCode::NoOutboundTrunk, "the route set has no trunk");
        };
        let mut placed = first.placed.clone();
        if let Some(obstacle) = &first.obstacle {
            let refusal = obstacle.refusal();
            placed.outcome = Err(Unplaced {
                reason: refusal.reason,
                text: refusal.text.clone(),
            });
        }
        Self {
            placed,
            residency: first.request.residency.clone(),
            agent,
            attempts: attempts_to_wire(plan, catalog),
        }
    }

    fn refused(reason: ReasonCode, text: &str) -> Self {
        let text = text.to_owned();
        Self {
            placed: Placed {
                outcome: Err(Unplaced { reason, text }),
                steps: Vec::new(),
            },
            residency: Residency::ANYWHERE,
            agent: None,
            attempts: Vec::new(),
        }
    }
}

fn trunk(id: &str, catalog: &ProjectCatalog) -> Result<Option<TrunkId>, ApiError> {
    match optional("trunk_id", id, |id| TrunkId::try_new(id))? {
        Some(id) if catalog.inbound_trunk(&id).is_none() && catalog.first_trunk(&id).is_none() => {
            Err(unknown("trunk_id", id.as_str(), "a trunk"))
        }
        id => Ok(id),
    }
}

fn rule<'a>(id: &str, catalog: &'a ProjectCatalog) -> Result<Option<&'a DispatchRule>, ApiError> {
    let Some(id) = optional("rule_id", id, |id| DispatchRuleId::try_new(id))? else {
        return Ok(None);
    };
    match catalog.dispatch_rule(&id) {
        Some(rule) if rule.direction() == RuleDirection::Inbound => Ok(Some(&**rule)),
        Some(_) | None => Err(unknown("rule_id", id.as_str(), "a rule for inbound calls")),
    }
}

/// The trunk of every call that a rule takes, if the rule names only one.
fn only_trunk<'a>(rule: &DispatchRule, catalog: &'a ProjectCatalog) -> Option<&'a InboundTrunk> {
    let [id] = rule.spec.scope.trunk_ids.as_slice() else {
        return None;
    };
    catalog.inbound_trunk(id).map(|trunk| &**trunk)
}

/// The agent with this name, or else the first one of the rule.
fn agent(name: &str, rule: Option<&DispatchRule>) -> Option<AgentDispatch> {
    if name.is_empty() {
        return rule?.spec.room.config.as_ref()?.agents.first().cloned();
    }
    Some(AgentDispatch {
        agent_name: name.into(),
        ..AgentDispatch::default()
    })
}

/// Reads a field that may be empty.
fn optional<T, E: Display>(
    field: &'static str,
    text: &str,
    parse: impl FnOnce(&str) -> Result<T, E>,
) -> Result<Option<T>, ApiError> {
    if text.is_empty() {
        return Ok(None);
    }
    parse(text).map(Some).map_err(|error| wrong(field, error))
}

fn wrong(field: &'static str, error: impl Display) -> ApiError {
    ApiError::invalid(format!("{field}: {error}")).with("field", field)
}

fn unknown(field: &'static str, id: &str, kind: &str) -> ApiError {
    let text = format!("{field} is {id:?}: write the id of {kind}");
    ApiError::new(Code::NotFound, text).with("field", field)
}
