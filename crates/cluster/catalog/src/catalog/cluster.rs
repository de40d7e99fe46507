//! The catalog of the whole cluster: its own settings, and a [`ProjectCatalog`] for each project.

use std::sync::Arc;

use tandem_model::{Project, ProjectId, ProjectState, Revision, Timestamp, TrunkId};

use super::ProjectCatalog;
use super::projects::Projects;
use crate::delta_chains::DeltaChains;
use crate::joining::Joining;
use crate::lent::LentCarriers;
use crate::log_usage::LogUsage;
use crate::trust::TrustState;
use crate::vault::Rotations;
use crate::{
    ApiKeys, Compaction, Cut, Envelope, Event, GuardEvent, Guards, ObjectId, ProjectEvent,
    TokenRevocations,
};

/// All settings of the cluster at one revision. Cloning it is cheap.
#[derive(Clone, Default, Debug)]
pub struct ClusterCatalog {
    /// Its revision is the cluster's, so that a call of the operator needs no copy of it.
    default_project: Arc<ProjectCatalog>,
    projects: Projects,
    compaction: Compaction,
    joining: Joining,
    trust: TrustState,
    api_keys: ApiKeys,
    token_revocations: TokenRevocations,
    guards: Guards,
    rotations: Rotations,
    log_usage: LogUsage,
    delta_chains: DeltaChains,
    index_updates: u64,
}

impl ClusterCatalog {
    /// Rebuilds the catalog of a snapshot from the events that would create its objects. Only the log's state machine
    /// calls this.
    #[must_use]
    pub fn restored(revision: Revision, objects: impl IntoIterator<Item = Event>) -> Self {
        let mut catalog = Self::default();
        let mut project = ProjectId::DEFAULT;
        for object in objects {
            catalog.fold_in(project, &object);
            // The objects of a project follow the event that creates it.
            if let Event::Project(ProjectEvent::Set(next)) = &object {
                project = next.id;
                catalog.note_change_of(project, revision);
            }
        }
        catalog.default_mut().revision = revision;
        catalog
    }

    /// Completes [`Self::restored`] with the default project's [`ProjectCatalog::revisions_since_change`].
    #[must_use]
    pub fn with_revisions_since_change(mut self, count: u64) -> Self {
        self.default_mut().revisions_since_change = count;
        self
    }

    /// A copy in which the operator has other objects, such as those of a draft or of a past revision. The other projects
    /// borrow their carriers from these.
    #[must_use]
    pub fn with_default_project(&self, catalog: Arc<ProjectCatalog>) -> Self {
        let changed = Vec::from_iter(self.default_project.changed_carriers(&catalog).cloned());
        let has_same_routes = catalog.country_routes == self.default_project.country_routes;
        let mut next = Self {
            default_project: catalog,
            ..self.clone()
        };
        if !has_same_routes {
            next.lend_routes();
        }
        for id in &changed {
            next.update_borrowers(id);
        }
        next
    }

    /// The last applied revision.
    #[must_use]
    pub fn revision(&self) -> Revision {
        self.default_project.revision
    }

    /// The operator's own objects.
    #[must_use]
    pub fn default_project(&self) -> &Arc<ProjectCatalog> {
        &self.default_project
    }

    /// The projects other than the default one.
    #[must_use]
    pub fn projects(&self) -> &Projects {
        &self.projects
    }

    /// The catalog of a project. Except for the default project, its revision is that of the project's last change.
    #[must_use]
    pub fn of_project(&self, id: ProjectId) -> Option<&ProjectCatalog> {
        if id.is_default() {
            return Some(&self.default_project);
        }
        self.projects.catalog(id)
    }

    /// [`Self::of_project`] at the cluster's revision, for code that must answer a call or a request in any case.
    ///
    /// A node that is behind may not know the project yet. It then gets the catalog of a closed project, which has no
    /// objects, the default limits, and accepts no change.
    #[must_use]
    pub fn view_or_closed(&self, id: ProjectId) -> Arc<ProjectCatalog> {
        if id.is_default() {
            return Arc::clone(&self.default_project);
        }
        let mut view = self
            .of_project(id)
            .map_or_else(|| ProjectCatalog::closed(id), Clone::clone);
        view.revisions_since_change = self.revision().0.saturating_sub(view.revision.0);
        view.revision = self.revision();
        Arc::new(view)
    }

    /// [`Self::of_project`] for each project, beginning with the default one.
    pub fn of_each_project(&self) -> impl Iterator<Item = &ProjectCatalog> {
        std::iter::once(&*self.default_project).chain(self.projects.catalogs())
    }

    /// The catalog of the project that has this trunk, route set, rule, webhook or account; the default project's if none
    /// has it. For the work of a node that spans all projects, such as monitoring trunks: never for an id that a client has chosen.
    #[must_use]
    pub fn containing(&self, id: &str) -> &ProjectCatalog {
        self.projects
            .catalog(self.projects.of_object(id))
            .unwrap_or(&self.default_project)
    }

    /// The id for an object of `project` whose author has chosen one. Ids are unique in the cluster, so the object gets
    /// [a substitute](ProjectId::substitute_id) if another project was first, and keeps that.
    #[must_use]
    pub fn available_id(&self, project: ProjectId, chosen: &str) -> String {
        let substitute = project.substitute_id(chosen);
        let is_lent = self
            .of_project(project)
            .is_some_and(|own| own.lent.contains(chosen));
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
        let of_default = || {
            self.default_project
                .has_id(id)
                .then_some(ProjectId::DEFAULT)
        };
        self.projects.owner_of(id).or_else(of_default)
    }

    /// Whether any project has an account.
    #[must_use]
    pub fn has_any_account(&self) -> bool {
        !self.default_project.accounts.is_empty() || self.projects.has_any_account()
    }

    /// Whether any project has a webhook.
    #[must_use]
    pub fn has_any_webhook(&self) -> bool {
        !self.default_project.webhooks.is_empty() || self.projects.has_any_webhook()
    }

    /// Whether any project has a rule that forwards to the dialled number.
    #[must_use]
    pub fn has_any_dial_out_rule(&self) -> bool {
        self.default_project.dial_out_rules > 0 || self.projects.has_any_dial_out_rule()
    }

    /// The sum of all compactions of the history; the default before the first.
    #[must_use]
    pub fn compaction(&self) -> &Compaction {
        &self.compaction
    }

    /// The last cut of the history; `None` before the first.
    #[must_use]
    pub fn cut(&self) -> Option<Cut> {
        Some(self.compaction.cut).filter(|cut| *cut != Cut::default())
    }

    /// The join tokens, and the nodes that have joined with them.
    #[must_use]
    pub fn joining(&self) -> &Joining {
        &self.joining
    }

    /// The vault keys that have been in use.
    #[must_use]
    pub fn rotations(&self) -> &Rotations {
        &self.rotations
    }

    /// The authorities of the nodes' certificates, and the keys of the nodes.
    #[must_use]
    pub fn trust(&self) -> &TrustState {
        &self.trust
    }

    /// The API keys. They are not objects, so drafts and rollbacks never change them.
    #[must_use]
    pub fn api_keys(&self) -> &ApiKeys {
        &self.api_keys
    }

    /// The revoked tokens of room participants.
    #[must_use]
    pub fn token_revocations(&self) -> &TokenRevocations {
        &self.token_revocations
    }

    /// The guards of all projects.
    #[must_use]
    pub fn guards(&self) -> &Guards {
        &self.guards
    }

    /// The bytes that the projects have added to the log.
    #[must_use]
    pub fn log_usage(&self) -> &LogUsage {
        &self.log_usage
    }

    /// Only the log calls this, because only it knows the encoded size of an envelope.
    pub fn log_usage_mut(&mut self) -> &mut LogUsage {
        &mut self.log_usage
    }

    /// The numbers of deltas since the objects were last stored whole.
    #[must_use]
    pub fn delta_chains(&self) -> &DeltaChains {
        &self.delta_chains
    }

    /// Only the log calls this, because only it knows how an event is stored.
    pub fn delta_chains_mut(&mut self) -> &mut DeltaChains {
        &mut self.delta_chains
    }

    /// The number of index entries that [`Self::apply`] has added or removed in all projects: a measure of its work.
    /// Each process counts for itself, so only the difference between two revisions has a meaning.
    #[must_use]
    pub fn index_updates(&self) -> u64 {
        self.index_updates
    }

    /// Clears the names and settings of the projects, API keys and join tokens that had ended by this time. Their ids stay,
    /// because call records and nodes refer to them. Ended guards go too, because they name their authors.
    ///
    /// A compaction does this with its [`Compaction::revision_time`]. The journal must do the same to the catalog with which
    /// it then begins.
    pub fn forget_ended(&mut self, until: Timestamp) {
        self.projects.forget_closed(until);
        self.api_keys.forget_revoked(until);
        self.joining.forget_spent_tokens(until);
        self.guards
            .forget(|guard| guard.conclusion.as_ref().is_some_and(|end| end.at <= until));
    }

    /// Applies a recorded envelope. Only the log's state machine calls this.
    pub fn apply(&mut self, envelope: &Envelope) {
        let project = envelope.actor.project;
        let others = envelope.other_projects();
        let updates = |cluster: &Self| -> u64 {
            others
                .iter()
                .chain([&project])
                .filter_map(|project| cluster.of_project(*project))
                .map(ProjectCatalog::index_updates)
                .sum()
        };
        let updates_before = updates(self);
        for event in &envelope.events {
            self.fold_in(project, event);
        }
        self.index_updates += updates(self).saturating_sub(updates_before);
        let default = self.default_mut();
        default.revision = default.revision.next();
        // The change of another project must not invalidate the revision that a client of this one expects.
        default.revisions_since_change = if envelope.is_bookkeeping() || !project.is_default() {
            default.revisions_since_change + 1
        } else {
            0
        };
        self.guards.apply(self.revision(), envelope);
        if !envelope.is_bookkeeping() {
            self.note_change_of(project, self.revision());
        }
        for other in others {
            self.note_change_of(other, self.revision());
        }
    }

    /// A copy at the same revision, with events of the default project that are not recorded yet.
    #[must_use]
    pub fn assuming(&self, events: &[Event]) -> Self {
        let mut cluster = self.clone();
        for event in events {
            cluster.fold_in(ProjectId::DEFAULT, event);
        }
        cluster
    }

    /// Applies an event that was decided in a project, without advancing the revision.
    pub(crate) fn fold_in(&mut self, project: ProjectId, event: &Event) {
        match event {
            Event::Project(event) => {
                self.projects.fold(event);
                if let ProjectEvent::Set(project) = event {
                    self.lend_carriers(project);
                    // A closed project records nothing, so its guards could never end.
                    if project.spec.state == ProjectState::Closed {
                        self.guards.forget(|guard| guard.project == project.id);
                    }
                }
            }
            // The other events of guards need their envelope.
            Event::Guard(event) => {
                if let GuardEvent::Restored(guard) = &**event {
                    self.guards.restore(Arc::clone(guard));
                }
            }
            Event::InProject(other, event) => self.fold_in(*other, event),
            Event::Trust(event) => self.trust.fold(event),
            Event::Joining(event) => self.joining.fold(event),
            Event::ApiKey(event) => self.api_keys.fold(event),
            Event::TokensRevoked(event) => self.token_revocations.fold(event),
            Event::Audited(_) => {}
            Event::HistoryCompacted(next) => {
                self.compaction.fold(next);
                self.forget_ended(self.compaction.revision_time);
            }
            Event::Vault(event) => {
                self.rotations.fold(event);
                self.replace_secrets(event);
            }
            Event::InboundTrunkCreated(_)
            | Event::InboundTrunkUpdated(_)
            | Event::InboundTrunkDeleted(_)
            | Event::OutboundTrunkCreated(_)
            | Event::OutboundTrunkUpdated(_)
            | Event::OutboundTrunkDeleted(_)
            | Event::RouteSetCreated(_)
            | Event::RouteSetUpdated(_)
            | Event::RouteSetDeleted(_)
            | Event::DispatchRuleCreated(_)
            | Event::DispatchRuleUpdated(_)
            | Event::DispatchRuleDeleted(_)
            | Event::WebhookCreated(_)
            | Event::WebhookUpdated(_)
            | Event::WebhookDeleted(_)
            | Event::AccountCreated(_)
            | Event::AccountUpdated(_)
            | Event::AccountDeleted(_)
            | Event::CountryRouteSet(_)
            | Event::CountryRouteDeleted(_)
            | Event::WebhookKeySet(_)
            | Event::PolicyTestsSet(_) => self.fold_in_project(project, event),
        }
    }

    fn fold_in_project(&mut self, project: ProjectId, event: &Event) {
        if !project.is_default() {
            return self.projects.fold_in(project, event);
        }
        self.default_mut().fold(event);
        match event.object_id() {
            Some(
                ObjectId::InboundTrunk(id) | ObjectId::OutboundTrunk(id) | ObjectId::RouteSet(id),
            ) => self.update_borrowers(&id),
            Some(ObjectId::CountryRoute(_)) => self.lend_routes(),
            _ => {}
        }
    }

    fn default_mut(&mut self) -> &mut ProjectCatalog {
        Arc::make_mut(&mut self.default_project)
    }

    fn note_change_of(&mut self, project: ProjectId, revision: Revision) {
        if let Some(catalog) = self.projects.catalog_mut(project) {
            catalog.revision = revision;
        }
    }

    /// The projects to which the operator lends a trunk or route set.
    pub(crate) fn borrowers<'a>(
        &'a self,
        id: &'a TrunkId,
    ) -> impl Iterator<Item = &'a Arc<Project>> {
        self.projects
            .catalogs()
            .filter(move |catalog| catalog.lent.depends_on(id))
            .filter_map(ProjectCatalog::project)
    }

    /// Passes a change of a trunk or route set on to the projects that have borrowed it.
    fn update_borrowers(&mut self, id: &TrunkId) {
        let borrowers: Vec<_> = self.borrowers(id).cloned().collect();
        for project in borrowers {
            self.lend_carriers(&project);
        }
    }

    /// Passes the operator's country routes on to the projects that have borrowed an outbound trunk.
    fn lend_routes(&mut self) {
        let borrowers = self.projects.catalogs();
        let borrowers = borrowers.filter(|catalog| catalog.lent_trunk_ids().next().is_some());
        for id in Vec::from_iter(borrowers.map(ProjectCatalog::project_id)) {
            if let Some(catalog) = self.projects.catalog_mut(id) {
                catalog.lender_routes = self.default_project.country_routes.clone();
            }
        }
    }

    fn lend_carriers(&mut self, project: &Project) {
        let lent = LentCarriers::new(&project.spec, |id| self.default_project.carrier(id));
        if let Some(catalog) = self.projects.catalog_mut(project.id) {
            catalog.lent_redacted = Arc::new(lent.redacted());
            catalog.lent = Arc::new(lent);
            catalog.lender_routes = self.default_project.country_routes.clone();
        }
    }
}
