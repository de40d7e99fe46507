//! Plans the part of a draft that changes projects, and objects in them.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

use ring::digest::{SHA256, digest};
use tandem_api_base::auth::Caller;
use tandem_api_base::projects::check_default;
use tandem_api_base::{ApiError, project_name};
use tandem_api_calls::{numbers_update, project_replacement};
use tandem_catalog::{ClusterCatalog, Event, ProjectEvent, ProjectUpdate, Projects};
use tandem_model::{ApiKeyId, Project, ProjectId, ProjectSpec, ProjectState, Stamps};
use tandem_wire::admin as wire;

use super::draft::{DraftPlanner, PlannedPart};
use super::parts::{DraftPart, ForeignParts};
use super::problems::{self, position, problem, wrong};
use crate::transactions::{check_acts_in, check_manages_projects};

type Updates = BTreeMap<ProjectId, ProjectUpdate>;

/// The changes of a draft beyond the default project's objects.
#[derive(Default)]
pub(crate) struct ForeignPlan {
    /// The projects that the draft defines, whether or not they change.
    pub(crate) defined: Vec<ProjectId>,
    pub(crate) created: Updates,
    pub(crate) updated: Updates,
    pub(crate) parts: BTreeMap<ProjectId, PlannedPart>,
}

impl ForeignPlan {
    /// `own` is the plan for the project of the request.
    ///
    /// # Errors
    /// `permission_denied` if the caller may not make these changes, and `invalid_argument` with the problems of the draft.
    pub(crate) fn new(
        planner: &DraftPlanner,
        caller: &Caller,
        cluster: &ClusterCatalog,
        own: &PlannedPart,
        foreign: ForeignParts,
    ) -> Result<Self, ApiError> {
        if foreign.is_empty() {
            return Ok(Self::default());
        }
        // First, so that no error tells a customer which projects exist.
        check_default(caller)?;
        let mut cluster = cluster.with_default_project(Arc::new(own.plan.catalog.clone()));
        let mut updates = read_projects(&cluster, foreign.projects)?;
        let defined = Vec::from_iter(updates.keys().copied());
        read_numbers(cluster.projects(), &foreign.numbers, &mut updates)?;
        let settings: Vec<_> = updates
            .iter()
            .filter_map(|(id, update)| assumed(cluster.projects(), *id, update))
            .collect();
        let mut plan = Self {
            defined,
            ..Self::default()
        };
        if let Err(denied) = check_manages_projects(caller) {
            // An export has the projects, and every editor can apply it as long as they are unchanged.
            let is_unchanged = settings.is_empty() && foreign.parts.is_empty();
            return if is_unchanged { Ok(plan) } else { Err(denied) };
        }
        (plan.updated, plan.created) = updates
            .into_iter()
            .partition(|(id, _)| cluster.projects().get(*id).is_some());
        if !foreign.parts.is_empty() {
            cluster = cluster.assuming(&settings);
        }
        for (id, part) in by_project(cluster.projects(), foreign.parts)? {
            check_acts_in(caller, id)?;
            let part = planner.plan_part(cluster.view_or_closed(id).redacted(), &cluster, part)?;
            // The next project must see the ids that this one has taken.
            let events = part.plan.events.iter().cloned();
            let events = events.map(|event| Event::InProject(id, Box::new(event)));
            cluster = cluster.assuming(&Vec::from_iter(events));
            plan.parts.insert(id, part);
        }
        Ok(plan)
    }
}

fn read_projects(
    cluster: &ClusterCatalog,
    messages: Vec<(usize, wire::Project)>,
) -> Result<Updates, ApiError> {
    if messages.len() > Projects::MAX {
        let text = format!(
            "the draft has more than {} projects: split it",
            Projects::MAX
        );
        return Err(wrong("draft.objects", text));
    }
    let mut by_name: HashMap<&str, Vec<ProjectId>> = HashMap::new();
    let is_open = |project: &&Arc<Project>| project.spec.state != ProjectState::Closed;
    for project in cluster.projects().iter().filter(is_open) {
        by_name
            .entry(&project.spec.name)
            .or_default()
            .push(project.id);
    }
    let mut updates = Updates::new();
    let mut positions = HashMap::new();
    let mut found = Vec::new();
    for (index, message) in messages {
        let named = by_name.get(&*message.name).map_or(&[][..], Vec::as_slice);
        let read = identify(cluster.projects(), &message, named)
            .and_then(|id| Ok((id, project_replacement(message, cluster.default_project())?)));
        match read {
            Ok((id, update)) => {
                updates.insert(id, update);
                if let Some(first) = positions.insert(id, index) {
                    let text = format!(
                        "project {id} is defined twice: remove one, or give each its own id"
                    );
                    found.push(wire::Problem {
                        other_index: Some(position(first)),
                        ..problem(index, &wrong("id", text))
                    });
                }
            }
            Err(error) => found.push(problem(index, &error)),
        }
    }
    if found.is_empty() {
        return Ok(updates);
    }
    Err(problems::error(found))
}

/// The id of a drafted project: its own, that of the open project with its name, or one that is derived from its name.
fn identify(
    projects: &Projects,
    message: &wire::Project,
    named: &[ProjectId],
) -> Result<ProjectId, ApiError> {
    let wire::Project { id, name, .. } = message;
    if !id.is_empty() {
        let text = format!("{id:.40?} is not the id of a project, such as p-k3x9: leave it out");
        return ProjectId::parse(id)
            .filter(|id| !id.is_default())
            .ok_or_else(|| wrong("id", text));
    }
    if name.is_empty() {
        let text =
            "the project has neither id nor name: add one, so that the next apply finds it again";
        return Err(wrong("id", text));
    }
    match named {
        [] => Ok(derived_id(projects, name)),
        [only] => Ok(*only),
        [one, other, ..] => {
            let text = format!("both {one} and {other} have the name {name:?}: write the id");
            Err(wrong("name", text))
        }
    }
}

/// Not random, so that a plan shows the final id.
fn derived_id(projects: &Projects, name: &str) -> ProjectId {
    (0..u64::MAX)
        .map(|attempt| digest(&SHA256, format!("project {name} {attempt}").as_bytes()))
        .map(|hash| u128::from_be_bytes(std::array::from_fn(|at| hash.as_ref()[at])))
        .map(ProjectId::from_random)
        .find(|id| projects.get(*id).is_none())
        .expect("a cluster has fewer projects than there are ids")
}

fn read_numbers(
    projects: &Projects,
    changes: &[wire::ProjectNumbers],
    updates: &mut Updates,
) -> Result<(), ApiError> {
    let mut known = HashMap::new();
    for (index, change) in changes.iter().enumerate() {
        let located = |mut error: ApiError| {
            let field = format!("draft.project_numbers[{index}]");
            error.message = format!("{field}: {}", error.message);
            error.with("field", field)
        };
        let id = match known.get(&change.project) {
            Some(id) => *id,
            None => customer(projects, &change.project).map_err(located)?,
        };
        known.insert(&change.project, id);
        let more = numbers_update(change).map_err(located)?;
        let update = updates.entry(id).or_default();
        update.added_numbers.extend(more.added_numbers);
        update.removed_numbers.extend(more.removed_numbers);
    }
    Ok(())
}

/// The event that an update would have if it is valid; `None` if it changes nothing.
fn assumed(projects: &Projects, id: ProjectId, update: &ProjectUpdate) -> Option<Event> {
    let project = match projects.get(id) {
        Some(stored) => {
            let spec = update.applied_to(&stored.spec);
            (spec != stored.spec).then(|| stored.with_spec(spec))?
        }
        None => Project {
            id,
            stamps: Stamps::default(),
            first_key: ApiKeyId::from_random(0),
            spec: update.applied_to(&ProjectSpec::default()),
        },
    };
    Some(Event::Project(ProjectEvent::Set(Arc::new(project))))
}

/// Merges the parts that name one project by its id and by its name.
fn by_project(
    projects: &Projects,
    parts: BTreeMap<String, DraftPart>,
) -> Result<BTreeMap<ProjectId, DraftPart>, ApiError> {
    let mut merged: BTreeMap<_, DraftPart> = BTreeMap::new();
    for (text, part) in parts {
        match merged.entry(customer(projects, &text)?) {
            Entry::Vacant(entry) => {
                entry.insert(part);
            }
            Entry::Occupied(mut entry) => {
                entry.get_mut().objects.extend(part.objects);
                entry.get_mut().delete.extend(part.delete);
            }
        }
    }
    Ok(merged)
}

fn customer(projects: &Projects, text: &str) -> Result<ProjectId, ApiError> {
    let unknown = || {
        let text = format!(
            "no customer's project has the id or name {text:.80?}: see `tandem project list`"
        );
        wrong("project", text)
    };
    if projects.named(text, |id| !id.is_default()).is_empty() {
        return Err(unknown());
    }
    project_name::resolve(projects, text, |_| true)
}
