//! Reports the guards that have lately undone their change, or could not protect it.
//!
//! The outcomes are in the log, so every node knows them, also after the loss of the leader that has recorded them.

use tandem_catalog::{Guard, GuardOutcome, Guards};
use tandem_health::{Check, Problem};
use tandem_model::Timestamp;

pub(super) fn problems(guards: &Guards, now: Timestamp) -> impl Iterator<Item = Problem> {
    guards.iter().filter_map(move |guard| problem(guard, now))
}

fn problem(guard: &Guard, now: Timestamp) -> Option<Problem> {
    let end = guard.conclusion.as_ref()?;
    let age = end.at.min(now).abs_diff(now);
    if age >= Check::GuardedChange.retention() {
        return None;
    }
    let effect = match end.verdict.outcome {
        GuardOutcome::Passed | GuardOutcome::Inconclusive => return None,
        GuardOutcome::Undone => "has undone it",
        GuardOutcome::Superseded | GuardOutcome::Blocked => "has ended without an undo",
    };
    let text = format!(
        "the guard of revision {} {effect}: {}",
        guard.revision, end.verdict.explanation
    );
    Some(Problem {
        count: 1,
        age,
        ..Problem::new(Check::GuardedChange, text).in_project(guard.project)
    })
}
