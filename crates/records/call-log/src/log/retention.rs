//! Work on all records in a node's memory: restoring them at a start, erasing a phone number, and expiry.

use std::time::Duration;

use tandem_model::Timestamp;

use super::{CallLog, lock};
use crate::CallRecord;

impl CallLog {
    /// Adds a call that an earlier process has ended and stored. It causes no event.
    pub fn recall(&self, record: &CallRecord) {
        self.ended().push(record);
    }

    /// Erases the ended calls from or to a whole number without its leading `+`, and returns them.
    #[must_use]
    pub fn erase(&self, number: &str) -> Vec<CallRecord> {
        self.stores()
            .flat_map(|store| {
                lock(store).erase(|call| self.sees(call.id) && call.has_number(number))
            })
            .collect()
    }

    /// The ids of the calls that [`Self::erase`] would erase.
    #[must_use]
    pub fn ended_with(&self, number: &str) -> Vec<String> {
        self.stores()
            .flat_map(|store| {
                lock(store).ids_with(|call| self.sees(call.id) && call.has_number(number))
            })
            .collect()
    }

    /// The live calls with a party of this whole number, which has no leading `+`.
    #[must_use]
    pub fn live_with(&self, number: &str) -> Vec<CallRecord> {
        let mut calls = Vec::new();
        for shard in &self.inner.live {
            calls.extend(
                lock(shard)
                    .values()
                    .filter(|call| self.sees(call.id.as_str()) && call.has_party(number))
                    .map(|call| CallRecord::clone(call)),
            );
        }
        calls
    }

    /// Drops the records of calls that ended more than `retention` before `now`.
    pub fn expire(&self, now: Timestamp, retention: Duration) {
        let limit = now.saturating_sub(retention);
        for store in self.stores() {
            // The lock is released after each record, so that a SIP thread never waits for the whole sweep.
            while lock(store).pop_ended_before(limit).is_some() {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::tests::record;
    use super::*;

    #[test]
    fn records_expire_by_count_and_age() {
        let log = CallLog::new(0, 300);
        let at = |unix_nanos| Timestamp { unix_nanos };
        (0..400).for_each(|time| log.refuse(record(1), at(time), |_| {}));
        log.begin(record(2));
        assert_eq!(log.list(crate::CallFilter::All, usize::MAX).len(), 301);
        log.expire(at(400), Duration::from_nanos(10));
        assert_eq!(log.list(crate::CallFilter::All, usize::MAX).len(), 11);
        log.expire(at(400), Duration::ZERO);
        log.refuse(record(1), at(401), |_| {});
        assert_eq!(log.list(crate::CallFilter::All, usize::MAX).len(), 2);
    }
}
