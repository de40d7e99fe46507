//! The parts of an inbound dry run that depend on the moment: the quotas of the call, and the plan of the outbound call that
//! it would make at once, for a phone or for a rule that forwards.

use tandem_api_calls::attempts_to_wire;
use tandem_call::ringing::Failure;
use tandem_catalog::ProjectCatalog;
use tandem_dispatch::placement::{Placed, Placement, PlacementRequest, place_inbound};
use tandem_dispatch::{Attempt, BuiltInRule, Routed, emergency};
use tandem_model::{
    Account, CallId, DispatchRule, Fallback, PhoneNumber, ReasonCode, Residency, RoomName,
};
use tandem_outbound::plan::first_attempt;
use tandem_outbound::toll::{inbound_budgets, status_of};
use tandem_outbound::{Dial, OutboundRequest, OutsideCall};
use tandem_usage::Denied;
use tandem_wire::admin as wire;

use super::ExplainService;

/// An inbound call that the matcher has routed.
pub(super) struct FirstLeg<'a> {
    pub(super) catalog: &'a ProjectCatalog,
    pub(super) call: &'a Attempt<'a>,
    pub(super) routed: &'a Routed,
    pub(super) account: Option<&'a Account>,
    pub(super) residency: Residency,
}

impl ExplainService {
    /// Adds the quota that refuses the call, or else the plan of its second leg.
    pub(super) fn add_admission(&self, answer: &mut wire::ExplainResponse, first: &FirstLeg<'_>) {
        match self.check_quotas(first) {
            Ok(()) => self.add_second_leg(answer, first),
            Err(denied) => {
                answer.cause += &format!(" The call is refused: {}.", denied.text);
                denied.reason.remedy().clone_into(&mut answer.remedy);
                refuse(answer, denied.reason, status_of(&denied));
            }
        }
    }

    fn check_quotas(&self, first: &FirstLeg<'_>) -> Result<(), Denied> {
        let is_emergency = first.outside_call().is_some_and(|call| call.is_emergency());
        if is_emergency || first.routed.room.is_none() {
            return Ok(());
        }
        let project = first.catalog.project_id();
        let budgets =
            inbound_budgets(&self.plane.cluster_catalog(), project, first.routed.trunk())?;
        self.usage.check(&first.new_call_id(), &budgets)
    }

    /// If no attempt is possible, the call gets that refusal, unless it waits on.
    fn add_second_leg(&self, answer: &mut wire::ExplainResponse, first: &FirstLeg<'_>) {
        let router = self.outbound.router();
        let preview = |call: OutsideCall<'_>| {
            call.preview(first.catalog, router, |number| first.request(number))
        };
        let Some(mut request) = first.outside_call().and_then(preview) else {
            return;
        };
        let callers_gateway = self.callers_gateway(first);
        request.room_gateway = callers_gateway.as_ref().map(|gateway| gateway.node);
        let plan = self.outbound.plan(&request);
        answer.attempts = attempts_to_wire(&plan, first.catalog);
        if request.is_emergency && first.account.is_none() {
            answer.cause += " It is an emergency call, and passes quotas and lists of countries.";
        }
        let Some(attempt) = first_attempt(&plan) else {
            return;
        };
        let Some(obstacle) = &attempt.obstacle else {
            if let Some(text) = callers_gateway.and_then(|own| gateway_text(&own, &attempt.placed))
            {
                answer.cause += &text;
            }
            let regions = &attempt.request.residency;
            if *regions != first.residency {
                answer.cause += &format!(
                    " That call never leaves {regions}, so it fails if the caller has reached a gateway elsewhere."
                );
            }
            return;
        };
        let refusal = obstacle.refusal();
        answer.cause += &format!(" That call is refused: {}.", refusal.text);
        refusal.reason.remedy().clone_into(&mut answer.remedy);
        let rule = first.routed.last_rule();
        if rule.is_none_or(|rule| rule.spec.attributes.wait_policy().is_none()) {
            let status = Failure::Unplaced(refusal.reason).status_for_caller();
            refuse(answer, refusal.reason, status);
        }
    }

    /// The gateway that the caller is assumed to reach: this node, unless another one suits the call better. `None` if there
    /// is no second gateway to choose.
    fn callers_gateway(&self, first: &FirstLeg<'_>) -> Option<Placement> {
        let gateways = Some(self.nodes.gateways()).filter(|gateways| gateways.len() > 1)?;
        let here = self.nodes.here();
        let wanted = PlacementRequest {
            trunk: None,
            country: None,
            region: None,
            residency: &first.residency,
            source_ip: None,
            room_gateway: None,
            call: "",
        };
        let among = |gateways| place_inbound(&wanted, gateways, &here).outcome.ok();
        let own = gateways.iter().find(|gateway| gateway.node == here.node);
        own.and_then(|own| among(std::slice::from_ref(own)))
            .or_else(|| among(&gateways))
    }
}

/// Says whether a second leg stays at the gateway of its caller, or why it does not.
fn gateway_text(own: &Placement, placed: &Placed) -> Option<String> {
    let chosen = placed.outcome.as_ref().ok()?;
    let start = format!(
        " If the caller reaches node {}, that call leaves from",
        own.node
    );
    if chosen.node == own.node {
        return Some(format!("{start} there too, so that no audio is relayed."));
    }
    let mut outcomes = placed.steps.iter().flat_map(|step| &step.gateways);
    let why = match outcomes.find(|(node, _)| *node == own.node) {
        Some((node, outcome)) => format!("node {node} is {outcome}"),
        None if chosen.region == own.region => "the trunk is registered there".to_owned(),
        None => "the trunk's country route or registration needs that region".to_owned(),
    };
    Some(format!("{start} node {}, because {why}.", chosen.node))
}

fn refuse(answer: &mut wire::ExplainResponse, reason: ReasonCode, status: u16) {
    reason.code().clone_into(&mut answer.verdict);
    reason.code().clone_into(&mut answer.reason);
    answer.status = status.into();
}

impl<'a> FirstLeg<'a> {
    fn new_call_id(&self) -> CallId {
        CallId::from_random(rand::random()).in_project(self.catalog.project_id())
    }

    fn outside_call(&self) -> Option<OutsideCall<'a>> {
        let rule = self
            .routed
            .last_rule()
            .filter(|_| self.routed.room.is_some())?;
        let dialled = self.call.called;
        match BuiltInRule::of(rule.id.as_str()) {
            Some(BuiltInRule::Account) => None,
            Some(BuiltInRule::DialOut) => {
                OutsideCall::dialled_by_account(self.account?, dialled, self.call.is_private)
            }
            Some(BuiltInRule::Emergency) => {
                OutsideCall::emergency_of_account(self.catalog, self.account?, dialled)
            }
            None => self.forwarded_by(rule),
        }
    }

    fn forwarded_by(&self, rule: &'a DispatchRule) -> Option<OutsideCall<'a>> {
        let policy = rule.spec.attributes.ring_policy()?;
        let (pbx, dialled) = (self.routed.trunk(), self.call.called);
        match policy
            .fallback
            .as_ref()
            .filter(|_| policy.accounts.is_empty())?
        {
            Fallback::Number(number, trunk) => Some(OutsideCall::forwarded(trunk, number)),
            Fallback::Dialled(trunk)
                if emergency::is_from_pbx(self.catalog, pbx, rule, self.call.source, dialled) =>
            {
                OutsideCall::emergency_of_pbx(self.catalog, trunk, dialled)
            }
            Fallback::Dialled(trunk) => {
                let options = pbx.and_then(|pbx| pbx.spec.options.as_ref());
                let allowed = options.map(|options| options.limits.destinations.clone());
                OutsideCall::dialled(trunk, dialled, allowed.unwrap_or_default())
            }
            Fallback::Account(_) | Fallback::Agent(_) | Fallback::Room(_) | Fallback::Rule(_) => {
                None
            }
        }
    }

    fn request(&self, number: PhoneNumber) -> OutboundRequest {
        let id = self.new_call_id();
        let dial = Dial::new(number, PhoneNumber::new(self.call.caller));
        let room = RoomName::try_new("dry-run").expect("the name is valid");
        let mut request = OutboundRequest::new(id, dial, room, self.catalog.revision());
        request.owner.account = self.call.account.cloned();
        request.residency = self.residency.clone();
        request
    }
}
