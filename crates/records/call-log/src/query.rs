//! Criteria for finding calls.

use std::cmp::Reverse;
use std::ops::RangeInclusive;

use tandem_model::{
    DispatchRuleId, PartyNumbers, PhoneNumber, ReasonCode, RoomName, Timestamp, TrunkId, end_status,
};

use crate::{CallDetails, CallRecord, CallState, Direction, Times, VerdictRecord};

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

impl<'a> CallKey<'a> {
    /// The `Call-ID` or the identity.
    pub(crate) fn name(self) -> &'a str {
        match self {
            Self::SipCallId(name) | Self::Participant { identity: name, .. } => name,
        }
    }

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
    /// A part of the calling number. With a leading `+` it is the beginning.
    pub from: String,
    /// A part of the called number.
    pub to: String,
    /// A part of either number.
    pub number: String,
    /// Whether [`Self::from`] and [`Self::to`] are whole numbers. A leading `+` makes no difference then.
    pub has_whole_numbers: bool,
    /// A part of either number or of the room, in lower case. Only letters of ASCII match in any case. With
    /// [`Self::hides_numbers`], all calls with a hidden number match, and the requester must check their masked texts.
    pub text: &'a str,
    /// The [`end_status`] of the call. Live calls never match.
    pub end_status: &'a str,
    /// Whether hidden numbers match no part, so that a search cannot reveal them.
    pub hides_numbers: bool,
    /// The whole `Call-ID`.
    pub sip_call_id: &'a str,
    /// The final status of the INVITE.
    pub statuses: Option<RangeInclusive<u16>>,
    /// The highest mean opinion score of the worse direction. Calls without audio never match.
    pub max_mos: Option<f32>,
    /// The whole name of the agent.
    pub agent: &'a str,
    /// The gateway. Only a database has the calls of several, so [`CallLog`](crate::CallLog) ignores this.
    pub node: Option<u64>,
    /// The id of the trunk, or of one that the call has tried before.
    pub trunk: &'a str,
    /// The id of the dispatch rule, or of one at which the call has continued.
    pub rule: &'a str,
    /// The whole name of the room.
    pub room: &'a str,
    /// Why the call was refused or ended, or one of its notices.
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
    pub(crate) notices: &'a [ReasonCode],
    pub(crate) times: Times,
    pub(crate) sip_call_id: &'a str,
    pub(crate) final_status: Option<u16>,
    pub(crate) mos: Option<f32>,
    pub(crate) details: &'a CallDetails,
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
            notices: &record.notices,
            times: record.times,
            sip_call_id: &record.sip_call_id,
            final_status: record.final_status,
            mos: record.mos(),
            details: &record.details,
        }
    }
}

impl CallSummary<'_> {
    /// Whether a party has this whole number, which has no leading `+`.
    pub(crate) fn has_number(&self, number: &str) -> bool {
        [self.from, self.to]
            .iter()
            .any(|party| party.trim_start_matches('+') == number)
            || self.party_numbers().contains(number)
    }

    fn party_numbers(&self) -> PartyNumbers {
        let details = self.details;
        let (peer, own) = match self.direction {
            Direction::Inbound => (self.from, self.to),
            Direction::Outbound => (self.to, self.from),
        };
        // A carrier writes national numbers as in the country of the line.
        let home = PhoneNumber::new(own).country().or(details.country);
        let mut parties = PartyNumbers::default();
        parties.add(peer, home, details.is_number_hidden);
        parties.add(own, home, false);
        for (number, is_hidden) in details.other_parties.iter() {
            // A rule that hides its caller also hides the numbers that the carrier asserts.
            let is_of_hidden_caller = details.is_number_hidden
                && self.direction == Direction::Inbound
                && !parties.contains(number.trim_start_matches('+'));
            parties.add(number, home, is_hidden || is_of_hidden_caller);
        }
        let transfers = details.transfers.iter().map(|transfer| &*transfer.target);
        let forwards = details
            .route
            .iter()
            .flat_map(|route| &route.answer)
            .map(|(_, value)| &**value)
            .filter(|value| value.starts_with("number:"));
        for text in transfers.chain(forwards).chain([self.room]) {
            parties.add_from_text(text, home);
        }
        parties
    }
}

impl CallRecord {
    /// Everybody whom the call concerns.
    #[must_use]
    pub fn party_numbers(&self) -> PartyNumbers {
        CallSummary::of(self).party_numbers()
    }

    /// Whether a party has this whole number, which has no leading `+`.
    #[must_use]
    pub fn has_party(&self, number: &str) -> bool {
        CallSummary::of(self).has_number(number)
    }
}

impl CallQuery<'_> {
    fn matches(&self, call: &CallSummary<'_>) -> bool {
        let is = |wanted: &str, value: Option<&str>| wanted.is_empty() || value == Some(wanted);
        // A search for a Call-ID that is built from a hidden number would test a guess.
        let sip_call_id =
            (!self.hides_numbers || !call.details.is_number_hidden).then_some(call.sip_call_id);
        (self.states.is_empty() || self.states.contains(&call.state))
            && self
                .since
                .zip(call.times.ended)
                .is_none_or(|(since, ended)| since <= ended)
            && self.until.is_none_or(|until| call.times.started <= until)
            && self
                .direction
                .is_none_or(|direction| direction == call.direction)
            && self.matches_trunk(call)
            && self.matches_rule(call)
            && is(self.room, Some(call.room))
            && is(self.sip_call_id, sip_call_id)
            && is(self.agent, call.details.agent.as_deref())
            && self.matches_outcome(call)
            && self.matches_numbers(call)
            && self.matches_text(call)
    }

    fn matches_rule(&self, call: &CallSummary<'_>) -> bool {
        let is_wanted = |id: Option<&DispatchRuleId>| id.is_some_and(|id| id.as_str() == self.rule);
        let mut hops = call.details.path.iter();
        self.rule.is_empty()
            || is_wanted(call.verdict.and_then(|verdict| verdict.rule.as_ref()))
            || hops.any(|hop| is_wanted(hop.next_rule.as_ref()))
    }

    fn matches_text(&self, call: &CallSummary<'_>) -> bool {
        let has_text = |text: &&str| text.to_ascii_lowercase().contains(self.text);
        self.text.is_empty()
            || (self.hides_numbers && call.details.is_number_hidden)
            || [call.from, call.to, call.room].iter().any(has_text)
    }

    /// At a trunk that the call has left, the status is that of its last attempt there.
    fn matches_trunk(&self, call: &CallSummary<'_>) -> bool {
        let is_wanted = |id: Option<&TrunkId>| id.is_some_and(|id| id.as_str() == self.trunk);
        let last_trunk = call.verdict.and_then(|verdict| verdict.trunk.as_ref());
        let mut attempts = call.details.attempts.iter();
        let status = if self.trunk.is_empty() || is_wanted(last_trunk) {
            call.final_status
        } else if let Some(attempt) = attempts.rfind(|one| is_wanted(one.trunk.as_ref())) {
            attempt.status
        } else {
            return false;
        };
        let mut wanted = self.statuses.iter();
        wanted.all(|wanted| status.is_some_and(|status| wanted.contains(&status)))
    }

    fn matches_outcome(&self, call: &CallSummary<'_>) -> bool {
        let is_poor = |max: f32| call.mos.is_some_and(|mos| mos <= max);
        let has_reason = |wanted| call.reason == Some(wanted) || call.notices.contains(&wanted);
        let status = || {
            end_status(
                call.times.answered.is_some(),
                call.final_status,
                call.reason,
            )
        };
        self.max_mos.is_none_or(is_poor)
            && self.reason.is_none_or(has_reason)
            && (self.end_status.is_empty()
                || (call.state == CallState::Ended && status() == self.end_status))
    }

    fn matches_numbers(&self, call: &CallSummary<'_>) -> bool {
        let is_hidden = |direction| {
            self.hides_numbers && call.details.is_number_hidden && call.direction == direction
        };
        let from = |part: &str| {
            part.is_empty() || (!is_hidden(Direction::Inbound) && has_part(call.from, part))
        };
        let to = |part: &str| {
            part.is_empty() || (!is_hidden(Direction::Outbound) && has_part(call.to, part))
        };
        let is_whole = |number: &str, part: &str| {
            part.is_empty() || number.trim_start_matches('+') == part.trim_start_matches('+')
        };
        from(&self.from)
            && to(&self.to)
            && (from(&self.number) || to(&self.number))
            && (!self.has_whole_numbers
                || (is_whole(call.from, &self.from) && is_whole(call.to, &self.to)))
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
