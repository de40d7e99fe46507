//! Tracks whose media is stopped: because they are muted, or because their call is on hold.

use tandem_model::{Hold, ParticipantSid};

use crate::participant::Participant;
use crate::{Output, ParticipantKind, Room};

impl Participant {
    /// Only calls are held. Clients may set any attribute on themselves.
    pub(crate) fn hold(&self) -> Option<Hold> {
        if self.profile.kind != ParticipantKind::Sip {
            return None;
        }
        Hold::of(&self.profile.attributes)
    }
}

impl Room {
    /// Whether nobody receives the media of a caller, neither clients nor phones.
    #[must_use]
    pub fn is_silenced(&self, caller: &ParticipantSid) -> bool {
        let index = self.position(caller);
        index.is_some_and(|index| {
            self.participants[index]
                .tracks
                .iter()
                .all(|track| track.is_stopped)
        })
    }

    /// Stops or resumes the tracks of a participant after a change.
    pub(crate) fn update_muting(&mut self, index: usize) {
        let participant = &mut self.participants[index];
        let hold = participant.hold();
        for track in &mut participant.tracks {
            let is_muted = track.info.is_muted || hold == Some(Hold::ByApplication);
            if track.is_stopped != is_muted {
                track.is_stopped = is_muted;
                let track = track.info.id.clone();
                self.outputs.push(Output::SetMuted { track, is_muted });
            }
            // An agent would take the peer's music for speech, but a person at another phone expects to hear it.
            let is_withheld = hold == Some(Hold::ByPeer);
            if track.is_withheld != is_withheld {
                track.is_withheld = is_withheld;
                let track = track.info.id.clone();
                self.outputs
                    .push(Output::SetWithheld { track, is_withheld });
            }
        }
    }
}
