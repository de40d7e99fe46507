//! The projects that a read covers.

use crate::ProjectId;

/// The projects whose calls or changes a reader gets.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ProjectScope {
    /// Only this project.
    One(ProjectId),
    /// Every project, also the closed ones. Only the operator may ask for this.
    All,
}

impl ProjectScope {
    /// Whether the reader gets the data of this project.
    #[must_use]
    pub fn contains(self, project: ProjectId) -> bool {
        self == Self::All || self == Self::One(project)
    }
}
