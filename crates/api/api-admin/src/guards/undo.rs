//! Undoes a guarded revision as `tandem rollback --undo` would, if its author ran that command now.

use std::collections::BTreeMap;
use std::sync::Arc;

use tandem_api_base::auth::Caller;
use tandem_api_base::commands::Commands;
use tandem_api_base::context::Context;
use tandem_api_base::keys::KeyRing;
use tandem_api_base::projects::PerProject;
use tandem_api_base::{ApiError, Code, Handles};
use tandem_catalog::{Guard, GuardVerdict};
use tandem_model::{PERSON_PREFIX, Role};
use tandem_wire::admin as wire;

use crate::history::HistoryService;

/// Undoes the changes of any project.
pub(super) struct Undoer {
    histories: PerProject<HistoryService>,
    commands: Commands,
    key_ring: KeyRing,
}

impl Undoer {
    /// `handles` are those of the node.
    pub(super) fn new(handles: &Handles) -> Self {
        Self {
            histories: PerProject::new(handles, HistoryService::new),
            commands: handles.commands.clone(),
            key_ring: handles.key_ring.clone(),
        }
    }

    /// Records the undo and the guard's end as one revision.
    pub(super) async fn undo(&self, guard: &Guard, verdict: GuardVerdict) -> Result<(), ApiError> {
        let request = wire::RollbackRequest {
            undo: guard.revision.0,
            comment: verdict.explanation.to_string(),
            ..wire::RollbackRequest::default()
        };
        let context = Context {
            caller: self.author(guard)?,
            ended_guard: Some(Arc::new((guard.revision, verdict))),
            ..Context::default()
        };
        let history = self.histories.of(&context.caller)?;
        history.rollback(&context, request).await.map(drop)
    }

    /// The author with the role of the change, unless its key has lost that role or that project since.
    fn author(&self, guard: &Guard) -> Result<Caller, ApiError> {
        let role = guard.terms.role;
        // A guard opens no stream, which is all that the expiry of a token ends.
        let expires = 0;
        // Only the identity provider knows a person's present role, and it tells that only to the person.
        if let Some(name) = guard.author.strip_prefix(PERSON_PREFIX) {
            let roles = BTreeMap::from([(guard.project, role)]);
            return Ok(Caller::of_person(name, String::new(), roles, expires));
        }
        let key = &*guard.author;
        self.key_ring.check_accepted(key, Role::Viewer)?;
        self.key_ring.check_project(key, guard.project)?;
        // The ring lacks the keys that are configured only for VideoSDK's API, whose role never changes.
        let role = self.key_ring.role(key).map_or(role, |now| now.min(role));
        let caller = Caller::with_all_grants(key.to_owned(), role, expires);
        self.commands.check_knows_author(&caller)?;
        caller
            .with_projects_of(&self.key_ring)
            .in_project(&guard.project.to_string())
    }
}

/// Whether a later attempt may succeed, as after an election.
pub(super) fn is_transient(error: &ApiError) -> bool {
    [Code::Unavailable, Code::DeadlineExceeded].contains(&error.code)
}

/// The cause of a refusal. Most messages may quote phone numbers, which health checks must not have.
pub(super) fn obstacle(error: &ApiError) -> String {
    if [Code::Unauthenticated, Code::PermissionDenied].contains(&error.code) {
        return format!("its author may not undo it any more ({})", error.message);
    }
    if let Some(other) = error.meta.get("conflicts_with") {
        return format!("the undo conflicts with {other}");
    }
    let cause = error.meta.get("reason").or(error.meta.get("field"));
    let cause = cause.map_or(error.code.name(), String::as_str);
    format!("the undo was refused ({cause})")
}
