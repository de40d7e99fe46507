//! The rules on a call's path, each with what has become of the call there.

use tandem_model::{Blame, DispatchRuleId, ReasonCode, RuleExit};

use crate::CallRecord;

/// One rule that a call has reached, once or several times.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RuleVisit<'a> {
    /// The rule.
    pub rule: &'a DispatchRuleId,
    /// The party that has made the call fail at this rule, even if a later rule has then served it.
    pub blame: Blame,
    /// Whether the call has ended at a target of the rule, or beyond.
    pub has_left: bool,
}

/// A way by which a call has left a rule.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct TakenExit<'a> {
    /// The rule that it has left.
    pub rule: &'a DispatchRuleId,
    /// The exit.
    pub exit: RuleExit,
    /// `None` for a target that is not a rule.
    pub next_rule: Option<&'a DispatchRuleId>,
}

impl CallRecord {
    /// The rule that has matched the call.
    #[must_use]
    pub fn first_rule(&self) -> Option<&DispatchRuleId> {
        self.verdict.as_ref()?.rule.as_ref()
    }

    /// The call's rule before its first hop, and after each hop. A target that is not a rule keeps the rule.
    fn rule_at_each_step(&self) -> impl Iterator<Item = (usize, &DispatchRuleId)> {
        let path = &self.details.path;
        let first = self.first_rule().or(path.first().map(|hop| &hop.rule));
        let later = path
            .iter()
            .map(|hop| hop.next_rule.as_ref().unwrap_or(&hop.rule));
        first.into_iter().chain(later).enumerate()
    }

    /// Each rule on the path once, in the order in which the call has reached them.
    #[must_use]
    pub fn rule_visits(&self) -> Vec<RuleVisit<'_>> {
        let path = &self.details.path;
        let has_ended_at_rule =
            path.last().is_none_or(|hop| hop.next_rule.is_some()) && !self.has_wait_without_hop();
        let mut visits: Vec<RuleVisit<'_>> = Vec::new();
        for (hops, rule) in self.rule_at_each_step() {
            let is_last = hops == path.len();
            let end = self.failed_end().filter(|_| is_last);
            let failure = if path.is_empty() {
                self.failure()
            } else {
                end.or(self.failure_after(hops))
            };
            let visit = RuleVisit {
                rule,
                blame: failure.map_or(Blame::Nobody, |reason| self.blame_for(reason)),
                has_left: !(is_last && has_ended_at_rule),
            };
            match visits.iter_mut().find(|earlier| earlier.rule == rule) {
                Some(earlier) if earlier.blame == Blame::Nobody => *earlier = visit,
                Some(earlier) => earlier.has_left = visit.has_left,
                None => visits.push(visit),
            }
        }
        visits
    }

    /// Each way by which the call has left a rule, once.
    #[must_use]
    pub fn taken_exits(&self) -> Vec<TakenExit<'_>> {
        let hops = self.details.path.iter().map(|hop| TakenExit {
            rule: &hop.rule,
            exit: hop.exit,
            next_rule: hop.next_rule.as_ref(),
        });
        let last = self.rule_at_each_step().last();
        let wait = last
            .filter(|_| self.has_wait_without_hop())
            .map(|(_, rule)| TakenExit {
                rule,
                exit: RuleExit::Wait,
                next_rule: None,
            });
        let mut exits = Vec::new();
        for exit in hops.chain(wait) {
            if !exits.contains(&exit) {
                exits.push(exit);
            }
        }
        exits
    }

    /// A waiting caller turns to a fallback that is not a rule with only a notice.
    fn has_wait_without_hop(&self) -> bool {
        let mut hops = self.details.path.iter();
        self.notices.contains(&ReasonCode::WaitTimeout)
            && !hops.any(|hop| hop.exit == RuleExit::Wait)
    }
}
