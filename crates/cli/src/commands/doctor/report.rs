//! The results of checks, one line each.

use std::io::Write;

use serde::Serialize;
use serde_json::json;

use crate::CliError;
use crate::output::table::plain;
use crate::output::{Output, show};
use crate::style::Style;

/// The result of one check.
#[derive(Clone, Debug, Serialize)]
pub(super) struct Check {
    status: Status,
    subject: String,
    /// For a failed check, the problem and its remedy.
    text: String,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
#[serde(rename_all = "lowercase")]
enum Status {
    Ok,
    Skipped,
    Failed,
}

impl Check {
    pub(super) fn new(subject: &str, outcome: Result<String, String>) -> Self {
        let (status, text) = match outcome {
            Ok(text) => (Status::Ok, text),
            Err(text) => (Status::Failed, text),
        };
        Self {
            status,
            subject: subject.to_owned(),
            text,
        }
    }

    pub(super) fn skipped(subject: &str, cause: impl Into<String>) -> Self {
        Self {
            status: Status::Skipped,
            subject: subject.to_owned(),
            text: cause.into(),
        }
    }

    /// A failed check for each problem, or one that has passed with the text `otherwise`.
    pub(super) fn each(
        subject: &str,
        problems: impl IntoIterator<Item = String>,
        otherwise: impl Into<String>,
    ) -> Vec<Self> {
        let mut checks: Vec<_> = problems
            .into_iter()
            .map(|problem| Self::new(subject, Err(problem)))
            .collect();
        if checks.is_empty() {
            checks.push(Self::new(subject, Ok(otherwise.into())));
        }
        checks
    }

    pub(super) fn has_failed(&self) -> bool {
        self.status == Status::Failed
    }

    fn line(&self) -> String {
        let status = match self.status {
            Status::Ok => Style::Good.paint("ok  "),
            Status::Skipped => Style::Dim.paint("skip"),
            Status::Failed => Style::Bad.paint("FAIL"),
        };
        format!("{status}  {:12} {}\n", self.subject, plain(&self.text))
    }
}

/// Prints the checks. The exit code is 2 if one has failed.
pub(super) fn print(
    checks: &[Check],
    output: &Output,
    out: &mut dyn Write,
) -> Result<(), CliError> {
    let problems = checks.iter().filter(|check| check.has_failed()).count();
    let verdict = match problems {
        0 => "\nAll is well.\n".to_owned(),
        1 => "\n1 problem.\n".to_owned(),
        _ => format!("\n{problems} problems.\n"),
    };
    show(
        output,
        &json!({"checks": checks, "problems": problems}),
        out,
        |_| checks.iter().map(Check::line).chain([verdict]).collect(),
    )?;
    if problems > 0 {
        return Err(CliError::Difference);
    }
    Ok(())
}
