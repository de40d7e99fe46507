//! The rights that drafts and rollbacks need beyond the objects of their own project.

use tandem_api_base::ApiError;
use tandem_api_base::auth::{Caller, Grant};
use tandem_api_base::projects::check_default;
use tandem_control_plane::{ControlPlane, ExecuteError, NotApplied};
use tandem_model::ProjectId;

/// Checks the rights of `UpdateProject`. A key with `deny_changes` passes, and is refused when it submits the change.
pub(crate) fn check_manages_projects(caller: &Caller) -> Result<(), ApiError> {
    check_default(caller)?;
    caller.check_manages_projects()
}

/// Checks that the caller could also change the objects of a project by a request of their own.
pub(crate) fn check_acts_in(caller: &Caller, project: ProjectId) -> Result<(), ApiError> {
    caller
        .clone()
        .in_project(&project.to_string())?
        .check(Grant::SipAdmin)
}

/// Refuses a request that a leader with an earlier release would carry out only in part. `feature` completes "cannot read".
pub(crate) fn check_leader_is_upgraded(
    plane: &ControlPlane,
    feature: &'static str,
) -> Result<(), ApiError> {
    let Some(node) = plane.older_leader() else {
        return Ok(());
    };
    let field = feature;
    Err(ExecuteError::NotApplied(NotApplied::UpgradeNeeded { node, field }).into())
}
