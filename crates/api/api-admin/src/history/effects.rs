//! The changes that a command makes in all projects: before it is recorded, and afterwards.

use std::sync::Arc;

use tandem_api_base::ApiError;
use tandem_api_base::commands::Commands;
use tandem_api_base::context::Context;
use tandem_catalog::{ClusterCatalog, Command, Event, ProjectEvent};
use tandem_control_plane::history::{Filter, History};
use tandem_control_plane::{ControlPlane, Vault};
use tandem_model::{ProjectId, ProjectScope, Revision};
use tandem_wire::admin as wire;

use super::to_wire::{self, SettingsForm};
use crate::objects::change::change;

/// The present revision, and the changes that a command would make to it. Call it on a blocking thread.
///
/// # Errors
/// The refusal of the command.
pub(crate) fn planned(
    plane: &ControlPlane,
    commands: &Commands,
    context: &Context,
    command: &Command,
) -> Result<(Revision, Vec<wire::ObjectChange>), ApiError> {
    let cluster = plane.cluster_catalog();
    let envelope = plane.dry_run(&cluster, command, context.expected_revision)?;
    commands.check_guard(context, &envelope.events)?;
    let changes = envelope
        .events
        .iter()
        .filter_map(|event| change_in(plane.vault(), &cluster, plane.project(), event));
    Ok((cluster.revision(), changes.collect()))
}

/// The changes of a revision that the requester has just made. Other writes may have come between its plan and its
/// decision, so only the history knows the replaced states.
///
/// # Errors
/// If the history cannot be read. The error says that the change was applied.
pub(crate) async fn recorded(
    plane: &ControlPlane,
    revision: Revision,
) -> Result<Vec<wire::ObjectChange>, ApiError> {
    let vault = plane.vault().clone();
    let read = move |history: &History| -> Result<_, ApiError> {
        let entry =
            history
                .listing(ProjectScope::All)
                .entry(revision, &Filter::default(), usize::MAX)?;
        Ok(to_wire::entry(&vault, revision, &entry, SettingsForm::Compared).changes)
    };
    plane
        .read_history(read)
        .await
        .map_err(|error| error.with("applied", "yes"))
}

fn change_in(
    vault: &Vault,
    before: &ClusterCatalog,
    actor: ProjectId,
    event: &Event,
) -> Option<wire::ObjectChange> {
    let (project, event) = event.located(actor);
    let catalog = before.of_project(project);
    let mut change = if let Some(id) = event.object_id() {
        let stored = catalog.and_then(|catalog| catalog.object(&id));
        change(vault, stored.as_ref(), event.object().as_ref())?
    } else if let Some(changed) = event.project() {
        let stored = before.projects().get(changed.id).cloned();
        let former = stored.map(|stored| Event::Project(ProjectEvent::Set(stored)));
        to_wire::compared_setting(former.as_ref(), event)?
    } else {
        let former = Event::PolicyTestsSet(
            catalog.map_or_else(Arc::default, |catalog| Arc::clone(catalog.policy_tests())),
        );
        to_wire::compared_setting(Some(&former), event)?
    };
    change.in_project = (project != actor).then(|| project.to_string());
    Some(change)
}
