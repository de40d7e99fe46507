//! Jobs of rooms, with workers that come late, decline, fail and vanish.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use tandem_agents::{
    Availability, Dispatcher, JobError, JobKind, JobPhase, JobState, Output, Site, Sites, Worker,
    WorkerStatus,
};
use tandem_model::{
    AgentDispatch, Attributes, DispatchId, JobId, ParticipantSid, Region, Residency, RoomConfig,
    RoomName, RoomSid, Timestamp, WorkerId, attribute,
};
use tandem_room::{
    ClientFeatures, Departure, Dispatch, JobRecord, ParticipantKind, Permissions, Profile,
    Reception, Room, Timeouts,
};

const AT: Timestamp = Timestamp { unix_nanos: 0 };

/// One room. Its jobs are named 1, 2 and so on.
struct Bench {
    dispatcher: Dispatcher,
    room: Room,
    residency: Residency,
    last_job: u32,
    phases: Vec<JobPhase>,
    /// The latest record that the room was asked to keep for its next node.
    kept: Option<JobRecord>,
    now: Instant,
}

fn id(worker: &str) -> WorkerId {
    WorkerId::try_new(worker).expect("short")
}

impl Bench {
    fn new(workers: &[&str]) -> Self {
        let now = Instant::now();
        let name = RoomName::try_new("r").expect("short");
        let timeouts = Timeouts {
            empty: Duration::MAX,
            departure: Duration::MAX,
        };
        let room = Room::new(
            RoomSid::from_random(1),
            name,
            &RoomConfig::default(),
            timeouts,
            AT,
            now,
        );
        let mut bench = Self {
            dispatcher: Dispatcher::default(),
            room,
            residency: Residency::ANYWHERE,
            last_job: 0,
            phases: Vec::new(),
            kept: None,
            now,
        };
        for (rank, worker) in (0_u8..).zip(workers) {
            bench.add_worker(worker, "helper", JobKind::Room);
            // Among equal loads the choice would be random.
            bench.report_load(worker, 0.001 * f32::from(rank));
        }
        bench
    }

    /// The first worker runs job 1.
    fn running(workers: &[&str], restart_policy: i32) -> Self {
        let mut bench = Self::new(workers);
        bench.dispatch("helper", restart_policy);
        assert!(bench.accept(workers[0]));
        bench.join("agent", ParticipantKind::Agent);
        bench.expect(&["offer 1 to a"], JobState::Running);
        bench
    }

    fn update(&mut self) {
        let room = self.room.snapshot();
        let new_id = || {
            self.last_job += 1;
            JobId::try_new(self.last_job.to_string()).expect("short")
        };
        self.dispatcher.update_room(
            &room.info.name,
            Some(&room),
            &self.residency,
            new_id,
            self.now,
        );
    }

    fn add_worker(&mut self, name: &str, agent_name: &str, kind: JobKind) {
        let worker = Worker {
            project: tandem_model::ProjectId::DEFAULT,
            agent_name: agent_name.into(),
            deployment: "".into(),
            kind,
            node: None,
            status: WorkerStatus::default(),
        };
        self.dispatcher.add_worker(id(name), worker, self.now);
        self.update();
    }

    /// Each worker is at a node of its own, with this region and round trip in milliseconds. The room is in eu.
    fn in_regions(workers: &[(&str, &str, u64)]) -> Self {
        let mut bench = Self::new(&[]);
        let site = |region: &str, millis| Site {
            region: Region::try_new(region).ok(),
            round_trip: Duration::from_millis(millis),
            is_silent: false,
        };
        let mut sites = BTreeMap::from([(0, site("eu", 0))]);
        for (node, (name, region, millis)) in (1..).zip(workers) {
            sites.insert(node, site(region, *millis));
            let worker = Worker {
                project: tandem_model::ProjectId::DEFAULT,
                agent_name: "helper".into(),
                deployment: "".into(),
                kind: JobKind::Room,
                node: Some(node),
                status: WorkerStatus::default(),
            };
            bench.dispatcher.add_worker(id(name), worker, bench.now);
        }
        bench.dispatcher.set_sites(Sites::new(sites), bench.now);
        bench
    }

    fn bind_to(&mut self, region: &str) {
        self.residency = Residency::within(Region::try_new(region));
        self.update();
    }

    fn report_load(&mut self, worker: &str, load: f32) {
        let status = WorkerStatus {
            is_full: load >= 1.0,
            load,
            jobs: 0,
        };
        self.dispatcher.update_worker(&id(worker), status, self.now);
    }

    fn decline(&mut self, worker: &str) {
        self.dispatcher
            .answer(&id(worker), "1", Availability::Declined, self.now);
    }

    fn dispatch(&mut self, agent_name: &str, restart_policy: i32) {
        let agent = AgentDispatch {
            agent_name: agent_name.into(),
            restart_policy,
            ..AgentDispatch::default()
        };
        let id = DispatchId::from_random(self.last_job.into());
        self.room
            .add_dispatch(Dispatch {
                id,
                agent,
                created_at: AT,
            })
            .expect("few");
        self.update();
    }

    fn join(&mut self, identity: &str, kind: ParticipantKind) {
        self.join_with(identity, kind, Attributes::new());
    }

    fn dial(&mut self) {
        let attributes = [("sip.callStatus".into(), "dialing".into())];
        self.join_with("callee", ParticipantKind::Sip, attributes.into());
    }

    fn agent_departs(&mut self, reason: Departure) {
        let sid = ParticipantSid::try_new("agent").expect("short");
        self.room.leave(&sid, reason, self.now);
        self.update();
    }

    fn join_with(&mut self, identity: &str, kind: ParticipantKind, attributes: Attributes) {
        let profile = Profile {
            sid: ParticipantSid::try_new(identity).expect("short"),
            identity: identity.into(),
            name: "".into(),
            metadata: "".into(),
            attributes,
            kind,
            joined_at: AT,
            permissions: Permissions::default(),
            reception: Reception::Mix,
            client: ClientFeatures::default(),
        };
        self.room.join(profile, Vec::new()).expect("joined");
        self.update();
    }

    fn leave(&mut self, identity: &str) {
        self.room.remove(identity, self.now).expect("present");
        self.update();
    }

    fn accept(&mut self, worker: &str) -> bool {
        self.dispatcher
            .answer(
                &id(worker),
                "1",
                Availability::Accepted("agent".into()),
                self.now,
            )
            .is_some()
    }

    fn wait(&mut self, seconds: u64) {
        for _ in 0..seconds {
            self.now += Duration::from_secs(1);
            self.dispatcher.handle_timeout(self.now);
        }
    }

    fn outputs(&mut self) -> Vec<String> {
        let mut texts = Vec::new();
        while let Some(output) = self.dispatcher.poll_output() {
            match output {
                Output::Offer(worker, job) => texts.push(format!("offer {job} to {worker}")),
                Output::Terminate(worker, job) => texts.push(format!("end {job} at {worker}")),
                Output::Remove(_, identity) => texts.push(format!("remove {identity}")),
                Output::Report(_, fault) => texts.push(fault.label().to_owned()),
                Output::NewPhase(job) => self.phases.push(job.phase()),
                Output::Keep(_, record) => self.kept = Some(*record),
                // The simulation of jobs in `rooms` carries these out.
                Output::Forget(..) | Output::Adopted(_) | Output::Released(_) => {}
                Output::Dialled(..) => {
                    self.room.mark_dialled();
                }
            }
        }
        texts
    }

    #[track_caller]
    fn expect(&mut self, outputs: &[&str], state: JobState) {
        assert_eq!(self.outputs(), outputs);
        assert_eq!(self.dispatcher.job("1").map(|job| job.state), Some(state));
    }
}

#[test]
fn job_waits_for_a_worker_of_its_name() {
    let mut bench = Bench::new(&["a"]);
    bench.dispatch("other", 0);
    bench.wait(600);
    bench.expect(&["no-worker"], JobState::Pending);
    bench.add_worker("b", "other", JobKind::Room);
    bench.expect(&["offer 1 to b"], JobState::Offered);
    assert!(!bench.accept("a"), "it was not asked");
}

#[test]
fn full_workers_are_told_from_missing_ones() {
    for (agent, fault) in [
        ("helper", JobError::WorkersFull),
        ("misspelt", JobError::NoWorker),
    ] {
        let mut bench = Bench::new(&["a"]);
        bench.report_load("a", 1.0);
        bench.dispatch(agent, 0);
        bench.wait(600);
        bench.expect(&["no-worker"], JobState::Pending);
        assert_eq!(bench.dispatcher.job("1").unwrap().fault, Some(fault));
    }
}

#[test]
fn automatic_dispatch_has_no_job_without_a_worker() {
    let mut bench = Bench::new(&["a"]);
    bench.dispatch("", 0);
    assert_eq!(bench.dispatcher.jobs().count(), 0);
    bench.add_worker("b", "", JobKind::Room);
    bench.expect(&["offer 1 to b"], JobState::Offered);
}

#[test]
fn jobs_are_spread_by_load() {
    let mut bench = Bench::new(&["a", "b", "c", "d"]);
    for (worker, is_full, load) in [("a", true, 0.0), ("b", false, 0.6)] {
        bench.dispatcher.update_worker(
            &id(worker),
            WorkerStatus {
                is_full,
                load,
                jobs: 0,
            },
            bench.now,
        );
    }
    (0..3).for_each(|_| bench.dispatch("helper", 0));
    assert_eq!(
        bench.outputs(),
        ["offer 1 to c", "offer 2 to d", "offer 3 to c"]
    );
}

#[test]
fn declining_and_silent_workers_are_asked_again() {
    let mut bench = Bench::new(&["a", "b"]);
    bench.dispatch("helper", 0);
    bench
        .dispatcher
        .answer(&id("a"), "1", Availability::Declined, bench.now);
    bench.wait(2);
    bench.expect(
        &["offer 1 to a", "declined", "offer 1 to b", "no-answer"],
        JobState::Pending,
    );
    bench.wait(5);
    bench.wait(2);
    bench.expect(&["offer 1 to a", "offer 1 to b"], JobState::Offered);
    assert_eq!([bench.accept("a"), bench.accept("b")], [true, false]);
}

#[test]
fn agent_that_never_joins_is_replaced() {
    let mut bench = Bench::new(&["a", "b"]);
    bench.dispatch("helper", 0);
    bench.accept("a");
    bench.wait(20);
    bench.expect(
        &["offer 1 to a", "end 1 at a", "not-joined", "offer 1 to b"],
        JobState::Offered,
    );
    bench.dispatch("helper", 0);
    assert_eq!(bench.outputs(), ["offer 2 to b"], "a is demoted");
}

#[test]
fn agent_outlives_the_connection_of_its_worker() {
    let mut bench = Bench::running(&["a", "b"], 0);
    bench.dispatcher.remove_worker(&id("a"), bench.now);
    bench.wait(60);
    for round in 0..100 {
        let name = format!("a{round}");
        bench.add_worker(&name, "helper", JobKind::Room);
        bench.dispatcher.remove_worker(&id(&name), bench.now);
        bench.wait(1);
    }
    bench.expect(&[], JobState::Running);
}

#[test]
fn claim_cannot_end_a_job() {
    let mut bench = Bench::running(&["a", "b"], 0);
    bench.dispatcher.remove_worker(&id("a"), bench.now);
    bench.dispatcher.claim(&id("b"), "1");
    for error in [None, Some("crashed".into())] {
        bench.dispatcher.end_job(&id("b"), "1", error, bench.now);
    }
    bench.expect(&[], JobState::Running);
    bench.leave("agent");
    bench.wait(5);
    bench.expect(&["end 1 at b"], JobState::Succeeded);
}

#[test]
fn lost_agent_is_replaced_at_once() {
    for reason in [Departure::Lost, Departure::AgentError] {
        let mut bench = Bench::running(&["a"], 0);
        bench.agent_departs(reason);
        bench.expect(
            &["end 1 at a", "agent-lost", "offer 1 to a"],
            JobState::Offered,
        );
        assert!(bench.accept("a"));
        assert!(bench.dispatcher.is_superseded("1", 1));
        assert!(!bench.dispatcher.is_superseded("1", 2));
        bench.join("agent", ParticipantKind::Agent);
        bench.expect(&["remove agent"], JobState::Running);
        // The first report is that of the replaced agent.
        bench.dispatcher.end_job(&id("a"), "1", None, bench.now);
        bench.expect(&[], JobState::Running);
        bench.dispatcher.end_job(&id("a"), "1", None, bench.now);
        bench.outputs();
        use JobPhase::{Ended, Pending, Started};
        assert_eq!(bench.phases, [Pending, Started, Pending, Started, Ended]);
    }
}

#[test]
fn agent_that_is_told_to_rejoin_gets_time() {
    let mut bench = Bench::running(&["a"], 0);
    bench.agent_departs(Departure::Rejoining);
    bench.wait(4);
    bench.join("agent", ParticipantKind::Agent);
    bench.wait(10);
    bench.expect(&[], JobState::Running);
    bench.agent_departs(Departure::Rejoining);
    bench.wait(5);
    bench.expect(
        &["end 1 at a", "agent-lost", "offer 1 to a"],
        JobState::Offered,
    );
}

#[test]
fn agent_may_join_after_its_worker_is_lost() {
    let mut bench = Bench::new(&["a", "b"]);
    bench.dispatch("helper", 0);
    bench.accept("a");
    bench.dispatcher.remove_worker(&id("a"), bench.now);
    bench.wait(9);
    bench.expect(&["offer 1 to a"], JobState::Assigned);
    bench.wait(1);
    bench.expect(&["worker-lost", "offer 1 to b"], JobState::Offered);
    bench.join("agent", ParticipantKind::Agent);
    assert!(!bench.accept("b"));
    bench.expect(&[], JobState::Running);
}

#[test]
fn job_that_has_dialled_is_not_repeated() {
    let mut bench = Bench::running(&["a", "b"], 0);
    bench.dial();
    bench.leave("callee");
    bench.agent_departs(Departure::Lost);
    bench.wait(60);
    bench.expect(&["end 1 at a", "lost-after-dialling"], JobState::Failed);
    let kept = bench.kept.as_ref().expect("a record");
    assert!(kept.has_dialled, "not on another node either");

    bench.join("caller", ParticipantKind::Sip);
    let caller = bench.room.participants().pop().expect("the caller");
    assert!(caller.attributes.contains_key(attribute::AGENT_DIALLED));
}

#[test]
fn agent_that_cannot_be_replaced_may_return() {
    let mut bench = Bench::running(&["a", "b"], 0);
    bench.dial();
    bench.agent_departs(Departure::Lost);
    bench.wait(4);
    bench.join("agent", ParticipantKind::Agent);
    bench.wait(60);
    bench.expect(&[], JobState::Running);
}

#[test]
fn call_before_the_job_does_not_prevent_a_restart() {
    let mut bench = Bench::new(&["a"]);
    bench.dial();
    bench.dispatch("helper", 0);
    bench.accept("a");
    bench.join("agent", ParticipantKind::Agent);
    bench.outputs();
    bench.agent_departs(Departure::Lost);
    bench.expect(
        &["end 1 at a", "agent-lost", "offer 1 to a"],
        JobState::Offered,
    );
}

#[test]
fn pause_of_the_node_starts_no_second_agent() {
    let mut bench = Bench::running(&["a", "b"], 0);
    bench.wait(1);
    bench.now += Duration::from_secs(30);
    bench.dispatcher.remove_worker(&id("a"), bench.now);
    bench.agent_departs(Departure::Lost);
    bench.wait(14);
    bench.expect(&[], JobState::Left);
    bench.join("agent", ParticipantKind::Agent);
    bench.wait(60);
    bench.expect(&[], JobState::Running);
}

#[test]
fn restarts_are_limited() {
    for (restart_policy, assignments) in [(0, 5), (1, 1)] {
        let mut bench = Bench::running(&["a"], restart_policy);
        for _ in 0..10 {
            bench
                .dispatcher
                .end_job(&id("a"), "1", Some("crashed".into()), bench.now);
            bench.wait(5);
            bench.accept("a");
        }
        let job = bench.dispatcher.job("1").expect("listed");
        assert_eq!(
            (job.state, job.assignments),
            (JobState::Failed, assignments)
        );
    }
}

#[test]
fn agent_that_leaves_is_done() {
    let mut bench = Bench::running(&["a", "b"], 0);
    bench.leave("agent");
    bench.wait(5);
    bench.update();
    bench.expect(&["end 1 at a"], JobState::Succeeded);
}

#[test]
fn participant_jobs_follow_people() {
    let mut bench = Bench::new(&[]);
    bench.add_worker("a", "helper", JobKind::Participant);
    bench.dispatch("helper", 0);
    bench.join("anna", ParticipantKind::Sip);
    bench.accept("a");
    bench.join("agent", ParticipantKind::Agent);
    bench.leave("anna");
    assert_eq!(
        bench.outputs(),
        ["offer 1 to a", "end 1 at a", "remove agent"]
    );
}

#[test]
fn jobs_end_with_their_room() {
    let mut bench = Bench::running(&["a"], 0);
    bench.dispatcher.update_room(
        &bench.room.info().name,
        None,
        &Residency::ANYWHERE,
        || unreachable!(),
        bench.now,
    );
    assert_eq!(bench.outputs(), ["end 1 at a"]);
    assert_eq!(bench.dispatcher.jobs().count(), 0);
}

#[test]
fn nearest_region_comes_first_and_load_decides_within_it() {
    let mut bench = Bench::in_regions(&[
        ("a", "ap", 240),
        ("b", "us", 90),
        ("c", "eu", 1),
        ("d", "eu", 2),
        ("e", "eu", 1),
    ]);
    for (worker, load) in [("b", 0.3), ("c", 0.6), ("d", 0.5), ("e", 1.0)] {
        bench.report_load(worker, load);
    }
    bench.dispatch("helper", 0);
    for worker in ["d", "c", "b"] {
        bench.decline(worker);
    }
    let offers = [
        "offer 1 to d",
        "declined",
        "offer 1 to c",
        "offer 1 to b",
        "offer 1 to a",
    ];
    bench.expect(&offers, JobState::Offered);
}

#[test]
fn silent_near_worker_is_asked_last_until_it_speaks() {
    let mut bench = Bench::in_regions(&[("a", "eu", 1), ("b", "us", 90)]);
    bench.dispatch("helper", 0);
    bench.wait(2);
    bench.dispatch("helper", 0);
    bench.report_load("a", 0.1);
    bench.dispatch("helper", 0);
    let offers = [
        "offer 1 to a",
        "no-answer",
        "offer 1 to b",
        "offer 2 to b",
        "offer 3 to a",
    ];
    bench.expect(&offers, JobState::Offered);
}

#[test]
fn job_waits_for_a_worker_within_its_regions() {
    let mut bench = Bench::in_regions(&[("a", "eu", 1), ("b", "us", 90)]);
    // The region of this worker is unknown.
    bench.add_worker("c", "helper", JobKind::Room);
    bench.report_load("a", 1.0);
    bench.bind_to("eu");
    bench.dispatch("helper", 0);
    bench.wait(60);
    bench.expect(&["outside-regions"], JobState::Pending);
    bench.report_load("a", 0.5);
    bench.expect(&["offer 1 to a"], JobState::Offered);
}

#[test]
fn far_agent_is_replaced_when_a_bound_call_enters() {
    let mut bench = Bench::in_regions(&[("a", "eu", 1), ("b", "us", 90)]);
    bench.dispatch("helper", 0);
    bench.decline("a");
    assert!(bench.accept("b"));
    bench.join("agent", ParticipantKind::Agent);
    bench.outputs();
    bench.bind_to("eu");
    let outputs = [
        "remove agent",
        "end 1 at b",
        "outside-regions",
        "offer 1 to a",
    ];
    bench.expect(&outputs, JobState::Offered);
}

#[test]
fn far_acceptance_is_void_once_a_bound_call_has_entered() {
    let mut bench = Bench::in_regions(&[("b", "us", 90)]);
    bench.dispatch("helper", 0);
    bench.bind_to("eu");
    assert!(!bench.accept("b"));
}

#[test]
fn job_continues_the_trace_of_the_first_call() {
    let mut bench = Bench::new(&["a"]);
    for (name, kind) in [
        ("impostor", ParticipantKind::Agent),
        ("first", ParticipantKind::Sip),
        ("second", ParticipantKind::Sip),
    ] {
        bench.join_with(name, kind, [("sip.traceparent".into(), name.into())].into());
    }
    bench.dispatch("helper", 0);
    let job = bench.dispatcher.job("1").expect("a job");
    assert_eq!(job.traceparent.as_deref(), Some("first"));
}
