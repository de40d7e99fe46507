//! The gateway's handle to a participant whose room may be on another node.
//!
//! The gateway holds a `RemoteParticipant`, whose methods never block. They queue a `Change` for a task that talks to
//! the room: a `JoinTask`, or the task of an external server's backend. That task holds the other end, the
//! `ParticipantLink`. A *key* is a DTMF key, and a *leg* is the caller's audio stream in the media engine.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock};

use arc_swap::ArcSwapOption;
use tandem_model::{Attributes, ParticipantSid, Timestamp};
use tandem_tasks::lock;
use tokio::sync::mpsc::error::TrySendError;
use tokio::sync::{mpsc, oneshot};

use crate::{
    Data, Departure, Key, ParticipantHandle, Redispatch, Rooms, SavedParticipant, SavedRoom,
};

/// Attribute changes and keys that may wait to be sent.
const CHANGE_BOUND: usize = 64;
/// Answers to RPCs leave this many places free, so that a flood of requests cannot displace the state of the call.
const RESERVED_CHANGES: usize = 16;

/// Input of a caller for its room.
pub enum Change {
    /// The call has ended.
    Depart(Departure),
    /// An empty value removes the attribute.
    Attributes(Vec<(String, String)>),
    Key(Key),
    /// An answer to an RPC.
    Packet(Data),
    /// Data for everybody, and its receipt. That is sent if the data is delivered, and is dropped otherwise.
    Broadcast(Data, oneshot::Sender<()>),
    /// See [`crate::Rooms::replace_agents`].
    Agents(Option<String>, Timestamp),
    /// See [`crate::Rooms::redispatch`].
    Redispatch(Box<Redispatch>),
}

/// A participant that is joining, or has joined, a room that may be on another node. Dropping it leaves the room.
pub struct RemoteParticipant {
    attributes: Arc<Mutex<Attributes>>,
    changes: mpsc::Sender<Change>,
    /// Set when the leg moves to another room, so that leaving does not remove it from its mix.
    pub(super) keeps_leg: Arc<AtomicBool>,
    /// Set before `RoomEvent::Entered`.
    participant: Arc<OnceLock<ParticipantSid>>,
    /// Set if the room has turned out to be on this node. Changes then bypass the queue.
    pub(super) here: Arc<Mutex<Option<LocalParticipant>>>,
    /// The last state that the room's node has reported.
    pub(super) room: Arc<ArcSwapOption<SavedRoom>>,
    /// The same for the participant. Stored after the room and the attributes, so that these are at least as new as its
    /// version.
    pub(super) saved: Arc<ArcSwapOption<SavedParticipant>>,
    /// Dropping it ends the task, and a message does so without leaving the room. `None` if a backend owns the task.
    pub(super) task: Option<oneshot::Sender<()>>,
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

pub(super) fn locked<T>(shared: &Mutex<T>) -> MutexGuard<'_, T> {
    lock(shared)
}

/// A participant in a room on this node.
pub(super) struct LocalParticipant {
    pub(super) rooms: Rooms,
    pub(super) handle: ParticipantHandle,
}

impl LocalParticipant {
    pub(super) fn apply(&self, change: Change) {
        match change {
            Change::Depart(reason) => self.rooms.depart(&self.handle, reason),
            Change::Packet(data) => {
                self.rooms.send(&self.handle, data);
            }
            Change::Broadcast(data, receipt) => {
                if !receipt.is_closed() && self.rooms.send_to_clients(&self.handle, data) {
                    // The requester may have given up just now.
                    let _ = receipt.send(());
                }
            }
            Change::Attributes(pairs) => {
                let pairs: Vec<_> = pairs
                    .iter()
                    .map(|(name, value)| (&**name, &**value))
                    .collect();
                self.rooms.set_attributes(&self.handle, &pairs);
            }
            Change::Key(key) => {
                self.rooms.send(&self.handle, key.into());
            }
            Change::Redispatch(change) => self.rooms.redispatch(&self.handle, &change),
            Change::Agents(name, at) => {
                self.rooms
                    .replace_agents(&self.handle.room, name.as_deref(), at)
            }
        }
    }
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
            here: Arc::default(),
            room: Arc::default(),
            saved: Arc::default(),
            task: None,
        };
        let link = ParticipantLink {
            changes: inbox,
            participant: Arc::clone(&remote.participant),
            attributes: Arc::clone(&remote.attributes),
        };
        (remote, link)
    }

    /// Merges attributes into the participant's: here at once, and soon on the node of the room.
    pub fn set_attributes(&mut self, attributes: &[(&str, &str)]) {
        self.merge_attributes(attributes);
        let owned = |(name, value): &(&str, &str)| ((*name).to_owned(), (*value).to_owned());
        self.send(Change::Attributes(attributes.iter().map(owned).collect()));
    }

    /// [`crate::Rooms::redispatch`] for the participant. Its attributes change here at once.
    pub fn redispatch(&mut self, change: Redispatch) {
        self.merge_attributes(&change.attribute_pairs());
        self.send(Change::Redispatch(Box::new(change)));
    }

    fn merge_attributes(&self, attributes: &[(&str, &str)]) {
        for (name, value) in attributes {
            if value.is_empty() {
                locked(&self.attributes).remove(*name);
            } else {
                locked(&self.attributes).insert((*name).into(), (*value).into());
            }
        }
    }

    /// Sends a key that the caller has pressed to the other participants.
    pub fn send_key(&self, key: Key) {
        self.send(Change::Key(key));
    }

    /// Sends an answer to an RPC. It is lost if too many wait.
    pub fn send_packet(&self, data: Data) {
        if self.changes.capacity() > RESERVED_CHANGES {
            self.send(Change::Packet(data));
        }
    }

    /// [`crate::Rooms::send_to_clients`] for the participant. `receipt` is dropped unless the data is delivered.
    pub fn send_to_clients(&self, data: Data, receipt: oneshot::Sender<()>) {
        if self.changes.capacity() > RESERVED_CHANGES {
            self.send(Change::Broadcast(data, receipt));
        }
    }

    /// [`crate::Rooms::replace_agents`] for the participant's room.
    pub fn replace_agents(&self, agent_name: Option<&str>, at: Timestamp) {
        self.send(Change::Agents(agent_name.map(str::to_owned), at));
    }

    fn send(&self, change: Change) {
        // Held while the change is queued, so that the task cannot take the queue's last changes in between.
        let here = locked(&self.here);
        if let Some(participant) = &*here {
            participant.apply(change);
        } else if let Err(TrySendError::Full(_)) = self.changes.try_send(change) {
            tracing::warn!("attributes, a key or the fallback of a caller did not reach the room");
        }
    }

    /// Leaves the room with the reason that the other participants learn.
    pub fn depart(self, reason: Departure) {
        // If the queue is full, the participant leaves without a reason.
        self.send(Change::Depart(reason));
    }

    /// Gives up a participant whose room has turned out to be on this node. From now on, use the returned handle with
    /// [`Rooms`], which is cheaper and always current. Dropping `self` then no longer leaves the room.
    pub fn take_local(&mut self) -> Option<ParticipantHandle> {
        Some(locked(&self.here).take()?.handle)
    }

    /// Stops serving the participant, but does not leave a room on another node. The participant waits there for
    /// the gateway that continues its call, as after a failure of this one.
    pub fn abandon(self) {
        if let Some(task) = self.task {
            // The task may have ended.
            let _ = task.send(());
        }
    }

    /// Leaves the room, but keeps the leg, which moves to another room.
    pub fn leave_with_leg(self) {
        self.keeps_leg.store(true, Ordering::Relaxed);
    }

    /// The participant's id, available from `RoomEvent::Entered` on.
    #[must_use]
    pub fn participant(&self) -> Option<&ParticipantSid> {
        self.participant.get()
    }

    /// The room as its node has last reported it. Outdated if the room is on this node: see [`crate::Rooms::saved`].
    #[must_use]
    pub fn saved_room(&self) -> Option<Arc<SavedRoom>> {
        self.room.load_full()
    }

    /// The participant as the room's node has last reported it. `None` in the room of an external server.
    #[must_use]
    pub fn saved(&self) -> Option<SavedParticipant> {
        self.saved.load().as_deref().cloned()
    }

    /// The participant's attributes, with the changes of API clients that have reached this node.
    #[must_use]
    pub fn attributes(&self) -> Attributes {
        locked(&self.attributes).clone()
    }
}
