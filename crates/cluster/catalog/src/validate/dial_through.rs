//! Checks that a rule which forwards to the dialled number is no open relay.

use tandem_model::{DispatchRuleSpec, TrunkId};

use crate::{ProjectCatalog, Refusal};

const FIELD: &str = "dispatch_rule.trunk_ids";

/// Checks that the rule names inbound trunks, and that each of them identifies its callers.
///
/// A trunk through which the `stored` rule dials already may have been opened or deleted since. That must not prevent
/// other changes, because each call is checked too.
pub(crate) fn check(
    catalog: &ProjectCatalog,
    rule: &DispatchRuleSpec,
    stored: Option<&DispatchRuleSpec>,
) -> Result<(), Refusal> {
    if !rule.forwards_to_dialled() {
        return Ok(());
    }
    if rule.scope.trunk_ids.is_empty() {
        let text = "trunk_ids is empty, but the rule forwards to the dialled number, so any caller could dial at your cost: \
                    name the inbound trunk of your PBX (--trunks)";
        return Err(Refusal::invalid(FIELD, text));
    }
    let former: &[TrunkId] = stored
        .filter(|stored| stored.forwards_to_dialled())
        .map_or(&[], |stored| &stored.scope.trunk_ids);
    rule.scope
        .trunk_ids
        .iter()
        .filter(|id| !former.contains(id))
        .try_for_each(|id| check_trunk(catalog, id))
}

fn check_trunk(catalog: &ProjectCatalog, id: &TrunkId) -> Result<(), Refusal> {
    let text = match catalog.inbound_trunk(id) {
        Some(trunk) if trunk.spec.is_closed() => return Ok(()),
        Some(_) => format!(
            "trunk_ids has {id}, which admits unknown callers, but the rule forwards to the dialled number: give that trunk a \
             password, or only the addresses of your PBX (a network such as 0.0.0.0/0 counts as no address)"
        ),
        None => format!(
            "trunk_ids has {id}, but the rule forwards to the dialled number: write the id of an inbound trunk that exists"
        ),
    };
    Err(Refusal::invalid(FIELD, text))
}
