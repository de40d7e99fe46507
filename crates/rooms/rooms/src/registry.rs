//! The rooms of this node, by name.
//!
//! A method locks the shard of its room, and works on the `HostedRoom` under that lock. `change` and `change_of` do
//! this for reads as well as for writes. The submodules add the methods for agents, recordings, RPCs and moves. A *leg*
//! is the audio stream of a caller in the media engine.

mod checkpoint;
pub(crate) mod dispatches;
mod metadata;
pub(crate) mod moves;
mod observer;
mod placement;
mod playout;
pub(crate) mod recording;
mod rpc;

use std::collections::HashMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock};
use std::time::{Duration, Instant};

use ahash::RandomState;
use tandem_model::{
    Attributes, JobId, ProjectId, Residency, RoomConfig, RoomName, RoomSid, Timestamp, TrackId,
};
use tandem_room::{
    Audience, Departure, JoinError, MetadataLimit, ParticipantInfo, Permissions, PlaybackRate,
    PublishError, Room, RoomInfo, SubscribeError, Timeouts, TooManyDispatches, TrackInfo,
    UnknownParticipant, UnknownTrack, config_bytes,
};
use tandem_rtp_io::LegId;
use tandem_tasks::lock;

use crate::consultation::{ConsultationCount, ConsultationQuery};
use crate::hosted_room::HostedRoom;
use crate::join::{Join, Joined, ParticipantHandle};
use crate::metadata_budget::MetadataBudget;
use crate::router::MediaRouter;
use crate::{Bridge, ChangedCalls, ChangedRooms, Data, EntryNode, RoomObserver, RoomUpdate};

/// Shards of the registry. Each has its own lock, so that calls in different rooms rarely wait for each other.
const SHARDS: usize = 16;

/// The rooms of this node. A clone is another handle to the same rooms.
#[derive(Clone)]
pub struct Rooms {
    shared: Arc<Shared>,
}

struct Shared {
    shards: [Mutex<Shard>; SHARDS],
    hasher: RandomState,
    next_mix: AtomicU64,
    /// The interface to the media engines. It is unrelated to a bridge of calls.
    bridge: Arc<dyn Bridge>,
    defaults: RoomDefaults,
    budget: Arc<MetadataBudget>,
    /// Rooms whose agents may need to change.
    changed: Arc<ChangedRooms>,
    /// Rooms that may have something new to record.
    with_subjects: Arc<ChangedRooms>,
    opened_or_ended: Arc<ChangedRooms>,
    observer: OnceLock<Arc<dyn RoomObserver>>,
}

#[derive(Default)]
struct Shard {
    rooms_by_name: HashMap<RoomName, Box<HostedRoom>, RandomState>,
    /// Rooms that another node continues. They carry the audio of their participants until those have followed.
    leaving_by_name: HashMap<RoomName, Box<HostedRoom>, RandomState>,
    /// The jobs that have gone to another node with their rooms, until the dispatcher of agent jobs has learned that.
    moved_jobs: HashMap<RoomName, Vec<JobId>, RandomState>,
}

/// Default settings of rooms.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RoomDefaults {
    /// How long a room waits for its first participant. Default: 5 minutes.
    pub empty_timeout: Duration,
    /// How long a room stays after the last participant has left. Default: 20 seconds.
    pub departure_timeout: Duration,
    /// The configured sample rate of recordings in Hz. Default: none, so that a call is recorded at its own rate.
    pub recording_rate: Option<u32>,
}

impl Default for RoomDefaults {
    fn default() -> Self {
        Self {
            empty_timeout: Duration::from_secs(300),
            departure_timeout: Duration::from_secs(20),
            recording_rate: None,
        }
    }
}

/// No room has this name.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("requested room does not exist")]
pub struct NoSuchRoom;

/// Why a room was not changed.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum ChangeError {
    /// This node does not have the room.
    #[error(transparent)]
    NoSuchRoom(#[from] NoSuchRoom),
    /// The room cannot request another agent.
    #[error(transparent)]
    TooManyDispatches(#[from] TooManyDispatches),
    /// The room's project has no space for the change.
    #[error(transparent)]
    MetadataLimit(#[from] MetadataLimit),
}

impl Rooms {
    /// An empty registry.
    #[must_use]
    pub fn new(bridge: Arc<dyn Bridge>, defaults: RoomDefaults) -> Self {
        let shards = std::array::from_fn(|_| Mutex::default());
        let shared = Shared {
            shards,
            hasher: RandomState::new(),
            next_mix: AtomicU64::new(1),
            bridge,
            defaults,
            budget: Arc::default(),
            changed: Arc::default(),
            with_subjects: Arc::default(),
            opened_or_ended: Arc::default(),
            observer: OnceLock::new(),
        };
        Self {
            shared: Arc::new(shared),
        }
    }

    /// Joins a room and creates it if necessary.
    ///
    /// A room created by a call ends when its last participant leaves, unless `room_config` sets a timeout. The
    /// built-in room `echo` returns each caller's own audio and connects nobody; there, participants with the same
    /// identity do not replace each other.
    ///
    /// # Errors
    /// [`JoinError`].
    pub fn join(&self, join: Join) -> Result<Joined, JoinError> {
        self.join_through(join, None)
    }

    /// [`Self::join`] for a participant that may be connected through another node.
    ///
    /// # Errors
    /// [`JoinError`].
    pub fn join_through(
        &self,
        join: Join,
        entry_node: Option<EntryNode>,
    ) -> Result<Joined, JoinError> {
        // One lock covers the creation and the join, so that callers who arrive at once get the same room.
        let mut shard = self.shard(&join.room);
        let room = match shard.rooms_by_name.get_mut(&join.room) {
            Some(room) => {
                self.check_join(&join, false)?;
                room
            }
            None if join.continues_callee() => return Err(JoinError::IdentityTaken),
            None => {
                self.check_join(&join, true)?;
                let room = self.room_for(&join);
                shard.rooms_by_name.entry(join.room.clone()).or_insert(room)
            }
        };
        if let Some(former) = &join.former_room {
            room.inherit(former, join.at);
        }
        room.join(join, entry_node)
    }

    /// The room that its first participant opens.
    fn room_for(&self, join: &Join) -> Box<HostedRoom> {
        if let Some(former) = &join.former_room {
            return self.new_successor(&join.room, former, join.at);
        }
        let unset = RoomConfig::default();
        let config = join.room_config.as_deref().unwrap_or(&unset);
        let timeouts = match join.client {
            Some(_) => self.client_timeouts(),
            None => self.call_timeouts(),
        };
        self.new_room(&join.room, config, Some(join), timeouts, join.at)
    }

    /// Leaves a room. Does nothing if the participant was already removed.
    pub fn leave(&self, handle: &ParticipantHandle) {
        self.depart(handle, Departure::Left);
    }

    /// [`Self::leave`] with the reason that the other participants learn.
    pub fn depart(&self, handle: &ParticipantHandle, reason: Departure) {
        let now = Instant::now();
        self.change_of(handle, |room| room.leave(&handle.participant, reason, now));
    }

    /// Leaves a room but keeps the leg, which has moved to a room of another node.
    pub fn leave_with_leg(&self, handle: &ParticipantHandle) {
        let now = Instant::now();
        self.change_of(handle, |room| {
            room.release_leg(&handle.participant);
            room.leave_with_leg(&handle.participant, now);
        });
    }

    /// Leaves a room after the leg has joined another room of this node. A leg that both rooms mute is never heard between
    /// them.
    pub fn hand_over_leg(&self, old: &ParticipantHandle, new: &ParticipantHandle) {
        let now = Instant::now();
        self.change_of(old, |room| room.leave_with_leg(&old.participant, now));
        self.change(&new.room, |room| room.adopt_leg(&new.participant));
    }

    /// Merges attributes into a participant's. An empty value removes the attribute. Does nothing if the participant
    /// has left.
    pub fn set_attributes(&self, handle: &ParticipantHandle, attributes: &[(&str, &str)]) {
        self.change_of(handle, |room| {
            room.update(|room| room.set_attributes(&handle.participant, attributes))
        });
    }

    /// Changes the name and the metadata of a participant. Empty texts change nothing.
    fn set_description(&self, handle: &ParticipantHandle, name: &str, metadata: &str) {
        self.change_of(handle, |room| {
            room.update(|room| room.set_description(&handle.participant, name, metadata))
        });
    }

    /// Publishes a track of a client. Its media must have been announced to the engine.
    ///
    /// # Errors
    /// [`PublishError`].
    pub fn publish(
        &self,
        handle: &ParticipantHandle,
        track: TrackInfo,
    ) -> Result<(), PublishError> {
        self.change_of(handle, |room| room.publish(&handle.participant, track))
            .unwrap_or(Err(PublishError::UnknownParticipant))
    }

    /// Ends a track of a client. Does nothing if it has already ended.
    pub fn unpublish(&self, handle: &ParticipantHandle, track: &TrackId) {
        self.change_of(handle, |room| room.unpublish(&handle.participant, track));
    }

    /// Mutes or unmutes a track.
    ///
    /// # Errors
    /// [`UnknownTrack`].
    pub fn set_muted(
        &self,
        handle: &ParticipantHandle,
        track: &TrackId,
        is_muted: bool,
    ) -> Result<(), UnknownTrack> {
        self.change_of(handle, |room| {
            room.update(|room| room.set_muted(&handle.participant, track, is_muted))
        })
        .unwrap_or(Err(UnknownTrack))
    }

    /// Subscribes a participant to a track, or ends its subscription.
    ///
    /// # Errors
    /// [`SubscribeError`].
    pub fn set_subscribed(
        &self,
        handle: &ParticipantHandle,
        track: &TrackId,
        is_subscribed: bool,
    ) -> Result<(), SubscribeError> {
        self.change_of(handle, |room| {
            room.update(|room| room.set_subscribed(&handle.participant, track, is_subscribed))
        })
        .unwrap_or(Err(SubscribeError::UnknownParticipant))
    }

    /// Mutes or unmutes a track on behalf of an API client. Does nothing if the track has ended.
    pub fn mute(&self, handle: &ParticipantHandle, track: &TrackId, is_muted: bool) {
        self.change_of(handle, |room| {
            room.mute(&handle.participant, track, is_muted)
        });
    }

    /// Replaces the permissions of a participant. Tracks that they no longer allow are unpublished.
    pub fn set_permissions(&self, handle: &ParticipantHandle, permissions: Permissions) {
        self.change_of(handle, |room| {
            room.set_permissions(&handle.participant, permissions)
        });
    }

    /// Restricts the participants that receive a client's tracks.
    pub fn set_audience(&self, handle: &ParticipantHandle, audience: Audience) {
        self.change_of(handle, |room| {
            room.update(|room| room.set_audience(&handle.participant, audience))
        });
    }

    /// Asks a client to continue in another room.
    pub fn move_client(&self, handle: &ParticipantHandle, destination: RoomInfo) {
        let moved = RoomUpdate::Moved(Arc::new(destination));
        self.change_of(handle, |room| {
            tracing::debug!(room = %room.state().sid(), participant = %handle.participant, "a client is asked to move");
room.show_to(&handle.participant, &moved)
        });
    }

    /// A snapshot of a room on this node.
    #[must_use]
    pub fn room(&self, name: &RoomName) -> Option<RoomInfo> {
        self.change(name, |room| room.state().info())
    }

    /// The regions in which a room of this node, its agents and its recordings may be.
    #[must_use]
    pub fn residency(&self, name: &RoomName) -> Option<Residency> {
        self.change(name, |room| room.residency().clone())
    }

    /// A snapshot of a participant; `None` if it has left.
    #[must_use]
    pub fn participant_of(&self, handle: &ParticipantHandle) -> Option<ParticipantInfo> {
        self.change_of(handle, |room| {
            room.state().participant_by_sid(&handle.participant)
        })?
    }

    /// [`Room::playback_rate`] for the audio of this participant.
    #[must_use]
    pub fn playback_rate(&self, handle: &ParticipantHandle) -> Option<PlaybackRate> {
        let configured = self.shared.defaults.recording_rate;
        self.change_of(handle, |room| {
            let recording_rate = configured.or_else(|| room.egress_rate());
            room.state()
                .playback_rate(&handle.participant, recording_rate)
        })?
    }

    /// Sends a message of an API client to participants of a room. A message whose nonce is known is not sent again.
    pub fn send_as_client(&self, name: &RoomName, data: Data, nonce: &[u8]) {
        self.change(name, |room| {
            if room.register_nonce(nonce) {
                room.send(None, data);
            }
        });
    }

    /// Sends a message of a participant to others in its room.
    /// Returns the number of its receivers.
    pub fn send(&self, from: &ParticipantHandle, data: Data) -> usize {
        let receivers = self.change_of(from, |room| {
            let is_key = data.key.is_some();
            let receivers = room.send(Some(&from.participant), data);
            if is_key {
                room.follow_pauses();
            }
            receivers
        });
        receivers.unwrap_or(0)
    }

    /// Like [`Self::send`], for data that a caller sends to everybody. Returns whether it is delivered: a client has
    /// got it, or the room expects no agent.
    #[must_use]
    pub fn send_to_clients(&self, from: &ParticipantHandle, data: Data) -> bool {
        self.change_of(from, |room| room.send_to_clients(&from.participant, data))
            .unwrap_or(false)
    }

    /// The phone calls in a room, each with the current version of its participant: the one with this identity, or all.
    pub fn calls(&self, name: &RoomName, identity: Option<&str>) -> ChangedCalls {
        self.change(name, |room| room.calls(identity))
            .unwrap_or_default()
    }

    /// [`Room::leave_bridge`]; `false` if this node does not have the room.
    pub(crate) fn leave_bridge(&self, name: &RoomName, bridge: &str, call: &str) -> bool {
        let now = Instant::now();
        self.change(name, |room| {
            room.update(|room| room.leave_bridge(bridge, call, now))
        })
        .unwrap_or(false)
    }

    /// The current attributes of a participant; `None` if it has left.
    #[must_use]
    pub fn attributes(&self, handle: &ParticipantHandle) -> Option<Attributes> {
        self.change_of(handle, |room| {
            room.state().attributes(&handle.participant).cloned()
        })?
    }

    /// Reads the attributes of a participant without copying them, while its room is locked. `None` if it has left.
    pub fn read_attributes<T>(
        &self,
        handle: &ParticipantHandle,
        read: impl FnOnce(&Attributes) -> T,
    ) -> Option<T> {
        self.change_of(handle, |room| {
            room.state().attributes(&handle.participant).map(read)
        })?
    }

    /// Calls `report` with whether the room has something for a participant to hear; `false` if it has left.
    ///
    /// The room is locked meanwhile, so an event that `report` sends keeps its order with the room's own. One that is made
    /// from [`Joined::heard`] could arrive after a newer [`RoomEvent::Heard`](crate::RoomEvent::Heard), and undo it.
    pub fn report_heard(&self, handle: &ParticipantHandle, mut report: impl FnMut(bool)) {
        self.change_of(handle, |room| {
            report(room.state().is_heard(&handle.participant))
        })
        .unwrap_or_else(|| report(false));
    }

    /// Whether this node hosts the room.
    #[must_use]
    pub fn has(&self, name: &RoomName) -> bool {
        let shard = self.shard(name);
        let room = shard.rooms_by_name.get(name);
        // A room whose timeout has passed stays in the map until the next `reap`.
        room.is_some_and(|room| !room.state().is_over(Instant::now()))
    }

    /// Creates a room, or returns the existing one unchanged.
    ///
    /// # Errors
    /// [`MetadataLimit`].
    pub fn create_room(
        &self,
        name: &RoomName,
        config: &RoomConfig,
        at: Timestamp,
    ) -> Result<RoomInfo, MetadataLimit> {
        let mut shard = self.shard(name);
        if let Some(room) = shard.rooms_by_name.get(name) {
            return Ok(room.state().info());
        }
        self.shared
            .budget
            .check(name.project(), config_bytes(config))?;
        let room = self.new_room(name, config, None, self.client_timeouts(), at);
        let info = room.state().info();
        shard.rooms_by_name.insert(name.clone(), room);
        Ok(info)
    }

    /// All rooms, sorted by name. If `names` is not empty, only rooms with these names.
    #[must_use]
    pub fn list_rooms(&self, project: ProjectId, names: &[&str]) -> Vec<RoomInfo> {
        self.find_rooms(|name| {
            name.project() == project && (names.is_empty() || names.contains(&name.as_str()))
        })
    }

    /// Like [`Self::list_rooms`], for the rooms whose names sort after `after`. A room's metadata is copied only when the
    /// iterator reaches it.
    pub(crate) fn rooms_after(
        &self,
        project: ProjectId,
        names: &[String],
        after: Option<&RoomName>,
    ) -> impl Iterator<Item = RoomInfo> + use<'_> {
        let is_wanted = |name: &&RoomName| {
            name.project() == project
                && Some(*name) > after
                && (names.is_empty() || names.iter().any(|wanted| wanted == name.as_str()))
        };
        let mut found = Vec::new();
        for shard in &self.shared.shards {
            found.extend(
                locked(shard)
                    .rooms_by_name
                    .keys()
                    .filter(is_wanted)
                    .cloned(),
            );
        }
        found.sort_unstable();
        let now = Instant::now();
        found.into_iter().filter_map(move |name| {
            let shard = self.shard(&name);
            let room = shard.rooms_by_name.get(&name)?.state();
            (!room.is_over(now)).then(|| room.info())
        })
    }

    /// The number of a project's rooms on this node.
    #[must_use]
    pub fn count_rooms(&self, project: ProjectId) -> usize {
        let count = |shard| {
            locked(shard)
                .rooms_by_name
                .keys()
                .filter(|name| name.project() == project)
                .count()
        };
        self.shared.shards.iter().map(count).sum()
    }

    pub(crate) fn count_consultations(&self, query: &ConsultationQuery) -> ConsultationCount {
        let count = |shard| -> ConsultationCount {
            locked(shard)
                .rooms_by_name
                .iter()
                .map(|(name, room)| {
                    let room = room.state();
                    query.count(
                        name,
                        |identity| room.participant(identity).is_some(),
                        || room.participants(),
                    )
                })
                .sum()
        };
        self.shared.shards.iter().map(count).sum()
    }

    pub(crate) fn find_rooms(&self, is_wanted: impl Fn(&RoomName) -> bool) -> Vec<RoomInfo> {
        let now = Instant::now();
        let mut infos = Vec::new();
        for shard in &self.shared.shards {
            let shard = locked(shard);
            let open = shard
                .rooms_by_name
                .iter()
                .filter(|(_, room)| !room.state().is_over(now));
            infos.extend(
                open.filter(|(name, _)| is_wanted(name))
                    .map(|(_, room)| room.state().info()),
            );
        }
        infos.sort_by(|one, other| one.name.cmp(&other.name));
        infos
    }

    /// Deletes a room and removes all participants.
    ///
    /// # Errors
    /// [`NoSuchRoom`].
    pub fn delete_room(&self, name: &RoomName) -> Result<(), NoSuchRoom> {
        self.change(name, |room| {
            tracing::debug!(room = %room.state().sid(), "a room is deleted");
            room.update(Room::delete);
        })
        .ok_or(NoSuchRoom)
    }

    /// The participants of a room, sorted by the time they joined. Empty if the room does not exist.
    #[must_use]
    pub fn list_participants(&self, name: &RoomName) -> Vec<ParticipantInfo> {
        let shard = self.shard(name);
        let room = shard.rooms_by_name.get(name);
        room.map(|room| room.state().participants())
            .unwrap_or_default()
    }

    /// The participant with this identity.
    ///
    /// # Errors
    /// [`UnknownParticipant`].
    pub fn participant(
        &self,
        name: &RoomName,
        identity: &str,
    ) -> Result<ParticipantInfo, UnknownParticipant> {
        let shard = self.shard(name);
        let room = shard.rooms_by_name.get(name);
        room.and_then(|room| room.state().participant(identity))
            .ok_or(UnknownParticipant)
    }

    /// Removes a participant. If it is a call, its gateway hangs up.
    ///
    /// # Errors
    /// [`UnknownParticipant`].
    pub fn remove_participant(
        &self,
        name: &RoomName,
        identity: &str,
    ) -> Result<(), UnknownParticipant> {
        let now = Instant::now();
        self.change(name, |room| room.update(|room| room.remove(identity, now)))
            .unwrap_or(Err(UnknownParticipant))
    }

    /// Removes rooms whose timeout has passed. Call it about once a second.
    pub fn reap(&self, now: Instant) {
        for shard in &self.shared.shards {
            locked(shard).rooms_by_name.retain(|_, room| {
                room.handle_timeout(now);
                !room.has_ended()
            });
        }
    }

    /// The number of rooms and of participants.
    #[must_use]
    pub fn counts(&self) -> (usize, usize) {
        let counts = self.shared.shards.iter().map(|shard| {
            let shard = locked(shard);
            let people = shard
                .rooms_by_name
                .values()
                .map(|room| room.state().participant_count())
                .sum();
            (shard.rooms_by_name.len(), people)
        });
        counts.fold((0, 0), |sum: (usize, usize), part: (usize, usize)| {
            (sum.0 + part.0, sum.1 + part.1)
        })
    }

    fn new_room(
        &self,
        name: &RoomName,
        config: &RoomConfig,
        first: Option<&Join>,
        defaults: Timeouts,
        at: Timestamp,
    ) -> Box<HostedRoom> {
        let sid = RoomSid::from_random(rand::random());
        tracing::debug!(room = %sid, "a room is opened");
        let state = Room::new(sid, name.clone(), config, defaults, at, Instant::now());
        let mut room = self.host(state, first.and_then(|join| join.leg));
        // The observer comes first, so that it learns of the room's start before any other event.
        self.add_observer(&mut room);
        let none = Attributes::new();
        let attributes = first.map_or(&none, |join| &join.attributes);
        room.update(|room| dispatches::add_configured(room, config, attributes, at));
        room
    }

    fn host(&self, state: Room, first_leg: Option<LegId>) -> Box<HostedRoom> {
        let number = self.shared.next_mix.fetch_add(1, Ordering::Relaxed);
        let router = MediaRouter::new(&self.shared.bridge, state.name(), number, first_leg);
        let charge = self.shared.budget.charge(state.name().project());
        Box::new(HostedRoom::new(
            state,
            router,
            charge,
            Arc::clone(&self.shared.changed),
            Arc::clone(&self.shared.with_subjects),
            Arc::clone(&self.shared.opened_or_ended),
        ))
    }

    fn add_observer(&self, room: &mut HostedRoom) {
        if let Some(observer) = self.observer_of(room.state().name()) {
            room.observe(Arc::clone(observer));
        }
    }

    /// The timeouts of a room that a client creates.
    fn client_timeouts(&self) -> Timeouts {
        let defaults = self.shared.defaults;
        Timeouts {
            empty: defaults.empty_timeout,
            departure: defaults.departure_timeout,
        }
    }

    /// A room created by a call ends with its last participant.
    fn call_timeouts(&self) -> Timeouts {
        Timeouts {
            empty: self.shared.defaults.empty_timeout,
            departure: Duration::ZERO,
        }
    }

    /// Changes a room, and discards it if that has ended it. `None` if the room does not exist.
    fn change<T>(&self, name: &RoomName, change: impl FnOnce(&mut HostedRoom) -> T) -> Option<T> {
        self.shard(name).change(name, change)
    }

    /// [`Self::change`] for the room of a participant, which may be one that is leaving this node.
    fn change_of<T>(
        &self,
        handle: &ParticipantHandle,
        change: impl FnOnce(&mut HostedRoom) -> T,
    ) -> Option<T> {
        let mut shard = self.shard(&handle.room);
        let change = |room: &mut HostedRoom| (!room.is_superseded(handle)).then(|| change(room));
        match shard.leaving_room_of(handle) {
            Some(room) => change(room),
            None => shard.change(&handle.room, change).flatten(),
        }
    }

    fn shard(&self, name: &RoomName) -> MutexGuard<'_, Shard> {
        let hash = self.shared.hasher.hash_one(name);
        let index = usize::try_from(hash % SHARDS as u64).expect("a remainder below 16 fits");
        locked(&self.shared.shards[index])
    }
}

impl Shard {
    fn change<T>(
        &mut self,
        name: &RoomName,
        change: impl FnOnce(&mut HostedRoom) -> T,
    ) -> Option<T> {
        let room = self.rooms_by_name.get_mut(name)?;
        let result = change(room);
        if room.has_ended() {
            self.rooms_by_name.remove(name);
        }
        Some(result)
    }

    fn leaving_room_of(&mut self, handle: &ParticipantHandle) -> Option<&mut HostedRoom> {
        let room = self.leaving_by_name.get_mut(&handle.room)?;
        room.state().identity(&handle.participant)?;
        Some(room)
    }
}

/// Ignores poisoning: every change leaves the rooms consistent, so a panic elsewhere must not make them inaccessible.
fn locked(shard: &Mutex<Shard>) -> MutexGuard<'_, Shard> {
    lock(shard)
}

#[cfg(test)]
mod tests;
