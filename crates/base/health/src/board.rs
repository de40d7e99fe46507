//! Remembers problems for the lifetime of their check. It has no clock of its own.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use tandem_model::ProjectId;

use crate::share::{Outcome, Share};
use crate::streaks::Streaks;
use crate::{Check, Problem};

/// The most sources of one check in one project. Beyond it, the one that has not failed for longest is forgotten.
const MAX_SOURCES: usize = 20;
/// The same bound for the problems of one source.
const MAX_PROBLEMS: usize = 20;

/// The problems of one process. The number of projects bounds its size.
pub(crate) struct Board {
    sources: BTreeMap<(Check, ProjectId), Vec<Source>>,
    streaks: Streaks,
}

/// Something that has failed lately. It outlasts its problems, so that the failures of a quiet trunk add up.
struct Source {
    name: String,
    failed_at: Instant,
    share: Share,
    entries: Vec<Entry>,
}

struct Entry {
    problem: Problem,
    occurred_at: Instant,
    /// Since the last occurrence.
    has_succeeded: bool,
}

impl Board {
    pub(crate) const fn new() -> Self {
        Self {
            sources: BTreeMap::new(),
            streaks: Streaks::new(),
        }
    }

    /// Adds the occurrences of `problem` to those with the same source and text. Returns whether it is new.
    pub(crate) fn add(&mut self, problem: Problem, outcome: Outcome, now: Instant) -> bool {
        let check = problem.check;
        let good_calls = self
            .streaks
            .end(check, problem.project, &problem.source, now);
        let sources = self.sources.entry((check, problem.project)).or_default();
        sources.retain_mut(|source| source.expire(check, now));
        let mut source = sources
            .extract_if(.., |source| source.name == problem.source)
            .next()
            .unwrap_or_else(|| Source::new(&problem.source, good_calls, now));
        if sources.len() == MAX_SOURCES {
            // The wrong numbers of healthy trunks must not displace a trunk that fails.
            let hidden = sources.iter().position(|source| !source.is_shown(check));
            sources.remove(hidden.unwrap_or(0));
        }
        let is_new = source.add(problem, outcome, now);
        sources.push(source);
        is_new
    }

    pub(crate) fn note_success(
        &mut self,
        check: Check,
        project: ProjectId,
        name: &str,
        now: Instant,
    ) {
        if check.is_judged_by_share() {
            self.streaks.extend(check, project, name, now);
        }
        let mut sources = self
            .sources
            .get_mut(&(check, project))
            .into_iter()
            .flatten();
        if let Some(source) = sources.find(|source| source.name == name) {
            source.share.add(Outcome::Good);
            for entry in &mut source.entries {
                entry.has_succeeded = true;
            }
        }
    }

    /// Forgets the problem with this text. A source that has no other problem loses its bad calls too.
    pub(crate) fn withdraw(&mut self, check: Check, project: ProjectId, name: &str, text: &str) {
        if let Some(sources) = self.sources.get_mut(&(check, project)) {
            sources.retain_mut(|source| {
                if source.name != name {
                    return true;
                }
                source.entries.retain(|entry| entry.problem.text != text);
                !source.entries.is_empty()
            });
        }
    }

    /// Forgets the losses of one check or of all that are at least `min_age` old. Returns their number.
    pub(crate) fn acknowledge(
        &mut self,
        wanted: Option<Check>,
        min_age: Duration,
        now: Instant,
    ) -> usize {
        let is_old =
            |entry: &mut Entry| now.saturating_duration_since(entry.occurred_at) >= min_age;
        self.sources
            .iter_mut()
            .filter(|((check, _), _)| check.is_loss() && wanted.is_none_or(|one| one == *check))
            .flat_map(|(_, sources)| sources)
            .map(|source| source.entries.extract_if(.., is_old).count())
            .sum()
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
        self.streaks.expire(now);
        self.sources.retain(|(check, _), sources| {
            sources.retain_mut(|source| source.expire(*check, now));
            !sources.is_empty()
        });
        self.sources
            .iter()
            .filter(|((check, _), _)| is_wanted(*check))
            .flat_map(|((check, _), sources)| sources.iter().filter(|one| one.is_shown(*check)))
            .flat_map(|source| &source.entries)
            .map(|entry| Problem {
                age: now.saturating_duration_since(entry.occurred_at),
                ..entry.problem.clone()
            })
            .collect()
    }
}

impl Source {
    fn new(name: &str, good_calls: u32, now: Instant) -> Self {
        Self {
            name: name.to_owned(),
            failed_at: now,
            share: Share::of_good_calls(good_calls),
            entries: Vec::new(),
        }
    }

    fn add(&mut self, problem: Problem, outcome: Outcome, now: Instant) -> bool {
        self.failed_at = now;
        self.share.add(outcome);
        let known = self
            .entries
            .extract_if(.., |entry| entry.problem.text == problem.text)
            .next();
        if self.entries.len() == MAX_PROBLEMS {
            self.entries.remove(0);
        }
        self.entries.push(Entry {
            occurred_at: now.checked_sub(problem.age).unwrap_or(now),
            has_succeeded: false,
            problem: Problem {
                count: problem.count + known.as_ref().map_or(0, |known| known.problem.count),
                ..problem
            },
        });
        known.is_none()
    }

    /// Forgets the problems that are over. Returns whether anything is left to remember.
    fn expire(&mut self, check: Check, now: Instant) -> bool {
        let is_current = |since, has_succeeded| {
            now.saturating_duration_since(since) < check.lifetime().duration(has_succeeded)
        };
        self.entries
            .retain(|entry| is_current(entry.occurred_at, entry.has_succeeded));
        is_current(self.failed_at, false)
    }

    fn is_shown(&self, check: Check) -> bool {
        !self.entries.is_empty() && (!check.is_judged_by_share() || self.share.is_poor())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::share::Outcome::{Failed, Suspect};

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
        board.add(occurrence(check, "own"), Failed, now);
        board.note_success(check, ProjectId::DEFAULT, successful_source, now);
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
    fn acknowledgement_ends_only_losses_that_were_seen() {
        let mut board = Board::new();
        let start = Instant::now();
        let (age, now) = (Duration::from_secs(5), start + Duration::from_secs(5));
        board.add(occurrence(Check::CallsLost, "seen"), Failed, start);
        board.add(occurrence(Check::CallsLost, "new"), Failed, now);
        board.add(occurrence(Check::CallsFailing, "no loss"), Failed, start);
        assert_eq!(board.acknowledge(Some(Check::RecordsLost), age, now), 0);
        assert_eq!(board.acknowledge(None, age, now), 1);
        let left = Vec::from_iter(board.problems(now).into_iter().map(|one| one.source));
        assert_eq!(left, ["new", "no loss"]);
    }

    #[test]
    fn application_is_shown_above_five_percent() {
        for (calls_per_failure, is_shown) in [(2, true), (10, true), (25, false), (100, false)] {
            let mut board = Board::new();
            let now = Instant::now();
            for call in 0..=1_001 {
                if call % calls_per_failure == 0 {
                    board.add(occurrence(Check::ApplicationFailing, "rule"), Failed, now);
                } else {
                    board.note_success(Check::ApplicationFailing, ProjectId::DEFAULT, "rule", now);
                }
            }
            let problems = board.problems(now);
            assert_eq!(!problems.is_empty(), is_shown, "{calls_per_failure}");
        }
    }

    #[test]
    fn rare_reasons_of_one_trunk_add_up() {
        let mut board = Board::new();
        let now = Instant::now();
        for reason in (0..5).cycle().take(20) {
            let problem = Problem {
                text: reason.to_string(),
                ..occurrence(Check::CarrierFailing, "trunk")
            };
            board.add(problem, Failed, now);
            for _ in 0..9 {
                board.note_success(Check::CarrierFailing, ProjectId::DEFAULT, "trunk", now);
            }
        }
        assert_eq!(board.problems(now).len(), 5);
    }

    #[test]
    fn failures_of_a_quiet_trunk_add_up_until_it_works() {
        let mut board = Board::new();
        let mut now = Instant::now();
        for is_shown in [false, false, true] {
            board.add(occurrence(Check::CarrierFailing, "trunk"), Failed, now);
            board.note_success(Check::CarrierFailing, ProjectId::DEFAULT, "trunk", now);
            assert_eq!(!board.problems(now).is_empty(), is_shown);
            now += Duration::from_mins(2);
            assert_eq!(board.problems(now), []);
        }
    }

    #[test]
    fn recent_good_calls_before_the_first_failure_count() {
        let check = Check::CarrierFailing;
        for (good_calls, idle_minutes, outcome, bad_calls, is_shown) in [
            (150, 0, Failed, 3, false),
            (150, 0, Failed, 7, true),
            (150, 0, Suspect, 5, false),
            (150, 0, Suspect, 26, true),
            (150, 6, Suspect, 5, true),
            (0, 0, Failed, 3, true),
            (0, 0, Suspect, 5, true),
        ] {
            let mut board = Board::new();
            let mut now = Instant::now();
            for _ in 0..good_calls {
                board.note_success(check, ProjectId::DEFAULT, "trunk", now);
            }
            now += Duration::from_mins(idle_minutes);
            for _ in 0..bad_calls {
                board.add(occurrence(check, "trunk"), outcome, now);
                board.note_success(check, ProjectId::DEFAULT, "trunk", now);
            }
            let problems = board.problems(now);
            assert_eq!(
                !problems.is_empty(),
                is_shown,
                "{bad_calls} after {good_calls}"
            );
        }
    }

    #[test]
    fn withdrawal_leaves_other_problems() {
        let check = Check::CarrierFailing;
        let mut board = Board::new();
        let now = Instant::now();
        let mistaken = Problem {
            text: "mistaken".to_owned(),
            ..occurrence(check, "trunk")
        };
        board.add(mistaken, Failed, now);
        board.add(occurrence(check, "trunk"), Failed, now);
        board.withdraw(check, ProjectId::DEFAULT, "trunk", "mistaken");
        assert_eq!(board.problems(now), [occurrence(check, "trunk")]);
    }

    #[test]
    fn wrong_numbers_displace_no_failing_trunk() {
        let mut board = Board::new();
        let now = Instant::now();
        board.add(occurrence(Check::CarrierFailing, "broken"), Failed, now);
        for trunk in 0..100 {
            let problem = occurrence(Check::CarrierFailing, &trunk.to_string());
            board.add(problem, Suspect, now);
        }
        assert_eq!(
            board.problems(now),
            [occurrence(Check::CarrierFailing, "broken")]
        );
    }

    #[test]
    fn occurrences_add_up_until_the_problem_is_over() {
        let mut board = Board::new();
        let start = Instant::now();
        for (seconds, is_new, count) in [(0, true, 1), (40, false, 2), (90, true, 1)] {
            let now = start + Duration::from_secs(seconds);
            assert_eq!(
                board.add(occurrence(Check::LimitReached, ""), Failed, now),
                is_new
            );
            assert_eq!(board.problems(now)[0].count, count);
        }
    }

    #[test]
    fn flood_of_one_project_displaces_only_its_own_problems() {
        let mut board = Board::new();
        let now = Instant::now();
        board.add(occurrence(Check::CallsFailing, "rule"), Failed, now);
        for rule in 0..100 {
            let problem = occurrence(Check::CallsFailing, &rule.to_string());
            board.add(problem.in_project(ProjectId::from_random(1)), Failed, now);
        }
        let problems = board.problems(now);
        assert_eq!(problems.len(), 1 + MAX_SOURCES);
        assert_eq!(problems[0].source, "rule");
    }
}
