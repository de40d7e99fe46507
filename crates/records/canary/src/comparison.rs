//! Compares one group of calls before and after a change, and finds the failures that have another cause.

use tandem_model::{ObjectKey, ReasonCode, RoutingKey};

use crate::Doubt;
use crate::counts::{Count, Periods, Totals, reaches, split_latest};
use crate::sample::{MIN_EVIDENCE, Sample};
use crate::subject::is_failure_of_rule;

/// Fewer failures may be those of one caller who tries again.
const MIN_FAILURES: u64 = 10;
/// The minimum if no call succeeds. A route set sends only trial calls to a trunk that has failed three times.
const MIN_FAILURES_OF_ALL: u64 = 5;
/// The evidence for another cause. It is low, because a needless undo is worse than a missed one.
const MIN_EVIDENCE_OF_OTHER_CAUSE: f64 = 3.0;
/// The last calls before a change that show whether a failure had begun.
const LAST_CALLS: u64 = 10;
/// The fewest calls of the latest revisions that are a baseline of their own.
const MIN_CALLS_OF_LATEST_REVISIONS: u64 = 20;
/// A rise by this share is suspicious, even if there are too few calls to prove it.
const SUSPICIOUS_RISE: f64 = 0.2;

/// The failures of a call whose agent does not come, which depend on who loses patience first.
pub(crate) const MISSING_AGENT: [ReasonCode; 5] = [
    ReasonCode::NoAgentWorker,
    ReasonCode::AgentFailed,
    ReasonCode::AgentUnavailable,
    ReasonCode::RingingTimeout,
    ReasonCode::WaitTimeout,
];

/// The ways in which a call stays unanswered although its rule works.
const UNANSWERED: [ReasonCode; 3] = [
    ReasonCode::Cancelled,
    ReasonCode::NotRegistered,
    ReasonCode::AgentWorkersFull,
];

/// The calls that reach one object.
#[derive(Clone)]
pub(crate) struct Traffic<'a> {
    pub(crate) counts: Periods<'a>,
    /// `None` if all calls in `counts` are meant.
    pub(crate) object: Option<&'a ObjectKey>,
}

impl Traffic<'_> {
    fn calls(&self, count: &Count) -> u64 {
        if reaches(&count.key, self.object) {
            count.calls
        } else {
            0
        }
    }

    /// The calls with one symptom, including those that still wait for an agent.
    fn sample_of(&self, counts: &[&Count], symptom: ReasonCode) -> Sample {
        let totals = Totals::new(counts, self.object, |reason, _| {
            is_same_symptom(reason, symptom)
        });
        Sample::new(totals.calls, totals.sample().failed + totals.open_waits)
    }

    /// Whether the last calls before the change had this symptom more often than the earlier ones.
    fn had_begun(&self, symptom: ReasonCode) -> bool {
        let order = |count: &Count| (count.key.revision, count.start);
        let (last, _) = split_latest(
            &self.counts.latest,
            order,
            |count| self.calls(count),
            LAST_CALLS,
        );
        let last = self.sample_of(&last, symptom);
        let all = self.sample_of(&self.counts.before, symptom);
        let earlier = Sample::new(
            all.calls.saturating_sub(last.calls),
            all.failed.saturating_sub(last.failed),
        );
        has_risen(earlier, last, 1)
    }

    /// Whether these calls have had the symptom more often since the change. They are one of `groups` that are looked at.
    pub(crate) fn has_caught(&self, symptom: ReasonCode, groups: usize) -> bool {
        let [before, after] =
            [&self.counts.before, &self.counts.after].map(|counts| self.sample_of(counts, symptom));
        has_risen(before, after, groups)
    }
}

fn has_risen(before: Sample, after: Sample, groups: usize) -> bool {
    after.failed > 1
        && after.evidence_of_rise(before) >= MIN_EVIDENCE_OF_OTHER_CAUSE + (groups as f64).ln()
}

fn is_same_symptom(one: ReasonCode, other: ReasonCode) -> bool {
    one == other || (MISSING_AGENT.contains(&one) && MISSING_AGENT.contains(&other))
}

/// The calls that a change affects, with the calls that they are compared with.
pub(crate) struct Comparison<'a> {
    /// Only its periods before the change are read.
    pub(crate) baseline: Traffic<'a>,
    /// Only its period after the change is read.
    pub(crate) affected: Traffic<'a>,
    /// The calls that are unmatched since the change.
    pub(crate) lost: Option<(ReasonCode, u64)>,
}

/// The result of a [`Comparison`].
#[derive(Clone, Copy)]
pub(crate) struct Finding {
    pub(crate) before: Sample,
    pub(crate) after: Sample,
    pub(crate) reason: Option<ReasonCode>,
    pub(crate) evidence: f64,
    pub(crate) excused: u64,
    pub(crate) doubt: Option<Doubt>,
}

impl Finding {
    /// Whether the calls clearly fail more often. This is one of `comparisons` that could say so by chance.
    pub(crate) fn is_worse(&self, comparisons: usize) -> bool {
        let Sample { calls, failed } = self.after;
        let is_enough =
            failed >= MIN_FAILURES || (failed >= MIN_FAILURES_OF_ALL && failed == calls);
        is_enough && self.evidence >= MIN_EVIDENCE + (comparisons as f64).ln()
    }

    pub(crate) fn is_suspicious(&self) -> bool {
        self.after.share() >= self.before.share() + SUSPICIOUS_RISE
    }
}

impl Comparison<'_> {
    /// Compares the failures that `may_cause` selects, without those that had begun before or that have another cause.
    pub(crate) fn finding(
        &self,
        may_cause: impl Fn(ReasonCode, &RoutingKey) -> bool,
        has_other_cause: impl Fn(ReasonCode) -> bool,
    ) -> Finding {
        let after = Totals::new(
            &self.affected.counts.after,
            self.affected.object,
            &may_cause,
        );
        let waits = (after.open_waits > 0).then_some(ReasonCode::NoAgentWorker);
        let mut excused = Vec::from_iter(after.failures.keys().copied().chain(waits));
        excused.retain(|symptom| self.baseline.had_begun(*symptom) || has_other_cause(*symptom));
        let is_counted = |reason, key: &RoutingKey| {
            may_cause(reason, key)
                && !excused
                    .iter()
                    .any(|symptom| is_same_symptom(reason, *symptom))
        };
        // The whole baseline may have the failures of an earlier change that was undone by hand.
        let whole = &self.baseline.counts.before;
        let (of_latest_revisions, earlier) = split_latest(
            whole,
            |count| count.key.revision,
            |count| self.baseline.calls(count),
            MIN_CALLS_OF_LATEST_REVISIONS,
        );
        let finding = self.finding_against(whole, is_counted);
        let other =
            (!earlier.is_empty()).then(|| self.finding_against(&of_latest_revisions, is_counted));
        let all = self
            .finding_against(whole, |reason, key| {
                may_cause(reason, key) || is_failure_of_rule(reason)
            })
            .after;
        let excused = all.failed.saturating_sub(finding.after.failed);
        // A failure as old as the baseline shows no rise, and so is not among the excused ones.
        let has_always_failed = finding.before.share() > 0.5 && all.share() > 0.5;
        let doubt = if 2 * excused > all.calls || has_always_failed {
            Some(Doubt::OtherCause)
        } else {
            self.has_more_unanswered().then_some(Doubt::Unanswered)
        };
        Finding {
            excused,
            doubt,
            ..other
                .filter(|other| other.evidence > finding.evidence)
                .unwrap_or(finding)
        }
    }

    /// Callers hang up, phones go offline and workers fill up by themselves, so that undoes nothing. But it is the only sign of a rule at which nobody answers.
    fn has_more_unanswered(&self) -> bool {
        let unanswered = self.finding_against(&self.baseline.counts.before, |reason, key| {
            UNANSWERED.contains(&reason) && !key.is_outbound
        });
        self.lost.is_none()
            && unanswered.is_suspicious()
            && has_risen(unanswered.before, unanswered.after, 1)
    }

    fn finding_against(
        &self,
        baseline: &[&Count],
        is_counted: impl Fn(ReasonCode, &RoutingKey) -> bool,
    ) -> Finding {
        let before = Totals::new(baseline, self.baseline.object, &is_counted);
        let mut after = Totals::new(
            &self.affected.counts.after,
            self.affected.object,
            &is_counted,
        )
        .with_overdue_agents(&before);
        if let Some((reason, calls)) = self.lost {
            after.calls += calls;
            after.add_failures(reason, calls);
        }
        Finding {
            before: before.sample(),
            after: after.sample(),
            reason: after.main_reason(),
            evidence: after.sample().evidence_of_rise(before.sample()),
            excused: 0,
            doubt: None,
        }
    }
}
