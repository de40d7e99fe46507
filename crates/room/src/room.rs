use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_model::{Attributes, ParticipantSid, RoomConfig, RoomName, RoomSid, Sealed, Timestamp};

use crate::dispatch::AgentHistory;
use crate::output::Outputs;
use crate::participant::Participant;
use crate::{
    Departure, Dispatch, EndReason, Lifecycle, Notification, Output, ParticipantInfo, Profile,
    RemovalReason, RoomInfo, Subject, Timeouts, TrackInfo,
};

/// One instance of a room, from creation to end.
///
/// After every method that changes the room, drain [`Self::poll_output`] until it returns `None`. After
/// [`Output::Ended`] the room must be discarded.
pub struct Room {
    sid: RoomSid,
    name: RoomName,
    created_at: Timestamp,
    metadata: Box<str>,
    /// 0 means no limit.
    max_participants: u32,
    timeouts: Timeouts,
    pub(crate) participants: Vec<Participant>,
    pub(crate) dispatches: Vec<Arc<Dispatch>>,
    pub(crate) agent_history: AgentHistory,
    pub(crate) egress: Option<Sealed>,
    /// The subjects that [`Self::take_new_subjects`] has returned and that still exist.
    /// A subject is the target of a recording, such as the room, a participant or a track.
    pub(crate) known_subjects: BTreeSet<Subject>,
    /// `None` while a participant other than an agent or a recorder is in the room.
    empty_since: Option<Instant>,
    pub(crate) has_been_entered: bool,
    pub(crate) has_had_client_track: bool,
    has_ended: bool,
    /// Whether the room emits lifecycle events, for webhooks.
    pub(crate) is_observed: bool,
    pub(crate) outputs: Outputs,
}

/// Why a participant cannot join.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum JoinError {
    /// The room has `max_participants`: raise the limit or wait until one leaves.
    #[error("the room has its maximum of {most} participants")]
    Full {
        /// The room's `max_participants`.
        most: u32,
    },
    /// The participant may not replace the one that has its identity.
    #[error("the room already has a participant with this identity")]
    IdentityTaken,
}

/// The participant is not in the room.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("participant does not exist")]
pub struct UnknownParticipant;

impl Room {
    /// The name of the built-in room that returns each participant's own media.
    pub const ECHO: &'static str = "echo";

    /// Creates an empty room. `defaults` replaces the timeouts that `config` leaves at 0.
    #[must_use]
    pub fn new(
        sid: RoomSid,
        name: RoomName,
        config: &RoomConfig,
        defaults: Timeouts,
        created_at: Timestamp,
        now: Instant,
    ) -> Self {
        Self {
            sid,
            name,
            created_at,
            metadata: config.metadata.clone(),
            max_participants: config.max_participants,
            timeouts: Timeouts::from_config(config, defaults),
            participants: Vec::new(),
            dispatches: Vec::new(),
            agent_history: AgentHistory::default(),
            egress: config.egress.clone(),
            known_subjects: BTreeSet::new(),
            empty_since: Some(now),
            has_been_entered: false,
            has_had_client_track: false,
            has_ended: false,
            is_observed: false,
            outputs: Outputs::default(),
        }
    }

    /// Adds a participant, and publishes those of its `tracks` that its permissions allow.
    ///
    /// Returns whether the room has something to hear: an audio track, or another phone. If not, [`Notification::Heard`]
    /// follows with the first one. In the room `echo`, every participant is heard, and participants with the same
    /// identity do not replace each other.
    ///
    /// # Errors
    /// [`JoinError::Full`].
    pub fn join(
        &mut self,
        mut profile: Profile,
        tracks: Vec<TrackInfo>,
    ) -> Result<bool, JoinError> {
        let replaced = self
            .position_by_identity(&profile.identity)
            .filter(|_| !self.is_echo());
        // Agents and recorders are dependent: they neither keep the room open nor count towards its maximum.
        let is_dependent = profile.kind.is_dependent();
        let people = self.participants.iter().enumerate();
        let others = people.filter(|(index, one)| !one.is_dependent() && Some(*index) != replaced);
        let most = usize::try_from(self.max_participants).unwrap_or(usize::MAX);
        if most > 0 && !is_dependent && others.count() >= most {
            return Err(JoinError::Full {
                most: self.max_participants,
            });
        }
        if let Some(index) = replaced {
            self.remove_at(index, RemovalReason::DuplicateIdentity);
        }
        // An attendant is an agent or a person that publishes audio, and so can talk to a waiting caller.
        let is_heard = self.is_echo()
            || if profile.has_wait_policy() {
                self.has_attendant()
            } else {
                self.participants.iter().any(Participant::is_audible)
            };
        let index = self.participants.len();
        self.agent_history.note_join(&mut profile);
        self.participants.push(Participant::new(profile, is_heard));
        if !is_dependent {
            self.empty_since = None;
            self.has_been_entered = true;
        }
        self.start_receiving(index);
        self.publish_allowed(index, tracks);
        self.update_mix();
        self.announce_change(index);
        if self.participants[index].is_recorder() {
            self.show_room();
        }
        if !self.participants[index].sees_room() {
            self.set_connected_at(index);
        }
        Ok(is_heard)
    }

    /// Removes a participant that leaves by itself. Does nothing if it is not in the room.
    pub fn leave(&mut self, participant: &ParticipantSid, reason: Departure, now: Instant) {
        if let Some(index) = self.position(participant) {
            let participant = self.take(index);
            self.agent_history
                .note_departure(&participant.profile, reason);
            self.show_left(&participant, reason);
            self.report_left(&participant, reason);
            // Other calls have left their bridge already, or keep it in another room.
            self.end_bridge_if_alone(participant.bridge().filter(|_| reason == Departure::Lost));
            self.handle_timeout(now);
        }
    }

    /// Removes the participant with this identity. In the room `echo`, there may be several.
    ///
    /// # Errors
    /// [`UnknownParticipant`].
    pub fn remove(&mut self, identity: &str, now: Instant) -> Result<(), UnknownParticipant> {
        let mut index = self.position_by_identity(identity);
        if index.is_none() {
            return Err(UnknownParticipant);
        }
        while let Some(found) = index {
            let bridge = self.participants[found].bridge().map(str::to_owned);
            self.remove_at(found, RemovalReason::ParticipantRemoved);
            self.end_bridge_if_alone(bridge.as_deref());
            index = self.position_by_identity(identity);
        }
        self.handle_timeout(now);
        Ok(())
    }

    /// Ends the room and removes all participants.
    pub fn delete(&mut self) {
        self.close(EndReason::Deleted);
    }

    fn close(&mut self, reason: EndReason) {
        self.disconnect_all();
        for participant in std::mem::take(&mut self.participants) {
            self.notify_removed(participant, RemovalReason::RoomDeleted);
        }
        self.end(reason);
    }

    /// Merges attributes into a participant's. An empty value removes the attribute.
    ///
    /// # Errors
    /// [`UnknownParticipant`].
    pub fn set_attributes(
        &mut self,
        participant: &ParticipantSid,
        changes: &[(&str, &str)],
    ) -> Result<(), UnknownParticipant> {
        let index = self.position(participant).ok_or(UnknownParticipant)?;
        let participant = &mut self.participants[index];
        let bridge = participant.bridge().map(str::to_owned);
        let attributes = &mut participant.profile.attributes;
        for (name, value) in changes {
            if value.is_empty() {
                attributes.remove(*name);
            } else if let Some(old) = attributes.get_mut(*name) {
                *old = (*value).into();
            } else {
                attributes.insert((*name).into(), (*value).into());
            }
        }
        participant.version += 1;
        let left = bridge.filter(|bridge| participant.bridge() != Some(bridge));
        self.announce_change(index);
        self.end_bridge_if_alone(left.as_deref());
        Ok(())
    }

    /// Changes the name and the metadata of a participant. Empty texts change nothing.
    ///
    /// # Errors
    /// [`UnknownParticipant`].
    pub fn set_description(
        &mut self,
        participant: &ParticipantSid,
        name: &str,
        metadata: &str,
    ) -> Result<(), UnknownParticipant> {
        let index = self.position(participant).ok_or(UnknownParticipant)?;
        let participant = &mut self.participants[index];
        let profile = &mut participant.profile;
        for (old, new) in [(&mut profile.name, name), (&mut profile.metadata, metadata)] {
            if !new.is_empty() {
                *old = new.into();
            }
        }
        participant.version += 1;
        self.announce_change(index);
        Ok(())
    }

    /// Replaces the metadata of the room.
    pub fn set_metadata(&mut self, metadata: &str) {
        self.metadata = metadata.into();
        self.show_room();
    }

    fn show_room(&mut self) {
        if self.participants.iter().any(Participant::sees_room) {
            self.outputs.push(Output::RoomChanged);
        }
    }

    /// Ends the room if its timeout has passed, and removes the agents and recorders that are left.
    pub fn handle_timeout(&mut self, now: Instant) {
        if self.participants.iter().all(Participant::is_dependent) {
            self.empty_since.get_or_insert(now);
        }
        if self.is_over(now) {
            self.close(EndReason::Idle);
        }
    }

    /// The next instant at which [`Self::handle_timeout`] must run. `None` while a participant is in the room.
    #[must_use]
    pub fn poll_timeout(&self) -> Option<Instant> {
        // A timeout that overflows `Instant` never expires.
        self.empty_since?.checked_add(self.timeout())
    }

    /// The next action to carry out.
    pub fn poll_output(&mut self) -> Option<Output> {
        self.outputs.pop()
    }

    /// Whether the room has ended, or will at the next call of [`Self::handle_timeout`].
    #[must_use]
    pub fn is_over(&self, now: Instant) -> bool {
        self.has_ended || self.poll_timeout().is_some_and(|ends_at| ends_at <= now)
    }

    /// Unique to this instance of the room.
    #[must_use]
    pub fn sid(&self) -> &RoomSid {
        &self.sid
    }

    /// The name of the room.
    #[must_use]
    pub fn name(&self) -> &RoomName {
        &self.name
    }

    /// A snapshot of the room.
    #[must_use]
    pub fn info(&self) -> RoomInfo {
        let count = |count: usize| u32::try_from(count).unwrap_or(u32::MAX);
        let seconds = |time: Duration| u32::try_from(time.as_secs()).unwrap_or(u32::MAX);
        let publishers = self
            .participants
            .iter()
            .filter(|participant| !participant.tracks.is_empty());
        let recorders = self
            .participants
            .iter()
            .filter(|one| one.is_recorder())
            .count();
        RoomInfo {
            sid: self.sid.clone(),
            name: self.name.clone(),
            empty_timeout_s: seconds(self.timeouts.empty),
            departure_timeout_s: seconds(self.timeouts.departure),
            max_participants: self.max_participants,
            created_at: self.created_at,
            metadata: self.metadata.clone(),
            participants: count(self.participants.len() - recorders),
            is_recorded: recorders > 0,
            publishers: count(publishers.count()),
        }
    }

    /// The settings with which another node can create this room again, without agents that must not restart.
    #[must_use]
    pub fn config(&self) -> RoomConfig {
        let info = self.info();
        let repeatable = self
            .dispatches
            .iter()
            .filter(|dispatch| !self.agent_history.has_dialled(&dispatch.id));
        let agents = repeatable.map(|dispatch| &dispatch.agent);
        RoomConfig {
            empty_timeout_s: info.empty_timeout_s,
            departure_timeout_s: info.departure_timeout_s,
            max_participants: info.max_participants,
            metadata: info.metadata,
            agents: agents
                .filter(|agent| agent.restart_policy != Dispatch::RESTART_NEVER)
                .cloned()
                .collect(),
            egress: self.egress.clone(),
            ..RoomConfig::default()
        }
    }

    /// The participants, sorted by the time they joined.
    #[must_use]
    pub fn participants(&self) -> Vec<ParticipantInfo> {
        let mut infos: Vec<_> = self.participants.iter().map(Participant::info).collect();
        infos.sort_by_key(|info| info.joined_at);
        infos
    }

    /// The number of participants.
    #[must_use]
    pub fn participant_count(&self) -> usize {
        self.participants.len()
    }

    /// The participant with this identity.
    #[must_use]
    pub fn participant(&self, identity: &str) -> Option<ParticipantInfo> {
        let index = self.position_by_identity(identity)?;
        Some(self.participants[index].info())
    }

    /// The participant with this id.
    #[must_use]
    pub fn participant_by_sid(&self, participant: &ParticipantSid) -> Option<ParticipantInfo> {
        Some(self.participants[self.position(participant)?].info())
    }

    /// The identity of a participant.
    #[must_use]
    pub fn identity(&self, participant: &ParticipantSid) -> Option<&str> {
        let index = self.position(participant)?;
        Some(&self.participants[index].profile.identity)
    }

    /// Whether one of `identities` is the participant's.
    #[must_use]
    pub fn is_one_of(&self, participant: &ParticipantSid, identities: &[Box<str>]) -> bool {
        self.position(participant)
            .is_some_and(|index| identities.contains(&self.participants[index].profile.identity))
    }

    /// The current attributes of a participant.
    #[must_use]
    pub fn attributes(&self, participant: &ParticipantSid) -> Option<&Attributes> {
        let index = self.position(participant)?;
        Some(&self.participants[index].profile.attributes)
    }

    /// Whether this is the built-in room that returns each caller its own audio.
    #[must_use]
    pub fn is_echo(&self) -> bool {
        self.name.as_str() == Self::ECHO
    }

    pub(crate) fn position(&self, sid: &ParticipantSid) -> Option<usize> {
        let mut participants = self.participants.iter();
        participants.position(|participant| participant.profile.sid == *sid)
    }

    fn position_by_identity(&self, identity: &str) -> Option<usize> {
        let mut participants = self.participants.iter();
        participants.position(|participant| &*participant.profile.identity == identity)
    }

    /// Sends the state of a participant to all clients, or only to itself if it is hidden. Also notifies
    /// the participants that have waited for this change.
    pub(crate) fn announce_change(&mut self, index: usize) {
        self.update_muting(index);
        self.notify_heard(index);
        self.end_waits(index);
        self.notify_encrypted();
        let participant = &self.participants[index];
        let is_hidden = participant.profile.permissions.is_hidden;
        if is_hidden {
            let changed = Notification::Changed(Box::new(participant.info()));
            self.outputs
                .notify(participant.profile.sid.clone(), changed);
        } else if self.participants.iter().any(Participant::sees_room) {
            let info = participant.info();
            self.outputs.push(Output::Changed(Box::new(info)));
        }
        self.notify_subscribed();
    }

    fn show_left(&mut self, participant: &Participant, reason: Departure) {
        let is_hidden = participant.profile.permissions.is_hidden;
        if !is_hidden && self.participants.iter().any(Participant::sees_room) {
            let info = Box::new(participant.info());
            self.outputs.push(Output::Left(info, reason));
        }
    }

    pub(crate) fn remove_at(&mut self, index: usize, reason: RemovalReason) {
        let participant = self.take(index);
        if reason != RemovalReason::DuplicateIdentity {
            self.show_left(&participant, Departure::Removed(reason));
        }
        self.notify_removed(participant, reason);
    }

    fn take(&mut self, index: usize) -> Participant {
        self.stop_receiving(index);
        self.unpublish_all(index);
        let participant = self.participants.swap_remove(index);
        self.resume_waits(&participant);
        self.update_mix();
        if participant.is_recorder() {
            self.show_room();
        }
        participant
    }

    fn notify_removed(&mut self, participant: Participant, reason: RemovalReason) {
        self.report_left(&participant, Departure::Removed(reason));
        let removed = Notification::Removed {
            reason,
            attributes: participant.profile.attributes,
        };
        self.outputs.notify(participant.profile.sid, removed);
    }

    fn timeout(&self) -> Duration {
        if self.has_been_entered {
            self.timeouts.departure
        } else {
            self.timeouts.empty
        }
    }

    fn end(&mut self, reason: EndReason) {
        if !std::mem::replace(&mut self.has_ended, true) {
            self.report(|_| Lifecycle::Finished(reason));
            self.outputs.push(Output::Ended);
        }
    }
}
