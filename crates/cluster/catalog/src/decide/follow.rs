//! Updates routing rules when a trunk gets one of their numbers: the rule then also names that trunk.
//!
//! A *routing rule* is a dispatch rule that is given by its phone numbers, and names every trunk that has one of them.

use std::collections::HashSet;

use tandem_model::{
    DispatchRule, InboundTrunk, OutboundTrunk, PhoneNumber, RuleDirection, Timestamp, TrunkId,
    missing_numbers,
};

use super::rule;
use crate::claims::Scope;
use crate::validate::is_routing_rule;
use crate::{Event, ProjectCatalog};

/// The updates of routing rules that follow from an event about a trunk.
pub(super) fn rules(catalog: &ProjectCatalog, event: &Event, now: Timestamp) -> Vec<Event> {
    if let Some(trunk) = event.inbound_trunk() {
        let InboundTrunk { id, spec, .. } = trunk.as_ref();
        let before = catalog.inbound_trunk(id).map(|trunk| &*trunk.spec.numbers);
        return add_trunk_to_rules(
            catalog,
            id,
            before,
            &spec.numbers,
            RuleDirection::Inbound,
            now,
        );
    }
    if let Some(trunk) = event.outbound_trunk() {
        let OutboundTrunk { id, spec, .. } = trunk.as_ref();
        let before = catalog.outbound_trunk(id).map(|trunk| &*trunk.spec.numbers);
        return add_trunk_to_rules(
            catalog,
            id,
            before,
            &spec.numbers,
            RuleDirection::Outbound,
            now,
        );
    }
    Vec::new()
}

fn add_trunk_to_rules(
    catalog: &ProjectCatalog,
    trunk: &TrunkId,
    before: Option<&[PhoneNumber]>,
    numbers: &[PhoneNumber],
    direction: RuleDirection,
    now: Timestamp,
) -> Vec<Event> {
    let mut seen = HashSet::new();
    let mut events = Vec::new();
    for number in missing_numbers(numbers, before.unwrap_or_default()) {
        for rule in catalog.rules_of_number(number) {
            let follows = rule.direction() == direction && is_routing_rule(rule);
            let is_there = rule.spec.scope.trunk_ids.contains(trunk);
            // A rule may have several of the new numbers, and is updated once.
            if follows && !is_there && seen.insert(&rule.id) {
                events.extend(with_trunk(catalog, rule, trunk, now));
            }
        }
    }
    events
}

/// Adds the trunk to the rule, unless another rule already claims the calls of this trunk and number.
fn with_trunk(
    catalog: &ProjectCatalog,
    rule: &DispatchRule,
    trunk: &TrunkId,
    now: Timestamp,
) -> Option<Event> {
    let mut spec = rule.spec.clone();
    spec.scope.trunk_ids.push(trunk.clone());
    let conflict = catalog.rule_conflict(Scope::of_rule(&spec), Some(&rule.id));
    conflict
        .is_none()
        .then(|| rule::updated_event(rule, spec, now))
}
