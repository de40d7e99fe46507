//! Work on all records of a node. The SIP thread takes the same locks, so each is held for one batch only.

use std::collections::HashSet;
use std::time::Duration;

use tandem_model::Timestamp;

use super::{CallLog, lock};
use crate::{CallFilter, CallRecord};

/// The maximum number of ended calls that are copied under one lock.
const BATCH: usize = 256;

impl CallLog {
    /// Every live, ended and refused call once, in no order. Calls that begin meanwhile may be missing.
    pub fn all(&self) -> impl Iterator<Item = CallRecord> {
        let live = self.list(CallFilter::Live, usize::MAX);
        let listed: HashSet<_> = live.iter().map(|record| record.id.clone()).collect();
        let batches = self
            .stores()
            .flat_map(|store| (0..).map_while(move |index| lock(store).batch(index, BATCH)));
        // A call that has ended since the live ones were listed would otherwise appear twice.
        let ended = batches
            .flatten()
            .filter(move |record| !listed.contains(&record.id));
        live.into_iter().chain(ended)
    }

    /// Drops the records of calls that ended more than `retention` before `now`.
    pub fn expire(&self, now: Timestamp, retention: Duration) {
        let nanos = u64::try_from(retention.as_nanos()).unwrap_or(u64::MAX);
        let limit = Timestamp {
            unix_nanos: now.unix_nanos.saturating_sub(nanos),
        };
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
        assert_eq!(log.all().count(), 301);
        log.expire(at(400), Duration::from_nanos(10));
        assert_eq!(log.all().count(), 11);
        log.expire(at(400), Duration::ZERO);
        log.refuse(record(1), at(401), |_| {});
        assert_eq!(log.all().count(), 2);
    }
}
