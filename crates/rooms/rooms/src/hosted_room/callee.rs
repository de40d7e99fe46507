//! A callee whose call goes on at another gateway before its answer, because its next trunk is called from there. The room
//! keeps one participant, and only exchanges its leg.

use std::time::Instant;

use tandem_model::{CallStatus, attribute};

use super::HostedRoom;
use crate::{Join, ParticipantHandle};

impl HostedRoom {
    /// Frees the place of a callee for its next gateway, and gives `join` all that the application has set meanwhile. Returns
    /// the generation of the new handle, which is 0 for any other join.
    pub(super) fn continue_callee(&mut self, join: &mut Join) -> u32 {
        if !join.begins_to_dial() {
            return 0;
        }
        let call = join.attributes.get(attribute::CALL_ID);
        let former = self.state.participant(&join.identity).filter(|former| {
            former.attributes.get(attribute::CALL_ID) == call
                && CallStatus::of(&former.attributes) == Some(CallStatus::Dialing)
                && !self.state.is_client(&former.sid)
        });
        let Some(former) = former else {
            return 0;
        };
        if let Some(saved) = self.state.save_participant(&former.sid) {
            join.name = saved.name;
            join.metadata = saved.metadata;
            join.restrictions = saved.restrictions;
        }
        join.attributes
            .retain(|name, _| attribute::describes_phone(name));
        let kept = former.attributes.into_iter();
        join.attributes
            .extend(kept.filter(|(name, _)| !attribute::describes_phone(name)));
        let generation = self
            .generation_by_callee
            .get(&former.sid)
            .map_or(1, |last| last + 1);
        self.update(|room| room.vacate(&former.sid, Instant::now()));
        generation
    }

    /// Whether a handle is that of a callee's former gateway, which must no longer change the participant.
    pub(crate) fn is_superseded(&self, handle: &ParticipantHandle) -> bool {
        let present = self.generation_by_callee.get(&handle.participant);
        present
            .zip(handle.generation)
            .is_some_and(|(present, held)| *present != held)
    }
}
