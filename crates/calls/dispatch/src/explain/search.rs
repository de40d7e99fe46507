//! Finds the trunks and rules that are nearest to a call.
//!
//! *Near* means that the call fails few of their conditions, or only by typical slips: see `Comparison::distance`. The
//! *indexed* candidates are those that the index has under the call's numbers. A bounded scan of the catalog adds
//! others.

use std::collections::HashSet;
use std::rc::Rc;

use tandem_model::PhoneNumber;

use super::predicate::{CallValues, Comparison};
use super::subject::Subject;
use crate::formats::{NormalizedNumbers, format_of};
use crate::{Attempt, Considered, MAX_CONSIDERED, Refusal, Routed, Routing, Verdict};

/// The maximum number of trunks, and of rules, that a rejected call is compared with besides those of its numbers.
const MAX_SCANNED: usize = 20_000;

/// A decided call with its candidates, the nearest first.
pub(super) struct Search<'a> {
    pub(super) routing: &'a Routing,
    pub(super) call: Attempt<'a>,
    pub(super) routed: &'a Routed,
    pub(super) values: Rc<CallValues<'a>>,
    pub(super) trunks: Vec<Comparison<'a>>,
    pub(super) rules: Vec<Comparison<'a>>,
}

impl<'a> Search<'a> {
    pub(super) fn new(routing: &'a Routing, call: &Attempt<'a>, routed: &'a Routed) -> Self {
        let matcher = routing.matcher();
        let trunk = routed.trunk().map(|trunk| &trunk.id);
        let call = Attempt {
            pin: routed.pin,
            authenticated: trunk,
            ..*call
        };
        let (_, considered) = matcher.explain(&call);
        // Trunks and rules refuse with the same codes, but after a trunk's refusal no rule is considered.
        let is_refused_by_trunk = considered.rules.is_empty()
            && matches!(
                routed.decision.verdict,
                Verdict::Refuse(Refusal::SourceNotAllowed | Refusal::CallerNotAllowed)
            );
        let needs_no_trunk = call.account.is_some()
            || (matcher.calls_without_trunk().admits(call.source) && !is_refused_by_trunk);
        let values = Rc::new(CallValues {
            catalog: routing.catalog(),
            call,
            numbers: matcher.compared_numbers(&call),
            trunk,
            reaches_rules: trunk.is_some() || needs_no_trunk,
        });
        let mut search = Self {
            routing,
            call,
            routed,
            values,
            trunks: Vec::new(),
            rules: Vec::new(),
        };
        search.trunks = search.nearest_trunks(&considered);
        search.rules = search.nearest_rules(&considered);
        search
    }

    /// Whether the call fails because no trunk admits it.
    pub(super) fn needs_trunk(&self) -> bool {
        !self.values.reaches_rules
            || self.routed.decision.verdict == Verdict::Refuse(Refusal::NoTrunk)
    }

    fn nearest_trunks(&self, considered: &Considered) -> Vec<Comparison<'a>> {
        let catalog = self.routing.catalog();
        let number = PhoneNumber::new(&self.values.numbers.called);
        let of_number = catalog
            .inbound_trunks_of_number(&number)
            .map(|trunk| &trunk.id);
        let ids = considered.trunks.iter().map(|(id, _)| id).chain(of_number);
        let indexed = ids
            .take(MAX_CONSIDERED)
            .filter_map(|id| catalog.inbound_trunk(id));
        let indexed = self
            .routed
            .decision
            .trunk
            .iter()
            .chain(indexed)
            .map(|trunk| self.compare(Subject::Trunk(trunk)));
        let others = catalog
            .inbound_trunks()
            .chain(catalog.lent_inbound_trunks())
            .take(scan_limit(self.needs_trunk()));
        let others = others.map(|trunk| {
            // Each trunk reads the numbers with its own format.
            let numbers = NormalizedNumbers::in_format(&self.call, format_of(trunk));
            let values = CallValues {
                numbers,
                ..*self.values
            };
            Comparison::new(Subject::Trunk(trunk), Rc::new(values))
        });
        nearest_first(indexed, others)
    }

    fn nearest_rules(&self, considered: &Considered) -> Vec<Comparison<'a>> {
        let catalog = self.routing.catalog();
        let indexed = considered
            .rules
            .iter()
            .filter_map(|(id, _)| catalog.dispatch_rule(id));
        let indexed = self
            .routed
            .rule()
            .into_iter()
            .chain(indexed.map(|rule| &**rule));
        let number = PhoneNumber::new(&self.values.numbers.called);
        let of_number = catalog.rules_of_number(&number).take(MAX_CONSIDERED);
        let of_number = of_number.filter_map(|rule| catalog.dispatch_rule(&rule.id));
        let limit = scan_limit(self.routed.reason().is_some() && !self.needs_trunk());
        let others = of_number.chain(catalog.dispatch_rules().take(limit));
        nearest_first(
            indexed.map(|rule| self.compare(Subject::Rule(rule))),
            others.map(|rule| self.compare(Subject::Rule(rule))),
        )
    }

    fn compare(&self, subject: Subject<'a>) -> Comparison<'a> {
        Comparison::new(subject, Rc::clone(&self.values))
    }
}

/// Only the step at which a call fails is worth a long search.
fn scan_limit(has_failed: bool) -> usize {
    if has_failed {
        MAX_SCANNED
    } else {
        MAX_CONSIDERED
    }
}

/// The indexed candidates have decided the verdict, so they come first and keep their order.
fn nearest_first<'a>(
    indexed: impl Iterator<Item = Comparison<'a>>,
    others: impl Iterator<Item = Comparison<'a>>,
) -> Vec<Comparison<'a>> {
    let mut others: Vec<_> = others.collect();
    // Among equals, an object that lists the call's source belongs to the call's provider.
    others.sort_by_cached_key(|one| (one.distance(), one.subject.sources().is_empty()));
    let mut seen = HashSet::new();
    let distinct = indexed
        .chain(others)
        .filter(|one| seen.insert(one.subject.id()));
    distinct.take(MAX_CONSIDERED).collect()
}
