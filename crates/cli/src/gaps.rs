//! Reports the nodes and databases that are missing from a result about stored calls.

use clap::Args;
use serde_json::Value;

use crate::CliError;
use crate::output::table::plain;
use crate::style::Style;

/// The causes of a partial result.
#[derive(Default, Debug)]
pub(crate) struct Gaps {
    unreachable_nodes: u32,
    problems: Vec<String>,
}

impl Gaps {
    /// Takes the fields of a response that have these names.
    pub(crate) fn new(unreachable_nodes: u32, problems: &[String]) -> Self {
        Self {
            unreachable_nodes,
            problems: problems.to_vec(),
        }
    }

    /// Adds a further page. Only the first problems are kept, because each page tends to repeat them.
    pub(crate) fn add(&mut self, page: Self) {
        self.unreachable_nodes = self.unreachable_nodes.max(page.unreachable_nodes);
        if self.problems.is_empty() {
            self.problems = page.problems;
        }
    }

    /// The causes in words; `None` for a complete result.
    pub(crate) fn causes(&self) -> Option<String> {
        let count = self.unreachable_nodes;
        let nodes = (count > 0).then(|| format!("{count} of the nodes did not answer"));
        let problems = self.problems.iter().map(plain);
        let causes: Vec<_> = nodes.into_iter().chain(problems).collect();
        (!causes.is_empty()).then(|| causes.join("; "))
    }

    /// The step that closes the gaps.
    pub(crate) fn remedy(&self) -> &'static str {
        if self.problems.is_empty() {
            "wait until `tandem cluster status` shows all nodes"
        } else {
            "remove the cause"
        }
    }

    /// Fails for any gap. `subject` names the result, such as "the export".
    pub(crate) fn require_none(&self, subject: &str) -> Result<(), CliError> {
        let Some(causes) = self.causes() else {
            return Ok(());
        };
        Err(CliError::new(
            format!("{subject} is incomplete: {causes}"),
            format!("{}, then run the command again", self.remedy()),
        ))
    }

    /// Whether data is missing. The answer names an absent node as a problem unless the others have all its records.
    fn lacks_data(&self) -> bool {
        !self.problems.is_empty()
    }
}

/// The option of the commands whose results programs use for bills and reports.
#[derive(Debug, Args)]
pub(crate) struct Completeness {
    /// Only warn if calls are missing from the result, in place of exit code 4
    #[arg(long)]
    allow_incomplete: bool,
}

impl Completeness {
    /// Ends a command that has printed its result. `subject` names that, such as "the export".
    pub(crate) fn check(&self, gaps: &Gaps, subject: &str) -> Result<(), CliError> {
        let Some(causes) = gaps.causes() else {
            return Ok(());
        };
        if !gaps.lacks_data() {
            let text = format!(
                "{subject} may be incomplete: {causes}, and only the copies of their records are included"
            );
            Style::Warn.report("warning", text);
            return Ok(());
        }
        self.reject(format!("{subject} is incomplete: {causes}"), gaps.remedy())
    }

    /// Fails with exit code 4, or only warns.
    pub(crate) fn reject(&self, problem: String, remedy: &str) -> Result<(), CliError> {
        if self.allow_incomplete {
            Style::Warn.report("warning", problem);
            return Ok(());
        }
        Err(CliError::incomplete(
            problem,
            format!("{remedy}, or accept the result with --allow-incomplete"),
        ))
    }
}

/// Reads the JSON, because the field has this name in every response about stored calls.
pub(crate) fn warn_of_problems(answer: &Value) {
    for problem in answer["problems"].as_array().into_iter().flatten() {
        let text = format!("stored calls are missing: {}", plain(problem));
        Style::Warn.report("warning", text);
    }
}
