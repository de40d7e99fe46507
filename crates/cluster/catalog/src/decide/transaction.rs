//! Decides a change of several projects.
//!
//! The steps follow what each may refer to: the default project's objects, the settings of projects, which lend its trunks,
//! and then the objects of these projects. The claims of projects against each other are checked last, in the final state,
//! because no order of the steps would let two projects swap their numbers.

use std::sync::Arc;

use tandem_model::ProjectId;

use super::project;
use crate::{
    Actor, ClusterCatalog, Command, Event, Facts, ProjectCatalog, ProjectEdit, Refusal, Transaction,
};

type Decision = Result<Vec<Event>, Refusal>;

/// `decide_locally` decides a command in the catalog of one project, without [`project::check_claims`].
pub(super) fn events(
    before: &ClusterCatalog,
    transaction: &Transaction,
    facts: &Facts,
    decide_locally: impl Fn(&ClusterCatalog, &ProjectCatalog, &Command, &Facts) -> Decision,
) -> Decision {
    if !facts.actor.project.is_default() || transaction.parts.contains_key(&ProjectId::DEFAULT) {
        return Err(project::operator_only());
    }
    let operator = before.default_project();
    let mut events = decide_locally(before, operator, &transaction.own, facts)?;
    let own_count = events.len();
    let mut after = before.assuming(&events);

    let mut edits = Vec::from_iter(&transaction.projects);
    // The index of domains has one project for each, so a domain must be given up before it is taken.
    edits.sort_by_key(|(id, edit)| takes_domain(before, **id, edit));
    for (id, edit) in edits {
        let more = project::edit(&after, *id, edit, facts).map_err(about(before, *id))?;
        after = after.assuming(&more);
        events.extend(more);
    }

    let mut parts: Vec<(Arc<ProjectCatalog>, Vec<Event>)> = Vec::new();
    for (&id, command) in &transaction.parts {
        let catalog = after.view_or_closed(id);
        let facts = Facts {
            actor: Actor {
                project: id,
                ..facts.actor.clone()
            },
            ..facts.clone()
        };
        let more = decide_locally(&after, &catalog, command, &facts).map_err(about(&after, id))?;
        for event in &more {
            after.fold_in(id, event);
        }
        parts.push((catalog, more));
    }

    project::check_claims(&after, operator, &events[..own_count])?;
    for changed in events.iter().filter_map(Event::project) {
        project::check_edited(before, &after, changed).map_err(about(&after, changed.id))?;
    }
    for (catalog, more) in parts {
        let id = catalog.project_id();
        project::check_claims(&after, &catalog, &more).map_err(about(&after, id))?;
        events.extend(
            more.into_iter()
                .map(|event| Event::InProject(id, Box::new(event))),
        );
    }
    Ok(events)
}

fn takes_domain(cluster: &ClusterCatalog, id: ProjectId, edit: &ProjectEdit) -> bool {
    let domain = match edit {
        ProjectEdit::Create(update, _) | ProjectEdit::Update(update) => update.domain.as_deref(),
        ProjectEdit::Rollback(rollback) => Some(&*rollback.earlier.spec.domain),
    };
    domain
        .and_then(|domain| cluster.projects().of_domain(domain))
        .is_some_and(|owner| owner != id)
}

/// Names the project in a refusal.
fn about(cluster: &ClusterCatalog, id: ProjectId) -> impl FnOnce(Refusal) -> Refusal {
    move |mut refusal| {
        if let Refusal::Conflict { text, .. } | Refusal::Invalid { text, .. } = &mut refusal {
            *text = match cluster.projects().get(id) {
                Some(project) => format!("project {id} ({:?}): {text}", project.spec.name),
                None => format!("project {id}: {text}"),
            };
        }
        refusal
    }
}
