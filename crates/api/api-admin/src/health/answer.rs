//! Puts the problems of all nodes together into the response of `GetHealth`.

use std::collections::BTreeMap;

use tandem_catalog::ProjectCatalog;
use tandem_health::{Check, Problem, Severity};
use tandem_model::DispatchRuleId;
use tandem_wire::admin as wire;

use super::audience::Audience;
use crate::records::trunk_name;

/// The most problems of one check in a response.
const MAX_PROBLEMS: usize = 20;
/// The checks that are about one rule or trunk, and so name it. All others add up over rules and trunks.
const CHECKS_OF_OBJECTS: [Check; 4] = [
    Check::CallsRejected,
    Check::TrunkDown,
    Check::CarrierFailing,
    Check::ApplicationFailing,
];
/// The checks that can concern a customer, one for each subject.
const CHECKS_OF_CUSTOMERS: [Check; 6] = [
    Check::CallsLost,
    Check::Settings,
    Check::Trunks,
    Check::TrunkDown,
    Check::ApplicationFailing,
    Check::Rules,
];

/// `catalog` is that of the problem's project.
pub(super) fn problem(
    problem: Problem,
    catalog: &ProjectCatalog,
    node_ids: &[u64],
) -> wire::HealthProblem {
    let check = problem.check;
    let text = if CHECKS_OF_OBJECTS.contains(&check) && !problem.source.is_empty() {
        format!("{}: {}", object(catalog, &problem.source), problem.text)
    } else {
        problem.text
    };
    wire::HealthProblem {
        check: check.name().to_owned(),
        severity: check.severity().name().to_owned(),
        subject: check.subject().to_owned(),
        text,
        remedy: problem.remedy,
        project: problem.project.to_field(),
        node_ids: node_ids.to_vec(),
        count: problem.count,
        age_seconds: problem.age.as_secs().try_into().unwrap_or(u32::MAX),
        can_acknowledge: check.can_be_acknowledged(),
    }
}

/// Tells the operator whose problem it is, and how the commands of its remedy reach that project.
pub(super) fn name_project(problem: &mut wire::HealthProblem, prefix: &str) {
    problem.text.insert_str(0, prefix);
    if problem.remedy.contains("`tandem ") {
        problem.remedy += &format!(" Add `--project {}` to the command.", problem.project);
    }
}

/// Names a rule or trunk, as in `rule menu (ivr.example.com)`. One that is deleted or has no name keeps its id.
fn object(catalog: &ProjectCatalog, id: &str) -> String {
    let or_id = |name: String| if name.is_empty() { id.to_owned() } else { name };
    let rule = DispatchRuleId::try_new(id)
        .ok()
        .and_then(|id| catalog.dispatch_rule(&id));
    let Some(rule) = rule else {
        return match trunk_name(catalog, id) {
            Some(name) => format!("trunk {}", or_id(name)),
            None => id.to_owned(),
        };
    };
    let name = or_id(rule.spec.name.to_string());
    match rule.spec.application_name() {
        Some(application) => format!("rule {name} ({application})"),
        None => format!("rule {name}"),
    }
}

/// Joins the equal problems of several nodes, sorts them by check, and bounds their number.
pub(super) fn merged(problems: Vec<wire::HealthProblem>) -> Vec<wire::HealthProblem> {
    // A check of a later release has no place in the order, and so comes first.
    let mut by_check = BTreeMap::<_, BTreeMap<_, wire::HealthProblem>>::new();
    for problem in problems {
        by_check
            .entry((Check::parse(&problem.check), problem.check.clone()))
            .or_default()
            .entry((problem.project.clone(), problem.text.clone()))
            .and_modify(|known| add(known, &problem))
            .or_insert(problem);
    }
    by_check
        .into_values()
        .flat_map(|of_check| bounded(of_check.into_values().collect()))
        .collect()
}

fn add(sum: &mut wire::HealthProblem, other: &wire::HealthProblem) {
    sum.count = sum.count.saturating_add(other.count);
    sum.age_seconds = sum.age_seconds.min(other.age_seconds);
    sum.node_ids.extend(&other.node_ids);
    sum.node_ids.sort_unstable();
    sum.node_ids.dedup();
}

fn bounded(mut of_check: Vec<wire::HealthProblem>) -> Vec<wire::HealthProblem> {
    let left_out = of_check.split_off(MAX_PROBLEMS.min(of_check.len()));
    let count = left_out.len();
    of_check.extend(
        left_out
            .into_iter()
            .next()
            .map(|first| wire::HealthProblem {
                check: first.check,
                severity: first.severity,
                subject: first.subject,
                text: format!("{count} more problems of this kind are not listed"),
                ..wire::HealthProblem::default()
            }),
    );
    of_check
}

pub(super) fn severity(problems: &[wire::HealthProblem]) -> &'static str {
    [Severity::Critical, Severity::Warning]
        .map(Severity::name)
        .into_iter()
        .find(|name| problems.iter().any(|problem| problem.severity == *name))
        .unwrap_or("ok")
}

/// The subjects that concern an audience, each with the text for the case that it has no problem.
pub(super) fn subjects(
    status: &wire::ClusterStatusResponse,
    audience: Audience,
) -> Vec<wire::HealthSubject> {
    let checks = match audience {
        Audience::Operator | Audience::AllProjects | Audience::Staff => Check::ALL,
        Audience::Customer(_) => &CHECKS_OF_CUSTOMERS,
    };
    let mut names: Vec<_> = checks.iter().map(|check| check.subject()).collect();
    names.dedup();
    names
        .into_iter()
        .filter_map(|name| {
            Some(wire::HealthSubject {
                name: name.to_owned(),
                summary: summary(name, status)?,
            })
        })
        .collect()
}

/// `None` for a subject that this cluster does not have.
fn summary(subject: &str, status: &wire::ClusterStatusResponse) -> Option<String> {
    let fixed = match subject {
        "nodes" => {
            let calls: u32 = status
                .members
                .iter()
                .filter_map(|member| Some(member.load.as_ref()?.calls))
                .sum();
            let nodes = status.members.len();
            return Some(format!("ready: {nodes}; live calls: {calls}"));
        }
        "floating IP" => {
            let holders: Vec<_> = status
                .floating_ips
                .iter()
                .filter_map(|one| Some(format!("node {} has {}", one.holder_ids.first()?, one.ip)))
                .collect();
            return (!status.floating_ips.is_empty()).then(|| holders.join("; "));
        }
        "log" => {
            let revision = status.revision;
            return Some(format!("changes are recorded; revision {revision}"));
        }
        "clocks" => "they agree",
        "disk" => "there is free space",
        "calls" => "none was lost, and none has failed because of Tandem",
        "limits" => "none is reached",
        "data" => "it is stored, and none was dropped",
        "settings" => "no warnings",
        "certificate" => "none needs attention",
        "keys" => "no problem that this role may see",
        "trunks" => "each inbound trunk has addresses or a password",
        "rules" => "their agents, accounts and sounds are there",
        "errors" => "none was logged lately",
        _ => "none is failing",
    };
    Some(fixed.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn reported(check: Check, text: &str, node: u64) -> wire::HealthProblem {
        let occurrence = Problem {
            count: 2,
            ..Problem::new(check, text)
        };
        problem(occurrence, &ProjectCatalog::default(), &[node])
    }

    #[test]
    fn thirty_nodes_with_one_cause_make_one_problem() {
        let mut problems: Vec<_> = (1..=30)
            .map(|node| reported(Check::ServerFailing, "refused", node))
            .collect();
        assert_eq!(severity(&problems), "warning");
        problems.push(reported(Check::CallsLost, "lost", 7));

        let merged = merged(problems);
        let sums: Vec<_> = merged
            .iter()
            .map(|problem| {
                (
                    problem.check.as_str(),
                    problem.count,
                    problem.node_ids.len(),
                )
            })
            .collect();
        assert_eq!(sums, [("calls-lost", 2, 1), ("server-failing", 60, 30)]);
        assert_eq!(severity(&merged), "critical");
    }

    #[test]
    fn problems_beyond_the_bound_are_counted() {
        let problems = (0..25).map(|rule| reported(Check::Rules, &rule.to_string(), 1));
        let merged = merged(problems.collect());
        assert_eq!(merged.len(), MAX_PROBLEMS + 1);
        assert!(merged[MAX_PROBLEMS].text.starts_with("5 more "));
    }
}
