//! The workers of all nodes, and the jobs of this node's rooms. `tandem-agents` decides which worker gets a job.
//!
//! ```text
//! worker ─► worker.rs ─┬─► Agents ◄─ changed rooms of this node
//!                      └─► other nodes: Agents ◄─ their rooms
//! ```
//!
//! A *worker* is a process that starts an agent for each job that it accepts. A *job* is the work of one agent in one
//! room. Every node knows every worker, and offers it the jobs of its own rooms.

mod job_tokens;
mod sites;
pub(crate) mod to_wire;
mod webhooks;

use std::collections::{BTreeSet, HashMap};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use bytes::Bytes;
use tandem_agents::{Availability, Dispatcher, JobError, JobKind, Output, Worker, WorkerStatus};
use tandem_api_base::auth::Keys;
use tandem_api_base::events::event::Report;
use tandem_api_base::events::queue::EventQueue;
use tandem_api_base::warnings::KnownWorkers;
use tandem_membership::nodes::Nodes;
use tandem_model::{AgentDispatch, ApiKeyId, JobId, ProjectId, Region, RoomName, WorkerId};
use tandem_rooms::{JobsUpdate, RoomObserver as _, Rooms};
use tandem_tasks::lock;
use tandem_tasks::{CancellationToken, coarse_interval};
use tandem_telemetry::instruments;
use tandem_wire::livekit::{JobStatus, JobType};
use tandem_wire::livekit_rtc as wire;
use tokio::sync::mpsc;
use wire::server_message::Message;
use wire::worker_message::Message as WorkerMessage;

/// How often the timeouts of jobs are checked.
const TICK: Duration = Duration::from_millis(250);
/// How often the regions of the nodes, and the round trips to them, are read again.
const SITES_INTERVAL: Duration = Duration::from_secs(1);
/// The maximum number of workers in a cluster.
const MAX_WORKERS: usize = 4_096;
/// A worker's error text is cut to this many characters.
const MAX_ERROR_LEN: usize = 1_024;

/// The workers of all nodes, and the jobs of this node's rooms. A clone is another handle to them.
#[derive(Clone)]
pub struct Agents {
    nodes: Arc<Nodes>,
    rooms: Rooms,
    keys: Keys,
    /// `None` without receivers of webhooks.
    events: EventQueue,
    /// A URL that leads only to nodes of this region, if the operator has named one.
    region_url: Option<Arc<str>>,
    state: Arc<Mutex<State>>,
}

#[derive(Default)]
struct State {
    dispatcher: Dispatcher,
    senders: HashMap<WorkerId, mpsc::Sender<Bytes>>,
    /// The API key of each worker.
    keys: HashMap<WorkerId, String>,
}

/// A worker as it has introduced itself.
#[derive(Clone)]
pub(crate) struct Registration {
    pub(crate) id: WorkerId,
    /// The API key of its token, which signs the tokens of its agents.
    pub(crate) key: String,
    /// The node with its WebSocket.
    pub(crate) node: Option<u64>,
    pub(crate) request: wire::RegisterWorkerRequest,
}

/// A worker that this node offers jobs to, until it is dropped.
pub(crate) struct RegisteredWorker {
    agents: Agents,
    registration: Registration,
}

impl Agents {
    /// `events` is `None` if webhooks in LiveKit's form have no receiver. The agents of rooms that are bound to
    /// regions connect to `region_url`; without it, to the URL of their worker.
    #[must_use]
    pub fn new(
        nodes: Arc<Nodes>,
        rooms: Rooms,
        keys: Keys,
        events: EventQueue,
        region_url: Option<&str>,
    ) -> Self {
        Self {
            nodes,
            rooms,
            keys,
            events,
            region_url: region_url.map(Arc::from),
            state: Arc::default(),
        }
    }

    /// Follows the rooms of this node until `stopping` is cancelled.
    pub async fn run(self, stopping: CancellationToken) {
        let mut ticks = coarse_interval(TICK);
        let mut surveys = coarse_interval(SITES_INTERVAL);
        loop {
            tokio::select! {
                names = self.rooms.changed().take() => for name in names {
                    self.update_room(&name);
                },
                _ = ticks.tick() => self.change(State::tick),
                _ = surveys.tick() => self.update_sites(),
                () = stopping.cancelled() => return,
            }
        }
    }

    fn update_sites(&self) {
        let sites = sites::survey(&self.nodes);
        self.change(|state, now| state.dispatcher.set_sites(sites, now));
    }

    fn update_room(&self, name: &RoomName) {
        self.change(|state, now| {
            let JobsUpdate {
                moved,
                room,
                residency,
            } = self.rooms.take_jobs_update(name);
            for job in &moved {
                state.dispatcher.release(job);
            }
            let new_id = || JobId::from_random(rand::random());
            state
                .dispatcher
                .update_room(name, room.as_ref(), &residency, new_id, now);
            // A caller may have joined since the fault was reported.
            for notice in state
                .dispatcher
                .jobs_of(name)
                .filter_map(|job| job.fault.as_ref())
                .flat_map(JobError::notices)
            {
                self.rooms.report_fault(name, notice);
            }
        });
    }

    pub fn read<T>(&self, read: impl FnOnce(&Dispatcher) -> T) -> T {
        self.change(|state, _| read(&state.dispatcher))
    }

    /// Whether the agent of this assignment of a job has a successor.
    pub(crate) fn is_superseded(&self, job: &str, assignment: u64) -> bool {
        self.read(|dispatcher| dispatcher.is_superseded(job, assignment))
    }

    /// Adds a worker, whose messages go to `sender`. `None` if there are too many, or it is registered already.
    pub(crate) fn register(
        &self,
        registration: Registration,
        sender: mpsc::Sender<Bytes>,
    ) -> Option<RegisteredWorker> {
        let Registration { id, request, .. } = &registration;
        let project = ApiKeyId::project_of(&registration.key);
        let catalog = self.nodes.plane().catalog_of(project);
        let limit = catalog
            .project()
            .map_or(0, |project| project.spec.limits.workers);
        let worker = Worker {
            project,
            agent_name: request.agent_name.as_str().into(),
            deployment: request.deployment.as_str().into(),
            kind: match request.r#type() {
                JobType::JtRoom => JobKind::Room,
                JobType::JtPublisher => JobKind::Publisher,
                JobType::JtParticipant => JobKind::Participant,
            },
            status: WorkerStatus::default(),
            node: registration.node,
        };
        // The worker's node may have joined the cluster since the last survey.
        self.update_sites();
        self.change(|state, now| {
            let own = state
                .dispatcher
                .workers()
                .filter(|(_, other)| other.project == project)
                .count();
            let has_share = limit == 0 || own < limit as usize;
            let has_place =
                has_share && state.senders.len() < MAX_WORKERS && !state.senders.contains_key(id);
            has_place.then(|| {
                state.senders.insert(id.clone(), sender);
                state.keys.insert(id.clone(), registration.key.clone());
                state.dispatcher.add_worker(id.clone(), worker, now);
            })
        })?;
        // A worker without a name serves every room, not only rooms that request an agent.
        if request.agent_name.is_empty() {
            self.rooms.changed().include_all();
        }
        // Rooms that exist already may have jobs for the new worker.
        self.rooms.mark_all_changed();
        Some(RegisteredWorker {
            agents: self.clone(),
            registration,
        })
    }

    /// The URL for the agent of a room that is bound to regions. The worker's own URL may lead to a node outside them,
    /// which the room would refuse. `None` for other rooms: their agents keep the worker's URL, so that they can follow
    /// their room to another region.
    fn url_for(&self, room: &RoomName) -> Option<String> {
        let url = self.region_url.as_deref()?;
        let residency = self.rooms.residency(room)?;
        residency.is_restricted().then(|| url.to_owned())
    }

    /// Builds the report only if webhooks have a receiver.
    fn report(&self, room: &RoomName, report: impl FnOnce() -> Report) {
        if self.events.observes(room) {
            self.events.send(report());
        }
    }

    /// Changes the dispatcher and carries out its outputs. Lock order: this state first, then rooms.
    fn change<T>(&self, change: impl FnOnce(&mut State, Instant) -> T) -> T {
        let mut state = lock(&self.state);
        let result = change(&mut state, Instant::now());
        while let Some(output) = state.dispatcher.poll_output() {
            match output {
                Output::Offer(worker, job) => {
                    if let Some(job) = state.dispatcher.job(job.as_str()) {
                        tracing::debug!(job = %job.id, %worker, room = %job.room.sid, "a job is offered");
                        state.send(&worker, to_wire::offer(job));
                    }
                }
                Output::Terminate(worker, job) => {
                    tracing::debug!(%job, %worker, "a worker is told to end a job");
                    state.send(
                        &worker,
                        Message::Termination(wire::JobTermination {
                            job_id: job.to_string(),
                        }),
                    );
                }
                // The agent may have left by itself.
                Output::Remove(room, identity) => {
                    drop(self.rooms.remove_participant(&room, &identity))
                }
                Output::NewPhase(job) => {
                    tracing::debug!(
                        job = %job.id,
                        worker = job.worker.as_ref().map(WorkerId::as_str),
                        room = %job.room.sid,
                        phase = ?job.phase(),
                        state = ?job.state,
                        "a job has a new phase"
                    );
                    self.report(&job.room.name, || webhooks::report(&job));
                }
                Output::Dialled(room, dispatch) => self.rooms.mark_dialled(&room, &dispatch),
                Output::Keep(room, job) => self.rooms.keep_job(&room, *job),
                Output::Forget(room, job) => self.rooms.forget_job(&room, &job),
                Output::Adopted(job) => {
                    tracing::debug!(job = %job.id, room = %job.room.sid, "a job has come with its room");
                    self.report(&job.room.name, || webhooks::adopted(&job));
                }
                Output::Released(job) => {
                    tracing::debug!(%job, "a job has left with its room");
                    self.events.send(webhooks::released(&job));
                }
                Output::Report(id, fault) => {
                    let job = state.dispatcher.job(id.as_str());
                    if let Some(job) = job {
                        for notice in fault.notices() {
                            self.rooms.report_fault(&job.room.name, notice);
                        }
                    }
                    let agent = job.map(|job| &*job.dispatch.agent.agent_name);
                    tracing::warn!(job = %id, agent, fault = fault.label(), "a job has no agent: see \"tandem agent jobs\"");
                    instruments::agent_job_fault(fault.label());
                }
            }
        }
        result
    }
}

impl State {
    fn tick(&mut self, now: Instant) {
        self.dispatcher.handle_timeout(now);
        let waiting = || self.dispatcher.jobs().filter(|job| job.is_waiting());
        instruments::waiting_jobs(waiting().map(|job| &*job.dispatch.agent.agent_name));
        let assigned = self
            .dispatcher
            .jobs()
            .filter(|job| job.is_assigned())
            .count();
        instruments::agents(self.senders.len(), waiting().count(), assigned);
    }

    fn send(&self, worker: &WorkerId, message: Message) {
        if let Some(sender) = self.senders.get(worker) {
            // If the worker is too slow for the message, its job times out and goes to another.
            let _ = sender.try_send(to_wire::encoded(message));
        }
    }
}

impl RegisteredWorker {
    /// Handles a message from the worker. Messages about jobs of other nodes are ignored.
    pub(crate) fn handle(&self, message: WorkerMessage) {
        let id = &self.registration.id;
        let agents = &self.agents;
        match message {
            WorkerMessage::Availability(response) => self.answer(response),
            WorkerMessage::UpdateWorker(update) => {
                let status = WorkerStatus {
                    is_full: update.draining
                        || update.status() == wire::update_worker_status::Status::WsFull,
                    // The comparison is also false for NaN, which `clamp` would let through.
                    load: if update.load >= 0.0 {
                        update.load.min(1.0)
                    } else {
                        0.0
                    },
                    jobs: update.job_count,
                };
                agents.change(|state, now| state.dispatcher.update_worker(id, status, now));
            }
            WorkerMessage::UpdateJob(update) => {
                let error = match update.status() {
                    JobStatus::JsPending | JobStatus::JsRunning => return,
                    JobStatus::JsSuccess => None,
                    JobStatus::JsFailed => Some(update.error.chars().take(MAX_ERROR_LEN).collect()),
                };
                agents
                    .change(|state, now| state.dispatcher.end_job(id, &update.job_id, error, now));
            }
            WorkerMessage::MigrateJob(request) => {
                for job in &request.job_ids {
                    agents.change(|state, _| state.dispatcher.claim(id, job));
                }
            }
            // The node with the worker's WebSocket answers these, in `worker.rs`.
            WorkerMessage::Register(_) | WorkerMessage::Ping(_) => {}
        }
    }

    fn answer(&self, mut response: wire::AvailabilityResponse) {
        if response.participant_identity.is_empty() {
            response.participant_identity = format!("agent-{}", response.job_id);
        }
        let answer = match (response.available, response.terminate) {
            (true, _) => Availability::Accepted(response.participant_identity.as_str().into()),
            (false, false) => Availability::Declined,
            (false, true) => Availability::Terminated,
        };
        let id = &self.registration.id;
        let assignment = self.agents.change(|state, now| {
            // The room may have moved a moment ago. Its next node offers the job again, and must be the only one.
            let room = &state.dispatcher.job(&response.job_id)?.room.name;
            if !self.agents.rooms.has(room) {
                return None;
            }
            let job = state.dispatcher.answer(id, &response.job_id, answer, now)?;
            let claims = to_wire::claims(job, &self.registration, response);
            let token = job_tokens::sign(&self.agents.keys, &claims);
            tracing::debug!(job = %job.id, worker = %id, room = %job.room.sid, "a job is assigned");
            Some(wire::JobAssignment {
                job: Some(to_wire::job(job)),
                url: self.agents.url_for(&job.room.name),
                token,
            })
        });
        // Sent in a second change: the outputs of the first one remove an earlier agent with the same identity, and
        // that must happen before the new agent joins.
        if let Some(assignment) = assignment {
            self.agents
                .change(|state, _| state.send(id, Message::Assignment(assignment)));
        }
    }
}

impl Drop for RegisteredWorker {
    fn drop(&mut self) {
        let id = &self.registration.id;
        self.agents.change(|state, now| {
            state.senders.remove(id);
            state.keys.remove(id);
            state.dispatcher.remove_worker(id, now);
        });
    }
}

impl Agents {
    /// Signs the token in a message for a worker of this API key, if the node of the job could not.
    pub(crate) async fn complete_token(&self, message: Bytes, key: &str) -> Bytes {
        job_tokens::complete(&self.keys, &message, key)
            .await
            .unwrap_or(message)
    }
}

impl KnownWorkers for Agents {
    fn has_worker(&self, project: ProjectId, agent_name: &str, deployment: &str) -> bool {
        self.read(|dispatcher| {
            dispatcher.workers().any(|(_, worker)| {
                worker.project == project
                    && &*worker.agent_name == agent_name
                    && &*worker.deployment == deployment
            })
        })
    }

    fn free_regions(&self, project: ProjectId, agent: Option<&AgentDispatch>) -> BTreeSet<Region> {
        let serves = |worker: &Worker| {
            agent.is_none_or(|agent| {
                worker.agent_name == agent.agent_name && worker.deployment == agent.deployment
            })
        };
        self.read(|dispatcher| {
            let free = dispatcher.workers().filter(|(_, worker)| {
                worker.project == project && serves(worker) && !worker.status.is_full
            });
            free.filter_map(|(id, _)| dispatcher.region_of(id).cloned())
                .collect()
        })
    }

    fn api_keys(&self) -> BTreeSet<String> {
        self.change(|state, _| state.keys.values().cloned().collect())
    }
}
