//! The hypothetical call of `ExplainPlacement`.
//!
//! To *place* a call here is to choose its gateway. Its *residency* is the set of regions that no part of the call may
//! leave.

use std::fmt::Display;
use std::net::IpAddr;

use tandem_api_base::{ApiError, Code};
use tandem_catalog::ProjectCatalog;
use tandem_dispatch::placement::{Placed, PlacementRequest, Unplaced, place_inbound};
use tandem_dispatch::residency;
use tandem_dispatch::route_sets::first_trunk;
use tandem_membership::nodes::Nodes;
use tandem_model::{
    AgentDispatch, CallId, CountryCode, DispatchRule, DispatchRuleId, InboundTrunk, OutboundTrunk,
    ReasonCode, Region, Residency, RuleDirection, TrunkId,
};
use tandem_outbound::Outbound;
use tandem_wire::admin as wire;

/// A call that is only described, and never made.
pub(super) struct ExplainedCall {
    id: CallId,
    is_inbound: bool,
    outbound_trunk: Option<TrunkId>,
    source_ip: Option<IpAddr>,
    country: Option<CountryCode>,
    /// The region that an outbound call prefers, or in which an inbound call arrives.
    region: Option<Region>,
    residency: Option<Residency>,
    agent: Option<AgentDispatch>,
}

/// The trunk that a request names.
enum NamedTrunk<'a> {
    None,
    Inbound(&'a InboundTrunk),
    Outbound(&'a OutboundTrunk),
}

impl ExplainedCall {
    /// Reads a request. Errors name the wrong field.
    pub(super) fn read(
        request: &wire::ExplainPlacementRequest,
        catalog: &ProjectCatalog,
    ) -> Result<Self, ApiError> {
        let mut country = optional("country", &request.country, CountryCode::try_new)?;
        let id = optional("call_id", &request.call_id, |id| CallId::try_new(id))?;
        let region = optional("region", &request.region, Region::try_new)?;
        let rule = rule(&request.rule_id, catalog)?;
        let mut outbound_trunk = None;
        let inbound_trunk = match trunk(&request.trunk_id, catalog)? {
            NamedTrunk::None => None,
            NamedTrunk::Inbound(trunk) => Some(trunk),
            NamedTrunk::Outbound(_) if rule.is_some() => {
                return Err(wrong(
                    "rule_id",
                    "the trunk is outbound: leave out the rule",
                ));
            }
            NamedTrunk::Outbound(trunk) => {
                country = country.or(trunk.spec.destination_country);
                outbound_trunk = Some(trunk);
                None
            }
        };
        let is_inbound = inbound_trunk.is_some() || rule.is_some();
        if is_inbound && country.is_some() {
            return Err(wrong(
                "country",
                "the call is inbound: leave out the country",
            ));
        }
        Ok(Self {
            id: id
                .filter(|id| id.project() == catalog.project_id())
                .unwrap_or_else(|| {
                    CallId::from_random(rand::random()).in_project(catalog.project_id())
                }),
            is_inbound,
            outbound_trunk: outbound_trunk.map(|trunk| trunk.id.clone()),
            source_ip: outbound_trunk.and_then(|trunk| trunk.spec.source_ip()),
            country,
            region,
            residency: if is_inbound {
                residency::of_inbound(inbound_trunk.or_else(|| only_trunk(rule?, catalog)), rule)
            } else {
                residency::of_outbound(catalog, outbound_trunk.map(|trunk| &trunk.id), country)
            },
            agent: agent(&request.agent_name, rule),
        })
    }

    /// The regions that the call never leaves; `None` if its trunk and rule have none in common.
    pub(super) fn residency(&self) -> Option<&Residency> {
        self.residency.as_ref()
    }

    pub(super) fn agent(&self) -> Option<&AgentDispatch> {
        self.agent.as_ref()
    }

    /// Chooses the call's gateway.
    pub(super) fn place(&self, nodes: &Nodes, outbound: &Outbound) -> Placed {
        if self.is_inbound && self.residency.is_none() {
            let refusal = Unplaced {
                reason: ReasonCode::OutsideRegions,
                text: "the regions of the trunk and of the rule have none in common".to_owned(),
            };
            return Placed {
                outcome: Err(refusal),
                steps: Vec::new(),
            };
        }
        let wanted = PlacementRequest {
            trunk: self.outbound_trunk.as_ref(),
            country: self.country,
            region: self.region.as_ref(),
            residency: &self.residency.clone().unwrap_or_default(),
            source_ip: self.source_ip,
            call: self.id.as_str(),
        };
        if self.is_inbound {
            place_inbound(&wanted, &nodes.gateways(), &nodes.here())
        } else {
            outbound.explain_placement(&wanted)
        }
    }
}

fn trunk<'a>(id: &str, catalog: &'a ProjectCatalog) -> Result<NamedTrunk<'a>, ApiError> {
    let Some(id) = optional("trunk_id", id, |id| TrunkId::try_new(id))? else {
        return Ok(NamedTrunk::None);
    };
    if let Some(trunk) = catalog.inbound_trunk(&id) {
        return Ok(NamedTrunk::Inbound(trunk));
    }
    match first_trunk(catalog, &id) {
        Some(trunk) => Ok(NamedTrunk::Outbound(trunk)),
        None => Err(unknown("trunk_id", id.as_str(), "a trunk")),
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
