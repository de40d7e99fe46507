//! One command of a run.

use std::process::Command;

use crate::shell;

/// A command with a name for the summary.
#[derive(Clone, Debug)]
pub(crate) struct Step {
    name: &'static str,
    line: String,
    /// Arguments that may contain spaces.
    arguments: Vec<String>,
}

impl Step {
    /// `line` has words that single spaces separate. There is no shell, and no quoting.
    pub(crate) fn new(name: &'static str, line: &str) -> Self {
        Self {
            name,
            line: line.to_owned(),
            arguments: Vec::new(),
        }
    }

    pub(crate) fn with_arguments(mut self, arguments: &[&str]) -> Self {
        self.arguments
            .extend(arguments.iter().map(ToString::to_string));
        self
    }

    pub(crate) fn name(&self) -> &'static str {
        self.name
    }

    pub(crate) fn command(&self) -> Command {
        let mut command = shell::command(&self.line);
        command.args(&self.arguments);
        command
    }
}
