//! The numbers of a catalog with their trunks and rules, which the directory keeps between requests.

use std::collections::BTreeSet;
use std::sync::Arc;

use imbl::{OrdMap, OrdSet};
use tandem_catalog::{Difference, Multimap, NumberSet, Object, ObjectId};
use tandem_model::{DispatchRuleId, NumberBlock, PhoneNumber, TrunkId};

use crate::options::takes_calls;

/// Stands for all numbers that have no entry of their own.
pub const ANY_NUMBER: &str = "*";

/// The id of a trunk, or the empty text for all trunks, and a called number or [`ANY_NUMBER`].
type RuleKey = (Arc<str>, Arc<str>);

/// The value of a [`Projection`](tandem_catalog::Projection). Clones share their memory.
#[derive(Clone, Default, PartialEq, Eq, Debug)]
pub struct NumberIndex {
    /// Each number and block that the project names.
    pub(super) numbers: NumberSet<Owner>,
    pub(super) rules: Multimap<RuleKey, DispatchRuleId>,
    /// How many rules for any number each trunk has: by trunk, and by that count.
    general_rules: OrdMap<Arc<str>, usize>,
    by_general_rules: OrdSet<(usize, Arc<str>)>,
}

/// The reason why a number is in the index. Inbound trunks sort first.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Owner {
    Object(ObjectId),
    Reservation,
}

impl NumberIndex {
    /// Follows the numbers of own and lent trunks, of rules and of accounts, and the reserved ones.
    pub fn update(&mut self, difference: &Difference<'_>) {
        let catalog = difference.catalog;
        if difference.is_first {
            for trunk in catalog.lent_inbound_trunks() {
                self.replace(None, Some(&Object::InboundTrunk(Arc::clone(trunk))));
            }
            let reserved = catalog
                .project()
                .into_iter()
                .flat_map(|project| &project.spec.numbers)
                .map(|number| (spelling(number), Owner::Reservation));
            self.numbers.replace(&BTreeSet::new(), &reserved.collect());
        }
        for change in &difference.changes {
            self.replace(change.before.as_ref(), change.after.as_ref());
        }
    }

    fn replace(&mut self, before: Option<&Object>, after: Option<&Object>) {
        if before.and_then(called_numbers) != after.and_then(called_numbers) {
            self.numbers.replace(&listings(before), &listings(after));
        }
        let [before, after] = [before, after].map(rule_entries);
        for (key, id) in before.difference(&after) {
            self.rules.remove(key.clone(), id.clone());
            self.count_general_rule(key, -1);
        }
        for (key, id) in after.difference(&before) {
            self.rules.insert(key.clone(), id.clone());
            self.count_general_rule(key, 1);
        }
    }

    fn count_general_rule(&mut self, (trunk, number): &RuleKey, step: isize) {
        if &**number != ANY_NUMBER {
            return;
        }
        let former = self.general_rules.remove(trunk).unwrap_or(0);
        self.by_general_rules.remove(&(former, Arc::clone(trunk)));
        if let count @ 1.. = former.saturating_add_signed(step) {
            self.general_rules.insert(Arc::clone(trunk), count);
            self.by_general_rules.insert((count, Arc::clone(trunk)));
        }
    }

    /// The most rules for any number that one trunk has. The time for each entry of the directory grows with them.
    #[must_use]
    pub fn general_rule_count(&self) -> usize {
        self.by_general_rules
            .get_max()
            .map_or(0, |(count, _)| *count)
    }
}

/// `None` for an object that calls cannot reach by a number. An empty list stands for any number.
fn called_numbers(object: &Object) -> Option<&[PhoneNumber]> {
    match object {
        Object::InboundTrunk(trunk) => {
            let options = trunk.spec.options.as_ref();
            Some(object.numbers()).filter(|_| options.is_none_or(|options| !options.is_idle))
        }
        Object::DispatchRule(rule) => takes_calls(rule).then(|| object.numbers()),
        Object::Account(account) => account.spec.number.as_ref().map(std::slice::from_ref),
        Object::OutboundTrunk(_)
        | Object::RouteSet(_)
        | Object::CountryRoute(_)
        | Object::Webhook(_) => None,
    }
}

fn listings(object: Option<&Object>) -> BTreeSet<(Arc<str>, Owner)> {
    let Some((object, numbers)) = object.and_then(|one| Some((one, called_numbers(one)?))) else {
        return BTreeSet::new();
    };
    spellings(numbers)
        .map(|number| (number, Owner::Object(object.id())))
        .collect()
}

fn rule_entries(object: Option<&Object>) -> BTreeSet<(RuleKey, DispatchRuleId)> {
    let mut entries = BTreeSet::new();
    if let Some(Object::DispatchRule(rule)) = object
        && takes_calls(rule)
    {
        let scope = &rule.spec.scope;
        let trunks: Vec<Arc<str>> = scope
            .trunk_ids
            .iter()
            .map(TrunkId::as_str)
            .chain(scope.trunk_ids.is_empty().then_some(""))
            .map(Arc::from)
            .collect();
        for number in spellings(&scope.numbers) {
            for trunk in &trunks {
                entries.insert(((Arc::clone(trunk), Arc::clone(&number)), rule.id.clone()));
            }
        }
    }
    entries
}

fn spellings(numbers: &[PhoneNumber]) -> impl Iterator<Item = Arc<str>> {
    numbers
        .iter()
        .map(spelling)
        .chain(numbers.is_empty().then(|| ANY_NUMBER.into()))
}

pub(super) fn spelling(number: &PhoneNumber) -> Arc<str> {
    match NumberBlock::of(number) {
        Some(_) => number.as_str().into(),
        None => number.normalized().into(),
    }
}
