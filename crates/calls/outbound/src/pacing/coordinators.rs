//! Chooses the *coordinator* of a trunk: the one gateway that queues the calls of the whole cluster for the trunk's
//! limit of calls per second. It grants each call a *turn*, the permit to send one INVITE.

use std::time::{Duration, Instant};

use tandem_catalog::ClusterCatalog;
use tandem_consensus::NodeId;
use tandem_dispatch::placement::{GatewayState, GatewayView, Load, registrar_of};
use tandem_membership::nodes::Nodes;
use tandem_model::TrunkId;

/// A node that gets a queue grants no turn for this time. The calls of its predecessor count for a second, and the
/// predecessor may notice the change one heartbeat later.
const TAKE_OVER_PAUSE: Duration = Duration::from_millis(1_300);

/// The gateways that may have queues, now and before the recent changes.
#[derive(Default)]
pub(super) struct Coordinators {
    ready: Vec<GatewayView>,
    /// Earlier values of `ready`, each with the time at which it was replaced, latest last.
    earlier: Vec<(Vec<GatewayView>, Instant)>,
}

impl Coordinators {
    /// The gateways that are ready, without their load and their lost paths, which must not count as a change.
    pub(super) fn candidates(nodes: &Nodes) -> Vec<GatewayView> {
        let mut gateways = nodes.running_gateways();
        gateways.retain(|gateway| matches!(gateway.state, GatewayState::Ready(_)));
        for gateway in &mut gateways {
            gateway.state = GatewayState::Ready(Load::default());
            gateway.lost_trunks.clear();
        }
        gateways
    }

    /// Returns whether the candidates have changed.
    pub(super) fn update(&mut self, ready: Vec<GatewayView>, now: Instant) -> bool {
        if ready == self.ready {
            return false;
        }
        self.earlier.retain(|(_, end)| *end + TAKE_OVER_PAUSE > now);
        let before = std::mem::replace(&mut self.ready, ready);
        self.earlier.push((before, now));
        true
    }

    /// `None` without a cluster, and if no gateway is ready. Each node then has its own queue.
    pub(super) fn of(&self, catalog: &ClusterCatalog, trunk: &TrunkId) -> Option<NodeId> {
        choose(catalog, trunk, &self.ready)
    }

    /// The end of the pause after the last change of a trunk's coordinator.
    pub(super) fn pause_of(&self, catalog: &ClusterCatalog, trunk: &TrunkId) -> Option<Instant> {
        let current = self.of(catalog, trunk);
        let mut earlier = self.earlier.iter();
        let (_, end) = earlier.rfind(|(ready, _)| choose(catalog, trunk, ready) != current)?;
        Some(*end + TAKE_OVER_PAUSE)
    }
}

/// The gateway that would register the trunk, which is in the region of its calls.
fn choose(catalog: &ClusterCatalog, trunk: &TrunkId, ready: &[GatewayView]) -> Option<NodeId> {
    let catalog = catalog.containing(trunk.as_str());
    let stored = catalog.outbound_trunk(trunk);
    let country = stored.and_then(|stored| stored.spec.destination_country);
    let anywhere = || ready.iter().map(|gateway| gateway.node).min();
    registrar_of(catalog, country, trunk.as_str(), ready).or_else(anywhere)
}
