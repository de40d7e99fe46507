//! Finds the rule of a call whose trunk is known.
//!
//! A rule may list a number of the call by a prefix or a range, or its caller as withheld. So the search is repeated for each
//! *variant* of the call, which has such keys in place of its numbers. Without prefixes and ranges, most calls have only one.

use std::iter::once;

use super::Matcher;
use crate::candidate::Found;
use crate::considered::Recorder;
use crate::key::{Key, Numbers};
use crate::options::{Caller, rule_rejection};
use crate::rule_set::best_admitting;
use crate::trunk_entry::TrunkMatch;
use crate::{Outcome, PinInput, Refusal};

/// A call as rules are compared with it.
pub(super) struct RuleQuery<'a> {
    call: Numbers,
    /// The other variants, the narrowest first.
    wider: Vec<Numbers>,
    caller: Caller<'a>,
    pin: PinInput,
}

impl RuleQuery<'_> {
    fn variants(&self) -> impl Iterator<Item = Numbers> {
        once(self.call).chain(self.wider.iter().copied())
    }
}

impl Matcher {
    pub(super) fn rule_query<'a>(
        &self,
        call: Numbers,
        called: &str,
        caller: Caller<'a>,
        pin: PinInput,
    ) -> RuleQuery<'a> {
        let mut wider = self.caller_variants(call, caller);
        let callers = wider.len();
        for stem in self.rule_stem_forms.keys_of(called) {
            let in_stem = self.hasher.with_called(call, &stem);
            wider.push(in_stem);
            for index in 0..callers {
                wider.push(in_stem.with_caller_of(wider[index]));
            }
        }
        RuleQuery {
            call,
            wider,
            caller,
            pin,
        }
    }

    /// Finds the best rule: rules of the trunk first, then rules without trunks. If no rule admits the caller, the
    /// refusal is that of the best rule that matched otherwise.
    pub(super) fn find_rule<'m, R: Recorder>(
        &'m self,
        trunk: Option<TrunkMatch<'m>>,
        query: &RuleQuery<'_>,
        recorder: &mut R,
    ) -> Result<Option<Found<'m>>, Refusal> {
        let mut refusal = None;
        // The key is read only on demand, because that costs a cache miss.
        let key = || trunk.map(TrunkMatch::trunk_key);
        let of_trunk = trunk.and_then(|trunk| {
            if query.wider.is_empty() {
                let best = self.best_of_trunk(trunk, query.call, query.pin)?;
                if !best.is_restricted() {
                    return Some(best);
                }
            }
            self.best_rule(key(), query, &mut refusal)
        });
        let best = of_trunk
            .or_else(|| self.best_rule(None, query, &mut refusal))
            .map(|best| self.or_blocklist(best, key, query));
        if R::IS_RECORDING {
            if trunk.is_some() {
                self.record_rules(key(), of_trunk.and(best), query, recorder);
            }
            if of_trunk.is_none() {
                self.record_rules(None, best, query, recorder);
            }
        }
        match (best, refusal) {
            (None, Some(refusal)) => Err(refusal),
            (best, _) => Ok(best),
        }
    }

    /// The best rule that admits the caller, among those of a trunk, or those without trunks.
    pub(super) fn best_rule(
        &self,
        trunk: Option<Key>,
        query: &RuleQuery<'_>,
        refusal: &mut Option<Refusal>,
    ) -> Option<Found<'_>> {
        query
            .variants()
            .filter_map(|call| {
                let sets = self.rules.of_call(trunk, call);
                let first = sets
                    .into_iter()
                    .flatten()
                    .filter_map(|set| set.best(call, query.pin))
                    .min_by(|one, other| one.candidate.order(other.candidate))?;
                // All candidates are read only if the best one has allow-lists.
                if first.is_restricted() {
                    return best_admitting(sets, call, query.caller, query.pin, refusal);
                }
                Some(first)
            })
            .reduce(|best, wider| {
                if wider.candidate.beats(best.candidate) {
                    wider
                } else {
                    best
                }
            })
    }

    /// Replaces a rule with a PIN by one that rejects the caller by name, or that caller could guess PINs. This is no part of
    /// the order of rules, where it would also lift a blocklist above the rules without a PIN that are its exceptions.
    pub(super) fn or_blocklist<'m>(
        &'m self,
        best: Found<'m>,
        trunk: impl FnOnce() -> Option<Key>,
        query: &RuleQuery<'_>,
    ) -> Found<'m> {
        if !best.has_pin {
            return best;
        }
        let scopes = trunk().map(Some).into_iter().chain([None]);
        scopes
            .flat_map(|trunk| query.variants().map(move |call| (trunk, call)))
            .flat_map(|(trunk, call)| {
                let sets = self.rules.of_call(trunk, call).into_iter().flatten();
                sets.flat_map(move |set| set.without_pin(call))
            })
            .map(Found::new)
            .find(|found| {
                let rule = self.rules.resolve(&self.hasher, *found);
                rule.spec.rejects_listed_callers() && rule_rejection(rule, query.caller).is_none()
            })
            .unwrap_or(best)
    }

    fn record_rules(
        &self,
        trunk: Option<Key>,
        best: Option<Found<'_>>,
        query: &RuleQuery<'_>,
        recorder: &mut impl Recorder,
    ) {
        let rule = best.map(|found| &**found.rule());
        if let Some(rule) = rule {
            recorder.rule(&rule.id, Outcome::Chosen);
        }
        for call in query.variants() {
            for set in self.rules.of_call(trunk, call).into_iter().flatten() {
                set.record(call, rule, query.caller, query.pin, recorder);
            }
        }
    }

    /// The best rule of a trunk: from its index entry, and from `rules` for the rules that the entry does not have.
    fn best_of_trunk<'m>(
        &'m self,
        entry: TrunkMatch<'m>,
        call: Numbers,
        pin: PinInput,
    ) -> Option<Found<'m>> {
        let here = entry.best(call, pin);
        if entry.has_number_rules() && entry.has_trunk_rules() {
            return here;
        }
        let trunk = entry.trunk_key();
        let of_number = || self.rules.of_number(trunk, call);
        let of_number = (!entry.has_number_rules()).then(of_number);
        let of_trunk = || self.rules.of_trunk(trunk);
        let of_trunk = (!entry.has_trunk_rules()).then(of_trunk);
        let elsewhere = [of_number, of_trunk].into_iter().flatten().flatten();
        let elsewhere = elsewhere.filter_map(|rules| rules.best(call, pin));
        let order = |one: &Found<'_>, other: &Found<'_>| one.candidate.order(other.candidate);
        here.into_iter().chain(elsewhere).min_by(order)
    }
}
