//! State of all SIP threads of a gateway.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Mutex, MutexGuard};

use tandem_tasks::lock;

use crate::emergency_ports::EmergencyPorts;
use crate::trunks::monitor::TrunkMonitor;

/// The number of calls of the node, its ports for emergency calls, and its trunk monitor.
pub(crate) struct Shared {
    calls: AtomicUsize,
    emergency_ports: EmergencyPorts,
    /// Probes and registers outbound trunks. The first SIP thread sends these requests, and the other threads only read
    /// the results.
    trunk_monitor: Mutex<TrunkMonitor>,
}

impl Shared {
    pub(crate) fn new(rtp_ports: usize, trunk_monitor: TrunkMonitor) -> Self {
        Self {
            calls: AtomicUsize::new(0),
            emergency_ports: EmergencyPorts::new(rtp_ports),
            trunk_monitor: Mutex::new(trunk_monitor),
        }
    }

    pub(crate) fn calls(&self) -> usize {
        self.calls.load(Ordering::Relaxed)
    }

    pub(crate) fn add_call(&self) {
        self.calls.fetch_add(1, Ordering::Relaxed);
    }

    pub(crate) fn remove_call(&self) {
        self.calls.fetch_sub(1, Ordering::Relaxed);
    }

    pub(crate) fn emergency_ports(&self) -> &EmergencyPorts {
        &self.emergency_ports
    }

    pub(crate) fn trunk_monitor(&self) -> MutexGuard<'_, TrunkMonitor> {
        lock(&self.trunk_monitor)
    }
}
