//! Failures of commands: their text, remedy and exit code.

use std::process::ExitCode;
use std::{fmt, io};

use serde::Serialize;
use serde_json::{Value, json};

use crate::client::ClientError;

/// Why a command failed.
#[derive(Debug, thiserror::Error)]
pub enum CliError {
    /// The node refused the request or is unreachable.
    #[error(transparent)]
    Client(#[from] ClientError),
    /// The input is unusable; the text says what to change.
    #[error("{0}")]
    Input(String),
    /// A failure with a remedy of its own.
    #[error("{message}")]
    Failed {
        /// The problem.
        message: String,
        /// The user's next step.
        remedy: String,
        /// The exit code.
        exit: Exit,
    },
    /// Files have mistakes.
    #[error("{}", .0.iter().map(ToString::to_string).collect::<Vec<_>>().join("\n"))]
    Mistakes(Vec<FileError>),
    /// A comparison found a difference, which the command has printed.
    #[error("there is a difference")]
    Difference,
    /// The result cannot be written to standard output.
    #[error("cannot write the result: {0}")]
    Write(#[from] io::Error),
}

impl CliError {
    /// A failure with exit code 1.
    pub fn new(message: impl Into<String>, remedy: impl Into<String>) -> Self {
        Self::Failed {
            message: message.into(),
            remedy: remedy.into(),
            exit: Exit::Error,
        }
    }

    /// A conflict with another object or a later revision, with exit code 3.
    pub fn conflict(message: impl Into<String>, remedy: impl Into<String>) -> Self {
        Self::Failed {
            message: message.into(),
            remedy: remedy.into(),
            exit: Exit::Conflict,
        }
    }

    /// A result that was printed, but lacks some data, with exit code 4.
    pub(crate) fn incomplete(message: impl Into<String>, remedy: impl Into<String>) -> Self {
        Self::Failed {
            message: message.into(),
            remedy: remedy.into(),
            exit: Exit::Incomplete,
        }
    }

    /// An object that a list lacks, reported like a node's own `not_found`. The command `list` shows those that exist.
    pub(crate) fn not_found(message: String, list: &str) -> Self {
        let remedy = format!("look up the name or id with `{list}`");
        Self::Client(ClientError::Refused {
            code: "not_found".to_owned(),
            message,
            is_conflict: false,
            meta: [("remedy".to_owned(), remedy)].into(),
        })
    }

    /// The exit code for this fault.
    #[must_use]
    pub fn exit(&self) -> Exit {
        match self {
            Self::Client(error) if error.is_conflict() => Exit::Conflict,
            // The reader, such as `head`, needs no more.
            Self::Write(error) if error.kind() == io::ErrorKind::BrokenPipe => Exit::Ok,
            Self::Failed { exit, .. } => *exit,
            Self::Difference => Exit::Difference,
            Self::Client(_) | Self::Input(_) | Self::Mistakes(_) | Self::Write(_) => Exit::Error,
        }
    }

    pub(crate) fn remedy(&self, command: &str) -> Option<String> {
        match self {
            Self::Client(error) => error.remedy(command),
            Self::Failed { remedy, .. } => Some(remedy.clone()),
            Self::Mistakes(_) => Some("correct the input, and run the command again".to_owned()),
            Self::Write(_) => Some("check the free space where the output goes".to_owned()),
            Self::Input(_) | Self::Difference => None,
        }
    }

    /// The codes are Twirp's, so that programs handle the errors of nodes and of the command alike.
    pub(crate) fn to_json(&self, remedy: &str) -> Value {
        let mut error = match self {
            Self::Client(ClientError::Refused { code, meta, .. }) => {
                json!({"code": code, "meta": meta})
            }
            Self::Client(ClientError::Unreachable { .. } | ClientError::NotTwirp { .. }) => {
                json!({"code": "unavailable"})
            }
            Self::Client(ClientError::Write(_)) | Self::Write(_) => json!({"code": "internal"}),
            Self::Failed {
                exit: Exit::Conflict,
                ..
            } => json!({"code": "aborted"}),
            Self::Failed {
                exit: Exit::Incomplete,
                ..
            } => json!({"code": "data_loss"}),
            Self::Mistakes(mistakes) => json!({"code": "invalid_argument", "mistakes": mistakes}),
            Self::Client(_) | Self::Input(_) | Self::Failed { .. } | Self::Difference => {
                json!({"code": "invalid_argument"})
            }
        };
        error["message"] = self.to_string().into();
        error["remedy"] = remedy.into();
        json!({ "error": error })
    }
}

/// The outcome of a command, as an exit code.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Exit {
    /// Success.
    Ok,
    /// Refused or failed; the reason is on standard error.
    Error,
    /// Success, and a comparison found a difference.
    Difference,
    /// Conflict with another object or a later revision.
    Conflict,
    /// The result was printed, but some of its data is missing.
    Incomplete,
}

impl From<Exit> for ExitCode {
    fn from(exit: Exit) -> Self {
        match exit {
            Exit::Ok => Self::SUCCESS,
            Exit::Error => Self::from(1),
            Exit::Difference => Self::from(2),
            Exit::Conflict => Self::from(3),
            Exit::Incomplete => Self::from(4),
        }
    }
}

/// A mistake in a file.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct FileError {
    /// The name of the file.
    pub file: String,
    /// From 1.
    pub line: usize,
    /// A path with dots; empty for the document as a whole.
    pub field: String,
    /// A description of the fault.
    pub problem: String,
    /// The user's next step.
    pub remedy: String,
}

impl fmt::Display for FileError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}:{}", self.file, self.line)?;
        let parts = [&self.field, &self.problem, &self.remedy].into_iter();
        parts
            .filter(|part| !part.is_empty())
            .try_for_each(|part| write!(formatter, ": {part}"))
    }
}
