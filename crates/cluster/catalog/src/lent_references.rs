//! Keeps the operator from taking away a lent carrier that a project depends on, for example for its emergency calls.

use tandem_model::{ProjectId, ProjectSpec, ProjectState, TrunkId};

use crate::{ClusterCatalog, Event, Object, ProjectCatalog, Refusal};

/// Refuses events of the default project that delete a carrier which another project uses.
pub(crate) fn check_deletions(cluster: &ClusterCatalog, events: &[Event]) -> Result<(), Refusal> {
    for event in events {
        if let Event::InboundTrunkDeleted(id) = event {
            check_not_lent(cluster, id)?;
        }
        if let Event::OutboundTrunkDeleted(id) | Event::RouteSetDeleted(id) = event {
            for project in cluster.borrowers(id) {
                check_unused(cluster, project.id, id, "deleted")?;
            }
        }
    }
    Ok(())
}

/// Refuses new settings of a project that lack a carrier which the project uses. `operator` is the default project before
/// the change.
pub(crate) fn check_withdrawals(
    cluster: &ClusterCatalog,
    operator: &ProjectCatalog,
    project: ProjectId,
    before: &ProjectSpec,
    after: &ProjectSpec,
) -> Result<(), Refusal> {
    // Closing a project deletes its objects too.
    if after.state == ProjectState::Closed {
        return Ok(());
    }
    before
        .carriers
        .iter()
        .filter(|id| !after.carriers.contains(id) && operator.carrier(id).is_some())
        .try_for_each(|id| check_unused(cluster, project, id, "withdrawn"))
}

/// A project's calls arrive over a lent inbound trunk even if none of its rules names that trunk.
fn check_not_lent(cluster: &ClusterCatalog, id: &TrunkId) -> Result<(), Refusal> {
    let Some(project) = cluster.borrowers(id).next().map(|project| project.id) else {
        return Ok(());
    };
    Err(Refusal::Conflict {
        other: project.to_string(),
        text: format!(
            "{id} cannot be deleted, because it is lent to the project {project}: remove it from that project's carriers first"
        ),
    })
}

fn check_unused(
    cluster: &ClusterCatalog,
    project: ProjectId,
    id: &TrunkId,
    change: &str,
) -> Result<(), Refusal> {
    let user = cluster.of_project(project).and_then(|catalog| {
        catalog
            .users_of(id.as_str())
            .find(|object| refers_to(object, id))
    });
    let Some(user) = user else {
        return Ok(());
    };
    Err(Refusal::Conflict {
        other: user.id().as_str().to_owned(),
        text: format!(
            "{id} cannot be {change}, because {} ({:?}) of the project {project} uses it: remove it there first",
            user.id(),
            user.name()
        ),
    })
}

fn refers_to(object: &Object, id: &TrunkId) -> bool {
    object.outbound_references().contains(&id.as_str())
        || matches!(object, Object::DispatchRule(rule) if rule.spec.scope.trunk_ids.contains(id))
}

/// Refuses a project's change of a lent carrier. It must fail even if it changes nothing, or it would confirm a guess of a header.
pub(crate) fn check_is_own(catalog: &ProjectCatalog, id: &TrunkId) -> Result<(), Refusal> {
    if !catalog.is_lent(id) {
        return Ok(());
    }
    let text = format!("{id} is a lent carrier: only the operator can change it");
    Err(Refusal::invalid("id", text))
}
