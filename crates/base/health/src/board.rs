//! Remembers problems for the lifetime of their check. It has no clock of its own.

use std::collections::BTreeMap;
use std::time::Instant;

use tandem_model::ProjectId;

use crate::{Check, Problem};

/// The most problems of one check in one project. Beyond it, the one that has not occurred for longest is forgotten.
const MAX_PROBLEMS: usize = 20;
/// Failures are rare if each has this many successes beside it, which makes 5 %.
const SUCCESSES_PER_RARE_FAILURE: u64 = 19;
/// Fewer failures than this are no trend, so a single success outweighs them.
const MIN_TREND: u64 = 3;

/// The problems of one process. The number of projects bounds its size.
pub(crate) struct Board(BTreeMap<(Check, ProjectId), Vec<Entry>>);

struct Entry {
    problem: Problem,
    occurred_at: Instant,
    /// Since the first occurrence.
    successes: u64,
    /// Since the last occurrence.
    has_succeeded: bool,
}

impl Board {
    pub(crate) const fn new() -> Self {
        Self(BTreeMap::new())
    }

    /// Adds the occurrences of `problem` to those with the same source and text. Returns whether it is new.
    pub(crate) fn add(&mut self, problem: Problem, now: Instant) -> bool {
        let entries = self.0.entry((problem.check, problem.project)).or_default();
        entries.retain(|entry| entry.is_current(now));
        let known = entries
            .iter()
            .position(|entry| entry.is_same_as(&problem))
            .map(|index| entries.remove(index));
        if entries.len() == MAX_PROBLEMS {
            entries.remove(0);
        }
        entries.push(Entry {
            occurred_at: now.checked_sub(problem.age).unwrap_or(now),
            successes: known.as_ref().map_or(0, |known| known.successes),
            has_succeeded: false,
            problem: Problem {
                count: problem.count + known.as_ref().map_or(0, |known| known.problem.count),
                ..problem
            },
        });
        known.is_none()
    }

    pub(crate) fn note_success(&mut self, check: Check, project: ProjectId, source: &str) {
        let entries = self.0.get_mut(&(check, project)).into_iter().flatten();
        for entry in entries.filter(|entry| entry.problem.source == source) {
            entry.successes += 1;
            entry.has_succeeded = true;
        }
    }

    /// Forgets the problems that are over, and returns the others in the order of their checks.
    pub(crate) fn problems(&mut self, now: Instant) -> Vec<Problem> {
        self.problems_of(|_| true, now)
    }

    pub(crate) fn problems_of(
        &mut self,
        is_wanted: fn(Check) -> bool,
        now: Instant,
    ) -> Vec<Problem> {
        self.0.retain(|_, entries| {
            entries.retain(|entry| entry.is_current(now));
            !entries.is_empty()
        });
        self.0
            .values()
            .flatten()
            .filter(|entry| is_wanted(entry.problem.check) && !entry.is_exception())
            .map(|entry| Problem {
                age: now.saturating_duration_since(entry.occurred_at),
                ..entry.problem.clone()
            })
            .collect()
    }
}

impl Entry {
    fn is_same_as(&self, problem: &Problem) -> bool {
        self.problem.source == problem.source && self.problem.text == problem.text
    }

    fn is_current(&self, now: Instant) -> bool {
        let Problem { check, count, .. } = self.problem;
        let is_rare = check.tolerates_rare_failures()
            && self.successes >= count.saturating_mul(SUCCESSES_PER_RARE_FAILURE);
        let age = now.saturating_duration_since(self.occurred_at);
        !is_rare && age < check.lifetime().duration(self.has_succeeded)
    }

    /// Such an entry is not shown, but stays, so that further failures add up.
    fn is_exception(&self) -> bool {
        self.problem.check.tolerates_rare_failures()
            && self.has_succeeded
            && self.problem.count < MIN_TREND
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    fn occurrence(check: Check, source: &str) -> Problem {
        Problem {
            source: source.to_owned(),
            count: 1,
            ..Problem::new(check, "it has failed")
        }
    }

    /// The whole seconds for which one occurrence is shown.
    fn shown_for(check: Check, successful_source: &str) -> u64 {
        let mut board = Board::new();
        let now = Instant::now();
        board.add(occurrence(check, "own"), now);
        board.note_success(check, ProjectId::DEFAULT, successful_source);
        (0..3_600)
            .find(|age| board.problems(now + Duration::from_secs(*age)).is_empty())
            .expect("it ends")
    }

    #[test]
    fn only_a_success_of_the_same_source_shortens_a_problem() {
        for (check, after_success, without_success) in [
            (Check::ServerFailing, 0, 300),
            (Check::CallsFailing, 45, 300),
            (Check::LimitReached, 45, 45),
            (Check::CallsLost, 1_800, 1_800),
        ] {
            assert_eq!(shown_for(check, "own"), after_success, "{check:?}");
            assert_eq!(shown_for(check, "other"), without_success, "{check:?}");
        }
    }

    #[test]
    fn application_is_shown_above_five_percent() {
        for (calls_per_failure, is_shown) in [(2, true), (10, true), (25, false), (100, false)] {
            let mut board = Board::new();
            let now = Instant::now();
            for call in 0..=1_001 {
                if call % calls_per_failure == 0 {
                    board.add(occurrence(Check::ApplicationFailing, "rule"), now);
                } else {
                    board.note_success(Check::ApplicationFailing, ProjectId::DEFAULT, "rule");
                }
            }
            let problems = board.problems(now);
            assert_eq!(!problems.is_empty(), is_shown, "{calls_per_failure}");
        }
    }

    #[test]
    fn occurrences_add_up_until_the_problem_is_over() {
        let mut board = Board::new();
        let start = Instant::now();
        for (seconds, is_new, count) in [(0, true, 1), (40, false, 2), (90, true, 1)] {
            let now = start + Duration::from_secs(seconds);
            assert_eq!(board.add(occurrence(Check::LimitReached, ""), now), is_new);
            assert_eq!(board.problems(now)[0].count, count);
        }
    }

    #[test]
    fn flood_of_one_project_displaces_only_its_own_problems() {
        let mut board = Board::new();
        let now = Instant::now();
        board.add(occurrence(Check::CallsFailing, "rule"), now);
        for rule in 0..100 {
            let problem = occurrence(Check::CallsFailing, &rule.to_string());
            board.add(problem.in_project(ProjectId::from_random(1)), now);
        }
        let problems = board.problems(now);
        assert_eq!(problems.len(), 1 + MAX_PROBLEMS);
        assert_eq!(problems[0].source, "rule");
    }
}
