//! Finds the project of an inbound call, and keeps a matcher for each project.
//!
//! The project comes first, and only its own matcher decides the call. So no trunk or rule of another project can take it,
//! however narrow or wide that is.

use std::net::IpAddr;
use std::sync::Arc;

use imbl::OrdMap;
use tandem_catalog::{Catalog, Event};
use tandem_model::ProjectId;

use crate::{Attempt, Matcher, Routing};

/// The routing of all projects at one revision. Cloning it is cheap.
#[derive(Clone)]
pub struct ClusterRouting {
    /// Of the default project, with the root catalog.
    root: Routing,
    matchers: OrdMap<ProjectId, Arc<Matcher>>,
    /// The inbound trunks of the other projects, without rules. It only reads numbers, and lists sources.
    all_trunks: Arc<Matcher>,
}

impl ClusterRouting {
    /// The routing of an empty catalog.
    #[must_use]
    pub fn new(matcher: Arc<Matcher>) -> Self {
        Self {
            root: Routing::new(Arc::default(), matcher),
            matchers: OrdMap::new(),
            all_trunks: Arc::default(),
        }
    }

    /// The routing at another revision, for whose default project `root` is already indexed.
    #[must_use]
    pub fn updated(&self, root: Routing) -> Self {
        let mut next = Self {
            root,
            ..self.clone()
        };
        let before = self.root.catalog();
        let changed = Vec::from_iter(before.projects().changed_in(next.root.catalog().projects()));
        for project in changed {
            let after = next.root.catalog().of_project(project);
            next.index(&before.of_project(project), &after);
        }
        next
    }

    fn index(&mut self, before: &Catalog, after: &Catalog) {
        let mut changes = before.inbound_changes_to(after);
        let matcher = Arc::make_mut(self.matchers.entry(after.project_id()).or_default());
        matcher.apply(after.revision(), &changes);
        matcher.share_accounts(after);
        changes.retain(|event| {
            event.inbound_trunk().is_some() || matches!(event, Event::InboundTrunkDeleted(_))
        });
        Arc::make_mut(&mut self.all_trunks).apply(after.revision(), &changes);
    }

    /// The catalog with all projects.
    #[must_use]
    pub fn root(&self) -> &Catalog {
        self.root.catalog()
    }

    /// The catalog and the matcher of one project.
    #[must_use]
    pub fn of_project(&self, project: ProjectId) -> Routing {
        if project.is_default() {
            return self.root.clone();
        }
        Routing::new(
            Arc::new(self.root().of_project(project)),
            self.matcher_of(project),
        )
    }

    /// The matcher of one project; an empty one if the project is unknown.
    #[must_use]
    pub fn matcher_of(&self, project: ProjectId) -> Arc<Matcher> {
        if project.is_default() {
            return self.root.shared_matcher();
        }
        self.matchers.get(&project).cloned().unwrap_or_default()
    }

    /// Whether a trunk of any project has this address in its `allowed_addresses`.
    #[must_use]
    pub fn lists_source(&self, source: IpAddr) -> bool {
        self.root.matcher().lists_source(source) || self.all_trunks.lists_source(source)
    }

    /// The owner of the called number; the default project for a number without one. `call` has the users of From and To,
    /// `requested` is that of the Request-URI, and `field` gives the value of a header field.
    ///
    /// To counts first, then the Request-URI. A trunk that reads the number from another header gets only the calls that have
    /// no owner otherwise.
    #[must_use]
    pub fn project_of_call<'a>(
        &self,
        call: &Attempt<'_>,
        requested: &str,
        field: impl Fn(&str) -> Option<&'a [u8]>,
    ) -> ProjectId {
        let projects = self.root().projects();
        let default = self.root.matcher();
        // A phone of the default project may dial the number of another project, which is a call to the outside.
        if projects.is_empty() || default.accounts().by_user(call.caller).is_some() {
            return ProjectId::DEFAULT;
        }
        let attempts = [
            *call,
            Attempt {
                called: requested,
                ..*call
            },
        ];
        let in_format = |attempt: &Attempt<'_>| {
            projects.of_number(&self.all_trunks.compared_numbers(attempt).called)
        };
        let owner = |attempt: &Attempt<'_>| {
            let as_written = || projects.of_number(attempt.called);
            let of_default = || default.names_called(attempt).then_some(ProjectId::DEFAULT);
            if attempt.called.starts_with('+') {
                return as_written().or_else(of_default);
            }
            // Otherwise a project could take the calls to a national number by listing its digits.
            of_default()
                .or_else(|| in_format(attempt))
                .or_else(as_written)
        };
        let in_header = || {
            let called = self.all_trunks.called_in_header(call, field)?;
            in_format(&Attempt {
                called: &called,
                ..*call
            })
        };
        attempts
            .iter()
            .find_map(owner)
            .or_else(in_header)
            .unwrap_or_default()
    }
}
