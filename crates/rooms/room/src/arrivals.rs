//! The places that a room keeps for participants who are about to join again: after the room has moved to this node, or
//! after another gateway has taken over a call.
//!
//! Such a participant is first *expected*. From its join until its media can flow, it is *connecting*. One that has not
//! joined within `ARRIVAL_TIMEOUT` is *overdue*, and the room gives up its place.

use std::time::{Duration, Instant};

use tandem_model::{Attributes, ParticipantSid, attribute};

use crate::{ParticipantInfo, ParticipantKind};

/// How long a room keeps the place of a participant that is on its way from another node. Callers need a round trip,
/// and LiveKit's SDKs wait up to 7 s between two attempts.
pub const ARRIVAL_TIMEOUT: Duration = Duration::from_secs(10);

/// The participants that belong to a room, but are on their way from another node.
#[derive(Default)]
pub(crate) struct Arrivals {
    expected: Vec<Expected>,
    /// The expected participants that have joined, until their media can flow.
    connecting: Vec<ParticipantSid>,
}

struct Expected {
    participant: ParticipantInfo,
    until: Instant,
}

impl Arrivals {
    pub(crate) fn expect(&mut self, participant: ParticipantInfo, now: Instant) {
        let until = now + ARRIVAL_TIMEOUT;
        self.expected.push(Expected { participant, until });
    }

    pub(crate) fn expected(&self) -> impl Iterator<Item = &ParticipantInfo> {
        self.expected.iter().map(|one| &one.participant)
    }

    pub(crate) fn expects(&self, participant: &ParticipantSid) -> bool {
        self.expected().any(|one| one.sid == *participant)
    }

    /// Finds the expected participant that matches a joining one. Callers may share an identity, so their `sip.callID`
    /// must match too.
    pub(crate) fn find(
        &self,
        identity: &str,
        kind: ParticipantKind,
        attributes: &Attributes,
    ) -> Option<&ParticipantInfo> {
        let call = attributes.get(attribute::CALL_ID);
        self.expected()
            .filter(|one| *one.identity == *identity && one.kind == kind)
            .find(|one| {
                kind != ParticipantKind::Sip || one.attributes.get(attribute::CALL_ID) == call
            })
    }

    /// Notes that a participant has joined. Returns its former state if it was expected.
    pub(crate) fn arrive(&mut self, participant: &ParticipantSid) -> Option<ParticipantInfo> {
        let index = self.expected().position(|one| one.sid == *participant)?;
        self.connecting.push(participant.clone());
        Some(self.expected.swap_remove(index).participant)
    }

    /// Whether a participant has arrived, and its media cannot flow yet.
    pub(crate) fn is_connecting(&self, participant: &ParticipantSid) -> bool {
        self.connecting.contains(participant)
    }

    /// Ends the arrival of a participant that has connected, or has left.
    pub(crate) fn finish(&mut self, participant: &ParticipantSid) {
        self.connecting.retain(|other| other != participant);
    }

    pub(crate) fn has_overdue(&self, now: Instant) -> bool {
        self.expected.iter().any(|one| one.until <= now)
    }

    pub(crate) fn take_overdue(&mut self, now: Instant) -> Vec<ParticipantInfo> {
        let overdue = self.expected.extract_if(.., |one| one.until <= now);
        overdue.map(|one| one.participant).collect()
    }

    pub(crate) fn take_all(&mut self) -> Vec<ParticipantInfo> {
        self.expected.drain(..).map(|one| one.participant).collect()
    }
}
