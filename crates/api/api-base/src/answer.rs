//! The results of methods, before they are encoded.

use tandem_model::Revision;

use crate::ApiError;

/// A response and its revision.
#[derive(Debug)]
pub struct Answer<T> {
    pub message: T,
    /// The revision that a write led to, or that was read. `None` if the method does not use the catalog.
    pub revision: Option<Revision>,
    /// Sent as `Tandem-Warning`, in printable ASCII.
    pub warnings: Vec<String>,
}

/// The result of a method.
pub type Outcome<T> = Result<Answer<T>, ApiError>;

impl<T> Answer<T> {
    /// A response about the catalog at this revision.
    pub fn at(revision: Revision, message: T) -> Self {
        Self {
            message,
            revision: Some(revision),
            warnings: Vec::new(),
        }
    }
}

impl<T> From<T> for Answer<T> {
    fn from(message: T) -> Self {
        Self {
            message,
            revision: None,
            warnings: Vec::new(),
        }
    }
}
