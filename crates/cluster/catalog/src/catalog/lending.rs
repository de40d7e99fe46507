//! Looks up the carriers that the operator has lent to a project.

use std::sync::Arc;

use tandem_model::{
    CountryRoute, Destination, InboundTrunk, OutboundTrunk, PhoneNumber, RouteSet, TrunkId,
};

use crate::change::changed_keys;
use crate::{Object, ObjectId, ProjectCatalog};

impl ProjectCatalog {
    /// The catalog as its project may read it: without the headers of lent trunks.
    #[must_use]
    pub fn redacted(mut self: Arc<Self>) -> Arc<Self> {
        // The default project borrows nothing, and its catalog is shared, so a change would copy it.
        if self.project.is_some() {
            Arc::make_mut(&mut self).lent = Arc::clone(&self.lent_redacted);
        }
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

    /// Like [`Self::country_route`], among the routes of the operator. Only for calls over lent trunks.
    #[must_use]
    pub fn lender_route(&self, destination: Destination) -> Option<&Arc<CountryRoute>> {
        self.lender_routes.get(&destination)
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

    /// The ids of the trunks and route sets that differ in `other`.
    pub(super) fn changed_carriers<'a>(
        &'a self,
        other: &'a Self,
    ) -> impl Iterator<Item = &'a TrunkId> {
        changed_keys(&self.inbound_trunks, &other.inbound_trunks)
            .chain(changed_keys(&self.outbound_trunks, &other.outbound_trunks))
            .chain(changed_keys(&self.route_sets, &other.route_sets))
    }
}
