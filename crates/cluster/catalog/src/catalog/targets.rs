//! Finds the rule that a target `rule:NAME` names, and the rules whose targets name a rule.
//!
//! The text after `rule:` may be a [`Split`], which names several rules. A rule whose name looks like a split outranks that
//! reading, so that stored targets keep their meaning.

use std::sync::Arc;

use tandem_model::{
    DispatchRule, DispatchRuleId, DispatchRuleSpec, Fallback, RuleDirection, RuleExit, Split,
    attribute,
};

use super::ProjectCatalog;
use super::lookup::Key;
use super::names::NamedKind;
use crate::hash_index::{HashIndex, hash_of};

/// Why a call cannot continue at a name. The text tells the user what to do.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum InvalidTarget {
    /// No rule for inbound calls has the name or the id.
    #[error("no rule of this project has that name: create that rule first, or correct the name")]
    Missing,
    /// Several rules have the name.
    #[error("several rules would have that name: give them different names, or write an id")]
    Ambiguous,
    /// Any caller of the referrer could dial through the target.
    #[error("a rule that forwards to the dialled number cannot be a target: choose another rule")]
    ForwardsToDialled,
}

/// Finds rules by the names in their targets.
#[derive(Clone, Default, PartialEq, Eq, Debug)]
pub(super) struct TargetIndex(HashIndex<DispatchRuleId>);

impl TargetIndex {
    pub(super) fn replace(&mut self, before: Option<&DispatchRule>, now: Option<&DispatchRule>) {
        if let Some(rule) = before {
            self.change(rule, HashIndex::remove);
        }
        if let Some(rule) = now {
            self.change(rule, HashIndex::insert);
        }
    }

    fn change(
        &mut self,
        rule: &DispatchRule,
        change: fn(&mut HashIndex<DispatchRuleId>, u64, &DispatchRuleId),
    ) {
        for (_, text) in written_targets(&rule.spec) {
            change(&mut self.0, hash_of(&&*text), &rule.id);
            for name in Split::from_target(&text).unwrap_or_default().names() {
                change(&mut self.0, hash_of(&name), &rule.id);
            }
        }
    }
}

impl ProjectCatalog {
    /// The rule at which a call continues for the target `rule:NAME`. An id outranks a name.
    ///
    /// # Errors
    /// [`InvalidTarget`].
    pub fn target_rule(&self, name: &str) -> Result<&Arc<DispatchRule>, InvalidTarget> {
        let is_inbound = |rule: &&Arc<DispatchRule>| rule.direction() == RuleDirection::Inbound;
        let by_id = DispatchRuleId::try_new(name)
            .ok()
            .and_then(|id| self.dispatch_rule(&id))
            .filter(is_inbound);
        let mut by_name = self
            .rules_at(&Key::name(NamedKind::DispatchRule.as_str(), name))
            .filter(|rule| !name.is_empty() && rule.spec.name.trim() == name)
            .filter(is_inbound);
        let rule = match by_id {
            Some(rule) => rule,
            None => {
                let first = by_name.next().ok_or(InvalidTarget::Missing)?;
                by_name
                    .next()
                    .map_or(Ok(first), |_| Err(InvalidTarget::Ambiguous))?
            }
        };
        if rule.spec.forwards_to_dialled() {
            return Err(InvalidTarget::ForwardsToDialled);
        }
        Ok(rule)
    }

    /// Reads the text after `rule:` as a split. `None` if it is the name of a single rule.
    #[must_use]
    pub fn target_split(&self, text: &str) -> Option<Split> {
        Split::from_target(text)
            .ok()
            .filter(|_| self.target_rule(text) == Err(InvalidTarget::Missing))
    }

    /// Checks that a call can continue at every rule that the text after `rule:` names.
    ///
    /// # Errors
    /// [`InvalidTarget`] for the first rule at which it cannot.
    pub fn check_target(&self, text: &str) -> Result<(), InvalidTarget> {
        names_in(text, self.target_split(text).as_ref())
            .iter()
            .try_for_each(|name| self.target_rule(name).map(drop))
    }

    /// Like [`rule_targets`], but knows the rules whose names look like splits.
    pub(crate) fn targets_of(&self, spec: &DispatchRuleSpec) -> Vec<(RuleExit, Box<str>)> {
        named_rules(spec, |text| self.target_split(text))
    }

    /// Whether a stored rule leads to this one. An application may still name a rule to which none does.
    #[must_use]
    pub fn is_target(&self, rule: &DispatchRule) -> bool {
        self.referrers(rule).next().is_some()
    }

    /// The rules with a target that has the name or the id of this rule.
    pub(crate) fn referrers<'a>(
        &'a self,
        rule: &'a DispatchRule,
    ) -> impl Iterator<Item = &'a Arc<DispatchRule>> {
        [rule.spec.name.trim(), rule.id.as_str()]
            .into_iter()
            .flat_map(|name| self.rule_targets.0.get(hash_of(&name)))
            .filter_map(|id| self.dispatch_rule(id))
    }
}

/// The names of the rules to which the attributes of a rule lead, including its own TwiML. A split gives each of its names.
#[must_use]
pub fn rule_targets(spec: &DispatchRuleSpec) -> Vec<(RuleExit, Box<str>)> {
    named_rules(spec, |text| Split::from_target(text).ok())
}

fn named_rules(
    spec: &DispatchRuleSpec,
    read_split: impl Fn(&str) -> Option<Split>,
) -> Vec<(RuleExit, Box<str>)> {
    written_targets(spec)
        .into_iter()
        .flat_map(|(exit, text)| {
            let names = names_in(&text, read_split(&text).as_ref());
            names.into_iter().map(move |name| (exit, name))
        })
        .collect()
}

fn names_in(text: &str, split: Option<&Split>) -> Vec<Box<str>> {
    let names = split.map_or_else(|| vec![text], Split::names);
    names.into_iter().map(Box::from).collect()
}

/// The texts after `rule:` in the attributes of a rule, including those in its own TwiML.
#[must_use]
pub fn written_targets(spec: &DispatchRuleSpec) -> Vec<(RuleExit, Box<str>)> {
    let of_policies = spec
        .exits()
        .filter_map(|(exit, target)| Some((exit, target.rule()?.into())));
    let of_twiml = spec
        .attributes
        .get(attribute::VOICE_TWIML)
        .into_iter()
        .flat_map(|text| twiml_targets(text))
        .map(|name| (RuleExit::Twiml, name));
    of_policies.chain(of_twiml).collect()
}

/// The texts after `rule:` in the `<Redirect>` verbs of a document.
#[must_use]
pub fn twiml_targets(text: &str) -> Vec<Box<str>> {
    // Most documents name no rule, and need not be parsed.
    Some(text)
        .filter(|text| text.contains(Fallback::RULE_PREFIX))
        .and_then(|text| tandem_twiml::parse(text, None).ok())
        .into_iter()
        .flat_map(|document| document.verbs)
        .filter_map(|verb| verb.rule().map(Box::from))
        .collect()
}
