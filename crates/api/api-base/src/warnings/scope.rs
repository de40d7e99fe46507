//! Rules whose numbers or regions rule out the calls that their trunks admit.

use std::sync::Arc;

use tandem_catalog::ProjectCatalog;
use tandem_model::{
    ACCOUNTS_TRUNK, DispatchRule, InboundTrunk, NumberBlock, PhoneNumber, RuleDirection,
    missing_numbers,
};

use super::references::quoted;

/// A rule with more trunks is not checked.
const MAX_TRUNKS: usize = 32;
/// The most pairs of numbers that are compared for one rule. Numbers that the catalog's index finds do not count.
const MAX_COMPARISONS: usize = 10_000;
/// A look-up in the catalog's index costs about as much as comparing this many numbers.
const COMPARISONS_PER_LOOKUP: usize = 16;

/// Warns of the first number of a rule that none of the rule's trunks accepts.
pub(super) fn foreign_number(rule: &DispatchRule, catalog: &ProjectCatalog) -> Option<String> {
    let trunks = named_trunks(rule, catalog)?;
    let number = quoted(unaccepted(rule, &trunks, catalog)?.as_str());
    let trunk = &trunks.first()?.id;
    Some(format!(
        "no trunk of the rule has the number {number}, so no call to it arrives: correct the number, or add it to the trunk {trunk}"
    ))
}

/// Like [`foreign_number`], for a rule that applies to all trunks. Phones can still dial such a number.
pub(super) fn unlisted_number(rule: &DispatchRule, catalog: &ProjectCatalog) -> Option<String> {
    if !rule.spec.scope.trunk_ids.is_empty() {
        return None;
    }
    let trunks: Vec<_> = catalog
        .inbound_trunks()
        .chain(catalog.lent_inbound_trunks())
        .take(MAX_TRUNKS + 1)
        .collect();
    let number = unaccepted(rule, &trunks, catalog).filter(|number| !number.is_extension())?;
    Some(format!(
        "no inbound trunk has the number {}: correct the number, or add it to your carrier's trunk",
        quoted(number.as_str())
    ))
}

/// Warns of a rule that has no region in common with one of its trunks.
pub(super) fn disjoint_regions(rule: &DispatchRule, catalog: &ProjectCatalog) -> Option<String> {
    let regions = rule.residency();
    let trunk = named_trunks(rule, catalog)?
        .into_iter()
        .find(|trunk| trunk.residency().intersection(&regions).is_none())?;
    Some(format!(
        "the rule and the trunk {} have no region in common, so their calls fail: change the regions of one",
        trunk.id
    ))
}

/// Whether a trunk that `rule` names accepts a number of `other`.
pub(super) fn receives_number_of(
    rule: &DispatchRule,
    other: &DispatchRule,
    catalog: &ProjectCatalog,
) -> bool {
    let numbers = &other.spec.scope.numbers;
    rule.spec
        .scope
        .trunk_ids
        .iter()
        .take(MAX_TRUNKS)
        .filter_map(|id| catalog.inbound_trunk(id))
        .any(|trunk| {
            let budget = MAX_COMPARISONS / MAX_TRUNKS;
            let compared = budget / trunk.spec.numbers.len().max(1);
            numbers
                .iter()
                .take(budget)
                .any(|number| catalog.may_list_number(&trunk.id, number))
                || numbers
                    .iter()
                    .take(compared)
                    .any(|number| accepts(trunk, number))
        })
}

/// `None` if the rule also takes the calls of phones, which can dial any number.
fn named_trunks<'a>(
    rule: &DispatchRule,
    catalog: &'a ProjectCatalog,
) -> Option<Vec<&'a Arc<InboundTrunk>>> {
    let ids = &rule.spec.scope.trunk_ids;
    ids.iter().all(|id| id.as_str() != ACCOUNTS_TRUNK).then(|| {
        ids.iter()
            .filter_map(|id| catalog.inbound_trunk(id))
            .collect()
    })
}

fn unaccepted<'a>(
    rule: &'a DispatchRule,
    trunks: &[&'a Arc<InboundTrunk>],
    catalog: &ProjectCatalog,
) -> Option<&'a PhoneNumber> {
    if rule.direction() == RuleDirection::Outbound || !(1..=MAX_TRUNKS).contains(&trunks.len()) {
        return None;
    }
    let entries: usize = trunks.iter().map(|trunk| trunk.spec.numbers.len()).sum();
    let largest = trunks
        .iter()
        .copied()
        .max_by_key(|trunk| trunk.spec.numbers.len())?;
    unlisted(&rule.spec.scope.numbers, largest, catalog)
        .into_iter()
        .filter(|number| {
            !trunks
                .iter()
                .any(|trunk| catalog.may_list_number(&trunk.id, number))
        })
        .take(MAX_COMPARISONS / entries.max(1))
        .find(|number| !trunks.iter().any(|trunk| accepts(trunk, number)))
}

/// The numbers that a trunk does not list one by one. It may still accept them.
pub(super) fn unlisted<'a>(
    numbers: &'a [PhoneNumber],
    trunk: &'a InboundTrunk,
    catalog: &ProjectCatalog,
) -> Vec<&'a PhoneNumber> {
    if numbers.len() * COMPARISONS_PER_LOOKUP > trunk.spec.numbers.len() {
        return missing_numbers(numbers, &trunk.spec.numbers);
    }
    numbers
        .iter()
        .filter(|number| !catalog.may_list_number(&trunk.id, number))
        .collect()
}

fn accepts(trunk: &InboundTrunk, number: &PhoneNumber) -> bool {
    let entries = &trunk.spec.numbers;
    if entries.is_empty() {
        return trunk
            .spec
            .options
            .as_ref()
            .is_none_or(|options| !options.is_idle);
    }
    entries.iter().any(|entry| overlap(entry, number))
}

/// Whether two entries, each a number or a block, may have a number in common.
fn overlap(one: &PhoneNumber, other: &PhoneNumber) -> bool {
    match (NumberBlock::of(one), NumberBlock::of(other)) {
        (None, None) => one.comparison_key() == other.comparison_key(),
        (Some(block), None) => block.contains(&other.normalized()),
        (None, Some(block)) => block.contains(&one.normalized()),
        (Some(one), Some(other)) => one.stems().iter().any(|one| {
            other.stems().iter().any(|other| {
                one.digits().starts_with(other.digits()) || other.digits().starts_with(one.digits())
            })
        }),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_and_blocks() {
        for (one, other, expected) in [
            ("+4930123456", "4930123456", true),
            ("+4930123456", "+4930123457", false),
            ("+49301234*", "+4930123456", true),
            ("+49301234*", "+4930123556", false),
            ("+49301234*", "+4930123410..+4930123425", true),
            ("+49301234*", "+4940*", false),
        ] {
            let one = PhoneNumber::new(one);
            let other = PhoneNumber::new(other);
            assert_eq!(overlap(&one, &other), expected, "{}", other.as_str());
            assert_eq!(overlap(&other, &one), expected, "{}", other.as_str());
        }
    }
}
