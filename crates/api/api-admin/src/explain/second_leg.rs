//! The plan of the outbound call that the inbound call of a dry run would make at once: a phone's outside call, or that of a
//! rule that forwards.

use tandem_api_calls::attempts_to_wire;
use tandem_call::ringing::Failure;
use tandem_catalog::ProjectCatalog;
use tandem_dispatch::{Attempt, BuiltInRule, Routed, emergency};
use tandem_model::{Account, CallId, Fallback, PhoneNumber, Residency, RoomName};
use tandem_outbound::plan::first_attempt;
use tandem_outbound::{Dial, NamedTrunk, OutboundRequest};
use tandem_usage::CallOwner;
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

/// Where a second leg goes, and whose limits it meets.
struct Callee {
    trunk: NamedTrunk,
    owner: CallOwner,
    is_emergency: bool,
}

impl ExplainService {
    /// Adds the plan. If no attempt is possible, the call gets that refusal, unless it waits on.
    pub(super) fn add_second_leg(&self, answer: &mut wire::ExplainResponse, first: &FirstLeg<'_>) {
        let Some(request) = self.callee(first).and_then(|callee| request(callee, first)) else {
            return;
        };
        let plan = self.outbound.plan(&request);
        answer.attempts = attempts_to_wire(&plan, first.catalog);
        if request.is_emergency && first.account.is_none() {
            answer.cause += " It is an emergency call, and passes quotas and lists of countries.";
        }
        let Some(obstacle) = first_attempt(&plan).and_then(|attempt| attempt.obstacle.as_ref())
        else {
            return;
        };
        let refusal = obstacle.refusal();
        answer.cause += &format!(" That call is refused: {}.", refusal.text);
        refusal.reason.remedy().clone_into(&mut answer.remedy);
        let rule = first.routed.last_rule();
        if rule.is_none_or(|rule| rule.spec.attributes.wait_policy().is_none()) {
            refusal.reason.code().clone_into(&mut answer.verdict);
            refusal.reason.code().clone_into(&mut answer.reason);
            answer.status = Failure::Unplaced(refusal.reason).status_for_caller().into();
        }
    }

    fn callee(&self, first: &FirstLeg<'_>) -> Option<Callee> {
        let FirstLeg { catalog, call, .. } = *first;
        let rule = first
            .routed
            .last_rule()
            .filter(|_| first.routed.room.is_some())?;
        let router = self.outbound.router();
        let dialled = PhoneNumber::new(call.called);
        let mut owner = CallOwner::default();
        let ordinary = |trunk, number| Some((router.preview(catalog, trunk, number)?, false));
        let urgent = |trunk, number, home| {
            Some((
                router.resolve_emergency(catalog, trunk, &number, home)?,
                true,
            ))
        };
        let (trunk, is_emergency) = match BuiltInRule::of(rule.id.as_str()) {
            Some(BuiltInRule::Account) => return None,
            Some(BuiltInRule::DialOut) => {
                let options = first.account?.spec.options();
                owner.narrowed = options.allowed_destinations.clone();
                ordinary(options.outbound_trunk.as_ref()?, &dialled)?
            }
            Some(BuiltInRule::Emergency) => {
                let account = first.account?;
                let number = PhoneNumber::new(emergency::number(catalog, account, call.called)?);
                let home = emergency::homes(catalog, account).first().copied();
                urgent(
                    account.spec.options().outbound_trunk.as_ref()?,
                    number,
                    home,
                )?
            }
            None => {
                let policy = rule.spec.attributes.ring_policy()?;
                match policy
                    .fallback
                    .as_ref()
                    .filter(|_| policy.accounts.is_empty())?
                {
                    Fallback::Number(number, trunk) => ordinary(trunk, number)?,
                    Fallback::Dialled(trunk) => {
                        let pbx = first.routed.trunk();
                        if emergency::is_from_pbx(catalog, pbx, rule, call.source, call.called) {
                            let number = emergency::number_at_trunk(catalog, trunk, call.called)?;
                            urgent(
                                trunk,
                                number,
                                catalog.first_trunk(trunk)?.spec.home_country(),
                            )?
                        } else {
                            let options = pbx.and_then(|pbx| pbx.spec.options.as_ref());
                            let allowed =
                                options.map(|options| options.limits.destinations.clone());
                            owner.narrowed = allowed.unwrap_or_default();
                            ordinary(trunk, &dialled)?
                        }
                    }
                    Fallback::Account(_)
                    | Fallback::Agent(_)
                    | Fallback::Room(_)
                    | Fallback::Rule(_) => {
                        return None;
                    }
                }
            }
        };
        owner.account = call.account.cloned();
        Some(Callee {
            trunk,
            owner,
            is_emergency,
        })
    }
}

fn request(callee: Callee, first: &FirstLeg<'_>) -> Option<OutboundRequest> {
    let dial = Dial::from_trunk(callee.trunk.with_first_number())?;
    let id = CallId::from_random(rand::random()).in_project(first.catalog.project_id());
    let room = RoomName::try_new("dry-run").expect("the name is valid");
    Some(OutboundRequest {
        owner: callee.owner,
        is_emergency: callee.is_emergency,
        residency: first.residency.clone(),
        ..OutboundRequest::new(id, dial, room, first.catalog.revision())
    })
}
