//! One room of this node, with its connections to the outside.
//!
//! A change of the state machine `Room` goes through `HostedRoom::update`, which then carries out its outputs. Media
//! paths go to the `MediaRouter`, and events go to the *sink* of each participant: the callback of its call or session.
//!
//! A *leg* is the audio stream of a caller or a stream in the media engine. An *entry node* is another node through
//! which a participant is connected. The *residency* is the set of regions that the room's audio must not leave.

mod callee;
mod moves;
mod recording;

use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;
use std::time::Instant;

use tandem_model::{
    Attributes, CallId, InvalidId, ParticipantSid, ReasonCode, Residency, Timestamp, TrackId,
    attribute,
};
use tandem_room::{
    ClientFeatures, Departure, JoinError, Notification, Output, ParticipantInfo, ParticipantKind,
    Permissions, Profile, PublishError, Publishing, Reception, RecordingRequest, Restrictions,
    Room, Subject, TrackFeatures, TrackInfo, TrackKind, TrackSource,
};
use tokio::sync::watch;
use tracing::debug;
use tracing::field::{DisplayValue, display};

use crate::instance::Instance;
use crate::metadata_budget::MetadataCharge;
use crate::recorders::{RecorderSink, Recorders};
use crate::recordings::FormerRecordings;
use crate::router::{IdMap, MediaRouter};
use crate::{
    ChangedCall, ChangedCalls, ChangedRooms, Data, EntryNode, Join, Joined, ParticipantHandle,
    ParticipantSink, Replaces, RoomEvent, RoomObserver, RoomUpdate,
};

pub(crate) use moves::{Gathering, MovingRoom};

/// A room of this node. Carries out what its state machine decides.
pub(crate) struct HostedRoom {
    state: Room,
    router: MediaRouter,
    /// `None` in the default project.
    charge: Option<MetadataCharge>,
    sink_by_participant: IdMap<ParticipantSid, Arc<dyn ParticipantSink>>,
    /// Names the trunk that has admitted each caller: see `Replaces::SameOrigin`.
    origin_by_caller: IdMap<ParticipantSid, Box<str>>,
    /// Has no entry for participants that are connected to this node.
    entry_node_by_participant: IdMap<ParticipantSid, EntryNode>,
    /// How often each callee has changed its gateway. Has no entry for one that has not.
    generation_by_callee: IdMap<ParticipantSid, u32>,
    /// The regions that every participant so far allows. It never widens, because agents and recordings remember.
    residency: Residency,
    /// Receivers of messages that are not participants, by the identity that they use.
    listeners: IdMap<Box<str>, Arc<dyn ParticipantSink>>,
    /// The nonces of recent messages of API clients, so that a repeated request is not delivered twice.
    nonces: VecDeque<Box<[u8]>>,
    has_ended: bool,
    /// Rooms whose agents may need to change.
    changed: Arc<ChangedRooms>,
    observer: Option<Arc<dyn RoomObserver>>,
    /// Rooms that may have something new to record.
    with_subjects: Arc<ChangedRooms>,
    opened_or_ended: Arc<ChangedRooms>,
    /// `None` while there is no recorder.
    recorders: Option<Recorders>,
    /// Signals each change of the room. `None` until the first `watch`.
    watchers: Option<watch::Sender<()>>,
    recordings: FormerRecordings,
    /// Counts the callers that have yet to follow. `None` unless the room has come from another node.
    gathering: Option<Gathering>,
}

/// How many messages of API clients are remembered.
const MAX_NONCES: usize = 100;

impl HostedRoom {
    pub(crate) fn new(
        state: Room,
        router: MediaRouter,
        charge: Option<MetadataCharge>,
        changed: Arc<ChangedRooms>,
        with_subjects: Arc<ChangedRooms>,
        opened_or_ended: Arc<ChangedRooms>,
    ) -> Self {
        opened_or_ended.add(state.name(), false);
        Self {
            state,
            router,
            charge,
            sink_by_participant: IdMap::default(),
            origin_by_caller: IdMap::default(),
            entry_node_by_participant: IdMap::default(),
            generation_by_callee: IdMap::default(),
            residency: Residency::ANYWHERE,
            listeners: IdMap::default(),
            nonces: VecDeque::new(),
            has_ended: false,
            changed,
            observer: None,
            with_subjects,
            opened_or_ended,
            recorders: None,
            watchers: None,
            recordings: FormerRecordings::default(),
            gathering: None,
        }
    }

    pub(crate) fn observe(&mut self, observer: Arc<dyn RoomObserver>) {
        self.observer = Some(observer);
        self.update(Room::observe);
    }

    pub(crate) fn state(&self) -> &Room {
        &self.state
    }

    pub(crate) fn residency(&self) -> &Residency {
        &self.residency
    }

    /// `None` once the room's timeout has passed.
    pub(crate) fn instance(&self) -> Option<Instance> {
        if self.state.is_over(Instant::now()) {
            return None;
        }
        let info = self.state.info();
        let entry_nodes = self.entry_node_by_participant.values().map(EntryNode::id);
        Some(Instance {
            created_at: info.created_at,
            residency: self.residency.clone(),
            entry_nodes: BTreeSet::from_iter(entry_nodes).into_iter().collect(),
            participants: info.participants,
            max_participants: info.max_participants,
        })
    }

    pub(crate) fn change_entry_node(
        &mut self,
        participant: &ParticipantSid,
        entry_node: EntryNode,
    ) -> Result<(), JoinError> {
        if !self.residency.allows(entry_node.region()) {
            return Err(JoinError::OutsideResidency);
        }
        if let Some(current) = self.entry_node_by_participant.get_mut(participant) {
            *current = entry_node;
        }
        Ok(())
    }

    /// The residency of the room with a new participant. Everybody hears everybody, so it must allow the nodes of all.
    /// The cluster has checked this node before it sent the participant here.
    fn residency_with(
        &self,
        other: &Residency,
        entry_node: Option<&EntryNode>,
    ) -> Option<Residency> {
        let common = self.residency.intersection(other)?;
        let mut nodes = self.entry_node_by_participant.values().chain(entry_node);
        let is_kept = !common.is_restricted() || nodes.all(|node| common.allows(node.region()));
        is_kept.then_some(common)
    }

    /// Takes a result of [`Self::residency_with`], and tells the participants if it is narrower.
    fn bind(&mut self, residency: Residency) {
        if residency == self.residency {
            return;
        }
        self.residency = residency;
        for sink in self.sink_by_participant.values() {
            sink.room_bound(&self.residency);
        }
    }

    pub(crate) fn watch(&mut self) -> watch::Receiver<()> {
        self.watchers.get_or_insert_default().subscribe()
    }

    /// Whether the room must be discarded.
    pub(crate) fn has_ended(&self) -> bool {
        self.has_ended
    }

    fn is_identity_taken(&self, join: &Join) -> bool {
        // In the echo room, participants with the same identity do not replace each other.
        if join.replaces == Replaces::Anybody || self.state.is_echo() {
            return false;
        }
        let Some(other) = self.state.participant(&join.identity) else {
            return join.continues_callee();
        };
        let call = join.attributes.get(attribute::CALL_ID).map_or("", |id| id);
        let has_same_origin = matches!(&join.replaces, Replaces::SameOrigin(origin) if self.origin_by_caller.get(&other.sid) == Some(origin));
        other.is_replaced_by(call) && !has_same_origin
    }

    pub(crate) fn join(
        &mut self,
        mut join: Join,
        entry_node: Option<EntryNode>,
    ) -> Result<Joined, JoinError> {
        if self.is_identity_taken(&join) {
            let call = join.leg.and(call_of(&join.attributes));
            debug!(room = %self.state.sid(), call, "a participant is refused: its identity is taken");
            return Err(JoinError::IdentityTaken);
        }
        let Some(residency) = self.residency_with(&join.residency, entry_node.as_ref()) else {
            let call = join.leg.and(call_of(&join.attributes));
            debug!(room = %self.state.sid(), call, "a participant is refused: audio would leave its regions");
            return Err(JoinError::OutsideResidency);
        };
        let generation = self.continue_callee(&mut join);
        let sid = self
            .state
            .expected_sid(&join.identity, join.kind, &join.attributes)
            // Another node has chosen this sid. It is used only if the id of the caller's track, which is derived from
            // it and is longer, is still valid.
            .filter(|sid| caller_track(sid, "").is_ok())
            .map_or_else(|| ParticipantSid::from_random(rand::random()), Clone::clone);
        let mut track = caller_track(&sid, &join.identity).expect("the id is short");
        track.is_muted = join.restrictions.is_muted;
        debug!(
            room = %self.state.sid(),
            participant = %sid,
            kind = ?join.kind,
            call = join.leg.and(call_of(&join.attributes)),
            peer = join.client.as_ref().map(|client| client.peer.0),
            "a participant joins"
        );
        let leg = join.leg.map(|leg| (leg, track));
        let only_listens = join.is_listening_stream();
        let is_restricted = join.restrictions != Restrictions::default();
        let mut permissions = join.restrictions.permissions;
        permissions.is_hidden |= only_listens;
        let is_silenced =
            join.restrictions.is_muted || !permissions.allow_source(TrackSource::Microphone);
        let is_deaf = !permissions.can_subscribe;
        let profile = Profile {
            sid: sid.clone(),
            identity: join.identity,
            name: join.name,
            metadata: join.metadata,
            attributes: join.attributes,
            kind: join.kind,
            joined_at: join.at,
            permissions,
            reception: Reception::Mix,
            client: ClientFeatures::default(),
        };
        let profile = match join.client {
            None => profile,
            Some(client) => {
                self.router.add_peer(sid.clone(), client.peer);
                let auto_subscribe = client.auto_subscribe;
                Profile {
                    permissions: client.permissions,
                    reception: Reception::Tracks { auto_subscribe },
                    client: client.features,
                    ..profile
                }
            }
        };
        // The sink and the leg are registered first, because the join at once notifies the participant and connects its
        // paths.
        self.sink_by_participant.insert(sid.clone(), join.sink);
        if let Replaces::SameOrigin(origin) = join.replaces {
            self.origin_by_caller.insert(sid.clone(), origin);
        }
        if generation > 0 {
            self.generation_by_callee.insert(sid.clone(), generation);
        }
        if let Some(node) = entry_node {
            self.entry_node_by_participant.insert(sid.clone(), node);
        }
        if let Some((leg, track)) = &leg {
            self.router.add(sid.clone(), track.id.clone(), *leg);
            // Before the leg enters the mix, so that not even one frame of a muted caller is heard.
            if is_restricted {
                self.router.restrict(&sid, is_silenced, is_deaf);
            }
        }
        let published = leg.filter(|_| !only_listens);
        let tracks = published.into_iter().map(|(_, track)| track).collect();
        let joined = self.update(|room| room.join(profile, tracks));
        if let Err(error) = &joined {
            debug!(room = %self.state.sid(), participant = %sid, ?error, "a participant is refused");
            self.forget(&sid);
        } else {
            self.bind(residency);
            if self.residency != join.residency
                && let Some(sink) = self.sink_by_participant.get(&sid)
            {
                sink.room_bound(&self.residency);
            }
        }
        Ok(Joined {
            heard: joined?,
            room_sid: self.state.sid().clone(),
            handle: ParticipantHandle {
                room: join.room,
                participant: sid,
                generation: Some(generation),
            },
        })
    }

    pub(crate) fn leave(&mut self, participant: &ParticipantSid, reason: Departure, now: Instant) {
        // Also called for a participant that was removed before, whose end has been logged.
        if let Some(attributes) = self.state.attributes(participant) {
            debug!(
                room = %self.state.sid(),
                %participant,
                call = call_of(attributes).filter(|_| self.is_phone(participant)),
                ?reason,
                "a participant leaves"
            );
        }
        self.update(|room| room.leave(participant, reason, now));
        self.forget(participant);
    }

    fn is_phone(&self, participant: &ParticipantSid) -> bool {
        self.state
            .participant_by_sid(participant)
            .is_some_and(|info| info.kind == ParticipantKind::Sip)
    }

    /// Leaves without a command for the leg, which is already in the mix of another room.
    pub(crate) fn leave_with_leg(&mut self, participant: &ParticipantSid, now: Instant) {
        // The router forgets the leg first, and so ignores the paths that the departure disconnects.
        self.router.remove(participant);
        self.leave(participant, Departure::Left, now);
    }

    /// Lifts the restrictions of a caller's leg before it moves to a room of another node.
    pub(crate) fn release_leg(&mut self, participant: &ParticipantSid) {
        self.router.release(participant);
    }

    /// Gives the leg of a caller that has come from another room of this node the restrictions of this room.
    pub(crate) fn adopt_leg(&mut self, participant: &ParticipantSid) {
        let is_muted = self.state.is_silenced(participant);
        self.router.adopt(participant, is_muted);
    }

    /// Ends the room if its timeout has passed. Also handles overdue arrivals, broken bridges and abandoned phones. A
    /// room with none of these is not updated, so that it does not count as changed.
    pub(crate) fn handle_timeout(&mut self, now: Instant) {
        if self.state.has_waiting_request() {
            self.retry_requests(now);
        }
        if self.state.is_over(now) {
            debug!(room = %self.state.sid(), "a room has been empty for its timeout");
            self.update(|room| room.handle_timeout(now));
        } else if self.state.has_overdue_arrival(now) {
            debug!(room = %self.state.sid(), "a participant has not followed its room");
            self.update(|room| room.handle_timeout(now));
        } else if self.state.has_broken_bridge() {
            debug!(room = %self.state.sid(), "a call waits for the other party of its bridge");
            self.update(|room| room.handle_timeout(now));
        } else if self.state.has_due_abandonment(now) {
            self.update(|room| room.handle_timeout(now));
        }
    }

    /// The calls in their present versions: the one with this identity, or all.
    pub(crate) fn calls(&self, identity: Option<&str>) -> ChangedCalls {
        let participants = match identity {
            Some(identity) => Vec::from_iter(self.state.participant(identity)),
            None => self.state.participants(),
        };
        ChangedCalls(
            participants
                .iter()
                .filter_map(|participant| self.call(participant))
                .collect(),
        )
    }

    fn call(&self, participant: &ParticipantInfo) -> Option<ChangedCall> {
        // A phone that has joined as a client is the call of another installation.
        if participant.kind != ParticipantKind::Sip || self.state.is_client(&participant.sid) {
            return None;
        }
        let id = participant.attributes.get(attribute::CALL_ID)?;
        let gateway = self.entry_node_by_participant.get(&participant.sid);
        Some(ChangedCall {
            id: CallId::try_new(&**id)
                .ok()
                .filter(|id| id.project() == self.state.name().project())?,
            gateway: gateway.map(EntryNode::id),
            version: Some(participant.version),
        })
    }

    /// Changes the state of the room and carries out what follows from it.
    pub(crate) fn update<T>(&mut self, change: impl FnOnce(&mut Room) -> T) -> T {
        // Also before the change: a room that has just lost its last dispatch still has agents to stop.
        let named_agent = self.state.names_agent();
        let revision = self.state.revision();
        let result = change(&mut self.state);
        if let Some(charge) = &mut self.charge {
            charge.set(self.state.metadata_bytes());
        }
        self.changed
            .add(self.state.name(), named_agent || self.state.names_agent());
        while let Some(output) = self.state.poll_output() {
            match output {
                Output::Connect(path) => self.router.connect(&path),
                Output::Disconnect(path) => self.router.disconnect(&path),
                Output::Notify(participant, event) => self.notify(&participant, event),
                Output::SetMuted { track, is_muted } => {
                    debug!(room = %self.state.sid(), %track, is_muted, "a track is muted or unmuted");
                    self.router.set_muted(&track, is_muted);
                }
                Output::SetWithheld { track, is_withheld } => {
                    self.router.set_withheld(&track, is_withheld)
                }
                Output::SetRole { track, role } => self.router.set_role(&track, role),
                Output::SetUnheard {
                    track,
                    phone,
                    is_unheard,
                } => self.router.set_unheard(&phone, &track, is_unheard),
                Output::Changed(info) => self.show(&RoomUpdate::Changed(Arc::new(*info))),
                Output::RoomChanged => {
                    let info = Arc::new(self.state.info());
                    self.show(&RoomUpdate::Room(info));
                }
                Output::Left(info, reason) => {
                    self.show(&RoomUpdate::Left(Arc::new(*info), reason));
                }
                Output::Lifecycle(event) => {
                    if let Some(observer) = &self.observer {
                        observer.room_event(event);
                    }
                }
                Output::Ended => {
                    debug!(room = %self.state.sid(), "a room has ended");
                    self.has_ended = true;
                    self.opened_or_ended.add(self.state.name(), false);
                }
            }
        }
        if self.state.revision() != revision {
            self.report_revision();
        }
        self.follow_with_recorders();
        if let Some(watchers) = &self.watchers {
            watchers.send_replace(());
        }
        result
    }

    pub(crate) fn add_recorder(
        &mut self,
        identity: &str,
        subject: Subject,
        request: Option<RecordingRequest>,
        sink: Arc<dyn RecorderSink>,
        at: Timestamp,
    ) -> ParticipantSid {
        let sid = ParticipantSid::from_random(rand::random());
        let profile = Profile {
            sid: sid.clone(),
            identity: identity.into(),
            name: Box::default(),
            metadata: Box::default(),
            attributes: Attributes::new(),
            kind: ParticipantKind::Egress,
            joined_at: at,
            permissions: Permissions {
                can_subscribe: true,
                publishing: Publishing::Forbidden,
                can_publish_data: false,
                can_update_metadata: false,
                can_receive_call_input: false,
                is_hidden: true,
            },
            reception: Reception::Mix,
            client: ClientFeatures::default(),
        };
        debug!(room = %self.state.sid(), participant = %sid, "a recorder joins");
        self.sink_by_participant.insert(sid.clone(), sink.clone());
        let revision = self.state.revision();
        self.state
            .add_recording(sid.clone(), identity, subject.clone(), request);
        if self.state.revision() != revision {
            self.report_revision();
        }
        self.recorders
            .get_or_insert_default()
            .add(&self.state, sid.clone(), subject, sink);
        self.update(|room| room.join(profile, Vec::new()))
            .expect("recorders do not count towards the maximum");
        sid
    }

    /// Takes the parts of the room that have newly become subjects of a recording. Also notifies callers that are
    /// recorded from now on.
    pub(crate) fn take_new_subjects(&mut self) -> Vec<Subject> {
        let subjects = self.state.take_new_subjects();
        for subject in &subjects {
            if let Subject::RecordedCaller(caller) = subject
                && !self.recordings.take_informed(caller)
                && let Some(sink) = self.sink_by_participant.get(caller)
            {
                sink.room_event(RoomEvent::Recorded);
            }
        }
        subjects
    }

    fn follow_with_recorders(&mut self) {
        self.with_subjects
            .add(self.state.name(), self.state.may_have_subjects());
        if let Some(recorders) = &mut self.recorders {
            recorders.follow(&self.state, &self.router);
        }
        self.recorders.take_if(|recorders| recorders.is_empty());
    }

    fn notify(&mut self, participant: &ParticipantSid, notification: Notification) {
        self.log(participant, &notification);
        let Some(sink) = self.sink_by_participant.get(participant) else {
            return;
        };
        match notification {
            Notification::Heard => sink.room_event(RoomEvent::Heard),
            Notification::Agent(name) => sink.agent_joined(&name),
            Notification::Subscribed(track) => sink.room_update(&RoomUpdate::Subscribed(track)),
            Notification::EncryptedAudio => {
                sink.room_event(RoomEvent::Fault(ReasonCode::EncryptedAudio))
            }
            Notification::BridgeEnded => sink.room_event(RoomEvent::BridgeEnded),
            Notification::OtherPartyCause(cause) => {
                sink.room_event(RoomEvent::OtherPartyCause(cause))
            }
            Notification::OtherParty(state) => sink.room_event(RoomEvent::OtherParty(state)),
            Notification::Unattended => sink.room_event(RoomEvent::Unattended),
            Notification::Abandoned(reason) => sink.room_event(RoomEvent::Abandoned(reason)),
            Notification::Removed { reason, attributes } => {
                sink.last_attributes(&attributes);
                sink.room_event(RoomEvent::Removed(reason));
                self.forget(participant);
            }
            Notification::Changed(info) => sink.room_update(&RoomUpdate::Changed(info.into())),
            Notification::SubscriptionAllowed {
                publisher,
                track,
                is_allowed,
            } => {
                sink.room_update(&RoomUpdate::SubscriptionAllowed {
                    publisher,
                    track,
                    is_allowed,
                });
            }
            Notification::Unpublished(track) => {
                sink.room_update(&RoomUpdate::Unpublished(track.clone()));
                self.router.end_track(&track);
            }
        }
    }

    fn log(&self, participant: &ParticipantSid, notification: &Notification) {
        let room = self.state.sid();
        match notification {
            Notification::Heard => {
                debug!(%room, %participant, "a participant has somebody to hear")
            }
            Notification::BridgeEnded => debug!(%room, %participant, "a call outlasts its bridge"),
            Notification::OtherPartyCause(cause) => {
                debug!(%room, %participant, %cause, "the other party of a call ends with a cause")
            }
            Notification::OtherParty(state) => {
                debug!(%room, %participant, ?state, "the other party of a call has changed its state")
            }
            Notification::Unattended => debug!(%room, %participant, "a participant is unattended"),
            Notification::Abandoned(reason) => {
                debug!(%room, %participant, %reason, "a phone is alone, and no agent is coming")
            }
            Notification::EncryptedAudio => {
                debug!(%room, %participant, "a phone cannot hear an encrypted track");
            }
            Notification::Removed { reason, attributes } => debug!(
                %room,
                %participant,
                call = call_of(attributes).filter(|_| self.router.has_leg(participant)),
                ?reason,
                "a participant is removed"
            ),
            Notification::Unpublished(track) => {
                debug!(%room, %participant, %track, "a track is no longer permitted");
            }
            Notification::Agent(_)
            | Notification::Subscribed(_)
            | Notification::Changed(_)
            | Notification::SubscriptionAllowed { .. } => {}
        }
    }

    pub(crate) fn report_update(&self, participant: &ParticipantSid) {
        if let Some(sink) = self.sink_by_participant.get(participant) {
            sink.participant_updated();
        }
    }

    /// Sends an update to one participant.
    pub(crate) fn show_to(&self, participant: &ParticipantSid, update: &RoomUpdate) {
        if let Some(sink) = self.sink_by_participant.get(participant) {
            sink.room_update(update);
        }
    }

    /// Sends an event to all participants.
    pub(crate) fn broadcast(&self, event: RoomEvent) {
        for sink in self.sink_by_participant.values() {
            sink.room_event(event);
        }
    }

    fn show(&self, update: &RoomUpdate) {
        for sink in self.sink_by_participant.values() {
            sink.room_update(update);
        }
    }

    /// Replaces the permissions of a participant. A caller cannot publish again by itself, so that is done for it.
    pub(crate) fn set_permissions(
        &mut self,
        participant: &ParticipantSid,
        permissions: Permissions,
    ) {
        let changed = self.update(|room| room.set_permissions(participant, permissions));
        if changed.is_ok() {
            debug!(room = %self.state.sid(), %participant, "a participant has new permissions");
        }
        let info = changed
            .ok()
            .and_then(|()| self.state.participant_by_sid(participant));
        let Some(info) = info.filter(|_| self.router.has_leg(participant)) else {
            return;
        };

        if info.tracks.is_empty() {
            let mut track =
                caller_track(participant, &info.identity).expect("a generated id is short");
            track.id = TrackId::from_random(rand::random());
            // Fails if the caller still may not publish, and then stays silenced.
            let _ = self.publish(participant, track);
        }
        let is_muted = self.state.is_silenced(participant);
        self.router
            .restrict(participant, is_muted, !info.permissions.can_subscribe);
    }

    /// Publishes a track of a client.
    pub(crate) fn publish(
        &mut self,
        participant: &ParticipantSid,
        track: TrackInfo,
    ) -> Result<(), PublishError> {
        let id = track.id.clone();
        // The router must know the track before the room connects its paths.
        self.router.add_track(participant.clone(), id.clone());
        let published = self.update(|room| room.publish(participant, track));
        let room = self.state.sid();
        match &published {
            Ok(()) => debug!(%room, %participant, track = %id, "a track is published"),
            Err(error) => {
                debug!(%room, %participant, track = %id, ?error, "a track is refused");
                self.router.end_track(&id);
            }
        }
        published
    }

    /// Ends a track of a client.
    pub(crate) fn unpublish(&mut self, participant: &ParticipantSid, track: &TrackId) {
        if self
            .update(|room| room.unpublish(participant, track))
            .is_ok()
        {
            debug!(room = %self.state.sid(), %participant, %track, "a track is unpublished");
            self.router.end_track(track);
        }
    }

    /// Sends a message of a participant, or of an API client if `from` is `None`. Returns how many participants receive
    /// it.
    pub(crate) fn send(&self, from: Option<&ParticipantSid>, mut data: Data) -> usize {
        if let Some((sid, identity)) = from.and_then(|sid| Some((sid, self.state.identity(sid)?))) {
            data.from.sid = sid.as_str().into();
            data.from.identity = identity.into();
        }
        let update = RoomUpdate::Data(Arc::new(data));
        let RoomUpdate::Data(data) = &update else {
            return 0;
        };
        let mut receivers = 0;
        for (sid, sink) in &self.sink_by_participant {
            let is_meant = data.to.is_empty()
                || data.to.iter().any(|to| **to == *sid.as_str())
                || self.state.is_one_of(sid, &data.to);
            let is_permitted = !data.is_sensitive || self.state.can_receive_call_input(sid);
            if Some(sid) != from && is_meant && is_permitted {
                sink.room_update(&update);
                receivers += 1;
            }
        }
        for listener in data.to.iter().filter_map(|to| self.listeners.get(to)) {
            listener.room_update(&update);
        }
        receivers
    }

    /// Sends a caller's data to everybody. Returns `false` if the room has an agent or waits for one, and yet no client has got it.
    pub(crate) fn send_to_clients(&self, from: &ParticipantSid, data: Data) -> bool {
        let has_reader = self.sink_by_participant.keys().any(|sid| {
            self.state.is_client(sid)
                && (!data.is_sensitive || self.state.can_receive_call_input(sid))
        });
        self.send(Some(from), data);
        has_reader || !self.state.names_agent()
    }

    /// Remembers the nonce of an API client's message. Returns whether it is new; an empty nonce always is.
    pub(crate) fn register_nonce(&mut self, nonce: &[u8]) -> bool {
        if nonce.is_empty() {
            return true;
        }
        if self.nonces.iter().any(|other| **other == *nonce) {
            return false;
        }
        self.nonces.truncate(MAX_NONCES - 1);
        self.nonces.push_front(nonce.into());
        true
    }

    /// Adds a receiver of messages to `identity`, or removes it.
    pub(crate) fn set_listener(&mut self, identity: &str, sink: Option<Arc<dyn ParticipantSink>>) {
        match sink {
            Some(sink) => drop(self.listeners.insert(identity.into(), sink)),
            None => drop(self.listeners.remove(identity)),
        }
    }

    /// Mutes or unmutes a track on behalf of an API client, and tells the publisher.
    pub(crate) fn mute(&mut self, participant: &ParticipantSid, track: &TrackId, is_muted: bool) {
        let muted = self.update(|room| room.set_muted(participant, track, is_muted));
        if muted.is_ok() {
            self.show_to(participant, &RoomUpdate::Muted(track.clone(), is_muted));
        }
    }

    fn forget(&mut self, participant: &ParticipantSid) {
        self.router.release(participant);
        self.router.remove(participant);
        self.origin_by_caller.remove(participant);
        self.entry_node_by_participant.remove(participant);
        self.generation_by_callee.remove(participant);
        self.sink_by_participant.remove(participant);
    }
}

/// The audio track of a caller. Its id follows from the participant's.
fn caller_track(participant: &ParticipantSid, identity: &str) -> Result<TrackInfo, InvalidId> {
    let suffix = participant.as_str().strip_prefix(ParticipantSid::PREFIX);
    let id = suffix.map_or_else(
        || participant.to_string(),
        |suffix| ["TR_AM", suffix].concat(),
    );
    Ok(TrackInfo {
        id: TrackId::try_new(id)?,
        name: identity.into(),
        kind: TrackKind::Audio,
        source: TrackSource::Microphone,
        is_muted: false,
        width: 0,
        height: 0,
        features: TrackFeatures::default(),
    })
}

/// The field `call` of a log line, which leads from the story of a call to its room. Only for phones: other participants
/// choose their own attributes, and those must not be logged.
fn call_of(attributes: &Attributes) -> Option<DisplayValue<&str>> {
    attributes
        .get(attribute::CALL_ID)
        .map(|call| display(&**call))
}
