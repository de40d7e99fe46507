//! The projects of a cluster, each with a catalog of its own.
//!
//! The *root* catalog is that of the default project. It also has the settings of the whole cluster, and all other
//! projects. [`Catalog::of_project`] gives one project's catalog, from which no other can be reached. So code that
//! takes a catalog needs no filter, and an id of another project is one that does not exist.

use std::collections::BTreeSet;
use std::sync::Arc;

use imbl::OrdMap;
use imbl::ordmap::DiffItem;
use tandem_model::{
    ApiKeyId, NumberDiff, PhoneNumber, Project, ProjectId, ProjectSpec, ProjectState, Residency,
    Revision, Timestamp, normalize,
};

use crate::number_owners::{NumberOwners, Pattern};
use crate::object::stamps;
use crate::{Catalog, Event, ObjectId, ProjectEvent};

/// All projects but the default one. Cloning it is cheap.
#[derive(Clone, Default, Debug)]
pub struct Projects {
    by_id: OrdMap<ProjectId, Shared>,
    by_domain: OrdMap<Box<str>, ProjectId>,
    /// Ids of objects are unique in the cluster, because quotas, bindings and the state of trunks are kept by id.
    by_object: OrdMap<Box<str>, ProjectId>,
    /// Reservations, and the public numbers of inbound trunks. Each number has one owner.
    numbers: NumberOwners,
    /// The extensions of inbound trunks, which several projects may list.
    extensions: NumberOwners,
    /// The number of accounts in all projects.
    accounts: usize,
    requires_reservations: bool,
}

/// A project's catalog, which is equal only to its clones.
#[derive(Clone, Debug)]
struct Shared(Arc<Catalog>);

impl PartialEq for Shared {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
    }
}

impl Projects {
    /// The most projects, including closed ones.
    pub const MAX: usize = 100_000;

    /// The project of this id; `None` also for the default project.
    #[must_use]
    pub fn get(&self, id: ProjectId) -> Option<&Arc<Project>> {
        self.by_id.get(&id)?.0.project()
    }

    /// The projects by ascending id.
    pub fn iter(&self) -> impl Iterator<Item = &Arc<Project>> {
        self.catalogs().filter_map(Catalog::project)
    }

    /// The projects that have this id, or else this name, among those that are visible. An open project hides closed ones.
    #[must_use]
    pub fn named(&self, text: &str, is_visible: impl Fn(ProjectId) -> bool) -> Vec<ProjectId> {
        let id = ProjectId::parse(text);
        if let Some(id) = id.filter(|id| id.is_default() || self.by_id.contains_key(id)) {
            return Vec::from_iter(is_visible(id).then_some(id));
        }
        let (closed, open): (Vec<_>, Vec<_>) = self
            .iter()
            .filter(|project| {
                !text.is_empty() && &*project.spec.name == text && is_visible(project.id)
            })
            .partition(|project| project.spec.state == ProjectState::Closed);
        let found = if open.is_empty() { closed } else { open };
        found.iter().map(|project| project.id).collect()
    }

    /// The number of projects.
    #[must_use]
    pub fn len(&self) -> usize {
        self.by_id.len()
    }

    /// Whether the cluster has only the default project.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.by_id.is_empty()
    }

    /// Whether projects may list only the numbers that are reserved for them.
    #[must_use]
    pub fn requires_reservations(&self) -> bool {
        self.requires_reservations
    }

    /// The project that has reserved or listed a called number, in any spelling. An extension has an owner only if it is reserved.
    #[must_use]
    pub fn of_number(&self, number: &str) -> Option<ProjectId> {
        self.numbers.owner(&Pattern::of_number(&normalize(number)))
    }

    /// The projects whose inbound trunks list an extension.
    #[must_use]
    pub fn with_extension(&self, extension: &str) -> BTreeSet<ProjectId> {
        let pattern = Pattern::of_number(&normalize(extension));
        self.extensions.owners(&pattern).collect()
    }

    /// The project that has this SIP domain, or whose id is its first label.
    #[must_use]
    pub fn of_domain(&self, host: &str) -> Option<ProjectId> {
        let host = host.to_ascii_lowercase();
        let by_label =
            || ProjectId::parse(host.split('.').next()?).filter(|id| self.by_id.contains_key(id));
        self.by_domain.get(&*host).copied().or_else(by_label)
    }

    /// The project of a trunk, route set, rule, webhook or account; the default project for any other id.
    #[must_use]
    pub fn of_object(&self, id: &str) -> ProjectId {
        self.by_object.get(id).copied().unwrap_or_default()
    }

    /// Whether no event has changed this project between these projects and `other`. It may also be `false` for equal
    /// projects, unless one was made from the other.
    #[must_use]
    pub fn is_unchanged_in(&self, other: &Self, id: ProjectId) -> bool {
        self.by_id.get(&id) == other.by_id.get(&id)
    }

    /// The projects whose settings or objects differ in `other`. If one was made from the other, the time depends only
    /// on their number.
    pub fn changed_in<'a>(&'a self, other: &'a Self) -> impl Iterator<Item = ProjectId> {
        self.by_id.diff(&other.by_id).map(|item| match item {
            DiffItem::Add(id, _)
            | DiffItem::Remove(id, _)
            | DiffItem::Update { new: (id, _), .. } => *id,
        })
    }

    /// Another project that keeps `project` from owning a number, prefix or range.
    pub(crate) fn rival(&self, project: ProjectId, entry: &PhoneNumber) -> Option<ProjectId> {
        self.numbers
            .rival(project, entry)
            .or_else(|| self.extensions.rival(project, entry))
    }

    fn catalogs(&self) -> impl Iterator<Item = &Catalog> {
        self.by_id.values().map(|shared| &*shared.0)
    }

    pub(super) fn catalog_mut(&mut self, id: ProjectId) -> Option<&mut Catalog> {
        Some(Arc::make_mut(&mut self.by_id.get_mut(&id)?.0))
    }

    /// Applies an event to the catalog of one project, and to the indexes over all of them.
    pub(super) fn fold_in(&mut self, project: ProjectId, event: &Event) {
        let Some(Shared(catalog)) = self.by_id.get_mut(&project) else {
            return;
        };
        let id = event.object_id();
        if let Some(ObjectId::InboundTrunk(id)) = &id {
            let [before, now] = [catalog.inbound_trunk(id), event.inbound_trunk()]
                .map(|trunk| trunk.map_or(&[][..], |trunk| &trunk.spec.numbers));
            let diff = NumberDiff::new(before, now);
            let (extensions, public) = split_extensions(diff.removed);
            self.extensions.remove(project, extensions);
            self.numbers.remove(project, public);
            let (extensions, public) = split_extensions(diff.added);
            self.extensions.insert(project, extensions);
            self.numbers.insert(project, public);
        }
        self.accounts -= catalog.accounts.len();
        Arc::make_mut(catalog).fold(event);
        self.accounts += catalog.accounts.len();
        if let Some(id) = id.filter(ObjectId::is_unique_in_cluster) {
            // Objects of two kinds may have the same id.
            if catalog.has_id(id.as_str()) {
                self.by_object.insert(id.as_str().into(), project);
            } else {
                self.by_object.remove(id.as_str());
            }
        }
    }

    /// Reduces the projects that were closed by this time to their ids, and to the regions that their call records never leave.
    pub(super) fn forget_closed(&mut self, until: Timestamp) {
        let closed: Vec<_> = self
            .iter()
            .filter(|project| {
                project.spec.state == ProjectState::Closed && project.stamps.updated_at <= until
            })
            .map(|project| Project::clone(project))
            .collect();
        for mut project in closed {
            project.spec = ProjectSpec {
                state: ProjectState::Closed,
                residency: project.spec.residency,
                ..ProjectSpec::default()
            };
            if let Some(catalog) = self.catalog_mut(project.id) {
                *catalog = Catalog {
                    revision: catalog.revision,
                    project: Some(Arc::new(project)),
                    ..Catalog::default()
                };
            }
        }
    }

    fn set(&mut self, project: &Arc<Project>) {
        let id = project.id;
        let before = self.get(id).cloned();
        if let Some(before) = &before {
            self.by_domain.remove(&before.spec.domain);
        }
        if project.spec.state == ProjectState::Closed {
            let objects = self
                .by_id
                .get(&id)
                .map(|shared| Vec::from_iter(shared.0.objects()));
            for object in objects.unwrap_or_default() {
                self.fold_in(id, &Event::deleted(object.id()));
            }
        }
        let reserved = before
            .as_ref()
            .map_or(&[][..], |before| &before.spec.numbers);
        let diff = NumberDiff::new(reserved, &project.spec.numbers);
        self.numbers.apply(id, &diff);
        if !project.spec.domain.is_empty() {
            self.by_domain.insert(project.spec.domain.clone(), id);
        }
        let shared = self
            .by_id
            .entry(id)
            .or_insert_with(|| Shared(Arc::default()));
        let catalog = Arc::make_mut(&mut shared.0);
        catalog.reserved.apply(id, &diff);
        catalog.project = Some(Arc::clone(project));
    }
}

/// The extensions among the entries, and the others.
fn split_extensions(entries: Vec<&PhoneNumber>) -> (Vec<&PhoneNumber>, Vec<&PhoneNumber>) {
    entries.into_iter().partition(|entry| entry.is_extension())
}

impl Catalog {
    /// The other projects; empty unless this is the root catalog.
    #[must_use]
    pub fn projects(&self) -> &Projects {
        &self.projects
    }

    /// The project that has this catalog; `None` for the default project.
    #[must_use]
    pub fn project(&self) -> Option<&Arc<Project>> {
        self.project.as_ref()
    }

    /// The id of the project that has this catalog.
    #[must_use]
    pub fn project_id(&self) -> ProjectId {
        self.project().map(|project| project.id).unwrap_or_default()
    }

    /// Whether this API key was created with the catalog's project. It may manage the keys of agents and viewers.
    #[must_use]
    pub fn is_first_key(&self, key: &str) -> bool {
        self.project()
            .is_some_and(|project| project.first_key.as_str() == key)
    }

    /// The regions that the calls of this catalog's project never leave.
    #[must_use]
    pub fn residency(&self) -> Residency {
        self.project()
            .map(|project| project.spec.residency.clone())
            .unwrap_or_default()
    }

    /// The catalog of a project, at the revision of this root catalog. An unknown project counts as closed.
    #[must_use]
    pub fn of_project(&self, id: ProjectId) -> Self {
        if id.is_default() {
            return self.clone();
        }
        let stored = self.projects.by_id.get(&id);
        let stored = stored.map_or_else(
            || Self::of_unknown_project(id),
            |shared| Self::clone(&shared.0),
        );
        Self {
            revision: self.revision,
            // The stored catalog has the revision of the project's last change.
            revisions_since_change: self.revision.0.saturating_sub(stored.revision.0),
            api_keys: self.api_keys.clone(),
            token_revocations: self.token_revocations.clone(),
            rotations: self.rotations.clone(),
            compaction: self.compaction.clone(),
            ..stored
        }
    }

    fn of_unknown_project(id: ProjectId) -> Self {
        let project = Project {
            id,
            stamps: stamps(None, Timestamp::default()),
            first_key: ApiKeyId::from_random(0),
            spec: ProjectSpec {
                state: ProjectState::Closed,
                ..ProjectSpec::default()
            },
        };
        Self {
            project: Some(Arc::new(project)),
            ..Self::default()
        }
    }

    /// The objects of the project that has this trunk, route set, rule, webhook or account. For the work of a node that
    /// spans all projects, such as monitoring trunks: never for an id that a client has chosen.
    #[must_use]
    pub fn containing(&self, id: &str) -> &Self {
        self.objects_of(self.projects.of_object(id))
    }

    /// The id for an object of `project` whose author has chosen one. Ids are unique in the cluster, so the object gets
    /// [a substitute](ProjectId::substitute_id) if another project was first, and keeps that.
    #[must_use]
    pub fn available_id(&self, project: ProjectId, chosen: &str) -> String {
        let substitute = project.substitute_id(chosen);
        let is_lent = self.objects_of(project).lent.contains(chosen);
        let is_available = match self.project_of_id(chosen) {
            Some(owner) => owner == project || is_lent,
            None => self.project_of_id(&substitute) != Some(project),
        };
        if is_available {
            chosen.to_owned()
        } else {
            substitute
        }
    }

    pub(crate) fn project_of_id(&self, id: &str) -> Option<ProjectId> {
        let of_default = || self.has_id(id).then_some(ProjectId::DEFAULT);
        self.projects.by_object.get(id).copied().or_else(of_default)
    }

    pub(crate) fn objects_of(&self, project: ProjectId) -> &Self {
        self.projects
            .by_id
            .get(&project)
            .map_or(self, |shared| &shared.0)
    }

    /// The objects of each project, beginning with this catalog's own.
    pub fn of_each_project(&self) -> impl Iterator<Item = &Self> {
        std::iter::once(self).chain(self.projects.catalogs())
    }

    /// Whether any project has an account.
    #[must_use]
    pub fn has_any_account(&self) -> bool {
        !self.accounts.is_empty() || self.projects.accounts > 0
    }

    /// Whether the operator has reserved this number, prefix or range for the catalog's project.
    #[must_use]
    pub fn has_reserved(&self, entry: &PhoneNumber) -> bool {
        Pattern::of(entry)
            .iter()
            .all(|pattern| self.reserved.owner(pattern).is_some())
    }

    pub(super) fn fold_project(&mut self, event: &ProjectEvent) {
        match event {
            ProjectEvent::Set(project) => {
                self.projects.set(project);
                self.lend_carriers(project);
            }
            ProjectEvent::ReservationsRequired(is_required) => {
                self.projects.requires_reservations = *is_required
            }
        }
    }

    pub(super) fn note_change_of(&mut self, project: ProjectId, revision: Revision) {
        if let Some(catalog) = self.projects.catalog_mut(project) {
            catalog.revision = revision;
        }
    }
}
