//! The workers, and the choice among them.
//!
//! A *worker* is a process that starts an agent for each job that it accepts. A job is offered to one worker at a time,
//! and `Job::asked` lists those that have had their turn. A worker's *site* is the region and distance of the node that
//! it is connected to. The pool also changes the states of jobs, because it has the queue of outputs.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::{Duration, Instant};

use tandem_model::{RoomName, WorkerId};
use tandem_room::{Dispatch, ParticipantInfo, RoomSnapshot};

use crate::balancer::{Balancer, Candidate};
use crate::job::WantedJob;
use crate::{Job, JobError, JobKind, JobState, Output, Site, Sites, Worker};

/// How long a worker is asked last after its agent did not join. A worker that accepts jobs and does nothing has the
/// lowest load, and would otherwise delay every call.
const DEMOTION: Duration = Duration::from_secs(600);

/// The workers, and the messages for them.
#[derive(Default)]
pub(crate) struct Pool {
    pub(crate) workers: BTreeMap<WorkerId, Worker>,
    demoted_until: BTreeMap<WorkerId, Instant>,
    /// Workers that have let an offer time out, and have said nothing since. A near worker that hangs would otherwise be
    /// asked first for every job.
    unresponsive: BTreeSet<WorkerId>,
    sites: Sites,
    balancer: Balancer,
    pub(crate) outputs: VecDeque<Output>,
}

impl Pool {
    pub(crate) fn remove(&mut self, id: &WorkerId) {
        self.workers.remove(id);
        self.demoted_until.remove(id);
        self.balancer.remove(id);
        self.unresponsive.remove(id);
    }

    /// Makes a worker the last choice for the time of `DEMOTION`.
    pub(crate) fn demote(&mut self, id: &WorkerId, now: Instant) {
        if self.workers.contains_key(id) {
            self.demoted_until.insert(id.clone(), now + DEMOTION);
        }
    }

    pub(crate) fn note_silence(&mut self, id: &WorkerId) {
        if self.workers.contains_key(id) {
            self.unresponsive.insert(id.clone());
        }
    }

    pub(crate) fn note_response(&mut self, id: &WorkerId) {
        self.unresponsive.remove(id);
    }

    pub(crate) fn set_sites(&mut self, sites: Sites) {
        self.sites = sites;
    }

    pub(crate) fn site_of(&self, id: &WorkerId) -> &Site {
        self.sites
            .of(self.workers.get(id).and_then(|worker| worker.node))
    }

    /// The kinds of jobs that the workers of a dispatch take. A named agent without workers gets a job for the room, so
    /// that the operator sees it wait.
    fn kinds(&self, room: &RoomName, dispatch: &Dispatch) -> Vec<JobKind> {
        let mut kinds = vec![JobKind::Room, JobKind::Publisher, JobKind::Participant];
        kinds.retain(|kind| {
            self.workers
                .values()
                .any(|worker| worker.serves(room, &dispatch.agent, *kind))
        });
        if kinds.is_empty() && !dispatch.agent.agent_name.is_empty() {
            kinds.push(JobKind::Room);
        }
        kinds
    }

    pub(crate) fn wanted_jobs<'a>(&self, room: &'a RoomSnapshot) -> Vec<WantedJob<'a>> {
        let mut wanted = Vec::new();
        for dispatch in &room.dispatches {
            for kind in self.kinds(&room.info.name, dispatch) {
                let people = room
                    .participants
                    .iter()
                    .filter(|participant| !participant.kind.is_dependent());
                let job = |participant| WantedJob {
                    dispatch,
                    kind,
                    participant: Some(participant),
                };
                match kind {
                    JobKind::Room => wanted.push(WantedJob {
                        dispatch,
                        kind,
                        participant: None,
                    }),
                    JobKind::Publisher => {
                        wanted.extend(people.filter(|one| !one.tracks.is_empty()).map(job))
                    }
                    JobKind::Participant => wanted.extend(people.map(job)),
                }
            }
        }
        wanted
    }

    /// Whether a job must continue: its dispatch and its participant still exist, and a worker has been asked or its
    /// kind is still wanted.
    pub(crate) fn is_needed(&self, job: &Job, room: &RoomSnapshot) -> bool {
        let is_present = |own: &ParticipantInfo| {
            let mut people = room.participants.iter().chain(&room.expected);
            people.any(|one| one.sid == own.sid)
        };
        room.dispatches
            .iter()
            .any(|dispatch| dispatch.id == job.dispatch.id)
            && job.participant.as_ref().is_none_or(is_present)
            && (job.worker.is_some()
                || self
                    .kinds(&job.room.name, &job.dispatch)
                    .contains(&job.kind))
    }

    /// The workers that could take a job and have not had their turn, in any region.
    fn free_workers<'a>(
        &'a self,
        job: &'a Job,
    ) -> impl Iterator<Item = (&'a WorkerId, &'a Worker)> {
        self.workers.iter().filter(|(id, worker)| {
            worker.serves(&job.room.name, &job.dispatch.agent, job.kind)
                && !worker.status.is_full
                && !job.asked.contains(id)
        })
    }

    /// The nearest free worker within the job's regions, and of equally near ones the balancer's choice. Workers that
    /// would probably fail come after all others, however near they are.
    fn choose(&self, job: &Job, now: Instant) -> Option<WorkerId> {
        let rank = |id: &WorkerId, worker: &Worker| {
            let site = self.sites.of(worker.node);
            let is_demoted = self.demoted_until.get(id).is_some_and(|until| now < *until);
            let is_silent = site.is_silent || self.unresponsive.contains(id);
            (is_demoted, is_silent, site.round_trip)
        };
        let allowed: Vec<_> = self
            .free_workers(job)
            .filter(|(_, worker)| {
                job.residency
                    .allows(self.sites.of(worker.node).region.as_ref())
            })
            .collect();
        let best_rank = allowed.iter().map(|(id, worker)| rank(id, worker)).min()?;
        let candidates = allowed
            .into_iter()
            .filter(|(id, worker)| rank(id, worker) == best_rank)
            .map(|(id, worker)| Candidate {
                id,
                load: worker.expected_load(),
            })
            .collect();
        self.balancer.choose(&job.id, candidates, now).cloned()
    }

    /// Asks the best worker that has not had its turn. If there is none, the job becomes pending.
    pub(crate) fn offer(&mut self, job: &mut Job, now: Instant) {
        if let Some(id) = self.choose(job, now)
            && let Some(worker) = self.workers.get_mut(&id)
        {
            // Counted at once, so that a burst of jobs is spread before the worker's next report.
            worker.status.jobs = worker.status.jobs.saturating_add(1);
            self.balancer.note_offer(&id, now);
            job.asked.push(id.clone());
            job.worker = Some(id.clone());
            let offer = Output::Offer(id, job.id.clone());
            self.enter(job, JobState::Offered, now);
            self.outputs.push_back(offer);
        } else if job.state != JobState::Pending {
            self.enter(job, JobState::Pending, now);
        } else if self.waits_for_capacity(job) {
            self.report(job, JobError::WorkersFull);
        } else if job.fault.is_none() {
            let fault = if self.free_workers(job).next().is_some() {
                JobError::OutsideRegions
            } else {
                JobError::NoWorker
            };
            self.report(job, fault);
        }
    }

    /// Whether only the load of its workers keeps a job waiting.
    fn waits_for_capacity(&self, job: &Job) -> bool {
        // A worker that has just become full declines, or is too slow to answer.
        let may_be_load = matches!(
            job.fault,
            None | Some(JobError::NoWorker | JobError::Declined | JobError::NoAnswer)
        );
        let mut workers = self
            .workers
            .values()
            .filter(|worker| worker.serves(&job.room.name, &job.dispatch.agent, job.kind))
            .peekable();
        may_be_load && workers.peek().is_some() && workers.all(|worker| worker.status.is_full)
    }

    /// Offers a job again after its agent has failed, or ends it if it must not be repeated.
    pub(crate) fn restart(&mut self, job: &mut Job, fault: JobError, now: Instant) {
        if !matches!(fault, JobError::Reported(_)) {
            job.former_worker.clone_from(&job.worker);
        }
        if job.has_dialled() {
            self.report(job, JobError::LostAfterDialling);
        } else {
            self.report(job, fault);
        }
        if job.may_restart() {
            self.offer(job, now);
        } else {
            self.enter(job, JobState::Failed, now);
        }
    }

    /// Changes the state of a job, and reports a new phase.
    pub(crate) fn enter(&mut self, job: &mut Job, state: JobState, now: Instant) {
        job.state = state;
        job.updated_at = now;
        job.is_following = false;
        self.keep(job);
        let phase = Some(job.phase());
        if job.reported_phase != phase {
            job.reported_phase = phase;
            self.outputs
                .push_back(Output::NewPhase(Box::new(job.clone())));
        }
    }

    /// Has the present state of a job stored in its room.
    pub(crate) fn keep(&mut self, job: &Job) {
        let record = Box::new(job.record());
        self.outputs
            .push_back(Output::Keep(job.room.name.clone(), record));
    }

    pub(crate) fn report(&mut self, job: &mut Job, fault: JobError) {
        // Rounds of offers repeat, so a fault is only reported when it changes.
        if job.fault.replace(fault.clone()).as_ref() != Some(&fault) {
            self.outputs
                .push_back(Output::Report(job.id.clone(), fault));
        }
    }

    /// Ends the job at its worker, if one has it. Workers ignore the ids of jobs that they do not run.
    pub(crate) fn terminate(&mut self, job: &Job) {
        if !job.is_assigned() {
            return;
        }
        for worker in job.worker.iter().chain(&job.claimant) {
            if self.workers.contains_key(worker) {
                self.outputs
                    .push_back(Output::Terminate(worker.clone(), job.id.clone()));
            }
        }
    }

    pub(crate) fn remove_agent(&mut self, job: &Job) {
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
