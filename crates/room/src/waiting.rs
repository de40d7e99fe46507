//! Callers that wait until an agent or a person attends to them.

use tandem_model::{CallStatus, ParticipantSid, WaitPolicy};

use crate::participant::Participant;
use crate::{Notification, ParticipantKind, Profile, Room};

impl Profile {
    /// Whether this is a caller whose rule has a [`WaitPolicy`].
    pub(crate) fn has_wait_policy(&self) -> bool {
        self.kind == ParticipantKind::Sip && matches!(WaitPolicy::of(&self.attributes), Ok(Some(_)))
    }
}

impl Participant {
    /// Whether the participant can talk to waiting callers. Presence is not enough: an agent may join and do nothing,
    /// and a phone is in the room while it rings.
    fn is_attendant(&self) -> bool {
        let profile = &self.profile;
        let status = CallStatus::of(&profile.attributes);
        !self.needs_attendant
            && !profile.permissions.is_hidden
            && self.has_audio_track()
            && (profile.kind != ParticipantKind::Sip || status == Some(CallStatus::Active))
    }
}

impl Room {
    /// Whether the participant is a caller that waits, and so believes that no other caller hears it.
    #[must_use]
    pub fn is_waiting(&self, participant: &ParticipantSid) -> bool {
        let found = self
            .position(participant)
            .map(|index| &self.participants[index]);
        found.is_some_and(|one| one.needs_attendant && !one.is_heard)
    }

    pub(crate) fn has_attendant(&self) -> bool {
        self.participants.iter().any(Participant::is_attendant)
    }

    /// Ends the wait of callers if a new or changed participant attends to them.
    pub(crate) fn end_waits(&mut self, changed: usize) {
        if self.participants[changed].is_attendant() {
            self.set_attended(true, &Notification::Heard);
        }
    }

    /// Lets callers wait again if their agent has left, because another worker may take over. A person who leaves has no
    /// such successor.
    pub(crate) fn resume_waits(&mut self, left: &Participant) {
        if left.profile.kind == ParticipantKind::Agent && !self.has_attendant() {
            self.set_attended(false, &Notification::Unattended);
        }
    }

    fn set_attended(&mut self, is_attended: bool, notification: &Notification) {
        for caller in self
            .participants
            .iter_mut()
            .filter(|one| one.needs_attendant)
        {
            if std::mem::replace(&mut caller.is_heard, is_attended) != is_attended {
                self.outputs
                    .notify(caller.profile.sid.clone(), notification.clone());
            }
        }
    }
}
