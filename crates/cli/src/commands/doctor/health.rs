//! Turns the cluster's own health checks into lines, and adds the one that only a client can make.

use jiff::SignedDuration;
use tandem_wire::admin::{GetHealthRequest, GetHealthResponse, HealthProblem};

use super::report::Check;
use crate::client::methods;
use crate::output::table::plain;
use crate::{Client, ClientError, age};

/// Clocks that follow NTP differ by much less.
const MAX_SKEW: SignedDuration = SignedDuration::from_secs(2);

pub(super) fn fetch(client: &Client) -> Result<Vec<Check>, ClientError> {
    let before = age::now();
    let health = client.call(&methods::GET_HEALTH, &GetHealthRequest::default())?;
    let time = health.time.and_then(age::from_timestamp).unwrap_or(before);
    let least_skew = time
        .duration_since(age::now())
        .max(before.duration_since(time));
    Ok(checks(&health, least_skew))
}

/// A line for each problem, and one for each subject that has none.
fn checks(health: &GetHealthResponse, skew: SignedDuration) -> Vec<Check> {
    let mut failed: Vec<_> = health
        .problems
        .iter()
        .map(|problem| Check::from_problem(problem, describe(problem)))
        .collect();
    if skew > MAX_SKEW {
        let text = format!(
            "the clocks of the node and this machine differ by {} s: run `timedatectl set-ntp true` on both",
            skew.as_secs()
        );
        failed.push(Check::new("clocks", Err(text)));
    }
    let mut checks = Vec::new();
    for subject in &health.subjects {
        let known = checks.len();
        checks.extend(failed.extract_if(.., |check| check.is_about(&subject.name)));
        if checks.len() == known {
            checks.push(Check::new(&subject.name, Ok(subject.summary.clone())));
        }
    }
    checks.append(&mut failed);
    if !health.unreachable_node_ids.is_empty() {
        let nodes = plain(&health.unreachable_node_ids);
        let text = format!("these nodes could not be asked for their problems: {nodes}");
        checks.push(Check::skipped("nodes", text));
    }
    checks
}

/// The text of a problem, with its nodes and how often it has occurred.
fn describe(problem: &HealthProblem) -> String {
    let mut details = Vec::new();
    // A node renews a lasting state each second.
    if problem.count > 0 || problem.age_seconds > 1 {
        let age = age::span(SignedDuration::from_secs(problem.age_seconds.into()));
        details.push(match problem.count {
            0 => format!("until {age} ago"),
            1 => format!("once, {age} ago"),
            count => format!("{count} times, last {age} ago"),
        });
    }
    match problem.node_ids.as_slice() {
        [] => {}
        [node] => details.push(format!("at node {node}")),
        nodes => details.push(format!("at nodes {}", plain(nodes))),
    }
    let mut text = problem.text.clone();
    if !details.is_empty() {
        text += &format!(" ({})", details.join(", "));
    }
    text
}
