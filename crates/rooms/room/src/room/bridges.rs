//! Calls that end together.
//!
//! Calls with the same value of [`attribute::BRIDGE_ID`] form a *bridge*. It has two *parties*, such as a caller and its
//! callee. During a transfer, the referrer and its transfer target count as one party.
//!
//! When a call ends, its gateway takes it out of the bridge, and the room then removes the other party. If that gateway
//! has failed, this may never happen. So each call also names its other party in `attribute::BRIDGED_CALL_ID`, which is
//! saved with the call and survives a take-over or a change of room. A bridge is *broken* while the room lacks that
//! party, and ends after `BRIDGE_TIMEOUT`.

use std::time::{Duration, Instant};

use tandem_model::{Q850Cause, attribute};

use super::Room;
use crate::participant::Participant;
use crate::{Notification, RemovalReason};

/// How long a call waits for the other party of its bridge, in all of its rooms together. The gateway that takes that party over
/// may wait 30 s for a phone to reconnect, and enters the room only then.
pub const BRIDGE_TIMEOUT: Duration = Duration::from_secs(35);
/// How often the wait is written to [`attribute::BRIDGE_WAIT_SECONDS`]. An ordinary take-over is faster.
const WAIT_STEP: Duration = Duration::from_secs(2);
/// How many ended calls a room remembers for their other parties.
const MAX_ENDED_CALLS: usize = 16;

impl Room {
    /// Takes a call out of its bridge after the call has ended outside this room, as during a take-over. Returns
    /// `false` if the request should be repeated: the room has no other call of the bridge, or still has a transfer
    /// target of this call, which may have failed.
    pub fn leave_bridge(&mut self, bridge: &str, call: &str, now: Instant) -> bool {
        let is_ended = |one: &&Participant| one.call_id() == Some(call);
        let has_other_call = self.members_of(bridge).any(|one| !is_ended(&one));
        let is_target = |one: &Participant| one.referrer() == Some(call);
        let has_target = self.members_of(bridge).any(is_target);
        self.note_ended_call(call);
        // Its former gateway may not have left yet.
        let ended = self.members_of(bridge).find(is_ended);
        if let Some(ended) = ended.map(|one| one.sid().clone()) {
            let _ = self.set_attributes(&ended, &[(attribute::BRIDGE_ID, "")]);
        } else {
            self.end_bridge_if_alone(Some(bridge));
        }
        self.handle_timeout(now);
        has_other_call && !has_target
    }

    /// Whether [`Self::handle_timeout`] must run about once a second, because a call waits for its other party.
    #[must_use]
    pub fn has_broken_bridge(&self) -> bool {
        self.participants
            .iter()
            .any(|participant| self.misses_other_party(participant))
    }

    /// Ends the bridges whose other party has ended, or has been missing for [`BRIDGE_TIMEOUT`].
    pub(super) fn end_broken_bridges(&mut self, now: Instant) {
        let mut overdue = Vec::new();
        for index in 0..self.participants.len() {
            if !self.misses_other_party(&self.participants[index]) {
                continue;
            }
            let other_party = self.participants[index].bridged_call();
            let has_ended = other_party.is_some_and(|call| self.has_ended(call));
            let participant = &mut self.participants[index];
            let waited = participant.note_alone(now);
            if has_ended || waited >= BRIDGE_TIMEOUT {
                overdue.extend(participant.bridge().map(str::to_owned));
            } else if waited >= participant.saved_wait().saturating_add(WAIT_STEP) {
                let seconds = waited.as_secs().to_string();
                self.save_attributes(index, &[(attribute::BRIDGE_WAIT_SECONDS, &seconds)]);
            }
        }
        for bridge in overdue {
            self.end_bridge_if_alone(Some(&bridge));
        }
    }

    /// Remembers a call that has left its bridge, in case its other party is between two gateways.
    fn note_ended_call(&mut self, call: &str) {
        if self.ended_calls.len() >= MAX_ENDED_CALLS {
            self.ended_calls.pop_front();
        }
        self.ended_calls.push_back(call.into());
    }

    /// Notes that a call has left its bridge, or has joined another one, as for its next `<Dial>`.
    pub(super) fn note_bridge_change(&mut self, index: usize) {
        let participant = &self.participants[index];
        let Some(call) = participant.call_id().map(str::to_owned) else {
            return;
        };
        if participant.bridge().is_some() {
            self.ended_calls.retain(|ended| **ended != *call);
        } else {
            self.note_ended_call(&call);
        }
    }

    /// The bridge of a callee whose caller is known to have left it. A caller that is only absent may be on its way from
    /// the room's former node, or from a gateway that has failed, and gets [`BRIDGE_TIMEOUT`].
    pub(super) fn deserted_bridge(&self, index: usize) -> Option<String> {
        let callee = &self.participants[index];
        let bridge = callee.bridge()?;
        let caller = callee.bridged_call()?;
        let is_outside =
            |one: &Participant| one.call_id() == Some(caller) && one.bridge() != Some(bridge);
        (self.has_ended(caller) || self.participants.iter().any(is_outside))
            .then(|| bridge.to_owned())
    }

    /// Whether a call has left its bridge and the room. A call that is still in the room may be about to join another
    /// bridge.
    fn has_ended(&self, call: &str) -> bool {
        let mut participants = self.participants.iter();
        self.ended_calls.iter().any(|ended| **ended == *call)
            && !participants.any(|one| one.call_id() == Some(call))
    }

    /// Makes a call that has joined a bridge and its other party name each other in `attribute::BRIDGED_CALL_ID`.
    pub(super) fn pair(&mut self, index: usize) {
        for other in self.other_parties(index) {
            for (one, partner) in [(index, other), (other, index)] {
                let call = self.participants[partner].call_id().map(str::to_owned);
                let call = call.unwrap_or_default();
                self.ended_calls.retain(|ended| **ended != *call);
                self.set_bridged_call(one, &call);
            }
        }
    }

    /// Lets the other party of a call stay without it, because the call is about to leave the room on purpose. If it is
    /// a referrer, that party waits for its transfer target instead.
    pub(super) fn unpair(&mut self, index: usize) {
        let leaving = &self.participants[index];
        let target = self
            .participants
            .iter()
            .find(|one| one.is_referred_by(leaving) && one.bridge() == leaving.bridge())
            .and_then(Participant::call_id)
            .unwrap_or_default()
            .to_owned();
        for other in self.other_parties(index) {
            self.set_bridged_call(other, &target);
        }
    }

    /// Tells the calls that are left alone in a bridge with which cause the peer of the call at `index` has hung up.
    pub(super) fn pass_on_cause(&mut self, index: usize, bridge: &str) {
        let cause = self.participants[index]
            .attribute(attribute::Q850_CAUSE)
            .and_then(|text| Q850Cause::new(text.parse().ok()?));
        let Some(cause) = cause.filter(|_| !self.has_two_parties(bridge)) else {
            return;
        };
        let staying: Vec<_> = self
            .members_of(bridge)
            .map(|one| one.sid().clone())
            .collect();
        for sid in staying {
            self.outputs
                .notify(sid, Notification::OtherPartyCause(cause));
        }
    }

    /// If a bridge has only one party left, removes that party from the room: one call, or a referrer and its transfer
    /// target. A call that outlasts its bridge is only notified.
    pub(super) fn end_bridge_if_alone(&mut self, bridge: Option<&str>) {
        let Some(bridge) = bridge.filter(|bridge| !self.has_two_parties(bridge)) else {
            return;
        };
        for index in 0..self.participants.len() {
            let staying = &self.participants[index];
            if staying.bridge() == Some(bridge) && staying.outlasts_bridge() {
                // Its gateway may have failed, so this is repeated until the call has left the bridge.
                let sid = staying.sid().clone();
                self.outputs.notify(sid, Notification::BridgeEnded);
            }
        }
        // Each removal changes the indexes, so the search starts again.
        while let Some(index) = self.participants.iter().position(|participant| {
            participant.bridge() == Some(bridge) && !participant.outlasts_bridge()
        }) {
            self.remove_at(index, RemovalReason::BridgeEnded);
        }
    }

    fn set_bridged_call(&mut self, index: usize, call: &str) {
        let participant = &mut self.participants[index];
        participant.forget_alone();
        let has_waited = !participant.saved_wait().is_zero();
        if has_waited || participant.bridged_call().unwrap_or_default() != call {
            let changes = [
                (attribute::BRIDGED_CALL_ID, call),
                (attribute::BRIDGE_WAIT_SECONDS, ""),
            ];
            self.save_attributes(index, &changes);
        }
    }

    /// Changes the attributes of a call, and has its gateway save it again.
    pub(super) fn save_attributes(&mut self, index: usize, changes: &[(&str, &str)]) {
        let participant = &mut self.participants[index];
        participant.merge_attributes(changes);
        participant.mark_changed();
        self.revision += 1;
        self.announce_change(index);
    }

    fn misses_other_party(&self, participant: &Participant) -> bool {
        let bridge = participant.bridged_call().and(participant.bridge());
        bridge.is_some_and(|bridge| !self.has_two_parties(bridge))
    }

    /// The indexes of the other calls in the bridge of a call, without its referrer and its transfer target.
    fn other_parties(&self, index: usize) -> Vec<usize> {
        let own = &self.participants[index];
        let Some(bridge) = own.bridge() else {
            return Vec::new();
        };
        let is_other_party = |other: &usize| {
            let one = &self.participants[*other];
            let is_same_party = one.is_referred_by(own) || own.is_referred_by(one);
            *other != index && one.bridge() == Some(bridge) && !is_same_party
        };
        (0..self.participants.len())
            .filter(is_other_party)
            .collect()
    }

    /// A transfer target is not counted beside its referrer.
    fn has_two_parties(&self, bridge: &str) -> bool {
        self.members_of(bridge)
            .filter(|one| {
                !self
                    .members_of(bridge)
                    .any(|other| one.is_referred_by(other))
            })
            .nth(1)
            .is_some()
    }

    fn members_of(&self, bridge: &str) -> impl Iterator<Item = &Participant> {
        self.participants
            .iter()
            .filter(move |participant| participant.bridge() == Some(bridge))
    }
}
