use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};

use tandem_limits::{Lockout, LockoutPolicy};
use tandem_sip_proto::digest::NonceKeeper;

use crate::auth::Principal;
use crate::trunk_monitor::TrunkMonitor;

/// State of all SIP threads of a gateway.
pub(crate) struct Shared {
    calls: AtomicUsize,
    lockout: Mutex<Lockout>,
    /// Shared, or credentials could be replayed once on each thread.
    nonces: Mutex<NonceKeeper>,
    /// Has a key of this process only. A digest does not cover Contact, so a REGISTER that could be replayed at another
    /// node, or after a restart, would divert the account's calls.
    account_nonces: Mutex<NonceKeeper>,
    /// The first thread sends its requests, and the others only read it.
    trunk_monitor: Mutex<TrunkMonitor>,
}

impl Shared {
    pub(crate) fn new(
        nonces: NonceKeeper,
        trunk_monitor: TrunkMonitor,
        lockout: LockoutPolicy,
    ) -> Self {
        Self {
            calls: AtomicUsize::new(0),
            lockout: Mutex::new(Lockout::new(lockout)),
            nonces: Mutex::new(nonces),
            account_nonces: Mutex::new(NonceKeeper::new(rand::random())),
            trunk_monitor: Mutex::new(trunk_monitor),
        }
    }

    pub(crate) fn calls(&self) -> usize {
        self.calls.load(Ordering::Relaxed)
    }

    pub(crate) fn lockout(&self) -> MutexGuard<'_, Lockout> {
        self.lockout.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn add_call(&self) {
        self.calls.fetch_add(1, Ordering::Relaxed);
    }

    pub(crate) fn remove_call(&self) {
        self.calls.fetch_sub(1, Ordering::Relaxed);
    }

    pub(crate) fn nonces(&self, principal: Principal) -> MutexGuard<'_, NonceKeeper> {
        let nonces = match principal {
            Principal::Trunk => &self.nonces,
            Principal::Account => &self.account_nonces,
        };
        nonces.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn trunk_monitor(&self) -> MutexGuard<'_, TrunkMonitor> {
        self.trunk_monitor
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
    }
}
