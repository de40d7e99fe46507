//! The state of outbound trunks: their targets and registrations, as this node sees them.
//!
//! A *target* is one server address to which a trunk's host name resolves.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use strum::IntoStaticStr;
use tandem_model::{Timestamp, TrunkId};
use tandem_tasks::lock;

/// The state of a trunk that this node monitors.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct TrunkState {
    /// Why the trunk's address could not be resolved; `None` if it was resolved or not looked up.
    pub fault: Option<Box<str>>,
    /// The trunk's targets, preferred first. Empty if they are not checked.
    pub targets: Vec<TargetState>,
    /// The trunk's registration; `None` if this node does not register it.
    pub registration: Option<RegistrationState>,
}

/// The state of a target.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct TargetState {
    /// `UDP`, `TCP` or `TLS`.
    pub transport: &'static str,
    /// The target's address.
    pub address: SocketAddr,
    /// Whether the target answers.
    pub health: TargetHealth,
    /// The last final status; `None` if the target did not answer.
    pub status: Option<u16>,
    /// The round-trip time of the last OPTIONS request.
    pub round_trip: Option<Duration>,
}

/// Whether a target answers.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum TargetHealth {
    /// The target has not been checked yet.
    Unknown,
    /// The target answered with any status except 503.
    Up,
    /// The target did not answer, or answered with 503.
    Down,
}

/// The state of a registration.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RegistrationState {
    /// The registrar's host, with the port if one is configured.
    pub registrar: Box<str>,
    /// The stage of the registration.
    pub stage: RegistrationStage,
    /// The last final status; `None` if the registrar did not answer.
    pub status: Option<u16>,
    /// When the registration expires.
    pub expires_at: Option<Timestamp>,
    /// Failures since the last successful REGISTER.
    pub failures: u32,
}

/// The stage of a registration.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum RegistrationStage {
    /// The first REGISTER has no result yet.
    Trying,
    /// The trunk is registered.
    Registered,
    /// The registration failed and is retried.
    Failed,
    /// The registration is being removed.
    Removing,
}

impl TargetHealth {
    /// All values.
    pub const ALL: [Self; 3] = [Self::Unknown, Self::Up, Self::Down];

    /// The name in the API and in metrics.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

impl RegistrationStage {
    /// All values.
    pub const ALL: [Self; 4] = [Self::Trying, Self::Registered, Self::Failed, Self::Removing];

    /// The name in the API and in metrics.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

/// The state of all trunks that this node monitors. Only the gateway writes it. Clones share the state.
#[derive(Clone, Default)]
pub struct TrunkStates {
    inner: Arc<Mutex<States>>,
}

/// The counts follow each change, because the metrics read them every second.
#[derive(Default)]
struct States {
    by_trunk: BTreeMap<TrunkId, TrunkState>,
    targets: BTreeMap<TargetHealth, usize>,
    registrations: BTreeMap<RegistrationStage, usize>,
}

impl States {
    fn insert(&mut self, trunk: TrunkId, state: TrunkState) {
        self.change_counts(&state, |count| *count += 1);
        self.by_trunk.insert(trunk, state);
    }

    fn remove(&mut self, trunk: &TrunkId) {
        if let Some(state) = self.by_trunk.remove(trunk) {
            self.change_counts(&state, |count| *count -= 1);
        }
    }

    fn change_counts(&mut self, state: &TrunkState, change: fn(&mut usize)) {
        for target in &state.targets {
            change(self.targets.entry(target.health).or_default());
        }
        if let Some(registration) = &state.registration {
            change(self.registrations.entry(registration.stage).or_default());
        }
    }
}

impl TrunkStates {
    /// Sets the state of a trunk; `None` removes a trunk that is no longer monitored.
    pub fn set(&self, trunk: &TrunkId, state: Option<TrunkState>) {
        let mut states = self.lock();
        states.remove(trunk);
        if let Some(state) = state {
            states.insert(trunk.clone(), state);
        }
    }

    /// All trunks by ascending id.
    #[must_use]
    pub fn list(&self) -> Vec<(TrunkId, TrunkState)> {
        let states = self.lock();
        states
            .by_trunk
            .iter()
            .map(|(id, state)| (id.clone(), state.clone()))
            .collect()
    }

    /// `Up` if any target of a trunk is up, and `Down` if all are down.
    #[must_use]
    pub fn health(&self, trunk: &TrunkId) -> TargetHealth {
        let states = self.lock();
        let targets = states
            .by_trunk
            .get(trunk)
            .map_or(&[][..], |state| &state.targets);
        let is_any = |health: &TargetHealth| targets.iter().any(|target| target.health == *health);
        let best_first = [TargetHealth::Up, TargetHealth::Unknown, TargetHealth::Down];
        let best = best_first.into_iter().find(is_any);
        best.unwrap_or(TargetHealth::Unknown)
    }

    /// The number of targets with this health.
    #[must_use]
    pub fn targets(&self, health: TargetHealth) -> usize {
        self.lock().targets.get(&health).copied().unwrap_or(0)
    }

    /// The number of registrations in this stage.
    #[must_use]
    pub fn registrations(&self, stage: RegistrationStage) -> usize {
        self.lock().registrations.get(&stage).copied().unwrap_or(0)
    }

    fn lock(&self) -> MutexGuard<'_, States> {
        lock(&self.inner)
    }
}
