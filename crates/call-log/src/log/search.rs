//! Finds calls by their properties, a page at a time.

use std::cmp::Reverse;

use tandem_model::{DispatchRuleId, ReasonCode, RoomName, Timestamp, TrunkId};

use super::ended_calls::EndedCalls;
use super::{CallLog, CallRecord, CallState, Direction, Times, VerdictRecord, lock};

/// Selects the calls that have all of these values. `None` and empty values match every call.
#[derive(Clone, Default)]
pub struct CallQuery<'a> {
    /// Any of these states.
    pub states: &'a [CallState],
    /// The side that began the call.
    pub direction: Option<Direction>,
    /// A part of the calling number.
    pub from: String,
    /// A part of the called number.
    pub to: String,
    /// The id of the trunk.
    pub trunk: &'a str,
    /// The id of the dispatch rule.
    pub rule: &'a str,
    /// The whole name of the room.
    pub room: &'a str,
    /// Why the call was refused or ended.
    pub reason: Option<ReasonCode>,
    /// Omits calls that ended earlier.
    pub since: Option<Timestamp>,
    /// Omits calls that started later.
    pub until: Option<Timestamp>,
}

/// The start and the id of a call. Neither changes, so they order the calls of all nodes across pages.
pub type CallPosition<'a> = (Timestamp, &'a str);

/// The searchable part of a record. It borrows, because the SIP thread may wait for the lock during a search.
pub(super) struct CallSummary<'a> {
    pub(super) id: &'a str,
    pub(super) state: CallState,
    pub(super) direction: Direction,
    pub(super) from: &'a str,
    pub(super) to: &'a str,
    pub(super) room: &'a str,
    pub(super) verdict: Option<&'a VerdictRecord>,
    pub(super) reason: Option<ReasonCode>,
    pub(super) times: Times,
}

impl CallRecord {
    fn summary(&self) -> CallSummary<'_> {
        CallSummary {
            id: self.id.as_str(),
            state: self.state,
            direction: self.direction,
            from: self.parties.from.as_str(),
            to: self.parties.to.as_str(),
            room: self.room.as_ref().map_or("", RoomName::as_str),
            verdict: self.verdict.as_ref(),
            reason: self.reason,
            times: self.times,
        }
    }
}

impl CallQuery<'_> {
    fn matches(&self, call: &CallSummary<'_>) -> bool {
        let is = |wanted: &str, value: Option<&str>| wanted.is_empty() || value == Some(wanted);
        let trunk = call.verdict.and_then(|verdict| verdict.trunk.as_ref());
        let rule = call.verdict.and_then(|verdict| verdict.rule.as_ref());
        (self.states.is_empty() || self.states.contains(&call.state))
            && self
                .since
                .zip(call.times.ended)
                .is_none_or(|(since, ended)| since <= ended)
            && self.until.is_none_or(|until| call.times.started <= until)
            && self
                .direction
                .is_none_or(|direction| direction == call.direction)
            && (self.reason.is_none() || self.reason == call.reason)
            && is(self.trunk, trunk.map(TrunkId::as_str))
            && is(self.rule, rule.map(DispatchRuleId::as_str))
            && is(self.room, Some(call.room))
            && has_part(call.from, &self.from)
            && has_part(call.to, &self.to)
    }

    /// The latest `limit` matching calls before a position, latest first.
    fn select<'a, T>(
        &self,
        calls: impl Iterator<Item = (CallSummary<'a>, T)>,
        before: Option<CallPosition<'_>>,
        limit: usize,
    ) -> Vec<T> {
        let mut found: Vec<_> = calls
            .filter(|(summary, _)| self.matches(summary))
            .map(|(summary, call)| ((summary.times.started, summary.id), call))
            .filter(|(position, _)| before.is_none_or(|before| *position < before))
            .collect();
        // Stable, so that of two records of a call the first one stays.
        found.sort_by_key(|(position, _)| Reverse(*position));
        found.dedup_by_key(|(position, _)| *position);
        found
            .into_iter()
            .take(limit)
            .map(|(_, call)| call)
            .collect()
    }
}

/// A part with `+` is the beginning of the number, which some providers send without its `+`.
fn has_part(number: &str, part: &str) -> bool {
    match part.strip_prefix('+') {
        Some(digits) => number.trim_start_matches('+').starts_with(digits),
        None => number.contains(part),
    }
}

impl EndedCalls {
    fn search(
        &self,
        query: &CallQuery<'_>,
        before: Option<CallPosition<'_>>,
        limit: usize,
    ) -> Vec<CallRecord> {
        let calls = self.latest().map(|call| (call.summary(), call));
        query
            .select(calls, before, limit)
            .into_iter()
            .map(|call| call.to_record())
            .collect()
    }
}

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
            let calls = shard.values().map(|call| (call.summary(), &**call));
            live.extend(query.select(calls, before, limit).into_iter().cloned());
        }
        // A call that ends meanwhile is in both lists, and its later record counts.
        let ended = self.ended().search(query, before, limit);
        let calls = ended.iter().chain(&live).map(|call| (call.summary(), call));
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
            .map(|store| lock(store).search(query, before, limit));
        let calls = found.iter().flatten().map(|call| (call.summary(), call));
        query
            .select(calls, before, limit)
            .into_iter()
            .cloned()
            .collect()
    }
}
