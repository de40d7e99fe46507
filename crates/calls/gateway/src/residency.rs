//! Decides whether this gateway can keep a call within its *residency*: the regions that its signalling, audio, room
//! and records must never leave.
//!
//! Rooms, agent workers and the copies for failover check for themselves, with the residency that the call gives them.

use tandem_dispatch::parts::external_rooms_text;
use tandem_dispatch::{Decision, residency};
use tandem_model::{DispatchRule, ProjectId, Residency};
use tandem_outbound::OutboundRequest;
use tandem_rooms::Cluster;

use crate::call_info::CallInfo;
use crate::services::Services;

/// Why a gateway cannot keep a call within its regions.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub(crate) enum Breach {
    #[error("the call is bound to regions by two settings, and these have no region in common")]
    NoCommonRegion,
    #[error("the call never leaves {0}, and its gateway is in another region")]
    Gateway(Residency),
    #[error("{}", external_rooms_text(.0))]
    ExternalRooms(Residency),
}

/// This gateway, and the external server of its rooms if there is one.
pub(crate) struct Location<'a> {
    services: &'a Services,
    rooms: &'a Cluster,
}

impl<'a> Location<'a> {
    pub(crate) fn new(services: &'a Services, rooms: &'a Cluster) -> Self {
        Self { services, rooms }
    }

    /// The regions of an inbound call, if it can stay within them here.
    pub(crate) fn admit_inbound(
        &self,
        project: ProjectId,
        decision: &Decision,
        info: &CallInfo,
    ) -> Result<Residency, Breach> {
        self.admit(self.of_inbound(project, decision, info))
    }

    /// The regions of a call that continues at this rule, if it can stay within them here.
    pub(crate) fn admit_at_rule(
        &self,
        rule: &DispatchRule,
        info: &CallInfo,
    ) -> Result<Residency, Breach> {
        self.admit(info.residency.intersection(&rule.residency()))
    }

    /// The regions of an outbound call, if it can stay within them here. The route of its country is read here too: a call
    /// that continues another one only brings that call's regions.
    pub(crate) fn admit_outbound(&self, request: &OutboundRequest) -> Result<Residency, Breach> {
        let catalog = self.services.plane.catalog_of(request.call.project());
        let of_route = request.residency_of_route(&catalog);
        let required = of_route.and_then(|of_route| of_route.intersection(&catalog.residency()));
        self.admit(required.and_then(|required| request.residency.intersection(&required)))
    }

    /// The regions that may keep the numbers and messages of an inbound call, even of a refused one. `None` if this gateway
    /// may not.
    pub(crate) fn of_records(
        &self,
        project: ProjectId,
        decision: &Decision,
        info: &CallInfo,
    ) -> Option<Residency> {
        self.of_inbound(project, decision, info)
            .filter(|residency| self.is_within(residency))
    }

    fn of_inbound(
        &self,
        project: ProjectId,
        decision: &Decision,
        info: &CallInfo,
    ) -> Option<Residency> {
        let catalog = self.services.plane.catalog_of(project);
        residency::of_decision(decision, info.account.as_deref(), &catalog)?
            .intersection(&catalog.residency())
    }

    fn admit(&self, residency: Option<Residency>) -> Result<Residency, Breach> {
        let residency = residency.ok_or(Breach::NoCommonRegion)?;
        if !self.is_within(&residency) {
            return Err(Breach::Gateway(residency));
        }
        match self.rooms.backend() {
            Some(server) if !residency.allows(server.region()) => {
                Err(Breach::ExternalRooms(residency))
            }
            Some(_) | None => Ok(residency),
        }
    }

    fn is_within(&self, residency: &Residency) -> bool {
        let nodes = &self.services.nodes;
        // Asked first, because `here` takes a lock, and most calls have no regions.
        !residency.is_restricted() || residency.allows(nodes.here().region.as_ref())
    }
}
