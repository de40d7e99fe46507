//! Records of a flood, which displace only each other.

use std::cmp::Reverse;

use tandem_model::{CallId, Timestamp};

use super::{CallLog, CallRecord, CallState, lock};

impl CallLog {
    /// Like [`Self::refuse`], but without events.
    pub fn refuse_in_flood(
        &self,
        mut record: CallRecord,
        ended: Timestamp,
        change: impl FnOnce(&mut CallRecord),
    ) {
        record.state = CallState::Ended;
        record.times.ended = Some(ended);
        change(&mut record);
        lock(&self.inner.flood).push(&record);
    }

    /// Like [`Self::end`], for a call that was never confirmed. The record counts among the refused calls.
    pub fn end_in_flood(
        &self,
        id: &CallId,
        ended: Timestamp,
        change: impl FnOnce(&mut CallRecord),
    ) {
        let Some(mut record) = self.shard(id).remove(id) else {
            return;
        };
        self.finish(&mut record, ended, change);
        lock(&self.inner.flood).push(&record);
    }

    /// The latest refused calls, in floods and outside them.
    pub(super) fn latest_refused(&self, limit: usize) -> Vec<CallRecord> {
        let mut records = Vec::new();
        for store in [&self.inner.refused, &self.inner.flood] {
            records.extend(
                lock(store)
                    .latest()
                    .take(limit)
                    .map(|record| record.to_record()),
            );
        }
        records.sort_by_key(|record| Reverse(record.times.started));
        records.truncate(limit);
        records
    }
}
