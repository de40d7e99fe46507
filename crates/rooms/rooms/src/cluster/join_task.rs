//! Joins a caller of this node to a room that may be on another node, and again whenever that node is lost.
//!
//! The *host* is the node that has the room. The task repeats these steps (`JoinTask::stay`):
//!
//! 1. Find the host and ask it to admit the caller. If the host is this node, join directly, and stop repeating.
//! 2. Attach the caller's *leg*, its audio stream in the media engine, to a relay session with the host.
//! 3. Pass changes to the host and events to the gateway, until the host is lost or the room moves.
//!
//! The host sends a *checkpoint* after each change: the state of the participant and its room. The last one restores
//! both on the next host. A *residency* is the set of regions that a call must not leave.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use arc_swap::ArcSwapOption;
use tandem_model::{OtherParty, ParticipantSid, ReasonCode, Residency, attribute};
use tandem_rtp_io::RELAY_TIMEOUT;
use tandem_wire::internal as wire;
use tandem_wire::internal::room_notice::Notice;
use tandem_wire::internal::rooms_client::RoomsClient;
use tokio::sync::oneshot;
use tokio::time::sleep;
use tonic::{Code, Status, Streaming};
use tracing::field::{DisplayValue, display};
use tracing::{Instrument as _, Span};

use super::client::{LocalParticipant, locked};
use super::hosts::Visit;
use super::locator::{Goal, Location, Purpose, RoomNode};
use super::service::DELIVERED;
use super::{
    Change, Cluster, ENTER_TIMEOUT, LocalNode, ParticipantLink, REQUEST_TIMEOUT, RelayedAudio,
    RemoteParticipant, from_wire, speech, to_wire,
};
use crate::hosted_room::Gathering;
use crate::{
    Checkpoint, Data, Departure, Join, Key, NotEntered, ParticipantHandle, RoomEvent, RoomUpdate,
    Rooms, SavedParticipant, SavedRoom, Sharing,
};

/// Hosts that may fail to admit the caller in one round.
const MAX_NODES_ASKED: usize = 3;
/// How long the search for a node that admits the caller may take.
const JOIN_TIMEOUT: Duration = Duration::from_secs(3);
/// Pause between two rounds of the search.
const RETRY_PAUSE: Duration = Duration::from_millis(100);
/// Redirects followed from one node to another.
const MAX_REDIRECTS: usize = 2;
/// How long a caller who has lost its room hears silence before the call ends. Enough for the restart of a node.
const REENTER_TIMEOUT: Duration = Duration::from_secs(15);
/// A node that does not answer keeps its callers until its audio has stopped for this long: it may only be busy.
const AUDIO_SILENCE: Duration = Duration::from_millis(750);

/// Silence after which a host is given up without the failure detector's verdict, which takes longer for a far node.
const MAX_AUDIO_SILENCE: Duration = Duration::from_millis(2400);

const OUTSIDE: RoomEvent = RoomEvent::NotEntered(NotEntered::OutsideResidency);

/// How a caller comes to its room.
pub(super) enum Start {
    New(Purpose),
    /// The caller has been in the room on another node.
    Again(Box<Checkpoint>),
}

/// Serves a [`RemoteParticipant`].
pub(super) struct JoinTask {
    keeps_leg: Arc<AtomicBool>,
    link: ParticipantLink,
    local: Arc<LocalNode>,
    rooms: Rooms,
    join: Join,
    /// The instant of `join.at`.
    requested_at: Instant,
    audio: RelayedAudio,
    /// The last state that the room has reported.
    checkpoint: Option<Checkpoint>,
    /// The purpose of the next search. After the first one it is `Open`, because later searches cannot rely on a
    /// generated name being unused.
    purpose: Purpose,
    /// The host that has fallen silent. The next search does not wait for it.
    silent_host: Option<u64>,
    /// The room of `checkpoint`, for the call's failover copy.
    saved_room: Arc<ArcSwapOption<SavedRoom>>,
    saved_participant: Arc<ArcSwapOption<SavedParticipant>>,
    has_entered: bool,
    /// Whether a node has admitted the caller, and the audio then did not get through.
    has_lost_audio: bool,
    /// Set once the room is on this node.
    here: Arc<Mutex<Option<LocalParticipant>>>,
    /// Attributes that are on their way to the room's node.
    unconfirmed: Vec<(String, String)>,
    /// The call's last bridge, until the room has confirmed that the call has left it.
    bridge: Option<Box<str>>,
    /// Why the call has ended.
    departure: Departure,
}

/// A successful join.
enum JoinedRoom {
    Here(ParticipantHandle),
    There(Box<RoomStream>),
}

/// A participant in a room on another node.
struct RoomStream {
    node: RoomNode,
    session: u64,
    entered: wire::Entered,
    notices: Streaming<wire::RoomNotice>,
    _sharing: Sharing,
    _visit: Visit,
}

/// The other node's reply to a request to join.
enum JoinReply {
    Joined(Box<RoomStream>),
    Elsewhere(u64),
    Refused(RoomEvent),
}

impl JoinTask {
    /// Starts the task, which ends when the result is dropped.
    pub(super) fn spawn(
        local: &Arc<LocalNode>,
        rooms: &Rooms,
        join: Join,
        audio: RelayedAudio,
        start: Start,
    ) -> RemoteParticipant {
        let (purpose, checkpoint) = match start {
            Start::New(purpose) => (purpose, None),
            Start::Again(checkpoint) => (Purpose::Open, Some(*checkpoint)),
        };
        let (mut remote, link) = RemoteParticipant::new(join.attributes.clone());
        remote.room.store(join.former_room.clone());
        remote.saved.store(Some(Arc::new(SavedParticipant {
            name: join.name.clone(),
            metadata: join.metadata.clone(),
            restrictions: join.restrictions.clone(),
            version: 0,
        })));
        if let Some(planned) = checkpoint.as_ref().filter(|one| one.is_planned()) {
            link.participant
                .get_or_init(|| planned.participant.sid.clone());
        }
        let task = Self {
            saved_room: Arc::clone(&remote.room),
            saved_participant: Arc::clone(&remote.saved),
            keeps_leg: Arc::clone(&remote.keeps_leg),
            link,
            local: Arc::clone(local),
            rooms: rooms.clone(),
            bridge: join.attributes.get(attribute::BRIDGE_ID).cloned(),
            join,
            requested_at: Instant::now(),
            audio,
            purpose,
            silent_host: None,
            has_entered: checkpoint.is_some(),
            has_lost_audio: false,
            here: Arc::clone(&remote.here),
            unconfirmed: Vec::new(),
            departure: Departure::Left,
            checkpoint,
        };
        let (guard, dropped) = oneshot::channel();
        remote.task = Some(guard);
        local.runtime.spawn(task.run(dropped, Span::current()));
        remote
    }

    async fn run(mut self, dropped: oneshot::Receiver<()>, joining: Span) {
        let mut stream = None;
        tokio::select! {
            biased;
            // A message means `RemoteParticipant::abandon`. A mere drop of the sender means that the caller leaves.
            abandoned = dropped => if abandoned.is_ok() {
                return self.leave_here();
            },
            Err(last) = self.stay(&mut stream, joining) => return self.join.sink.room_event(last),
        }
        self.send_last_attributes(stream.as_ref()).await;
        self.leave_former_bridge();
        // The end of the stream alone would look like a failure of this node.
        if let Some(stream) = stream {
            self.send_change(&stream, Change::Depart(self.departure))
                .await;
        }
        self.leave_here();
    }

    /// Leaves a room of this node, unless the gateway has taken the participant.
    fn leave_here(&self) {
        let Some(participant) = locked(&self.here).take() else {
            return;
        };
        // The task that follows the room takes the caller out, as soon as its new path is ready.
        if self.rooms.is_leaving(&participant.handle) {
            return;
        }
        if self.keeps_leg.load(Ordering::Relaxed) {
            self.rooms.leave_with_leg(&participant.handle);
        } else {
            self.rooms.leave(&participant.handle);
        }
    }

    /// Delivers the attributes that the call has set just before its end. They take the call out of its bridge, which
    /// makes the room hang up the other party.
    async fn send_last_attributes(&mut self, stream: Option<&RoomStream>) {
        while let Ok(change) = self.link.changes.try_recv() {
            match change {
                Change::Attributes(pairs) => {
                    // Changes share a request, unless one would hide another. The room must see that a callee has joined
                    // its bridge before it has left it.
                    let is_waiting =
                        |name: &String| self.unconfirmed.iter().any(|(other, _)| other == name);
                    if pairs.iter().any(|(name, _)| is_waiting(name))
                        && let Some(stream) = stream
                    {
                        self.send_attributes(stream).await;
                    }
                    self.queue_attributes(pairs);
                }
                Change::Depart(reason) => self.departure = reason,
                Change::Key(_)
                | Change::Packet(_)
                | Change::Broadcast(..)
                | Change::Agents(..)
                | Change::Redispatch(_) => {}
            }
        }
        if let Some(stream) = stream {
            self.send_attributes(stream).await;
        }
    }

    fn queue_attributes(&mut self, pairs: Vec<(String, String)>) {
        for (name, value) in pairs {
            if name == attribute::BRIDGE_ID && !value.is_empty() {
                self.bridge = Some(value.as_str().into());
            }
            self.unconfirmed.retain(|(other, _)| *other != name);
            self.unconfirmed.push((name, value));
        }
    }

    /// Sends the unconfirmed attributes. After a failure they go with the next ones, or after the next join.
    async fn send_attributes(&mut self, stream: &RoomStream) {
        let pairs = self.unconfirmed.clone();
        if pairs.is_empty() || !self.send_change(stream, Change::Attributes(pairs)).await {
            return;
        }
        let has_left_bridge = self
            .unconfirmed
            .drain(..)
            .any(|(name, value)| name == attribute::BRIDGE_ID && value.is_empty());
        // A room that has moved passes nothing on to its next node.
        if has_left_bridge && self.destination().is_none() {
            self.bridge = None;
        }
    }

    /// Ends the other party of a bridge that the call has left while it had no room. The next room has never seen the
    /// call in that bridge, and would wait for it.
    fn leave_former_bridge(&mut self) {
        let current = self.link.attributes().get(attribute::BRIDGE_ID).cloned();
        let has_left = self.has_entered && self.bridge != current;
        let (Some(bridge), Some(call)) = (
            self.bridge.take_if(|_| has_left),
            self.join.attributes.get(attribute::CALL_ID).cloned(),
        ) else {
            return;
        };
        let cluster = Cluster {
            rooms: self.rooms.clone(),
            local: Some(Arc::clone(&self.local)),
            backend: None,
        };
        let room = self.join.room.clone();
        self.local
            .runtime
            .spawn(async move { cluster.end_bridge(&room, &bridge, &call).await });
    }

    /// Keeps the caller in its room. `joining` is the span of the first search. The error is the caller's last event.
    async fn stay(
        &mut self,
        current: &mut Option<RoomStream>,
        mut joining: Span,
    ) -> Result<(), RoomEvent> {
        loop {
            if self.has_entered {
                self.renew_request();
                // The next room only reports a state that differs from this one.
                self.join
                    .sink
                    .room_event(RoomEvent::OtherParty(OtherParty::Normal));
            }
            let span = std::mem::replace(&mut joining, Span::none());
            let joined = match self.follow_move().await? {
                Some(joined) => joined,
                None => self.find_room().instrument(span).await?,
            };
            self.leave_former_bridge();
            let stream = match joined {
                JoinedRoom::Here(handle) => {
                    *current = None;
                    // From now on, changes reach the room at once.
                    self.bridge = None;
                    self.stay_here(&handle);
                    return Ok(());
                }
                JoinedRoom::There(stream) => current.insert(*stream),
            };
            self.local.prepare_for_loss(&self.join.room, stream.node.id);
            // The stream alone would notice a dead node only after the timeout of its keep-alives.
            let silent = host_falls_silent(Arc::clone(&self.local), stream.node.id, stream.session);
            let no_audio = audio_stops(Arc::clone(&self.local), stream.session);
            let no_path = audio_never_begins(Arc::clone(&self.local), stream.session);
            let is_silent = tokio::select! {
                broken = self.stay_there(stream) => broken.map(|()| false)?,
                () = silent => true,
                () = no_audio => true,
                () = no_path => self.note_lost_audio().map(|()| false)?,
            };
            self.silent_host = is_silent.then_some(stream.node.id);
            // The old path carries the audio until the next node has answered.
            if self.destination().is_some() {
                continue;
            }
            tracing::debug!(
                call = self.call(),
                node = stream.node.id,
                "a caller has lost the node of its room"
            );
            *current = None;
            if let Some(leg) = self.join.leg {
                // Outside any room, the leg sends silence to the caller.
                self.local.media.leave(leg);
            }
            // Limits the rate of attempts if streams keep breaking at once.
            sleep(RETRY_PAUSE.saturating_sub(self.requested_at.elapsed())).await;
        }
    }

    /// The node that waits for the caller, during a planned move of its room.
    fn destination(&self) -> Option<u64> {
        self.checkpoint.as_ref()?.destination
    }

    /// Enters the room at the node that has adopted it. `None` if no move is planned, or if that node has failed.
    async fn follow_move(&mut self) -> Result<Option<JoinedRoom>, RoomEvent> {
        let Some(destination) = self.destination() else {
            return Ok(None);
        };
        tracing::debug!(
            call = self.call(),
            node = destination,
            "a caller follows its room"
        );
        if destination == self.local.id
            && let Some(gathering) = self.rooms.gathering(&self.join.room)
        {
            gathering.join().await;
        }
        // The room may have moved on already, and then must not open here a second time.
        let joined = if destination == self.local.id && !self.rooms.has(&self.join.room) {
            None
        } else {
            self.enter_at(destination).await?
        };
        if let Some(checkpoint) = &mut self.checkpoint {
            // If the old room is on this node, its end must not take the leg off its new path.
            self.rooms
                .release_moved_leg(&ParticipantHandle::from(&*checkpoint));
            if joined.is_none() {
                checkpoint.destination = None;
            }
        }
        if let Some(leg) = self.join.leg.filter(|_| joined.is_none()) {
            self.local.media.leave(leg);
        }
        Ok(joined)
    }

    /// The field `call` of a log line.
    fn call(&self) -> Option<DisplayValue<&str>> {
        self.join
            .attributes
            .get(attribute::CALL_ID)
            .map(|call| display(&**call))
    }

    /// Brings the request to join up to date.
    fn renew_request(&mut self) {
        let elapsed = std::mem::replace(&mut self.requested_at, Instant::now()).elapsed();
        self.join.at.unix_nanos += u64::try_from(elapsed.as_nanos()).unwrap_or(0);
        self.purpose = Purpose::Open;
        self.join.attributes = self.link.attributes().clone();
        if let Some(Checkpoint {
            participant,
            saved,
            restrictions,
            ..
        }) = &mut self.checkpoint
        {
            participant.attributes = self.join.attributes.clone();
            self.join.name = participant.name.clone();
            self.join.metadata = participant.metadata.clone();
            self.join.room_config = Some(Box::new(saved.config.clone()));
            self.join.former_room = Some(Arc::clone(saved));
            self.join.restrictions.clone_from(restrictions);
        }
    }

    fn report_entry(&mut self, heard: bool) {
        let sink = &self.join.sink;
        if !std::mem::replace(&mut self.has_entered, true) {
            return sink.room_event(RoomEvent::Entered { heard });
        }
        let destination = self
            .checkpoint
            .as_mut()
            .and_then(|one| one.destination.take());
        // A planned move is no fault.
        if destination.is_none() {
            sink.room_event(RoomEvent::Fault(ReasonCode::RoomMoved));
        }
        // A caller with a wait policy waits until its agent is back.
        sink.room_event(RoomEvent::of_attendance(heard));
    }

    fn stay_here(&mut self, handle: &ParticipantHandle) {
        if let Some(checkpoint) = &self.checkpoint {
            self.rooms.restore(handle, checkpoint);
        }
        self.link
            .participant
            .get_or_init(|| handle.participant.clone());
        let mut here = locked(&self.here);
        let participant = here.insert(LocalParticipant {
            rooms: self.rooms.clone(),
            handle: handle.clone(),
        });
        while let Ok(change) = self.link.changes.try_recv() {
            participant.apply(change);
        }
        drop(here);
        let rooms = self.rooms.clone();
        rooms.report_heard(handle, |heard| self.report_entry(heard));
    }

    /// Relays audio, changes and events until the stream breaks or the room moves. The error is the caller's last event.
    async fn stay_there(&mut self, stream: &mut RoomStream) -> Result<(), RoomEvent> {
        let participant = ParticipantSid::try_new(&stream.entered.participant_sid)
            .map_err(|_| RoomEvent::NotEntered(NotEntered::Unreachable))?;
        let session = from_wire::session(stream.session, &stream.entered);
        let attached = session.ok().zip(self.join.leg);
        attached
            .and_then(|(session, leg)| self.local.relay.attach(leg, &session).ok())
            .ok_or(RoomEvent::NotEntered(NotEntered::Unreachable))?;
        self.link.participant.get_or_init(|| participant);
        tracing::debug!(
            call = self.call(),
            node = stream.node.id,
            participant = %stream.entered.participant_sid,
            "a caller has joined a room on another node"
        );
        self.report_entry(stream.entered.heard);
        // A node that still has the participant ignores the attributes of the join.
        self.send_attributes(stream).await;
        loop {
            tokio::select! {
                notice = stream.notices.message() => match notice {
                    Ok(Some(notice)) => {
                        self.handle_notice(notice, stream.node.id)?;
                        if self.destination().is_some() {
                            return Ok(());
                        }
                    }
                    // No audio has reached the room's node.
                    Err(status) if status.code() == Code::DataLoss => return self.note_lost_audio(),
                    Ok(None) | Err(_) => return Ok(()),
                },
                Some(change) = self.link.changes.recv() => match change {
                    // The handle is dropped next, and `run` leaves the room.
                    Change::Depart(reason) => self.departure = reason,
                    Change::Attributes(pairs) => {
                        self.queue_attributes(pairs);
                        self.send_attributes(stream).await;
                    }
                    Change::Key(_) | Change::Packet(_) | Change::Broadcast(..) | Change::Agents(..) | Change::Redispatch(_) => {
                        self.send_change(stream, change).await;
                    }
                },
            }
        }
    }

    /// Notes that the room's node has admitted the caller, but the audio does not get through. A pause of a node, or a link
    /// that has just failed, may explain that once. The second time, the relay port is blocked, and every new attempt would
    /// fail in the same way. The error is the caller's last event.
    fn note_lost_audio(&mut self) -> Result<(), RoomEvent> {
        let is_repeated = std::mem::replace(&mut self.has_lost_audio, true);
        tracing::debug!(
            call = self.call(),
            is_repeated,
            "no audio passes between a caller and the node of its room"
        );
        if is_repeated {
            return Err(RoomEvent::Lost);
        }
        Ok(())
    }

    fn handle_notice(&mut self, message: wire::RoomNotice, node: u64) -> Result<(), RoomEvent> {
        if let Some(Notice::Checkpoint(checkpoint)) = message.notice {
            if let Some(checkpoint) = from_wire::checkpoint(&self.join.room, checkpoint) {
                self.keep_checkpoint(checkpoint);
            }
            return Ok(());
        }
        // A checkpoint always comes right before this message.
        if let Some(Notice::Moved(moved)) = &message.notice
            && let Some(checkpoint) = &mut self.checkpoint
        {
            checkpoint.destination = Some(moved.node);
        }
        if let Some(Notice::Key(key)) = &message.notice
            && let Ok(key) = key.parse()
        {
            self.join
                .sink
                .room_update(&RoomUpdate::Data(Arc::new(Key::public(key).into())));
        }
        if let Some(Notice::Packet(packet)) = &message.notice {
            let data = Data::for_caller(&packet.peer, packet.octets.clone());
            self.join
                .sink
                .room_update(&RoomUpdate::Data(Arc::new(data)));
        }
        if let Some(Notice::Agent(name)) = &message.notice {
            self.join.sink.agent_joined(name);
        }
        if let Some(Notice::Speech(speech)) = message.notice {
            let round_trip = self.local.peers.links().round_trip(node);
            self.join
                .sink
                .room_event(RoomEvent::Speech(speech::from_wire(speech, round_trip)));
        }
        match from_wire::event(message) {
            Some(removed @ RoomEvent::Removed(_)) => return Err(removed),
            Some(event) => self.join.sink.room_event(event),
            None => {}
        }
        Ok(())
    }

    /// Copies only the attributes that have changed in the room: changes of this node may still be on their way there.
    fn keep_checkpoint(&mut self, checkpoint: Checkpoint) {
        let old = self
            .checkpoint
            .as_ref()
            .map_or(&self.join.attributes, |old| &old.participant.attributes);
        let new = &checkpoint.participant.attributes;
        let mut own = self.link.attributes();
        own.retain(|name, _| new.contains_key(name) || !old.contains_key(name));
        for (name, value) in new {
            if old.get(name) != Some(value) {
                own.insert(name.clone(), value.clone());
            }
        }
        drop(own);
        self.bind(&checkpoint.saved.residency);
        self.saved_room.store(Some(Arc::clone(&checkpoint.saved)));
        self.saved_participant
            .store(Some(Arc::new(checkpoint.saved_participant())));
        self.checkpoint = Some(checkpoint);
        self.join.sink.participant_updated();
    }

    /// Narrows the caller's residency to that of its room, also for the next search.
    fn bind(&mut self, of_room: &Residency) {
        if let Some(common) = self.join.residency.intersection(of_room)
            && common != self.join.residency
        {
            self.join.sink.room_bound(&common);
            self.join.residency = common;
        }
    }

    /// Returns whether the room's node has confirmed the change.
    async fn send_change(&self, stream: &RoomStream, change: Change) -> bool {
        let session = stream.session;
        let send = |channel| async move {
            let mut client = RoomsClient::new(channel);
            match change {
                Change::Depart(reason) => {
                    let reason = to_wire::departure(reason);
                    let request = wire::LeaveRequest { session, reason };
                    // If this fails, the room removes the caller when no gateway has continued it in time.
                    let _ = client.leave(request).await;
                    Ok(tonic::Response::new(wire::Done {}))
                }
                Change::Attributes(pairs) => {
                    let message = wire::SetAttributesRequest {
                        session,
                        attributes: pairs.into_iter().collect(),
                    };
                    client.set_attributes(message).await
                }
                Change::Agents(agent_name, at) => {
                    let message = wire::ReplaceAgentsRequest {
                        session,
                        agent_name,
                        at_unix_nanos: at.unix_nanos,
                    };
                    client.replace_agents(message).await
                }
                Change::Redispatch(change) => {
                    client
                        .redispatch(to_wire::redispatch(session, *change))
                        .await
                }
                Change::Packet(data) => {
                    client
                        .send_packet(to_wire::packet_request(session, data))
                        .await
                }
                // The sender of the data has been told that it has not arrived, and may send it again.
                Change::Broadcast(_, receipt) if receipt.is_closed() => {
                    Ok(tonic::Response::new(wire::Done {}))
                }
                Change::Broadcast(data, receipt) => {
                    let response = client
                        .send_packet(to_wire::packet_request(session, data))
                        .await;
                    if response
                        .as_ref()
                        .is_ok_and(|done| done.metadata().contains_key(DELIVERED))
                    {
                        // The requester may have given up meanwhile.
                        let _ = receipt.send(());
                    }
                    response
                }
                Change::Key(key) => {
                    let message = wire::SendKeyRequest {
                        session,
                        key: key.digit.into(),
                        is_sensitive: key.is_sensitive,
                    };
                    client.send_key(message).await
                }
            }
        };
        let sent = self
            .local
            .peers
            .call_within(stream.node.id, REQUEST_TIMEOUT, send);
        let is_confirmed = sent.await.is_ok();
        if !is_confirmed {
            tracing::warn!("attributes, a key or the fallback of a caller did not reach the room");
        }
        is_confirmed
    }

    /// Repeats the search for [`JOIN_TIMEOUT`], because nodes that have just started do not know each other yet.
    async fn find_room(&mut self) -> Result<JoinedRoom, RoomEvent> {
        let timeout = if self.has_entered {
            REENTER_TIMEOUT
        } else {
            JOIN_TIMEOUT
        };
        let deadline = Instant::now() + timeout;
        loop {
            // Only for one round: if no other node can take the caller, the silent host may come back.
            let avoided = Vec::from_iter(self.silent_host.take());
            if let Some(joined) = self.try_hosts(avoided).await? {
                return Ok(joined);
            }
            if Instant::now() + RETRY_PAUSE >= deadline {
                tracing::debug!(call = self.call(), "no node has admitted a caller");
                return Err(self.failure());
            }
            sleep(RETRY_PAUSE).await;
        }
    }

    /// The last event of a caller that no node has admitted.
    fn failure(&self) -> RoomEvent {
        let view = self.local.view();
        let others = view.candidates(&self.join.room, &Residency::ANYWHERE);
        let is_outside = |node: &&RoomNode| !view.is_inside(node.id, &self.join.residency);
        if !others.is_empty() && others.iter().all(is_outside) {
            OUTSIDE
        } else if self.has_entered {
            RoomEvent::Lost
        } else {
            RoomEvent::NotEntered(NotEntered::Unreachable)
        }
    }

    /// Searches for the room's host, and again without each host that fails. `None` if no node has admitted the caller.
    async fn try_hosts(&self, avoided: Vec<u64>) -> Result<Option<JoinedRoom>, RoomEvent> {
        // Until this node is in its own view, its region is unknown.
        let own = self.local.view().node(self.local.id).cloned();
        match own {
            Some(own) if self.join.residency.allows(own.region.as_ref()) => {}
            Some(_) => return Err(OUTSIDE),
            None => return Ok(None),
        }
        let mut goal = Goal {
            room: self.join.room.clone(),
            purpose: self.purpose,
            residency: self.join.residency.clone(),
            avoided,
        };
        for _ in 0..MAX_NODES_ASKED {
            let (host, result) = match self.local.confirm(&self.rooms, goal.clone()).await {
                Location::Here => (self.local.id, self.enter_at(self.local.id).await),
                Location::Elsewhere(host) => (host, self.enter_at(host).await),
                Location::Outside(host) => (host, Err(OUTSIDE)),
                Location::Unreachable(_) | Location::Nowhere => break,
            };
            // After a partition, the name may belong to a room that can never take this caller. Its call must go on.
            let is_wrong_room = self.has_entered && matches!(result, Err(OUTSIDE));
            if !matches!(result, Ok(None)) && (!is_wrong_room || host == self.local.id) {
                return result;
            }
            goal.avoided.push(host);
        }
        Ok(None)
    }

    /// Asks a node to admit the caller, and follows its redirects. `None` if one of the nodes does not answer.
    async fn enter_at(&self, mut id: u64) -> Result<Option<JoinedRoom>, RoomEvent> {
        // A relayed participant is continued over the relay, even if it is on this node.
        if id == self.local.id && !self.local.resumable.has(&self.join) {
            return self.enter_here().map(Some);
        }
        for _ in 0..=MAX_REDIRECTS {
            let Some(node) = self.local.view().node(id).cloned() else {
                break;
            };
            // The request describes the caller, so it must not even be sent.
            if !self.join.residency.allows(node.region.as_ref()) {
                return Err(OUTSIDE);
            }
            id = match self.ask(&node).await {
                Ok(JoinReply::Joined(stream)) => return Ok(Some(JoinedRoom::There(stream))),
                Ok(JoinReply::Refused(event)) => return Err(event),
                Ok(JoinReply::Elsewhere(named)) => named,
                Err(error) => {
                    tracing::info!(node = id, %error, "a node did not accept a participant");
                    break;
                }
            };
            tracing::debug!(
                call = self.call(),
                node = id,
                "a caller is redirected to another node"
            );
        }
        Ok(None)
    }

    fn enter_here(&self) -> Result<JoinedRoom, RoomEvent> {
        let joined = self
            .rooms
            .join(self.join.clone())
            .map_err(|error| RoomEvent::NotEntered(error.into()))?;
        Ok(JoinedRoom::Here(joined.handle))
    }

    async fn ask(&self, node: &RoomNode) -> Result<JoinReply, Status> {
        let session = rand::random();
        let message = wire::EnterRequest {
            session,
            relay_address: self.local.relay.address().to_string(),
            codec: self.audio.codec.payload_type().into(),
            suppresses_noise: self.audio.suppresses_noise,
            former: self
                .checkpoint
                .as_ref()
                .map(|checkpoint| to_wire::participant(&checkpoint.participant)),
            follows_move: self.destination().is_some(),
            ..to_wire::enter(&self.join)
        };
        let enter = |channel| async {
            let mut notices = RoomsClient::new(channel).enter(message).await?.into_inner();
            let first = notices.message().await?.and_then(|notice| notice.notice);
            Ok(tonic::Response::new((first, notices)))
        };
        let gathering = self
            .destination()
            .map_or(Duration::ZERO, |_| Gathering::TIMEOUT);
        let (first, notices) = self
            .local
            .peers
            .call_within(node.id, ENTER_TIMEOUT + gathering, enter)
            .await?;
        match first {
            Some(Notice::Entered(entered)) => Ok(JoinReply::Joined(Box::new(RoomStream {
                node: node.clone(),
                session,
                entered,
                notices,
                _sharing: self.local.shared_nodes.add(node.id),
                _visit: self.local.visited.add(&self.join.room, node.id),
            }))),
            Some(Notice::Elsewhere(elsewhere)) => Ok(JoinReply::Elsewhere(elsewhere.node)),
            Some(Notice::Full(full)) if full.is_metadata_limit => Ok(JoinReply::Refused(
                RoomEvent::NotEntered(NotEntered::MetadataLimit),
            )),
            Some(Notice::Full(_)) => {
                Ok(JoinReply::Refused(RoomEvent::NotEntered(NotEntered::Full)))
            }
            Some(Notice::IdentityTaken(_)) => Ok(JoinReply::Refused(RoomEvent::NotEntered(
                NotEntered::IdentityTaken,
            ))),
            Some(Notice::OutsideResidency(_)) => Ok(JoinReply::Refused(OUTSIDE)),
            Some(Notice::Removed(removed)) => Ok(JoinReply::Refused(RoomEvent::Removed(
                from_wire::removal_reason(removed),
            ))),
            Some(
                Notice::Heard(_)
                | Notice::Abandoned(_)
                | Notice::Unattended(_)
                | Notice::BridgeEnded(_)
                | Notice::OtherPartyCause(_)
                | Notice::OtherParty(_)
                | Notice::Fault(_)
                | Notice::Recorded(_)
                | Notice::Agent(_)
                | Notice::Speech(_)
                | Notice::Checkpoint(_)
                | Notice::Moved(_)
                | Notice::Key(_)
                | Notice::Packet(_),
            )
            | None => Err(Status::internal("the first message is not an answer")),
        }
    }
}

/// Resolves when the node of a room neither answers nor sends audio.
async fn host_falls_silent(local: Arc<LocalNode>, host: u64, session: u64) {
    let mut unreachable = local.unreachable.subscribe();
    while unreachable
        .wait_for(|nodes| nodes.contains(&host))
        .await
        .is_ok()
    {
        // First, because a new session has had no time for audio.
        sleep(RETRY_PAUSE).await;
        if local
            .relay
            .silence(session)
            .is_none_or(|silence| silence >= AUDIO_SILENCE)
        {
            return;
        }
    }
}

/// Resolves if the first packet of a session has not arrived within [`RELAY_TIMEOUT`].
async fn audio_never_begins(local: Arc<LocalNode>, session: u64) {
    sleep(RELAY_TIMEOUT).await;
    // A sleep of its own: after a pause of this node, the packets of that time are still waiting to be read.
    sleep(RETRY_PAUSE).await;
    if local.relay.silence(session).is_some() {
        std::future::pending::<()>().await;
    }
}

/// Resolves when the audio of a session has stopped for [`MAX_AUDIO_SILENCE`]. Audio that has never begun is left to
/// [`audio_never_begins`].
async fn audio_stops(local: Arc<LocalNode>, session: u64) {
    let silence = || local.relay.silence(session).unwrap_or_default();
    loop {
        sleep(MAX_AUDIO_SILENCE.saturating_sub(silence())).await;
        if silence() >= MAX_AUDIO_SILENCE {
            // After a pause of this node, the packets of that time are still waiting to be read.
            sleep(RETRY_PAUSE).await;
            if silence() >= MAX_AUDIO_SILENCE {
                return;
            }
        }
    }
}
