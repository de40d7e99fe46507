//! The state of one job, and its timeouts.
//!
//! A *dispatch* is a room's request for an agent, and yields jobs. A job is *offered* to one *worker* (a process that
//! runs agents) after another. When a worker accepts, that is an *assignment*, and the worker starts an agent that
//! joins the room. If the agent fails, the job is offered again, unless the agent has *dialled*: its successor would
//! place the same phone call again.

use std::fmt;
use std::sync::Arc;
use std::time::{Duration, Instant};

use strum::IntoStaticStr;
use tandem_model::{JobId, ReasonCode, Residency, RoomSid, WorkerId};
use tandem_room::{
    Assignment, Dispatch, JobKind, JobProgress, JobRecord, ParticipantInfo, RoomInfo, RoomSnapshot,
};

use crate::Site;

/// How long a worker may take to answer an offer before the next one is asked. A later acceptance still counts.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(2);
/// The pause before workers that have not taken a job are asked again.
const RETRY_PAUSE: Duration = Duration::from_secs(5);
/// How long an agent may take to join. Starting a process and loading its models takes seconds.
pub(crate) const JOIN_TIMEOUT: Duration = Duration::from_secs(20);
/// How long an agent may be out of its room, as while it reconnects.
const REJOIN_TIMEOUT: Duration = Duration::from_secs(5);
/// How long an agent may take to follow its room to another node. It notices a silent node after 4 s, and LiveKit's SDKs
/// wait up to 7 s between two attempts.
pub const FOLLOW_TIMEOUT: Duration = Duration::from_secs(15);
/// How long an agent may still take to join after its worker's connection has ended. The worker may be dead, or may
/// never have received the assignment.
const ORPHAN_JOIN_TIMEOUT: Duration = Duration::from_secs(10);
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
    /// The W3C trace context of the call that the job serves; `None` unless that call is traced.
    pub traceparent: Option<Box<str>>,
    pub state: JobState,
    /// The worker that was last asked, or has the job.
    pub worker: Option<WorkerId>,
    /// The identity of the agent; `None` before the first assignment.
    pub identity: Option<Box<str>>,
    /// The reason for the last delay or restart, until an agent is in the room.
    pub fault: Option<JobError>,
    pub created_at: Instant,
    /// When the state was entered.
    pub updated_at: Instant,
    /// How often a worker has accepted the job.
    pub assignments: u32,
    /// The workers that have had their turn in this round.
    pub(crate) asked: Vec<WorkerId>,
    /// The worker that has last accepted the job.
    pub(crate) assignee: Option<WorkerId>,
    /// The instance of the room in which `assignee` accepted the job.
    pub(crate) assigned_in: Option<RoomSid>,
    /// Whether the job has come from another node, and its agent has not been here yet.
    pub(crate) is_following: bool,
    /// The worker of a replaced agent, until it has reported that agent's end. Reports name no assignment.
    pub(crate) former_worker: Option<WorkerId>,
    /// Whether the job has placed a call on another node.
    has_dialled_before: bool,
    /// The region and distance of `assignee`, which are kept because the agent outlives the worker's connection.
    pub(crate) assignee_site: Option<Site>,
    /// The regions that the agent must be in.
    pub(crate) residency: Residency,
    /// When the connection of the worker that has the job has ended. Its agent may well be running.
    pub(crate) worker_lost_at: Option<Instant>,
    /// The last other connection that has named the job as its own. Nothing proves that, so it cannot end the job.
    pub(crate) claimant: Option<WorkerId>,
    /// In [`JobState::Left`]: whether the agent's connection has failed, so that its work is not done.
    pub(crate) is_agent_lost: bool,
    /// The room's count of outbound calls in the last snapshot.
    pub(crate) room_calls: u64,
    /// The same count at the first assignment. Any later call may be the agent's.
    pub(crate) calls_before_agent: Option<u64>,
    /// The last phase that has been reported.
    pub(crate) reported_phase: Option<JobPhase>,
}

/// The progress of a job as applications see it: LiveKit's `agent_job_*` webhooks.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum JobPhase {
    /// The job waits for a worker, also after its agent has failed.
    Pending,
    Started,
    Ended,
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
    /// The agent is in the room, whether or not its worker is connected.
    Running,
    /// The agent is out of its room, and may still return.
    Left,
    Succeeded,
    Failed,
}

/// Why a job has no agent.
#[derive(Clone, PartialEq, Eq, Debug, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum JobError {
    NoWorker,
    /// The agent has workers, and all are full. For metrics, that is one way to have no worker.
    #[strum(serialize = "no-worker")]
    WorkersFull,
    /// The free workers, or the agent, are outside the regions that a call in the room never leaves.
    OutsideRegions,
    Declined,
    NoAnswer,
    NotJoined,
    /// The worker's connection ended before its agent had joined.
    WorkerLost,
    /// The agent has become silent on signalling and media, or has left with an error.
    AgentLost,
    /// The agent has failed after it placed a call.
    LostAfterDialling,
    /// The worker has reported this error.
    #[strum(serialize = "failed")]
    Reported(Box<str>),
}

impl Job {
    pub(crate) fn new(
        id: JobId,
        wanted: &WantedJob<'_>,
        room: &RoomSnapshot,
        now: Instant,
    ) -> Self {
        Self {
            id,
            kind: wanted.kind,
            dispatch: Arc::clone(wanted.dispatch),
            room: room.info.clone(),
            participant: wanted.participant.cloned(),
            traceparent: room.traceparent(wanted.participant),
            state: JobState::Pending,
            worker: None,
            identity: None,
            fault: None,
            created_at: now,
            updated_at: now,
            assignments: 0,
            asked: Vec::new(),
            assignee: None,
            assigned_in: None,
            is_following: false,
            former_worker: None,
            has_dialled_before: false,
            assignee_site: None,
            residency: Residency::ANYWHERE,
            worker_lost_at: None,
            claimant: None,
            is_agent_lost: false,
            room_calls: room.dialled_calls,
            calls_before_agent: None,
            reported_phase: None,
        }
    }

    /// Continues a job that has come with its room. `None` while the room lacks the participant that it is for.
    pub(crate) fn resume(record: &JobRecord, room: &RoomSnapshot, now: Instant) -> Option<Self> {
        let mut people = room.participants.iter().chain(&room.expected);
        let participant = match &record.participant {
            Some(identity) => Some(people.find(|one| one.identity == *identity)?),
            None => None,
        };
        let mut dispatches = room.dispatches.iter();
        let wanted = WantedJob {
            dispatch: dispatches.find(|one| one.id == record.dispatch)?,
            kind: record.kind,
            participant,
        };
        let mut job = Self::new(record.id.clone(), &wanted, room, now);
        job.state = match record.progress {
            JobProgress::Waiting => JobState::Pending,
            JobProgress::Started | JobProgress::Leaving => JobState::Left,
            JobProgress::Succeeded => JobState::Succeeded,
            JobProgress::Failed => JobState::Failed,
        };
        job.is_following = record.progress == JobProgress::Started;
        job.is_agent_lost = job.is_following;
        job.has_dialled_before = record.has_dialled;
        if let Some(assignment) = &record.assignment {
            job.assignments = assignment.number;
            job.assigned_in = Some(assignment.room.clone());
            job.identity = Some(assignment.identity.clone());
            job.assignee = Some(assignment.worker.clone());
            job.assignee_site = Some(Site {
                region: assignment.region.clone(),
                round_trip: Duration::MAX,
                is_silent: false,
            });
            job.worker = Some(assignment.worker.clone());
            job.calls_before_agent = Some(room.dialled_calls);
        }
        Some(job)
    }

    /// The facts that the room takes along if it moves.
    pub(crate) fn record(&self) -> JobRecord {
        JobRecord {
            id: self.id.clone(),
            room: self.room.sid.clone(),
            dispatch: self.dispatch.id.clone(),
            kind: self.kind,
            participant: self.participant.as_ref().map(|one| one.identity.clone()),
            progress: match self.state {
                JobState::Pending | JobState::Offered => JobProgress::Waiting,
                JobState::Left if !self.is_agent_lost => JobProgress::Leaving,
                JobState::Assigned | JobState::Running | JobState::Left => JobProgress::Started,
                JobState::Succeeded => JobProgress::Succeeded,
                JobState::Failed => JobProgress::Failed,
            },
            assignment: self.assignment(),
            has_dialled: self.has_dialled(),
        }
    }

    fn assignment(&self) -> Option<Assignment> {
        Some(Assignment {
            number: self.assignments,
            room: self.assigned_in.clone()?,
            identity: self.identity.clone()?,
            worker: self.assignee.clone()?,
            region: self.assignee_site.as_ref()?.region.clone(),
        })
    }

    #[must_use]
    pub fn phase(&self) -> JobPhase {
        match self.state {
            JobState::Pending | JobState::Offered => JobPhase::Pending,
            JobState::Assigned | JobState::Running | JobState::Left => JobPhase::Started,
            JobState::Succeeded | JobState::Failed => JobPhase::Ended,
        }
    }

    /// Whether a worker has accepted the job, and the job has not ended.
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

    /// Whether a call was placed into the room since the first assignment. Agents dial with their worker's API key, so
    /// such a call cannot be told from one of the application, and a wrong guess must not call anybody twice.
    pub(crate) fn has_dialled(&self) -> bool {
        self.has_dialled_before
            || self
                .calls_before_agent
                .is_some_and(|before| self.room_calls > before)
    }

    pub(crate) fn may_restart(&self) -> bool {
        self.dispatch.agent.restart_policy != Dispatch::RESTART_NEVER
            && self.assignments < MAX_ASSIGNMENTS
            && !self.has_dialled()
    }

    pub(crate) fn deadline(&self) -> Option<Instant> {
        let timeout = match self.state {
            JobState::Pending if !self.asked.is_empty() => RETRY_PAUSE,
            JobState::Offered => ANSWER_TIMEOUT,
            JobState::Assigned => return Some(self.join_deadline()),
            JobState::Left if self.is_following => FOLLOW_TIMEOUT,
            JobState::Left => REJOIN_TIMEOUT,
            JobState::Pending | JobState::Running | JobState::Succeeded | JobState::Failed => {
                return None;
            }
        };
        Some(self.updated_at + timeout)
    }

    fn join_deadline(&self) -> Instant {
        let usual = self.updated_at + JOIN_TIMEOUT;
        self.worker_lost_at
            .map_or(usual, |lost_at| usual.min(lost_at + ORPHAN_JOIN_TIMEOUT))
    }
}

/// A job that a room needs, whether or not it exists yet.
pub(crate) struct WantedJob<'a> {
    pub(crate) dispatch: &'a Arc<Dispatch>,
    pub(crate) kind: JobKind,
    pub(crate) participant: Option<&'a ParticipantInfo>,
}

impl WantedJob<'_> {
    pub(crate) fn is(&self, job: &Job) -> bool {
        job.dispatch.id == self.dispatch.id
            && job.kind == self.kind
            && job.participant.as_ref().map(|one| &one.sid) == self.participant.map(|one| &one.sid)
    }
}

impl JobError {
    /// The notice in the records of the room's calls.
    #[must_use]
    pub fn reason(&self) -> ReasonCode {
        match self {
            Self::NoWorker | Self::WorkersFull => ReasonCode::NoAgentWorker,
            Self::OutsideRegions => ReasonCode::OutsideRegions,
            Self::Declined
            | Self::NoAnswer
            | Self::NotJoined
            | Self::WorkerLost
            | Self::AgentLost
            | Self::LostAfterDialling
            | Self::Reported(_) => ReasonCode::AgentFailed,
        }
    }

    /// [`Self::reason`], after the notice that names its cause if there is one.
    pub fn notices(&self) -> impl Iterator<Item = ReasonCode> {
        let cause = (*self == Self::WorkersFull).then_some(ReasonCode::AgentWorkersFull);
        cause.into_iter().chain([self.reason()])
    }

    /// A label for metrics.
    #[must_use]
    pub fn label(&self) -> &'static str {
        self.into()
    }
}

impl fmt::Display for JobError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(match self {
            Self::NoWorker => "no worker is available: start one with this agent name",
            Self::WorkersFull => "no worker is available: all with this agent name are full, so add one",
            Self::OutsideRegions => "the worker is outside the regions of a call in the room: start one there",
            Self::Declined => "the worker declined the job",
            Self::NoAnswer => "the worker did not answer",
            Self::NotJoined => "the worker accepted the job, but its agent did not join",
            Self::WorkerLost => "the connection to the worker was lost, and its agent did not join",
            Self::AgentLost => "the agent vanished from its room: see its worker's log",
            Self::LostAfterDialling => "the agent failed after it had dialled, and is not started again: it would dial again",
            Self::Reported(error) if error.is_empty() => "the agent failed: see its worker's log",
            Self::Reported(error) => error,
        })
    }
}
