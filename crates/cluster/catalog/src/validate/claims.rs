//! Refuses an inbound trunk or a dispatch rule that would match the same calls as another one.
//!
//! A *claim* is one combination of PIN, trunk, caller and called number that an inbound trunk or a dispatch rule
//! matches. An object's *scope* is the set of its claims, and no two rules may share one. Two trunks may, if both list
//! addresses and these do not overlap: the source of a call then chooses between them.

use std::collections::{HashMap, HashSet};

use tandem_model::{
    DispatchRuleId, DispatchRuleSpec, InboundTrunk, InboundTrunkSpec, PhoneNumber, TrunkId,
};

use crate::claims::{Claim, Scope, have_common_source};
use crate::rule_work::{rule_work, trunk_work};
use crate::{ProjectCatalog, Refusal};

/// The most trunks with one claim. A call is compared with each of them.
const MAX_TRUNKS_OF_CLAIM: usize = 1_000;
/// The most numbers that a conflict lists.
const MAX_LISTED_NUMBERS: usize = 10;

/// Refuses a trunk that accepts the same called and calling numbers from the same source as another. `own_id` is the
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
    // Stored trunks never conflict, so only new claims are compared, unless the sources change too.
    let compared = own_id
        .and_then(|id| catalog.inbound_trunk(id))
        .filter(|stored| stored.spec.allowed_addresses == spec.allowed_addresses)
        .map(|stored| Scope::of_trunk(&stored.spec))
        .unwrap_or_default();
    // Two trunks may share thousands of claims, and their addresses are compared once.
    let mut shares_source = HashMap::new();
    let refusal = scope.find_outside(compared, |claim| {
        let others = catalog
            .trunks_claiming(claim)
            .filter(|id| Some(*id) != own_id)
            .filter_map(|id| catalog.inbound_trunk(id));
        let mut count = 1;
        for other in others {
            let sources = &other.spec.allowed_addresses;
            let is_rival = *shares_source
                .entry(other.id.clone())
                .or_insert_with(|| have_common_source(&spec.allowed_addresses, sources));
            if is_rival && Scope::of_trunk(&other.spec).contains(claim) {
                return Some(trunk_conflict(claim, own_id, spec, other));
            }
            count += 1;
        }
        (count > MAX_TRUNKS_OF_CLAIM).then(too_many_trunks)
    });
    refusal.map_or(Ok(()), Err)
}

/// Whether another trunk has a claim of this stored one, so that only the source of a call tells them apart.
pub(crate) fn is_chosen_by_source(catalog: &ProjectCatalog, trunk: &InboundTrunk) -> bool {
    Scope::of_trunk(&trunk.spec)
        .find_outside(Scope::default(), |claim| {
            let mut owners = catalog.trunks_claiming(claim);
            owners.any(|id| *id != trunk.id).then_some(())
        })
        .is_some()
}

fn trunk_conflict(
    claim: Claim<'_>,
    own_id: Option<&TrunkId>,
    spec: &InboundTrunkSpec,
    other: &InboundTrunk,
) -> Refusal {
    let own_id = own_id.map(TrunkId::as_str);
    let other = (other.id.as_str(), &other.spec);
    let mine = (own_id.unwrap_or(NEW), spec);
    // The text names the trunk with the greater id first; a new trunk counts as the greatest.
    let (later, earlier) = if own_id.is_some_and(|own_id| own_id < other.0) {
        (other, mine)
    } else {
        (mine, other)
    };
    let numbers = shared_numbers(&later.1.numbers, &earlier.1.numbers);
    let mut text = trunk_text(claim, later.0, earlier.0, later.1, &numbers);
    // At the end, so that the text still begins as LiveKit's does.
    if !other.1.name.is_empty() {
        text = format!("{text} ({:?} is the trunk {:.80?})", other.0, other.1.name);
    }
    Refusal::Conflict {
        other: other.0.to_owned(),
        text,
    }
}

fn too_many_trunks() -> Refusal {
    let text = format!(
        "{MAX_TRUNKS_OF_CLAIM} other trunks have the same numbers, which is the maximum: add the addresses to one of them"
    );
    Refusal::invalid("trunk.numbers", text)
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
    let mut text = format!(
        "Dispatch rule for the same trunk, inbound number, number, and PIN combination already exists in \
         dispatch rule {:?} {name:?}",
        other.id.as_str()
    );
    if spec.scope.numbers.len() > 1 {
        let numbers = shared_numbers(&spec.scope.numbers, &other.spec.scope.numbers);
        text = format!("{text}, using the same number(s) {numbers}");
    }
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
    let max = scope.max_claims();
    if work <= max as u64 {
        return Ok(());
    }
    let count = scope.count();
    if count <= max {
        return Ok(());
    }
    let text = format!(
        "{lists} have {count} combinations, and the maximum is {max}: split the object into several"
    );
    Err(Refusal::invalid(field, text))
}

fn trunk_text(
    claim: Claim<'_>,
    later: &str,
    earlier: &str,
    spec: &InboundTrunkSpec,
    numbers: &str,
) -> String {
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

/// The entries of `numbers` that `others` has too, in the form of LiveKit's texts.
fn shared_numbers(numbers: &[PhoneNumber], others: &[PhoneNumber]) -> String {
    if numbers.is_empty() {
        return "<any>".to_owned();
    }
    let others: HashSet<_> = others.iter().map(PhoneNumber::normalized).collect();
    let mut shared = numbers
        .iter()
        .filter(|number| others.contains(&number.normalized()))
        .map(|number| format!("{:?}", number.as_str()));
    let listed = Vec::from_iter(shared.by_ref().take(MAX_LISTED_NUMBERS)).join(" ");
    match shared.count() {
        0 => format!("[{listed}]"),
        more => format!("[{listed}] and {more} more"),
    }
}
