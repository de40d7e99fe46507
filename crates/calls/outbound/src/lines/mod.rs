//! The gateway that has registered each *line*: an outbound trunk with a registration.
//!
//! Placement chooses the gateway that should register a line. Each gateway tells all nodes its *claims*: the lines that it
//! registers, with their Contacts. So a new gateway removes the old Contact with its own REGISTER, the old gateway keeps the
//! line until then, and calls leave from the gateway that the provider knows.

mod claims;
mod exchange;
mod file;
mod table;
mod wire;

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use tandem_catalog::ClusterCatalog;
use tandem_consensus::NodeId;
use tandem_dispatch::LineGroups;
use tandem_dispatch::placement::{GatewayState, GatewayView, Load, registrar_of};
use tandem_membership::nodes::{HEARTBEAT_INTERVAL, NodeState, Nodes};
use tandem_model::{OutboundTrunk, TrunkId};
use tandem_tasks::Spawner;
use tandem_tasks::lock;
use tokio::sync::watch;
use tokio::time::{sleep, timeout};

use claims::Claim;
pub use claims::ClaimStage;
pub use exchange::LinesService;
use table::{Choice, Table};
pub use table::{LineDuty, LineTerm};

/// How long a gateway that stops waits for others to register its lines.
const HAND_OVER_TIMEOUT: Duration = Duration::from_secs(4);
/// How long it takes calls after that. The provider may have sent an INVITE just before it learnt the new Contact.
const LAST_CALLS_TIME: Duration = Duration::from_millis(500);

/// The gateway from which the calls over a trunk must leave.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LineGateway {
    /// Any gateway: the trunk is no line, or no gateway can register it.
    Any,
    /// The gateway that has registered.
    At(NodeId),
    /// A gateway is about to register. `from` has the line until then.
    Moving {
        /// `None` if no running gateway has the line.
        from: Option<NodeId>,
    },
}

impl LineGateway {
    /// The gateway that has the line now.
    #[must_use]
    pub fn holder(self) -> Option<NodeId> {
        match self {
            Self::Any => None,
            Self::At(node) => Some(node),
            Self::Moving { from } => from,
        }
    }
}

/// All that [`Lines::duties`] depends on, beside the catalog. Equal inputs give equal duties.
#[derive(PartialEq, Eq, Debug)]
pub struct DutyInputs {
    /// Without their loads, which change with each call and decide nothing here.
    gateways: Vec<GatewayView>,
    is_informed: bool,
    table_version: u64,
}

/// The lines of the cluster, as this node knows them.
pub struct Lines {
    nodes: Arc<Nodes>,
    table: watch::Sender<Table>,
    /// Whether this gateway has seen a line in its catalog, and so needs the claims of the others.
    is_wanted: AtomicBool,
    /// A cache, computed for the catalog revision that was last used.
    groups: Mutex<LineGroups>,
}

impl Lines {
    /// Reads the saved Contacts from `path`, and adds the tasks that exchange and save claims to `tasks`.
    pub(crate) async fn start(nodes: Arc<Nodes>, path: PathBuf, tasks: &Spawner) -> Arc<Self> {
        let saved = file::read(&path).await;
        let table = Table::new(nodes.plane().node_id(), nodes.incarnation(), saved);
        let lines = Arc::new(Self {
            nodes,
            table: watch::Sender::new(table),
            is_wanted: AtomicBool::new(false),
            groups: Mutex::default(),
        });
        tasks.spawn(
            "writer of registered trunks",
            file::keep_saved(Arc::clone(&lines), path),
        );
        if lines.nodes.plane().cluster().is_some() {
            tasks.spawn(
                "sender of registered trunks",
                exchange::inform_members(Arc::clone(&lines)),
            );
        }
        lines
    }

    /// Costs the same for any number of lines. `None` for some seconds after a take-over, while duties change with time.
    #[must_use]
    pub fn duty_inputs(&self) -> Option<DutyInputs> {
        let table_version = self.table.borrow().settled_version(Instant::now())?;
        let mut gateways = self.candidates();
        for gateway in &mut gateways {
            if let GatewayState::Ready(load) = &mut gateway.state {
                *load = Load::default();
            }
        }
        Some(DutyInputs {
            is_informed: self.is_informed(&gateways),
            gateways,
            table_version,
        })
    }

    /// Decides this gateway's part for each line among `trunks`, and gives up all others. Call it several times a second,
    /// unless the catalog and [`Self::duty_inputs`] are unchanged.
    #[must_use]
    pub fn duties(&self, trunks: &[Arc<OutboundTrunk>]) -> BTreeMap<TrunkId, LineDuty> {
        let catalog = self.nodes.plane().cluster_catalog();
        let gateways = self.candidates();
        let own = Choice::Own {
            is_informed: self.is_informed(&gateways),
            is_alone: gateways.len() <= 1,
        };
        let lines = trunks.iter().filter(|trunk| trunk.spec.is_line());
        let choices = lines.map(|line| match self.chosen(&catalog, line, &gateways) {
            Some(node) if node == self.nodes.plane().node_id() => (&line.id, own),
            _ if self.has_floating_contact(&line.id)
                || !self.nodes.can_send_from(line.spec.source_ip()) =>
            {
                (&line.id, Choice::WithSourceIp)
            }
            Some(_) => (&line.id, Choice::Successor),
            None => (&line.id, Choice::Nobody),
        });
        let choices: BTreeMap<&TrunkId, Choice> = choices.collect();
        self.is_wanted.store(!choices.is_empty(), Ordering::Relaxed);
        let mut duties = BTreeMap::new();
        self.change(|table| {
            table.retain(|line| choices.contains_key(line));
            for (&line, &choice) in &choices {
                duties.insert(line.clone(), table.decide(line, choice, Instant::now()));
            }
        });
        duties
    }

    /// Notes how far this gateway has come with the term `term` of a line. Never waits for long.
    pub fn note(&self, line: &TrunkId, term: u64, contact: String, stage: ClaimStage) {
        let claim = Claim {
            term,
            contact,
            stage,
        };
        self.change(|table| table.note(line, claim));
    }

    /// The gateway that calls over a stored trunk must leave from. Never waits, so SIP threads may ask.
    #[must_use]
    pub fn gateway_of(&self, trunk: &TrunkId) -> LineGateway {
        let catalog = self.nodes.plane().cluster_catalog();
        let Some(line) = catalog
            .containing(trunk.as_str())
            .outbound_trunk(trunk)
            .filter(|one| one.spec.is_line())
        else {
            return LineGateway::Any;
        };
        let gateways = self.candidates();
        let Some(chosen) = self.chosen(&catalog, line, &gateways) else {
            return LineGateway::Any;
        };
        let claims = self.table.borrow().lines().get(trunk).cloned();
        let claims = claims.unwrap_or_default();
        let runs = |node: &NodeId| {
            gateways
                .iter()
                .filter(|gateway| gateway.can_send_from(line.spec.source_ip()))
                .any(|gateway| gateway.node == *node && gateway.state != GatewayState::Away)
        };
        let holder = claims.holder().filter(runs);
        let has_failed = claims
            .of(chosen)
            .is_some_and(|claim| claim.stage == ClaimStage::Failed);
        match holder {
            Some(holder) if holder == chosen || has_failed => LineGateway::At(holder),
            None if has_failed => LineGateway::Any,
            from => LineGateway::Moving { from },
        }
    }

    /// Whether a line is registered from a floating address of this node. Its Contact then stays valid without this node.
    #[must_use]
    pub fn has_floating_contact(&self, line: &TrunkId) -> bool {
        let catalog = self.nodes.plane().cluster_catalog();
        catalog
            .containing(line.as_str())
            .outbound_trunk(line)
            .and_then(|line| line.spec.source_ip())
            .is_some_and(|ip| {
                let own = self.nodes.heartbeat().facts.sip_addresses;
                own.iter()
                    .any(|sip| sip.address.ip() == ip && sip.floating_ip.is_some())
            })
    }

    /// Whether a call over a stored trunk may leave from this gateway now.
    #[must_use]
    pub fn may_call_here(&self, trunk: &TrunkId) -> bool {
        match self.gateway_of(trunk) {
            LineGateway::Any => true,
            LineGateway::At(node) => node == self.nodes.plane().node_id(),
            LineGateway::Moving { from } => from == Some(self.nodes.plane().node_id()),
        }
    }

    /// Asks the other gateways to register this one's lines for good, and waits like [`Self::wait_for_successors`].
    pub async fn hand_over(&self) {
        if self.is_wanted() {
            self.change(Table::leave);
        }
        self.wait_for_successors().await;
    }

    /// Waits until other gateways have the lines of this one, which drains or leaves: for 4.5 s at most, and not at all for
    /// a line without a successor. The gateway must take calls meanwhile.
    pub async fn wait_for_successors(&self) {
        if !self.has_moving_line() {
            return;
        }
        let moved = async {
            while self.has_moving_line() {
                self.changed().await;
            }
        };
        if timeout(HAND_OVER_TIMEOUT, moved).await.is_err() {
            tracing::warn!("no other gateway has registered a trunk of this one in time");
        }
        sleep(LAST_CALLS_TIME).await;
    }

    /// Resolves when a claim has changed, or a heartbeat may have.
    pub(crate) async fn changed(&self) {
        let _ = timeout(HEARTBEAT_INTERVAL, self.table.subscribe().changed()).await;
    }

    fn has_moving_line(&self) -> bool {
        let held: Vec<TrunkId> = self.table.borrow().held().cloned().collect();
        held.iter()
            .any(|line| matches!(self.gateway_of(line), LineGateway::Moving { .. }))
    }

    fn is_wanted(&self) -> bool {
        self.is_wanted.load(Ordering::Relaxed)
    }

    /// The gateways, among which one that is leaving counts as draining.
    fn candidates(&self) -> Vec<GatewayView> {
        let mut gateways = self.nodes.running_gateways();
        for gateway in &mut gateways {
            let sender = self.table.borrow().sender(gateway.node);
            let is_leaving = sender.is_some_and(|sender| sender.is_leaving);
            if is_leaving && gateway.state != GatewayState::Away {
                gateway.state = GatewayState::Draining;
            }
        }
        gateways
    }

    /// Whether this node has the claims of all gateways that run. Just after its start, the others only seem to be away.
    fn is_informed(&self, gateways: &[GatewayView]) -> bool {
        let liveness = self.nodes.watch_liveness().borrow().clone();
        gateways.iter().all(|gateway| {
            let node = gateway.node;
            let verdict = liveness.get(&node);
            self.table.borrow().sender(node).is_some()
                || verdict.is_some_and(|verdict| verdict.state != NodeState::Alive)
        })
    }

    /// The gateway that should register a line.
    fn chosen(
        &self,
        catalog: &ClusterCatalog,
        line: &OutboundTrunk,
        gateways: &[GatewayView],
    ) -> Option<NodeId> {
        let mut groups = lock(&self.groups);
        if groups.revision() != catalog.revision() {
            *groups = LineGroups::of(catalog);
        }
        let key = groups.key(&line.id);
        let catalog = catalog.containing(line.id.as_str());
        let among = |gateways: &[GatewayView]| {
            let choose = |all: &[_]| registrar_of(catalog, line.spec.destination_country, key, all);
            let has_lost = |gateway: &GatewayView| gateway.has_lost(Some(&line.id));
            if !gateways.iter().any(has_lost) {
                return choose(gateways);
            }
            let with_path = gateways.iter().filter(|gateway| !has_lost(gateway));
            choose(&Vec::from_iter(with_path.cloned())).or_else(|| choose(gateways))
        };
        let with_ip = |ip| {
            let mut gateways = gateways.to_vec();
            gateways.retain(|gateway| gateway.source_ips.contains(&ip));
            among(&gateways)
        };
        match line.spec.source_ip() {
            Some(ip) => with_ip(ip),
            None => groups
                .source_ip(&line.id)
                .and_then(with_ip)
                .or_else(|| among(gateways)),
        }
    }

    /// Wakes the watchers of the table if this node's report changes.
    fn change(&self, change: impl FnOnce(&mut Table)) {
        self.table.send_if_modified(|table| {
            let before = table.version();
            change(table);
            table.version() != before
        });
    }
}

#[cfg(test)]
mod round_trip_tests;
