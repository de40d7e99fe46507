//! Criteria for finding calls.

use std::cmp::Reverse;

use tandem_model::{DispatchRuleId, ReasonCode, RoomName, Timestamp, TrunkId};

use crate::{CallRecord, CallState, Direction, Times, VerdictRecord};

/// A criterion for finding one call.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CallKey<'a> {
    /// The `Call-ID` header.
    SipCallId(&'a str),
    /// The call's participant.
    Participant {
        /// The participant's identity.
        identity: &'a str,
        /// The room; `None` stands for any room.
        room: Option<&'a str>,
    },
}

impl CallKey<'_> {
    /// Whether a call with these `Call-ID`s, this identity and this room meets the criterion.
    pub(crate) fn matches<'b>(
        self,
        mut sip_call_ids: impl Iterator<Item = &'b str>,
        identity: &str,
        room: &str,
    ) -> bool {
        match self {
            Self::SipCallId(wanted) => sip_call_ids.any(|id| id == wanted),
            Self::Participant {
                identity: wanted,
                room: of_room,
            } => identity == wanted && of_room.is_none_or(|wanted| room == wanted),
        }
    }
}

/// Which calls to list.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CallFilter {
    /// Live calls.
    Live,
    /// Ended calls.
    Ended,
    /// All calls.
    All,
}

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
pub(crate) struct CallSummary<'a> {
    pub(crate) id: &'a str,
    pub(crate) state: CallState,
    pub(crate) direction: Direction,
    pub(crate) from: &'a str,
    pub(crate) to: &'a str,
    pub(crate) room: &'a str,
    pub(crate) verdict: Option<&'a VerdictRecord>,
    pub(crate) reason: Option<ReasonCode>,
    pub(crate) times: Times,
}

impl<'a> CallSummary<'a> {
    pub(crate) fn of(record: &'a CallRecord) -> Self {
        Self {
            id: record.id.as_str(),
            state: record.state,
            direction: record.direction,
            from: record.parties.from.as_str(),
            to: record.parties.to.as_str(),
            room: record.room.as_ref().map_or("", RoomName::as_str),
            verdict: record.verdict.as_ref(),
            reason: record.reason,
            times: record.times,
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
    pub(crate) fn select<'a, T>(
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

/// A part that begins with `+` must match the beginning of the number. The number itself may lack the `+`, because some
/// providers leave it out.
fn has_part(number: &str, part: &str) -> bool {
    match part.strip_prefix('+') {
        Some(digits) => number.trim_start_matches('+').starts_with(digits),
        None => number.contains(part),
    }
}
