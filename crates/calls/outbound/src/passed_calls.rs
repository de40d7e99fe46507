//! Remembers where calls were passed on to.

use std::sync::Mutex;

use tandem_consensus::NodeId;
use tandem_limits::RecentMap;
use tandem_model::CallId;
use tandem_tasks::lock;

/// The most calls whose next gateway is remembered. It is only needed while they ring.
const MAX_PASSED_CALLS: usize = 65_536;

/// The next gateways of the calls that this one has passed on, to which their settlements must follow.
pub(crate) struct PassedCalls(Mutex<RecentMap<CallId, NodeId>>);

impl Default for PassedCalls {
    fn default() -> Self {
        Self(Mutex::new(RecentMap::new(MAX_PASSED_CALLS)))
    }
}

impl PassedCalls {
    pub(crate) fn note(&self, call: &CallId, node: NodeId) {
        *lock(&self.0).entry(call.clone()) = node;
    }

    pub(crate) fn gateway_of(&self, call: &CallId) -> Option<NodeId> {
        lock(&self.0).get(call).copied()
    }

    pub(crate) fn forget(&self, call: &CallId) {
        lock(&self.0).remove(call);
    }
}
