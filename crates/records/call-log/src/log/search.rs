//! Finds calls by their properties, a page at a time.

use super::{CallLog, lock};
use crate::query::CallSummary;
use crate::{CallPosition, CallQuery, CallRecord};

impl CallLog {
    /// Up to `limit` live and ended calls before a position, latest first, without those that were refused at once.
    #[must_use]
    pub fn search(
        &self,
        query: &CallQuery<'_>,
        before: Option<CallPosition<'_>>,
        limit: usize,
    ) -> Vec<CallRecord> {
        let mut live = Vec::new();
        for shard in &self.inner.live {
            let shard = lock(shard);
            let calls = shard
                .values()
                .filter(|call| self.sees(call.id.as_str()))
                .map(|call| (CallSummary::of(call), &**call));
            // Selected before cloning, so that at most `limit` records are copied while the shard is locked.
            live.extend(query.select(calls, before, limit).into_iter().cloned());
        }
        // A call that ends meanwhile is in both lists, and its later record counts.
        let ended = self
            .ended()
            .search(|id| self.sees(id), query, before, limit);
        let calls = ended
            .iter()
            .chain(&live)
            .map(|call| (CallSummary::of(call), call));
        query
            .select(calls, before, limit)
            .into_iter()
            .cloned()
            .collect()
    }

    /// Like [`Self::search`], among the calls that were refused at once.
    #[must_use]
    pub fn search_refused(
        &self,
        query: &CallQuery<'_>,
        before: Option<CallPosition<'_>>,
        limit: usize,
    ) -> Vec<CallRecord> {
        let found = [&self.inner.refused, &self.inner.flood]
            .map(|store| lock(store).search(|id| self.sees(id), query, before, limit));
        let calls = found
            .iter()
            .flatten()
            .map(|call| (CallSummary::of(call), call));
        query
            .select(calls, before, limit)
            .into_iter()
            .cloned()
            .collect()
    }
}
