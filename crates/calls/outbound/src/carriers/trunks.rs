//! The state of each trunk: the results of its OPTIONS and its registration, and the circuit breaker of its calls. No I/O.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Instant;

use tandem_call_log::trunks::{RegistrationStage, TargetHealth, TrunkState};
use tandem_catalog::ClusterCatalog;
use tandem_dispatch::{AttemptOutcome, CircuitBreaker};
use tandem_model::{OutboundTrunk, ReasonCode, TrunkId};
use tandem_telemetry::instruments;

use super::TrunkReport;

/// The counts follow each change, because the metrics read them every second.
#[derive(Default)]
pub(super) struct Trunks {
    monitored: BTreeMap<TrunkId, TrunkState>,
    targets: BTreeMap<TargetHealth, usize>,
    registrations: BTreeMap<RegistrationStage, usize>,
    /// Only trunks of the catalog whose last call has failed.
    failed: BTreeMap<TrunkId, FailedTrunk>,
}

struct FailedTrunk {
    /// The settings with which the calls have failed.
    trunk: Arc<OutboundTrunk>,
    breaker: CircuitBreaker,
    last: TrunkFailure,
}

/// The failure of a call that counts against its trunk.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct TrunkFailure {
    /// Whether the caller had to wait for it.
    pub outcome: AttemptOutcome,
    /// Its reason code.
    pub reason: ReasonCode,
    /// The final status; `None` without a response.
    pub status: Option<u16>,
}

impl Trunks {
    pub(super) fn set_monitored(&mut self, trunk: &TrunkId, state: Option<TrunkState>) {
        if let Some(former) = self.monitored.remove(trunk) {
            self.change_counts(&former, |count| *count -= 1);
        }
        if let Some(state) = state {
            self.change_counts(&state, |count| *count += 1);
            self.monitored.insert(trunk.clone(), state);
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

    pub(super) fn has_monitored(&self) -> bool {
        !self.monitored.is_empty()
    }

    /// The monitored trunks with a server or a registrar at this address.
    pub(super) fn monitored_at(&self, peer: IpAddr) -> impl Iterator<Item = TrunkId> {
        self.monitored
            .iter()
            .filter(move |(_, state)| state.peers.contains(&peer))
            .map(|(id, _)| id.clone())
    }

    pub(super) fn targets(&self, health: TargetHealth) -> usize {
        self.targets.get(&health).copied().unwrap_or(0)
    }

    pub(super) fn registrations(&self, stage: RegistrationStage) -> usize {
        self.registrations.get(&stage).copied().unwrap_or(0)
    }

    pub(super) fn reports(&self) -> BTreeMap<TrunkId, TrunkReport> {
        let mut reports: BTreeMap<TrunkId, TrunkReport> = BTreeMap::new();
        for (id, state) in &self.monitored {
            reports.entry(id.clone()).or_default().state = state.clone();
        }
        for (id, failed) in self.failed.iter().filter(|(_, one)| one.breaker.is_open()) {
            reports.entry(id.clone()).or_default().failure = Some(failed.last);
        }
        reports
    }

    pub(super) fn allows_call(&self, trunk: &OutboundTrunk, now: Instant) -> bool {
        // Some providers never answer OPTIONS, so these only count if the operator has asked for them.
        let options = trunk.spec.options.as_ref();
        let is_monitored = options.is_some_and(|options| options.health_interval.is_some());
        if is_monitored && health(self.monitored.get(&trunk.id)) == TargetHealth::Down {
            return false;
        }
        // A change of the trunk counts at once, before `follow_probes` has forgotten its failures.
        self.failed
            .get(&trunk.id)
            .filter(|failed| is_same_version(&failed.trunk, trunk))
            .is_none_or(|failed| failed.breaker.allows_call(now))
    }

    pub(super) fn begin_attempt(&mut self, trunk: &TrunkId, now: Instant) {
        if let Some(failed) = self.failed.get_mut(trunk) {
            failed.breaker.begin_attempt(now);
        }
    }

    pub(super) fn forget_failures(&mut self, trunk: &TrunkId) {
        let failed = self.failed.remove(trunk);
        if failed.is_some_and(|one| one.breaker.is_open()) {
            tracing::info!(%trunk, "route sets use a trunk again");
        }
    }

    pub(super) fn note_failure(
        &mut self,
        trunk: &Arc<OutboundTrunk>,
        failure: TrunkFailure,
        now: Instant,
    ) {
        let entry = self.failed.entry(trunk.id.clone());
        let failed = entry.or_insert_with(|| FailedTrunk {
            trunk: Arc::clone(trunk),
            breaker: CircuitBreaker::default(),
            last: failure,
        });
        failed.last = failure;
        let was_open = failed.breaker.is_open();
        failed.breaker.end_attempt(failure.outcome, now);
        if failed.breaker.is_open() && !was_open {
            tracing::warn!(
                trunk = %trunk.id,
                reason = %failure.reason,
                status = failure.status,
                "route sets skip a trunk whose calls fail"
            );
        }
    }

    pub(super) fn follow_probes(&mut self, catalog: &ClusterCatalog) -> Vec<TrunkId> {
        // A change of the trunk may be the remedy.
        self.failed.retain(|id, failed| {
            let stored = catalog.containing(id.as_str()).outbound_trunk(id);
            stored.is_some_and(|stored| is_same_version(stored, &failed.trunk))
        });
        for (id, failed) in &mut self.failed {
            match health(self.monitored.get(id)) {
                TargetHealth::Unknown => {}
                TargetHealth::Up => failed.breaker.note_probe(true),
                TargetHealth::Down => failed.breaker.note_probe(false),
            }
        }
        let failing = self.failed.values().filter(|one| one.breaker.is_open());
        instruments::failing_trunks(failing.count());
        self.failed
            .iter()
            .filter(|(_, one)| one.breaker.wants_probes())
            .map(|(id, _)| id.clone())
            .collect()
    }
}

/// `Up` if any target of a trunk is up, and `Down` if all are down.
fn health(state: Option<&TrunkState>) -> TargetHealth {
    let targets = state.map_or(&[][..], |state| &state.targets);
    [TargetHealth::Up, TargetHealth::Unknown, TargetHealth::Down]
        .into_iter()
        .find(|health| targets.iter().any(|target| target.health == *health))
        .unwrap_or(TargetHealth::Unknown)
}

/// Compares no settings, because a lent trunk has other numbers in each project.
fn is_same_version(one: &OutboundTrunk, other: &OutboundTrunk) -> bool {
    one.stamps == other.stamps
}
