//! One finding of a health check.

use std::time::Duration;

use tandem_model::ProjectId;

use crate::Check;

/// Something that is wrong now, or has gone wrong lately. Its texts contain no phone number and no secret.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Problem {
    /// The kind of the problem.
    pub check: Check,
    /// The project that it concerns. The default project also has those of the nodes.
    pub project: ProjectId,
    /// The thing that fails, such as the id of a rule or the name of a setting; empty for the node as a whole.
    pub source: String,
    /// The description, as a clause without a final full stop.
    pub text: String,
    /// The next step, in whole sentences; empty if the text names it.
    pub remedy: String,
    /// How often it has occurred; 0 for a state.
    pub count: u64,
    /// The time since its last occurrence; zero for a state.
    pub age: Duration,
}

impl Problem {
    /// A state of the default project, with the check's own remedy.
    #[must_use]
    pub fn new(check: Check, text: impl Into<String>) -> Self {
        Self {
            check,
            project: ProjectId::DEFAULT,
            source: String::new(),
            text: text.into(),
            remedy: check.remedy().to_owned(),
            count: 0,
            age: Duration::ZERO,
        }
    }

    /// Replaces the check's own remedy.
    #[must_use]
    pub fn with_remedy(self, remedy: impl Into<String>) -> Self {
        Self {
            remedy: remedy.into(),
            ..self
        }
    }

    /// Lets this project see the problem.
    #[must_use]
    pub fn in_project(self, project: ProjectId) -> Self {
        Self { project, ..self }
    }
}
