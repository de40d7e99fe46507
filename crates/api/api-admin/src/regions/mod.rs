//! Country routes, which name the regions that calls to a country leave from, and the resulting placement.
//!
//! The *placement* of a call is the choice of its gateway. Its *residency* is the set of regions that no part of the
//! call may leave.

mod explained_call;
mod surveyor;

use std::sync::Arc;
use std::time::Duration;

use tandem_api_base::auth::Grant;
use tandem_api_base::commands::Commands;
use tandem_api_base::context::Context;
use tandem_api_base::messages::to_wire::timestamp;
use tandem_api_base::paging::{PageSize, Paging};
use tandem_api_base::{Answer, ApiError, Code, Handles, Outcome};
use tandem_api_calls::CallService;
use tandem_catalog::{Command, Event, ObjectId, texts};
use tandem_control_plane::ControlPlane;
use tandem_dispatch::parts::Part;
use tandem_dispatch::placement::{GatewayState, Placed, Step};
use tandem_membership::nodes::Nodes;
use tandem_model::{CountryRoute, CountryRouteSpec, Destination, Region, RoutePolicy};
use tandem_wire::admin as wire;

use self::explained_call::ExplainedCall;
use self::surveyor::Surveyor;

/// The methods for country routes and the placement of calls.
#[derive(Clone)]
pub(crate) struct RegionService {
    plane: ControlPlane,
    nodes: Arc<Nodes>,
    calls: CallService,
    commands: Commands,
    surveyor: Surveyor,
}

impl RegionService {
    pub(crate) fn new(handles: &Handles) -> Self {
        Self {
            plane: handles.plane.clone(),
            nodes: handles.membership.nodes.clone(),
            calls: CallService::new(handles),
            commands: handles.commands.clone(),
            surveyor: Surveyor::new(handles),
        }
    }

    pub(crate) async fn set_country_route(
        &self,
        context: &Context,
        request: wire::SetCountryRouteRequest,
    ) -> Outcome<wire::CountryRoute> {
        context.caller.check(Grant::SipAdmin)?;
        let destination = destination(&request.country)?;
        let spec = CountryRouteSpec {
            regions: regions(&request.regions)?,
            policy: policy(&request.policy)?,
        };
        let command = Command::SetCountryRoute(destination, Box::new(spec));
        let receipt = self.commands.execute(context, command).await?;
        let route = self
            .commands
            .updated(
                context,
                &receipt,
                ObjectId::CountryRoute(destination),
                Event::country_route,
            )
            .await?
            .ok_or_else(|| ApiError::new(Code::NotFound, texts::ROUTE_NOT_FOUND))?;
        Ok(Answer::at(receipt.revision, country_route(&route)))
    }

    pub(crate) async fn list_country_routes(
        &self,
        context: &Context,
        request: wire::ListCountryRoutesRequest,
    ) -> Outcome<wire::ListCountryRoutesResponse> {
        context.caller.check(Grant::SipRead)?;
        let catalog = self.plane.catalog();
        let paging = Paging::read(
            context,
            PageSize::WHOLE.of(request.limit),
            &request.page_token,
        )?;
        let routes = catalog.country_routes().map(|route| country_route(route));
        let page = paging.select(routes, |route| {
            (route.country != "default", route.country.clone())
        });
        let message = wire::ListCountryRoutesResponse {
            items: page.items,
            next_page_token: page.next_token,
        };
        Ok(Answer::at(catalog.revision(), message))
    }

    pub(crate) async fn delete_country_route(
        &self,
        context: &Context,
        request: wire::DeleteCountryRouteRequest,
    ) -> Outcome<wire::CountryRoute> {
        context.caller.check(Grant::SipAdmin)?;
        let destination = destination(&request.country)?;
        // Read before the command, because the event of a deletion has only the country.
        let former = self.plane.catalog().country_route(destination).cloned();
        let command = Command::DeleteCountryRoute(destination);
        let receipt = self.commands.execute(context, command).await?;
        let message = match former {
            Some(former) => country_route(&former),
            // Already deleted: the request is a repeat.
            None => wire::CountryRoute {
                country: destination.to_string(),
                ..wire::CountryRoute::default()
            },
        };
        Ok(Answer::at(receipt.revision, message))
    }
}

impl RegionService {
    /// Dry run: returns the gateway that a call would have, and where its other parts would be.
    pub(crate) async fn explain_placement(
        &self,
        context: &Context,
        request: wire::ExplainPlacementRequest,
    ) -> Outcome<wire::ExplainPlacementResponse> {
        context.caller.check(Grant::SipRead)?;
        let catalog = self.plane.catalog();
        let call = ExplainedCall::new(&request, context, &catalog, &self.nodes, &self.calls)?;
        let Placed { outcome, steps } = call.placed;
        let considered = steps.iter().flat_map(|step| self.considered(step));
        let mut message = wire::ExplainPlacementResponse {
            considered: considered.collect(),
            revision: catalog.revision().0,
            residency: call.residency.names(),
            attempts: call.attempts,
            ..wire::ExplainPlacementResponse::default()
        };
        let survey = self.surveyor.survey(call.agent.as_ref());
        let residency = call.residency;
        let explained =
            outcome.and_then(|gateway| Ok((survey.parts(&gateway, &residency)?, gateway)));
        match explained {
            Ok((parts, gateway)) => {
                message.node_id = Some(gateway.node);
                message.region = name(gateway.region.as_ref());
                message.parts = parts.iter().map(part).collect();
            }
            Err(unplaced) => {
                message.reason = unplaced.reason.code().to_owned();
                message.remedy = unplaced.reason.remedy().to_owned();
                message.text = unplaced.text;
            }
        }
        Ok(Answer::at(catalog.revision(), message))
    }

    fn considered(&self, step: &Step) -> Vec<wire::PlacementStep> {
        let line = |node: Option<u64>, outcome: String| wire::PlacementStep {
            region: name(step.region.as_ref()),
            why: step.reason.to_string(),
            node_id: node,
            outcome,
            load: node.and_then(|node| self.load_of(node)),
        };
        if step.gateways.is_empty() {
            return vec![line(None, "no gateway is known".to_owned())];
        }
        step.gateways
            .iter()
            .map(|(node, outcome)| line(Some(*node), outcome.to_string()))
            .collect()
    }

    /// The last reported load of a node.
    pub(crate) fn load_of(&self, node: u64) -> Option<wire::NodeLoad> {
        let (heartbeat, since) = self.nodes.heartbeat_of(node)?;
        let state = match heartbeat.state(since) {
            GatewayState::Ready(load) if heartbeat.facts.is_gateway && load.is_full() => "full",
            GatewayState::Ready(_) => "ready",
            GatewayState::Away => "away",
            GatewayState::Starting => "starting",
            GatewayState::Draining => "draining",
        };
        let millis = |span: Duration| u64::try_from(span.as_millis()).unwrap_or(u64::MAX);
        Some(wire::NodeLoad {
            state: state.to_owned(),
            calls: heartbeat.load.calls,
            most_calls: heartbeat.load.most_calls,
            cpu_permille: heartbeat.load.cpu_permille,
            heard_ms: millis(since),
            revision: heartbeat.revision.0,
            staleness_ms: heartbeat.staleness.map(millis),
            version: heartbeat.version,
            uptime_s: Some(heartbeat.uptime.as_secs()),
            disk_free_bytes: heartbeat.disk.map(|disk| disk.free_bytes),
            disk_total_bytes: heartbeat.disk.map(|disk| disk.total_bytes),
            schema_level: Some(heartbeat.schema_level.number()),
            oldest_revision: Some(heartbeat.journal_cut.revision.0)
                .filter(|revision| *revision > 0),
        })
    }

    /// The countries that a node serves, as it last reported.
    pub(crate) fn countries_of(&self, node: u64) -> Vec<String> {
        let heard = self.nodes.heartbeat_of(node);
        let countries = heard.map(|(heartbeat, _)| heartbeat.facts.countries);
        let countries = countries.unwrap_or_default().into_iter();
        countries.map(|country| country.to_string()).collect()
    }
}

/// A country route in a response.
pub(crate) fn country_route(route: &CountryRoute) -> wire::CountryRoute {
    let regions = route.spec.regions.iter();
    wire::CountryRoute {
        country: route.destination.to_string(),
        regions: regions.map(ToString::to_string).collect(),
        policy: route.spec.policy.as_str().to_owned(),
        created_at: Some(timestamp(route.stamps.created_at)),
        updated_at: Some(timestamp(route.stamps.updated_at)),
    }
}

fn part(part: &Part) -> wire::CallPart {
    wire::CallPart {
        part: part.name.to_owned(),
        regions: part.regions.iter().map(ToString::to_string).collect(),
        why: part.why.to_owned(),
    }
}

fn name(region: Option<&Region>) -> String {
    region.map(ToString::to_string).unwrap_or_default()
}

pub(crate) fn destination(text: &str) -> Result<Destination, ApiError> {
    Destination::try_new(text).map_err(|_| {
        let text = format!(
            "country: {text:?} is not an ISO 3166-1 alpha-2 code such as \"DE\", or \"default\""
        );
        ApiError::invalid(text).with("field", "country")
    })
}

pub(crate) fn regions(texts: &[String]) -> Result<Vec<Region>, ApiError> {
    let regions: Result<_, _> = texts.iter().map(|text| Region::try_new(text)).collect();
    regions.map_err(|error| ApiError::invalid(format!("regions: {error}")).with("field", "regions"))
}

pub(crate) fn policy(word: &str) -> Result<RoutePolicy, ApiError> {
    let known = [RoutePolicy::FallBack, RoutePolicy::NeverLeave];
    let named = known.into_iter().find(|policy| policy.as_str() == word);
    named
        .or_else(|| word.is_empty().then(RoutePolicy::default))
        .ok_or_else(|| {
            let text = format!("policy: {word:?} is not \"fall_back\" or \"never_leave\"");
            ApiError::invalid(text).with("field", "policy")
        })
}
