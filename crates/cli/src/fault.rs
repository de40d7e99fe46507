//! Failures of commands: their text, remedy and exit code.

use std::io;

use serde_json::{Value, json};

use crate::document::Mistake;
use crate::output::{Output, show};
use crate::style::Style;
use crate::{ClientError, Exit};

/// Why a command failed.
#[derive(Debug, thiserror::Error)]
pub enum Fault {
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
    Mistakes(Vec<Mistake>),
    /// A comparison found a difference, which the command has printed.
    #[error("there is a difference")]
    Difference,
    /// The result cannot be written to standard output.
    #[error("cannot write the result: {0}")]
    Write(#[from] io::Error),
}

impl Fault {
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

    /// An object that a list lacks, reported like a node's own `not_found`. The command `list` shows those that exist.
    pub(crate) fn not_found(message: String, list: &str) -> Self {
        let remedy = format!("look up the name or id with `tandem {list}`");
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

    /// Writes the fault of a command such as `tandem rule get` to standard error, and returns the exit code.
    pub fn report(&self, command: &str, output: &Output) -> Exit {
        let exit = self.exit();
        if matches!(exit, Exit::Ok | Exit::Difference) {
            return exit;
        }
        let remedy = self
            .remedy(command)
            .unwrap_or_else(|| format!("see `{command} --help` for options and examples"));
        if output.is_text() {
            // Messages quote peers, which must not control the terminal.
            let printable = |text: &str| {
                text.replace(|letter: char| letter.is_control() && letter != '\n', " ")
            };
            Style::Bad.report("error", printable(&self.to_string()));
            Style::Bold.report("next", printable(&remedy));
        } else {
            // A closed standard error leaves nowhere to report to.
            let _ = show(
                output,
                &self.to_json(&remedy),
                &mut io::stderr(),
                Value::to_string,
            );
        }
        exit
    }

    fn remedy(&self, command: &str) -> Option<String> {
        match self {
            Self::Client(error) => error.remedy(command),
            Self::Failed { remedy, .. } => Some(remedy.clone()),
            Self::Mistakes(_) => Some("correct the input, and run the command again".to_owned()),
            Self::Write(_) => Some("check the free space where the output goes".to_owned()),
            Self::Input(_) | Self::Difference => None,
        }
    }

    /// The codes are Twirp's, so that programs handle the errors of nodes and of the command alike.
    fn to_json(&self, remedy: &str) -> Value {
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
