//! The trunks that the route sets of this node skip: those that are down, and those whose last calls have failed.
//!
//! Each gateway judges for itself, because one may reach a provider that another cannot.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Instant;

use tandem_call_log::trunks::{TargetHealth, TrunkStates};
use tandem_catalog::ClusterCatalog;
use tandem_dispatch::{AttemptOutcome, CircuitBreaker};
use tandem_model::{OutboundTrunk, ReasonCode, TrunkId};
use tandem_tasks::lock;
use tandem_telemetry::instruments;

/// The circuit breakers of this gateway, together with the results of its OPTIONS requests.
pub struct TrunkHealth {
    states: TrunkStates,
    /// Only trunks of the catalog whose last call has failed.
    failed: Mutex<BTreeMap<TrunkId, FailedTrunk>>,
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

impl TrunkHealth {
    pub(crate) fn new(states: TrunkStates) -> Self {
        Self {
            states,
            failed: Mutex::default(),
        }
    }

    /// Whether a trunk is neither down nor failing, or is due for a trial call.
    pub(crate) fn allows_call(&self, trunk: &OutboundTrunk, now: Instant) -> bool {
        // Some providers never answer OPTIONS, so these only count if the operator has asked for them.
        let options = trunk.spec.options.as_ref();
        let is_monitored = options.is_some_and(|options| options.health_interval.is_some());
        if is_monitored && self.states.health(&trunk.id) == TargetHealth::Down {
            return false;
        }
        let failed = lock(&self.failed);
        // A change of the trunk counts at once, before `follow_probes` has forgotten its failures.
        let failed = failed
            .get(&trunk.id)
            .filter(|failed| is_same_version(&failed.trunk, trunk));
        failed.is_none_or(|failed| failed.breaker.allows_call(now))
    }

    /// Notes that a call is sent to a trunk.
    pub(crate) fn begin_attempt(&self, trunk: &TrunkId, now: Instant) {
        if let Some(failed) = lock(&self.failed).get_mut(trunk) {
            failed.breaker.begin_attempt(now);
        }
    }

    /// Notes that a trunk has brought a call to its callee.
    pub fn note_served(&self, trunk: &TrunkId) {
        let failed = lock(&self.failed).remove(trunk);
        if failed.is_some_and(|one| one.breaker.is_open()) {
            tracing::info!(%trunk, "route sets use a trunk again");
        }
    }

    /// Notes that a call has failed because of its trunk.
    pub fn note_failure(&self, trunk: &Arc<OutboundTrunk>, failure: TrunkFailure, now: Instant) {
        let mut all = lock(&self.failed);
        let failed = all.entry(trunk.id.clone()).or_insert_with(|| FailedTrunk {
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

    /// The trunks that are skipped because of their calls, each with its last failure.
    #[must_use]
    pub fn failing(&self) -> BTreeMap<TrunkId, TrunkFailure> {
        let all = lock(&self.failed);
        let failing = all.iter().filter(|(_, one)| one.breaker.is_open());
        failing.map(|(id, one)| (id.clone(), one.last)).collect()
    }

    /// Takes in the results of OPTIONS requests, and returns the trunks that need them. Call it at least once a second.
    pub fn follow_probes(&self, catalog: &ClusterCatalog) -> Vec<TrunkId> {
        let mut all = lock(&self.failed);
        // A change of the trunk may be the remedy.
        all.retain(|id, failed| {
            let stored = catalog.containing(id.as_str()).outbound_trunk(id);
            stored.is_some_and(|stored| is_same_version(stored, &failed.trunk))
        });
        for (id, failed) in all.iter_mut() {
            match self.states.health(id) {
                TargetHealth::Unknown => {}
                TargetHealth::Up => failed.breaker.note_probe(true),
                TargetHealth::Down => failed.breaker.note_probe(false),
            }
        }
        instruments::failing_trunks(all.values().filter(|value| value.breaker.is_open()).count());
        let silent = all.iter().filter(|(_, one)| one.breaker.wants_probes());
        silent.map(|(id, _)| id.clone()).collect()
    }
}

/// Compares no settings, because a lent trunk has other numbers in each project.
fn is_same_version(one: &OutboundTrunk, other: &OutboundTrunk) -> bool {
    one.stamps == other.stamps
}
