use tandem_model::{DispatchId, JobId, RoomName, WorkerId};
use tandem_room::JobRecord;

use crate::{Job, JobError};

/// An action for the adapter.
#[derive(Clone, Debug)]
pub enum Output {
    /// Ask a worker whether it takes a job.
    Offer(WorkerId, JobId),
    /// Tell a worker to end a job.
    Terminate(WorkerId, JobId),
    /// Remove the agent with this identity from a room, if it is there.
    Remove(RoomName, Box<str>),
    /// Tell the operator that a job is delayed or interrupted.
    Report(JobId, JobError),
    /// Tell the application that a job has entered another [`JobPhase`](crate::JobPhase).
    NewPhase(Box<Job>),
    /// The agent of this dispatch has placed a call, so the room must not request it again on another node.
    Dialled(RoomName, DispatchId),
    /// Store the record of a job in its room, which takes it along if it moves.
    Keep(RoomName, Box<JobRecord>),
    /// Delete the record of a job from its room.
    Forget(RoomName, JobId),
    /// This node reports the end of a job from now on. Another has reported its present phase.
    Adopted(Box<Job>),
    /// Another node reports the end of a job.
    Released(JobId),
}
