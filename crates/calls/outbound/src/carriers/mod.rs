//! All that this gateway knows about its carriers: which trunks work, and to which servers it has lost its path.
//!
//! Calls, OPTIONS, registrations and audio feed this state. The plan of a call, registrations, moves of live calls, floating
//! addresses and the health checks read it. Each gateway has its own, because one may reach a carrier that another cannot.
//! Heartbeats tell the other nodes which trunks to keep away from this one.

mod check;
mod paths;
mod trunks;
mod wire;
mod witness;

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Mutex, OnceLock};
use std::time::{Duration, Instant};

use futures::future::BoxFuture;
use tandem_call_log::trunks::{RegistrationStage, TargetHealth, TrunkState};
use tandem_catalog::ClusterCatalog;
use tandem_dispatch::carrier_paths::{CarrierPaths, CarrierServer, LostPath};
use tandem_membership::nodes::Nodes;
use tandem_model::{OutboundTrunk, TrunkId};
use tandem_tasks::{Spawner, lock};
use tokio::sync::watch;

pub use trunks::TrunkFailure;
use trunks::Trunks;
pub use witness::WitnessService;

/// Sends single OPTIONS requests from this gateway's own address.
pub trait Prober: Send + Sync + 'static {
    /// Resolves with whether the server has responded in time, with any status; `None` if no request could be sent.
    fn probe(&self, server: &CarrierServer, timeout: Duration) -> BoxFuture<'static, Option<bool>>;
}

/// The state of the carriers at this gateway. No method that is not `async` waits for long, so SIP threads may call them.
pub struct Carriers {
    nodes: Arc<Nodes>,
    trunks: Mutex<Trunks>,
    paths: watch::Sender<CarrierPaths>,
    /// Whether `paths` has an entry. It spares each SIP response the lock.
    has_paths: AtomicBool,
    /// Unset on nodes without a gateway, and until the SIP threads run.
    prober: OnceLock<Box<dyn Prober>>,
}

/// The state of one trunk at this gateway.
#[derive(Clone, Default, Debug)]
pub struct TrunkReport {
    /// The results of its OPTIONS and its registration.
    pub state: TrunkState,
    /// Its last failure, while route sets skip it.
    pub failure: Option<TrunkFailure>,
    /// Set while other gateways take its calls.
    pub lost_path: Option<LostPath>,
}

impl Carriers {
    /// Adds the task that checks paths to `tasks`, if there may be other gateways.
    pub(crate) fn start(nodes: Arc<Nodes>, tasks: &Spawner) -> Arc<Self> {
        let carriers = Arc::new(Self {
            nodes,
            trunks: Mutex::default(),
            paths: watch::Sender::default(),
            has_paths: AtomicBool::new(false),
            prober: OnceLock::new(),
        });
        if carriers.nodes.plane().cluster().is_some() {
            tasks.spawn("checks of paths", check::run(Arc::clone(&carriers)));
        }
        carriers
    }

    /// Lets this node check paths, for itself and for others. Only the first call has an effect.
    pub fn set_prober(&self, prober: Box<dyn Prober>) {
        self.prober.get_or_init(|| prober);
    }

    /// The trunks that this gateway monitors, or has trouble with.
    #[must_use]
    pub fn reports(&self) -> BTreeMap<TrunkId, TrunkReport> {
        let mut reports = lock(&self.trunks).reports();
        for path in self.lost_paths() {
            for trunk in &path.trunks {
                reports.entry(trunk.clone()).or_default().lost_path = Some(path.clone());
            }
        }
        reports
    }

    /// Sets the results of a trunk's OPTIONS and registration; `None` for a trunk that is no longer monitored.
    pub fn set_monitored(&self, trunk: &TrunkId, state: Option<TrunkState>) {
        lock(&self.trunks).set_monitored(trunk, state);
    }

    /// Whether any trunk is monitored or registered.
    #[must_use]
    pub fn has_monitored(&self) -> bool {
        lock(&self.trunks).has_monitored()
    }

    /// The number of monitored targets with this health.
    #[must_use]
    pub fn targets(&self, health: TargetHealth) -> usize {
        lock(&self.trunks).targets(health)
    }

    /// The number of registrations in this stage.
    #[must_use]
    pub fn registrations(&self, stage: RegistrationStage) -> usize {
        lock(&self.trunks).registrations(stage)
    }

    /// Whether a trunk is neither down nor failing, or is due for a trial call.
    pub(crate) fn allows_call(&self, trunk: &OutboundTrunk, now: Instant) -> bool {
        // The failures of this gateway say nothing about a trunk that others reach.
        self.nodes.has_lost_trunk(&trunk.id) || lock(&self.trunks).allows_call(trunk, now)
    }

    /// Notes that a call is sent to a trunk.
    pub(crate) fn begin_attempt(&self, trunk: &TrunkId, now: Instant) {
        lock(&self.trunks).begin_attempt(trunk, now);
    }

    /// Notes that a trunk has brought a call to its callee.
    pub fn note_served(&self, trunk: &TrunkId) {
        lock(&self.trunks).forget_failures(trunk);
    }

    /// Notes that a call has failed because of its trunk.
    pub fn note_failure(&self, trunk: &Arc<OutboundTrunk>, failure: TrunkFailure, now: Instant) {
        if !self.nodes.has_lost_trunk(&trunk.id) {
            lock(&self.trunks).note_failure(trunk, failure, now);
        }
    }

    /// Takes in the results of OPTIONS requests, and returns the trunks that need them. Call it at least once a second.
    pub fn follow_probes(&self, catalog: &ClusterCatalog) -> Vec<TrunkId> {
        self.expire_paths(catalog);
        lock(&self.trunks).follow_probes(catalog)
    }

    /// Gives a newly lost path the monitored trunks that lead over it, and clears their failures, which were the path's.
    fn handle_loss(&self, paths: &mut CarrierPaths, peer: IpAddr) {
        let mut trunks = lock(&self.trunks);
        paths.add_trunks(peer, trunks.monitored_at(peer));
        for path in paths.lost().filter(|path| path.peer == peer) {
            for trunk in &path.trunks {
                trunks.forget_failures(trunk);
            }
        }
    }
}

#[cfg(test)]
mod round_trip_tests;
