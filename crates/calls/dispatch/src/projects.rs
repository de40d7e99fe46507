//! Keeps a matcher for each project, and finds the project of an inbound call with them.
//!
//! The indexes over all projects only say which projects to ask. Each of these answers with its own matcher, so its answer does not
//! depend on the trunks of the others. `projects/search.rs` has the order of the questions.

mod search;

use std::net::IpAddr;
use std::sync::Arc;

use imbl::OrdMap;
use tandem_catalog::{ClusterCatalog, ObjectId, ProjectCatalog};
use tandem_model::{InboundTrunk, PoolOwner, ProjectId};

use self::search::{Choice, ProjectSearch};
use crate::formats::{Formats, NumberHeaders};
use crate::listed_networks::ListedNetworks;
use crate::{Attempt, CallNumbers, Invite, Matcher, Routing};

/// The project that gets an inbound call, also if it rejects the call.
pub struct Recipient {
    /// The default project for a call that no project claims.
    pub project: ProjectId,
    /// The numbers with which the project's matcher finds the call's trunk.
    pub numbers: CallNumbers<'static>,
    /// Whether only credentials can tell `project` from another one. The call must then be challenged, and not be recorded.
    pub is_provisional: bool,
    /// The project's matcher at the same revision. At a later one, the number may have moved to another project.
    pub matcher: Arc<Matcher>,
}

/// The routing of all projects at one revision. Cloning it is cheap.
#[derive(Clone)]
pub struct ClusterRouting {
    catalog: Arc<ClusterCatalog>,
    default: Routing,
    matchers: OrdMap<ProjectId, Arc<Matcher>>,
    /// Of the trunks in `matchers`, except lent ones.
    formats: Formats,
    /// Likewise.
    number_headers: NumberHeaders,
    /// Likewise.
    listed: ListedNetworks<ProjectId>,
}

impl ClusterRouting {
    /// The routing of an empty catalog.
    #[must_use]
    pub fn new(matcher: Arc<Matcher>) -> Self {
        Self {
            catalog: Arc::default(),
            default: Routing::new(Arc::default(), matcher),
            matchers: OrdMap::new(),
            formats: Formats::default(),
            number_headers: NumberHeaders::default(),
            listed: ListedNetworks::default(),
        }
    }

    /// The routing at another revision. `matcher` is that of the default project, and has indexed that revision already.
    #[must_use]
    pub fn updated(&self, catalog: Arc<ClusterCatalog>, matcher: Arc<Matcher>) -> Self {
        let mut next = Self {
            default: Routing::new(Arc::clone(catalog.default_project()), matcher),
            catalog,
            ..self.clone()
        };
        let changed = Vec::from_iter(self.catalog.projects().changed_in(next.catalog.projects()));
        for project in changed {
            let after = next.catalog.view_or_closed(project);
            next.index(&self.catalog.view_or_closed(project), &after);
        }
        next
    }

    /// The routing if the default project had another one, such as that of a draft. This also changes the lent trunks.
    #[must_use]
    pub fn with_default_project(&self, routing: &Routing) -> Self {
        let catalog = self.catalog.with_default_project(routing.shared_catalog());
        self.updated(Arc::new(catalog), routing.shared_matcher())
    }

    fn index(&mut self, before: &ProjectCatalog, after: &ProjectCatalog) {
        let changes = before.inbound_changes_to(after);
        let matcher = Arc::make_mut(self.matchers.entry(after.project_id()).or_default());
        matcher.apply(after.revision(), &changes);
        matcher.share_catalog(after);
        for event in &changes {
            if let Some(ObjectId::InboundTrunk(id)) = event.object_id()
                && let Some(old) = before.inbound_trunk(&id)
            {
                self.count_settings(after.project_id(), old, false);
            }
            if let Some(new) = event.inbound_trunk() {
                self.count_settings(after.project_id(), new, true);
            }
        }
    }

    fn count_settings(&mut self, project: ProjectId, trunk: &InboundTrunk, is_added: bool) {
        self.formats.update_count(trunk, is_added);
        self.number_headers.update_count(trunk, is_added);
        self.listed
            .update_count(project, &trunk.spec.allowed_addresses, is_added);
    }

    /// The owner of a carrier's units in a pool: the operator's network that contains the source, or else the project whose
    /// trunk lists it. `None` if no trunk does. This grants no rights, because a project can list any address.
    #[must_use]
    pub fn carrier_owner(&self, source: IpAddr) -> Option<PoolOwner> {
        match self.default.matcher().listed_networks().narrowest(source) {
            Some((first, host_bits)) => {
                Some(ProjectId::DEFAULT.pool_owner(&format!("{first:x}/{host_bits:x}")))
            }
            None => Some(self.listed.project(source)?.pool_owner("")),
        }
    }

    /// The catalog with all projects.
    #[must_use]
    pub fn catalog(&self) -> &ClusterCatalog {
        &self.catalog
    }

    /// The catalog and the matcher of one project; empty ones if the project is unknown.
    #[must_use]
    pub fn of_project(&self, project: ProjectId) -> Routing {
        Routing::new(
            self.catalog.view_or_closed(project),
            self.matcher_of(project),
        )
    }

    /// The matcher of one project; an empty one if the project is unknown.
    #[must_use]
    pub fn matcher_of(&self, project: ProjectId) -> Arc<Matcher> {
        if project.is_default() {
            return self.default.shared_matcher();
        }
        self.matchers.get(&project).cloned().unwrap_or_default()
    }

    /// Finds the project of a new call, and reads its numbers. Live calls and dry runs both begin here.
    #[must_use]
    pub fn recipient(&self, invite: &Invite<'_>) -> Recipient {
        let Choice {
            project,
            is_provisional,
        } = ProjectSearch::new(self, invite).choose();
        Recipient {
            project,
            numbers: self.read_numbers(project, invite).into_owned(),
            is_provisional,
            matcher: self.matcher_of(project),
        }
    }

    fn read_numbers<'a>(&self, project: ProjectId, invite: &Invite<'a>) -> CallNumbers<'a> {
        let matcher = self.matcher(project);
        let numbers = matcher.read_invite(invite);
        if invite.requested.is_empty() || invite.requested == invite.call.called {
            return numbers;
        }
        // A trunk without numbers also matches the To of a call that another project's number has forwarded.
        let owner = self.catalog().projects().of_number(&numbers.called);
        if owner.is_none_or(|owner| owner == project) {
            return numbers;
        }
        let forwarded = Attempt {
            called: invite.requested,
            ..invite.call
        };
        CallNumbers {
            is_from_request_uri: true,
            ..matcher.read_numbers(&forwarded, "")
        }
    }

    /// `project` must be the default project, or one in the catalog.
    fn matcher(&self, project: ProjectId) -> &Matcher {
        self.matchers
            .get(&project)
            .map_or(self.default.matcher(), Arc::as_ref)
    }
}
