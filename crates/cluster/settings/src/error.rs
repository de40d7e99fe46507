//! The error of every conversion.

use std::fmt::Display;

/// A field of a message has a value that the model cannot have.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("{text}")]
pub struct FieldError {
    /// Its path, such as `limits.allowed_destinations`; `None` where LiveKit's error names none.
    pub field: Option<String>,
    /// For the client, with the remedy.
    pub text: String,
}

impl FieldError {
    /// An error whose text is complete.
    pub fn new(field: &str, text: impl Display) -> Self {
        Self {
            field: Some(field.to_owned()),
            text: text.to_string(),
        }
    }

    /// An error whose text is the name of the field, and then its cause.
    pub fn about(field: &str, cause: impl Display) -> Self {
        Self::new(field, format_args!("{field}: {cause}"))
    }

    pub(crate) fn without_field(text: impl Display) -> Self {
        Self {
            field: None,
            text: text.to_string(),
        }
    }
}
