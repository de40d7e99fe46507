//! Gives each project services of its own.
//!
//! A service is built from [`Handles`], and those of a project reach only its catalog, history and calls. So a method needs
//! no filter, and a new one cannot forget it.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};

use tandem_catalog::ClusterCatalog;
use tandem_control_plane::ControlPlane;
use tandem_model::{ProjectId, ProjectScope, ProjectState, ReasonCode};
use tandem_tasks::lock;

use crate::auth::{Caller, Grant};
use crate::{ApiError, Code, Handles};

/// The `reason` of the error of [`check_default`].
pub const OPERATOR_ONLY: &str = "operator-only";

type Build<T> = dyn Fn(&Handles) -> T + Send + Sync;

/// One `T` for each project, which is built at the project's first request.
pub struct PerProject<T> {
    root: Handles,
    build: Box<Build<T>>,
    /// Bounded by the number of projects.
    built: Mutex<HashMap<ProjectId, Arc<T>>>,
}

impl<T> PerProject<T> {
    /// `build` gets the handles of one project.
    pub fn new(root: &Handles, build: impl Fn(&Handles) -> T + Send + Sync + 'static) -> Self {
        Self {
            root: root.clone(),
            build: Box::new(build),
            built: Mutex::default(),
        }
    }

    /// The catalog that has all projects.
    pub(crate) fn cluster_catalog(&self) -> Arc<ClusterCatalog> {
        self.root.plane.cluster_catalog()
    }

    /// The services of the caller's project.
    ///
    /// # Errors
    /// As [`admit`].
    pub fn of(&self, caller: &Caller) -> Result<Arc<T>, ApiError> {
        admit(&self.root.plane, caller)?;
        let project = caller.project();
        let build = || Arc::new((self.build)(&self.root.of_project(project)));
        Ok(Arc::clone(
            lock(&self.built).entry(project).or_insert_with(build),
        ))
    }
}

/// Checks that the caller's project is served. A caller that acts in all projects can do so in any state.
///
/// # Errors
/// `not_found` for an unknown project, and `permission_denied` for one that is suspended or closed.
pub fn admit(plane: &ControlPlane, caller: &Caller) -> Result<(), ApiError> {
    let state = state_of(plane, caller.project())?;
    if caller.acts_in_all_projects() {
        return Ok(());
    }
    check_state(state)
}

/// Like [`admit`], for a WebSocket, which always acts in the project of its key.
///
/// # Errors
/// As [`admit`].
pub fn check_active(plane: &ControlPlane, project: ProjectId) -> Result<(), ApiError> {
    check_state(state_of(plane, project)?)
}

/// Like [`check_active`], for a WebSocket that live calls depend on. Those go on while their project is suspended.
///
/// # Errors
/// `not_found` for an unknown project, and `permission_denied` for a closed one.
pub fn check_not_closed(plane: &ControlPlane, project: ProjectId) -> Result<(), ApiError> {
    match state_of(plane, project)? {
        ProjectState::Active | ProjectState::Suspended => Ok(()),
        state @ ProjectState::Closed => check_state(state),
    }
}

fn state_of(plane: &ControlPlane, project: ProjectId) -> Result<ProjectState, ApiError> {
    if project.is_default() {
        return Ok(ProjectState::Active);
    }
    let cluster = plane.cluster_catalog();
    Ok(cluster
        .projects()
        .get(project)
        .ok_or_else(ApiError::unknown_project)?
        .spec
        .state)
}

fn check_state(state: ProjectState) -> Result<(), ApiError> {
    if state == ProjectState::Active {
        return Ok(());
    }
    let text = format!("the project is {}: ask the operator", state.name());
    Err(ApiError::new(Code::PermissionDenied, text)
        .with("reason", ReasonCode::ProjectSuspended.code()))
}

/// The projects that a request reads, by its field `all_projects`.
///
/// # Errors
/// `permission_denied` if that field is set, unless the caller may act in all projects, and has selected none.
pub fn read_scope(caller: &Caller, all_projects: bool) -> Result<ProjectScope, ApiError> {
    if !all_projects {
        return Ok(ProjectScope::One(caller.project()));
    }
    if !caller.project().is_default() {
        let text = "all_projects is set, but the request acts in one project: leave it out, or ask as an admin of the default project";
        return Err(ApiError::new(Code::PermissionDenied, text)
            .with("field", "all_projects")
            .with("reason", OPERATOR_ONLY));
    }
    if !caller.acts_in_all_projects() {
        // This error names the missing role, which makes a gateway ask another gateway through a voter.
        caller.check(Grant::Operate)?;
    }
    Ok(ProjectScope::All)
}

/// Checks that a request that concerns the whole cluster acts in the default project.
///
/// # Errors
/// `permission_denied` in any other.
pub fn check_default(caller: &Caller) -> Result<(), ApiError> {
    if caller.project().is_default() {
        return Ok(());
    }
    let text =
        "this concerns the whole cluster, and the request acts in a project: ask the operator";
    Err(ApiError::new(Code::PermissionDenied, text).with("reason", OPERATOR_ONLY))
}
