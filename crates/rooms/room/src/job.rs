//! A room's record of the jobs of its agents. `tandem-agents` decides about them.
//!
//! A *dispatch* is a room's request for an agent. A *job* is the work of one agent for a dispatch, and a *worker* is
//! the process that starts the agent. An *instance* of a room is one life of it, with its own sid. A room that is
//! opened again after the loss of its node is a new instance.

use tandem_model::{DispatchId, JobId, Region, RoomSid, WorkerId};

/// The jobs that a worker takes from a dispatch: LiveKit's `JobType`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum JobKind {
    /// One for the room.
    Room,
    /// One for each participant, from its first track on.
    Publisher,
    /// One for each participant.
    Participant,
}

/// The facts from which the next node of a room continues a job, with the same agent.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct JobRecord {
    pub id: JobId,
    /// The instance of the room in which this was recorded.
    pub room: RoomSid,
    pub dispatch: DispatchId,
    pub kind: JobKind,
    /// The identity of the participant that the job is for; `None` for [`JobKind::Room`].
    pub participant: Option<Box<str>>,
    pub progress: JobProgress,
    /// The latest assignment; `None` until a worker has accepted the job.
    pub assignment: Option<Assignment>,
    /// Whether the agent may have placed a call, and so must not be started again.
    pub has_dialled: bool,
}

/// How far a job has come.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum JobProgress {
    /// The job waits for a worker.
    Waiting,
    /// Its agent is in the room, or is expected there.
    Started,
    /// Its agent has left by itself a moment ago. Unless it returns, its work is done.
    Leaving,
    Succeeded,
    Failed,
}

/// One start of an agent for a job.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Assignment {
    /// Counted from 1.
    pub number: u32,
    /// The instance of the room in which the worker accepted the job. Both sides of a partition may use the same number.
    pub room: RoomSid,
    /// The identity of the agent.
    pub identity: Box<str>,
    pub worker: WorkerId,
    /// The region of the worker's node; `None` if it has none, or is unknown.
    pub region: Option<Region>,
}

impl JobRecord {
    /// Whether the job has succeeded or failed.
    #[must_use]
    pub fn has_ended(&self) -> bool {
        matches!(self.progress, JobProgress::Succeeded | JobProgress::Failed)
    }
}
