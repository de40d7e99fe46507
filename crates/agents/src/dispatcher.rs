//! Offers jobs to workers, one worker at a time, until one accepts.
//!
//! A dispatch is a room's request for an agent, and yields jobs. A worker is a process that starts an agent for each
//! job that it accepts. The adapter is the code that performs the I/O for this state machine.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_model::{JobId, RoomName, WorkerId};
use tandem_room::{Dispatch, ParticipantInfo, RoomSnapshot};

use crate::{Job, JobFault, JobKind, JobState, Worker, WorkerStatus};

/// How long a worker is asked last after its agent did not join. A worker that accepts jobs and does nothing has the
/// lowest load, and would otherwise delay every call.
const DEMOTION: Duration = Duration::from_secs(600);

/// The jobs of the rooms on one node, and all workers.
///
/// After every method that changes it, drain [`Self::poll_output`].
#[derive(Default)]
pub struct Dispatcher {
    jobs: BTreeMap<JobId, Job>,
    ids_by_room: BTreeMap<RoomName, Vec<JobId>>,
    pool: Pool,
}

/// The workers, and the messages for them.
#[derive(Default)]
struct Pool {
    workers: BTreeMap<WorkerId, Worker>,
    demoted_until: BTreeMap<WorkerId, Instant>,
    outputs: VecDeque<Output>,
}

/// An action for the adapter.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Output {
    /// Ask a worker whether it takes a job.
    Offer(WorkerId, JobId),
    /// Tell a worker to end a job.
    Terminate(WorkerId, JobId),
    /// Remove the agent with this identity from a room, if it is there.
    Remove(RoomName, Box<str>),
    /// Tell the operator that a job is delayed or interrupted.
    Report(JobId, JobFault),
}

/// A worker's answer to an offer.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Availability {
    /// Its agent will join with this identity.
    Accepted(Box<str>),
    /// Another worker may be asked.
    Declined,
    /// The room needs no agent.
    Terminated,
}

impl Dispatcher {
    /// All workers.
    pub fn workers(&self) -> impl Iterator<Item = (&WorkerId, &Worker)> {
        self.pool.workers.iter()
    }

    /// All jobs. Ended ones stay as long as their dispatch and participant.
    pub fn jobs(&self) -> impl Iterator<Item = &Job> {
        self.jobs.values()
    }

    /// The jobs of one room.
    pub fn jobs_of(&self, room: &RoomName) -> impl Iterator<Item = &Job> {
        let ids = self.ids_by_room.get(room).into_iter().flatten();
        ids.filter_map(|id| self.jobs.get(id))
    }

    /// The job with this id.
    #[must_use]
    pub fn job(&self, id: &str) -> Option<&Job> {
        self.jobs.get(id)
    }

    /// Adds a worker. Its kind may need new jobs, so [`Self::update_room`] must follow for all rooms.
    ///
    /// A worker that returns with the same id was only cut off from this node, and still runs its agents. It gets its jobs
    /// back. After a second assignment, the end of the old agent would end the new one, because both have the job's id.
    pub fn add_worker(&mut self, id: WorkerId, worker: Worker, now: Instant) {
        for job in self.jobs.values_mut() {
            if job.lost_worker.take_if(|lost| *lost == id).is_some()
                && (job.is_waiting() || job.state == JobState::Orphaned)
            {
                job.worker = Some(id.clone());
                job.enter(JobState::Assigned, now);
            }
        }
        self.pool.workers.insert(id, worker);
        self.offer_pending(now);
    }

    /// Takes a worker's report of its load.
    pub fn update_worker(&mut self, id: &WorkerId, status: WorkerStatus, now: Instant) {
        // Always stores the status. A worker that was full before may now take pending jobs.
        if let Some(worker) = self.pool.workers.get_mut(id)
            && std::mem::replace(&mut worker.status, status).is_full
        {
            self.offer_pending(now);
        }
    }

    /// Removes a worker whose connection has ended.
    pub fn remove_worker(&mut self, id: &WorkerId, now: Instant) {
        self.pool.workers.remove(id);
        self.pool.demoted_until.remove(id);
        for job in self.jobs.values_mut().filter(|job| job.is_at(id)) {
            if job.is_assigned() {
                job.lost_worker = Some(id.clone());
                job.enter(JobState::Orphaned, now);
            } else if job.state == JobState::Offered {
                self.pool.offer(job, now);
            }
        }
    }

    /// Gives a job back to a worker that has connected again, unless another one has taken over.
    pub fn reclaim(&mut self, worker: &WorkerId, job: &str, now: Instant) {
        if let Some(job) = self.jobs.get_mut(job)
            && job.identity.is_some()
            && (job.is_waiting() || job.state == JobState::Orphaned || job.has_first_agent())
        {
            job.worker = Some(worker.clone());
            job.fault = None;
            job.enter(JobState::Running, now);
        }
    }

    /// Takes the answer to an offer. Returns the job if the worker is to receive the assignment.
    pub fn answer(
        &mut self,
        worker: &WorkerId,
        job: &str,
        answer: Availability,
        now: Instant,
    ) -> Option<&Job> {
        let job = self
            .jobs
            .get_mut(job)
            .filter(|job| job.is_waiting() && job.asked.contains(worker))?;
        match answer {
            Availability::Accepted(identity) => {
                // The previous agent is removed only now: it may keep talking after its worker is lost.
                self.pool.remove_agent(job);
                job.identity = Some(identity);
                job.worker = Some(worker.clone());
                job.lost_worker = None;
                job.assignments += 1;
                job.enter(JobState::Assigned, now);
                return Some(job);
            }
            Availability::Terminated => job.enter(JobState::Succeeded, now),
            Availability::Declined if job.is_at(worker) => {
                self.pool.report(job, JobFault::Declined);
                self.pool.offer(job, now);
            }
            Availability::Declined => {}
        }
        None
    }

    /// Takes a worker's report that a job has ended, with the error if it has failed.
    pub fn end_job(&mut self, worker: &WorkerId, job: &str, error: Option<Box<str>>, now: Instant) {
        if let Some(job) = self
            .jobs
            .get_mut(job)
            .filter(|job| job.is_assigned() && job.is_at(worker))
        {
            self.pool.remove_agent(job);
            match error {
                None => job.enter(JobState::Succeeded, now),
                Some(error) => self.pool.restart(job, JobFault::Reported(error), now),
            }
        }
    }

    /// Makes the jobs of a room match its state; `None` if it has ended. `new_id` names new jobs.
    pub fn update_room(
        &mut self,
        name: &RoomName,
        room: Option<&RoomSnapshot>,
        mut new_id: impl FnMut() -> JobId,
        now: Instant,
    ) {
        let ids = self.ids_by_room.remove(name).unwrap_or_default();
        let mut jobs: Vec<Job> = ids.iter().filter_map(|id| self.jobs.remove(id)).collect();
        let is_obsolete = |job: &mut Job| !room.is_some_and(|room| self.pool.is_needed(job, room));
        for job in jobs.extract_if(.., is_obsolete).collect::<Vec<_>>() {
            self.pool.terminate(&job);
            // A later room of the same name has other agents.
            if room.is_some_and(|room| room.info.sid == job.room.sid) {
                self.pool.remove_agent(&job);
            }
        }
        let Some(room) = room else { return };
        for (dispatch, kind, participant) in self.pool.wanted_jobs(room) {
            let sid = participant.map(|participant| &participant.sid);
            let is_same = |job: &Job| {
                job.dispatch.id == dispatch.id
                    && job.kind == kind
                    && job.participant.as_ref().map(|one| &one.sid) == sid
            };
            if !jobs.iter().any(is_same) {
                let mut job = Job {
                    id: new_id(),
                    kind,
                    dispatch: Arc::clone(dispatch),
                    room: room.info.clone(),
                    participant: participant.cloned(),
                    state: JobState::Pending,
                    worker: None,
                    identity: None,
                    fault: None,
                    created_at: now,
                    updated_at: now,
                    assignments: 0,
                    asked: Vec::new(),
                    lost_worker: None,
                };
                self.pool.offer(&mut job, now);
                jobs.push(job);
            }
        }
        for mut job in jobs {
            follow_agent(&mut job, room, now);
            self.ids_by_room
                .entry(name.clone())
                .or_default()
                .push(job.id.clone());
            self.jobs.insert(job.id.clone(), job);
        }
    }

    /// Handles jobs whose deadline has passed. Call it several times a second while there are jobs.
    pub fn handle_timeout(&mut self, now: Instant) {
        let pool = &mut self.pool;
        for job in self
            .jobs
            .values_mut()
            .filter(|job| job.deadline().is_some_and(|at| at <= now))
        {
            pool.terminate(job);
            match job.state {
                JobState::Pending => {
                    job.asked.clear();
                    pool.offer(job, now);
                }
                JobState::Offered => {
                    pool.report(job, JobFault::NoAnswer);
                    pool.offer(job, now);
                }
                JobState::Assigned => {
                    pool.demoted_until
                        .extend(job.worker.clone().map(|id| (id, now + DEMOTION)));
                    pool.restart(job, JobFault::NotJoined, now);
                }
                JobState::Orphaned => pool.restart(job, JobFault::WorkerLost, now),
                JobState::Left => job.enter(JobState::Succeeded, now),
                JobState::Running | JobState::Succeeded | JobState::Failed => {}
            }
        }
    }

    /// The next action to carry out.
    pub fn poll_output(&mut self) -> Option<Output> {
        self.pool.outputs.pop_front()
    }

    /// Offers waiting jobs, the oldest first.
    fn offer_pending(&mut self, now: Instant) {
        let mut pending: Vec<_> = self
            .jobs
            .values_mut()
            .filter(|job| job.state == JobState::Pending)
            .collect();
        pending.sort_by_key(|job| job.created_at);
        for job in pending {
            self.pool.offer(job, now);
        }
    }
}

/// Notices that a job's agent has joined or left.
fn follow_agent(job: &mut Job, room: &RoomSnapshot, now: Instant) {
    job.room.clone_from(&room.info);
    let is_present = room
        .participants
        .iter()
        .any(|one| Some(&one.identity) == job.identity.as_ref());
    if is_present && matches!(job.state, JobState::Assigned | JobState::Left) {
        job.fault = None;
        job.asked.clear();
        job.enter(JobState::Running, now);
    } else if !is_present && job.state == JobState::Running {
        job.enter(JobState::Left, now);
    }
}

impl Pool {
    /// The kinds of jobs that the workers of a dispatch take. A named agent without workers gets a job for the room, so
    /// that the operator sees it wait.
    fn kinds(&self, dispatch: &Dispatch) -> Vec<JobKind> {
        let mut kinds = vec![JobKind::Room, JobKind::Publisher, JobKind::Participant];
        kinds.retain(|kind| {
            self.workers
                .values()
                .any(|worker| worker.serves(&dispatch.agent, *kind))
        });
        if kinds.is_empty() && !dispatch.agent.agent_name.is_empty() {
            kinds.push(JobKind::Room);
        }
        kinds
    }

    fn wanted_jobs<'a>(
        &self,
        room: &'a RoomSnapshot,
    ) -> Vec<(&'a Arc<Dispatch>, JobKind, Option<&'a ParticipantInfo>)> {
        let mut wanted = Vec::new();
        for dispatch in &room.dispatches {
            for kind in self.kinds(dispatch) {
                let people = room
                    .participants
                    .iter()
                    .filter(|one| !one.kind.is_dependent());
                let job = |participant| (dispatch, kind, Some(participant));
                match kind {
                    JobKind::Room => wanted.push((dispatch, kind, None)),
                    JobKind::Publisher => {
                        wanted.extend(people.filter(|one| !one.tracks.is_empty()).map(job))
                    }
                    JobKind::Participant => wanted.extend(people.map(job)),
                }
            }
        }
        wanted
    }

    fn is_needed(&self, job: &Job, room: &RoomSnapshot) -> bool {
        let is_present =
            |own: &ParticipantInfo| room.participants.iter().any(|one| one.sid == own.sid);
        room.dispatches.iter().any(|one| one.id == job.dispatch.id)
            && job.participant.as_ref().is_none_or(is_present)
            && (job.worker.is_some() || self.kinds(&job.dispatch).contains(&job.kind))
    }

    /// Asks the least loaded worker that has not had its turn.
    fn offer(&mut self, job: &mut Job, now: Instant) {
        let workers = self.workers.iter_mut().filter(|(id, worker)| {
            worker.serves(&job.dispatch.agent, job.kind)
                && !worker.status.is_full
                && !job.asked.contains(id)
        });
        let is_demoted =
            |id: &WorkerId| self.demoted_until.get(id).is_some_and(|until| now < *until);
        let best = workers.min_by(|(one_id, one), (other_id, other)| {
            let by_load = one.expected_load().total_cmp(&other.expected_load());
            is_demoted(one_id).cmp(&is_demoted(other_id)).then(by_load)
        });
        if let Some((id, worker)) = best {
            worker.status.jobs = worker.status.jobs.saturating_add(1);
            job.asked.push(id.clone());
            job.worker = Some(id.clone());
            job.enter(JobState::Offered, now);
            self.outputs
                .push_back(Output::Offer(id.clone(), job.id.clone()));
        } else if job.state != JobState::Pending {
            job.enter(JobState::Pending, now);
        } else if job.fault.is_none() {
            self.report(job, JobFault::NoWorker);
        }
    }

    fn restart(&mut self, job: &mut Job, fault: JobFault, now: Instant) {
        self.report(job, fault);
        match job.may_restart() {
            true => self.offer(job, now),
            false => job.enter(JobState::Failed, now),
        }
    }

    fn report(&mut self, job: &mut Job, fault: JobFault) {
        if job.fault.replace(fault.clone()).as_ref() != Some(&fault) {
            self.outputs
                .push_back(Output::Report(job.id.clone(), fault));
        }
    }

    /// Ends the job at its worker, if one has it.
    fn terminate(&mut self, job: &Job) {
        if let Some(worker) = job.worker.clone().filter(|_| job.is_assigned()) {
            self.outputs
                .push_back(Output::Terminate(worker, job.id.clone()));
        }
    }

    fn remove_agent(&mut self, job: &Job) {
        if let Some(identity) = job
            .identity
            .clone()
            .filter(|_| job.state != JobState::Succeeded)
        {
            self.outputs
                .push_back(Output::Remove(job.room.name.clone(), identity));
        }
    }
}
