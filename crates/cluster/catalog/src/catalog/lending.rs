//! Looks up the carriers that the operator has lent to a project, and keeps the project's copies of them current.

use std::sync::Arc;

use tandem_model::{InboundTrunk, OutboundTrunk, PhoneNumber, Project, RouteSet, TrunkId};

use crate::lent::LentCarriers;
use crate::{Catalog, Object, ObjectId};

impl Catalog {
    /// The catalog as its project may read it: without the headers of lent trunks.
    #[must_use]
    pub fn redacted(mut self) -> Self {
        self.lent = Arc::clone(&self.lent_redacted);
        self
    }

    /// Whether the operator has lent this trunk or route set to the catalog's project, by itself or as a target of a route set.
    #[must_use]
    pub fn is_lent(&self, id: &TrunkId) -> bool {
        self.lent.contains(id.as_str())
    }

    /// Whether the project has this trunk or route set only as a target of a lent route set, and so must not choose it.
    #[must_use]
    pub fn is_lent_indirectly(&self, id: &TrunkId) -> bool {
        self.is_lent(id)
            && self
                .project()
                .is_some_and(|project| !project.spec.carriers.contains(id))
    }

    /// The lent outbound trunks that the project may choose, by ascending id.
    pub fn lent_trunks(&self) -> impl DoubleEndedIterator<Item = &Arc<OutboundTrunk>> {
        self.lent
            .outbound_trunks()
            .values()
            .filter(|trunk| !self.is_lent_indirectly(&trunk.id))
    }

    /// The ids of all lent outbound trunks, including those inside lent route sets.
    pub fn lent_trunk_ids(&self) -> impl Iterator<Item = &TrunkId> {
        self.lent.outbound_trunks().keys()
    }

    /// The lent inbound trunks, by ascending id. Their numbers are the project's reserved ones; without any, they are idle.
    pub fn lent_inbound_trunks(&self) -> impl DoubleEndedIterator<Item = &Arc<InboundTrunk>> {
        self.lent.inbound_trunks().values()
    }

    /// The lent route sets that the project may choose, by ascending id.
    pub fn lent_route_sets(&self) -> impl DoubleEndedIterator<Item = &Arc<RouteSet>> {
        self.lent
            .route_sets()
            .values()
            .filter(|set| !self.is_lent_indirectly(&set.id))
    }

    /// The lent trunks and route sets that the project may name.
    pub fn lent_objects(&self) -> impl Iterator<Item = Object> {
        self.lent_inbound_trunks()
            .cloned()
            .map(Object::InboundTrunk)
            .chain(self.lent_trunks().cloned().map(Object::OutboundTrunk))
            .chain(self.lent_route_sets().cloned().map(Object::RouteSet))
    }

    /// The trunks and route sets for a call that names only the number to show: first the project's own trunks that list the
    /// number, and then, for a reserved number, the lent route sets and trunks.
    pub fn outbound_targets_of_number<'a>(
        &'a self,
        number: &'a PhoneNumber,
    ) -> impl Iterator<Item = &'a TrunkId> {
        let lent = self
            .lent_route_sets()
            .map(|set| &set.id)
            .chain(self.lent_trunks().map(|trunk| &trunk.id))
            .filter(move |_| self.has_reserved(number));
        self.outbound_trunks_of_number(number)
            .map(|trunk| &trunk.id)
            .filter(move |id| !self.is_lent(id))
            .chain(lent)
    }

    /// The trunk of either direction, or the route set, of this id.
    #[must_use]
    pub fn carrier(&self, id: &TrunkId) -> Option<Object> {
        self.object(&ObjectId::OutboundTrunk(id.clone()))
            .or_else(|| self.object(&ObjectId::InboundTrunk(id.clone())))
            .or_else(|| self.object(&ObjectId::RouteSet(id.clone())))
    }

    /// The projects to which this root catalog lends a trunk or route set.
    pub(crate) fn borrowers<'a>(
        &'a self,
        id: &'a TrunkId,
    ) -> impl Iterator<Item = &'a Arc<Project>> {
        self.of_each_project()
            .skip(1)
            .filter(move |catalog| catalog.lent.depends_on(id))
            .filter_map(Self::project)
    }

    /// Passes a change of a trunk or route set on to the projects that have borrowed it.
    pub(super) fn update_borrowers(&mut self, id: &TrunkId) {
        let borrowers: Vec<_> = self.borrowers(id).cloned().collect();
        for project in borrowers {
            self.lend_carriers(&project);
        }
    }

    pub(super) fn lend_carriers(&mut self, project: &Project) {
        let lent = LentCarriers::new(&project.spec, |id| self.carrier(id));
        if let Some(catalog) = self.projects.catalog_mut(project.id) {
            catalog.lent_redacted = Arc::new(lent.redacted());
            catalog.lent = Arc::new(lent);
        }
    }
}
