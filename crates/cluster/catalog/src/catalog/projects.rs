//! The projects of the operator's customers, each with a catalog of its own, and the indexes over all of them.

use std::collections::BTreeSet;
use std::sync::Arc;

use imbl::{OrdMap, OrdSet};

use tandem_model::{
    NumberDiff, PhoneNumber, Project, ProjectId, ProjectSpec, ProjectState, Timestamp, normalize,
};

use super::changed_keys;
use crate::number_owners::{NumberOwners, Pattern};

use crate::{Event, ObjectId, ProjectCatalog, ProjectEvent};

/// All projects but the default one. Cloning it is cheap.
#[derive(Clone, Default, Debug)]
pub struct Projects {
    by_id: OrdMap<ProjectId, Shared>,
    by_domain: OrdMap<Box<str>, ProjectId>,
    /// Several projects may have one name.
    by_name: OrdSet<(Box<str>, ProjectId)>,
    /// Ids of objects are unique in the cluster, because quotas, bindings and the state of trunks are kept by id.
    by_object: OrdMap<Box<str>, ProjectId>,
    /// Reservations, and the public numbers of inbound trunks. Each number has one owner.
    numbers: NumberOwners,
    /// The extensions of inbound trunks, which several projects may list.
    extensions: NumberOwners,
    /// The number of accounts in all projects.
    accounts: usize,
    /// The number of rules that forward to the dialled number, in all projects.
    dial_out_rules: usize,
    /// The number of webhooks in all projects.
    webhooks: usize,
    requires_reservations: bool,
}

/// A project's catalog, which is equal only to its clones.
#[derive(Clone, Debug)]
struct Shared(Arc<ProjectCatalog>);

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
        self.catalog(id)?.project()
    }

    /// The projects by ascending id.
    pub fn iter(&self) -> impl Iterator<Item = &Arc<Project>> {
        self.catalogs().filter_map(ProjectCatalog::project)
    }

    /// The projects that have this id, or else this name, among those that are visible. An open project hides closed ones.
    #[must_use]
    pub fn named(&self, text: &str, is_visible: impl Fn(ProjectId) -> bool) -> Vec<ProjectId> {
        let id = ProjectId::parse(text);
        if let Some(id) = id.filter(|id| id.is_default() || self.by_id.contains_key(id)) {
            return Vec::from_iter(is_visible(id).then_some(id));
        }
        let first = (Box::<str>::from(text), ProjectId::DEFAULT);
        let (closed, open): (Vec<_>, Vec<_>) = self
            .by_name
            .range(first..)
            .take_while(|(name, _)| &**name == text)
            .filter_map(|(_, id)| self.get(*id))
            .filter(|project| is_visible(project.id))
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
        self.owner_of(id).unwrap_or_default()
    }

    pub(super) fn owner_of(&self, id: &str) -> Option<ProjectId> {
        self.by_object.get(id).copied()
    }

    pub(super) fn has_any_account(&self) -> bool {
        self.accounts > 0
    }

    pub(super) fn has_any_dial_out_rule(&self) -> bool {
        self.dial_out_rules > 0
    }

    pub(super) fn has_any_webhook(&self) -> bool {
        self.webhooks > 0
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
        changed_keys(&self.by_id, &other.by_id).copied()
    }

    /// Another project that keeps `project` from owning a number, prefix or range.
    pub(crate) fn rival(&self, project: ProjectId, entry: &PhoneNumber) -> Option<ProjectId> {
        self.numbers
            .rival(project, entry)
            .or_else(|| self.extensions.rival(project, entry))
    }

    pub(super) fn catalog(&self, id: ProjectId) -> Option<&ProjectCatalog> {
        Some(&self.by_id.get(&id)?.0)
    }

    pub(super) fn catalogs(&self) -> impl Iterator<Item = &ProjectCatalog> {
        self.by_id.values().map(|shared| &*shared.0)
    }

    pub(super) fn catalog_mut(&mut self, id: ProjectId) -> Option<&mut ProjectCatalog> {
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
        self.dial_out_rules -= catalog.dial_out_rules;
        self.webhooks -= catalog.webhooks.len();
        Arc::make_mut(catalog).fold(event);
        self.webhooks += catalog.webhooks.len();
        self.accounts += catalog.accounts.len();
        self.dial_out_rules += catalog.dial_out_rules;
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
            self.by_name
                .remove(&(project.spec.name.clone(), project.id));
            project.spec = ProjectSpec {
                state: ProjectState::Closed,
                residency: project.spec.residency,
                ..ProjectSpec::default()
            };
            if let Some(catalog) = self.catalog_mut(project.id) {
                *catalog = ProjectCatalog {
                    revision: catalog.revision,
                    project: Some(Arc::new(project)),
                    ..ProjectCatalog::default()
                };
            }
        }
    }

    pub(super) fn fold(&mut self, event: &ProjectEvent) {
        match event {
            ProjectEvent::Set(project) => self.set(project),
            ProjectEvent::ReservationsRequired(is_required) => {
                self.requires_reservations = *is_required
            }
        }
    }

    fn set(&mut self, project: &Arc<Project>) {
        let id = project.id;
        let before = self.get(id).cloned();
        if let Some(before) = &before {
            self.by_domain.remove(&before.spec.domain);
            self.by_name.remove(&(before.spec.name.clone(), id));
        }
        if project.spec.state == ProjectState::Closed {
            let objects = self
                .catalog(id)
                .map(|catalog| Vec::from_iter(catalog.objects()));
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
        if !project.spec.name.is_empty() {
            self.by_name.insert((project.spec.name.clone(), id));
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
