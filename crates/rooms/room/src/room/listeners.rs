//! The first word of a call: when a ringing call is answered, and when a publisher may begin to speak.
//!
//! LiveKit's agent frameworks hold their greeting until their track has a subscriber. So a subscriber is reported only
//! when somebody can hear the track.
//!
//! A ringing call is answered when it is *heard*, that is, when the room has something for it to hear. A caller with a
//! wait policy needs an *attendant* instead: an agent or a person who publishes audio.

use tandem_model::{ParticipantSid, attribute};

use super::Room;
use crate::participant::Participant;
use crate::track::Track;
use crate::{Notification, PlaybackRate};

impl Room {
    /// Whether the room has something for this participant to hear; `false` if it has left.
    #[must_use]
    pub fn is_heard(&self, participant: &ParticipantSid) -> bool {
        self.position(participant)
            .is_some_and(|index| self.participants[index].is_heard())
    }

    /// Notifies participants that had nothing to hear so far, if the changed one is audible.
    pub(super) fn notify_heard(&mut self, changed: usize) {
        if !self.participants[changed].is_audible() {
            return;
        }
        for (index, participant) in self.participants.iter_mut().enumerate() {
            if index != changed {
                participant.notify_heard(&mut self.outputs);
            }
        }
    }

    /// Notifies the publishers of tracks that have their first listener.
    pub(super) fn notify_subscribed(&mut self) {
        for index in 0..self.participants.len() {
            // Phones have no use for the notification, and large rooms have many of them.
            if !self.participants[index].sees_room() {
                continue;
            }
            for position in 0..self.participants[index].tracks().len() {
                let track = &self.participants[index].tracks()[position];
                if track.has_had_listener
                    || !self
                        .participants
                        .iter()
                        .any(|participant| self.listens_to(participant, track))
                {
                    continue;
                }
                let subscribed = Notification::Subscribed(track.info.id.clone());
                let publisher = &mut self.participants[index];
                publisher.tracks_mut()[position].has_had_listener = true;
                self.outputs.notify(publisher.sid().clone(), subscribed);
            }
        }
    }

    fn listens_to(&self, listener: &Participant, track: &Track) -> bool {
        let sid = listener.sid();
        if listener.profile().permissions.is_hidden {
            return false;
        }
        if listener.sees_room() {
            return listener.is_connected() && track.subscribers.contains(sid);
        }
        // The announcement of a recording replaces the audio of the room.
        if listener
            .profile()
            .attributes
            .contains_key(attribute::ANNOUNCEMENT_PENDING)
            && self.expects_recorder()
        {
            return false;
        }
        track.is_mixed && !track.unheard_by.contains(sid) && listener.is_listening_phone()
    }

    /// Tells phones once which agent they can hear, for the records of their calls.
    pub(super) fn notify_agent(&mut self) {
        let agent = self
            .participants
            .iter()
            .find_map(Participant::audible_agent);
        let Some(name) = agent.map(str::to_owned) else {
            return;
        };
        for participant in &mut self.participants {
            participant.notify_agent(&name, &mut self.outputs);
        }
    }

    /// Tells phones once that the room has audio which they cannot hear.
    pub(super) fn notify_encrypted(&mut self) {
        if !self
            .participants
            .iter()
            .any(Participant::has_encrypted_audio)
        {
            return;
        }
        for participant in &mut self.participants {
            participant.notify_encrypted(&mut self.outputs);
        }
    }

    /// The highest rate at which the other participants play the audio of `speaker`; `None` if it has no listener.
    /// A room that is recorded at a higher `recording_rate`, in Hz, gets the full band. With `None`, its recordings take
    /// the audio as it is.
    #[must_use]
    pub fn playback_rate(
        &self,
        speaker: &ParticipantSid,
        recording_rate: Option<u32>,
    ) -> Option<PlaybackRate> {
        let rate = self
            .participants
            .iter()
            .filter(|one| one.sid() != speaker && one.can_subscribe() && !one.is_recorder())
            .map(PlaybackRate::of)
            .max()?;
        // The recording of a call begins at its answer, which follows the agent's offer.
        let is_recorded = self.expects_recorder()
            || self
                .participants
                .iter()
                .any(Participant::requests_recording);
        if is_recorded && recording_rate.is_some_and(|hertz| rate < PlaybackRate::Limited(hertz)) {
            return Some(PlaybackRate::Full);
        }
        Some(rate)
    }

    /// Whether the speech of a client may still be on its way to a phone: to this one, or to any if `phone` is `None`.
    #[must_use]
    pub fn may_be_playing_to(&self, phone: Option<&ParticipantSid>) -> bool {
        let is_meant = |one: &&Participant| phone.is_none_or(|sid| one.sid() == sid);
        // The client may have left a moment ago, so its former tracks count.
        self.has_had_client_track
            && self
                .participants
                .iter()
                .filter(is_meant)
                .any(Participant::is_listening_phone)
    }
}

/// Callers that wait until an agent or a person attends to them.
impl Room {
    /// Whether the participant is a caller that still waits for an attendant. Such a caller believes that no other
    /// caller hears it.
    #[must_use]
    pub fn is_waiting(&self, participant: &ParticipantSid) -> bool {
        let found = self
            .position(participant)
            .map(|index| &self.participants[index]);
        found.is_some_and(Participant::is_waiting)
    }

    /// Treats a caller like one that has just joined, with the wait policy that its attributes have now. Agents and streams
    /// do not count for it, because they have been withdrawn and are about to leave.
    pub fn restart_wait(&mut self, participant: &ParticipantSid) {
        let Some(index) = self.position(participant) else {
            return;
        };
        let has_person = self.participants.iter().any(|other| {
            other.sid() != participant && !other.is_dependent() && other.is_attendant()
        });
        let caller = &mut self.participants[index];
        caller.restart_wait(&mut self.outputs);
        if has_person {
            caller.notify_heard(&mut self.outputs);
            caller.set_attended(true, &mut self.outputs);
        }
        self.update_mix();
    }

    pub(super) fn has_attendant(&self) -> bool {
        self.participants.iter().any(Participant::is_attendant)
    }

    /// Ends the wait of callers if a new or changed participant attends to them.
    pub(super) fn end_waits(&mut self, changed: usize) {
        let has_waiting = self.participants.iter().any(Participant::is_waiting);
        if has_waiting && self.participants[changed].is_attendant() {
            self.set_attended(true);
        }
    }

    /// Lets callers wait again if their agent or stream has left, because another may take over. A person who leaves has
    /// no such successor.
    pub(super) fn resume_waits(&mut self, left: &Participant) {
        if left.profile().kind.is_bot() && !self.has_attendant() {
            self.set_attended(false);
        }
    }

    fn set_attended(&mut self, is_attended: bool) {
        for caller in &mut self.participants {
            caller.set_attended(is_attended, &mut self.outputs);
        }
    }
}
