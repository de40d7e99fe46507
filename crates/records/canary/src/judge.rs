//! Chooses the calls that are compared for each changed object, and joins the findings to one verdict.

use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use tandem_catalog::{ClusterCatalog, ObjectId};
use tandem_model::{
    AccountId, DispatchRuleId, ObjectKey, ReasonCode, RoutingEvent, RoutingKey, Timestamp, TrunkId,
};

use crate::comparison::{Comparison, Finding, MISSING_AGENT, Traffic};
use crate::counts::{Counts, Periods, flooded_rules};
use crate::subject::{MEDIA, Subject, is_failure_of_rule};
use crate::unmatched::Forecast;
use crate::{Doubt, GuardedRevision, Judgement, Verdict};

/// A change is undone only if [`judge`] finds it worse again after this time. An outage shows first where most calls are,
/// and the untouched objects need a moment to show it too.
pub const CONFIRMATION_DELAY: Duration = Duration::from_secs(6);
/// No change is worse sooner, because all its calls may still be starting.
const MIN_AGE: Duration = Duration::from_secs(4);
/// The calls after which a change without failures is fine.
const MIN_CALLS: u64 = 20;

const UNMATCHED_AT_TRUNK: [ReasonCode; 4] = [
    ReasonCode::NoTrunk,
    ReasonCode::SourceNotAllowed,
    ReasonCode::AuthFailed,
    ReasonCode::NoRule,
];

/// Judges a revision by the counts up to `now`. `catalog` is the present one.
#[must_use]
pub fn judge(
    guarded: &GuardedRevision,
    counts: &Counts,
    catalog: &ClusterCatalog,
    now: Timestamp,
) -> Judgement {
    let subjects: Vec<_> = guarded
        .changes
        .iter()
        .filter_map(|(project, change)| {
            Subject::new(*project, change, catalog.of_project(*project))
        })
        .collect();
    let age = now.max(guarded.changed_at).abs_diff(guarded.changed_at);
    let all = Periods::new(counts, guarded.revision);
    let calls = Calls {
        by_object: all.group_by(|key| &key.route),
        all,
        flooded: flooded_rules(counts, guarded.revision),
        subjects: &subjects,
        catalog,
        forecast: Forecast {
            changed_at: guarded.changed_at,
            elapsed: age.min(Counts::WINDOW),
        },
        untouched: Default::default(),
    };
    let findings: Vec<_> = subjects
        .iter()
        .flat_map(|subject| {
            calls
                .findings(subject)
                .into_iter()
                .map(move |finding| (subject, finding))
        })
        .collect();
    let Some((verdict, subject, finding)) = conclusion(&findings, age) else {
        return Judgement {
            is_partial: counts.is_partial,
            ..Judgement::default()
        };
    };
    Judgement {
        verdict,
        object: Some(subject.id.clone()),
        before: finding.before,
        after: finding.after,
        reason: finding.reason,
        excused: finding.excused,
        doubt: finding.doubt.filter(|_| verdict == Verdict::TooFewCalls),
        is_partial: counts.is_partial,
    }
}

/// The verdict, with the finding that shows it best.
fn conclusion<'a>(
    findings: &[(&'a Subject, Finding)],
    age: Duration,
) -> Option<(Verdict, &'a Subject, Finding)> {
    let comparisons = findings
        .iter()
        .filter(|(_, finding)| finding.after.calls > 0)
        .count();
    let strongest = |is_wanted: &dyn Fn(&Finding) -> bool| {
        let wanted = findings.iter().filter(|(_, finding)| is_wanted(finding));
        wanted
            .max_by(|one, other| one.1.evidence.total_cmp(&other.1.evidence))
            .copied()
    };
    if let Some((subject, finding)) = strongest(&|finding| finding.is_worse(comparisons)) {
        let verdict = if age < MIN_AGE {
            Verdict::TooFewCalls
        } else {
            Verdict::Worse
        };
        return Some((verdict, subject, finding));
    }
    if let Some((subject, finding)) =
        strongest(&|finding| finding.is_suspicious() || finding.doubt.is_some())
    {
        return Some((Verdict::TooFewCalls, subject, finding));
    }
    let (subject, busiest) = *findings
        .iter()
        .max_by_key(|(_, finding)| (finding.after.calls, finding.before.calls))?;
    let verdict = if busiest.after.calls < MIN_CALLS {
        Verdict::TooFewCalls
    } else {
        Verdict::Fine
    };
    Some((verdict, subject, busiest))
}

/// All calls around a change.
struct Calls<'a> {
    all: Periods<'a>,
    by_object: BTreeMap<&'a ObjectKey, Periods<'a>>,
    flooded: BTreeSet<&'a ObjectKey>,
    subjects: &'a [Subject],
    catalog: &'a ClusterCatalog,
    forecast: Forecast,
    /// [`Self::untouched`] of inbound and of outbound calls. Only a failure needs them.
    untouched: [OnceCell<Vec<Traffic<'a>>>; 2],
}

impl<'a> Calls<'a> {
    fn findings(&self, subject: &'a Subject) -> Vec<Finding> {
        let own = if matches!(subject.id, ObjectId::CountryRoute(_)) {
            Traffic {
                counts: self
                    .all
                    .filter(|count| count.key.is_outbound && count.project == subject.project),
                object: None,
            }
        } else {
            self.through(&subject.key)
        };
        let mut lost = None;
        let mut successors = Vec::new();
        let missing = self.forecast.missing_calls(&own.counts, &subject.key);
        if subject.has_new_scope && missing > 0.0 {
            if matches!(subject.id, ObjectId::InboundTrunk(_)) {
                lost = self
                    .forecast
                    .lost_calls(&own.counts, missing, &UNMATCHED_AT_TRUNK);
            } else if matches!(subject.id, ObjectId::DispatchRule(_)) {
                let trunks = self.trunks_of(&own);
                lost = self
                    .forecast
                    .lost_calls(&trunks, missing, &[ReasonCode::NoRule]);
                successors = self.successors(&trunks, missing);
            }
        }
        if missing > 0.0 && subject.may_break_media() {
            lost = lost.or_else(|| self.forecast.lost_calls(&own.counts, missing, &MEDIA));
        }
        // A small share of a split would vanish among the other calls of its rule.
        successors.extend(subject.new_targets.iter().map(|target| {
            let edge = [subject.key.clone(), target.clone()];
            Traffic {
                counts: own
                    .counts
                    .filter(|count| count.key.route.windows(2).any(|pair| pair == edge)),
                object: Some(target),
            }
        }));
        let baseline = if subject.has_new_scope && own.counts.before.is_empty() {
            self.predecessor(&own).unwrap_or_else(|| own.clone())
        } else {
            own.clone()
        };
        let of_own = Comparison {
            baseline: baseline.clone(),
            affected: own,
            lost,
        };
        let may_cause = |reason, key: &RoutingKey| {
            subject.may_cause(reason, key) && !self.ends_at_later_change(key)
        };
        let mut findings = vec![of_own.finding(may_cause, |symptom| {
            self.has_other_cause(symptom, &of_own.affected)
        })];
        for affected in successors {
            let comparison = Comparison {
                baseline: baseline.clone(),
                affected,
                lost: None,
            };
            let mut finding = comparison.finding(
                |reason, key| is_failure_of_rule(reason) && !self.ends_at_later_change(key),
                |symptom| self.has_other_cause(symptom, &comparison.affected),
            );
            let target = comparison.affected.object;
            let is_share = target.is_some_and(|target| subject.new_shares.contains(target));
            if is_share && finding.after.calls < MIN_CALLS {
                finding.doubt = Some(Doubt::QuietShare);
            }
            findings.push(finding);
        }
        findings
    }

    /// A failure at an object that a later revision has changed is that revision's, and an undo would not mend it.
    fn ends_at_later_change(&self, key: &RoutingKey) -> bool {
        key.route.last().is_some_and(|last| {
            self.subjects.iter().all(|subject| subject.key != *last) && self.has_changed_since(last)
        })
    }

    fn has_other_cause(&self, symptom: ReasonCode, affected: &Traffic<'_>) -> bool {
        self.may_be_overload(symptom, affected) || self.is_elsewhere(symptom, affected)
    }

    /// The calls of unknown sources are not judged, but enough of them overload the application or carrier of those that are.
    fn may_be_overload(&self, symptom: ReasonCode, affected: &Traffic<'_>) -> bool {
        // Full workers have a reason of their own, so a flood does not hide a misspelt agent.
        !MISSING_AGENT.contains(&symptom)
            && affected
                .counts
                .after
                .iter()
                .flat_map(|count| &count.key.route)
                .any(|object| self.flooded.contains(object))
    }

    /// Whether a symptom has also risen among untouched calls other than the `affected` ones.
    fn is_elsewhere(&self, symptom: ReasonCode, affected: &Traffic<'_>) -> bool {
        // A country route affects all outbound calls.
        let (Some(_), Some(first)) = (affected.object, affected.counts.after.first()) else {
            return false;
        };
        let untouched = self.untouched(first.key.is_outbound);
        // The calls that a rule has taken over pass no changed object, and must not excuse themselves.
        let is_among_them = !self
            .subjects
            .iter()
            .any(|subject| first.key.route.contains(&subject.key));
        untouched
            .iter()
            .filter(|other| {
                !is_among_them || (other.object.is_some() && other.object != affected.object)
            })
            .any(|other| other.has_caught(symptom, untouched.len()))
    }

    fn through(&self, object: &'a ObjectKey) -> Traffic<'a> {
        Traffic {
            counts: self.by_object.get(object).cloned().unwrap_or_default(),
            object: Some(object),
        }
    }

    /// All calls of the trunks from which a rule got its calls.
    fn trunks_of(&self, rule: &Traffic<'a>) -> Periods<'a> {
        let matched = rule
            .counts
            .before
            .iter()
            .filter(|count| count.key.event == RoutingEvent::Began);
        let trunks = BTreeSet::from_iter(matched.filter_map(|count| count.key.route.first()));
        self.all.filter(|count| {
            count
                .key
                .route
                .first()
                .is_some_and(|first| trunks.contains(first))
        })
    }

    /// The rules of these trunks that now match the `missing` calls of another rule.
    fn successors(&self, trunks: &Periods<'a>, missing: f64) -> Vec<Traffic<'a>> {
        let by_rule = trunks.group_by(|key| key.route.get(1..).unwrap_or_default());
        by_rule
            .into_iter()
            .filter(|(_, counts)| self.forecast.has_taken_over(counts, missing))
            .map(|(rule, counts)| Traffic {
                counts,
                object: Some(rule),
            })
            .collect()
    }

    /// For an object without earlier calls: those of the object that passes it the most.
    fn predecessor(&self, new: &Traffic<'a>) -> Option<Traffic<'a>> {
        let candidates = new.counts.after.iter().filter_map(|count| {
            let pair = count
                .key
                .route
                .windows(2)
                .find(|pair| Some(&pair[1]) == new.object)?;
            Some((count.calls, &pair[0]))
        });
        Some(self.through(candidates.max()?.1))
    }

    /// The calls that pass no changed object, by the object at which they can fail, and all together.
    ///
    /// The directions are apart, because an inbound call that is forwarded fails together with its outbound leg.
    fn untouched(&self, is_outbound: bool) -> &[Traffic<'a>] {
        self.untouched[usize::from(is_outbound)].get_or_init(|| {
            let mut changed = BTreeSet::from_iter(self.subjects.iter().map(|subject| &subject.key));
            changed.extend(
                self.by_object
                    .keys()
                    .copied()
                    .filter(|object| self.has_changed_since(object)),
            );
            let calls = self.all.filter(|count| {
                count.key.is_outbound == is_outbound
                    && !count
                        .key
                        .route
                        .iter()
                        .any(|object| changed.contains(object))
            });
            let by_last = calls.group_by(|key| &key.route[key.route.len().saturating_sub(1)..]);
            by_last
                .into_iter()
                .map(|(object, counts)| Traffic {
                    counts,
                    object: Some(object),
                })
                .chain([Traffic {
                    counts: calls,
                    object: None,
                }])
                .collect()
        })
    }

    /// Two broken changes must not excuse each other.
    fn has_changed_since(&self, object: &ObjectKey) -> bool {
        let id = object.as_str();
        let (Ok(trunk), Ok(rule), Ok(account)) = (
            TrunkId::try_new(id),
            DispatchRuleId::try_new(id),
            AccountId::try_new(id),
        ) else {
            return false;
        };
        let catalog = self.catalog.containing(id);
        [
            ObjectId::DispatchRule(rule),
            ObjectId::InboundTrunk(trunk.clone()),
            ObjectId::OutboundTrunk(trunk.clone()),
            ObjectId::RouteSet(trunk),
            ObjectId::Account(account),
        ]
        .iter()
        .find_map(|id| catalog.object(id))
        .is_some_and(|object| object.stamps().updated_at >= self.forecast.changed_at)
    }
}
