//! The state machine of a room: joining, leaving, changes of participants, and the end of the room.
//!
//! Agents, streams and recorders are *dependent* participants: a room that has only them counts as empty, and ends
//! after its timeout. A *bridge* is a group of calls that end together (`bridges.rs`). A *dispatch* is a request for an
//! agent. The *observer* receives the room's lifecycle events, for webhooks (`report.rs`). `media.rs` connects the
//! tracks, and `moves.rs` continues a room on another node.

mod abandonment;
mod bridges;
mod conference;
mod listeners;
mod media;
mod moves;
mod other_party;
mod recordings;
mod report;
mod size;
mod subject;

use std::collections::{BTreeSet, VecDeque};

use std::time::{Duration, Instant};

use tandem_model::{
    Attributes, DispatchId, ParticipantSid, RoomConfig, RoomName, RoomSid, Sealed, Timestamp,
    attribute,
};

pub use abandonment::{FAILED_AGENT_TIMEOUT, NO_WORKER_TIMEOUT};
pub use bridges::BRIDGE_TIMEOUT;
pub use media::{MAX_TRACKS, PublishError, SubscribeError, UnknownTrack};
pub use recordings::RecorderState;
pub use size::ParticipantChange;
pub use subject::Subject;

use self::abandonment::Abandonment;
use self::recordings::Recordings;
use crate::arrivals::Arrivals;
use crate::dispatch::Dispatches;
use crate::output::Outputs;
use crate::participant::Participant;
use crate::{
    Departure, Dispatch, EndReason, Halt, Lifecycle, MetadataLimit, Notification, Output,
    ParticipantInfo, ParticipantKind, Profile, Reception, RemovalReason, RoomInfo, RoomSnapshot,
    Timeouts, TooManyDispatches, TrackInfo,
};

/// One instance of a room, from creation to end.
///
/// After every method that changes the room, drain [`Self::poll_output`] until it returns `None`. After
/// [`Output::Ended`] the room must be discarded.
pub struct Room {
    sid: RoomSid,
    name: RoomName,
    created_at: Timestamp,
    /// When this node has opened or adopted the room.
    opened_at: Instant,
    metadata: Box<str>,
    /// 0 means no limit.
    max_participants: u32,
    timeouts: Timeouts,
    participants: Vec<Participant>,
    arrivals: Arrivals,
    dispatches: Dispatches,
    /// Increases with each change that must be saved: see `Room::revision`.
    revision: u64,
    /// The lost instance whose dispatches and jobs this one has inherited.
    predecessor: Option<RoomSid>,
    /// Whether this instance has begun on another node.
    is_adopted: bool,
    /// Whether this instance continues on another node.
    is_handed_over: bool,
    egress: Option<Sealed>,
    /// The subjects that [`Self::take_new_subjects`] has returned and that still exist.
    /// A subject is the target of a recording, such as the room, a participant or a track.
    known_subjects: BTreeSet<Subject>,
    recordings: Recordings,
    /// The last calls that have left their bridges.
    ended_calls: VecDeque<Box<str>>,
    abandonment: Option<Abandonment>,
    /// `None` while a participant other than an agent or a recorder is in the room.
    empty_since: Option<Instant>,
    /// Whether a participant that is not dependent has ever joined.
    has_been_entered: bool,
    has_had_client_track: bool,
    has_ended: bool,
    /// Whether the room emits lifecycle events, for webhooks.
    is_observed: bool,
    outputs: Outputs,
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
    /// The audio of a call would leave the regions that it is bound to: the new participant's, or that of another one.
    #[error(
        "the room has a call that must stay in other regions, or is outside the regions of this call"
    )]
    OutsideResidency,
    /// The participant, or the room that it would open, has more metadata than its project has left.
    #[error(transparent)]
    MetadataLimit(#[from] MetadataLimit),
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
            opened_at: now,
            metadata: config.metadata.clone(),
            max_participants: config.max_participants,
            timeouts: Timeouts::from_config(config, defaults),
            participants: Vec::new(),
            arrivals: Arrivals::default(),
            dispatches: Dispatches::default(),
            revision: 0,
            predecessor: None,
            is_adopted: false,
            is_handed_over: false,
            egress: config.egress.clone(),
            known_subjects: BTreeSet::new(),
            recordings: Recordings::default(),
            ended_calls: VecDeque::new(),
            abandonment: None,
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
        // Agents, streams and recorders are dependent: they neither keep the room open nor count towards its maximum.
        let is_dependent = profile.kind.is_dependent();
        let people = self.participants.iter().enumerate();
        // The participant that is replaced does not count, so a client can join a full room again.
        let others = people.filter(|(index, one)| !one.is_dependent() && Some(*index) != replaced);
        let most = usize::try_from(self.max_participants).unwrap_or(usize::MAX);
        let expected = self
            .expected_people()
            .filter(|one| one.sid != profile.sid)
            .count();
        if most > 0 && !is_dependent && others.count() + expected >= most {
            return Err(JoinError::Full {
                most: self.max_participants,
            });
        }
        if let Some(index) = replaced {
            self.remove_at(index, RemovalReason::DuplicateIdentity);
        }
        let needs_attendant = profile.has_wait_policy();
        // An attendant is an agent or a person that publishes audio, and so can talk to a waiting caller.
        let is_heard = if self.is_echo() {
            true
        } else if needs_attendant {
            self.has_attendant()
        } else {
            self.participants.iter().any(Participant::is_audible)
        };
        let index = self.participants.len();
        self.dispatches.note_join(&mut profile);
        let mut participant = Participant::new(profile, needs_attendant, is_heard);
        if let Some(former) = self.arrivals.arrive(participant.sid()) {
            participant.continue_from(&former);
        }
        self.participants.push(participant);
        self.pass_halts_to_call(index);
        if !is_dependent {
            self.empty_since = None;
            self.has_been_entered = true;
        }
        self.start_receiving(index);
        self.publish_allowed(index, tracks);
        self.update_mix();
        self.announce_change(index);
        self.pair(index);
        self.join_conference(index);
        // `RoomInfo::is_recorded` may have changed.
        if self.participants[index].is_recorder() {
            self.show_room();
        }
        // Only clients connect their media after they have joined.
        if !self.participants[index].sees_room() {
            self.set_connected_at(index);
        }
        Ok(is_heard)
    }

    /// Removes a participant that leaves by itself. Does nothing if it is not in the room.
    ///
    /// While the room has an agent, a caller that leaves with [`Departure::Rejoining`] keeps its place for
    /// [`ARRIVAL_TIMEOUT`](crate::ARRIVAL_TIMEOUT).
    pub fn leave(&mut self, participant: &ParticipantSid, mut reason: Departure, now: Instant) {
        if let Some(index) = self.position(participant) {
            let is_rejoining = reason == Departure::Rejoining;
            if is_rejoining
                && !self.participants[index].sees_room()
                && !self.participants[index].is_dependent()
            {
                if self.dispatches.has_started_job() {
                    return self.await_return(index, now);
                }
                reason = Departure::Left;
            }
            if reason == Departure::Shutdown {
                self.interrupt_recording(participant);
            }
            let participant = self.take(index);
            if !is_rejoining {
                self.leave_conference(&participant);
            }
            self.dispatches
                .note_departure(participant.profile(), reason);
            self.show_left(&participant, reason);
            self.report_left(&participant, reason);
            // Only a lost call ends its bridge here. A call that leaves for another reason has left its bridge already,
            // or keeps it in another room.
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
            let sid = self.participants[found].sid().clone();
            self.stop_recording(&sid);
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
        for missing in self.arrivals.take_all() {
            self.report_missing(&missing, Departure::Removed(RemovalReason::RoomDeleted));
        }
        self.end(reason);
    }

    /// Merges attributes into a participant's. An empty value removes the attribute. A call joins and leaves its bridge
    /// by an attribute, so this may remove the other party of that bridge from the room.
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
        let was_recorded = participant.requests_recording();
        let was_paused = participant.has_halt(Halt::Paused);
        participant.merge_attributes(changes);
        participant.mark_changed();
        if participant.requests_recording() != was_recorded {
            participant.set_halt(Halt::Stopped, false);
        }
        let has_resumed = was_paused && !participant.has_halt(Halt::Paused);
        let has_other_bridge = participant.bridge() != bridge.as_deref();
        let left = bridge.filter(|_| has_other_bridge);
        if left.is_some() {
            participant.forget_alone();
            participant.merge_attributes(&[
                (attribute::BRIDGED_CALL_ID, ""),
                (attribute::BRIDGE_WAIT_SECONDS, ""),
            ]);
        }
        // A callee that has rung in the room joins its bridge with the answer. Its caller may have hung up by then.
        let has_answered = changes.contains(&(attribute::EARLY_MEDIA_FOR, ""));
        if has_other_bridge {
            self.note_bridge_change(index);
        }
        // The call's gateway resumes its own recordings, and does not know those of the room.
        if has_resumed && self.has_paused_recording(index) {
            self.participants[index].set_halt(Halt::Paused, true);
            self.revision += 1;
        }
        self.announce_change(index);
        if has_other_bridge {
            self.pair(index);
        } else if changes.contains(&(attribute::BRIDGED_CALL_ID, "")) {
            self.unpair(index);
        }
        if let Some(bridge) = &left {
            self.pass_on_cause(index, bridge);
        }
        let deserted = has_answered.then(|| self.deserted_bridge(index)).flatten();
        self.end_bridge_if_alone(left.or(deserted).as_deref());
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
        participant.set_description(name, metadata);
        participant.mark_changed();
        self.announce_change(index);
        Ok(())
    }

    /// Replaces the metadata of the room.
    pub fn set_metadata(&mut self, metadata: &str) {
        self.metadata = metadata.into();
        self.revision += 1;
        self.show_room();
    }

    fn show_room(&mut self) {
        if self.participants.iter().any(Participant::sees_room) {
            self.outputs.push(Output::RoomChanged);
        }
    }

    /// Gives up expected participants that are overdue, ends bridges whose other party has been missing for too long,
    /// and notifies a phone whose agent is not coming. Then ends the room if it has been empty for its timeout, and
    /// removes the agents and recorders that are left.
    pub fn handle_timeout(&mut self, now: Instant) {
        self.give_up_overdue(now);
        self.end_broken_bridges(now);
        self.notify_abandoned(now);
        let is_deserted = self.participants.iter().all(Participant::is_dependent);
        if is_deserted && self.expected_people().next().is_none() {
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
            .filter(|participant| !participant.tracks().is_empty());
        let recorders = self
            .participants
            .iter()
            .filter(|participant| participant.is_recorder())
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

    fn config_without_agents(&self) -> RoomConfig {
        let info = self.info();
        RoomConfig {
            empty_timeout_s: info.empty_timeout_s,
            departure_timeout_s: info.departure_timeout_s,
            max_participants: info.max_participants,
            metadata: info.metadata,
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

    /// Whether a participant receives tracks, as a WebRTC client does, and not the mix.
    #[must_use]
    pub fn is_client(&self, participant: &ParticipantSid) -> bool {
        let profile = self
            .position(participant)
            .map(|index| self.participants[index].profile());
        profile.is_some_and(|profile| profile.reception != Reception::Mix)
    }

    /// The identity of a participant.
    #[must_use]
    pub fn identity(&self, participant: &ParticipantSid) -> Option<&str> {
        let index = self.position(participant)?;
        Some(&self.participants[index].profile().identity)
    }

    /// Whether one of `identities` is the participant's.
    #[must_use]
    pub fn is_one_of(&self, participant: &ParticipantSid, identities: &[Box<str>]) -> bool {
        self.position(participant)
            .is_some_and(|index| identities.contains(&self.participants[index].profile().identity))
    }

    /// The current attributes of a participant.
    #[must_use]
    pub fn attributes(&self, participant: &ParticipantSid) -> Option<&Attributes> {
        let index = self.position(participant)?;
        Some(&self.participants[index].profile().attributes)
    }

    /// Whether this is the built-in room that returns each caller its own audio.
    #[must_use]
    pub fn is_echo(&self) -> bool {
        self.name.as_str() == Self::ECHO
    }

    fn position(&self, sid: &ParticipantSid) -> Option<usize> {
        self.participants
            .iter()
            .position(|participant| participant.sid() == sid)
    }

    fn position_by_identity(&self, identity: &str) -> Option<usize> {
        self.participants
            .iter()
            .position(|participant| &*participant.profile().identity == identity)
    }

    /// Sends the state of a participant to all clients, or only to itself if it is hidden. Also notifies
    /// the participants that have waited for this change.
    fn announce_change(&mut self, index: usize) {
        self.participants[index].update_muting(&mut self.outputs);
        self.participants[index].update_roles(&mut self.outputs);
        // Before `notify_heard`, so that the call's record already names the agent when the call is answered.
        self.notify_agent();
        self.notify_heard(index);
        self.end_waits(index);
        self.notify_encrypted();
        self.notify_other_parties();
        let participant = &self.participants[index];
        let is_hidden = participant.profile().permissions.is_hidden;
        if is_hidden {
            let changed = Notification::Changed(Box::new(participant.info()));
            self.outputs.notify(participant.sid().clone(), changed);
        } else if self.participants.iter().any(Participant::follows_changes) {
            let info = participant.info();
            self.outputs.push(Output::Changed(Box::new(info)));
        }
        self.notify_subscribed();
    }

    fn show_left(&mut self, participant: &Participant, reason: Departure) {
        let is_hidden = participant.profile().permissions.is_hidden;
        if !is_hidden && self.participants.iter().any(Participant::sees_room) {
            let info = Box::new(participant.info());
            self.outputs.push(Output::Left(info, reason));
        }
    }

    fn remove_at(&mut self, index: usize, reason: RemovalReason) {
        let participant = self.take(index);
        // The identity stays in the room, so the others only see its new participant.
        if reason != RemovalReason::DuplicateIdentity {
            self.show_left(&participant, Departure::Removed(reason));
            self.leave_conference(&participant);
        }
        self.notify_removed(participant, reason);
    }

    /// Takes a participant out of the room, and disconnects its media. Its departure is not announced yet.
    fn take(&mut self, index: usize) -> Participant {
        self.end_recordings_of(index);
        self.stop_receiving(index);
        self.unpublish_all(index);
        // This changes the order, which is why `participants` sorts by the time of joining.
        let participant = self.participants.swap_remove(index);
        self.resume_waits(&participant);
        self.notify_other_parties();
        self.update_mix();
        if participant.is_recorder() {
            self.show_room();
        }
        participant
    }

    fn notify_removed(&mut self, participant: Participant, reason: RemovalReason) {
        self.report_left(&participant, Departure::Removed(reason));
        let Profile {
            sid, attributes, ..
        } = participant.into_profile();
        self.outputs
            .notify(sid, Notification::Removed { reason, attributes });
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

/// Requests for agents.
impl Room {
    /// Requests an agent.
    ///
    /// # Errors
    /// [`TooManyDispatches`].
    pub fn add_dispatch(&mut self, dispatch: Dispatch) -> Result<(), TooManyDispatches> {
        self.revision += 1;
        self.dispatches.add(dispatch)
    }

    /// Withdraws a request for an agent. Does nothing if the room does not have it.
    pub fn remove_dispatch(&mut self, id: &str) {
        self.revision += 1;
        self.dispatches.remove(id);
    }

    /// Notes that an agent has placed a call. Returns the phones, which now have [`attribute::AGENT_DIALLED`], as all
    /// later phones will. If one of them opens the room again, no automatic agent is requested: it would dial again.
    pub fn mark_dialled(&mut self) -> Vec<ParticipantSid> {
        self.dispatches.mark_dialled();

        let profiles = self.participants.iter().map(Participant::profile);
        let phones: Vec<_> = profiles
            .filter(|profile| profile.kind == ParticipantKind::Sip)
            .map(|profile| profile.sid.clone())
            .collect();
        for phone in &phones {
            self.set_attributes(phone, &[(attribute::AGENT_DIALLED, "true")])
                .expect("the phone is in the room");
        }
        phones
    }

    /// Withdraws all requests for agents, except for `agent_name`. If that agent is new, it is requested with `id`, and
    /// with the metadata and attributes of the room's first agent. Streams are removed, because they have no dispatch
    /// whose end would stop them.
    pub fn replace_agents(
        &mut self,
        agent_name: Option<&str>,
        id: DispatchId,
        created_at: Timestamp,
    ) {
        self.revision += 1;
        self.dispatches.replace_agents(agent_name, id, created_at);
        while let Some(index) = self.participants.iter().position(Participant::is_stream) {
            self.remove_at(index, RemovalReason::ParticipantRemoved);
        }
    }

    /// Whether a dispatch names its agent, or has a job. A job may come from another node before any worker is here.
    #[must_use]
    pub fn names_agent(&self) -> bool {
        self.dispatches.names_agent() || !self.jobs().is_empty()
    }

    /// The room with its participants and dispatches.
    #[must_use]
    pub fn snapshot(&self) -> RoomSnapshot {
        let expected = self.arrivals.expected().cloned().collect();
        self.dispatches
            .snapshot(self.info(), self.participants(), expected)
    }
}
