//! Counts new calls with an agent against what the media threads can still carry, so that a burst of calls cannot
//! overload the node between two measurements of its load. Also watches the work that protects calls against a crash.

use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Instant;

use tandem_tasks::lock;

use super::backlog::Backlog;

/// The capacity of a node's media threads for new calls. Each measurement of the load sets a limit, and the SIP threads
/// count calls against it. Before the first measurement there is no limit.
#[derive(Debug)]
pub struct Capacity {
    agent_calls: AtomicU64,
    max_agent_calls: AtomicU64,
    expects_agents: AtomicBool,
    backlogs: Mutex<Vec<Arc<Backlog>>>,
}

impl Default for Capacity {
    fn default() -> Self {
        Self {
            agent_calls: AtomicU64::new(0),
            max_agent_calls: AtomicU64::new(u64::MAX),
            expects_agents: AtomicBool::new(false),
            backlogs: Mutex::default(),
        }
    }
}

impl Capacity {
    /// Whether new calls must be refused, also those without an agent.
    #[must_use]
    pub fn is_exhausted(&self) -> bool {
        self.vacancy() == 0
    }

    /// Lets a backlog reject new calls from now on.
    pub fn watch(&self, backlog: Arc<Backlog>) {
        lock(&self.backlogs).push(backlog);
    }

    /// Whether a new call must be rejected, because the records or copies of the present ones are late. That raises a
    /// health check.
    #[must_use]
    pub fn rejects_for_backlog(&self, now: Instant) -> bool {
        lock(&self.backlogs)
            .iter()
            .find(|backlog| backlog.is_behind(now))
            .inspect(|backlog| backlog.report_rejection())
            .is_some()
    }

    /// How many more calls with an agent may begin.
    #[must_use]
    pub fn vacancy(&self) -> u64 {
        self.max_agent_calls
            .load(Ordering::Relaxed)
            .saturating_sub(self.agent_calls())
    }

    /// Counts a call that begins, if it will probably get an agent.
    pub fn add_call(&self, names_agent: bool) {
        if names_agent || self.expects_agents.load(Ordering::Relaxed) {
            self.agent_calls.fetch_add(1, Ordering::Relaxed);
        }
    }

    /// The calls that have been counted since the start.
    #[must_use]
    pub fn agent_calls(&self) -> u64 {
        self.agent_calls.load(Ordering::Relaxed)
    }

    /// Sets the value of [`Self::agent_calls`] at which the capacity is exhausted.
    pub fn set_max_agent_calls(&self, most: u64) {
        self.max_agent_calls.store(most, Ordering::Relaxed);
    }

    /// Sets whether calls count even if their rule names no agent.
    pub fn set_expects_agents(&self, expects_agents: bool) {
        self.expects_agents.store(expects_agents, Ordering::Relaxed);
    }
}
