//! Decides the operator's commands for projects, and checks that the change of one project takes nothing from another.

use std::collections::BTreeSet;
use std::sync::Arc;

use tandem_model::{
    ApiKeyForm, ApiKeySpec, NumberBlock, PhoneNumber, Project, ProjectId, ProjectSpec,
    ProjectState, Role, Sealed, Stem, missing_numbers,
};

use super::{api_key, first_free, ownership};
use crate::object::stamps;
use crate::validate::{check_numbers_with_blocks, check_reservations};
use crate::{
    ClusterCatalog, Event, Facts, ObjectId, ProjectCatalog, ProjectCommand, ProjectEdit,
    ProjectEvent, ProjectUpdate, Projects, Refusal, RunningCalls, lent_references,
};

/// The longest name, in characters, as at Twilio.
const MAX_NAME_LEN: usize = 64;
/// The longest domain, in bytes (RFC 1035 §2.3.4).
const MAX_DOMAIN_LEN: usize = 253;

const UNKNOWN_PROJECT: Refusal = Refusal::NotFound {
    text: "there is no project with this id: see `tandem project list`",
};

pub(super) fn decide(
    cluster: &ClusterCatalog,
    command: &ProjectCommand,
    facts: &Facts,
) -> Result<Vec<Event>, Refusal> {
    api_key::check_provisioner(cluster.api_keys(), facts)?;
    match command {
        ProjectCommand::Create(settings, secret, form) => {
            create(cluster, settings, secret, *form, facts)
        }
        ProjectCommand::Update(id, change) => update(cluster, *id, change, facts),
        ProjectCommand::RequireReservations(is_required) => {
            api_key::check_requester(cluster.api_keys(), facts)?;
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
    let id = first_free(facts.random, ProjectId::from_random, |id| {
        cluster.projects().get(*id).is_none()
    });
    settings.name.as_deref().map_or(Ok(()), check_new_name)?;
    let before = ProjectSpec::default();
    let spec = settings.applied_to(&before);
    let added = Vec::from_iter(&spec.numbers);
    check_reservations(&added)?;
    check_spec(cluster.projects(), id, &spec, &added)?;
    check_shared(cluster, id, &spec, &before, &added)?;
    created(cluster, id, spec, secret, form, facts)
}

fn created(
    cluster: &ClusterCatalog,
    id: ProjectId,
    spec: ProjectSpec,
    secret: &Sealed,
    form: ApiKeyForm,
    facts: &Facts,
) -> Result<Vec<Event>, Refusal> {
    if cluster.projects().len() >= Projects::MAX {
        let text = format!(
            "there are {} projects, which is the maximum: use another cluster",
            Projects::MAX
        );
        return Err(Refusal::invalid("project", text));
    }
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
    let stored = cluster.projects().get(id).ok_or(UNKNOWN_PROJECT)?;
    let spec = spec_after(cluster, stored, change)?;
    if spec == stored.spec {
        return Ok(Vec::new());
    }
    check_open(stored)?;
    if spec.name != stored.spec.name {
        check_new_name(&spec.name)?;
    }
    // Nothing that a project has stored may keep the operator from suspending it.
    let only_state = ProjectUpdate {
        state: change.state,
        ..ProjectUpdate::default()
    };
    if *change != only_state {
        let added = match change.numbers {
            Some(_) => missing_numbers(&spec.numbers, &stored.spec.numbers),
            None => Vec::from_iter(&change.added_numbers),
        };
        check_reservations(&added)?;
        check_spec(cluster.projects(), id, &spec, &added)?;
        check_shared(cluster, id, &spec, &stored.spec, &added)?;
    }
    let operator = cluster.default_project();
    lent_references::check_withdrawals(cluster, operator, id, &stored.spec, &spec)?;
    let is_closed = spec.state == ProjectState::Closed;
    if is_closed {
        api_key::check_may_close(cluster.api_keys(), facts)?;
    }
    let revocations = cluster
        .api_keys()
        .of_project(id)
        .filter(|_| is_closed)
        .filter_map(|key| api_key::revoke(key, RunningCalls::End, facts.recorded_at));
    let mut events = vec![updated(stored, spec, facts)];
    events.extend(revocations.map(Event::ApiKey));
    Ok(events)
}

fn updated(stored: &Project, spec: ProjectSpec, facts: &Facts) -> Event {
    let mut project = stored.with_spec(spec);
    project.stamps = stamps(Some(stored.stamps), facts.recorded_at);
    Event::Project(ProjectEvent::Set(Arc::new(project)))
}

/// Refuses to remove a number that a prefix or range of the list would go on reserving.
fn spec_after(
    cluster: &ClusterCatalog,
    stored: &Project,
    change: &ProjectUpdate,
) -> Result<ProjectSpec, Refusal> {
    let catalog = cluster.view_or_closed(stored.id);
    check_numbers_with_blocks("numbers", &change.removed_numbers)?;
    let removed = match change.numbers {
        Some(_) => &[][..],
        None => &change.removed_numbers,
    };
    if let Some(entry) = still_reserved(&catalog, &stored.spec.numbers, removed) {
        let text = format!(
            "{:?} is reserved by a prefix or range: remove that one, and add the parts that stay",
            entry.as_str()
        );
        return Err(Refusal::invalid("numbers", text));
    }
    Ok(change.applied_knowing(&stored.spec, |entry| catalog.has_reserved(entry)))
}

/// A removed entry that would stay reserved, because the project keeps a prefix or range that has it.
fn still_reserved<'a>(
    catalog: &ProjectCatalog,
    stored: &'a [PhoneNumber],
    removed: &'a [PhoneNumber],
) -> Option<&'a PhoneNumber> {
    if removed.is_empty() {
        return None;
    }
    let unlisted = missing_numbers(removed, stored);
    if let Some(entry) = unlisted.iter().find(|entry| catalog.has_reserved(entry)) {
        return Some(entry);
    }
    let gone: BTreeSet<_> = removed.iter().map(PhoneNumber::comparison_key).collect();
    let kept = stored
        .iter()
        .filter(|entry| !gone.contains(entry.comparison_key()));
    let blocks: Vec<_> = kept.filter_map(NumberBlock::of).collect();
    let stems = || blocks.iter().flat_map(NumberBlock::stems);
    let forms: BTreeSet<_> = stems().map(Stem::form).collect();
    let keys: BTreeSet<_> = stems().map(Stem::key).collect();
    removed.iter().find(|entry| {
        let number = entry.normalized();
        let mut its_keys = forms.iter().filter_map(|form| form.key_of(&number));
        its_keys.any(|key| keys.contains(&key))
    })
}

/// The events for one project of a transaction. [`check_edited`] must follow in the transaction's final state.
pub(super) fn edit(
    cluster: &ClusterCatalog,
    id: ProjectId,
    edit: &ProjectEdit,
    facts: &Facts,
) -> Result<Vec<Event>, Refusal> {
    let stored = cluster.projects().get(id);
    let spec = match (edit, stored) {
        (ProjectEdit::Create(change, _) | ProjectEdit::Update(change), Some(stored)) => {
            spec_after(cluster, stored, change)?
        }
        (ProjectEdit::Rollback(rollback), Some(stored)) => {
            check_open(stored)?;
            rollback
                .applied_to(&stored.spec)
                .map_err(|field| Refusal::Conflict {
                    other: id.to_string(),
                    text: format!(
                        "{field} has changed again: force the rollback to discard that change"
                    ),
                })?
        }
        (ProjectEdit::Create(settings, _), None) if !id.is_default() => {
            settings.applied_to(&ProjectSpec::default())
        }
        (_, None) => return Err(UNKNOWN_PROJECT),
    };
    if stored.is_some_and(|stored| stored.spec == spec) {
        return Ok(Vec::new());
    }
    api_key::check_provisioner(cluster.api_keys(), facts)?;
    if spec.state == ProjectState::Closed {
        let text = "state is closed, but a draft or a rollback never closes a project: use `tandem project close`";
        return Err(Refusal::invalid("state", text));
    }
    let former_name = stored.map_or("", |stored| &*stored.spec.name);
    if &*spec.name != former_name && !matches!(edit, ProjectEdit::Rollback(_)) {
        check_new_name(&spec.name)?;
    }
    let before = stored.map_or(&[][..], |stored| &stored.spec.numbers);
    let added = missing_numbers(&spec.numbers, before);
    if !matches!(edit, ProjectEdit::Rollback(_)) {
        check_reservations(&added)?;
    }
    check_spec(cluster.projects(), id, &spec, &added)?;
    if let (ProjectEdit::Create(_, secret), None) = (edit, stored) {
        return created(cluster, id, spec, secret, ApiKeyForm::LiveKit, facts);
    }
    let stored = stored.ok_or(UNKNOWN_PROJECT)?;
    check_open(stored)?;
    Ok(vec![updated(stored, spec, facts)])
}

/// Checks a project that a transaction has changed against the others. The catalogs are those before and after all of it.
pub(super) fn check_edited(
    before: &ClusterCatalog,
    after: &ClusterCatalog,
    project: &Project,
) -> Result<(), Refusal> {
    let empty = ProjectSpec::default();
    let former = before.projects().get(project.id);
    let former = former.map_or(&empty, |former| &former.spec);
    let added = missing_numbers(&project.spec.numbers, &former.numbers);
    check_shared(after, project.id, &project.spec, former, &added)?;
    let operator = before.default_project();
    lent_references::check_withdrawals(after, operator, project.id, former, &project.spec)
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

/// Stored names are not checked, and a request may leave the name out, as at Twilio.
fn check_new_name(name: &str) -> Result<(), Refusal> {
    let plain = name.trim().to_ascii_lowercase();
    let cause = if plain.is_empty() {
        "empty"
    } else if ProjectId::parse(&plain).is_some_and(ProjectId::is_default) {
        "\"default\", which stands for the operator's own project"
    } else {
        return Ok(());
    };
    let text = format!("name is {cause}: write a name such as \"Dental practice\"");
    Err(Refusal::invalid("name", text))
}

/// `added` are the numbers that the project did not have before.
fn check_spec(
    projects: &Projects,
    id: ProjectId,
    spec: &ProjectSpec,
    added: &[&PhoneNumber],
) -> Result<(), Refusal> {
    if spec.name.chars().count() > MAX_NAME_LEN || spec.name.contains(char::is_control) {
        let text = format!(
            "name is {:.80?}: write at most {MAX_NAME_LEN} printable characters",
            spec.name
        );
        return Err(Refusal::invalid("name", text));
    }
    check_domain(projects, id, &spec.domain)?;
    added
        .iter()
        .try_for_each(|entry| check_numbers_with_blocks("numbers", std::slice::from_ref(*entry)))
}

/// Checks the new carriers and numbers of a project against the operator's trunks and the other projects.
fn check_shared(
    cluster: &ClusterCatalog,
    id: ProjectId,
    spec: &ProjectSpec,
    before: &ProjectSpec,
    added: &[&PhoneNumber],
) -> Result<(), Refusal> {
    let is_unknown =
        |id| !before.carriers.contains(id) && cluster.default_project().carrier(id).is_none();
    if let Some(unknown) = spec.carriers.iter().find(|id| is_unknown(id)) {
        let text = format!(
            "carriers has {unknown}, which is not a trunk or route set of the default project: write the name or id of one"
        );
        return Err(Refusal::invalid("carriers", text));
    }
    ownership::check_reservations(cluster, id, spec, added)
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

/// Checks that a project may record the events that a command has led to in its catalog `own`, and that their ids are free.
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
    events
        .iter()
        .try_for_each(|event| check_id(cluster, own, event))
}

/// Checks that events in the catalog `own` take no number and no carrier from another project.
pub(super) fn check_claims(
    cluster: &ClusterCatalog,
    own: &ProjectCatalog,
    events: &[Event],
) -> Result<(), Refusal> {
    if cluster.projects().is_empty() {
        return Ok(());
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
