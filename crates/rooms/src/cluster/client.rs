//! Joins a caller of this node to a room that may be on another node.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::{Duration, Instant};

use tandem_model::{Attributes, ParticipantSid, Timestamp};
use tandem_wire::internal as wire;
use tandem_wire::internal::room_notice::Notice;
use tokio::sync::mpsc;
use tokio::sync::mpsc::error::TrySendError;
use tokio::task::AbortHandle;
use tonic::{Status, Streaming};
use tracing::{Instrument as _, Span};

use super::RelayedAudio;
use super::locate::RoomLocation;
use super::view::RoomNode;
use super::{ENTER_TIMEOUT, LocalNode, REQUEST_TIMEOUT, from_wire, to_wire};
use crate::{
    Data, Departure, Join, JoinError, NotEntered, ParticipantHandle, RoomEvent, RoomUpdate, Rooms,
};

/// Nodes asked in one round, not counting redirects.
const MAX_NODES_ASKED: usize = 3;
/// How long the search for a node that admits the caller may take.
const JOIN_TIMEOUT: Duration = Duration::from_secs(3);
/// Pause between two rounds of the search.
const RETRY_PAUSE: Duration = Duration::from_millis(100);
/// Redirects followed from one node to another.
const MAX_REDIRECTS: usize = 2;
/// Attribute changes and keys that may wait to be sent.
const CHANGE_BOUND: usize = 64;

/// Input of a caller for its room.
pub enum Change {
    /// The call has ended. Only an external server learns the reason.
    Depart(Departure),
    /// An empty value removes the attribute.
    Attributes(Vec<(String, String)>),
    Key(char),
    /// See [`Rooms::replace_agents`].
    Agents(Option<String>, Timestamp),
}

/// A participant that is joining, or has joined, a room that may be on another node. Dropping it leaves the room.
pub struct RemoteParticipant {
    attributes: Arc<Mutex<Attributes>>,
    changes: mpsc::Sender<Change>,
    /// Set when the leg moves to another room, so that leaving does not remove it from its mix.
    keeps_leg: Arc<AtomicBool>,
    /// Set before `RoomEvent::Entered`.
    participant: Arc<OnceLock<ParticipantSid>>,
    /// `None` if a backend owns the task.
    task: Option<AbortHandle>,
}

/// The end of a [`RemoteParticipant`] at the task that serves it.
pub struct ParticipantLink {
    /// Closes when the participant is dropped.
    pub changes: mpsc::Receiver<Change>,
    /// To be set before `RoomEvent::Entered`.
    pub participant: Arc<OnceLock<ParticipantSid>>,
    attributes: Arc<Mutex<Attributes>>,
}

impl ParticipantLink {
    /// The attributes that the gateway reads. Its SIP thread waits while they are locked.
    pub fn attributes(&self) -> MutexGuard<'_, Attributes> {
        locked(&self.attributes)
    }
}

fn locked(attributes: &Mutex<Attributes>) -> MutexGuard<'_, Attributes> {
    attributes.lock().unwrap_or_else(PoisonError::into_inner)
}

impl RemoteParticipant {
    /// A participant whose task belongs to a [`Backend`](crate::Backend).
    #[must_use]
    pub fn new(attributes: Attributes) -> (Self, ParticipantLink) {
        let (changes, inbox) = mpsc::channel(CHANGE_BOUND);
        let remote = Self {
            attributes: Arc::new(Mutex::new(attributes)),
            changes,
            keeps_leg: Arc::default(),
            participant: Arc::default(),
            task: None,
        };
        let link = ParticipantLink {
            changes: inbox,
            participant: Arc::clone(&remote.participant),
            attributes: Arc::clone(&remote.attributes),
        };
        (remote, link)
    }

    pub(super) fn join(
        local: &Arc<LocalNode>,
        rooms: &Rooms,
        join: Join,
        audio: RelayedAudio,
    ) -> Self {
        let (mut remote, link) = Self::new(join.attributes.clone());
        let join_task = JoinTask {
            keeps_leg: Arc::clone(&remote.keeps_leg),
            participant: link.participant,
            local: Arc::clone(local),
            rooms: rooms.clone(),
            join,
            audio,
        };
        let joining = join_task.run(link.changes, Span::current());
        remote.task = Some(local.runtime.spawn(joining).abort_handle());
        remote
    }

    /// Merges attributes into the participant's: here at once, and soon on the node of the room.
    pub fn set_attributes(&mut self, attributes: &[(&str, &str)]) {
        for (name, value) in attributes {
            if value.is_empty() {
                locked(&self.attributes).remove(*name);
            } else {
                locked(&self.attributes).insert((*name).into(), (*value).into());
            }
        }
        let owned = |(name, value): &(&str, &str)| ((*name).to_owned(), (*value).to_owned());
        self.send(Change::Attributes(attributes.iter().map(owned).collect()));
    }

    /// Sends a key that the caller has pressed to the other participants.
    pub fn send_key(&self, key: char) {
        self.send(Change::Key(key));
    }

    /// [`Rooms::replace_agents`] for the participant's room.
    pub fn replace_agents(&self, agent_name: Option<&str>, at: Timestamp) {
        self.send(Change::Agents(agent_name.map(str::to_owned), at));
    }

    fn send(&self, change: Change) {
        if let Err(TrySendError::Full(_)) = self.changes.try_send(change) {
            tracing::warn!("attributes, a key or the fallback of a caller did not reach the room");
        }
    }

    /// Leaves the room with the reason that the other participants learn.
    pub fn depart(self, reason: Departure) {
        // Without the message, the participant leaves without a reason.
        let _ = self.changes.try_send(Change::Depart(reason));
    }

    /// Leaves the room, but keeps the leg, which moves to another room.
    pub fn leave_with_leg(self) {
        self.keeps_leg.store(true, Ordering::Relaxed);
    }

    /// The participant's id, available from `RoomEvent::Entered` on. Always `None` if the room's node runs an earlier
    /// version, which does not send it.
    #[must_use]
    pub fn participant(&self) -> Option<&ParticipantSid> {
        self.participant.get()
    }

    /// The participant's attributes as set by this node. Only an external server adds the changes of API clients.
    #[must_use]
    pub fn attributes(&self) -> Attributes {
        locked(&self.attributes).clone()
    }
}

impl Drop for RemoteParticipant {
    fn drop(&mut self) {
        if let Some(task) = &self.task {
            task.abort();
        }
    }
}

struct JoinTask {
    keeps_leg: Arc<AtomicBool>,
    participant: Arc<OnceLock<ParticipantSid>>,
    local: Arc<LocalNode>,
    rooms: Rooms,
    join: Join,
    audio: RelayedAudio,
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
    Full,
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
            Change::Depart(_) => {}
            Change::Attributes(pairs) => {
                let pairs: Vec<_> = pairs
                    .iter()
                    .map(|(name, value)| (&**name, &**value))
                    .collect();
                self.rooms.set_attributes(&self.handle, &pairs);
            }
            Change::Key(key) => self.rooms.send(&self.handle, Data::key(key)),
            Change::Agents(name, at) => {
                self.rooms
                    .replace_agents(&self.handle.room, name.as_deref(), at)
            }
        }
    }
}

impl Drop for LocalParticipant {
    fn drop(&mut self) {
        match self.keeps_leg.load(Ordering::Relaxed) {
            true => {
                self.rooms.leave_with_leg(&self.handle);
            }
            false => self.rooms.leave(&self.handle),
        }
    }
}

impl JoinTask {
    /// Joins the room and stays until the task is aborted or the room removes the participant. `joining` is the span of
    /// the first part.
    async fn run(self, mut changes: mpsc::Receiver<Change>, joining: Span) {
        let sink = Arc::clone(&self.join.sink);
        let found = self.find_room().instrument(joining).await;
        match found {
            Err(why) => sink.room_event(RoomEvent::NotEntered(why)),
            Ok(JoinedRoom::Here(handle, heard)) => {
                self.participant.get_or_init(|| handle.participant.clone());
                let participant = LocalParticipant {
                    rooms: self.rooms.clone(),
                    handle,
                    keeps_leg: Arc::clone(&self.keeps_leg),
                };
                sink.room_event(RoomEvent::Entered { heard });
                while let Some(change) = changes.recv().await {
                    participant.apply(change);
                }
            }
            Ok(JoinedRoom::There(stream)) => {
                let event = self.run_remote(*stream, &mut changes).await;
                sink.room_event(event);
            }
        }
    }

    /// Relays audio, and forwards events of the room, until the participant is removed or the connection is lost.
    async fn run_remote(
        &self,
        mut stream: RoomStream,
        changes: &mut mpsc::Receiver<Change>,
    ) -> RoomEvent {
        let session = from_wire::session(stream.session, &stream.entered);
        let attached = session.ok().zip(self.join.leg);
        let attached =
            attached.is_some_and(|(session, leg)| self.local.relay.attach(leg, &session).is_ok());
        if !attached {
            return RoomEvent::NotEntered(NotEntered::Unreachable);
        }
        if let Ok(participant) = ParticipantSid::try_new(&stream.entered.participant_sid) {
            self.participant.get_or_init(|| participant);
        }
        let heard = stream.entered.heard;
        self.join.sink.room_event(RoomEvent::Entered { heard });
        loop {
            let notice = tokio::select! {
                notice = stream.notices.message() => notice,
                Some(change) = changes.recv() => {
                    self.send_change(&stream, change).await;
                    continue;
                }
            };
            let Ok(Some(message)) = notice else {
                return RoomEvent::Lost;
            };
            if let Some(Notice::Key(key)) = &message.notice
                && let Ok(key) = key.parse()
            {
                self.join
                    .sink
                    .room_update(&RoomUpdate::Data(Arc::new(Data::key(key))));
            }
            match from_wire::event(message) {
                Some(removed @ RoomEvent::Removed(_)) => return removed,
                Some(event) => self.join.sink.room_event(event),
                None => {}
            }
        }
    }

    async fn send_change(&self, stream: &RoomStream, change: Change) {
        let Ok(mut client) = self.local.connections.client(&stream.node) else {
            return;
        };
        let (session, node) = (stream.session, stream.node.id);
        let sending = async {
            match change {
                Change::Depart(_) => Ok(tonic::Response::new(wire::Done {})),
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
    async fn find_room(&self) -> Result<JoinedRoom, NotEntered> {
        let deadline = Instant::now() + JOIN_TIMEOUT;
        loop {
            let order = self.local.view().order(self.join.room.as_str());
            let (alive, away): (Vec<_>, Vec<_>) = order.into_iter().partition(|node| node.is_alive);
            for node in alive.into_iter().chain(away).take(MAX_NODES_ASKED) {
                match self.ask_with_redirects(node).await {
                    Ok(Some(joined)) => return Ok(joined),
                    Ok(None) => {}
                    Err(JoinError::Full { .. }) => return Err(NotEntered::Full),
                }
            }
            if Instant::now() + RETRY_PAUSE >= deadline {
                return Err(NotEntered::Unreachable);
            }
            tokio::time::sleep(RETRY_PAUSE).await;
        }
    }

    /// Asks a node and follows its redirects. `None` if one of the nodes does not answer.
    async fn ask_with_redirects(
        &self,
        mut node: RoomNode,
    ) -> Result<Option<JoinedRoom>, JoinError> {
        for _ in 0..=MAX_REDIRECTS {
            let named = if node.id == self.local.id {
                match self.local.decide(&self.rooms, &self.join.room).await {
                    RoomLocation::Here => return self.enter_here().map(Some),
                    RoomLocation::Elsewhere(named) => named,
                }
            } else {
                match self.ask(&node).await {
                    Ok(JoinReply::Joined(stream)) => return Ok(Some(JoinedRoom::There(stream))),
                    Ok(JoinReply::Full) => return Err(JoinError::Full { most: 0 }),
                    Ok(JoinReply::Elsewhere(named)) => named,
                    Err(error) => {
                        tracing::info!(node = node.id, %error, "a node did not accept a participant");
                        return Ok(None);
                    }
                }
            };
            let Some(next) = self.local.view().node(named).cloned() else {
                return Ok(None);
            };
            node = next;
        }
        Ok(None)
    }

    fn enter_here(&self) -> Result<JoinedRoom, JoinError> {
        let joined = self.rooms.join(self.join.clone())?;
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
            Some(Notice::Full(_)) => Ok(JoinReply::Full),
            Some(
                Notice::Heard(_)
                | Notice::Unattended(_)
                | Notice::Fault(_)
                | Notice::Recorded(_)
                | Notice::Removed(_)
                | Notice::Checkpoint(_)
                | Notice::Key(_),
            )
            | None => Err(Status::internal("the first message is not an answer")),
        }
    }
}
