use std::fmt;
use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_model::{JobId, ReasonCode, WorkerId};
use tandem_room::{Dispatch, ParticipantInfo, RoomInfo};

/// How long a worker may take to answer an offer before the next one is asked. A later acceptance still counts.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(2);
/// The pause before workers that have not taken a job are asked again.
const RETRY_PAUSE: Duration = Duration::from_secs(5);
/// How long an agent may take to join. Starting a process and loading its models takes seconds.
pub(crate) const JOIN_TIMEOUT: Duration = Duration::from_secs(20);
/// How long an agent may be out of its room, as while it reconnects.
const REJOIN_TIMEOUT: Duration = Duration::from_secs(5);
/// How long a worker may take to connect again and claim its jobs. Its first attempt is immediate.
const RECLAIM_TIMEOUT: Duration = Duration::from_millis(500);
/// The maximum number of assignments of one job, so that an agent that always crashes is not started for ever.
pub(crate) const MAX_ASSIGNMENTS: u32 = 5;

/// The work of one agent in one room.
#[derive(Clone, Debug)]
pub struct Job {
    /// Stays the same if another worker takes over.
    pub id: JobId,
    pub kind: JobKind,
    pub dispatch: Arc<Dispatch>,
    pub room: RoomInfo,
    /// The participant that the job is for; `None` for [`JobKind::Room`].
    pub participant: Option<ParticipantInfo>,
    pub state: JobState,
    /// The worker that was last asked, or has the job.
    pub worker: Option<WorkerId>,
    /// The identity of the agent; `None` before the first assignment.
    pub identity: Option<Box<str>>,
    /// The reason for the last delay or restart, until an agent is in the room.
    pub fault: Option<JobFault>,
    pub created_at: Instant,
    /// When the state was entered.
    pub updated_at: Instant,
    pub assignments: u32,
    /// The workers that have had their turn in this round.
    pub(crate) asked: Vec<WorkerId>,
    /// The worker that was lost while it had the job, until another accepts it.
    pub(crate) lost_worker: Option<WorkerId>,
}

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

/// The progress of a job.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum JobState {
    /// No worker can be asked now.
    Pending,
    /// A worker has been asked.
    Offered,
    /// A worker has the job, and its agent has not joined yet.
    Assigned,
    /// The agent is in the room.
    Running,
    /// The agent has left, and its worker has not reported why.
    Left,
    /// The connection to the worker is lost. Its agent may still be running.
    Orphaned,
    Succeeded,
    Failed,
}

/// Why a job has no agent.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum JobFault {
    NoWorker,
    Declined,
    NoAnswer,
    NotJoined,
    WorkerLost,
    /// The worker has reported this error.
    Reported(Box<str>),
}

impl Job {
    /// Whether a connected worker has the job.
    #[must_use]
    pub fn is_assigned(&self) -> bool {
        matches!(
            self.state,
            JobState::Assigned | JobState::Running | JobState::Left
        )
    }

    /// Whether the job waits for a worker to accept it.
    #[must_use]
    pub fn is_waiting(&self) -> bool {
        matches!(self.state, JobState::Pending | JobState::Offered)
    }

    pub(crate) fn is_at(&self, worker: &WorkerId) -> bool {
        self.worker.as_ref() == Some(worker)
    }

    /// Whether the agent of the first worker runs. That worker may return before its old connection has timed out.
    pub(crate) fn has_first_agent(&self) -> bool {
        self.state == JobState::Running && self.assignments == 1
    }

    pub(crate) fn may_restart(&self) -> bool {
        self.dispatch.agent.restart_policy != Dispatch::RESTART_NEVER
            && self.assignments < MAX_ASSIGNMENTS
    }

    pub(crate) fn enter(&mut self, state: JobState, now: Instant) {
        self.state = state;
        self.updated_at = now;
    }

    pub(crate) fn deadline(&self) -> Option<Instant> {
        let timeout = match self.state {
            JobState::Pending if !self.asked.is_empty() => RETRY_PAUSE,
            JobState::Offered => ANSWER_TIMEOUT,
            JobState::Assigned => JOIN_TIMEOUT,
            JobState::Left => REJOIN_TIMEOUT,
            JobState::Orphaned => RECLAIM_TIMEOUT,
            JobState::Pending | JobState::Running | JobState::Succeeded | JobState::Failed => {
                return None;
            }
        };
        Some(self.updated_at + timeout)
    }
}

impl JobFault {
    /// The notice in the records of the room's calls.
    #[must_use]
    pub fn reason(&self) -> ReasonCode {
        match self {
            Self::NoWorker => ReasonCode::NoAgentWorker,
            Self::Declined
            | Self::NoAnswer
            | Self::NotJoined
            | Self::WorkerLost
            | Self::Reported(_) => ReasonCode::AgentFailed,
        }
    }

    /// A label for metrics.
    #[must_use]
    pub fn label(&self) -> &'static str {
        match self {
            Self::NoWorker => "no-worker",
            Self::Declined => "declined",
            Self::NoAnswer => "no-answer",
            Self::NotJoined => "not-joined",
            Self::WorkerLost => "worker-lost",
            Self::Reported(_) => "failed",
        }
    }
}

impl fmt::Display for JobFault {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(match self {
            Self::NoWorker => "no worker is available: start one with this agent name",
            Self::Declined => "the worker declined the job",
            Self::NoAnswer => "the worker did not answer",
            Self::NotJoined => "the worker accepted the job, but its agent did not join",
            Self::WorkerLost => "the connection to the worker was lost",
            Self::Reported(error) if error.is_empty() => "the agent failed: see its worker's log",
            Self::Reported(error) => error,
        })
    }
}
