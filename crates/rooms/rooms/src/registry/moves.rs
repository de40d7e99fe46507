//! Rooms that leave this node or come to it, and the jobs that go along.
//!
//! In a planned move, the old node gives the room up (`LeavingRoom`), the next node adopts it (`Rooms::adopt`), and the
//! participants follow. A room whose node was lost is opened again as a *successor*: a new instance with the saved
//! settings. A *job* is the work of one agent in a room. Its record is stored in the room, and so moves with it.

use std::sync::Arc;
use std::time::Instant;

use tandem_model::{JobId, Residency, RoomName, RoomSid, Timestamp};
use tandem_room::{JobRecord, ParticipantKind, Room, RoomSnapshot, SavedRoom};

use super::{Rooms, Shard};
use crate::ParticipantHandle;
use crate::hosted_room::{Gathering, HostedRoom, MovingRoom};

/// The state of a room for the dispatcher of its jobs.
pub struct JobsUpdate {
    /// The jobs that continue on another node. Each is returned once.
    pub moved: Vec<JobId>,
    /// `None` if this node has no room of this name.
    pub room: Option<RoomSnapshot>,
    /// The regions that the room's agents must be in.
    pub residency: Residency,
}

/// This node has another room of the same name.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
#[error("this node has another room of this name")]
pub(crate) struct NameTaken;

/// A room that this node has given up. Nobody finds it by its name, but its participants still hear each other.
///
/// Dropping it ends the room. Participants that have not been sent on then look for it as after the loss of a node.
pub(crate) struct LeavingRoom {
    rooms: Rooms,
    name: RoomName,
    is_adopted: bool,
}

impl LeavingRoom {
    /// Gives up a room, and returns its final state. `None` if it has ended, or if an earlier one is still leaving.
    pub(crate) fn begin(rooms: &Rooms, name: &RoomName) -> Option<(Self, MovingRoom)> {
        let mut shard = rooms.shard(name);
        if shard.leaving_by_name.contains_key(name) {
            return None;
        }
        let mut room = shard.rooms_by_name.remove(name)?;
        let moving = room.hand_over();
        shard.note_moved_jobs(name, &moving.saved.jobs);
        shard.leaving_by_name.insert(name.clone(), room);
        let leaving = Self {
            rooms: rooms.clone(),
            name: name.clone(),
            is_adopted: false,
        };
        Some((leaving, moving))
    }

    /// Sends the participants to the node that has adopted the room.
    pub(crate) fn send_to(&mut self, node: u64) {
        self.is_adopted = true;
        let followers =
            self.change(|room| room.take_followers(|one| one.kind != ParticipantKind::Egress));
        for (sink, mut checkpoint) in followers.into_iter().flatten() {
            checkpoint.destination = Some(node);
            sink.room_moved(checkpoint);
        }
    }

    /// Waits until only recorders are left.
    pub(crate) async fn deserted(&self) {
        let Some(mut changes) = self.change(HostedRoom::watch) else {
            return;
        };
        let has_participants = |room: &mut HostedRoom| room.state().info().participants > 0;
        while self.change(has_participants) == Some(true) && changes.changed().await.is_ok() {}
    }

    fn change<T>(&self, change: impl FnOnce(&mut HostedRoom) -> T) -> Option<T> {
        let mut shard = self.rooms.shard(&self.name);
        let room = shard.leaving_by_name.get_mut(&self.name)?;
        Some(change(room))
    }
}

impl Drop for LeavingRoom {
    fn drop(&mut self) {
        let mut shard = self.rooms.shard(&self.name);
        let Some(mut room) = shard.leaving_by_name.remove(&self.name) else {
            return;
        };
        let followers = room.take_followers(|one| one.kind != ParticipantKind::Egress);
        room.update(|room| {
            room.set_handed_over(self.is_adopted);
            room.delete();
        });
        drop(shard);
        // Only now, so that no leg leaves the old mix after it has entered the new one.
        for (sink, checkpoint) in followers {
            sink.room_moved(checkpoint);
        }
    }
}

impl Rooms {
    /// Continues a room that another node has given up. Repeating that has no effect.
    pub(crate) fn adopt(&self, moving: MovingRoom) -> Result<(), NameTaken> {
        let name = moving.name.clone();
        let saved = &moving.saved;
        let mut shard = self.shard(&name);
        if let Some(own) = shard.rooms_by_name.get(&name) {
            return (*own.state().sid() == saved.sid)
                .then_some(())
                .ok_or(NameTaken);
        }
        tracing::debug!(room = %saved.sid, participants = moving.participants.len(), "a room is adopted");
        let mut room = self.host_saved(saved.sid.clone(), &name, saved, saved.created_at);
        room.adopt(moving);
        self.add_observer(&mut room);
        // Shows the room to the dispatcher of jobs and to the recorder, also if it has no observer.
        room.update(|_| ());
        shard.rooms_by_name.insert(name, room);
        Ok(())
    }

    /// A new instance with the settings of a lost room. It has no dispatches until it inherits them.
    pub(super) fn new_successor(
        &self,
        name: &RoomName,
        former: &SavedRoom,
        at: Timestamp,
    ) -> Box<HostedRoom> {
        let sid = RoomSid::from_random(rand::random());
        tracing::debug!(room = %sid, "a room is opened");
        // If the former instance returns, the older one wins. The clock of its node may be ahead.
        let created_at = Timestamp {
            unix_nanos: at
                .unix_nanos
                .max(former.created_at.unix_nanos.saturating_add(1)),
        };
        let mut room = self.host_saved(sid, name, former, created_at);
        self.add_observer(&mut room);
        room
    }

    fn host_saved(
        &self,
        sid: RoomSid,
        name: &RoomName,
        saved: &SavedRoom,
        created_at: Timestamp,
    ) -> Box<HostedRoom> {
        // Only a room that a call has opened has no departure timeout in its settings.
        let defaults = self.call_timeouts();
        let room = Room::new(
            sid,
            name.clone(),
            &saved.config,
            defaults,
            created_at,
            Instant::now(),
        );
        self.host(room, None)
    }

    /// The callers that an adopted room waits for; `None` for other rooms.
    pub(crate) fn gathering(&self, name: &RoomName) -> Option<Gathering> {
        self.change(name, |room| room.gathering())?
    }

    /// Whether a participant is in a room that this node has given up.
    pub(crate) fn is_leaving(&self, handle: &ParticipantHandle) -> bool {
        self.shard(&handle.room).leaving_room_of(handle).is_some()
    }

    /// Takes a caller out of a room that this node has given up, but keeps its leg for the new path.
    pub(crate) fn release_moved_leg(&self, handle: &ParticipantHandle) {
        if let Some(room) = self.shard(&handle.room).leaving_room_of(handle) {
            room.release_leg(&handle.participant);
            room.leave_with_leg(&handle.participant, Instant::now());
        }
    }

    /// The state from which another process can continue a room of this node. This also finds a room that is leaving.
    #[must_use]
    pub fn saved(&self, name: &RoomName) -> Option<Arc<SavedRoom>> {
        let shard = self.shard(name);
        let room = shard
            .rooms_by_name
            .get(name)
            .or_else(|| shard.leaving_by_name.get(name))?;
        Some(Arc::new(room.save()))
    }

    /// Takes the moved jobs of a room and reads the room under one lock, so that a move is never taken for the end of
    /// the room.
    #[must_use]
    pub fn take_jobs_update(&self, name: &RoomName) -> JobsUpdate {
        let mut shard = self.shard(name);
        let moved = shard.moved_jobs.remove(name).unwrap_or_default();
        let room = shard.rooms_by_name.get(name);
        JobsUpdate {
            moved,
            room: room.map(|room| room.state().snapshot()),
            residency: room
                .map(|room| room.residency().clone())
                .unwrap_or_default(),
        }
    }

    /// Stores the record of a job in its room.
    pub fn keep_job(&self, name: &RoomName, job: JobRecord) {
        self.change(name, |room| room.update(|room| room.keep_job(job)));
    }

    /// Deletes the record of a job from its room.
    pub fn forget_job(&self, name: &RoomName, id: &JobId) {
        self.change(name, |room| room.update(|room| room.forget_job(id)));
    }

    /// Lets a room that has just opened continue the job that a returning agent brings: see [`SavedRoom::for_agent`].
    pub fn inherit_from_agent(&self, name: &RoomName, former: &SavedRoom, at: Timestamp) {
        self.change(name, |room| room.inherit_from_agent(former, at));
    }

    /// [`Room::admits_agent`]; `false` if this node does not have the room.
    #[must_use]
    pub fn admits_agent(&self, name: &RoomName, job: &str, number: u64, assigned_in: &str) -> bool {
        self.change(name, |room| {
            room.state().admits_agent(job, number, assigned_in)
        })
        .unwrap_or(false)
    }
}

impl Shard {
    pub(super) fn note_moved_jobs(&mut self, name: &RoomName, jobs: &[JobRecord]) {
        // A room with jobs counts as changed, so the dispatcher takes the entry out again.
        if !jobs.is_empty() {
            let moved = self.moved_jobs.entry(name.clone()).or_default();
            moved.extend(jobs.iter().map(|job| job.id.clone()));
        }
    }
}
