//! Decides the operator's commands for projects, and checks that the change of one project takes nothing from another.

use std::sync::Arc;

use tandem_model::{
    ApiKeyForm, ApiKeySpec, Project, ProjectId, ProjectSpec, ProjectState, Role, Sealed,
};

use super::{api_key, first_free, ownership};
use crate::object::stamps;
use crate::validate::check_numbers_with_blocks;
use crate::{
    ClusterCatalog, Event, Facts, ObjectId, ProjectCatalog, ProjectCommand, ProjectEvent,
    ProjectUpdate, Projects, Refusal, RunningCalls, lent_references,
};

/// The longest name, in characters, as at Twilio.
const MAX_NAME_LEN: usize = 64;
/// The longest domain, in bytes (RFC 1035 §2.3.4).
const MAX_DOMAIN_LEN: usize = 253;

pub(super) fn decide(
    cluster: &ClusterCatalog,
    command: &ProjectCommand,
    facts: &Facts,
) -> Result<Vec<Event>, Refusal> {
    api_key::check_requester(cluster.api_keys(), facts)?;
    match command {
        ProjectCommand::Create(settings, secret, form) => {
            create(cluster, settings, secret, *form, facts)
        }
        ProjectCommand::Update(id, change) => update(cluster, *id, change, facts),
        ProjectCommand::RequireReservations(is_required) => {
            let is_change = *is_required != cluster.projects().requires_reservations();
            let event = Event::Project(ProjectEvent::ReservationsRequired(*is_required));
            Ok(Vec::from_iter(is_change.then_some(event)))
        }
    }
}

fn create(
    cluster: &ClusterCatalog,
    settings: &ProjectUpdate,
    secret: &Sealed,
    form: ApiKeyForm,
    facts: &Facts,
) -> Result<Vec<Event>, Refusal> {
    let projects = cluster.projects();
    if projects.len() >= Projects::MAX {
        let text = format!(
            "there are {} projects, which is the maximum: use another cluster",
            Projects::MAX
        );
        return Err(Refusal::invalid("project", text));
    }
    let id = first_free(facts.random, ProjectId::from_random, |id| {
        projects.get(*id).is_none()
    });
    let spec = settings.applied_to(&ProjectSpec::default());
    check_spec(cluster, id, &spec, &ProjectSpec::default())?;
    let first = ApiKeySpec::new(Role::Editor, "first key");
    let key = api_key::create(cluster.api_keys(), id, &first, secret, form, facts)?;
    let project = Project {
        id,
        stamps: stamps(None, facts.recorded_at),
        first_key: key.key().id.clone(),
        spec,
    };
    Ok(vec![
        Event::Project(ProjectEvent::Set(Arc::new(project))),
        Event::ApiKey(key),
    ])
}

fn update(
    cluster: &ClusterCatalog,
    id: ProjectId,
    change: &ProjectUpdate,
    facts: &Facts,
) -> Result<Vec<Event>, Refusal> {
    let text = "there is no project with this id: see `tandem project list`";
    let stored = cluster
        .projects()
        .get(id)
        .ok_or(Refusal::NotFound { text })?;
    let spec = change.applied_to(&stored.spec);
    if spec == stored.spec {
        return Ok(Vec::new());
    }
    check_open(stored)?;
    // Nothing that a project has stored may keep the operator from suspending it.
    let only_state = ProjectUpdate {
        state: change.state,
        ..ProjectUpdate::default()
    };
    if *change != only_state {
        check_spec(cluster, id, &spec, &stored.spec)?;
    }
    lent_references::check_withdrawals(cluster, id, &stored.spec, &spec)?;
    let is_closed = spec.state == ProjectState::Closed;
    let project = Project {
        stamps: stamps(Some(stored.stamps), facts.recorded_at),
        spec,
        ..Project::clone(stored)
    };
    let revocations = cluster
        .api_keys()
        .of_project(id)
        .filter(|_| is_closed)
        .filter_map(|key| api_key::revoke(key, RunningCalls::End, facts.recorded_at));
    let mut events = vec![Event::Project(ProjectEvent::Set(Arc::new(project)))];
    events.extend(revocations.map(Event::ApiKey));
    Ok(events)
}

fn check_open(project: &Project) -> Result<(), Refusal> {
    if project.spec.state != ProjectState::Closed {
        return Ok(());
    }
    let text = format!(
        "the project {} is closed for ever: create a new one",
        project.id
    );
    Err(Refusal::invalid("project", text))
}

fn check_spec(
    cluster: &ClusterCatalog,
    id: ProjectId,
    spec: &ProjectSpec,
    before: &ProjectSpec,
) -> Result<(), Refusal> {
    if spec.name.chars().count() > MAX_NAME_LEN || spec.name.contains(char::is_control) {
        let text = format!(
            "name is {:.80?}: write at most {MAX_NAME_LEN} printable characters",
            spec.name
        );
        return Err(Refusal::invalid("name", text));
    }
    check_domain(cluster.projects(), id, &spec.domain)?;
    let is_unknown =
        |id| !before.carriers.contains(id) && cluster.default_project().carrier(id).is_none();
    if let Some(unknown) = spec.carriers.iter().find(|id| is_unknown(id)) {
        let text = format!(
            "carriers has {unknown}, which is not a trunk or route set of the default project: write the name or id of one"
        );
        return Err(Refusal::invalid("carriers", text));
    }
    check_numbers_with_blocks("numbers", &spec.numbers)?;
    ownership::check_reservations(cluster, id, spec, before)
}

fn check_domain(projects: &Projects, id: ProjectId, domain: &str) -> Result<(), Refusal> {
    let is_valid = |byte: u8| byte.is_ascii_alphanumeric() || b"-.".contains(&byte);
    if domain.len() > MAX_DOMAIN_LEN || !domain.bytes().all(is_valid) {
        let text = format!(
            "domain is {domain:.80?}: write a host name without a port, such as ann.sip.example.com"
        );
        return Err(Refusal::invalid("domain", text));
    }
    match projects.of_domain(domain).filter(|other| *other != id) {
        Some(other) => Err(Refusal::Conflict {
            other: other.to_string(),
            text: format!(
                "domain is {domain}, which belongs to the project {other}: choose another one"
            ),
        }),
        None => Ok(()),
    }
}

/// Checks the events that a command has led to in the catalog `own`, against the other projects.
pub(super) fn check_events(
    cluster: &ClusterCatalog,
    own: &ProjectCatalog,
    events: &[Event],
) -> Result<(), Refusal> {
    if let Some(project) = own.project() {
        check_within_project(project, events)?;
    }
    if cluster.projects().is_empty() {
        return Ok(());
    }
    for event in events {
        check_id(cluster, own, event)?;
    }
    if own.project_id().is_default() {
        lent_references::check_deletions(cluster, events)?;
    }
    ownership::check_trunks(cluster, own, events)
}

pub(super) fn operator_only() -> Refusal {
    Refusal::invalid(
        "project",
        "this changes the whole cluster: ask the operator",
    )
}

fn check_within_project(project: &Project, events: &[Event]) -> Result<(), Refusal> {
    let is_own = |event: &Event| {
        !event.is_of_cluster()
            || matches!(
                event,
                Event::ApiKey(_) | Event::Audited(_) | Event::TokensRevoked(_)
            )
    };
    if !events.iter().all(is_own) {
        return Err(operator_only());
    }
    // The operator can still download and erase the calls of a closed project.
    if !matches!(events, [Event::Audited(_)]) {
        check_open(project)?;
    }
    // An emergency call passes every limit, so a project must not declare any number to be one.
    let mut accounts = events.iter().filter_map(Event::account);
    if let Some(code) =
        accounts.find_map(|account| account.spec.options().emergency_numbers.short_code())
    {
        let text = format!(
            "emergency_numbers has {code:?}, but a project can list only countries: write one, such as \"US\""
        );
        return Err(Refusal::invalid("emergency_numbers", text));
    }
    // Carriers admit and bill calls by their source address, so a project could call at the operator's expense.
    let mut trunks = events.iter().filter_map(Event::outbound_trunk);
    if let Some(ip) = trunks.find_map(|trunk| trunk.spec.source_ip()) {
        let text = format!(
            "source_ip is {ip}, but a project cannot choose a source address: leave it out, or ask the operator to lend you a trunk"
        );
        return Err(Refusal::invalid("trunk.source_ip", text));
    }
    Ok(())
}

/// Drafts and rollbacks choose their ids, and a lent trunk can be named like an own one.
fn check_id(cluster: &ClusterCatalog, own: &ProjectCatalog, event: &Event) -> Result<(), Refusal> {
    let Some(id) = event.object_id().filter(ObjectId::is_unique_in_cluster) else {
        return Ok(());
    };
    if cluster
        .project_of_id(id.as_str())
        .is_none_or(|owner| owner == own.project_id())
    {
        return Ok(());
    }
    if let ObjectId::InboundTrunk(id) | ObjectId::OutboundTrunk(id) | ObjectId::RouteSet(id) = &id {
        lent_references::check_is_own(own, id)?;
    }
    let text = format!(
        "the id {} is not available: leave it out, and the object gets a new one",
        id.as_str()
    );
    Err(Refusal::invalid("id", text))
}
