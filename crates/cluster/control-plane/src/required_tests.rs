//! Runs the policy tests that the projects of a change require.

use tandem_catalog::{ClusterCatalog, Envelope, Refusal};
use tandem_dispatch::ClusterRouting;
use tandem_dispatch::policy_tests::check_change;

/// `before` is the catalog on which the envelope was decided. `recent` may be of any revision, and only saves indexing.
pub(crate) fn check(
    recent: &ClusterRouting,
    before: &ClusterCatalog,
    envelope: &Envelope,
) -> Result<(), Refusal> {
    let actor = envelope.actor.project;
    let others = envelope.other_projects();
    let catalog = before.view_or_closed(actor);
    if others.is_empty() {
        return check_change(&recent.of_project(actor), &catalog, &envelope.events);
    }
    let own = envelope.part(actor).events;
    check_change(&recent.of_project(actor), &catalog, &own)?;
    // The tests of the other projects see their new numbers and carriers.
    let with_settings = before.assuming(&own);
    for project in others {
        let catalog = with_settings.view_or_closed(project);
        let events = envelope.part(project).events;
        check_change(&recent.of_project(project), &catalog, &events).map_err(|mut refusal| {
            if let Refusal::PolicyTests { text, .. } = &mut refusal {
                *text = format!("in the project {project}, {text}");
            }
            refusal
        })?;
    }
    Ok(())
}
