//! The plan of an outbound call that is only described. Every dry run of such a call begins here.

use tandem_api_base::auth::Grant;
use tandem_api_base::context::Context;
use tandem_api_base::{ApiError, Code};
use tandem_catalog::ProjectCatalog;
use tandem_model::{CallId, CountryCode, PhoneNumber, Region, RoomName, TrunkId};
use tandem_outbound::plan::{Attempt, Drawback, Obstacle};
use tandem_outbound::{Dial, OutboundRequest};
use tandem_sip_proto::Uri;
use tandem_wire::admin as wire;

use super::CallService;
use super::outbound_call::{from_number, number};

/// Stands for the host of the gateway in the parties of an INVITE that is not sent.
pub const GATEWAY_HOST: &str = "gateway.invalid";

/// An outbound call that is only described.
#[derive(Default)]
pub struct DryRun<'a> {
    /// The id of the call, which decides between equal gateways; random by default.
    pub call: Option<CallId>,
    /// A trunk or a route set.
    pub trunk: Option<TrunkId>,
    /// The called number; empty for any.
    pub to: &'a str,
    /// The calling number; empty for the first one of the trunk.
    pub from: &'a str,
    /// The destination country, in place of the trunk's.
    pub country: Option<CountryCode>,
    /// The preferred region.
    pub region: Option<Region>,
}

impl CallService {
    /// The plan that `CreateSIPParticipant` would carry out now. The limits of the client's key apply if it may place calls.
    ///
    /// # Errors
    /// A number is malformed, the trunk is unknown, or the set has no route for the number.
    pub fn plan(&self, context: &Context, run: DryRun<'_>) -> Result<Vec<Attempt>, ApiError> {
        let catalog = self.plane.catalog_of(self.plane.project());
        let call = run.call.clone();
        let call = call
            .unwrap_or_else(|| CallId::from_random(rand::random()).in_project(context.project()));
        let room = RoomName::try_new("dry-run").expect("the name is valid");
        let mut request =
            OutboundRequest::new(call, self.dial(&run, &catalog)?, room, catalog.revision());
        request.region = run.region;
        if run.trunk.is_some() && context.caller.check(Grant::SipCall).is_ok() {
            request.owner = self.call_owner(&context.caller, std::iter::empty())?;
        }
        Ok(self.outbound.plan(&request))
    }

    fn dial(&self, run: &DryRun<'_>, catalog: &ProjectCatalog) -> Result<Dial, ApiError> {
        let [to, from] = [("to", run.to), ("from", run.from)].map(|(field, text)| match text {
            "" => Ok(PhoneNumber::new("")),
            text => number(field, field, text),
        });
        let mut dial = Dial::new(to?, from?);
        if let Some(id) = &run.trunk {
            let named = self.outbound.router().preview(catalog, id, &dial.number);
            let mut named = named
                .ok_or_else(|| no_trunk(id, catalog))?
                .with_first_number();
            if !run.from.is_empty() {
                named.from_number = Some(from_number(run.from, &named.trunk.spec)?);
                if let Some(route) = &mut named.route {
                    route.trunk_number = None;
                }
            }
            // The request of the real call can bring a number that the trunk lacks.
            named
                .from_number
                .get_or_insert_with(|| PhoneNumber::new(""));
            dial = Dial::from_trunk(named).unwrap_or(dial);
        }
        dial.trunk.destination_country = run.country.or(dial.trunk.destination_country);
        if let Some(route) = &mut dial.route {
            route.overrides.destination_country = run.country;
        }
        Ok(dial)
    }
}

fn no_trunk(id: &TrunkId, catalog: &ProjectCatalog) -> ApiError {
    if catalog.route_set(id).is_some() && !catalog.is_lent_indirectly(id) {
        let text = format!("to matches no prefix of route set {id}: add a route for it");
        return ApiError::new(Code::FailedPrecondition, text).with("field", "to");
    }
    let text = format!(
        "trunk_id is {:?}: write the id of an outbound trunk",
        id.as_str()
    );
    ApiError::new(Code::NotFound, text).with("field", "trunk_id")
}

/// A plan in a response.
#[must_use]
pub fn attempts_to_wire(plan: &[Attempt], catalog: &ProjectCatalog) -> Vec<wire::PlannedAttempt> {
    let to_wire = |attempt: &Attempt| {
        let request = &attempt.request;
        let gateway = attempt.placed.outcome.as_ref().ok();
        let refusal = attempt.obstacle.as_ref().map(Obstacle::refusal);
        let uri = request.parties(catalog, GATEWAY_HOST).request_uri;
        let dialled = Uri::parse(uri.as_bytes()).map(|uri| uri.user_decoded().into_owned());
        let id = request.dial.trunk_id.as_ref();
        let region = gateway.and_then(|gateway| gateway.region.as_ref());
        wire::PlannedAttempt {
            trunk_id: id.map(ToString::to_string).unwrap_or_default(),
            name: request.dial.trunk.name.to_string(),
            number: dialled
                .ok()
                .filter(|_| !request.dial.number.as_str().is_empty())
                .unwrap_or_default(),
            node_id: gateway.map(|gateway| gateway.node),
            region: region.map(ToString::to_string).unwrap_or_default(),
            residency: request.residency.names(),
            drawback: attempt.drawback.map_or("", Drawback::text).to_owned(),
            reason: refusal
                .map_or("", |refusal| refusal.reason.code())
                .to_owned(),
            text: refusal
                .map(|refusal| refusal.text.clone())
                .unwrap_or_default(),
        }
    };
    plan.iter().map(to_wire).collect()
}
