//! Recognises an agent that is placing a transfer: it has dialled somebody into the caller's room, or into a second room.
//!
//! A call in a second room is a *consultation*. No request of LiveKit's API links the two rooms, so the link is inferred from
//! the name of the second room, or from the agent's presence in both.

use std::iter::Sum;

use tandem_model::{CallStatus, RoomName, Timestamp, attribute};
use tandem_room::{ParticipantInfo, ParticipantKind};

/// LiveKit's `WarmTransferTask` appends this to the name of the caller's room.
const WARM_TRANSFER_SUFFIX: &str = "-human-agent";

/// Describes the consultations on behalf of one caller.
pub(crate) struct ConsultationQuery {
    /// The caller's room.
    pub(crate) room: RoomName,
    /// The identities of the agents in that room.
    pub(crate) agents: Vec<String>,
    /// The beginning of the caller's own call. Older calls were not placed for it.
    pub(crate) since: Timestamp,
}

/// The rooms that have a callee, and seem to belong to a caller's room.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub(crate) struct ConsultationCount {
    pub(crate) by_name: u32,
    pub(crate) by_agent: u32,
}

impl ConsultationQuery {
    /// `participants` are those of `room`.
    pub(crate) fn new(room: RoomName, participants: &[ParticipantInfo], since: Timestamp) -> Self {
        let agents = participants
            .iter()
            .filter(|participant| participant.kind == ParticipantKind::Agent)
            .map(|agent| agent.identity.to_string())
            .collect();
        Self {
            room,
            agents,
            since,
        }
    }

    /// Whether a callee among these participants cannot speak yet.
    pub(crate) fn is_dialling(&self, participants: &[ParticipantInfo]) -> bool {
        self.callees(participants)
            .any(|status| status != CallStatus::Active)
    }

    /// The room that LiveKit's agents would open. `None` if its name would be too long.
    pub(crate) fn usual_room(&self) -> Option<RoomName> {
        let name =
            RoomName::try_new(&format!("{}{WARM_TRANSFER_SUFFIX}", self.room.as_str())).ok()?;
        Some(name.in_project(self.room.project()))
    }

    /// Judges one room. `participants` is only called for a related room, because it copies much.
    pub(crate) fn count(
        &self,
        room: &RoomName,
        has_identity: impl Fn(&str) -> bool,
        participants: impl FnOnce() -> Vec<ParticipantInfo>,
    ) -> ConsultationCount {
        if *room == self.room || room.project() != self.room.project() {
            return ConsultationCount::default();
        }
        let by_name = is_named_after(room.as_str(), self.room.as_str());
        let by_agent = self.agents.iter().any(|agent| has_identity(agent));
        if !(by_name || by_agent) || !self.has_callee(&participants()) {
            return ConsultationCount::default();
        }
        ConsultationCount {
            by_name: by_name.into(),
            by_agent: by_agent.into(),
        }
    }

    pub(crate) fn has_callee(&self, participants: &[ParticipantInfo]) -> bool {
        self.callees(participants).next().is_some()
    }

    /// The states of the outbound calls that may have been placed for the caller.
    fn callees(&self, participants: &[ParticipantInfo]) -> impl Iterator<Item = CallStatus> {
        participants
            .iter()
            .filter(|call| call.kind == ParticipantKind::Sip && call.joined_at >= self.since)
            .filter(|call| !call.attributes.contains_key(attribute::RULE_ID))
            .filter_map(|call| CallStatus::of(&call.attributes))
            .filter(|status| *status != CallStatus::Hangup)
    }
}

impl ConsultationCount {
    /// An identity in several further rooms proves nothing: some applications give all their agents the same one.
    pub(crate) fn shows_transfer(self) -> bool {
        self.by_name > 0 || self.by_agent == 1
    }
}

impl Sum for ConsultationCount {
    fn sum<I: Iterator<Item = Self>>(counts: I) -> Self {
        counts.fold(Self::default(), |sum, count| Self {
            by_name: sum.by_name.saturating_add(count.by_name),
            by_agent: sum.by_agent.saturating_add(count.by_agent),
        })
    }
}

/// Whether `name` is `base` with a word before or after it. A mere number makes a sibling, as in `desk-2`.
fn is_named_after(name: &str, base: &str) -> bool {
    let suffix = name
        .strip_prefix(base)
        .filter(|rest| !rest.starts_with(char::is_alphanumeric));
    let prefix = name
        .strip_suffix(base)
        .filter(|rest| !rest.ends_with(char::is_alphanumeric));
    suffix
        .or(prefix)
        .is_some_and(|rest| rest.contains(char::is_alphabetic))
}

#[cfg(test)]
mod tests {
    use tandem_model::ParticipantSid;
    use tandem_room::{ClientFeatures, Permissions};

    use super::*;

    const SINCE: u64 = 100;

    fn room(name: &str) -> RoomName {
        RoomName::try_new(name).expect("a valid name")
    }

    fn query() -> ConsultationQuery {
        ConsultationQuery {
            room: room("call-1"),
            agents: vec!["agent-7".to_owned()],
            since: Timestamp { unix_nanos: SINCE },
        }
    }

    fn call(status: CallStatus, unix_nanos: u64) -> ParticipantInfo {
        ParticipantInfo {
            sid: ParticipantSid::from_random(1),
            identity: "colleague".into(),
            name: "".into(),
            metadata: "".into(),
            attributes: [(attribute::CALL_STATUS.into(), status.as_str().into())].into(),
            kind: ParticipantKind::Sip,
            joined_at: Timestamp { unix_nanos },
            version: 0,
            permissions: Permissions::default(),
            client: ClientFeatures::default(),
            tracks: Vec::new(),
        }
    }

    /// Judges rooms with an answered callee, each given by its name and its agent.
    fn shows_transfer(rooms: &[(&str, &str)]) -> bool {
        rooms
            .iter()
            .map(|(name, agent)| {
                query().count(
                    &room(name),
                    |identity| identity == *agent,
                    || vec![call(CallStatus::Active, SINCE)],
                )
            })
            .sum::<ConsultationCount>()
            .shows_transfer()
    }

    #[test]
    fn second_room_is_found_by_its_name() {
        for name in ["call-1-human-agent", "briefing_call-1"] {
            assert!(shows_transfer(&[(name, "other")]), "{name}");
        }
        for name in ["call-1", "call-12-human-agent", "call-1-2", "recall-1"] {
            assert!(!shows_transfer(&[(name, "other")]), "{name}");
        }
    }

    #[test]
    fn second_room_is_found_by_an_identity_that_is_not_common() {
        assert!(shows_transfer(&[("a", "agent-7"), ("b", "agent-8")]));
        assert!(!shows_transfer(&[("a", "agent-7"), ("b", "agent-7")]));
    }

    #[test]
    fn only_a_new_unanswered_callee_is_being_dialled() {
        let mut caller = call(CallStatus::Ringing, SINCE);
        caller
            .attributes
            .insert(attribute::RULE_ID.into(), "SDR_1".into());
        let others = [
            caller,
            call(CallStatus::Ringing, SINCE - 1),
            call(CallStatus::Active, SINCE),
            call(CallStatus::Hangup, SINCE),
        ];

        assert!(query().is_dialling(&[call(CallStatus::Ringing, SINCE)]));
        assert!(!query().is_dialling(&others));
    }
}
