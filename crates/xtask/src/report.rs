//! The steps of a run, and their summary.

use std::process::Command;
use std::time::Instant;

use crate::shell;

/// Runs steps, goes on after a failed one, and counts steps and tests.
pub(crate) struct Report {
    begun: Instant,
    passed: usize,
    failed: usize,
    failed_steps: Vec<&'static str>,
}

/// A step that has run beside others. Its output was kept, so that it does not mix with theirs.
pub(crate) struct Finished {
    name: &'static str,
    output: String,
    has_passed: bool,
}

impl Finished {
    pub(crate) fn run(name: &'static str, command: Command) -> Self {
        let mut output = String::new();
        let has_passed = shell::run_reading(command, |line| output.extend([line, "\n"]));
        Self {
            name,
            output,
            has_passed,
        }
    }
}

impl Report {
    pub(crate) fn new() -> Self {
        Self {
            begun: Instant::now(),
            passed: 0,
            failed: 0,
            failed_steps: Vec::new(),
        }
    }

    pub(crate) fn step(&mut self, name: &'static str, mut command: Command) {
        self.announce(name);
        self.count(name, shell::run(&mut command));
    }

    /// Runs nextest, and counts its tests. `on_start` is called once nextest has released the build directory.
    pub(crate) fn tests(
        &mut self,
        name: &'static str,
        nextest: Command,
        mut on_start: impl FnMut(),
    ) {
        self.announce(name);
        let has_passed = shell::run_reading(nextest, |line| {
            println!("{line}");
            if line.trim_start().starts_with("Starting ") {
                on_start();
            }
            if let Some((run, passed)) = parse_summary(line) {
                self.passed += passed;
                self.failed += run - passed;
            }
        });
        self.count(name, has_passed);
    }

    pub(crate) fn add(&mut self, step: &Finished) {
        self.announce(step.name);
        print!("{}", step.output);
        self.count(step.name, step.has_passed);
    }

    /// Prints the summary, and returns whether everything has passed.
    pub(crate) fn finish(self) -> bool {
        if !self.failed_steps.is_empty() {
            println!("== failed steps: {}", self.failed_steps.join(", "));
        }
        println!("tandem: {} passed, {} failed", self.passed, self.failed);
        self.failed == 0
    }

    fn announce(&self, name: &str) {
        println!("== {name} (at {} s)", self.begun.elapsed().as_secs());
    }

    fn count(&mut self, name: &'static str, has_passed: bool) {
        if has_passed {
            self.passed += 1;
        } else {
            println!("== {name} FAILED");
            self.failed += 1;
            self.failed_steps.push(name);
        }
    }
}

/// The numbers of tests that have run and that have passed, if this is the summary line of nextest.
fn parse_summary(line: &str) -> Option<(usize, usize)> {
    let (_, counts) = line
        .trim_start()
        .strip_prefix("Summary [")?
        .split_once("] ")?;
    let (run, results) = counts.split_once(" run: ")?;
    let first_number = |text: &str| text.split([' ', '/']).next()?.parse().ok();
    Some((first_number(run)?, first_number(results)?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn summary_of_nextest() {
        let line =
            "     Summary [ 201.512s] 1650 tests run: 1647 passed (2 slow), 3 failed, 129 skipped";

        assert_eq!(parse_summary(line), Some((1650, 1647)));
        assert_eq!(
            parse_summary("    Starting 1650 tests across 70 binaries"),
            None
        );
    }

    #[test]
    fn failed_step_fails_the_run() {
        for (program, has_passed) in [("true", true), ("false", false), ("no-such-program", false)]
        {
            let mut report = Report::new();
            report.add(&Finished::run("step", shell::command(program)));
            report.step("later step", shell::command("true"));

            assert_eq!(report.finish(), has_passed, "{program}");
        }
    }
}
