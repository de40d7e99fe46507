//! Tracks and the media paths between participants.
//!
//! The mix is the sum of the room's audio tracks, for phones and recorders. Clients receive single tracks. `index` is
//! a participant's place in the room, and `position` a track's place among those of its publisher.

use tandem_model::{ParticipantSid, TrackId};

use super::Room;
use crate::participant::Participant;
use crate::track::Track;
use crate::{
    Audience, Departure, MediaPath, Notification, Output, Permissions, Reception, TrackInfo,
    TrackKind, UnknownParticipant,
};

/// The most tracks of one participant. A client with a camera, a microphone and a shared screen has four.
pub const MAX_TRACKS: usize = 32;

/// Why a track cannot be published.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum PublishError {
    /// The publisher is not in the room.
    #[error("participant does not exist")]
    UnknownParticipant,
    /// The participant's permissions do not allow tracks from this source.
    #[error("participant may not publish this track")]
    NotPermitted,
    /// The participant must unpublish a track first.
    #[error("participant has {MAX_TRACKS} tracks, the maximum")]
    TooManyTracks,
}

/// Why a subscription cannot be changed.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum SubscribeError {
    /// The subscriber is not in the room.
    #[error("participant does not exist")]
    UnknownParticipant,
    /// No other participant publishes the track.
    #[error("track does not exist")]
    UnknownTrack,
    /// The participant's permissions do not allow subscriptions.
    #[error("participant may not subscribe")]
    NotPermitted,
    /// The subscriber is a phone, and the track is not audio.
    #[error("a phone can only subscribe to audio tracks")]
    NotAudio,
}

/// The participant does not publish this track.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("track does not exist")]
pub struct UnknownTrack;

impl Room {
    /// Publishes a track and connects it to its subscribers. The track's id must be unique in the room.
    ///
    /// # Errors
    /// [`PublishError`].
    pub fn publish(
        &mut self,
        publisher: &ParticipantSid,
        track: TrackInfo,
    ) -> Result<(), PublishError> {
        let index = self
            .position(publisher)
            .ok_or(PublishError::UnknownParticipant)?;
        let participant = &mut self.participants[index];
        if !participant.profile().permissions.allow_source(track.source) {
            return Err(PublishError::NotPermitted);
        }
        if participant.tracks().len() >= MAX_TRACKS {
            return Err(PublishError::TooManyTracks);
        }
        participant.mark_changed();
        self.add_track(index, track);
        self.update_mix();
        self.announce_change(index);
        Ok(())
    }

    /// Ends a track of a participant.
    ///
    /// # Errors
    /// [`UnknownTrack`].
    pub fn unpublish(
        &mut self,
        publisher: &ParticipantSid,
        track: &TrackId,
    ) -> Result<(), UnknownTrack> {
        let (index, position) = self.track(publisher, track).ok_or(UnknownTrack)?;
        let participant = &mut self.participants[index];
        participant.mark_changed();
        let track = participant.remove_track(position);
        self.disconnect(index, track);
        self.announce_change(index);
        Ok(())
    }

    /// Mutes or unmutes a track of a participant.
    ///
    /// # Errors
    /// [`UnknownTrack`].
    pub fn set_muted(
        &mut self,
        publisher: &ParticipantSid,
        track: &TrackId,
        is_muted: bool,
    ) -> Result<(), UnknownTrack> {
        let (index, position) = self.track(publisher, track).ok_or(UnknownTrack)?;
        let participant = &mut self.participants[index];
        let info = &mut participant.tracks_mut()[position].info;
        if std::mem::replace(&mut info.is_muted, is_muted) != is_muted {
            participant.mark_changed();
            self.announce_change(index);
        }
        Ok(())
    }

    /// Whether nobody receives the media of a caller, neither clients nor phones.
    #[must_use]
    pub fn is_silenced(&self, caller: &ParticipantSid) -> bool {
        let index = self.position(caller);
        index.is_some_and(|index| {
            self.participants[index]
                .tracks()
                .iter()
                .all(|track| track.is_stopped)
        })
    }

    /// Whether a participant may get the keys of a caller's sensitive input.
    #[must_use]
    pub fn can_receive_call_input(&self, participant: &ParticipantSid) -> bool {
        let index = self.position(participant);
        index.is_some_and(|index| {
            self.participants[index]
                .profile()
                .permissions
                .can_receive_call_input
        })
    }

    /// Subscribes a participant to a track, or ends its subscription. A phone hears each track unless it is unsubscribed.
    ///
    /// # Errors
    /// [`SubscribeError`].
    pub fn set_subscribed(
        &mut self,
        subscriber: &ParticipantSid,
        track: &TrackId,
        is_subscribed: bool,
    ) -> Result<(), SubscribeError> {
        let index = self
            .position(subscriber)
            .ok_or(SubscribeError::UnknownParticipant)?;
        if !self.participants[index].can_subscribe() {
            return Err(SubscribeError::NotPermitted);
        }
        let mut publishers = self.participants.iter().enumerate();
        let found = publishers.find_map(|(publisher, participant)| {
            let position = participant
                .tracks()
                .iter()
                .position(|other| other.info.id == *track)?;
            // In the room `echo`, a participant subscribes only to its own tracks; elsewhere, only to those of others.
            ((publisher == index) == self.is_echo()).then_some((publisher, position))
        });
        let (publisher, position) = found.ok_or(SubscribeError::UnknownTrack)?;
        let is_audio =
            self.participants[publisher].tracks()[position].info.kind == TrackKind::Audio;
        if is_subscribed && !is_audio && !self.participants[index].sees_room() {
            return Err(SubscribeError::NotAudio);
        }
        // A phone has no path for each track, so the track is left out of its mix instead.
        if self.participants[index].hears_mix() {
            self.set_heard_in_mix(subscriber, publisher, position, is_subscribed);
            return Ok(());
        }
        if is_subscribed {
            self.subscribe(index, publisher, position);
            self.notify_subscribed();
            return Ok(());
        }
        let published = &mut self.participants[publisher].tracks_mut()[position];
        published.denied.remove(subscriber);
        if published.subscribers.remove(subscriber) {
            self.outputs.disconnect(MediaPath::TrackToParticipant(
                track.clone(),
                subscriber.clone(),
            ));
        }
        Ok(())
    }

    fn set_heard_in_mix(
        &mut self,
        phone: &ParticipantSid,
        publisher: usize,
        position: usize,
        is_heard: bool,
    ) {
        let track = &mut self.participants[publisher].tracks_mut()[position];
        let has_changed = if is_heard {
            track.unheard_by.remove(phone)
        } else {
            track.unheard_by.insert(phone.clone())
        };
        if has_changed {
            self.outputs.push(Output::SetUnheard {
                track: track.info.id.clone(),
                phone: phone.clone(),
                is_unheard: !is_heard,
            });
            self.notify_subscribed();
        }
    }

    /// Restricts the participants that receive a publisher's tracks: its *audience*. Callers share one mix, so they
    /// hear a track only if all of them may.
    ///
    /// # Errors
    /// [`UnknownParticipant`].
    pub fn set_audience(
        &mut self,
        publisher: &ParticipantSid,
        audience: Audience,
    ) -> Result<(), UnknownParticipant> {
        let index = self.position(publisher).ok_or(UnknownParticipant)?;
        self.participants[index].set_audience(audience);
        for position in 0..self.participants[index].tracks().len() {
            for subscriber in 0..self.participants.len() {
                let track = &self.participants[index].tracks()[position];
                let sid = self.participants[subscriber].sid();
                if track.subscribers.contains(sid) || track.denied.contains(sid) {
                    self.subscribe(subscriber, index, position);
                }
            }
        }
        self.update_mix();
        Ok(())
    }

    /// Connects a track to a participant that wants it, or denies it, as the publisher's audience says.
    fn subscribe(&mut self, subscriber: usize, publisher: usize, position: usize) {
        let profile = self.participants[subscriber].profile();
        let owner = &self.participants[publisher];
        let sid = profile.sid.clone();
        let track = owner.tracks()[position].info.id.clone();
        let is_allowed = owner.audience().allows(profile, &track);
        let path = MediaPath::TrackToParticipant(track.clone(), sid.clone());
        let owner = &mut self.participants[publisher];
        let publisher = owner.sid().clone();
        let Track {
            subscribers,
            denied,
            ..
        } = &mut owner.tracks_mut()[position];
        let has_changed = if is_allowed {
            denied.remove(&sid)
        } else {
            denied.insert(sid.clone())
        };
        if has_changed {
            self.outputs.notify(
                sid.clone(),
                Notification::SubscriptionAllowed {
                    publisher,
                    track,
                    is_allowed,
                },
            );
        }
        if !is_allowed && subscribers.remove(&sid) {
            self.outputs.disconnect(path);
        } else if is_allowed && subscribers.insert(sid) {
            self.outputs.connect(path);
        }
    }

    /// Replaces the permissions of a participant. Tracks that they no longer allow are unpublished.
    ///
    /// # Errors
    /// [`UnknownParticipant`].
    pub fn set_permissions(
        &mut self,
        participant: &ParticipantSid,
        permissions: Permissions,
    ) -> Result<(), UnknownParticipant> {
        let index = self.position(participant).ok_or(UnknownParticipant)?;
        let changed = &mut self.participants[index];
        changed.mark_changed();
        let old = changed.replace_permissions(permissions);
        let forbidden = changed.remove_forbidden_tracks();
        let can_subscribe = changed.can_subscribe();
        for track in forbidden {
            let unpublished = Notification::Unpublished(track.info.id.clone());
            self.disconnect(index, track);
            self.outputs.notify(participant.clone(), unpublished);
        }
        if can_subscribe && !old.can_subscribe {
            self.start_receiving(index);
        } else if !can_subscribe && old.can_subscribe {
            self.stop_receiving(index);
        }
        self.update_mix();
        let changed = &self.participants[index];
        let mut others = self
            .participants
            .iter()
            .filter(|other| other.sid() != participant);
        // Clients must forget a participant that becomes hidden, so it is shown as having left.
        if changed.profile().permissions.is_hidden
            && !old.is_hidden
            && others.any(Participant::sees_room)
        {
            self.outputs
                .push(Output::Left(Box::new(changed.info()), Departure::Left));
        }
        self.announce_change(index);
        Ok(())
    }

    /// Publishes the tracks that a new participant may publish.
    pub(super) fn publish_allowed(&mut self, index: usize, tracks: Vec<TrackInfo>) {
        for track in tracks.into_iter().take(MAX_TRACKS) {
            let permissions = &self.participants[index].profile().permissions;
            if permissions.allow_source(track.source) {
                self.add_track(index, track);
            }
        }
    }

    /// Connects a participant to the mix, or to the existing tracks that it subscribes to automatically.
    pub(super) fn start_receiving(&mut self, index: usize) {
        let is_echo = self.is_echo();
        let receiver = &mut self.participants[index];
        let is_mixed = receiver.profile().reception == Reception::Mix && !is_echo;
        if is_mixed && receiver.can_subscribe() {
            receiver.connect_mix(&mut self.outputs);
            return;
        }
        let receiver = &self.participants[index];
        let mut wanted = Vec::new();
        for (publisher, participant) in self.participants.iter().enumerate() {
            for (position, track) in participant.tracks().iter().enumerate() {
                let publisher_sid = participant.sid();
                if receiver.auto_subscribes(publisher_sid, track.info.kind, is_echo) {
                    wanted.push((publisher, position));
                }
            }
        }
        for (publisher, position) in wanted {
            self.subscribe(index, publisher, position);
        }
    }

    /// Disconnects a participant from everything that it receives.
    pub(super) fn stop_receiving(&mut self, index: usize) {
        let receiver = &mut self.participants[index];
        let sid = receiver.sid().clone();
        receiver.disconnect_mix(&mut self.outputs);
        for track in self
            .participants
            .iter_mut()
            .flat_map(Participant::tracks_mut)
        {
            track.denied.remove(&sid);
            if track.unheard_by.remove(&sid) {
                self.outputs.push(Output::SetUnheard {
                    track: track.info.id.clone(),
                    phone: sid.clone(),
                    is_unheard: false,
                });
            }
            if track.subscribers.remove(&sid) {
                let path = MediaPath::TrackToParticipant(track.info.id.clone(), sid.clone());
                self.outputs.disconnect(path);
            }
        }
    }

    pub(super) fn unpublish_all(&mut self, index: usize) {
        for track in self.participants[index].remove_all_tracks() {
            self.disconnect(index, track);
        }
    }

    /// Disconnects all media. Takes linear time, unlike removing one participant after another.
    pub(super) fn disconnect_all(&mut self) {
        for index in 0..self.participants.len() {
            self.unpublish_all(index);
            self.participants[index].disconnect_mix(&mut self.outputs);
        }
    }

    /// Connects each audio track to the mix if a participant other than its publisher hears the mix, and disconnects
    /// the others.
    pub(super) fn update_mix(&mut self) {
        let listeners = self
            .participants
            .iter()
            .filter(|participant| participant.hears_mix())
            .count();
        for index in 0..self.participants.len() {
            // A participant does not hear itself, so a track without other listeners need not be decoded.
            let has_listener = listeners > usize::from(self.participants[index].hears_mix());
            for position in 0..self.participants[index].tracks().len() {
                let is_mixed = has_listener && self.can_mix(index, position);
                let track = &mut self.participants[index].tracks_mut()[position];
                if std::mem::replace(&mut track.is_mixed, is_mixed) == is_mixed {
                    continue;
                }
                let path = MediaPath::TrackToMix(track.info.id.clone());
                if is_mixed {
                    self.outputs.connect(path)
                } else {
                    self.outputs.disconnect(path)
                }
            }
        }
        self.notify_subscribed();
    }

    /// Whether a track is plain audio that all participants with the mix may hear. Recorders need no permission,
    /// as in LiveKit.
    fn can_mix(&self, publisher: usize, position: usize) -> bool {
        let publisher = &self.participants[publisher];
        let audience = publisher.audience();
        let info = &publisher.tracks()[position].info;
        let mut listeners = self
            .participants
            .iter()
            .filter(|participant| participant.hears_mix() && !participant.is_recorder());
        info.kind == TrackKind::Audio
            && info.features.encryption == 0
            && (*audience == Audience::All
                || listeners.all(|one| audience.allows(one.profile(), &info.id)))
    }

    /// Adds a track and connects it to the participants that subscribe automatically.
    fn add_track(&mut self, index: usize, info: TrackInfo) {
        let kind = info.kind;
        self.has_had_client_track |= self.participants[index].sees_room();
        let position = self.participants[index].add_track(info);
        self.report_published(index, position);
        for subscriber in 0..self.participants.len() {
            let publisher = self.participants[index].sid();
            if self.participants[subscriber].auto_subscribes(publisher, kind, self.is_echo()) {
                self.subscribe(subscriber, index, position);
            }
        }
        self.participants[index].update_muting(&mut self.outputs);
    }

    /// Closes the paths of a track that has been removed from its publisher.
    fn disconnect(&mut self, publisher: usize, track: Track) {
        self.report_unpublished(publisher, &track.info);
        let id = track.info.id;
        if track.is_mixed {
            let path = MediaPath::TrackToMix(id.clone());
            self.outputs.disconnect(path);
        }
        for phone in track.unheard_by {
            self.outputs.push(Output::SetUnheard {
                track: id.clone(),
                phone,
                is_unheard: false,
            });
        }
        for subscriber in track.subscribers {
            let path = MediaPath::TrackToParticipant(id.clone(), subscriber);
            self.outputs.disconnect(path);
        }
    }

    /// The positions of a publisher and its track.
    fn track(&self, publisher: &ParticipantSid, track: &TrackId) -> Option<(usize, usize)> {
        let index = self.position(publisher)?;
        let mut tracks = self.participants[index].tracks().iter();
        let position = tracks.position(|other| other.info.id == *track)?;
        Some((index, position))
    }
}
