//! Lists the steps that calls can take from a rule, and from the rules that these lead to.
//!
//! A *link* is a step that the rules allow, and a *hop* one that a call has taken.

use std::collections::{HashSet, VecDeque};

use tandem_catalog::{ProjectCatalog, written_targets};
use tandem_model::{DispatchRule, Fallback, RuleDestination, RuleExit, Timestamp, attribute};

use crate::CallPath;

/// One step that calls can take from a rule to a target.
#[derive(Clone, Debug)]
pub struct RuleLink<'a> {
    rule: &'a DispatchRule,
    exit: RuleExit,
    target: Fallback,
    next_rule: Option<&'a DispatchRule>,
    /// The callers that take the link, if it is one side of a split.
    share: Option<String>,
}

/// The links from one rule on, breadth first. Those of each rule are listed once, so it ends even if the rules have a loop.
pub struct RuleLinks<'a> {
    catalog: &'a ProjectCatalog,
    pending: VecDeque<RuleLink<'a>>,
    /// The ids of the rules whose links have been pending.
    visited: HashSet<&'a str>,
}

impl<'a> RuleLink<'a> {
    /// The rule that the calls leave.
    #[must_use]
    pub fn rule(&self) -> &'a DispatchRule {
        self.rule
    }

    /// Why they leave. Never [`RuleExit::Callback`], whose targets only the application knows.
    #[must_use]
    pub fn exit(&self) -> RuleExit {
        self.exit
    }

    /// The rule at which they continue; `None` for other targets.
    #[must_use]
    pub fn next_rule(&self) -> Option<&'a DispatchRule> {
        self.next_rule
    }

    /// The destination of the next rule, or else the target itself.
    #[must_use]
    pub fn destination(&self) -> RuleDestination {
        match self.next_rule {
            Some(next) => RuleDestination::from_rule(&next.spec),
            None => RuleDestination::from_target(&self.target),
        }
    }

    /// Whether this is the link of a closed rule, and a call at this instant would take it.
    #[must_use]
    pub fn is_closed_at(&self, at: Timestamp) -> bool {
        self.exit == RuleExit::Closed && self.rule.spec.target_while_closed(at).is_some()
    }

    /// The calls that take the link, in a few words, such as `key 1` or `after 1m: 10% of callers`.
    #[must_use]
    pub fn condition(&self) -> String {
        match &self.share {
            None => self.exit_condition(),
            Some(share) if self.exit == RuleExit::Forward => share.clone(),
            Some(share) => format!("{}: {share}", self.exit_condition()),
        }
    }

    fn exit_condition(&self) -> String {
        match self.exit {
            RuleExit::Closed => closed_condition(self.rule),
            RuleExit::Forward => "always".to_owned(),
            RuleExit::Key(key) => format!("key {key}"),
            RuleExit::Otherwise => "no or wrong key".to_owned(),
            RuleExit::Unanswered => "no answer".to_owned(),
            RuleExit::Wait => wait_condition(self.rule),
            RuleExit::Callback => "by the callback".to_owned(),
            RuleExit::Twiml => "by the TwiML".to_owned(),
        }
    }

    pub(crate) fn target(&self) -> &Fallback {
        &self.target
    }
}

impl<'a> RuleLinks<'a> {
    /// The most links that an answer lists for one rule.
    pub const MAX_LISTED: usize = 64;

    /// The links of the calls that arrive at a rule.
    #[must_use]
    pub fn from_rule(catalog: &'a ProjectCatalog, rule: &'a DispatchRule) -> Self {
        Self {
            catalog,
            pending: own_links(catalog, rule).collect(),
            visited: HashSet::from([rule.id.as_str()]),
        }
    }

    /// The links that a call can still take at the end of its path. Once it is in its room, the hours no longer concern it.
    #[must_use]
    pub fn from_path(catalog: &'a ProjectCatalog, path: &'a CallPath) -> Self {
        let mut links = Self::from_rule(catalog, path.last_rule());
        if path.room_rule().is_some() {
            links.pending.retain(|link| link.exit != RuleExit::Closed);
        }
        links
    }

    /// Leaves out the links of all further rules.
    pub(crate) fn nearest(self) -> impl Iterator<Item = RuleLink<'a>> {
        self.pending.into_iter()
    }
}

impl<'a> Iterator for RuleLinks<'a> {
    type Item = RuleLink<'a>;

    fn next(&mut self) -> Option<Self::Item> {
        let link = self.pending.pop_front()?;
        if let Some(next) = link.next_rule
            && self.visited.insert(next.id.as_str())
        {
            self.pending.extend(own_links(self.catalog, next));
        }
        Some(link)
    }
}

fn own_links<'a>(
    catalog: &'a ProjectCatalog,
    rule: &'a DispatchRule,
) -> impl Iterator<Item = RuleLink<'a>> {
    // An account or a number to which a rule forwards all its calls is that rule's destination.
    let of_policies = rule
        .spec
        .exits()
        .filter(|(exit, target)| *exit != RuleExit::Forward || target.rule().is_some())
        .map(|(exit, target)| (exit, target.clone()));
    let of_twiml = written_targets(&rule.spec)
        .into_iter()
        .filter(|(exit, _)| *exit == RuleExit::Twiml)
        .map(|(exit, name)| (exit, Fallback::Rule(name)));
    of_policies.chain(of_twiml).flat_map(move |(exit, target)| {
        let link = |target: Fallback, share: Option<String>| RuleLink {
            rule,
            exit,
            next_rule: target
                .rule()
                .and_then(|name| catalog.target_rule(name).ok())
                .map(AsRef::as_ref),
            target,
            share,
        };
        match target.rule().and_then(|text| catalog.target_split(text)) {
            None => vec![link(target, None)],
            Some(split) => split
                .names()
                .into_iter()
                .map(|name| {
                    link(
                        Fallback::Rule(name.into()),
                        Some(split.describe_share(name)),
                    )
                })
                .collect(),
        }
    })
}

/// The text of an attribute as the operator has written it. Empty values count as absent, as in all policies.
pub(crate) fn written<'a>(rule: &'a DispatchRule, name: &str) -> Option<&'a str> {
    let value = rule.spec.attributes.get(name)?.trim();
    (!value.is_empty()).then_some(value)
}

fn closed_condition(rule: &DispatchRule) -> String {
    let hours = written(rule, attribute::HOURS_OPEN);
    let zone = written(rule, attribute::HOURS_TIME_ZONE).unwrap_or_default();
    match (written(rule, attribute::HOURS_OVERRIDE), hours) {
        (Some("closed"), _) => "always (closed by hand)".to_owned(),
        (Some(_), _) => "never (opened by hand)".to_owned(),
        (None, Some(hours)) => format!("outside {hours} ({zone})"),
        (None, None) => "while closed by hand".to_owned(),
    }
}

fn wait_condition(rule: &DispatchRule) -> String {
    let timeout = written(rule, attribute::WAIT_TIMEOUT).map(|time| format!("after {time}"));
    let silence =
        written(rule, attribute::WAIT_SILENCE).map(|time| format!("after {time} of silence"));
    Vec::from_iter(timeout.into_iter().chain(silence)).join(", or ")
}
