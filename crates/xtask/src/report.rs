//! Runs the steps of a task, and prints their summary.

use std::collections::BTreeMap;
use std::fmt::{self, Write as _};
use std::sync::{Mutex, MutexGuard};
use std::thread;
use std::time::Instant;

use crate::output::{Outcome, TestResult};
use crate::shell::{self, Exit};
use crate::step::Step;

/// How many of the slowest tests the summary lists.
const SLOWEST_TESTS: usize = 20;

/// Counts steps and tests. Several threads may run steps, so each printed line begins with the name of its step.
pub(crate) struct Report {
    begun: Instant,
    results: Mutex<Results>,
}

#[derive(Default)]
struct Results {
    steps: Vec<StepResult>,
    /// By step, binary and name. A later attempt replaces the earlier one.
    tests: BTreeMap<(&'static str, Option<String>, String), TestResult>,
    skipped: Vec<String>,
}

struct StepResult {
    name: &'static str,
    begun_s: u64,
    took_s: u64,
    exit: Exit,
}

impl fmt::Display for StepResult {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            name,
            begun_s,
            took_s,
            exit,
        } = self;
        write!(formatter, "{took_s:5} s  {name}, from {begun_s} s")?;
        if let Some(time) = exit.processor_time {
            write!(formatter, ", {} s of processor time", time.as_secs())?;
        }
        Ok(())
    }
}

impl Report {
    pub(crate) fn new() -> Self {
        Self {
            begun: Instant::now(),
            results: Mutex::default(),
        }
    }

    /// Runs a step, and returns whether it has passed.
    pub(crate) fn run(&self, step: &Step) -> bool {
        self.record(step.name(), || {
            shell::run_reading(step.command(), |line| self.read(step.name(), line))
        })
    }

    /// Runs steps one after the other, also after a failed one.
    pub(crate) fn run_each(&self, steps: &[Step]) {
        for step in steps {
            self.run(step);
        }
    }

    /// Runs the lists at the same time, and the steps of each in their order.
    pub(crate) fn run_side_by_side(&self, lists: &[&[Step]]) {
        thread::scope(|scope| {
            for steps in lists {
                scope.spawn(|| self.run_each(steps));
            }
        });
    }

    /// Counts `work` as a step, and returns whether it has passed.
    pub(crate) fn record(&self, name: &'static str, work: impl FnOnce() -> Exit) -> bool {
        let begun_s = self.begun.elapsed().as_secs();
        println!("== {name} (at {begun_s} s)");
        let exit = work();
        if !exit.has_passed {
            println!("== {name} FAILED");
        }
        self.results().steps.push(StepResult {
            name,
            begun_s,
            took_s: self.begun.elapsed().as_secs() - begun_s,
            exit,
        });
        exit.has_passed
    }

    pub(crate) fn skip(&self, name: &str, reason: &str) {
        self.results().skipped.push(format!("{name}: {reason}"));
    }

    pub(crate) fn has_failed(&self) -> bool {
        self.results()
            .steps
            .iter()
            .any(|step| !step.exit.has_passed)
    }

    /// Prints the summary, and returns whether everything has passed.
    pub(crate) fn finish(self) -> bool {
        print!("{}", self.results().summary(self.begun.elapsed().as_secs()));
        !self.has_failed()
    }

    fn read(&self, step: &'static str, line: &str) {
        if let Some(reason) = line.strip_prefix("skipped: ") {
            self.skip(step, reason);
        }
        let result = TestResult::parse(line);
        // Thousands of Rust tests that pass would hide the one that fails.
        let is_hidden = result
            .as_ref()
            .is_some_and(|result| result.binary.is_some() && result.outcome == Outcome::Passed);
        if !is_hidden {
            println!("{step}: {line}");
        }
        if let Some(result) = result {
            let key = (step, result.binary.clone(), result.name.clone());
            self.results().tests.insert(key, result);
        }
    }

    fn results(&self) -> MutexGuard<'_, Results> {
        self.results.lock().expect("no step panics")
    }
}

impl Results {
    /// Ends with the line that build servers read.
    fn summary(&self, took_s: u64) -> String {
        let failed_steps: Vec<_> = self
            .steps
            .iter()
            .filter(|step| !step.exit.has_passed)
            .map(|step| step.name.to_owned())
            .collect();
        let failed_tests = self.commands_for(Outcome::Failed);
        let failed = failed_steps.len() + failed_tests.len();
        let passed = self.steps.len() + self.tests.len() - failed;

        let mut text = String::new();
        for (heading, lines) in [
            ("the slowest tests", self.slowest_tests()),
            (&format!("the steps, in {took_s} s"), self.step_times()),
            ("skipped", self.skipped.clone()),
            (
                "passed only when repeated",
                self.commands_for(Outcome::Repeated),
            ),
            (
                "failed tests, with the commands that repeat them",
                failed_tests,
            ),
            ("failed steps", failed_steps),
        ] {
            let _ = writeln!(
                text,
                "== {heading}:{}",
                if lines.is_empty() { " none" } else { "" }
            );
            text.extend(lines.iter().map(|line| format!("   {line}\n")));
        }
        text + &format!("tandem: {passed} passed, {failed} failed\n")
    }

    fn slowest_tests(&self) -> Vec<String> {
        let mut tests: Vec<_> = self.tests.iter().collect();
        tests.sort_by(|(_, first), (_, second)| second.seconds.total_cmp(&first.seconds));
        tests
            .iter()
            .take(SLOWEST_TESTS)
            .map(|((step, ..), test)| format!("{:5.0} s  {step}: {}", test.seconds, test.name))
            .collect()
    }

    fn step_times(&self) -> Vec<String> {
        let mut steps: Vec<_> = self.steps.iter().collect();
        steps.sort_by_key(|step| step.begun_s);
        steps.iter().map(ToString::to_string).collect()
    }

    /// For each test with this outcome, the command that runs it alone.
    fn commands_for(&self, outcome: Outcome) -> Vec<String> {
        self.tests
            .iter()
            .filter(|(_, test)| test.outcome == outcome)
            .map(|((step, ..), test)| match (*step, &test.binary) {
                ("peers", _) | (_, None) => format!("cargo xtask test {step} {}", test.name),
                (_, Some(_)) => format!("cargo xtask test {}", test.name),
            })
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn failed_step_fails_the_run() {
        for (program, has_passed) in [("true", true), ("false", false), ("no-such-program", false)]
        {
            let report = Report::new();
            let first = [Step::new("step", program), Step::new("later step", "true")];
            report.run_side_by_side(&[&first, &[Step::new("other step", "true")]]);

            assert_eq!(report.results().steps.len(), 3);
            assert_eq!(report.finish(), has_passed, "{program}");
        }
    }

    #[test]
    fn summary_names_failed_repeated_and_skipped_tests() {
        let report = Report::new();
        report.read("peers", "TRY 1 FAIL [ 9.000s] (1/2) x::y flaky");
        report.read("peers", "TRY 2 PASS [ 1.000s] (1/2) x::y flaky");
        report.read("rust", "FAIL [ 2.000s] (2/2) x::y broken");
        report.read("bots", "test slow ... ok (30.0 s)");
        report.read("regions", "skipped: no root");

        let expected = "\
== the slowest tests:
      30 s  bots: slow
       2 s  rust: broken
       1 s  peers: flaky
== the steps, in 40 s: none
== skipped:
   regions: no root
== passed only when repeated:
   cargo xtask test peers flaky
== failed tests, with the commands that repeat them:
   cargo xtask test broken
== failed steps: none
tandem: 2 passed, 1 failed
";
        assert_eq!(report.results().summary(40), expected);
    }
}
