//! The first word of a call: when a ringing call is answered, and when a publisher may begin to speak.
//!
//! LiveKit's agent frameworks hold their greeting until their track has a subscriber. So a subscriber is reported only
//! when somebody can hear the track.

use tandem_model::{ANNOUNCEMENT_ATTRIBUTE, ParticipantSid, is_listening};

use crate::participant::Participant;
use crate::track::Track;
use crate::{Notification, ParticipantKind, Room, TrackKind};

impl Participant {
    /// Whether a ringing call is answered for this participant. Another phone counts while it rings, or two callers would
    /// wait for each other.
    pub(crate) fn is_audible(&self) -> bool {
        let is_phone = self.profile.kind == ParticipantKind::Sip;
        !self.profile.permissions.is_hidden && (is_phone || self.has_audio_track())
    }

    pub(crate) fn has_audio_track(&self) -> bool {
        self.tracks
            .iter()
            .any(|track| track.info.kind == TrackKind::Audio)
    }

    /// Whether this is a phone that the audio of its room reaches now.
    pub(crate) fn is_listening_phone(&self) -> bool {
        self.profile.kind == ParticipantKind::Sip
            && self.hears_mix
            && is_listening(&self.profile.attributes)
    }

    fn listens_to(&self, track: &Track, room: &Room) -> bool {
        let sid = &self.profile.sid;
        if self.profile.permissions.is_hidden {
            return false;
        }
        if self.sees_room() {
            return self.is_connected && track.subscribers.contains(sid);
        }
        // The announcement of a recording replaces the audio of the room.
        if self.profile.attributes.contains_key(ANNOUNCEMENT_ATTRIBUTE) && room.expects_recorder() {
            return false;
        }
        track.is_mixed && !track.unheard_by.contains(sid) && self.is_listening_phone()
    }

    fn has_encrypted_audio(&self) -> bool {
        let mut infos = self.tracks.iter().map(|track| &track.info);
        infos.any(|info| info.kind == TrackKind::Audio && info.features.encryption != 0)
    }
}

impl Room {
    /// Notifies participants that had nothing to hear so far, if the changed one is audible.
    pub(crate) fn notify_heard(&mut self, changed: usize) {
        if !self.participants[changed].is_audible() {
            return;
        }
        for (index, participant) in self.participants.iter_mut().enumerate() {
            if index == changed || participant.needs_attendant || participant.is_heard {
                continue;
            }
            participant.is_heard = true;
            self.outputs
                .notify(participant.profile.sid.clone(), Notification::Heard);
        }
    }

    /// Notifies the publishers of tracks that have their first listener.
    pub(crate) fn notify_subscribed(&mut self) {
        for index in 0..self.participants.len() {
            // Phones have no use for the notification, and large rooms have many of them.
            if !self.participants[index].sees_room() {
                continue;
            }
            for position in 0..self.participants[index].tracks.len() {
                let track = &self.participants[index].tracks[position];
                if track.has_had_listener
                    || !self
                        .participants
                        .iter()
                        .any(|one| one.listens_to(track, self))
                {
                    continue;
                }
                let subscribed = Notification::Subscribed(track.info.id.clone());
                let publisher = &mut self.participants[index];
                publisher.tracks[position].has_had_listener = true;
                self.outputs
                    .notify(publisher.profile.sid.clone(), subscribed);
            }
        }
    }

    /// Tells phones once that the room has audio which they cannot hear.
    pub(crate) fn notify_encrypted(&mut self) {
        if !self
            .participants
            .iter()
            .any(Participant::has_encrypted_audio)
        {
            return;
        }
        for phone in &mut self.participants {
            if phone.profile.kind == ParticipantKind::Sip && !phone.knows_encryption {
                phone.knows_encryption = true;
                self.outputs
                    .notify(phone.profile.sid.clone(), Notification::EncryptedAudio);
            }
        }
    }

    /// Whether the speech of a client may still be on its way to a phone: to this one, or to any if `phone` is `None`.
    #[must_use]
    pub fn may_be_playing_to(&self, phone: Option<&ParticipantSid>) -> bool {
        let is_meant = |one: &&Participant| phone.is_none_or(|sid| one.profile.sid == *sid);
        // The client may have left a moment ago, so its former tracks count.
        self.has_had_client_track
            && self
                .participants
                .iter()
                .filter(is_meant)
                .any(Participant::is_listening_phone)
    }
}
