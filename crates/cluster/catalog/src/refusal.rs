use tandem_model::Revision;

/// Why a command was refused. A refused command changes nothing.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum Refusal {
    /// A field is invalid; the text names the field, the value and the remedy.
    #[error("{text}")]
    Invalid {
        /// The field's path in the request, such as `trunk.numbers`.
        field: &'static str,
        /// The error text for clients.
        text: String,
    },
    /// The command names an object that does not exist.
    #[error("{text}")]
    NotFound {
        /// The error text for clients.
        text: &'static str,
    },
    /// Another object already claims the same calls.
    #[error("{text}")]
    Conflict {
        /// The id of the other object.
        other: String,
        /// The error text for clients.
        text: String,
    },
    /// The state of the API keys does not allow the command.
    #[error("{text}")]
    ApiKeys {
        /// A stable code, such as `last-admin`.
        reason: &'static str,
        /// The error text for clients.
        text: String,
    },
    /// The project has written as much to the log as it may today.
    #[error("{text}")]
    LogBudget {
        /// The error text for clients.
        text: String,
    },
    /// The catalog would fail tests that every change must pass.
    #[error("the change fails {count} of the required policy tests: {text}")]
    PolicyTests {
        /// The number of failed tests.
        count: usize,
        /// The first of them, with their unmet expectations.
        text: String,
    },
    /// The catalog has changed since the requester read it.
    #[error("the catalog is at revision {actual}, not {expected}: read it again, then retry")]
    RevisionMismatch {
        /// The revision that the command expects.
        expected: Revision,
        /// The revision of the catalog.
        actual: Revision,
    },
}

impl Refusal {
    /// A refusal of one field.
    #[must_use]
    pub fn invalid(field: &'static str, text: impl Into<String>) -> Self {
        Self::Invalid {
            field,
            text: text.into(),
        }
    }
}
