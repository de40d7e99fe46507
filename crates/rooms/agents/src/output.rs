use tandem_model::{DispatchId, JobId, RoomName, WorkerId};
use tandem_room::JobRecord;

use crate::{Job, JobError};

/// An action that the `Dispatcher` asks its owner to carry out.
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
    /// The job has come here with its room. The former node has reported its present phase to the application, and this
    /// node must report its end.
    Adopted(Box<Job>),
    /// The job has left with its room, so the next node reports its end.
    Released(JobId),
}
