//! Offers jobs to workers, one worker at a time, until one accepts.
//!
//! A dispatch is a room's request for an agent, and yields jobs. A worker is a process that starts an agent for each
//! job that it accepts. The adapter is the code that performs the I/O for this state machine.
//!
//! A room is only seen through the snapshots that `Dispatcher::update_room` gets. In one *round* of offers, each
//! suitable worker is asked once. An acceptance is an *assignment*. If its agent does not join or is lost, the job is
//! offered again. `JobState` lists the states of a job.

use std::collections::BTreeMap;
use std::time::Instant;

use tandem_model::{JobId, Region, Residency, RoomName, WorkerId};
use tandem_room::{Departure, JobRecord, RoomSnapshot};

use crate::pause::PauseDetector;
use crate::pool::Pool;
use crate::{Job, JobError, JobPhase, JobState, Output, Sites, Worker, WorkerStatus};

/// The jobs of the rooms on one node, and all workers.
///
/// After every method that changes it, drain [`Self::poll_output`].
#[derive(Default)]
pub struct Dispatcher {
    jobs: BTreeMap<JobId, Job>,
    ids_by_room: BTreeMap<RoomName, Vec<JobId>>,
    pool: Pool,
    pauses: PauseDetector,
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

    /// The region of a worker's node; `None` if it is unknown.
    #[must_use]
    pub fn region_of(&self, worker: &WorkerId) -> Option<&Region> {
        self.pool.site_of(worker).region.as_ref()
    }

    /// Sets the region of each node, and the round trip to it. A worker whose node was unknown may now take pending
    /// jobs.
    pub fn set_sites(&mut self, sites: Sites, now: Instant) {
        self.pool.set_sites(sites);
        self.offer_pending(now);
    }

    /// Adds a worker. Its kind may need new jobs, so [`Self::update_room`] must follow for all rooms.
    ///
    /// A worker that returns with the same id was only cut off from this node, and still has its jobs.
    pub fn add_worker(&mut self, id: WorkerId, worker: Worker, now: Instant) {
        for job in self.jobs.values_mut().filter(|job| job.is_at(&id)) {
            job.worker_lost_at = None;
        }
        self.pool.workers.insert(id, worker);
        self.offer_pending(now);
    }

    /// Takes a worker's report of its load.
    pub fn update_worker(&mut self, id: &WorkerId, status: WorkerStatus, now: Instant) {
        self.pool.note_response(id);
        // Always stores the status. A worker that was full before may now take pending jobs.
        if let Some(worker) = self.pool.workers.get_mut(id)
            && std::mem::replace(&mut worker.status, status).is_full
        {
            self.offer_pending(now);
        }
    }

    /// Removes a worker whose connection has ended. Its agents stay: they have connections of their own.
    pub fn remove_worker(&mut self, id: &WorkerId, now: Instant) {
        self.pool.remove(id);
        for job in self.jobs.values_mut() {
            // Each connection has a new id, so a worker that reconnects in a loop would fill the list.
            job.asked.retain(|other| other != id);
            if !job.is_at(id) {
                continue;
            }
            if job.is_assigned() {
                job.worker_lost_at = Some(now);
            } else if job.state == JobState::Offered {
                self.pool.offer(job, now);
            }
        }
    }

    /// Notes that a worker names a job as its own after it has connected again. It is told when the job ends.
    pub fn claim(&mut self, id: &WorkerId, job: &str) {
        if let Some(job) = self.jobs.get_mut(job)
            && let Some(worker) = self.pool.workers.get(id)
            && worker.serves(&job.room.name, &job.dispatch.agent, job.kind)
            && job.is_assigned()
            && !job.is_at(id)
        {
            job.claimant = Some(id.clone());
        }
    }

    /// Whether the agent of this assignment, counted from 1, must stay out of its room, because it has a successor.
    #[must_use]
    pub fn is_superseded(&self, job: &str, assignment: u64) -> bool {
        self.job(job)
            .is_some_and(|job| assignment < u64::from(job.assignments))
    }

    /// Takes the answer to an offer. Returns the job if the worker is to receive the assignment.
    pub fn answer(
        &mut self,
        worker: &WorkerId,
        job: &str,
        answer: Availability,
        now: Instant,
    ) -> Option<&Job> {
        self.pool.note_response(worker);
        let site = self.pool.site_of(worker).clone();
        let job = self
            .jobs
            .get_mut(job)
            // Any worker of this round may answer: a late acceptance counts while no other worker has accepted.
            .filter(|job| job.is_waiting() && job.asked.contains(worker))?;
        // A call that is bound to other regions may have entered the room since the offer.
        let answer = if job.residency.allows(site.region.as_ref()) {
            answer
        } else {
            Availability::Declined
        };
        match answer {
            Availability::Accepted(identity) => {
                // The previous agent may have returned since the last snapshot of the room.
                self.pool.remove_agent(job);
                job.identity = Some(identity);
                job.worker = Some(worker.clone());
                job.assignee = Some(worker.clone());
                job.assignee_site = Some(site);
                job.assigned_in = Some(job.room.sid.clone());
                job.worker_lost_at = None;
                job.claimant = None;
                job.assignments += 1;
                job.calls_before_agent.get_or_insert(job.room_calls);
                self.pool.enter(job, JobState::Assigned, now);
                return Some(job);
            }
            Availability::Terminated => self.pool.enter(job, JobState::Succeeded, now),
            Availability::Declined if job.is_at(worker) => {
                self.pool.report(job, JobError::Declined);
                self.pool.offer(job, now);
            }
            // The worker's turn has passed, and the next one has been asked already.
            Availability::Declined => {}
        }
        None
    }

    /// Takes a worker's report that a job has ended, with the error if it has failed. Only the connection that accepted
    /// the job is believed. For any other, the departure of the agent tells the same a moment later.
    pub fn end_job(&mut self, worker: &WorkerId, job: &str, error: Option<Box<str>>, now: Instant) {
        let Some(job) = self.jobs.get_mut(job) else {
            return;
        };
        // A report names no assignment, and the same worker may run the successor by now. So the first report after a
        // restart is taken to be about the replaced agent, and is ignored.
        let former = job.former_worker.take_if(|former| former == worker);
        if former.is_none() && job.is_assigned() && job.is_at(worker) {
            self.pool.remove_agent(job);
            match error {
                None => self.pool.enter(job, JobState::Succeeded, now),
                Some(error) => self.pool.restart(job, JobError::Reported(error), now),
            }
        }
    }

    /// Makes the jobs of a room match its state; `None` if it has ended. Its agents must be within `residency`.
    /// `new_id` names new jobs.
    pub fn update_room(
        &mut self,
        name: &RoomName,
        room: Option<&RoomSnapshot>,
        residency: &Residency,
        mut new_id: impl FnMut() -> JobId,
        now: Instant,
    ) {
        let ids = self.ids_by_room.remove(name).unwrap_or_default();
        let mut jobs: Vec<Job> = ids.iter().filter_map(|id| self.jobs.remove(id)).collect();
        let mut ended = Vec::new();
        let is_obsolete = |job: &mut Job| !room.is_some_and(|room| self.pool.is_needed(job, room));
        for mut job in jobs.extract_if(.., is_obsolete).collect::<Vec<_>>() {
            self.pool.terminate(&job);
            // A later room of the same name has other agents.
            if room.is_some_and(|room| room.info.sid == job.room.sid) {
                self.pool.remove_agent(&job);
            }
            if job.phase() != JobPhase::Ended {
                self.pool.enter(&mut job, JobState::Succeeded, now);
            }
            ended.push(job.id.clone());
            let forget = Output::Forget(name.clone(), job.id);
            self.pool.outputs.push_back(forget);
        }
        let Some(room) = room else { return };
        // The snapshot still has the records of the jobs that have just ended.
        for record in room.jobs.iter().filter(|job| !ended.contains(&job.id)) {
            if jobs.iter().all(|job| job.id != record.id) {
                jobs.extend(self.resume(record, room, residency, now));
            }
        }
        for wanted in self.pool.wanted_jobs(room) {
            if !jobs.iter().any(|job| wanted.is(job)) {
                let mut job = Job::new(new_id(), &wanted, room, now);
                job.residency = residency.clone();
                self.pool.enter(&mut job, JobState::Pending, now);
                self.pool.offer(&mut job, now);
                jobs.push(job);
            }
        }
        for mut job in jobs {
            job.residency = residency.clone();
            self.follow_calls(&mut job, room);
            self.follow_agent(&mut job, room, now);
            self.follow_regions(&mut job, room, now);
            self.ids_by_room
                .entry(name.clone())
                .or_default()
                .push(job.id.clone());
            self.jobs.insert(job.id.clone(), job);
        }
    }

    /// Forgets a job that continues on another node. Its worker is not told, and its agent follows the room.
    pub fn release(&mut self, id: &JobId) {
        // `update_room` drops the id from the list of its room.
        if self.jobs.remove(id).is_some() {
            self.pool.outputs.push_back(Output::Released(id.clone()));
        }
    }

    /// Continues a job that has come with its room from another node.
    fn resume(
        &mut self,
        record: &JobRecord,
        room: &RoomSnapshot,
        residency: &Residency,
        now: Instant,
    ) -> Option<Job> {
        let mut job = Job::resume(record, room, now)?;
        job.residency = residency.clone();
        job.reported_phase = Some(job.phase());
        self.pool.keep(&job);
        if job.phase() != JobPhase::Ended {
            let shown = Box::new(job.clone());
            // After the loss of a node, the room is a new instance, for which nothing has been reported.
            self.pool
                .outputs
                .push_back(if record.room == room.info.sid {
                    Output::Adopted(shown)
                } else {
                    Output::NewPhase(shown)
                });
        }
        if job.state == JobState::Pending {
            self.pool.offer(&mut job, now);
        }
        Some(job)
    }

    /// Handles jobs whose deadline has passed. Call it several times a second: a longer gap counts as a pause of this node.
    pub fn handle_timeout(&mut self, now: Instant) {
        self.pauses.tick(now);
        let is_recovering = self.pauses.is_recovering(now);
        let pool = &mut self.pool;
        for job in self.jobs.values_mut() {
            let is_due = job.deadline().is_some_and(|at| at <= now);
            // After a pause of this node, missing agents are on their way back, and must not be replaced.
            if !is_due || (is_recovering && job.is_assigned()) {
                continue;
            }
            pool.terminate(job);
            match job.state {
                JobState::Pending => {
                    // A new round begins, in which every worker is asked again.
                    job.asked.clear();
                    pool.offer(job, now);
                }
                JobState::Offered => {
                    if let Some(worker) = &job.worker {
                        pool.note_silence(worker);
                    }
                    pool.report(job, JobError::NoAnswer);
                    pool.offer(job, now);
                }
                JobState::Assigned if job.worker_lost_at.is_some() => {
                    pool.restart(job, JobError::WorkerLost, now)
                }
                JobState::Assigned => {
                    if let Some(worker) = &job.worker {
                        pool.demote(worker, now);
                    }
                    pool.restart(job, JobError::NotJoined, now);
                }
                JobState::Left if job.is_agent_lost => pool.restart(job, JobError::AgentLost, now),
                JobState::Left => pool.enter(job, JobState::Succeeded, now),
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

    /// Updates a job's view of its room, and reports it if the job's agent may have placed a phone call.
    fn follow_calls(&mut self, job: &mut Job, room: &RoomSnapshot) {
        let had_dialled = job.has_dialled();
        job.room.clone_from(&room.info);
        job.room_calls = room.dialled_calls;
        job.traceparent = room.traceparent(job.participant.as_ref());
        if job.has_dialled() && !had_dialled {
            self.pool.keep(job);
            self.pool.outputs.push_back(Output::Dialled(
                job.room.name.clone(),
                job.dispatch.id.clone(),
            ));
        }
    }

    /// Replaces an agent that was assigned before a call with other regions entered the room.
    fn follow_regions(&mut self, job: &mut Job, room: &RoomSnapshot, now: Instant) {
        let site = job.assignee_site.as_ref();
        if site.is_none_or(|site| job.residency.allows(site.region.as_ref())) {
            return;
        }
        // Also for a job that has ended, whose agent may still have been on its way.
        if room
            .participants
            .iter()
            .any(|participant| Some(&participant.identity) == job.identity.as_ref())
        {
            self.pool.remove_agent(job);
        }
        if job.is_assigned() {
            self.pool.terminate(job);
            self.pool.restart(job, JobError::OutsideRegions, now);
        }
    }

    /// Notices that a job's agent has joined or left.
    fn follow_agent(&mut self, job: &mut Job, room: &RoomSnapshot, now: Instant) {
        let Some(identity) = &job.identity else {
            return;
        };
        let is_present = room
            .participants
            .iter()
            .any(|participant| participant.identity == *identity);
        // An agent that comes late, or returns, keeps its job as long as no other worker has accepted it.
        if is_present && job.state != JobState::Running && job.phase() != JobPhase::Ended {
            job.fault = None;
            job.asked.clear();
            job.worker.clone_from(&job.assignee);
            return self.pool.enter(job, JobState::Running, now);
        }
        if is_present || job.state != JobState::Running {
            return;
        }
        let departure = room
            .departed_agents
            .iter()
            .find(|gone| gone.identity == *identity);
        let reason = departure.map(|gone| gone.reason);
        let has_failed = matches!(reason, Some(Departure::Lost | Departure::AgentError));
        // Giving up a lost agent at once only helps if another can be started. Otherwise it is better to wait for its
        // return.
        let may_wait = reason == Some(Departure::Lost) && !job.may_restart();
        if has_failed && !may_wait && !self.pauses.is_recovering(now) {
            self.pool.terminate(job);
            return self.pool.restart(job, JobError::AgentLost, now);
        }
        job.is_agent_lost =
            has_failed || matches!(reason, Some(Departure::Rejoining | Departure::Shutdown));
        self.pool.enter(job, JobState::Left, now);
    }
}
