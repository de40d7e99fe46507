//! Finds another gateway for a call whose own gateway has lost its path to the carrier.

use std::net::IpAddr;
use std::time::Instant;

use tandem_consensus::NodeId;
use tandem_dispatch::carrier_paths::CarrierServer;
use tandem_model::TrunkId;

use crate::lines::LineGateway;
use crate::place::MAX_TRIES;
use crate::{OutboundRequest, Refusals, TrunkChooser};

impl TrunkChooser {
    /// Whether this gateway has lost its path to `peer`, and leaves a new call to a gateway that has not. Ask once for each
    /// call and peer, because a single call is let through from time to time.
    #[must_use]
    pub fn declines_call(&self, request: &OutboundRequest, peer: IpAddr) -> bool {
        let trunk = request.dial.trunk_id.as_ref();
        // A transfer may name another host than the trunk's.
        let trunk = trunk.filter(|_| request.dial.own.request_uri.is_none());
        self.carriers
            .detour(peer.to_canonical(), trunk, request.is_emergency)
            .is_some_and(|node| self.can_place_at(node, request))
    }

    /// Whether the gateway `node` could place a call now. False for a call to a phone or over a line, because such a call
    /// needs the gateway that has the registration.
    #[must_use]
    pub fn can_place_at(&self, node: NodeId, request: &OutboundRequest) -> bool {
        let is_line = |trunk: &TrunkId| self.lines.gateway_of(trunk) != LineGateway::Any;
        if request.dial.phones.is_some() || request.dial.trunk_id.as_ref().is_some_and(is_line) {
            return false;
        }
        let mut planner = self.planner(request, &Refusals::default());
        planner.gateways.retain(|gateway| gateway.node == node);
        planner.place(request).outcome.is_ok()
    }

    /// The gateway that should repeat an INVITE which has had no response since this time. Each candidate of the call's plan is
    /// asked first, because it may have lost the same path.
    pub async fn gateway_with_path(
        &self,
        request: &OutboundRequest,
        server: &CarrierServer,
        silent_since: Instant,
        refusals: &mut Refusals,
    ) -> Option<NodeId> {
        refusals.note_away(self.nodes.plane().node_id());
        self.wait_for_line(request, refusals, Instant::now()).await;
        while refusals.count() <= MAX_TRIES {
            let placed = self.planner(request, refusals).place(request);
            let node = placed.outcome.ok()?.node;
            let reach = self.carriers.ask(node, server, silent_since).await;
            if reach.is_some_and(|reach| reach.proves_loss(silent_since.elapsed())) {
                return Some(node);
            }
            refusals.note_away(node);
        }
        None
    }
}
