//! State of all SIP threads of a gateway.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Mutex, MutexGuard};
use std::time::Instant;

use tandem_model::ProjectId;
use tandem_tasks::lock;

use crate::leg_admission::LegAdmission;
use crate::panic_throttle::PanicThrottle;
use crate::recent_ids::{RecentIds, RecentInvites};
use crate::trunks::monitor::TrunkMonitor;

/// The number of calls of the node, their admission, and its trunk monitor. Also the latest calls that matter to the
/// failover of calls on other threads.
pub(crate) struct Shared {
    calls: AtomicUsize,
    legs: LegAdmission,
    panics: PanicThrottle,
    floating_invites: RecentInvites,
    lost_callers: RecentIds,
    /// Probes and registers outbound trunks. The first SIP thread sends these requests, and the other threads only read
    /// the results.
    trunk_monitor: Mutex<TrunkMonitor>,
}

impl Shared {
    pub(crate) fn new(legs: LegAdmission, trunk_monitor: TrunkMonitor) -> Self {
        Self {
            calls: AtomicUsize::new(0),
            legs,
            panics: PanicThrottle::default(),
            floating_invites: RecentInvites::default(),
            lost_callers: RecentIds::default(),
            trunk_monitor: Mutex::new(trunk_monitor),
        }
    }

    pub(crate) fn calls(&self) -> usize {
        self.calls.load(Ordering::Relaxed)
    }

    pub(crate) fn add_call(&self, project: ProjectId) {
        self.legs.add(project);
        self.calls.fetch_add(1, Ordering::Relaxed);
    }

    pub(crate) fn remove_call(&self, project: ProjectId, now: Instant) {
        self.legs.remove(project, now);
        self.calls.fetch_sub(1, Ordering::Relaxed);
    }

    pub(crate) fn legs(&self) -> &LegAdmission {
        &self.legs
    }

    pub(crate) fn panics(&self) -> &PanicThrottle {
        &self.panics
    }

    /// The INVITEs that this gateway has admitted at floating addresses.
    pub(crate) fn floating_invites(&self) -> &RecentInvites {
        &self.floating_invites
    }

    /// The ids of the unanswered inbound calls of other processes that this gateway has ended.
    pub(crate) fn lost_callers(&self) -> &RecentIds {
        &self.lost_callers
    }

    pub(crate) fn trunk_monitor(&self) -> MutexGuard<'_, TrunkMonitor> {
        lock(&self.trunk_monitor)
    }
}
