//! Finds the *residency* of a call: the regions that its signalling, audio, room and records never leave.

use tandem_catalog::ProjectCatalog;
use tandem_model::{Account, CountryCode, DispatchRule, InboundTrunk, Residency, TrunkId};

use crate::country_routes::CountryRoutes;
use crate::{BuiltInRule, Decision, Verdict};

/// The regions of an outbound call: those of its country's route, if that has the policy `never_leave`. Over a lent trunk,
/// the operator's route binds it too. `None` if the two have no region in common.
#[must_use]
pub fn of_outbound(
    catalog: &ProjectCatalog,
    trunk: Option<&TrunkId>,
    country: Option<CountryCode>,
) -> Option<Residency> {
    CountryRoutes::of_call(catalog, trunk, country).residency()
}

/// The regions of an inbound call: those that both its trunk and its rule allow. `None` if they have none in common, so
/// that no gateway may take the call.
#[must_use]
pub fn of_inbound(trunk: Option<&InboundTrunk>, rule: Option<&DispatchRule>) -> Option<Residency> {
    let of_trunk = trunk.map_or(Residency::ANYWHERE, InboundTrunk::residency);
    let of_rule = rule.map_or(Residency::ANYWHERE, DispatchRule::residency);
    of_trunk.intersection(&of_rule)
}

/// Like [`of_inbound`], as far as a decision knows the trunk and the rule. `account` is that of a calling phone.
#[must_use]
pub fn of_decision(
    decision: &Decision,
    account: Option<&Account>,
    catalog: &ProjectCatalog,
) -> Option<Residency> {
    let rule = match &decision.verdict {
        Verdict::Enter(rule) | Verdict::AskPin(rule) => Some(&**rule),
        Verdict::Challenge | Verdict::Refuse(_) => None,
    };
    if let Some(account) = account
        && matches!(
            rule.and_then(|rule| BuiltInRule::of(rule.id.as_str())),
            Some(BuiltInRule::DialOut | BuiltInRule::Emergency)
        )
    {
        return of_dial_out(account, catalog);
    }
    of_inbound(decision.trunk.as_deref(), rule)
}

/// The regions of a phone's call to an outside number. They are those of the outbound call that continues it, because
/// both calls carry the same numbers and audio.
fn of_dial_out(account: &Account, catalog: &ProjectCatalog) -> Option<Residency> {
    let id = account.spec.options().outbound_trunk.as_ref();
    let trunk = id.and_then(|id| catalog.first_trunk(id));
    of_outbound(
        catalog,
        trunk.map(|trunk| &trunk.id),
        trunk.and_then(|trunk| trunk.spec.destination_country),
    )
}
