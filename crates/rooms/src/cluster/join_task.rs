//! Joins a caller of this node to a room that may be on another node, and again whenever that node is lost.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use tandem_model::{ParticipantSid, ReasonCode};
use tandem_wire::internal as wire;
use tandem_wire::internal::room_notice::Notice;
use tokio::sync::oneshot;
use tokio::time::sleep;
use tonic::{Code, Status, Streaming};
use tracing::field::{DisplayValue, display};
use tracing::{Instrument as _, Span};

use super::locate::RoomLocation;
use super::view::RoomNode;
use super::{
    Change, ENTER_TIMEOUT, LocalNode, ParticipantLink, REQUEST_TIMEOUT, RelayedAudio,
    RemoteParticipant, from_wire, to_wire,
};
use crate::join::CALL_ID;
use crate::{
    Checkpoint, Data, Departure, Join, NotEntered, ParticipantHandle, RoomEvent, RoomUpdate, Rooms,
};

/// Nodes asked in one round, not counting redirects.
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
    has_entered: bool,
    has_lost_audio: bool,
    /// Set once the room is on this node.
    here: Option<LocalParticipant>,
    /// Attributes that are on their way to the room's node.
    unconfirmed: Vec<(String, String)>,
    /// Why the call has ended.
    departure: Departure,
}

/// A successful join.
enum JoinedRoom {
    Here(ParticipantHandle, bool),
    There(Box<RoomStream>),
}

/// A participant in a room on another node.
struct RoomStream {
    node: RoomNode,
    session: u64,
    entered: wire::Entered,
    notices: Streaming<wire::RoomNotice>,
}

/// The other node's reply to a request to join.
enum JoinReply {
    Joined(Box<RoomStream>),
    Elsewhere(u64),
    Refused(RoomEvent),
}

/// A participant in a room on this node. Dropping it leaves the room.
struct LocalParticipant {
    rooms: Rooms,
    handle: ParticipantHandle,
    keeps_leg: Arc<AtomicBool>,
}

impl LocalParticipant {
    fn apply(&self, change: Change) {
        match change {
            Change::Depart(reason) => self.rooms.depart(&self.handle, reason),
            Change::Packet(data) => {
                self.rooms.send(&self.handle, data);
            }
            Change::Attributes(pairs) => {
                let pairs: Vec<_> = pairs
                    .iter()
                    .map(|(name, value)| (&**name, &**value))
                    .collect();
                self.rooms.set_attributes(&self.handle, &pairs);
            }
            Change::Key(key) => {
                self.rooms.send(&self.handle, Data::key(key));
            }
            Change::Agents(name, at) => {
                self.rooms
                    .replace_agents(&self.handle.room, name.as_deref(), at)
            }
        }
    }
}

impl Drop for LocalParticipant {
    fn drop(&mut self) {
        if self.keeps_leg.load(Ordering::Relaxed) {
            self.rooms.leave_with_leg(&self.handle);
        } else {
            self.rooms.leave(&self.handle)
        }
    }
}

impl JoinTask {
    /// Starts the task, which ends when the result is dropped. With a checkpoint, the caller has been in the room before.
    pub(super) fn spawn(
        local: &Arc<LocalNode>,
        rooms: &Rooms,
        join: Join,
        audio: RelayedAudio,
        checkpoint: Option<Checkpoint>,
    ) -> RemoteParticipant {
        let (mut remote, link) = RemoteParticipant::new(join.attributes.clone());
        let task = Self {
            keeps_leg: Arc::clone(&remote.keeps_leg),
            link,
            local: Arc::clone(local),
            rooms: rooms.clone(),
            join,
            requested_at: Instant::now(),
            audio,
            has_entered: checkpoint.is_some(),
            has_lost_audio: false,
            here: None,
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
            abandoned = dropped => if abandoned.is_ok() {
                return;
            },
            Err(last) = self.stay(&mut stream, joining) => return self.join.sink.room_event(last),
        }
        self.send_last_attributes(stream.as_ref()).await;
        // The end of the stream alone would look like a failure of this node.
        if let Some(stream) = stream {
            self.send_change(&stream, Change::Depart(self.departure))
                .await;
        } else if let Some(participant) = self
            .here
            .as_ref()
            .filter(|_| self.departure != Departure::Left)
        {
            participant.apply(Change::Depart(self.departure));
        }
    }

    /// Delivers the attributes that the call has set just before its end. The room ends its other party by them.
    async fn send_last_attributes(&mut self, stream: Option<&RoomStream>) {
        let mut last = std::mem::take(&mut self.unconfirmed);
        while let Ok(change) = self.link.changes.try_recv() {
            match change {
                Change::Attributes(pairs) => last.extend(pairs),
                Change::Depart(reason) => self.departure = reason,
                Change::Key(_) | Change::Packet(_) | Change::Agents(..) => {}
            }
        }
        if last.is_empty() {
            return;
        }
        if let Some(participant) = &self.here {
            participant.apply(Change::Attributes(last));
        } else if let Some(stream) = stream {
            self.send_change(stream, Change::Attributes(last)).await;
        }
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
            }
            let span = std::mem::replace(&mut joining, Span::none());
            let stream = match self.find_room().instrument(span).await? {
                JoinedRoom::Here(handle, heard) => {
                    self.stay_here(handle, heard).await;
                    return Ok(());
                }
                JoinedRoom::There(stream) => current.insert(*stream),
            };
            // The stream alone would notice a dead node only after the timeout of its keep-alives.
            let silent = host_falls_silent(Arc::clone(&self.local), stream.node.id, stream.session);
            tokio::select! {
                broken = self.stay_there(stream) => broken?,
                () = silent => {}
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

    /// The field `call` of a log line.
    fn call(&self) -> Option<DisplayValue<&str>> {
        self.join
            .attributes
            .get(CALL_ID)
            .map(|call| display(&**call))
    }

    /// Brings the request to join up to date.
    fn renew_request(&mut self) {
        let elapsed = std::mem::replace(&mut self.requested_at, Instant::now()).elapsed();
        self.join.at.unix_nanos += u64::try_from(elapsed.as_nanos()).unwrap_or(0);
        self.join.attributes = self.link.attributes().clone();
        if let Some(Checkpoint {
            participant,
            config,
            ..
        }) = &mut self.checkpoint
        {
            participant.attributes = self.join.attributes.clone();
            self.join.name = participant.name.clone();
            self.join.metadata = participant.metadata.clone();
            self.join.room_config = Some(Box::new(config.clone()));
        }
    }

    fn report_entry(&mut self, heard: bool) {
        let sink = &self.join.sink;
        if !std::mem::replace(&mut self.has_entered, true) {
            return sink.room_event(RoomEvent::Entered { heard });
        }
        sink.room_event(RoomEvent::Fault(ReasonCode::RoomMoved));
        // A caller with a wait policy waits until its agent is back.
        sink.room_event(if heard {
            RoomEvent::Heard
        } else {
            RoomEvent::Unattended
        });
    }

    async fn stay_here(&mut self, handle: ParticipantHandle, heard: bool) {
        if let Some(checkpoint) = &self.checkpoint {
            self.rooms.restore(&handle, checkpoint);
        }
        self.link
            .participant
            .get_or_init(|| handle.participant.clone());
        self.report_entry(heard);
        let participant = self.here.insert(LocalParticipant {
            rooms: self.rooms.clone(),
            handle,
            keeps_leg: Arc::clone(&self.keeps_leg),
        });
        while let Some(change) = self.link.changes.recv().await {
            participant.apply(change);
        }
    }

    /// Relays audio, changes and events until the stream breaks. The error is the caller's last event.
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
        loop {
            tokio::select! {
                notice = stream.notices.message() => match notice {
                    Ok(Some(notice)) => self.handle_notice(notice)?,
                    // No audio has reached the room's node. A pause of this node may explain that once.
                    Err(status) if status.code() == Code::DataLoss => {
                        let is_repeated = std::mem::replace(&mut self.has_lost_audio, true);
                        return if is_repeated { Err(RoomEvent::Lost) } else { Ok(()) };
                    }
                    Ok(None) | Err(_) => return Ok(()),
                },
                Some(change) = self.link.changes.recv() => match change {
                    // The handle is dropped next, and `run` leaves the room.
                    Change::Depart(reason) => self.departure = reason,
                    Change::Attributes(pairs) => {
                        self.unconfirmed.clone_from(&pairs);
                        self.send_change(stream, Change::Attributes(pairs)).await;
                        self.unconfirmed.clear();
                    }
                    Change::Key(_) | Change::Packet(_) | Change::Agents(..) => {
                        self.send_change(stream, change).await;
                    }
                },
            }
        }
    }

    fn handle_notice(&mut self, message: wire::RoomNotice) -> Result<(), RoomEvent> {
        if let Some(Notice::Checkpoint(checkpoint)) = message.notice {
            if let Some(checkpoint) = from_wire::checkpoint(&self.join.room, checkpoint) {
                self.keep_checkpoint(checkpoint);
            }
            return Ok(());
        }
        if let Some(Notice::Key(key)) = &message.notice
            && let Ok(key) = key.parse()
        {
            self.join
                .sink
                .room_update(&RoomUpdate::Data(Arc::new(Data::key(key))));
        }
        if let Some(Notice::Packet(packet)) = &message.notice {
            let data = Data::for_caller(&packet.peer, packet.octets.clone());
            self.join
                .sink
                .room_update(&RoomUpdate::Data(Arc::new(data)));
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
        self.checkpoint = Some(checkpoint);
        self.join.sink.participant_updated();
    }

    async fn send_change(&self, stream: &RoomStream, change: Change) {
        let Ok(mut client) = self.local.connections.client(&stream.node) else {
            return;
        };
        let session = stream.session;
        let node = stream.node.id;
        let sending = async {
            match change {
                Change::Depart(reason) => {
                    let reason = to_wire::departure(reason);
                    let request = self
                        .local
                        .request(node, wire::LeaveRequest { session, reason });
                    // If this fails, the room removes the caller when no gateway has continued it in time.
                    let _ = client.leave(request).await;
                    Ok(tonic::Response::new(wire::Done {}))
                }
                Change::Attributes(pairs) => {
                    let message = wire::SetAttributesRequest {
                        session,
                        attributes: pairs.into_iter().collect(),
                    };
                    client
                        .set_attributes(self.local.request(node, message))
                        .await
                }
                Change::Agents(agent_name, at) => {
                    let message = wire::ReplaceAgentsRequest {
                        session,
                        agent_name,
                        at_unix_nanos: at.unix_nanos,
                    };
                    client
                        .replace_agents(self.local.request(node, message))
                        .await
                }
                Change::Packet(data) => {
                    let packet = wire::Packet {
                        peer: data.to.into_iter().next().unwrap_or_default().into(),
                        octets: data.packet,
                    };
                    let message = wire::SendPacketRequest {
                        session,
                        packet: Some(packet),
                    };
                    client.send_packet(self.local.request(node, message)).await
                }
                Change::Key(key) => {
                    let message = wire::SendKeyRequest {
                        session,
                        key: key.into(),
                    };
                    client.send_key(self.local.request(node, message)).await
                }
            }
        };
        if !matches!(
            tokio::time::timeout(REQUEST_TIMEOUT, sending).await,
            Ok(Ok(_))
        ) {
            tracing::warn!("attributes, a key or the fallback of a caller did not reach the room");
        }
    }

    /// Asks the owner node, then the next nodes in the room's order. Repeats that for [`JOIN_TIMEOUT`], because nodes
    /// that have just started do not know each other yet.
    async fn find_room(&self) -> Result<JoinedRoom, RoomEvent> {
        let (timeout, failure) = if self.has_entered {
            (REENTER_TIMEOUT, RoomEvent::Lost)
        } else {
            (JOIN_TIMEOUT, RoomEvent::NotEntered(NotEntered::Unreachable))
        };
        let deadline = Instant::now() + timeout;
        loop {
            let order = self.local.view().order(self.join.room.as_str());
            // Nodes that seem to be away are asked last, but they are asked: the failure detector may be wrong.
            let (alive, away): (Vec<_>, Vec<_>) = order.into_iter().partition(|node| node.is_alive);
            for node in alive.into_iter().chain(away).take(MAX_NODES_ASKED) {
                if let Some(joined) = self.ask_with_redirects(node).await? {
                    return Ok(joined);
                }
            }
            if Instant::now() + RETRY_PAUSE >= deadline {
                tracing::debug!(call = self.call(), "no node has admitted a caller");
                return Err(failure);
            }
            sleep(RETRY_PAUSE).await;
        }
    }

    /// Asks a node and follows its redirects. `None` if one of the nodes does not answer.
    async fn ask_with_redirects(
        &self,
        mut node: RoomNode,
    ) -> Result<Option<JoinedRoom>, RoomEvent> {
        for _ in 0..=MAX_REDIRECTS {
            // A relayed participant is continued over the relay, even if it is on this node.
            let named = if node.id == self.local.id && !self.local.resumable.has(&self.join) {
                match self.local.decide(&self.rooms, &self.join.room).await {
                    RoomLocation::Here => return self.enter_here().map(Some),
                    RoomLocation::Elsewhere(named) => named,
                }
            } else {
                match self.ask(&node).await {
                    Ok(JoinReply::Joined(stream)) => return Ok(Some(JoinedRoom::There(stream))),
                    Ok(JoinReply::Refused(event)) => return Err(event),
                    Ok(JoinReply::Elsewhere(named)) => named,
                    Err(error) => {
                        tracing::info!(node = node.id, %error, "a node did not accept a participant");
                        return Ok(None);
                    }
                }
            };
            tracing::debug!(
                call = self.call(),
                node = named,
                "a caller is redirected to another node"
            );
            let Some(next) = self.local.view().node(named).cloned() else {
                return Ok(None);
            };
            node = next;
        }
        Ok(None)
    }

    fn enter_here(&self) -> Result<JoinedRoom, RoomEvent> {
        let joined = self
            .rooms
            .join(self.join.clone())
            .map_err(|error| RoomEvent::NotEntered(error.into()))?;
        Ok(JoinedRoom::Here(joined.handle, joined.heard))
    }

    async fn ask(&self, node: &RoomNode) -> Result<JoinReply, Status> {
        let mut client = self
            .local
            .connections
            .client(node)
            .map_err(Status::unavailable)?;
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
            ..to_wire::enter(&self.join, self.local.id)
        };
        let request = self.local.request(node.id, message);
        let answer = async {
            let mut notices = client.enter(request).await?.into_inner();
            let first = notices.message().await?.and_then(|notice| notice.notice);
            Ok::<_, Status>((first, notices))
        };
        let late = || Status::deadline_exceeded("no answer within the time limit");
        let (first, notices) = tokio::time::timeout(ENTER_TIMEOUT, answer)
            .await
            .map_err(|_| late())??;
        match first {
            Some(Notice::Entered(entered)) => Ok(JoinReply::Joined(Box::new(RoomStream {
                node: node.clone(),
                session,
                entered,
                notices,
            }))),
            Some(Notice::Elsewhere(elsewhere)) => Ok(JoinReply::Elsewhere(elsewhere.node)),
            Some(Notice::Full(_)) => {
                Ok(JoinReply::Refused(RoomEvent::NotEntered(NotEntered::Full)))
            }
            Some(Notice::IdentityTaken(_)) => Ok(JoinReply::Refused(RoomEvent::NotEntered(
                NotEntered::IdentityTaken,
            ))),
            Some(Notice::Removed(removed)) => Ok(JoinReply::Refused(RoomEvent::Removed(
                from_wire::removal_reason(removed),
            ))),
            Some(
                Notice::Heard(_)
                | Notice::Unattended(_)
                | Notice::Fault(_)
                | Notice::Recorded(_)
                | Notice::Checkpoint(_)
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
