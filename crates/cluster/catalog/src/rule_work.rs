//! Measures the *rule work* of an object: the entries that each node adds to its indexes for it.
//!
//! The work grows with the product of an object's lists, so a rule of 10 kB can have 100,000 entries. It is counted
//! without building any of them.

use tandem_model::{DispatchRuleSpec, InboundTrunkSpec, NumberBlock, PhoneNumber};

use crate::Object;

/// A number is hashed again for each entry, so a SIP user counts once for each of this many bytes.
const BYTES_PER_NUMBER: usize = 64;

pub(crate) fn object_work(object: &Object) -> u64 {
    match object {
        Object::InboundTrunk(trunk) => trunk_work(&trunk.spec),
        Object::DispatchRule(rule) => rule_work(&rule.spec),
        Object::OutboundTrunk(trunk) => list_work(&trunk.spec.numbers),
        Object::RouteSet(_) | Object::CountryRoute(_) | Object::Webhook(_) | Object::Account(_) => {
            0
        }
    }
}

pub(crate) fn trunk_work(spec: &InboundTrunkSpec) -> u64 {
    let patterns = spec
        .options
        .as_ref()
        .map_or(0, |options| options.allowed_callers.len());
    let filters = spec.allowed_addresses.len() + patterns;
    list_work(&spec.numbers)
        .saturating_mul(list_work(&spec.allowed_numbers))
        .saturating_add(filters as u64)
}

pub(crate) fn rule_work(spec: &DispatchRuleSpec) -> u64 {
    let filters = spec.options.as_ref().map_or(0, |options| {
        options.allowed_callers.len() + options.allowed_addresses.len()
    });
    list_work(&spec.scope.numbers)
        .saturating_mul(list_work(&spec.scope.inbound_numbers))
        .saturating_mul(spec.scope.trunk_ids.len().max(1) as u64)
        .saturating_add(filters as u64)
}

/// An empty list is the wildcard, which takes one entry. A range takes one for each prefix that it consists of.
fn list_work(numbers: &[PhoneNumber]) -> u64 {
    let entries = |number: &PhoneNumber| match NumberBlock::of(number) {
        Some(block) => block.stems().len(),
        None => 1 + number.as_str().len() / BYTES_PER_NUMBER,
    };
    numbers.iter().map(entries).sum::<usize>().max(1) as u64
}
