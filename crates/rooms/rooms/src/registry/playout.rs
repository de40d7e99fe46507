//! Delays the removal of a phone until it has heard the end of an agent's speech. An agent hangs up as soon as its
//! speech has left it, while the end of that speech is still in the jitter buffer here.

use tandem_model::RoomName;
use tandem_room::UnknownParticipant;
use tandem_rtp_io::MAX_PLAYOUT_DELAY;

use super::{NoSuchRoom, Rooms};
use crate::ChangedCalls;
use crate::join::ParticipantHandle;

impl Rooms {
    /// [`Self::remove_participant`] for API clients. A phone first gets the audio that is on its way to it.
    pub(crate) async fn remove_after_playout(
        &self,
        name: &RoomName,
        identity: &str,
    ) -> Result<ChangedCalls, UnknownParticipant> {
        let calls = self.calls(name, Some(identity)).removed();
        let handle = ParticipantHandle::new(name.clone(), self.participant(name, identity)?.sid);
        let is_playing = self.change(name, |room| {
            room.state().may_be_playing_to(Some(&handle.participant))
        });
        if is_playing != Some(true) {
            return self.remove_participant(name, identity).map(|()| calls);
        }
        after_playout(|| {
            // The call may have ended meanwhile, and another one may have its identity.
            if self.participant_of(&handle).is_some() {
                let _ = self.remove_participant(name, identity);
            }
        })
        .await;
        Ok(calls)
    }

    /// [`Self::delete_room`] for API clients. Phones first get the audio that is on its way to them.
    pub(crate) async fn delete_after_playout(
        &self,
        name: &RoomName,
    ) -> Result<ChangedCalls, NoSuchRoom> {
        let calls = self.calls(name, None).removed();
        let sid = self.room(name).ok_or(NoSuchRoom)?.sid;
        if self.change(name, |room| room.state().may_be_playing_to(None)) != Some(true) {
            return self.delete_room(name).map(|()| calls);
        }
        after_playout(|| {
            // The room may have ended meanwhile, and another one may have its name.
            if self.room(name).is_some_and(|room| room.sid == sid) {
                let _ = self.delete_room(name);
            }
        })
        .await;
        Ok(calls)
    }
}

/// Runs `act` after `MAX_PLAYOUT_DELAY`, or at once if the future is dropped: an agent may exit without waiting for the
/// response, and its call must still end.
async fn after_playout(act: impl FnOnce()) {
    let _action = scopeguard::guard((), |()| act());
    tokio::time::sleep(MAX_PLAYOUT_DELAY).await;
}
