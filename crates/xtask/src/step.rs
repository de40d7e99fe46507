//! One command of a run.

use std::path::{Path, PathBuf};
use std::process::Command;

use crate::shell;

/// A command with a name for the summary.
#[derive(Clone, Debug)]
pub(crate) struct Step {
    name: &'static str,
    line: String,
    /// Arguments that may contain spaces.
    arguments: Vec<String>,
    binary: Option<PathBuf>,
}

impl Step {
    /// `line` has words that single spaces separate. There is no shell, and no quoting.
    pub(crate) fn new(name: &'static str, line: &str) -> Self {
        Self {
            name,
            line: line.to_owned(),
            arguments: Vec::new(),
            binary: None,
        }
    }

    pub(crate) fn with_arguments(mut self, arguments: &[&str]) -> Self {
        self.arguments
            .extend(arguments.iter().map(ToString::to_string));
        self
    }

    /// Lets the step have only the processor time that other steps leave.
    ///
    /// Linux shares the processor among sessions first (sched(7), "The autogroup feature"). So the step yields only to
    /// programs that stay in the session of xtask.
    pub(crate) fn at_low_priority(mut self) -> Self {
        self.line = format!("nice -n 19 {}", self.line);
        self
    }

    /// Lets a suite start this file instead of `target/debug/tandem`.
    pub(crate) fn with_binary(mut self, binary: &Path) -> Self {
        self.binary = Some(binary.to_owned());
        self
    }

    pub(crate) fn name(&self) -> &'static str {
        self.name
    }

    pub(crate) fn command(&self) -> Command {
        let mut command = shell::command(&self.line);
        command.args(&self.arguments);
        if let Some(binary) = &self.binary {
            command.env("TANDEM", binary);
        }
        command
    }
}
