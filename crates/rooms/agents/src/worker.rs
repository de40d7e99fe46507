use tandem_model::{AgentDispatch, ProjectId, RoomName};

use crate::JobKind;

/// The load that a job is assumed to add. Workers report theirs only every 2.5 s, and a burst of calls must be spread.
const JOB_LOAD: f32 = 0.02;

/// A process that runs agents.
#[derive(Clone, PartialEq, Debug)]
pub struct Worker {
    /// The project of its API key. It gets jobs only in the rooms of this project.
    pub project: ProjectId,
    /// Empty for a worker that serves all rooms that name no agent.
    pub agent_name: Box<str>,
    pub deployment: Box<str>,
    pub kind: JobKind,
    /// The node with the worker's connection; `None` if that node has not named itself.
    pub node: Option<u64>,
    pub status: WorkerStatus,
}

/// The last report of a worker.
#[derive(Clone, Copy, PartialEq, Default, Debug)]
pub struct WorkerStatus {
    /// The worker takes no more jobs, because it is overloaded or draining.
    pub is_full: bool,
    /// 0 to 1.
    pub load: f32,
    /// Its jobs, and those that it has been offered since the report.
    pub jobs: u32,
}

impl Worker {
    pub(crate) fn serves(&self, room: &RoomName, agent: &AgentDispatch, kind: JobKind) -> bool {
        self.project == room.project()
            && self.kind == kind
            && self.agent_name == agent.agent_name
            && self.deployment == agent.deployment
    }

    pub(crate) fn expected_load(&self) -> f32 {
        self.status.load + JOB_LOAD * self.status.jobs as f32
    }
}
