use std::sync::Arc;

use tandem_model::DispatchRule;

use crate::candidate::Candidate;
use crate::key::{Hasher, Key, Numbers};
use crate::map::Map;
use crate::rule_set::{RuleSet, RuleSets};

/// All rules, indexed by trunk and number.
#[derive(Clone, Default)]
pub(crate) struct Rules {
    by_id: Map<Arc<DispatchRule>>,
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

    /// All rules of a trunk that can match a call.
    pub(crate) fn of_call(&self, trunk: Key, call: Numbers) -> RuleSets<'_> {
        [self.of_number(trunk, call), self.of_trunk(trunk)]
    }

    /// The rules without trunks.
    pub(crate) fn without_trunks(&self) -> Option<&RuleSet> {
        self.without_trunks.as_ref()
    }

    /// Replaces the rule with this id under all its keys, and returns the old one. `None` deletes it.
    pub(crate) fn replace(
        &mut self,
        hasher: &Hasher,
        id: &str,
        rule: Option<&Arc<DispatchRule>>,
    ) -> Option<Arc<DispatchRule>> {
        let key = hasher.id(id);
        let old = self.by_id.get(key).cloned();
        self.by_id.alter(key, |_| rule.cloned());
        for (rule, is_added) in [(old.as_ref(), false), (rule, true)] {
            if let Some(rule) = rule {
                self.index(hasher, rule, is_added);
            }
        }
        old
    }

    fn index(&mut self, hasher: &Hasher, rule: &Arc<DispatchRule>, is_added: bool) {
        let scope = &rule.spec.scope;
        for numbers in hasher.pairs(&scope.inbound_numbers, &scope.numbers) {
            let candidate = Candidate::new(numbers, rule);
            let change = |set: Option<RuleSet>| {
                if is_added {
                    Some(RuleSet::with(set, candidate.clone()))
                } else {
                    RuleSet::without(set, &candidate)
                }
            };
            for id in &scope.trunk_ids {
                let trunk = hasher.id(id.as_str());
                if numbers.names_called() {
                    self.of_number.alter(trunk.with_called(numbers), change);
                } else {
                    self.of_trunk.alter(trunk, change);
                }
            }
            if scope.trunk_ids.is_empty() {
                self.without_trunks = change(self.without_trunks.take());
            }
        }
    }
}
