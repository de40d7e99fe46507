//! Records of calls that move between processes.

use tandem_model::CallId;

use super::{CallEvent, CallLog, CallRecord};

impl CallLog {
    /// Adds the record of a call that another process has begun.
    pub fn resume(&self, record: CallRecord) {
        let mut live = self.shard(&record.id);
        self.inner.events.send(CallEvent::Resumed, &record);
        live.insert(record.id.clone(), Box::new(record));
    }

    /// Removes the record of a call that goes on at another node, so that requests for it are forwarded there.
    pub fn hand_over(&self, id: &CallId) {
        if let Some(record) = self.shard(id).remove(id) {
            self.inner.events.send(CallEvent::HandedOver, &record);
        }
    }
}
