use std::slice;
use std::sync::Arc;

use tandem_model::{CallScope, Combinations, DispatchRule};

use crate::candidate::{Candidate, Found};
use crate::key::{Hasher, Key, Numbers};
use crate::map::Map;
use crate::rule_set::{RuleSet, RuleSets};
use crate::stub::{is_stub_current, needs_stub, rule_stub};

/// All rules, indexed by trunk and number.
#[derive(Clone, Default)]
pub(crate) struct Rules {
    by_id: Map<Arc<DispatchRule>>,
    /// The stubs of the large rules, by id.
    stubs: Map<Arc<DispatchRule>>,
    /// Rules that name called numbers, by trunk and number.
    of_number: Map<RuleSet>,
    /// Rules that name no called number, by trunk.
    of_trunk: Map<RuleSet>,
    /// Rules without trunks.
    without_trunks: Option<RuleSet>,
}

impl Rules {
    pub(crate) fn len(&self) -> usize {
        self.by_id.len()
    }

    /// The rules of a trunk that name the called number.
    pub(crate) fn of_number(&self, trunk: Key, numbers: Numbers) -> Option<&RuleSet> {
        self.of_number.get(trunk.with_called(numbers))
    }

    /// The rules of a trunk that name no called number.
    pub(crate) fn of_trunk(&self, trunk: Key) -> Option<&RuleSet> {
        self.of_trunk.get(trunk)
    }

    /// All rules of a trunk that can match a call; for `None`, the rules without trunks.
    pub(crate) fn of_call(&self, trunk: Option<Key>, call: Numbers) -> RuleSets<'_> {
        match trunk {
            Some(trunk) => [self.of_number(trunk, call), self.of_trunk(trunk)],
            None => [self.without_trunks(), None],
        }
    }

    /// The rules without trunks.
    pub(crate) fn without_trunks(&self) -> Option<&RuleSet> {
        self.without_trunks.as_ref()
    }

    /// The rule with this key of an id.
    pub(crate) fn get(&self, key: Key) -> Option<&Arc<DispatchRule>> {
        self.by_id.get(key)
    }

    /// The whole rule that a search has found.
    pub(crate) fn resolve<'m>(
        &'m self,
        hasher: &Hasher,
        found: Found<'m>,
    ) -> &'m Arc<DispatchRule> {
        if !found.is_stub() {
            return found.rule();
        }
        self.get(hasher.id(found.rule().id.as_str()))
            .expect("a rule is removed together with its candidates")
    }

    /// Replaces `old`, the rule with this key, and returns the combinations whose candidates have changed. `None`
    /// stands for a missing rule.
    pub(crate) fn replace<'r>(
        &mut self,
        hasher: &Hasher,
        key: Key,
        old: Option<&'r Arc<DispatchRule>>,
        new: Option<&'r Arc<DispatchRule>>,
    ) -> Vec<Combinations<'r>> {
        let [before, after] = [old, new].map(|rule| CallScope::from_rule(&rule?.spec));
        let large = new.filter(|_| after.is_some_and(needs_stub));
        let kept_stub = large.and_then(|rule| {
            self.stubs
                .get(key)
                .filter(|stub| is_stub_current(&stub.spec, &rule.spec))
                .cloned()
        });
        let mut changed = CallScope::difference(before, after.filter(|_| kept_stub.is_some()));
        let added = CallScope::difference(after, before.filter(|_| kept_stub.is_some()));
        let stub = kept_stub.or_else(|| large.map(|rule| Arc::new(rule_stub(rule))));
        if let Some(old) = old {
            for part in &changed {
                self.index(
                    hasher,
                    part,
                    |numbers| Candidate::new(numbers, old, false),
                    false,
                );
            }
        }
        if let Some(rule) = stub.as_ref().or(new) {
            for part in &added {
                self.index(
                    hasher,
                    part,
                    |numbers| Candidate::new(numbers, rule, stub.is_some()),
                    true,
                );
            }
        }
        self.by_id.alter(key, |_| new.cloned());
        self.stubs.alter(key, |_| stub);
        // A small rule with an unchanged scope has lost and got the same combinations.
        if added != changed {
            changed.extend(added);
        }
        changed
    }

    fn index(
        &mut self,
        hasher: &Hasher,
        part: &Combinations<'_>,
        candidate: impl Fn(Numbers) -> Candidate,
        is_added: bool,
    ) {
        for numbers in hasher.pairs(slice::from_ref(part)) {
            let candidate = candidate(numbers);
            let change = |set: Option<RuleSet>| {
                if is_added {
                    Some(RuleSet::with(set, candidate.clone()))
                } else {
                    RuleSet::without(set, &candidate)
                }
            };
            for id in &part.trunks {
                match id.map(|id| hasher.id(id.as_str())) {
                    Some(trunk) if numbers.names_called() => {
                        self.of_number.alter(trunk.with_called(numbers), change)
                    }
                    Some(trunk) => self.of_trunk.alter(trunk, change),
                    None => self.without_trunks = change(self.without_trunks.take()),
                }
            }
        }
    }
}
