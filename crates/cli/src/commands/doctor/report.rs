//! The results of checks, one line each.

use std::io::Write;

use serde::Serialize;
use serde_json::json;
use tandem_wire::admin::HealthProblem;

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
    /// `None` for a check that has passed, and for one that this command has made itself.
    #[serde(flatten)]
    raised: Option<Raised>,
}

/// The fields of [`HealthProblem`] that scripts need.
#[derive(Clone, Debug, Serialize)]
struct Raised {
    check: String,
    severity: String,
    count: u64,
    age_seconds: u32,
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
            raised: None,
        }
    }

    pub(super) fn skipped(subject: &str, cause: impl Into<String>) -> Self {
        Self {
            status: Status::Skipped,
            ..Self::new(subject, Ok(cause.into()))
        }
    }

    /// A problem that the cluster has reported. `text` replaces the problem's own.
    pub(super) fn from_problem(problem: &HealthProblem, text: String) -> Self {
        let text = match problem.remedy.as_str() {
            "" => text,
            remedy => format!("{text}. {remedy}"),
        };
        Self {
            raised: Some(Raised {
                check: problem.check.clone(),
                severity: problem.severity.clone(),
                count: problem.count,
                age_seconds: problem.age_seconds,
            }),
            ..Self::new(&problem.subject, Err(text))
        }
    }

    pub(super) fn is_about(&self, subject: &str) -> bool {
        self.subject == subject
    }

    pub(super) fn has_failed(&self) -> bool {
        self.status == Status::Failed
    }

    fn line(&self) -> String {
        let raised = self.raised.as_ref();
        let status = match self.status {
            Status::Ok => Style::Good.paint("ok  "),
            Status::Skipped => Style::Dim.paint("skip"),
            Status::Failed if raised.is_some_and(|raised| raised.severity == "warning") => {
                Style::Warn.paint("WARN")
            }
            Status::Failed => Style::Bad.paint("FAIL"),
        };
        let name = raised
            .map(|raised| Style::Dim.paint(format_args!(" [{}]", plain(&raised.check))))
            .unwrap_or_default();
        let subject = plain(&self.subject);
        format!("{status}  {subject:12} {}{name}\n", plain(&self.text))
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
