//! Finds the calls that a changed trunk or rule no longer takes.
//!
//! Such calls do not reach the object, so they are counted as *unmatched* at the trunk that their source has used. Anybody
//! who can forge that source can add unmatched calls, but cannot take the real ones away. So they count only as far as the
//! object's own calls have stopped.

use std::time::Duration;

use tandem_model::{ObjectKey, ReasonCode, RoutingEvent, RoutingKey, Timestamp};

use crate::counts::{Count, Counts, Periods, reaches, split_latest};
use crate::sample::{MIN_EVIDENCE, evidence_of_fewer};

/// The latest calls that give the rate before a change. More would reach back into earlier outages.
const CALLS_FOR_RATE: u64 = 200;
/// The rate of calls may fall to this share by itself.
const MIN_USUAL_RATE: f64 = 0.85;

/// Compares the number of calls since a change with their rate before it.
#[derive(Clone, Copy)]
pub(crate) struct Forecast {
    pub(crate) changed_at: Timestamp,
    /// The length of the period after the change.
    pub(crate) elapsed: Duration,
}

impl Forecast {
    /// The calls that `object` lacks; 0 if chance can explain that.
    pub(crate) fn missing_calls(self, calls: &Periods<'_>, object: &ObjectKey) -> f64 {
        let calls = calls.filter(|count| reaches(&count.key, Some(object)));
        let actual = sum(&calls.after);
        // A small loss shows only against many calls.
        let proven = [CALLS_FOR_RATE, u64::MAX].into_iter().find_map(|most| {
            let (former, expected) = self.former_and_expected(&calls, most);
            let evidence = evidence_of_fewer(actual, MIN_USUAL_RATE * expected, former);
            (evidence >= MIN_EVIDENCE).then_some(expected - actual)
        });
        proven.unwrap_or(0.0)
    }

    /// The calls that are unmatched because of the change, with their most frequent reason. `trunks` has the calls of the
    /// object's trunks, and `missing` is [`Self::missing_calls`].
    pub(crate) fn lost_calls(
        self,
        trunks: &Periods<'_>,
        missing: f64,
        reasons: &[ReasonCode],
    ) -> Option<(ReasonCode, u64)> {
        let excess = |reason: &ReasonCode| {
            (
                *reason,
                self.surplus(trunks, |key| key.event == RoutingEvent::Unmatched(*reason)),
            )
        };
        let (reason, unmatched) = reasons
            .iter()
            .map(excess)
            .max_by(|one, other| one.1.total_cmp(&other.1))?;
        // If another rule has taken the calls over, the trunks lack none.
        let at_trunks = -self.surplus(trunks, |key| key.event == RoutingEvent::Began);
        // The factor allows for the error of the forecast.
        let lost = unmatched.min(2.0 * missing.min(at_trunks));
        (lost >= 1.0).then(|| (reason, lost.round() as u64))
    }

    /// Whether most calls that begin at a rule are new to it, and make up for much of the `missing` calls of another.
    pub(crate) fn has_taken_over(self, calls: &Periods<'_>, missing: f64) -> bool {
        let (expected, actual) =
            self.expected_and_actual(calls, |key| key.event == RoutingEvent::Began);
        2.0 * (actual - expected) >= actual.max(missing)
    }

    fn surplus(self, calls: &Periods<'_>, is_counted: impl Fn(&RoutingKey) -> bool) -> f64 {
        let (expected, actual) = self.expected_and_actual(calls, is_counted);
        actual - expected
    }

    fn expected_and_actual(
        self,
        calls: &Periods<'_>,
        is_counted: impl Fn(&RoutingKey) -> bool,
    ) -> (f64, f64) {
        let calls = calls.filter(|count| is_counted(&count.key));
        let (_, expected) = self.former_and_expected(&calls, CALLS_FOR_RATE);
        (expected, sum(&calls.after))
    }

    /// About `most` of the latest calls before the change, and the calls that their rate would have brought since.
    fn former_and_expected(self, calls: &Periods<'_>, most: u64) -> (f64, f64) {
        let forecast = |counts: &[&Count], period: Duration| {
            let former = sum(counts);
            (former, former * self.elapsed.div_duration_f64(period))
        };
        let (mut latest, _) = split_latest(
            &calls.latest,
            |count| count.start,
            |count| count.calls,
            most,
        );
        let Some(mut since) = latest.last().map(|count| count.start) else {
            return forecast(&calls.before, Counts::WINDOW);
        };
        // The calls may have begun in the middle of their first step.
        let second_step = since.saturating_add(RoutingKey::STEP);
        if latest[0].start > since
            && second_step.saturating_add(RoutingKey::STEP / 2) < self.changed_at
        {
            latest.retain(|count| count.start > since);
            since = second_step;
        }
        // A gateway whose clock is ahead must not shorten the time.
        let until = self.changed_at.max(latest[0].start);
        forecast(&latest, until.abs_diff(since).max(RoutingKey::STEP / 2))
    }
}

fn sum(counts: &[&Count]) -> f64 {
    counts.iter().map(|count| count.calls).sum::<u64>() as f64
}
