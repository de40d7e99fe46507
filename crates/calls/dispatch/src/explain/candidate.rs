//! The trunks and rules that an explanation lists, each with the result of its comparison with the call.

use tandem_model::{DispatchRule, NumberBlock};

use super::predicate::{Comparison, FailedPredicate};
use super::subject::Subject;
use crate::{BuiltInRule, Routed};

/// A trunk or rule, and why it takes a call or does not.
#[derive(Clone, PartialEq, Eq)]
pub struct Candidate {
    /// `trunk` or `rule`.
    pub kind: &'static str,
    /// The id of the trunk or rule.
    pub id: String,
    /// Empty if the object has no name.
    pub name: String,
    /// `chosen`, `on-the-path`, `outranked`, `not-reached`, or the code of the first failed predicate.
    pub outcome: &'static str,
    /// Every predicate that the call fails.
    pub failed: Vec<FailedPredicate>,
    /// The outcome in words; empty for the chosen candidate, and for a rule at which the call continues.
    pub detail: String,
}

impl Candidate {
    pub(super) fn new(compared: &Comparison<'_>, routed: &Routed) -> Self {
        let subject = compared.subject;
        let failed: Vec<_> = compared.failed().collect();
        let chosen = match subject {
            Subject::Trunk(_) => routed.trunk().map(Subject::Trunk),
            Subject::Rule(_) => routed.rule().map(Subject::Rule),
        };
        let (outcome, detail) = match (failed.first(), chosen) {
            (_, Some(chosen)) if chosen.id() == subject.id() => ("chosen", String::new()),
            _ if is_on_path(subject, routed) => ("on-the-path", String::new()),
            (Some(first), _) => (first.code, compared.text()),
            (None, Some(chosen)) => (
                "outranked",
                format!("it matches, but {chosen} {}", advantage(chosen, subject)),
            ),
            (None, None) => (
                "not-reached",
                "it matches, but a trunk stops the call first".to_owned(),
            ),
        };
        Self {
            kind: subject.kind(),
            id: subject.id().to_owned(),
            name: subject.name().to_owned(),
            outcome,
            failed,
            detail,
        }
    }
}

fn is_on_path(subject: Subject<'_>, routed: &Routed) -> bool {
    routed
        .hops()
        .iter()
        .filter_map(|hop| hop.next_rule.as_ref())
        .any(|id| id.as_str() == subject.id())
}

/// The first criterion of the matcher's order in which the chosen candidate is better.
fn advantage(chosen: Subject<'_>, other: Subject<'_>) -> &'static str {
    let names_numbers = if other.numbers().is_empty() && !chosen.numbers().is_empty() {
        "names the called number"
    } else if other
        .numbers()
        .iter()
        .any(|number| NumberBlock::of(number).is_some())
    {
        "names the called number more exactly, or the caller"
    } else {
        "names the caller"
    };
    let (Subject::Rule(rule), Subject::Rule(other_rule)) = (chosen, other) else {
        return names_numbers;
    };
    let wildcards =
        |one: Subject<'_>| u8::from(one.numbers().is_empty()) + u8::from(one.callers().is_empty());
    let priority = |rule: &DispatchRule| {
        rule.spec
            .options
            .as_ref()
            .map_or(0, |options| options.priority)
    };
    if BuiltInRule::of(chosen.id()).is_some() {
        "comes before rules that do not name the called number"
    } else if rule.spec.rejects_listed_callers() && other_rule.spec.pin.is_some() {
        "rejects the caller by name, which comes before a PIN"
    } else if chosen.trunk_ids().is_empty() != other.trunk_ids().is_empty() {
        "names the trunk"
    } else if wildcards(chosen) != wildcards(other) {
        names_numbers
    } else if rule.spec.pin.is_some() != other_rule.spec.pin.is_some() {
        "has a PIN"
    } else if priority(rule) != priority(other_rule) {
        "has a higher priority"
    } else if other
        .numbers()
        .iter()
        .chain(other.callers())
        .any(|entry| NumberBlock::of(entry).is_some())
    {
        "names a number more exactly, or comes first by kind, room and id"
    } else {
        "comes first by kind (direct, individual, callee), room and id"
    }
}
