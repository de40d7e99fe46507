//! Builds the handles of all modules, and owns their tasks.

use std::path::Path;
use std::sync::Arc;

use futures::future::BoxFuture;
use tandem_call_log::trunks::TrunkStates;
use tandem_control_plane::ControlPlane;
use tandem_tasks::Spawner;

use crate::certificates::Certificates;
use crate::failover::{CallCopies, HandOver, Replication};
use crate::lines::Lines;
use crate::nodes::Nodes;
use crate::outbound::{
    Departures, LocalGateway, Outbound, PlacementMetrics, Ringer, TrunkChooser, TrunkHealth,
};
use crate::pacing::Pacer;
use crate::phones::PhoneRegistry;
use crate::sip_relay::SipRelay;
use crate::usage::Usage;
use crate::vault_keys::VaultKeys;

/// The handles of one node. Clones share them.
///
/// The log closes only when all handles are dropped, because each has a [`ControlPlane`].
#[derive(Clone)]
pub struct Coordination(Arc<Handles>);

struct Handles {
    plane: ControlPlane,
    nodes: Arc<Nodes>,
    certificates: Option<Certificates>,
    usage: Arc<Usage>,
    phones: Arc<PhoneRegistry>,
    sip_relay: Arc<SipRelay>,
    gateway: Arc<LocalGateway>,
    outbound: Arc<Outbound>,
    ringer: Arc<Ringer>,
    replication: Arc<Replication>,
    hand_over: Arc<HandOver>,
    trunk_states: TrunkStates,
    lines: Arc<Lines>,
    pacer: Arc<Pacer>,
    trunk_chooser: Arc<TrunkChooser>,
    vault_keys: Arc<VaultKeys>,
}

impl Coordination {
    /// Reads the saved usage and phones from `dir`, which must exist, and starts the tasks.
    pub fn start<'a>(
        plane: ControlPlane,
        dir: &'a Path,
        metrics: Arc<dyn PlacementMetrics>,
        tasks: &'a Spawner,
    ) -> BoxFuture<'a, Self> {
        // Without the box, all tasks would be compiled again in each program that awaits this.
        Box::pin(Self::open(plane, dir, metrics, tasks))
    }

    async fn open(
        plane: ControlPlane,
        dir: &Path,
        metrics: Arc<dyn PlacementMetrics>,
        tasks: &Spawner,
    ) -> Self {
        let vault_keys = VaultKeys::start(plane.clone(), tasks);
        let nodes = Nodes::start(plane.clone(), tasks);
        let certificates = Certificates::start(&nodes, tasks);
        let usage = Usage::start(Arc::clone(&nodes), dir, tasks).await;
        let phones = PhoneRegistry::start(Arc::clone(&nodes), dir, tasks).await;
        let sip_relay = Arc::new(SipRelay::new(Arc::clone(&nodes), tasks));
        let gateway = Arc::new(LocalGateway::new(Arc::clone(&nodes)));
        let lines = Lines::start(Arc::clone(&nodes), dir.join("lines"), tasks).await;
        let pacer = Pacer::start(Arc::clone(&nodes), tasks);
        let trunk_states = TrunkStates::default();
        let trunk_chooser = Arc::new(TrunkChooser {
            nodes: Arc::clone(&nodes),
            lines: Arc::clone(&lines),
            pacer: Arc::clone(&pacer),
            health: TrunkHealth::new(trunk_states.clone()),
        });
        let outbound = Arc::new(Outbound::new(
            Arc::clone(&nodes),
            Arc::clone(&gateway),
            Departures {
                lines: Arc::clone(&lines),
                pacer: Arc::clone(&pacer),
                chooser: Arc::clone(&trunk_chooser),
            },
            metrics,
        ));
        let ringer = Arc::new(Ringer::new(
            Arc::clone(&outbound),
            Arc::clone(&phones),
            tasks,
        ));
        let replication = Arc::new(Replication::new(Arc::clone(&nodes), Arc::clone(&gateway)));
        let hand_over = Arc::new(HandOver::new(Arc::clone(&replication)));

        let cut_off = {
            let gateway = Arc::clone(&gateway);
            move |call: &_, reason| {
                // A busy gateway is asked again at the next tick.
                let _ = gateway.cut_off(call, reason);
            }
        };
        usage.enforce_minutes(cut_off, tasks);
        let handles = Handles {
            plane,
            nodes,
            certificates,
            usage,
            phones,
            sip_relay,
            gateway,
            outbound,
            ringer,
            replication,
            hand_over,
            trunk_states,
            trunk_chooser,
            lines,
            pacer,
            vault_keys,
        };
        Self(Arc::new(handles))
    }

    /// The catalog, the vault and the call records.
    #[must_use]
    pub fn plane(&self) -> &ControlPlane {
        &self.0.plane
    }

    /// The state of this node and of the other members.
    #[must_use]
    pub fn nodes(&self) -> &Arc<Nodes> {
        &self.0.nodes
    }

    /// The certificates of the nodes; `None` without TLS between them.
    #[must_use]
    pub fn certificates(&self) -> Option<&Certificates> {
        self.0.certificates.as_ref()
    }

    /// The calls that count for quotas.
    #[must_use]
    pub fn usage(&self) -> &Arc<Usage> {
        &self.0.usage
    }

    /// The state of the accounts' phones.
    #[must_use]
    pub fn phones(&self) -> &Arc<PhoneRegistry> {
        &self.0.phones
    }

    /// Carries SIP to and from the connections of other nodes.
    #[must_use]
    pub fn sip_relay(&self) -> &Arc<SipRelay> {
        &self.0.sip_relay
    }

    /// The calls of this node's gateway.
    #[must_use]
    pub fn gateway(&self) -> &Arc<LocalGateway> {
        &self.0.gateway
    }

    /// Places outbound calls at any gateway.
    #[must_use]
    pub fn outbound(&self) -> &Arc<Outbound> {
        &self.0.outbound
    }

    /// Rings several callees for one answer.
    #[must_use]
    pub fn ringer(&self) -> &Arc<Ringer> {
        &self.0.ringer
    }

    /// Exchanges the copies of calls with other nodes.
    #[must_use]
    pub fn replication(&self) -> &Arc<Replication> {
        &self.0.replication
    }

    /// Moves calls between running gateways.
    #[must_use]
    pub fn hand_over(&self) -> &Arc<HandOver> {
        &self.0.hand_over
    }

    /// The copies from which calls are continued after a failure.
    #[must_use]
    pub fn copies(&self) -> &CallCopies {
        self.0.replication.copies()
    }

    /// The gateway that has registered each trunk.
    #[must_use]
    pub fn lines(&self) -> &Arc<Lines> {
        &self.0.lines
    }

    /// Lets calls wait for the rate of their trunk.
    #[must_use]
    pub fn pacer(&self) -> &Arc<Pacer> {
        &self.0.pacer
    }

    /// Chooses among the trunks of a route set.
    #[must_use]
    pub fn trunk_chooser(&self) -> &Arc<TrunkChooser> {
        &self.0.trunk_chooser
    }

    /// The vault keys of the members.
    #[must_use]
    pub fn vault_keys(&self) -> &Arc<VaultKeys> {
        &self.0.vault_keys
    }

    /// The state of the outbound trunks that this node monitors.
    #[must_use]
    pub fn trunk_states(&self) -> &TrunkStates {
        &self.0.trunk_states
    }
}
