//! The agents that a room has requested.
//!
//! A *dispatch* is a room's request for an agent. `tandem-agents` reads a `RoomSnapshot`, derives *jobs* from its
//! dispatches, and gives them to workers. The room stores a record of each job, so that its next node can continue the
//! job. An agent that has *dialled* (placed an outbound call) is never started again, because it would dial again.

use std::sync::Arc;

use tandem_model::{
    AgentDispatch, CallStatus, DispatchId, JobId, ReasonCode, Timestamp, attribute,
};

use crate::{
    Departure, JobProgress, JobRecord, ParticipantInfo, ParticipantKind, Profile, RoomInfo,
};

/// The most dispatches of a room.
const MAX_DISPATCHES: usize = 64;

/// A room's request for an agent.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Dispatch {
    pub id: DispatchId,
    /// Without a name, it is for workers that serve all rooms.
    pub agent: AgentDispatch,
    pub created_at: Timestamp,
}

impl Dispatch {
    /// The restart policy of an agent that gets one job only: LiveKit's `JRP_NEVER`.
    pub const RESTART_NEVER: i32 = 1;
}

/// The facts of a room from which the jobs of its agents follow.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RoomSnapshot {
    pub info: RoomInfo,
    pub participants: Vec<ParticipantInfo>,
    /// The participants that are on their way from another node.
    pub expected: Vec<ParticipantInfo>,
    pub dispatches: Vec<Arc<Dispatch>>,
    /// Includes the jobs that have come with the room from another node.
    pub jobs: Vec<JobRecord>,
    /// The agents that have left by themselves and have not returned, oldest first; 64 at most.
    pub departed_agents: Vec<AgentDeparture>,
    /// The outbound calls that have begun in the room, including those that have ended.
    pub dialled_calls: u64,
}

impl RoomSnapshot {
    /// The W3C trace context of the call of `participant`, or else that of the room's first call.
    #[must_use]
    pub fn traceparent(&self, participant: Option<&ParticipantInfo>) -> Option<Box<str>> {
        participant
            .into_iter()
            .chain(&self.participants)
            // Other participants choose their own attributes.
            .filter(|one| one.kind == ParticipantKind::Sip)
            .find_map(|one| one.attributes.get(attribute::TRACEPARENT).cloned())
    }
}

/// Why an agent is no longer in its room.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct AgentDeparture {
    pub identity: Box<str>,
    pub reason: Departure,
}

/// The dispatches of a room, with the past events that decide whether an agent is started again. The events are
/// remembered, because the participant in question may have left before the next snapshot.
#[derive(Default)]
pub(crate) struct Dispatches {
    all: Vec<Arc<Dispatch>>,
    jobs: Vec<JobRecord>,
    departures: Vec<AgentDeparture>,
    dialled_calls: u64,
    /// Whether an agent has placed a call, even one whose dispatch was withdrawn since.
    has_agent_dialled: bool,
    /// Whether an agent that must not restart has been lost with the room's former node, and has left no job.
    has_lost_agent: bool,
}

impl Dispatches {
    pub(crate) fn add(&mut self, dispatch: Dispatch) -> Result<(), TooManyDispatches> {
        if self.all.len() >= MAX_DISPATCHES {
            return Err(TooManyDispatches);
        }
        // The automatic dispatch of a reopened room is no successor.
        self.has_lost_agent &= dispatch.agent.agent_name.is_empty();
        self.all.push(Arc::new(dispatch));
        Ok(())
    }

    pub(crate) fn remove(&mut self, id: &str) {
        self.all.retain(|dispatch| dispatch.id.as_str() != id);
        self.forget_orphans();
    }

    pub(crate) fn all(&self) -> &[Arc<Dispatch>] {
        &self.all
    }

    pub(crate) fn jobs(&self) -> &[JobRecord] {
        &self.jobs
    }

    /// Stores the record of a job in place of an earlier one, unless its dispatch is gone. Returns whether anything has
    /// changed.
    pub(crate) fn keep_job(&mut self, job: JobRecord) -> bool {
        if self.jobs.contains(&job) || self.all.iter().all(|one| one.id != job.dispatch) {
            return false;
        }
        self.forget_job(&job.id);
        self.jobs.push(job);
        true
    }

    pub(crate) fn forget_job(&mut self, id: &JobId) {
        self.jobs.retain(|job| job.id != *id);
    }

    pub(crate) fn has_started_job(&self) -> bool {
        self.jobs
            .iter()
            .any(|job| job.progress == JobProgress::Started)
    }

    /// Why the room lacks the agent that it has requested. `None` while one is there or on its way, and if all have
    /// finished their work.
    pub(crate) fn missing_agent(&self) -> Option<ReasonCode> {
        let mut has_failed = self.has_lost_agent;
        let mut is_waiting = false;
        for job in &self.jobs {
            match job.progress {
                JobProgress::Started | JobProgress::Leaving => return None,
                // Workers without a name are offered every room, also those that expect no agent.
                JobProgress::Waiting => {
                    is_waiting |= job.assignment.is_some() || self.is_named(job)
                }
                JobProgress::Failed => has_failed |= !self.has_finished_successor(job),
                JobProgress::Succeeded => {}
            }
        }
        if is_waiting {
            return Some(ReasonCode::NoAgentWorker);
        }
        has_failed.then_some(ReasonCode::AgentFailed)
    }

    /// Whether an agent that was requested later has finished its work. Agents that were requested together have
    /// different tasks, so none makes up for another.
    fn has_finished_successor(&self, failed: &JobRecord) -> bool {
        let requested_at = |job: &JobRecord| {
            let dispatch = self.all.iter().find(|one| one.id == job.dispatch)?;
            Some(dispatch.created_at)
        };
        self.jobs.iter().any(|job| {
            job.progress == JobProgress::Succeeded && requested_at(job) > requested_at(failed)
        })
    }

    fn is_named(&self, job: &JobRecord) -> bool {
        self.all
            .iter()
            .any(|one| one.id == job.dispatch && !one.agent.agent_name.is_empty())
    }

    /// Takes all dispatches and jobs of a room that was handed over.
    pub(crate) fn adopt(&mut self, dispatches: &[Arc<Dispatch>], jobs: &[JobRecord]) {
        for dispatch in dispatches {
            self.add_with_jobs(dispatch, jobs);
        }
    }

    /// Takes the dispatches and jobs of a lost room.
    pub(crate) fn inherit(&mut self, dispatches: &[Arc<Dispatch>], jobs: &[JobRecord]) {
        let mut missing = dispatches.to_vec();
        missing.retain(|one| self.all.iter().all(|own| own.id != one.id));
        // A newcomer may have opened this room first, and requested the same agents. Its dispatches are dropped,
        // because only the agents of the lost room know the conversation.
        self.all
            .retain(|own| missing.iter().all(|one| one.agent != own.agent));
        self.forget_orphans();
        for dispatch in &missing {
            let is_assigned = jobs
                .iter()
                .any(|job| job.dispatch == dispatch.id && job.assignment.is_some());
            // A dispatch that must not restart is dropped unless its job has an assignment. The lost node may have
            // started its one agent after the room was last saved.
            if is_assigned || dispatch.agent.restart_policy != Dispatch::RESTART_NEVER {
                self.add_with_jobs(dispatch, jobs);
            } else {
                self.has_lost_agent = true;
            }
        }
    }

    fn add_with_jobs(&mut self, dispatch: &Arc<Dispatch>, jobs: &[JobRecord]) {
        if self.all.len() >= MAX_DISPATCHES {
            return;
        }
        self.all.push(Arc::clone(dispatch));
        for job in jobs.iter().filter(|job| job.dispatch == dispatch.id) {
            if job.has_dialled {
                self.mark_dialled();
            }
            self.jobs.push(job.clone());
        }
    }

    /// Deletes the records of jobs whose dispatch was withdrawn.
    fn forget_orphans(&mut self) {
        self.jobs
            .retain(|job| self.all.iter().any(|one| one.id == job.dispatch));
    }

    /// Keeps only the dispatches of `agent_name`, and adds one if there is none.
    pub(crate) fn replace_agents(
        &mut self,
        agent_name: Option<&str>,
        id: DispatchId,
        created_at: Timestamp,
    ) {
        self.has_lost_agent = false;
        let first = self.all.first().map(|first| first.agent.clone());
        self.all
            .retain(|dispatch| Some(&*dispatch.agent.agent_name) == agent_name);
        self.forget_orphans();
        if let Some(name) = agent_name.filter(|_| self.all.is_empty()) {
            let agent = AgentDispatch {
                agent_name: name.into(),
                deployment: "".into(),
                ..first.unwrap_or_default()
            };
            self.all.push(Arc::new(Dispatch {
                id,
                agent,
                created_at,
            }));
        }
    }

    pub(crate) fn mark_dialled(&mut self) {
        self.has_agent_dialled = true;
    }

    pub(crate) fn names_agent(&self) -> bool {
        self.all
            .iter()
            .any(|dispatch| !dispatch.agent.agent_name.is_empty())
    }

    pub(crate) fn snapshot(
        &self,
        info: RoomInfo,
        participants: Vec<ParticipantInfo>,
        expected: Vec<ParticipantInfo>,
    ) -> RoomSnapshot {
        RoomSnapshot {
            info,
            participants,
            expected,
            dispatches: self.all.clone(),
            jobs: self.jobs.clone(),
            departed_agents: self.departures.clone(),
            dialled_calls: self.dialled_calls,
        }
    }

    /// Notes a participant that is about to join. If an agent has dialled, this also adds `attribute::AGENT_DIALLED` to
    /// the profile of a phone.
    pub(crate) fn note_join(&mut self, profile: &mut Profile) {
        self.departures
            .retain(|gone| gone.identity != profile.identity);
        if profile.kind != ParticipantKind::Sip {
            return;
        }
        // A call that is moved into the room, or continued after a failover, has been answered.
        if CallStatus::of(&profile.attributes) == Some(CallStatus::Dialing) {
            self.dialled_calls += 1;
        }
        if self.has_agent_dialled {
            profile
                .attributes
                .insert(attribute::AGENT_DIALLED.into(), "true".into());
        }
    }

    pub(crate) fn note_departure(&mut self, profile: &Profile, reason: Departure) {
        if profile.kind != ParticipantKind::Agent {
            return;
        }
        if self.departures.len() == MAX_DISPATCHES {
            self.departures.remove(0);
        }
        let identity = profile.identity.clone();
        self.departures.push(AgentDeparture { identity, reason });
    }
}

/// The room cannot request another agent.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("the room has its maximum of {MAX_DISPATCHES} dispatches: delete one")]
pub struct TooManyDispatches;
