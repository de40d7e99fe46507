//! A seeded simulation of one job whose room keeps changing its node, by plan and by crashes. The room reaches
//! its next node in the real encoding.

use std::time::{Duration, Instant};

use prost::Message as _;
use rand::rngs::StdRng;
use rand::{Rng as _, SeedableRng as _};
use tandem_agents::{
    Availability, Dispatcher, FOLLOW_TIMEOUT, JobKind, JobState, Output, Worker, WorkerStatus,
};
use tandem_model::{
    AgentDispatch, Attributes, DispatchId, JobId, ParticipantSid, Residency, RoomConfig, RoomName,
    RoomSid, Timestamp, WorkerId,
};
use tandem_room::{
    ClientFeatures, Departure, Dispatch, ParticipantKind, Permissions, Profile, Reception, Room,
    Timeouts,
};
use tandem_wire::internal as wire;

use super::{decode_room, encode_room, from_wire, to_wire};
use crate::hosted_room::MovingRoom;

const AT: Timestamp = Timestamp { unix_nanos: 0 };
const TICK: Duration = Duration::from_millis(250);
/// All agents of a job have the same identity.
const IDENTITY: &str = "agent";
/// Fewer than the assignments that a job may have.
const MAX_AGENT_FAULTS: usize = 3;

/// The process of an agent, with the claims of its token.
struct Agent {
    job: JobId,
    assignment: u32,
    assigned_in: RoomSid,
    place: Place,
}

enum Place {
    JoinsAt(Instant),
    InRoom(ParticipantSid),
    Ended,
}

struct World {
    seed: u64,
    random: StdRng,
    now: Instant,
    /// The room and the dispatcher of its present node.
    room: Room,
    dispatcher: Dispatcher,
    /// Every agent that has been started.
    agents: Vec<Agent>,
    /// Agents that were killed, or were too slow for their room.
    agent_faults: usize,
    /// Moves that began while an agent was still on its way to the room.
    overtaking_moves: usize,
    /// Agents that came after their job had gone to another one.
    late_agents: usize,
}

fn worker_id() -> WorkerId {
    WorkerId::from_random(1)
}

fn new_room(sid: RoomSid, now: Instant) -> Room {
    let name = RoomName::try_new("r").expect("short");
    let timeouts = Timeouts {
        empty: Duration::MAX,
        departure: Duration::MAX,
    };
    Room::new(sid, name, &RoomConfig::default(), timeouts, AT, now)
}

fn new_dispatcher(now: Instant) -> Dispatcher {
    let worker = Worker {
        project: tandem_model::ProjectId::DEFAULT,
        agent_name: "helper".into(),
        deployment: "".into(),
        kind: JobKind::Room,
        status: WorkerStatus::default(),
        node: None,
    };
    let mut dispatcher = Dispatcher::default();
    dispatcher.add_worker(worker_id(), worker, now);
    dispatcher
}

impl World {
    fn new(seed: u64, restart_policy: i32) -> Self {
        let now = Instant::now();
        let mut room = new_room(RoomSid::from_random(0), now);
        let dispatch = Dispatch {
            id: DispatchId::from_random(0),
            agent: AgentDispatch {
                agent_name: "helper".into(),
                restart_policy,
                ..AgentDispatch::default()
            },
            created_at: AT,
        };
        room.add_dispatch(dispatch).expect("the first");
        let mut world = Self {
            seed,
            random: StdRng::seed_from_u64(seed),
            now,
            room,
            dispatcher: new_dispatcher(now),
            agents: Vec::new(),
            agent_faults: 0,
            overtaking_moves: 0,
            late_agents: 0,
        };
        world.run(Duration::from_secs(2));
        world
    }

    fn run(&mut self, time: Duration) {
        let end = self.now + time;
        while self.now < end {
            self.now += TICK;
            self.join_agents();
            self.room.handle_timeout(self.now);
            let room = self.room.snapshot();
            let new_id = || JobId::from_random(self.random.random());
            self.dispatcher.update_room(
                &room.info.name,
                Some(&room),
                &Residency::ANYWHERE,
                new_id,
                self.now,
            );
            self.dispatcher.handle_timeout(self.now);
            self.carry_out();
        }
    }

    fn carry_out(&mut self) {
        while let Some(output) = self.dispatcher.poll_output() {
            match output {
                Output::Offer(worker, job) => self.start_agent(&worker, &job),
                Output::Keep(_, job) => self.room.keep_job(*job),
                Output::Forget(_, job) => self.room.forget_job(&job),
                // The worker's socket may be down, so a former agent may never learn that its job has ended.
                Output::Terminate(..) if self.random.random() => self.end_agents(),
                Output::Terminate(..)
                | Output::Remove(..)
                | Output::Report(..)
                | Output::NewPhase(_)
                | Output::Dialled(..)
                | Output::Adopted(_)
                | Output::Released(_) => {}
            }
        }
    }

    fn start_agent(&mut self, worker: &WorkerId, job: &JobId) {
        let answer = Availability::Accepted(IDENTITY.into());
        let job = self
            .dispatcher
            .answer(worker, job.as_str(), answer, self.now)
            .expect("the job is assigned");
        self.agents.push(Agent {
            job: job.id.clone(),
            assignment: job.assignments,
            assigned_in: job.room.sid.clone(),
            place: Place::JoinsAt(self.now + Duration::from_secs(1)),
        });
    }

    /// Admits or refuses the agents whose time has come, as the signalling does.
    fn join_agents(&mut self) {
        for agent in &mut self.agents {
            if !matches!(agent.place, Place::JoinsAt(at) if at <= self.now) {
                continue;
            }
            let job = agent.job.as_str();
            let number = agent.assignment.into();
            if self.dispatcher.is_superseded(job, number)
                || !self
                    .room
                    .admits_agent(job, number, agent.assigned_in.as_str())
            {
                agent.place = Place::Ended;
                self.late_agents += 1;
                continue;
            }
            let is_free = self.room.participant(IDENTITY).is_none();
            assert!(is_free, "seed {}: an agent displaces another", self.seed);
            let sid = ParticipantSid::from_random(self.random.random());
            let profile = Profile {
                sid: sid.clone(),
                identity: IDENTITY.into(),
                name: "".into(),
                metadata: "".into(),
                attributes: Attributes::new(),
                kind: ParticipantKind::Agent,
                joined_at: AT,
                permissions: Permissions::default(),
                reception: Reception::Mix,
                client: ClientFeatures::default(),
            };
            self.room.join(profile, Vec::new()).expect("no limit");
            agent.place = Place::InRoom(sid);
        }
    }

    fn end_agents(&mut self) {
        for agent in &mut self.agents {
            if let Place::InRoom(sid) = std::mem::replace(&mut agent.place, Place::Ended) {
                self.room.leave(&sid, Departure::Lost, self.now);
            }
        }
    }

    /// Continues the room on another node. Its agent follows after `delay`.
    fn move_room(&mut self, is_planned: bool, delay: Duration) {
        let is_on_its_way = |agent: &Agent| matches!(agent.place, Place::JoinsAt(_));
        self.overtaking_moves += usize::from(self.agents.iter().any(is_on_its_way));
        let saved = self.room.save(Residency::ANYWHERE);
        if is_planned {
            for job in &saved.jobs {
                self.dispatcher.release(&job.id);
            }
            self.dispatcher.update_room(
                self.room.name(),
                None,
                &Residency::ANYWHERE,
                || unreachable!("no room, no job"),
                self.now,
            );
            while let Some(output) = self.dispatcher.poll_output() {
                assert!(matches!(output, Output::Released(_)), "{output:?}");
            }
            let request = to_wire::moving_room(&MovingRoom {
                name: self.room.name().clone(),
                saved,
                participants: self.room.followers(),
                has_been_entered: true,
                is_recorded: false,
            });
            let request = wire::AdoptRequest::decode(&*request.encode_to_vec()).expect("a request");
            let moving = from_wire::moving_room(request).expect("a valid room");
            self.room = new_room(moving.saved.sid.clone(), self.now);
            self.room.adopt(
                &moving.saved,
                moving.participants,
                moving.has_been_entered,
                self.now,
            );
        } else {
            let saved = decode_room(encode_room(&saved)).expect("a valid room");
            self.room = new_room(RoomSid::from_random(self.random.random()), self.now);
            self.room.inherit(&saved);
        }
        self.dispatcher = new_dispatcher(self.now);
        for agent in &mut self.agents {
            if matches!(agent.place, Place::InRoom(_)) {
                agent.place = Place::JoinsAt(self.now + delay);
            }
        }
    }

    /// Moves the room at random times, also while its agent is still on its way. Then lets everything heal.
    fn disturb(&mut self, has_agent_faults: bool) {
        for _ in 0..12 {
            let mut delay = self
                .random
                .random_range(Duration::ZERO..FOLLOW_TIMEOUT - TICK);
            if has_agent_faults
                && self.agent_faults < MAX_AGENT_FAULTS
                && self.random.random_ratio(1, 3)
            {
                self.agent_faults += 1;
                if self.random.random() {
                    self.end_agents();
                } else {
                    delay += FOLLOW_TIMEOUT;
                }
            }
            let is_planned = self.random.random();
            self.move_room(is_planned, delay);
            let pause = self.random.random_range(Duration::ZERO..FOLLOW_TIMEOUT * 2);
            self.run(pause);
        }
        self.run(FOLLOW_TIMEOUT * 3);
    }

    fn assert_one_agent(&self) {
        let seed = self.seed;
        let jobs: Vec<_> = self.dispatcher.jobs().collect();
        let states: Vec<_> = jobs.iter().map(|job| job.state).collect();
        assert_eq!(states, [JobState::Running], "seed {seed}");
        assert!(
            self.agents.iter().all(|agent| agent.job == jobs[0].id),
            "seed {seed}"
        );
        let alive = self
            .agents
            .iter()
            .filter(|agent| !matches!(agent.place, Place::Ended));
        assert_eq!(alive.count(), 1, "seed {seed}");
    }
}

#[test]
fn agent_that_follows_in_time_is_never_replaced() {
    let mut overtaking_moves = 0;
    for seed in 0..100 {
        let restart_policy = [0, Dispatch::RESTART_NEVER][usize::from(seed % 2 == 1)];
        let mut world = World::new(seed, restart_policy);
        world.disturb(false);
        world.assert_one_agent();
        assert_eq!(world.agents.len(), 1, "seed {seed}");
        overtaking_moves += world.overtaking_moves;
    }
    assert!(
        overtaking_moves > 0,
        "no room moved on before its agent was back"
    );
}

#[test]
fn lost_and_late_agents_get_one_successor() {
    let mut replacements = 0;
    let mut late_agents = 0;
    for seed in 0..200 {
        let mut world = World::new(seed, 0);
        world.disturb(true);
        world.assert_one_agent();
        assert!(world.agents.len() <= 1 + world.agent_faults, "seed {seed}");
        replacements += world.agents.len() - 1;
        late_agents += world.late_agents;
    }
    assert!(late_agents > 0, "no agent came too late");
    assert!(replacements > 100, "{replacements}");
}

#[test]
fn job_that_must_not_restart_fails_without_its_agent() {
    for is_planned in [true, false] {
        let mut world = World::new(0, Dispatch::RESTART_NEVER);
        world.move_room(is_planned, Duration::from_secs(3600));
        world.run(FOLLOW_TIMEOUT * 2);
        world.move_room(is_planned, Duration::ZERO);
        world.run(FOLLOW_TIMEOUT * 2);
        let states: Vec<_> = world.dispatcher.jobs().map(|job| job.state).collect();
        assert_eq!(states, [JobState::Failed]);
        assert_eq!(world.agents.len(), 1);
    }
}
