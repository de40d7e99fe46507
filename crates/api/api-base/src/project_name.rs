//! Finds the project that a request names by its id or by its name.

use tandem_catalog::Projects;
use tandem_model::ProjectId;

use crate::ApiError;

/// Only visible projects are found by name. A well-formed id is returned unchecked, because this node may be behind.
///
/// # Errors
/// `not_found` for an unknown name, and `invalid_argument` for one that several projects have.
pub fn resolve(
    projects: &Projects,
    text: &str,
    is_visible: impl Fn(ProjectId) -> bool,
) -> Result<ProjectId, ApiError> {
    match projects.named(text, is_visible)[..] {
        [] => ProjectId::parse(text).ok_or_else(ApiError::unknown_project),
        [id] => Ok(id),
        [one, other, ..] => Err(ApiError::invalid(format!(
            "the projects {one} and {other} both have the name {text:?}: write the id"
        ))),
    }
}
