//! Finds the applications that have failed their latest calls.

use chrono::{DateTime, TimeDelta, Utc};
use tandem_wire::admin::{CallStatsGroup, GetCallStatsRequest, GetCallStatsResponse};

use super::report::Check;
use crate::age;

const SUBJECT: &str = "applications";
/// The period and the tolerated share of failures are those of the alert `TandemApplicationFails`.
const PERIOD_MINUTES: i64 = 15;
const MAX_FAILED_PERCENT: u64 = 5;
/// The most groups that a node returns.
const MAX_RULES: u32 = 1_000;

/// Asks for the statistics that [`checks`] needs. `now` is the node's time.
pub(super) fn request(now: DateTime<Utc>, all_projects: bool) -> GetCallStatsRequest {
    GetCallStatsRequest {
        by: "rule".to_owned(),
        since: Some(age::to_timestamp(now - TimeDelta::minutes(PERIOD_MINUTES))),
        limit: MAX_RULES,
        all_projects,
        ..GetCallStatsRequest::default()
    }
}

pub(super) fn checks(by_rule: &GetCallStatsResponse) -> Vec<Check> {
    let otherwise = match by_rule.problems.first() {
        Some(gap) => format!("none is known to fail, but calls are missing: {gap}"),
        None => format!("none is failing in the calls of the last {PERIOD_MINUTES} minutes"),
    };
    Check::each(
        SUBJECT,
        by_rule.groups.iter().filter_map(problem),
        otherwise,
    )
}

fn problem(rule: &CallStatsGroup) -> Option<String> {
    let stats = rule.stats?;
    let failures = stats.application_failures;
    if failures.saturating_mul(100) <= stats.attempts.saturating_mul(MAX_FAILED_PERCENT) {
        return None;
    }
    let mut command = "tandem call list".to_owned();
    if !rule.key.is_empty() {
        command += &format!(" --rule {}", rule.key);
    }
    if !["", "default"].contains(&rule.project.as_str()) {
        command += &format!(" --project {}", rule.project);
    }
    Some(format!(
        "{} has failed in {failures} of {} calls in the last {PERIOD_MINUTES} minutes: see `{command}`, then `tandem call trace ID`",
        application(rule),
        stats.attempts
    ))
}

fn application(rule: &CallStatsGroup) -> String {
    if rule.key.is_empty() {
        return "the application of calls without a rule".to_owned();
    }
    let name = if rule.name.is_empty() {
        &rule.key
    } else {
        &rule.name
    };
    match rule.application.as_str() {
        "" => format!("the application of rule {name}"),
        application => format!("the application of rule {name} ({application})"),
    }
}

#[cfg(test)]
mod tests {
    use tandem_wire::admin::CallStats;

    use super::*;

    #[test]
    fn application_is_named_above_five_percent() {
        let rule = |application_failures| CallStatsGroup {
            key: "SDR_1".to_owned(),
            name: "menu".to_owned(),
            application: "ivr.example.com".to_owned(),
            project: "p_1".to_owned(),
            stats: Some(CallStats {
                attempts: 100,
                application_failures,
                carrier_failures: 50,
                ..CallStats::default()
            }),
            ..CallStatsGroup::default()
        };
        assert_eq!(problem(&rule(5)), None);
        let text = problem(&rule(6)).expect("a problem");
        assert!(
            text.contains("rule menu (ivr.example.com) has failed in 6 of 100"),
            "{text}"
        );
        assert!(text.contains("--rule SDR_1 --project p_1`"), "{text}");
    }
}
