//! Tells calls when they need the early media of their callee, or music on hold.
//!
//! A caller gets `EarlyMedia` while a ringing callee sends early media for the caller's bridge, the group of calls that
//! end together. A call gets `Holding` if every other audible participant is a call whose peer has put it on hold.
//! The calls of a bridge get `Accepted` once its callee has passed the screening of a `<Dial>`.

use tandem_model::OtherParty;

use super::Room;
use crate::participant::Participant;

impl Room {
    /// Notifies the calls for which the state of the other calls has changed.
    pub(super) fn notify_other_parties(&mut self) {
        if self.is_echo() {
            return;
        }
        let everybody = self.participants.iter();
        let early: Vec<Box<str>> = everybody
            .clone()
            .filter_map(|one| one.early_media_for().map(Box::from))
            .collect();
        let accepted: Vec<Box<str>> = everybody
            .clone()
            .filter_map(|one| one.accepted_bridge().map(Box::from))
            .collect();
        // Music replaces the whole room, so it is only for a call that has nobody else to hear.
        let mut speakers = everybody
            .clone()
            .filter(|one| one.is_audible() && !one.is_held_by_peer());
        let is_held =
            speakers.nth(1).is_none() && everybody.clone().any(Participant::is_held_by_peer);
        for participant in &mut self.participants {
            let state = if early.iter().any(|id| participant.bridge() == Some(&**id)) {
                OtherParty::EarlyMedia
            } else if is_held && participant.is_audible() && !participant.is_held_by_peer() {
                OtherParty::Holding
            } else if accepted
                .iter()
                .any(|id| participant.bridge() == Some(&**id))
            {
                OtherParty::Accepted
            } else {
                OtherParty::Normal
            };
            participant.set_other_party(state, &mut self.outputs);
        }
    }
}
