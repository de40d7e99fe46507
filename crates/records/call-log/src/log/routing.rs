//! The steps of calls that the routing counts need, and that a change of their records does not show.

use tandem_model::{
    CallId, ObjectKey, ReasonCode, Revision, RoutingEvent, RoutingKey, Timestamp, TrunkId,
};
use tandem_tasks::lock;

use super::CallLog;
use crate::{CallRecord, RoutingCount};

impl CallLog {
    /// Sets the revision of the node's catalog. Call it before any call can be routed by that revision.
    pub fn set_revision(&self, revision: Revision) {
        lock(&self.inner.routing).set_revision(revision);
    }

    /// Like [`Self::begin`], and follows the call for the routing counts. `is_identified` is false only for an inbound call
    /// that has neither a listed address nor a password.
    pub fn begin_counted(&self, record: CallRecord, is_identified: bool) {
        self.count(|counter, sink| counter.begin(&record, is_identified, sink));
        self.begin(record);
    }

    /// Adds a call that is refused at once to the routing counts. `is_identified` is as for [`Self::begin_counted`].
    pub fn count_refusal(&self, record: &CallRecord, reason: ReasonCode, is_identified: bool) {
        self.count(|counter, sink| counter.refuse(record, reason, is_identified, sink));
    }

    /// Counts an outbound call that a trunk has failed before the next one, or that no gateway has taken.
    pub fn count_failed_attempt(
        &self,
        call: &CallId,
        trunk: Option<&TrunkId>,
        revision: Revision,
        reason: ReasonCode,
        now: Timestamp,
    ) {
        if let Some(sink) = self.inner.sink.get() {
            sink.count_routing(RoutingCount {
                project: call.project(),
                time: now,
                key: RoutingKey {
                    is_outbound: true,
                    revision,
                    known_since: Revision::ZERO,
                    event: RoutingEvent::Failed(reason),
                    route: Vec::from_iter(trunk.map(|id| ObjectKey::new(id.as_str()))),
                },
            });
        }
    }

    /// Notes that an inbound call has its ACK, which proves that its source is not forged.
    pub fn confirm_source(&self, id: &CallId, is_identified: bool) {
        if let Some(record) = self.shard(id).get(id) {
            lock(&self.inner.routing).confirm(record, is_identified);
        }
    }

    /// Notes that all workers of a call's agent are full.
    pub fn count_full_workers(&self, id: &CallId) {
        self.count(|counter, sink| counter.count_full_workers(id, sink));
    }

    /// Notes that a call's agent is overdue, or that it has come.
    pub fn set_awaits_agent(&self, id: &CallId, is_waiting: bool) {
        self.count(|counter, sink| counter.set_waiting(id, is_waiting, sink));
    }
}
