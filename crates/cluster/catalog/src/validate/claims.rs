//! Refuses an inbound trunk or a dispatch rule that would match the same calls as another one.
//!
//! A *claim* is one combination of PIN, trunk, caller and called number that an inbound trunk or a dispatch rule
//! matches. An object's *scope* is the set of its claims, and no two trunks, or two rules, may share one.

use tandem_model::{DispatchRuleId, DispatchRuleSpec, InboundTrunkSpec, PhoneNumber, TrunkId};

use crate::claims::{Claim, Scope};
use crate::rule_work::{rule_work, trunk_work};
use crate::{ProjectCatalog, Refusal};

/// Refuses a trunk that accepts the same called and calling numbers as another. `own_id` is the
/// trunk's own id, if it is stored.
pub(crate) fn check_trunk(
    catalog: &ProjectCatalog,
    own_id: Option<&TrunkId>,
    spec: &InboundTrunkSpec,
) -> Result<(), Refusal> {
    // First, because the search for conflicts is a part of that work.
    let work = trunk_work(spec);
    catalog.check_rule_work(work)?;
    let scope = Scope::of_trunk(spec);
    check_count("trunk.numbers", "numbers x allowed_numbers", scope, work)?;
    let conflict = catalog.trunk_conflict(scope, own_id, |claim, other| {
        let own_id = own_id.map(TrunkId::as_str);
        let other = (other.id.as_str(), &other.spec);
        let mine = (own_id.unwrap_or(NEW), spec);
        // The text names the trunk with the greater id first; a new trunk counts as the greatest.
        let (later, earlier) = if own_id.is_some_and(|own_id| own_id < other.0) {
            (other, mine)
        } else {
            (mine, other)
        };
        Refusal::Conflict {
            other: other.0.to_owned(),
            text: trunk_text(claim, later.0, earlier.0, later.1),
        }
    });
    conflict.map_or(Ok(()), Err)
}

/// Refuses a rule that matches the same calls as another.
pub(crate) fn check_rule(
    catalog: &ProjectCatalog,
    own_id: Option<&DispatchRuleId>,
    spec: &DispatchRuleSpec,
) -> Result<(), Refusal> {
    let work = rule_work(spec);
    catalog.check_rule_work(work)?;
    let scope = Scope::of_rule(spec);
    check_count(
        "dispatch_rule.trunk_ids",
        "trunk_ids x inbound_numbers x numbers",
        scope,
        work,
    )?;
    let Some(other) = catalog.rule_conflict(scope, own_id) else {
        return Ok(());
    };
    let name = match &*other.spec.name {
        "" => "<blank name>",
        name => name,
    };
    let text = format!(
        "Dispatch rule for the same trunk, inbound number, number, and PIN combination already exists in \
         dispatch rule {:?} {name:?}",
        other.id.as_str()
    );
    Err(Refusal::Conflict {
        other: other.id.as_str().to_owned(),
        text,
    })
}

/// Stands for the id of a new object in error texts.
const NEW: &str = "<new>";

fn check_count(
    field: &'static str,
    lists: &str,
    scope: Scope<'_>,
    work: u64,
) -> Result<(), Refusal> {
    // The rule work is an upper bound, and the exact count has to sort the lists.
    if work <= Scope::MAX_CLAIMS as u64 {
        return Ok(());
    }
    let count = scope.count();
    if count <= Scope::MAX_CLAIMS {
        return Ok(());
    }
    let text = format!(
        "{lists} have {count} combinations, and the maximum is {}: split the object into several",
        Scope::MAX_CLAIMS
    );
    Err(Refusal::invalid(field, text))
}

fn trunk_text(claim: Claim<'_>, later: &str, earlier: &str, spec: &InboundTrunkSpec) -> String {
    let numbers = quoted(&spec.numbers);
    let start = format!(
        "Conflicting inbound SIP Trunks: {later:?} and {earlier:?}, using the same number(s) {numbers}"
    );
    let Some(caller) = claim.caller else {
        return format!("{start} without AllowedNumbers set");
    };
    let as_written = spec
        .allowed_numbers
        .iter()
        .find(|number| number.normalized() == caller)
        .map_or(caller, PhoneNumber::as_str);
    format!("{start} and AllowedNumber {as_written:?}")
}

fn quoted(numbers: &[PhoneNumber]) -> String {
    if numbers.is_empty() {
        return "<any>".to_owned();
    }
    let numbers: Vec<String> = numbers
        .iter()
        .map(|number| format!("{:?}", number.as_str()))
        .collect();
    format!("[{}]", numbers.join(" "))
}
